//! Ready: the state to persist, the entries to apply and the messages to send.
//!
//! Models etcd-io/raft `node.go` Ready and `rawnode.go` newStorageAppendMsg, newStorageApplyMsg.
//! Invariant: a vote or acknowledgment in a `Ready` covers only state that is persisted before it
//! is sent.

use std::sync::Arc;

use super::entry::{Entries, EntryData};
use super::machine::{Raft, Role};
use super::message::{APPEND_THREAD, APPLY_THREAD, Message, MessageType};
use super::read_only::ReadState;
use super::storage::{HardState, Snapshot};

/// Volatile state that need not be persisted.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SoftState {
    /// The leader's ID, or 0 if it is unknown.
    pub lead: u64,
    pub role: Role,
}

/// A batch of work for the application.
#[derive(Clone, Debug)]
pub struct Ready<D: EntryData> {
    /// The leader and role, if they changed.
    pub soft_state: Option<SoftState>,
    /// The term, vote and commit index to persist, if they changed.
    pub hard_state: Option<HardState>,
    /// Responses to read requests.
    pub read_states: Vec<ReadState>,
    /// Entries to persist.
    pub entries: Entries<D>,
    /// A snapshot to persist and restore the state machine from.
    pub snapshot: Option<Arc<Snapshot<D>>>,
    /// Entries to apply. Any that are not yet persisted are also in `entries`.
    pub committed_entries: Entries<D>,
    /// Messages to send after the hard state, entries and snapshot are persisted. With async
    /// storage writes, they include the storage messages and can be sent immediately.
    pub messages: Vec<Message<D>>,
    /// True if the write must be synced to disk. A commit index alone need not be, since it can be
    /// recovered.
    pub must_sync: bool,
}

impl<D: EntryData> Ready<D> {
    pub fn is_empty(&self) -> bool {
        self.soft_state.is_none()
            && self.hard_state.is_none()
            && self.read_states.is_empty()
            && self.entries.is_empty()
            && self.snapshot.is_none()
            && self.committed_entries.is_empty()
            && self.messages.is_empty()
    }
}

impl<D: EntryData> Raft<D> {
    /// Returns whether there is state to persist, or responses are waiting for earlier writes.
    pub(super) fn needs_storage_append(&self, ready: &Ready<D>) -> bool {
        !ready.entries.is_empty()
            || ready.hard_state.is_some()
            || ready.snapshot.is_some()
            || !self.msgs_after_append.is_empty()
    }

    /// Returns whether the node must be notified once its unstable entries and snapshot are
    /// persisted.
    pub(super) fn needs_storage_append_response(&self, ready: &Ready<D>) -> bool {
        !self.log.unstable.is_empty() || ready.snapshot.is_some()
    }

    /// Builds the `MsgStorageAppend` for `ready`. Self-acknowledgments precede the
    /// `MsgStorageAppendResp`, because they are handled faster while the entries are still in the
    /// unstable log.
    pub(super) fn storage_append(&mut self, ready: &Ready<D>) -> Message<D> {
        let mut responses = std::mem::take(&mut self.msgs_after_append);
        if self.needs_storage_append_response(ready) {
            responses.push(self.storage_append_response(ready));
        }
        let state = ready.hard_state.unwrap_or_default();
        Message {
            from: self.config.id,
            to: APPEND_THREAD,
            term: state.term,
            vote: state.vote,
            commit: state.commit,
            entries: ready.entries.clone(),
            snapshot: ready.snapshot.clone(),
            responses,
            ..Message::new(MessageType::MsgStorageAppend)
        }
    }

    /// Builds the `MsgStorageAppendResp` that confirms all writes requested so far.
    ///
    /// It carries the current term and the last log entry, even if `ready` has no new entries. If
    /// the term has changed by the time it arrives, it is ignored, because an in-progress write may
    /// overwrite those entries. A new term changes the hard state, so a response with the new term
    /// always follows.
    pub(super) fn storage_append_response(&self, ready: &Ready<D>) -> Message<D> {
        let mut message = Message {
            from: APPEND_THREAD,
            to: self.config.id,
            term: self.term,
            snapshot: ready.snapshot.clone(),
            ..Message::new(MessageType::MsgStorageAppendResp)
        };
        if !self.log.unstable.is_empty() {
            let last = self.log.last_id();
            message.index = last.index;
            message.log_term = last.term;
        }
        message
    }

    /// Builds the `MsgStorageApply` for `entries`.
    pub(super) fn storage_apply(&self, entries: &Entries<D>) -> Message<D> {
        Message {
            from: self.config.id,
            to: APPLY_THREAD,
            entries: entries.clone(),
            responses: vec![self.storage_apply_response(entries)],
            ..Message::new(MessageType::MsgStorageApply)
        }
    }

    /// Builds the `MsgStorageApplyResp` for `entries`. It has no term.
    fn storage_apply_response(&self, entries: &Entries<D>) -> Message<D> {
        Message {
            from: APPLY_THREAD,
            to: self.config.id,
            entries: entries.clone(),
            ..Message::new(MessageType::MsgStorageApplyResp)
        }
    }
}
