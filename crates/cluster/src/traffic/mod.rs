//! Pod networking: routes each call from a program and records it hop by hop.
//!
//! The name is resolved, the node's kube-proxy rules pick an endpoint, NetworkPolicies allow or
//! deny the packet, the network carries it, and the listener responds. A failed call ends with a
//! one-sentence diagnosis.
//!
//! Invariant: this module makes no decisions: CoreDNS resolves names, the rules pick endpoints, and
//! the policies give verdicts. A pod that makes no calls costs nothing.

mod connections;
mod delivery;
mod diagnosis;
mod dns;
mod error;
mod hop;
mod kubectl;
mod repeats;
mod request;
mod routing;
mod state;
pub mod steady;
mod tls;

use std::net::Ipv4Addr;
use std::sync::Arc;

pub use error::CallError;
pub use hop::Hop;
pub(crate) use request::RequestId;
pub(crate) use state::Traffic;

use self::request::Request;
use self::routing::{Destination, PacketSource, Translation};
use super::event::{Event, Payload, Process};
use super::record::Record;
use super::topology::{Component, port};
use super::{AnySink, Cluster, Timer};
use orrery_addons as addons;
use orrery_api::rpc::{ResponseBody, ToClient, ToServer};
use orrery_api::types::Pod;
use orrery_api::{HttpRequest, Key, Str};
use orrery_dns::{Resolver, tools};
use orrery_kubelet::{self as kubelet, Call};
use orrery_network::{Packet, Transport};
use orrery_sim::{Address, Causes, Duration, HostId, RecordId};
use orrery_terminal as terminal;
use orrery_userland::net::{Fetch, NetRequest, NetResult, lookup_hosts_file};

/// The duration of a DNS query.
const LOOKUP_DURATION: Duration = Duration::from_micros(600);
/// The default TCP connect timeout: a SYN and its six retransmissions.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(127);

/// Returns whether an address is a pod or Service IP, reachable only from the cluster's machines.
fn is_cluster_internal(ip: Ipv4Addr) -> bool {
    ip.octets()[0] == 10
}

/// The hops of a call in progress; each is caused by the previous one.
#[derive(Clone, Debug)]
struct CallTrace {
    host: HostId,
    last: RecordId,
    /// The time that the hops so far take beyond the present.
    elapsed: Duration,
    /// False if the hops leave no records.
    is_recorded: bool,
    /// The latest failure.
    error: Option<CallError>,
    /// The destination that the rules gave the connection, which its later packets keep.
    translation: Option<Translation>,
}

impl CallTrace {
    fn new(host: HostId, last: RecordId, elapsed: Duration) -> Self {
        Self { host, last, elapsed, is_recorded: true, error: None, translation: None }
    }

    fn record_hop(&mut self, hop: Hop, cluster: &mut Cluster, sink: &mut AnySink) {
        if let Hop::Failed(error) = &hop {
            self.error = Some(error.clone());
        }
        if self.is_recorded {
            let record = Record::Hop(self.host, Arc::new(hop));
            self.last = cluster.sim.record(Causes::one(self.last), record, sink);
        }
    }

    /// Times out a call that gets no response, after the program's own timeout or the default.
    fn time_out(&mut self, intent: &NetRequest, ip: Ipv4Addr) -> NetResult {
        let timeout = intent.timeout().unwrap_or(CONNECT_TIMEOUT);
        self.elapsed += timeout;
        NetResult::TimedOut(ip, timeout)
    }
}

impl Cluster {
    /// Routes the pending calls of the programs on a node.
    pub(super) fn route_pod_calls(&mut self, host: HostId, record: RecordId, sink: &mut AnySink) {
        let Some(kubelet) = self.hosts[host].kubelet.get_mut() else { return };
        for call in kubelet.take_calls() {
            let mut trace = CallTrace::new(host, record, call.call.want.pause());
            let result = self.start_call(&call, &mut trace, sink);
            if let Some(result) = result {
                self.complete_call(host, call.number, result, &trace);
            }
        }
    }

    /// Routes the pending calls of programs on the user's machine, or on a machine where the user
    /// is logged in.
    pub(super) fn route_terminal_calls(&mut self, record: RecordId, sink: &mut AnySink) {
        if !self.terminal.has_calls() {
            return;
        }
        let host = self.topology.user_host();
        for (number, from, intent) in Arc::make_mut(&mut self.terminal).take_calls() {
            let mut trace = CallTrace::new(host, record, intent.pause());
            let ip = intent.host().and_then(|name| self.resolve_on_machine(from, name));
            let result = match (ip, from) {
                (Some(ip), Some(node)) => {
                    let source = PacketSource::node(self, node);
                    self.route_call((number, 0, &intent), ip, source, &mut trace, sink)
                }
                (Some(ip), None) if is_cluster_internal(ip) => {
                    trace.record_hop(Hop::Failed(CallError::Inside(ip)), self, sink);
                    Some(trace.time_out(&intent, ip))
                }
                (Some(ip), None) => {
                    let source = PacketSource::user_host(self, ip);
                    self.route_call((number, 0, &intent), ip, source, &mut trace, sink)
                }
                // Cluster DNS names resolve only inside the cluster, and other names not at all.
                (None, _) => Some(NetResult::UnknownHost),
            };
            if let Some(result) = result {
                self.complete_call(host, number, result, &trace);
            }
        }
    }

    /// Resolves a name on a machine of the cluster or, for `None`, on the user's.
    fn resolve_on_machine(&self, machine: Option<HostId>, name: &str) -> Option<Ipv4Addr> {
        if name == "localhost" {
            return Some(Ipv4Addr::LOCALHOST);
        }
        let hosts = self.terminal.file("/etc/hosts").map_or("", Str::as_str);
        let own = machine.and_then(|host| self.terminal.host(host)?.files.get("/etc/hosts"));
        name.parse()
            .ok()
            .or_else(|| lookup_hosts_file(own?, name))
            .or_else(|| lookup_hosts_file(hosts, name))
    }

    /// Forwards a request that a program in a pod received.
    pub(super) fn forward_request(
        &mut self,
        host: HostId,
        (number, pod): (u32, &Key),
        to: addons::Upstream,
        request: HttpRequest,
        record: RecordId,
        sink: &mut AnySink,
    ) {
        let mut trace = CallTrace::new(host, record, Duration::ZERO);
        let pod_ip = self.kubelet(host).and_then(|kubelet| kubelet.pod(pod)?.get::<Pod>());
        let pod_ip = pod_ip.and_then(|pod| pod.status.pod_ip.parse().ok());
        let Some(source) = pod_ip.and_then(|pod_ip| PacketSource::of(self, host, pod, pod_ip))
        else {
            // The pod was deleted in the meantime, along with its network.
            return self.complete_call(host, number, NetResult::UnknownHost, &trace);
        };
        let ip =
            to.host.parse().ok().or_else(|| self.resolve_name(&source, &to.host, &mut trace, sink));
        let Some(ip) = ip else {
            return self.complete_call(host, number, NetResult::UnknownHost, &trace);
        };
        let mut fetch = Fetch::proxied(ip, to.port, request);
        fetch.tls.0 = to.is_tls;
        (fetch.timeout, fetch.response_timeout) = (Some(to.timeouts.0), Some(to.timeouts.1));
        let intent = NetRequest::Http(fetch.into());
        if let Some(result) = self.route_call((number, 0, &intent), ip, source, &mut trace, sink) {
            self.complete_call(host, number, result, &trace);
        }
    }

    /// Starts a call from a program in a pod. Returns `None` if the response will arrive later.
    fn start_call(
        &mut self,
        call: &Call,
        trace: &mut CallTrace,
        sink: &mut AnySink,
    ) -> Option<NetResult> {
        let Some(source) = PacketSource::of(self, trace.host, &call.pod, call.call.from) else {
            return Some(NetResult::UnknownHost);
        };
        let intent = &call.call.want;
        let name = match intent {
            NetRequest::Dns(argv) => {
                return Some(self.run_dns_tool(argv, &call.image, &source, trace, sink));
            }
            NetRequest::Http(fetch) => fetch.connect_host(),
            NetRequest::Reach(reach) => &reach.host,
            NetRequest::Kubectl(command) => {
                return self.call_kubectl((call, command.as_deref()), trace, sink);
            }
            NetRequest::Pause(..) | NetRequest::Linger(_) => {
                return Some(NetResult::Reached(source.ip));
            }
        };
        let resolved = call.call.ip;
        let Some(ip) = resolved.or_else(|| self.resolve_name(&source, name, trace, sink)) else {
            return Some(NetResult::UnknownHost);
        };
        self.route_call((call.number, call.call.process, intent), ip, source, trace, sink)
    }

    /// Routes the call with a number, of a process, to an address. Returns `None` if the result
    /// will come later.
    fn route_call(
        &mut self,
        (number, process, intent): (u32, u32, &NetRequest),
        ip: Ipv4Addr,
        source: PacketSource,
        trace: &mut CallTrace,
        sink: &mut AnySink,
    ) -> Option<NetResult> {
        if intent.port().is_none() {
            return Some(match self.route_ping(&source, ip, trace, sink) {
                Destination::Dropped => trace.time_out(intent, ip),
                _ => {
                    trace.elapsed += LOOKUP_DURATION;
                    NetResult::Reached(ip)
                }
            });
        }
        let mut request =
            Request::new(intent.clone(), source.into(), ip, trace.clone(), self.sim.now);
        request.use_program_connection(process, &mut self.traffic.connections, self.sim.now);
        self.start_request((trace.host, number), request, sink);
        None
    }

    /// Opens and returns the address where a host's programs receive responses.
    fn response_address(&mut self, host: HostId) -> Address {
        let end = Address::new(host, port::KUBELET_API);
        if !self.sim.network.is_open(end) {
            self.sim.network.open(end);
        }
        end
    }

    /// Sends a request to an apiserver.
    fn send_to_apiserver(
        &mut self,
        (number, fetch): (u32, &Fetch),
        at: u8,
        ip: Ipv4Addr,
        trace: &CallTrace,
        sink: &mut AnySink,
    ) {
        let request = self.authenticated_request(fetch);
        let to = self.topology.address(Component::Apiserver(at));
        self.traffic.api_requests.insert((trace.host, number), (ip, to.host));
        let payload = Payload::ToServer(ToServer::Request(number, Arc::new(request)));
        let from = self.response_address(trace.host);
        let (via, sent, cause) = (Transport::Stream, self.sim.now + trace.elapsed, trace.last);
        let packet = Packet { from, to, via, through: None, sent, cause, payload };
        self.transmit(sent, packet, sink);
    }

    /// Handles an apiserver's response to a pod's request.
    pub(super) fn on_apiserver_response(
        &mut self,
        host: HostId,
        message: &ToClient,
        record: RecordId,
        sink: &mut AnySink,
    ) {
        let ToClient::Response(number, response) = message else { return };
        let Some((ip, server)) = self.traffic.api_requests.remove(&(host, *number)) else {
            return;
        };
        let mut trace = CallTrace::new(host, record, Duration::ZERO);
        let result = match &response.result {
            Ok(ResponseBody::Http(http)) => {
                trace.record_hop(Hop::Answered("kube-apiserver".into(), http.code), self, sink);
                if http.streams {
                    // The client reads only the first part of a streaming response.
                    let (from, to) =
                        (self.response_address(host), Address::new(server, port::APISERVER));
                    let (via, sent, cause) = (Transport::Stream, self.sim.now, trace.last);
                    let payload = Payload::ToServer(ToServer::Cancel(*number));
                    self.transmit(
                        sent,
                        Packet { from, to, via, through: None, sent, cause, payload },
                        sink,
                    );
                }
                NetResult::Response(ip, http.clone())
            }
            // Anything else is not a valid HTTP response.
            _ => NetResult::Refused(ip),
        };
        self.complete_call(host, *number, result, &trace);
    }

    fn run_dns_tool(
        &mut self,
        argv: &[Str],
        image: &str,
        source: &PacketSource,
        trace: &mut CallTrace,
        sink: &mut AnySink,
    ) -> NetResult {
        let argv: Vec<&str> = argv.iter().map(Str::as_str).collect();
        let Some((program, args)) = argv.split_first() else { return NetResult::UnknownHost };
        let program = program.rsplit('/').next().unwrap_or_default();
        let mut resolver = Resolver::clone(&source.resolver);
        let options = tools::Options::parse(program, args).unwrap_or_default();
        if let Some(name) = options.server {
            let Some(ip) = self.resolve_name(source, name, trace, sink) else {
                let text = format!("{program}: couldn't get address for '{name}': not found\n");
                return NetResult::Text(text, 1);
            };
            resolver.servers = vec![ip];
        }
        let source =
            &PacketSource { resolver: resolver.into(), pod: source.pod.clone(), ..*source };
        let call = tools::Call { args, resolver: &source.resolver };
        let via = (options.port, options.is_tcp);
        let query = &mut |question: &_| self.query_dns(source, via, question, trace, sink);
        let (text, code) = match program {
            "nslookup" if image.contains("busybox:1.28") => {
                tools::nslookup_of_old_busybox(call, query)
            }
            "nslookup" if image.contains("busybox") || image.contains("alpine") => {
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
        NetResult::Text(text, code)
    }

    /// Fails the pending requests on a broken connection between two nodes.
    pub(super) fn on_calls_broken(
        &mut self,
        host: HostId,
        peer: HostId,
        record: RecordId,
        sink: &mut AnySink,
    ) {
        self.lose_addon_requests(host, peer, sink);
        let pending = self.traffic.api_requests.iter();
        let broken = pending.filter(|((from, _), (_, to))| (*from, *to) == (host, peer));
        for (id, ip) in broken.map(|(id, (ip, _))| (*id, *ip)).collect::<Vec<_>>() {
            self.traffic.api_requests.remove(&id);
            let mut trace = CallTrace::new(host, record, Duration::ZERO);
            let node = self.topology.name(peer).clone();
            trace.record_hop(Hop::Failed(CallError::Silent(node)), self, sink);
            self.complete_call(host, id.1, NetResult::TimedOut(ip, CONNECT_TIMEOUT), &trace);
        }
    }

    /// Delivers a call's result to the calling program.
    fn complete_call(&mut self, host: HostId, number: u32, result: NetResult, trace: &CallTrace) {
        let at = self.sim.now + trace.elapsed.max(Duration::from_micros(1));
        if host == self.topology.user_host() {
            Arc::make_mut(&mut self.terminal).complete_call(number, at, result);
            let component = Component::Terminal;
            let process = Process { component, incarnation: self.incarnation(component) };
            let timer = Timer::Terminal(terminal::MACHINE);
            self.sim.queue.push(at, Event::Timer(process, timer, trace.last));
            return;
        }
        let (component, timer) = if number >= addons::FIRST_PROXY_REQUEST {
            let Some(addons) = self.hosts[host].addons.get_mut() else { return };
            addons.set_proxy_result(number, result);
            (Component::Addons(host), Timer::Addons(addons::Timer::ProxyResponse(number)))
        } else {
            let Some(kubelet) = self.hosts[host].kubelet.get_mut() else { return };
            kubelet.set_call_result(number, result);
            (Component::Kubelet(host), Timer::Kubelet(kubelet::Timer::Heard(number)))
        };
        let process = Process { component, incarnation: self.incarnation(component) };
        self.sim.queue.push(at, Event::Timer(process, timer, trace.last));
    }
}
