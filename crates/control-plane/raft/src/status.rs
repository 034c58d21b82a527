//! Status: read-only accessors for a node's state.
//!
//! Models etcd-io/raft `status.go`, extended with everything the page displays about a node.
//! Invariant: these methods have no side effects.

use super::confchange::ConfState;
use super::config::Config;
use super::entry::{Entry, EntryData, EntryId};
use super::log_line::{Line, LogView};
use super::machine::Role;
use super::node::RawNode;
use super::progress::ProgressView;
use super::read_only::PendingRead;
use super::storage::{HardState, Snapshot};
use super::tracker;
use orrery_sim::Fingerprint;

impl<D: EntryData> RawNode<D> {
    pub const fn id(&self) -> u64 {
        self.raft.config.id
    }

    pub const fn config(&self) -> &Config {
        &self.raft.config
    }

    pub const fn role(&self) -> Role {
        self.raft.role
    }

    pub const fn term(&self) -> u64 {
        self.raft.term
    }

    /// Returns the node voted for in the current term, or 0.
    pub const fn vote(&self) -> u64 {
        self.raft.vote
    }

    /// Returns the leader's ID, or 0 if it is unknown.
    pub const fn leader(&self) -> u64 {
        self.raft.lead
    }

    /// Returns the current term, vote and commit index.
    pub const fn hard_state(&self) -> HardState {
        self.raft.hard_state()
    }

    pub const fn commit_index(&self) -> u64 {
        self.raft.log.committed
    }

    /// Returns the highest index that the application has applied.
    pub const fn applied_index(&self) -> u64 {
        self.raft.log.applied()
    }

    /// Returns the highest index passed to the application for applying.
    pub const fn applying_index(&self) -> u64 {
        self.raft.log.applying()
    }

    /// Returns the first readable log index.
    pub fn first_index(&self) -> u64 {
        self.raft.log.first_index()
    }

    pub fn last_index(&self) -> u64 {
        self.raft.log.last_index()
    }

    /// Returns the term and index of the last log entry.
    pub fn last_id(&self) -> EntryId {
        self.raft.log.last_id()
    }

    /// Returns the highest index known to be persisted.
    pub fn stable_index(&self) -> u64 {
        self.raft.log.unstable.offset() - 1
    }

    /// Returns the log's indexes and offsets.
    pub fn log_view(&self) -> LogView {
        self.raft.log.view()
    }

    /// Returns the term of the entry at `index`, if known. `index` may be `first_index() - 1`.
    pub fn term_at(&self, index: u64) -> Option<u64> {
        self.raft.log.term(index).ok()
    }

    /// Returns the entry at `index`, if it is available.
    pub fn entry(&self, index: u64) -> Option<&Entry<D>> {
        self.raft.log.entry(index)
    }

    /// Iterates over the available entries in `from..to`.
    pub fn entries(&self, from: u64, to: u64) -> impl Iterator<Item = &Entry<D>> {
        self.raft.log.range(from, to)
    }

    /// Returns the ticks since the election timer was reset or, on a leader, since the last quorum
    /// check.
    pub const fn election_elapsed(&self) -> u64 {
        self.raft.election_elapsed
    }

    /// Returns the current election timeout in ticks.
    pub const fn randomized_election_timeout(&self) -> u64 {
        self.raft.randomized_election_timeout
    }

    /// Returns the ticks since the leader's last periodic heartbeat.
    pub const fn heartbeat_elapsed(&self) -> u64 {
        self.raft.heartbeat_elapsed
    }

    /// Iterates over the votes received in the current campaign, as `(voter, granted)`.
    pub fn votes(&self) -> impl Iterator<Item = (u64, bool)> {
        self.raft.tracker.votes.iter().map(|(&id, &vote)| (id, vote))
    }

    /// Iterates over each member's progress. Meaningful only on a leader.
    pub fn progress(&self) -> impl Iterator<Item = (u64, ProgressView)> {
        let all = self.raft.tracker.progress.iter();
        all.map(|(&id, progress)| (id, progress.view()))
    }

    /// Returns the target of the current leadership transfer, or 0.
    pub const fn lead_transferee(&self) -> u64 {
        self.raft.lead_transferee
    }

    /// Returns the active configuration, including both joint halves and the learners.
    pub fn members(&self) -> &tracker::Config {
        &self.raft.tracker.config
    }

    /// Returns the active configuration in the form stored in snapshots.
    pub fn conf_state(&self) -> ConfState {
        self.raft.tracker.config.conf_state()
    }

    /// Returns the snapshot that was received but not yet persisted. Its configuration is already
    /// active while the state machine lags, so the application must not create a snapshot
    /// meanwhile.
    pub fn pending_snapshot(&self) -> Option<&Snapshot<D>> {
        self.raft.log.unstable.snapshot().map(AsRef::as_ref)
    }

    /// Adds the node's state to `hash`: term, role, votes, timers, log indexes and follower
    /// progress. The last entry's ID stands in for the log's content.
    pub fn fingerprint(&self, hash: &mut Fingerprint) {
        let raft = &self.raft;
        let last = self.last_id();
        for value in [
            self.id(),
            raft.term,
            raft.vote,
            raft.lead,
            raft.role as u64,
            raft.lead_transferee,
            raft.election_elapsed,
            raft.heartbeat_elapsed,
            raft.randomized_election_timeout,
            last.term,
            last.index,
            raft.log.committed,
            raft.log.applying(),
            raft.log.applied(),
            raft.log.unstable.offset(),
            raft.log.storage.first_index(),
            raft.msgs.len() as u64,
            raft.msgs_after_append.len() as u64,
        ] {
            hash.u64(value);
        }
        for (&id, &vote) in &raft.tracker.votes {
            hash.u64(id << 1 | u64::from(vote));
        }
        for (id, progress) in &raft.tracker.progress {
            hash.u64(*id);
            hash.u64(progress.state as u64);
            hash.u64(progress.matched);
            hash.u64(progress.next);
            hash.u64(progress.inflights.count());
            hash.u64(u64::from(progress.is_paused()) << 1 | u64::from(progress.recent_active));
        }
    }

    /// Iterates over the reads waiting for a quorum or for this leader's first commit.
    pub fn waiting_reads(&self) -> impl Iterator<Item = &PendingRead> {
        self.raft.read_only.waiting().chain(&self.raft.pending_reads)
    }

    /// Returns the payload size in bytes that this leader has appended but not yet applied.
    pub const fn uncommitted_size(&self) -> u64 {
        self.raft.uncommitted_size
    }

    /// Returns the fatal error, if the node halted because a leader's message contradicted its
    /// persisted state. etcd exits in this case, so the application should stop the node.
    pub fn halted(&self) -> Option<&Line> {
        self.raft.halted.as_deref()
    }
}
