//! The runner's part in replaying a session that another version saved; see `migration`.

use super::{RunState, ScriptRunner, failure};
use crate::Step;
use crate::migration::{Pending, is_idle};
use orrery_cluster::{BranchId, Context, Moment, Time};

impl ScriptRunner {
    /// Returns whether the session has a `drill any` whose fault its version did not record.
    pub fn redraws_drill(&self) -> bool {
        self.migration.as_ref().is_some_and(|migration| migration.redraws_drill)
    }

    /// Replaces the stale generated names in a text that was saved with the session.
    pub fn rebind(&mut self, text: &str) -> String {
        let branch = self.session.active();
        let cluster = self.session.cluster();
        let rebound = self.migration.as_mut().map(|it| it.rebind(text, branch, cluster, None).0);
        rebound.unwrap_or_else(|| text.to_owned())
    }

    /// Returns the recorded context of a step.
    pub(super) fn context(&self, step: &Step) -> Context {
        let found = self.contexts.binary_search_by_key(&step.line, |(line, _)| *line);
        found.map_or_else(|_| Context::default(), |index| self.contexts[index].1.clone())
    }

    /// Advances an `at`, `branch` or `here` step. Returns whether it is complete.
    pub(super) fn migrate(&mut self, step: &Step) -> bool {
        let context = self.context(step);
        let Some(migration) = &mut self.migration else { return true };
        let now = self.session.cluster().now();
        self.state = match migration.advance(&mut self.session, &step.action, &context) {
            Ok(None) => return true,
            Ok(Some(Pending::Seek)) => RunState::Seeking,
            Ok(Some(Pending::Play(until) | Pending::Idle(until))) if until <= now => RunState::Idle,
            Ok(Some(Pending::Play(until))) => RunState::Waiting(until),
            Ok(Some(Pending::Idle(until))) => RunState::AwaitingIdle(until),
            Err(()) => {
                self.verdict = failure("too many branches");
                return true;
            }
        };
        false
    }

    pub(super) fn wait_until_idle(&mut self, until: Time, events_max: u64) {
        for _ in 0..events_max {
            if is_idle(self.session.cluster()) || self.session.play(until, 1) == 0 {
                return self.state = RunState::Idle;
            }
        }
    }

    /// Converts the saved moment of a lesson step to this version's event count.
    pub(super) fn converted(
        &self,
        saved: Option<(BranchId, Moment)>,
    ) -> Option<(BranchId, Moment)> {
        let (Some((branch, moment)), Some(migration)) = (saved, &self.migration) else {
            return saved;
        };
        let mut session = self.session.clone();
        migration.seek(&mut session, branch, moment, 0);
        session.settle();
        Some((branch, session.cluster().moment()))
    }
}
