//! The runner's turns: it collects results, waits as a reader would, and starts the next step.
//!
//! A command waits up to 120 s of simulated time for starting pods. The next one starts beside a
//! watch after 2 s, beside `kubectl wait` after 660 s, and beside any other command after 150 s.

use std::time::Duration;

use orrery_cluster::{Command, Session, Time};
use orrery_scenario::user_file;
use orrery_terminal::{ShellAction, has_open_quote};

use super::entry::{Anchor, CODE_QUERY, Entry, Outcome, Role};
use super::review::Retry;
use super::settling::{QUIET, Settling, has_autoscaler, is_worth_watching};
use super::shells::{self, execute_in};
use super::steps::{Place, Step};
use super::{Remedy, Runner, excerpts, lines, own_values, pod_kubectl};
use crate::Plan;
use crate::comparison::is_passing;
use crate::file_uses::writes;
use crate::kind::is_manifest;

/// The simulated time between turns.
const TURN: Duration = Duration::from_millis(100);
/// For this long, a command is played fast. A longer one is there to be watched.
const PROMPT_ANSWER: Duration = Duration::from_secs(2);
/// The longest wait for a shell to prompt, after a login or Ctrl+C.
const SHELL_WAIT: Duration = Duration::from_secs(3);
/// The oldest entries are forgotten beyond this number, and beyond this many bytes of output.
const ENTRIES_MAX: usize = 2000;
const BYTES_MAX: usize = 1 << 20;

pub(super) enum Question {
    RunEarlier,
    /// Whether to run this command instead of the author's.
    OwnValues(String),
}

/// How far the next step of a job has come.
#[derive(Clone, Copy, Default)]
enum Phase {
    #[default]
    New,
    /// The author asks the reader to wait until this time.
    Pausing(Time),
    Settling(Settling),
    Settled,
    /// Its shell has until this time to prompt.
    AwaitingShell(Time),
    Running,
    /// Its last step has ended, and may be tried again.
    Ended,
}

/// A block that runs or waits to.
#[derive(Default)]
pub(super) struct Job {
    pub key: u64,
    steps: Vec<Step>,
    /// The number of steps that have started.
    pub started: usize,
    phase: Phase,
    pub question: Option<Question>,
    /// Whether commands get the reader's names and addresses, once that is decided.
    pub adapts: Option<bool>,
    pub is_transcript: bool,
    /// Whether nobody watches or answers it, as when running ahead or checking.
    pub is_unattended: bool,
    pub settles_first: bool,
    /// The time that passes before its first step.
    pub pause: Duration,
    /// Whether the endless loops of earlier blocks end before that.
    pub stops_load: bool,
    /// Whether Ctrl+C precedes it.
    pub interrupts: bool,
    /// The number of the shell that its author has chosen.
    pub terminal: Option<u8>,
    /// Whether the reader has allowed its file to replace another.
    pub may_overwrite: bool,
    /// Whether a manifest is only saved if it would change an object that the page has not made.
    pub spares_foreign_objects: bool,
    /// Whether it adds to the block's last run.
    pub is_addition: bool,
    /// Whether its last command came too early, and is asked again.
    pub is_early: bool,
    /// When its watch last had something to wait for.
    last_change: Option<Time>,
}

impl Job {
    pub(super) fn new(key: u64, steps: Vec<Step>) -> Self {
        Self { key, steps, ..Self::default() }
    }

    /// Returns whether a watch has yet to show the end of a change.
    fn keeps_watching(&mut self, entry: &Entry, session: &Session) -> bool {
        let now = session.cluster().now();
        let age = entry.age(session);
        if is_worth_watching(&entry.text, age, session.cluster()) {
            self.last_change = Some(now);
        }
        let quiet = self.last_change.map_or(age, |it| now.since(it).min(age));
        // `watch` clears the screen before each run of its command.
        let is_blank =
            || entry.read(session).output.trim().lines().all(|it| it.starts_with("Every "));
        quiet < QUIET || quiet < 2 * QUIET && is_blank()
    }

    fn settles_before(&self, text: &str) -> bool {
        let is_slow = if self.started == 0 { self.settles_first } else { self.is_transcript };
        let previous = self.steps[..self.started].last();
        let overtakes = previous.is_some_and(|it| lines::overtakes(text, it.text()));
        let is_prepared =
            previous.is_some_and(|it| it.role == Role::Helper && it.text().contains("enable "));
        overtakes
            || is_prepared
            || lines::needs_pods(text)
            || is_slow && !lines::follows_change(text)
    }
}

/// What follows a phase's work.
enum Next {
    Phase(Phase),
    /// Time must pass, as fast as it can.
    Hurry,
    /// Time must pass, at the reader's speed.
    Wait,
    Finished,
}

impl Runner {
    /// Returns the time at which [`Self::advance`] has more to do.
    pub fn next_turn(&self, session: &Session) -> Time {
        self.next_turn.unwrap_or(session.cluster().now())
    }

    /// Returns whether the time until the next turn should pass as fast as it can.
    pub fn is_hurrying(&self) -> bool {
        self.has_work() && self.is_hurrying
    }

    /// Makes the next turn due, after the reader has acted.
    pub fn wake(&mut self) {
        self.next_turn = None;
    }

    /// Takes a turn if one is due, and returns whether it did. In the past, a job starts a branch.
    pub fn advance(&mut self, session: &mut Session) -> bool {
        if self.has_work() {
            session.fork();
        }
        let now = session.cluster().now();
        if !session.is_at_head() || now < self.next_turn(session) {
            return false;
        }
        self.next_turn = Some(now + TURN);
        self.collect(session);
        if self.lab.as_mut().is_some_and(|lab| lab.advance(session)) {
            self.is_hurrying = true;
            return true;
        }
        while self.has_work()
            && let Some(mut job) = self.jobs.pop_front()
        {
            let mut next = self.work_on(&mut job, session);
            while let Next::Phase(phase) = next {
                job.phase = phase;
                next = self.work_on(&mut job, session);
            }
            if !matches!(next, Next::Finished) {
                self.is_hurrying = matches!(next, Next::Hurry);
                self.jobs.push_front(job);
                break;
            }
        }
        true
    }

    /// Keeps the results of the commands that have ended.
    pub(super) fn collect(&mut self, session: &mut Session) {
        for at in self.open_entries(session) {
            let entry = &mut self.entries[at];
            // An end that lies ahead of the head belongs to another branch.
            entry.end = None;
            entry.review = None;
            if let Some(shell) = entry.shell(session).filter(|_| entry.needs_code_query(session)) {
                execute_in(shell.number(), Command::Type { line: CODE_QUERY.to_owned() }, session);
            }
            match entry.exit(session) {
                Some(Outcome::Incomplete) => self.interrupt(at, Outcome::Incomplete, session),
                Some(outcome) => entry.finish(outcome, session),
                None => {}
            }
        }
        self.review(session);
    }

    fn work_on(&mut self, job: &mut Job, session: &mut Session) -> Next {
        let now = session.cluster().now();
        match (job.phase, job.steps.get(job.started)) {
            (Phase::Running, _) => self.follow(job, session),
            (Phase::Ended, _) => self.try_again(job, session),
            (Phase::New, _) if job.terminal.is_some() || job.interrupts => {
                self.choose_terminal(
                    job.terminal.take(),
                    std::mem::take(&mut job.interrupts),
                    session,
                );
                Next::Hurry
            }
            (_, None) => Next::Finished,
            (Phase::New, _) if job.stops_load => {
                job.stops_load = false;
                self.interrupt_loops(session);
                Next::Hurry
            }
            (Phase::New, _) if !job.pause.is_zero() => {
                Next::Phase(Phase::Pausing(now + std::mem::take(&mut job.pause)))
            }
            (Phase::Pausing(until), _) if now < until => Next::Hurry,
            (Phase::Pausing(_), _) => Next::Phase(Phase::New),
            (Phase::New, Some(step)) if self.must_end_shell(job, step, session) => {
                job.steps.insert(job.started, Step::helper("exit", Place::Container));
                Next::Phase(Phase::Settled)
            }
            (Phase::New, Some(step))
                if job.settles_before(step.text()) && !self.shows_passing_state(job, step) =>
            {
                Next::Phase(Phase::Settling(Settling::new(now)))
            }
            (Phase::New, _) => Next::Phase(Phase::Settled),
            (Phase::Settling(mut settling), _) => {
                let is_over = settling.is_over(session.cluster());
                job.phase = Phase::Settling(settling);
                if is_over { Next::Phase(Phase::Settled) } else { Next::Hurry }
            }
            (Phase::Settled, Some(step)) => {
                if job.adapts.is_none()
                    && let Some(own) = self.adapt(job.key, step, session)
                {
                    job.question = Some(Question::OwnValues(own));
                    return Next::Wait;
                }
                self.prepare_shell(step, session);
                Next::Phase(Phase::AwaitingShell(now + SHELL_WAIT))
            }
            (Phase::AwaitingShell(until), Some(_)) => {
                if now < until && session.cluster().terminal().busy() {
                    return Next::Hurry;
                }
                if session.cluster().terminal().selected().is_occupied() {
                    self.open_copy(session);
                }
                self.link_excerpt(&job.steps[job.started].command, session);
                let is_guess =
                    self.block_of(job.key).is_some_and(|it| self.outlines[it].is_name_guessed);
                if !self.write_files_for(&read_by(&job.steps[job.started], is_guess), session) {
                    return Next::Wait;
                }
                self.start_step(job, session);
                job.phase = Phase::Running;
                Next::Hurry
            }
        }
    }

    /// Returns whether a step runs a temporary pod whose namesake's shell is still open.
    fn must_end_shell(&self, job: &Job, step: &Step, session: &Session) -> bool {
        let has_tried = job.steps[..job.started].last().is_some_and(|it| it.role == Role::Helper);
        lines::temporary_pod(step.text())
            .is_some_and(|pod| !has_tried && self.is_open_in(pod, session))
    }

    /// Returns whether a step is meant to see pods that are still terminating.
    fn shows_passing_state(&self, job: &Job, step: &Step) -> bool {
        let commands = self.block_of(job.key).map(|block| self.plans[block].commands());
        let command = commands.zip(step.index).and_then(|(all, index)| all.get(index));
        let follows_deletion =
            self.entries.last().is_some_and(|it| it.text.contains("--wait=false"))
                || self.entries.iter().any(|it| it.end.is_none() && it.text.contains(" delete "));
        lines::only_reads(step.text())
            && (follows_deletion || command.is_some_and(|it| is_passing(&it.output)))
    }

    /// Decides what follows a step that has ended: another try, or the next step.
    fn try_again(&mut self, job: &mut Job, session: &Session) -> Next {
        self.review(session);
        let is_last = self.entries.last().is_some_and(|it| it.key == job.key);
        let Some(step) = job.steps[..job.started].last().filter(|_| is_last) else {
            return Next::Phase(Phase::New);
        };
        if let Some(other) = self.entries.last().and_then(|it| self.alternative_to(it, session)) {
            let first = step.index.unwrap_or_default() + 1;
            let skipped = first..first + other.len();
            job.steps.retain(|it| it.index.is_none_or(|index| !skipped.contains(&index)));
            self.entries
                .last_mut()
                .into_iter()
                .for_each(|it| it.is_last |= job.started == job.steps.len());
            return Next::Phase(Phase::New);
        }
        // An add-on that the reader has just enabled needs time to work.
        let awaits_addon =
            |it: &Remedy| matches!(it, Remedy::Command(it) if it.contains("enable "));
        let is_alone = job.is_unattended || step.remedies.iter().any(awaits_addon);
        match self.retry(step, is_alone, session) {
            Retry::No => {}
            Retry::Undecided => return Next::Wait,
            Retry::After(pause, steps) => {
                self.entries.last_mut().into_iter().for_each(|it| it.role = Role::Superseded);
                job.steps.splice(job.started..job.started, steps);
                job.pause = pause;
                job.is_early = !pause.is_zero();
            }
        }
        Next::Phase(Phase::New)
    }

    fn adapt(&self, key: u64, step: &Step, session: &Session) -> Option<String> {
        let at = self.block_of(key).filter(|_| step.role != Role::Helper)?;
        own_values::recall(step.text(), &self.entries, session)
            .or_else(|| own_values::adapt(step.text(), session.cluster(), &self.page.blocks, at))
    }

    /// Waits for a job's latest command, or leaves it running.
    fn follow(&mut self, job: &mut Job, session: &mut Session) -> Next {
        let latest = self.entries.iter().rposition(|it| it.key == job.key);
        let Some(at) = latest.filter(|at| self.entries[*at].end.is_none()) else {
            return Next::Phase(Phase::Ended);
        };
        let entry = &self.entries[at];
        let age = entry.age(session);
        let is_pressed = job.is_unattended || self.has_work();
        if entry.shell(session).is_some_and(|it| it.is_editing() || it.awaits_data()) {
            if !is_pressed {
                return Next::Wait;
            }
            self.interrupt(at, Outcome::NotRun, session);
        } else if age < self.patience(entry) {
            return if is_pressed || age < PROMPT_ANSWER { Next::Hurry } else { Next::Wait };
        } else if job.is_unattended && lines::only_observes(&entry.text) {
            if lines::is_watch(&entry.text) && job.keeps_watching(entry, session) {
                return Next::Hurry;
            }
            self.interrupt(at, Outcome::Stopped, session);
        } else if job.is_unattended
            && lines::spins(&entry.text)
            && (!has_autoscaler(session.cluster())
                || entry.terminal_run(session).is_some_and(|it| !it.results.declined().is_empty()))
        {
            self.interrupt(at, Outcome::Stopped, session);
        } else if !entry.is_in_container && session.cluster().terminal().selected().is_occupied() {
            self.open_copy(session);
        }
        Next::Phase(Phase::New)
    }

    /// Returns how long later commands wait for one. They do not wait for a deletion if the page
    /// goes on to show the pod terminating.
    fn patience(&self, entry: &Entry) -> Duration {
        let is_watched = || {
            let plans = self.plans[self.block_of(entry.key)?..].iter();
            let next = plans.flat_map(Plan::commands).nth(entry.index? + 1)?;
            Some(is_passing(&next.output))
        };
        match lines::has(&entry.text, &["delete"]) && is_watched() == Some(true) {
            true => PROMPT_ANSWER,
            false => lines::patience(&entry.text),
        }
    }

    /// Returns the outcome of a step that must not be given to the selected shell.
    fn refusal(&self, step: &Step, session: &Session) -> Option<Outcome> {
        let shell = session.cluster().terminal().selected();
        if shell.container_prompt().is_some() {
            None
        } else if step.place == Place::Container {
            Some(if lines::is_exit(step.text()) { Outcome::Done } else { Outcome::NoShell })
        } else if self.home.is_some() && shell.login().is_none()
            || step.place == Place::Node && !self.has_logged_in(session)
        {
            Some(Outcome::NoShell)
        } else {
            let is_incomplete = has_open_quote(step.text()) || lines::lacks_value(step.text());
            is_incomplete.then_some(Outcome::Incomplete)
        }
    }

    /// Returns whether the latest login has succeeded.
    fn has_logged_in(&self, session: &Session) -> bool {
        let login = self.entries.iter().rfind(|it| it.text.starts_with("ssh "));
        login.is_some_and(|it| it.read(session).outcome == Some(Outcome::Done))
    }

    fn start_step(&mut self, job: &mut Job, session: &mut Session) {
        let block = self.block_of(job.key).unwrap_or_default();
        let mut step = job.steps[job.started].clone();
        job.started += 1;
        let is_saving = matches!(step.command, Command::Write { .. }) && step.role == Role::Own;
        if is_saving && job.spares_foreign_objects && self.foreign_object(block, session).is_some()
        {
            job.steps.retain(|it| {
                it.role == Role::Helper || matches!(it.command, Command::Write { .. })
            });
        }
        let own = if job.adapts == Some(true) { self.adapt(job.key, &step, session) } else { None };
        let mut is_adapted = own.is_some() || step.is_corrected;
        if let Some(line) = own {
            step.command = Command::Type { line };
        }
        if job.adapts != Some(false)
            && let Some((line, remedies)) =
                self.with_candidates(step.text(), block, session.cluster())
        {
            step.command = Command::Type { line };
            step.remedies.extend(remedies);
        }
        let mut refusal = self.refusal(&step, session);
        let terminal = session.cluster().terminal();
        if let Command::Write { name, text } = &mut step.command
            && let Some(file) = terminal.file(&terminal.selected().file_name(name))
            && excerpts::is_excerpt(text, file)
        {
            is_adapted = true;
            match excerpts::merge(text, file) {
                Some(merged) => *text = merged,
                None => refusal = Some(Outcome::NotRun),
            }
        } else if is_saving && !job.may_overwrite && self.would_overwrite(block, &step, session) {
            refusal = Some(Outcome::NotSaved);
            job.steps.truncate(job.started);
        }
        self.add(Entry {
            is_first: job.started == 1 && !job.is_addition,
            is_last: job.started == job.steps.len() && !job.is_addition,
            is_adapted,
            ..execute(job.key, step, refusal, session)
        });
    }

    /// Returns whether a step saves a file under a guessed name that a file from elsewhere has.
    fn would_overwrite(&self, block: usize, step: &Step, session: &Session) -> bool {
        let Command::Write { name, text } = &step.command else { return false };
        let terminal = session.cluster().terminal();
        let present = terminal.file(&terminal.selected().file_name(name));
        let has_written = |it: &Entry| match it.past_end(session) {
            Some(end) if end.reading.outcome == Some(Outcome::NotSaved) => false,
            _ => it.file == *name || writes(&it.text, name),
        };
        self.outlines[block].is_name_guessed
            && present.is_some_and(|it| it.trim() != text.trim())
            && !self.entries.iter().any(has_written)
    }

    /// Types the reader's line at a block's prompt.
    pub fn input(&mut self, block: usize, line: String, session: &mut Session) {
        let Some((shell, _)) = self.prompt_of(block, session) else { return };
        shells::select(shell, session);
        let step = Step { place: Place::Current, ..Step::typed(&line) };
        self.add(execute(self.keys[block], step, None, session));
        if self.job_of(block).is_none() {
            let job = Job::new(self.keys[block], Vec::new());
            self.jobs.push_front(Job { phase: Phase::Running, is_addition: true, ..job });
        }
    }

    fn add(&mut self, entry: Entry) {
        self.entries.push(entry);
        if self.keeps_all_entries {
            return;
        }
        let mut bytes = 0;
        let kept = self.entries.iter().rev().take(ENTRIES_MAX).take_while(|entry| {
            bytes += entry.end.as_ref().map_or(0, |end| end.reading.output.len());
            bytes <= BYTES_MAX
        });
        let excess = self.entries.len() - kept.count();
        self.entries.drain(..excess);
    }
}

/// Returns a command that reads the same files as a step. An excerpt reads the file it changes,
/// and a file whose name is a guess reads the one that it must not replace.
fn read_by(step: &Step, is_guess: bool) -> String {
    match &step.command {
        Command::Write { name, text } if is_guess || !is_manifest(text) => format!("cat {name}"),
        _ => step.text().to_owned(),
    }
}

/// Executes a step in the selected shell, unless it is refused.
fn execute(key: u64, step: Step, refusal: Option<Outcome>, session: &mut Session) -> Entry {
    let cluster = session.cluster();
    let shell = cluster.terminal().selected();
    let is_in_container = shell.container_prompt().is_some();
    let text = step.text().to_owned();
    let file =
        if let Command::Write { name, .. } = &step.command { name.clone() } else { String::new() };
    let error = match &step.command {
        Command::Profile { name, text } => user_file::profile_error(cluster.profiles(), name, text),
        _ => None,
    };
    let refusal = refusal.or(error.as_ref().map(|_| Outcome::Failed(1)));
    let command = match step.command {
        // This changes nothing, and gives the entry its place in the session.
        _ if refusal.is_some() => Command::Shell(ShellAction::Select(shell.number())),
        Command::Write { name, text } if step.role == Role::Own => {
            Command::Write { name: shell.file_name(&name), text }
        }
        Command::Type { line } if is_in_container => {
            Command::Type { line: pod_kubectl::keep_inside(&line) }
        }
        other => other,
    };
    let run = matches!(command, Command::Type { .. }).then(|| cluster.terminal().runs().end());
    session.execute(command);
    let mut entry = Entry {
        key,
        at: Anchor::latest(session),
        line: step.line,
        index: step.index,
        text,
        file,
        role: step.role,
        remedies: step.remedies,
        review: None,
        run,
        is_first: false,
        is_last: false,
        is_adapted: false,
        is_in_container,
        end: None,
    };
    if run.is_none() {
        entry.finish(refusal.unwrap_or(Outcome::Done), session);
    }
    if let (Some(end), Some(error)) = (&mut entry.end, error) {
        end.reading.output = format!("{error}\n");
    }
    entry
}
