//! The server's side of a request: a pod accepts or refuses it, responds, or ends before it has.
//!
//! Departure: the server gets a request when it is sent, and the response takes the whole round
//! trip. Add-ons run outside their containers and exchange real packets.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::connections::Connection;
use super::lookup::dotted;
use super::pod_calls::PodCalls;
use super::request::{Next, Phase, RETRANSMISSION, Request, RequestId};
use super::server_calls::{Calling, is_probe};
use super::spans::SPAN_HEADER;
use super::{CallError, DataPlane, Hop, View};
use crate::event::{Event, Payload, Timer};
use crate::record::Record;
use crate::run::KUBELET_EFFECTS;
use crate::summary::{PayloadSummary, Summary};
use crate::topology::{Component, port};
use orrery_api::rpc::{FromNode, NodeRequest, ToNode};
use orrery_api::types::{Pod, Uid};
use orrery_api::{Connect, HttpResponse, Object, ProxyOptions, Str};
use orrery_images::Handling;
use orrery_kubelet::{self as kubelet, Accepted, Refusal, Reply};
use orrery_sim::{Address, Causes, Duration, HostId, Outbox, RecordId, Time};
use orrery_userland::net::{Fetch, NetRequest, NetResult};

/// The longest wait for a kubelet to list the Services, and the interval at which it is checked.
const SERVICES_TIMEOUT: Duration = Duration::from_secs(1);
const SERVICES_POLL_INTERVAL: Duration = Duration::from_millis(5);
/// The longest time that a server takes to send a reply that it holds back.
const REPLY_POLL_INTERVAL: Duration = Duration::from_secs(1);

impl Connection {
    fn pod_name(&self) -> Str {
        self.pod.name().into()
    }

    /// Returns a request on this connection as a message to the pod's node.
    fn message(&self, fetch: &Fetch) -> Arc<NodeRequest> {
        let options = ProxyOptions {
            port: self.port.to_string().into(),
            from: self.client.to_string().into(),
            request: Arc::new(fetch.request.clone()),
        };
        let how = Arc::new(Connect::Proxy(options));
        Arc::new(NodeRequest { pod: self.pod.key(), container: Str::default(), how })
    }
}

impl Request {
    /// Starts waiting for the reply of the server that has accepted it. Returns when that is sent.
    fn await_reply(&mut self, mut connection: Connection, accepted: Accepted, now: Time) -> Time {
        let Accepted { server, reply, duration, lacks_cpu, .. } = accepted;
        let pod = connection.pod_name();
        let is_calling = self.calling.is_some();
        self.delay = Some(match reply {
            None if !is_calling => CallError::Hung(pod),
            None | Some(Reply::Ready(_)) if lacks_cpu => CallError::Overloaded(pod),
            _ => CallError::Slow(pod),
        });
        self.phase =
            if is_calling { Phase::Calling } else { Phase::of_reply(reply, now + duration) };
        connection.server = Some(server);
        self.connection = Some(connection);
        now + self.trace.elapsed + duration
    }
}

/// Returns why a pod does not accept a connection to a port.
pub(super) fn refusal_error(refusal: Refusal, pod: &Object, port: u16) -> CallError {
    let name = pod.name().into();
    match refusal {
        Refusal::Backlog => CallError::Overloaded(name),
        Refusal::Starting => CallError::Starting(port, name),
        Refusal::Stopped if pod.meta().is_deleting() => CallError::Terminating(port, name),
        Refusal::Stopped => CallError::ContainerDown(name),
        Refusal::NoListener => CallError::Closed(port, name),
    }
}

impl View<'_> {
    /// Returns the connection that a request opens to a pod, with the source address after SNAT.
    pub(super) fn new_connection(
        &self,
        request: &Request,
        host: HostId,
        pod: Object,
        port: u16,
    ) -> Connection {
        let translation = request.trace.translation;
        let via = translation.map_or(request.source.host, |it| it.node);
        let is_on_host = pod.get::<Pod>().is_some_and(|pod| pod.spec.host_network);
        let is_own = request.source.pod.as_ref().is_some_and(|own| own.uid() == pod.uid());
        let node_ip = || self.topology.ipv4(via);
        // Masquerading uses the address of the outgoing interface, which may be the pods' bridge.
        let bridge = || {
            self.hosts
                .last_kubelet(via)
                .map(|it| it.runtime().prefix())
                .map(|[a, b, c]| [a, b, c, 1].into())
        };
        let client = match translation.is_some_and(|it| it.is_masqueraded) {
            _ if request.ip.is_loopback() && (is_on_host || is_own) => Some(Ipv4Addr::LOCALHOST),
            true if via == host && !is_on_host => bridge(),
            true => node_ip(),
            // The pod network masquerades what a pod sends to another node.
            false if via != request.source.host && request.source.pod.is_some() => {
                self.topology.ipv4(request.source.host)
            }
            false => None,
        };
        Connection {
            host,
            pod,
            port,
            via,
            client: client.unwrap_or(request.source.ip),
            server: None,
        }
    }
}

impl DataPlane<'_> {
    /// Samples the round trip on a connection. Fails with the first node that cannot be reached.
    fn round_trip(&mut self, from: HostId, connection: &Connection) -> Result<Duration, CallError> {
        let Connection { via, host, .. } = *connection;
        let mut between = |from, to| {
            let silent = || CallError::Silent(self.topology.name(to).clone());
            self.sim.network.round_trip(self.sim.now, from, to).ok_or_else(silent)
        };
        Ok(if via == from { Duration::ZERO } else { between(from, via)? } + between(via, host)?)
    }

    /// Returns whether a client takes an idle connection for open: the server has not closed it, or
    /// the client cannot have learned that.
    pub(super) fn seems_open(&mut self, connection: &Connection, from: HostId) -> bool {
        let Connection { host, pod, port, server, .. } = connection;
        let now = self.sim.now;
        self.round_trip(from, connection).is_err()
            || match server {
                Some(_) => {
                    self.hosts
                        .last_kubelet_mut(*host)
                        .and_then(|it| it.server_at(pod.uid(), *port, now))
                        == *server
                }
                None => self.hosts.is_addon(*host, &pod.key(), *port),
            }
    }

    /// Hands a request to the server at the other end of a connection, which `is_new` or reused.
    pub(super) fn deliver(
        &mut self,
        id: RequestId,
        request: &mut Request,
        mut connection: Connection,
        is_new: bool,
    ) -> Next {
        let ip = request.ip;
        let now = self.sim.now;
        let host = connection.host;
        let round_trip = match self.round_trip(request.source.host, &connection) {
            Ok(round_trip) => round_trip,
            Err(error) if is_new => return self.drop_first_packet(request, error),
            Err(error) => {
                request.phase = Phase::Unanswered;
                request.delay = Some(error);
                return Next::Wait;
            }
        };
        if self.hosts.kubelet(host).is_some_and(|it| !it.has_services())
            && now < request.sent + SERVICES_TIMEOUT
        {
            self.watch_services(host, request.trace.last);
            return Next::At(now + SERVICES_POLL_INTERVAL);
        }
        request.trace.elapsed += round_trip * u32::from(is_new);
        let key = connection.pod.key();
        let port = connection.port;
        let fetch = request.intent.fetch(ip);
        let is_addon = self.hosts.is_addon(host, &key, port);
        if is_new && !is_addon {
            self.update_port_context(host, &connection.pod, port);
        }
        let Some(server) = self.hosts.last_kubelet_mut(host) else {
            return request.retransmit(now);
        };
        let Some(mut fetch) = fetch else {
            if is_addon
                || request.intent.is_udp()
                || server.is_open(&key, port, now)
                || connection.client.is_loopback() && server.is_loopback_only(&key, port, now)
            {
                return Next::Done(NetResult::Reached(ip));
            }
            let refusal = server.refusal(connection.pod.uid(), port, now);
            return self.refuse(request, &connection, refusal);
        };
        if is_addon {
            self.mark_for_proxy(id, request, &mut fetch);
            return self.send_to_addon(id, request, connection, &fetch);
        }
        let pod = connection.pod.uid();
        // A server's client library speaks whatever its callee does.
        if !request.is_call()
            && let Some(failure) = server.handshake_failure((pod, port), (&fetch, ip), now)
        {
            return Next::Done(failure);
        }
        // An annotation may have changed since the connection was opened.
        if !is_new && let Some(current) = server.pod(&key).filter(|it| it.uid() == pod) {
            connection.pod = current.clone();
        }
        self.pass_to_server(id, request, connection, fetch, round_trip)
    }

    /// Names the span of a user's request or of a call in a header, which a proxy passes on.
    fn mark_for_proxy(&mut self, id: RequestId, request: &mut Request, fetch: &mut Arc<Fetch>) {
        if request.steady.is_some() || request.span.is_some() {
            self.traffic.spans.span_of(id, request).mark(fetch);
            request.intent = NetRequest::Http(fetch.clone());
        }
    }

    /// Returns the calls that the servers of a pod may make for a request.
    fn calls_for(&mut self, request: &Request, to: &Connection) -> Option<Arc<PodCalls>> {
        let NetRequest::Http(fetch) = &request.intent else { return None };
        let calls = self.calls_of(to.host, &to.pod).filter(|calls| !calls.all.is_empty())?;
        // Without its span, a forwarded request could be part of a cycle.
        let has_lost_span = request.span.is_none() && !fetch.request.header(SPAN_HEADER).is_empty();
        (!has_lost_span && !is_probe(request, &fetch.request, to)).then_some(calls)
    }

    fn pass_to_server(
        &mut self,
        id: RequestId,
        request: &mut Request,
        connection: Connection,
        mut fetch: Arc<Fetch>,
        round_trip: Duration,
    ) -> Next {
        let now = self.sim.now;
        let Connection { host, port, .. } = connection;
        let pod = connection.pod.uid();
        let calls = self.calls_for(request, &connection);
        if calls.as_ref().is_some_and(|calls| calls.has_proxy()) {
            self.mark_for_proxy(id, request, &mut fetch);
        }
        let callers = calls.as_ref().map(|it| self.callers_of(request, it)).unwrap_or_default();
        let makes_calls = |container: &Str| {
            let mut all = calls.iter().flat_map(|calls| &calls.all);
            !callers.contains(container)
                && all.any(|it| it.is_caused_by(container, &fetch.request, port))
        };
        let is_user = request.steady.is_some() && self.config.has_outside_users;
        let handling = Handling {
            speaks_any_protocol: is_user || request.is_call(),
            makes_calls: &makes_calls,
        };
        let Some(server) = self.hosts.last_kubelet_mut(host) else {
            return request.retransmit(now);
        };
        let next_end = server.runtime().next_end(pod);
        let sent = (&fetch.request, &*dotted(connection.client));
        let accepted = server.accept_with((pod, port), sent, &handling, now);
        let has_work = server.runtime().calls.has_queued()
            || server.runtime().next_end(pod) != next_end
            || accepted.as_ref().is_ok_and(|it| it.delays_probes);
        let is_unsimulated =
            |it: &Accepted| matches!(&it.reply, Some(Reply::Ready(it)) if it.code == 501);
        if request.steady.is_some()
            && accepted.as_ref().is_ok_and(is_unsimulated)
            && server.speaks_other_protocol(pod, port, now)
        {
            request.trace.error = Some(CallError::NotHttp(port, connection.pod_name()));
            return Next::Done(NetResult::Closed(request.ip));
        }
        if request.trace.is_recorded {
            let payload = Payload::ToNode(ToNode::Ask(id.1, connection.message(&fetch)));
            request.trace.last = self.record_message(id.0, host, &payload, request.trace.last);
        }
        if has_work {
            self.wake_pod(host, pod, round_trip, request.trace.last);
        }
        let mut accepted = match accepted {
            Ok(accepted) => accepted,
            Err(refusal) => return self.refuse(request, &connection, refusal),
        };
        let Some((held, calls)) = accepted.held.take().zip(calls) else {
            return Next::At(request.await_reply(connection, accepted, now) + round_trip);
        };
        request.calling = Some(Calling::new(held, calls, round_trip).into());
        Next::At(request.await_reply(connection, accepted, now))
    }

    /// Records the arrival of a message between the pods of two hosts.
    fn record_message(
        &mut self,
        from: HostId,
        to: HostId,
        payload: &Payload,
        cause: RecordId,
    ) -> RecordId {
        let [from, to] = [from, to].map(|host| Address::new(host, port::KUBELET_API));
        let summary = Summary { from, to, said: PayloadSummary::of(payload) };
        self.sim.record(Causes::one(cause), Record::Message(summary), &mut self.sink)
    }

    /// Makes a kubelet list the Services, which its pods' programs need in their environment.
    fn watch_services(&mut self, host: HostId, cause: RecordId) {
        let slot = &mut self.hosts[host].kubelet;
        let process = slot.process(Component::Kubelet(host));
        let Some(kubelet) = slot.get_mut() else { return };
        let out = &mut Outbox::new();
        out.open(self.sim.now, cause);
        kubelet.handle(self.sim.now, kubelet::Input::WatchServices, out);
        let sink = &mut self.sink;
        self.sim.apply_effects(process, out, &KUBELET_EFFECTS, self.topology, self.hosts, sink);
    }

    /// Lets a pod's kubelet act on what a request has caused in it.
    pub(super) fn wake_pod(&mut self, host: HostId, pod: Uid, after: Duration, cause: RecordId) {
        let process = self.hosts[host].kubelet.process(Component::Kubelet(host));
        let timer = Timer::Kubelet(kubelet::Timer::Pod(pod));
        self.sim.queue.push(self.sim.now + after, Event::Timer(process, timer, cause));
    }

    fn drop_first_packet(&mut self, request: &mut Request, error: CallError) -> Next {
        if request.trace.error.as_ref() != Some(&error) {
            self.record_hop(&mut request.trace, Hop::Failed(error));
        }
        request.retransmit(self.sim.now)
    }

    fn refuse(&mut self, request: &mut Request, to: &Connection, refusal: Refusal) -> Next {
        let error = refusal_error(refusal, &to.pod, to.port);
        if refusal == Refusal::Backlog {
            return self.drop_first_packet(request, error);
        }
        self.record_hop(&mut request.trace, Hop::Failed(error));
        Next::Done(NetResult::Refused(request.ip))
    }

    /// Gives the client the response of a pod's server, if there is one and it can arrive.
    pub(super) fn receive_response(&mut self, id: RequestId, request: &mut Request) -> Next {
        let now = self.sim.now;
        let Some(connection) = request.connection.clone() else {
            return Next::Wait;
        };
        // The repeats of a request would not make its calls.
        let is_direct = matches!(request.phase, Phase::Serving(..)) && request.span.is_none();
        if let Phase::Forwarded(reply) = request.phase {
            let server = self.hosts.last_kubelet_mut(connection.host);
            match server.and_then(|server| server.take_reply(connection.pod.uid(), reply, now)) {
                Some(response) => request.phase = Phase::Serving(now, response.into()),
                None => return Next::At(now + REPLY_POLL_INTERVAL),
            }
        }
        if let Err(error) = self.round_trip(request.source.host, &connection) {
            request.delay = Some(error);
            return Next::At(now + RETRANSMISSION);
        }
        let Phase::Serving(_, response) = request.phase.clone() else { return Next::Wait };
        if request.trace.is_recorded {
            let payload = Payload::FromNode(FromNode::Answer(id.1, response.clone()));
            request.trace.last =
                self.record_message(connection.host, id.0, &payload, request.trace.last);
            if let Some(fetch) = request.intent.fetch(request.ip).filter(|_| is_direct) {
                self.repeat_call(id, connection.host, &connection.message(&fetch));
            }
        }
        self.answered(request, response)
    }

    fn answered(&mut self, request: &mut Request, response: Arc<HttpResponse>) -> Next {
        let pod = request.connection.as_ref().map(Connection::pod_name).unwrap_or_default();
        self.record_hop(&mut request.trace, Hop::Answered(pod, response.code));
        request.trace.error = None;
        request.delay = None;
        Next::Done(NetResult::Response(request.ip, response))
    }

    /// Sends the responses that have arrived for the requests that a host's servers forwarded.
    pub(crate) fn relay_forwarded_replies(&mut self, host: HostId, record: RecordId) {
        if self.traffic.requests.forwarded.is_empty() {
            return;
        }
        let range = (host, (HostId(0), 0))..=(host, (HostId(u16::MAX), u32::MAX));
        let waiting: Vec<RequestId> =
            self.traffic.requests.forwarded.range(range).map(|(key, _)| key.1).collect();
        for id in waiting {
            let Some(request) = self.traffic.requests.all.get(&id) else { continue };
            let (Phase::Forwarded(reply), Some(connection)) = (&request.phase, &request.connection)
            else {
                continue;
            };
            let pod = connection.pod.uid();
            let reply = *reply;
            let now = self.sim.now;
            if let Some(response) =
                self.hosts.last_kubelet_mut(host).and_then(|it| it.take_reply(pod, reply, now))
                && let Some(mut request) = self.take_request(id)
            {
                let number = id.1;
                let response = Arc::new(response);
                if request.trace.is_recorded {
                    let payload = Payload::FromNode(FromNode::Answer(number, response.clone()));
                    request.trace.last = self.record_message(host, id.0, &payload, record);
                }
                let next = self.answered(&mut request, response);
                self.proceed(id, request, next);
            }
        }
    }

    /// Returns the requests that wait for a server that matches.
    fn requests_at(&self, is_match: impl Fn(&Connection, &Request) -> bool) -> Vec<RequestId> {
        let all = self.traffic.requests.all.iter();
        let found = all.filter(|(_, it)| it.connection.as_ref().is_some_and(|to| is_match(to, it)));
        found.map(|(id, _)| *id).collect()
    }

    /// Closes the connections of the requests that a container had not answered when it exited.
    pub(crate) fn cut_requests(&mut self, host: HostId, pod: Uid, container: &Str) {
        self.traffic.pod_calls.forget_pod(host, pod);
        let is_cut = |to: &Connection, request: &Request| {
            to.pod.uid() == pod
                && to.server.as_ref().is_none_or(|server| server.container == *container)
                && !matches!(request.phase, Phase::Serving(sent, _) if sent <= self.sim.now)
                && self.sim.network.is_reachable(host, None, request.source.host)
        };
        for id in self.requests_at(is_cut) {
            let Some(mut request) = self.take_request(id) else { continue };
            let pod = request.connection.as_ref().map(Connection::pod_name).unwrap_or_default();
            self.record_hop(&mut request.trace, Hop::Failed(CallError::Cut(pod)));
            let next = Next::Done(NetResult::Closed(request.ip));
            self.proceed(id, request, next);
        }
    }

    /// Leaves the requests to a host without a response, because it has lost power.
    pub(crate) fn lose_requests(&mut self, host: HostId) {
        self.traffic.pod_calls.forget_host(host);
        for id in self.requests_at(|to, _| to.host == host) {
            self.traffic.requests.forwarded.remove(&(host, id));
            if let Some(request) = self.traffic.requests.all.get_mut(&id) {
                let error = CallError::Silent(self.topology.name(host).clone());
                request.phase = Phase::Unanswered;
                request.delay = Some(error);
            }
        }
    }

    fn send_to_addon(
        &mut self,
        id: RequestId,
        request: &mut Request,
        to: Connection,
        fetch: &Fetch,
    ) -> Next {
        if let Some(result) =
            self.view().addon_handshake_failure(to.host, &to.pod.key(), to.port, fetch, request.ip)
        {
            return Next::Done(result);
        }
        let payload = Payload::ToNode(ToNode::Ask(id.1, to.message(fetch)));
        self.send_packet(id.0, Address::new(to.host, port::KUBELET_API), payload, &request.trace);
        request.phase = Phase::AtAddon;
        request.delay = Some(CallError::Slow(to.pod_name()));
        request.connection = Some(to);
        Next::Wait
    }

    /// Handles an add-on's response to a request from a host.
    pub(crate) fn on_node_response(&mut self, host: HostId, message: FromNode, record: RecordId) {
        let (FromNode::Answer(number, _) | FromNode::Refused(number)) = message else { return };
        let Some(mut request) = self.take_request((host, number)) else { return };
        request.trace.last = record;
        let next = match (message, request.connection.clone()) {
            (FromNode::Answer(_, response), _) => self.answered(&mut request, response),
            (_, Some(to)) => self.refuse(&mut request, &to, Refusal::Stopped),
            (_, None) => Next::Wait,
        };
        self.proceed((host, number), request, next);
    }

    /// Fails a host's requests to the add-ons of a node, because the stream between them broke.
    pub(super) fn lose_addon_requests(&mut self, host: HostId, node: HostId) {
        let lost = self.requests_at(|to, it| to.host == node && matches!(it.phase, Phase::AtAddon));
        for id in lost.into_iter().filter(|id| id.0 == host) {
            let Some(mut request) = self.take_request(id) else { continue };
            let error = CallError::Silent(self.topology.name(node).clone());
            self.record_hop(&mut request.trace, Hop::Failed(error));
            let next =
                Next::Done(NetResult::NoResponse(request.ip, self.sim.now.since(request.sent)));
            self.proceed(id, request, next);
        }
    }
}
