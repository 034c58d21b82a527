//! Steady traffic: the users of an application, who send requests at a fixed rate.
//!
//! `command` is the terminal's `traffic`, and `plan` finds the way to its target. `results` counts
//! what comes back, and `report` prints it. `history`, `recent`, `meter` and `route` serve
//! observers. The requests take the path of any other, without DNS and without records.
//!
//! Invariant: memory depends on the rate, the timeout and the cluster's pod addresses, not on how
//! long traffic runs.

mod call_list;
mod command;
mod failure;
mod history;
mod meter;
mod plan;
mod recent;
mod report;
mod results;
mod route;

use std::collections::VecDeque;
use std::net::Ipv4Addr;
use std::sync::Arc;

pub use super::spans::Span;
pub use command::RATE_MAX;
pub use failure::{Backend, Cause, Failure, Symptom};
pub use history::{History, Period};
pub use meter::{Meter, Rates};
pub use plan::{Plan, Way};
pub use recent::Second;

use self::plan::Options;
use self::recent::Recent;
use self::report::Tally;
use super::connections::Connection;
use super::request::Request;
use super::routing::PacketSource;
use super::{CallTrace, DataPlane};
use crate::event::Event;
use orrery_api::{Object, Str, Value};
use orrery_app::{Call, ObjectRef};
use orrery_sim::{Duration, HostId, Map, Time};
use orrery_userland::net::NetRequest;

/// The most calls that are counted. Beyond it, all their counts start again.
const CALL_METERS_MAX: usize = 10_000;

#[derive(Clone, Default, Debug)]
#[non_exhaustive]
pub struct SteadyTraffic {
    /// The streams that run, and those that have stopped since one was last started.
    pub streams: Vec<Stream>,
    pub history: Arc<History>,
    /// The calls that users' requests have caused, by port, host and caller.
    call_meters: Map<(u16, Str, ObjectRef), Meter>,
    last_stream: u32,
}

/// One host and path of a target.
#[derive(Clone, Debug)]
pub struct Route {
    pub plan: Arc<Plan>,
    pub meter: Meter,
    /// The requests that got past the ingress controller, if there is one.
    pub forwarded: Meter,
}

/// The requests to one target.
#[derive(Clone, Debug)]
pub struct Stream {
    id: u32,
    options: Options,
    /// The plan of the first route.
    pub plan: Arc<Plan>,
    /// The routes, which get the requests in turn.
    pub routes: Vec<Route>,
    /// The generation of the target from which the routes were read.
    generation: i64,
    pub started: Time,
    pub is_running: bool,
    /// The number of requests that have become due.
    sent: u64,
    source: Arc<PacketSource>,
    /// The keep-alive connections without a request, in turn, each with the port that was dialed;
    /// `None` for one that is closed.
    idle: VecDeque<Option<(u16, Connection)>>,
    /// The number of requests that wait for a connection: the latest of `sent`.
    waiting: u64,
    tally: Tally,
    recent: Recent,
    /// By address, the last pod that a request was sent to.
    pub pods: Map<Ipv4Addr, PodMeter>,
}

/// The requests of a stream that were sent to one pod.
#[derive(Clone, Debug)]
pub struct PodMeter {
    pub pod: Object,
    pub meter: Meter,
    /// The requests that timed out.
    pub timeouts: Meter,
}

/// What marks a request as one of steady traffic.
#[derive(Clone, Debug)]
pub(super) struct SteadyRequest {
    stream: u32,
    pub plan: Arc<Plan>,
    index: u64,
    /// The time at which it had a connection to use.
    started: Time,
}

impl Route {
    fn new(plan: Plan) -> Self {
        Self { plan: plan.into(), meter: Meter::default(), forwarded: Meter::default() }
    }
}

impl Stream {
    /// Returns the node that sends the requests, or by which they enter. If no node answers for a
    /// load balancer's address, it is the user's machine.
    pub fn client(&self) -> HostId {
        self.source.host
    }

    /// Returns the numbers of answered and of failed requests.
    pub fn counts(&self) -> [u64; 2] {
        [self.tally.answered(), self.tally.failed()]
    }

    /// Returns the number of answered requests for which an optional call failed.
    pub fn degraded(&self) -> u64 {
        self.tally.degraded
    }

    /// Returns the failure of the first such call of the latest degraded request.
    pub fn latest_degraded(&self) -> Option<&Arc<Failure>> {
        self.tally.latest_degraded.as_ref()
    }

    /// Returns the number of requests for which a call was left out because of a limit.
    pub fn truncated(&self) -> u64 {
        self.tally.truncated
    }

    /// Returns the results of up to 20 seconds that have ended, oldest first.
    pub fn last_seconds(&self, now: Time) -> Vec<Second> {
        self.recent.seconds(now)
    }

    /// Returns the meters of a pod, which replace those of an earlier pod with its address.
    fn meters_of(&mut self, ip: Ipv4Addr, pod: Object) -> &mut PodMeter {
        let new =
            || PodMeter { pod: pod.clone(), meter: Meter::default(), timeouts: Meter::default() };
        let known = self.pods.entry_or(ip, new);
        if known.pod.uid() != pod.uid() {
            *known = new();
        }
        known.pod = pod;
        known
    }

    fn due(&self, index: u64) -> Time {
        self.started + Duration::from_micros(index * 1_000_000 / u64::from(self.plan.rate))
    }

    fn count_on_route(&mut self, plan: &Arc<Plan>, failure: Option<&Failure>, now: Time) {
        if let Some(route) = self.routes.iter_mut().find(|route| Arc::ptr_eq(&route.plan, plan)) {
            route.meter.count(failure.is_some(), now);
            if failure.is_none_or(|failure| failure.root > 0) {
                route.forwarded.count(failure.is_some(), now);
            }
        }
    }
}

impl SteadyTraffic {
    /// Returns what `traffic report -o json` prints.
    pub fn report(&self) -> Value {
        report::to_value(&self.streams)
    }

    /// Returns how often users' requests have caused a call of a workload, if they have.
    pub fn call_meter(&self, caller: &ObjectRef, call: &Call) -> Option<&Meter> {
        self.call_meters.get(&(call.port, call.host.clone(), caller.clone()))
    }

    pub(super) fn count_call(
        &mut self,
        caller: &ObjectRef,
        call: &Call,
        has_failed: bool,
        now: Time,
    ) {
        let key = (call.port, call.host.clone(), caller.clone());
        if let Some(meter) = self.call_meters.get_mut(&key) {
            return meter.count(has_failed, now);
        }
        if self.call_meters.len() >= CALL_METERS_MAX {
            self.call_meters = Map::default();
        }
        self.call_meters.entry_or(key, Meter::default).count(has_failed, now);
    }

    fn stream(&mut self, id: u32) -> Option<&mut Stream> {
        self.streams.iter_mut().find(|stream| stream.id == id)
    }
}

impl DataPlane<'_> {
    /// Starts a stream through `node`, in place of any other to the same target.
    fn start_stream(&mut self, options: Options, plans: Vec<Plan>, node: HostId) {
        let routes: Vec<Route> = plans.into_iter().map(Route::new).collect();
        let plan = routes[0].plan.clone();
        let source = self.view().user_source(&plan, node).into();
        let generation = self.view().stored(&options.entry).map_or(0, |it| it.meta().generation);
        let steady = &mut self.traffic.steady;
        steady.streams.retain(|it| it.is_running && it.plan.entry != plan.entry);
        if steady.streams.is_empty() {
            steady.call_meters = Map::default();
        }
        Arc::make_mut(&mut steady.history).begin(self.sim.now);
        steady.last_stream = steady.last_stream.wrapping_add(1);
        steady.streams.push(Stream {
            id: steady.last_stream,
            options,
            idle: vec![None; plan.connections as usize].into(),
            plan,
            routes,
            generation,
            started: self.sim.now,
            is_running: true,
            sent: 0,
            source,
            waiting: 0,
            tally: Tally::default(),
            recent: Recent::new(self.sim.now),
            pods: Map::default(),
        });
        self.sim.queue.push(self.sim.now, Event::SteadyTraffic(steady.last_stream));
    }

    /// Sends the request of a stream that is due, and schedules the next.
    pub(crate) fn send_steady_request(&mut self, id: u32) {
        let mut streams = self.traffic.steady.streams.iter();
        let Some(at) = streams.position(|it| it.id == id && it.is_running) else { return };
        self.follow_rules(at);
        self.follow_entry_node(at);
        let stream = &mut self.traffic.steady.streams[at];
        self.sim.queue.push(stream.due(stream.sent + 1), Event::SteadyTraffic(id));
        stream.sent += 1;
        stream.waiting += 1;
        self.send_waiting(id);
    }

    /// Reads the routes of the stream at an index again, if its rules have changed. Users learn
    /// of that within a second.
    fn follow_rules(&mut self, at: usize) {
        let stream = &self.traffic.steady.streams[at];
        let is_due = stream.plan.is_ingress && stream.sent.is_multiple_of(stream.plan.rate.into());
        if !is_due || !self.config.has_outside_users {
            return;
        }
        let view = self.view();
        let Ok(generation) = view.stored(&stream.plan.entry).map(|it| it.meta().generation) else {
            return;
        };
        if generation != stream.generation
            && let Ok(plans) = view.plans(&stream.options)
        {
            let source = view.user_source(&plans[0], stream.client()).into();
            let stream = &mut self.traffic.steady.streams[at];
            stream.routes = plans.into_iter().map(Route::new).collect();
            stream.plan = stream.routes[0].plan.clone();
            stream.generation = generation;
            stream.source = source;
        }
    }

    /// Moves the stream at an index to another node, if its way leads there now.
    fn follow_entry_node(&mut self, at: usize) {
        let stream = &self.traffic.steady.streams[at];
        let view = self.view();
        let current = stream.client();
        let Some(node) = view.entry_node(&stream.plan, Some(current)).filter(|it| *it != current)
        else {
            return;
        };
        let source = view.user_source(&stream.plan, node).into();
        let is_lost = !view.has_rules(current) || view.is_entry_lost(&stream.plan, current);
        let stream = &mut self.traffic.steady.streams[at];
        stream.source = source;
        if is_lost {
            stream.idle.iter_mut().for_each(|connection| *connection = None);
        }
    }

    /// Sends a stream's waiting requests, as far as it has connections for them.
    fn send_waiting(&mut self, id: u32) {
        let now = self.sim.now;
        while let Some(stream) = self.traffic.steady.stream(id).filter(|it| it.waiting > 0) {
            let index = stream.sent - stream.waiting;
            let plan = stream.routes[(index % stream.routes.len() as u64) as usize].plan.clone();
            let source = stream.source.clone();
            let sent = stream.due(index);
            let node = source.host;
            let is_late = now >= sent + plan.timeout;
            if !is_late && plan.connections > 0 && stream.idle.is_empty() {
                return;
            }
            stream.waiting -= 1;
            let client = if plan.way == Way::ClusterIp { node } else { self.topology.user_host() };
            let ip = self.view().dialed_ip(&plan, node);
            let is_entry_lost = self.view().is_entry_lost(&plan, node);
            let dialed_port = plan.dialed_port;
            let intent = NetRequest::Http(plan.fetch.clone());
            let mut request = Request::new(intent, source, ip, CallTrace::unrecorded(client), sent);
            request.steady = Some(SteadyRequest { stream: id, plan, index, started: now });
            if is_late || is_entry_lost {
                let cause = is_late.then_some(Cause::NoFreeConnection);
                self.count_failure(&request, Symptom::ConnectTimeout, cause);
                continue;
            }
            let idle = self.traffic.steady.stream(id).and_then(|it| it.idle.pop_front()?);
            request.connection = idle.filter(|(port, _)| *port == dialed_port).map(|(_, it)| it);
            let number = self.traffic.requests.next_number();
            self.start_request((client, number), request);
        }
    }
}
