//! Plays a script on a session of its own.
//!
//! Invariant: a command is given only when the one before has ended, so that a transcript reads as
//! if one person had typed it, one line after another.

use std::time::Duration;

use super::transcript::{Played, Transcript, Verdict};
use super::{Action, Goal, Script, Step, common_lines, first_difference};
use orrery_cluster::{Command, Grain, Limit, Moment, Session, Stepped, Time};
use orrery_terminal::Stream;

/// How long a cluster is left alone before the first line is typed: long enough for every node to
/// be ready, as it was where the recordings were made.
pub(super) const WARM_UP: Duration = Duration::from_secs(20);
/// What a command takes at least: the time a real process needs to start and to end.
const COMMAND_MIN: Duration = Duration::from_millis(100);
/// How long one is listened to that goes on in the background.
const BACKGROUND: Duration = Duration::from_secs(1);
/// How long a command may take before it is interrupted, so that one that watches for ever ends.
const COMMAND_MAX: Duration = Duration::from_secs(600);
/// How long a beat may take to come to what it should.
const GOAL_MAX: Duration = Duration::from_secs(600);
/// How often it is looked whether it has, where that takes long.
const LOOK: Duration = Duration::from_millis(100);
/// How far a step may go before it counts as one that leads nowhere.
const STEP_LIMIT: Limit = Limit { events: 1_000_000, time: Duration::from_secs(3600) };

/// Plays one script.
///
/// [`Runner::play`] plays a step to its end. Who must not wait for it begins it with
/// [`Runner::begin`] and goes on with [`Runner::go_on`].
#[derive(Clone, Debug)]
pub struct Runner {
    session: Session,
    /// What the last command printed.
    output: String,
    under_way: UnderWay,
    /// Whether more of the last branch is known than has been played.
    noted: bool,
    /// Whether the step that ended last came to what it should.
    verdict: Verdict,
    /// Where each beat began, in order.
    beats: Vec<(usize, Moment)>,
    /// What is waited for.
    awaited: Option<Goal>,
}

/// What a step is busy with.
#[derive(Clone, Copy, Debug)]
enum UnderWay {
    /// Nothing: it has ended.
    Nothing,
    /// It lets time pass until then.
    Waits(Time),
    /// A line runs that was typed then, the command of this number.
    Runs(Time, u64),
    /// It has ended, and is over then.
    Ends(Time, u64),
    /// It takes so many more steps of a grain; the one it takes ends by then, and within so many
    /// events.
    Steps { back: bool, left: u32, grain: Grain, until: Time, events: u64 },
    /// It goes to another moment.
    Seeks,
    /// It waits for what a beat comes to: until when, and when it looks next.
    Awaits(Time, Time),
}

/// Plays a script from beginning to end.
pub fn run(script: &Script) -> Transcript {
    let mut runner = Runner::new(script);
    let played = script.steps.iter().map(|step| runner.play(step)).collect();
    Transcript { script: script.clone(), played }
}

impl Runner {
    /// The cluster of a script, ready for its first line.
    pub fn new(script: &Script) -> Self {
        let mut runner = Self::switched_on(script);
        while !runner.go_on(u64::MAX) {}
        runner
    }

    /// The cluster of a script as it is switched on. Where the script does not say from when on
    /// things are done, it is left alone for a while first.
    pub fn switched_on(script: &Script) -> Self {
        let session = Session::new(script.config.clone());
        let ready = session.cluster().now() + WARM_UP;
        let under_way = if script.is_timed() { UnderWay::Nothing } else { UnderWay::Waits(ready) };
        let (output, verdict) = (String::new(), Verdict::Unchecked);
        Self { session, output, under_way, noted: false, verdict, beats: Vec::new(), awaited: None }
    }

    /// Writes a file into the working directory.
    pub(super) fn write(&mut self, name: &str, text: &str) {
        let (name, text) = (name.to_owned(), text.to_owned());
        self.session.execute(Command::Write { name, text });
    }

    /// Types a line and returns what it printed, to stdout alone if so wanted, and its exit code;
    /// `None` if it had to be interrupted.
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

    /// The session it plays on.
    pub fn session(&self) -> &Session {
        &self.session
    }

    /// The session it has played on.
    pub fn into_session(self) -> Session {
        self.session
    }

    /// Plays one step.
    pub fn play(&mut self, step: &Step) -> Played {
        while !self.begin(step) {
            while !self.go_on(u64::MAX) {}
        }
        while !self.go_on(u64::MAX) || self.catch_up() {}
        self.played(step)
    }

    /// What the step came to that was begun last and has ended.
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

    /// Begins a step. If it cannot begin yet, it has to be asked again when what is under way has
    /// ended.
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
            // What was done last belongs to the beat before, so something must have come of it.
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
                    self.verdict = missed("there is no room for another branch");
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
                    self.verdict = missed("what this beat comes to is so before it begins");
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

    /// Goes on with what is under way, as far as about `events_max` events go. Says whether it has
    /// ended.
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

    /// Whether nothing has happened since something was done.
    fn has_just_done(&self) -> bool {
        let here = self.session.cluster().moment();
        self.session.done().last().is_some_and(|given| given.at.position == here.position)
    }

    /// Goes to the end of the last branch if that has been told and not played. Says whether there
    /// is anything to do.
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

    /// Lets time pass, as far as so many events go, and says whether it is `until` then.
    fn passes(&mut self, until: Time, events_max: u64) -> bool {
        let handled = self.session.play(until, events_max);
        handled < events_max && self.session.cluster().now() >= until
    }

    /// Types a line.
    fn type_line(&mut self, line: &str) {
        let started = self.session.cluster().now();
        let number = self.session.cluster().terminal().screen().commands_end();
        self.session.execute(Command::Type { line: line.to_owned() });
        self.under_way = UnderWay::Runs(started, number);
    }

    /// Lets time pass until the line has run that was typed last.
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

    /// Begins with so many steps, or ends if there are none.
    fn step(&mut self, back: bool, left: u32, grain: Grain) {
        let until = self.session.cluster().now() + STEP_LIMIT.time;
        let events = STEP_LIMIT.events;
        self.under_way = match left {
            0 => UnderWay::Nothing,
            _ => UnderWay::Steps { back, left, grain, until, events },
        };
    }

    /// Lets time pass until what is waited for has come about, and looks whether it has at `look`.
    /// Of members of etcd it looks after every event.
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

    /// What is waited for has not come about.
    fn give_up(&mut self) {
        self.verdict = missed("this does not come about within ten minutes");
        self.under_way = UnderWay::Nothing;
    }

    /// On which branch and when each beat of a script ends, now that it has been played.
    pub fn ends(&self, script: &Script) -> Vec<(usize, Moment)> {
        let now = (self.session.active(), self.session.cluster().moment());
        let ends = self.beats.iter().skip(1).copied().chain([now]);
        let mut ends = ends.take(self.beats.len());
        script.beats.iter().map(|beat| beat.at.or_else(|| ends.next()).unwrap_or(now)).collect()
    }

    /// Takes a step, or goes on with one that ends by a time and within a number of events.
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

/// What a step comes to that cannot be taken.
fn missed(why: &str) -> Verdict {
    Verdict::Differs { expected: None, found: Some(why.to_owned()) }
}
