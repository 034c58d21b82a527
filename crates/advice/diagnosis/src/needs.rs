//! Diagnosis of objects that do nothing without an add-on, each with the commands that add it.

use orrery_api::{Codec, Object, Resource, Value};
use orrery_finding_texts::application;

use super::lacks::{Need, defines};
use super::texts::Fault;
use super::{Context, Diagnosis, Remedy, shell, texts, zones};

pub(crate) const GATEWAY_GROUP: &str = "gateway.networking.k8s.io";
const GATEWAY_VERSION: &str = "gateway.networking.k8s.io/v1";
const INGRESS_NGINX: &str = "k8s.io/ingress-nginx";
const GATEWAY_FABRIC: &str = "gateway.nginx.org/nginx-gateway-controller";
const CLASS_ANNOTATION: &str = "kubernetes.io/ingress.class";
/// The class that each of the two NGINX add-ons serves.
const NGINX: &str = "nginx";

/// An add-on, its manifests in the example library, and the command line that installs it.
struct Addon {
    name: &'static str,
    examples: &'static [&'static str],
    line: &'static str,
}

const INGRESS_CONTROLLER: Addon = Addon {
    name: "ingress-nginx",
    examples: &["ingress-nginx"],
    line: "kubectl apply -f ingress-nginx.yaml",
};
const METRICS_SERVER: Addon = Addon {
    name: "metrics-server",
    examples: &["metrics-server"],
    line: "kubectl apply -f metrics-server.yaml",
};
const METALLB: Addon = Addon {
    name: "MetalLB",
    examples: &["metallb", "metallb-pool"],
    line: "kubectl apply -f metallb.yaml && kubectl wait --for=condition=Established crd --all \
        && kubectl apply -f metallb-pool.yaml",
};
const GATEWAY_API: Addon = Addon {
    name: "Gateway API",
    examples: &["gateway-api"],
    line: "kubectl apply -f gateway-api.yaml && kubectl wait --for=condition=Established crd --all",
};

pub(crate) fn diagnose(ctx: Context<'_>, object: &Object) -> Option<Diagnosis> {
    let info = object.resource().info();
    match info.kind {
        "Deployment" | "StatefulSet" => return zones::ignored(ctx, object),
        "Ingress" | "HorizontalPodAutoscaler" => {}
        _ if info.group == GATEWAY_GROUP => {}
        _ => return None,
    }
    let document = object.to_value();
    let needs = of(ctx, &document, &[]);
    let Some(found) = needs.first().and_then(|need| need.faults.first()) else {
        return refused_route(ctx, object).or_else(|| {
            let gateways =
                ctx.resource(GATEWAY_VERSION, "Gateway").filter(|_| info.kind != "Gateway")?;
            parents(&document)
                .find_map(|it| super::diagnose(ctx, ctx.get(gateways, it.namespace, it.name)?))
        });
    };
    let remedy = ctx.offer(application::PROVIDE, super::lacks::remedy(&needs, &[], &[]));
    if !can_install(ctx) {
        return Some(found.clone());
    }
    let labels: Vec<String> = needs.iter().map(|it| it.text(ctx)).collect();
    let fix = format!("{} {} {}", found.fix, ctx.format(application::PROVIDES), labels.join("; "));
    Some(found.clone().fix(&fix).remedy(remedy))
}

/// Returns the add-ons and classes that a document needs, and those that these need in turn.
/// `defined` are the documents that are yet to be applied.
pub(crate) fn of(ctx: Context<'_>, document: &Value, defined: &[Value]) -> Vec<Need> {
    let name = document.at("metadata").at("name").text();
    match document.at("kind").text() {
        "Ingress" => ingress(ctx, document),
        "Service" if lacks_address(document) && lacks_balancer(ctx) => {
            vec![install(ctx, &METALLB, document, texts::no_balancer(name))]
        }
        "HorizontalPodAutoscaler" if lacks_metrics(ctx, document) => {
            vec![install(ctx, &METRICS_SERVER, document, texts::no_metrics_server(name))]
        }
        _ if document.at("apiVersion").text().starts_with(GATEWAY_GROUP) => {
            gateway_api(ctx, document, defined)
        }
        _ => Vec::new(),
    }
}

/// Returns whether add-ons would run, which they do not on stand-in kubelets.
pub(crate) fn can_install(ctx: Context<'_>) -> bool {
    ctx.cluster.topology().workers().any(|host| ctx.cluster.has_kubelet(host))
}

/// Returns the remedy that installs MetalLB with an address pool, unless it is there.
pub(crate) fn install_metallb(ctx: Context<'_>) -> Option<(String, Remedy)> {
    let remedy = Remedy::Install {
        examples: METALLB.examples.into(),
        line: METALLB.line.into(),
        edits: Vec::new(),
    };
    let label = ctx.format(texts::install(METALLB.name));
    (!has_metallb(ctx) && can_install(ctx)).then_some((label, remedy))
}

fn install(ctx: Context<'_>, addon: &Addon, document: &Value, fault: Fault) -> Need {
    Need { examples: addon.examples, ..need(ctx, addon.name, document, addon.line.into(), fault) }
}

fn need(ctx: Context<'_>, what: &str, document: &Value, line: String, fault: Fault) -> Need {
    let kind = orrery_lang::kind_name(document.at("kind").text(), ctx.lang);
    let name = document.at("metadata").at("name").text();
    let users = vec![(kind.to_owned(), name.to_owned())];
    Need { users, ..Need::new(what.to_owned(), line, vec![ctx.diagnosis(fault)]) }
}

fn has_metallb(ctx: Context<'_>) -> bool {
    ctx.get(Resource::NAMESPACES, "", "metallb-system").is_some()
}

/// Returns whether MetalLB's controller is on its way, or has only just become ready.
pub(crate) fn is_metallb_starting(ctx: Context<'_>) -> bool {
    /// The time in which a ready controller has listed the Services and answered.
    const ANSWER_SECONDS: i64 = 3;
    ctx.list(Resource::DEPLOYMENTS, "metallb-system").any(|controller| {
        let value = controller.to_value();
        let available = super::workload::condition(&value, "Available", "True");
        let since = available.map(|it| Codec::load(it.at("lastTransitionTime")));
        since.is_none_or(|since| ctx.seconds_since(since) < ANSWER_SECONDS)
            && !super::diagnose(ctx, controller).is_some_and(|it| it.is_fault())
    })
}

pub(crate) fn lacks_balancer(ctx: Context<'_>) -> bool {
    ctx.cluster.cloud().is_none() && !has_metallb(ctx)
}

pub(crate) fn lacks_address(service: &Value) -> bool {
    service.at("spec").at("type").text() == "LoadBalancer"
        && service.at_path(&["status", "loadBalancer", "ingress"]).is_empty()
}

pub(crate) fn lacks_metrics(ctx: Context<'_>, autoscaler: &Value) -> bool {
    let metrics = autoscaler.at("spec").at("metrics").items();
    let reads_usage =
        metrics.is_empty() || metrics.iter().any(|it| it.at("type").text().ends_with("Resource"));
    reads_usage && ctx.get(Resource::APISERVICES, "", "v1beta1.metrics.k8s.io").is_none()
}

fn is_nginx(class: &Object) -> bool {
    class.part("spec").at("controller").text() == INGRESS_NGINX
}

pub(crate) fn has_ingress_nginx(ctx: Context<'_>) -> bool {
    ctx.list(Resource::INGRESSCLASSES, "").any(is_nginx)
}

fn ingress(ctx: Context<'_>, document: &Value) -> Vec<Need> {
    let installed = ctx.list(Resource::INGRESSCLASSES, "").find(|class| is_nginx(class));
    if installed.is_some() && !document.at_path(&["status", "loadBalancer", "ingress"]).is_empty() {
        return Vec::new();
    }
    let meta = document.at("metadata");
    let fault = || texts::no_ingress_controller(meta.at("name").text());
    let class = |label, line| Need::new(ctx.format(label), line, vec![ctx.diagnosis(fault())]);
    let own = installed.map_or(NGINX, Object::name);
    let named = document.at("spec").at("ingressClassName").text();
    let annotated = meta.at("annotations").at(CLASS_ANNOTATION).text();
    let mut needs = Vec::new();
    match ctx.get(Resource::INGRESSCLASSES, "", named) {
        Some(class) if is_nginx(class) => {}
        None if named == own => {}
        None if named.is_empty() && annotated == NGINX => {}
        None if !named.is_empty() => {
            let spec = ("spec", Value::map([("controller", INGRESS_NGINX.into())]));
            let line = shell::create(("networking.k8s.io/v1", "IngressClass"), "", named, spec);
            needs.push(class(application::class_served_by_nginx(named), line));
        }
        _ => {
            let patch = shell::set_in_spec(document, "ingressClassName", own);
            let name = meta.at("name").text();
            let label = match if named.is_empty() { annotated } else { named } {
                "" => application::class_set(name, own),
                old => application::class_replaced(name, old, own),
            };
            needs.push(Need { follows_apply: true, ..class(label, patch) });
        }
    }
    if installed.is_none() {
        needs.push(install(ctx, &INGRESS_CONTROLLER, document, fault()));
    }
    needs.extend(address(ctx, document, installed.map(|_| "ingress-nginx")));
    needs
}

/// Returns the load balancer that the Service of a document's controller needs. `namespace` is
/// that of the controller, if it is installed.
fn address(ctx: Context<'_>, document: &Value, namespace: Option<&str>) -> Option<Need> {
    let waits = namespace.is_none_or(|namespace| {
        ctx.list(Resource::SERVICES, namespace).any(|it| lacks_address(&it.to_value()))
    });
    let kind = orrery_lang::kind_name(document.at("kind").text(), ctx.lang);
    let fault = texts::no_controller_address(document.at("metadata").at("name").text(), kind);
    (waits && lacks_balancer(ctx)).then(|| install(ctx, &METALLB, document, fault))
}

/// Returns the needs of a Gateway or a route.
fn gateway_api(ctx: Context<'_>, document: &Value, defined: &[Value]) -> Vec<Need> {
    let stored = |kind: &str, namespace: &str, name: &str| {
        ctx.get(ctx.resource(GATEWAY_VERSION, kind)?, namespace, name)
    };
    let exists = |kind: &str, namespace: &str, name: &str| {
        stored(kind, namespace, name).is_some() || defined.iter().any(|it| defines(it, kind, name))
    };
    let own_class = |fault: Fault| {
        let spec = ("spec", Value::map([("controllerName", GATEWAY_FABRIC.into())]));
        let line = shell::create((GATEWAY_VERSION, "GatewayClass"), "", NGINX, spec);
        (!exists("GatewayClass", "", NGINX))
            .then(|| need(ctx, "GatewayClass", document, line, fault))
    };
    let kind = document.at("kind").text();
    let class = document.at("spec").at("gatewayClassName").text();
    let definition = format!("gateways.{GATEWAY_GROUP}");
    let is_installed = ctx.get(Resource::CUSTOMRESOURCEDEFINITIONS, "", &definition).is_some();
    let mut needs = Vec::new();
    if !is_installed {
        needs.push(install(ctx, &GATEWAY_API, document, texts::no_gateway_api(kind)));
    }
    if kind == "Gateway" && !exists("GatewayClass", "", class) {
        needs.extend(own_class(texts::no_gateway_class(class)));
        if class != NGINX {
            let patch = shell::set_in_spec(document, "gatewayClassName", NGINX);
            let fault = texts::no_gateway_class(class);
            let adopt = need(ctx, "NGINX Gateway Fabric", document, patch, fault);
            needs.push(Need { follows_apply: true, ..adopt });
        }
    }
    for parent in parents(document).filter(|it| !exists("Gateway", it.namespace, it.name)) {
        let fault = || texts::no_gateway(parent.name);
        needs.extend(own_class(fault()));
        if ctx.get(Resource::NAMESPACES, "", parent.namespace).is_none() {
            let line = format!("kubectl create namespace {}", shell::word(parent.namespace));
            needs.push(need(ctx, "Namespace", document, line, fault()));
        }
        let label = format!("Gateway `{}`", parent.name);
        needs.push(Need::new(label, create_gateway(&parent), vec![ctx.diagnosis(fault())]));
    }
    let is_served = stored("GatewayClass", "", class)
        .is_some_and(|it| it.part("spec").at("controllerName").text() == GATEWAY_FABRIC);
    if is_served || !needs.is_empty() {
        needs.extend(address(ctx, document, is_installed.then_some("nginx-gateway")));
    }
    needs
}

/// A Gateway that a route names.
struct Parent<'a> {
    namespace: &'a str,
    name: &'a str,
    listener: &'a str,
}

fn parents(route: &Value) -> impl Iterator<Item = Parent<'_>> {
    let own = route.at("metadata").at("namespace").as_str().unwrap_or("default");
    let all = route.at("spec").at("parentRefs").items().iter();
    all.filter(|it| matches!(it.at("kind").text(), "" | "Gateway")).map(move |it| Parent {
        namespace: it.at("namespace").as_str().unwrap_or(own),
        name: it.at("name").text(),
        listener: it.at("sectionName").as_str().unwrap_or("http"),
    })
}

fn create_gateway(parent: &Parent<'_>) -> String {
    let listener = Value::map([
        ("allowedRoutes", Value::map([("namespaces", Value::map([("from", "All".into())]))])),
        ("name", parent.listener.into()),
        ("port", 80.into()),
        ("protocol", "HTTP".into()),
    ]);
    let spec =
        Value::map([("gatewayClassName", NGINX.into()), ("listeners", vec![listener].into())]);
    shell::create((GATEWAY_VERSION, "Gateway"), parent.namespace, parent.name, ("spec", spec))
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
