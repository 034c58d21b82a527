//! API Priority and Fairness: queues or rejects requests when the server is overloaded.
//!
//! Models apiserver/pkg/server/filters/priority-and-fairness.go and apiserver/pkg/util/flowcontrol.
//! Each request belongs to a flow, and each flow to a priority level. A level has a limited number
//! of seats, and queues for requests that find none free. A watch holds a seat only until it is
//! established.
//!
//! Invariant: while fewer requests are in flight than the smallest level's limit, requests are
//! neither classified nor tracked.
//!
//! Departure: every request takes one seat, however much it reads.

mod dropped;
mod levels;
mod schemas;

use std::sync::Arc;

use super::inflight::RequestJob;
use super::{Apiserver, Out, Timer, WatchCache, authorization};
use dropped::DroppedRequestsTracker;
use levels::PriorityLevel;
use orrery_api::rpc::{Call, ResponseBody};
use orrery_api::{Change, HttpResponse, Reason, Resource, Status, Str};
use orrery_sim::{Duration, Time, VecMap};
use schemas::{CATCH_ALL, Flow, FlowSchemas};

/// Maximum time a request stays queued: a quarter of the request timeout.
const QUEUE_WAIT_MAX: Duration = Duration::from_secs(15);
/// Interval at which seats are redistributed between levels. Models borrowingAdjustmentPeriod.
const ADJUSTMENT_PERIOD: Duration = Duration::from_secs(10);
/// The 429 message, as the HTTP body and (below) as client-go reports it.
const REJECTION_BODY: &str = "Too many requests, please try again later.\n";
const REJECTION_MESSAGE: &str =
    "the server has received too many requests and has asked us to try again later";

/// The state of API Priority and Fairness.
#[derive(Clone, Debug, Default)]
pub(crate) struct Fairness {
    /// Built from the watch cache on the first request; reset when the configuration changes.
    control: Option<Box<FlowControl>>,
    /// Whether any request may be queued.
    pub has_queued: bool,
}

/// The FlowSchemas, and the priority levels with their queues.
#[derive(Clone, Debug)]
struct FlowControl {
    /// The smallest limit of any level. With fewer requests in flight, no level can be full.
    min_limit: usize,
    schemas: FlowSchemas,
    levels: Vec<PriorityLevel<Box<RequestJob>>>,
    adjusted_at: Time,
    dropped: VecMap<Str, DroppedRequestsTracker>,
}

impl Fairness {
    /// Returns whether a request can start unclassified, given the number in flight.
    fn is_below_limits(&self, in_flight: usize) -> bool {
        !self.has_queued
            && self.control.as_ref().is_some_and(|control| in_flight < control.min_limit)
    }

    /// Removes and returns the queued requests that match `predicate`, which takes the queue ticket
    /// and the job.
    #[expect(clippy::vec_box, reason = "a job stays in its box")]
    fn remove_queued(
        &mut self,
        predicate: impl Fn(u32, &RequestJob) -> bool,
    ) -> Vec<Box<RequestJob>> {
        let levels = self.control.iter_mut().flat_map(|control| control.levels.iter_mut());
        levels.flat_map(|level| level.remove_queued(|ticket, job| predicate(ticket, job))).collect()
    }

    /// Drops the matching queued requests, when a client cancels or disconnects.
    pub(crate) fn cancel_queued(&mut self, predicate: impl Fn(&RequestJob) -> bool) {
        self.remove_queued(|_, job| predicate(job));
    }
}

impl FlowControl {
    fn new(cache: &WatchCache, total: usize, now: Time) -> Self {
        let levels: Vec<PriorityLevel<Box<RequestJob>>> =
            levels::from_cache(cache, u32::try_from(total).unwrap_or(u32::MAX));
        let schemas =
            FlowSchemas::from_cache(cache, |name| levels.iter().any(|level| level.name == name));
        let dropped = VecMap::new();
        let mut control = Self { min_limit: 0, schemas, levels, adjusted_at: now, dropped };
        control.update_min_limit();
        control
    }

    /// Recomputes the smallest limit of any level.
    fn update_min_limit(&mut self) {
        let limits = self.levels.iter().filter_map(|level| level.limit);
        self.min_limit = limits.min().map_or(usize::MAX, |limit| limit as usize);
    }

    fn classify(&self, job: &RequestJob) -> Flow {
        let request = &job.request;
        // Loopback, connect and userless requests are exempt.
        let is_counted = job.client.is_some() && !matches!(request.call, Call::Connect { .. });
        match is_counted && !request.user.is_empty() {
            true => {
                let subject = authorization::subject(request);
                self.schemas.classify(&subject, &authorization::access(&request.call))
            }
            false => Flow { level: Str::new_static("exempt"), id: None },
        }
    }
}

impl Apiserver {
    /// Starts a request, queues it, or rejects it with 429.
    pub(super) fn admit(&mut self, mut job: Box<RequestJob>, out: &mut Out) {
        if self.fairness.control.is_none() {
            let (reads, writes) = self.settings.inflight_max;
            let control = FlowControl::new(&self.cache, reads + writes, out.now());
            self.fairness.control = Some(Box::new(control));
        }
        if self.fairness.is_below_limits(self.inflight.len()) {
            return self.dispatch(job, out);
        }
        let Some(control) = &mut self.fairness.control else { return self.dispatch(job, out) };
        if out.now().since(control.adjusted_at) >= ADJUSTMENT_PERIOD {
            levels::adjust(&mut control.levels);
            control.adjusted_at = out.now();
            control.update_min_limit();
        }
        let flow = control.classify(&job);
        job.priority_level = Some(flow.level.clone());
        let in_flight = self.in_flight(&flow.level);
        let Some(control) = &mut self.fairness.control else { return };
        let level = control.levels.iter_mut().find(|level| level.name == flow.level);
        let Some((level, limit)) = level.and_then(|level| level.limit.map(|limit| (level, limit)))
        else {
            return self.dispatch(job, out);
        };
        let waiting = u32::try_from(level.waiting()).unwrap_or(u32::MAX);
        level.peak = level.peak.max(in_flight.saturating_add(waiting).saturating_add(1));
        if in_flight < limit && waiting == 0 {
            return self.dispatch(job, out);
        }
        let ticket = self.next_id;
        match level.enqueue(flow.hash(), ticket, job) {
            Ok(()) => {
                self.next_id = self.next_id.wrapping_add(1).max(super::FIRST_REQUEST_ID);
                self.fairness.has_queued = true;
                out.timer(QUEUE_WAIT_MAX, Timer::GiveUpTurn(ticket));
            }
            Err(job) => self.reject_too_many_requests(job, out),
        }
    }

    /// Starts queued requests for which a seat has become free.
    pub(super) fn dispatch_queued(&mut self, out: &mut Out) {
        let levels = self.fairness.control.iter().flat_map(|control| control.levels.iter());
        let backlogged = levels.filter(|level| level.waiting() > 0);
        let backlogged: Vec<Str> = backlogged.map(|level| level.name.clone()).collect();
        self.fairness.has_queued = !backlogged.is_empty();
        for name in backlogged {
            loop {
                let in_flight = self.in_flight(&name);
                let mut levels =
                    self.fairness.control.iter_mut().flat_map(|control| &mut control.levels);
                let level = levels.find(|level| level.name == name);
                let level = level.filter(|level| level.limit.is_none_or(|max| in_flight < max));
                let Some(job) = level.and_then(PriorityLevel::dequeue) else { break };
                self.dispatch(job, out);
            }
        }
    }

    /// Rejects the request queued under `ticket`, whose wait has timed out.
    pub(super) fn time_out_queued(&mut self, ticket: u32, out: &mut Out) {
        for job in self.fairness.remove_queued(|other, _| other == ticket) {
            self.reject_too_many_requests(job, out);
        }
    }

    /// Reloads the configuration if a FlowSchema or PriorityLevelConfiguration changed.
    pub(super) fn handle_flow_control_changes(&mut self, changes: &[Arc<Change>], out: &mut Out) {
        const CONFIG_RESOURCES: [Resource; 2] =
            [Resource::FLOWSCHEMAS, Resource::PRIORITYLEVELCONFIGURATIONS];
        if changes.iter().any(|change| CONFIG_RESOURCES.contains(&change.object().resource())) {
            self.reset_flow_control(out);
        }
    }

    /// Discards the cached configuration and reclassifies all queued requests.
    pub(super) fn reset_flow_control(&mut self, out: &mut Out) {
        let waiting = self.fairness.remove_queued(|_, _| true);
        self.fairness = Fairness::default();
        waiting.into_iter().for_each(|job| self.admit(job, out));
    }

    /// Returns the number of in-flight requests at a priority level.
    fn in_flight(&mut self, level: &str) -> u32 {
        let Some(control) = &self.fairness.control else { return 0 };
        let mut count = 0;
        for job in self.inflight.values_mut() {
            if job.priority_level.is_none() {
                job.priority_level = Some(control.classify(job).level);
            }
            count += u32::from(job.priority_level.as_deref() == Some(level));
        }
        count
    }

    fn reject_too_many_requests(&mut self, mut job: Box<RequestJob>, out: &mut Out) {
        let level = job.priority_level.clone().unwrap_or(Str::new_static(CATCH_ALL));
        let dropped = self.fairness.control.as_mut().map(|control| control.dropped.entry(level));
        let secs = dropped.map_or(1, |dropped| dropped.or_default().record(out.now().as_secs()));
        job.stages.reached = super::Stage::Fairness;
        let result = match job.form() {
            // The filter runs before content negotiation, so the body is plain text.
            Some(_) => {
                let text = HttpResponse::new(429, "text/plain; charset=utf-8", REJECTION_BODY);
                Ok(ResponseBody::Http(HttpResponse { retry_after_secs: secs, ..text }.into()))
            }
            None => {
                let status = Status::new(429, Reason::TooManyRequests, REJECTION_MESSAGE);
                Err(Status { retry_after_secs: secs, ..status })
            }
        };
        self.finish(job, result, out);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testkit::{TestServer, request};
    use orrery_api::rpc::{Part, Request};
    use orrery_api::{HttpRequest, Key};

    const JANE_BINDING: &str = "{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, \
                         metadata: {name: jane}, subjects: [{kind: User, name: jane, apiGroup: \
                         rbac.authorization.k8s.io}], roleRef: {kind: ClusterRole, name: cluster-admin, \
                         apiGroup: rbac.authorization.k8s.io}}";

    fn count(codes: &[u16], code: u16) -> usize {
        codes.iter().filter(|other| **other == code).count()
    }

    #[test]
    fn requests_are_rejected_only_when_seats_and_queues_are_full() {
        let get = Call::Get {
            resource: Resource::CONFIGMAPS,
            key: Key::new("default", "none"),
            part: Part::Main,
        };
        let http = HttpRequest::get("/api/v1/namespaces/default/configmaps/none");
        for call in [get, Call::Http(http.into())] {
            let mut server = TestServer::new();
            server.create(JANE_BINDING).unwrap();
            let mut flood = |user: &str, times| {
                let request = Request { user: user.into(), ..request(call.clone()) };
                let codes = server.flood(vec![request; times]);
                assert_eq!(codes.len(), times, "every request gets a response");
                (count(&codes, 404), count(&codes, 429))
            };
            // The level has 56 seats, and a hand is six queues of 50 each.
            assert_eq!(flood("jane", 1000), (356, 644));
            // Ten seconds later, the other levels have lent their unused seats.
            assert!(flood("jane", 1000).0 > 600);
            // The administrator's level is exempt.
            assert_eq!(flood("kubernetes-admin", 2000), (2000, 0));
        }
    }
}
