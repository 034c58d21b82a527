//! Diagnosis of objects that do nothing without an add-on, each with the commands that add it.

use orrery_api::{Object, Resource, Value};

use super::{Context, Diagnosis, Remedy, shell, texts, zones};

const GATEWAY_GROUP: &str = "gateway.networking.k8s.io";
const GATEWAY_VERSION: &str = "gateway.networking.k8s.io/v1";
const INGRESS_NGINX: &str = "k8s.io/ingress-nginx";
const GATEWAY_FABRIC: &str = "gateway.nginx.org/nginx-gateway-controller";
const CLASS_ANNOTATION: &str = "kubernetes.io/ingress.class";
/// The class that each of the two NGINX add-ons serves.
const NGINX: &str = "nginx";

pub(crate) fn diagnose(ctx: Context<'_>, object: &Object) -> Option<Diagnosis> {
    match object.resource().info().kind {
        "Ingress" => ingress(ctx, object),
        "HorizontalPodAutoscaler" => autoscaler(ctx, object),
        "Deployment" | "StatefulSet" => zones::ignored(ctx, object),
        _ if object.resource().info().group != GATEWAY_GROUP => None,
        "Gateway" => gateway(ctx, object),
        _ => route(ctx, object),
    }
}

/// Diagnoses a document that was refused for lack of the Gateway API; `apply` repeats it.
pub(crate) fn gateway_api(ctx: Context<'_>, document: &Value, apply: &str) -> Option<Diagnosis> {
    let definition = format!("gateways.{GATEWAY_GROUP}");
    if !document.at("apiVersion").text().starts_with(GATEWAY_GROUP)
        || ctx.get(Resource::CUSTOMRESOURCEDEFINITIONS, "", &definition).is_some()
    {
        return None;
    }
    let line = format!(
        "kubectl apply -f gateway-api.yaml && kubectl wait --for=condition=Established crd --all && {apply}"
    );
    let found = ctx.diagnosis(texts::no_gateway_api(document.at("kind").text()));
    Some(found.remedy(install(ctx, "Gateway API", &["gateway-api"], line)))
}

/// Returns the remedy that installs MetalLB with an address pool, unless it is there.
pub(crate) fn install_metallb(ctx: Context<'_>) -> Option<(String, Remedy)> {
    let line = "kubectl apply -f metallb.yaml && kubectl wait --for=condition=Established crd --all \
        && kubectl apply -f metallb-pool.yaml";
    let is_absent = ctx.get(Resource::NAMESPACES, "", "metallb-system").is_none();
    install(ctx, "MetalLB", &["metallb", "metallb-pool"], line.to_owned()).filter(|_| is_absent)
}

/// Returns the remedy that installs an add-on; none on stand-in kubelets, which would not run it.
fn install(
    ctx: Context<'_>,
    name: &str,
    examples: &'static [&'static str],
    line: String,
) -> Option<(String, Remedy)> {
    let can_run = ctx.cluster.topology().workers().any(|host| ctx.cluster.has_kubelet(host));
    can_run.then(|| (ctx.format(texts::install(name)), Remedy::Install { examples, line }))
}

fn ingress(ctx: Context<'_>, object: &Object) -> Option<Diagnosis> {
    let is_nginx = |class: &Object| class.part("spec").at("controller").text() == INGRESS_NGINX;
    let installed = ctx.list(Resource::INGRESSCLASSES, "").find(|class| is_nginx(class));
    let own = installed.map_or(NGINX, Object::name);
    let patch = format!(r#"--type=merge -p '{{"spec":{{"ingressClassName":"{own}"}}}}'"#);
    let named = object.part("spec").at("ingressClassName").text();
    let adopt = match ctx.get(Resource::INGRESSCLASSES, "", named) {
        Some(class) if is_nginx(class) => None,
        None if named == own => None,
        None if named.is_empty()
            && object.meta().annotation(CLASS_ANNOTATION).is_some_and(|it| it == NGINX) =>
        {
            None
        }
        None if !named.is_empty() => {
            let spec = Value::map([("controller", INGRESS_NGINX.into())]);
            Some(create(("networking.k8s.io/v1", "IngressClass"), "", named, spec))
        }
        _ => Some(shell::kubectl("patch", object, &patch)),
    };
    let has_address = !object.part("status").at("loadBalancer").at("ingress").is_empty();
    let remedy = match installed {
        Some(_) if has_address => return None,
        Some(_) if adopt.is_none() => return no_address(ctx, object, "ingress-nginx"),
        Some(_) => Some((ctx.format(texts::serve_with("ingress-nginx")), Remedy::Run(adopt?))),
        None => {
            let lines: Vec<String> =
                adopt.into_iter().chain(["kubectl apply -f ingress-nginx.yaml".into()]).collect();
            install(ctx, "ingress-nginx", &["ingress-nginx"], lines.join(" && "))
        }
    };
    Some(ctx.diagnosis(texts::no_ingress_controller(object.name())).remedy(remedy))
}

/// Diagnoses an Ingress or a Gateway whose controller's Service, in the namespace `addon`, waits
/// for a load balancer that the cluster lacks.
fn no_address(ctx: Context<'_>, object: &Object, addon: &str) -> Option<Diagnosis> {
    let is_pending = |service: &Object| {
        let value = service.to_value();
        value.at("spec").at("type").text() == "LoadBalancer"
            && value.at_path(&["status", "loadBalancer", "ingress"]).is_empty()
    };
    let waits =
        ctx.cluster.cloud().is_none() && ctx.list(Resource::SERVICES, addon).any(is_pending);
    let remedy = install_metallb(ctx).filter(|_| waits)?;
    let kind = ctx.lang.kind_name(object.resource().info().kind);
    Some(ctx.diagnosis(texts::no_controller_address(object.name(), kind)).remedy(Some(remedy)))
}

fn autoscaler(ctx: Context<'_>, object: &Object) -> Option<Diagnosis> {
    let metrics = object.part("spec").at("metrics").items();
    let reads_usage =
        metrics.is_empty() || metrics.iter().any(|it| it.at("type").text().ends_with("Resource"));
    if !reads_usage || ctx.get(Resource::APISERVICES, "", "v1beta1.metrics.k8s.io").is_some() {
        return None;
    }
    let line = "kubectl apply -f metrics-server.yaml".to_owned();
    let found = ctx.diagnosis(texts::no_metrics_server(object.name()));
    Some(found.remedy(install(ctx, "metrics-server", &["metrics-server"], line)))
}

fn gateway(ctx: Context<'_>, object: &Object) -> Option<Diagnosis> {
    let class = object.part("spec").at("gatewayClassName").text();
    if let Some(class) = ctx.get(ctx.resource(GATEWAY_VERSION, "GatewayClass")?, "", class) {
        let is_served = class.part("spec").at("controllerName").text() == GATEWAY_FABRIC;
        return no_address(ctx, object, "nginx-gateway").filter(|_| is_served);
    }
    let patch = format!(r#"--type=merge -p '{{"spec":{{"gatewayClassName":"{NGINX}"}}}}'"#);
    let adopt = (class != NGINX).then(|| shell::kubectl("patch", object, &patch));
    let lines: Vec<String> = create_gateway_class(ctx).into_iter().chain(adopt).collect();
    let remedy =
        (ctx.format(texts::serve_with("NGINX Gateway Fabric")), Remedy::Run(lines.join(" && ")));
    Some(ctx.diagnosis(texts::no_gateway_class(class)).remedy(Some(remedy)))
}

/// Diagnoses a route by its own status, and by its Gateways.
fn route(ctx: Context<'_>, object: &Object) -> Option<Diagnosis> {
    let gateways = ctx.resource(GATEWAY_VERSION, "Gateway")?;
    let parents = object.part("spec").at("parentRefs").items().iter();
    parents.filter(|it| matches!(it.at("kind").text(), "" | "Gateway")).find_map(|parent| {
        let name = parent.at("name").text();
        let namespace = parent.at("namespace").as_str().unwrap_or(object.namespace());
        if let Some(existing) = ctx.get(gateways, namespace, name) {
            return refused_route(ctx, object).or_else(|| super::diagnose(ctx, existing));
        }
        let listener = Value::map([
            ("allowedRoutes", Value::map([("namespaces", Value::map([("from", "All".into())]))])),
            ("name", parent.at("sectionName").as_str().unwrap_or("http").into()),
            ("port", 80.into()),
            ("protocol", "HTTP".into()),
        ]);
        let spec =
            Value::map([("gatewayClassName", NGINX.into()), ("listeners", vec![listener].into())]);
        let mut lines = Vec::from_iter(create_gateway_class(ctx));
        if ctx.get(Resource::NAMESPACES, "", namespace).is_none() {
            lines.push(format!("kubectl create namespace {}", shell::word(namespace)));
        }
        lines.push(create((GATEWAY_VERSION, "Gateway"), namespace, name, spec));
        Some(
            ctx.diagnosis(texts::no_gateway(name))
                .remedy(ctx.run(texts::CREATE_GATEWAY, lines.join(" && "))),
        )
    })
}

/// Diagnoses a route that its Gateway's controller has not accepted.
fn refused_route(ctx: Context<'_>, object: &Object) -> Option<Diagnosis> {
    let parents = object.part("status").at("parents").items();
    let refusal = parents.iter().flat_map(|it| it.at("conditions").items()).find(|it| {
        (it.at("type").text(), it.at("status").text()) == ("Accepted", "False")
            && it.at("observedGeneration").as_int() == Some(object.meta().generation)
    })?;
    let mut references = object.part("spec").at("parentRefs").items().iter();
    let remove_port = references.position(|it| !it.at("port").is_null()).and_then(|at| {
        let patch =
            format!(r#"--type=json -p '[{{"op":"remove","path":"/spec/parentRefs/{at}/port"}}]'"#);
        ctx.run(texts::REMOVE_PORT, shell::kubectl("patch", object, &patch))
    });
    let fault = texts::route_refused(object.name(), refusal.at("message").text());
    Some(ctx.diagnosis(fault).remedy(remove_port))
}

/// Returns the command that creates the class of NGINX Gateway Fabric, unless it exists.
fn create_gateway_class(ctx: Context<'_>) -> Option<String> {
    let spec = Value::map([("controllerName", GATEWAY_FABRIC.into())]);
    let existing = ctx.get(ctx.resource(GATEWAY_VERSION, "GatewayClass")?, "", NGINX);
    existing.is_none().then(|| create((GATEWAY_VERSION, "GatewayClass"), "", NGINX, spec))
}

/// Returns the command that creates an object for which kubectl has no subcommand.
fn create((version, kind): (&str, &str), namespace: &str, name: &str, spec: Value) -> String {
    let metadata = Value::map([("name", name.into())]);
    let object = Value::map([
        ("apiVersion", version.into()),
        ("kind", kind.into()),
        ("metadata", metadata),
        ("spec", spec),
    ]);
    format!(
        "printf %s {} | kubectl create -f -{}",
        shell::word(&object.to_json()),
        shell::namespace_flag(namespace)
    )
}
