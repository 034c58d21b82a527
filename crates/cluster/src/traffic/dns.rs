//! DNS queries: routes each to a CoreDNS pod or to a resolver outside the cluster, and routes the
//! queries that CoreDNS forwards.

use std::net::SocketAddrV4;

use super::super::{AnySink, Cluster};
use super::hop::Hop;
use super::routing::PacketSource;
use super::{CallError, CallTrace, LOOKUP_DURATION, is_cluster_internal};
use orrery_api::{Object, Resource};
use orrery_dns::{self as dns, DnsResponse, ForwardError, Question};
use orrery_network::{Flow, Protocol};
use orrery_proxy::Fate;
use orrery_sim::HostId;

/// Maximum number of servers in the cluster that one query reaches, which ends a forwarding loop.
const SERVERS_MAX: u32 = 8;

/// A query on its way to a server.
struct Query<'a> {
    question: &'a Question,
    to: SocketAddrV4,
    is_tcp: bool,
    servers_left: &'a mut u32,
}

impl Cluster {
    /// Sends a DNS query to a port of the pod's nameservers, over TCP if `is_tcp`, until one
    /// responds.
    pub(super) fn query_dns(
        &mut self,
        source: &PacketSource,
        (port, is_tcp): (u16, bool),
        question: &Question,
        trace: &mut CallTrace,
        sink: &mut AnySink,
    ) -> Option<DnsResponse> {
        trace.elapsed += LOOKUP_DURATION;
        source.resolver.servers.iter().find_map(|server| {
            let (to, mut left) = (SocketAddrV4::new(*server, port), SERVERS_MAX);
            let query = Query { question, to, is_tcp, servers_left: &mut left };
            let result = self.send_query(source, query, trace, sink);
            result.map_err(|error| self.record_failure(error, trace, sink)).ok()
        })
    }

    fn record_failure(&mut self, error: Failure, trace: &mut CallTrace, sink: &mut AnySink) {
        if let Some(error) = error.1 {
            trace.record_hop(Hop::Failed(error), self, sink);
        }
    }

    fn send_query(
        &mut self,
        source: &PacketSource,
        query: Query,
        trace: &mut CallTrace,
        sink: &mut AnySink,
    ) -> Result<DnsResponse, Failure> {
        let dropped = |error| (ForwardError::TimedOut, Some(error));
        let protocol = if query.is_tcp { Protocol::Tcp } else { Protocol::Udp };
        let flow = source.flow(*query.to.ip(), protocol, query.to.port());
        let (ip, port) =
            match self.apply_rules(source.host, flow, false).map(|passage| passage.fate) {
                Some(Fate::Passed(ip, port)) if ip.is_loopback() => (source.ip, port),
                Some(Fate::Passed(ip, port)) => (ip, port),
                Some(Fate::Refused) => {
                    return Err((ForwardError::Refused, Some(CallError::NoDns)));
                }
                Some(Fate::Dropped) => return Err(dropped(CallError::NoDns)),
                None if !is_cluster_internal(flow.to) => (flow.to, flow.port),
                None => {
                    let node = self.topology.name(source.host).clone();
                    return Err(dropped(CallError::Lagging(node, "kube-dns".into())));
                }
            };
        let found = self.pod_at(ip);
        if !self.has_route(source, found.as_ref(), trace, sink) {
            return Err((ForwardError::TimedOut, None));
        }
        let (flow, pod) = (Flow { to: ip, port, ..flow }, found.as_ref().map(|(_, pod)| pod));
        self.check_network_policies(source, flow, pod)
            .map_err(|refusal| dropped(CallError::NoDnsFor(refusal.into())))?;
        let on_machine = || {
            let (host, key, _) = self.pod_on_machine(flow, false)?;
            Some((host, self.kubelet(host)?.pod(&key)?.clone()))
        };
        match found.or_else(on_machine) {
            Some(server) if *query.servers_left > 0 => {
                *query.servers_left -= 1;
                self.serve_query(server, flow, query, trace, sink)
            }
            None if dns::is_outside_resolver(ip) => Ok(dns::outside(query.question)),
            None if is_cluster_internal(ip) => {
                let node = self.dead_node_at(ip);
                Err(dropped(node.map_or(CallError::NoPodAt(ip), CallError::Silent)))
            }
            _ => Err((ForwardError::TimedOut, None)),
        }
    }

    /// Passes a query to the CoreDNS in a pod.
    fn serve_query(
        &mut self,
        (host, pod): (HostId, Object),
        flow: Flow,
        Query { question, is_tcp, servers_left, .. }: Query,
        trace: &mut CallTrace,
        sink: &mut AnySink,
    ) -> Result<DnsResponse, Failure> {
        let (now, port) = (self.sim.now, flow.port);
        let server = self.last_kubelet_mut(host).and_then(|it| it.name_server(pod.uid(), now));
        let server = server.filter(|server| server.zones().any(|(_, own)| *own == port));
        let closed = || (ForwardError::Refused, Some(CallError::Closed(port, pod.name().into())));
        let server = server.ok_or_else(closed)?;
        let [services, slices, namespaces, pods] =
            &[Resource::SERVICES, Resource::ENDPOINTSLICES, Resource::NAMESPACES, Resource::PODS]
                .map(|resource| self.collection(resource).cloned().unwrap_or_default());
        let serial = (now.as_micros() / 1_000_000) as u32;
        let view = dns::View { services, slices, namespaces, own: flow.to, serial };
        let forward = &mut |to, is_tcp, question: &Question| {
            let source = PacketSource::of(self, host, &pod.key(), flow.to);
            let query = Query { question, to, is_tcp, servers_left };
            let result =
                self.send_query(&source.ok_or(ForwardError::TimedOut)?, query, trace, sink);
            result.map_err(|(error, _)| error)
        };
        let (client, log) = (flow.from, String::new());
        let mut exchange = dns::Exchange { view, pods, client, port, is_tcp, forward, log };
        let (response, log) = (server.serve(question, &mut exchange), exchange.log);
        if !log.is_empty()
            && let Some(kubelet) = self.hosts[host].kubelet.get_mut()
        {
            kubelet.log_in_name_server(pod.uid(), now, &log);
        }
        Ok(response)
    }

    /// Returns busybox's error message if its DNS packets are rejected.
    pub(super) fn dns_refused_message(&mut self, source: &PacketSource) -> Option<String> {
        let server = *source.resolver.servers.first()?;
        let passage =
            self.apply_rules(source.host, source.flow(server, Protocol::Udp, 53), false)?;
        let text = || format!("nslookup: write to '{server}': Connection refused\n");
        (passage.fate == Fate::Refused).then(text)
    }
}

/// How a query failed for its sender, and the diagnosis if there is one to record.
type Failure = (ForwardError, Option<CallError>);
