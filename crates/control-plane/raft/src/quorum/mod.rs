//! Quorums: simple majorities, and the joint majorities used during a configuration change.
//!
//! Models etcd-io/raft `quorum/`. Invariant: any two quorums of one configuration share a voter. An
//! empty majority agrees to everything, so one half of a joint configuration may be absent.

mod joint;
mod majority;

use std::fmt;

pub use joint::JointConfig;
pub use majority::MajorityConfig;

/// The state of a vote.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum VoteResult {
    /// The outcome depends on votes not yet received.
    Pending,
    /// A quorum of yes votes is no longer possible.
    Lost,
    /// A quorum has voted yes.
    Won,
}

impl fmt::Display for VoteResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Pending => "VotePending",
            Self::Lost => "VoteLost",
            Self::Won => "VoteWon",
        })
    }
}
