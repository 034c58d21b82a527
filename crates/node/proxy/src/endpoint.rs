//! Service endpoints: reads them from EndpointSlices and selects those that a node may use.
//!
//! Models pkg/proxy/endpointslicecache.go and topology.go.

use std::fmt;
use std::net::Ipv4Addr;

use super::{Node, ServicePort};
use orrery_api::types::{self, EndpointSlice};
use orrery_api::{Object, Str, Value};
use orrery_network::Protocol;
use orrery_sim::VecMap;

/// One backend address and port of a Service port.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Endpoint {
    pub ip: Ipv4Addr,
    pub port: u16,
    /// Whether the endpoint is on this node.
    pub is_local: bool,
    /// The `ready` condition: the endpoint accepts new connections.
    pub is_ready: bool,
    /// The `serving` condition: like `ready`, but regardless of termination.
    pub is_serving: bool,
    /// The `terminating` condition.
    pub is_terminating: bool,
    /// The `forZones` topology hints; empty if unset.
    zone_hints: Vec<Str>,
    /// The `forNodes` topology hints; empty if unset.
    node_hints: Vec<Str>,
}

impl Endpoint {
    fn read(endpoint: &types::Endpoint, port: u16, node: &Node) -> Option<Self> {
        let names = |list: &str| {
            let hints = endpoint.other("hints").unwrap_or(Value::null()).at(list);
            hints.items().iter().map(|hint| hint.at("name").text().into()).collect()
        };
        let conditions = &endpoint.conditions;
        Some(Self {
            ip: endpoint.addresses.first()?.parse().ok()?,
            port,
            is_local: endpoint.node_name.as_ref() == Some(&node.name),
            is_ready: conditions.ready.unwrap_or(true),
            is_serving: conditions.serving.unwrap_or(true),
            is_terminating: conditions.terminating.unwrap_or(false),
            zone_hints: names("forZones"),
            node_hints: names("forNodes"),
        })
    }

    /// Returns whether the endpoint is a fallback for when none is ready.
    fn is_serving_terminating(&self) -> bool {
        self.is_serving && self.is_terminating
    }
}

/// Formats as `ip:port`, as in rules.
impl fmt::Display for Endpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.ip, self.port)
    }
}

/// Returns the endpoints of `port` in its Service's `slices`, as seen from `node`, sorted by their
/// `ip:port` strings.
pub fn endpoints<'a>(
    slices: impl Iterator<Item = &'a Object>,
    port: &ServicePort,
    node: &Node,
) -> Vec<Endpoint> {
    let mut found: VecMap<String, Endpoint> = VecMap::new();
    let slices =
        slices.filter(|it| !it.meta().labels.contains_key("service.kubernetes.io/headless"));
    let bodies = slices.filter_map(|slice| slice.get::<EndpointSlice>()).map(|slice| &slice.body);
    for body in bodies.filter(|body| body.address_type == "IPv4") {
        let matches_port = |slice_port: &&types::EndpointPort| {
            let protocol = Protocol::parse(slice_port.protocol.as_deref().unwrap_or(""));
            slice_port.name.as_ref() == Some(&port.name) && protocol == port.protocol
        };
        let numbers =
            body.ports.iter().filter(matches_port).filter_map(|slice_port| slice_port.port);
        for number in numbers.filter_map(|n| u16::try_from(n).ok()).filter(|n| *n != 0) {
            let read = |endpoint| Endpoint::read(endpoint, number, node);
            for endpoint in body.endpoints.iter().filter_map(read) {
                let text = endpoint.to_string();
                // A new pod may reuse the IP of a terminating one; the non-terminating endpoint
                // wins.
                if !endpoint.is_terminating || !found.contains_key(&text) {
                    found.insert(text, endpoint);
                }
            }
        }
    }
    found.into_values().collect()
}

/// The endpoints that a node may use, by traffic policy.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Reachable {
    /// The endpoints for the `Cluster` traffic policy.
    pub cluster: Vec<Endpoint>,
    /// The endpoints for the `Local` traffic policy.
    pub local: Vec<Endpoint>,
    /// The union of `cluster` and `local`.
    pub all: Vec<Endpoint>,
    /// Whether the port has a usable endpoint on any node.
    pub exists: bool,
}

impl Reachable {
    /// Selects the usable endpoints of a port. Models CategorizeEndpoints.
    pub fn of(endpoints: &[Endpoint], port: &ServicePort, node: &Node) -> Self {
        let usable = |keep: &dyn Fn(&Endpoint) -> bool| {
            let ready: Vec<_> =
                endpoints.iter().filter(|e| e.is_ready && keep(e)).cloned().collect();
            if !ready.is_empty() {
                return ready;
            }
            endpoints.iter().filter(|e| e.is_serving_terminating() && keep(e)).cloned().collect()
        };
        let mut reachable = Self::default();
        if port.uses_cluster() {
            let matches_hints = topology_filter(endpoints, node);
            reachable.cluster = usable(&|e| !e.is_ready || matches_hints(e));
        }
        if port.uses_local() {
            reachable.local = usable(&|e| e.is_local);
        }
        reachable.exists = endpoints.iter().any(|e| e.is_ready || e.is_serving_terminating());
        let both = reachable.cluster.iter().chain(&reachable.local);
        let both: VecMap<String, &Endpoint> = both.map(|e| (e.to_string(), e)).collect();
        reachable.all = both.into_values().cloned().collect();
        reachable
    }
}

/// Returns a filter for the topology hints: by node if all ready endpoints have node hints and one
/// names this node, else likewise by zone, else none. Models topologyModeFromHints.
fn topology_filter<'a>(endpoints: &[Endpoint], node: &'a Node) -> impl Fn(&Endpoint) -> bool + 'a {
    let hints_apply = |hints: fn(&Endpoint) -> &Vec<Str>, name: &Str| {
        let mut ready = endpoints.iter().filter(|endpoint| endpoint.is_ready).peekable();
        let any = endpoints.iter().any(|e| e.is_ready && hints(e).contains(name));
        ready.peek().is_some() && ready.all(|endpoint| !hints(endpoint).is_empty()) && any
    };
    let by_node = hints_apply(|endpoint| &endpoint.node_hints, &node.name);
    let by_zone = !by_node && hints_apply(|endpoint| &endpoint.zone_hints, &node.zone);
    move |endpoint| {
        (!by_node || endpoint.node_hints.contains(&node.name))
            && (!by_zone || endpoint.zone_hints.contains(&node.zone))
    }
}
