//! The calls that a server makes while it handles a request.
//!
//! The server does its own work, then makes its required calls in turn, and then its optional ones
//! together. A required call gets what is left of the client's time, so its failure becomes a 500.
//!
//! Invariant: a container does not make its calls again for a request that they have caused, and
//! the depth and the number of calls are limited, so every cycle ends.
//!
//! A required call has 1 s to connect, and at most 60 s to respond. Optional calls time out after
//! 2 s. The server waits for them for a third of the time that is left, up to 750 ms, and not at
//! all for one that is lost or hangs. A request whose calls exceed a limit counts as `truncated` in
//! the report, but not in the page.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::connections::Connection;
use super::lookup::dotted;
use super::pod_calls::PodCalls;
use super::request::{Next, Phase, Request, RequestId};
use super::spans::{SPANS_MAX, Span, SpanId, SpanNode};
use super::{CallTrace, DataPlane};
use orrery_api::types::Pod;
use orrery_api::{HttpRequest, Str};
use orrery_images::{Completion, HeldRequest, Reply, assumed};
use orrery_sim::{Duration, Time};
use orrery_userland::net::{NetRequest, NetResult};

/// The most hops below the first request.
const DEPTH_MAX: u8 = 16;
/// The number of spans from which a request causes no more optional calls. The rest is kept for
/// the required ones, which decide its result.
const OPTIONAL_SPANS_MAX: usize = SPANS_MAX / 2;
/// The number of requests in flight from which servers make no calls.
const IN_FLIGHT_MAX: usize = 200_000;
pub(super) const CALL_CONNECT_TIMEOUT: Duration = Duration::from_secs(1);
const REQUIRED_TIMEOUT_MAX: Duration = Duration::from_secs(60);
const OPTIONAL_TIMEOUT: Duration = Duration::from_secs(2);
/// The longest time for which a server waits for its optional calls.
const OPTIONAL_WAIT_MAX: Duration = Duration::from_millis(750);
/// The time that a server keeps for responding after a required call has timed out.
const RESPONSE_MARGIN: Duration = Duration::from_millis(20);

/// The progress of a server through its calls for one request.
#[derive(Clone, Debug)]
pub(super) struct Calling {
    held: HeldRequest,
    calls: Arc<PodCalls>,
    /// The time that the response takes to reach the client.
    round_trip: Duration,
    /// The index of the next call to consider.
    next: usize,
    /// The spans that the server waits for.
    awaited: Vec<SpanId>,
    /// The end of the wait for the optional calls, once they are sent.
    waits_until: Option<Time>,
}

/// How far a server is with its calls.
enum Progress {
    Waiting(Next),
    /// A required call has failed, for this reason.
    Failed(String),
    Finished,
}

impl Calling {
    pub(super) fn new(held: HeldRequest, calls: Arc<PodCalls>, round_trip: Duration) -> Self {
        Self { held, calls, round_trip, next: 0, awaited: Vec::new(), waits_until: None }
    }
}

/// Returns whether a request is a probe, which causes no calls: an HTTP probe that a proxy has
/// forwarded, or the pod's own request for a URL that one of its exec probes names.
pub(super) fn is_probe(request: &Request, sent: &HttpRequest, to: &Connection) -> bool {
    if request.steady.is_some() || request.span.is_some() {
        return false;
    }
    let url = [sent.header("host"), sent.path.trim_end_matches('/')].concat();
    let is_url = |word: &str| {
        word.trim_end_matches('/').replace(":80/", "/").trim_end_matches(":80").ends_with(&url)
    };
    let containers = to.pod.get::<Pod>().into_iter().flat_map(|pod| pod.spec.containers.iter());
    let probes = containers.flat_map(assumed::probes);
    let command = probes.flat_map(|probe| probe.at_path(&["exec", "command"]).items());
    let mut words = command.flat_map(|arg| arg.text().split([' ', '\n', '"', '\'', ';']));
    sent.header("user-agent").starts_with("kube-probe/")
        || request.ip.is_loopback() && words.any(is_url)
}

/// Returns what a server says about a required call that has failed.
fn failure_text(span: &Span) -> Option<String> {
    let symptom = span.symptom?;
    let reason = span.error.as_ref().map_or_else(|| symptom.to_string(), ToString::to_string);
    Some(format!("the call to {} failed: {reason}", span.call.as_ref()?.label()))
}

impl DataPlane<'_> {
    /// Returns the containers of a pod's workload whose calls have led to a request.
    pub(super) fn callers_of(&self, request: &Request, calls: &PodCalls) -> Vec<Str> {
        let Some(span) = request.span else { return Vec::new() };
        let tree = self.traffic.spans.get(span.tree);
        let ancestors = tree.into_iter().flat_map(|tree| tree.ancestors(span.index));
        let own = ancestors.filter(|node| node.workload.as_ref() == Some(&calls.workload));
        own.filter_map(|node| Some(node.span.call.as_ref()?.container.clone())).collect()
    }

    /// Makes the next calls for a request, or responds to it if none is left.
    pub(super) fn continue_calls(&mut self, id: RequestId, request: &mut Request) -> Next {
        let Some(mut calling) = request.calling.take() else { return Next::Wait };
        let span = self.traffic.spans.span_of(id, request);
        let progress = self.make_calls(span, request, &mut calling);
        let round_trip = calling.round_trip;
        request.calling = Some(calling);
        let reply = match progress {
            Progress::Waiting(next) => return next,
            Progress::Failed(reason) => self.release(request, Completion::Fail(&reason)),
            Progress::Finished => self.release(request, Completion::Respond),
        };
        request.phase = Phase::of_reply(reply, self.sim.now);
        Next::At(self.sim.now + round_trip)
    }

    /// Continues a request, because one of the calls for it has ended.
    pub(super) fn on_call_ended(&mut self, id: RequestId) {
        let request = self.traffic.requests.all.get(&id);
        if request.is_some_and(|request| matches!(request.phase, Phase::Calling))
            && let Some(mut request) = self.take_request(id)
        {
            let next = self.continue_calls(id, &mut request);
            self.proceed(id, request, next);
        }
    }

    /// Tells the server that holds a request what has become of it, and returns its reply.
    pub(super) fn release(
        &mut self,
        request: &mut Request,
        completion: Completion<'_>,
    ) -> Option<Reply> {
        let calling = request.calling.take()?;
        let connection = request.connection.as_ref()?;
        let NetRequest::Http(fetch) = &request.intent else { return None };
        let pod = connection.pod.uid();
        let kubelet = self.hosts.last_kubelet_mut(connection.host)?;
        let sent = (&fetch.request, &*dotted(connection.client));
        let reply = kubelet.complete_request(pod, &calling.held, sent, completion, self.sim.now);
        if kubelet.runtime().calls.has_queued() {
            self.wake_pod(connection.host, pod, Duration::ZERO, request.trace.last);
        }
        reply
    }

    fn make_calls(&mut self, span: SpanId, request: &Request, calling: &mut Calling) -> Progress {
        let NetRequest::Http(fetch) = &request.intent else { return Progress::Finished };
        let port = request.connection.as_ref().map_or(0, |it| it.port);
        let now = self.sim.now;
        while calling.waits_until.is_none() {
            if let Some(last) = calling.awaited.last().and_then(|it| self.traffic.spans.node(*it)) {
                if last.request.is_some() {
                    return Progress::Waiting(Next::Wait);
                }
                if let Some(reason) = failure_text(&last.span) {
                    return Progress::Failed(reason);
                }
            }
            calling.awaited.clear();
            let calls = &calling.calls;
            let container = calling.held.container();
            let mut left = (calling.next..calls.all.len())
                .filter(|index| calls.all[*index].is_caused_by(container, &fetch.request, port))
                .peekable();
            if let Some(index) = left.next_if(|index| calls.all[*index].call.is_required) {
                calling.awaited.extend(self.send_call(span, calls, index));
                calling.next = index + 1;
                continue;
            }
            if left.peek().is_none() {
                return Progress::Finished;
            }
            let until = now + self.optional_wait(span);
            for index in left {
                let sent = self.send_call(span, calls, index);
                calling.awaited.extend(sent.filter(|sent| self.can_end_by(*sent, until)));
            }
            calling.waits_until = Some(until);
        }
        let is_in_flight = |node: &SpanNode| node.request.is_some();
        let mut awaited = calling.awaited.iter().filter_map(|id| self.traffic.spans.node(*id));
        match calling.waits_until.filter(|until| now < *until && awaited.any(is_in_flight)) {
            Some(until) => Progress::Waiting(Next::At(until)),
            None => Progress::Finished,
        }
    }

    /// Returns how long a server can wait for optional calls without harm to its client.
    fn optional_wait(&self, span: SpanId) -> Duration {
        let Some(tree) = self.traffic.spans.get(span.tree) else { return Duration::ZERO };
        let deadline = tree.nodes[span.index].deadline;
        let left = deadline.since(self.sim.now.min(deadline));
        // The next request on a keep-alive connection waits for this one.
        let turn = tree.steady.as_ref().and_then(|steady| steady.plan.connection_turn());
        (left.min(turn.unwrap_or(left)) / 3).min(OPTIONAL_WAIT_MAX)
    }

    /// Returns whether a call's next step is due by a time. A server does not wait for an optional
    /// call that it knows to be lost or late, as if it had a circuit breaker.
    fn can_end_by(&self, span: SpanId, time: Time) -> bool {
        let id = self.traffic.spans.node(span).and_then(|node| node.request);
        id.and_then(|id| self.traffic.requests.all.get(&id)).is_some_and(|it| it.due <= time)
    }

    /// Sends a pod's call on behalf of a span, unless that would exceed a limit.
    fn send_call(&mut self, parent: SpanId, calls: &PodCalls, index: usize) -> Option<SpanId> {
        let now = self.sim.now;
        let prepared = &calls.all[index];
        let is_required = prepared.call.is_required;
        let tree = self.traffic.spans.get(parent.tree)?;
        let above = &tree.nodes[parent.index];
        if above.span.depth >= DEPTH_MAX
            || !is_required && tree.nodes.len() >= OPTIONAL_SPANS_MAX
            || self.traffic.requests.all.len() >= IN_FLIGHT_MAX
        {
            self.traffic.spans.get_mut(parent.tree)?.is_truncated = true;
            return None;
        }
        let left = above.deadline.since(now.min(above.deadline));
        let timeout = match is_required {
            true => (left - RESPONSE_MARGIN.min(left / 10)).min(REQUIRED_TIMEOUT_MAX),
            false => OPTIONAL_TIMEOUT,
        };
        let mut trace = CallTrace::unrecorded(calls.source.host);
        let address = self.address_of(calls, index, &mut trace);
        let ip = address.clone().unwrap_or(Ipv4Addr::UNSPECIFIED);
        let intent = NetRequest::Http(prepared.fetch.clone());
        let mut request = Request::new(intent, calls.source.clone(), ip, trace, now);
        request.call_timeout = Some(timeout);
        let id = (calls.source.host, self.traffic.requests.next_number());
        let span = self.traffic.spans.add(
            parent,
            id,
            &request,
            Some((&calls.workload, &prepared.call)),
        )?;
        request.span = Some(span);
        match address {
            Ok(_) => self.start_request(id, request),
            Err(error) => {
                request.trace.error = Some(error);
                self.end_span(&request, &NetResult::UnknownHost);
            }
        }
        Some(span)
    }
}
