//! A scheduling decision, with the nodes as the scheduler saw them.

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use crate::masters::PodMark;

/// The scheduler's latest decision about a pod. Amounts are millicores and bytes.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Placement {
    pub pod: SmolStr,
    pub mark: PodMark,
    pub requests: [u64; 2],
    /// The first label of its node selector, as `key=value`; may be empty.
    pub selector: SmolStr,
    pub evaluated: u32,
    pub feasible: u32,
    /// The plugins whose scores are shown.
    pub plugins: Vec<SmolStr>,
    /// The nodes that the decision names, the best first.
    pub nodes: Vec<Candidate>,
    /// The node on which it preempts pods; may be empty.
    pub nominated: SmolStr,
    /// The scheduler's message if it found no node; otherwise empty.
    pub refusal: SmolStr,
    /// The number of pods in the scheduler's queue now.
    pub queued: usize,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Candidate {
    pub name: SmolStr,
    pub is_master: bool,
    pub allocatable: [u64; 2],
    /// What its pods request. The last may stand for several.
    pub reserved: Vec<Reservation>,
    /// The number of its pods that have the labels of this one.
    pub siblings: usize,
    /// Its label with the key of the selector; may be empty.
    pub label: SmolStr,
    /// The weighted score of each plugin, or the first filter's objection.
    pub verdict: Result<Vec<i64>, Obstacle>,
    pub is_chosen: bool,
}

impl Candidate {
    pub fn score(&self) -> Option<i64> {
        self.verdict.as_ref().ok().map(|scores| scores.iter().sum())
    }

    /// Returns how much of the CPU (0) or the memory (1) is reserved.
    pub fn requested(&self, resource: usize) -> u64 {
        self.reserved.iter().map(|it| it.requests[resource]).sum()
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Reservation {
    pub requests: [u64; 2],
    pub is_sibling: bool,
}

/// Why a pod cannot run on a node.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Obstacle {
    Taint,
    Cordon,
    Label,
    /// It has too little of this resource.
    Shortage(SmolStr),
    Port,
    Spread,
    Affinity,
    Volume,
    /// Another plugin objects.
    Plugin(SmolStr),
}
