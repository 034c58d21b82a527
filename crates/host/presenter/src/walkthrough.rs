//! The player of steps: those of a story, of a selected request, or of a narrated lesson.
//!
//! A step's beats run one after another, and the session shows the moment of each. Autoplay gives
//! every step time to be read, however close together the steps were.

use std::sync::Arc;

use orrery_cluster::{Branch, Session};
use orrery_protocol::host::{Change, Notice, Slice};
use orrery_protocol::pacer::{Due, Pacer};
use orrery_sim::Duration;
use orrery_ui_model::intent::Intent;
use orrery_view::beat::{BeatKind, Motion};
use orrery_view::clock::{SeekTo, StepSize};
use orrery_view::flight::StepView;
use orrery_view::story::StoryView;
use orrery_view::subject::Subject;
use orrery_view::walkthrough::{Step, StepCursor, adjacent_step, current_step};

use super::context::Refresh;
use super::inspector::Inspector;
use super::masters::entry::Followed;
use super::playhead::Playhead;
use super::story::live::Live;
use super::story::{self, FirstApply, Interruption, Story};
use super::work::Work;

/// The sources of steps, and the place among them.
#[derive(Default)]
pub(crate) struct WalkthroughState {
    /// The open story. It covers the other two sources.
    pub story: Option<Story>,
    /// The steps of the open narrated lesson, each of which names its branch.
    pub lesson: Option<Vec<Step>>,
    /// The entry that the lesson follows through the members' logs.
    pub lesson_entry: Option<Followed>,
    /// The step that the user went to.
    pub chosen: Option<usize>,
    pub pacer: Pacer,
    pub first_apply: FirstApply,
}

/// The step that is shown.
pub(crate) struct ShownStep {
    pub step: Step,
    /// Its index, and the number of steps.
    pub at: usize,
    pub total: usize,
    /// The beat that runs; `None` in the last frame.
    pub beat: Option<usize>,
    /// What the steps are about.
    pub subject: Subject,
}

impl WalkthroughState {
    /// Returns the entry that the steps follow through the members' logs.
    pub(crate) fn entry(&self) -> Option<&Followed> {
        match &self.story {
            Some(story) => story.entry.as_ref(),
            None => self.lesson.as_ref().and(self.lesson_entry.as_ref()),
        }
    }

    /// Returns the current position among the steps.
    pub(crate) fn cursor(&self, session: &Session) -> StepCursor {
        StepCursor { position: session.cluster().moment().position, step: self.chosen }
    }

    /// Returns the lesson's steps, of which only those on other branches name theirs.
    pub(crate) fn lesson_steps(&self, session: &Session) -> Option<Vec<Step>> {
        let mut steps = self.lesson.clone()?;
        for step in &mut steps {
            let position = step.position;
            step.branch.take_if(|branch| {
                Branch::ancestry(session.branches(), session.active())
                    .any(|(on, until)| on == branch.0 as usize && position <= until.position)
            });
        }
        Some(steps)
    }

    /// Returns the index of the current step. The beats of a story's step come before its position.
    fn current(&self, steps: &[Step], session: &Session) -> Option<usize> {
        match self.story {
            Some(_) => self.chosen,
            None => current_step(steps, self.cursor(session)),
        }
    }
}

/// The player's state, with what it may use.
pub(crate) struct Walkthrough<'a> {
    pub state: &'a mut WalkthroughState,
    pub inspector: &'a mut Inspector,
    pub live: &'a mut Live,
    pub step_size: &'a mut StepSize,
    pub has_motion: bool,
    pub playhead: Playhead<'a>,
}

impl Walkthrough<'_> {
    /// Returns the steps that the time bar goes through.
    pub(super) fn view(&mut self) -> Option<Arc<StoryView>> {
        if let Some(story) = &self.state.story {
            return story.view();
        }
        let subject = self.inspector.selected()?.clone();
        let steps = match subject {
            Subject::Script => self.state.lesson_steps(self.playhead.session)?,
            _ => self.inspector.walkthrough(self.playhead.session)?.steps.clone(),
        };
        Some(Arc::new(StoryView { subject, steps }))
    }

    /// Changes the selection, and with it the steps.
    pub(super) fn select(&mut self, subject: Option<Subject>) {
        let subject = subject.or(self.state.lesson.as_ref().map(|_| Subject::Script));
        let has_story = self.state.story.is_some();
        self.state.chosen.take_if(|_| !has_story);
        let has_steps = has_story || matches!(subject, Some(Subject::Request(_) | Subject::Script));
        match (has_steps, *self.step_size) {
            (true, _) => *self.step_size = StepSize::Walkthrough,
            (false, StepSize::Walkthrough) => *self.step_size = StepSize::default(),
            (false, _) => {}
        }
        self.inspector.select(subject);
    }

    pub(super) fn seek(&mut self, to: SeekTo) {
        match to {
            SeekTo::Step(step) => self.play_step(step),
            _ => {
                self.state.chosen = None;
                self.playhead.seek(to);
            }
        }
    }

    pub(super) fn start_story(&mut self, story: Story) {
        self.state.story = Some(story);
        self.state.chosen = None;
        self.state.pacer = Pacer::default();
        *self.playhead.work = Work::Idle;
        *self.step_size = StepSize::Walkthrough;
    }

    /// Works on the story's steps for one slice. Returns whether there was such work.
    pub(super) fn continue_story(&mut self) -> bool {
        let Some(story) = self.state.story.as_mut() else { return false };
        let Some(is_done) = story.look_ahead() else { return false };
        if !is_done {
            return true;
        }
        self.playhead.refresh.request(Refresh::All);
        if story.view().is_none_or(|it| it.steps.is_empty()) {
            self.playhead
                .out
                .extend((!story.is_first).then_some(Change::Notice(Notice::NothingAhead)));
            // The page may have offered to skip the story already.
            self.playhead.out.push(Change::Story(None));
            self.end_story(Interruption::Return);
            return true;
        }
        if story.is_first {
            self.live.played = Some(story.subject.clone());
            self.state.first_apply.note_played();
            if self.has_motion {
                self.state.pacer.play();
            }
        }
        self.play_step(0);
        true
    }

    /// Ends the story or autoplay before an intent that cannot be part of it.
    pub(super) fn interrupt(&mut self, intent: &Intent) {
        if self.state.story.is_none() {
            return self.interrupt_autoplay(intent);
        }
        match (story::interruption(intent), intent) {
            (Some(interruption), _) => self.end_story(interruption),
            (_, Intent::Step { .. } | Intent::Beat { .. } | Intent::Seek(_)) => {
                self.state.pacer.stop_autoplay();
            }
            // The user wants to look at something, and so at their own pace.
            (_, Intent::Pause | Intent::Select(Some(_)) | Intent::ZoomComponent(_))
            | (_, Intent::Zoom(Some(_))) => {
                self.state.chosen.into_iter().for_each(|step| self.show(step, None));
            }
            _ => {}
        }
    }

    /// Opens the story of a write from within the open story, to which it returns.
    pub(super) fn start_inner_story(&mut self, mut inner: Story) {
        if let Some(mut open) = self.state.story.take() {
            (inner.was_playing, inner.opened_at) = (open.was_playing, open.opened_at);
            // One write's two stories take each other's place.
            inner.outer = match open.entry {
                Some(_) => open.outer.take(),
                None => Some((Box::new(open), self.state.chosen.unwrap_or(0))),
            };
        }
        self.start_story(inner);
    }

    /// Returns to the outer story if there is one, and else to the moment before the story.
    pub(super) fn leave_story(&mut self) {
        match self.state.story.as_mut().and_then(|it| it.outer.take()) {
            Some((outer, step)) => {
                self.state.story = Some(*outer);
                self.playhead.refresh.request(Refresh::All);
                self.show(step, None);
            }
            None => self.end_story(Interruption::Return),
        }
    }

    pub(super) fn end_story(&mut self, interruption: Interruption) {
        let Some(story) = self.state.story.take() else { return };
        self.state.chosen = None;
        self.state.pacer = Pacer::default();
        self.playhead.stepping.is_at_event = false;
        self.playhead.stepping.from = None;
        self.live.include(self.playhead.session, story.first_record);
        if interruption == Interruption::Return {
            self.seek(story.opened_at.map_or(SeekTo::Now, SeekTo::Position));
            if story.was_playing {
                *self.playhead.work = Work::Play;
            }
        }
        // Selecting anew restores the step size.
        self.select(self.inspector.selected().cloned());
    }

    /// Goes back to the previous step's last frame. Going on finishes a running step, or else plays
    /// the next.
    pub(super) fn step(&mut self, back: bool) {
        let Some(view) = self.view() else { return };
        let Some(to) = self.adjacent(&view.steps, back) else { return };
        match self.state.chosen {
            _ if back => self.show(to, None),
            Some(running) if self.state.pacer.beat().is_some() => self.show(running, None),
            _ if to < view.steps.len() => self.play_step(to),
            _ if self.state.story.is_some() => self.leave_story(),
            _ => self.playhead.out.push(Change::Notice(Notice::NothingAhead)),
        }
    }

    fn adjacent(&self, steps: &[Step], back: bool) -> Option<usize> {
        let mut cursor = self.state.cursor(self.playhead.session);
        let current = self.state.current(steps, self.playhead.session);
        // A request is shown complete, so going back from its end goes to the step before the last.
        if let Some(at) =
            current.filter(|_| self.state.story.is_some() || self.inspector.request().is_some())
        {
            cursor = StepCursor { position: steps[at].position, step: Some(at) };
        }
        adjacent_step(steps, cursor, back)
    }

    /// Starts a step at its first beat.
    fn play_step(&mut self, to: usize) {
        let Some(step) = self.view().and_then(|view| view.steps.get(to).cloned()) else { return };
        self.state.pacer.enter(&step, self.has_motion);
        self.go_to_frame(to, &step);
    }

    /// Stays at one frame of a step.
    pub(super) fn show(&mut self, to: usize, beat: Option<usize>) {
        let Some(step) = self.view().and_then(|view| view.steps.get(to).cloned()) else { return };
        self.state.pacer = Pacer::held_at(beat.filter(|it| *it < step.beats.len()));
        self.go_to_frame(to, &step);
    }

    fn go_to_frame(&mut self, to: usize, step: &Step) {
        let beat = self.state.pacer.beat().and_then(|at| step.beats.get(at));
        let position = beat.map_or(step.position, |beat| beat.position);
        let here = self.playhead.session.cluster().moment().position;
        if self.state.story.is_some() {
            story::move_to(self.playhead.session, position);
        } else if step.branch.is_some() || position != here || *self.playhead.work != Work::Idle {
            self.playhead.seek(Step { position, ..step.clone() }.seek_target());
        }
        self.state.chosen = Some(to);
    }

    /// Starts autoplay if there are steps to come. Returns whether it is playing.
    pub(super) fn start_autoplay(&mut self) -> bool {
        if *self.step_size != StepSize::Walkthrough {
            return false;
        }
        let is_pending = self.state.story.as_ref().is_some_and(|it| it.view().is_none());
        if !is_pending && self.state.pacer.beat().is_none() && self.next_step().is_none() {
            self.end_story(Interruption::Return);
            return false;
        }
        self.state.pacer.play();
        *self.playhead.work = Work::Idle;
        true
    }

    fn next_step(&mut self) -> Option<usize> {
        let view = self.view()?;
        self.adjacent(&view.steps, false).filter(|next| *next < view.steps.len())
    }

    /// Lets `budget` pass in the current step. Returns `None` if it stands still, or other work is
    /// under way.
    pub(super) fn advance(&mut self, budget: Duration) -> Option<Slice> {
        if !self.state.pacer.is_running() || *self.playhead.work != Work::Idle {
            return None;
        }
        let shown = self.shown();
        let (simulated, due) = match &shown {
            Some(shown) => self.state.pacer.advance(&shown.step, budget),
            None => (Duration::ZERO, Due::NextStep),
        };
        match (due, self.next_step(), shown) {
            (Due::Nothing, ..) => return Some(Slice { simulated, ..Slice::default() }),
            (Due::Frame, _, Some(shown)) => self.go_to_frame(shown.at, &shown.step),
            (_, Some(next), _) => self.play_step(next),
            (_, None, shown) => {
                self.state.pacer = Pacer::default();
                if !shown.is_some_and(|it| it.step.is_failure()) {
                    self.leave_story();
                }
            }
        }
        self.playhead.refresh.request(Refresh::Due);
        Some(Slice { simulated, busy: true, ..Slice::default() })
    }

    /// Ends a lesson's autoplay on any intent that is not passive. The simulation plays on unless
    /// the intent is a step or seek.
    fn interrupt_autoplay(&mut self, intent: &Intent) {
        let is_passive = matches!(
            intent,
            Intent::Play
                | Intent::SetSpeed(_)
                | Intent::Check { .. }
                | Intent::PreviewFix(_)
                | Intent::Complete(_)
                | Intent::Save { .. }
                | Intent::Stream(_)
                | Intent::Overview(_)
                | Intent::PodCards(_)
                | Intent::PodEnv(_)
                | Intent::Duties(_)
                | Intent::Zoom(_)
                | Intent::ZoomComponent(_)
                | Intent::Bench(_)
                | Intent::Network(_)
                | Intent::App(_)
                | Intent::Rules(_)
                | Intent::Service(_)
                | Intent::Fold(_)
                | Intent::ShowRepeats(_)
                | Intent::PlayBySteps(_)
                | Intent::Motion(_)
                | Intent::Compare(_)
        ) || matches!(intent, Intent::JsApi(request) if !request.method.is_command());
        if self.state.pacer.is_autoplaying() && !is_passive {
            let is_navigation =
                matches!(intent, Intent::Step { .. } | Intent::Beat { .. } | Intent::Seek(_));
            *self.playhead.work = if is_navigation { Work::Idle } else { Work::Play };
            self.state.chosen = None;
            self.state.pacer = Pacer::default();
        }
    }

    /// Returns the current step; `None` unless paused.
    pub(super) fn shown(&mut self) -> Option<ShownStep> {
        if *self.playhead.work != Work::Idle {
            return None;
        }
        let view = self.view()?;
        let at = self.state.current(&view.steps, self.playhead.session)?;
        let step = view.steps.get(at)?.clone();
        let subject = view.subject.clone();
        Some(ShownStep {
            step,
            at,
            total: view.steps.len(),
            beat: self.state.pacer.beat(),
            subject,
        })
    }
}

impl ShownStep {
    /// Returns what the map highlights: the actor once its watch event has arrived, and what it has
    /// changed in the last frame.
    pub(super) fn highlights(&self) -> StepView {
        let Self { step, beat, .. } = self;
        let running = beat.and_then(|at| step.beats.get(at));
        let is_on_its_way = running.is_some_and(|it| it.kind == BeatKind::Watch);
        let changed = match step.story() {
            Some(_) if running.is_some_and(|it| it.kind != BeatKind::Call) => Vec::new(),
            Some(story) => story.objects.iter().cloned().map(Subject::from).collect(),
            None => step.locations.iter().cloned().map(Subject::Place).collect(),
        };
        let parts = if is_on_its_way { Vec::new() } else { step.locations.clone() };
        StepView { deed: None, parts, changed }
    }

    /// Returns what travels on the map.
    pub(super) fn motion(&self) -> Motion {
        let beats = &self.step.beats;
        let over = self.beat.unwrap_or(beats.len()).min(beats.len());
        let recap = self.step.story().filter(|_| self.beat.is_none()).map(|it| &it.recap);
        let done = match recap.filter(|it| !it.is_empty()) {
            Some(recap) => recap.clone(),
            None => beats[..over].to_vec(),
        };
        let has_lanes = self.step.story().is_some() || !beats.is_empty();
        let running = beats.get(over).cloned();
        let controller = self.step.story().and_then(|it| it.controller.clone());
        Motion { done, running, controller, has_lanes, ..Motion::default() }
    }
}
