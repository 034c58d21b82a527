//! kube-proxy's node configuration, proxy mode and mode-independent rule set.

use std::net::Ipv4Addr;

use super::{Endpoint, Kernel, Passage, ServicePort, endpoints, iptables, nftables};
use orrery_api::{Object, Str};
use orrery_cidr::Cidr;
use orrery_network::Flow;

/// kube-proxy's view of the node it runs on.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Node {
    pub name: Str,
    pub ip: Ipv4Addr,
    /// The zone label; empty if unset.
    pub zone: Str,
    /// The cluster's pod CIDR (`clusterCIDR`), if configured.
    pub pods: Option<Cidr>,
    /// The Service CIDR.
    pub services: Cidr,
}

impl Node {
    /// Returns whether `address` is the node's IP or a loopback address.
    pub fn owns(&self, address: Ipv4Addr) -> bool {
        address == self.ip || address.is_loopback()
    }

    /// Returns whether `address` is in the pod CIDR.
    pub fn is_pod(&self, address: Ipv4Addr) -> bool {
        self.pods.is_some_and(|pods| pods.contains(address))
    }
}

/// A Service port with its endpoints.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Portal {
    pub port: ServicePort,
    /// All endpoints, usable or not.
    pub endpoints: Vec<Endpoint>,
}

impl Portal {
    /// Returns the ports of a Service, each with its endpoints from `slices`.
    pub fn all_of(service: &Object, slices: &[&Object], node: &Node) -> Vec<Self> {
        let ports = ServicePort::all_of(service).into_iter();
        let portal = |port: ServicePort| {
            let endpoints = endpoints(slices.iter().copied(), &port, node);
            Self { port, endpoints }
        };
        ports.map(portal).collect()
    }
}

/// The proxy mode.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Mode {
    /// The default mode.
    #[default]
    Iptables,
    Nftables,
}

/// A node's rules in either proxy mode.
#[derive(Clone, PartialEq, Debug)]
pub enum Rules {
    Iptables(iptables::Tables),
    Nftables(nftables::Table),
}

impl Rules {
    /// Generates the rules for `portals`.
    pub fn new(mode: Mode, node: &Node, portals: &[Portal]) -> Self {
        match mode {
            Mode::Iptables => Self::Iptables(iptables::Tables::new(node, portals)),
            Mode::Nftables => Self::Nftables(nftables::Table::new(node, portals)),
        }
    }

    /// Evaluates the rules on the first packet of a connection.
    pub fn pass(&self, flow: Flow, node: &Node, kernel: &mut Kernel) -> Passage {
        match self {
            Self::Iptables(tables) => tables.pass(flow, node, kernel),
            Self::Nftables(table) => table.pass(flow, node, kernel),
        }
    }
}
