//! Runs a script in its own session.
//!
//! Invariant: a command starts only after the previous one has finished, so that a transcript reads
//! as if one user had typed it line by line.

use std::time::Duration;

use super::transcript::{Played, Transcript, Verdict};
use super::{Action, Goal, Script, Step, common_lines, first_difference};
use orrery_cluster::{Command, Grain, Limit, Moment, Session, Stepped, Time};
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
const LOOK: Duration = Duration::from_millis(100);
/// Limit after which stepping fails for lack of a next step.
const STEP_LIMIT: Limit = Limit { events: 1_000_000, time: Duration::from_secs(3600) };

/// The executor of one script.
///
/// [`ScriptRunner::play`] runs a step to completion. A caller that must not block starts it with
/// [`ScriptRunner::begin`] and drives it with [`ScriptRunner::go_on`].
#[derive(Clone, Debug)]
pub struct Runner {
    session: Session,
    /// The output of the last command.
    output: String,
    under_way: UnderWay,
    /// Whether the last branch has scheduled actions that have not run yet.
    noted: bool,
    /// The verdict of the last finished step.
    verdict: Verdict,
    /// The branch and moment at which each lesson step started.
    beats: Vec<(usize, Moment)>,
    /// The goal being waited for.
    awaited: Option<Goal>,
}

/// The state of the step in progress.
#[derive(Clone, Copy, Debug)]
enum UnderWay {
    /// No step is in progress.
    Nothing,
    /// Advancing time until this instant.
    Waits(Time),
    /// Running a command: its start time and number.
    Runs(Time, u64),
    /// The command with this number has exited, and the step ends at this time.
    Ends(Time, u64),
    /// Stepping, with `left` steps to go; the current one must end by `until` and within `events`
    /// events.
    Steps { back: bool, left: u32, grain: Grain, until: Time, events: u64 },
    /// Seeking to another moment.
    Seeks,
    /// Waiting for a goal: the deadline and the time of the next poll.
    Awaits(Time, Time),
}

/// Runs a script from start to end.
pub fn run(script: &Script) -> Transcript {
    let mut runner = Runner::new(script);
    let played = script.steps.iter().map(|step| runner.play(step)).collect();
    Transcript { script: script.clone(), played }
}

impl Runner {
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
        let under_way = if script.is_timed() { UnderWay::Nothing } else { UnderWay::Waits(ready) };
        let (output, verdict) = (String::new(), Verdict::Unchecked);
        Self { session, output, under_way, noted: false, verdict, beats: Vec::new(), awaited: None }
    }

    /// Writes a file to the working directory.
    pub(super) fn write(&mut self, name: &str, text: &str) {
        let (name, text) = (name.to_owned(), text.to_owned());
        self.session.execute(Command::Write { name, text });
    }

    /// Runs a command and returns its output (only stdout if `stdout_only`) and its exit code,
    /// which is `None` if it had to be interrupted.
    pub(super) fn run(&mut self, line: &str, stdout_alone: bool) -> (String, Option<i32>) {
        let number = self.session.cluster().terminal().screen().commands_end();
        self.type_line(line);
        while !self.go_on(u64::MAX) {}
        let screen = self.session.cluster().terminal().screen();
        let code = screen.command(number).and_then(|it| it.ended).map(|(_, code)| code);
        if !stdout_alone {
            return (self.output.clone(), code);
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
                played.lines = common_lines(lines, &self.output);
                if let Some(expected) = expected {
                    played.verdict = Verdict::of(first_difference(expected, &self.output));
                }
                played.output = Some(self.output.clone());
            }
            Action::Expect { text, present } if self.output.contains(text) != *present => {
                let expected = step.source.trim().to_owned();
                let found = self.output.lines().next().map(Into::into);
                played.verdict = Verdict::Differs { expected: Some(expected), found };
            }
            Action::Stand { record: Some(record), .. } => {
                let found = self.session.cluster().record_hash();
                let shown = |hash: u64| Some(format!("record={hash:016x}"));
                let differs = Verdict::Differs { expected: shown(*record), found: shown(found) };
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
        let is_told = matches!(
            step.action,
            Action::Tell | Action::At { .. } | Action::Branch { .. } | Action::Stand { .. }
        );
        if !is_told && self.catch_up() {
            return false;
        }
        if matches!(step.action, Action::Beat(_)) && self.has_just_done() {
            // The last action belongs to the previous lesson step, so it must take effect first.
            self.step(false, 1, Grain::Message);
            return false;
        }
        match &step.action {
            Action::Tell | Action::Expect { .. } => {}
            Action::Run { line, .. } => self.type_line(line),
            Action::Do(command) => self.session.execute(command.clone()),
            Action::At { moment, command } => {
                self.session.note(*moment, command.clone());
                self.noted = true;
            }
            Action::Branch { parent, moment, undone } => {
                self.noted = self.session.note_branch(*parent, *moment, *undone);
                if !self.noted {
                    self.verdict = missed("too many branches");
                }
            }
            Action::Stand { branch, moment, undone, .. } => {
                self.session.stand(*branch, *moment, *undone);
                self.noted = false;
                self.under_way = UnderWay::Seeks;
            }
            Action::Beat(goals) => {
                let cluster = self.session.cluster();
                self.beats.push((self.session.active(), cluster.moment()));
                if goals.iter().any(|goal| goal.is_met(cluster)) {
                    self.verdict = missed("a goal of this beat is already met");
                }
            }
            Action::Return(beat) => {
                if let Some((branch, moment)) = self.beats.get(*beat).copied() {
                    if branch != self.session.active() {
                        self.session.switch(branch);
                    }
                    self.session.seek_event(moment.position);
                    self.under_way = UnderWay::Seeks;
                }
            }
            Action::Await(goal) => {
                self.awaited = Some(goal.clone());
                let now = self.session.cluster().now();
                self.under_way = UnderWay::Awaits(now + GOAL_MAX, now);
            }
            Action::Wait(duration) => {
                self.under_way = UnderWay::Waits(self.session.cluster().now() + *duration);
            }
            Action::Go { back, count, grain } => self.step(*back, *count, *grain),
        }
        true
    }

    /// Continues the work in progress for about `events_max` events at most. Returns whether it has
    /// finished.
    pub fn go_on(&mut self, events_max: u64) -> bool {
        match self.under_way {
            UnderWay::Nothing => {}
            UnderWay::Waits(until) => {
                if self.passes(until, events_max) {
                    self.under_way = UnderWay::Nothing;
                }
            }
            UnderWay::Runs(started, number) => self.let_run(started, number, events_max),
            UnderWay::Ends(until, number) => {
                if self.passes(until, events_max) {
                    let screen = self.session.cluster().terminal().screen();
                    self.output = screen.output(number);
                    self.under_way = UnderWay::Nothing;
                }
            }
            UnderWay::Steps { back, left, grain, until, events } => {
                self.go(back, left, grain, (until, events), events_max);
            }
            UnderWay::Awaits(until, look) => self.wait_for(until, look, events_max),
            UnderWay::Seeks => {
                if self.session.seek_on(events_max) {
                    self.under_way = UnderWay::Nothing;
                }
            }
        }
        matches!(self.under_way, UnderWay::Nothing)
    }

    /// Returns whether no event has been processed since the last action.
    fn has_just_done(&self) -> bool {
        let here = self.session.cluster().moment();
        self.session.done().last().is_some_and(|given| given.at.position == here.position)
    }

    /// Seeks to the head of the last branch if it has scheduled actions that have not run. Returns
    /// whether it does.
    pub fn catch_up(&mut self) -> bool {
        let last = self.session.branches().len() - 1;
        let noted = std::mem::take(&mut self.noted);
        if noted {
            match self.session.active() == last {
                true => self.session.seek_head(),
                false => self.session.switch(last),
            }
            self.under_way = UnderWay::Seeks;
        }
        noted
    }

    /// Advances time by at most `events_max` events. Returns whether `until` was reached.
    fn passes(&mut self, until: Time, events_max: u64) -> bool {
        let handled = self.session.play(until, events_max);
        handled < events_max && self.session.cluster().now() >= until
    }

    /// Enters a command line in the terminal.
    fn type_line(&mut self, line: &str) {
        let started = self.session.cluster().now();
        let number = self.session.cluster().terminal().screen().commands_end();
        self.session.execute(Command::Type { line: line.to_owned() });
        self.under_way = UnderWay::Runs(started, number);
    }

    /// Advances time until the last command finishes or times out.
    fn let_run(&mut self, started: Time, number: u64, events_max: u64) {
        for _ in 0..events_max {
            if !self.session.cluster().terminal().busy() {
                let screen = self.session.cluster().terminal().screen();
                let goes_on = screen.command(number).is_some_and(|it| it.typed.ends_with('&'));
                let least = if goes_on { BACKGROUND } else { COMMAND_MIN };
                return self.under_way = UnderWay::Ends(started + least, number);
            }
            let left = (started + COMMAND_MAX).since(self.session.cluster().now());
            let limit = Limit { events: 1, time: left };
            if self.session.step(Grain::Message, limit) == Stepped::Nothing {
                self.session.execute(Command::Interrupt);
                return self.under_way = UnderWay::Ends(started + COMMAND_MIN, number);
            }
        }
    }

    /// Starts `left` steps, or finishes if that is zero.
    fn step(&mut self, back: bool, left: u32, grain: Grain) {
        let until = self.session.cluster().now() + STEP_LIMIT.time;
        let events = STEP_LIMIT.events;
        self.under_way = match left {
            0 => UnderWay::Nothing,
            _ => UnderWay::Steps { back, left, grain, until, events },
        };
    }

    /// Advances time until the awaited goal is met, checking it at `next_poll`. Goals on etcd
    /// members are checked after every event.
    fn wait_for(&mut self, until: Time, look: Time, events_max: u64) {
        let Some(goal) = &self.awaited else { return };
        if goal.is_of_members() {
            for _ in 0..events_max {
                if goal.is_met(self.session.cluster()) {
                    return self.under_way = UnderWay::Nothing;
                }
                if self.session.play(until, 1) == 0 {
                    return self.give_up();
                }
            }
            return;
        }
        if !self.passes(look, events_max) {
            return;
        }
        let cluster = self.session.cluster();
        match self.awaited.as_ref().is_none_or(|goal| goal.is_met(cluster)) {
            true => self.under_way = UnderWay::Nothing,
            false if look < until => self.under_way = UnderWay::Awaits(until, look + LOOK),
            false => self.give_up(),
        }
    }

    /// Fails the step because its goal timed out.
    fn give_up(&mut self) {
        self.verdict = missed("the goal was not met within ten minutes");
        self.under_way = UnderWay::Nothing;
    }

    /// Returns the branch and moment at which each lesson step ends, after the script has run.
    pub fn ends(&self, script: &Script) -> Vec<(usize, Moment)> {
        let now = (self.session.active(), self.session.cluster().moment());
        let ends = self.beats.iter().skip(1).copied().chain([now]);
        let mut ends = ends.take(self.beats.len());
        script.beats.iter().map(|beat| beat.at.or_else(|| ends.next()).unwrap_or(now)).collect()
    }

    /// Takes or continues one step, which must end within the time and event count in `end`.
    fn go(&mut self, back: bool, left: u32, grain: Grain, end: (Time, u64), events_max: u64) {
        let (until, events) = end;
        let limit = Limit {
            events: events_max.min(events),
            time: until.since(self.session.cluster().now()),
        };
        let stepped = match back {
            true => self.session.step_back(grain),
            false => self.session.step(grain, limit),
        };
        match stepped {
            Stepped::Arrived => self.step(back, left - 1, grain),
            Stepped::Underway if events > limit.events => {
                let events = events - limit.events;
                self.under_way = UnderWay::Steps { back, left, grain, until, events };
            }
            _ => {
                self.verdict = missed("there is no such step");
                self.under_way = UnderWay::Nothing;
            }
        }
    }
}

/// Returns the verdict for a step that could not be performed.
fn missed(why: &str) -> Verdict {
    Verdict::Differs { expected: None, found: Some(why.to_owned()) }
}
