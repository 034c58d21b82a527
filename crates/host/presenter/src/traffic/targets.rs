//! What *Send users* can call, each with the command line that starts the traffic.

use orrery_api::labels::Selector;
use orrery_api::types::{Container, Service};
use orrery_api::{Collection, IntOrString, Key, Object, Resource};
use orrery_app::{Objects, Template, rules_of, workloads_behind};
use orrery_cluster::{Cluster, Style};
use orrery_diagnosis::shell;
use orrery_images::behavior::Behavior;
use orrery_images::{Protocol, assumed};
use orrery_sim::SharedSort;
use orrery_view::subject::{ObjectId, SHARED_NAMESPACE, is_system, is_system_namespace};
use orrery_view::traffic::Target;

use super::fronts::{Front, Fronts};
use crate::names::id_of;

/// The resources whose changes can change the targets.
pub(super) const INPUTS: [Resource; 5] = [
    Resource::CONFIGMAPS,
    Resource::INGRESSES,
    Resource::SERVICES,
    Resource::DEPLOYMENTS,
    Resource::PODS,
];
/// The kinds of workload that can serve requests.
pub(super) const WORKLOADS: [Resource; 6] = [
    Resource::DEPLOYMENTS,
    Resource::STATEFULSETS,
    Resource::DAEMONSETS,
    Resource::REPLICASETS,
    Resource::REPLICATIONCONTROLLERS,
    Resource::PODS,
];
/// The most objects of one kind that are looked at.
const OBJECTS_MAX: usize = 24;
/// The most pods that are searched after each change. With more, only workloads' templates count.
const PODS_MAX: usize = 2000;

/// Returns a collection, unless it has too many pods to search.
fn searchable(cluster: &Cluster, resource: Resource) -> Option<&Collection> {
    cluster.collection(resource).filter(|all| resource != Resource::PODS || all.len() <= PODS_MAX)
}

/// Returns the objects of a resource that are read after each change.
pub(super) fn watched(cluster: &Cluster, resource: Resource) -> impl Iterator<Item = &Object> {
    searchable(cluster, resource).into_iter().flat_map(|all| all.iter())
}

/// Returns the command that starts traffic to `KIND/NAME`.
pub(super) fn start_command(target: &str, namespace: &str) -> String {
    let target = shell::word(target.strip_prefix("service/").unwrap_or(target));
    format!("traffic start {target}{}", shell::namespace_flag(namespace))
}

fn http_routes(cluster: &Cluster) -> Option<&Collection> {
    Objects::custom(cluster, "gateway.networking.k8s.io", "httproutes")
}

/// Returns the versions of the HTTPRoutes and the profiles; `None` while no apiserver is running.
pub(super) fn other_versions(cluster: &Cluster) -> Option<[u64; 2]> {
    cluster.collection(Resource::SERVICES)?;
    Some([http_routes(cluster).map_or(0, Collection::version), cluster.profiles().version()])
}

/// Returns the user's Ingresses, HTTPRoutes and Services, the likeliest entry point first, and then
/// the workloads that no Service selects.
pub(super) fn all(cluster: &Cluster, fronts: &mut Fronts) -> Vec<Target> {
    if cluster.config().style == Style::Bare {
        return Vec::new();
    }
    let of = |resource: Resource| {
        let all = watched(cluster, resource);
        all.filter(|it| is_users(it) && it.meta().controller().is_none()).take(OBJECTS_MAX)
    };
    let fronts = fronts.get(cluster);
    let target = |object: &Object, start: String, needs_service: bool| Target {
        id: id_of(object),
        start,
        workloads: match needs_service {
            true => vec![id_of(object)],
            false => served_workloads(cluster, object, fronts),
        },
        needs_service,
        only_connects: lacks_http(cluster, object),
    };
    let routes = http_routes(cluster).into_iter().flat_map(|all| all.iter()).take(OBJECTS_MAX);
    let entries: Vec<&Object> = of(Resource::INGRESSES).chain(routes).collect();
    let rules = entries.iter().flat_map(|entry| rules_of(cluster, entry));
    let routed: Vec<Key> = rules.flat_map(|rule| rule.backends).map(|(key, _)| key).collect();
    let stored =
        |front: &Front| Some((super::entry::service(cluster, &front.service)?, front.path.clone()));
    let mut callable: Vec<_> = fronts.iter().filter_map(stored).take(OBJECTS_MAX).collect();
    callable.shared_sort_by_key(|(it, _)| {
        let is_internal = it.get::<Service>().is_some_and(|it| it.spec.kind == "ClusterIP");
        [is_internal, !routed.contains(&it.key())]
    });
    // Users reach an application through all of its Ingresses.
    let routed_by =
        |entry: &Object| rules_of(cluster, entry).iter().any(|it| !it.backends.is_empty());
    let peers: Vec<&Object> = entries.iter().copied().filter(|it| routed_by(it)).collect();
    let called = entries.into_iter().map(|it| (it, None)).chain(callable).map(|(object, path)| {
        let name = format!("{}/{}", object.resource().info().singular, object.name());
        let mut start = start_command(&name, object.namespace());
        let is_peer = |it: &&&Object| {
            it.resource() == object.resource()
                && it.namespace() == object.namespace()
                && it.name() != object.name()
        };
        for peer in peers.iter().filter(is_peer) {
            start += &format!(" {}/{}", peer.resource().info().singular, shell::word(peer.name()));
        }
        if let Some(path) = path {
            start += &format!(" --path {}", shell::word(&path));
        }
        target(object, start, false)
    });
    let services: Vec<&Object> = of(Resource::SERVICES).collect();
    let exposed = WORKLOADS.into_iter().flat_map(of).filter_map(|object| {
        // A StatefulSet's headless Service often has its name.
        let name = match super::entry::service(cluster, &object.key()) {
            Some(_) => format!("{}-users", object.name()),
            None => object.name().to_owned(),
        };
        let expose = expose_command(object, &name, port(cluster, object, &services)?)?;
        // The rules need up to a second to follow.
        let start = start_command(&name, object.namespace());
        Some(target(object, format!("{expose} && sleep 2 && {start}"), true))
    });
    let mut targets: Vec<Target> = called.chain(exposed).collect();
    targets.shared_sort_by_key(|it| (it.needs_service, it.only_connects));
    targets
}

/// Returns the workloads behind a Service, an Ingress or an HTTPRoute.
fn served_workloads(cluster: &Cluster, target: &Object, fronts: &[Front]) -> Vec<ObjectId> {
    let services: Vec<Key> = if target.resource() == Resource::SERVICES {
        vec![target.key()]
    } else {
        let backends = rules_of(cluster, target).into_iter().flat_map(|rule| rule.backends);
        backends.map(|(key, _)| key).collect()
    };
    let own = fronts.iter().filter(|front| services.contains(&front.service));
    own.flat_map(|front| front.workloads.clone()).collect()
}

/// Returns the command line that gives a workload a Service. `kubectl expose` refuses
/// StatefulSets, DaemonSets and selectors with expressions.
fn expose_command(workload: &Object, name: &str, port: u16) -> Option<String> {
    let body = workload.body_value();
    let is_refused = matches!(workload.resource(), Resource::STATEFULSETS | Resource::DAEMONSETS)
        || !body.at_path(&["spec", "selector", "matchExpressions"]).items().is_empty();
    if !is_refused && name == workload.name() {
        let expose = shell::kubectl("expose", workload, &format!("--port={port}"));
        if !Template::of(workload)?.meta.labels.is_empty() {
            return Some(expose);
        }
        // A Service selects by labels, which a bare pod may lack.
        let label = shell::kubectl("label", workload, &shell::word(&format!("run={name:.63}")));
        return Some(format!("{label} && {expose}"));
    }
    let service = format!("{}{}", shell::word(name), shell::namespace_flag(workload.namespace()));
    let template = Template::of(workload).filter(|it| !it.meta.labels.is_empty())?;
    let selector = Selector::from_map(&template.meta.labels).to_string();
    let create = format!("kubectl create service clusterip {service} --tcp={port}");
    Some(format!("{create} && kubectl set selector service {service} {}", shell::word(&selector)))
}

/// Returns whether a namespace belongs to the application: it is not the system's, or has a pod of
/// the user's all the same.
pub(crate) fn is_of_application(cluster: &Cluster, namespace: &str) -> bool {
    let is_here = |pod: &Object| pod.namespace() == namespace && is_users(pod);
    let is_shared =
        || namespace == SHARED_NAMESPACE && watched(cluster, Resource::PODS).any(is_here);
    !is_system_namespace(namespace) || is_shared()
}

fn is_users(object: &Object) -> bool {
    let namespace = object.namespace();
    !is_system(namespace, object.name())
        && !namespace.ends_with("-system")
        && (namespace, object.name()) != ("default", "kubernetes")
}

pub(super) fn is_callable(service: &Object) -> bool {
    if !is_users(service) || service.meta().controller().is_some() {
        return false;
    }
    service.get::<Service>().is_some_and(|Service { spec, .. }| {
        !matches!(spec.cluster_ip.as_str(), "" | "None")
            && spec.ports.iter().any(|port| port.protocol == "TCP")
    })
}

/// Returns whether an object is a Service whose first TCP port leads to a server without HTTP.
pub(crate) fn lacks_http(cluster: &Cluster, object: &Object) -> bool {
    let mut ports = object.get::<Service>().into_iter().flat_map(|it| it.spec.ports.iter());
    ports.find(|it| it.protocol == "TCP").is_some_and(|it| lacks_http_on(cluster, object, it.port))
}

pub(super) fn lacks_http_on(cluster: &Cluster, service: &Object, port: i32) -> bool {
    matches!(protocol(cluster, service, port), Some(Protocol::Tcp | Protocol::Grpc))
}

/// Returns the protocol of the server behind a port of a Service, whether or not it has a pod.
fn protocol(cluster: &Cluster, service: &Object, port: i32) -> Option<Protocol> {
    let port = service.get::<Service>()?.spec.ports.iter().find(|it| it.port == port)?;
    let selector = super::entry::selector(cluster, &service.key())?;
    let stored = searchable(cluster, Resource::PODS).into_iter();
    let mut pods = stored.flat_map(|all| all.in_namespace(service.namespace()));
    let pod = pods.find(|pod| selector.matches(&pod.meta().labels)).and_then(Template::of);
    let Template { spec, meta, .. } = pod.or_else(|| workloads_behind(cluster, service).pop())?;
    let mut declared = spec.containers.iter().flat_map(|container| container.ports.iter());
    let target = match &port.target_port {
        IntOrString::Int(number) => *number,
        IntOrString::Str(name) => declared.find(|it| it.name == *name)?.container_port,
    };
    let profiles = cluster.profiles();
    let open =
        spec.containers.iter().flat_map(|it| Behavior::of(it, &spec, &meta, profiles).ports());
    let known = open.filter(|it| it.1 != Protocol::Any).find(|it| i32::from(it.0) == target);
    Some(known.map_or_else(|| assumed::protocol(&spec, target as u16, &[port]), |it| it.1))
}

/// Returns the port on which a workload serves HTTP, if it still needs a Service.
fn port(cluster: &Cluster, workload: &Object, services: &[&Object]) -> Option<u16> {
    let template = Template::of(workload)?;
    let is_in_the_way = |service: &&Object| {
        let selects = |it: &Service| template.is_selected_by(&it.spec.selector);
        is_callable(service)
            && service.namespace() == workload.namespace()
            && (service.name() == workload.name() || service.get().is_some_and(selects))
    };
    if services.iter().any(is_in_the_way) {
        return None;
    }
    let served = |container: &Container| {
        let behavior = Behavior::of(container, &template.spec, &template.meta, cluster.profiles());
        match behavior.ports().first() {
            Some((port, Protocol::Http | Protocol::Any)) => Some(*port),
            None if behavior.is_assumed() && workload.resource() != Resource::PODS => Some(80),
            _ => None,
        }
    };
    template.spec.containers.iter().find_map(served)
}
