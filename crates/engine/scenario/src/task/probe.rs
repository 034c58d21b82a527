//! Runs a command on a copy of a session, in a new shell.

use std::time::Duration;

use orrery_cluster::{Command, Limit, Session, StepSize, Stepped, Time};
use orrery_terminal::HINT_PREFIX;

/// The time after which a command counts as failed.
pub(super) const COMMAND_MAX: Duration = Duration::from_secs(120);

/// A command that runs on a copy of a session.
#[derive(Clone, Debug)]
pub(crate) struct Probe {
    session: Session,
    /// The command's number on the terminal's screen.
    number: u64,
    until: Time,
}

impl Probe {
    /// Starts `line` at the present moment of `session`.
    pub(crate) fn start(session: &Session, line: &str) -> Self {
        let mut session = session.scratch_copy();
        let number = session.cluster().terminal().screen().commands_end();
        let until = session.cluster().now() + COMMAND_MAX;
        session.execute(Command::Type { line: line.to_owned() });
        Self { session, number, until }
    }

    /// Returns whether the command still runs. After its result, that means that it timed out.
    pub(crate) fn is_running(&self) -> bool {
        self.session.cluster().terminal().busy()
    }

    /// Runs the command to its end. Returns whether it succeeded, and its output.
    pub(crate) fn finish(&mut self) -> (bool, String) {
        std::iter::repeat_with(|| self.go_on(u64::MAX)).flatten().next().unwrap_or_default()
    }

    /// Returns whether the command has asked for an object that does not exist.
    pub(crate) fn found_no_object(&self) -> bool {
        let run = self.session.cluster().terminal().runs().newest_first().next();
        run.is_some_and(|it| it.results.failures().iter().any(|it| it.not_found().is_some()))
    }

    pub(crate) fn into_session(self) -> Session {
        self.session
    }

    /// Handles at most `events_max` events. Once the command has ended, returns whether it
    /// succeeded, and its output.
    pub(crate) fn go_on(&mut self, events_max: u64) -> Option<(bool, String)> {
        for _ in 0..events_max {
            let cluster = self.session.cluster();
            let limit = Limit { events: 1, time: self.until.since(cluster.now()) };
            if !cluster.terminal().busy()
                || self.session.step(StepSize::Message, limit) == Stepped::Nothing
            {
                let terminal = self.session.cluster().terminal();
                let ended = terminal.screen().command(self.number).and_then(|it| it.ended);
                // A line that lacks a closing quote has ended without having run.
                let succeeded =
                    ended.is_some_and(|(_, code)| code == 0) && !terminal.is_continued();
                return Some((succeeded, without_hints(&terminal.screen().output(self.number))));
            }
        }
        None
    }
}

/// Removes the terminal's hints, because the learner did not type the command.
fn without_hints(output: &str) -> String {
    output.split_inclusive('\n').filter(|it| !it.starts_with(HINT_PREFIX)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_hint_is_no_part_of_an_answer() {
        assert_eq!(without_hints(&format!("a\n{HINT_PREFIX}Try ssh.\nb")), "a\nb");
    }
}
