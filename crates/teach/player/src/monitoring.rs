//! Remembers where an `always` broke, and where an action's goal was reached.
//!
//! Invariant: such a result counts at the moments that follow from it, and at no other. A learner
//! who rewinds to before a mistake and acts otherwise has not made it.

use super::{Player, Position};
use orrery_cluster::Session;
use orrery_scenario::{FinalResult, Monitor};
use orrery_view::player::Phase;

/// Maximum number of events per slice of an `always $` command.
const SLICE: u64 = 128;

/// A final result, and the position from which it counts.
#[derive(Clone, Debug)]
pub(crate) struct Decision {
    pub at: Position,
    pub found: FinalResult,
}

impl Player {
    /// Returns the present task's final results that count at the present moment of `session`.
    pub(super) fn final_results(&self, session: &Session) -> Vec<FinalResult> {
        let decisions = self.record().decisions.iter();
        decisions.filter(|it| it.at.leads_to(session)).map(|it| it.found.clone()).collect()
    }

    /// Samples the open task, if that is due. Returns whether that work goes on.
    pub(super) fn monitor_task(&mut self, session: &Session) -> bool {
        let task = self.script.beats[self.current].task.as_ref();
        let Some(task) = task.filter(|it| it.is_monitored()) else { return false };
        let is_open = self.phase() == Phase::Working && self.record().start.leads_to(session);
        if !is_open || session.is_seeking() {
            return false;
        }
        let at = Position::of(session);
        if !self.monitored.replace(at).is_some_and(|last| last.leads_to(session)) {
            self.monitor = Monitor::default();
        }
        let known = self.final_results(session);
        let mut results = self.monitor.sample(task, session, &known);
        results.extend(self.monitor.go_on(SLICE));
        for found in results {
            self.record_mut().decisions.push(Decision { at, found });
            self.evaluation = None;
            self.evaluated = None;
        }
        self.monitor.is_busy()
    }
}
