//! Plays a recorded lesson or story in place of the engine, and brings an engine to the same step.
//!
//! Invariant: an intent is either answered as the engine answered it, or returned for the engine.

use std::mem::discriminant;
use std::time::Duration;

use super::{RecordedStep, Recording, Views};
use crate::host::{Change, Host, Slice};
use crate::pacer::{Due, Pacer};
use orrery_ui_model::intent::Intent;
use orrery_ui_model::panel::Topic;
use orrery_view::clock::{ClockView, SeekTo, Speed, StepSize};
use orrery_view::player::PlayerAction;
use orrery_view::story::StoryAction;
use orrery_view::subject::Subject;
use orrery_view::walkthrough::{Step, next_step, previous_step};

pub(crate) struct Playback {
    /// Each step with the views of its frames.
    recorded: Vec<(RecordedStep, Vec<Views>)>,
    steps: Vec<Step>,
    /// Whether it is the example's story, which the engine takes over as soon as it can.
    is_story: bool,
    step: usize,
    /// Whether the reader has closed the step's close-up.
    is_zoomed_out: bool,
    pacer: Pacer,
    has_motion: bool,
    speed: Speed,
    /// The page's latest setting of each kind, in the order in which they came.
    settings: Vec<Intent>,
    /// Whether the reader has asked for anything that the recording lacks.
    needs_engine: bool,
    /// The intents that open the lesson or the story, until an engine has them.
    open: Vec<Intent>,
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
    /// The story has played to its end without the engine.
    Ended,
    Arrived,
}

impl Playback {
    /// Starts a lesson at its first step; `None` for any other recording.
    pub(crate) fn of_lesson(recording: Recording) -> Option<Self> {
        let (document, _) = recording.lesson.clone()?;
        Self::new(recording, vec![Intent::Open(document)])
    }

    /// Starts the example's story, if `queue` asks for just that.
    pub(crate) fn of_story(recording: &Recording, queue: &[Intent]) -> Option<Self> {
        let file = recording.applied.clone()?;
        let apply = Intent::Apply { file: file.name, text: file.text };
        let open = vec![Intent::Play, apply, Intent::Story(StoryAction::PlayFirst)];
        let (settings, actions): (Vec<&Intent>, Vec<&Intent>) =
            queue.iter().partition(|it| is_setting(it));
        if !actions.into_iter().eq(&open) {
            return None;
        }
        let mut story =
            Self { is_story: true, needs_engine: true, ..Self::new(recording.clone(), open)? };
        settings.into_iter().for_each(|setting| story.set(setting.clone()));
        if story.has_motion {
            story.pacer.play();
        }
        story.enter(0);
        Some(story)
    }

    fn new(recording: Recording, open: Vec<Intent>) -> Option<Self> {
        let frames = recording.frames();
        let steps = frames.first()?.last()?.whole().iter().find_map(|change| match change {
            Change::Story(story) => Some(story.as_ref()?.steps.clone()),
            _ => None,
        });
        Some(Self {
            steps: steps.filter(|steps| steps.len() == frames.len())?,
            recorded: recording.steps.into_iter().zip(frames).collect(),
            is_story: false,
            step: 0,
            is_zoomed_out: false,
            pacer: Pacer::default(),
            has_motion: false,
            speed: Speed::REAL,
            settings: Vec::new(),
            needs_engine: false,
            open,
            followed: Vec::new(),
            live: Views::default(),
            events: Vec::new(),
        })
    }

    pub(crate) const fn is_story(&self) -> bool {
        self.is_story
    }

    pub(crate) const fn needs_engine(&self) -> bool {
        self.needs_engine
    }

    /// Asks for the engine. A lesson's autoplay stops for it; a story's engine is on its way.
    pub(crate) fn request_engine(&mut self) {
        self.needs_engine = true;
        if !self.is_story {
            self.pacer = Pacer::default();
        }
    }

    /// Notes that the page reads a panel. The recording has only empty ones.
    pub(crate) fn read_panel(&mut self, topic: &Topic) {
        if !self.recorded().empty_panels.contains(topic) {
            self.request_engine();
        }
    }

    fn recorded(&self) -> &RecordedStep {
        &self.recorded[self.step].0
    }

    /// Handles an intent, or returns it for the engine. It must not overtake a queued one.
    pub(crate) fn receive(&mut self, intent: Intent, is_queue_empty: bool) -> Option<Intent> {
        if is_setting(&intent) {
            self.set(intent);
        } else if !is_queue_empty || !self.answer(&intent) {
            self.needs_engine = true;
            self.pacer = Pacer::default();
            return Some(intent);
        }
        None
    }

    /// Gives the recording up, and returns the intents that it was played for.
    pub(crate) fn into_intents(self) -> Vec<Intent> {
        [self.settings, self.open].concat()
    }

    fn set(&mut self, setting: Intent) {
        if adds_view(&setting) && !self.recorded().requests.contains(&setting) {
            self.request_engine();
        }
        match setting {
            Intent::SetSpeed(speed) if !self.is_story => self.speed = speed,
            Intent::Motion(has_motion) => self.has_motion = has_motion,
            _ => {}
        }
        self.settings.retain(|old| discriminant(old) != discriminant(&setting));
        self.settings.push(setting);
    }

    /// Does what the engine would, if the recording has the result. Returns whether it has.
    fn answer(&mut self, intent: &Intent) -> bool {
        let is_running = self.pacer.beat().is_some();
        match *intent {
            Intent::Pause => self.pacer = Pacer::default(),
            Intent::Play if is_running || self.has_more_steps() => self.pacer.play(),
            Intent::Seek(SeekTo::Step(step)) => self.jump_to(step),
            Intent::Step { grain: StepSize::Walkthrough, back } | Intent::Beat { back } => {
                if back || is_running {
                    self.enter(if back {
                        previous_step(&self.steps, self.step)
                    } else {
                        self.step
                    });
                    self.pacer = Pacer::default();
                } else if self.has_more_steps() || !self.is_story {
                    self.go_on();
                } else {
                    return false;
                }
            }
            _ if self.is_story => return false,
            Intent::Select(Some(Subject::Script)) => self.pacer = Pacer::default(),
            Intent::Player(PlayerAction::GoTo(step)) => self.jump_to(step),
            Intent::Player(PlayerAction::Next) => self.go_on(),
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

    fn has_more_steps(&self) -> bool {
        next_step(&self.steps, self.step).is_some()
    }

    fn go_on(&mut self) {
        self.jump_to(next_step(&self.steps, self.step).unwrap_or(self.steps.len()));
    }

    fn jump_to(&mut self, step: usize) {
        self.pacer = Pacer::default();
        self.enter(step);
    }

    fn enter(&mut self, to: usize) {
        let Some(step) = self.steps.get(to) else { return };
        self.pacer.enter(step, self.has_motion);
        self.is_zoomed_out &= to == self.step;
        self.step = to;
    }

    pub(crate) fn speed(&self) -> Option<Speed> {
        (self.pacer.is_running() || self.pacer.is_autoplaying()).then_some(self.speed)
    }

    /// Returns what the page shows now.
    pub(crate) fn views(&self) -> Views {
        let frames = &self.recorded[self.step].1;
        let last = frames.len() - 1;
        let mut views = frames[self.pacer.beat().unwrap_or(last).min(last)].clone();
        let clock = views.whole().iter().find_map(|change| match change {
            Change::Clock(clock) => Some(clock.clone()),
            _ => None,
        });
        let playing = self.pacer.is_autoplaying();
        let clock = ClockView { playing, speed: self.speed, ..clock.unwrap_or_default() };
        views.apply(Change::Clock(clock));
        if self.is_zoomed_out {
            views.apply(Change::Component(None));
        }
        views
    }

    /// Plays for `owed`, or else gives the engine a slice. An engine takes a story over between two
    /// steps.
    pub(crate) fn run(&mut self, engine: Option<&mut Box<dyn Host>>, owed: Duration) -> Progress {
        if !self.pacer.is_running() {
            return engine.map_or(Progress::Working(Slice::default()), |it| self.lead(it.as_mut()));
        }
        let (simulated, due) = self.pacer.advance(&self.steps[self.step], owed);
        match due {
            Due::NextStep if self.is_story && engine.is_some() => {}
            Due::NextStep if self.has_more_steps() => self.enter(self.step + 1),
            Due::NextStep if self.is_story => return Progress::Ended,
            Due::NextStep => self.pacer = Pacer::default(),
            Due::Frame | Due::Nothing => {}
        }
        Progress::Working(Slice { simulated, busy: due != Due::Nothing, ..Slice::default() })
    }

    /// Moves the engine towards the reader's step, which may change meanwhile.
    fn lead(&mut self, engine: &mut dyn Host) -> Progress {
        let working = Progress::Working(Slice { busy: true, is_loading: true, ..Slice::default() });
        // A lesson brings its own cluster, and a story needs the first one to be up.
        if self.is_story && !self.open.is_empty() && engine.run(Duration::ZERO).busy {
            return working;
        }
        self.open.drain(..).for_each(|open| engine.send(open));
        let slice = engine.run(Duration::ZERO);
        if !slice.busy {
            let events = self.live.apply_all(engine.changes());
            let is_new = |it: &Change| !matches!(it, Change::Opened(_) | Change::Loading(_));
            self.events.extend(events.into_iter().filter(is_new));
        }
        if !slice.has_more_work() {
            let intents = self.way_here();
            if intents == self.followed {
                if self.pacer.is_autoplaying() {
                    engine.send(Intent::Play);
                    self.events.extend(self.live.apply_all(engine.changes()));
                }
                return Progress::Arrived;
            }
            intents.iter().cloned().for_each(|intent| engine.send(intent));
            self.followed = intents;
        }
        working
    }

    /// Returns the intents after which an engine with the lesson shows what the page shows.
    fn way_here(&self) -> Vec<Intent> {
        let zoom = self.zoom().filter(|_| !self.is_zoomed_out).cloned();
        let mut intents = self.settings.clone();
        intents.push(Intent::Story(StoryAction::Show { step: self.step, beat: None }));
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
            | Intent::Duties(_)
            | Intent::App(_)
            | Intent::Stream(_)
            | Intent::Check { .. }
            | Intent::SetSpeed(_)
            | Intent::PlayBySteps(_)
            | Intent::Motion(_)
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
        | Intent::Duties(is_on)
        | Intent::PodEnv(is_on) => *is_on,
        Intent::Service(service) => service.is_some(),
        Intent::Rules(node) => node.is_some(),
        Intent::App(query) => query.is_open,
        Intent::Stream(_) | Intent::Check { .. } => true,
        _ => false,
    }
}
