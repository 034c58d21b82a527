//! Walkthroughs: the numbered steps of a story, a lesson, a request or a chain of causes.
//!
//! Invariant: every step holds the position at which it is visible, so the user can move through
//! the steps in both directions.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use super::beat::Beat;
use super::clock::{BranchId, SeekTo};
use super::story::{ActivityEvent, StoryStep};
use super::subject::Location;
use crate::Bilingual;

/// One step of a walkthrough.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Step {
    pub at: Duration,
    /// The position at which the step is visible.
    pub position: u64,
    /// The step's branch, if it is not the current one.
    pub branch: Option<BranchId>,
    pub content: StepContent,
    /// The components involved.
    pub locations: Vec<Location>,
    /// What travels, in order.
    pub beats: Vec<Beat>,
    /// The number of the choice that it belongs to, or 0 if every choice has it. Those come first.
    pub choice: usize,
}

/// The content of a step.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum StepContent {
    /// A single event.
    Event(ActivityEvent),
    /// One hop of a request between programs.
    Hop(HopStep),
    /// Text written by a lesson's author.
    Lesson(Bilingual<SmolStr>),
    /// One component's part in a story.
    Story(Box<StoryStep>),
}

/// One hop of a request between programs.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum HopStep {
    /// CoreDNS resolves a name to an address.
    Resolved(SmolStr, SmolStr),
    /// These kube-proxy rules of a node forward a packet; the last one names the destination.
    Forwarded(SmolStr, Vec<SmolStr>),
    /// A packet reaches a pod's port.
    Delivered(SmolStr, u16),
    /// A proxy chooses a route for the request; holds a description in English and Korean.
    RouteChosen(Bilingual<SmolStr>),
    /// A server responds with this status code, or 0 if there is none.
    Responded(SmolStr, u16),
    /// A request gets no response; holds the reason in English and Korean.
    NoResponse(Bilingual<SmolStr>),
}

impl Step {
    /// Creates a step for a single event.
    pub fn from_event(at: Duration, position: u64, event: ActivityEvent) -> Self {
        Self::new(at, position, StepContent::Event(event))
    }

    /// Creates a step on the current branch, without locations or beats.
    pub fn new(at: Duration, position: u64, content: StepContent) -> Self {
        let locations = Vec::new();
        Self { at, position, branch: None, content, locations, beats: Vec::new(), choice: 0 }
    }

    /// Returns the seek target that shows the step.
    pub fn seek_target(&self) -> SeekTo {
        match self.branch {
            None => SeekTo::Position(self.position),
            Some(branch) => SeekTo::OnBranch(branch, self.position),
        }
    }

    /// Returns the step's event, if it is a single event.
    pub const fn event(&self) -> Option<&ActivityEvent> {
        match &self.content {
            StepContent::Event(event) => Some(event),
            _ => None,
        }
    }

    /// Returns the step's content, if the narrator made it.
    pub fn story(&self) -> Option<&StoryStep> {
        match &self.content {
            StepContent::Story(story) => Some(story),
            _ => None,
        }
    }

    /// Returns whether the step is a failure.
    pub const fn is_failure(&self) -> bool {
        match &self.content {
            StepContent::Event(event) => matches!(event, ActivityEvent::NotScheduled(_)),
            StepContent::Hop(hop) => {
                matches!(hop, HopStep::NoResponse(_) | HopStep::Responded(_, 400..))
            }
            StepContent::Lesson(_) => false,
            StepContent::Story(story) => story.is_failure,
        }
    }
}

/// The user's position in a walkthrough.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct StepCursor {
    /// The position in the history.
    pub position: u64,
    /// The step that the user went to. Several steps can share a position, such as a packet's hops
    /// within a node.
    pub step: Option<usize>,
}

impl From<u64> for StepCursor {
    fn from(position: u64) -> Self {
        Self { position, step: None }
    }
}

/// Returns the index of the current step: the one the user went to, or else the last visible one.
pub fn current_step(steps: &[Step], cursor: StepCursor) -> Option<usize> {
    let is_here = |step: &Step| {
        let mut positions = step.beats.iter().map(|it| it.position).chain([step.position]);
        step.branch.is_none() && positions.any(|it| it == cursor.position)
    };
    let chosen = cursor.step.filter(|step| steps.get(*step).is_some_and(is_here));
    let is_visible = |step: &Step| step.branch.is_none() && step.position <= cursor.position;
    chosen.or_else(|| steps.iter().rposition(is_visible))
}

/// Returns the index of the next or previous step, or `None` when going back before the first has
/// been reached. An index past the end means a step that has yet to happen.
pub fn adjacent_step(steps: &[Step], cursor: StepCursor, back: bool) -> Option<usize> {
    match (current_step(steps, cursor), back) {
        (None, true) => None,
        (None, false) => Some(0),
        (Some(at), false) => Some(next_step(steps, at).unwrap_or(steps.len())),
        // From past a step, going back first returns to that step.
        (Some(at), true) if steps[at].position < cursor.position => Some(at),
        (Some(at), true) => Some(previous_step(steps, at)),
    }
}

/// Returns the step after one, unless that ends its choice. Shared steps lead to the first choice.
pub fn next_step(steps: &[Step], at: usize) -> Option<usize> {
    let choice = steps.get(at)?.choice;
    (steps.get(at + 1)?.choice == choice || choice == 0).then_some(at + 1)
}

/// Returns the step before one, or the same if there is none.
pub fn previous_step(steps: &[Step], at: usize) -> usize {
    let leads_here = |it: &Step| it.choice == 0 || it.choice == steps[at].choice;
    steps[..at].iter().rposition(leads_here).unwrap_or(at)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn step(position: u64) -> Step {
        Step::from_event(Duration::ZERO, position, ActivityEvent::Committed(1, 1))
    }

    #[test]
    fn current_step_is_the_last_visible_one() {
        let steps = [step(5), step(9), step(7)];
        let indices = [4, 5, 8, 100].map(|position: u64| current_step(&steps, position.into()));
        assert_eq!(indices, [None, Some(0), Some(2), Some(2)]);
    }

    #[test]
    fn cursor_moves_to_adjacent_steps() {
        let steps = [step(5), step(9)];
        let adjacent =
            |back| [4_u64, 5, 7, 9].map(|position| adjacent_step(&steps, position.into(), back));
        assert_eq!(adjacent(false), [Some(0), Some(1), Some(1), Some(2)]);
        assert_eq!(adjacent(true), [None, Some(0), Some(0), Some(0)]);
    }

    #[test]
    fn each_choice_continues_the_shared_steps() {
        let steps = [0, 1, 1, 2, 2].map(|choice| Step { choice, ..step(5) });
        let all = [0, 1, 2, 3, 4];
        assert_eq!(all.map(|at| next_step(&steps, at)), [Some(1), Some(2), None, Some(4), None]);
        assert_eq!(all.map(|at| previous_step(&steps, at)), [0, 0, 1, 0, 3]);
    }

    #[test]
    fn steps_at_one_position_are_visited_one_by_one() {
        let steps = [step(5), step(5), step(5), step(9)];
        let cursor = |position, step| StepCursor { position, step };
        let adjacent = |step, back| adjacent_step(&steps, cursor(5, Some(step)), back);
        assert_eq!([0, 1, 2].map(|step| adjacent(step, false)), [Some(1), Some(2), Some(3)]);
        assert_eq!([0, 1, 2].map(|step| adjacent(step, true)), [Some(0), Some(0), Some(1)]);
        assert_eq!(current_step(&steps, cursor(5, None)), Some(2));
        assert_eq!(current_step(&steps, cursor(7, Some(0))), Some(2), "time has moved on since");
    }
}
