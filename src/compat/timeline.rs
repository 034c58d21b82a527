//! The record of everything that happened, with the causes of each entry.

pub use orrery_timeline::*;

// Aliases for the names of earlier releases.

#[deprecated(note = "renamed to `StepSize`")]
pub use orrery_timeline::StepSize as Grain;
