//! The revisions of pods, and the progress of rollouts.

use serde::{Deserialize, Serialize};

use crate::owners::OWNER_COLOURS;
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

/// Returns the color of the pods of a revision. Revisions take turns between their workload's color
/// and two that other workloads get late. There are three, because a rollback skips a number.
pub const fn color(slot: OwnerSlot, revision: u64) -> OwnerSlot {
    match (revision.saturating_sub(1) % 3, slot) {
        (0, _) => slot,
        (shade, OWNER_COLOURS..) => slot.saturating_add(shade as u8),
        (1, 1 | 6) | (2, 2 | 4) => 5,
        (1, 2) => 4,
        (1, _) => 6,
        (_, 1) => 3,
        _ => 4,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_two_workloads_never_share_a_color() {
        for revision in 1..4 {
            assert!((1..4).all(|other| color(0, revision) != color(1, other)));
        }
    }

    #[test]
    fn a_revision_differs_in_color_from_the_next_two() {
        for slot in 0..OWNER_COLOURS {
            for revision in 1..5 {
                assert_ne!(color(slot, revision), color(slot, revision + 1));
                assert_ne!(color(slot, revision), color(slot, revision + 2));
            }
        }
    }
}
