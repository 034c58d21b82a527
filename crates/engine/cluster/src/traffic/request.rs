//! Requests in flight, from the first packet to the result, for every client.
//!
//! A request is connected (here), handed to a server (`delivery`), and waits for the response, the
//! end of the server's process or its own timeout.
//!
//! Invariant: every request has one event in the queue, so each ends at its timeout at the latest.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::connections::{Connection, ConnectionKey, Connections, DatagramFlow};
use super::routing::{Destination, PacketSource, Translation};
use super::server_calls::{CALL_CONNECT_TIMEOUT, Calling};
use super::spans::SpanId;
use super::steady::SteadyRequest;
use super::{CONNECT_TIMEOUT, CallError, CallTrace, DataPlane, Hop};
use crate::event::Event;
use orrery_api::HttpResponse;
use orrery_api::types::Service;
use orrery_images::{Completion, Reply};
use orrery_network::{Flow, Protocol};
use orrery_sim::{Duration, HostId, Map, Set, Time};
use orrery_userland::net::{NetRequest, NetResult};

/// The time after which a client without a timeout gives up on a response.
const RESPONSE_TIMEOUT_MAX: Duration = Duration::from_secs(3600);
/// The time until TCP first sends a segment again. It doubles with each attempt.
pub(super) const RETRANSMISSION: Duration = Duration::from_secs(1);
/// The time after which a node reports that an address on its bridge does not answer ARP.
const ARP_TIMEOUT: Duration = Duration::from_secs(3);
/// The numbers of users' requests and servers' calls start here, between those of kubelets and of
/// add-ons.
const FIRST_NUMBER: u32 = 1 << 30;

/// The client's host and its number for a request.
pub(crate) type RequestId = (HostId, u32);

/// The requests in flight.
#[derive(Clone, Default, Debug)]
pub(super) struct Requests {
    pub all: Map<RequestId, Box<Request>>,
    /// The requests that a server has forwarded, by the server's host.
    pub forwarded: Set<(HostId, RequestId)>,
    last_number: u32,
}

#[derive(Clone, Debug)]
pub(super) struct Request {
    pub intent: NetRequest,
    pub source: Arc<PacketSource>,
    /// The address that the client dialed.
    pub ip: Ipv4Addr,
    pub trace: CallTrace,
    pub sent: Time,
    pub phase: Phase,
    /// The time of its event.
    pub due: Time,
    pub connection: Option<Connection>,
    /// The name under which a program keeps the connection.
    key: Option<ConnectionKey>,
    pub steady: Option<SteadyRequest>,
    /// The timeout, if it is a call that a server makes for another request.
    pub call_timeout: Option<Duration>,
    pub span: Option<SpanId>,
    /// The calls that its server makes before it responds.
    pub calling: Option<Box<Calling>>,
    /// The reason that the response is missing if the client gives up now.
    pub delay: Option<CallError>,
}

#[derive(Clone, Debug)]
pub(super) enum Phase {
    /// The first packet has been sent this many times without an answer.
    Connecting(u32),
    /// The server does its own work, or waits for its calls.
    Calling,
    /// The server sends this response at this time.
    Serving(Time, Arc<HttpResponse>),
    /// The server has forwarded the request, and has this ID for its reply.
    Forwarded(u32),
    /// An add-on has the request.
    AtAddon,
    /// No response will come.
    Unanswered,
}

/// What follows a step of a request.
pub(super) enum Next {
    /// Another step at this time, or at the timeout if that is earlier.
    At(Time),
    /// A wait until the timeout, unless something else ends it.
    Wait,
    Done(NetResult),
    /// The request has gone to an apiserver, whose response ends the call.
    HandedOver,
}

impl Requests {
    /// Returns a number for a request that no program waits for.
    pub(super) fn next_number(&mut self) -> u32 {
        self.last_number = (self.last_number + 1) % FIRST_NUMBER;
        FIRST_NUMBER + self.last_number
    }
}

impl Phase {
    /// Returns the phase of a request whose server has this reply at a time.
    pub(super) fn of_reply(reply: Option<Reply>, time: Time) -> Self {
        match reply {
            None => Self::Unanswered,
            Some(Reply::Pending(reply)) => Self::Forwarded(reply),
            Some(Reply::Ready(response)) => Self::Serving(time, response.into()),
        }
    }
}

impl Request {
    /// Creates a request in a box, because it is large and moves at every step.
    pub(super) fn new(
        intent: NetRequest,
        source: Arc<PacketSource>,
        ip: Ipv4Addr,
        trace: CallTrace,
        now: Time,
    ) -> Box<Self> {
        Box::new(Self {
            intent,
            source,
            ip,
            trace,
            sent: now,
            phase: Phase::Connecting(0),
            due: now,
            connection: None,
            key: None,
            steady: None,
            call_timeout: None,
            span: None,
            calling: None,
            delay: None,
        })
    }

    /// Takes the connection that the program has open to the server, if it keeps one.
    pub(super) fn use_program_connection(
        &mut self,
        process: u32,
        open: &mut Connections,
        now: Time,
    ) {
        let NetRequest::Http(fetch) = &self.intent else { return };
        let from = self.source.ip;
        let to = self.ip;
        let port = fetch.port;
        self.key = fetch.connection.map(|id| ConnectionKey { id, process, from, to, port });
        self.connection = self.key.and_then(|key| open.take(&key, now));
    }

    /// Returns the time after which the client gives up in the current phase.
    fn timeout(&self) -> Duration {
        match (&self.phase, self.call_timeout) {
            (Phase::Connecting(_), Some(timeout)) => timeout.min(CALL_CONNECT_TIMEOUT),
            (Phase::Connecting(_), None) => self.intent.timeout().unwrap_or(CONNECT_TIMEOUT),
            _ => self.response_timeout(),
        }
    }

    fn response_timeout(&self) -> Duration {
        self.call_timeout.or(self.intent.response_timeout()).unwrap_or(RESPONSE_TIMEOUT_MAX)
    }

    /// Returns the time at which the client gives up on the response.
    pub(super) fn response_deadline(&self) -> Time {
        self.sent + self.response_timeout()
    }

    /// Returns whether it is a call that a server makes for another request.
    pub(super) fn is_call(&self) -> bool {
        self.call_timeout.is_some()
    }

    /// Notes that the first packet got no answer, and returns when it is sent again.
    pub(super) fn retransmit(&mut self, now: Time) -> Next {
        let attempts = if let Phase::Connecting(attempts) = self.phase { attempts } else { 0 };
        self.phase = Phase::Connecting(attempts + 1);
        self.connection = None;
        if self.intent.is_udp() {
            Next::Wait
        } else {
            Next::At(now + RETRANSMISSION * (1 << attempts.min(6)))
        }
    }
}

impl DataPlane<'_> {
    /// Sends a request, over its connection if it has one that is still open.
    pub(super) fn start_request(&mut self, id: RequestId, mut request: Box<Request>) {
        let next =
            match request.connection.take().filter(|it| self.seems_open(it, request.source.host)) {
                Some(connection) => {
                    let hop = Hop::Reached(connection.pod.name().into(), connection.port);
                    self.record_hop(&mut request.trace, hop);
                    self.deliver(id, &mut request, connection, false)
                }
                None => self.open_connection(id, &mut request),
            };
        self.proceed(id, request, next);
    }

    pub(super) fn take_request(&mut self, id: RequestId) -> Option<Box<Request>> {
        let request = self.traffic.requests.all.remove(&id)?;
        if let (Phase::Forwarded(_), Some(connection)) = (&request.phase, &request.connection) {
            self.traffic.requests.forwarded.remove(&(connection.host, id));
        }
        Some(request)
    }

    /// Runs the step of a request that is due.
    pub(crate) fn on_request_due(&mut self, id: RequestId) {
        let is_due = self.traffic.requests.all.get(&id).is_some_and(|it| it.due == self.sim.now);
        let Some(mut request) = is_due.then(|| self.take_request(id)).flatten() else { return };
        let timeout = request.timeout();
        let next = match request.phase {
            Phase::Connecting(_) if self.sim.now >= request.sent + timeout => {
                Next::Done(NetResult::TimedOut(request.ip, timeout))
            }
            _ if self.sim.now >= request.sent + timeout => {
                if let Some(error) = request.delay.take() {
                    self.record_hop(&mut request.trace, Hop::Failed(error));
                }
                Next::Done(NetResult::NoResponse(request.ip, timeout))
            }
            Phase::Connecting(_) => self.open_connection(id, &mut request),
            Phase::Calling => self.continue_calls(id, &mut request),
            Phase::Serving(..) | Phase::Forwarded(_) => self.receive_response(id, &mut request),
            Phase::AtAddon | Phase::Unanswered => Next::Wait,
        };
        self.proceed(id, request, next);
    }

    /// Schedules the next step of a request, or gives its client the result.
    pub(super) fn proceed(&mut self, id: RequestId, mut request: Box<Request>, next: Next) {
        let deadline = request.sent + request.timeout();
        let due = match next {
            Next::At(time) => time.min(deadline).max(self.sim.now),
            Next::Wait => deadline.max(self.sim.now),
            Next::HandedOver => {
                self.end_span(&request, &NetResult::Reached(request.ip));
                return;
            }
            Next::Done(result) => return self.finish_request(id, request, result),
        };
        if let (Phase::Forwarded(_), Some(connection)) = (&request.phase, &request.connection) {
            self.traffic.requests.forwarded.add((connection.host, id));
        }
        request.trace.elapsed = Duration::ZERO;
        let is_queued = due == request.due && due > self.sim.now;
        if !is_queued {
            self.sim.queue.push(due, Event::Request(id));
        }
        request.due = due;
        self.traffic.requests.all.insert(id, request);
    }

    fn finish_request(&mut self, id: RequestId, mut request: Box<Request>, result: NetResult) {
        self.release(&mut request, Completion::Abandon);
        if request.steady.is_some() {
            return self.on_steady_result(&request, &result);
        }
        let waiting = self.end_span(&request, &result);
        if request.is_call() {
            if let Some(waiting) = waiting {
                self.on_call_ended(waiting);
            }
            return;
        }
        let is_answered = matches!(result, NetResult::Response(..));
        if let Some((key, connection)) = request.key.zip(request.connection).filter(|_| is_answered)
        {
            self.traffic.connections.keep(key, connection, self.sim.now);
        }
        self.complete_call(id.0, id.1, result, &request.trace);
    }

    /// Sends the first packet of a new connection. Only the first attempt records its hops.
    fn open_connection(&mut self, id: RequestId, request: &mut Request) -> Next {
        let Request { intent, source, ip, trace, phase, .. } = request;
        let ip = *ip;
        let is_recorded = trace.is_recorded;
        let protocol = if intent.is_udp() { Protocol::Udp } else { Protocol::Tcp };
        let port = intent.port().unwrap_or(0);
        let is_first = matches!(phase, Phase::Connecting(0));
        trace.is_recorded &= is_first && trace.translation.is_none();
        let flow = match intent {
            NetRequest::Reach(it) if protocol == Protocol::Udp => it.source_port,
            _ => None,
        };
        let flow = flow.map(|from| [(source.ip, from), (ip, port)]);
        if let Some(flow) = flow {
            trace.translation = self.tracked_translation(flow);
        }
        let destination = self.route_packet(source, ip, protocol, port, trace);
        if let Some((flow, translation)) = flow.zip(trace.translation) {
            self.traffic.connections.track(flow, translation, self.sim.now);
        }
        trace.is_recorded = is_recorded;
        // A node's own processes get their errors over the loopback interface, without a limit.
        let is_limited = request.steady.is_some() || source.pod.is_some();
        match destination {
            Destination::Rejected
                if is_limited
                    && !self.traffic.connections.allows_icmp(
                        source.host,
                        source.ip,
                        self.sim.now,
                    ) =>
            {
                request.retransmit(self.sim.now)
            }
            Destination::Refused | Destination::Rejected => Next::Done(NetResult::Refused(ip)),
            Destination::Unresolved => match self.sim.now.since(request.sent) {
                waited if waited >= ARP_TIMEOUT => Next::Done(NetResult::NoRoute(ip, waited)),
                _ => request.retransmit(self.sim.now),
            },
            Destination::Dropped => {
                match (&request.trace.error, self.sim.now.since(request.sent)) {
                    (Some(CallError::NoPodAt(to)), waited)
                        if waited >= ARP_TIMEOUT && self.view().node_of_pod_ip(*to).is_some() =>
                    {
                        Next::Done(NetResult::NoRoute(ip, waited))
                    }
                    _ => request.retransmit(self.sim.now),
                }
            }
            // A load balancer that was deleted has not become a site on the internet.
            Destination::Immediate(_)
                if request.steady.is_some()
                    && request.trace.translation.is_some_and(|it| it.ip == ip) =>
            {
                request.trace.error = Some(CallError::NoMachineAt(ip));
                request.retransmit(self.sim.now)
            }
            Destination::Immediate(http) => Next::Done(NetResult::Response(ip, http.into())),
            Destination::Local(to) => {
                Next::Done(self.view().local_response(to, ip, &request.intent))
            }
            Destination::Apiserver(_) if request.is_call() => Next::Done(NetResult::Reached(ip)),
            Destination::Apiserver(at) => self.call_apiserver(id, request, at),
            Destination::Pod(host, pod, port) => {
                let connection = self.view().new_connection(request, host, pod, port);
                self.deliver(id, request, connection, true)
            }
        }
    }

    /// Returns where the earlier datagrams of a flow went, unless that is no longer an endpoint.
    /// Models pkg/proxy/conntrack, which then deletes the entry.
    fn tracked_translation(&mut self, flow: DatagramFlow) -> Option<Translation> {
        let known = self.traffic.connections.tracked(&flow, self.sim.now)?;
        let [(from, _), (to, port)] = flow;
        let rules = self.hosts.rules_mut(known.node)?;
        let service = rules.service_at(Flow { from, to, protocol: Protocol::Udp, port })?.clone();
        let mut ports = service.get::<Service>()?.spec.ports.iter();
        let exposed = ports.find(|it| [it.port, it.node_port].contains(&port.into()))?.port;
        let endpoints = rules.endpoints_of(&service.key(), exposed as u16, None);
        endpoints.contains(&(known.ip, known.port)).then_some(known)
    }
}
