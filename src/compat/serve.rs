//! Aliases for the names of earlier releases.

#[deprecated(note = "renamed to `ControlHandle`")]
pub type Hands = crate::serve::ControlHandle;
