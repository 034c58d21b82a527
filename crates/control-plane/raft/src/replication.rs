//! Log replication from the leader to its followers.
//!
//! Models etcd-io/raft `raft.go` maybeSendAppend, maybeSendSnapshot, bcastAppend, bcastHeartbeat,
//! maybeCommit and the response handling in stepLeader. Invariant: messages to a follower stay
//! within its in-flight window, and a follower always eventually gets a message that prompts a
//! response.

use std::sync::Arc;

use super::entry::{Entries, EntryData, EntryId, payload_len};
use super::log_line::Replication;
use super::machine::Raft;
use super::message::{Message, MessageType};
use super::progress::{Progress, ProgressState};
use super::storage::StorageError;

impl<D: EntryData> Raft<D> {
    /// Returns the progress of member `id`. Panics if it is not a member.
    pub(crate) fn progress_mut(&mut self, id: u64) -> &mut Progress {
        let progress = self.tracker.progress.get_mut(&id);
        progress.expect("every member's progress is tracked")
    }

    /// Sends each peer its missing entries, or at least the commit index.
    pub(crate) fn broadcast_append(&mut self) {
        let peers = Arc::clone(&self.tracker.peers);
        for &to in peers.iter() {
            self.send_append(to);
        }
    }

    /// Sends each peer its missing entries, skipping peers that are up to date.
    pub(crate) fn broadcast_missing(&mut self) {
        let peers = Arc::clone(&self.tracker.peers);
        for &to in peers.iter() {
            self.maybe_send_append(to, false);
        }
    }

    /// Sends a heartbeat to each peer.
    pub(crate) fn broadcast_heartbeat(&mut self) {
        let context = self.read_only.heartbeat_context();
        let peers = Arc::clone(&self.tracker.peers);
        for &to in peers.iter() {
            // The commit index is capped at `matched`, because the follower's later entries may
            // differ from the leader's.
            let committed = self.log.committed;
            let progress = self.progress_mut(to);
            let commit = progress.matched.min(committed);
            progress.sent_commit = commit;
            self.send(Message { to, commit, context, ..Message::new(MessageType::MsgHeartbeat) });
        }
    }

    /// Sends `to` its missing entries, or at least the commit index.
    pub(crate) fn send_append(&mut self, to: u64) {
        self.maybe_send_append(to, true);
    }

    /// Sends `to` its missing entries, subject to flow control, and returns whether a message was
    /// sent. An empty message, which only carries the commit index, is sent only if `send_if_empty`
    /// is set.
    fn maybe_send_append(&mut self, to: u64, send_if_empty: bool) -> bool {
        let progress = &self.tracker.progress[&to];
        if progress.is_paused() {
            return false;
        }
        let next = progress.next;
        if !send_if_empty && next == self.log.last_index() + 1 {
            return false;
        }
        let Ok(previous_term) = self.log.term(next - 1) else {
            return self.maybe_send_snapshot(to);
        };
        let has_capacity =
            progress.state != ProgressState::Replicate || !progress.inflights.is_full();
        let entries = if has_capacity {
            self.log.entries_from(next, self.config.size_per_msg_max)
        } else {
            // The response to an empty message reveals whether the earlier ones arrived.
            Ok(Entries::new())
        };
        if !send_if_empty && entries.as_ref().map_or(true, |entries| entries.is_empty()) {
            return false;
        }
        let Ok(entries) = entries else {
            return self.maybe_send_snapshot(to);
        };
        let commit = self.log.committed;
        let progress = self.progress_mut(to);
        progress.on_sent_entries(entries.len() as u64, payload_len(&entries));
        progress.sent_commit = commit;
        self.send(Message {
            to,
            index: next - 1,
            log_term: previous_term,
            entries,
            commit,
            ..Message::new(MessageType::MsgApp)
        });
        true
    }

    fn maybe_send_snapshot(&mut self, to: u64) -> bool {
        let progress = &self.tracker.progress[&to];
        if !progress.recent_active {
            self.logger.log(Replication::InactiveForSnapshot { to });
            return false;
        }
        let snapshot = match self.log.snapshot() {
            Ok(snapshot) => snapshot,
            Err(StorageError::SnapshotTemporarilyUnavailable) => {
                self.logger.log(Replication::SnapshotUnavailable { to });
                return false;
            }
            Err(error) => unreachable!("unexpected snapshot error: {error}"),
        };
        assert_ne!(snapshot.last.index, 0, "need non-empty snapshot");
        self.logger.log(Replication::SentSnapshot {
            first_index: self.log.first_index(),
            commit: self.log.committed,
            snapshot: snapshot.last,
            to,
            progress: progress.view(),
        });
        let progress = self.progress_mut(to);
        progress.become_snapshot(snapshot.last.index);
        let progress = progress.view();
        self.logger.log(Replication::Paused { to, progress });
        self.send(Message { to, snapshot: Some(snapshot), ..Message::new(MessageType::MsgSnap) });
        true
    }

    /// Advances the commit index to what a quorum has acknowledged. Returns whether it changed.
    pub(crate) fn maybe_commit(&mut self) -> bool {
        self.log.maybe_commit(EntryId { term: self.term, index: self.tracker.committed() })
    }

    /// Handles a `MsgAppResp` from a follower or from the leader itself.
    pub(crate) fn on_append_response(&mut self, message: &Message<D>) {
        self.progress_mut(message.from).recent_active = true;
        if message.reject {
            self.on_append_rejected(message);
        } else {
            self.on_append_acknowledged(message);
        }
    }

    /// Backs up to the last index at which the logs could match. The follower's hint names its last
    /// entry that could match. The leader also skips its own entries with a term above the hint's,
    /// since the follower's terms up to that index are no higher.
    fn on_append_rejected(&mut self, message: &Message<D>) {
        let from = message.from;
        let hint = EntryId { term: message.log_term, index: message.reject_hint };
        self.logger.log(Replication::AppendRefused { hint, from, index: message.index });
        let next = match hint.term {
            0 => hint.index,
            _ => self.log.find_conflict_by_term(hint).index,
        };
        let progress = self.progress_mut(from);
        if progress.maybe_decrease(message.index, next) {
            let view = progress.view();
            if progress.state == ProgressState::Replicate {
                progress.become_probe();
            }
            self.logger.log(Replication::Decreased { of: from, progress: view });
            self.send_append(from);
        }
    }

    fn on_append_acknowledged(&mut self, message: &Message<D>) {
        let from = message.from;
        let first_index = self.log.first_index();
        let progress = self.progress_mut(from);
        let updated = progress.maybe_update(message.index);
        // Even a stale acknowledgment ends probing if it equals the matched index.
        let ends_probe =
            progress.matched == message.index && progress.state == ProgressState::Probe;
        if !updated && !ends_probe {
            return;
        }
        match progress.state {
            ProgressState::Probe => progress.become_replicate(),
            // Replication can resume from the log, whichever snapshot the follower applied.
            ProgressState::Snapshot if progress.matched + 1 >= first_index => {
                let view = progress.view();
                progress.become_probe();
                progress.become_replicate();
                self.logger.log(Replication::Recovered { to: from, progress: view });
            }
            ProgressState::Snapshot => {}
            ProgressState::Replicate => progress.inflights.free_to(message.index),
        }
        let is_peer = from != self.config.id;
        // An acknowledgment of committed entries cannot complete a quorum for later ones.
        if message.index > self.log.committed && self.maybe_commit() {
            self.release_pending_reads();
            self.broadcast_append();
        } else if is_peer && self.tracker.progress[&from].can_bump_commit(self.log.committed) {
            // This delivers the commit index sooner than the next heartbeat would.
            self.send_append(from);
        }
        // The window may now have capacity for several messages.
        while is_peer && self.maybe_send_append(from, false) {}
        self.maybe_finish_transfer(from);
    }

    /// Handles the application's report of whether a snapshot was delivered.
    pub(crate) fn on_snapshot_status(&mut self, message: &Message<D>) {
        let to = message.from;
        let progress = self.progress_mut(to);
        if progress.state != ProgressState::Snapshot {
            return;
        }
        if message.reject {
            // The snapshot never arrived, so probing must not start after it.
            progress.pending_snapshot = 0;
        }
        progress.become_probe();
        let view = progress.view();
        // Replication resumes on the follower's `MsgAppResp` after a success, or on a heartbeat
        // response after a failure.
        progress.flow_paused = true;
        self.logger.log(Replication::SnapshotReported {
            succeeded: !message.reject,
            to,
            progress: view,
        });
    }

    /// Handles a report that `to` is unreachable. In-flight messages are probably lost, so the
    /// leader falls back to probing.
    pub(crate) fn on_unreachable(&mut self, to: u64) {
        let progress = self.progress_mut(to);
        if progress.state == ProgressState::Replicate {
            progress.become_probe();
        }
        let progress = progress.view();
        self.logger.log(Replication::Unreachable { to, progress });
    }
}
