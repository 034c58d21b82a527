//! Pod networking: routes each call from a program and records it hop by hop.
//!
//! The name is resolved, the node's kube-proxy rules pick an endpoint, NetworkPolicies allow or
//! deny the packet, the network carries it, and the listener responds. A failed call ends with a
//! one-sentence diagnosis.
//!
//! Invariant: this module makes no decisions: CoreDNS resolves names, the rules pick endpoints, and
//! the policies give verdicts. A pod that makes no calls costs nothing.

mod hop;
mod trouble;
mod way;
mod why;

use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::sync::Arc;

pub use hop::Hop;
pub use trouble::Trouble;

use self::way::{Origin, Way};
use super::event::{Event, Payload, Process};
use super::place::{Component, port};
use super::record::Record;
use super::{Cluster, Sink, Timer};
use orrery_addons as addons;
use orrery_api::rpc::{self, Answer, FromNode, NodeRequest, Request, ToClient, ToNode, ToServer};
use orrery_api::types::Pod;
use orrery_api::{Connect, HttpRequest, HttpResponse, Key, ProxyOptions, Str};
use orrery_dns::tools;
use orrery_kubelet::{self as kubelet, Call};
use orrery_network::{Packet, Transport};
use orrery_programs::net::{Fetch, Heard, Want, in_hosts};
use orrery_sim::{Address, Causes, Duration, HostId, RecordId};
use orrery_terminal as terminal;

/// The duration of a DNS query.
const LOOKUP: Duration = Duration::from_micros(600);
/// The default TCP connect timeout: a SYN and its six retransmissions.
const PATIENCE: Duration = Duration::from_secs(127);

/// Returns whether an address is a pod or Service IP, reachable only from the cluster's machines.
fn is_inside(ip: Ipv4Addr) -> bool {
    ip.octets()[0] == 10
}

/// Requests that await a response, keyed by the caller's host and request ID.
pub type Waiting = BTreeMap<(HostId, u32), Asked>;

/// A request that was sent and awaits a response.
#[derive(Clone, Debug)]
pub struct Asked {
    /// The address that the caller dialed.
    ip: Ipv4Addr,
    /// The host that the request was routed to.
    to: HostId,
    pod: Str,
    port: u16,
}

/// The hops of a call in progress; each is caused by the previous one.
struct Trail {
    host: HostId,
    last: RecordId,
    took: Duration,
}

impl Trail {
    fn tell(&mut self, hop: Hop, cluster: &mut Cluster, sink: &mut impl Sink) {
        let record = Record::Hop(self.host, Arc::new(hop));
        self.last = cluster.record(Causes::one(self.last), record, sink);
    }

    /// Times out a call that gets no response, after the program's own timeout or the default.
    fn wait(&mut self, want: &Want, ip: Ipv4Addr) -> Heard {
        let patience = want.patience().unwrap_or(PATIENCE);
        self.took += patience;
        Heard::Silent(ip, patience)
    }
}

impl Cluster {
    /// Routes the pending calls of the programs on a node.
    pub(super) fn carry_calls(&mut self, host: HostId, record: RecordId, sink: &mut impl Sink) {
        let Some(kubelet) = self.kubelets[usize::from(host.0)].get_mut() else { return };
        for call in kubelet.take_calls() {
            let mut trail = Trail { host, last: record, took: Duration::ZERO };
            let heard = self.begin(&call, &mut trail, sink);
            if let Some(heard) = heard {
                self.tell(host, call.number, heard, &trail);
            }
        }
    }

    /// Routes the pending calls of programs on the user's machine, or on a machine where the user
    /// is logged in.
    pub(super) fn carry_own_calls(&mut self, record: RecordId, sink: &mut impl Sink) {
        if !self.terminal.has_calls() {
            return;
        }
        let host = self.places.person();
        for (number, from, want) in Arc::make_mut(&mut self.terminal).take_calls() {
            let mut trail = Trail { host, last: record, took: Duration::ZERO };
            let ip = want.host().and_then(|host| self.own_name(host));
            let heard = match (ip, from) {
                (Some(ip), Some(node)) => {
                    let origin = Origin::node(self, node);
                    self.go((number, &want), ip, &origin, &mut trail, sink)
                }
                (Some(ip), None) if is_inside(ip) => {
                    trail.tell(Hop::Failed(Trouble::Inside(ip)), self, sink);
                    Some(trail.wait(&want, ip))
                }
                (Some(ip), None) => {
                    let origin = Origin::person(self, ip);
                    self.go((number, &want), ip, &origin, &mut trail, sink)
                }
                // Cluster DNS names resolve only inside the cluster, and other names not at all.
                (None, _) => Some(Heard::Unknown),
            };
            if let Some(heard) = heard {
                self.tell(host, number, heard, &trail);
            }
        }
    }

    /// Resolves a name on the user's machine.
    fn own_name(&self, name: &str) -> Option<Ipv4Addr> {
        if name == "localhost" {
            return Some(Ipv4Addr::LOCALHOST);
        }
        let hosts = self.terminal.file("/etc/hosts").map_or("", Str::as_str);
        name.parse().ok().or_else(|| in_hosts(hosts, name))
    }

    /// Forwards a request that a program in a pod received.
    pub(super) fn hand_on(
        &mut self,
        host: HostId,
        (number, pod): (u32, &Key),
        (ip, port): (Ipv4Addr, u16),
        request: HttpRequest,
        record: RecordId,
        sink: &mut impl Sink,
    ) {
        let mut trail = Trail { host, last: record, took: Duration::ZERO };
        let own = self.kubelet(host).and_then(|kubelet| kubelet.pod(pod)?.get::<Pod>());
        let own = own.and_then(|pod| pod.status.pod_ip.parse().ok());
        let Some(origin) = own.and_then(|own| Origin::of(self, host, pod, own)) else {
            // The pod was deleted in the meantime, along with its network.
            return self.tell(host, number, Heard::Refused(ip), &trail);
        };
        let want = Want::Page(Fetch::to(ip, port, request).into());
        if let Some(heard) = self.go((number, &want), ip, &origin, &mut trail, sink) {
            self.tell(host, number, heard, &trail);
        }
    }

    /// Starts a call from a program in a pod. Returns `None` if the response will arrive later.
    fn begin(&mut self, call: &Call, trail: &mut Trail, sink: &mut impl Sink) -> Option<Heard> {
        let Some(origin) = Origin::of(self, trail.host, &call.pod, call.call.from) else {
            return Some(Heard::Unknown);
        };
        let want = &call.call.want;
        let name = match want {
            Want::Names(words) => {
                return Some(self.look_up(words, &call.image, &origin, trail, sink));
            }
            Want::Page(fetch) => fetch.whom(),
            Want::Reach(reach) => &reach.host,
        };
        let known = call.call.ip;
        let Some(ip) = known.or_else(|| self.find(&origin, name, trail, sink)) else {
            return Some(Heard::Unknown);
        };
        self.go((call.number, want), ip, &origin, trail, sink)
    }

    /// Routes a call to an address. Returns `None` if the response will arrive later.
    fn go(
        &mut self,
        (number, want): (u32, &Want),
        ip: Ipv4Addr,
        origin: &Origin,
        trail: &mut Trail,
        sink: &mut impl Sink,
    ) -> Option<Heard> {
        let way = match want.port() {
            Some(port) => self.way(origin, ip, port, trail, sink),
            None => self.echo(origin, ip, trail, sink),
        };
        match (way, want) {
            (Way::Refused, _) => Some(Heard::Refused(ip)),
            (Way::Silent, _) => Some(trail.wait(want, ip)),
            (Way::Answered(answer), _) => Some(Heard::Answer(ip, answer.into())),
            (Way::Pod(host, key, port), Want::Reach(_)) => {
                Some(self.knock((host, &key, port), ip, trail, sink))
            }
            // Add-ons serve self-signed certificates.
            (Way::Pod(to, pod, port), Want::Page(fetch))
                if fetch.speaks_tls == (true, false) && self.is_addon(to, &pod, port) =>
            {
                Some(Heard::Untrusted)
            }
            (Way::Pod(to, pod, port), Want::Page(fetch)) => {
                self.send((number, fetch), (to, pod, port), (origin, ip), trail, sink);
                None
            }
            (Way::Server(_), Want::Reach(_)) => Some(Heard::Reached(ip)),
            (Way::Server(_), Want::Page(fetch)) if fetch.speaks_tls == (true, false) => {
                Some(Heard::Untrusted)
            }
            (Way::Server(_), Want::Page(fetch)) if !fetch.speaks_tls.0 => {
                let text = "Client sent an HTTP request to an HTTPS server.\n";
                Some(Heard::Answer(ip, HttpResponse::new(400, "text/plain", text).into()))
            }
            (Way::Server(at), Want::Page(fetch)) => {
                self.ask_server((number, fetch), at, ip, trail, sink);
                None
            }
            (Way::Pod(..) | Way::Server(_), Want::Names(_)) => None,
        }
    }

    /// Sends a request to a pod.
    fn send(
        &mut self,
        (number, fetch): (u32, &Fetch),
        (to, pod, port): (HostId, Key, u16),
        (origin, ip): (&Origin, Ipv4Addr),
        trail: &Trail,
        sink: &mut impl Sink,
    ) {
        let options = ProxyOptions {
            port: port.to_string().into(),
            from: origin.ip.to_string().into(),
            request: Arc::new(fetch.request.clone()),
        };
        let name = Str::from(pod.name());
        let how = Arc::new(Connect::Proxy(options));
        let request = NodeRequest { pod, container: Str::default(), how };
        let payload = Payload::ToNode(ToNode::Ask(number, Arc::new(request)));
        self.waiting.insert((trail.host, number), Asked { ip, to, pod: name, port });
        let from = self.end_on(trail.host);
        let to = Address::new(to, port::KUBELET_API);
        let (via, sent, cause) = (Transport::Stream, self.now + trail.took, trail.last);
        let packet = Packet { from, to, via, through: None, sent, cause, payload };
        self.transmit(sent, packet, sink);
    }

    /// Opens and returns the address where a host's programs receive responses.
    fn end_on(&mut self, host: HostId) -> Address {
        let end = Address::new(host, port::KUBELET_API);
        if !self.network.is_open(end) {
            self.network.open(end);
        }
        end
    }

    /// Sends a request to an apiserver, authenticated by the token in its headers or else
    /// anonymous.
    fn ask_server(
        &mut self,
        (number, fetch): (u32, &Fetch),
        at: u8,
        ip: Ipv4Addr,
        trail: &Trail,
        sink: &mut impl Sink,
    ) {
        let call = rpc::Call::Http(Arc::new(fetch.request.clone()));
        let request = Request::new(Str::new_static("system:anonymous"), Str::default(), call);
        let to = self.places.address(Component::Apiserver(at));
        let asked = Asked { ip, to: to.host, pod: "kube-apiserver".into(), port: fetch.port };
        self.waiting.insert((trail.host, number), asked);
        let payload = Payload::ToServer(ToServer::Request(number, Arc::new(request)));
        let from = self.end_on(trail.host);
        let (via, sent, cause) = (Transport::Stream, self.now + trail.took, trail.last);
        let packet = Packet { from, to, via, through: None, sent, cause, payload };
        self.transmit(sent, packet, sink);
    }

    /// Handles an apiserver's response to a pod's request.
    pub(super) fn on_api_answer(
        &mut self,
        host: HostId,
        message: &ToClient,
        record: RecordId,
        sink: &mut impl Sink,
    ) {
        let ToClient::Response(number, response) = message else { return };
        let Some(asked) = self.waiting.remove(&(host, *number)) else { return };
        let mut trail = Trail { host, last: record, took: Duration::ZERO };
        let heard = match &response.result {
            Ok(Answer::Http(answer)) => {
                trail.tell(Hop::Answered(asked.pod.clone(), answer.code), self, sink);
                Heard::Answer(asked.ip, answer.clone())
            }
            // Anything else is not a valid HTTP response.
            _ => Heard::Refused(asked.ip),
        };
        self.tell(host, *number, heard, &trail);
    }

    fn look_up(
        &mut self,
        words: &[Str],
        image: &str,
        origin: &Origin,
        trail: &mut Trail,
        sink: &mut impl Sink,
    ) -> Heard {
        let words: Vec<&str> = words.iter().map(Str::as_str).collect();
        let Some((program, args)) = words.split_first() else { return Heard::Unknown };
        let call = tools::Call { args, resolver: &origin.resolver };
        let ask = &mut |question: &_| self.ask(origin, question, trail, sink);
        let (text, code) = match program.rsplit('/').next().unwrap_or_default() {
            "nslookup" if image.contains("busybox:1.28") => {
                tools::nslookup_of_old_busybox(call, ask)
            }
            "nslookup" if image.contains("busybox") || image.contains("alpine") => {
                let (text, code) = tools::nslookup_of_busybox(call, ask);
                (self.refused_names(origin).filter(|_| code != 0).unwrap_or_default() + &text, code)
            }
            "nslookup" => tools::nslookup_of_bind(call, ask),
            "host" => tools::host(call, ask),
            "dig" => tools::dig(call, ask),
            _ => tools::getent(call, ask),
        };
        Heard::Text(text, code)
    }

    /// Handles a node's response to a pod's request.
    pub(super) fn on_answer(
        &mut self,
        host: HostId,
        message: FromNode,
        record: RecordId,
        sink: &mut impl Sink,
    ) {
        let (FromNode::Answer(number, _) | FromNode::Refused(number)) = &message else { return };
        let number = *number;
        let Some(asked) = self.waiting.remove(&(host, number)) else { return };
        let mut trail = Trail { host, last: record, took: Duration::ZERO };
        let heard = match message {
            FromNode::Answer(_, answer) if answer.code != 404 || answer.body != NO_POD => {
                trail.tell(Hop::Answered(asked.pod.clone(), answer.code), self, sink);
                Heard::Answer(asked.ip, answer)
            }
            _ => {
                let why = Trouble::Closed(asked.port, asked.pod);
                trail.tell(Hop::Failed(why), self, sink);
                Heard::Refused(asked.ip)
            }
        };
        self.tell(host, number, heard, &trail);
    }

    /// Fails the pending requests on a broken connection between two nodes.
    pub(super) fn on_calls_broken(
        &mut self,
        host: HostId,
        peer: HostId,
        record: RecordId,
        sink: &mut impl Sink,
    ) {
        let broken = self.waiting.extract_if(.., |(from, _), it| *from == host && it.to == peer);
        for ((_, number), asked) in broken.collect::<Vec<_>>() {
            let mut trail = Trail { host, last: record, took: Duration::ZERO };
            let node = self.places.name(peer).clone();
            trail.tell(Hop::Failed(Trouble::Silent(node)), self, sink);
            self.tell(host, number, Heard::Silent(asked.ip, PATIENCE), &trail);
        }
    }

    /// Delivers a call's result to the calling program.
    fn tell(&mut self, host: HostId, number: u32, heard: Heard, trail: &Trail) {
        let at = self.now + trail.took.max(Duration::from_micros(1));
        if host == self.places.person() {
            Arc::make_mut(&mut self.terminal).hear(number, at, heard);
            let component = Component::Terminal;
            let process = Process { component, incarnation: self.incarnation(component) };
            let timer = Timer::Terminal(terminal::MACHINE);
            self.queue.push(at, Event::Timer(process, timer, trail.last));
            return;
        }
        let slot = usize::from(host.0);
        let (component, timer) = if number >= addons::FIRST {
            let Some(addons) = self.addons[slot].get_mut() else { return };
            addons.hear(number, heard);
            (Component::Addons(host), Timer::Addons(addons::Timer::Heard(number)))
        } else {
            let Some(kubelet) = self.kubelets[slot].get_mut() else { return };
            kubelet.hear(number, heard);
            (Component::Kubelet(host), Timer::Kubelet(kubelet::Timer::Heard(number)))
        };
        let process = Process { component, incarnation: self.incarnation(component) };
        self.queue.push(at, Event::Timer(process, timer, trail.last));
    }
}

/// The kubelet's response body for a pod that no longer exists.
const NO_POD: &str = "pod does not exist";
