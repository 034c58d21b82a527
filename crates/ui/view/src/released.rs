//! Deprecated methods that only released programs call.

use smol_str::SmolStr;

use crate::embed::Pane;
use crate::node::NodeCondition;
use crate::pod::{PodDisplayState, PodView};
use crate::raft::{Cables, EntryState, LogEdges, StabilityWarning, Timing};

#[doc(hidden)]
#[expect(non_upper_case_globals, reason = "it was a variant")]
impl Pane {
    #[deprecated(note = "renamed to `Map`")]
    pub const Placement: Self = Self::Map;
}

#[doc(hidden)]
impl NodeCondition {
    #[deprecated(note = "renamed to `display_state`")]
    pub const fn look(self) -> PodDisplayState {
        self.display_state()
    }

    #[deprecated(note = "renamed to `label`")]
    pub const fn word(self) -> &'static str {
        self.label()
    }
}

#[doc(hidden)]
impl PodView {
    #[deprecated(note = "renamed to `short_status`")]
    pub fn word(&self) -> SmolStr {
        self.short_status()
    }
}

#[doc(hidden)]
impl Cables {
    #[deprecated(note = "renamed to `stability_warning`")]
    pub fn unrest(&self, timing: Timing) -> Option<StabilityWarning> {
        self.stability_warning(timing)
    }
}

#[doc(hidden)]
impl LogEdges {
    #[deprecated(note = "renamed to `entry_state`")]
    pub const fn standing(self, index: u64) -> EntryState {
        self.entry_state(index)
    }
}
