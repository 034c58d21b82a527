//! What the *Users* switch can call, each with the command line that starts the traffic.

use orrery_api::types::{PodSpec, Service};
use orrery_api::{Codec, Object, Resource, Value};
use orrery_cluster::{Cluster, Style};
use orrery_diagnosis::shell;
use orrery_images::assumed::Expectations;
use orrery_images::{Protocol, ResolvedImage};
use orrery_sim::SharedSort;
use orrery_view::subject::is_system_namespace;
use orrery_view::traffic::Target;

use crate::names::object_id;

/// The resources whose changes can change the targets.
pub(super) const INPUTS: [Resource; 4] =
    [Resource::INGRESSES, Resource::SERVICES, Resource::DEPLOYMENTS, Resource::PODS];
/// The most objects of one kind that are looked at.
const OBJECTS_MAX: usize = 24;

/// Returns the command that starts traffic to `service/NAME` or `ingress/NAME`.
pub(super) fn start_command(target: &str, namespace: &str) -> String {
    let target = shell::word(target.strip_prefix("service/").unwrap_or(target));
    format!("traffic start {target}{}", shell::namespace_flag(namespace))
}

/// Returns the user's Ingresses and Services, and the workloads that no Service selects.
pub(super) fn all(cluster: &Cluster) -> Vec<Target> {
    if cluster.config().style == Style::Bare {
        return Vec::new();
    }
    let of = |resource: Resource| {
        let all = cluster.collection(resource).into_iter().flat_map(|all| all.iter());
        all.filter(|it| is_users(it) && it.meta().controller().is_none()).take(OBJECTS_MAX)
    };
    let target = |object: &Object, start: String, needs_service: bool| Target {
        id: object_id(object.resource(), &object.key()),
        start,
        needs_service,
    };
    let called = of(Resource::SERVICES).filter(|it| is_callable(it)).chain(of(Resource::INGRESSES));
    let called = called.map(|object| {
        let name = format!("{}/{}", object.resource().info().singular, object.name());
        target(object, start_command(&name, object.namespace()), false)
    });
    let services: Vec<&Object> = of(Resource::SERVICES).collect();
    let exposed = of(Resource::DEPLOYMENTS).chain(of(Resource::PODS)).filter_map(|object| {
        let expose =
            shell::kubectl("expose", object, &format!("--port={}", port(object, &services)?));
        // The rules need up to a second to follow.
        let start = start_command(object.name(), object.namespace());
        Some(target(object, format!("{expose} && sleep 2 && {start}"), true))
    });
    let mut targets: Vec<Target> = called.chain(exposed).collect();
    targets.shared_sort_by_key(|it| (it.needs_service, it.id.namespace != "default"));
    targets
}

fn is_users(object: &Object) -> bool {
    let namespace = object.namespace();
    !is_system_namespace(namespace)
        && !namespace.ends_with("-system")
        && (namespace, object.name()) != ("default", "kubernetes")
}

fn is_callable(service: &Object) -> bool {
    service.get::<Service>().is_some_and(|Service { spec, .. }| {
        !matches!(spec.cluster_ip.as_str(), "" | "None")
            && spec.ports.iter().any(|port| port.protocol == "TCP")
    })
}

/// Returns the port on which a Deployment or a pod serves HTTP, if it still needs a Service.
fn port(workload: &Object, services: &[&Object]) -> Option<u16> {
    let value = workload.to_value();
    let is_pod = workload.resource() == Resource::PODS;
    let template = if is_pod { &value } else { value.at_path(&["spec", "template"]) };
    let labels = Some(template.at_path(&["metadata", "labels"])).filter(|it| !it.is_empty())?;
    let is_in_the_way = |service: &&Object| {
        let selects = |Service { spec, .. }: &Service| {
            !spec.selector.is_empty()
                && spec.selector.iter().all(|(key, it)| *labels.at(key) == Value::from(it.clone()))
        };
        service.namespace() == workload.namespace()
            && (service.name() == workload.name() || service.get().is_some_and(selects))
    };
    let spec = PodSpec::load(template.at("spec"));
    let served = spec.containers.iter().find_map(|container| {
        let declared = Expectations::ports(container, &spec).first().copied();
        let image = ResolvedImage::new(&container.image);
        match image.known() {
            Some(known) if matches!(known.protocol(0), Protocol::Http | Protocol::Any) => {
                known.ports().first().copied().or(declared)
            }
            Some(_) => None,
            None => declared.or(Some(80).filter(|_| !is_pod)),
        }
    });
    served.filter(|_| !services.iter().any(is_in_the_way))
}
