//! kube-controller-manager and its controllers.

pub use orrery_controllers::*;

// Aliases for the names of earlier releases.

#[deprecated(note = "renamed to `EventSpec`")]
pub type Told = EventSpec;
