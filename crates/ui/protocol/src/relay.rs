//! The queue between the page and an engine that is still downloading or booting.
//!
//! The user can edit, browse and type commands at once. A recording shows the first cluster
//! meanwhile, or plays a lesson or the example's story until the engine can go on with it.
//!
//! Invariant: intents sent before the cluster is up are queued and run first, in order, so kubectl
//! never reports an unreachable server merely because it is still booting.

use std::mem::{discriminant, take};
use std::time::Duration;

use crate::descriptions;
use crate::host::{Change, Host, Slice};
use crate::recording::{Playback, Progress, Recording, Views, chooses_step};
use crate::worker::WorkerStatus;
use orrery_i18n::Lang;
use orrery_ui_model::console::ConsoleChange;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::js_api::Reply;
use orrery_ui_model::panel::{Panel, Topic};
use orrery_view::clock::{ClockView, Speed};
use orrery_view::document::{OpenAt, SavedSession, Workspace};
use orrery_view::editor::{Caret, Suggestions};
use orrery_view::library::Library;
use orrery_view::player::PlayerAction;
use orrery_view::story::StoryAction;
use orrery_view::subject::Subject;

/// Maximum number of queued intents.
const QUEUE_MAX: usize = 1000;
/// The speed multiplier while catching up on the time lost to loading.
const CATCH_UP_FACTOR: u32 = 8;
/// Maximum time to catch up on.
const MISSED_MAX: Duration = Duration::from_secs(10);

/// A [`Host`] that queues intents until its engine is ready for them.
pub struct Relay {
    engine: Option<Box<dyn Host>>,
    /// Whether the cluster has booted and accepts commands.
    is_up: bool,
    /// Whether any cluster has been up yet.
    has_booted: bool,
    /// Whether a document is being opened.
    is_opening: bool,
    /// Whether the engine last reported that it is loading, which a new cluster can also need.
    is_loading: bool,
    queue: Vec<Intent>,
    /// The clock as the engine last reported it.
    clock: ClockView,
    /// The simulated time that should have passed while there was no cluster.
    missed: Duration,
    /// The recorded views that the page has, until the engine's replace them.
    recorded: Option<Views>,
    /// The recorded lesson or story, until the engine has arrived at its step.
    playback: Option<Playback>,
    /// The recording of the example's story, until it plays.
    story: Option<Recording>,
    /// The views and the clock from before that story, for a reader who skips it.
    before_story: Option<(Views, ClockView)>,
    descriptions: Descriptions,
    out: Vec<Change>,
}

/// Where the API's field descriptions are.
#[derive(PartialEq)]
enum Descriptions {
    /// Nothing has needed them yet.
    Deferred,
    /// All intents wait for them.
    Awaited,
    /// They wait for the engine.
    Downloaded(String),
    InEngine,
}

impl Relay {
    /// Creates a relay without examples that waits for the engine of this seed.
    pub fn new(seed: u64) -> Self {
        Self::with_library(seed, &Library::default())
    }

    /// Creates a relay that offers the manifests of `library` at once and opens the first.
    pub fn with_library(seed: u64, library: &Library) -> Self {
        let clock = ClockView { booting: true, ..ClockView::default() };
        let mut out = vec![
            Change::Seed(seed),
            Change::Clock(clock.clone()),
            Change::Examples(library.manifests()),
        ];
        out.extend(library.first().map(Change::Open));
        Self {
            engine: None,
            is_up: false,
            has_booted: false,
            is_opening: false,
            is_loading: false,
            queue: Vec::new(),
            clock,
            missed: Duration::ZERO,
            recorded: None,
            playback: None,
            story: None,
            before_story: None,
            descriptions: Descriptions::InEngine,
            out,
        }
    }

    /// Shows a recording in place of the engine's views. Does nothing once an engine is connected.
    pub fn show_recording(&mut self, recording: Recording) {
        if self.engine.is_some() || self.playback.is_some() {
            return;
        }
        let Some(first) = recording.views().into_iter().next() else { return };
        let opened = recording.lesson.as_ref().map(|(_, opened)| Change::Opened(opened.clone()));
        self.playback = Playback::of_lesson(recording);
        if self.playback.is_some() {
            // The lesson has its own cluster.
            self.queue.retain(|intent| !is_setup(intent));
            let is_motion = |intent: &Intent| matches!(intent, Intent::Motion(_));
            let motion: Vec<Intent> = self.queue.extract_if(.., |it| is_motion(it)).collect();
            motion.into_iter().for_each(|intent| self.send_to_playback(intent));
        }
        self.show(first);
        self.out.extend(opened);
    }

    /// Keeps the recording of the example's story, which plays if Apply comes before the engine.
    #[doc(hidden)]
    pub fn offer_story(&mut self, recording: Recording) {
        self.story = Some(recording);
        self.start_recorded_story();
    }

    fn start_recorded_story(&mut self) {
        let recording =
            self.story.as_ref().filter(|_| self.engine.is_none() && self.playback.is_none());
        let Some(story) = recording.and_then(|it| Playback::of_story(it, &self.queue)) else {
            return;
        };
        self.story = None;
        self.queue.clear();
        self.missed = Duration::ZERO;
        self.before_story = Some((self.recorded.clone().unwrap_or_default(), self.clock.clone()));
        self.playback = Some(story);
    }

    /// Returns to the first cluster, whose engine will catch up on the time that has passed.
    fn skip_recorded_story(&mut self) {
        let Some((views, clock)) = self.before_story.take() else { return };
        let intents = self.playback.take().into_iter().flat_map(Playback::into_intents);
        self.queue.splice(0..0, intents);
        self.show(views);
        self.clock = clock;
        self.out.push(Change::Clock(self.pending_clock()));
    }

    /// Returns whether the page shows a recording.
    pub const fn shows_recording(&self) -> bool {
        self.recorded.is_some()
    }

    /// Returns whether there is anything to do that no recording has.
    pub fn needs_engine(&self) -> bool {
        self.playback.as_ref().is_none_or(Playback::needs_engine)
    }

    /// Asks for the engine in place of a recorded lesson.
    pub fn request_engine(&mut self) {
        self.playback.iter_mut().for_each(Playback::request_engine);
    }

    /// Returns whether the reader of a recorded lesson has done something that waits for the
    /// engine.
    pub const fn has_left_recording(&self) -> bool {
        self.playback.is_some() && !self.queue.is_empty()
    }

    /// Notes that the engine lacks the field descriptions until [`Host::provide_descriptions`].
    pub fn defer_descriptions(&mut self) {
        self.descriptions = Descriptions::Deferred;
    }

    /// Returns whether intents wait for the field descriptions.
    pub fn awaits_descriptions(&self) -> bool {
        self.descriptions == Descriptions::Awaited
    }

    /// Returns whether playback is making up for the time that loading took.
    #[doc(hidden)]
    pub fn is_catching_up(&self) -> bool {
        self.has_booted && !self.missed.is_zero()
    }

    /// Returns the command lines that wait for the cluster, in order.
    pub fn queued_lines(&self) -> Vec<String> {
        let line = |intent: &Intent| match intent {
            Intent::Run(line) | Intent::Type(line) | Intent::Exec(_, line) => Some(line.clone()),
            Intent::Apply { file, .. } => Some(format!("kubectl apply -f {file}")),
            _ => None,
        };
        self.queue.iter().filter_map(line).collect()
    }

    /// Connects the engine. Intents that choose the cluster go to it now, the others once that
    /// cluster is up.
    pub fn connect(&mut self, mut engine: Box<dyn Host>) {
        if let Descriptions::Downloaded(text) = &mut self.descriptions {
            engine.provide_descriptions(take(text));
            self.descriptions = Descriptions::InEngine;
        }
        self.engine = Some(engine);
        self.send_queued();
    }

    /// Sends the queued intents for which the engine is ready.
    fn send_queued(&mut self) {
        if self.playback.is_some() {
            return;
        }
        let is_ready = |intent: &Intent| self.is_up || is_setup(intent);
        let (ready, others): (Vec<_>, _) = take(&mut self.queue).into_iter().partition(is_ready);
        self.queue = others;
        ready.into_iter().for_each(|intent| self.send(intent));
    }

    /// Replaces the views that the page has from a recording.
    fn show(&mut self, views: Views) {
        let changes = self.recorded.take().unwrap_or_default().changes_to(&views);
        self.emit(changes);
        self.recorded = Some(views);
    }

    /// Replaces the recording with an engine's views and events.
    fn show_live(&mut self, views: Views, events: Vec<Change>) {
        self.show(views);
        self.emit(events);
        self.recorded = None;
    }

    fn emit(&mut self, changes: Vec<Change>) {
        for change in changes {
            if let Change::Loading(percent) = change {
                self.is_loading = percent.is_some();
            }
            let change = match change {
                Change::Clock(clock) => {
                    self.clock = clock;
                    Change::Clock(self.pending_clock())
                }
                other => other,
            };
            self.out.push(change);
        }
    }

    fn send_to_playback(&mut self, intent: Intent) {
        // Another step would end these anyway, so the reader need not wait for them.
        let only_looks = |it: &Intent| {
            matches!(it, Intent::Select(Some(_)) | Intent::Zoom(_) | Intent::ZoomComponent(_))
        };
        if chooses_step(&intent) && self.queue.iter().all(only_looks) {
            self.queue.clear();
        }
        // So would clearing the selection, which returns to the lesson.
        let is_selection = |intent: &Intent| match intent {
            Intent::Select(Some(subject)) => *subject != Subject::Script,
            _ => false,
        };
        let has_only_selected = !self.queue.is_empty() && self.queue.iter().all(is_selection);
        if intent == Intent::Select(None) && has_only_selected {
            return self.queue.clear();
        }
        let is_queue_empty = self.queue.is_empty();
        let unanswered = self.playback.as_mut().and_then(|it| it.receive(intent, is_queue_empty));
        unanswered.into_iter().for_each(|intent| self.enqueue(intent));
    }

    /// Runs a slice of the recorded lesson, or of the engine's way to it; `None` without one.
    fn run_playback(&mut self, owed: Duration) -> Option<Slice> {
        let progress = self.playback.as_mut()?.run(self.engine.as_mut(), owed);
        match progress {
            Progress::Working(slice) => return Some(slice),
            Progress::Ended => {
                self.send_to_playback(Intent::Story(StoryAction::End));
                return Some(Slice::default());
            }
            Progress::Arrived => self.before_story = None,
        }
        let (views, events) = self.playback.take()?.into_live();
        self.show_live(views, events);
        self.is_up = true;
        self.has_booted = true;
        self.send_queued();
        Some(Slice { busy: true, ..Slice::default() })
    }

    /// Gives up the command lines that wait for the descriptions, whose download may have failed.
    fn stop_waiting_for_descriptions(&mut self) {
        self.queue.retain(|it| !it.is_command() || !descriptions::are_needed_for(it));
        self.descriptions = Descriptions::Deferred;
        self.send_queued();
    }

    fn enqueue(&mut self, intent: Intent) {
        // In a lesson, the effect of a selection depends on the one before it.
        if is_read_only(&intent) && self.playback.is_none() {
            // Only the response to the last one would be read.
            self.queue.retain(|old| discriminant(old) != discriminant(&intent));
        }
        if self.queue.len() < QUEUE_MAX {
            let changes_clock = apply_to_clock(&mut self.clock.clone(), &intent);
            self.queue.push(intent);
            if changes_clock {
                self.out.push(Change::Clock(self.pending_clock()));
            }
        } else if let Intent::Exec(id, _) = intent {
            let reason = format!("more than {QUEUE_MAX} requests wait for the cluster to start");
            self.out.push(Change::Console(ConsoleChange::Executed(id, Err(reason))));
        } else if let Intent::JsApi(request) = intent {
            let reason = format!("more than {QUEUE_MAX} requests wait for the cluster to start");
            let response = format!(r#"{{"id":{},"error":"{reason}"}}"#, request.id);
            self.out.push(Change::JsApi(Reply::Response(response)));
        }
    }

    /// Returns the clock as it will be once the queue has run.
    fn pending_clock(&self) -> ClockView {
        let mut clock = self.clock.clone();
        for intent in &self.queue {
            apply_to_clock(&mut clock, intent);
        }
        clock
    }
}

/// Returns whether an intent only reads, so that its position in the queue does not matter.
const fn is_read_only(intent: &Intent) -> bool {
    matches!(
        intent,
        Intent::Check { .. }
            | Intent::PreviewFix(_)
            | Intent::Complete(_)
            | Intent::Select(_)
            | Intent::Stream(_)
            | Intent::Overview(_)
            | Intent::PodCards(_)
            | Intent::PodEnv(_)
            | Intent::Duties(_)
            | Intent::Motion(_)
    )
}

/// Applies a playback intent to `clock`, and returns whether `intent` was one.
pub(crate) fn apply_to_clock(clock: &mut ClockView, intent: &Intent) -> bool {
    match intent {
        Intent::Play => clock.playing = true,
        Intent::Pause => clock.playing = false,
        Intent::SetSpeed(speed) => clock.speed = *speed,
        Intent::SetGrain(step_size) => clock.grain = *step_size,
        _ => return false,
    }
    true
}

/// Returns whether an intent chooses the cluster to boot.
const fn chooses_cluster(intent: &Intent) -> bool {
    matches!(intent, Intent::Open(_) | Intent::CreateCluster(_) | Intent::Masters(_))
}

/// Returns whether an intent chooses the cluster, or sets up the Raft sandbox or an exam's task.
/// Such a task would show the results of its checks while the intent was queued.
const fn is_setup(intent: &Intent) -> bool {
    chooses_cluster(intent)
        || matches!(intent, Intent::Bench(_) | Intent::Troupe(_))
        || matches!(intent, Intent::Player(PlayerAction::SetExam(_)))
}

impl Host for Relay {
    fn send(&mut self, intent: Intent) {
        if self.descriptions == Descriptions::Deferred && descriptions::are_needed_for(&intent) {
            self.descriptions = Descriptions::Awaited;
        }
        let is_skip = intent == Intent::Story(StoryAction::End) && self.engine.is_none();
        if is_skip && self.playback.as_ref().is_some_and(Playback::is_story) {
            self.skip_recorded_story();
        }
        if self.playback.is_some() {
            return self.send_to_playback(intent);
        }
        if self.awaits_descriptions() && self.is_up && intent == Intent::Interrupt {
            self.stop_waiting_for_descriptions();
        }
        match &mut self.engine {
            _ if self.descriptions == Descriptions::Awaited => self.enqueue(intent),
            Some(engine) if self.is_up || is_setup(&intent) => {
                // A new cluster has to boot too.
                self.is_up &= !chooses_cluster(&intent) && !matches!(intent, Intent::Import(_));
                self.is_opening |= matches!(intent, Intent::Open(_));
                engine.send(intent);
            }
            // Opening can be slow, so the user can interrupt it.
            Some(engine) if (self.is_opening || self.is_loading) && intent == Intent::Interrupt => {
                engine.send(intent)
            }
            _ => {
                self.enqueue(intent);
                self.start_recorded_story();
            }
        }
    }

    fn speed(&self) -> Option<Speed> {
        if let Some(playback) = &self.playback {
            return playback.speed();
        }
        match &self.engine {
            // Playback runs faster until it has caught up on the missed time.
            Some(engine) if self.has_booted => engine.speed().map(|speed| match self.missed {
                Duration::ZERO => speed,
                _ => Speed { thousandths: speed.thousandths.saturating_mul(CATCH_UP_FACTOR) },
            }),
            _ => {
                let clock = self.pending_clock();
                clock.playing.then_some(clock.speed)
            }
        }
    }

    fn run(&mut self, owed: Duration) -> Slice {
        if let Some(slice) = self.run_playback(owed) {
            return slice;
        }
        if let Some(engine) = self.engine.as_mut().filter(|_| self.is_up) {
            let slice = engine.run(owed);
            let caught_up = slice.simulated * (CATCH_UP_FACTOR - 1) / CATCH_UP_FACTOR;
            let is_paused = engine.speed().is_none();
            self.missed =
                if is_paused { Duration::ZERO } else { self.missed.saturating_sub(caught_up) };
            return slice;
        }
        // Missed time is reported as simulated, so that frame pacing does not accumulate it.
        let simulated = if self.has_booted { Duration::ZERO } else { owed };
        self.missed = (self.missed + simulated).min(MISSED_MAX);
        let idle = Slice { simulated, ..Slice::default() };
        let Some(engine) = self.engine.as_mut() else { return idle };
        let slice = engine.run(owed - simulated);
        if slice.busy {
            return Slice { simulated: simulated + slice.simulated, is_loading: true, ..slice };
        }
        // The engine is no longer busy, so the cluster is up.
        let story = self.queue.iter().rfind(|intent| matches!(intent, Intent::Story(_)));
        if take(&mut self.is_opening) || story == Some(&Intent::Story(StoryAction::PlayFirst)) {
            // The user should see the story, or what follows the saved moment, at its own pace.
            self.missed = Duration::ZERO;
        }
        (self.is_up, self.has_booted) = (true, true);
        self.send_queued();
        Slice { busy: true, ..idle }
    }

    fn changes(&mut self) -> Vec<Change> {
        // Intermediate boot states would flicker over the first cluster's recording.
        let is_covered = self.shows_recording() && !self.has_booted && !self.is_opening;
        if let Some(playback) = &self.playback {
            self.show(playback.views());
        } else if let Some(engine) = self.engine.as_mut().filter(|_| !is_covered) {
            let changes = engine.changes();
            if self.shows_recording() {
                // An engine's first changes hold all of its views.
                let mut views = Views::default();
                let events = views.apply_all(changes);
                self.show_live(views, events);
            } else {
                self.emit(changes);
            }
        }
        take(&mut self.out)
    }

    fn provide_descriptions(&mut self, descriptions: String) {
        let Some(engine) = &mut self.engine else {
            self.descriptions = Descriptions::Downloaded(descriptions);
            return;
        };
        engine.provide_descriptions(descriptions);
        self.descriptions = Descriptions::InEngine;
        self.send_queued();
    }

    fn worker(&self) -> Option<WorkerStatus> {
        self.engine.as_deref()?.worker()
    }

    fn suggest(&self, text: &str, at: Caret) -> Option<Suggestions> {
        self.engine.as_deref()?.suggest(text, at)
    }

    fn logs(&self, subject: &Subject) -> String {
        self.engine.as_deref().map_or_else(String::new, |engine| engine.logs(subject))
    }

    fn panel(&mut self, topic: &Topic, lang: Lang) -> Panel {
        if let Some(playback) = &mut self.playback {
            playback.read_panel(topic);
            return Panel::default();
        }
        self.engine.as_mut().map(|engine| engine.panel(topic, lang)).unwrap_or_default()
    }

    fn export(&self) -> String {
        self.engine.as_deref().map_or_else(String::new, Host::export)
    }

    fn save(&self, workspace: &Workspace, open_at: OpenAt) -> SavedSession {
        self.engine
            .as_deref()
            .map_or_else(SavedSession::default, |engine| engine.save(workspace, open_at))
    }

    fn report(&self) -> String {
        self.engine.as_deref().map_or_else(String::new, Host::report)
    }

    fn lesson_draft(&self) -> String {
        self.engine.as_deref().map_or_else(String::new, Host::lesson_draft)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn queue_keeps_only_the_last_check_and_is_bounded() {
        let mut relay = Relay::new(7);
        for text in ["a", "ab", "abc"] {
            relay.send(Intent::Check { file: "a.yaml".into(), text: text.into() });
        }
        assert_eq!(relay.queue, [Intent::Check { file: "a.yaml".into(), text: "abc".into() }]);
        (0..2 * QUEUE_MAX).for_each(|_| relay.send(Intent::Interrupt));
        assert_eq!(relay.queue.len(), QUEUE_MAX);
        relay.send(Intent::Exec(3, "ls".into()));
        let response = relay.changes().pop();
        assert!(matches!(response, Some(Change::Console(ConsoleChange::Executed(3, Err(_))))));
    }
}
