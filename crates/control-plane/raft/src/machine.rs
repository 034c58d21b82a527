//! The core Raft state machine and its entry point, `step`.
//!
//! Models etcd-io/raft `raft.go`: raft, newRaft, Step, send, reset. Each role's message handling
//! has its own file. Invariant: the term and commit index never decrease, and a vote is never
//! retracted.

use std::fmt;

use super::confchange::restore;
use super::config::{Config, ConfigError};
use super::entry::{Batch, Entries, EntryData, EntryId, payload_len};
use super::log::RaftLog;
use super::log_line::{Line, Logger, Request, Sentence, Store};
use super::message::{Message, MessageType, NONE};
use super::read_only::{PendingRead, ReadOnly, ReadState};
use super::ready::SoftState;
use super::storage::{HardState, Storage};
use super::tracker::Tracker;
use orrery_sim::Rng;

/// The role of a node in its current term (upstream's `StateType`).
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Role {
    #[default]
    Follower,
    Candidate,
    Leader,
    /// A node in the PreVote phase.
    PreCandidate,
}

/// The reason a node rejected a message or request.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum StepError {
    /// The proposal will not be appended.
    ProposalDropped,
    /// A local-only message came from another node.
    LocalMessage,
    /// A response came from a node that is not a member.
    PeerNotFound,
    /// The node has halted: see `RawNode::halted`.
    Halted,
}

/// The complete state of a node. A clone behaves identically to the original.
#[derive(Clone, Debug)]
pub(super) struct Raft<D: EntryData> {
    pub config: Config,
    pub term: u64,
    pub vote: u64,
    pub role: Role,
    pub lead: u64,
    pub log: RaftLog<D>,
    pub tracker: Tracker,
    pub read_only: ReadOnly,
    /// Reads waiting for this leader to commit an entry in its term.
    pub pending_reads: Vec<PendingRead>,
    pub read_states: Vec<ReadState>,
    /// Messages that can be sent immediately.
    pub msgs: Vec<Message<D>>,
    /// Messages to send once the currently unstable state is persisted.
    pub msgs_after_append: Vec<Message<D>>,
    /// The target of the current leadership transfer, or 0.
    pub lead_transferee: u64,
    /// The index that must be applied before another configuration change is accepted.
    pub pending_conf_index: u64,
    /// The payload size in bytes that this leader has appended but not yet applied.
    pub uncommitted_size: u64,
    pub election_elapsed: u64,
    pub heartbeat_elapsed: u64,
    pub randomized_election_timeout: u64,
    pub rng: Rng,
    pub logger: Logger,
    /// The fatal error that halted the node.
    pub halted: Option<Box<Line>>,
}

impl<D: EntryData> Raft<D> {
    /// Starts or restarts a node from `storage`.
    pub(crate) fn new(config: Config, storage: Storage<D>, rng: Rng) -> Result<Self, ConfigError> {
        config.check()?;
        let state = storage.hard_state();
        let conf_state = storage.conf_state();
        let log = RaftLog::new(storage, config.committed_size_per_ready_max.max(1));
        let last = log.last_id();
        let mut raft = Self {
            config,
            term: 0,
            vote: NONE,
            role: Role::Follower,
            lead: NONE,
            log,
            tracker: Tracker::new(config.limits),
            read_only: ReadOnly::new(config.read_only),
            pending_reads: Vec::new(),
            read_states: Vec::new(),
            msgs: Vec::new(),
            msgs_after_append: Vec::new(),
            lead_transferee: NONE,
            pending_conf_index: 0,
            uncommitted_size: 0,
            election_elapsed: 0,
            heartbeat_elapsed: 0,
            randomized_election_timeout: 0,
            rng,
            logger: Logger::new(config.id, config.log_level),
            halted: None,
        };
        let (members, progress) =
            restore(&conf_state, config.limits, last.index).map_err(|_| ConfigError::ConfState)?;
        raft.switch_to_config(members, progress);
        if !state.is_empty() {
            raft.load_state(state)?;
        }
        if config.applied > 0 {
            raft.log.applied_to(config.applied, 0);
        }
        raft.become_follower(raft.term, NONE);
        raft.logger.log(Store::NewRaft {
            peers: raft.tracker.config.voters.ids().0.into_iter().collect(),
            term: raft.term,
            commit: raft.log.committed,
            applied: raft.log.applied(),
            last,
        });
        Ok(raft)
    }

    fn load_state(&mut self, state: HardState) -> Result<(), ConfigError> {
        let min = self.log.committed;
        let max = self.log.last_index();
        if !(min..=max).contains(&state.commit) {
            return Err(ConfigError::CommitOutOfRange {
                id: self.config.id,
                commit: state.commit,
                min,
                max,
            });
        }
        self.log.committed = state.commit;
        self.term = state.term;
        self.vote = state.vote;
        Ok(())
    }

    pub(crate) const fn soft_state(&self) -> SoftState {
        SoftState { lead: self.lead, role: self.role }
    }

    pub(crate) const fn hard_state(&self) -> HardState {
        HardState { term: self.term, vote: self.vote, commit: self.log.committed }
    }

    /// Handles a message.
    pub(crate) fn step(&mut self, message: &Message<D>) -> Result<(), StepError> {
        if self.halted.is_some() {
            return Err(StepError::Halted);
        }
        if message.term != 0 && message.term != self.term && !self.handle_term_mismatch(message) {
            return Ok(());
        }
        match message.kind {
            MessageType::MsgHup => self.on_hup(),
            MessageType::MsgVote | MessageType::MsgPreVote => self.on_vote_request(message),
            MessageType::MsgStorageAppendResp => self.on_stored(message),
            MessageType::MsgStorageApplyResp => {
                Batch::of(&message.entries).into_iter().for_each(|batch| self.on_applied(batch));
            }
            _ => match self.role {
                Role::Leader => return self.step_leader(message),
                Role::Follower => return self.step_follower(message),
                Role::Candidate | Role::PreCandidate => return self.step_candidate(message),
            },
        }
        Ok(())
    }

    fn on_stored(&mut self, message: &Message<D>) {
        if message.index != 0 {
            let stored = EntryId { term: message.log_term, index: message.index };
            self.log.unstable.stable_to(stored, &mut self.logger);
        }
        self.on_snapshot_stored(message);
    }

    /// Marks the message's snapshot as persisted and applied. This is valid in any term, because a
    /// snapshot contains only committed state.
    pub(crate) fn on_snapshot_stored(&mut self, message: &Message<D>) {
        if let Some(snapshot) = &message.snapshot {
            let index = snapshot.last.index;
            self.log.unstable.stable_snapshot_to(index);
            self.applied_to(index, 0);
        }
    }

    pub(crate) fn on_applied(&mut self, batch: Batch) {
        self.applied_to(batch.last, batch.size);
        self.uncommitted_size = self.uncommitted_size.saturating_sub(batch.payload_size);
    }

    /// Advances the applied index, and proposes leaving an auto-leave joint configuration when due.
    fn applied_to(&mut self, index: u64, size: u64) {
        let index = index.max(self.log.applied());
        self.log.applied_to(index, size);
        let is_due = index >= self.pending_conf_index && self.role == Role::Leader;
        if self.tracker.config.auto_leave && is_due {
            let config = self.tracker.config.clone();
            // The proposal may be dropped during a leadership transfer. This leader or the next one
            // retries whenever it applies entries.
            let refused = self.propose_leave_joint().err();
            self.logger.log(Request::LeavingJoint { config, refused });
        }
    }

    /// Queues a message. Vote and append responses are held until unstable state is persisted.
    pub(crate) fn send(&mut self, message: Message<D>) {
        use MessageType::*;
        // A message is large, so it is completed in its place.
        let is_held = message.kind.promises();
        let queue = if is_held { &mut self.msgs_after_append } else { &mut self.msgs };
        let message = queue.push_mut(message);
        if message.from == NONE {
            message.from = self.config.id;
        }
        match message.kind {
            MsgVote | MsgVoteResp | MsgPreVote | MsgPreVoteResp => {
                assert_ne!(message.term, 0, "term should be set when sending {}", message.kind);
            }
            // Forwarded requests are treated like local ones, which have no term.
            MsgProp | MsgReadIndex => {}
            _ => message.term = self.term,
        }
        assert!(is_held || message.to != self.config.id, "{} to itself", message.kind);
    }

    /// Resets the per-role state, and the vote if the term changes.
    pub(crate) fn reset(&mut self, term: u64) {
        if self.term != term {
            self.term = term;
            self.vote = NONE;
        }
        self.lead = NONE;
        self.election_elapsed = 0;
        self.heartbeat_elapsed = 0;
        self.reset_randomized_election_timeout();
        self.lead_transferee = NONE;
        self.tracker.votes.clear();
        let last_index = self.log.last_index();
        self.tracker.reset_progress(self.config.id, last_index);
        self.pending_conf_index = 0;
        self.uncommitted_size = 0;
        self.read_only = ReadOnly::new(self.config.read_only);
    }

    /// Picks a random election timeout, which holds until the role or term changes.
    pub(crate) fn reset_randomized_election_timeout(&mut self) {
        let width = self.config.election_spread.unwrap_or(self.config.election_tick);
        let spread = self.rng.below(width.max(1));
        self.randomized_election_timeout = self.config.election_tick + spread;
    }

    /// Appends entries to the leader's log and queues a self-acknowledgment for after they are
    /// persisted. Returns false if they would exceed the uncommitted size limit.
    pub(crate) fn append_entries(&mut self, entries: Entries<D>) -> bool {
        let size = payload_len(&entries);
        let total = self.uncommitted_size.saturating_add(size);
        // The first uncommitted proposal may be of any size. Empty entries, which Raft appends
        // itself, are never dropped.
        if self.uncommitted_size > 0 && size > 0 && total > self.config.uncommitted_size_max {
            self.logger.log(Request::TooMuchUncommitted);
            return false;
        }
        self.uncommitted_size = total;
        let term = self.term;
        let next = self.log.last_index() + 1;
        let entries = entries.map(|i, mut entry| {
            entry.term = term;
            entry.index = next + i as u64;
            entry
        });
        self.log.append(&entries, &mut self.logger);
        self.send(Message {
            to: self.config.id,
            index: self.log.last_index(),
            ..Message::new(MessageType::MsgAppResp)
        });
        true
    }

    /// Logs a fatal error and halts the node permanently, where etcd would exit.
    pub(crate) fn halt(&mut self, error: impl Into<Sentence>) {
        let line = Line { node: self.config.id, sentence: error.into() };
        self.logger.log(line.sentence.clone());
        self.halted = Some(Box::new(line));
    }

    /// Returns whether this node can become leader: it is a voter and has no pending snapshot.
    pub(crate) fn is_promotable(&self) -> bool {
        let progress = self.tracker.progress.get(&self.config.id);
        progress.is_some_and(|progress| !progress.is_learner)
            && self.log.unstable.snapshot().is_none()
    }
}

impl fmt::Display for Role {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "State{self:?}")
    }
}

impl fmt::Display for StepError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::ProposalDropped => "raft proposal dropped",
            Self::LocalMessage => "raft: cannot step raft local message",
            Self::PeerNotFound => "raft: cannot step as peer not found",
            Self::Halted => "raft: stopped",
        })
    }
}

impl std::error::Error for StepError {}
