//! Converts a pod to an EndpointSlice endpoint and resolves its ports.
//!
//! Models staging/src/k8s.io/endpointslice/utils.go.

use md5::{Digest, Md5};

use orrery_api::types::{
    Endpoint, EndpointConditions, EndpointPort, Node, ObjectReference, Pod, Service, ServicePort,
};
use orrery_api::{IntOrString, List, Object, Str, Typed};
use orrery_sim::SharedSort;

/// An IP address family.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Family {
    IPv4,
    IPv6,
}

impl Family {
    /// Returns the address families of a Service. Models getAddressTypesForService.
    pub(super) fn all_of(service: &Service) -> Vec<Self> {
        let spec = &service.spec;
        let named = spec.ip_families.iter().filter_map(|family| match family.as_str() {
            "IPv4" => Some(Self::IPv4),
            "IPv6" => Some(Self::IPv6),
            _ => None,
        });
        let named: Vec<Self> = named.collect();
        if !named.is_empty() {
            return named;
        }
        if is_headless(service) {
            return vec![Self::IPv4, Self::IPv6];
        }
        vec![Self::of(&spec.cluster_ip)]
    }

    /// Returns the `addressType` value.
    pub(super) fn as_str(self) -> &'static str {
        match self {
            Self::IPv4 => "IPv4",
            Self::IPv6 => "IPv6",
        }
    }

    fn of(address: &str) -> Self {
        if address.contains(':') { Self::IPv6 } else { Self::IPv4 }
    }
}

/// Returns whether a Service has no cluster IP.
pub(crate) fn is_headless(service: &Service) -> bool {
    let address = &service.spec.cluster_ip;
    address.is_empty() || address == "None"
}

/// Returns whether a pod belongs in slices: it has an IP and is not in a terminal phase.
/// Terminating pods are included. Models ShouldPodBeInEndpoints.
pub(super) fn is_endpoint(pod: &Pod) -> bool {
    let has_address = !pod.status.pod_ip.is_empty() || !pod.status.pod_ips.is_empty();
    has_address && !pod.is_terminal()
}

/// Converts a pod to an endpoint; `None` if it has no IP of this family. Models podToEndpoint.
pub(super) fn endpoint(
    object: &Object,
    node: Option<&Typed<Node>>,
    service: &Typed<Service>,
    family: Family,
) -> Option<Endpoint> {
    let pod = object.get::<Pod>()?;
    let addresses = pod.status.pod_ips.iter().map(|ip| &ip.ip);
    let addresses: List<Str> = addresses.filter(|ip| Family::of(ip) == family).cloned().collect();
    if addresses.is_empty() {
        return None;
    }
    let serving = pod.is_ready();
    let terminating = object.meta().is_deleting();
    let ready = service.spec.publish_not_ready_addresses || (serving && !terminating);
    let conditions = EndpointConditions {
        ready: Some(ready),
        serving: Some(serving),
        terminating: Some(terminating),
        ..EndpointConditions::default()
    };
    let target = ObjectReference {
        kind: Str::new_static("Pod"),
        namespace: object.meta().namespace.clone(),
        name: object.meta().name.clone(),
        uid: object.uid(),
        ..ObjectReference::default()
    };
    let zone = node.and_then(|node| node.meta().labels.get("topology.kubernetes.io/zone"));
    let has_hostname = !pod.spec.hostname.is_empty() && pod.spec.subdomain == service.name();
    Some(Endpoint {
        addresses,
        conditions,
        hostname: has_hostname.then(|| pod.spec.hostname.clone()),
        node_name: Some(pod.spec.node_name.clone()).filter(|name| !name.is_empty()),
        target_ref: Some(target),
        zone: zone.filter(|zone| !zone.is_empty()).cloned(),
        ..Endpoint::default()
    })
}

/// Resolves a Service's target ports against a pod. Models getEndpointPorts.
pub(crate) fn ports(service: &Service, pod: &Pod) -> Vec<EndpointPort> {
    let port = |port: &ServicePort| {
        let number = find_port(pod, port)?;
        Some(EndpointPort {
            name: Some(port.name.clone()),
            port: Some(number),
            protocol: Some(port.protocol.clone()),
            app_protocol: port.app_protocol.clone(),
            ..EndpointPort::default()
        })
    };
    let mut ports: Vec<EndpointPort> = service.spec.ports.iter().filter_map(port).collect();
    sort_ports(&mut ports);
    ports
}

/// Sorts ports into the order used in slices. Models endpointslice/util NewPortMapKey.
pub(crate) fn sort_ports(ports: &mut [EndpointPort]) {
    sort_by_hash(ports, |[name, port, protocol, app_protocol]| {
        format!(
            "(v1.EndpointPort){{Name:(*string){name} Protocol:(*v1.Protocol){protocol} \
             Port:(*int32){port} AppProtocol:(*string){app_protocol}}}"
        )
    });
}

/// Sorts ports by the MD5 hash of their Go dump, which `dump` builds from the name, number,
/// protocol and app protocol. Models DeepHashObject.
pub(crate) fn sort_by_hash(ports: &mut [EndpointPort], dump: impl Fn([&str; 4]) -> String) {
    let text = |field: &Option<Str>| field.clone().unwrap_or(Str::new_static("<nil>"));
    ports.shared_sort_by_cached_key(|port| {
        let name = text(&port.name);
        let protocol = text(&port.protocol);
        let number = port.port.unwrap_or(0).to_string();
        let app_protocol = text(&port.app_protocol);
        Md5::digest(dump([&name, &number, &protocol, &app_protocol]))
    });
}

/// Resolves a target port, which may name a container port, to a number. Models FindPort.
fn find_port(pod: &Pod, port: &ServicePort) -> Option<i32> {
    let name = match &port.target_port {
        IntOrString::Int(number) => return Some(*number),
        IntOrString::Str(name) => name,
    };
    let is_sidecar = |restart_policy: &Option<Str>| restart_policy.as_deref() == Some("Always");
    let sidecars = pod.spec.init_containers.iter().filter(|c| is_sidecar(&c.restart_policy));
    let all = pod.spec.containers.iter().chain(sidecars).flat_map(|c| c.ports.iter());
    let mut named =
        all.filter(|candidate| candidate.name == *name && candidate.protocol == port.protocol);
    named.next().map(|candidate| candidate.container_port)
}
