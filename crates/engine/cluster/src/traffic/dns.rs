//! Name resolution: routes each DNS query to a CoreDNS pod or to a resolver outside the cluster,
//! and routes the queries that CoreDNS forwards.
//!
//! Departures: outside the cluster, only the nodes' resolver and well-known public ones respond. A
//! query that times out takes no simulated time.

use std::net::{Ipv4Addr, SocketAddrV4};

use super::hop::Hop;
use super::routing::PacketSource;
use super::{CallError, CallTrace, DataPlane, DnsQuery, LOOKUP_DURATION};
use orrery_api::{Object, Resource, Str};
use orrery_dns::{self as dns, DnsResponse, ForwardError, LookupResult, Question, Resolver, tools};
use orrery_network::{Flow, Protocol};
use orrery_proxy::Fate;
use orrery_sim::HostId;
use orrery_userland::net::{NetResult, lookup_hosts_file};

/// Returns whether an image has the nslookup of BusyBox before 1.29, which uses the search list.
fn is_old_busybox(image: &str) -> bool {
    let Some((registry, tag)) = image.split_once("busybox") else { return false };
    match tag.strip_prefix(":1.").and_then(|it| it.split(['.', '-']).next()?.parse::<u8>().ok()) {
        Some(minor) => minor < 29,
        // Google's copy was never updated.
        None => ["containers/", "k8s.io/", "k8s.gcr.io/"].iter().any(|it| registry.ends_with(it)),
    }
}

/// Maximum number of servers in the cluster that one query reaches, which ends a forwarding loop.
const SERVERS_MAX: u32 = 8;

/// A query on its way to a server.
struct Query<'a> {
    question: &'a Question,
    to: SocketAddrV4,
    is_tcp: bool,
    servers_left: &'a mut u32,
}

impl DataPlane<'_> {
    /// Resolves a name with the pod's resolver.
    pub(super) fn resolve_name(
        &mut self,
        source: &PacketSource,
        name: &str,
        trace: &mut CallTrace,
    ) -> Option<Ipv4Addr> {
        let query = &mut |question: &Question| self.query_dns(source, 53, false, question, trace);
        match source.resolver.find(name, query) {
            LookupResult::Addresses(full, ips) => {
                let ip = *ips.first()?;
                if full != ip.to_string() {
                    self.record_hop(trace, Hop::Found(full, ip));
                }
                Some(ip)
            }
            // A query that got no answer says nothing about the name.
            LookupResult::Nothing if trace.error.is_some() => None,
            LookupResult::Nothing => {
                let error = self.view().diagnose_unknown_name(name, source.namespace());
                self.record_hop(trace, Hop::Failed(error));
                None
            }
            // The query's failure is already recorded.
            LookupResult::NoAnswer => None,
        }
    }

    /// Resolves a name on a machine of the cluster or, for `None`, on the user's.
    pub(super) fn resolve_on_machine(
        &self,
        machine: Option<HostId>,
        name: &str,
    ) -> Option<Ipv4Addr> {
        // Linux takes the unspecified address for the machine's own.
        if matches!(name, "localhost" | "0.0.0.0") {
            return Some(Ipv4Addr::LOCALHOST);
        }
        let hosts = self.terminal.file("/etc/hosts").map_or("", Str::as_str);
        let own = machine.and_then(|host| self.terminal.host(host)?.files.get("/etc/hosts"));
        name.parse()
            .ok()
            .or_else(|| lookup_hosts_file(own?, name))
            .or_else(|| lookup_hosts_file(hosts, name))
            .or_else(|| machine.and(self.topology.ipv4(self.topology.host(name)?)))
            .or_else(|| dns::wildcard_address(name))
    }

    /// Runs one of BIND's tools on a machine, with the resolver of its `/etc/resolv.conf`.
    pub(super) fn run_dns_tool_on(
        &mut self,
        node: HostId,
        argv: &[Str],
        trace: &mut CallTrace,
    ) -> NetResult {
        let text = self.terminal.host(node).and_then(|it| it.files.get("/etc/resolv.conf"));
        let resolver = Resolver::parse(text.map_or("", Str::as_str)).into();
        let source = PacketSource { resolver, ..self.view().node_source(node) };
        self.run_dns_tool(argv, "", &source, trace)
    }

    pub(super) fn run_dns_tool(
        &mut self,
        argv: &[Str],
        image: &str,
        source: &PacketSource,
        trace: &mut CallTrace,
    ) -> NetResult {
        let argv: Vec<&str> = argv.iter().map(Str::as_str).collect();
        let Some((program, args)) = argv.split_first() else { return NetResult::UnknownHost };
        let program = program.rsplit('/').next().unwrap_or_default();
        let is_busybox = image.contains("busybox") || image.contains("alpine");
        // The old BusyBox reads no options.
        let reads_options = program != "nslookup" || !is_old_busybox(image);
        if reads_options && let Some(text) = tools::declined(program, args, is_busybox) {
            return NetResult::Text(text, 1);
        }
        let mut resolver = Resolver::clone(&source.resolver);
        let options = tools::Options::parse(program, args).unwrap_or_default();
        if let Some(name) = options.server {
            let Some(ip) = self.resolve_name(source, name, trace) else {
                let text = format!("{program}: couldn't get address for '{name}': not found\n");
                return NetResult::Text(text.into(), 1);
            };
            resolver.servers = vec![ip];
        }
        let source =
            &PacketSource { resolver: resolver.into(), pod: source.pod.clone(), ..*source };
        let call = tools::Call { args, resolver: &source.resolver };
        let query = &mut |question: &_| {
            self.query_dns(source, options.port, options.is_tcp, question, trace)
        };
        let (text, code) = match program {
            "nslookup" if is_old_busybox(image) => tools::nslookup_of_old_busybox(call, query),
            "nslookup" if is_busybox => {
                let (text, code) = tools::nslookup_of_busybox(call, query);
                (
                    self.dns_refused_message(source).filter(|_| code != 0).unwrap_or_default()
                        + &text,
                    code,
                )
            }
            "nslookup" => tools::nslookup_of_bind(call, query),
            "host" => tools::host(call, query),
            "dig" => tools::dig(call, query),
            _ => tools::getent(call, query),
        };
        NetResult::Text(text.into(), code)
    }

    /// Sends a DNS query to a port of the pod's nameservers, over TCP if `is_tcp`, until one
    /// responds.
    fn query_dns(
        &mut self,
        source: &PacketSource,
        port: u16,
        is_tcp: bool,
        question: &Question,
        trace: &mut CallTrace,
    ) -> Option<DnsResponse> {
        trace.elapsed += LOOKUP_DURATION;
        let before = self.sim.next_record();
        let response = source.resolver.servers.iter().find_map(|server| {
            let to = SocketAddrV4::new(*server, port);
            let mut left = SERVERS_MAX;
            let query = Query { question, to, is_tcp, servers_left: &mut left };
            let result = self.send_query(source, query, trace);
            result.map_err(|error| self.record_failure(error, trace)).ok()
        });
        if let Some(pod) = &source.pod
            && trace.is_recorded
            && question.kind == dns::Kind::A
        {
            self.traffic.queries.add(DnsQuery {
                before,
                client: pod.key(),
                name: question.name.clone(),
                code: response.as_ref().map(|it| it.code),
                address: response.iter().flat_map(DnsResponse::addresses).map(|it| it.1).next(),
            });
        }
        response
    }

    fn record_failure(&mut self, error: Failure, trace: &mut CallTrace) {
        if let Some(error) = error.1 {
            self.record_hop(trace, Hop::Failed(error));
        }
    }

    fn send_query(
        &mut self,
        source: &PacketSource,
        query: Query,
        trace: &mut CallTrace,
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
                None if !self.topology.is_internal(flow.to) => (flow.to, flow.port),
                None => {
                    let node = self.topology.name(source.host).clone();
                    return Err(dropped(CallError::Lagging(node, "kube-dns".into())));
                }
            };
        let found = self.view().pod_at(ip);
        if !self.has_route(source, found.as_ref(), trace) {
            return Err((ForwardError::TimedOut, None));
        }
        let flow = Flow { to: ip, port, ..flow };
        let pod = found.as_ref().map(|(_, pod)| pod);
        self.check_network_policies(source, flow, pod)
            .map_err(|refusal| dropped(CallError::NoDnsFor(refusal.into())))?;
        let on_machine = || {
            let (host, key, _) = self.view().pod_on_machine(flow, false)?;
            Some((host, self.hosts.kubelet(host)?.pod(&key)?.clone()))
        };
        match found.or_else(on_machine) {
            Some(server) if *query.servers_left > 0 => {
                *query.servers_left -= 1;
                self.serve_query(server, flow, query, trace)
            }
            None if dns::is_outside_resolver(ip) => Ok(dns::outside(query.question)),
            None if self.topology.is_internal(ip) => {
                let node = self.view().dead_node_at(ip);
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
    ) -> Result<DnsResponse, Failure> {
        let now = self.sim.now;
        let port = flow.port;
        let server =
            self.hosts.last_kubelet_mut(host).and_then(|it| it.name_server(pod.uid(), now));
        let server = server.filter(|server| server.zones().any(|(_, own)| *own == port));
        let closed = || (ForwardError::Refused, Some(CallError::Closed(port, pod.name().into())));
        let server = server.ok_or_else(closed)?;
        let [services, slices, namespaces, pods] =
            &[Resource::SERVICES, Resource::ENDPOINTSLICES, Resource::NAMESPACES, Resource::PODS]
                .map(|resource| self.view().collection(resource).cloned().unwrap_or_default());
        let serial = (now.as_micros() / 1_000_000) as u32;
        let view = dns::View { services, slices, namespaces, own: flow.to, serial };
        let forward = &mut |to, is_tcp, question: &Question| {
            let source = self.view().pod_source(host, &pod.key(), flow.to);
            let query = Query { question, to, is_tcp, servers_left };
            let result = self.send_query(&source.ok_or(ForwardError::TimedOut)?, query, trace);
            result.map_err(|(error, _)| error)
        };
        let client = flow.from;
        let log = String::new();
        let mut exchange = dns::Exchange { view, pods, client, port, is_tcp, forward, log };
        let response = server.serve(question, &mut exchange);
        let log = exchange.log;
        if !log.is_empty()
            && let Some(kubelet) = self.hosts[host].kubelet.get_mut()
        {
            kubelet.log_in_name_server(pod.uid(), now, &log);
        }
        Ok(response)
    }

    /// Returns busybox's error message if its DNS packets are rejected.
    fn dns_refused_message(&mut self, source: &PacketSource) -> Option<String> {
        let server = *source.resolver.servers.first()?;
        let passage =
            self.apply_rules(source.host, source.flow(server, Protocol::Udp, 53), false)?;
        let text = || format!("nslookup: write to '{server}': Connection refused\n");
        (passage.fate == Fate::Refused).then(text)
    }
}

/// How a query failed for its sender, and the diagnosis if there is one to record.
type Failure = (ForwardError, Option<CallError>);
