//! The entries of a legend of workloads.

use orrery_view::pod::{OwnerSlot, PodDisplayState};
use orrery_view::subject::ObjectId;

pub use orrery_view::object::*;

/// A workload in the map's legend.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LegendEntry {
    pub id: ObjectId,
    /// The workload's color.
    pub slot: OwnerSlot,
    /// The ready and desired pod counts.
    pub ready: (u32, u32),
}

impl LegendEntry {
    /// Returns the entry for `object`, or `None` unless it is a top-level workload.
    pub fn of(object: &ObjectView) -> Option<Self> {
        Some(Self { id: object.id.clone(), slot: object.slot?, ready: object.ready? })
    }

    /// Returns `Ready` if all desired pods are ready, otherwise `Waiting`.
    pub const fn display_state(&self) -> PodDisplayState {
        if self.ready.0 >= self.ready.1 { PodDisplayState::Ready } else { PodDisplayState::Waiting }
    }

    #[doc(hidden)]
    #[deprecated(note = "renamed to `display_state`")]
    pub const fn look(&self) -> PodDisplayState {
        self.display_state()
    }
}
