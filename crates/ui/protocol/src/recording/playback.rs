//! Plays a recorded lesson in place of the engine, and brings an engine to the same step.
//!
//! Invariant: an intent is either answered as the engine answered it, or returned for the engine.

use std::mem::discriminant;
use std::time::Duration;

use super::{RecordedStep, Recording, STEP_DURATION, Views};
use crate::host::{Change, Host, Slice};
use orrery_ui_model::intent::Intent;
use orrery_ui_model::panel::Topic;
use orrery_view::clock::{ClockView, SeekTo, Speed, StepSize};
use orrery_view::player::PlayerAction;
use orrery_view::subject::Subject;

pub(crate) struct Playback {
    steps: Vec<(RecordedStep, Views)>,
    step: usize,
    /// Whether the reader has closed the step's close-up.
    is_zoomed_out: bool,
    /// Remaining display time of the step; `None` unless autoplaying.
    autoplay_remaining: Option<Duration>,
    speed: Speed,
    /// The page's latest setting of each kind, in the order in which they came.
    settings: Vec<Intent>,
    /// Whether the reader has asked for anything that the recording lacks.
    needs_engine: bool,
    /// The intent that opens the lesson, until an engine has it.
    open: Option<Intent>,
    /// The intents that last moved the engine to the reader's step.
    followed: Vec<Intent>,
    /// The engine's views, which stay hidden until it has arrived.
    live: Views,
    /// The engine's events that the recording has not replaced.
    events: Vec<Change>,
}

/// How far the engine has come on its way to the reader's step.
pub(crate) enum Progress {
    Working(Slice),
    Arrived,
}

impl Playback {
    /// Starts at the first step. Returns `None` for a recording without a lesson or without steps.
    pub(crate) fn new(recording: Recording) -> Option<Self> {
        let views = recording.views();
        let (document, _) = recording.lesson.filter(|_| !views.is_empty())?;
        Some(Self {
            steps: recording.steps.into_iter().zip(views).collect(),
            step: 0,
            is_zoomed_out: false,
            autoplay_remaining: None,
            speed: Speed::REAL,
            settings: Vec::new(),
            needs_engine: false,
            open: Some(Intent::Open(document)),
            followed: Vec::new(),
            live: Views::default(),
            events: Vec::new(),
        })
    }

    pub(crate) const fn needs_engine(&self) -> bool {
        self.needs_engine
    }

    /// Stops autoplay, and asks for the engine.
    pub(crate) const fn request_engine(&mut self) {
        self.needs_engine = true;
        self.autoplay_remaining = None;
    }

    /// Notes that the page reads a panel. The recording has only empty ones.
    pub(crate) fn read_panel(&mut self, topic: &Topic) {
        if !self.recorded().empty_panels.contains(topic) {
            self.request_engine();
        }
    }

    fn recorded(&self) -> &RecordedStep {
        &self.steps[self.step].0
    }

    /// Handles an intent, or returns it for the engine. It must not overtake a queued one.
    pub(crate) fn receive(&mut self, intent: Intent, is_queue_empty: bool) -> Option<Intent> {
        if is_setting(&intent) {
            self.set(intent);
        } else if !is_queue_empty || !self.answer(&intent) {
            self.request_engine();
            return Some(intent);
        }
        None
    }

    fn set(&mut self, setting: Intent) {
        if adds_view(&setting) && !self.recorded().requests.contains(&setting) {
            self.request_engine();
        }
        if let Intent::SetSpeed(speed) = setting {
            self.speed = speed;
        }
        self.settings.retain(|old| discriminant(old) != discriminant(&setting));
        self.settings.push(setting);
    }

    /// Does what the engine would, if the recording has the result. Returns whether it has.
    fn answer(&mut self, intent: &Intent) -> bool {
        match *intent {
            Intent::Pause | Intent::Select(Some(Subject::Script)) => self.autoplay_remaining = None,
            Intent::Play if self.has_more_steps() => {
                self.autoplay_remaining.get_or_insert_default();
            }
            Intent::Seek(SeekTo::Step(step)) | Intent::Player(PlayerAction::GoTo(step)) => {
                self.jump_to(step);
            }
            Intent::Player(PlayerAction::Next) => self.jump_to(self.step + 1),
            Intent::Step { grain: StepSize::Walkthrough, back } | Intent::Beat { back } => {
                self.jump_to(if back { self.step.saturating_sub(1) } else { self.step + 1 });
            }
            Intent::Zoom(None) => self.is_zoomed_out = true,
            _ if self.zoom() == Some(intent) => self.is_zoomed_out = false,
            _ => return false,
        }
        true
    }

    /// Returns the intent that opens the step's close-up.
    fn zoom(&self) -> Option<&Intent> {
        self.recorded().requests.iter().find(|it| matches!(it, Intent::ZoomComponent(_)))
    }

    const fn has_more_steps(&self) -> bool {
        self.step + 1 < self.steps.len()
    }

    fn jump_to(&mut self, step: usize) {
        self.autoplay_remaining = None;
        if step < self.steps.len() && step != self.step {
            self.step = step;
            self.is_zoomed_out = false;
        }
    }

    pub(crate) fn speed(&self) -> Option<Speed> {
        self.autoplay_remaining.map(|_| self.speed)
    }

    /// Returns what the page shows now.
    pub(crate) fn views(&self) -> Views {
        let mut views = self.steps[self.step].1.clone();
        let clock = views.whole().iter().find_map(|change| match change {
            Change::Clock(clock) => Some(clock.clone()),
            _ => None,
        });
        let playing = self.autoplay_remaining.is_some();
        let clock = ClockView { playing, speed: self.speed, ..clock.unwrap_or_default() };
        views.apply(Change::Clock(clock));
        if self.is_zoomed_out {
            views.apply(Change::Component(None));
        }
        views
    }

    /// Autoplays for `owed`, or else gives the engine a slice.
    pub(crate) fn run(&mut self, engine: Option<&mut Box<dyn Host>>, owed: Duration) -> Progress {
        match (self.autoplay_remaining, engine) {
            (Some(remaining), _) => Progress::Working(self.autoplay(remaining, owed)),
            (None, Some(engine)) => self.lead(engine.as_mut()),
            (None, None) => Progress::Working(Slice::default()),
        }
    }

    fn autoplay(&mut self, remaining: Duration, owed: Duration) -> Slice {
        if remaining > owed {
            self.autoplay_remaining = Some(remaining - owed);
            return Slice { simulated: owed, ..Slice::default() };
        }
        let has_more_steps = self.has_more_steps();
        self.jump_to(self.step + 1);
        self.autoplay_remaining = has_more_steps.then_some(STEP_DURATION);
        Slice { simulated: remaining, busy: true, ..Slice::default() }
    }

    /// Moves the engine towards the reader's step, which may change meanwhile.
    fn lead(&mut self, engine: &mut dyn Host) -> Progress {
        self.open.take().into_iter().for_each(|open| engine.send(open));
        let slice = engine.run(Duration::ZERO);
        if !slice.busy {
            let events = self.live.apply_all(engine.changes());
            let is_new = |it: &Change| !matches!(it, Change::Opened(_) | Change::Loading(_));
            self.events.extend(events.into_iter().filter(is_new));
        }
        if !slice.has_more_work() {
            let intents = self.way_here();
            if intents == self.followed {
                return Progress::Arrived;
            }
            intents.iter().cloned().for_each(|intent| engine.send(intent));
            self.followed = intents;
        }
        Progress::Working(Slice { busy: true, is_loading: true, ..Slice::default() })
    }

    /// Returns the intents after which an engine with the lesson shows what the page shows.
    fn way_here(&self) -> Vec<Intent> {
        let zoom = self.zoom().filter(|_| !self.is_zoomed_out).cloned();
        let mut intents = self.settings.clone();
        intents.push(Intent::Seek(SeekTo::Step(self.step)));
        intents.push(zoom.unwrap_or(Intent::Zoom(None)));
        intents
    }

    /// Returns the views of the engine that has arrived, and its events.
    pub(crate) fn into_live(self) -> (Views, Vec<Change>) {
        (self.live, self.events)
    }
}

/// Returns whether an intent goes to a step of the lesson, or back to the lesson from a selection.
pub(crate) const fn chooses_step(intent: &Intent) -> bool {
    matches!(
        intent,
        Intent::Select(Some(Subject::Script))
            | Intent::Seek(SeekTo::Step(_))
            | Intent::Step { grain: StepSize::Walkthrough, .. }
            | Intent::Beat { .. }
            | Intent::Player(PlayerAction::Next | PlayerAction::GoTo(_))
    )
}

/// Returns whether an intent only says what the page displays, so that the last of its kind counts.
const fn is_setting(intent: &Intent) -> bool {
    matches!(
        intent,
        Intent::Bench(_)
            | Intent::Network(_)
            | Intent::Service(_)
            | Intent::Rules(_)
            | Intent::PodCards(_)
            | Intent::PodEnv(_)
            | Intent::App(_)
            | Intent::Stream(_)
            | Intent::Check { .. }
            | Intent::SetSpeed(_)
            | Intent::PlayBySteps(_)
            | Intent::Fold(_)
            | Intent::ShowRepeats(_)
    )
}

/// Returns whether a setting makes the engine send something that it otherwise would not.
const fn adds_view(setting: &Intent) -> bool {
    match setting {
        Intent::Bench(is_on)
        | Intent::Network(is_on)
        | Intent::PodCards(is_on)
        | Intent::PodEnv(is_on) => *is_on,
        Intent::Service(service) => service.is_some(),
        Intent::Rules(node) => node.is_some(),
        Intent::App(query) => query.is_open,
        Intent::Stream(_) | Intent::Check { .. } => true,
        _ => false,
    }
}
