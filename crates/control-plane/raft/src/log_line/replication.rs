//! Log messages about replication from the leader to its followers.
//!
//! Models the log calls of etcd-io/raft `raft.go` stepLeader and maybeSendSnapshot.

use std::fmt;

use super::Level;
use crate::entry::EntryId;
use crate::progress::ProgressView;

/// A leader's log message about replication.
#[derive(Clone, Debug)]
pub enum Replication {
    /// A message came from a node that is not a member.
    NoProgress { from: u64 },
    /// A follower rejected a `MsgApp`.
    AppendRefused {
        /// The follower's last entry that could match.
        hint: EntryId,
        from: u64,
        /// The index preceding the rejected entries.
        index: u64,
    },
    /// The leader lowered a follower's next index.
    Decreased {
        /// The follower.
        of: u64,
        progress: ProgressView,
    },
    /// A follower no longer needs a snapshot.
    Recovered { to: u64, progress: ProgressView },
    /// No snapshot was sent, because the follower was not recently active.
    InactiveForSnapshot { to: u64 },
    /// No snapshot is available to send yet.
    SnapshotUnavailable { to: u64 },
    /// The leader sent a snapshot to a follower that needs compacted entries.
    SentSnapshot {
        /// The leader's first log index.
        first_index: u64,
        /// The leader's commit index.
        commit: u64,
        /// The last entry in the snapshot.
        snapshot: EntryId,
        to: u64,
        progress: ProgressView,
    },
    /// Replication is paused until the snapshot arrives.
    Paused { to: u64, progress: ProgressView },
    /// The application reported the result of sending a snapshot.
    SnapshotReported { succeeded: bool, to: u64, progress: ProgressView },
    /// The application reported that a message could not be sent.
    Unreachable { to: u64, progress: ProgressView },
}

impl Replication {
    pub(super) const fn level(&self) -> Level {
        Level::Debug
    }

    pub(super) fn write(&self, node: u64, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoProgress { from } => {
                write!(f, "{node:x} no progress available for {from:x}")
            }
            Self::AppendRefused { hint, from, index } => write!(
                f,
                "{node:x} received MsgAppResp(rejected, hint: (index {}, term {})) from {from:x} \
                 for index {index}",
                hint.index, hint.term
            ),
            Self::Decreased { of, progress } => {
                write!(f, "{node:x} decreased progress of {of:x} to [{progress}]")
            }
            Self::Recovered { to, progress } => write!(
                f,
                "{node:x} recovered from needing snapshot, resumed sending replication messages \
                 to {to:x} [{progress}]"
            ),
            Self::InactiveForSnapshot { to } => {
                write!(f, "ignore sending snapshot to {to:x} since it is not recently active")
            }
            Self::SnapshotUnavailable { to } => write!(
                f,
                "{node:x} failed to send snapshot to {to:x} because snapshot is temporarily \
                 unavailable"
            ),
            Self::SentSnapshot {
                first_index,
                commit,
                snapshot: EntryId { term, index },
                to,
                progress,
            } => write!(
                f,
                "{node:x} [firstindex: {first_index}, commit: {commit}] sent \
                 snapshot[index: {index}, term: {term}] to {to:x} [{progress}]"
            ),
            Self::Paused { to, progress } => {
                write!(f, "{node:x} paused sending replication messages to {to:x} [{progress}]")
            }
            Self::SnapshotReported { succeeded, to, progress } => {
                let outcome = if *succeeded { "succeeded" } else { "failed" };
                write!(
                    f,
                    "{node:x} snapshot {outcome}, resumed sending replication messages to {to:x} \
                     [{progress}]"
                )
            }
            Self::Unreachable { to, progress } => write!(
                f,
                "{node:x} failed to send message to {to:x} because it is unreachable [{progress}]"
            ),
        }
    }
}
