//! Scripts with several shells: whose output is checked, and a command in a free shell.

use orrery_cluster::Time;

use super::{RunState, ScriptRunner, failure};

impl ScriptRunner {
    /// Returns the output that `expect` checks.
    pub(super) fn output(&self) -> String {
        let shell = self.session.cluster().terminal().selected();
        self.output.clone().unwrap_or_else(|| shell.last_output())
    }

    /// Advances time until the run with this number has ended, in whichever shell it got.
    pub(super) fn run_beside(&mut self, until: Time, number: u64, events_max: u64) {
        for _ in 0..events_max {
            let terminal = self.session.cluster().terminal();
            if terminal.runs().get(number).is_some_and(|run| terminal.is_pending(run)) {
                if self.session.play(until, 1) > 0 {
                    continue;
                }
                self.verdict = failure("the command did not end within ten minutes");
            }
            let terminal = self.session.cluster().terminal();
            self.output = terminal.runs().get(number).map(|run| terminal.output_of(run));
            self.state = RunState::Idle;
            return;
        }
    }
}
