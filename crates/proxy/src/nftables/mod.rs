//! The rules of a node in nftables mode: one table of sets, maps and chains.
//!
//! Models pkg/proxy/nftables/proxier.go, and what nft 1.0.6 prints of its table.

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

/// What maps look for: an address, a protocol and a port.
type Portals = VecMap<(Ipv4Addr, Protocol, u16), Entry>;

/// The table `kube-proxy`.
#[derive(Clone, PartialEq, Debug)]
pub struct Table {
    /// Endpoints on this node, which may ask themselves.
    hairpins: VecMap<(Ipv4Addr, Protocol, u16), ()>,
    /// The addresses of all Services.
    cluster_ips: Vec<Ipv4Addr>,
    /// The addresses of the node at which node ports are open.
    node_ips: Vec<Ipv4Addr>,
    /// Ports without endpoints.
    deserted: Portals,
    deserted_node_ports: VecMap<(Protocol, u16), Entry>,
    /// Addresses of load balancers that not everybody may use.
    guarded: Portals,
    /// Where packets to a port go.
    services: Portals,
    node_ports: VecMap<(Protocol, u16), Entry>,
    /// The clients of endpoints, by the name of the set, with how many seconds they are kept.
    clients: VecMap<Str, u32>,
    /// The chains that every node has, in order.
    base: Vec<(&'static str, Head, Vec<Rule>)>,
    /// Those of ports and their endpoints.
    chains: VecMap<Str, Vec<Rule>>,
}

/// What a map says of one key, and in which words.
#[derive(Clone, PartialEq, Debug)]
struct Entry {
    verdict: Verdict,
    comment: Str,
}

/// What a chain opens with.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Head {
    None,
    /// Where the kernel calls it.
    Hook(&'static str),
    Comment(&'static str),
}

impl Table {
    /// The rules for `portals`.
    pub fn new(node: &Node, portals: &[Portal]) -> Self {
        let mut table = Self {
            hairpins: VecMap::new(),
            cluster_ips: Vec::new(),
            node_ips: vec![node.ip],
            deserted: Portals::new(),
            deserted_node_ports: VecMap::new(),
            guarded: Portals::new(),
            services: Portals::new(),
            node_ports: VecMap::new(),
            clients: VecMap::new(),
            base: base::chains(node),
            chains: VecMap::new(),
        };
        portals.iter().for_each(|portal| service::write(&mut table, node, portal));
        table.cluster_ips.shared_sort();
        table.cluster_ips.dedup();
        table
    }
}
