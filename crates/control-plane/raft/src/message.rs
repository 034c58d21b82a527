//! Raft messages, between nodes and between a node and its storage threads.
//!
//! Models raftpb `Message` and `MessageType`. Invariant: a message is a plain value whose entries
//! and snapshot are shared with the log they came from.

use std::fmt;
use std::sync::Arc;

use super::entry::{Entries, EntryData};
use super::storage::Snapshot;

/// The node ID that means "no node".
pub const NONE: u64 = 0;

/// The recipient of [`MessageType::MsgStorageAppend`]: the local thread that persists entries.
pub const APPEND_THREAD: u64 = u64::MAX;

/// The recipient of [`MessageType::MsgStorageApply`]: the local thread that applies entries.
pub const APPLY_THREAD: u64 = u64::MAX - 1;

/// The type of a message, named as in etcd.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum MessageType {
    /// Local: starts an election.
    MsgHup,
    /// Local: makes the leader send heartbeats.
    MsgBeat,
    /// A proposal to append entries. Followers forward it to the leader.
    MsgProp,
    /// The AppendEntries request. `index` and `log_term` identify the preceding entry.
    MsgApp,
    /// The response to `MsgApp`: the last persisted matching index, or a rejection.
    MsgAppResp,
    /// The RequestVote request.
    MsgVote,
    MsgVoteResp,
    /// A leader's snapshot, for a follower that needs compacted entries.
    MsgSnap,
    MsgHeartbeat,
    MsgHeartbeatResp,
    /// Local: reports that a message could not be sent.
    MsgUnreachable,
    /// Local: reports the result of sending a snapshot.
    MsgSnapStatus,
    /// Local: makes the leader check that a quorum is active.
    MsgCheckQuorum,
    /// A leadership transfer request. Followers forward it to the leader.
    MsgTransferLeader,
    /// A leader's instruction to the transferee to campaign immediately.
    MsgTimeoutNow,
    /// A request for the commit index at which a linearizable read may be served. Followers forward
    /// it to the leader.
    MsgReadIndex,
    MsgReadIndexResp,
    /// A pre-candidate's request to check whether it would get a vote.
    MsgPreVote,
    MsgPreVoteResp,
    /// A request to the append thread to persist the entries, snapshot and hard state (term, vote
    /// and commit, if the term is not 0), then deliver the responses.
    MsgStorageAppend,
    /// The append thread's confirmation that the entries and snapshot are persisted.
    MsgStorageAppendResp,
    /// A request to the apply thread to apply the entries, then deliver the responses.
    MsgStorageApply,
    /// The apply thread's confirmation that the entries are applied.
    MsgStorageApplyResp,
    /// A request to a follower to forget its current leader.
    MsgForgetLeader,
}

/// The typed equivalent of the `Context` bytes in an etcd message.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Context {
    #[default]
    None,
    /// In a vote request: a leadership transfer, which overrides the leader's lease.
    Transfer,
    /// In `MsgReadIndex` and its response: the application's request ID. In heartbeats and their
    /// responses: the total number of reads that this leader has queued for quorum confirmation.
    Read(u64),
}

/// A Raft message. Fields that its type does not use are 0 or empty.
#[derive(Clone, Debug)]
pub struct Message<D: EntryData> {
    pub kind: MessageType,
    pub from: u64,
    pub to: u64,
    /// The sender's term, or 0 in messages without a term.
    pub term: u64,
    /// The term of the entry at `index`.
    pub log_term: u64,
    /// A log index, whose meaning depends on the message type.
    pub index: u64,
    pub entries: Entries<D>,
    /// The sender's commit index.
    pub commit: u64,
    /// The vote to persist, in `MsgStorageAppend`.
    pub vote: u64,
    pub reject: bool,
    /// In a rejected `MsgAppResp`, the last index at which the logs could match.
    pub reject_hint: u64,
    pub context: Context,
    pub snapshot: Option<Arc<Snapshot<D>>>,
    /// In storage messages, the responses to deliver once the work is done.
    pub responses: Vec<Message<D>>,
}

impl MessageType {
    /// Returns whether only the node itself or its storage threads may send this type.
    pub const fn is_local(self) -> bool {
        use MessageType::*;
        matches!(
            self,
            MsgHup
                | MsgBeat
                | MsgUnreachable
                | MsgSnapStatus
                | MsgCheckQuorum
                | MsgStorageAppend
                | MsgStorageAppendResp
                | MsgStorageApply
                | MsgStorageApplyResp
        )
    }

    pub const fn is_response(self) -> bool {
        use MessageType::*;
        matches!(
            self,
            MsgAppResp
                | MsgVoteResp
                | MsgHeartbeatResp
                | MsgUnreachable
                | MsgReadIndexResp
                | MsgPreVoteResp
                | MsgStorageAppendResp
                | MsgStorageApplyResp
        )
    }

    /// Returns whether this type may be sent only after unstable state is persisted: vote responses
    /// and append responses.
    pub const fn promises(self) -> bool {
        use MessageType::*;
        matches!(self, MsgAppResp | MsgVoteResp | MsgPreVoteResp)
    }
}

impl<D: EntryData> Message<D> {
    /// Creates a message of type `kind` with all other fields empty.
    pub const fn new(kind: MessageType) -> Self {
        Self {
            kind,
            from: NONE,
            to: NONE,
            term: 0,
            log_term: 0,
            index: 0,
            entries: Entries::new(),
            commit: 0,
            vote: NONE,
            reject: false,
            reject_hint: 0,
            context: Context::None,
            snapshot: None,
            responses: Vec::new(),
        }
    }

    /// Returns whether the message never crosses the network, because it is self-addressed or is
    /// from or to a storage thread.
    pub const fn is_local(&self) -> bool {
        self.from == self.to || is_storage(self.from) || is_storage(self.to)
    }
}

/// Returns whether `id` identifies a local storage thread rather than a node.
pub const fn is_storage(id: u64) -> bool {
    id == APPEND_THREAD || id == APPLY_THREAD
}

impl fmt::Display for MessageType {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(self, f)
    }
}
