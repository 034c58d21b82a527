//! Walkthroughs: stepping through a command's story or trace, a request or a lesson.
//!
//! If the next step has not happened yet, the simulation plays until it does. Autoplay shows every
//! step for the same duration, however close together the steps were.

use std::sync::Arc;

use orrery_protocol::host::{Change, Notice, Slice};
use orrery_sim::{Duration, Time};
use orrery_ui_model::intent::Intent;
use orrery_view::clock::{SeekTo, StepSize};
use orrery_view::flight::{Flight, StepView};
use orrery_view::inspector::WalkthroughView;
use orrery_view::story::StoryAction;
use orrery_view::subject::Subject;
use orrery_view::walkthrough::{Step, StepContent, StepCursor, adjacent_step, current_step};

use super::presenter::Presenter;
use super::story::{self, Interruption, Story};
use super::work::Work;

/// Maximum simulated time to wait for a next step, which may never happen.
const WAIT_MAX: Duration = Duration::from_secs(60);
/// Time that autoplay shows each step, at real-time speed.
const STEP_DURATION: Duration = Duration::from_secs(4);
/// Maximum number of messages drawn for a step.
const FLIGHTS_MAX: usize = 6;

/// The position and playback state of the walkthrough.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct WalkthroughState {
    /// The step that the user went to.
    chosen: Option<usize>,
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

impl Presenter {
    /// Returns the outline of the open story, or else the steps of the selection.
    fn walkthrough(&mut self) -> Option<Arc<WalkthroughView>> {
        match self.derived.story.as_ref().filter(|story| story.has_outline()) {
            Some(story) => story.outline(),
            None => self.derived.inspector.walkthrough(&self.session),
        }
    }

    pub(super) fn act_in_story(&mut self, action: StoryAction) {
        self.end_story(Interruption::Return);
        let can_outline = !self.sandbox.open
            && !self.hides_causes()
            && self.pictures.loads().is_none()
            && !orrery_diagnosis::is_drill_unsolved(self.session.cluster());
        let is_guided = self.has_lesson() || self.derived.tutorial.is_some();
        let is_playing = self.work == Work::Play;
        self.derived.story = match action {
            StoryAction::Open(command) => {
                Some(Story::open(&self.session, command, is_playing, can_outline))
            }
            StoryAction::PlayFirst if can_outline && is_playing && !is_guided => {
                self.derived.first_apply.story(&self.session, self.pictures.current())
            }
            StoryAction::PlayFirst | StoryAction::End => None,
        };
        self.out.push(Change::Story(self.derived.story.as_ref().map(Story::view)));
        let Some(story) = &self.derived.story else { return };
        self.derived.walkthrough.autoplay_remaining = story.is_first.then_some(STEP_DURATION);
        self.work = Work::Idle;
        self.step_size = StepSize::Walkthrough;
        if !story.has_outline() {
            self.show_first_step();
        }
    }

    /// Works on the story's outline for one slice. Returns whether there was such work.
    pub(super) fn continue_outline(&mut self) -> bool {
        let Some(is_done) = self.derived.story.as_mut().and_then(Story::look_ahead) else {
            return false;
        };
        if is_done {
            self.show_first_step();
            self.dirty = true;
            self.needs_full_update = true;
        }
        true
    }

    fn show_first_step(&mut self) {
        let Some(story) = &self.derived.story else { return };
        match (story.has_outline(), story.is_first) {
            (true, _) => self.out.push(Change::Story(Some(story.view()))),
            (false, true) => return self.end_story(Interruption::Return),
            (false, false) => self.select(Some(Subject::Command(story.command))),
        }
        self.go_to_step(0);
    }

    /// Ends the story before an intent that cannot be part of it.
    pub(super) fn interrupt_story(&mut self, intent: &Intent) {
        self.derived.first_apply.note(intent, &self.session);
        let Some(story) = &mut self.derived.story else { return };
        if *intent == Intent::Select(Some(Subject::Command(story.command))) {
            story.drop_outline();
            self.out.push(Change::Story(Some(story.view())));
            self.derived.walkthrough = WalkthroughState::default();
        } else if let Some(interruption) = story.interruption(intent) {
            self.end_story(interruption);
        }
    }

    fn end_story(&mut self, interruption: Interruption) {
        let Some(story) = self.derived.story.take() else { return };
        self.out.push(Change::Story(None));
        self.derived.walkthrough = WalkthroughState::default();
        self.derived.is_at_event = false;
        self.derived.step_from = None;
        if interruption == Interruption::Return {
            self.seek(story.opened_at.map_or(SeekTo::Now, SeekTo::Position));
            if story.was_playing {
                self.work = Work::Play;
            }
        }
        // Selecting anew restores the step size.
        let selected = self.derived.inspector.selected().cloned();
        self.select(selected.filter(|it| *it != Subject::Command(story.command)));
    }

    /// Moves to the next or previous step.
    pub(super) fn step_walkthrough(&mut self, back: bool) {
        let Some(walkthrough) = self.walkthrough() else { return };
        let mut cursor = self.cursor();
        if let Some(at) = current_step(&walkthrough.steps, cursor)
            .filter(|_| self.derived.inspector.request().is_some())
        {
            // A request is shown complete, so going back from its end goes to the step before the
            // last.
            cursor = StepCursor { position: walkthrough.steps[at].position, step: Some(at) };
        }
        let Some(to) = adjacent_step(&walkthrough.steps, cursor, back) else { return };
        match walkthrough.steps.get(to) {
            Some(_) => self.go_to_step(to),
            None if walkthrough.is_ongoing => self.wait_for_step(to),
            None if self.derived.story.is_some() => self.end_story(Interruption::Return),
            None => self.out.push(Change::Notice(Notice::NothingAhead)),
        }
    }

    /// Seeks to step `to`.
    pub(super) fn go_to_step(&mut self, to: usize) {
        let Some(walkthrough) = self.walkthrough() else { return };
        let Some(step) = walkthrough.steps.get(to) else { return };
        let is_here = step.branch.is_none() && step.position == self.cursor().position;
        if step.story().is_some() {
            story::move_to(&mut self.session, step.position);
        } else if !is_here || self.work != Work::Idle {
            self.seek(step.seek_target());
        }
        self.derived.walkthrough.chosen = Some(to);
    }

    /// Returns the current position among the steps.
    pub(super) fn cursor(&self) -> StepCursor {
        StepCursor {
            position: self.session.cluster().moment().position,
            step: self.derived.walkthrough.chosen,
        }
    }

    /// Clears the selected step.
    pub(super) fn leave_step(&mut self) {
        self.derived.walkthrough.chosen = None;
    }

    /// Plays until there are more than `steps` steps. Manual stepping first jumps to the head,
    /// since the history before it holds no further step.
    fn wait_for_step(&mut self, steps: usize) {
        let until = (!self.is_autoplaying()).then(|| {
            self.session.seek_head();
            self.session.settle();
            self.session.cluster().now() + WAIT_MAX
        });
        self.derived.walkthrough.awaited = Some(AwaitedStep { steps, until });
        self.derived.step_from = None;
        self.work = Work::Play;
    }

    /// Pauses at the awaited step once it has happened. Returns whether it moved to that step.
    pub(super) fn stop_at_awaited_step(&mut self) -> bool {
        let Some(AwaitedStep { steps, until }) = self.derived.walkthrough.awaited else {
            return false;
        };
        let walkthrough = match self.work {
            Work::Play => self.walkthrough(),
            // The user paused or started other work.
            _ => None,
        };
        let Some(walkthrough) = walkthrough else {
            self.derived.walkthrough.awaited = None;
            return false;
        };
        if walkthrough.steps.len() > steps {
            self.derived.walkthrough.awaited = None;
            self.go_to_step(steps);
            return true;
        }
        if until.is_some_and(|until| self.session.cluster().now() > until) {
            self.derived.walkthrough.awaited = None;
            self.work = Work::Idle;
            self.out.push(Change::Notice(Notice::NothingAhead));
        }
        false
    }

    pub(super) fn is_autoplaying(&self) -> bool {
        self.derived.walkthrough.autoplay_remaining.is_some()
    }

    /// Starts autoplay if a walkthrough is active and has more steps. Returns whether it is
    /// playing.
    pub(super) fn start_autoplay(&mut self) -> bool {
        let can_start = self.step_size == StepSize::Walkthrough && self.has_more_steps();
        if !can_start && self.step_size == StepSize::Walkthrough {
            self.end_story(Interruption::Return);
        }
        if can_start && !self.is_autoplaying() {
            self.derived.walkthrough.autoplay_remaining = Some(Duration::ZERO);
            self.work = Work::Idle;
        }
        can_start
    }

    fn has_more_steps(&mut self) -> bool {
        let Some(walkthrough) = self.walkthrough() else {
            return false;
        };
        let next = adjacent_step(&walkthrough.steps, self.cursor(), false);
        walkthrough.is_ongoing || next.is_some_and(|next| next < walkthrough.steps.len())
    }

    /// Advances autoplay by `budget`, moving on when the current step's time is up. Returns `None`
    /// if autoplay is off or other work is under way.
    pub(super) fn advance_autoplay(&mut self, budget: Duration) -> Option<Slice> {
        let left =
            self.derived.walkthrough.autoplay_remaining.filter(|_| self.work == Work::Idle)?;
        if left > budget {
            self.derived.walkthrough.autoplay_remaining = Some(left - budget);
            return Some(Slice { simulated: budget, ..Slice::default() });
        }
        let has_more = self.has_more_steps();
        self.derived.walkthrough.autoplay_remaining = has_more.then_some(STEP_DURATION);
        if has_more {
            self.step_walkthrough(false);
        } else if !self.current_step().is_some_and(|step| step.is_failure()) {
            self.end_story(Interruption::Return);
        }
        self.dirty = true;
        Some(Slice { simulated: left, busy: has_more, ..Slice::default() })
    }

    /// Ends autoplay on any intent that is not passive. The simulation plays on unless the intent
    /// is a step or seek.
    pub(super) fn interrupt_autoplay(&mut self, intent: &Intent) {
        if self.derived.story.as_ref().is_some_and(Story::has_outline) {
            self.derived.walkthrough.autoplay_remaining.take_if(|_| story::pauses(intent));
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
                | Intent::PodDetails(_)
                | Intent::PodEnv(_)
                | Intent::Zoom(_)
                | Intent::Bench(_)
                | Intent::Network(_)
                | Intent::App(_)
                | Intent::Rules(_)
                | Intent::Service(_)
                | Intent::Fold(_)
                | Intent::ShowRepeats(_)
                | Intent::PlayBySteps(_)
                | Intent::Compare(_)
        );
        if self.is_autoplaying() && !is_passive {
            let is_navigation =
                matches!(intent, Intent::Step { .. } | Intent::Beat { .. } | Intent::Seek(_));
            self.work = if is_navigation { Work::Idle } else { Work::Play };
            self.derived.walkthrough = WalkthroughState::default();
        }
    }

    /// Returns the current step; `None` unless paused.
    pub(super) fn current_step(&mut self) -> Option<Step> {
        if self.work != Work::Idle {
            return None;
        }
        let walkthrough = self.walkthrough()?;
        let at = current_step(&walkthrough.steps, self.cursor())?;
        walkthrough.steps.get(at).cloned()
    }

    /// Returns the diagram highlights for a step.
    pub(super) fn step_highlights(step: &Step) -> StepView {
        let changed = match &step.content {
            StepContent::Lesson(narration) => narration.highlighted.clone(),
            StepContent::Story(story) => vec![story.object.clone().into()],
            _ => step.locations.iter().cloned().map(Subject::Place).collect(),
        };
        StepView { deed: None, parts: step.locations.clone(), changed }
    }

    /// Returns the messages to draw during a step: only those that belong to it.
    pub(super) fn step_flights(&self, step: &Step, others: Vec<Flight>) -> Vec<Flight> {
        if let StepContent::Lesson(narration) = &step.content {
            // Outside the Raft view, unrelated traffic would distract from a lesson.
            return if narration.view == "raft" { others } else { Vec::new() };
        }
        let is_at_step = self.session.cluster().moment().position == step.position;
        if !is_at_step {
            let is_on_route = |flight: &Flight| {
                let same = |(from, to)| (from, to) == (&flight.from, &flight.to);
                step.messages.iter().map(|request| (&request.from, &request.to)).any(same)
            };
            return others.into_iter().filter(is_on_route).collect();
        }
        let mut drawn: Vec<Flight> = Vec::new();
        for request in &step.messages {
            let is_free =
                |flight: &Flight| (&flight.from, &flight.to) != (&request.from, &request.to);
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
}
