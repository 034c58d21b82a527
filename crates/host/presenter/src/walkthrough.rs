//! Walkthroughs: stepping through a command's story or trace, a request or a lesson.
//!
//! If the next step has not happened yet, the simulation plays until it does. Autoplay shows every
//! step for the same duration, however close together the steps were.

use std::sync::Arc;

use orrery_cluster::Session;
use orrery_protocol::host::{Change, Notice, Slice};
use orrery_protocol::recording::STEP_DURATION;
use orrery_sim::{Duration, Time};
use orrery_ui_model::intent::Intent;
use orrery_view::clock::{SeekTo, StepSize};
use orrery_view::flight::{Flight, StepView};
use orrery_view::inspector::WalkthroughView;
use orrery_view::subject::Subject;
use orrery_view::walkthrough::{Step, StepContent, StepCursor, adjacent_step, current_step};

use super::context::Refresh;
use super::inspector::Inspector;
use super::playhead::Playhead;
use super::story::{self, Interruption, Story};
use super::work::Work;

/// Maximum simulated time to wait for a next step, which may never happen.
const WAIT_MAX: Duration = Duration::from_secs(60);
/// Maximum number of messages drawn for a step.
const FLIGHTS_MAX: usize = 6;

/// The position and playback state of the walkthrough.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct WalkthroughState {
    /// The step that the user went to.
    pub chosen: Option<usize>,
    /// The step being waited for.
    awaited: Option<AwaitedStep>,
    /// Remaining display time of the current step; `None` unless autoplaying.
    autoplay_remaining: Option<Duration>,
}

/// A step that has not happened yet.
#[derive(Clone, Copy, Debug)]
struct AwaitedStep {
    /// The number of steps when the wait began.
    steps: usize,
    /// The deadline; `None` during autoplay.
    until: Option<Time>,
}

impl WalkthroughState {
    /// Returns the current position among the steps.
    pub(crate) fn cursor(&self, session: &Session) -> StepCursor {
        StepCursor { position: session.cluster().moment().position, step: self.chosen }
    }

    pub(crate) fn is_autoplaying(&self) -> bool {
        self.autoplay_remaining.is_some()
    }
}

/// The walkthrough's state, with the two sources of its steps.
pub(crate) struct Walkthrough<'a> {
    pub state: &'a mut WalkthroughState,
    pub story: &'a mut Option<Story>,
    pub inspector: &'a mut Inspector,
    pub step_size: &'a mut StepSize,
    pub playhead: Playhead<'a>,
}

impl Walkthrough<'_> {
    /// Returns the outline of the open story, or else the steps of the selection.
    fn view(&mut self) -> Option<Arc<WalkthroughView>> {
        match self.story.as_ref().filter(|story| story.has_outline()) {
            Some(story) => story.outline(),
            None => self.inspector.walkthrough(self.playhead.session),
        }
    }

    /// Changes the selection, and with it the steps.
    pub(super) fn select(&mut self, subject: Option<Subject>) {
        let subject = subject.or(self.inspector.lesson.as_ref().map(|_| Subject::Script));
        // Commands, requests and lessons are stepped through as walkthroughs.
        let is_walkthrough =
            matches!(subject, Some(Subject::Command(_) | Subject::Request(_) | Subject::Script));
        self.state.chosen = None;
        match (is_walkthrough || self.story.is_some(), *self.step_size) {
            (true, _) => *self.step_size = StepSize::Walkthrough,
            (false, StepSize::Walkthrough) => *self.step_size = StepSize::default(),
            (false, _) => {}
        }
        self.inspector.select(subject);
    }

    pub(super) fn seek(&mut self, to: SeekTo) {
        self.state.chosen = None;
        match to {
            SeekTo::Step(step) => self.go_to_step(step),
            _ => self.playhead.seek(to),
        }
    }

    pub(super) fn start_story(&mut self, story: Option<Story>) {
        *self.story = story;
        self.playhead.out.push(Change::Story(self.story.as_ref().map(Story::view)));
        let Some(story) = self.story.as_ref() else { return };
        self.state.autoplay_remaining = story.is_first.then_some(STEP_DURATION);
        *self.playhead.work = Work::Idle;
        *self.step_size = StepSize::Walkthrough;
        if !story.has_outline() {
            self.show_first_step();
        }
    }

    /// Works on the story's outline for one slice. Returns whether there was such work.
    pub(super) fn continue_outline(&mut self) -> bool {
        let Some(is_done) = self.story.as_mut().and_then(Story::look_ahead) else {
            return false;
        };
        if is_done {
            self.show_first_step();
            self.playhead.refresh.request(Refresh::All);
        }
        true
    }

    fn show_first_step(&mut self) {
        let Some(story) = self.story.as_ref() else { return };
        match (story.has_outline(), story.is_first) {
            (true, _) => self.playhead.out.push(Change::Story(Some(story.view()))),
            (false, true) => return self.end_story(Interruption::Return),
            (false, false) => self.select(Some(Subject::Command(story.command))),
        }
        self.go_to_step(0);
    }

    /// Ends the story before an intent that cannot be part of it.
    pub(super) fn interrupt_story(&mut self, intent: &Intent) {
        let Some(story) = self.story.as_mut() else { return };
        if *intent == Intent::Select(Some(Subject::Command(story.command))) {
            story.drop_outline();
            self.playhead.out.push(Change::Story(Some(story.view())));
            *self.state = WalkthroughState::default();
        } else if let Some(interruption) = story.interruption(intent) {
            self.end_story(interruption);
        }
    }

    pub(super) fn end_story(&mut self, interruption: Interruption) {
        let Some(story) = self.story.take() else { return };
        self.playhead.out.push(Change::Story(None));
        *self.state = WalkthroughState::default();
        self.playhead.stepping.is_at_event = false;
        self.playhead.stepping.from = None;
        if interruption == Interruption::Return {
            self.seek(story.opened_at.map_or(SeekTo::Now, SeekTo::Position));
            if story.was_playing {
                *self.playhead.work = Work::Play;
            }
        }
        // Selecting anew restores the step size.
        let selected = self.inspector.selected().cloned();
        self.select(selected.filter(|it| *it != Subject::Command(story.command)));
    }

    /// Moves to the next or previous step.
    pub(super) fn step(&mut self, back: bool) {
        let Some(walkthrough) = self.view() else { return };
        let mut cursor = self.state.cursor(self.playhead.session);
        if let Some(at) =
            current_step(&walkthrough.steps, cursor).filter(|_| self.inspector.request().is_some())
        {
            // A request is shown complete, so going back from its end goes to the step before the
            // last.
            cursor = StepCursor { position: walkthrough.steps[at].position, step: Some(at) };
        }
        let Some(to) = adjacent_step(&walkthrough.steps, cursor, back) else { return };
        match walkthrough.steps.get(to) {
            Some(_) => self.go_to_step(to),
            None if walkthrough.is_ongoing => self.wait_for_step(to),
            None if self.story.is_some() => self.end_story(Interruption::Return),
            None => self.playhead.out.push(Change::Notice(Notice::NothingAhead)),
        }
    }

    /// Seeks to step `to`.
    pub(super) fn go_to_step(&mut self, to: usize) {
        let Some(walkthrough) = self.view() else { return };
        let Some(step) = walkthrough.steps.get(to) else { return };
        let is_here = step.branch.is_none()
            && step.position == self.state.cursor(self.playhead.session).position;
        if step.story().is_some() {
            story::move_to(self.playhead.session, step.position);
        } else if !is_here || *self.playhead.work != Work::Idle {
            self.seek(step.seek_target());
        }
        self.state.chosen = Some(to);
    }

    /// Plays until there are more than `steps` steps. Manual stepping first jumps to the head,
    /// since the history before it holds no further step.
    fn wait_for_step(&mut self, steps: usize) {
        let until = (!self.state.is_autoplaying()).then(|| {
            self.playhead.session.seek_head();
            self.playhead.session.settle();
            self.playhead.session.cluster().now() + WAIT_MAX
        });
        self.state.awaited = Some(AwaitedStep { steps, until });
        self.playhead.begin(Work::Play);
    }

    /// Pauses at the awaited step once it has happened. Returns whether it moved to that step.
    pub(super) fn stop_at_awaited_step(&mut self) -> bool {
        let Some(AwaitedStep { steps, until }) = self.state.awaited else {
            return false;
        };
        let walkthrough = match *self.playhead.work {
            Work::Play => self.view(),
            // The user paused or started other work.
            _ => None,
        };
        let Some(walkthrough) = walkthrough else {
            self.state.awaited = None;
            return false;
        };
        if walkthrough.steps.len() > steps {
            self.state.awaited = None;
            self.go_to_step(steps);
            return true;
        }
        if until.is_some_and(|until| self.playhead.session.cluster().now() > until) {
            self.state.awaited = None;
            *self.playhead.work = Work::Idle;
            self.playhead.out.push(Change::Notice(Notice::NothingAhead));
        }
        false
    }

    /// Starts autoplay if a walkthrough is active and has more steps. Returns whether it is
    /// playing.
    pub(super) fn start_autoplay(&mut self) -> bool {
        let can_start = *self.step_size == StepSize::Walkthrough && self.has_more_steps();
        if !can_start && *self.step_size == StepSize::Walkthrough {
            self.end_story(Interruption::Return);
        }
        if can_start && !self.state.is_autoplaying() {
            self.state.autoplay_remaining = Some(Duration::ZERO);
            *self.playhead.work = Work::Idle;
        }
        can_start
    }

    fn has_more_steps(&mut self) -> bool {
        let Some(walkthrough) = self.view() else {
            return false;
        };
        let next =
            adjacent_step(&walkthrough.steps, self.state.cursor(self.playhead.session), false);
        walkthrough.is_ongoing || next.is_some_and(|next| next < walkthrough.steps.len())
    }

    /// Advances autoplay by `budget`, moving on when the current step's time is up. Returns `None`
    /// if autoplay is off or other work is under way.
    pub(super) fn advance_autoplay(&mut self, budget: Duration) -> Option<Slice> {
        let left = self.state.autoplay_remaining.filter(|_| *self.playhead.work == Work::Idle)?;
        if left > budget {
            self.state.autoplay_remaining = Some(left - budget);
            return Some(Slice { simulated: budget, ..Slice::default() });
        }
        let has_more = self.has_more_steps();
        self.state.autoplay_remaining = has_more.then_some(STEP_DURATION);
        if has_more {
            self.step(false);
        } else if !self.current_step().is_some_and(|step| step.is_failure()) {
            self.end_story(Interruption::Return);
        }
        self.playhead.refresh.request(Refresh::Due);
        Some(Slice { simulated: left, busy: has_more, ..Slice::default() })
    }

    /// Ends autoplay on any intent that is not passive. The simulation plays on unless the intent
    /// is a step or seek.
    pub(super) fn interrupt_autoplay(&mut self, intent: &Intent) {
        if self.story.as_ref().is_some_and(Story::has_outline) {
            self.state.autoplay_remaining.take_if(|_| story::pauses(intent));
            return;
        }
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
                | Intent::Compare(_)
        ) || matches!(intent, Intent::JsApi(request) if !request.method.is_command());
        if self.state.is_autoplaying() && !is_passive {
            let is_navigation =
                matches!(intent, Intent::Step { .. } | Intent::Beat { .. } | Intent::Seek(_));
            *self.playhead.work = if is_navigation { Work::Idle } else { Work::Play };
            *self.state = WalkthroughState::default();
        }
    }

    /// Returns the current step; `None` unless paused.
    pub(super) fn current_step(&mut self) -> Option<Step> {
        if *self.playhead.work != Work::Idle {
            return None;
        }
        let walkthrough = self.view()?;
        let at = current_step(&walkthrough.steps, self.state.cursor(self.playhead.session))?;
        walkthrough.steps.get(at).cloned()
    }
}

/// Returns the diagram highlights for a step.
pub(super) fn step_highlights(step: &Step) -> StepView {
    let changed = match &step.content {
        StepContent::Story(story) => vec![story.object.clone().into()],
        _ => step.locations.iter().cloned().map(Subject::Place).collect(),
    };
    StepView { deed: None, parts: step.locations.clone(), changed }
}

/// Returns the messages to draw during a step: only those that belong to it.
pub(super) fn step_flights(session: &Session, step: &Step, others: Vec<Flight>) -> Vec<Flight> {
    let is_at_step = session.cluster().moment().position == step.position;
    if !is_at_step {
        let is_on_route = |flight: &Flight| {
            let same = |(from, to)| (from, to) == (&flight.from, &flight.to);
            step.messages.iter().map(|request| (&request.from, &request.to)).any(same)
        };
        return others.into_iter().filter(is_on_route).collect();
    }
    let mut drawn: Vec<Flight> = Vec::new();
    for request in &step.messages {
        let is_free = |flight: &Flight| (&flight.from, &flight.to) != (&request.from, &request.to);
        if drawn.len() < FLIGHTS_MAX && drawn.iter().all(is_free) {
            drawn.push(Flight {
                id: request.id,
                from: request.from.clone(),
                to: request.to.clone(),
                label: request.label.clone(),
                kind: request.kind,
                fraction: 0.5,
                lost: false,
            });
        }
    }
    drawn
}
