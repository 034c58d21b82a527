//! Runs a script in its own session.
//!
//! Invariant: a command starts only after the previous one has finished, so that a transcript reads
//! as if one user had typed it line by line.

mod attempts;
mod exercises;
mod other_version;
mod shells;

use std::sync::Arc;
use std::time::Duration;

use super::migration::Migration;
use super::transcript::{Played, Transcript, Verdict};
use super::{Action, Goal, LessonStep, Script, Step, common_lines, first_difference};
use exercises::Exercise;
use orrery_api::types::Pod;
use orrery_cluster::{
    Cluster, Command, Context, Limit, Moment, Resource, Session, StepSize, Stepped, Time,
};
use orrery_terminal::Stream;

/// Time that a cluster runs before the first command: enough for every node to be ready, as in the
/// recordings.
pub(super) const WARM_UP: Duration = Duration::from_secs(20);
/// Minimum duration of a command: the time a real process needs to start and exit.
const COMMAND_MIN: Duration = Duration::from_millis(100);
/// Time for which the output of a background command is collected.
const BACKGROUND: Duration = Duration::from_secs(1);
/// Time after which a command is interrupted, so that an endless watch terminates.
const COMMAND_MAX: Duration = Duration::from_secs(600);
/// Maximum time to wait for a goal.
const GOAL_MAX: Duration = Duration::from_secs(600);
/// Polling interval for goals that are expensive to check.
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// Limit after which stepping fails for lack of a next step.
const STEP_LIMIT: Limit = Limit { events: 1_000_000, time: Duration::from_secs(3600) };

/// The executor of one script.
///
/// [`ScriptRunner::play`] runs a step to completion. A caller that must not block starts it with
/// [`ScriptRunner::begin`] and drives it with [`ScriptRunner::go_on`].
#[derive(Clone, Debug)]
pub struct ScriptRunner {
    session: Session,
    /// The output of the last `$` command; `None` after a `shell` or an `output`.
    output: Option<String>,
    state: RunState,
    /// Whether the last branch has scheduled actions that have not run yet.
    has_scheduled: bool,
    /// The verdict of the last finished step.
    verdict: Verdict,
    /// The branch and moment at which each lesson step started.
    lesson_step_starts: Vec<(usize, Moment)>,
    /// The goal being waited for.
    awaited: Option<Goal>,
    /// The lesson steps that the script plays.
    lesson_steps: Arc<[LessonStep]>,
    exercise: Exercise,
    /// The last check of every task.
    annotation_check: Option<Arc<crate::Check>>,
    /// The recorded contexts, by line number.
    contexts: Vec<(usize, Context)>,
    /// Set for a session that another version saved.
    migration: Option<Migration>,
}

/// The state of the step in progress.
#[derive(Clone, Copy, Debug)]
enum RunState {
    /// No step is in progress.
    Idle,
    /// Advancing time until this instant.
    Waiting(Time),
    /// Waiting for the cluster to boot, at least until this time.
    WarmingUp(Time),
    /// Running a command: its start time and number.
    Running(Time, u64),
    /// The command with this number has exited, and the step ends at this time.
    Finishing(Time, u64),
    /// Running a line in a free shell: its deadline and the number of its run.
    RunningBeside(Time, u64),
    /// Stepping, with `left` steps to go; the current one must end by `until` and within `events`
    /// events.
    Stepping { back: bool, left: u32, step_size: StepSize, until: Time, events: u64 },
    /// Seeking to another moment.
    Seeking,
    /// Waiting for the terminal to become idle, until this time at most.
    AwaitingIdle(Time),
    /// Waiting for a goal: the deadline and the time of the next poll.
    AwaitingGoal(Time, Time),
    /// Waiting for a task's checks: the deadline and the time of the next poll.
    AwaitingTask(Time, Time),
    /// Running the command whose output answers a question.
    Answering,
}

/// Runs a script from start to end.
pub fn run(script: &Script) -> Transcript {
    let mut runner = ScriptRunner::new(script);
    let played = script.steps.iter().map(|step| runner.play(step)).collect();
    Transcript { script: script.clone(), played }
}

impl ScriptRunner {
    /// Creates the script's cluster and warms it up for the first step.
    pub fn new(script: &Script) -> Self {
        let mut runner = Self::switched_on(script);
        while !runner.go_on(u64::MAX) {}
        runner
    }

    /// Creates the script's cluster at power-on. Unless the script is timed, the warm-up is left
    /// pending.
    pub fn switched_on(script: &Script) -> Self {
        let session = Session::new(script.config.clone());
        let ready = session.cluster().now() + WARM_UP;
        let state = if script.is_timed() { RunState::Idle } else { RunState::WarmingUp(ready) };
        Self { state, ..Self::with_session(script, session) }
    }

    fn with_session(script: &Script, session: Session) -> Self {
        let has_tasks = script.beats.iter().any(|step| step.task.is_some());
        Self {
            session,
            output: Some(String::new()),
            state: RunState::Idle,
            has_scheduled: false,
            verdict: Verdict::Unchecked,
            lesson_steps: script.beats.iter().filter(|step| step.at.is_none()).cloned().collect(),
            exercise: Exercise::default(),
            annotation_check: has_tasks.then(|| crate::Check::no_added_annotations(script).into()),
            lesson_step_starts: Vec::new(),
            awaited: None,
            contexts: script.contexts.clone(),
            migration: script.other_version().map(|it| Migration::new(it, has_tasks)),
        }
    }

    /// Writes a file to the working directory.
    pub(super) fn write(&mut self, name: &str, text: &str) {
        let name = name.to_owned();
        let text = text.to_owned();
        self.session.execute(Command::Write { name, text });
    }

    /// Runs a command and returns its output (only stdout if `stdout_only`) and its exit code,
    /// which is `None` if it had to be interrupted.
    pub(super) fn run(&mut self, line: &str, stdout_only: bool) -> (String, Option<i32>) {
        let number = self.session.cluster().terminal().screen().commands_end();
        self.type_line(line);
        while !self.go_on(u64::MAX) {}
        let screen = self.session.cluster().terminal().screen();
        let code = screen.command(number).and_then(|it| it.ended).map(|(_, code)| code);
        if !stdout_only {
            return (self.output(), code);
        }
        let lines = screen.lines().map(|(_, line)| line);
        let ours = lines.filter(|line| line.command == number && line.stream == Stream::Out);
        (ours.map(|line| format!("{}\n", line.text.as_str())).collect(), code)
    }

    pub fn session(&self) -> &Session {
        &self.session
    }

    pub fn into_session(self) -> Session {
        self.session
    }

    /// Runs one step to completion.
    pub fn play(&mut self, step: &Step) -> Played {
        while !self.begin(step) {
            while !self.go_on(u64::MAX) {}
        }
        while !self.go_on(u64::MAX) || self.catch_up() {}
        self.played(step)
    }

    /// Returns the result of the step that was started last, once it has finished.
    pub fn played(&self, step: &Step) -> Played {
        let mut played = Played { output: None, verdict: self.verdict.clone(), lines: (0, 0) };
        match &step.action {
            Action::Run { expected, lines, .. } => {
                played.lines = common_lines(lines, &self.output());
                if let Some(expected) = expected {
                    played.verdict = Verdict::of(first_difference(expected, &self.output()));
                }
                played.output = Some(self.output());
            }
            Action::Output { expected } => {
                let output = self.output();
                if let Some(expected) = expected {
                    played.verdict = Verdict::of(first_difference(expected, &output));
                }
                played.output = Some(output);
            }
            Action::Expect { text, present } if self.output().contains(text) != *present => {
                let expected = step.source.trim().to_owned();
                let found = self.output().lines().next().map(Into::into);
                played.verdict = Verdict::Differs { expected: Some(expected), found };
            }
            Action::Stand { record: Some(record), .. } if self.migration.is_none() => {
                let found = self.session.cluster().record_hash();
                let display = |hash: u64| Some(format!("record={hash:016x}"));
                let differs =
                    Verdict::Differs { expected: display(*record), found: display(found) };
                played.verdict = if found == *record { Verdict::Matches } else { differs };
            }
            _ => {}
        }
        played
    }

    /// Starts a step. Returns `false` if it cannot start yet; call again once the work in progress
    /// has finished.
    pub fn begin(&mut self, step: &Step) -> bool {
        self.verdict = Verdict::Unchecked;
        let is_declarative = matches!(
            step.action,
            Action::Tell | Action::At { .. } | Action::Branch { .. } | Action::Stand { .. }
        );
        if is_declarative && step.action != Action::Tell && self.migration.is_some() {
            return self.migrate(step);
        }
        if !is_declarative && self.catch_up() {
            return false;
        }
        if matches!(step.action, Action::Beat(_)) && self.has_just_acted() {
            // The last action belongs to the previous lesson step, so it must take effect first.
            self.step(false, 1, StepSize::Message);
            return false;
        }
        match &step.action {
            Action::Tell | Action::Expect { .. } => {}
            Action::Run { line, .. } => self.type_line(line),
            Action::Output { .. } => self.output = None,
            Action::Do(command) => {
                self.output.take_if(|_| matches!(command, Command::Shell(_)));
                self.session.execute(command.clone());
            }
            Action::At { moment, command } => {
                self.session.note_with_context(*moment, command.clone(), self.context(step));
                self.has_scheduled = true;
            }
            Action::Branch { parent, moment, undone } => {
                self.has_scheduled = self.session.note_branch(*parent, *moment, *undone);
                if !self.has_scheduled {
                    self.verdict = failure("too many branches");
                }
            }
            Action::Stand { branch, moment, undone, .. } => {
                self.session.seek_exact(*branch, *moment, *undone);
                self.has_scheduled = false;
                self.state = RunState::Seeking;
            }
            Action::Beat(goals) => self.start_lesson_step(goals),
            Action::AwaitCheck(task) => self.await_task(task.clone(), GOAL_MAX),
            Action::Conclude => self.conclude(),
            Action::Return(lesson_step) => {
                if let Some((branch, moment)) = self.lesson_step_starts.get(*lesson_step).copied() {
                    if branch != self.session.active() {
                        self.session.switch(branch);
                    }
                    self.session.seek_event(moment.position);
                    self.state = RunState::Seeking;
                }
            }
            Action::Await(goal) => {
                self.awaited = Some(goal.clone());
                let now = self.session.cluster().now();
                self.state = RunState::AwaitingGoal(now + GOAL_MAX, now);
            }
            Action::Wait(duration) => {
                self.state = RunState::Waiting(self.session.cluster().now() + *duration);
            }
            Action::Go { back, count, grain: step_size } => self.step(*back, *count, *step_size),
        }
        true
    }

    /// Continues the work in progress for about `events_max` events at most. Returns whether it has
    /// finished.
    pub fn go_on(&mut self, events_max: u64) -> bool {
        match self.task().is_some_and(crate::Task::is_monitored) {
            true => self.work_monitored(events_max),
            false => self.work(events_max),
        }
    }

    fn work(&mut self, events_max: u64) -> bool {
        match self.state {
            RunState::Idle => {}
            RunState::WarmingUp(until) => self.warm_up(until, events_max),
            RunState::Waiting(until) => {
                if self.advance_to(until, events_max) {
                    self.state = RunState::Idle;
                }
            }
            RunState::Running(started, number) => self.run_command(started, number, events_max),
            RunState::RunningBeside(until, run) => self.run_beside(until, run, events_max),
            // A lesson's checks were written for its own cluster.
            RunState::Finishing(_, number)
                if self.lesson_steps.is_empty()
                    && let Some(session) = self.session.on_wanted_cluster() =>
            {
                self.session = session;
                self.state = RunState::Running(self.session.cluster().now(), number);
            }
            RunState::Finishing(until, number) => {
                if self.advance_to(until, events_max) {
                    let screen = self.session.cluster().terminal().screen();
                    self.output = Some(screen.output(number));
                    self.state = RunState::Idle;
                }
            }
            RunState::Stepping { back, left, step_size, until, events } => {
                self.continue_step(back, left, step_size, (until, events), events_max);
            }
            RunState::AwaitingGoal(until, next_poll) => self.wait_for(until, next_poll, events_max),
            RunState::AwaitingTask(until, poll) => self.wait_for_task(until, poll, events_max),
            RunState::Answering => self.wait_for_answer(events_max),
            RunState::AwaitingIdle(until) => self.wait_until_idle(until, events_max),
            RunState::Seeking => {
                if self.session.seek_on(events_max) {
                    self.state = RunState::Idle;
                }
            }
        }
        matches!(self.state, RunState::Idle)
    }

    /// Advances to `until`, and then second by second while DNS is about to become ready.
    fn warm_up(&mut self, until: Time, events_max: u64) {
        if self.advance_to(until, events_max) {
            let cluster = self.session.cluster();
            let waits = until < cluster.config().start + 2 * WARM_UP && is_dns_starting(cluster);
            let next = until + Duration::from_secs(1);
            self.state = if waits { RunState::WarmingUp(next) } else { RunState::Idle };
        }
    }

    /// Returns whether no event has been processed since the last action.
    fn has_just_acted(&self) -> bool {
        let here = self.session.cluster().moment();
        self.session.done().last().is_some_and(|given| given.at.position == here.position)
    }

    /// Seeks to the head of the last branch if it has scheduled actions that have not run. Returns
    /// whether it does.
    pub fn catch_up(&mut self) -> bool {
        let last = self.session.branches().len() - 1;
        let has_scheduled = std::mem::take(&mut self.has_scheduled);
        if has_scheduled {
            match self.session.active() == last {
                true => self.session.seek_head(),
                false => self.session.switch(last),
            }
            self.state = RunState::Seeking;
        }
        has_scheduled
    }

    /// Advances time by at most `events_max` events. Returns whether `until` was reached.
    fn advance_to(&mut self, until: Time, events_max: u64) -> bool {
        let handled = self.session.play(until, events_max);
        handled < events_max && self.session.cluster().now() >= until
    }

    /// Enters a command line in the terminal.
    fn type_line(&mut self, line: &str) {
        let started = self.session.cluster().now();
        let terminal = self.session.cluster().terminal();
        self.state = match terminal.seeks_free_shell() {
            true => RunState::RunningBeside(started + COMMAND_MAX, terminal.runs().end()),
            false => RunState::Running(started, terminal.screen().commands_end()),
        };
        self.session.execute(Command::Type { line: line.to_owned() });
    }

    /// Advances time until the last command finishes or times out.
    fn run_command(&mut self, started: Time, number: u64, events_max: u64) {
        for _ in 0..events_max {
            if !self.session.cluster().terminal().busy() {
                let screen = self.session.cluster().terminal().screen();
                let is_background =
                    screen.command(number).is_some_and(|it| it.typed.ends_with('&'));
                let min_duration = if is_background { BACKGROUND } else { COMMAND_MIN };
                return self.state = RunState::Finishing(started + min_duration, number);
            }
            let left = (started + COMMAND_MAX).since(self.session.cluster().now());
            let limit = Limit { events: 1, time: left };
            if self.session.step(StepSize::Message, limit) == Stepped::Nothing {
                self.session.execute(Command::Interrupt);
                return self.state = RunState::Finishing(started + COMMAND_MIN, number);
            }
        }
    }

    /// Starts `left` steps, or finishes if that is zero.
    fn step(&mut self, back: bool, left: u32, step_size: StepSize) {
        let until = self.session.cluster().now() + STEP_LIMIT.time;
        let events = STEP_LIMIT.events;
        self.state = match left {
            0 => RunState::Idle,
            _ => RunState::Stepping { back, left, step_size, until, events },
        };
    }

    /// Advances time until the goal is met, checking it at `next_poll` or after every event.
    fn wait_for(&mut self, until: Time, next_poll: Time, events_max: u64) {
        let Some(goal) = &self.awaited else { return };
        if goal.is_checked_after_every_event() {
            for _ in 0..events_max {
                if goal.is_met(self.session.cluster()) {
                    return self.state = RunState::Idle;
                }
                if self.session.play(until, 1) == 0 {
                    return self.give_up();
                }
            }
            return;
        }
        if !self.advance_to(next_poll, events_max) {
            return;
        }
        let cluster = self.session.cluster();
        match self.awaited.as_ref().is_none_or(|goal| goal.is_met(cluster)) {
            true => self.state = RunState::Idle,
            false if next_poll < until => {
                self.state = RunState::AwaitingGoal(until, next_poll + POLL_INTERVAL)
            }
            false => self.give_up(),
        }
    }

    /// Fails the step because its goal timed out.
    fn give_up(&mut self) {
        self.verdict = failure("the goal was not met within ten minutes");
        self.state = RunState::Idle;
    }

    /// Returns the branch and moment at which each lesson step ends, after the script has run.
    pub fn ends(&self, script: &Script) -> Vec<(usize, Moment)> {
        let now = (self.session.active(), self.session.cluster().moment());
        let ends = self.lesson_step_starts.iter().skip(1).copied().chain([now]);
        let mut ends = ends.take(self.lesson_step_starts.len());
        script
            .beats
            .iter()
            .map(|lesson_step| {
                self.converted(lesson_step.at).or_else(|| ends.next()).unwrap_or(now)
            })
            .collect()
    }

    /// Takes or continues one step, which must end within the time and event count in `end`.
    fn continue_step(
        &mut self,
        back: bool,
        left: u32,
        step_size: StepSize,
        end: (Time, u64),
        events_max: u64,
    ) {
        let (until, events) = end;
        let limit = Limit {
            events: events_max.min(events),
            time: until.since(self.session.cluster().now()),
        };
        let stepped = match back {
            true => self.session.step_back(step_size),
            false => self.session.step(step_size, limit),
        };
        match stepped {
            Stepped::Arrived => self.step(back, left - 1, step_size),
            Stepped::Underway if events > limit.events => {
                let events = events - limit.events;
                self.state = RunState::Stepping { back, left, step_size, until, events };
            }
            _ => {
                self.verdict = failure("there is no such step");
                self.state = RunState::Idle;
            }
        }
    }
}

/// Returns whether CoreDNS runs but has not passed a readiness probe yet.
fn is_dns_starting(cluster: &Cluster) -> bool {
    let pods = cluster.collection(Resource::PODS).into_iter();
    let pods = pods.flat_map(|pods| pods.in_namespace("kube-system"));
    let mut dns = pods.filter(|pod| pod.name().starts_with("coredns-")).peekable();
    let is_running =
        dns.peek().and_then(|pod| pod.field("status.phase")).is_some_and(|it| it == "Running");
    is_running && !dns.any(|pod| pod.get::<Pod>().is_some_and(Pod::is_ready))
}

/// Returns the verdict for a step that could not be performed.
fn failure(reason: &str) -> Verdict {
    Verdict::Differs { expected: None, found: Some(reason.to_owned()) }
}
