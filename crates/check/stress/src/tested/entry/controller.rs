//! The controller that the test supplies for an Ingress or an HTTPRoute, and the rules it gets.

use super::wait_for_pods;
use crate::testbed::addon;
use crate::tested::TestedWorkload;
use crate::tested::ports::Port;
use orrery_api::{Key, Resource, Value};
use orrery_finding_texts::stress::entry as texts;
use orrery_lang::Message;
use orrery_load::driver::Driver;
use orrery_load::input::{Input, Item, Route, ingress_class};

const NGINX_PREFIX: &str = "nginx.ingress.kubernetes.io/";
/// The annotations that decide how a request is forwarded. Others, such as a login or a rate limit,
/// would keep the test's only client from the workload.
const FORWARDING: [&str; 7] = [
    "rewrite-target",
    "use-regex",
    "backend-protocol",
    "service-upstream",
    "upstream-vhost",
    "proxy-connect-timeout",
    "proxy-read-timeout",
];
const GATEWAY: &str = "\
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: nginx}
spec: {controllerName: gateway.nginx.org/nginx-gateway-controller}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: stress-test, namespace: nginx-gateway}
spec:
  gatewayClassName: nginx
  listeners: [{name: http, port: 80, protocol: HTTP, allowedRoutes: {namespaces: {from: All}}}]
";

#[derive(Clone, Copy)]
pub(crate) struct Controller {
    pub name: &'static str,
    addon: &'static str,
    namespace: &'static str,
    /// The manifest of what its routes attach to.
    parents: &'static str,
}

const INGRESS_NGINX: Controller = Controller {
    name: "ingress-nginx",
    addon: "ingress-nginx",
    namespace: "ingress-nginx",
    parents: "",
};
const GATEWAY_FABRIC: Controller = Controller {
    name: "NGINX Gateway Fabric",
    addon: "gateway-api",
    namespace: "nginx-gateway",
    parents: GATEWAY,
};

/// The rules of an Ingress or an HTTPRoute that lead to one port.
#[derive(Clone)]
pub(crate) struct Rules {
    pub controller: Controller,
    pub label: String,
    /// The operand of `traffic start`.
    pub target: String,
    /// The number of requests after which every host and path has had one.
    pub count: u32,
    pub object: Value,
    /// The annotations and the fields that `object` leaves out.
    omitted: Vec<String>,
}

/// Chooses backends by the name of their Service, and the number or the name of its port.
type Wanted<'a> = &'a dyn Fn(&str, &Value) -> bool;

/// Returns the Ingresses and the routes that lead to a port, except those that no Gateway serves.
pub(super) fn routes_to<'a>(input: &'a Input, port: &'a Port) -> impl Iterator<Item = &'a Route> {
    port.routes(input).filter(|route| input.is_served(route, &port.written))
}

fn annotations(route: &Route) -> impl Iterator<Item = (&str, &Value)> {
    let all = route.value.at("metadata").at("annotations").as_map().into_iter();
    all.flat_map(|it| it.iter()).map(|(key, value)| (key.as_str(), value))
}

fn names_nginx(class: &str) -> bool {
    orrery_images::conventions::words(class).any(|it| it == "nginx")
}

/// Returns what shows that an Ingress is meant for another controller than ingress-nginx.
fn other_ingress_class<'a>(input: &'a Input, route: &'a Route) -> Option<&'a str> {
    let Some(class) = ingress_class(&route.value) else {
        let mut domains = annotations(route).filter_map(|(key, _)| key.split('/').next());
        return domains.find(|it| it.contains(".ingress.") && !NGINX_PREFIX.starts_with(it));
    };
    let is_nginx = match input.item(Resource::INGRESSCLASSES, &Key::new("", class)) {
        Some(defined) => defined.spec().at("controller").text().contains("ingress-nginx"),
        None => names_nginx(class),
    };
    (!is_nginx).then_some(class)
}

/// Returns what shows that an HTTPRoute is meant for a mesh or for another class of Gateway.
fn other_gateway_class<'a>(input: &'a Input, route: &'a Route) -> Option<&'a str> {
    route.parents().iter().find_map(|parent| {
        if parent.at("kind").text() == "Service" {
            return Some("parentRefs.kind: Service");
        }
        let gateway =
            input.gateway_objects("Gateway").find(|it| it.name() == parent.at("name").text())?;
        gateway.value.at("spec").at("gatewayClassName").as_str().filter(|it| !names_nginx(it))
    })
}

/// Returns an Ingress with only the rules for some backends.
fn ingress_to(route: &Route, _: &str, is_wanted: Wanted<'_>, omitted: &mut Vec<String>) -> Value {
    let leads_there = |backend: &Value| {
        let service = backend.at("service");
        let mut ports = ["number", "name"].into_iter().map(|it| service.at("port").at(it));
        ports.any(|it| !it.is_null() && is_wanted(service.at("name").text(), it))
    };
    let written = route.value.at("spec");
    let mut rules = written.at("rules").items().to_vec();
    rules.retain_mut(|rule| {
        let paths = rule.entry_path(&["http", "paths"]).make_list();
        paths.retain(|it| leads_there(it.at("backend")));
        !paths.is_empty()
    });
    let mut spec = Value::map([("ingressClassName", "nginx".into()), ("rules", rules.into())]);
    if leads_there(written.at("defaultBackend")) {
        *spec.entry("defaultBackend") = written.at("defaultBackend").clone();
    }
    if !written.at("tls").is_empty() {
        omitted.push("tls".to_owned());
    }
    let mut object = Item::new(Resource::INGRESSES, &route.key, Value::map([("spec", spec)])).value;
    for (key, value) in annotations(route) {
        match key.strip_prefix(NGINX_PREFIX) {
            Some(name) if FORWARDING.contains(&name) => {
                *object.entry_path(&["metadata", "annotations", key]) = value.clone();
            }
            name => omitted.extend(name.map(str::to_owned)),
        }
    }
    object
}

/// Returns an HTTPRoute of the test's Gateway with only the rules for some backends.
fn route_to(
    route: &Route,
    namespace: &str,
    is_wanted: Wanted<'_>,
    omitted: &mut Vec<String>,
) -> Value {
    let leads_there = |backend: &Value| {
        is_wanted(backend.at("name").text(), backend.at("port"))
            && backend.at("weight").as_int() != Some(0)
    };
    let mut spec = route.value.at("spec").clone();
    let rules = spec.entry("rules").make_list();
    rules.retain(|it| it.at("backendRefs").items().iter().any(leads_there));
    for rule in rules {
        let mut keep = |name: &str, kept: &[&str]| {
            if !kept.contains(&name) {
                orrery_load::words::push_new(omitted, name.to_owned());
            }
            kept.contains(&name)
        };
        rule.make_map().retain(|key, _| keep(key, &["matches", "filters", "backendRefs"]));
        rule.entry("filters").make_list().retain(|it| keep(it.at("type").text(), &["URLRewrite"]));
        let backends = rule.entry("backendRefs").make_list();
        backends.retain(leads_there);
        for backend in backends {
            backend.make_map().retain(|key, _| matches!(key, "name" | "port"));
        }
    }
    let reference = |namespace: &str, name: &str| {
        Value::map([("name", name.into()), ("namespace", namespace.into())])
    };
    *spec.entry("parentRefs") = vec![reference(GATEWAY_FABRIC.namespace, "stress-test")].into();
    Value::map([
        ("apiVersion", "gateway.networking.k8s.io/v1".into()),
        ("kind", "HTTPRoute".into()),
        ("metadata", reference(namespace, route.key.name())),
        ("spec", spec),
    ])
}

impl Controller {
    /// Returns whether the objects of a workload are in its namespace.
    pub(crate) fn meets(self, tested: &TestedWorkload) -> bool {
        tested.members().any(|it| it.namespace() == self.namespace)
    }

    pub(crate) fn install(self, driver: &mut Driver, rules: &[Value]) -> Result<String, String> {
        driver.apply("stress-controller.yaml", &self.objects(), "")?;
        wait_for_pods(driver, self.namespace, "");
        let parents = orrery_manifest::read(self.parents).0.into_iter();
        let objects: Vec<Value> = parents.map(|it| it.value).chain(rules.iter().cloned()).collect();
        driver.apply("stress-rules.yaml", &objects, "")
    }

    /// Returns its objects. They have the labels by which NetworkPolicies select the real ones, and
    /// take no node port from the input.
    fn objects(self) -> Vec<Value> {
        let mut objects = addon(self.addon);
        for object in &mut objects {
            let labels = match object.at("kind").text() {
                "Namespace" => object.entry_path(&["metadata", "labels"]),
                "Deployment" => object.entry_path(&["spec", "template", "metadata", "labels"]),
                "Service" => {
                    let spec = object.entry("spec");
                    *spec.entry("type") = "ClusterIP".into();
                    *spec.entry("ports") = vec![Value::map([("port", Value::Int(80))])].into();
                    continue;
                }
                "ConfigMap" => {
                    *object.entry_path(&["data", "disable-access-log"]) = "true".into();
                    continue;
                }
                _ => continue,
            };
            for key in ["name", "app.kubernetes.io/name", "app.kubernetes.io/instance"] {
                *labels.entry(key) = self.namespace.into();
            }
            *labels.entry("app.kubernetes.io/component") = "controller".into();
        }
        objects
    }
}

impl Rules {
    /// Returns the rules for a port, or why no controller can serve them.
    pub(super) fn new(
        tested: &TestedWorkload,
        route: &Route,
        port: &Port,
    ) -> Result<Self, Message> {
        let is_wanted = |name: &str, named: &Value| {
            name == port.written.name()
                && ["port", "name"].iter().any(|it| port.value.at(it) == named)
        };
        let rules = Self::narrowed(&tested.input, route, &port.written, &is_wanted)?;
        match rules.controller.meets(tested) {
            true => Err(texts::namespace_taken(&rules.label, rules.controller.namespace)),
            false => Ok(rules),
        }
    }

    /// Returns the rules for some Services, which need not exist; `None` if the route has none.
    pub(crate) fn to_any(
        input: &Input,
        route: &Route,
        services: &[Key],
    ) -> Option<Result<Self, Message>> {
        let (first, _) = route.backends().find(|(key, _)| services.contains(key))?;
        let is_wanted =
            |name: &str, _: &Value| services.contains(&Key::new(first.namespace(), name));
        input.is_served(route, first).then(|| Self::narrowed(input, route, first, &is_wanted))
    }

    fn narrowed(
        input: &Input,
        route: &Route,
        service: &Key,
        is_wanted: Wanted<'_>,
    ) -> Result<Self, Message> {
        let label = route.label();
        let other = match route.kind() {
            "Ingress" => other_ingress_class(input, route),
            "HTTPRoute" => other_gateway_class(input, route),
            kind => Some(kind),
        };
        if let Some(class) = other {
            return Err(texts::other_class(&label, class));
        }
        let is_ingress = route.kind() == "Ingress";
        let controller = if is_ingress { INGRESS_NGINX } else { GATEWAY_FABRIC };
        let mut omitted = Vec::new();
        let narrowed = if is_ingress { ingress_to } else { route_to };
        let object = narrowed(route, service.namespace(), is_wanted, &mut omitted);
        let target = format!("{}/{}", route.kind().to_lowercase(), route.key.name());
        let count = route.backends().filter(|(key, _)| key == service).count() as u32;
        Ok(Self { controller, label, target, count, object, omitted })
    }

    /// Says what the requests have passed without, if anything.
    pub(super) fn gap(&self) -> Option<Message> {
        (!self.omitted.is_empty()).then(|| texts::omitted(&self.label, &self.omitted.join(", ")))
    }
}
