//! The nftables proxy mode: generates a node's table of sets, maps and chains.
//!
//! Models pkg/proxy/nftables/proxier.go, and the table as nft 1.0.6 prints it.

mod base;
mod print;
mod rule;
mod service;
mod walk;

use std::net::Ipv4Addr;

pub use rule::{Rule, Verdict};

use super::{Endpoint, Node, Portal};
use orrery_api::Str;
use orrery_network::Protocol;
use orrery_sim::{SharedSort, VecMap};

/// A verdict map keyed by destination address, protocol and port.
type VerdictMap = VecMap<(Ipv4Addr, Protocol, u16), Entry>;

/// The `kube-proxy` table.
#[derive(Clone, PartialEq, Debug)]
pub struct Table {
    /// The `hairpin-connections` set: local endpoints, which may be routed to themselves.
    hairpins: VecMap<(Ipv4Addr, Protocol, u16), ()>,
    /// The `cluster-ips` set.
    cluster_ips: Vec<Ipv4Addr>,
    /// The `nodeport-ips` set: the node addresses that accept NodePort traffic.
    node_ips: Vec<Ipv4Addr>,
    /// The `no-endpoint-services` map.
    no_endpoint_services: VerdictMap,
    no_endpoint_node_ports: VecMap<(Protocol, u16), Entry>,
    /// The `firewall-ips` map: load balancer IPs with source ranges.
    firewall_ips: VerdictMap,
    /// The `service-ips` map, which dispatches to the chain of each port.
    services: VerdictMap,
    node_ports: VecMap<(Protocol, u16), Entry>,
    /// The session affinity sets by name, with their timeouts in seconds.
    affinity_sets: VecMap<Str, u32>,
    /// The base and helper chains that every node has, in output order.
    base: Vec<(&'static str, ChainHeader, Vec<Rule>)>,
    /// The chains of Service ports and endpoints.
    chains: VecMap<Str, Vec<Rule>>,
}

/// The verdict and comment of a map element.
#[derive(Clone, PartialEq, Debug)]
struct Entry {
    verdict: Verdict,
    comment: Str,
}

/// The first line of a chain's definition.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum ChainHeader {
    None,
    /// The hook specification of a base chain.
    Hook(&'static str),
    Comment(&'static str),
}

impl Table {
    /// Generates the rules for `portals`.
    pub fn new(node: &Node, portals: &[Portal]) -> Self {
        let mut table = Self {
            hairpins: VecMap::new(),
            cluster_ips: Vec::new(),
            node_ips: vec![node.ip],
            no_endpoint_services: VerdictMap::new(),
            no_endpoint_node_ports: VecMap::new(),
            firewall_ips: VerdictMap::new(),
            services: VerdictMap::new(),
            node_ports: VecMap::new(),
            affinity_sets: VecMap::new(),
            base: base::chains(node),
            chains: VecMap::new(),
        };
        portals.iter().for_each(|portal| service::write(&mut table, node, portal));
        table.cluster_ips.shared_sort();
        table.cluster_ips.dedup();
        table
    }
}
