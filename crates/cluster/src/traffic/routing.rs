//! Packet routing: resolves a name to an address, and the address to its destination.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::super::logins::LocalListener;
use super::super::topology::Component;
use super::super::{AnySink, Cluster};
use super::hop::Hop;
use super::{CallError, CallTrace, is_cluster_internal};
use orrery_api::{Collection, HttpResponse, Key, Object, Resource, Str};
use orrery_dns::{LookupResult, Question, Resolver};
use orrery_network::{Flow, Protocol};
use orrery_network_policy::{End, Policies};
use orrery_proxy::{Agent, Fate, Passage};
use orrery_sim::{HostId, Time};

/// The sender of a packet.
#[derive(Clone, Debug)]
pub(super) struct PacketSource {
    pub host: HostId,
    /// The sending pod; `None` for the user's machine or a node itself.
    pub pod: Option<Object>,
    pub ip: Ipv4Addr,
    /// The DNS configuration; empty outside a pod.
    pub resolver: Arc<Resolver>,
}

/// The conntrack entry of a connection.
#[derive(Clone, Copy, Debug)]
pub(super) struct Translation {
    /// The node whose rules decided.
    pub node: HostId,
    pub ip: Ipv4Addr,
    pub port: u16,
    pub is_masqueraded: bool,
}

/// The result of routing a packet.
pub(super) enum Destination {
    /// A pod, with its host and port.
    Pod(HostId, Object, u16),
    /// The apiserver on this master.
    Apiserver(u8),
    /// The health endpoint of a program on a machine.
    Local(LocalListener),
    /// An immediate response, from a node process or from outside the cluster.
    Immediate(HttpResponse),
    /// The connection is refused.
    Refused,
    /// A rule rejects the packet with an ICMP error.
    Rejected,
    /// The packet is dropped, and the sender times out.
    Dropped,
}

impl PacketSource {
    /// Returns the source for a pod with address `ip` on `host`, if the pod exists.
    pub(super) fn of(cluster: &Cluster, host: HostId, key: &Key, ip: Ipv4Addr) -> Option<Self> {
        let kubelet = cluster.kubelet(host)?;
        let pod = kubelet.pod(key)?.clone();
        let resolver = kubelet.resolver(pod.uid())?;
        Some(Self { host, pod: Some(pod), ip, resolver })
    }

    /// Returns the source for the user's machine sending to `to`. The rules of the node that owns
    /// that address apply, if there is one.
    pub(super) fn user_host(cluster: &Cluster, to: Ipv4Addr) -> Self {
        let (topology, announcer, to) =
            (&cluster.topology, cluster.host_for_virtual_ip(to), to.to_string());
        let mut nodes = topology.hosts().filter(|host| cluster.has_kubelet(*host));
        let host = nodes.find(|host| *topology.ip(*host) == to.as_str()).or(announcer);
        let ip = topology.ipv4(topology.user_host()).unwrap_or(Ipv4Addr::UNSPECIFIED);
        let host = host.unwrap_or(topology.user_host());
        Self { host, pod: None, ip, resolver: Resolver::parse("").into() }
    }

    /// Returns the source for a cluster machine itself.
    pub(super) fn node(cluster: &Cluster, host: HostId) -> Self {
        let ip = cluster.topology.ipv4(host).unwrap_or(Ipv4Addr::UNSPECIFIED);
        Self { host, pod: None, ip, resolver: Resolver::parse("").into() }
    }

    fn namespace(&self) -> &str {
        self.pod.as_ref().map_or("default", Object::namespace)
    }

    pub(super) fn flow(&self, to: Ipv4Addr, protocol: Protocol, port: u16) -> Flow {
        Flow { from: self.ip, to, protocol, port }
    }
}

const API_PORT: u16 = 6443;

/// Returns the canned response of a server outside the cluster.
fn external_response(ip: Ipv4Addr) -> HttpResponse {
    let body =
        format!("<!doctype html><title>{ip}</title><h1>The internet is not simulated</h1>\n");
    HttpResponse::new(200, "text/html", body)
}

impl Cluster {
    /// Resolves a name with the pod's resolver.
    pub(super) fn resolve_name(
        &mut self,
        source: &PacketSource,
        name: &str,
        trace: &mut CallTrace,
        sink: &mut AnySink,
    ) -> Option<Ipv4Addr> {
        let query =
            &mut |question: &Question| self.query_dns(source, (53, false), question, trace, sink);
        match source.resolver.find(name, query) {
            LookupResult::Addresses(full, ips) => {
                let ip = *ips.first()?;
                if full != ip.to_string() {
                    trace.record_hop(Hop::Found(full, ip), self, sink);
                }
                Some(ip)
            }
            // A query that got no answer says nothing about the name.
            LookupResult::Nothing if trace.error.is_some() => None,
            LookupResult::Nothing => {
                let error = self.diagnose_unknown_name(name, source.namespace());
                trace.record_hop(Hop::Failed(error), self, sink);
                None
            }
            // The query's failure is already recorded.
            LookupResult::NoAnswer => None,
        }
    }

    /// Routes a packet to an address and port through the node's rules.
    pub(super) fn route_packet(
        &mut self,
        source: &PacketSource,
        to: Ipv4Addr,
        (protocol, port): (Protocol, u16),
        trace: &mut CallTrace,
        sink: &mut AnySink,
    ) -> Destination {
        let flow = source.flow(to, protocol, port);
        let Translation { ip, port, .. } = match trace.translation {
            Some(known) => known,
            None => match self.translate(source.host, flow, trace, sink) {
                Ok(new) => *trace.translation.insert(new),
                Err(Fate::Refused) => return Destination::Rejected,
                Err(_) => return Destination::Dropped,
            },
        };
        // A loopback address that no rule rewrote means the sender itself.
        let ip = if ip.is_loopback() { source.ip } else { ip };
        let found = self.pod_at(ip);
        if !self.has_route(source, found.as_ref(), trace, sink) {
            return Destination::Dropped;
        }
        let flow = Flow { to: ip, port, ..flow };
        if let Err(refusal) =
            self.check_network_policies(source, flow, found.as_ref().map(|(_, pod)| pod))
        {
            trace.record_hop(Hop::Failed(CallError::Policy(refusal.into())), self, sink);
            return Destination::Dropped;
        }
        let Some((host, pod)) = found else {
            if let Some(node) = self.dead_node_at(ip) {
                trace.record_hop(Hop::Failed(CallError::Silent(node)), self, sink);
                return Destination::Dropped;
            }
            if let Some(at) = self.server_at(ip, port) {
                trace.record_hop(Hop::Reached("kube-apiserver".into(), port), self, sink);
                return Destination::Apiserver(at);
            }
            if let Some(response) = self.node_health_response(ip, port) {
                return Destination::Immediate(response);
            }
            let dialed = if to.is_loopback() { to } else { ip };
            if let Some(listener) = self.local_listener(source.host, dialed, port)
                && protocol == Protocol::Tcp
            {
                return Destination::Local(listener);
            }
            if let Some((host, pod, port)) = self.pod_on_machine(flow, to.is_loopback())
                && let Some(pod) = self.kubelet(host).and_then(|it| it.pod(&pod)).cloned()
            {
                trace.record_hop(Hop::Reached(pod.name().into(), port), self, sink);
                return Destination::Pod(host, pod, port);
            }
            let Some((error, is_refused)) = self.diagnose_no_listener(ip, flow, source.host) else {
                return Destination::Immediate(external_response(ip));
            };
            trace.record_hop(Hop::Failed(error), self, sink);
            return if is_refused { Destination::Refused } else { Destination::Dropped };
        };
        trace.record_hop(Hop::Reached(pod.name().into(), port), self, sink);
        Destination::Pod(host, pod, port)
    }

    /// Applies the sender's rules to the first packet of a connection, and then those of the node
    /// that it is addressed to, which has the node ports. Fails if a rule stops the packet.
    fn translate(
        &mut self,
        from: HostId,
        flow: Flow,
        trace: &mut CallTrace,
        sink: &mut AnySink,
    ) -> Result<Translation, Fate> {
        // A packet to a loopback address comes from one. A host without rules sends it unchanged.
        let sent = Flow { from: if flow.to.is_loopback() { flow.to } else { flow.from }, ..flow };
        let unchanged = Fate::Passed(flow.to, flow.port);
        let own = self.apply_rules(from, sent, trace.is_recorded);
        let own =
            own.unwrap_or(Passage { fate: unchanged, is_masqueraded: false, hits: Vec::new() });
        let is_remote = own.fate == unchanged && !is_cluster_internal(flow.to);
        let to =
            is_remote.then(|| self.topology.host_at(flow.to)).flatten().filter(|to| *to != from);
        let remote = to.and_then(|to| {
            // What leaves the pod network has its node's address.
            let node_ip = self.topology.ipv4(from);
            let from = node_ip.filter(|_| is_cluster_internal(sent.from)).unwrap_or(sent.from);
            Some((to, self.apply_rules(to, Flow { from, ..sent }, trace.is_recorded)?))
        });
        let (node, Passage { fate, is_masqueraded, hits }) = remote.unwrap_or((from, own));
        for hit in hits.into_iter().filter(|hit| hit.table != "filter") {
            trace.record_hop(Hop::Rule(hit.rule), self, sink);
        }
        if let Fate::Passed(ip, port) = fate {
            return Ok(Translation { node, ip, port, is_masqueraded });
        }
        let error = match (self.diagnose_no_endpoints(flow, node), &trace.error) {
            // A packet that is sent again still suffers from what stopped the first.
            (CallError::Lagging(..), Some(first)) => first.clone(),
            (error, _) => error,
        };
        trace.record_hop(Hop::Failed(error), self, sink);
        Err(fate)
    }

    /// Routes an ICMP echo request. Service IPs never respond to one.
    pub(super) fn route_ping(
        &mut self,
        source: &PacketSource,
        ip: Ipv4Addr,
        trace: &mut CallTrace,
        sink: &mut AnySink,
    ) -> Destination {
        let found = self.pod_at(ip);
        if !self.has_route(source, found.as_ref(), trace, sink) {
            return Destination::Dropped;
        }
        let flow = source.flow(ip, Protocol::Tcp, 0);
        if let Err(refusal) =
            self.check_network_policies(source, flow, found.as_ref().map(|(_, pod)| pod))
        {
            trace.record_hop(Hop::Failed(CallError::Policy(refusal.into())), self, sink);
            return Destination::Dropped;
        }
        match found {
            Some((host, pod)) => Destination::Pod(host, pod, 0),
            None if is_cluster_internal(ip) => {
                let error = match ip.octets() {
                    [10, 96..112, ..] => CallError::NoEcho(ip),
                    _ => CallError::NoPodAt(ip),
                };
                trace.record_hop(Hop::Failed(error), self, sink);
                Destination::Dropped
            }
            None => match self.dead_node_at(ip) {
                Some(node) => {
                    trace.record_hop(Hop::Failed(CallError::Silent(node)), self, sink);
                    Destination::Dropped
                }
                None => Destination::Immediate(external_response(ip)),
            },
        }
    }

    /// Returns whether the cloud has routes to and from a pod on another machine. Records the
    /// failure if not.
    pub(super) fn has_route(
        &mut self,
        source: &PacketSource,
        to: Option<&(HostId, Object)>,
        trace: &mut CallTrace,
        sink: &mut AnySink,
    ) -> bool {
        let remote = to.map(|(host, _)| *host).filter(|host| *host != source.host);
        let Some((cloud, remote)) = self.cloud().zip(remote) else { return true };
        let is_from_pod = source.pod.is_some() && is_cluster_internal(source.ip);
        let ends = [remote].into_iter().chain(is_from_pod.then_some(source.host));
        let lacking =
            ends.map(|host| self.topology.name(host)).find(|name| cloud.lacks_route(name));
        let Some(node) = lacking.cloned() else { return true };
        trace.record_hop(Hop::Failed(CallError::NoRoute(node)), self, sink);
        false
    }

    /// Returns the verdict of a node's rules for a packet and, if `is_traced`, the rules that
    /// matched; `None` if the node has no rules.
    pub(super) fn apply_rules(
        &mut self,
        host: HostId,
        flow: Flow,
        is_traced: bool,
    ) -> Option<Passage> {
        let now: Time = self.sim.now;
        let rules = self.rules_on(host)?;
        Some(if is_traced { rules.pass(now, flow) } else { rules.pass_untraced(now, flow) })
    }

    /// Returns the rules in force on a node: its kube-proxy's, or those left by the previous one.
    pub(super) fn rules_on(&mut self, host: HostId) -> Option<&mut Agent> {
        match self.hosts[host].proxy.get().is_some_and(Agent::is_ready) {
            true => self.hosts[host].proxy.get_mut(),
            false => self.hosts[host].stale_rules.as_deref_mut(),
        }
    }

    /// Returns the pod with an address, found through each node's pod CIDR.
    pub(super) fn pod_at(&self, ip: Ipv4Addr) -> Option<(HostId, Object)> {
        let host = self.node_of_pod_ip(ip).filter(|host| self.sim.network.is_up(*host))?;
        Some((host, self.last_kubelet(host)?.pod_at(&dotted(ip))?.clone()))
    }

    /// Returns the node whose pod CIDR has an address, preferring one that is powered on.
    pub(super) fn node_of_pod_ip(&self, ip: Ipv4Addr) -> Option<HostId> {
        let [a, b, c, _] = ip.octets();
        let has_ip = |host: &HostId| {
            self.last_kubelet(*host).is_some_and(|it| it.runtime().prefix() == [a, b, c])
        };
        let running = self.topology.hosts().filter(has_ip).find(|it| self.kubelet(*it).is_some());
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
        let (pod, port) = self.kubelet(host)?.pod_at_socket(&ip, &protocol, flow.port)?;
        Some((host, pod, port))
    }

    /// Returns the name of the machine with this address or pod address, if it is powered off.
    pub(super) fn dead_node_at(&self, ip: Ipv4Addr) -> Option<Str> {
        let host = self.topology.host_at(ip).or_else(|| self.node_of_pod_ip(ip))?;
        (!self.sim.network.is_up(host)).then(|| self.topology.name(host).clone())
    }

    /// Returns the master whose apiserver serves this address and port. The load balancer passes a
    /// connection to one that it reaches, and the workstation's port leads to the load balancer.
    fn server_at(&self, ip: Ipv4Addr, port: u16) -> Option<u8> {
        let (host, balancer) =
            (self.topology.host_at(ip).filter(|_| port == API_PORT)?, self.topology.balancer());
        let is_balanced = host == balancer || host == self.topology.user_host();
        (0..self.config.masters).find(|at| {
            let master = self.topology.master(*at);
            let is_reached = is_balanced && self.sim.network.is_reachable(balancer, None, master);
            (master == host || is_reached) && self.is_running(Component::Apiserver(*at))
        })
    }

    /// Returns the response of kube-proxy's health check server for load balancers, if it listens
    /// on this node port.
    fn node_health_response(&mut self, ip: Ipv4Addr, port: u16) -> Option<HttpResponse> {
        let host = self.topology.host_at(ip)?;
        self.rules_on(host)?.health(port)
    }

    pub(super) fn check_network_policies(
        &mut self,
        source: &PacketSource,
        flow: Flow,
        to: Option<&Object>,
    ) -> Result<(), orrery_network_policy::Refusal> {
        let none = Collection::default();
        let policies = self.collection(Resource::NETWORKPOLICIES).unwrap_or(&none);
        if policies.is_empty() {
            return Ok(());
        }
        if !self.traffic.policies.are_of(policies) {
            self.traffic.policies = Policies::parse(policies).into();
        }
        let namespaces = self.collection(Resource::NAMESPACES).unwrap_or(&none);
        let from = End { ip: flow.from, pod: source.pod.as_ref() };
        let node = to.and_then(|pod| pod.field("spec.nodeName"));
        let is_node = self.topology.ipv4(source.host) == Some(flow.from);
        let is_from_local_node = is_node && node.as_ref() == Some(self.topology.name(source.host));
        let ends = (from, End { ip: flow.to, pod: to });
        self.traffic.policies.evaluate(namespaces, flow, ends, is_from_local_node)
    }
}

/// Formats an address as `Display` does, which is too slow to run for every request.
pub(super) fn dotted(ip: Ipv4Addr) -> String {
    let mut text = String::with_capacity(16);
    for octet in ip.octets() {
        for place in [100, 10, 1].into_iter().filter(|place| octet.max(1) >= *place) {
            text.push(char::from(b'0' + octet / place % 10));
        }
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
