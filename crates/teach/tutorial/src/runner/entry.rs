//! A step that has run: its place in the session, its output and its outcome.
//!
//! Invariant: an entry and its end count only at the moments that follow them, so every seek and
//! every branch shows the blocks as they were then.

use std::sync::Arc;
use std::time::Duration;

use orrery_cluster::{IssuedCommand, Session, Time};
use orrery_terminal::{Run, RunState, ShellView, Stream};
use orrery_view::escapes::without_escapes;

use super::review::Review;
use super::{Remedy, lines, unsimulated};

/// Maximum number of bytes of a block's output. The last ones are kept.
pub const OUTPUT_MAX: usize = 32_000;
/// Prints the last exit code in a container's shell, which tells it to nobody else, and keeps it.
pub const CODE_QUERY: &str = "(code=$?; echo $code; exit $code)";
/// The time that a background command gets to start.
const BACKGROUND: Duration = Duration::from_secs(1);

/// How a command ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Outcome {
    Done,
    /// It exited with this code.
    Failed(i32),
    /// It needed something that is not simulated, whatever its exit code.
    NotSimulated,
    /// It ran until it was stopped, as a watch does.
    Stopped,
    /// It should have ended, and did not.
    TimedOut,
    /// It waited for an editor or for input, which only a reader can give.
    NotRun,
    /// It belongs in a container or on a machine where no shell is open.
    NoShell,
    /// It lacks its end, such as a closing quote.
    Incomplete,
    /// It succeeded, but the page shows another status.
    Contradicted,
    /// Its file's name is only a guess, and another file has that name.
    NotSaved,
}

/// What a step is to its block.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(super) enum Role {
    #[default]
    Own,
    /// It has been tried again.
    Superseded,
    /// It prepares one of the block's own commands, as a login does.
    Helper,
}

/// A command of a session.
#[derive(Clone, Copy, Debug)]
pub(super) struct Anchor {
    pub branch: usize,
    pub index: usize,
}

impl Anchor {
    pub(super) fn latest(session: &Session) -> Self {
        Self { branch: session.active(), index: session.done().len().saturating_sub(1) }
    }

    /// Returns the command, if the active branch has it.
    pub(super) fn find(self, session: &Session) -> Option<&IssuedCommand> {
        let own = session.branches().get(self.branch)?.commands().get(self.index)?;
        session.commands().get(self.index).filter(|it| Arc::ptr_eq(&it.command, &own.command))
    }

    pub(super) fn is_past(self, session: &Session) -> bool {
        self.index < session.done().len() && self.find(session).is_some()
    }
}

/// What a command has done so far.
#[derive(Clone, Debug, Default)]
pub(super) struct Reading {
    /// `None` while it runs.
    pub outcome: Option<Outcome>,
    pub output: String,
    /// Whether the start of the output is missing.
    pub is_cut: bool,
    pub hints: String,
}

/// A result is kept, because a screen can be cleared, closed or scrolled away.
#[derive(Clone, Debug)]
pub(super) struct End {
    pub after: Anchor,
    pub time: Time,
    pub reading: Reading,
}

#[derive(Clone, Debug)]
pub(super) struct Entry {
    /// The key of its block.
    pub key: u64,
    pub at: Anchor,
    pub line: usize,
    /// Its place among the commands of its block, unless the reader has edited them.
    pub index: Option<usize>,
    pub text: String,
    /// The name of the file that it saved; may be empty.
    pub file: String,
    pub role: Role,
    pub remedies: Vec<Remedy>,
    /// The number of its run in the terminal, if it was typed.
    pub run: Option<u64>,
    pub is_first: bool,
    pub is_last: bool,
    /// Whether it differs from the block's text.
    pub is_adapted: bool,
    pub is_in_container: bool,
    pub end: Option<End>,
    /// The judgement of its end, which needs its page.
    pub review: Option<Review>,
}

/// Cuts a text to its last lines within [`OUTPUT_MAX`], and returns whether it was longer.
pub(super) fn cut(text: &mut String) -> bool {
    let excess = text.len().saturating_sub(OUTPUT_MAX);
    if excess > 0 {
        let from = (excess..).find(|at| text.is_char_boundary(*at)).unwrap_or(text.len());
        let partial = text[from..].trim_end().find('\n').map_or(0, |at| at + 1);
        *text = text[from + partial..].to_owned();
    }
    excess > 0
}

fn has_container_shell(shell: ShellView<'_>) -> bool {
    let Some(prompt) = shell.container_prompt() else { return false };
    let before = prompt.trim_end().strip_suffix(['#', '$']);
    // The prompts of psql end in `=#`, `-#` and so on.
    before.is_some_and(|it| !it.ends_with(['=', '-', '(', '*', '!', '\'']))
}

impl Entry {
    pub(super) fn past_end(&self, session: &Session) -> Option<&End> {
        let now = session.cluster().now();
        self.end.as_ref().filter(|end| end.time <= now && end.after.is_past(session))
    }

    pub(super) fn past_review(&self, session: &Session) -> Option<&Review> {
        self.past_end(session).and(self.review.as_ref())
    }

    pub(super) fn terminal_run<'a>(&self, session: &'a Session) -> Option<&'a Run> {
        session.cluster().terminal().runs().get(self.run?)
    }

    pub(super) fn shell<'a>(&self, session: &'a Session) -> Option<ShellView<'a>> {
        session.cluster().terminal().shell(self.terminal_run(session)?.start?.shell)
    }

    /// Returns the line that followed it in its shell.
    pub(super) fn next_run<'a>(&self, session: &'a Session) -> Option<&'a Run> {
        let shell = self.shell(session)?.number();
        let runs = session.cluster().terminal().runs();
        let mut later = (self.run? + 1..runs.end()).filter_map(|number| runs.get(number));
        later.find(|run| run.start.is_some_and(|it| it.shell == shell))
    }

    pub(super) fn age(&self, session: &Session) -> Duration {
        let now = session.cluster().now();
        self.at.find(session).map_or(Duration::ZERO, |it| now.since(it.at.time))
    }

    /// Returns whether it has ended in a container's shell, which must be asked for the exit code.
    pub(super) fn needs_code_query(&self, session: &Session) -> bool {
        self.is_in_container
            && !lines::is_exit(&self.text)
            && self.next_run(session).is_none()
            && self.shell(session).is_some_and(has_container_shell)
    }

    /// Returns how it has ended, going by its exit code alone.
    pub(super) fn exit(&self, session: &Session) -> Option<Outcome> {
        let of_code = |code| if code == 0 { Outcome::Done } else { Outcome::Failed(code) };
        let Some(run) = self.terminal_run(session) else { return Some(Outcome::Stopped) };
        match run.state {
            _ if self.text.ends_with('&') && self.age(session) < BACKGROUND => return None,
            RunState::Waiting => return None,
            RunState::Discarded | RunState::Interrupted => return Some(Outcome::Stopped),
            // A later block has killed it.
            RunState::Exited(129..) if lines::is_endless(&self.text) => {
                return Some(Outcome::Stopped);
            }
            RunState::Exited(code) if !lines::is_exit(&self.text) => return Some(of_code(code)),
            RunState::Exited(_) | RunState::Running | RunState::HandedOn => {}
        }
        let Some(shell) = self.shell(session) else { return Some(Outcome::Stopped) };
        let terminal = session.cluster().terminal();
        match self.next_run(session) {
            Some(next) if next.line != CODE_QUERY => Some(Outcome::Done),
            Some(query) if terminal.is_pending(query) => None,
            Some(query) => {
                let code = terminal.output_of(query).lines().find_map(|it| it.parse().ok());
                Some(code.map_or(Outcome::Stopped, of_code))
            }
            None if shell.is_occupied() || self.needs_code_query(session) => None,
            None if shell.is_continued() => Some(Outcome::Incomplete),
            None if lines::is_exit(&self.text) || shell.container_prompt().is_some() => {
                Some(Outcome::Done)
            }
            None => Some(of_code(shell.exit_code())),
        }
    }

    /// Returns what it has done by the moment shown.
    pub(super) fn read(&self, session: &Session) -> Reading {
        match self.past_end(session) {
            Some(end) => end.reading.clone(),
            None => self.read_screen(self.exit(session), session),
        }
    }

    fn read_screen(&self, outcome: Option<Outcome>, session: &Session) -> Reading {
        let results = self.terminal_run(session).map(|run| &*run.results);
        let has_failure = results.is_some_and(|it| !it.failures().is_empty());
        let outcome = match outcome {
            Some(_) if results.is_some_and(|it| unsimulated::limits(it).next().is_some()) => {
                Some(Outcome::NotSimulated)
            }
            // A background command gives no exit code.
            Some(Outcome::Done) if self.text.ends_with('&') && has_failure => {
                Some(Outcome::Failed(1))
            }
            other => other,
        };
        let mut reading = Reading { outcome, ..Reading::default() };
        let Some(shell) = self.shell(session) else { return reading };
        let start_of =
            |run: Option<&Run>| run.and_then(|it| it.start).map_or(u64::MAX, |it| it.command);
        let own = start_of(self.terminal_run(session))..start_of(self.next_run(session));
        // A database's statement gives no exit code.
        let is_statement = self.is_in_container && !has_container_shell(shell);
        let error_starts: &[&str] = if is_statement { &["ERROR", "(error)"] } else { &[] };
        let mut count = 0;
        for (number, line) in shell.screen().lines().filter(|(_, it)| own.contains(&it.command)) {
            count += 1;
            if line.stream == Stream::Typed {
                continue;
            }
            let text = line.text.as_str();
            let is_error = error_starts.iter().any(|start| text.starts_with(start));
            if is_error && reading.outcome == Some(Outcome::Done) {
                reading.outcome = Some(Outcome::Failed(1));
            }
            let is_hint = shell.hint_at(number).is_some();
            let target = if is_hint { &mut reading.hints } else { &mut reading.output };
            target.extend([&without_escapes(text), "\n"]);
        }
        // The lines of a query for the exit code may have pushed out two more.
        reading.is_cut = cut(&mut reading.output) || count + 2 >= orrery_terminal::LINES_MAX;
        reading
    }

    pub(super) fn finish(&mut self, outcome: Outcome, session: &Session) {
        self.end = Some(End {
            after: Anchor::latest(session),
            time: session.cluster().now(),
            reading: self.read_screen(Some(outcome), session),
        });
    }
}
