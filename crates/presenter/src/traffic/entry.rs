//! The users' way to the pods of a stream: how they enter, the controller, and its routes.

use orrery_api::labels::Selector;
use orrery_api::types::{Pod, Service};
use orrery_api::{Key, Object, Resource};
use orrery_cluster::Cluster;
use orrery_cluster::steady::{Plan, Route, Stream, Way};
use orrery_i18n::{Message, traffic as texts};
use orrery_view::focus::Part;
use orrery_view::pod::PodDisplayState;
use orrery_view::traffic::{ControllerPod, ControllerView, RouteView};

use super::targets::lacks_http_on;
use crate::names::object_id;

pub(super) fn service<'a>(cluster: &'a Cluster, key: &Key) -> Option<&'a Object> {
    cluster.collection(Resource::SERVICES)?.get(key)
}

/// Returns the selector of a Service, if it has one.
pub(super) fn selector(cluster: &Cluster, key: &Key) -> Option<Selector> {
    let labels = &service(cluster, key)?.get::<Service>()?.spec.selector;
    (!labels.is_empty()).then(|| Selector::from_map(labels))
}

/// Returns the cluster IP, the selector and the called port of the Service that the users call.
pub(super) fn service_parts(cluster: &Cluster, plan: &Plan) -> Option<Vec<(Part, String)>> {
    let spec =
        &service(cluster, &plan.service).filter(|_| !plan.is_ingress)?.get::<Service>()?.spec;
    let mut parts = vec![(Part::Address, spec.cluster_ip.to_string())];
    parts.extend(selector(cluster, &plan.service).map(|it| (Part::Labels, it.to_string())));
    let port = spec.ports.iter().find(|it| it.port == i32::from(plan.port));
    parts.extend(port.map(|it| (Part::Ports, format!("{} → {}", it.port, it.target_port))));
    Some(parts)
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

/// Returns a view for each of [`services`]; none if users call a Service directly.
pub(super) fn routes(cluster: &Cluster, stream: &Stream) -> Vec<RouteView> {
    let has_one_host = stream.routes.iter().all(|route| route.plan.host == stream.plan.host);
    let label = |Route { plan, .. }: &Route| {
        let path = if plan.path.is_empty() { "/" } else { &plan.path };
        if has_one_host { path.to_owned() } else { format!("{}{path}", plan.host) }
    };
    let view = |service: &Key| {
        let leads_here = |route: &&Route| route.plan.backends.iter().any(|it| it.0 == *service);
        let own = || stream.routes.iter().filter(leads_here);
        RouteView {
            paths: own().map(label).collect(),
            service: object_id(Resource::SERVICES, service),
            ready_endpoints: cluster.ready_endpoints(service).len(),
            is_failing: own().any(|route| route.meter.rates(cluster.now()).failed > 0),
        }
    };
    services(stream).into_iter().filter(|_| stream.plan.is_ingress).map(view).collect()
}

pub(super) fn controller(cluster: &Cluster, plan: &Plan) -> Option<ControllerView> {
    let key = plan.controller.as_ref()?;
    let selector = selector(cluster, key)?;
    let view = |object: &Object| {
        let pod = object.get::<Pod>().filter(|_| selector.matches(&object.meta().labels))?;
        let state = match cluster.topology().host(&pod.spec.node_name) {
            None => PodDisplayState::Waiting,
            // Its status still says that it is ready.
            Some(host) if !cluster.network().is_up(host) => PodDisplayState::Failed,
            _ if object.meta().is_deleting() => PodDisplayState::Terminating,
            _ if pod.is_ready() => PodDisplayState::Ready,
            _ => PodDisplayState::NotReady,
        };
        let id = object_id(Resource::PODS, &object.key());
        Some(ControllerPod { id, node: pod.spec.node_name.clone(), state })
    };
    let pods = cluster.collection(Resource::PODS)?.in_namespace(key.namespace());
    Some(ControllerView {
        name: plan.controller_name().into(),
        pods: pods.filter_map(view).collect(),
    })
}
