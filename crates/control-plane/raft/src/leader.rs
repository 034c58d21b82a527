//! stepLeader: message handling for leaders.
//!
//! Models etcd-io/raft `raft.go` stepLeader and tickHeartbeat. Invariant: a leader never overwrites
//! or removes entries in its log, and directly commits only entries of its own term.

use super::confchange::ConfChangeV2;
use super::entry::{Entry, EntryData, Payload};
use super::log_line::{
    ChangeRefusal, ChangeRefusalReason, ChangeText, Election, Replication, Request,
};
use super::machine::{Raft, Role, StepError};
use super::message::{Context, Message, MessageType, NONE};
use super::progress::ProgressState;
use super::read_only::{PendingRead, ReadOnlyOption, ReadState};

impl<D: EntryData> Raft<D> {
    /// Advances a leader's heartbeat and election timers by one tick.
    pub(crate) fn tick_heartbeat(&mut self) {
        self.heartbeat_elapsed += 1;
        self.election_elapsed += 1;
        if self.election_elapsed >= self.config.election_tick {
            self.election_elapsed = 0;
            if self.config.check_quorum {
                self.on_check_quorum();
            }
            // A transfer is aborted after one election timeout, so proposals are accepted again.
            self.lead_transferee = NONE;
        }
        if self.role == Role::Leader && self.heartbeat_elapsed >= self.config.heartbeat_tick {
            self.heartbeat_elapsed = 0;
            self.broadcast_heartbeat();
        }
    }

    pub(crate) fn step_leader(&mut self, message: &Message<D>) -> Result<(), StepError> {
        use MessageType::*;
        match message.kind {
            MsgBeat => self.broadcast_heartbeat(),
            MsgCheckQuorum => self.on_check_quorum(),
            MsgProp => return self.on_proposal(message),
            MsgReadIndex => self.on_read_index(message),
            MsgForgetLeader => {}
            kind => {
                let from = message.from;
                if !self.tracker.progress.contains_key(&from) {
                    self.logger.log(Replication::NoProgress { from });
                    return Ok(());
                }
                match kind {
                    MsgAppResp => self.on_append_response(message),
                    MsgHeartbeatResp => self.on_heartbeat_response(message),
                    MsgSnapStatus => self.on_snapshot_status(message),
                    MsgUnreachable => self.on_unreachable(from),
                    MsgTransferLeader => self.on_transfer(from),
                    _ => {}
                }
            }
        }
        Ok(())
    }

    /// Steps down unless a quorum was recently active, then marks all peers inactive.
    fn on_check_quorum(&mut self) {
        if !self.tracker.is_quorum_active() {
            self.logger.log(Election::QuorumInactive);
            self.become_follower(self.term, NONE);
        }
        for (&id, progress) in &mut self.tracker.progress {
            progress.recent_active &= id == self.config.id;
        }
    }

    fn on_proposal(&mut self, message: &Message<D>) -> Result<(), StepError> {
        // A removed leader stays leader until another is elected, but drops proposals.
        let is_member = self.tracker.progress.contains_key(&self.config.id);
        if !is_member || message.entries.is_empty() {
            return Err(StepError::ProposalDropped);
        }
        if self.lead_transferee != NONE {
            self.logger
                .log(Request::TransferInProgress { term: self.term, to: self.lead_transferee });
            return Err(StepError::ProposalDropped);
        }
        let next = self.log.last_index() + 1;
        let entries = message.entries.clone().map(|i, entry| Entry {
            payload: self.check_conf_change(entry.payload, next + i as u64),
            ..entry
        });
        if !self.append_entries(entries) {
            return Err(StepError::ProposalDropped);
        }
        self.broadcast_append();
        Ok(())
    }

    /// Replaces an invalid configuration change with an empty payload. `index` is the entry's
    /// future log index.
    fn check_conf_change(&mut self, payload: Payload<D>, index: u64) -> Payload<D> {
        let Some(change) = payload.conf_change() else {
            return payload;
        };
        match self.conf_change_refusal(&change) {
            Some(reason) if !self.config.disable_conf_change_validation => {
                let refusal = ChangeRefusal {
                    change: ChangeText::of(&payload),
                    config: self.tracker.config.clone(),
                    reason,
                };
                let refusal = Box::new(refusal);
                self.logger.log(Request::ConfChangeIgnored(refusal));
                Payload::Empty
            }
            _ => {
                self.pending_conf_index = index;
                payload
            }
        }
    }

    /// Returns why `change` is invalid for the current configuration, if it is. The configuration
    /// may differ by the time the change is applied, so this check can err either way; the one at
    /// apply time is authoritative.
    fn conf_change_refusal(&self, change: &ConfChangeV2<D>) -> Option<ChangeRefusalReason> {
        let is_joint = self.tracker.config.voters.is_joint();
        let leaves_joint = change.changes.is_empty();
        let index = self.pending_conf_index;
        let applied = self.log.applied();
        if index > applied {
            Some(ChangeRefusalReason::Pending { index, applied })
        } else if is_joint && !leaves_joint {
            Some(ChangeRefusalReason::IsJoint)
        } else if !is_joint && leaves_joint {
            Some(ChangeRefusalReason::NotJoint)
        } else {
            None
        }
    }

    /// Proposes the empty change that leaves a joint configuration.
    pub(crate) fn propose_leave_joint(&mut self) -> Result<(), StepError> {
        self.step(&Message {
            entries: Entry::proposed(Payload::ConfChangeV2(None)).into(),
            ..Message::new(MessageType::MsgProp)
        })
    }

    fn on_heartbeat_response(&mut self, message: &Message<D>) {
        let from = message.from;
        let last_index = self.log.last_index();
        let progress = self.progress_mut(from);
        progress.recent_active = true;
        progress.flow_paused = false;
        // An empty `MsgApp` detects that a full window of messages was lost. It also moves a
        // caught-up follower out of the probe state.
        if progress.matched < last_index || progress.state == ProgressState::Probe {
            self.send_append(from);
        }
        if self.read_only.option != ReadOnlyOption::Safe || message.context == Context::None {
            return;
        }
        self.read_only.receive_ack(from, message.context);
        let voters = &self.tracker.config.voters;
        for read in self.read_only.advance(voters) {
            self.respond_to_read(read);
        }
    }

    fn on_read_index(&mut self, message: &Message<D>) {
        let Context::Read(request) = message.context else {
            return;
        };
        let read = PendingRead { from: message.from, request, index: self.log.committed };
        if self.has_committed_in_term() {
            self.start_read(read);
        } else {
            // The leader's commit index may be stale until it commits an entry in its term. etcd
            // skips this wait for a single voter, but that voter may have succeeded another leader,
            // or lost its own commit index in a restart.
            self.pending_reads.push(read);
        }
    }

    /// Starts the reads that were waiting for this leader's first commit.
    pub(crate) fn release_pending_reads(&mut self) {
        for read in std::mem::take(&mut self.pending_reads) {
            self.start_read(PendingRead { index: self.log.committed, ..read });
        }
    }

    fn start_read(&mut self, read: PendingRead) {
        // etcd only checks that there is one voter. That voter must be this node, because a removed
        // leader may not have noticed its successor.
        let is_only_voter = self.tracker.config.is_singleton_of(self.config.id);
        match self.read_only.option {
            ReadOnlyOption::Safe if !is_only_voter => {
                self.read_only.add(read);
                let context = self.read_only.heartbeat_context();
                self.read_only.receive_ack(self.config.id, context);
                self.broadcast_heartbeat();
            }
            _ => self.respond_to_read(read),
        }
    }

    fn respond_to_read(&mut self, read: PendingRead) {
        let PendingRead { from, request, index } = read;
        if from == NONE || from == self.config.id {
            self.read_states.push(ReadState { index, request });
            return;
        }
        self.send(Message {
            to: from,
            index,
            context: Context::Read(request),
            ..Message::new(MessageType::MsgReadIndexResp)
        });
    }

    fn has_committed_in_term(&self) -> bool {
        self.log.term(self.log.committed) == Ok(self.term)
    }

    /// Transfers leadership to `to`, as soon as its log is up to date.
    fn on_transfer(&mut self, to: u64) {
        let term = self.term;
        let progress = &self.tracker.progress[&to];
        let is_learner = progress.is_learner;
        let matched = progress.matched;
        if is_learner {
            return self.logger.log(Request::TransferToLearner);
        }
        if self.lead_transferee == to {
            return self.logger.log(Request::TransferRepeated { term, to });
        }
        let previous = std::mem::replace(&mut self.lead_transferee, NONE);
        if previous != NONE {
            self.logger.log(Request::TransferAborted { term, to: previous });
        }
        if to == self.config.id {
            return self.logger.log(Request::TransferToSelf);
        }
        self.logger.log(Request::TransferStarted { term, to });
        // The transfer must finish within one election timeout.
        self.election_elapsed = 0;
        self.lead_transferee = to;
        if matched == self.log.last_index() {
            self.send_timeout_now(to);
            self.logger.log(Request::TimeoutNowAtOnce { to });
        } else {
            self.send_append(to);
        }
    }

    /// Sends `MsgTimeoutNow` to `to` if it is the transferee and has caught up.
    pub(crate) fn maybe_finish_transfer(&mut self, to: u64) {
        let matched = self.tracker.progress[&to].matched;
        if to == self.lead_transferee && matched == self.log.last_index() {
            self.logger.log(Request::TimeoutNowCaughtUp { to });
            self.send_timeout_now(to);
        }
    }

    fn send_timeout_now(&mut self, to: u64) {
        self.send(Message { to, ..Message::new(MessageType::MsgTimeoutNow) });
    }
}
