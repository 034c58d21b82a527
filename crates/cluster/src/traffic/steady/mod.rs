//! Steady traffic: the users of an application, who send requests at a fixed rate.
//!
//! `command` is the terminal's `traffic`, and `report` counts the results. `history` and `route`
//! serve observers. The requests take the path of any other, without DNS and without records.
//!
//! Invariant: memory depends on the rate, the timeout and the cluster's pod addresses, not on how
//! long traffic runs.

mod command;
mod failure;
mod history;
mod report;
mod route;

use std::collections::VecDeque;
use std::net::Ipv4Addr;
use std::sync::Arc;

pub use failure::{Backend, Cause, Failure, Symptom};
pub use history::{History, Period};

use self::report::Tally;
use super::connections::Connection;
use super::request::{Next, Phase, Request};
use super::routing::PacketSource;
use super::{CallError, CallTrace, DataPlane, View};
use crate::event::Event;
use orrery_api::types::Pod;
use orrery_api::{Key, Object, Resource, Str, Value};
use orrery_sim::{Duration, HostId, Map, RecordId, Time};
use orrery_userland::net::{Fetch, NetRequest, NetResult};

/// The numbers of steady requests start here, between those of kubelets and of add-ons.
const FIRST_REQUEST: u32 = 1 << 30;
/// The header with which an ingress controller's request to its backend names the client's.
const ORIGIN_HEADER: &str = "x-orrery-request";

#[derive(Clone, Default, Debug)]
#[non_exhaustive]
pub struct SteadyTraffic {
    /// The streams that run, and those that have stopped since one was last started.
    pub streams: Vec<Stream>,
    pub history: Arc<History>,
    last_stream: u32,
    last_request: u32,
}

/// The options of `traffic start`.
#[derive(Clone, Debug)]
pub struct Plan {
    /// `service/NAME` or `ingress/NAME`.
    pub target: Str,
    /// The Service that is called, or the one behind the Ingress.
    pub service: Key,
    pub is_ingress: bool,
    ip: Ipv4Addr,
    fetch: Arc<Fetch>,
    /// The requests per second.
    pub rate: u32,
    /// The number of connections that are kept open; zero opens one for each request.
    pub connections: u32,
    pub timeout: Duration,
    pub from: Option<HostId>,
}

/// The requests to one target.
#[derive(Clone, Debug)]
pub struct Stream {
    id: u32,
    pub plan: Arc<Plan>,
    started: Time,
    pub is_running: bool,
    /// The number of requests that have become due.
    sent: u64,
    source: Arc<PacketSource>,
    /// The keep-alive connections without a request, in turn; `None` for one that is closed.
    idle: VecDeque<Option<Connection>>,
    /// The number of requests that wait for a connection: the latest of `sent`.
    waiting: u64,
    tally: Tally,
    /// By address, the last pod that has answered, and how often it has.
    pub answers: Map<Ipv4Addr, (Object, u64)>,
}

/// What marks a request as one of steady traffic.
#[derive(Clone, Debug)]
pub(super) struct SteadyRequest {
    stream: u32,
    index: u64,
    /// The time at which it had a connection to use.
    started: Time,
    /// The ingress controller's latest request to a backend, once it has made one.
    upstream: Option<Attempt>,
}

/// How far a request to a pod has come.
#[derive(Clone, Debug)]
struct Attempt {
    error: Option<CallError>,
    backend: Option<Backend>,
    /// The pod that accepted it.
    pod: Option<Object>,
}

impl Attempt {
    fn of(request: &Request) -> Self {
        let accepted = request.connection.as_ref().and_then(|to| {
            let ip = to.pod.get::<Pod>()?.status.pod_ip.parse().ok()?;
            Some(Backend { ip, port: to.port, name: Some(to.pod.name().into()) })
        });
        let chosen =
            request.trace.translation.filter(|it| it.ip != request.ip || request.steady.is_none());
        let chosen = chosen.map(|it| Backend { ip: it.ip, port: it.port, name: None });
        let name = request.connection.as_ref().map(|to| to.pod.name().into());
        Self {
            error: request.trace.error.clone(),
            backend: accepted.or(chosen.map(|it| Backend { name, ..it })),
            pod: request.connection.as_ref().map(|to| to.pod.clone()),
        }
    }
}

impl Stream {
    /// Returns the node that sends the requests.
    pub fn client(&self) -> HostId {
        self.source.host
    }

    /// Returns the numbers of answered and of failed requests.
    pub fn counts(&self) -> [u64; 2] {
        [self.tally.answered(), self.tally.failed()]
    }

    fn due(&self, index: u64) -> Time {
        self.started + Duration::from_micros(index * 1_000_000 / u64::from(self.plan.rate))
    }
}

impl SteadyTraffic {
    /// Returns what `traffic report -o json` prints.
    pub fn report(&self) -> Value {
        report::to_value(&self.streams)
    }

    fn add_failure(&mut self, stream: u32, failure: Failure) {
        let failure = Arc::new(failure);
        self.stream(stream).into_iter().for_each(|it| it.tally.add_failure(failure.clone()));
        Arc::make_mut(&mut self.history).add_failure(failure);
    }

    fn stream(&mut self, id: u32) -> Option<&mut Stream> {
        self.streams.iter_mut().find(|stream| stream.id == id)
    }
}

impl View<'_> {
    /// Returns the node from which traffic is sent by default: the first that is powered on and has
    /// Service rules. Masters come first, and drains and rollouts leave them alone.
    fn default_client_node(&self) -> Option<HostId> {
        self.topology.hosts().find(|host| self.has_rules(*host))
    }

    fn has_rules(&self, host: HostId) -> bool {
        let node = &self.hosts[host];
        self.network.is_up(host) && (node.proxy.get().is_some() || node.stale_rules.is_some())
    }

    /// Returns the request that decided the result: the client's own, or an ingress controller's.
    fn decisive_attempt(&self, request: &Request, result: &NetResult, plan: &Plan) -> Attempt {
        let own = Attempt::of(request);
        // The ingress controller is only as slow as its backend.
        if !plan.is_ingress || !matches!(own.error, None | Some(CallError::Slow(_))) {
            return own;
        }
        if let Some(upstream) = request.steady.as_ref().and_then(|it| it.upstream.clone()) {
            return Attempt { error: upstream.error.or(own.error), ..upstream };
        }
        let is_unavailable = matches!(result, NetResult::Response(_, it) if it.code == 503);
        let service = self.collection(Resource::SERVICES).and_then(|it| it.get(&plan.service));
        let Some(service) = service.filter(|_| is_unavailable) else { return own };
        let lagging = CallError::Lagging("ingress-nginx".into(), service.name().into());
        let error = Some(self.diagnose_no_ready_pods(service).unwrap_or(lagging));
        Attempt { error, backend: None, pod: None }
    }
}

impl DataPlane<'_> {
    /// Starts a stream from `node`, in place of any other to the same target.
    fn start_stream(&mut self, plan: Plan, node: HostId) {
        let source = self.view().node_source(node).into();
        let steady = &mut self.traffic.steady;
        steady.streams.retain(|it| it.is_running && !it.plan.has_target_of(&plan));
        Arc::make_mut(&mut steady.history).begin(self.sim.now);
        steady.last_stream = steady.last_stream.wrapping_add(1);
        steady.streams.push(Stream {
            id: steady.last_stream,
            idle: vec![None; plan.connections as usize].into(),
            plan: plan.into(),
            started: self.sim.now,
            is_running: true,
            sent: 0,
            source,
            waiting: 0,
            tally: Tally::default(),
            answers: Map::default(),
        });
        self.sim.queue.push(self.sim.now, Event::SteadyTraffic(steady.last_stream));
    }

    /// Sends the request of a stream that is due, and schedules the next.
    pub(crate) fn send_steady_request(&mut self, id: u32) {
        let Some(stream) = self.traffic.steady.stream(id).filter(|it| it.is_running) else {
            return;
        };
        let node = stream.source.host;
        let is_fixed = stream.plan.from.is_some();
        self.sim.queue.push(stream.due(stream.sent + 1), Event::SteadyTraffic(id));
        stream.sent += 1;
        stream.waiting += 1;
        if !is_fixed
            && !self.view().has_rules(node)
            && let Some(other) = self.view().default_client_node()
        {
            let source = self.view().node_source(other).into();
            if let Some(stream) = self.traffic.steady.stream(id) {
                stream.source = source;
                stream.idle.iter_mut().for_each(|connection| *connection = None);
            }
        }
        self.send_waiting(id);
    }

    /// Sends a stream's waiting requests, as far as it has connections for them.
    fn send_waiting(&mut self, id: u32) {
        while let Some(stream) = self.traffic.steady.stream(id).filter(|it| it.waiting > 0) {
            let index = stream.sent - stream.waiting;
            let plan = stream.plan.clone();
            let source = stream.source.clone();
            let sent = stream.due(index);
            let node = source.host;
            let is_late = self.sim.now >= sent + plan.timeout;
            if !is_late && plan.connections > 0 && stream.idle.is_empty() {
                return;
            }
            stream.waiting -= 1;
            if is_late || !self.sim.network.is_up(node) {
                let cause = if is_late { Cause::NoFreeConnection } else { Cause::ClientDown };
                let failure = Failure {
                    plan,
                    index,
                    client: node,
                    sent,
                    ended: self.sim.now,
                    cause,
                    symptom: Symptom::ConnectTimeout,
                    error: None,
                    backend: None,
                };
                self.traffic.steady.add_failure(id, failure);
                continue;
            }
            let connection = stream.idle.pop_front().flatten();
            let steady = &mut self.traffic.steady;
            steady.last_request = (steady.last_request + 1) % FIRST_REQUEST;
            let number = FIRST_REQUEST + steady.last_request;
            let mut fetch = plan.fetch.clone();
            if plan.is_ingress {
                let origin =
                    (Str::new_static(ORIGIN_HEADER), format!("{} {number}", node.0).into());
                Arc::make_mut(&mut fetch).request.headers.push(origin);
            }
            let trace = CallTrace {
                is_recorded: false,
                ..CallTrace::new(node, RecordId::NONE, Duration::ZERO)
            };
            let mut request = Request::new(NetRequest::Http(fetch), source, plan.ip, trace, sent);
            request.connection = connection;
            request.steady =
                Some(SteadyRequest { stream: id, index, started: self.sim.now, upstream: None });
            self.start_request((node, number), request);
        }
    }

    /// Tells a steady request how the request that an ingress controller made for it is going.
    pub(super) fn note_upstream(&mut self, request: &Request, next: &Next) {
        let NetRequest::Http(fetch) = &request.intent else { return };
        let origin = fetch
            .request
            .header(ORIGIN_HEADER)
            .split_once(' ')
            .filter(|_| request.steady.is_none());
        let id = origin
            .and_then(|(host, number)| Some((HostId(host.parse().ok()?), number.parse().ok()?)));
        let origin = id.and_then(|id| self.traffic.requests.all.get_mut(&id));
        if let Some(steady) = origin.and_then(|origin| Arc::make_mut(origin).steady.as_mut()) {
            let delay = request.delay.clone().filter(|_| !matches!(next, Next::Done(_)));
            let attempt = Attempt::of(request);
            steady.upstream = Some(Attempt { error: delay.or(attempt.error), ..attempt });
        }
    }

    /// Counts the result of a steady request, and frees its connection.
    pub(super) fn on_steady_result(&mut self, request: Request, result: &NetResult) {
        let Some(steady) = &request.steady else { return };
        let Some(plan) = self.traffic.steady.stream(steady.stream).map(|it| it.plan.clone()) else {
            return;
        };
        let Attempt { error, backend, pod } = self.view().decisive_attempt(&request, result, &plan);
        let index = steady.index;
        let sent = request.sent;
        let ended = self.sim.now;
        if matches!(result, NetResult::Response(_, response) if response.code < 400) {
            let history = Arc::make_mut(&mut self.traffic.steady.history);
            let ip = backend.map(|it| it.ip);
            history.add_answer(ended, ip);
            self.count_answer(steady.stream, index, ended.since(sent), ip.zip(pod));
        } else {
            let deadline = steady.started + plan.timeout;
            let was_in_time = matches!(request.phase, Phase::Serving(at, _) if at < deadline);
            let (cause, error) =
                match (Cause::of(result, error.as_ref()), was_in_time && steady.started > sent) {
                    _ if !self.sim.network.is_up(request.source.host) => (Cause::ClientDown, None),
                    (Cause::SlowResponse, true) => (Cause::NoFreeConnection, None),
                    (cause, _) => (cause, error),
                };
            let symptom = Symptom::of(result);
            let plan = plan.clone();
            let client = request.source.host;
            let failure =
                Failure { plan, index, client, sent, ended, cause, symptom, error, backend };
            self.traffic.steady.add_failure(steady.stream, failure);
        }
        let Some(stream) = self.traffic.steady.stream(steady.stream) else { return };
        if plan.connections > 0 {
            let is_answered = matches!(result, NetResult::Response(..));
            stream.idle.push_back(request.connection.filter(|_| is_answered));
            // A refusal comes back at once, to the loop that has sent the request.
            if !matches!(result, NetResult::Refused(_) | NetResult::BadCertificate(..)) {
                self.send_waiting(steady.stream);
            }
        }
    }

    fn count_answer(
        &mut self,
        id: u32,
        index: u64,
        latency: Duration,
        by: Option<(Ipv4Addr, Object)>,
    ) {
        let Some(stream) = self.traffic.steady.stream(id) else { return };
        stream.tally.add_answer(index, latency);
        let Some((ip, pod)) = by else { return };
        let known = stream.answers.get(&ip).filter(|(known, _)| known.uid() == pod.uid());
        let count = known.map_or(1, |(_, count)| count + 1);
        stream.answers.insert(ip, (pod, count));
    }
}

impl Plan {
    fn has_target_of(&self, other: &Self) -> bool {
        self.target == other.target && self.service.namespace() == other.service.namespace()
    }
}
