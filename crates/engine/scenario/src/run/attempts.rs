//! The runner's part in grading: replays a learner's commands in the task that it has reached.

use std::time::Duration;

use super::{RunState, ScriptRunner};
use crate::CheckResult;
use orrery_cluster::{Command, IssuedCommand, Moment};

impl ScriptRunner {
    /// Starts replaying `commands` for `length`, from the start of the present task. They were
    /// issued in a session in which that task began at `began`.
    #[doc(hidden)]
    pub fn begin_attempt(&mut self, commands: &[IssuedCommand], began: Moment, length: Duration) {
        self.session.fork();
        let here = self.session.cluster().moment();
        // Only the last branch takes scheduled commands.
        let count = self.session.branches().len();
        if self.session.active() + 1 < count
            && self.session.note_branch(self.session.active(), here, 0)
        {
            self.session.switch(count);
            self.session.settle();
        }
        for IssuedCommand { at, command, .. } in commands {
            // Event counts carry over only if the task began after the same events.
            let position = if began == here { at.position } else { u64::MAX };
            let time = here.time + at.time.since(began.time.min(at.time));
            self.session.note(Moment { position, time }, Some(Command::clone(command)));
        }
        self.state = RunState::Waiting(here.time + length);
    }

    /// Starts waiting until the present task is solved, for at most `limit`.
    #[doc(hidden)]
    pub fn begin_verdict(&mut self, limit: Duration) {
        if let Some(task) = self.task().cloned() {
            self.await_task(task, limit);
        }
    }

    /// Returns what each check found when the last wait for a task ended.
    #[doc(hidden)]
    pub fn check_results(&self) -> &[Option<CheckResult>] {
        &self.exercise.results
    }
}
