//! Address lookups: the address that a sender has, and the pod, node or server behind an address.

use std::net::Ipv4Addr;

use super::View;
use super::routing::PacketSource;
use crate::bootstrap::has_kubelet;
use crate::cloud::healthy_backends;
use crate::topology::port;
use orrery_api::{HttpResponse, Key, Object, Str};
use orrery_dns::Resolver;
use orrery_network::Flow;
use orrery_sim::HostId;

impl View<'_> {
    /// Returns the source for a pod with address `ip` on `host`, if the pod exists.
    pub(super) fn pod_source(&self, host: HostId, key: &Key, ip: Ipv4Addr) -> Option<PacketSource> {
        let kubelet = self.hosts.kubelet(host)?;
        let pod = kubelet.pod(key)?.clone();
        let resolver = kubelet.resolver(pod.uid())?;
        Some(PacketSource { host, pod: Some(pod), ip, resolver })
    }

    /// Returns the source for a machine itself.
    pub(super) fn node_source(&self, host: HostId) -> PacketSource {
        let ip = self.topology.ipv4(host).unwrap_or(Ipv4Addr::UNSPECIFIED);
        PacketSource { host, pod: None, ip, resolver: Resolver::parse("").into() }
    }

    /// Returns the source for the user's machine sending to `to`. The rules of the node that owns
    /// that address apply, if there is one.
    pub(super) fn workstation_source(&self, to: Ipv4Addr) -> PacketSource {
        let topology = self.topology;
        let workstation = self.node_source(topology.user_host());
        let mut nodes = topology.hosts().filter(|host| has_kubelet(self.config, topology, *host));
        let owner = nodes.find(|host| topology.ipv4(*host) == Some(to));
        let host = owner.or_else(|| self.host_for_virtual_ip(to)).unwrap_or(workstation.host);
        PacketSource { host, ..workstation }
    }

    /// Returns the pod with an address, found through each node's pod CIDR.
    pub(super) fn pod_at(&self, ip: Ipv4Addr) -> Option<(HostId, Object)> {
        let host = self.node_of_pod_ip(ip).filter(|host| self.network.is_up(*host))?;
        Some((host, self.hosts.last_kubelet(host)?.pod_at(&dotted(ip))?.clone()))
    }

    /// Returns the pod with an address, also if its node is off.
    pub(super) fn last_pod_at(&self, ip: Ipv4Addr) -> Option<Object> {
        self.hosts.last_kubelet(self.node_of_pod_ip(ip)?)?.pod_at(&dotted(ip)).cloned()
    }

    /// Returns the node whose pod CIDR has an address, preferring one that is powered on.
    pub(super) fn node_of_pod_ip(&self, ip: Ipv4Addr) -> Option<HostId> {
        let [a, b, c, _] = ip.octets();
        let has_ip = |host: &HostId| {
            self.hosts.last_kubelet(*host).is_some_and(|it| it.runtime().prefix() == [a, b, c])
        };
        let running =
            self.topology.hosts().filter(has_ip).find(|it| self.hosts.kubelet(*it).is_some());
        running.or_else(|| self.topology.hosts().find(has_ip))
    }

    /// Returns the pod that serves a port of a machine, and its container port.
    pub(super) fn pod_on_machine(
        &self,
        flow: Flow,
        is_loopback: bool,
    ) -> Option<(HostId, Key, u16)> {
        let host = self.topology.host_at(flow.to)?;
        let ip = if is_loopback { Ipv4Addr::LOCALHOST } else { flow.to }.to_string();
        let protocol = flow.protocol.to_string().to_uppercase();
        let (pod, port) = self.hosts.kubelet(host)?.pod_at_socket(&ip, &protocol, flow.port)?;
        Some((host, pod, port))
    }

    /// Returns the name of the machine with this address or pod address, if it is powered off.
    pub(super) fn dead_node_at(&self, ip: Ipv4Addr) -> Option<Str> {
        let host = self.topology.host_at(ip).or_else(|| self.node_of_pod_ip(ip))?;
        (!self.network.is_up(host)).then(|| self.topology.name(host).clone())
    }

    /// Returns the master whose apiserver serves this address and port. The load balancer passes a
    /// connection to one that it reaches, and the workstation's port leads to the load balancer.
    pub(super) fn server_at(&self, ip: Ipv4Addr, port: u16) -> Option<u8> {
        let host = self.topology.host_at(ip).filter(|_| port == port::APISERVER)?;
        let balancer = self.topology.balancer();
        let is_balanced = host == balancer || host == self.topology.user_host();
        (0..self.config.masters).find(|at| {
            let master = self.topology.master(*at);
            let is_reached = is_balanced && self.network.is_reachable(balancer, None, master);
            (master == host || is_reached)
                && self.masters[usize::from(*at)].apiserver.get().is_some()
        })
    }

    /// Returns the response of kube-proxy's health check server for load balancers, if it listens
    /// on this node port.
    pub(super) fn node_health_response(&self, ip: Ipv4Addr, port: u16) -> Option<HttpResponse> {
        let host = self.topology.host_at(ip)?;
        self.hosts.rules(host)?.health(port)
    }

    /// Returns the host that serves a virtual IP, because an add-on announces it there or a cloud
    /// load balancer routes to it.
    pub(super) fn host_for_virtual_ip(&self, ip: Ipv4Addr) -> Option<HostId> {
        let announcers = self.traffic.announced_ips.get(&ip);
        announcers.and_then(|all| all.last().copied()).or_else(|| self.pick_cloud_backend(ip))
    }

    /// Picks the backend for a new connection to the cloud load balancer at `ip`.
    fn pick_cloud_backend(&self, ip: Ipv4Addr) -> Option<HostId> {
        let healthy = healthy_backends(self.cloud?.balancer_at(ip)?, self.topology, self.hosts);
        let mut rng = self.rng.nth("cloud load balancer", self.now.as_micros());
        healthy.get(rng.below(healthy.len().max(1) as u64) as usize).copied()
    }
}

/// Formats an address as `Display` does, which is too slow to run for every request.
pub(super) fn dotted(ip: Ipv4Addr) -> String {
    let mut text = String::with_capacity(16);
    for octet in ip.octets() {
        if octet >= 100 {
            text.push(char::from(b'0' + octet / 100));
        }
        if octet >= 10 {
            text.push(char::from(b'0' + octet / 10 % 10));
        }
        text.push(char::from(b'0' + octet % 10));
        text.push('.');
    }
    text.pop();
    text
}

#[cfg(test)]
mod tests {
    #[test]
    fn addresses_are_formatted_as_display_does() {
        for octet in 0..=255 {
            let ip = std::net::Ipv4Addr::new(octet, 0, 255 - octet, 10);
            assert_eq!(super::dotted(ip), ip.to_string());
        }
    }
}
