//! Packet routing: takes a packet through kube-proxy's rules, the cloud's routes and the
//! NetworkPolicies to its destination.
//!
//! A public address answers with a placeholder page. A private one that no machine has does not
//! answer, unless it is an endpoint of a Service. The address of a pod that is gone gives "No route
//! to host" after 3 s.

use std::net::{Ipv4Addr, SocketAddrV4};
use std::sync::Arc;

use super::hop::Hop;
use super::local_endpoints::LocalListener;
use super::{CallError, CallTrace, DataPlane, Way};
use orrery_api::{Collection, HttpResponse, Object, Resource};
use orrery_dns::Resolver;
use orrery_network::{Flow, Protocol};
use orrery_network_policy::{End, Policies};
use orrery_proxy::{Fate, Passage};
use orrery_sim::HostId;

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
    /// No machine of the nodes' network answers ARP for the address.
    Unresolved,
}

impl PacketSource {
    pub(super) fn namespace(&self) -> &str {
        self.pod.as_ref().map_or("default", Object::namespace)
    }

    pub(super) fn flow(&self, to: Ipv4Addr, protocol: Protocol, port: u16) -> Flow {
        Flow { from: self.ip, to, protocol, port }
    }
}

/// Returns the canned response of a server outside the cluster.
fn external_response(ip: Ipv4Addr) -> HttpResponse {
    let body =
        format!("<!doctype html><title>{ip}</title><h1>The internet is not simulated</h1>\n");
    // `curl -I` shows no body.
    let server = "the internet is not simulated".into();
    HttpResponse { server, ..HttpResponse::new(200, "text/html", body).declined() }
}

impl DataPlane<'_> {
    /// Routes a packet to an address and port through the node's rules.
    pub(super) fn route_packet(
        &mut self,
        source: &PacketSource,
        to: Ipv4Addr,
        protocol: Protocol,
        port: u16,
        trace: &mut CallTrace,
    ) -> Destination {
        let before = trace.last;
        let destination = self.find_destination(source, source.flow(to, protocol, port), trace);
        if trace.last != before {
            let addressed = || self.topology.host_at(to).unwrap_or(source.host);
            let way = Way {
                hop: trace.last,
                dialed: SocketAddrV4::new(to, port),
                node: trace.translation.map_or_else(addressed, |it| it.node),
                destination: trace.translation.map(|it| SocketAddrV4::new(it.ip, it.port)),
            };
            self.traffic.ways.add(way);
        }
        destination
    }

    fn find_destination(
        &mut self,
        source: &PacketSource,
        flow: Flow,
        trace: &mut CallTrace,
    ) -> Destination {
        let Flow { to, protocol, .. } = flow;
        let Translation { ip, port, .. } = match trace.translation {
            Some(known) => known,
            None => match self.translate(source.host, flow, trace) {
                Ok(new) => *trace.translation.insert(new),
                Err(Fate::Refused) => return Destination::Rejected,
                Err(_) => return Destination::Dropped,
            },
        };
        // A loopback address that no rule rewrote means the sender itself.
        let ip = if ip.is_loopback() { source.ip } else { ip };
        let found = self.view().pod_at(ip);
        if !self.has_route(source, found.as_ref(), trace) {
            return Destination::Dropped;
        }
        let flow = Flow { to: ip, port, ..flow };
        if let Err(refusal) =
            self.check_network_policies(source, flow, found.as_ref().map(|(_, pod)| pod))
        {
            self.record_hop(trace, Hop::Failed(CallError::Policy(refusal.into())));
            return Destination::Dropped;
        }
        let Some((host, pod)) = found else {
            if let Some(node) = self.view().dead_node_at(ip) {
                self.record_hop(trace, Hop::Failed(CallError::Silent(node)));
                return Destination::Dropped;
            }
            if let Some(at) = self.view().server_at(ip, port) {
                self.record_hop(trace, Hop::Reached("kube-apiserver".into(), port));
                return Destination::Apiserver(at);
            }
            if let Some(response) = self.view().node_health_response(ip, port) {
                return Destination::Immediate(response);
            }
            let dialed = if to.is_loopback() { to } else { ip };
            if let Some(listener) = self.view().local_listener(source.host, dialed, port)
                && protocol == Protocol::Tcp
            {
                return Destination::Local(listener);
            }
            if let Some((host, pod, port)) = self.view().pod_on_machine(flow, to.is_loopback())
                && let Some(pod) = self.hosts.kubelet(host).and_then(|it| it.pod(&pod)).cloned()
            {
                self.record_hop(trace, Hop::Reached(pod.name().into(), port));
                return Destination::Pod(host, pod, port);
            }
            // Endpoints that name an address say that a server is there.
            return self.route_unserved(source.host, flow, ip != to, trace);
        };
        self.record_hop(trace, Hop::Reached(pod.name().into(), port));
        Destination::Pod(host, pod, port)
    }

    /// Routes a packet from `host` for which nothing in the cluster listens.
    fn route_unserved(
        &mut self,
        host: HostId,
        flow: Flow,
        is_endpoint: bool,
        trace: &mut CallTrace,
    ) -> Destination {
        let ip = flow.to;
        let is_virtual = self.view().host_for_virtual_ip(ip).is_some();
        let (error, destination) = match ip {
            _ if self.topology.is_pod_address(ip) => (CallError::NoPodAt(ip), Destination::Dropped),
            _ if is_virtual || self.topology.is_service_address(ip) => {
                let service = self.service_in_rules(host, flow);
                (self.view().diagnose_no_rule(flow, host, service.as_ref()), Destination::Dropped)
            }
            _ if self.topology.is_on_lan(ip) && self.topology.host_at(ip).is_none() => {
                (self.view().diagnose_unannounced_ip(ip), Destination::Unresolved)
            }
            _ if self.cloud.is_some_and(|cloud| cloud.balancer_at(ip).is_some()) => {
                (self.view().diagnose_unannounced_ip(ip), Destination::Dropped)
            }
            _ if self.topology.host_at(ip).is_some() => {
                (CallError::ClosedAt(flow.port, ip), Destination::Refused)
            }
            _ if self.is_unused(ip) && !is_endpoint => {
                (CallError::NoMachineAt(ip), Destination::Dropped)
            }
            _ => return Destination::Immediate(external_response(ip)),
        };
        self.record_hop(trace, Hop::Failed(error));
        destination
    }

    /// Returns whether an address is private, and belongs to no machine and no load balancer.
    fn is_unused(&self, ip: Ipv4Addr) -> bool {
        ip.is_private()
            && self.topology.host_at(ip).is_none()
            && self.view().host_for_virtual_ip(ip).is_none()
            && self.cloud.is_none_or(|cloud| cloud.balancer_at(ip).is_none())
    }

    /// Returns the Service at a packet's destination, as a node's rules know it.
    fn service_in_rules(&mut self, host: HostId, flow: Flow) -> Option<Object> {
        self.hosts.rules_mut(host)?.service_at(flow).cloned()
    }

    /// Applies the sender's rules to the first packet of a connection, and then those of the node
    /// that it is addressed to, which has the node ports. Fails if a rule stops the packet.
    fn translate(
        &mut self,
        from: HostId,
        flow: Flow,
        trace: &mut CallTrace,
    ) -> Result<Translation, Fate> {
        // A packet to a loopback address comes from one. A host without rules sends it unchanged.
        let sent = Flow { from: if flow.to.is_loopback() { flow.to } else { flow.from }, ..flow };
        let unchanged = Fate::Passed(flow.to, flow.port);
        let own = self.apply_rules(from, sent, trace.is_recorded);
        let own =
            own.unwrap_or(Passage { fate: unchanged, is_masqueraded: false, hits: Vec::new() });
        let is_remote = own.fate == unchanged && !self.topology.is_internal(flow.to);
        let to =
            is_remote.then(|| self.topology.host_at(flow.to)).flatten().filter(|to| *to != from);
        let remote = to.and_then(|to| {
            // What leaves the pod network has its node's address.
            let node_ip = self.topology.ipv4(from);
            let from =
                node_ip.filter(|_| self.topology.is_internal(sent.from)).unwrap_or(sent.from);
            Some((to, self.apply_rules(to, Flow { from, ..sent }, trace.is_recorded)?))
        });
        let (node, Passage { fate, is_masqueraded, hits }) = remote.unwrap_or((from, own));
        for hit in hits.into_iter().filter(|hit| hit.table != "filter") {
            self.record_hop(trace, Hop::Rule(hit.rule));
        }
        if let Fate::Passed(ip, port) = fate {
            return Ok(Translation { node, ip, port, is_masqueraded });
        }
        let service = self.service_in_rules(node, flow);
        let diagnosis = self.view().diagnose_no_endpoints(flow, node, service.as_ref());
        let error = match (diagnosis, &trace.error) {
            // A packet that is sent again still suffers from what stopped the first.
            (CallError::Lagging(..), Some(first)) => first.clone(),
            (error, _) => error,
        };
        self.record_hop(trace, Hop::Failed(error));
        Err(fate)
    }

    /// Routes an ICMP echo request. Service IPs never respond to one.
    pub(super) fn route_ping(
        &mut self,
        source: &PacketSource,
        ip: Ipv4Addr,
        trace: &mut CallTrace,
    ) -> Destination {
        let found = self.view().pod_at(ip);
        if !self.has_route(source, found.as_ref(), trace) {
            return Destination::Dropped;
        }
        let flow = source.flow(ip, Protocol::Tcp, 0);
        if let Err(refusal) =
            self.check_network_policies(source, flow, found.as_ref().map(|(_, pod)| pod))
        {
            self.record_hop(trace, Hop::Failed(CallError::Policy(refusal.into())));
            return Destination::Dropped;
        }
        match found {
            Some((host, pod)) => Destination::Pod(host, pod, 0),
            None if self.topology.is_internal(ip) => {
                let error = match self.topology.is_service_address(ip) {
                    true => CallError::NoEcho(ip),
                    false => CallError::NoPodAt(ip),
                };
                self.record_hop(trace, Hop::Failed(error));
                Destination::Dropped
            }
            None => match self.view().dead_node_at(ip) {
                Some(node) => {
                    self.record_hop(trace, Hop::Failed(CallError::Silent(node)));
                    Destination::Dropped
                }
                None if self.is_unused(ip) => {
                    self.record_hop(trace, Hop::Failed(CallError::NoMachineAt(ip)));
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
    ) -> bool {
        let remote = to.map(|(host, _)| *host).filter(|host| *host != source.host);
        let Some((cloud, remote)) = self.cloud.zip(remote) else { return true };
        let is_from_pod = source.pod.is_some() && self.topology.is_internal(source.ip);
        let ends = [remote].into_iter().chain(is_from_pod.then_some(source.host));
        let lacking =
            ends.map(|host| self.topology.name(host)).find(|name| cloud.lacks_route(name));
        let Some(node) = lacking.cloned() else { return true };
        self.record_hop(trace, Hop::Failed(CallError::NoRoute(node)));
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
        let now = self.sim.now;
        let rules = self.hosts.rules_mut(host)?;
        Some(if is_traced { rules.pass(now, flow) } else { rules.pass_untraced(now, flow) })
    }

    pub(super) fn check_network_policies(
        &mut self,
        source: &PacketSource,
        flow: Flow,
        to: Option<&Object>,
    ) -> Result<(), orrery_network_policy::Refusal> {
        let none = Collection::default();
        let policies = self.view().collection(Resource::NETWORKPOLICIES).unwrap_or(&none);
        if policies.is_empty() {
            return Ok(());
        }
        if !self.traffic.policies.are_of(policies) {
            self.traffic.policies = Policies::parse(policies).into();
        }
        let namespaces = self.view().collection(Resource::NAMESPACES).unwrap_or(&none);
        let from = End { ip: flow.from, pod: source.pod.as_ref() };
        let node = to.and_then(|pod| pod.field("spec.nodeName"));
        let is_node = self.topology.ipv4(source.host) == Some(flow.from);
        let is_from_local_node = is_node && node.as_ref() == Some(self.topology.name(source.host));
        let ends = (from, End { ip: flow.to, pod: to });
        self.traffic.policies.evaluate(namespaces, flow, ends, is_from_local_node)
    }
}
