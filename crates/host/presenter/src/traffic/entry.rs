//! The users' way to the pods of a stream: how they enter, and the Services that they reach.

use orrery_api::labels::Selector;
use orrery_api::types::Service;
use orrery_api::{Key, Object, Resource};
use orrery_cluster::Cluster;
use orrery_cluster::steady::{Plan, Stream, Way};
use orrery_i18n::{Message, traffic as texts};

use super::targets::lacks_http_on;

pub(super) fn service<'a>(cluster: &'a Cluster, key: &Key) -> Option<&'a Object> {
    cluster.collection(Resource::SERVICES)?.get(key)
}

/// Returns the selector of a Service, if it has one.
pub(super) fn selector(cluster: &Cluster, key: &Key) -> Option<Selector> {
    let labels = &service(cluster, key)?.get::<Service>()?.spec.selector;
    (!labels.is_empty()).then(|| Selector::from_map(labels))
}

/// Says how the users reach their target.
pub(crate) fn way_in(cluster: &Cluster, plan: &Plan) -> Message {
    let dialed = service(cluster, plan.dialed_service()).and_then(Object::get::<Service>);
    let is_pending = dialed.is_some_and(|it| {
        it.spec.kind == "LoadBalancer" && it.status.load_balancer.ingress.is_empty()
    });
    match (plan.way, plan.from) {
        (Way::ClusterIp, Some(node)) => texts::from_node(cluster.topology().name(node)),
        (Way::ClusterIp, None) => texts::BY_CLUSTER_IP.into(),
        (Way::NodePort(port), _) if is_pending => texts::by_node_port_for_now(port),
        (Way::NodePort(port), _) => texts::by_node_port(port),
        (Way::LoadBalancer(ip), _) => texts::by_load_balancer(&ip.to_string()),
    }
}

/// Returns what a user asks for: `GET shop.example.com/api` or `TCP db:5432`.
pub(super) fn address(cluster: &Cluster, plan: &Plan) -> String {
    match service(cluster, &plan.service).filter(|_| !plan.is_ingress) {
        Some(it) if lacks_http_on(cluster, it, plan.port.into()) => {
            format!("TCP {}:{}", it.name(), plan.port)
        }
        _ => format!("GET {}", plan.url()),
    }
}

/// Returns each Service that a stream's routes lead to, once.
pub(super) fn services(stream: &Stream) -> Vec<&Key> {
    let mut services = Vec::new();
    for (service, _) in stream.routes.iter().flat_map(|route| &route.plan.backends) {
        if !services.contains(&service) {
            services.push(service);
        }
    }
    services
}
