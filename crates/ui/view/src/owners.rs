//! Color assignment for workloads.
//!
//! There are eight owner colors. A workload keeps its color for its lifetime, and a new workload
//! gets the least used one, so colors stay distinct while there are enough. Among equals, a
//! workload that is named blue or green gets that color.

use std::collections::BTreeMap;

use super::pod::OwnerSlot;
use super::subject::ObjectId;

/// The number of owner colors in `style/tokens.css`.
pub const OWNER_COLOURS: u8 = 8;

/// The color of system pods, which is gray.
pub const SYSTEM_COLOUR: OwnerSlot = OWNER_COLOURS - 1;

/// The colors of a blue-green release, by the word in a workload's name.
const NAMED: [(&str, OwnerSlot); 2] = [("blue", 4), ("green", 0)];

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
        let is_named = |slot: u8| owner.name.split('-').any(|word| NAMED.contains(&(word, slot)));
        let rank = |slot: &u8| (uses(*slot), !is_named(*slot));
        let slot = (0..OWNER_COLOURS).min_by_key(rank).unwrap_or(0);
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
    fn blue_and_green_get_their_colors_while_those_are_free() {
        let mut owners = Owners::default();
        let slot = |name| owners.slot(&ObjectId::new("Deployment", "default", name));
        assert_eq!(["shop-blue", "green", "blueprint", "api-blue"].map(slot), [4, 0, 1, 2]);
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
