//! `EngineHost`: accepts intents and emits view changes once per frame.

use orrery_cluster::portable::Export;
use orrery_cluster::{Command, Config, Session};
use orrery_scenario as scenario;
use orrery_sim::{Duration, RecordId};
use orrery_view::clock::{self, ClockView, Grain, Speed};
use orrery_view::console::ConsoleChange;
use orrery_view::document::{Desk, Kept, Make, Stand};
use orrery_view::flight::StepView;
use orrery_view::host::{Change, Host, Notice, Slice};
use orrery_view::intent::{Intent, SeekTo};
use orrery_view::library::Library;
use orrery_view::manuscript::{Caret, Suggestions};
use orrery_view::sheet::{Sheet, Topic};
use orrery_view::subject::Subject;
use orrery_view::words::Lang;

use super::compare::Comparing;
use super::console::{self, Console};
use super::drive::{Fold, Work, engine_grain};
use super::history::{self, History};
use super::inspect::Inspector;
use super::names::instant;
use super::network::Net;
use super::open::{Aside, Opening};
use super::picture::Pictures;
use super::raft::Bench;
use super::sheets::Sheets;
use super::stream::Stream;
use super::trickle::Trickle;
use super::walk::Walk;
use super::{document, flights, inspect, manuscript, raft_deeds, steps};
use orrery_manifest::Diagnoser;

/// Number of frames between updates of the text-heavy views while playing.
pub(super) const ROUND: u64 = 12;

/// The frame within `UPDATE_CYCLE` that updates each view. Each is costly to draw, so none share a
/// frame.
#[derive(Clone, Copy)]
pub(super) enum Turn {
    Lanes = 0,
    Clock = 3,
    Stream = 6,
    Step = 9,
    Network = 11,
}

/// Number of frames between updates of message positions, on frames that no `UpdateSlot` uses. The
/// page animates messages in between.
const TOLD_FRAMES: u64 = 3;

/// The `Host` implementation that runs the simulation.
pub struct EngineHost {
    pub(super) library: Library,
    pub(super) session: Session,
    pub(super) work: Work,
    pub(super) speed: Speed,
    pub(super) grain: Grain,
    pub(super) pictures: Pictures,
    trickle: Trickle,
    pub(super) history: History,
    pub(super) stream: Stream,
    pub(super) console: Console,
    pub(super) inspector: Inspector,
    pub(super) bench: Bench,
    pub(super) network: Net,
    sheets: Sheets,
    /// The user's cluster, while a standalone etcd cluster is displayed.
    pub(super) aside: Option<Aside>,
    /// The document being loaded.
    pub(super) opening: Option<Box<Opening>>,
    pub(super) diagnoser: Diagnoser,
    /// A copy of the session that runs a step speculatively, until the step finds its event.
    ahead: Option<Box<Session>>,
    /// The first record of the displayed step; `None` if no step is displayed.
    pub(super) step_from: Option<RecordId>,
    /// True if anything changed since the last frame.
    pub(super) moved: bool,
    /// True if the next frame must update every view: after an intent or a change of `work`.
    whole: bool,
    pub(super) frame: u64,
    pub(super) branches: usize,
    pub(super) walk: Walk,
    pub(super) comparing: Option<Box<Comparing>>,
    pub(super) out: Vec<Change>,
}

impl EngineHost {
    /// Creates a host without examples for the cluster that `config` describes.
    pub fn new(config: Config) -> Self {
        Self::with_library(config, Library::default())
    }

    /// Creates a host whose links can name the examples in `library`. The cluster boots first.
    pub fn with_library(config: Config, library: Library) -> Self {
        let out = vec![Change::Seed(config.seed), Change::Examples(library.groups.clone())];
        Self {
            library,
            session: Session::new(config),
            work: Work::Boot,
            speed: Speed::REAL,
            grain: Grain::default(),
            pictures: Pictures::default(),
            trickle: Trickle::default(),
            history: History::default(),
            stream: Stream::default(),
            console: Console::default(),
            inspector: Inspector::default(),
            bench: Bench::default(),
            network: Net::default(),
            sheets: Sheets::default(),
            aside: None,
            opening: None,
            diagnoser: Diagnoser::default(),
            ahead: None,
            step_from: None,
            moved: true,
            whole: true,
            frame: 0,
            branches: 0,
            walk: Walk::default(),
            comparing: None,
            out,
        }
    }

    /// Executes a command at the current position, and notifies the page if that forks a branch.
    pub(super) fn execute(&mut self, command: Command) {
        let before = self.session.active();
        self.session.execute(command);
        let after = self.session.active();
        if before != after {
            self.out.push(Change::Notice(Notice::Branched(clock::BranchId(after as u32))));
        }
    }

    pub(super) fn tell_terminal(&mut self, command: Command) {
        self.execute(command);
        self.work.line_typed(self.session.cluster());
    }

    fn complete(&mut self, typed: String) {
        let completion = console::complete(self.session.cluster(), typed);
        self.out.push(Change::Console(ConsoleChange::Completion(completion)));
    }

    fn step(&mut self, grain: Grain, back: bool) {
        if grain == Grain::Beat {
            return self.walk(back);
        }
        self.step_from = Some(self.session.cluster().next_record());
        if back {
            self.session.step_back(engine_grain(grain));
            while self.folds(grain).is_some_and(|fold| fold.covers(&self.session)) {
                self.session.step_back(engine_grain(grain));
            }
            self.work = Work::Rest;
            self.step_from = None;
        } else {
            self.work = Work::step(grain, self.folds(grain), self.session.cluster());
            // Another message always follows, but another write or action may not.
            let may_miss = matches!(self.work, Work::Step(..)) && grain != Grain::Message;
            self.ahead = may_miss.then(|| Box::new(self.session.clone()));
            // Most steps are short, so the first slice runs immediately.
            self.go_on(Duration::ZERO);
        }
    }

    /// Runs one slice of work. A step that may find nothing runs on `speculative`.
    fn go_on(&mut self, owed: Duration) -> Slice {
        let is_step = matches!(self.work, Work::Step(..));
        let Some(mut ahead) = self.ahead.take().filter(|_| is_step) else {
            return self.work.go_on(&mut self.session, owed);
        };
        let slice = self.work.go_on(&mut ahead, owed);
        match self.work {
            Work::Step(..) => self.ahead = Some(ahead),
            Work::Missed => {
                self.work = Work::Rest;
                self.step_from = None;
                self.out.push(Change::Notice(Notice::NothingAhead));
            }
            _ => self.session = *ahead,
        }
        slice
    }

    /// Returns the events that a step of `step_size` passes over.
    fn folds(&self, grain: Grain) -> Option<Fold> {
        match (self.bench.open, self.bench.folds) {
            _ if grain != Grain::Message => None,
            (false, _) => Some(Fold::Timers),
            (true, folds) => folds.then_some(Fold::Beats),
        }
    }

    pub(super) fn seek(&mut self, to: SeekTo) {
        self.leave_step();
        let from = self.session.cluster().config().start;
        match to {
            SeekTo::Start => self.session.seek_event(0),
            SeekTo::Now => self.session.seek_head(),
            SeekTo::Position(position) => self.session.seek_event(position),
            SeekTo::Time(time) => self.session.seek(from + time),
            SeekTo::On(clock::BranchId(branch), position) => {
                self.session.switch(branch as usize);
                self.session.seek_event(position);
            }
            SeekTo::Step(step) => return self.go_to(step),
        }
        self.follow_seek();
    }

    /// Tracks the seek that the session has started, and runs its first slice immediately.
    fn follow_seek(&mut self) {
        self.work = Work::Seek(self.session.cluster().now());
        self.step_from = None;
        self.work.go_on(&mut self.session, Duration::ZERO);
    }

    fn clock(&self) -> ClockView {
        let cluster = self.session.cluster();
        let (here, head) = (cluster.moment(), self.session.head());
        ClockView {
            position: here.position,
            position_end: head.position,
            step: self.stand().step,
            time: instant(cluster, here.time),
            time_end: instant(cluster, head.time),
            playing: self.is_running(),
            speed: self.speed,
            grain: self.grain,
            branch: clock::BranchId(self.session.active() as u32),
            seeking_percent: match &self.opening {
                Some(opening) => Some(opening.percent()),
                None => self.work.percent(&self.session),
            },
            booting: self.work == Work::Boot,
        }
    }

    /// Returns whether the simulation or a walkthrough is playing.
    fn is_running(&self) -> bool {
        self.work == Work::Play || self.is_telling()
    }

    /// Returns whether this frame updates every view.
    pub(super) fn tells_all(&self) -> bool {
        self.whole || self.work != Work::Play
    }

    /// Returns whether this frame updates the view of `slot`.
    pub(super) fn is_turn(&self, turn: Turn) -> bool {
        self.tells_all() || self.frame % ROUND == turn as u64
    }

    /// Emits the view changes since the last frame.
    fn look(&mut self) {
        let step = self.present_step();
        let playing = self.work == Work::Play;
        self.trickle.add(self.pictures.look(self.session.cluster()));
        let told = if self.tells_all() { self.trickle.all() } else { self.trickle.some() };
        self.out.extend(told.into_iter().map(Change::Picture));
        let cluster = self.session.cluster();
        if self.tells_all() || self.frame % TOLD_FRAMES == 1 {
            let flights = if playing {
                flights::running(cluster, self.session.timeline(), self.speed)
            } else {
                flights::held(cluster)
            };
            let flights = match &step {
                Some(step) => self.told_flights(step, flights),
                None => flights,
            };
            self.out.push(Change::Flights(flights));
        }
        if self.is_turn(Turn::Step) {
            let told = step.as_ref().map(Self::step_told);
            self.out.push(Change::Step(told.unwrap_or_else(|| self.step_view())));
        }
        if self.is_turn(Turn::Clock) {
            self.out.push(Change::Clock(self.clock()));
        }
        self.out.extend(self.console.opened(cluster).map(Change::Open));
        self.history.follow(&self.session);
        if self.session.is_at_head() {
            self.history.count(&self.session, self.pictures.shown());
        }
        if self.is_turn(Turn::Lanes) {
            self.out.push(Change::Lanes(self.history.view(&self.session)));
        }
        if self.branches != self.session.branches().len() {
            self.branches = self.session.branches().len();
            self.out.push(Change::Branches(history::branches(&self.session)));
        }
        self.look_at_bench();
        self.look_at_network();
        self.inspect();
    }

    fn look_at_bench(&mut self) {
        if self.bench.open {
            let running = (self.work == Work::Play).then_some(self.speed);
            self.out.push(Change::Raft(self.bench.look(&self.session, running).into()));
        }
    }

    fn step_view(&self) -> StepView {
        let (session, records) = (&self.session, self.session.timeline());
        match (self.step_from, self.work) {
            (Some(from), _) => steps::step(from, self.grain, records, session.cluster()),
            (None, Work::Play) if self.speed <= Speed::REAL => {
                steps::latest(records, session.cluster())
            }
            (None, Work::Play | Work::Boot) => StepView::default(),
            // The last boot event is not a step that the user took.
            (None, Work::Rest) if session.is_at_head() && session.commands().is_empty() => {
                StepView::default()
            }
            (None, _) => steps::last(records, session.cluster()),
        }
    }

    fn inspect(&mut self) {
        let seen = self.inspector.look(&self.session, &self.pictures, &self.history);
        self.out.extend(seen.map(Change::Inspector));
    }

    pub(super) fn select(&mut self, subject: Option<Subject>) {
        // Clearing another selection during a lesson returns to the lesson.
        let subject = subject.or_else(|| self.inspector.looks_aside().then_some(Subject::Script));
        // Commands, requests and lessons are stepped through as walkthroughs.
        let follows =
            matches!(subject, Some(Subject::Command(_) | Subject::Request(_) | Subject::Script));
        self.leave_step();
        match (follows, self.grain) {
            (true, _) => self.grain = Grain::Beat,
            (false, Grain::Beat) => self.grain = Grain::default(),
            (false, _) => {}
        }
        self.inspector.select(subject);
        self.inspect();
    }
}

impl Host for EngineHost {
    fn send(&mut self, intent: Intent) {
        self.moved |= intent.concerns_cluster();
        self.whole |= intent.concerns_cluster();
        self.take_over(&intent);
        match intent {
            Intent::Play if self.begin_telling() => {}
            Intent::Play => {
                self.step_from = None;
                self.work = Work::Play;
            }
            Intent::Pause => self.work = Work::Rest,
            Intent::Step { grain, back } => self.step(grain, back),
            Intent::Seek(to) => self.seek(to),
            Intent::SetSpeed(speed) => self.speed = speed,
            Intent::SetGrain(grain) => self.grain = grain,
            Intent::Branch(clock::BranchId(branch)) => {
                self.session.switch(branch as usize);
                self.follow_seek();
            }
            Intent::Check { file, text } => self.check(file, &text),
            Intent::Apply { file, text } => self.apply(file, text),
            Intent::Drill(word) => self.drill(&word),
            Intent::Save { file, text } => self.save(file, text),
            Intent::Run(line) => self.tell_terminal(Command::Type { line }),
            Intent::Open(text) => self.open(&text),
            Intent::Begin(make) => self.begin(&make),
            Intent::Masters(masters) => self.begin(&Make { masters, ..Make::default() }),
            Intent::Import(text) => self.import(&text),
            Intent::Complete(line) => self.complete(line),
            Intent::Interrupt if self.stop_opening() => {}
            Intent::Interrupt => self.tell_terminal(Command::Interrupt),
            Intent::Fault(fault) => self.fault(&fault),
            Intent::Select(subject) => self.select(subject),
            Intent::Stream(query) => self.stream.ask(query),
            Intent::Bench(open) => self.open_bench(open),
            Intent::Network(open) => self.network = Net::new(open),
            Intent::Rules(node) => self.network.rules_of = node,
            Intent::Beat { back } => self.walk(back),
            Intent::Fold(folds) => self.bench.folds = folds,
            Intent::Compare(other) => self.compare_with(other),
            Intent::Troupe(troupe) => self.call(troupe),
            Intent::Raft(deed) => {
                let commands = raft_deeds::commands(&deed, self.session.cluster());
                commands.into_iter().for_each(|command| self.execute(command));
            }
        }
    }

    fn speed(&self) -> Option<Speed> {
        (self.is_running() && self.opening.is_none()).then_some(self.speed)
    }

    fn run(&mut self, owed: Duration) -> Slice {
        if let Some(opening) = self.opening.take() {
            return self.go_on_opening(opening);
        }
        let before = (self.work, self.session.cluster().moment());
        let slice = self.tell_on(owed).unwrap_or_else(|| self.go_on(owed));
        let seeks = self.arrive() | self.catch_up();
        let worked = before != (self.work, self.session.cluster().moment());
        self.moved |= worked;
        self.whole |= before.0 != self.work;
        // A slice's results are read in the next frame and emitted over several more.
        let reads = worked || self.stream.is_behind(&self.session) || self.console.is_behind();
        Slice { busy: slice.busy || seeks, reads, ..slice }
    }

    fn changes(&mut self) -> Vec<Change> {
        self.frame += 1;
        let moved = std::mem::take(&mut self.moved);
        if moved {
            self.look();
        } else if self.opening.is_some() {
            self.out.push(Change::Clock(self.clock()));
        }
        if moved || self.console.is_behind() {
            let console = self.console.look(&self.session);
            self.out.extend(console.into_iter().map(Change::Console));
        }
        let read = self.stream.is_behind(&self.session);
        if read {
            self.stream.follow(&self.session);
        }
        if (moved || read) && self.is_turn(Turn::Stream) {
            self.out.push(Change::Stream(self.stream.window(&self.session)));
        }
        self.tell_comparison();
        self.whole = false;
        std::mem::take(&mut self.out)
    }

    fn suggest(&self, text: &str, at: Caret) -> Option<Suggestions> {
        manuscript::suggest(text, at)
    }

    fn logs(&self, subject: &Subject) -> String {
        inspect::logs::of(&self.pictures, self.session.cluster(), subject)
    }

    fn sheet(&mut self, topic: &Topic, lang: Lang) -> Sheet {
        let running = (self.work == Work::Play).then_some(self.frame);
        self.sheets.look(&self.session, topic, lang, running)
    }

    fn export(&self) -> String {
        Export::of(&self.session).script()
    }

    fn keep(&self, desk: &Desk, stand: Stand) -> Kept {
        let aside = if stand == Stand::Back { self.kept_aside() } else { String::new() };
        document::keep(&self.session, desk, (stand, aside), self.inspector.tale.as_ref())
    }

    fn told(&self) -> String {
        scenario::told(&self.session)
    }

    fn report(&self) -> String {
        scenario::write(&self.session, &scenario::Desk::default(), scenario::Place::Here)
    }
}
