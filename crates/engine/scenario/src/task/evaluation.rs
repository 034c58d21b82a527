//! Decides whether a task is solved at one moment, in slices of work.
//!
//! Every check must hold now. A copy of the cluster then runs on for the task's `hold`, so the
//! learner need not wait: states are read every second, and commands run again at the end.

use std::time::Duration;

use super::probe::COMMAND_MAX;
use super::{Condition, FinalResult, Probe, Reading, Task};
use orrery_cluster::{Session, Time};

/// The time between two readings of the states while they must hold.
const INTERVAL: Duration = Duration::from_secs(1);
/// Maximum number of characters of a command's output in a reading.
const OUTPUT_MAX: usize = 160;

/// The result of one check.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CheckResult {
    pub holds: bool,
    pub reading: Reading,
    /// Whether the check holds now, but fails before the task's `hold` is over.
    pub is_brief: bool,
}

/// One evaluation of a task's checks.
#[derive(Clone, Debug)]
pub struct Evaluation {
    task: Task,
    session: Session,
    /// Whether to run the remaining commands after a check has failed.
    is_thorough: bool,
    results: Vec<Option<CheckResult>>,
    /// The checks whose results were final before the evaluation began.
    decided: Vec<usize>,
    /// The check whose command runs, or is to run next.
    next: usize,
    probe: Option<Box<Probe>>,
    /// The time of the next reading and the end of the hold, once every check has held.
    hold: Option<(Time, Time)>,
    /// The time spent on commands that did not end.
    timed_out: Duration,
}

impl Evaluation {
    /// Starts evaluating `task` at the present moment of `session`. Unless `is_thorough`, it ends
    /// at the first check that fails.
    pub fn start(task: &Task, session: &Session, is_thorough: bool) -> Self {
        let mut evaluation = Self {
            task: task.clone(),
            session: session.scratch_copy(),
            is_thorough,
            results: vec![None; task.checks.len()],
            decided: Vec::new(),
            next: 0,
            probe: None,
            hold: None,
            timed_out: Duration::ZERO,
        };
        evaluation.read_states();
        evaluation
    }

    /// Takes these results in place of what their checks find now.
    #[must_use]
    #[doc(hidden)]
    pub fn knowing(mut self, known: &[FinalResult]) -> Self {
        for FinalResult { check, result, .. } in known {
            if let Some(own) = self.results.get_mut(*check) {
                *own = Some(result.clone());
                self.decided.push(*check);
            }
        }
        self
    }

    /// Returns each check's result; `None` for a command that has not run.
    pub fn results(&self) -> &[Option<CheckResult>] {
        &self.results
    }

    /// Returns the simulated time spent on commands that did not end.
    pub(crate) fn timed_out(&self) -> Duration {
        self.timed_out
    }

    /// Handles about `events_max` events. Once that is decided, returns whether the task is solved.
    pub fn go_on(&mut self, events_max: u64) -> Option<bool> {
        let has_failed = self.results.iter().flatten().any(|result| !result.holds);
        if has_failed && (!self.is_thorough || self.hold.is_some()) {
            return Some(false);
        }
        if self.next < self.task.checks.len() {
            self.run_command(events_max);
            return None;
        }
        let now = self.session.cluster().now();
        match self.hold {
            _ if has_failed => return Some(false),
            None if self.task.hold.is_zero() => return Some(true),
            None => self.hold = Some((now, now + self.task.hold)),
            Some((reading, end)) if reading > end => return Some(true),
            Some((reading, end)) => {
                if self.session.play(reading, events_max) < events_max {
                    self.read_states();
                    self.next = if reading == end { 0 } else { self.next };
                    let next = reading + INTERVAL;
                    self.hold = Some((if reading < end { next.min(end) } else { next }, end));
                }
            }
        }
        None
    }

    fn read_states(&mut self) {
        for at in 0..self.results.len() {
            if let Condition::State(goal) = &self.task.checks[at].condition {
                let cluster = self.session.cluster();
                self.record(at, goal.is_met(cluster), goal.reading(cluster));
            }
        }
    }

    /// Starts or continues the command of the next check, or skips a check that has none.
    fn run_command(&mut self, events_max: u64) {
        let Condition::Command(line) = &self.task.checks[self.next].condition else {
            return self.next += 1;
        };
        let probe = self.probe.get_or_insert_with(|| Box::new(Probe::start(&self.session, line)));
        if let Some((holds, output)) = probe.go_on(events_max) {
            if probe.is_running() {
                self.timed_out += COMMAND_MAX;
            }
            self.record(self.next, holds, last_line(&output));
            (self.probe, self.next) = (None, self.next + 1);
        }
    }

    /// Stores a result. During the hold only failures count, so the readings stay those of now.
    fn record(&mut self, at: usize, holds: bool, reading: Reading) {
        if (self.hold.is_none() || !holds) && !self.decided.contains(&at) {
            self.results[at] = Some(CheckResult { holds, reading, is_brief: self.hold.is_some() });
        }
    }
}

/// Returns what a command found: the last line of its output.
pub(super) fn last_line(output: &str) -> Reading {
    // kubectl exec only repeats that the command failed.
    let is_telling = |it: &&str| !it.trim().is_empty() && !it.starts_with("command terminated");
    let last = output.lines().rfind(is_telling).unwrap_or_default();
    let shown = match last.char_indices().nth(OUTPUT_MAX) {
        Some((end, _)) => format!("{}…", &last[..end]),
        None => last.to_owned(),
    };
    Reading::Output(shown)
}
