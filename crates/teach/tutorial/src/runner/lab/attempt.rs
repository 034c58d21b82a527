//! One run of a lab's scripts: when it counts as ended, and how it has ended.
//!
//! In a saved session it is a `progress attempt` line, with its `task`, its `part`,
//! `at=BRANCH/INDEX` and the numbers of its `hidden` and `typed` runs. Once it has ended, the line
//! has `after`, `time`, `output`, and perhaps `code` and one of `download` and `unsimulated`.

use std::time::Duration;

use orrery_cluster::{Command, Session, Time};
use orrery_i18n::{in_both, lab as texts};
use orrery_scenario::{escape_token, unescape};
use orrery_terminal::{Run, RunState, ShellAction};
use orrery_view::Bilingual;
use orrery_view::escapes::without_escapes;

use super::{Task, view};
use crate::runner::entry::{Anchor, cut};
use crate::runner::saved::{anchor, field};
use crate::runner::shells::execute_in;
use crate::runner::unsimulated::{Refusal, limits};

/// The simulated time that a check and a set-up may take. A connection times out after 130 s.
pub(super) const CHECK_TIME: Duration = Duration::from_secs(140);
pub(super) const SETUP_TIME: Duration = Duration::from_secs(600);
/// A foreground script often waits for a file that a failed background script will never write.
const GRACE: Duration = Duration::from_secs(10);
/// The exit code of a script that was interrupted.
const INTERRUPTED: i32 = 130;

/// How a set-up or a check has ended.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Report {
    /// The first exit code that is not 0, or else 0; `None` if a script did not end in time.
    pub code: Option<i32>,
    /// What the simulation could not do for it, whatever its exit code.
    pub refusal: Option<Refusal>,
    pub output: String,
    /// After a failed check: what is wrong in the cluster. After a set-up with a failed download:
    /// what was not simulated besides.
    pub diagnosis: Option<Bilingual>,
}

impl Report {
    /// Returns whether the scripts have succeeded as they would on a real cluster.
    pub fn is_clean(&self) -> bool {
        self.code == Some(0) && self.refusal.is_none()
    }
}

struct End {
    after: Anchor,
    time: Time,
    report: Report,
}

pub(super) struct Attempt {
    pub task: Task,
    pub at: Anchor,
    /// The numbers of its runs in the terminal: out of the reader's sight, and in their shell.
    pub hidden: Option<u64>,
    pub typed: Option<u64>,
    /// When its hidden script was first seen to have failed.
    failed_at: Option<Time>,
    end: Option<End>,
}

fn run_of(number: Option<u64>, session: &Session) -> Option<&Run> {
    session.cluster().terminal().runs().get(number?)
}

/// Returns the exit code of a run, or `None` while it runs. A part without that script has
/// succeeded.
fn exit_of(number: Option<u64>, session: &Session) -> Option<i32> {
    let Some(run) = run_of(number, session) else { return Some(number.map_or(0, |_| INTERRUPTED)) };
    let terminal = session.cluster().terminal();
    match run.state {
        RunState::Exited(code) => Some(code),
        RunState::Interrupted | RunState::Discarded => Some(INTERRUPTED),
        _ if terminal.is_pending(run) => None,
        _ => Some(terminal.shell(run.start?.shell).map_or(INTERRUPTED, |it| it.exit_code())),
    }
}

impl Attempt {
    pub(super) fn new(task: Task) -> Self {
        let at = Anchor { branch: 0, index: 0 };
        Self { task, at, hidden: None, typed: None, failed_at: None, end: None }
    }

    /// Returns how it has ended, if it has by the moment shown.
    pub(super) fn report(&self, session: &Session) -> Option<&Report> {
        let end = self.end.as_ref()?;
        let is_past = end.time <= session.cluster().now() && end.after.is_past(session);
        is_past.then_some(&end.report)
    }

    /// Looks at its scripts, and returns whether it has ended.
    pub(super) fn follow(&mut self, session: &mut Session) -> bool {
        let now = session.cluster().now();
        let is_check = matches!(self.task, Task::Check(_));
        // A script that serves a port no longer blocks its shell. A set-up has then done all that
        // it will, but a check has given no verdict yet.
        let is_running = |run: &Run| run.state == RunState::Running;
        let is_undecided = is_check && run_of(self.hidden, session).is_some_and(is_running);
        let hidden = exit_of(self.hidden, session).filter(|_| !is_undecided);
        let typed = exit_of(self.typed, session);
        let failure = hidden.filter(|code| *code != 0);
        self.failed_at = failure.and(self.failed_at.or(Some(now)));
        let age = self.at.find(session).map_or(Duration::MAX, |it| now.since(it.at.time));
        let is_late = age >= if is_check { CHECK_TIME } else { SETUP_TIME }
            || self.failed_at.is_some_and(|it| now.since(it) >= GRACE);
        if !is_late && (hidden.is_none() || typed.is_none()) {
            return false;
        }
        let runs = || [self.hidden, self.typed].into_iter().filter_map(|it| run_of(it, session));
        let printed: String = runs().map(|it| session.cluster().terminal().output_of(it)).collect();
        let mut output = without_escapes(&printed).into_owned();
        if cut(&mut output) {
            output.insert_str(0, "…\n");
        }
        let mut report = Report {
            code: failure.or(hidden.and(typed)),
            refusal: runs().find_map(|run| Refusal::of(&run.results)),
            output,
            diagnosis: None,
        };
        if is_check && report.code != Some(0) {
            report.diagnosis = runs().next().and_then(|run| view::diagnose(&run.results, session));
        } else if let Some(Refusal::Download(url)) = &report.refusal {
            let mut limits = runs().flat_map(|run| limits(&run.results));
            // kubectl declines the address that it could not download.
            let other = limits.find(|message| !message.contains(url.as_str()));
            report.diagnosis = other.map(|it| in_both(texts::setup_not_simulated(&it)));
        }
        self.release_shells(typed.is_none(), session);
        self.end = Some(End { after: Anchor::latest(session), time: now, report });
        true
    }

    /// Gives the reader their shell back, and closes the hidden one. That of a background script
    /// stays, because the script may have started programs that the lab needs.
    fn release_shells(&self, is_typed_running: bool, session: &mut Session) {
        let shell_of = |number, session: &Session| Some(run_of(number, session)?.start?.shell);
        if let Some(shell) = shell_of(self.typed, session).filter(|_| is_typed_running) {
            execute_in(shell, Command::Interrupt, session);
        }
        let Some(shell) = shell_of(self.hidden, session) else { return };
        let has_programs =
            session.cluster().terminal().shell(shell).is_some_and(|it| it.has_programs());
        if !has_programs || !matches!(self.task, Task::Prepare(_)) {
            session.execute(Command::Shell(ShellAction::Close(shell)));
        }
    }

    pub(super) fn to_line(&self, session: &Session) -> String {
        let (task, part) = match self.task {
            Task::Upload => ("upload", 0),
            Task::Prepare(part) => ("setup", part),
            Task::Check(part) => ("check", part),
        };
        let Anchor { branch, index } = self.at;
        let mut line = format!("attempt task={task} part={part} at={branch}/{index}");
        line.extend(self.hidden.map(|run| format!(" hidden={run}")));
        line.extend(self.typed.map(|run| format!(" typed={run}")));
        let Some(End { after, time, report }) = &self.end else { return line };
        let micros = time.since(session.cluster().config().start).as_micros();
        line += &format!(" after={}/{} time={micros}", after.branch, after.index);
        line.extend(report.code.map(|code| format!(" code={code}")));
        line.extend(report.refusal.as_ref().map(|refusal| match refusal {
            Refusal::Download(url) => format!(" download={}", escape_token(url)),
            Refusal::NotSimulated(what) => format!(" unsimulated={}", escape_token(what)),
        }));
        line + &format!(" output={}", escape_token(&report.output))
    }

    pub(super) fn of_line(line: &str, session: &Session) -> Option<Self> {
        let line = line.strip_prefix("attempt ")?;
        let number = |name| field(line, name)?.parse::<u64>().ok();
        let part = usize::try_from(number("part")?).ok()?;
        let task = match field(line, "task")? {
            "upload" => Task::Upload,
            "setup" => Task::Prepare(part),
            "check" => Task::Check(part),
            _ => return None,
        };
        let end = || {
            let start = session.cluster().config().start.as_micros();
            let download = field(line, "download").map(unescape).map(Refusal::Download);
            let other = field(line, "unsimulated").map(unescape).map(Refusal::NotSimulated);
            let report = Report {
                code: field(line, "code").and_then(|code| code.parse().ok()),
                refusal: download.or(other),
                output: unescape(field(line, "output")?),
                diagnosis: None,
            };
            let micros = start.checked_add(field(line, "time")?.parse().ok()?)?;
            Some(End {
                after: anchor(field(line, "after")?)?,
                time: Time::from_micros(micros),
                report,
            })
        };
        let at = anchor(field(line, "at")?)?;
        Some(Self {
            at,
            hidden: number("hidden"),
            typed: number("typed"),
            end: end(),
            ..Self::new(task)
        })
    }
}
