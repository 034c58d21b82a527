//! The Raft Ready loop: steps messages and ticks, then persists, sends and commits.
//!
//! Models etcd's server/etcdserver/raft.go start. Invariant: state is persisted before any message
//! that acknowledges it is sent.

use std::sync::Arc;

use super::{Member, Message, Out, Peer, Timer};
use crate::command::Proposal;
use crate::mvcc::StoredValue;
use crate::record::Record;
use orrery_raft::{Entry, EntryId, Message as RaftMessage, MessageType, Payload};
use orrery_raft::{Ready, Role, Snapshot};
use orrery_sim::{Duration, RecordId, Time};

/// The interval at which a member of another cluster is reported, however often it calls.
const MISMATCH_INTERVAL: Duration = Duration::from_secs(5);

impl<V: StoredValue> Member<V> {
    pub(super) fn on_peer(&mut self, peer: &Peer<V>, out: &mut Out<V>) {
        let from = peer.message.from;
        if peer.cluster != self.cluster {
            return self.report_mismatch(from, peer.cluster, out);
        }
        // A peer may still be addressing a member that used to run here. Models rafthttp's
        // X-Raft-To header.
        if peer.message.to != self.node.id() {
            return;
        }
        if self.state.membership.is_removed(from) {
            return self.notify_removed(from, out);
        }
        self.mark_peer_active(from, out.now());
        if let Some(sender) = peer.sender.filter(|_| self.address_of(from).is_none()) {
            self.remotes.insert(from, sender);
        }
        for (entry, cause) in peer.message.entries.iter().zip(&peer.causes) {
            self.remember_cause((entry.term, entry.index), *cause);
        }
        if self.holds_back(&peer.message) {
            return;
        }
        let before = self.node.last_index();
        // Only proposals can fail here, and those time out on the proposing member.
        let _ = self.node.step_ref(&peer.message);
        if peer.message.kind == MessageType::MsgProp {
            for (index, cause) in (before + 1..=self.node.last_index()).zip(&peer.causes) {
                self.remember_cause((self.node.term(), index), *cause);
            }
        }
    }

    #[cold]
    fn report_mismatch(&mut self, from: u64, cluster: u64, out: &mut Out<V>) {
        let now = out.now();
        self.strangers.retain(|_, reported| now.since(*reported) < MISMATCH_INTERVAL);
        if !self.strangers.contains_key(&from) {
            self.strangers.insert(from, now);
            out.record(Record::ClusterMismatch { from, cluster });
        }
    }

    /// Schedules the next tick for `at`.
    pub(super) fn tick_at(&mut self, at: Time, out: &mut Out<V>) {
        self.next_tick = at;
        out.timer_at(at, Timer::Tick);
    }

    pub(super) fn on_tick(&mut self, out: &mut Out<V>) {
        let now = out.now();
        if now < self.next_tick {
            // The ticker was reset after this timer was set.
            return;
        }
        if !self.must_not_tick() {
            self.node.tick();
        }
        self.tick_at(now + self.settings.heartbeat, out);
        self.time_out(out);
        self.finish_transfer(out);
        self.publish(out);
        let interval = self.settings.progress_interval;
        let revision = self.state.store.revision();
        let notifications = self.watches.progress(now, interval, revision);
        self.notify(notifications, out);
        self.cancel_leaderless_watches(out);
        if self.node.role() == Role::Leader {
            self.expire_leases(out);
            self.run_periodic_hash_check(out);
        }
        if self.stops_at.is_some() {
            self.continue_shutdown(out);
        }
    }

    /// Processes `Ready` batches until the disk is busy or none is left.
    pub(super) fn poll(&mut self, out: &mut Out<V>) {
        if !self.awaiting_leader.is_empty() {
            self.propose_queued();
        }
        if self.leader_state.has_forwarded() {
            self.forward_to_leader(out);
        }
        self.request_read_index(out.now());
        while self.persisting.is_none() && self.node.has_ready() {
            match &mut self.node.take_only_messages() {
                Some(messages) => {
                    self.observe_raft(out);
                    self.send(messages, out);
                }
                None => self.begin_ready(out),
            }
        }
        self.schedule_apply(out);
        self.serve_ready_reads(out);
    }

    /// Takes the next `Ready`, and starts to persist it. Most inputs cause none, and should not pay
    /// for this code.
    #[inline(never)]
    fn begin_ready(&mut self, out: &mut Out<V>) {
        let mut ready = self.node.ready();
        self.observe_raft(out);
        for read in &ready.read_states {
            self.on_read_index(read.request, read.index);
        }
        if self.node.role() == Role::Leader {
            // The leader writes to its disk in parallel with its followers.
            self.send(&mut ready.messages, out);
        }
        if ready.must_sync {
            let costs = &self.settings.costs;
            let fsync = costs.fsync
                + self.rng.nth("fsync", out.now().as_micros()).up_to(costs.fsync_jitter);
            out.timer(fsync + self.disk_faults.extra_fsync_latency, Timer::Persisted);
            self.persisting = Some(ready);
        } else {
            self.finish_ready(&mut ready, out);
        }
    }

    pub(super) fn on_persisted(&mut self, out: &mut Out<V>) {
        if let Some(ready) = &mut self.persisting.take() {
            self.finish_ready(ready, out);
        }
    }

    /// Completes a `Ready` once it is persisted: sends its messages and queues its committed
    /// entries.
    fn finish_ready(&mut self, ready: &mut Ready<Proposal<V>>, out: &mut Out<V>) {
        self.persist(ready);
        if let Some(snapshot) = &ready.snapshot {
            self.restore(snapshot, out);
        }
        self.send(&mut ready.messages, out);
        ready.committed_entries.iter().for_each(|entry| self.committed.push_back(entry.clone()));
        self.node.advance();
    }

    /// Writes a `Ready`'s snapshot, entries and hard state to storage.
    pub(super) fn persist(&mut self, ready: &Ready<Proposal<V>>) {
        let storage = self.node.storage_mut();
        if let Some(snapshot) = &ready.snapshot {
            // A snapshot older than the stored one is obsolete and can be ignored.
            let _ = storage.apply_snapshot(snapshot.clone());
        }
        storage.append(&ready.entries);
        if let Some(state) = ready.hard_state {
            storage.set_hard_state(state);
        }
    }

    /// Sends the messages of a `Ready`, and returns their vector to the node.
    #[inline]
    fn send(&mut self, messages: &mut Vec<RaftMessage<Proposal<V>>>, out: &mut Out<V>) {
        if !messages.is_empty() {
            self.send_each(messages, out);
        }
        self.node.reuse(messages);
    }

    fn send_each(&mut self, messages: &mut Vec<RaftMessage<Proposal<V>>>, out: &mut Out<V>) {
        let cluster = self.cluster;
        let sender = self.address_of(self.node.id());
        for message in messages.drain(..) {
            let mut peer = match self.spare_peers.pop() {
                Some(mut peer) => {
                    (peer.message, peer.cluster, peer.sender) = (message, cluster, sender);
                    peer.causes.clear();
                    peer
                }
                None => Box::new(Peer { message, causes: Vec::new(), cluster, sender }),
            };
            let message = &mut peer.message;
            let Some(to) = self.address_of(message.to) else {
                self.node.report_unreachable(message.to);
                continue;
            };
            if message.kind == MessageType::MsgSnap {
                // A snapshot shares its data, so sending is instant and reported as successful; a
                // follower that misses it is detected at the next probe.
                self.node.report_snapshot(message.to, true);
                self.refresh_snapshot(message);
            }
            if !message.entries.is_empty() {
                peer.causes.extend(message.entries.iter().map(|entry| self.cause_of(entry)));
            }
            out.send(to, Message::Peer(peer));
        }
    }

    /// Replaces the message's stored snapshot, which may predate the receiver's membership, with
    /// the current applied state. Models createMergedSnapshotMessage.
    fn refresh_snapshot(&self, message: &mut RaftMessage<Proposal<V>>) {
        let index = self.state.applied;
        let stored = message.snapshot.as_ref().map_or(0, |snapshot| snapshot.last.index);
        if let Some(term) = self.node.term_at(index).filter(|_| index > stored) {
            let last = EntryId { term, index };
            let conf_state = self.node.conf_state();
            let data = self.state.clone();
            message.snapshot = Some(Arc::new(Snapshot { last, conf_state, data }));
        }
    }

    fn cause_of(&self, entry: &Entry<Proposal<V>>) -> RecordId {
        if entry.index != 0 {
            return self.cause((entry.term, entry.index)).unwrap_or_default();
        }
        // A proposal being forwarded to the leader has no log index yet.
        let proposal = match &entry.payload {
            Payload::Data(proposal) => proposal,
            Payload::ConfChange(change) => match &change.context {
                Some(proposal) => proposal,
                None => return RecordId::NONE,
            },
            _ => return RecordId::NONE,
        };
        self.pending.get(&proposal.number()).map_or(RecordId::NONE, |waiting| waiting.cause)
    }

    pub(super) fn remember_cause(&mut self, id: (u64, u64), cause: RecordId) {
        if id.1 != 0 && cause != RecordId::NONE {
            self.causes.insert(id, cause);
        }
    }

    /// Records Raft's log lines, then records and handles any change of role, term or leader.
    fn observe_raft(&mut self, out: &mut Out<V>) {
        for line in self.node.drain_lines() {
            out.record(Record::Said(Arc::new(line)));
        }
        let role = (self.node.role(), self.node.term(), self.node.leader());
        if role != self.role {
            self.on_role_change(role, out);
        }
    }

    #[cold]
    fn on_role_change(&mut self, role: (Role, u64, u64), out: &mut Out<V>) {
        let current = role;
        let previous = std::mem::replace(&mut self.role, role);
        let (role, term, leader) = current;
        let leader_info = self.state.membership.get(leader);
        let leader_name = leader_info.map(|leader| leader.name.clone()).unwrap_or_default();
        out.record(Record::Role { member: self.node.id(), role, term, leader, leader_name });
        if current.2 != previous.2 && previous.2 != 0 {
            self.fail_reads(out);
        }
        if current.2 != previous.2 && current.2 != 0 {
            self.leader_state.elected = out.now();
            self.finish_transfer(out);
        }
        if role == Role::Leader && previous.0 != Role::Leader {
            self.on_become_leader(out.now());
        }
    }
}
