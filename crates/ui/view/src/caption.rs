//! The caption: the one sentence above the picture, and its buttons.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use crate::Bilingual;
use crate::close_up::Component;
use crate::story::Sentence;
use crate::subject::{ObjectId, Subject};

/// What a caption is about.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub enum CaptionKind {
    /// The user has done nothing yet, so the page may invite the first Apply instead.
    #[default]
    Empty,
    /// The state of the cluster, or what has happened to it.
    Calm,
    /// Something is wrong.
    Fault,
    /// The step or the event that the user has gone to.
    Step,
    /// Such a step, in which something fails.
    FailedStep,
}

#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Caption {
    pub kind: CaptionKind,
    pub text: Bilingual<Sentence>,
    /// The step's number, from 1, and the number of steps.
    pub number: Option<(usize, usize)>,
    pub buttons: Vec<CaptionButton>,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum CaptionButton {
    /// Opens this story.
    StepThrough(Subject),
    /// Ends the story, and explains this object's fault.
    Why(ObjectId),
    /// Opens the scheduler, which chose this node.
    WhyNode(SmolStr),
    LookInside(Component),
    /// Follows the write of this revision through the members' logs.
    InsideEtcd(u64),
    /// Follows it message by message.
    SingleMessages(u64),
    /// Opens the Raft view on the cluster's etcd, at this moment.
    OpenRaft,
    /// Lists the steps in Details.
    AllSteps,
    /// Skips the time until a countdown ends.
    Skip(Duration),
    /// Interrupts the command of the shell with this number.
    Interrupt(u8),
}
