//! Trace records emitted by etcd members.

use std::fmt;
use std::sync::Arc;

use super::member::Exit;
use super::mvcc::Key;
use super::rpc::Text;
use orrery_raft::{Line, Role};
use orrery_sim::Fingerprint;

/// A trace record from one member.
#[derive(Clone, Debug)]
pub enum Record {
    /// The member's role or term changed.
    Role {
        member: u64,
        /// The new role.
        role: Role,
        term: u64,
        /// The leader ID; 0 if unknown.
        leader: u64,
        /// The leader's name; empty if unknown.
        leader_name: Text,
    },
    /// A key was written. Emitted only by the first member to apply the write.
    Written { revision: u64, key: Key, change: KeyChange },
    /// An entry that wrote no key was applied, such as a leader's empty entry, a conf change or a
    /// lease grant. Emitted only by the first member to apply it.
    Committed { term: u64, index: u64 },
    /// A log line from the Raft core.
    Said(Arc<Line>),
    /// The process exited on its own.
    Exited {
        member: u64,
        /// The exit reason.
        why: Exit,
    },
    /// The member refused a message from another cluster. It reports each sender once in a while.
    ClusterMismatch {
        /// The sender's member ID.
        from: u64,
        /// The sender's cluster ID.
        cluster: u64,
    },
}

/// The highest revision and index recorded so far. Shared by all members, so that only the first to
/// apply an entry records it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RecordWatermark {
    /// The last recorded store revision.
    pub revision: u64,
    /// The last recorded log index.
    pub index: u64,
}

impl Default for RecordWatermark {
    /// Starts at revision 1, like an empty store.
    fn default() -> Self {
        Self { revision: 1, index: 0 }
    }
}

/// The effect of a write on a key.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum KeyChange {
    Created,
    Updated,
    Deleted,
}

impl Record {
    /// Returns the store key that the record refers to, if any.
    pub fn key(&self) -> Option<&Key> {
        if let Self::Written { key, .. } = self { Some(key) } else { None }
    }

    /// Adds the record to a hash.
    pub fn hash_into(&self, hash: &mut Fingerprint) {
        match self {
            Self::Role { member, role, term, leader, .. } => {
                hash.u64(*member << 8 | *role as u64);
                hash.u64(*term);
                hash.u64(*leader);
            }
            Self::Written { revision, key, change } => {
                hash.u64(*revision << 2 | *change as u64);
                hash.str(key);
            }
            Self::Committed { term, index } => {
                hash.u64(*term);
                hash.u64(*index);
            }
            Self::Said(line) => hash.str(&line.to_string()),
            Self::Exited { member, why: reason } => hash.u64(*member << 8 | *reason as u64),
            Self::ClusterMismatch { from, cluster } => hash.u64(from ^ cluster),
        }
    }
}

/// Formats the record, using etcd's log messages where they exist.
impl fmt::Display for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Role { member, role, term, .. } => {
                write!(f, "member {member} is {role} at term {term}")
            }
            Self::Written { revision, key, change: KeyChange::Deleted } => {
                write!(f, "delete {key} rev {revision}")
            }
            Self::Written { revision, key, .. } => write!(f, "put {key} rev {revision}"),
            Self::Committed { term, index } => write!(f, "committed entry {index} of term {term}"),
            Self::Said(line) => line.fmt(f),
            Self::ClusterMismatch { from, .. } => {
                write!(f, "request cluster ID mismatch from member {from:x}")
            }
            Self::Exited { why: Exit::Terminated, .. } => f.write_str("closed etcd server"),
            Self::Exited { why: Exit::Removed, .. } => {
                f.write_str("the member has been permanently removed from the cluster")
            }
            Self::Exited { why: Exit::Halted, .. } => f.write_str("the member cannot go on"),
            Self::Exited { why: Exit::Inconsistent, .. } => {
                f.write_str("found data inconsistency with peers")
            }
            Self::Exited { why: Exit::Unreadable, .. } => {
                f.write_str("failed to recover v3 backend from snapshot: crc mismatch")
            }
        }
    }
}
