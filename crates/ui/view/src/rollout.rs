//! The revisions of pods, and the progress of rollouts.

use serde::{Deserialize, Serialize};

use crate::pod::{OwnerSlot, PodId};
use crate::subject::ObjectId;

/// The revision of a workload that a pod runs, as `kubectl rollout history` numbers them.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Revision {
    pub number: u64,
    /// What [`color`] takes. Unlike the number, it stays when a Deployment rolls back to it.
    pub shade: u64,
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

/// The number of colors between which the revisions of a workload take turns.
const SHADES: u64 = 3;

/// Returns a shade for each pod template, given all the revision numbers that it has had. A new
/// template takes the next shade that differs from the one that it replaces.
pub fn shades(templates: &[Vec<u64>]) -> Vec<u64> {
    let mut rollouts = Vec::new();
    for (template, numbers) in templates.iter().enumerate() {
        rollouts.extend(numbers.iter().map(|number| (*number, template)));
    }
    crate::order::sort_by_key(&mut rollouts, |it| *it);
    let mut shades = vec![0; templates.len()];
    let mut newest = 0;
    let mut replaced = 0;
    let mut last_number = 0;
    for (number, template) in rollouts {
        // Templates that are no longer kept have had their turns.
        let missing = (number - last_number).saturating_sub(1);
        newest += missing % SHADES;
        if shades[template] == 0 {
            let collides = missing == 0 && (newest + 1) % SHADES == replaced % SHADES;
            newest += if collides { 2 } else { 1 };
            shades[template] = (newest - 1) % SHADES + 1;
        }
        replaced = shades[template];
        last_number = number;
    }
    shades
}

/// Returns the color of a shade: the workload's own, or one of two that other workloads get late.
pub const fn color(slot: OwnerSlot, shade: u64) -> OwnerSlot {
    match (shade.saturating_sub(1) % SHADES, slot) {
        (0, _) => slot,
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
    use crate::owners::OWNER_COLOURS;

    #[test]
    fn a_rollback_keeps_its_shade_and_the_next_update_gets_another() {
        assert_eq!(shades(&[vec![1, 3], vec![2]]), [1, 2]);
        assert_eq!(shades(&[vec![1, 3, 5], vec![2], vec![4], vec![6]]), [1, 2, 3, 2]);
        assert_eq!(shades(&[vec![3], vec![4], vec![u64::MAX]]), [3, 1, 3]);
    }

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
