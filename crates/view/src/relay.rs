//! What stands between the page and an engine that is loaded after it.
//!
//! A person can write, look around and give commands at once. Invariant: what is asked before the
//! cluster is up is kept, in order, and done first; nobody is told that a server cannot be reached
//! that nobody has stopped.

use std::mem::{discriminant, take};

use crate::sim::Duration;

use super::clock::{ClockView, Speed};
use super::document::{Desk, Kept, Stand};
use super::host::{Change, Host, Slice};
use super::intent::Intent;
use super::library;
use super::manuscript::{Caret, FileView, Suggestions};
use super::sheet::{Sheet, Topic};
use super::subject::Subject;
use super::words::Lang;

/// So many intents are kept; nobody gives more in the seconds that it takes.
const ASKED_MAX: usize = 1000;
/// How much faster time runs until what was missed is made up for.
const HURRY: u32 = 4;
/// More than this is not made up for.
const MISSED_MAX: Duration = Duration::from_secs(10);

/// An engine, or the wait for it.
pub struct Relay {
    engine: Option<Box<dyn Host>>,
    /// Whether the engine can do all that is asked, and not only bring a cluster up.
    is_whole: bool,
    /// Whether its cluster has come up and does what is asked.
    is_up: bool,
    /// Whether there has been a cluster that was up.
    has_begun: bool,
    /// Whether a document is being opened.
    opens: bool,
    asked: Vec<Intent>,
    /// The clock as the engine shows it, or would.
    clock: ClockView,
    /// The simulated time that should have passed while there was no cluster.
    missed: Duration,
    out: Vec<Change>,
}

impl Relay {
    /// The wait for the engine of this seed. The manifests of the library are there already.
    pub fn new(seed: u64) -> Self {
        let clock = ClockView { booting: true, ..ClockView::default() };
        let out = vec![
            Change::Seed(seed),
            Change::Clock(clock.clone()),
            Change::Examples(library::manifests()),
            Change::Open(library::first()),
        ];
        Self {
            engine: None,
            is_whole: false,
            is_up: false,
            has_begun: false,
            opens: false,
            asked: Vec::new(),
            clock,
            missed: Duration::ZERO,
            out,
        }
    }

    /// Puts the engine in its place. It brings a cluster up, and does all that was asked once it is
    /// [complete](Self::complete).
    pub fn connect(&mut self, engine: Box<dyn Host>) {
        self.engine = Some(engine);
        self.cast();
    }

    /// The engine can do all that is asked from now on.
    pub fn complete(&mut self) {
        self.is_whole = true;
        self.cast();
        self.do_asked();
    }

    /// Does what was asked, as far as it can be done now.
    fn do_asked(&mut self) {
        take(&mut self.asked).into_iter().for_each(|intent| self.send(intent));
    }

    /// Tells the engine who is to come up: that must be known before.
    fn cast(&mut self) {
        if self.whole().is_some() {
            let (cast, asked): (Vec<_>, _) = take(&mut self.asked).into_iter().partition(casts);
            self.asked = asked;
            cast.into_iter().for_each(|intent| self.send(intent));
        }
    }

    /// The engine, if it can answer whatever is asked.
    fn whole(&self) -> Option<&dyn Host> {
        self.engine.as_deref().filter(|_| self.is_whole)
    }

    /// Does what is done first: what the rehearsal of a build watches, with an engine that has just
    /// been connected.
    pub fn rehearse(&mut self) {
        const FRAME: Duration = Duration::from_millis(16);
        /// A minute of them.
        const FRAMES: usize = 3_750;
        while !self.is_up {
            self.run(FRAME);
            self.changes();
        }
        // The cluster rests until the visitor does something.
        self.run(FRAME);
        self.changes();
        let FileView { name, text } = library::first();
        self.send(Intent::Apply { file: name, text });
        self.send(Intent::Play);
        for _ in 0..FRAMES {
            self.run(FRAME);
            self.changes();
        }
    }

    /// Whether the engine can do this now.
    fn can_do(&self, intent: &Intent) -> bool {
        self.is_up && (self.is_whole || (is_rehearsed(intent) && self.asked.iter().all(looks)))
            || self.is_whole && casts(intent)
    }

    fn put_by(&mut self, intent: Intent) {
        if looks(&intent) {
            // Asked again and again; only the last answer would be read.
            self.asked.retain(|old| discriminant(old) != discriminant(&intent));
        }
        if self.asked.len() < ASKED_MAX {
            let turns = turn(&mut self.clock.clone(), &intent);
            self.asked.push(intent);
            if turns {
                self.out.push(Change::Clock(self.turned()));
            }
        }
    }

    /// The clock as it will be when all is done that was asked of it.
    fn turned(&self) -> ClockView {
        let mut clock = self.clock.clone();
        for intent in &self.asked {
            turn(&mut clock, intent);
        }
        clock
    }
}

/// Whether an intent only looks at things: it can be done before or after others.
const fn looks(intent: &Intent) -> bool {
    matches!(
        intent,
        Intent::Check { .. } | Intent::Complete(_) | Intent::Select(_) | Intent::Stream(_)
    )
}

/// Whether an intent is among what most people do first. That can be done before the engine is
/// whole, for it was [rehearsed](Relay::rehearse).
fn is_rehearsed(intent: &Intent) -> bool {
    match intent {
        Intent::Apply { text, .. } => *text == library::first().text,
        Intent::Play | Intent::Pause => true,
        _ => false,
    }
}

/// Turns a clock as an intent asks; tells whether it asks for that.
fn turn(clock: &mut ClockView, intent: &Intent) -> bool {
    match intent {
        Intent::Play => clock.playing = true,
        Intent::Pause => clock.playing = false,
        Intent::SetSpeed(speed) => clock.speed = *speed,
        Intent::SetGrain(grain) => clock.grain = *grain,
        _ => return false,
    }
    true
}

/// Whether an intent says which cluster is to come up.
const fn founds(intent: &Intent) -> bool {
    matches!(intent, Intent::Open(_) | Intent::Begin(_) | Intent::Masters(_))
}

/// Whether an intent says that, or who is on the bench.
const fn casts(intent: &Intent) -> bool {
    founds(intent) || matches!(intent, Intent::Bench(_) | Intent::Troupe(_))
}

impl Host for Relay {
    fn send(&mut self, intent: Intent) {
        let can_do = self.can_do(&intent);
        match &mut self.engine {
            Some(engine) if can_do => {
                // Another cluster has to come up as well.
                self.is_up &= !founds(&intent) && !matches!(intent, Intent::Import(_));
                self.opens |= matches!(intent, Intent::Open(_));
                engine.send(intent);
            }
            // It may take long, and can be stopped.
            Some(engine) if self.opens && intent == Intent::Interrupt => engine.send(intent),
            _ => self.put_by(intent),
        }
    }

    fn speed(&self) -> Option<Speed> {
        match &self.engine {
            // Faster until what was missed is made up for.
            Some(engine) if self.has_begun => engine.speed().map(|speed| match self.missed {
                Duration::ZERO => speed,
                _ => Speed { thousandths: speed.thousandths.saturating_mul(HURRY) },
            }),
            _ => {
                let clock = self.turned();
                clock.playing.then_some(clock.speed)
            }
        }
    }

    fn run(&mut self, owed: Duration) -> Slice {
        if let Some(engine) = self.engine.as_mut().filter(|_| self.is_up) {
            let slice = engine.run(owed);
            let made_up = slice.simulated * (HURRY - 1) / HURRY;
            let is_held = engine.speed().is_none();
            self.missed =
                if is_held { Duration::ZERO } else { self.missed.saturating_sub(made_up) };
            return slice;
        }
        // What could not pass has passed as far as the frames are concerned.
        let simulated = if self.has_begun { Duration::ZERO } else { owed };
        self.missed = (self.missed + simulated).min(MISSED_MAX);
        let waits = Slice { simulated, ..Slice::default() };
        let is_cast = self.is_whole || !self.asked.iter().any(casts);
        let Some(engine) = self.engine.as_mut().filter(|_| is_cast) else { return waits };
        let slice = engine.run(owed - simulated);
        if slice.busy {
            return Slice { simulated: simulated + slice.simulated, loads: true, ..slice };
        }
        // It has come up: that was all it was busy with.
        if take(&mut self.opens) {
            // Somebody wants to see what follows that moment.
            self.missed = Duration::ZERO;
        }
        (self.is_up, self.has_begun) = (true, true);
        self.do_asked();
        Slice { busy: true, ..waits }
    }

    fn changes(&mut self) -> Vec<Change> {
        let mut changes = take(&mut self.out);
        let news = self.engine.iter_mut().flat_map(|engine| engine.changes()).collect::<Vec<_>>();
        changes.extend(news.into_iter().map(|change| match change {
            Change::Clock(clock) => {
                self.clock = clock;
                Change::Clock(self.turned())
            }
            other => other,
        }));
        changes
    }

    fn suggest(&self, text: &str, at: Caret) -> Option<Suggestions> {
        self.whole()?.suggest(text, at)
    }

    fn logs(&self, subject: &Subject) -> String {
        self.whole().map_or_else(String::new, |engine| engine.logs(subject))
    }

    fn sheet(&mut self, topic: &Topic, lang: Lang) -> Sheet {
        let engine = self.engine.as_mut().filter(|_| self.is_whole);
        engine.map(|engine| engine.sheet(topic, lang)).unwrap_or_default()
    }

    fn export(&self) -> String {
        self.whole().map_or_else(String::new, Host::export)
    }

    fn keep(&self, desk: &Desk, stand: Stand) -> Kept {
        self.whole().map_or_else(Kept::default, |engine| engine.keep(desk, stand))
    }

    fn report(&self) -> String {
        self.whole().map_or_else(String::new, Host::report)
    }

    fn told(&self) -> String {
        self.whole().map_or_else(String::new, Host::told)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::Config;
    use crate::view::engine::EngineHost;
    use crate::view::picture::PictureChange;
    use crate::view::raft::Troupe;

    /// What `relay` says of the clock, last.
    fn clock(relay: &mut Relay) -> ClockView {
        let clocks = relay.changes().into_iter().filter_map(|change| match change {
            Change::Clock(clock) => Some(clock),
            _ => None,
        });
        clocks.last().expect("a clock")
    }

    /// One with the whole engine behind it.
    fn connected(mut relay: Relay) -> Relay {
        relay.connect(Box::new(EngineHost::new(Config::teaching(7))));
        relay.complete();
        relay
    }

    /// Lets the engine work until it rests.
    fn work(relay: &mut Relay) {
        while relay.run(Duration::ZERO).busy {}
    }

    #[test]
    fn commands_of_the_first_moment_are_carried_out_when_the_cluster_is_up() {
        let mut relay = Relay::new(7);
        relay.send(Intent::Run("kubectl get nodes".into()));
        relay.send(Intent::Play);
        assert!(clock(&mut relay).playing, "the button answers at once");
        assert!(!relay.run(Duration::ZERO).busy, "but there is nothing to do");

        let mut relay = connected(relay);
        assert!(!relay.report().contains("kubectl"), "nobody would answer yet");
        assert!(clock(&mut relay).playing, "the button stays as it was left");
        work(&mut relay);
        assert!(relay.report().contains("kubectl get nodes"), "{}", relay.report());
        assert!(!clock(&mut relay).booting);
    }

    #[test]
    fn a_cluster_comes_up_before_the_engine_is_whole_and_does_as_told_after() {
        let mut relay = Relay::new(7);
        relay.connect(Box::new(EngineHost::new(Config::teaching(7))));
        relay.send(Intent::Run("kubectl get nodes".into()));
        work(&mut relay);
        assert!(!clock(&mut relay).booting);
        assert_eq!(relay.report(), "", "it could not answer");
        relay.complete();
        work(&mut relay);
        assert!(relay.report().contains("kubectl get nodes"), "{}", relay.report());
    }

    #[test]
    fn a_document_that_was_asked_for_meanwhile_is_opened_before_anything_is_done() {
        let mut relay = Relay::new(7);
        relay.connect(Box::new(EngineHost::new(Config::teaching(7))));
        work(&mut relay);
        relay.send(Intent::Open("cluster teaching\nseed 9\n$ kubectl get pods\n".into()));
        relay.send(Intent::Run("kubectl get nodes".into()));
        relay.complete();
        work(&mut relay);
        let report = relay.report();
        assert!(report.contains("seed 9") && report.contains("kubectl get nodes"), "{report}");
    }

    #[test]
    fn time_that_was_missed_is_made_up_for() {
        const FRAME: Duration = Duration::from_millis(16);
        let mut relay = Relay::new(7);
        relay.send(Intent::Play);
        assert_eq!(relay.speed(), Some(Speed::REAL));
        assert_eq!(relay.run(Duration::from_secs(1)).simulated, Duration::from_secs(1));
        let mut relay = connected(relay);
        work(&mut relay);
        let start = clock(&mut relay).time;
        for _ in 0..100 {
            let mut owed = relay.speed().expect("it plays").simulated(FRAME);
            while !owed.is_zero() {
                owed = owed.saturating_sub(relay.run(owed).simulated);
            }
        }
        relay.send(Intent::Pause);
        let passed = clock(&mut relay).time - start;
        let late = (FRAME * 100 + Duration::from_secs(1)).saturating_sub(passed);
        assert!(late < FRAME, "{passed:?}");
    }

    #[test]
    fn who_is_to_come_up_is_known_before() {
        let mut relay = Relay::new(7);
        relay.send(Intent::Troupe(Troupe::Alone(5)));
        let mut relay = connected(relay);
        let masters = relay
            .changes()
            .into_iter()
            .filter(|change| matches!(change, Change::Picture(PictureChange::Master(_))));
        assert_eq!(masters.count(), usize::from(Troupe::MEMBERS_MAX), "with their spares");
    }

    #[test]
    fn of_a_text_that_is_typed_only_the_last_state_is_kept() {
        let mut relay = Relay::new(7);
        for text in ["a", "ab", "abc"] {
            relay.send(Intent::Check { file: "a.yaml".into(), text: text.into() });
        }
        assert_eq!(relay.asked, [Intent::Check { file: "a.yaml".into(), text: "abc".into() }]);
        (0..2 * ASKED_MAX).for_each(|_| relay.send(Intent::Interrupt));
        assert_eq!(relay.asked.len(), ASKED_MAX);
    }
}
