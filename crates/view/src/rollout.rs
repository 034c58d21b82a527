//! The revisions of pods, and the progress of rollouts.

use serde::{Deserialize, Serialize};

use crate::pod::{OwnerSlot, PodId};
use crate::subject::ObjectId;

/// The revision of a workload that a pod runs, as `kubectl rollout history` numbers them.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Revision {
    pub number: u64,
    /// Whether the workload has a later one.
    pub is_old: bool,
}

/// A workload that still has pods of an old revision.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Rollout {
    pub workload: ObjectId,
    /// The number of ready pods of the latest revision.
    pub ready: u32,
    pub wanted: u32,
}

#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Rollouts {
    /// The pods of workloads that have revisions, sorted.
    pub pods: Vec<(PodId, Revision)>,
    pub in_progress: Vec<Rollout>,
}

impl Rollouts {
    pub fn revision(&self, pod: &PodId) -> Option<Revision> {
        let at = self.pods.binary_search_by(|(id, _)| id.cmp(pod)).ok()?;
        Some(self.pods[at].1)
    }
}

/// Returns the color of the pods of a revision. Successive revisions take turns between their
/// workload's color and the one that other workloads get last.
pub const fn color(slot: OwnerSlot, revision: u64) -> OwnerSlot {
    match (revision > 0 && revision.is_multiple_of(2), slot) {
        (false, _) => slot,
        (true, 6) => 5,
        (true, _) => 6,
    }
}
