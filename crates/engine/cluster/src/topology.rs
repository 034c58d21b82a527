//! Cluster topology: hosts, ports and the components that listen on them.

use std::collections::BTreeSet;
use std::fmt;
use std::net::Ipv4Addr;

use serde::{Deserialize, Serialize};

use super::Config;
use super::external_clients::LINES_MAX;
use orrery_api::Str;
use orrery_cidr::Cidr;
use orrery_sim::{Address, HostId, SharedSort};

/// A component of the simulation.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub enum Component {
    /// The etcd member on a master, indexed from 0.
    Etcd(u8),
    /// The apiserver on a master.
    Apiserver(u8),
    /// The scheduler on a master.
    Scheduler(u8),
    /// The controller manager on a master.
    ControllerManager(u8),
    /// The kubelet on a host.
    Kubelet(HostId),
    /// kube-proxy on a host.
    Proxy(HostId),
    /// The programs in a host's pods that are API clients.
    Addons(HostId),
    /// The stand-in kubelets of a bare cluster.
    StandIns,
    /// The load balancer in front of the apiservers.
    LoadBalancer,
    /// The user's terminal.
    Terminal,
    /// Clients outside the simulation.
    Outside,
}

impl fmt::Display for Component {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Etcd(at) => write!(f, "etcd {}", at + 1),
            Self::Apiserver(at) => write!(f, "kube-apiserver {}", at + 1),
            Self::Scheduler(at) => write!(f, "kube-scheduler {}", at + 1),
            Self::ControllerManager(at) => write!(f, "kube-controller-manager {}", at + 1),
            Self::Kubelet(host) => write!(f, "kubelet on host {}", host.0),
            Self::Proxy(host) => write!(f, "kube-proxy on host {}", host.0),
            Self::Addons(host) => write!(f, "addons on host {}", host.0),
            Self::StandIns => f.write_str("kubelets"),
            Self::LoadBalancer => f.write_str("load balancer"),
            Self::Terminal => f.write_str("terminal"),
            Self::Outside => f.write_str("outside"),
        }
    }
}

/// Component ports, matching Kubernetes where it defines one.
pub mod port {
    pub const ETCD_CLIENT: u16 = 2379;
    pub const ETCD_PEER: u16 = 2380;
    /// The apiserver, and the load balancer in front of it.
    pub const APISERVER: u16 = 6443;
    pub const SCHEDULER: u16 = 10259;
    pub const CONTROLLER_MANAGER: u16 = 10257;
    /// The kubelet's client connection to an apiserver.
    pub const KUBELET: u16 = 10250;
    /// The kubelet's server, which apiservers call. This is a separate connection; in Kubernetes it
    /// ends at the port above.
    pub const KUBELET_API: u16 = 10252;
    /// kube-proxy.
    pub const PROXY: u16 = 10256;
    /// The client port of API clients in pods.
    pub const ADDONS: u16 = 39_000;
    /// The source port of the load balancer's health checks.
    pub const CHECKS: u16 = 8404;
    /// The client port of the stand-in kubelets.
    pub const STAND_INS: u16 = 10251;
    /// The client port of the user's terminal.
    pub const TERMINAL: u16 = 40_000;
    /// The first port of the external clients' connections.
    pub const OUTSIDE: u16 = 41_000;
    /// The client ports of kubectl processes in pods, one for each.
    pub const POD_CLIENTS: std::ops::Range<u16> = 45_000..45_256;
}

/// The hosts of a cluster, with their names, addresses and roles.
#[derive(Clone, Debug)]
pub struct Topology {
    masters: u8,
    names: Vec<Str>,
    /// The hosts in the order of their names.
    by_name: Vec<HostId>,
    addresses: Vec<Str>,
    /// The same addresses, parsed.
    ipv4s: Vec<Option<Ipv4Addr>>,
    pub(super) pod_range: Cidr,
    pub(super) service_range: Cidr,
    /// The configuration that the user gave `kubeadm init`; `None` for the standard one.
    pub(super) installation: Option<std::sync::Arc<orrery_machines::Installation>>,
    /// The nodes of an earlier cluster that were not reset, and so reject the current CA.
    pub(super) former_members: Vec<HostId>,
}

impl Topology {
    /// Lays out the hosts: masters first, then workers, the load balancer and the user's machine.
    pub fn new(config: &Config) -> Self {
        let masters = config.master_names();
        let mut names: Vec<Str> = masters.to_vec();
        names.extend(config.workers.iter().map(|worker| worker.name.clone()));
        names.extend(["load-balancer", "you"].map(Str::new_static));
        let addresses = addresses(config);
        let ipv4s = addresses.iter().map(|address| address.parse().ok()).collect();
        let mut by_name: Vec<HostId> = (0..names.len() as u16).map(HostId).collect();
        by_name.shared_sort_by_key(|host| &names[usize::from(host.0)]);
        Self {
            masters: config.masters,
            names,
            by_name,
            addresses,
            ipv4s,
            pod_range: config.pod_range,
            service_range: config.service_range,
            installation: None,
            former_members: Vec::new(),
        }
    }

    /// Returns the number of masters.
    pub fn masters(&self) -> u8 {
        self.masters
    }

    pub fn hosts(&self) -> impl Iterator<Item = HostId> {
        (0..self.names.len() as u16).map(HostId)
    }

    /// Returns the worker hosts, in order.
    pub fn workers(&self) -> impl Iterator<Item = HostId> {
        (u16::from(self.masters)..self.names.len() as u16 - 2).map(HostId)
    }

    /// Returns the host of master `at`.
    pub fn master(&self, at: u8) -> HostId {
        HostId(at.into())
    }

    /// Returns every unordered pair of masters.
    pub fn master_pairs(&self) -> impl Iterator<Item = (HostId, HostId)> {
        let masters = u16::from(self.masters);
        (0..masters).flat_map(move |a| (a + 1..masters).map(move |b| (HostId(a), HostId(b))))
    }

    /// Returns the load balancer's host.
    pub fn balancer(&self) -> HostId {
        HostId(self.names.len() as u16 - 2)
    }

    /// Returns the address that workers and users call: the load balancer's, or that of the only
    /// apiserver.
    #[doc(hidden)]
    pub fn endpoint(&self) -> Address {
        let host = if self.masters > 1 { self.balancer() } else { self.master(0) };
        Address::new(host, port::APISERVER)
    }

    /// Returns the user's machine.
    pub fn user_host(&self) -> HostId {
        HostId(self.names.len() as u16 - 1)
    }

    pub fn is_master(&self, host: HostId) -> bool {
        host.0 < self.masters.into()
    }

    pub fn name(&self, host: HostId) -> &Str {
        &self.names[usize::from(host.0)]
    }

    /// Returns a host's address as text.
    pub fn ip(&self, host: HostId) -> &Str {
        &self.addresses[usize::from(host.0)]
    }

    /// Returns a host's address; `None` if its [`Machine::ip`] is not an IPv4 address.
    pub(crate) fn ipv4(&self, host: HostId) -> Option<Ipv4Addr> {
        self.ipv4s[usize::from(host.0)]
    }

    pub(crate) fn is_pod_address(&self, ip: Ipv4Addr) -> bool {
        self.pod_range.contains(ip) && self.host_at(ip).is_none()
    }

    pub(crate) fn is_service_address(&self, ip: Ipv4Addr) -> bool {
        self.service_range.contains(ip)
    }

    /// Returns whether an address is on the network of the machines, or of one of them.
    pub(crate) fn is_on_lan(&self, ip: Ipv4Addr) -> bool {
        self.ipv4s.iter().flatten().any(|own| own.octets()[..2] == ip.octets()[..2])
    }

    /// Returns whether an address is reachable only from inside the cluster.
    pub(crate) fn is_internal(&self, ip: Ipv4Addr) -> bool {
        // A stand-in kubelet's pods and a further ServiceCIDR are elsewhere in 10.0.0.0/8.
        let is_beside = ip.octets()[0] == 10 && !self.is_on_lan(ip);
        is_beside || self.is_service_address(ip) || self.is_pod_address(ip)
    }

    /// Returns the first host with an address.
    pub(crate) fn host_at(&self, ip: Ipv4Addr) -> Option<HostId> {
        self.hosts().find(|host| self.ipv4(*host) == Some(ip))
    }

    /// Returns the host with this name, or else the first with this address.
    pub(crate) fn resolve(&self, name: &str) -> Option<HostId> {
        self.host(name).or_else(|| self.host_at(name.parse().ok()?))
    }

    /// Returns the host named `name`.
    pub fn host(&self, name: &str) -> Option<HostId> {
        let at = self.by_name.partition_point(|host| self.name(*host).as_str() < name);
        self.by_name.get(at).copied().filter(|host| self.name(*host) == name)
    }

    /// Returns the address that a component listens on.
    #[inline]
    pub fn address(&self, component: Component) -> Address {
        match component {
            Component::Etcd(at) => Address::new(self.master(at), port::ETCD_CLIENT),
            Component::Apiserver(at) => Address::new(self.master(at), port::APISERVER),
            Component::Scheduler(at) => Address::new(self.master(at), port::SCHEDULER),
            Component::ControllerManager(at) => {
                Address::new(self.master(at), port::CONTROLLER_MANAGER)
            }
            Component::Kubelet(host) => Address::new(host, port::KUBELET),
            Component::Proxy(host) => Address::new(host, port::PROXY),
            Component::Addons(host) => Address::new(host, port::ADDONS),
            Component::StandIns => Address::new(self.balancer(), port::STAND_INS),
            Component::LoadBalancer => Address::new(self.balancer(), port::CHECKS),
            Component::Terminal => Address::new(self.user_host(), port::TERMINAL),
            Component::Outside => Address::new(self.user_host(), port::OUTSIDE),
        }
    }

    /// Returns the component that listens on an address.
    #[inline]
    pub fn component(&self, address: Address) -> Option<Component> {
        let Address { host, port } = address;
        let master = u8::try_from(host.0).ok().filter(|_| self.is_master(host));
        match port {
            port::ETCD_CLIENT | port::ETCD_PEER => master.map(Component::Etcd),
            port::APISERVER => master.map(Component::Apiserver),
            port::SCHEDULER => master.map(Component::Scheduler),
            port::CONTROLLER_MANAGER => master.map(Component::ControllerManager),
            port::KUBELET | port::KUBELET_API => Some(Component::Kubelet(host)),
            port::PROXY => Some(Component::Proxy(host)),
            port::ADDONS => Some(Component::Addons(host)),
            port::STAND_INS => Some(Component::StandIns),
            port::CHECKS => Some(Component::LoadBalancer),
            port::TERMINAL => Some(Component::Terminal),
            port if (port::OUTSIDE..port::OUTSIDE + LINES_MAX).contains(&port) => {
                Some(Component::Outside)
            }
            port if port::POD_CLIENTS.contains(&port) => Some(Component::Addons(host)),
            _ => None,
        }
    }

    /// Returns the intermediate host for packets between two addresses. Traffic between an
    /// apiserver and any client that is not on a master passes through the load balancer's host.
    /// With one master that host only forwards it, so that cutting its links works alike.
    pub fn between(&self, from: Address, to: Address) -> Option<HostId> {
        // Apiservers connect to kubelets directly, and so do pods to apiservers.
        let is_direct = |port| port == port::KUBELET_API || port::POD_CLIENTS.contains(&port);
        if ![from.port, to.port].contains(&port::APISERVER)
            || is_direct(from.port)
            || is_direct(to.port)
        {
            return None;
        }
        let api =
            |address: Address| address.port == port::APISERVER && self.is_master(address.host);
        let outside =
            |address: Address| !self.is_master(address.host) && address.host != self.balancer();
        let passes = (api(from) && outside(to)) || (api(to) && outside(from));
        passes.then(|| self.balancer())
    }
}

/// Returns the address of each host. Those that have none of their own are on the first master's
/// network, and take the next free address if theirs is chosen.
fn addresses(config: &Config) -> Vec<Str> {
    let masters = u32::from(config.masters);
    let workers = config.workers.len() as u32;
    let own = |at: usize| Some(&config.machine(HostId(at as u16))?.ip).filter(|it| !it.is_empty());
    let first = own(0).and_then(|it| it.parse().ok()).unwrap_or(Ipv4Addr::new(192, 168, 1, 0));
    let chosen = (0..(masters + workers) as usize).filter_map(|at| own(at)?.parse().ok());
    let mut taken: BTreeSet<Ipv4Addr> = chosen.collect();
    // The workers' start at .101, as in the recordings, and overflow into the next subnets.
    let offsets = (11..11 + masters).chain(101..101 + workers).chain([10, 2]);
    let address = |(at, offset): (usize, u32)| {
        if let Some(own) = own(at) {
            return own.clone();
        }
        let mut bits = (first.to_bits() & !0xff).wrapping_add(offset);
        while !taken.insert(Ipv4Addr::from_bits(bits)) {
            bits = bits.wrapping_add(1);
        }
        Ipv4Addr::from_bits(bits).to_string().into()
    };
    offsets.enumerate().map(address).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn component_addresses_round_trip() {
        let topology = Topology::new(&Config::teaching(1));
        let workers: Vec<_> = topology.workers().collect();
        let mut components = vec![Component::LoadBalancer, Component::Terminal, Component::Outside];
        components.extend(workers.iter().map(|host| Component::Kubelet(*host)));
        components.extend(workers.iter().map(|host| Component::Proxy(*host)));
        components.extend(workers.iter().map(|host| Component::Addons(*host)));
        for master in 0..3 {
            components.push(Component::Etcd(master));
            components.push(Component::Apiserver(master));
            components.push(Component::Scheduler(master));
            components.push(Component::ControllerManager(master));
            components.push(Component::Kubelet(topology.master(master)));
        }
        for component in components {
            assert_eq!(topology.component(topology.address(component)), Some(component));
        }
        assert_eq!(topology.name(workers[0]), "node-1");
        assert_eq!(topology.ip(workers[0]), "192.168.1.101");
        assert_eq!(topology.host("master-2"), Some(HostId(1)));
    }

    #[test]
    fn hosts_are_found_by_their_addresses() {
        let mut config = Config::teaching(1);
        config.workers[1].ip = "fd00::1".into();
        let topology = Topology::new(&config);
        let workers: Vec<_> = topology.workers().collect();
        let first = Ipv4Addr::new(192, 168, 1, 101);
        assert_eq!(topology.ipv4(workers[0]), Some(first));
        assert_eq!(topology.host_at(first), Some(workers[0]));
        assert_eq!(topology.ipv4(workers[1]), None);
        assert_eq!(topology.host_at(Ipv4Addr::UNSPECIFIED), None);
    }

    #[test]
    fn workers_reach_apiservers_through_the_load_balancer() {
        let topology = Topology::new(&Config::teaching(1));
        let api = topology.address(Component::Apiserver(1));
        let kubelet = topology.address(Component::Kubelet(HostId(4)));
        let scheduler = topology.address(Component::Scheduler(1));
        assert_eq!(topology.between(kubelet, api), Some(topology.balancer()));
        assert_eq!(topology.between(api, kubelet), Some(topology.balancer()));
        assert_eq!(topology.between(scheduler, api), None);
        let kubelet_api = Address::new(HostId(4), port::KUBELET_API);
        assert_eq!(topology.between(api, kubelet_api), None, "apiservers call kubelets directly");
    }
}
