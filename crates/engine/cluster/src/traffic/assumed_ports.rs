//! Tells an unknown program what Services, Ingresses and other workloads expect of its port.
//!
//! Models nothing: a real program knows its ports. A kubelet does not watch these objects.

use orrery_api::types::{Pod, PodSpec, Service, ServicePort};
use orrery_api::{Collection, Object, Resource};
use orrery_app::{Objects, rules_of, top_owner, workloads_behind};
use orrery_images::Protocol;
use orrery_images::assumed::{self, Expectations};
use orrery_kubelet::PortContext;
use orrery_sim::HostId;

use super::DataPlane;

/// Returns the Ingresses and the HTTPRoutes.
fn entries(objects: &dyn Objects) -> impl Iterator<Item = &Collection> {
    let routes = objects.custom("gateway.networking.k8s.io", "httproutes");
    objects.collection(Resource::INGRESSES).into_iter().chain(routes)
}

/// Returns a number that changes with the objects that could change a port's context.
fn version(objects: &dyn Objects, context: &PortContext) -> u64 {
    let of = |resource| objects.collection(resource).map_or(0, Collection::version);
    let mut version = of(Resource::SERVICES);
    if context.is_of_other_workload {
        version = version.wrapping_add(of(Resource::PODS));
    }
    if matches!(context.protocol, Protocol::Tcp | Protocol::Grpc) {
        version = entries(objects).map(Collection::version).fold(version, u64::wrapping_add);
    }
    version
}

fn declares(pod: &PodSpec, port: u16) -> bool {
    pod.containers.iter().any(|it| Expectations::ports(it, pod).contains(&port))
}

/// Returns whether a workload behind a Service, other than that of `pod`, declares a port.
fn other_workload_declares(
    objects: &dyn Objects,
    service: &Object,
    pod: &Object,
    port: u16,
) -> bool {
    let own = top_owner(objects, pod).uid();
    let is_other_server = |other: &Object| {
        service.get::<Service>().is_some_and(|it| assumed::selects(it, other.meta()))
            && other.get::<Pod>().is_some_and(|it| declares(&it.spec, port))
            && top_owner(objects, other).uid() != own
    };
    let pods = objects.collection(Resource::PODS);
    pods.is_some_and(|all| all.in_namespace(pod.namespace()).any(is_other_server))
        || workloads_behind(objects, service)
            .iter()
            .any(|it| it.workload.uid() != own && declares(&it.spec, port))
}

/// Returns whether an Ingress or an HTTPRoute leads to a port of a Service.
fn is_backend(objects: &dyn Objects, service: &Object, port: &ServicePort) -> bool {
    let rules = entries(objects).flat_map(Collection::iter).flat_map(|it| rules_of(objects, it));
    let mut backends = rules.flat_map(|rule| rule.backends);
    backends.any(|(key, number)| key == service.key() && i32::from(number) == port.port)
}

fn read_context(objects: &dyn Objects, pod: &Object, port: u16) -> Option<PortContext> {
    let spec = &pod.get::<Pod>()?.spec;
    let mut services = Vec::new();
    let mut ports = Vec::new();
    for object in objects.collection(Resource::SERVICES)?.in_namespace(pod.namespace()) {
        let service = object.get::<Service>().filter(|it| assumed::selects(it, pod.meta()));
        let all = service.into_iter().flat_map(|it| it.spec.ports.iter());
        for from in all.filter(|it| assumed::leads_to(it, spec, port)) {
            services.push(object);
            ports.push(from);
        }
    }
    let mut protocol = assumed::protocol(spec, port, &ports);
    if matches!(protocol, Protocol::Tcp | Protocol::Grpc)
        && services.iter().zip(&ports).any(|(service, from)| is_backend(objects, service, from))
    {
        protocol = Protocol::Any;
    }
    let is_of_other_workload = !services.is_empty()
        && !declares(spec, port)
        && services.iter().all(|service| other_workload_declares(objects, service, pod, port));
    Some(PortContext { port, protocol, is_of_other_workload, version: 0 })
}

impl DataPlane<'_> {
    /// Brings a kubelet's knowledge of a pod's port up to date, before a connection to that port.
    pub(super) fn update_port_context(&mut self, host: HostId, pod: &Object, port: u16) {
        let known = self.hosts.kubelet(host).and_then(|it| it.port_context(pod.uid(), port));
        let view = self.view();
        if known.is_some_and(|it| it.version == version(&view, &it)) {
            return;
        }
        let Some(mut context) = read_context(&view, pod, port) else { return };
        // In the sessions of earlier versions, a program answers HTTP on every target port.
        if !self.config.has_outside_users {
            context.protocol = Protocol::Any;
            context.is_of_other_workload = false;
        }
        context.version = version(&view, &context);
        let now = self.sim.now;
        if let Some(kubelet) = self.hosts.last_kubelet_mut(host) {
            kubelet.set_port_context(pod.uid(), context, now);
        }
    }
}
