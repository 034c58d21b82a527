//! One run: a disruption is applied to the start of a seed, until recovery or for ten minutes.

mod jobs;
mod placement;

use std::time::Duration;

use super::assumptions::Assumptions;
use super::cause::Cause;
use super::census::{self, Census, RELEASE};
use super::observer::{Evidence, Observer, Outcome};
use super::release::{self, Version};
use super::tested::{Start, TestedWorkload, last_words};
use orrery_api::types::Pod;
use orrery_api::{Key, Object, Resource, Timestamp};
use orrery_app::Breakage;
use orrery_cluster::{Command, Time};
use orrery_diagnosis::shell::word;
use orrery_finding_texts::stress as texts;
use orrery_lang::Lang;
use orrery_load::driver::{Driver, PATIENCE, TICK};
use orrery_load::input::Item;
use orrery_load::words::both;
use orrery_report::Disruption;

pub(crate) use jobs::{Jobs, StuckJob};

const SPIKE_FACTOR: u32 = 10;
const SPIKE_LENGTH: Duration = Duration::from_secs(60);
/// The time without progress after which an update or a drain counts as stuck, not as slow.
const STALL: Duration = Duration::from_secs(300);
/// The time allowed for a new pod to pull its image, and for its controller to react.
const STALLED_RELEASE_MARGIN: Duration = Duration::from_secs(30);
/// One seed in this many meets a disruption in its harsher form, starting with `FIRST_HARSH_SEED`:
/// its drains overlap, and it loses its node or zone after earlier rollouts.
const HARSH_PERIOD: u32 = 4;
const FIRST_HARSH_SEED: u32 = 3;
const MARGIN: Duration = Duration::from_secs(2);

/// Simulates a run. Returns its outcome and its cluster; `None` if the disruption finds no target.
pub(crate) fn simulate(
    tested: &TestedWorkload,
    start: &Start,
    disruption: Disruption,
    seed: u32,
) -> Option<(Outcome, Driver)> {
    let mut driver = start.driver.clone();
    if let Some(trouble) = &start.trouble {
        return Some((Outcome::of_trouble(trouble, driver.cluster.moment()), driver));
    }
    let assumptions = Assumptions::new(&tested.options, seed);
    let is_harsh = seed % HARSH_PERIOD == FIRST_HARSH_SEED;
    let mut drifted = None;
    if is_harsh
        && matches!(disruption, Disruption::NodeLoss | Disruption::ZoneLoss)
        && let Some((later, unit)) = placement::drift(tested, start, disruption, &assumptions)
    {
        driver = later;
        drifted = Some(both(texts::spread_drifted(unit.trim_start_matches("zone/"))));
    }
    let jobs = match disruption {
        Disruption::RollingUpdate => Jobs::prepare(tested, &mut driver),
        _ => Jobs::default(),
    };
    let observer = Observer::new(tested, &driver, disruption, start.times);
    let now = driver.cluster.now();
    let mut run = Run {
        drains_overlap: is_harsh && !observer.facts.has_budget,
        tested,
        start,
        disruption,
        driver,
        observer,
        assumptions,
        jobs,
        is_released: false,
        began: now,
        drained: Vec::new(),
        is_over: false,
        progressed: now,
        is_refused: false,
    };
    run.begin(seed as usize)?;
    let is_recovered = run.simulate();
    let stuck = if is_recovered { None } else { run.stuck() };
    let Run { observer, driver, jobs, .. } = run;
    let mut outcome = observer.finish(&driver, is_recovered, stuck);
    jobs.stuck.into_iter().for_each(|it| outcome.add_stuck_job(it));
    if let Some(evidence) = drifted {
        outcome.explain(Cause::NoSpread, evidence);
    }
    Some((outcome, driver))
}

struct Run<'a> {
    tested: &'a TestedWorkload,
    start: &'a Start,
    disruption: Disruption,
    driver: Driver,
    observer: Observer<'a>,
    assumptions: Assumptions,
    jobs: Jobs<'a>,
    /// Whether a rolling update has applied the workload.
    is_released: bool,
    /// The time from which the run's ten minutes count. They do not include its Jobs.
    began: Time,
    /// The workers whose drains have begun.
    drained: Vec<String>,
    /// Whether a drain begins while the pods of the last one are still stopping.
    drains_overlap: bool,
    /// Whether the drains or the spike have ended.
    is_over: bool,
    /// The last time at which a pod was created or went away, or a drain moved on.
    progressed: Time,
    /// Whether a drain has ended with an error.
    is_refused: bool,
}

impl Run<'_> {
    fn census(&self) -> &Census {
        &self.observer.census
    }

    fn begin(&mut self, seed: usize) -> Option<()> {
        let unit = |pod: &Object| placement::unit_of(self.tested, self.disruption, pod);
        let ready = &self.census().ready;
        let in_turn = || ready.iter().cycle().skip(seed).take(ready.len());
        let (command, victims): (Command, Vec<Object>) = match self.disruption {
            Disruption::RollingUpdate => return Some(()),
            Disruption::BrokenRelease => {
                release::begin(self.tested, &mut self.driver, &self.assumptions, Version::Broken);
                return Some(());
            }
            Disruption::NodeLoss | Disruption::ZoneLoss => {
                let host = in_turn().find_map(unit)?;
                let pods = self.driver.list(Resource::PODS, self.tested.workload().namespace());
                let victims =
                    pods.filter(|pod| unit(pod).as_ref() == Some(&host)).cloned().collect();
                (Command::PowerOff { host }, victims)
            }
            Disruption::Crash => {
                // The command takes a prefix, and `web-1` is one of `web-10`.
                let is_unique = |pod: &&Object| {
                    ready.iter().filter(|it| it.name().starts_with(pod.name())).count() == 1
                };
                let pod = in_turn().find(is_unique)?;
                (Command::Finish { prefix: pod.name().to_owned(), code: 1 }, vec![pod.clone()])
            }
            Disruption::Spike => {
                let rate = self.tested.options.rate * SPIKE_FACTOR;
                (Command::Type { line: self.tested.traffic(rate, self.start)? }, Vec::new())
            }
            _ => return in_turn().find_map(unit).map(drop),
        };
        self.driver.execute(command);
        self.observer.set_victims(&self.driver, victims);
        Some(())
    }

    /// Simulates to the end. Returns whether the workload has recovered.
    fn simulate(&mut self) -> bool {
        // A request that a late rule sends astray has failed by then.
        let quiet = self.start.times.lag + self.start.times.timeout() + MARGIN;
        let mut recovered: Option<Time> = None;
        while self.driver.cluster.now() < self.began + PATIENCE {
            let is_over = self.go_on();
            if self.observer.advance(&mut self.driver, TICK) {
                self.progressed = self.driver.cluster.now();
                if self.tested.is_flooded(&self.driver) {
                    return false;
                }
            }
            let now = self.driver.cluster.now();
            if self.disruption == Disruption::BrokenRelease && self.has_release_ended() {
                break;
            }
            recovered = (is_over && self.is_recovered()).then(|| recovered.unwrap_or(now));
            if recovered.is_some_and(|since| now >= since.max(self.observer.last_failure) + quiet) {
                break;
            }
        }
        recovered.is_some()
    }

    /// Issues the disruption's next command if it is due. Returns whether none is left.
    fn go_on(&mut self) -> bool {
        match self.disruption {
            _ if self.is_over => true,
            Disruption::RollingUpdate => self.release(),
            Disruption::Drain => self.drain(),
            Disruption::Spike => {
                if self.driver.cluster.now() >= self.began + SPIKE_LENGTH {
                    let line = self.tested.traffic(self.tested.options.rate, self.start);
                    line.into_iter().for_each(|line| self.driver.type_line(line));
                    self.is_over = true;
                }
                false
            }
            _ => true,
        }
    }

    /// Takes a release's next step: the Jobs before it, the update, and the hooks after it.
    fn release(&mut self) -> bool {
        let is_job_due = self.jobs.holds_release()
            || self.is_released && !self.jobs.is_done() && self.is_recovered();
        if self.driver.cluster.terminal().busy() {
            return false;
        }
        if is_job_due {
            self.jobs.go_on(self.tested, &mut self.driver);
            self.began = self.driver.cluster.now();
            self.progressed = self.began;
        } else if !self.is_released {
            release::begin(self.tested, &mut self.driver, &self.assumptions, Version::Working(2));
            self.is_released = true;
        }
        self.is_released && self.jobs.is_done()
    }

    /// Drains the next worker that has a pod of the workload, once the last one is done.
    fn drain(&mut self) -> bool {
        if self.driver.cluster.terminal().busy() || self.is_refused {
            return false;
        }
        if !self.drained.is_empty() && matches!(self.driver.result(), Some(Err(_))) {
            self.is_refused = true;
            return false;
        }
        self.progressed = self.driver.cluster.now();
        let Some(name) = self.next_to_drain() else {
            self.is_over = true;
            return true;
        };
        let node = word(&name);
        let flags = "--ignore-daemonsets --delete-emptydir-data --force";
        // The terminal runs one command at a time, so a drain that overlaps stops waiting.
        let then = if self.drains_overlap { "--timeout=1s;" } else { "&&" };
        self.driver
            .type_line(format!("kubectl drain {node} {flags} {then} kubectl uncordon {node}"));
        self.drained.push(name);
        false
    }

    /// Returns the worker with the most ready pods, so that the result does not depend on where
    /// the pods' names happened to place them. Overlapping drains end once they have met most pods.
    fn next_to_drain(&self) -> Option<String> {
        let count = |pods: &[Object], node: &str| {
            pods.iter().filter(|it| census::node_of(it) == node).count()
        };
        let first = &self.observer.before.ready;
        let met: usize = self.drained.iter().map(|it| count(first, it)).sum();
        if self.drains_overlap && 2 * met > first.len() {
            return None;
        }
        let names = self.tested.testbed.workers.iter().map(|it| it.name.to_string());
        let left =
            names.filter(|it| !self.drained.contains(it) && count(&self.census().pods, it) > 0);
        left.rev().max_by_key(|it| count(&self.census().ready, it))
    }

    fn is_recovered(&self) -> bool {
        let census = self.census();
        let workload = self.tested.workload();
        match self.disruption {
            Disruption::RollingUpdate => {
                let old = census.pods.iter().filter(|it| it.meta().annotation(RELEASE).is_none());
                census.is_complete() && old.count() as i64 <= self.tested.partition()
            }
            // Nothing rolls it back.
            Disruption::BrokenRelease => false,
            Disruption::NodeLoss | Disruption::ZoneLoss
                if workload.resource == Resource::DAEMONSETS =>
            {
                self.observer.noticed.is_some() && census.working > 0
            }
            Disruption::NodeLoss | Disruption::ZoneLoss | Disruption::Crash => {
                self.observer.noticed.is_some() && census.is_complete()
            }
            _ => census.is_complete(),
        }
    }

    /// Returns whether a broken release has stalled or is complete: no pod has come or gone for
    /// longer than a new one takes to become available.
    fn has_release_ended(&self) -> bool {
        let census = self.census();
        let now = self.driver.cluster.now();
        let mut new = census.pods.iter().filter(|it| census::is_broken(it)).peekable();
        let start = self.start.times.startup + self.tested.probe_time() + self.tested.min_ready();
        let patience = start + STALLED_RELEASE_MARGIN;
        let has_had_time = |pod: &Object| {
            let initialized = pod.get::<Pod>().filter(|it| it.status.phase == "Running");
            let since =
                initialized.and_then(|it| it.condition("Initialized")?.last_transition_time);
            since.is_some_and(|since| Timestamp::at(now).0 - since.0 >= patience.as_secs() as i64)
        };
        now >= self.progressed + patience
            && census.terminating == 0
            && new.peek().is_some()
            && new.all(has_had_time)
    }

    /// Returns why an update or a drain that has not ended never will; `None` if it is only slow.
    fn stuck(&self) -> Option<(Cause, Evidence)> {
        let patience = STALL + self.tested.min_ready();
        let is_stalled = self.driver.cluster.now() >= self.progressed + patience
            && self.census().terminating == 0;
        let diagnosis = || self.tested.diagnosis(&self.driver);
        let is_draining = self.is_refused || self.driver.cluster.terminal().busy();
        match self.disruption {
            _ if !is_stalled && !self.is_refused && !self.tested.is_flooded(&self.driver) => None,
            Disruption::RollingUpdate if self.observer.facts.has_restarts => {
                Some((Cause::Restarts, diagnosis()))
            }
            Disruption::RollingUpdate => Some(match (self.missed_hook(), self.driver.result()) {
                (Some(hook), _) => {
                    (Cause::RecreatedByTool, release::evidence(self.tested, hook).into())
                }
                (None, Some(Err(output))) => (Cause::RolloutStuck, last_words(&output)),
                (None, _) => (Cause::RolloutStuck, diagnosis()),
            }),
            Disruption::Drain if is_draining && !self.census().is_complete() => {
                Some((Cause::DrainStuck, diagnosis()))
            }
            Disruption::Drain if is_draining => {
                let pods = &self.census().pods;
                let refused = self.driver.refused_writes().rev().map(|it| it.0);
                let mut kept = refused.filter(|it| it.resource == Resource::PODS).map(|it| &it.key);
                let own = kept.find(|key| pods.iter().any(|it| it.key() == **key));
                let cause = match own {
                    None => Cause::OtherWorkload,
                    Some(_) if self.is_refused => Cause::DrainStuck,
                    Some(_) => Cause::BudgetBlocks,
                };
                Some((cause, drain_error(&self.driver, own)))
            }
            _ => None,
        }
    }

    /// Returns the object that a release has deleted, if the workload's fault is that it is gone.
    fn missed_hook(&self) -> Option<&Item> {
        let lack = self.tested.fault(&self.driver, Lang::En)?.lack?;
        let Breakage::MissingObject(id) = lack else { return None };
        release::deleted(self.tested).find(|it| it.resource == id.resource && it.key() == id.key)
    }
}

/// Chooses the line of a drain to show: its last error about this pod, or about any.
fn drain_error(driver: &Driver, pod: Option<&Key>) -> Evidence {
    let is_about = |key: Key| pod.is_none_or(|it| *it == key);
    let lines = driver.lines().filter(|it| it.links().iter().any(|to| is_about(it.linked(to))));
    let line = lines.last();
    last_words(&line.map_or_else(|| driver.output(), |it| it.as_str().to_owned()))
}
