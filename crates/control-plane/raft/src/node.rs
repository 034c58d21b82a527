//! RawNode: the application's interface to a Raft node.
//!
//! Models etcd-io/raft `rawnode.go` RawNode and `bootstrap.go`. Invariant: a node is passive. It
//! changes only through these methods and returns all pending work in `Ready`.

use std::collections::vec_deque;
use std::sync::Arc;

use super::confchange::{
    ChangeError, ConfChange, ConfChangeSingle, ConfChangeType, ConfChangeV2, ConfState,
};
use super::config::{Config, ConfigError};
use super::entry::{Batch, Entries, Entry, EntryData, Payload};
use super::log::SnapshotSource;
use super::log_line::{Level, Line};
use super::machine::{Raft, Role, StepError};
use super::message::{Context, Message, MessageType, NONE, is_storage};
use super::ready::{Ready, SoftState};
use super::storage::{HardState, Snapshot, Storage};
use orrery_sim::Rng;

/// A cluster member, including its storage. A clone is cheap and behaves identically.
#[derive(Clone, Debug)]
pub struct RawNode<D: EntryData> {
    pub(super) raft: Raft<D>,
    /// The soft state as of the last `Ready`.
    soft_state: SoftState,
    hard_state: HardState,
    /// Messages to step when the application calls [`RawNode::advance`].
    steps_on_advance: Vec<Message<D>>,
    /// The entries that count as applied after those messages.
    applied_on_advance: Option<Batch>,
}

impl<D: EntryData> RawNode<D> {
    /// Starts or restarts a node from `storage`.
    pub fn new(config: Config, storage: Storage<D>, rng: Rng) -> Result<Self, ConfigError> {
        let raft = Raft::new(config, storage, rng)?;
        Ok(Self {
            soft_state: raft.soft_state(),
            hard_state: raft.hard_state(),
            steps_on_advance: Vec::new(),
            applied_on_advance: None,
            raft,
        })
    }

    /// Bootstraps a new cluster. Every initial member starts with the same log, which adds each of
    /// `peers` in turn with its application context. Panics unless storage is empty.
    pub fn bootstrap(&mut self, peers: Vec<(u64, Option<D>)>) -> Result<(), ChangeError> {
        let raft = &mut self.raft;
        assert_eq!(raft.log.last_index(), 0, "can't bootstrap a nonempty Storage");
        self.hard_state = HardState::default();
        raft.become_follower(1, NONE);
        let count = peers.len() as u64;
        let entries: Entries<D> = (1..)
            .zip(peers)
            .map(|(index, (node_id, context))| {
                let kind = ConfChangeType::AddNode;
                let change =
                    ConfChange { change: ConfChangeSingle { kind, node_id }, context, id: 0 };
                Entry { term: 1, index, payload: Payload::ConfChange(Arc::new(change)) }
            })
            .collect();
        raft.log.append(&entries, &mut raft.logger);
        raft.log.committed = count;
        // The changes take effect immediately, so the node can campaign before the application
        // applies them. Applying them again is a no-op.
        for change in entries.iter().filter_map(|entry| entry.payload.conf_change()) {
            self.apply_conf_change(&change)?;
        }
        Ok(())
    }

    /// Advances the logical clock by one tick.
    pub fn tick(&mut self) {
        if self.raft.halted.is_some() {
            return;
        }
        match self.raft.role {
            Role::Leader => self.raft.tick_heartbeat(),
            _ => self.raft.tick_election(),
        }
    }

    /// Starts an election, as if the election timeout had expired.
    pub fn campaign(&mut self) -> Result<(), StepError> {
        self.raft.step(&Message::new(MessageType::MsgHup))
    }

    /// Proposes appending `data` to the log. A follower forwards the proposal to its leader.
    pub fn propose(&mut self, data: D) -> Result<(), StepError> {
        self.raft.step(&Message {
            from: self.raft.config.id,
            entries: Entry::proposed(Payload::Data(data)).into(),
            ..Message::new(MessageType::MsgProp)
        })
    }

    /// Proposes a single-member change in the V1 format.
    pub fn propose_conf_change(&mut self, change: ConfChange<D>) -> Result<(), StepError> {
        self.propose_payload(Payload::ConfChange(Arc::new(change)))
    }

    /// Proposes a change of any number of members.
    pub fn propose_conf_change_v2(&mut self, change: ConfChangeV2<D>) -> Result<(), StepError> {
        self.propose_payload(Payload::ConfChangeV2(Some(Arc::new(change))))
    }

    fn propose_payload(&mut self, payload: Payload<D>) -> Result<(), StepError> {
        self.raft.step(&Message {
            entries: Entry::proposed(payload).into(),
            ..Message::new(MessageType::MsgProp)
        })
    }

    /// Applies a configuration change and returns the resulting configuration. Call this for every
    /// applied configuration entry that the application does not reject. While a snapshot is
    /// pending, the change predates the snapshot's configuration and is ignored.
    pub fn apply_conf_change(
        &mut self,
        change: &ConfChangeV2<D>,
    ) -> Result<ConfState, ChangeError> {
        self.raft.apply_conf_change(change)
    }

    /// Handles a message from another node or from a local storage thread.
    pub fn step(&mut self, message: Message<D>) -> Result<(), StepError> {
        self.step_ref(&message)
    }

    /// Does what [`RawNode::step`] does, without moving the message.
    pub fn step_ref(&mut self, message: &Message<D>) -> Result<(), StepError> {
        if !is_storage(message.from) {
            if message.kind.is_local() {
                return Err(StepError::LocalMessage);
            }
            let is_member = || self.raft.tracker.progress.contains_key(&message.from);
            if message.kind.is_response() && !is_member() {
                return Err(StepError::PeerNotFound);
            }
        }
        self.raft.step(message)
    }

    /// Requests the commit index at which a read may be served. The response appears in
    /// [`Ready::read_states`] with the ID `request`. The request is dropped if there is no leader.
    pub fn read_index(&mut self, request: u64) {
        self.step_ignoring_error(&Message {
            context: Context::Read(request),
            ..Message::new(MessageType::MsgReadIndex)
        });
    }

    /// Requests a leadership transfer to `to`. A follower forwards the request to its leader.
    pub fn transfer_leader(&mut self, to: u64) {
        self.step_ignoring_error(&Message {
            from: to,
            ..Message::new(MessageType::MsgTransferLeader)
        });
    }

    /// Makes a follower forget its leader, so it can grant votes immediately. Use this when the
    /// leader is known to be gone before the election timeout.
    pub fn forget_leader(&mut self) {
        self.step_ignoring_error(&Message::new(MessageType::MsgForgetLeader));
    }

    /// Reports that the last message to `id` could not be sent.
    pub fn report_unreachable(&mut self, id: u64) {
        self.step_ignoring_error(&Message {
            from: id,
            ..Message::new(MessageType::MsgUnreachable)
        });
    }

    /// Reports whether the snapshot sent to `id` was delivered.
    pub fn report_snapshot(&mut self, id: u64, succeeded: bool) {
        self.step_ignoring_error(&Message {
            from: id,
            reject: !succeeded,
            ..Message::new(MessageType::MsgSnapStatus)
        });
    }

    /// Steps a message and discards the error. Only proposals are rejected, and [`RawNode::halted`]
    /// reports a halt.
    fn step_ignoring_error(&mut self, message: &Message<D>) {
        let _ = self.raft.step(message);
    }

    /// Returns whether [`RawNode::ready`] has any work to return.
    pub fn has_ready(&self) -> bool {
        self.raft.halted.is_none() && (!self.raft.msgs.is_empty() || self.has_more_than_messages())
    }

    /// Returns the pending messages if a `Ready` would hold nothing else, as after most heartbeats.
    /// They need no [`RawNode::advance`].
    ///
    /// # Panics
    ///
    /// Panics if the last `Ready` is unfinished, since its term may not be persisted yet.
    pub fn take_only_messages(&mut self) -> Option<Vec<Message<D>>> {
        self.assert_advanced();
        let raft = &self.raft;
        let is_settled = raft.halted.is_none() && raft.log.unstable.is_empty();
        let is_alone = !raft.msgs.is_empty() && is_settled && !self.has_more_than_messages();
        is_alone.then(|| std::mem::take(&mut self.raft.msgs))
    }

    fn assert_advanced(&self) {
        assert!(
            self.steps_on_advance.is_empty() && self.applied_on_advance.is_none(),
            "two accepted Ready structs without call to Advance"
        );
    }

    #[inline]
    fn has_more_than_messages(&self) -> bool {
        let raft = &self.raft;
        !raft.msgs_after_append.is_empty()
            || raft.log.unstable.has_next_entries()
            || raft.log.has_next_committed_entries(self.applies_unstable())
            || raft.hard_state() != self.hard_state
            || raft.soft_state() != self.soft_state
            || raft.log.unstable.next_snapshot().is_some()
            || !raft.read_states.is_empty()
    }

    /// Returns the pending work. The application must finish it and call [`RawNode::advance`]
    /// before calling this again. With async storage writes, storage responses replace `advance`.
    pub fn ready(&mut self) -> Ready<D> {
        self.assert_advanced();
        let allow_unstable = self.applies_unstable();
        let raft = &mut self.raft;
        let soft_state = raft.soft_state();
        let hard_state = raft.hard_state();
        let entries = raft.log.next_unstable_entries();
        let before = self.hard_state;
        let mut ready = Ready {
            soft_state: (soft_state != self.soft_state).then_some(soft_state),
            hard_state: (hard_state != before).then_some(hard_state),
            read_states: std::mem::take(&mut raft.read_states),
            snapshot: raft.log.unstable.next_snapshot().cloned(),
            committed_entries: raft.log.next_committed_entries(allow_unstable),
            messages: std::mem::take(&mut raft.msgs),
            must_sync: !entries.is_empty()
                || hard_state.vote != before.vote
                || hard_state.term != before.term,
            entries,
        };
        (self.soft_state, self.hard_state) = (soft_state, hard_state);
        let committed = Batch::of(&ready.committed_entries);
        if raft.config.async_storage_writes {
            self.add_storage_messages(&mut ready);
        } else {
            self.applied_on_advance = committed;
            self.prepare_advance(&mut ready);
        }
        let raft = &mut self.raft;
        raft.log.unstable.accept_in_progress();
        if let Some(batch) = committed {
            raft.log.accept_applying(batch.last, batch.size, allow_unstable);
        }
        ready
    }

    /// Adds the append and apply requests for the storage threads to `ready.messages`.
    fn add_storage_messages(&mut self, ready: &mut Ready<D>) {
        if self.raft.needs_storage_append(ready) {
            let append = self.raft.storage_append(ready);
            ready.messages.push(append);
        }
        if !ready.committed_entries.is_empty() {
            let apply = self.raft.storage_apply(&ready.committed_entries);
            ready.messages.push(apply);
        }
    }

    /// Adds the messages that wait for persistence to `ready.messages`, and queues the
    /// self-addressed ones for [`RawNode::advance`].
    fn prepare_advance(&mut self, ready: &mut Ready<D>) {
        let raft = &mut self.raft;
        let self_id = raft.config.id;
        match &raft.msgs_after_append[..] {
            [] => {}
            // A follower's acknowledgment is usually alone, and so needs no moving.
            [only] if only.to != self_id && ready.messages.is_empty() => {
                std::mem::swap(&mut raft.msgs_after_append, &mut ready.messages);
            }
            _ => {
                for message in raft.msgs_after_append.drain(..) {
                    let is_own = message.to == self_id;
                    if is_own { &mut self.steps_on_advance } else { &mut ready.messages }
                        .push(message);
                }
            }
        }
        if raft.needs_storage_append_response(ready) {
            self.steps_on_advance.push(raft.storage_append_response(ready));
        }
    }

    /// Returns whether committed entries may be returned before they are persisted locally. This is
    /// safe with synchronous writes, where persisting precedes applying.
    const fn applies_unstable(&self) -> bool {
        !self.raft.config.async_storage_writes
    }

    /// Notifies the node that the last [`Ready`] has been fully processed.
    pub fn advance(&mut self) {
        assert!(
            !self.raft.config.async_storage_writes,
            "Advance must not be called when using AsyncStorageWrites"
        );
        for message in &self.steps_on_advance {
            // Only proposals are rejected, and none is among these.
            let _ = self.raft.step(message);
        }
        self.steps_on_advance.clear();
        if let Some(batch) = self.applied_on_advance.take().filter(|_| self.raft.halted.is_none()) {
            self.raft.on_applied(batch);
        }
    }

    /// Returns the persisted state, which is all that survives a restart.
    pub const fn storage(&self) -> &Storage<D> {
        &self.raft.log.storage
    }

    /// Returns the storage, for the application to persist a [`Ready`].
    pub const fn storage_mut(&mut self) -> &mut Storage<D> {
        &mut self.raft.log.storage
    }

    /// Takes back the emptied `messages` of a `Ready`, so that the next one allocates nothing.
    pub fn reuse(&mut self, messages: &mut Vec<Message<D>>) {
        if messages.is_empty() && self.raft.msgs.capacity() == 0 {
            std::mem::swap(&mut self.raft.msgs, messages);
        }
    }

    /// Stops the node and returns its persisted state.
    pub fn into_storage(self) -> Storage<D> {
        self.raft.log.storage
    }

    /// Sets the snapshot sent to followers that need compacted entries. The default is the stored
    /// snapshot; the application may offer a newer one, or none while it is creating one.
    pub fn set_snapshot_source(&mut self, source: SnapshotSource<D>) {
        self.raft.log.snapshot_source = source;
    }

    /// Returns the snapshot that would be sent now.
    pub fn snapshot(&self) -> Option<Arc<Snapshot<D>>> {
        self.raft.log.snapshot().ok()
    }

    /// Overrides the election timeout, in ticks, until the role or term changes.
    pub fn set_randomized_election_timeout(&mut self, ticks: u64) {
        self.raft.randomized_election_timeout = ticks.max(1);
    }

    /// Restarts a non-leader's election timer with a timeout of `ticks`.
    pub fn restart_election_timer(&mut self, ticks: u64) {
        self.raft.election_elapsed = 0;
        self.set_randomized_election_timeout(ticks);
    }

    /// Adopts the election timeout, CheckQuorum, PreVote and message size settings of `config`.
    /// Elapsed ticks are preserved.
    pub fn tune(&mut self, config: &Config) {
        let raft = &mut self.raft;
        raft.config.election_tick = config.election_tick;
        raft.config.election_spread = config.election_spread;
        raft.config.check_quorum = config.check_quorum;
        raft.config.pre_vote = config.pre_vote;
        raft.config.size_per_msg_max = config.size_per_msg_max;
        raft.reset_randomized_election_timeout();
    }

    pub fn set_log_level(&mut self, level: Level) {
        self.raft.logger.set_level(level);
    }

    /// Drains the node's buffered log lines.
    pub fn drain_lines(&mut self) -> vec_deque::Drain<'_, Line> {
        self.raft.logger.drain()
    }
}
