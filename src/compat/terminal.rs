//! The user's terminal: a shell with kubectl and etcdctl.

pub use orrery_terminal::*;

// Aliases for the names of earlier releases.

#[deprecated(note = "renamed to `CompletionSource`")]
pub use orrery_terminal::CompletionSource as Known;

#[deprecated(note = "renamed to `RemoteMachine`")]
pub type Host = RemoteMachine;
