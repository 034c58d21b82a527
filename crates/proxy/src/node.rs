//! A node as kube-proxy knows it, and the rules it holds.

use std::net::Ipv4Addr;

use super::{Endpoint, Kernel, Passage, ServicePort, endpoints, iptables, nftables};
use orrery_api::{Object, Str};
use orrery_network::{Cidr, Flow};

/// What kube-proxy knows of the node it runs on.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Node {
    /// Its name.
    pub name: Str,
    /// Its address.
    pub ip: Ipv4Addr,
    /// Its zone, if it is labelled with one.
    pub zone: Str,
    /// The addresses of all pods, if kube-proxy is told.
    pub pods: Option<Cidr>,
    /// The addresses of Services.
    pub services: Cidr,
}

impl Node {
    /// Whether an address is one of the node itself.
    pub fn owns(&self, address: Ipv4Addr) -> bool {
        address == self.ip || address.is_loopback()
    }

    /// Whether an address is that of a pod.
    pub fn is_pod(&self, address: Ipv4Addr) -> bool {
        self.pods.is_some_and(|pods| pods.contains(address))
    }
}

/// A port of a Service and who is behind it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Portal {
    /// The port.
    pub port: ServicePort,
    /// All endpoints, usable or not.
    pub endpoints: Vec<Endpoint>,
}

impl Portal {
    /// The ports of a Service with the endpoints that are in its `slices`.
    pub fn all_of(service: &Object, slices: &[&Object], node: &Node) -> Vec<Self> {
        let ports = ServicePort::all_of(service).into_iter();
        let portal = |port: ServicePort| {
            let endpoints = endpoints(slices.iter().copied(), &port, node);
            Self { port, endpoints }
        };
        ports.map(portal).collect()
    }
}

/// How kube-proxy writes its rules.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Mode {
    /// For iptables; so it is unless somebody says otherwise.
    #[default]
    Iptables,
    /// For nftables.
    Nftables,
}

/// The rules of a node.
#[derive(Clone, PartialEq, Debug)]
pub enum Rules {
    /// Tables of iptables.
    Iptables(iptables::Tables),
    /// The table of nftables.
    Nftables(nftables::Table),
}

impl Rules {
    /// The rules for `portals`.
    pub fn new(mode: Mode, node: &Node, portals: &[Portal]) -> Self {
        match mode {
            Mode::Iptables => Self::Iptables(iptables::Tables::new(node, portals)),
            Mode::Nftables => Self::Nftables(nftables::Table::new(node, portals)),
        }
    }

    /// What they do with the first packet of a connection.
    pub fn pass(&self, flow: Flow, node: &Node, kernel: &mut Kernel) -> Passage {
        match self {
            Self::Iptables(tables) => tables.pass(flow, node, kernel),
            Self::Nftables(table) => table.pass(flow, node, kernel),
        }
    }
}
