//! Walkthroughs: the numbered steps of a lesson, a command trace or a chain of causes.
//!
//! Traces and causes are derived from the history's records alone.
//!
//! Invariant: every step holds the position at which it is visible, so the user can move through
//! the steps in both directions.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use smol_str::{SmolStr, format_smolstr};

use super::clock::BranchId;
use super::flight::FlightKind;
use super::intent::SeekTo;
use super::story::{Actor, Deed};
use super::subject::{MessageId, ObjectId, Place, Subject};

/// One step of a walkthrough.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Step {
    pub at: Duration,
    /// The position at which the step is visible.
    pub position: u64,
    /// The step's branch, if it is not the current one.
    pub branch: Option<BranchId>,
    pub told: Told,
    /// The components involved.
    pub places: Vec<Place>,
    /// The first few of the step's messages.
    pub requests: Vec<Request>,
    /// The total number of the step's messages.
    pub requests_total: usize,
}

/// The content of a step.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Told {
    /// A single event.
    Deed(Deed),
    /// One component's part in a command trace.
    Beat(Beat),
    /// Text written by a lesson's author.
    Words(Box<Words>),
}

/// The text of a lesson step, in English and Korean.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Words {
    pub heading: [SmolStr; 2],
    pub text: [SmolStr; 2],
    /// The view to switch to: `placement`, `network`, `raft` or `objects`; empty keeps the current
    /// one.
    pub view: SmolStr,
    /// The subjects to highlight.
    pub marked: Vec<Subject>,
}

/// One component's part in a command trace, which may merge several actions.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Beat {
    /// A program in the terminal sends a request to an apiserver.
    Asks(SmolStr),
    /// A program in the terminal sends a request to the etcd member on this host.
    AsksStore(SmolStr, SmolStr),
    /// A program in the terminal runs without contacting the cluster.
    NeedsNobody(SmolStr),
    /// The apiserver on this host checks a request; holds the admission plugins that mutated it.
    Checks(SmolStr, Vec<SmolStr>),
    /// The apiserver on this host rejects the request with this message.
    Refuses(SmolStr, SmolStr),
    /// The apiserver on this host responds to a read.
    Answers(SmolStr),
    /// The etcd members commit these writes.
    Agree(Vec<Work>),
    /// A component observes a change and makes these writes.
    Works(Actor, Vec<Work>),
    /// The scheduler assigns this many pods to these nodes.
    Places(u32, Vec<SmolStr>),
    /// The scheduler finds no node for this many pods; holds its message.
    FindsNone(u32, SmolStr),
    /// Kubelets start the containers of this many pods; 0 if a pod has only been received.
    Start(u32),
    /// The kubelet on this node fails to pull an image; holds the error.
    HasNoImage(SmolStr, SmolStr),
    /// Kubelets stop the containers of this many pods.
    Stop(u32),
    /// Containers exit on their own: the number of exits and the exit code.
    End(u32, i32),
    /// Kubelets report this many pods as running.
    Report(u32),
    /// CoreDNS resolves a name to an address.
    Finds(SmolStr, SmolStr),
    /// These kube-proxy rules of a node forward a packet; the last one names the destination.
    Routes(SmolStr, Vec<SmolStr>),
    /// A packet reaches a pod's port.
    Reaches(SmolStr, u16),
    /// A proxy chooses a route for the request; holds a description in English and Korean.
    Chooses([SmolStr; 2]),
    /// A server responds with this status code, or 0 if there is none.
    Replies(SmolStr, u16),
    /// A request gets no response; holds the reason in English and Korean.
    Fails([SmolStr; 2]),
}

impl Beat {
    /// Returns whether the step is a failure.
    pub const fn is_trouble(&self) -> bool {
        match self {
            Self::Refuses(..)
            | Self::FindsNone(..)
            | Self::HasNoImage(..)
            | Self::Fails(_)
            | Self::Replies(_, 400..) => true,
            Self::End(_, code) => *code != 0,
            _ => false,
        }
    }
}

/// Writes with the same verb to objects of one kind.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Work {
    pub verb: Verb,
    /// The number of objects.
    pub count: u32,
    /// The first object.
    pub first: ObjectId,
}

/// The kind of a write.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub enum Verb {
    Creates,
    Changes,
    Deletes,
}

/// A request or response within a step.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Request {
    pub id: MessageId,
    /// The arrival time.
    pub at: Duration,
    /// The position just before the message arrives.
    pub position: u64,
    pub from: Place,
    pub to: Place,
    /// The full description.
    pub said: SmolStr,
    /// The short label drawn on the stage.
    pub label: SmolStr,
    pub kind: FlightKind,
}

/// Objects that a command created.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Made {
    pub count: u32,
    /// The first object.
    pub first: ObjectId,
    /// The index of the step that created it.
    pub step: usize,
}

impl Step {
    /// Creates a step for a single event.
    pub fn of(at: Duration, position: u64, deed: Deed) -> Self {
        Self::new(at, position, Told::Deed(deed))
    }

    /// Creates a step on the current branch, without locations or messages.
    pub fn new(at: Duration, position: u64, told: Told) -> Self {
        let (places, requests) = (Vec::new(), Vec::new());
        Self { at, position, branch: None, told, places, requests, requests_total: 0 }
    }

    /// Returns the seek target that shows the step.
    pub fn place(&self) -> SeekTo {
        match self.branch {
            None => SeekTo::Position(self.position),
            Some(branch) => SeekTo::On(branch, self.position),
        }
    }

    /// Returns the step's event, if it is a single event.
    pub const fn deed(&self) -> Option<&Deed> {
        match &self.told {
            Told::Deed(deed) => Some(deed),
            Told::Beat(_) | Told::Words(_) => None,
        }
    }

    /// Returns whether the step is a failure.
    pub const fn is_trouble(&self) -> bool {
        match &self.told {
            Told::Deed(deed) => matches!(deed, Deed::NotScheduled(_)),
            Told::Beat(beat) => beat.is_trouble(),
            Told::Words(_) => false,
        }
    }
}

impl Made {
    /// Returns the name of a single object, or the count of several.
    pub fn name(&self) -> SmolStr {
        match self.count {
            1 => self.first.name.clone(),
            count => format_smolstr!("{count}"),
        }
    }
}

/// The user's position in a walkthrough.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Stand {
    /// The position in the history.
    pub position: u64,
    /// The step that the user went to. Several steps can share a position, such as a packet's hops
    /// within a node.
    pub step: Option<usize>,
}

impl From<u64> for Stand {
    fn from(position: u64) -> Self {
        Self { position, step: None }
    }
}

/// Returns the index of the current step: the one the user went to, or else the last visible one.
pub fn present(steps: &[Step], stand: Stand) -> Option<usize> {
    let is_here = |step: &Step| step.branch.is_none() && step.position == stand.position;
    let chosen = stand.step.filter(|step| steps.get(*step).is_some_and(is_here));
    let is_seen = |step: &Step| step.branch.is_none() && step.position <= stand.position;
    chosen.or_else(|| steps.iter().rposition(is_seen))
}

/// Returns the index of the next or previous step, or `None` when going back before the first has
/// been reached. An index past the end means a step that has yet to happen.
pub fn neighbour(steps: &[Step], stand: Stand, back: bool) -> Option<usize> {
    match (present(steps, stand), back) {
        (None, true) => None,
        (None, false) => Some(0),
        (Some(at), false) => Some(at + 1),
        // From past a step, going back first returns to that step.
        (Some(at), true) if steps[at].position < stand.position => Some(at),
        (Some(at), true) => Some(at.saturating_sub(1)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_stands_at_the_last_step_that_can_be_seen() {
        let step = |position| Step::of(Duration::ZERO, position, Deed::Committed(1, 1));
        let steps = [step(5), step(9), step(7)];
        let stands = [4, 5, 8, 100].map(|position: u64| present(&steps, position.into()));
        assert_eq!(stands, [None, Some(0), Some(2), Some(2)]);
    }

    #[test]
    fn one_walks_from_step_to_step() {
        let step = |position| Step::of(Duration::ZERO, position, Deed::Committed(1, 1));
        let steps = [step(5), step(9)];
        let goes = |back| [4_u64, 5, 7, 9].map(|position| neighbour(&steps, position.into(), back));
        assert_eq!(goes(false), [Some(0), Some(1), Some(1), Some(2)]);
        assert_eq!(goes(true), [None, Some(0), Some(0), Some(0)]);
    }

    #[test]
    fn steps_that_are_seen_from_one_position_are_walked_one_by_one() {
        let step = |position| Step::of(Duration::ZERO, position, Deed::Committed(1, 1));
        let steps = [step(5), step(5), step(5), step(9)];
        let stand = |position, step| Stand { position, step };
        let goes = |step, back| neighbour(&steps, stand(5, Some(step)), back);
        assert_eq!([0, 1, 2].map(|step| goes(step, false)), [Some(1), Some(2), Some(3)]);
        assert_eq!([0, 1, 2].map(|step| goes(step, true)), [Some(0), Some(0), Some(1)]);
        assert_eq!(present(&steps, stand(5, None)), Some(2));
        assert_eq!(present(&steps, stand(7, Some(0))), Some(2), "time has moved on since");
    }
}
