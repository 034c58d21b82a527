//! The states of pods over time. Times are milliseconds from the start of the diagram.

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use crate::pod::{OwnerSlot, PodDisplayState};
use crate::subject::ObjectId;

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Timeline {
    pub length: u64,
    pub commands: Vec<(u64, SmolStr)>,
    pub lives: Vec<Life>,
    /// The number of pods that have no row.
    pub hidden: usize,
    /// The number of ready pods, from each time on. It is empty for a single pod.
    pub ready: Vec<(Option<u64>, usize)>,
    pub requests: Vec<Requests>,
}

/// A stretch in which users sent requests. Either none failed, or some did throughout.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Requests {
    pub from: u64,
    pub to: u64,
    pub failed: u32,
}

/// One row.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Life {
    /// The pod or the node.
    pub object: ObjectId,
    pub kind: LifeKind,
    pub name: SmolStr,
    /// A pod's node, and the tag of its image if the pods differ in that. A container's pod.
    pub note: SmolStr,
    pub slot: OwnerSlot,
    pub spans: Vec<Span>,
    pub incidents: Vec<(u64, Incident)>,
    /// The stretches in which a pod was a ready endpoint, if those were asked for.
    pub served: Vec<(Option<u64>, Option<u64>)>,
    /// When the object was removed.
    pub ended: Option<u64>,
    /// The reason of a pod's condition DisruptionTarget; may be empty.
    pub disruption: SmolStr,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum LifeKind {
    Node,
    Pod,
    Container,
    InitContainer,
}

/// A state, which lasts until the next one.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Span {
    /// `None` if it began before the diagram.
    pub from: Option<u64>,
    pub look: PodDisplayState,
    /// As kubectl prints it.
    pub status: SmolStr,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Incident {
    Restart,
    ProbeFailed,
    PowerOff,
    PowerOn,
}
