//! Watches a run, and gives each failure its cause.
//!
//! Invariant: a failure is unavoidable only if its request went to a pod that the disruption itself
//! took down, before the nodes could know, and while another pod worked. Any other has a cause.

use std::net::Ipv4Addr;
use std::time::Duration;

use super::cause::Cause;
use super::census::{self, Census};
use super::draw::Times;
use super::driver::Driver;
use super::subject::{Subject, Trouble};
use super::words::{Words, in_each};
use orrery_api::labels::Selector;
use orrery_api::types::Pod;
use orrery_api::{Key, Object, Resource};
use orrery_cluster::steady::{Cause as RequestCause, Failure, Symptom};
use orrery_cluster::{Moment, Time};
use orrery_sim::{SharedSort, VecMap};
use orrery_view::stress::{Disruption, Mark, Run};

/// The time that a change of a pod's status takes to reach its EndpointSlice, with a margin.
const ENDPOINT_MARGIN: Duration = Duration::from_secs(1);
/// The shortest outage that counts as down if no pod works, and even though pods are ready.
const DOWN_MIN: Duration = Duration::from_secs(1);
const DOWN_WHILE_READY_MIN: Duration = Duration::from_secs(5);

/// The failures of one run that have one cause.
#[derive(Clone, Debug)]
pub(crate) struct Incident {
    pub cause: Cause,
    pub count: u64,
    /// What the cluster said about one of them.
    pub evidence: Words,
    /// Whether that one only came along, as a request to the last pod that stops does in an outage.
    is_incidental: bool,
}

#[derive(Clone, Debug)]
pub(crate) struct Outcome {
    pub run: Run,
    pub incidents: Vec<Incident>,
    pub is_recovered: bool,
    /// Whether an outage lasted to the end of the run.
    pub stays_down: bool,
    /// The time from the first unavoidable failure to the last.
    pub unavoidable: Duration,
    /// The moment of the first failure that decides the mark, and the number of that request.
    pub opening: (Moment, Option<u64>),
}

impl Outcome {
    /// Returns the outcome of a seed whose workload fails without a disruption.
    pub(crate) fn of_trouble(trouble: &Trouble, now: Moment) -> Self {
        let (cause, evidence, failure) = match trouble {
            Trouble::Dangling(evidence) => (Cause::SelectsNoPod, evidence.clone(), None),
            Trouble::NeverUp(evidence) => (Cause::NeverUp, evidence.clone(), None),
            Trouble::NoHttp => (Cause::NeverServes, Words::default(), None),
            Trouble::Fails(failure) => {
                let is_slow =
                    matches!(failure.cause, RequestCause::CpuStarved | RequestCause::SlowResponse);
                let cause = if is_slow { Cause::Overload } else { Cause::NeverServes };
                (cause, in_each(|_| failure.to_string()), Some(1))
            }
        };
        Self {
            run: Run::new(Mark::NeverUp, 0, Duration::ZERO),
            incidents: vec![Incident { cause, count: 1, evidence, is_incidental: false }],
            is_recovered: false,
            stays_down: true,
            unavoidable: Duration::ZERO,
            opening: (now, failure),
        }
    }

    pub(crate) fn incident(&self, cause: Cause) -> Option<&Incident> {
        self.incidents.iter().find(|it| it.cause == cause)
    }
}

/// A stretch of time in which no pod worked.
struct Outage {
    from: Time,
    until: Option<Time>,
    cause: Cause,
}

pub(crate) struct Observer<'a> {
    subject: &'a Subject,
    disruption: Disruption,
    times: Times,
    selector: Option<Selector>,
    pub census: Census,
    /// The census before the disruption.
    before: Census,
    began: Moment,
    /// The version of the pods at the last census.
    version: u64,
    /// The pods that the disruption takes down.
    victims: Vec<Object>,
    /// The time by which the API showed that all of them were down.
    noticed: Option<Time>,
    /// Whether a pod of the broken release has been ready.
    has_passed_broken: bool,
    /// For each address that a pod behind the Service has had, whether the last was the workload's.
    is_own: VecMap<Ipv4Addr, bool>,
    /// For each address, the last time at which its pod was seen terminating.
    stopping: VecMap<Ipv4Addr, Time>,
    outages: Vec<Outage>,
    /// The time at which each failed request was sent, and the interval of its stream.
    failed: Vec<(Time, Duration)>,
    pub last_failure: Time,
    unavoidable: Option<(Time, Time)>,
    incidents: Vec<Incident>,
    first_failure: Option<(Moment, Option<u64>)>,
    first_incident: Option<(Moment, Option<u64>)>,
}

impl<'a> Observer<'a> {
    pub(crate) fn new(
        subject: &'a Subject,
        driver: &Driver,
        disruption: Disruption,
        times: Times,
    ) -> Self {
        let selector = subject.service().map(|it| it.selector());
        let census = Census::take(driver, &subject.input, subject.workload(), selector.as_ref());
        Self {
            subject,
            disruption,
            times,
            selector,
            before: census.clone(),
            census,
            began: driver.cluster.moment(),
            version: 0,
            victims: Vec::new(),
            noticed: None,
            has_passed_broken: false,
            is_own: VecMap::default(),
            stopping: VecMap::default(),
            outages: Vec::new(),
            failed: Vec::new(),
            last_failure: driver.cluster.now(),
            unavoidable: None,
            incidents: Vec::new(),
            first_failure: None,
            first_incident: None,
        }
    }

    pub(crate) fn set_victims(&mut self, driver: &Driver, victims: Vec<Object>) {
        self.victims = victims;
        self.take_census(driver);
    }

    pub(crate) fn has_noticed(&self) -> bool {
        self.noticed.is_some()
    }

    /// Advances time. Returns whether a pod of the workload was created or went away.
    pub(crate) fn advance(&mut self, driver: &mut Driver, length: Duration) -> bool {
        let (until, mut has_changed) = (driver.cluster.now() + length, false);
        while driver.cluster.step(until, &mut ()) {
            // The history keeps only its latest failures, so each event's are read at once.
            let history = &driver.cluster.steady_traffic().history;
            if history.failed > self.failed.len() as u64 {
                has_changed |= self.refresh(driver);
                for number in self.failed.len() as u64 + 1..=history.failed {
                    history
                        .failure(number)
                        .into_iter()
                        .for_each(|it| self.add_failure(driver, it, number));
                }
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
        !before.iter().map(Object::uid).eq(self.census.pods.iter().map(Object::uid))
    }

    fn take_census(&mut self, driver: &Driver) {
        let (subject, now) = (self.subject, driver.cluster.now());
        self.census =
            Census::take(driver, &subject.input, subject.workload(), self.selector.as_ref());
        self.has_passed_broken |= self.census.ready.iter().any(census::is_broken);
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
        if self.disruption == Disruption::Crash && self.noticed.is_none() {
            self.census.working = self.census.working.saturating_sub(1);
        }
        for (pods, is_own) in [(&self.census.others, false), (&self.census.pods, true)] {
            self.is_own.extend(pods.iter().filter_map(address).map(|it| (it, is_own)));
        }
        let deleted = self.census.pods.iter().filter(|it| it.meta().is_deleting());
        self.stopping.extend(deleted.filter_map(address).map(|it| (it, now)));
        match (self.outages.last_mut().filter(|it| it.until.is_none()), self.census.working) {
            (Some(outage), 1..) => outage.until = Some(now),
            (None, 0) => {
                let cause = self.cause_of_outage();
                self.outages.push(Outage { from: now, until: None, cause });
                // Without requests, the outage itself is the failure.
                if self.selector.is_none() {
                    self.add_incident(cause, None, (driver.cluster.moment(), None));
                }
            }
            _ => {}
        }
    }

    /// Returns whether a container of a working version has restarted by itself.
    pub(crate) fn has_restarts(&self) -> bool {
        let is_spared = |pod: &&Object| {
            !census::is_broken(pod) && self.victims.iter().all(|it| it.uid() != pod.uid())
        };
        self.census.pods.iter().filter(is_spared).any(|pod| {
            let old = self.before.pods.iter().find(|it| it.uid() == pod.uid());
            census::restarts_of(pod) > old.map_or(0, census::restarts_of)
        })
    }

    fn cause_of_outage(&self) -> Cause {
        let is_single = self.before.working <= 1;
        let is_deployment = self.subject.workload().resource == Resource::DEPLOYMENTS;
        let has_restarted = self.has_restarts();
        match self.disruption {
            Disruption::BrokenRelease if self.has_passed_broken => {
                self.cause_of_probe(Cause::ShallowProbe)
            }
            Disruption::Spike => Cause::Overload,
            Disruption::RollingUpdate | Disruption::BrokenRelease
                if is_deployment && !has_restarted =>
            {
                Cause::ReplacedAtOnce
            }
            _ if is_single => Cause::SingleReplica,
            _ if has_restarted => Cause::Restarts,
            Disruption::RollingUpdate | Disruption::BrokenRelease => Cause::ReplacedAtOnce,
            Disruption::Drain => Cause::NoBudget,
            Disruption::NodeLoss | Disruption::ZoneLoss => Cause::NoSpread,
            _ => Cause::Restarts,
        }
    }

    /// Returns the cause of a request to a pod that should not have got it: `with_probe`, unless
    /// no probe kept it away or the Service ignores the probe.
    fn cause_of_probe(&self, with_probe: Cause) -> Cause {
        match self.subject.server().1.at("readinessProbe").is_null() {
            _ if self.publishes_unready() => Cause::UnreadyPublished,
            true => Cause::NoProbe,
            false => with_probe,
        }
    }

    fn publishes_unready(&self) -> bool {
        self.subject.service().is_some_and(|it| it.publishes_unready())
    }

    /// Returns the cause of a failed request; `None` if it was unavoidable.
    fn cause_of(&self, driver: &Driver, failure: &Failure) -> Option<Cause> {
        // The rules follow the end of an outage late too.
        let lag = self.times.lag + ENDPOINT_MARGIN;
        let is_cause = |outage: &&Outage| match failure.cause {
            RequestCause::NoEndpoints => true,
            RequestCause::NotListeningYet => false,
            _ => {
                outage.from <= failure.sent
                    && outage.until.is_none_or(|end| failure.sent <= end + lag)
            }
        };
        if let Some(outage) = self.outages.iter().rfind(is_cause) {
            return Some(outage.cause);
        }
        let backend = failure.backend.as_ref();
        let is_to_victim =
            self.victims.iter().any(|it| backend.is_some_and(|to| Some(to.ip) == address(it)));
        let is_early = self.noticed.is_none_or(|at| failure.sent <= at + lag);
        if is_to_victim && is_early {
            return None;
        }
        if backend.is_some_and(|it| self.is_own.get(&it.ip) == Some(&false)) {
            return Some(Cause::OtherWorkload);
        }
        let namespace = self.subject.workload().namespace();
        let server = backend.and_then(|it| pod(driver, &Key::new(namespace, it.name.as_ref()?)));
        let was_deleted = server.is_none_or(|it| it.meta().is_deleting());
        let is_refused = failure.symptom == Symptom::Refused;
        let stopped = backend.and_then(|it| self.stopping.get(&it.ip)).filter(|_| is_refused);
        Some(match failure.cause {
            RequestCause::CpuStarved | RequestCause::SlowResponse => Cause::Overload,
            _ if self.publishes_unready() => Cause::UnreadyPublished,
            RequestCause::StaleRule if !self.has_restarts() => Cause::StopsEarly,
            // On a node's network, a deleted pod leaves its address to the node or to the next pod.
            _ if stopped.is_some_and(|at| failure.sent <= *at + lag) => Cause::StopsEarly,
            RequestCause::InFlightAtExit if was_deleted => Cause::StopsEarly,
            _ if self.has_passed_broken => self.cause_of_probe(Cause::ShallowProbe),
            _ if self.has(Cause::Overload) => Cause::Overload,
            _ if self.has_restarts() => Cause::Restarts,
            RequestCause::NotListeningYet => self.cause_of_probe(Cause::ReadyTooEarly),
            RequestCause::InFlightAtExit | RequestCause::ContainerDown => Cause::Restarts,
            _ => Cause::Other,
        })
    }

    fn has(&self, cause: Cause) -> bool {
        self.incidents.iter().any(|it| it.cause == cause)
    }

    fn add_failure(&mut self, driver: &Driver, failure: &Failure, number: u64) {
        let opening = (driver.cluster.moment(), Some(number));
        self.failed.push((failure.sent, Duration::from_secs(1) / failure.plan.rate));
        self.last_failure = failure.ended;
        self.first_failure.get_or_insert(opening);
        match self.cause_of(driver, failure) {
            Some(cause) => self.add_incident(cause, Some(failure), opening),
            None => {
                let (first, last) = self.unavoidable.unwrap_or((failure.sent, failure.sent));
                self.unavoidable = Some((first.min(failure.sent), last.max(failure.sent)));
            }
        }
    }

    fn add_incident(
        &mut self,
        cause: Cause,
        failure: Option<&Failure>,
        opening: (Moment, Option<u64>),
    ) {
        self.first_incident.get_or_insert(opening);
        let is_stopping = |it: &Failure| {
            matches!(it.cause, RequestCause::StaleRule | RequestCause::InFlightAtExit)
        };
        let is_incidental = cause != Cause::StopsEarly && failure.is_some_and(is_stopping);
        let evidence = || in_each(|_| failure.map(ToString::to_string).unwrap_or_default());
        match self.incidents.iter_mut().find(|it| it.cause == cause) {
            Some(it) if it.is_incidental && !is_incidental => {
                (it.count, it.evidence, it.is_incidental) = (it.count + 1, evidence(), false);
            }
            Some(it) => it.count += 1,
            None => self.incidents.push(Incident {
                cause,
                count: 1,
                evidence: evidence(),
                is_incidental,
            }),
        }
    }

    /// Returns the longest time in which every request failed, or without traffic, no pod worked.
    fn longest_outage(&mut self, now: Time) -> Duration {
        if self.selector.is_none() {
            let lengths = self.outages.iter().map(|it| it.until.unwrap_or(now).since(it.from));
            return lengths.max().unwrap_or_default();
        }
        self.failed.shared_sort();
        let streaks =
            self.failed.chunk_by(|(sent, interval), (next, _)| *next < *sent + *interval * 3 / 2);
        streaks.map(|it| it.iter().map(|(_, interval)| *interval).sum()).max().unwrap_or_default()
    }

    /// Ends the run. `stuck` says why its update or drain never ends.
    pub(crate) fn finish(
        mut self,
        driver: &Driver,
        is_recovered: bool,
        stuck: Option<(Cause, Words)>,
    ) -> Outcome {
        let (outage, end) = (self.longest_outage(driver.cluster.now()), driver.cluster.moment());
        let down_min = match self.selector {
            None => Duration::ZERO,
            Some(_) if self.outages.is_empty() => DOWN_WHILE_READY_MIN,
            Some(_) => DOWN_MIN,
        };
        let mark = match () {
            () if !self.incidents.is_empty() && outage >= down_min => Mark::Down,
            () if stuck.is_some() => Mark::Stuck,
            () if !self.incidents.is_empty() => Mark::Dropped,
            () if !self.failed.is_empty() => Mark::Unavoidable,
            () => Mark::NoFailure,
        };
        let opening = self.first_incident.or(self.first_failure).unwrap_or((self.began, None));
        self.incidents.extend(stuck.map(|(cause, evidence)| Incident {
            cause,
            count: 1,
            evidence,
            is_incidental: false,
        }));
        Outcome {
            run: Run::new(mark, self.failed.len() as u64, outage),
            incidents: self.incidents,
            is_recovered,
            stays_down: self.census.working == 0,
            unavoidable: self.unavoidable.map_or(Duration::ZERO, |(first, last)| last.since(first)),
            opening: if mark == Mark::Stuck { (end, None) } else { opening },
        }
    }
}

fn pod<'a>(driver: &'a Driver, key: &Key) -> Option<&'a Object> {
    driver.cluster.collection(Resource::PODS)?.get(key)
}

fn address(pod: &Object) -> Option<Ipv4Addr> {
    pod.get::<Pod>()?.status.pod_ip.parse().ok()
}
