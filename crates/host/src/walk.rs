//! Walkthroughs: stepping through a command trace, a request or a lesson.
//!
//! If the next step has not happened yet, the simulation plays until it does. Autoplay shows every
//! step for the same duration, however close together the steps were.

use orrery_sim::{Duration, Time};
use orrery_view::clock::Grain;
use orrery_view::flight::{Flight, StepView};
use orrery_view::host::{Change, Notice, Slice};
use orrery_view::intent::Intent;
use orrery_view::subject::Subject;
use orrery_view::telling::{Stand, Step, Told, neighbour, present};

use super::drive::Work;
use super::host::EngineHost;

/// Maximum simulated time to wait for a next step, which may never happen.
const WAIT_MAX: Duration = Duration::from_secs(60);
/// Time that autoplay shows each step, at real-time speed.
const TOLD_FOR: Duration = Duration::from_secs(4);
/// Maximum number of messages drawn for a step.
const FLIGHTS_MAX: usize = 6;

/// The position and playback state of the walkthrough.
#[derive(Clone, Copy, Debug, Default)]
pub struct Walk {
    /// The step that the user went to.
    chosen: Option<usize>,
    /// The step being waited for.
    awaited: Option<Awaited>,
    /// Remaining display time of the current step; `None` unless autoplaying.
    told_for: Option<Duration>,
}

/// A step that has not happened yet.
#[derive(Clone, Copy, Debug)]
struct Awaited {
    /// The number of steps when the wait began.
    steps: usize,
    /// The deadline; `None` during autoplay.
    until: Option<Time>,
}

impl EngineHost {
    /// Moves to the next or previous step.
    pub(super) fn walk(&mut self, back: bool) {
        let Some(story) = self.inspector.story(&self.session) else { return };
        let mut stand = self.stand();
        if let Some(at) =
            present(&story.steps, stand).filter(|_| self.inspector.request().is_some())
        {
            // A request is shown complete, so going back from its end goes to the step before the
            // last.
            stand = Stand { position: story.steps[at].position, step: Some(at) };
        }
        let Some(to) = neighbour(&story.steps, stand, back) else { return };
        match story.steps.get(to) {
            Some(_) => self.go_to(to),
            None if story.goes_on => self.wait_for_step(to),
            None => self.out.push(Change::Notice(Notice::NothingAhead)),
        }
    }

    /// Seeks to step `to`.
    pub(super) fn go_to(&mut self, to: usize) {
        let Some(story) = self.inspector.story(&self.session) else { return };
        let Some(step) = story.steps.get(to) else { return };
        let is_here = step.branch.is_none() && step.position == self.stand().position;
        if !is_here || self.work != Work::Rest {
            self.seek(step.place());
        }
        self.walk.chosen = Some(to);
    }

    /// Returns the current position among the steps.
    pub(super) fn stand(&self) -> Stand {
        Stand { position: self.session.cluster().moment().position, step: self.walk.chosen }
    }

    /// Clears the selected step.
    pub(super) fn leave_step(&mut self) {
        self.walk.chosen = None;
    }

    /// Plays until there are more than `steps` steps. Manual stepping first jumps to the head,
    /// since the history before it holds no further step.
    fn wait_for_step(&mut self, steps: usize) {
        let until = (!self.is_telling()).then(|| {
            self.session.seek_head();
            self.session.settle();
            self.session.cluster().now() + WAIT_MAX
        });
        self.walk.awaited = Some(Awaited { steps, until });
        self.step_from = None;
        self.work = Work::Play;
    }

    /// Pauses at the awaited step once it has happened. Returns whether it moved to that step.
    pub(super) fn arrive(&mut self) -> bool {
        let Some(Awaited { steps, until }) = self.walk.awaited else { return false };
        let story = match self.work {
            Work::Play => self.inspector.story(&self.session),
            // The user paused or started other work.
            _ => None,
        };
        let Some(story) = story else {
            self.walk.awaited = None;
            return false;
        };
        if story.steps.len() > steps {
            self.walk.awaited = None;
            self.go_to(steps);
            return true;
        }
        if until.is_some_and(|until| self.session.cluster().now() > until) {
            self.walk.awaited = None;
            self.work = Work::Rest;
            self.out.push(Change::Notice(Notice::NothingAhead));
        }
        false
    }

    pub(super) fn is_telling(&self) -> bool {
        self.walk.told_for.is_some()
    }

    /// Starts autoplay if a walkthrough is active and has more steps. Returns whether it is
    /// playing.
    pub(super) fn begin_telling(&mut self) -> bool {
        let begins = self.grain == Grain::Beat && self.is_more_to_tell();
        if begins && !self.is_telling() {
            self.walk.told_for = Some(Duration::ZERO);
            self.work = Work::Rest;
        }
        begins
    }

    fn is_more_to_tell(&mut self) -> bool {
        let Some(story) = self.inspector.story(&self.session) else { return false };
        let next = neighbour(&story.steps, self.stand(), false);
        story.goes_on || next.is_some_and(|next| next < story.steps.len())
    }

    /// Advances autoplay by `budget`, moving on when the current step's time is up. Returns `None`
    /// if autoplay is off or other work is under way.
    pub(super) fn tell_on(&mut self, owed: Duration) -> Option<Slice> {
        let left = self.walk.told_for.filter(|_| self.work == Work::Rest)?;
        if left > owed {
            self.walk.told_for = Some(left - owed);
            return Some(Slice { simulated: owed, ..Slice::default() });
        }
        let goes_on = self.is_more_to_tell();
        self.walk.told_for = goes_on.then_some(TOLD_FOR);
        if goes_on {
            self.walk(false);
        }
        self.moved = true;
        Some(Slice { simulated: left, busy: goes_on, ..Slice::default() })
    }

    /// Ends autoplay on any intent that is not passive. The simulation plays on unless the intent
    /// is a step or seek.
    pub(super) fn take_over(&mut self, intent: &Intent) {
        let only_looks = matches!(
            intent,
            Intent::Play
                | Intent::SetSpeed(_)
                | Intent::Check { .. }
                | Intent::Complete(_)
                | Intent::Save { .. }
                | Intent::Stream(_)
                | Intent::Bench(_)
                | Intent::Network(_)
                | Intent::Rules(_)
                | Intent::Fold(_)
                | Intent::Compare(_)
        );
        if self.is_telling() && !only_looks {
            let goes_elsewhere =
                matches!(intent, Intent::Step { .. } | Intent::Beat { .. } | Intent::Seek(_));
            self.work = if goes_elsewhere { Work::Rest } else { Work::Play };
            self.walk = Walk::default();
        }
    }

    /// Returns the current step; `None` unless paused.
    pub(super) fn present_step(&mut self) -> Option<Step> {
        if self.work != Work::Rest {
            return None;
        }
        let story = self.inspector.story(&self.session)?;
        let at = present(&story.steps, self.stand())?;
        story.steps.get(at).cloned()
    }

    /// Returns the diagram highlights for a step.
    pub(super) fn step_told(step: &Step) -> StepView {
        let changed = match &step.told {
            Told::Words(words) => words.marked.clone(),
            _ => step.places.iter().cloned().map(Subject::Place).collect(),
        };
        StepView { deed: None, parts: step.places.clone(), changed }
    }

    /// Returns the messages to draw during a step: only those that belong to it.
    pub(super) fn told_flights(&self, step: &Step, others: Vec<Flight>) -> Vec<Flight> {
        if let Told::Words(words) = &step.told {
            // Outside the Raft view, unrelated traffic would distract from a lesson.
            return if words.view == "raft" { others } else { Vec::new() };
        }
        let is_there = self.session.cluster().moment().position == step.position;
        if !is_there {
            let is_way = |flight: &Flight| {
                let same = |(from, to)| (from, to) == (&flight.from, &flight.to);
                step.requests.iter().map(|request| (&request.from, &request.to)).any(same)
            };
            return others.into_iter().filter(is_way).collect();
        }
        let mut drawn: Vec<Flight> = Vec::new();
        for request in &step.requests {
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
