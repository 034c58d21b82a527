//! Tasks: lesson steps that the learner performs, and the checks that decide when they are solved.
//!
//! ```text
//! task                                        the commands below it are the solution
//! $ kubectl scale deployment web --replicas=3
//! goal 3 pod/default status.phase is Running  a state that must be reached
//! goal $ curl -sf http://192.168.1.101:30008  a command that must succeed
//! keep deployment/default/web spec.template   a field that must stay as it was
//! always traffic failed is 0                  a condition that must never break
//! hold 30s                                    how long the checks must hold together
//! also $ kubectl patch …                      another solution, which only `lesson check` plays
//! wrong $ kubectl delete deployment web       an attempt that must fail
//! ```
//!
//! An `action` is a small task that is not graded.
//!
//! Invariant: a check reads the cluster's state and behavior, never what was typed, and it runs on
//! a copy, so the learner's cluster does not notice.

mod behavior;
mod draft;
mod evaluation;
mod mistake;
mod monitor;
mod outcomes;
mod probe;
mod sentences;
mod values;

use std::time::Duration;

use super::{Action, Goal, Script};
use orrery_cluster::Cluster;

pub(crate) use draft::placeholder_warning;
pub use draft::task_draft;
pub use evaluation::{CheckResult, Evaluation};
pub(crate) use mistake::GoalParser;
pub use mistake::{Mistake, Sign};
pub use monitor::{FinalResult, Monitor};
pub(crate) use outcomes::{Change, changes, chosen_values};
pub(crate) use probe::Probe;
pub(crate) use values::Typed;
pub use values::{ChangedField, changed_fields};

/// Maximum number of checks in a task. A StatefulSet with its Service has dozens of values.
pub(crate) const CHECKS_MAX: usize = 50;
/// How long the checks of a task must hold together, unless it has a `hold` line.
const HOLD: Duration = Duration::from_secs(5);

/// What a learner must achieve.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Task {
    /// The `goal`, `keep` and `always` lines, in order.
    pub checks: Vec<Check>,
    /// How long the checks must hold together.
    pub hold: Duration,
    /// The `also` and `wrong` lines.
    pub attempts: Vec<Attempt>,
    /// Whether this is an `action`, which is not graded.
    #[doc(hidden)]
    pub is_action: bool,
}

/// One condition of a task.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Check {
    /// The 1-based line number.
    pub line: usize,
    pub source: String,
    pub condition: Condition,
    /// Whether this is a `keep`, which holds from the start.
    pub is_kept: bool,
}

/// What a check tests.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Condition {
    /// The cluster is in this state.
    State(Goal),
    /// This command line exits with 0.
    Command(String),
}

/// An attempt at a task that tests its checks.
#[derive(Clone, PartialEq, Debug)]
pub struct Attempt {
    /// The 1-based line number.
    pub line: usize,
    /// The source of its lines.
    pub source: String,
    /// Whether the attempt must solve the task (`also`) or must not (`wrong`).
    pub solves: bool,
    pub actions: Vec<Action>,
}

// No action of a script holds a float.
impl Eq for Attempt {}

/// What a check found.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Reading {
    /// The number of matches, and the exact number required, if there is one.
    Count(usize, Option<usize>),
    /// A field's value; empty if it is not set.
    Value(String),
    /// The named object does not exist.
    Missing,
    /// No API server runs, so no object can be read.
    Unavailable,
    /// The last line of a command's output; may be empty.
    Output(String),
}

impl Default for Task {
    fn default() -> Self {
        Self { checks: Vec::new(), hold: HOLD, attempts: Vec::new(), is_action: false }
    }
}

impl Check {
    /// Returns whether this is an `always`, which must hold at every moment of the task.
    #[doc(hidden)]
    pub fn is_always(&self) -> bool {
        self.source.starts_with("always ")
    }

    /// Returns the check that follows those of each of a lesson's tasks: the learner has added no
    /// `orrery.sim/` annotation.
    pub fn no_added_annotations(script: &Script) -> Self {
        let condition = Condition::State(Goal::no_other_annotations(script));
        let source = "no orrery.sim/ annotation is added".to_owned();
        Self { line: 0, source, condition, is_kept: false }
    }

    /// Returns that check for a task that began with these `simulation_annotations`.
    #[must_use]
    pub fn allowing(&self, annotations: &[String]) -> Self {
        let mut check = self.clone();
        if let Condition::State(goal) = &mut check.condition {
            goal.allow_annotations(annotations);
        }
        check
    }
}

impl Task {
    /// Returns an `action` without checks.
    pub(crate) fn action() -> Self {
        Self { hold: Duration::ZERO, is_action: true, ..Self::default() }
    }

    /// Returns whether one moment can decide a check for good.
    fn is_sampled(&self, check: &Check) -> bool {
        check.is_always() || self.is_action && self.hold.is_zero() && !check.is_kept
    }

    /// Returns whether the task needs a `Monitor`.
    #[doc(hidden)]
    pub fn is_monitored(&self) -> bool {
        self.checks.iter().any(|check| self.is_sampled(check))
    }

    /// Returns the present value of each field that must be kept.
    pub fn baseline(&self, cluster: &Cluster) -> Vec<String> {
        let kept = self.checks.iter().filter_map(|check| match &check.condition {
            Condition::State(goal) if check.is_kept => {
                Some(goal.value(cluster).unwrap_or_default())
            }
            _ => None,
        });
        kept.collect()
    }

    /// Returns the task with the values that [`Task::baseline`] read when it began.
    #[must_use]
    pub fn with_baseline(&self, baseline: &[String]) -> Self {
        let mut task = self.clone();
        let mut values = baseline.iter();
        for check in task.checks.iter_mut().filter(|check| check.is_kept) {
            if let Condition::State(goal) = &mut check.condition {
                goal.require(values.next().cloned().unwrap_or_default());
            }
        }
        task
    }

    /// Returns whether every check holds that needs no command.
    pub fn has_state(&self, cluster: &Cluster) -> bool {
        self.has_open_states(cluster, &[])
    }

    /// Returns the same for the checks whose result is not `known`.
    pub(crate) fn has_open_states(&self, cluster: &Cluster, known: &[FinalResult]) -> bool {
        self.checks.iter().enumerate().all(|(at, check)| match &check.condition {
            _ if known.iter().any(|it| it.check == at) => true,
            Condition::State(goal) => goal.is_met(cluster),
            Condition::Command(_) => true,
        })
    }
}

impl std::fmt::Display for Reading {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Count(found, _) => write!(f, "{found} match"),
            Self::Value(value) => write!(f, "the value is {value:?}"),
            Self::Missing => f.write_str("the object does not exist"),
            Self::Unavailable => f.write_str("no API server is running"),
            Self::Output(line) => write!(f, "the last line of output is {line:?}"),
        }
    }
}
