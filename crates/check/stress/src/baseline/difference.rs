//! The runs in which one version of a workload does worse than the other, and whether chance
//! explains them.
//!
//! Any edit of a pod template gives the pods other names, and so other nodes and other timing. The
//! better version therefore replays those runs with other names of its own.

use std::sync::OnceLock;
use std::time::Duration;

use crate::cause::Cause;
use crate::observer::Outcome;
use crate::run;
use crate::search::weight;
use crate::table::{Executor, RunTable};
use orrery_report::{Disruption, Mark};
use orrery_sim::VecSet;

/// The replays that must all do better.
const REPLAYS: usize = 24;
/// The replays between two looks at their results.
const BATCH: usize = 4;
/// The number of seeds from which a difference is no chance.
const CERTAIN_SEEDS: usize = 8;
/// By how much an outage must exceed twice the other one.
const OUTAGE_MARGIN: Duration = Duration::from_secs(30);
/// By how much each replay starts later than the last, to meet the probes in another phase.
const SHIFT: Duration = Duration::from_millis(430);

struct Failure {
    disruption: Disruption,
    seed: u32,
    outcome: Outcome,
}

pub(super) struct Difference {
    pub cause: Cause,
    failures: Vec<Failure>,
    replays_left: usize,
    pub is_chance: bool,
}

impl Difference {
    fn new(cause: Cause, failures: Vec<Failure>) -> Self {
        let seeds = failures.iter().map(|it| it.seed).collect::<VecSet<_>>().len();
        let replays_left = if (1..CERTAIN_SEEDS).contains(&seeds) { REPLAYS } else { 0 };
        Self { cause, failures, replays_left, is_chance: false }
    }

    /// Returns each way in which a finding of `own` is worse than in the `other` version.
    pub(super) fn all(cause: Cause, own: &RunTable, other: &RunTable) -> Vec<Self> {
        let is_shared = other.causes().contains(&cause);
        let is_graver = !is_shared || own.severity(cause) > other.severity(cause);
        let certain = |is_worse: bool| Vec::from_iter(is_worse.then(|| Self::new(cause, vec![])));
        if let Some(fault) = own.tested.fault_at_rest(cause) {
            let before = other.tested.fault_at_rest(cause);
            return certain(is_graver || before.is_none_or(|it| fault.count > it.count));
        }
        let mut failures = worse_runs(cause, own, other);
        if failures.is_empty() {
            return certain(is_shared && is_graver);
        }
        if !is_shared {
            return vec![Self::new(cause, failures)];
        }
        let better = worse_runs(cause, other, own);
        let options = &own.tested.options;
        let mut all = Vec::new();
        for row in &options.disruptions {
            let mut worse: Vec<_> = failures.extract_if(.., |it| it.disruption == *row).collect();
            let better = better.iter().filter(|it| it.disruption == *row).count();
            // Unless far more runs fail, only a failure that no seed had before is worse.
            if worse.len() < 3 * better + (options.seeds as usize / 4).max(1) {
                let before = other.row(*row).and_then(Result::ok).unwrap_or_default();
                worse.retain(|run| !before.iter().any(|it| is_as_bad(it, &run.outcome, cause)));
            }
            all.extend((!worse.is_empty()).then(|| Self::new(cause, worse)));
        }
        all
    }

    pub(super) fn is_open(&self) -> bool {
        self.replays_left > 0 && !self.is_chance
    }

    /// Replays at most `runs_max` of the runs on the `other` version.
    pub(super) fn advance(&mut self, other: &RunTable, runs_max: usize, execute: Executor<'_>) {
        let count = self.replays_left.min(runs_max).min(BATCH);
        let repeated = OnceLock::new();
        execute(count, &|job| {
            if self.is_repeated(other, self.replays_left - job) {
                _ = repeated.set(());
            }
        });
        self.replays_left -= count;
        self.is_chance = repeated.get().is_some();
    }

    fn is_repeated(&self, other: &RunTable, number: usize) -> bool {
        let failure = &self.failures[number % self.failures.len()];
        if other.tested.exemption(failure.disruption).is_some() {
            return false;
        }
        let tested = other.tested.for_seed(failure.seed).with_other_pods(number);
        let mut start = tested.start(failure.seed);
        start.driver.wait(SHIFT * number as u32);
        let finished = run::simulate(&tested, &start, failure.disruption, failure.seed);
        finished.is_some_and(|(outcome, _)| is_as_bad(&outcome, &failure.outcome, self.cause))
    }
}

fn worse_runs(cause: Cause, own: &RunTable, other: &RunTable) -> Vec<Failure> {
    let mut failures = Vec::new();
    for (disruption, seed, outcome) in own.failed(cause) {
        let row = other.row(disruption).and_then(Result::ok).unwrap_or_default();
        if !row.get(seed as usize - 1).is_some_and(|it| is_as_bad(it, outcome, cause)) {
            failures.push(Failure { disruption, seed, outcome: outcome.clone() });
        }
    }
    failures
}

/// Returns whether the `other` run is as bad as one that has failures of a cause.
fn is_as_bad(other: &Outcome, own: &Outcome, cause: Cause) -> bool {
    let is_no_worse = weight(own.run.mark) <= weight(other.run.mark);
    if other.incident(cause).is_some() {
        let has_new_cause = own.incidents.iter().any(|it| other.incident(it.cause).is_none());
        return has_new_cause
            || is_no_worse && own.run.outage <= 2 * other.run.outage + OUTAGE_MARGIN;
    }
    if other.run.mark == Mark::NeverUp {
        return own.run.mark != Mark::NeverUp;
    }
    let mut gone = other.incidents.iter().filter(|it| own.incident(it.cause).is_none());
    is_no_worse && gone.any(|it| hides(it.cause, cause))
}

/// Returns whether a cause can only show once a graver one is fixed, as a missing budget does once
/// there is a second replica.
fn hides(graver: Cause, cause: Cause) -> bool {
    use Cause::*;
    let is_of_one_pod =
        matches!(cause, StopsEarly | SidecarStopsFirst | NoProbe | ShallowProbe | ReadyTooEarly);
    crate::verdict::is_symptom_of(cause, graver)
        || match graver {
            SingleReplica => is_of_one_pod || matches!(cause, NoBudget | NoSpread | NoMajority),
            NoProbe => matches!(cause, ShallowProbe | ReadyTooEarly),
            ReplacedAtOnce | RecreatedByTool | NoBudget => is_of_one_pod,
            BudgetBlocks | DrainStuck | RolloutStuck => is_of_one_pod || cause == SingleReplica,
            _ => false,
        }
}
