//! Samples a task's checks while time passes, for those that one moment decides for good: an
//! `always` that breaks, and an action's goal that is reached.
//!
//! An action's goal does not stay reached if it is a command, or if the action has a `hold`.

use std::time::Duration;

use super::evaluation::last_line;
use super::{CheckResult, Condition, Probe, Reading, Task};
use orrery_cluster::{Cluster, Session, Time};

/// The time between two readings of the states.
const STATE_INTERVAL: Duration = Duration::from_millis(100);
/// The time between two runs of the commands.
const COMMAND_INTERVAL: Duration = Duration::from_secs(5);

/// The result of a check that no later moment changes.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FinalResult {
    /// The index of the check.
    pub check: usize,
    pub result: CheckResult,
    /// The time of the sample.
    pub time: Time,
}

/// The samples of one attempt at a task.
#[derive(Clone, Debug, Default)]
pub struct Monitor {
    /// The goals that have been seen unmet. Only those can be reached.
    unmet: Vec<usize>,
    next_states: Time,
    next_commands: Time,
    /// The number of the session's commands when the checks' commands last began.
    issued: usize,
    running: Vec<RunningCheck>,
}

#[derive(Clone, Debug)]
struct RunningCheck {
    check: usize,
    started: Time,
    probe: Probe,
}

impl Monitor {
    /// Takes the samples that are due, and returns the final results that are not `known` yet.
    pub fn sample(
        &mut self,
        task: &Task,
        session: &Session,
        known: &[FinalResult],
    ) -> Vec<FinalResult> {
        let cluster = session.cluster();
        let now = cluster.now();
        if now < self.next_states {
            return Vec::new();
        }
        self.next_states = now + STATE_INTERVAL;
        let open = (0..task.checks.len()).filter(|at| known.iter().all(|it| it.check != *at));
        let has_acted = session.done().len() != self.issued && !cluster.terminal().busy();
        if !self.is_busy() && (has_acted || now >= self.next_commands) {
            self.next_commands = now + COMMAND_INTERVAL;
            self.issued = session.done().len();
            for check in open.clone().filter(|at| task.checks[*at].is_always()) {
                if let Condition::Command(line) = &task.checks[check].condition {
                    let probe = Probe::start(session, line);
                    self.running.push(RunningCheck { check, started: now, probe });
                }
            }
        }
        open.filter_map(|at| self.read_state(task, at, cluster)).collect()
    }

    /// Returns whether a command of a sample still runs.
    pub fn is_busy(&self) -> bool {
        !self.running.is_empty()
    }

    /// Continues such a command for at most `events_max` events. Returns its result if it failed.
    pub fn go_on(&mut self, events_max: u64) -> Option<FinalResult> {
        let (holds, output) = self.running.last_mut()?.probe.go_on(events_max)?;
        let RunningCheck { check, started, .. } = self.running.pop()?;
        let result = CheckResult { holds, reading: last_line(&output), is_brief: false };
        (!holds).then_some(FinalResult { check, result, time: started })
    }

    fn read_state(&mut self, task: &Task, at: usize, cluster: &Cluster) -> Option<FinalResult> {
        let check = &task.checks[at];
        let Condition::State(goal) = &check.condition else { return None };
        if !task.is_sampled(check) {
            return None;
        }
        let holds = goal.is_met(cluster);
        if !holds && !self.unmet.contains(&at) {
            self.unmet.push(at);
        }
        let is_final = if check.is_always() { !holds } else { holds && self.unmet.contains(&at) };
        let reading = is_final.then(|| goal.reading(cluster))?;
        // What cannot be measured has not broken.
        let is_unknown =
            reading == Reading::Unavailable || reading == Reading::Missing && goal.is_of_traffic();
        let result = CheckResult { holds, reading, is_brief: false };
        (!is_unknown).then_some(FinalResult { check: at, result, time: cluster.now() })
    }
}
