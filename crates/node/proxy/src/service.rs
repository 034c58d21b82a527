//! Service ports: the information that kube-proxy extracts from a Service, one entry per port.
//!
//! Models pkg/proxy/serviceport.go and pkg/api/v1/service/util.go.

use std::net::Ipv4Addr;

use orrery_api::types::Service;
use orrery_api::{Key, Object, Str, Value};
use orrery_cidr::Cidr;
use orrery_network::Protocol;

/// The default session affinity timeout, in seconds.
const DEFAULT_AFFINITY_SECONDS: u32 = 10_800;
/// The label that makes kube-proxy ignore a Service. Models pkg/proxy/config.
const PROXY_NAME_LABEL: &str = "service.kubernetes.io/service-proxy-name";

/// One port of a Service, with all addresses that expose it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ServicePort {
    /// The namespace and name of the Service.
    pub service: Key,
    /// The port name; usually empty if the Service has a single port.
    pub name: Str,
    pub protocol: Protocol,
    pub cluster_ip: Ipv4Addr,
    /// The port on the cluster IP, external IPs and load balancer IPs.
    pub port: u16,
    /// The node port; 0 if there is none.
    pub node_port: u16,
    /// `spec.externalIPs`: addresses routed to the nodes from outside the cluster.
    pub external_ips: Vec<Ipv4Addr>,
    /// The load balancer IPs that reach nodes untranslated (`ipMode: VIP`).
    pub balancer_ips: Vec<Ipv4Addr>,
    /// `loadBalancerSourceRanges`; empty allows all sources.
    pub source_ranges: Vec<Cidr>,
    /// The `ClientIP` session affinity timeout, in seconds; `None` without affinity.
    pub affinity: Option<u32>,
    /// `healthCheckNodePort`; 0 if there is none.
    pub health_check_port: u16,
    /// Whether `externalTrafficPolicy` is `Local`.
    pub external_local: bool,
    /// Whether `internalTrafficPolicy` is `Local`.
    pub internal_local: bool,
}

impl ServicePort {
    /// Returns the ports that kube-proxy serves for a Service; none for a headless or ExternalName
    /// Service.
    pub fn all_of(object: &Object) -> Vec<Self> {
        let Some(service) = object.get::<Service>() else { return Vec::new() };
        let spec = &service.spec;
        let is_ignored = object.meta().labels.contains_key(PROXY_NAME_LABEL);
        let Some(cluster_ip) = cluster_ip(service).filter(|_| !is_ignored) else {
            return Vec::new();
        };
        let other = |name| spec.other(name).unwrap_or(Value::null());
        let is_external = match spec.kind.as_str() {
            "LoadBalancer" | "NodePort" => true,
            "ExternalName" => return Vec::new(),
            _ => !spec.external_ips.is_empty(),
        };
        let external_local = is_external && other("externalTrafficPolicy").text() == "Local";
        let needs_health_check = external_local && spec.kind == "LoadBalancer";
        let seconds = other("sessionAffinityConfig").at_path(&["clientIP", "timeoutSeconds"]);
        let affinity = (other("sessionAffinity").text() == "ClientIP").then(|| {
            seconds.as_int().and_then(|n| n.try_into().ok()).unwrap_or(DEFAULT_AFFINITY_SECONDS)
        });
        let external_ips = spec.external_ips.iter().filter_map(|ip| ip.parse().ok());
        let external_ips: Vec<Ipv4Addr> = external_ips.collect();
        let health_check_port =
            if needs_health_check { number(other("healthCheckNodePort")) } else { 0 };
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

    /// Returns whether the port has a node port, load balancer IP or external IP.
    pub fn is_open_to_outside(&self) -> bool {
        self.node_port != 0 || !self.balancer_ips.is_empty() || !self.external_ips.is_empty()
    }

    /// Returns whether some traffic may go to endpoints on any node. Traffic from pods or the node
    /// to an external address always may.
    pub fn uses_cluster(&self) -> bool {
        !self.internal_local || self.is_open_to_outside()
    }

    /// Returns whether some traffic is restricted to node-local endpoints.
    pub fn uses_local(&self) -> bool {
        self.internal_local || (self.external_local && self.is_open_to_outside())
    }

    /// Returns whether `loadBalancerSourceRanges` restricts access to a load balancer IP.
    pub fn is_guarded(&self) -> bool {
        !self.balancer_ips.is_empty() && !self.source_ranges.is_empty()
    }
}

fn cluster_ip(service: &Service) -> Option<Ipv4Addr> {
    let all = std::iter::once(&service.spec.cluster_ip).chain(service.spec.cluster_ips.iter());
    all.filter_map(|ip| ip.parse().ok()).next()
}

/// Returns the ingress IPs for which the load balancer preserves the packet's destination.
fn balancer_ips(service: &Service) -> Vec<Ipv4Addr> {
    let ingress = service.status.load_balancer.ingress.iter();
    let vips = ingress.filter(|entry| matches!(entry.at("ipMode").text(), "" | "VIP"));
    vips.filter_map(|entry| entry.at("ip").text().parse().ok()).collect()
}

/// Parses `loadBalancerSourceRanges`. A list that contains `0.0.0.0/0` is treated as empty.
fn source_ranges(ranges: &Value) -> Vec<Cidr> {
    let ranges = ranges.items().iter().filter_map(|range| Cidr::parse(range.text()));
    let ranges: Vec<Cidr> = ranges.collect();
    if ranges.contains(&Cidr::ALL) { Vec::new() } else { ranges }
}

fn number(value: &Value) -> u16 {
    value.as_int().and_then(|number| number.try_into().ok()).unwrap_or(0)
}
