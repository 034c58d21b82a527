//! Watches a run, and collects the facts from which `verdict` gives each failure its cause.
//!
//! Invariant: a failure is unavoidable only if its request went to a pod that the disruption itself
//! took down, before the nodes could know, and while another pod worked. Any other has a cause.

mod facts;
mod outcome;

use std::net::Ipv4Addr;
use std::time::Duration;

use super::assumptions::Times;
use super::cause::Cause;
use super::census::{self, Census};
use super::release;
use super::tested::TestedWorkload;
use super::verdict::{self, Ending, Facts, Request, Target};
use orrery_api::labels::Selector;
use orrery_api::types::Pod;
use orrery_api::{Key, Object, Resource};
use orrery_cluster::steady::{Cause as RequestCause, Failure, Span, Symptom};
use orrery_cluster::{CallError, Moment, Time};
use orrery_finding_texts::stress as texts;
use orrery_load::driver::Driver;
use orrery_load::words::{Words, both, in_each};
use orrery_report::{Disruption, Mark, Run};
use orrery_sim::{SharedSort, VecMap};

pub(crate) use outcome::{About, Evidence, Incident, Outcome};

/// The time that a change of a pod's status takes to reach its EndpointSlice, with a margin.
const ENDPOINT_MARGIN: Duration = Duration::from_secs(1);

/// A stretch of time in which fewer pods worked than the workload needs.
struct Outage {
    from: Time,
    until: Option<Time>,
    cause: Cause,
}

pub(crate) struct Observer<'a> {
    tested: &'a TestedWorkload,
    pub facts: Facts,
    times: Times,
    selector: Option<Selector>,
    pub census: Census,
    /// The census before the disruption.
    pub before: Census,
    began: Moment,
    /// The version of the pods at the last census.
    version: u64,
    /// The pods that the disruption takes down.
    victims: Vec<Object>,
    /// The time by which the API showed that all of them were down.
    pub noticed: Option<Time>,
    /// The fewest pods that have worked, and the first moment with so few.
    fewest: (usize, Moment),
    /// For each address that a pod behind the Service has had, whose pod had it last.
    owners: VecMap<Ipv4Addr, Target>,
    /// For each address, the last time at which its pod was seen terminating.
    stopping: VecMap<Ipv4Addr, Time>,
    outages: Vec<Outage>,
    /// The number of the last failed request that has been read.
    read: u64,
    /// The time at which each failed request was sent, and the interval of its stream.
    failed: Vec<(Time, Duration)>,
    pub last_failure: Time,
    /// The time at which each unavoidable failure was sent.
    unavoidable: Vec<Time>,
    incidents: Vec<Incident>,
    first_failure: Option<(Moment, Option<u64>)>,
    first_incident: Option<(Moment, Option<u64>)>,
}

impl<'a> Observer<'a> {
    pub(crate) fn new(
        tested: &'a TestedWorkload,
        driver: &Driver,
        disruption: Disruption,
        times: Times,
    ) -> Self {
        let selector = tested.service().map(|it| it.selector());
        let census = Census::take(driver, &tested.input, tested.workload(), selector.as_ref());
        Self {
            tested,
            facts: facts::at_start(tested, driver, disruption, &census),
            fewest: (census.working, driver.cluster.moment()),
            times,
            selector,
            before: census.clone(),
            census,
            began: driver.cluster.moment(),
            version: 0,
            victims: Vec::new(),
            noticed: None,
            read: driver.cluster.steady_traffic().history.failed,
            owners: VecMap::default(),
            stopping: VecMap::default(),
            outages: Vec::new(),
            failed: Vec::new(),
            last_failure: driver.cluster.now(),
            unavoidable: Vec::new(),
            incidents: Vec::new(),
            first_failure: None,
            first_incident: None,
        }
    }

    pub(crate) fn set_victims(&mut self, driver: &Driver, victims: Vec<Object>) {
        self.victims = victims;
        self.take_census(driver);
    }

    /// Advances time. Returns whether a pod of the workload was created or went away.
    pub(crate) fn advance(&mut self, driver: &mut Driver, length: Duration) -> bool {
        let until = driver.cluster.now() + length;
        let mut has_changed = false;
        while driver.cluster.step(until, &mut ()) {
            // The history keeps only its latest failures, so each event's are read at once.
            let history = &driver.cluster.steady_traffic().history;
            if history.failed > self.read {
                has_changed |= self.refresh(driver);
                for number in self.read + 1..=history.failed {
                    let own = history.failure(number).and_then(|it| self.tested.behind_entry(it));
                    if let Some(failure) = own.filter(|it| !self.is_of_callee(it)) {
                        self.add_failure(driver, &failure, number);
                    }
                }
                self.read = history.failed;
            }
        }
        driver.wait(until.since(driver.cluster.now()));
        self.refresh(driver) || has_changed
    }

    /// Takes a census if any pod has changed. Returns whether the set of pods has.
    fn refresh(&mut self, driver: &Driver) -> bool {
        let version = driver.cluster.collection(Resource::PODS).map_or(0, |it| it.version());
        if std::mem::replace(&mut self.version, version) == version {
            return false;
        }
        let before = std::mem::take(&mut self.census.pods);
        self.take_census(driver);
        // A pod can be deleted and gone between two looks.
        let gone =
            before.iter().filter(|old| self.census.pods.iter().all(|it| it.uid() != old.uid()));
        self.stopping.extend(gone.filter_map(address).map(|it| (it, driver.cluster.now())));
        !before.iter().map(Object::uid).eq(self.census.pods.iter().map(Object::uid))
    }

    fn take_census(&mut self, driver: &Driver) {
        let tested = self.tested;
        let now = driver.cluster.now();
        self.census =
            Census::take(driver, &tested.input, tested.workload(), self.selector.as_ref());
        self.facts.has_restarts = self.has_restarts();
        self.facts.has_passed_broken |= self.census.ready.iter().any(census::is_broken);
        let is_seen_down = |victim: &Object| {
            pod(driver, &victim.key()).is_none_or(|it| {
                it.uid() != victim.uid()
                    || !census::is_ready(it)
                    || census::restarts_of(it) > census::restarts_of(victim)
            })
        };
        if self.noticed.is_none() && self.victims.iter().all(is_seen_down) {
            self.noticed = Some(now);
        }
        // A crashed container may be back before its pod's status has shown that it was gone.
        if self.facts.disruption == Disruption::Crash && self.noticed.is_none() {
            self.census.working = self.census.working.saturating_sub(1);
        }
        for pod in &self.census.others {
            let owner = if census::is_of_job(pod) { Target::Job } else { Target::OtherWorkload };
            self.owners.extend(address(pod).map(|it| (it, owner)));
        }
        self.owners
            .extend(self.census.pods.iter().filter_map(address).map(|it| (it, Target::Live)));
        let deleted = self.census.pods.iter().filter(|it| it.meta().is_deleting());
        self.stopping.extend(deleted.filter_map(address).map(|it| (it, now)));
        if self.census.working < self.fewest.0 {
            self.fewest = (self.census.working, driver.cluster.moment());
        }
        let is_down = self.is_down();
        match self.outages.last_mut().filter(|it| it.until.is_none()) {
            Some(outage) if !is_down => outage.until = Some(now),
            None if is_down => {
                let cause = self.facts.cause_of_outage();
                self.outages.push(Outage { from: now, until: None, cause });
                if self.is_judged_by_pods() {
                    self.add_incident(cause, None, (driver.cluster.moment(), None));
                }
            }
            _ => {}
        }
    }

    fn is_down(&self) -> bool {
        self.census.working < self.facts.needed()
    }

    /// Returns whether an outage is itself the failure, because no request would show it.
    fn is_judged_by_pods(&self) -> bool {
        self.selector.is_none() || self.facts.needs_majority && !self.outages.is_empty()
    }

    /// Returns whether a container of a working version has restarted by itself.
    fn has_restarts(&self) -> bool {
        let is_spared = |pod: &&Object| {
            !census::is_broken(pod) && self.victims.iter().all(|it| it.uid() != pod.uid())
        };
        self.census.pods.iter().filter(is_spared).any(|pod| {
            let old = self.before.pods.iter().find(|it| it.uid() == pod.uid());
            census::restarts_of(pod) > old.map_or(0, census::restarts_of)
        })
    }

    /// Returns whether a request failed at another Service, whose workload has runs of its own.
    fn is_of_callee(&self, failure: &Failure) -> bool {
        let called = failed_call(failure).and_then(|it| it.service.as_ref());
        called.is_some_and(|key| self.tested.service().is_none_or(|it| it.key() != *key))
            || self.tested.fails_at_upstream(failure)
    }

    /// Collects the facts of a failed request.
    fn request(&self, driver: &Driver, failure: &Failure) -> Request {
        // The rules follow every change late.
        let is_soon_after = |at: Time| failure.sent <= at + self.times.lag + ENDPOINT_MARGIN;
        let is_cause = |outage: &&Outage| match failure.cause {
            RequestCause::NoEndpoints => true,
            RequestCause::NotListeningYet => false,
            _ => outage.from <= failure.sent && outage.until.is_none_or(is_soon_after),
        };
        let local_call = failed_call(failure).filter(|it| it.service.is_none());
        let caller = local_call.and_then(|it| it.caller.as_ref());
        let backend = failure.backend.as_ref();
        let ip = caller.map_or(backend.map(|it| it.ip), address);
        let name = caller.map(Object::name).or(backend.and_then(|it| it.name.as_deref()));
        let namespace = self.tested.workload().namespace();
        let server = name.and_then(|it| pod(driver, &Key::new(namespace, it)));
        let was_deleted = server.is_none_or(|it| it.meta().is_deleting());
        let stopped = ip.and_then(|it| self.stopping.get(&it).copied());
        let is_bad_gateway = self.tested.fails_at_local_upstream(failure);
        let is_within_pod = caller.is_some() || is_bad_gateway;
        let cause = if is_bad_gateway { RequestCause::PortClosed } else { failure.cause };
        let is_deleted = match cause {
            _ if is_within_pod => was_deleted,
            RequestCause::StaleRule if !self.facts.has_restarts => true,
            RequestCause::InFlightAtExit => was_deleted,
            // On a node's network, a deleted pod leaves its address to the node or to the next pod.
            _ => failure.symptom == Symptom::Refused && stopped.is_some_and(is_soon_after),
        };
        let is_victim = ip.is_some() && self.victims.iter().any(|it| address(it) == ip);
        let target = match ip.and_then(|it| self.owners.get(&it).copied()).unwrap_or(Target::Live) {
            _ if is_victim && self.noticed.is_none_or(is_soon_after) => Target::Victim,
            Target::Live if is_deleted => Target::Deleted,
            owner => owner,
        };
        let outage = self.outages.iter().rfind(is_cause).map(|it| it.cause);
        // Unlike kube-proxy, a controller does not fall back on pods that are terminating.
        let has_no_backend = cause == RequestCause::NoEndpoints && !failure.spans[0].uses_rules;
        let outage = outage.or_else(|| has_no_backend.then(|| self.facts.cause_of_outage()));
        Request { cause, target, is_within_pod, outage }
    }

    fn add_failure(&mut self, driver: &Driver, failure: &Failure, number: u64) {
        let opening = (driver.cluster.moment(), Some(number));
        self.failed.push((failure.sent, Duration::from_secs(1) / failure.plan.rate));
        self.last_failure = failure.ended;
        self.first_failure.get_or_insert(opening);
        match self.facts.cause_of_request(self.request(driver, failure)) {
            Some(cause) => self.add_incident(cause, Some(failure), opening),
            None => self.unavoidable.push(failure.sent),
        }
    }

    fn add_incident(
        &mut self,
        cause: Cause,
        failure: Option<&Failure>,
        opening: (Moment, Option<u64>),
    ) {
        self.first_incident.get_or_insert(opening);
        self.facts.is_overloaded |= cause == Cause::Overload;
        let is_at_edge = |it: &Failure| {
            matches!(it.cause, RequestCause::StaleRule | RequestCause::InFlightAtExit)
                || matches!(it.error, Some(CallError::Lagging(..)))
        };
        let is_incidental = cause != Cause::StopsEarly && failure.is_some_and(is_at_edge);
        let evidence = || in_each(|_| failure.map(ToString::to_string).unwrap_or_default());
        match self.incidents.iter_mut().find(|it| it.cause == cause) {
            Some(it) if it.is_incidental && !is_incidental => {
                (it.count, it.evidence, it.is_incidental) = (it.count + 1, evidence(), false);
            }
            Some(it) => it.count += 1,
            None => {
                self.incidents.push(Incident { is_incidental, ..Incident::new(cause, evidence()) })
            }
        }
    }

    /// Returns the longest time in which every request failed, or in which too few pods worked.
    fn longest_outage(&mut self, now: Time) -> Duration {
        if self.is_judged_by_pods() {
            let lengths = self.outages.iter().map(|it| it.until.unwrap_or(now).since(it.from));
            return lengths.max().unwrap_or_default();
        }
        longest_streak(&mut self.failed)
    }

    /// Ends the run. `stuck` says why its update or drain never ends.
    pub(crate) fn finish(
        mut self,
        driver: &Driver,
        is_recovered: bool,
        stuck: Option<(Cause, Evidence)>,
    ) -> Outcome {
        let ending = Ending {
            has_traffic: !self.is_judged_by_pods(),
            has_outage: !self.outages.is_empty(),
            longest_outage: self.longest_outage(driver.cluster.now()),
            is_stuck: stuck.is_some(),
            has_avoidable_failure: !self.incidents.is_empty(),
            has_failure: !self.failed.is_empty(),
        };
        let mark = ending.mark();
        // An outage that no request has met still stopped most pods.
        let shortage = self.facts.cause_of_shortage(self.fewest.0.max(1));
        if let Some(cause) =
            shortage.filter(|cause| self.incidents.iter().all(|it| it.cause != *cause))
        {
            let evidence = both(texts::ready_pods_fell(self.before.working, self.fewest.0));
            self.incidents.push(Incident::new(cause, evidence));
            self.first_incident.get_or_insert((self.fewest.1, None));
        }
        self.incidents.extend(stuck.map(|(cause, evidence)| Incident::new(cause, evidence)));
        let opening = self.first_incident.or(self.first_failure).unwrap_or((self.began, None));
        let unavoidable = self.unavoidable.iter().min().zip(self.unavoidable.iter().max());
        let mut outcome = Outcome {
            run: Run::new(mark, self.failed.len() as u64, ending.longest_outage),
            incidents: std::mem::take(&mut self.incidents),
            is_recovered,
            is_diverted: false,
            stuck_job: None,
            remark: Words::default(),
            stays_down: self.is_down(),
            unavoidable: unavoidable.map_or(Duration::ZERO, |(first, last)| last.since(*first)),
            opening: if mark == Mark::Stuck { (driver.cluster.moment(), None) } else { opening },
        };
        outcome.run.unavoidable = self.unavoidable.len() as u64;
        self.trace_to_faults(&mut outcome, driver);
        outcome
    }

    /// Leaves one incident for each fault, with the evidence that shows it best.
    fn trace_to_faults(&self, outcome: &mut Outcome, driver: &Driver) {
        if let Some(Outage { cause, .. }) = self.outages.first() {
            outcome.merge(*cause, |minor| verdict::is_part_of_outage(minor, *cause));
            let is_incidental = outcome.incident(*cause).is_some_and(|it| it.is_incidental);
            if self.facts.needs_majority && !self.facts.has_passed_broken {
                let lost =
                    texts::majority_lost(self.facts.pods, self.fewest.0, self.facts.needed());
                outcome.explain(*cause, both(lost));
            } else if (self.selector.is_none() || is_incidental) && !self.facts.has_passed_broken {
                outcome.explain(*cause, both(texts::ready_pods_fell(self.before.working, 0)));
            }
        }
        if let Some(item) = release::recreated(self.tested) {
            outcome.explain(Cause::RecreatedByTool, release::evidence(self.tested, item));
        }
        if outcome.incident(Cause::StopsEarly).is_some()
            && facts::has_failed_hook(self.tested, driver, &self.before, self.times)
        {
            outcome.merge(Cause::PreStopFails, |minor| minor == Cause::StopsEarly);
        }
    }
}

/// Returns the longest time in which every request failed, given the time at which each failed
/// request was sent and the interval of its stream.
pub(crate) fn longest_streak(failed: &mut [(Time, Duration)]) -> Duration {
    failed.shared_sort();
    let streaks = failed.chunk_by(|(sent, interval), (next, _)| *next < *sent + *interval * 3 / 2);
    streaks.map(|it| it.iter().map(|(_, interval)| *interval).sum()).max().unwrap_or_default()
}

/// Returns the call behind the workload's server at which a request failed.
fn failed_call(failure: &Failure) -> Option<&Span> {
    failure.spans.get(failure.root).filter(|_| failure.root > 0)
}

fn pod<'a>(driver: &'a Driver, key: &Key) -> Option<&'a Object> {
    driver.cluster.collection(Resource::PODS)?.get(key)
}

fn address(pod: &Object) -> Option<Ipv4Addr> {
    pod.get::<Pod>()?.status.pod_ip.parse().ok()
}
