//! Log messages about a node's log, snapshots and configuration.
//!
//! Models the log calls of etcd-io/raft `log.go`, `log_unstable.go` and of `raft.go` newRaft,
//! handleAppendEntries, handleSnapshot, restore and switchToConfig.

use std::fmt;
use std::sync::Arc;

use super::Level;
use crate::confchange::ConfState;
use crate::entry::EntryId;
use crate::message::MessageType;
use crate::tracker::Config;

/// A log message about the Raft log, snapshots or configuration. `commit` is a commit index, `last`
/// the last log entry, and `snapshot` the last entry in the snapshot.
#[derive(Clone, Debug)]
pub enum Store {
    /// The node started.
    NewRaft {
        /// The voters.
        peers: Box<[u64]>,
        term: u64,
        commit: u64,
        applied: u64,
        last: EntryId,
    },
    /// The node switched to a new configuration.
    SwitchedConfig { config: Arc<Config> },
    /// A `MsgApp` was rejected because its preceding entry does not match the log.
    RejectedAppend {
        /// The local term at `previous.index`, or 0 if it is unknown.
        term: u64,
        /// The entry preceding the rejected entries.
        previous: EntryId,
        from: u64,
    },
    /// Incoming entries conflict with the log.
    FoundConflict {
        /// The first conflicting index.
        index: u64,
        /// The term of the local entry.
        existing: u64,
        /// The term of the incoming entry.
        conflicting: u64,
    },
    /// All unstable entries were replaced.
    ReplacedUnstable {
        /// The first replaced index.
        index: u64,
    },
    /// A suffix of the unstable entries was replaced.
    TruncatedUnstable {
        /// The first replaced index.
        index: u64,
    },
    /// Storage confirmed entries that are missing from the unstable log.
    StoredUnknown {
        /// The last confirmed index.
        index: u64,
    },
    /// Storage confirmed entries that the unstable snapshot has replaced.
    StoredUnderSnapshot {
        /// The last confirmed index.
        index: u64,
    },
    /// Storage confirmed entries that have since been overwritten.
    StoredReplaced {
        /// The last confirmed entry.
        stored: EntryId,
        /// The term of the entry now at that index.
        term: u64,
    },
    /// Storage confirmed entries from an earlier term, which may have been overwritten since.
    StoredInLowerTerm {
        /// The node's current term.
        term: u64,
        kind: MessageType,
        /// The term of the storage response.
        theirs: u64,
    },
    /// The log is about to be replaced with a snapshot.
    Restoring {
        /// The log before the restore.
        log: Box<LogView>,
        snapshot: EntryId,
    },
    /// The log was replaced with a snapshot.
    Restored { commit: u64, last: EntryId, snapshot: EntryId },
    /// The log already contains the snapshot's last entry, so only the commit index advanced.
    FastForwarded {
        /// The previous commit index.
        commit: u64,
        last: EntryId,
        snapshot: EntryId,
    },
    /// A snapshot was restored or ignored.
    Snapshot { restored: bool, commit: u64, snapshot: EntryId },
    /// A node that is not a follower received a snapshot.
    SnapshotAsLeader,
    /// The snapshot's configuration does not include this node.
    NotInConfState { conf_state: Box<ConfState> },
    /// The leader's commit index is beyond the log, so this node has lost entries that it
    /// acknowledged.
    CommitOutOfRange {
        /// The leader's commit index.
        commit: u64,
        last_index: u64,
    },
    /// A leader's entry conflicts with a committed entry.
    ConflictWithCommitted { index: u64, commit: u64 },
}

/// The indexes and offsets of a log.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct LogView {
    /// The commit index.
    pub committed: u64,
    /// The highest applied index.
    pub applied: u64,
    /// The highest index passed to the application for applying.
    pub applying: u64,
    /// The first index that is not yet persisted.
    pub unstable_offset: u64,
    /// The first index that is not yet being written to storage.
    pub unstable_in_progress: u64,
    /// The number of unstable entries.
    pub unstable_count: u64,
}

impl Store {
    pub(super) const fn level(&self) -> Level {
        match self {
            Self::RejectedAppend { .. } => Level::Debug,
            Self::SnapshotAsLeader | Self::NotInConfState { .. } => Level::Warn,
            Self::CommitOutOfRange { .. } | Self::ConflictWithCommitted { .. } => Level::Fatal,
            _ => Level::Info,
        }
    }

    pub(super) fn write(&self, node: u64, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NewRaft { peers, term, commit, applied, last } => {
                let peers: Vec<String> = peers.iter().map(|id| format!("{id:x}")).collect();
                write!(f, "newRaft {node:x} [peers: [{}], term: {term}, ", peers.join(","))?;
                write!(f, "commit: {commit}, applied: {applied}, ")?;
                write!(f, "lastindex: {}, lastterm: {}]", last.index, last.term)
            }
            Self::SwitchedConfig { config } => {
                write!(f, "{node:x} switched to configuration {config}")
            }
            Self::RejectedAppend { term, previous, from } => {
                let EntryId { term: message_term, index } = previous;
                write!(f, "{node:x} [logterm: {term}, index: {index}] rejected MsgApp ")?;
                write!(f, "[logterm: {message_term}, index: {index}] from {from:x}")
            }
            Self::FoundConflict { index, existing, conflicting } => {
                write!(f, "found conflict at index {index} [existing term: {existing}, ")?;
                write!(f, "conflicting term: {conflicting}]")
            }
            Self::CommitOutOfRange { commit, last_index } => write!(
                f,
                "tocommit({commit}) is out of range [lastIndex({last_index})]. Was the raft log \
                 corrupted, truncated, or lost?"
            ),
            Self::ConflictWithCommitted { index, commit } => {
                write!(f, "entry {index} conflict with committed entry [committed({commit})]")
            }
            Self::Restoring { .. }
            | Self::Restored { .. }
            | Self::FastForwarded { .. }
            | Self::Snapshot { .. }
            | Self::SnapshotAsLeader
            | Self::NotInConfState { .. } => self.write_snapshot(node, f),
            _ => self.write_unstable(node, f),
        }
    }

    fn write_snapshot(&self, node: u64, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Restoring { log, snapshot: EntryId { term, index } } => {
                write!(f, "log [{log}] starts to restore snapshot [index: {index}, term: {term}]")
            }
            Self::Restored { commit, last, snapshot }
            | Self::FastForwarded { commit, last, snapshot } => {
                let verb = match self {
                    Self::Restored { .. } => "restored snapshot",
                    _ => "fast-forwarded commit to snapshot",
                };
                write!(f, "{node:x} [commit: {commit}, lastindex: {}, ", last.index)?;
                write!(f, "lastterm: {}] {verb} ", last.term)?;
                write!(f, "[index: {}, term: {}]", snapshot.index, snapshot.term)
            }
            Self::Snapshot { restored, commit, snapshot: EntryId { term, index } } => {
                let verb = if *restored { "restored" } else { "ignored" };
                write!(f, "{node:x} [commit: {commit}] {verb} snapshot ")?;
                write!(f, "[index: {index}, term: {term}]")
            }
            Self::SnapshotAsLeader => {
                write!(f, "{node:x} attempted to restore snapshot as leader; should never happen")
            }
            Self::NotInConfState { conf_state } => {
                write!(
                    f,
                    "{node:x} attempted to restore snapshot but it is not in the ConfState "
                )?;
                write_conf_state(conf_state, f)?;
                f.write_str("; should never happen")
            }
            _ => unreachable!("other variants are formatted by the caller"),
        }
    }

    fn write_unstable(&self, node: u64, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::ReplacedUnstable { index } => {
                write!(f, "replace the unstable entries from index {index}")
            }
            Self::TruncatedUnstable { index } => {
                write!(f, "truncate the unstable entries before index {index}")
            }
            Self::StoredUnknown { index } => {
                write!(f, "entry at index {index} missing from unstable log; ignoring")
            }
            Self::StoredUnderSnapshot { index } => {
                write!(f, "entry at index {index} matched unstable snapshot; ignoring")
            }
            Self::StoredReplaced { stored: EntryId { term: message_term, index }, term } => write!(
                f,
                "entry at (index,term)=({index},{message_term}) mismatched with entry at \
                 ({index},{term}) in unstable log; ignoring"
            ),
            Self::StoredInLowerTerm { term, kind, theirs: message_term } => write!(
                f,
                "{node:x} [term: {term}] ignored entry appends from a {kind} message with lower \
                 term [term: {message_term}]"
            ),
            _ => unreachable!("other variants are formatted by the caller"),
        }
    }
}

/// Writes `state` as Go prints the protobuf message.
fn write_conf_state(state: &ConfState, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    let lists = [
        ("voters", &state.voters),
        ("learners", &state.learners),
        ("voters_outgoing", &state.voters_outgoing),
        ("learners_next", &state.learners_next),
    ];
    for (name, ids) in lists {
        for id in ids {
            write!(f, "{name}:{id} ")?;
        }
    }
    write!(f, "auto_leave:{}", state.auto_leave)
}

impl fmt::Display for LogView {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            committed,
            applied,
            applying,
            unstable_offset,
            unstable_in_progress,
            unstable_count,
        } = self;
        write!(f, "committed={committed}, applied={applied}, applying={applying}, ")?;
        write!(f, "unstable.offset={unstable_offset}, ")?;
        write!(f, "unstable.offsetInProgress={unstable_in_progress}, ")?;
        write!(f, "len(unstable.Entries)={unstable_count}")
    }
}
