//! Stored challenges that state their problem in a step of its own, the introduction.
//!
//! Sessions of version 0.9.2 and earlier embed such scripts.
//!
//! Invariant: what the learner changed after the introduction had played is work on the task.

use super::{Player, Position, is_reading};
use orrery_cluster::Session;

impl Player {
    /// Returns where the introduction ended, if that is what precedes the task of `step`.
    pub(super) fn introduction_end(&self, step: usize) -> Option<Position> {
        let [first, second, ..] = &self.script.beats[..] else { return None };
        let has_one = self.origin.is_challenge && !first.is_exercise() && second.is_graded();
        self.records.first().filter(|_| has_one && step == 1)?.end
    }

    /// Returns whether the learner is at the introduction and has changed something there.
    pub(super) fn has_worked_in_introduction(&self, session: &Session) -> bool {
        let end = self.introduction_end(self.current + 1).filter(|end| end.leads_to(session));
        end.is_some_and(|end| !session.done()[end.commands..].iter().all(is_reading))
    }

    /// Begins the task at the introduction's `end`, and stays at the present moment.
    pub(super) fn enter_task_with_work(&mut self, session: &mut Session, end: Position) {
        let mut at_end = session.clone();
        end.seek(&mut at_end);
        self.enter_step(&mut at_end);
        // The step has opened its files as they were at its start.
        let files = self.shown_files();
        self.open_files(session, &files);
    }
}
