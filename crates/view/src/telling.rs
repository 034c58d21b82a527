//! Numbered steps: the causes of something, and the story of a command.
//!
//! Both are made from the record alone. Invariant: a step says where to stand to see it, so that
//! one can walk through either, forwards and backwards.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use smol_str::{SmolStr, format_smolstr};

use super::clock::BranchId;
use super::flight::FlightKind;
use super::intent::SeekTo;
use super::story::{Actor, Deed};
use super::subject::{MessageId, ObjectId, Place, Subject};

/// One step.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Step {
    /// When.
    pub at: Duration,
    /// The position from which it is seen.
    pub position: u64,
    /// Its branch, where that is another than the one that is shown.
    pub branch: Option<BranchId>,
    /// What happened.
    pub told: Told,
    /// Where.
    pub places: Vec<Place>,
    /// The first requests of which it is made.
    pub requests: Vec<Request>,
    /// How many there are in all.
    pub requests_total: usize,
}

/// What a step tells.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Told {
    /// One thing that happened.
    Deed(Deed),
    /// What somebody contributed to what came of a command.
    Beat(Beat),
    /// What whoever wrote a script says.
    Words(Box<Words>),
}

/// What a script says of a moment, in English and in Korean.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Words {
    /// A few words.
    pub heading: [SmolStr; 2],
    /// Some sentences.
    pub text: [SmolStr; 2],
    /// The view to be looked at: `placement`, `network`, `raft` or `objects`; empty for whichever
    /// there is.
    pub view: SmolStr,
    /// What is marked there.
    pub marked: Vec<Subject>,
}

/// What somebody contributed to what came of a command, in one go or in many.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Beat {
    /// A program in the terminal asks an apiserver.
    Asks(SmolStr),
    /// A program in the terminal asks the member of etcd on this host.
    AsksStore(SmolStr, SmolStr),
    /// A program in the terminal needs nobody.
    NeedsNobody(SmolStr),
    /// The apiserver on this host checks a request; these plugins of admission changed it.
    Checks(SmolStr, Vec<SmolStr>),
    /// The apiserver on this host refuses, in Kubernetes' words.
    Refuses(SmolStr, SmolStr),
    /// The apiserver on this host answers a question.
    Answers(SmolStr),
    /// The members of etcd agree on what is written.
    Agree(Vec<Work>),
    /// Somebody sees what was written, and does this.
    Works(Actor, Vec<Work>),
    /// The scheduler finds nodes for so many pods.
    Places(u32, Vec<SmolStr>),
    /// The scheduler finds none for so many, in Kubernetes' words.
    FindsNone(u32, SmolStr),
    /// Kubelets start the containers of so many pods.
    Start(u32),
    /// A kubelet cannot have an image.
    HasNoImage(SmolStr, SmolStr),
    /// Kubelets stop the containers of so many pods.
    Stop(u32),
    /// Containers ended by themselves, so often and with this code.
    End(u32, i32),
    /// Kubelets report so many pods as running.
    Report(u32),
    /// CoreDNS knows the address of a name.
    Finds(SmolStr, SmolStr),
    /// These rules of a node send a packet on; the last of them says where to.
    Routes(SmolStr, Vec<SmolStr>),
    /// A packet reaches a port of a pod.
    Reaches(SmolStr, u16),
    /// A program decides where a request goes on to: what, in English and in Korean.
    Chooses([SmolStr; 2]),
    /// Somebody answers a packet, with this code.
    Replies(SmolStr, u16),
    /// A packet has no answer: why, in English and in Korean.
    Fails([SmolStr; 2]),
}

impl Beat {
    /// Whether it is something that went wrong.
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

/// What was done to objects of one kind.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Work {
    /// What.
    pub verb: Verb,
    /// To how many.
    pub count: u32,
    /// The first of them.
    pub first: ObjectId,
}

/// What can be done to an object.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[allow(missing_docs)] // Their names say it.
pub enum Verb {
    Creates,
    Changes,
    Deletes,
}

/// A request, or what came back.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Request {
    /// Which message it was.
    pub id: MessageId,
    /// When it arrived.
    pub at: Duration,
    /// The position at which it is about to arrive.
    pub position: u64,
    /// Who sent it.
    pub from: Place,
    /// To whom.
    pub to: Place,
    /// What it says, in full.
    pub said: SmolStr,
    /// The same as it stands on a wire.
    pub label: SmolStr,
    /// How it is drawn there.
    pub kind: FlightKind,
}

/// Objects that have come of a command.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Made {
    /// How many.
    pub count: u32,
    /// The first of them.
    pub first: ObjectId,
    /// The number of the step that made it, counted from 0.
    pub step: usize,
}

impl Step {
    /// A step that is one thing that happened.
    pub fn of(at: Duration, position: u64, deed: Deed) -> Self {
        Self::new(at, position, Told::Deed(deed))
    }

    /// A step that tells no more than this.
    pub fn new(at: Duration, position: u64, told: Told) -> Self {
        let (places, requests) = (Vec::new(), Vec::new());
        Self { at, position, branch: None, told, places, requests, requests_total: 0 }
    }

    /// Where one goes to see it.
    pub fn place(&self) -> SeekTo {
        match self.branch {
            None => SeekTo::Position(self.position),
            Some(branch) => SeekTo::On(branch, self.position),
        }
    }

    /// The one thing that happened, if it tells no more.
    pub const fn deed(&self) -> Option<&Deed> {
        match &self.told {
            Told::Deed(deed) => Some(deed),
            Told::Beat(_) | Told::Words(_) => None,
        }
    }

    /// Whether it is something that went wrong.
    pub const fn is_trouble(&self) -> bool {
        match &self.told {
            Told::Deed(deed) => matches!(deed, Deed::NotScheduled(_)),
            Told::Beat(beat) => beat.is_trouble(),
            Told::Words(_) => false,
        }
    }
}

impl Made {
    /// `web`, or how many there are.
    pub fn name(&self) -> SmolStr {
        match self.count {
            1 => self.first.name.clone(),
            count => format_smolstr!("{count}"),
        }
    }
}

/// Where one stands among steps.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Stand {
    /// The position.
    pub position: u64,
    /// The step that one went to: several may be seen from one position, as the hops that a packet
    /// takes within a node.
    pub step: Option<usize>,
}

impl From<u64> for Stand {
    fn from(position: u64) -> Self {
        Self { position, step: None }
    }
}

/// The step at which one stands: the one that one went to, or else the last that can be seen.
pub fn present(steps: &[Step], stand: Stand) -> Option<usize> {
    let is_here = |step: &Step| step.branch.is_none() && step.position == stand.position;
    let chosen = stand.step.filter(|step| steps.get(*step).is_some_and(is_here));
    let is_seen = |step: &Step| step.branch.is_none() && step.position <= stand.position;
    chosen.or_else(|| steps.iter().rposition(is_seen))
}

/// The number of the step that comes next from there, or of the one before; none before the first.
/// The number after the last is that of a step which is still to happen.
pub fn neighbour(steps: &[Step], stand: Stand, back: bool) -> Option<usize> {
    match (present(steps, stand), back) {
        (None, true) => None,
        (None, false) => Some(0),
        (Some(at), false) => Some(at + 1),
        // Behind a step one goes back to itself first.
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
