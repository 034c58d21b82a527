//! `run` and `apply`: follow a command line to its end, and collect what it printed.
//!
//! Invariant: a line leaves no program behind in the foreground, and its output is whole.

use std::sync::Arc;

use orrery_api::Value;
use orrery_cluster::{Command, Limit, Session, run_of};
use orrery_diagnosis::applied::apply_line;
use orrery_scenario::user_file;
use orrery_sim::{Duration, Time};
use orrery_terminal::{Run, RunStart, RunState, ShellAction, ShellView, Stream, Terminal, capture};
use orrery_timeline::StepSize;

use super::{Outcome, arguments};
use crate::work::SLICE;

/// The file that `apply` writes. It is hidden, so that it replaces none of the user's.
const FILE: &str = ".apply.yaml";
/// The default time limit. It exceeds the ten minutes after which a rollout gives up.
const TIMEOUT: Duration = Duration::from_secs(900);
/// The time that a program gets to end after Ctrl+C.
const GRACE: Duration = Duration::from_secs(5);
/// The exit code that `timeout` gives a command that it has stopped.
const TIMED_OUT: i32 = 124;

/// Why a line is being stopped.
#[derive(Clone, Copy)]
enum Stop {
    Timeout,
    /// It is the start of a longer command.
    Incomplete,
    /// It waits for input or serves a port, and would never end.
    Interactive,
}

/// A command line that has not been answered.
pub(super) struct Line {
    /// `None` for a file that holds only image profiles, which needs no kubectl.
    command: Option<Arc<Command>>,
    deadline: Time,
    stop: Option<Stop>,
    /// Whether a failure of the command rejects the request.
    must_succeed: bool,
}

impl Line {
    /// Starts the line of `{line, options: {timeout}}`.
    pub(super) fn run(value: &Value, session: &mut Session) -> Result<Self, String> {
        let line = arguments::text(value.at("line"), "the command")?;
        let options = arguments::options(value.at("options"), &["timeout"])?;
        let timeout = match options.at("timeout") {
            Value::Null => TIMEOUT,
            seconds => arguments::seconds(seconds, "timeout")?,
        };
        let command = Some(enter(line.to_owned(), session));
        let deadline = session.cluster().now() + timeout;
        Ok(Self { command, deadline, stop: None, must_succeed: false })
    }

    /// Writes a text of manifests and image profiles to a file, and applies that.
    pub(super) fn apply(value: &Value, session: &mut Session) -> Result<Self, String> {
        let text = arguments::text(value, "the manifest's YAML")?;
        if let Some(error) = user_file::profile_error(session.cluster().profiles(), FILE, text) {
            return Err(format!("{FILE}:{error}"));
        }
        session.execute(Command::Write { name: FILE.into(), text: text.into() });
        let mut command = None;
        for step in user_file::apply_commands(FILE, text, apply_line(FILE)) {
            match step {
                Command::Type { line } => command = Some(enter(line, session)),
                step => session.execute(step),
            }
        }
        let deadline = session.cluster().now() + TIMEOUT;
        Ok(Self { command, deadline, stop: None, must_succeed: true })
    }

    /// Handles events one by one, so that the clock stops exactly where the line ends.
    pub(super) fn run_slice(&mut self, session: &mut Session) -> Option<Outcome> {
        let Some(command) = self.command.clone() else { return Some(Ok(Value::Null)) };
        for _ in 0..SLICE {
            let terminal = session.cluster().terminal();
            let Some(run) = run_of(&command, terminal.runs(), session.timeline()).cloned() else {
                return Some(Err("the session was rewound before the command ended".to_owned()));
            };
            let is_late = session.cluster().next_event().is_none_or(|next| next > self.deadline);
            // Nobody would save the file that `kubectl edit` has opened.
            let waits_for_editor = self.stop.is_none() && is_editing(terminal, &run);
            let is_pending = terminal.is_pending(&run) && !waits_for_editor;
            if is_pending && !is_late {
                let time = self.deadline.since(session.cluster().now());
                session.step(StepSize::Message, Limit { events: 1, time });
                continue;
            }
            if is_pending {
                session.play(self.deadline, 1);
            }
            if let Some(outcome) = self.conclude(&run, is_pending, session) {
                return Some(outcome);
            }
        }
        None
    }

    /// Returns the outcome of a line that has ended or is late, or else begins to stop it.
    fn conclude(&mut self, run: &Run, is_late: bool, session: &mut Session) -> Option<Outcome> {
        let terminal = session.cluster().terminal();
        let place = run.start.and_then(|start| Some((start, terminal.shell(start.shell)?)));
        let Some((start, shell)) = place else {
            return Some(Err("the command found no free shell, or lost it".to_owned()));
        };
        if let Some(stop) = self.stop {
            let outcome = match stop {
                Stop::Timeout => self.result(shell, start, TIMED_OUT),
                Stop::Incomplete => Err("the command is incomplete: it lacks a closing word, \
                                         quote or bracket"
                    .to_owned()),
                Stop::Interactive => Err("the command waits for input or serves a port, so it \
                                          was stopped; pipe its input, or end the line with &"
                    .to_owned()),
            };
            if !shell.is_free() {
                replace_shell(start.shell, session);
            }
            return Some(outcome);
        }
        self.stop = Some(match run.state {
            RunState::Exited(code) => return Some(self.result(shell, start, code)),
            RunState::Interrupted => return Some(Err("the command was interrupted".to_owned())),
            _ if is_late => Stop::Timeout,
            _ if shell.is_continued() => Stop::Incomplete,
            _ => Stop::Interactive,
        });
        session.execute(Command::Shell(ShellAction::Select(start.shell)));
        session.execute(Command::Interrupt);
        self.deadline = session.cluster().now() + GRACE;
        None
    }

    fn result(&self, shell: ShellView<'_>, start: RunStart, code: i32) -> Outcome {
        let stdout = printed(shell, start, Stream::Out)?;
        let stderr = printed(shell, start, Stream::Err)?;
        match (self.must_succeed, code) {
            (true, 0) => Ok(Value::Null),
            (true, _) => Err(stderr.trim_end().to_owned()),
            (false, _) => Ok(Value::map([
                ("stdout", stdout.into()),
                ("stderr", stderr.into()),
                ("exitCode", Value::Int(code.into())),
            ])),
        }
    }
}

fn is_editing(terminal: &Terminal, run: &Run) -> bool {
    let is_latest = run.start.is_some_and(|start| start.shell == terminal.latest().number());
    is_latest && terminal.editing().is_some()
}

/// Types a line in a free shell, and returns its command.
fn enter(line: String, session: &mut Session) -> Arc<Command> {
    let cluster = session.cluster();
    if !cluster.terminal().is_ready(cluster.now()) {
        session.execute(Command::Shell(ShellAction::Free));
    }
    session.execute(Command::Type { line });
    session.done().last().expect("a command was just executed").command.clone()
}

/// Closes a shell whose program survives Ctrl+C, as a login does.
fn replace_shell(number: u8, session: &mut Session) {
    // The only shell cannot be closed.
    if let Some(unused) = session.cluster().terminal().unused_shell() {
        session.execute(Command::Shell(ShellAction::Select(unused)));
    }
    session.execute(Command::Shell(ShellAction::Close(number)));
}

/// Returns what a command wrote to a stream.
fn printed(shell: ShellView<'_>, start: RunStart, stream: Stream) -> Result<String, String> {
    let output = shell.screen().capture(start.command);
    let output =
        output.ok_or("the command ran, but the next one in its shell replaced its output")?;
    output.text(stream).ok_or_else(|| {
        let mebibytes = capture::BYTES_MAX >> 20;
        format!("the command ran, but printed more than {mebibytes} MiB; select less, or use list")
    })
}
