//! API Priority and Fairness: queues or rejects requests when the server is overloaded.
//!
//! Models apiserver/pkg/server/filters/priority-and-fairness.go and apiserver/pkg/util/flowcontrol.
//! Each request belongs to a flow, and each flow to a priority level. A level has a limited number
//! of seats, and queues for requests that find none free. A watch holds a seat only until it is
//! established.
//!
//! Invariant: while fewer requests are in flight than the smallest level's limit, requests are
//! neither classified nor tracked.

mod dropped;
mod levels;
mod schemas;

use std::sync::Arc;

use super::jobs::Job;
use super::{Apiserver, Out, Timer, WatchCache, authorization};
use dropped::Dropped;
use levels::Level;
use orrery_api::rpc::{Answer, Call};
use orrery_api::{Change, HttpResponse, Reason, Resource, Status, Str};
use orrery_sim::{Duration, Time, VecMap};
use schemas::{CATCH_ALL, Flow, Schemas};

/// Maximum time a request stays queued: a quarter of the request timeout.
const PATIENCE: Duration = Duration::from_secs(15);
/// Interval at which seats are redistributed between levels. Models borrowingAdjustmentPeriod.
const ADJUSTMENT: Duration = Duration::from_secs(10);
/// The 429 message, as the HTTP body and (below) as client-go reports it.
const TOO_MANY: &str = "Too many requests, please try again later.\n";
const TRY_AGAIN: &str =
    "the server has received too many requests and has asked us to try again later";

/// The state of API Priority and Fairness.
#[derive(Clone, Debug, Default)]
pub struct Fairness {
    /// Built from the watch cache on the first request; reset when the configuration changes.
    known: Option<Box<Known>>,
    /// Whether any request may be queued.
    pub is_waited_on: bool,
}

/// The FlowSchemas, and the priority levels with their queues.
#[derive(Clone, Debug)]
struct Known {
    /// The smallest limit of any level. With fewer requests in flight, no level can be full.
    light: usize,
    schemas: Schemas,
    levels: Vec<Level<Job>>,
    adjusted: Time,
    dropped: VecMap<Str, Dropped>,
}

impl Fairness {
    /// Returns whether a request can start unclassified, given the number in flight.
    fn is_light(&self, under_way: usize) -> bool {
        !self.is_waited_on && self.known.as_ref().is_some_and(|known| under_way < known.light)
    }

    /// Removes and returns the queued requests that match `predicate`, which takes the queue ticket
    /// and the job.
    fn leave(&mut self, is_it: impl Fn(u32, &Job) -> bool) -> Vec<Job> {
        let levels = self.known.iter_mut().flat_map(|known| known.levels.iter_mut());
        levels.flat_map(|level| level.leave(&is_it)).collect()
    }

    /// Drops the matching queued requests, when a client cancels or disconnects.
    pub fn forget(&mut self, is_it: impl Fn(&Job) -> bool) {
        self.leave(|_, job| is_it(job));
    }
}

impl Known {
    fn new(cache: &WatchCache, total: usize, now: Time) -> Self {
        let levels: Vec<Level<Job>> = levels::of(cache, u32::try_from(total).unwrap_or(u32::MAX));
        let schemas = Schemas::of(cache, |name| levels.iter().any(|level| level.name == name));
        let dropped = VecMap::new();
        let mut known = Self { light: 0, schemas, levels, adjusted: now, dropped };
        known.weigh();
        known
    }

    /// Recomputes the smallest limit of any level.
    fn weigh(&mut self) {
        let limits = self.levels.iter().filter_map(|level| level.limit);
        self.light = limits.min().map_or(usize::MAX, |limit| limit as usize);
    }

    fn flow(&self, job: &Job) -> Flow {
        let request = &job.request;
        // Loopback, connect and userless requests are exempt.
        let is_counted = job.client.is_some() && !matches!(request.call, Call::Connect { .. });
        match is_counted && !request.user.is_empty() {
            true => {
                let who = authorization::who(request);
                self.schemas.flow(&who, &authorization::access(&request.call))
            }
            false => Flow { level: Str::new_static("exempt"), hash: 0 },
        }
    }
}

impl Apiserver {
    /// Starts a request, queues it, or rejects it with 429.
    pub(super) fn admit(&mut self, mut job: Job, out: &mut Out) {
        if self.fairness.known.is_none() {
            let (reads, writes) = self.settings.inflight_max;
            let known = Known::new(&self.cache, reads + writes, out.now());
            self.fairness.known = Some(Box::new(known));
        }
        if self.fairness.is_light(self.jobs.len()) {
            return self.proceed(job, out);
        }
        let Some(known) = &mut self.fairness.known else { return self.proceed(job, out) };
        if out.now().since(known.adjusted) >= ADJUSTMENT {
            levels::adjust(&mut known.levels);
            known.adjusted = out.now();
            known.weigh();
        }
        let flow = known.flow(&job);
        job.level = Some(flow.level.clone());
        let under_way = self.under_way(&flow.level);
        let Some(known) = &mut self.fairness.known else { return };
        let level = known.levels.iter_mut().find(|level| level.name == flow.level);
        let Some((level, limit)) = level.and_then(|level| level.limit.map(|limit| (level, limit)))
        else {
            return self.proceed(job, out);
        };
        let waiting = u32::try_from(level.waiting()).unwrap_or(u32::MAX);
        level.peak = level.peak.max(under_way.saturating_add(waiting).saturating_add(1));
        if under_way < limit && waiting == 0 {
            return self.proceed(job, out);
        }
        let number = self.next;
        match level.wait(flow.hash, number, job) {
            Ok(()) => {
                self.next = self.next.wrapping_add(1).max(super::FIRST_JOB);
                self.fairness.is_waited_on = true;
                out.timer(PATIENCE, Timer::GiveUpTurn(number));
            }
            Err(job) => self.turn_away(job, out),
        }
    }

    /// Starts queued requests for which a seat has become free.
    pub(super) fn give_turns(&mut self, out: &mut Out) {
        let levels = self.fairness.known.iter().flat_map(|known| known.levels.iter());
        let waited_on = levels.filter(|level| level.waiting() > 0);
        let waited_on: Vec<Str> = waited_on.map(|level| level.name.clone()).collect();
        self.fairness.is_waited_on = !waited_on.is_empty();
        for name in waited_on {
            loop {
                let under_way = self.under_way(&name);
                let mut levels = self.fairness.known.iter_mut().flat_map(|known| &mut known.levels);
                let level = levels.find(|level| level.name == name);
                let level = level.filter(|level| level.limit.is_none_or(|max| under_way < max));
                let Some(job) = level.and_then(Level::next) else { break };
                self.proceed(job, out);
            }
        }
    }

    /// Rejects the request queued under `ticket`, whose wait has timed out.
    pub(super) fn give_up_turn(&mut self, number: u32, out: &mut Out) {
        for job in self.fairness.leave(|other, _| other == number) {
            self.turn_away(job, out);
        }
    }

    /// Reloads the configuration if a FlowSchema or PriorityLevelConfiguration changed.
    pub(super) fn follow_flows(&mut self, changes: &[Arc<Change>], out: &mut Out) {
        const RULES: [Resource; 2] = [Resource::FLOWSCHEMAS, Resource::PRIORITYLEVELCONFIGURATIONS];
        if changes.iter().any(|change| RULES.contains(&change.object().resource())) {
            self.sort_flows(out);
        }
    }

    /// Discards the cached configuration and reclassifies all queued requests.
    pub(super) fn sort_flows(&mut self, out: &mut Out) {
        let waiting = self.fairness.leave(|_, _| true);
        self.fairness = Fairness::default();
        waiting.into_iter().for_each(|job| self.admit(job, out));
    }

    /// Returns the number of in-flight requests at a priority level.
    fn under_way(&mut self, level: &str) -> u32 {
        let Some(known) = &self.fairness.known else { return 0 };
        let mut count = 0;
        for job in self.jobs.values_mut() {
            if job.level.is_none() {
                job.level = Some(known.flow(job).level);
            }
            count += u32::from(job.level.as_deref() == Some(level));
        }
        count
    }

    fn turn_away(&mut self, mut job: Job, out: &mut Out) {
        let level = job.level.clone().unwrap_or(Str::new_static(CATCH_ALL));
        let dropped = self.fairness.known.as_mut().map(|known| known.dropped.entry(level));
        let secs = dropped.map_or(1, |dropped| dropped.or_default().count(out.now().as_secs()));
        job.stages.reached = super::Stage::Fairness;
        let result = match job.form() {
            // The filter runs before content negotiation, so the body is plain text.
            Some(_) => {
                let text = HttpResponse::new(429, "text/plain; charset=utf-8", TOO_MANY);
                Ok(Answer::Http(HttpResponse { retry_after_secs: secs, ..text }.into()))
            }
            None => {
                let status = Status::new(429, Reason::TooManyRequests, TRY_AGAIN);
                Err(Status { retry_after_secs: secs, ..status })
            }
        };
        self.finish(job, result, out);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testkit::{Server, request};
    use orrery_api::rpc::{Part, Request};
    use orrery_api::{HttpRequest, Key};

    const MAYBE: &str = "{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, \
                         metadata: {name: jane}, subjects: [{kind: User, name: jane, apiGroup: \
                         rbac.authorization.k8s.io}], roleRef: {kind: ClusterRole, name: cluster-admin, \
                         apiGroup: rbac.authorization.k8s.io}}";

    fn count(codes: &[u16], code: u16) -> usize {
        codes.iter().filter(|other| **other == code).count()
    }

    #[test]
    fn who_finds_no_seat_waits_in_a_queue_and_only_then_hears_of_it() {
        let get = Call::Get {
            resource: Resource::CONFIGMAPS,
            key: Key::new("default", "none"),
            part: Part::Main,
        };
        let http = HttpRequest::get("/api/v1/namespaces/default/configmaps/none");
        for call in [get, Call::Http(http.into())] {
            let mut server = Server::new();
            server.create(MAYBE).unwrap();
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
