//! The application's graph: its routes and calls, and the workloads of its Services, budgets and
//! autoscalers.

use super::item::{command_words, containers_mut};
use super::{Custom, Input, Item, Place};
use orrery_api::{Key, Object, Resource, Value};
use orrery_app::{Call, Graph, Manifests, ObjectRef, Rule, Sources, Workload};
use orrery_images::conventions::PROXY_NAMES;
use orrery_images::profile::Profiles;

const GATEWAY_GROUP: &str = "gateway.networking.k8s.io";

/// The graph of the input as it is written. A call's host can come from a Secret.
#[derive(Clone, Default)]
pub struct Application {
    pub graph: Graph,
    pub routes: Vec<Route>,
}

/// An Ingress, or a route of the Gateway API or of another controller.
#[derive(Clone)]
pub struct Route {
    pub place: Option<Place>,
    pub key: Key,
    pub value: Value,
    pub rules: Vec<Rule>,
}

impl Route {
    fn read(objects: &Manifests, resource: Resource, value: &Value, place: Option<Place>) -> Self {
        let object = Object::load(resource, value);
        Self {
            place,
            key: object.key(),
            value: value.clone(),
            rules: orrery_app::rules_of(objects, &object),
        }
    }

    pub fn kind(&self) -> &str {
        self.value.at("kind").text()
    }

    /// Returns its kind and name, for a sentence.
    pub fn label(&self) -> String {
        format!("{} {}", self.kind(), self.key.name())
    }

    /// Returns each Service that it leads to, with the port.
    pub fn backends(&self) -> impl Iterator<Item = &(Key, u16)> {
        self.rules.iter().flat_map(|it| &it.backends)
    }

    pub fn parents(&self) -> &[Value] {
        self.value.at("spec").at("parentRefs").items()
    }
}

fn is_of_gateway_api(object: &Custom) -> bool {
    object.value.at("apiVersion").text().starts_with(GATEWAY_GROUP)
}

/// Returns the port in an argument such as `--port=5432` or `-instances=db=tcp:5432`.
fn port_argument(container: &Value) -> Option<u16> {
    let line = command_words(container).join(" ");
    let (_, rest) =
        ["--port=", "--port ", "?port=", "=tcp:"].iter().find_map(|it| line.split_once(it))?;
    rest.split(|it: char| !it.is_ascii_digit()).next()?.parse().ok().filter(|it| *it > 0)
}

/// Declares the port of each proxy in a pod that has it only in its arguments, as is usual for a
/// database's. The calls to it would be unknown otherwise.
fn declare_proxy_ports(workload: &mut Item) {
    let main = workload.containers().first().map(|it| it.at("name").clone());
    for container in workload.pod_spec_mut().into_iter().flat_map(containers_mut) {
        if Some(container.at("name")) != main.as_ref()
            && PROXY_NAMES.is_in(container.at("image").text())
            && container.at("ports").is_null()
            && let Some(port) = port_argument(container)
        {
            *container.entry("ports") =
                vec![Value::map([("containerPort", i64::from(port).into())])].into();
        }
    }
}

/// Reads the graph, and sets the targets of each item from it.
pub(super) fn add(items: &mut [Item], custom: &[Custom], profiles: &Profiles) -> Application {
    items.iter_mut().filter(|it| it.is_workload()).for_each(declare_proxy_ports);
    let objects: Manifests = items.iter().map(|it| Object::load(it.resource, &it.value)).collect();
    let graph = Graph::of(&Sources { objects: &objects, profiles, assumes_calls: true }, &|_| true);
    for item in items.iter_mut().filter(|it| it.has_target()) {
        let key = item.key();
        let is_target = |workload: &&Workload| match item.resource {
            // The Service of a single pod of a StatefulSet does not stand for the workload.
            Resource::SERVICES => {
                workload.services.contains(&key) && item.selector().matches(&workload.meta.labels)
            }
            resource => {
                workload.attachments.iter().any(|it| it.id.resource == resource && it.id.key == key)
            }
        };
        item.targets = graph.workloads.iter().filter(is_target).map(|it| it.id.clone()).collect();
    }
    let mut routes = Vec::new();
    for ingress in items.iter().filter(|it| it.resource == Resource::INGRESSES) {
        routes.push(Route::read(&objects, ingress.resource, &ingress.value, ingress.place.clone()));
    }
    for route in custom.iter().filter(|it| is_of_gateway_api(it) && it.kind().ends_with("Route")) {
        // Every kind of route names its backends as an HTTPRoute does.
        let resource = Resource::custom((GATEWAY_GROUP, "v1"), ("HTTPRoute", "httproutes"), true);
        routes.push(Route::read(&objects, resource, &route.value, Some(route.place.clone())));
    }
    routes.extend(custom.iter().filter_map(|it| custom_route(it, items)));
    Application { graph, routes }
}

/// Returns a route such as Traefik's or Istio's, with a rule for each backend.
fn custom_route(custom: &Custom, items: &[Item]) -> Option<Route> {
    let mut rules = Vec::new();
    for backend in orrery_app::custom_routes::backends(&custom.value) {
        let service = items
            .iter()
            .find(|it| it.resource == Resource::SERVICES && it.key() == backend.service);
        let port = service.and_then(|service| {
            let behind = items.iter().filter(|it| it.is_workload() && service.targets(it));
            let containers = behind.flat_map(Item::containers);
            let declared: Vec<&Value> = containers.flat_map(|it| it.at("ports").items()).collect();
            backend.port_among(service.spec().at("ports").items(), &declared)
        });
        let number = port.map_or(backend.port, |it| it.at("port")).as_int();
        let number = number.and_then(|it| u16::try_from(it).ok()).unwrap_or(0);
        let host = backend.matcher.replace('`', "").into();
        rules.push(Rule { host, backends: vec![(backend.service, number)], ..Rule::default() });
    }
    (!rules.is_empty()).then(|| Route {
        place: Some(custom.place.clone()),
        key: Key::new(custom.namespace(), custom.name()),
        value: custom.value.clone(),
        rules,
    })
}

impl Item {
    pub fn reference(&self) -> ObjectRef {
        ObjectRef { resource: self.resource, key: self.key() }
    }
}

impl Input {
    pub fn index_of(&self, resource: Resource, key: &Key) -> Option<usize> {
        self.items.iter().position(|it| it.id() == (resource, key.namespace(), key.name()))
    }

    pub fn item(&self, resource: Resource, key: &Key) -> Option<&Item> {
        Some(&self.items[self.index_of(resource, key)?])
    }

    pub fn all_of(&self, resource: Resource) -> impl Iterator<Item = &Item> + Clone {
        self.items.iter().filter(move |it| it.resource == resource)
    }

    pub fn calls_of(&self, workload: &Item) -> &[Call] {
        self.app.graph.workload(&workload.reference()).map_or(&[], |it| &it.calls)
    }

    /// Returns the objects of one kind of the Gateway API.
    pub fn gateway_objects(&self, kind: &str) -> impl Iterator<Item = &Custom> {
        self.custom.iter().filter(move |it| it.kind() == kind && is_of_gateway_api(it))
    }
}
