//! What kube-proxy reads off a Service: one entry a port.
//!
//! Models pkg/proxy/serviceport.go and pkg/api/v1/service/util.go.

use std::net::Ipv4Addr;

use orrery_api::types::Service;
use orrery_api::{Key, Object, Str, Value};
use orrery_network::{Cidr, Protocol};

/// How long a client keeps its endpoint, unless the Service says otherwise.
const AFFINITY: u32 = 10_800;
/// Labels of what kube-proxy leaves to others. Models pkg/proxy/config.
const OF_OTHERS: [&str; 2] =
    ["service.kubernetes.io/service-proxy-name", "service.kubernetes.io/headless"];

/// One port of a Service, with all the addresses it is reached at.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ServicePort {
    /// Namespace and name of the Service.
    pub service: Key,
    /// The name of the port; mostly empty where there is only one.
    pub name: Str,
    /// The protocol it speaks.
    pub protocol: Protocol,
    /// The address of the Service within the cluster.
    pub cluster_ip: Ipv4Addr,
    /// The port at that address, and at all others but those of nodes.
    pub port: u16,
    /// The port at every node; 0 if there is none.
    pub node_port: u16,
    /// Addresses from outside that somebody leads to the nodes.
    pub external_ips: Vec<Ipv4Addr>,
    /// Addresses of the load balancer that arrive at nodes as they are.
    pub balancer_ips: Vec<Ipv4Addr>,
    /// Who may use these; everybody when it is empty.
    pub source_ranges: Vec<Cidr>,
    /// For how many seconds a client stays with its endpoint, if it does.
    pub affinity: Option<u32>,
    /// Where a load balancer asks whether a node has endpoints; 0 if nowhere.
    pub health_check_port: u16,
    /// Whether traffic from outside stays on the node that it reaches.
    pub external_local: bool,
    /// Whether traffic from inside does.
    pub internal_local: bool,
}

impl ServicePort {
    /// The ports of a Service that kube-proxy serves; none of a headless one, or of one that is
    /// only another name.
    pub fn all_of(object: &Object) -> Vec<Self> {
        let Some(service) = object.get::<Service>() else { return Vec::new() };
        let spec = &service.spec;
        let is_for_others = OF_OTHERS.iter().any(|label| object.meta().labels.contains_key(label));
        let Some(cluster_ip) = cluster_ip(service).filter(|_| !is_for_others) else {
            return Vec::new();
        };
        let other = |name| spec.other(name).unwrap_or(Value::null());
        let is_open = match spec.kind.as_str() {
            "LoadBalancer" | "NodePort" => true,
            "ExternalName" => return Vec::new(),
            _ => !spec.external_ips.is_empty(),
        };
        let external_local = is_open && other("externalTrafficPolicy").text() == "Local";
        let is_asked = external_local && spec.kind == "LoadBalancer";
        let seconds = other("sessionAffinityConfig").at_path(&["clientIP", "timeoutSeconds"]);
        let affinity = (other("sessionAffinity").text() == "ClientIP")
            .then(|| seconds.as_int().and_then(|n| n.try_into().ok()).unwrap_or(AFFINITY));
        let external_ips = spec.external_ips.iter().filter_map(|ip| ip.parse().ok());
        let external_ips: Vec<Ipv4Addr> = external_ips.collect();
        let health_check_port = if is_asked { number(other("healthCheckNodePort")) } else { 0 };
        let port = |port: &orrery_api::types::ServicePort| Self {
            service: object.key(),
            name: port.name.clone(),
            protocol: Protocol::parse(&port.protocol),
            cluster_ip,
            port: port.port.try_into().unwrap_or(0),
            node_port: port.node_port.try_into().unwrap_or(0),
            external_ips: external_ips.clone(),
            balancer_ips: balancer_ips(service),
            source_ranges: source_ranges(other("loadBalancerSourceRanges")),
            affinity,
            health_check_port,
            external_local,
            internal_local: other("internalTrafficPolicy").text() == "Local",
        };
        spec.ports.iter().map(port).collect()
    }

    /// Whether it is reached in other ways than at its address in the cluster.
    pub fn is_open_to_outside(&self) -> bool {
        self.node_port != 0 || !self.balancer_ips.is_empty() || !self.external_ips.is_empty()
    }

    /// Whether some of its traffic may go to endpoints on any node. What pods and the node itself
    /// send to an address for outside always may.
    pub fn uses_cluster(&self) -> bool {
        !self.internal_local || self.is_open_to_outside()
    }

    /// Whether some of its traffic stays on the node.
    pub fn uses_local(&self) -> bool {
        self.internal_local || (self.external_local && self.is_open_to_outside())
    }

    /// Whether only some sources may use the address of its load balancer.
    pub fn is_guarded(&self) -> bool {
        !self.balancer_ips.is_empty() && !self.source_ranges.is_empty()
    }
}

fn cluster_ip(service: &Service) -> Option<Ipv4Addr> {
    let all = std::iter::once(&service.spec.cluster_ip).chain(service.spec.cluster_ips.iter());
    all.filter_map(|ip| ip.parse().ok()).next()
}

/// Those where the load balancer leaves the destination of a packet as it is.
fn balancer_ips(service: &Service) -> Vec<Ipv4Addr> {
    let ingress = service.status.load_balancer.ingress.iter();
    let kept = ingress.filter(|one| matches!(one.at("ipMode").text(), "" | "VIP"));
    kept.filter_map(|one| one.at("ip").text().parse().ok()).collect()
}

/// A range that holds everything is as good as none.
fn source_ranges(ranges: &Value) -> Vec<Cidr> {
    let ranges = ranges.items().iter().filter_map(|range| Cidr::parse(range.text()));
    let ranges: Vec<Cidr> = ranges.collect();
    if ranges.contains(&Cidr::ALL) { Vec::new() } else { ranges }
}

fn number(value: &Value) -> u16 {
    value.as_int().and_then(|number| number.try_into().ok()).unwrap_or(0)
}
