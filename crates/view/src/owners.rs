//! Color assignment for workloads.
//!
//! There are eight owner colors. A workload keeps its color for its lifetime, and a new workload
//! gets the least used one, so colors stay distinct while there are enough. A workload that is
//! named blue or green has that color instead.

use std::collections::BTreeMap;

use super::pod::OwnerSlot;
use super::subject::ObjectId;

/// The number of owner colors in `style/tokens.css`.
pub const OWNER_COLOURS: u8 = 8;

/// The color of system pods, which is gray.
pub const SYSTEM_COLOUR: OwnerSlot = OWNER_COLOURS - 1;

/// The colors of a blue-green release, by the word in a workload's name. Each is the first of three
/// shades, for its revisions.
const NAMED: [(&str, OwnerSlot); 2] = [("blue", OWNER_COLOURS), ("green", OWNER_COLOURS + 3)];

/// The color of each workload.
#[derive(Clone, Debug, Default)]
pub struct Owners {
    slots: BTreeMap<ObjectId, OwnerSlot>,
}

impl Owners {
    /// Returns the color of `owner`, assigning one on first use.
    pub fn slot(&mut self, owner: &ObjectId) -> OwnerSlot {
        if let Some(&slot) = self.slots.get(owner) {
            return slot;
        }
        let uses = |slot: u8| self.slots.values().filter(|&&uses| uses == slot).count();
        let slot =
            match owner.name.rsplit('-').find_map(|word| NAMED.iter().find(|it| it.0 == word)) {
                Some(&(_, slot)) => slot,
                None => (0..OWNER_COLOURS).min_by_key(|&slot| (uses(slot), slot)).unwrap_or(0),
            };
        self.slots.insert(owner.clone(), slot);
        slot
    }

    /// Returns the color of `owner`, if it has one.
    pub fn get(&self, owner: &ObjectId) -> Option<OwnerSlot> {
        self.slots.get(owner).copied()
    }

    /// Frees the color of a deleted workload.
    pub fn release(&mut self, owner: &ObjectId) {
        self.slots.remove(owner);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn blue_and_green_keep_their_colors_through_revisions() {
        let slot = |name| Owners::default().slot(&ObjectId::new("Deployment", "default", name));
        let shades = |name| [1, 2, 3, 4].map(|it| crate::rollout::color(slot(name), it));
        assert_eq!(shades("shop-blue"), [8, 9, 10, 8]);
        assert_eq!(shades("green"), [11, 12, 13, 11]);
        assert_eq!(slot("blueprint"), 0);
    }

    #[test]
    fn colors_are_stable_and_evenly_used() {
        let mut owners = Owners::default();
        let id = |n: u8| ObjectId::new("Deployment", "default", &format!("web-{n}"));
        for n in 0..OWNER_COLOURS {
            assert_eq!(owners.slot(&id(n)), n);
        }
        assert_eq!(owners.slot(&id(3)), 3);
        owners.release(&id(5));
        assert_eq!(owners.slot(&id(20)), 5);
        assert_eq!(owners.slot(&id(21)), 0);
    }
}
