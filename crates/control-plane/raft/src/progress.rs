//! Progress: a leader's replication state for one follower.
//!
//! Models etcd-io/raft `tracker/progress.go`. Invariant: match < next, and in `Snapshot`, next is
//! one past the pending snapshot.

use std::fmt;

use super::inflights::Inflights;
use super::tracker::Limits;

/// The mode in which a leader replicates to a follower.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum ProgressState {
    /// One message at a time, to find the follower's last matching index.
    #[default]
    Probe,
    /// Optimistic pipelining, limited by the in-flight window.
    Replicate,
    /// Paused until the follower has received a snapshot.
    Snapshot,
}

/// A leader's replication state for one member, including itself. Other roles keep it but ignore
/// it.
#[derive(Clone, Debug)]
pub(crate) struct Progress {
    /// The highest index at which the follower's log is known to match the leader's.
    pub matched: u64,
    /// The next index to send. Entries between `matched` and `next` are in flight.
    pub next: u64,
    /// The highest commit index sent.
    pub sent_commit: u64,
    pub state: ProgressState,
    /// The index of the snapshot in flight, or 0.
    pub pending_snapshot: u64,
    /// True if the follower has responded since the last quorum check.
    pub recent_active: bool,
    /// True if `MsgApp` is throttled until the follower next responds.
    pub flow_paused: bool,
    pub inflights: Inflights,
    pub is_learner: bool,
}

/// A read-only summary of a follower's progress, with in-flight messages reduced to a count.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ProgressView {
    pub state: ProgressState,
    /// The highest index at which the follower's log is known to match the leader's.
    pub matched: u64,
    /// The next index to send.
    pub next: u64,
    pub is_learner: bool,
    /// True if replication is throttled or waiting for a snapshot.
    pub paused: bool,
    /// The index of the snapshot in flight, or 0.
    pub pending_snapshot: u64,
    /// True if the follower has responded since the last quorum check.
    pub recent_active: bool,
    /// The number of append messages in flight.
    pub inflight: u64,
    /// True if the in-flight window is full.
    pub inflight_full: bool,
}

impl Progress {
    /// Creates a progress that starts probing at `next`.
    pub(crate) const fn new(next: u64, limits: Limits) -> Self {
        Self {
            matched: 0,
            next,
            sent_commit: 0,
            state: ProgressState::Probe,
            pending_snapshot: 0,
            recent_active: false,
            flow_paused: false,
            inflights: Inflights::new(limits.inflight_msgs_max, limits.inflight_bytes_max),
            is_learner: false,
        }
    }

    /// Switches to probing after `matched`, or after the pending snapshot if it was delivered.
    pub(crate) fn become_probe(&mut self) {
        // If the snapshot failed, the caller has already cleared `pending_snapshot`.
        let snapshot_index = match self.state {
            ProgressState::Snapshot => self.pending_snapshot,
            _ => 0,
        };
        self.reset_state(ProgressState::Probe);
        self.next = self.matched.max(snapshot_index) + 1;
        self.sent_commit = self.sent_commit.min(self.next - 1);
    }

    /// Switches to pipelined replication after `matched`.
    pub(crate) fn become_replicate(&mut self) {
        self.reset_state(ProgressState::Replicate);
        self.next = self.matched + 1;
    }

    /// Pauses replication until the follower has the snapshot at `index`.
    pub(crate) fn become_snapshot(&mut self, index: u64) {
        self.reset_state(ProgressState::Snapshot);
        self.pending_snapshot = index;
        self.next = index + 1;
        self.sent_commit = index;
    }

    fn reset_state(&mut self, state: ProgressState) {
        self.flow_paused = false;
        self.pending_snapshot = 0;
        self.state = state;
        self.inflights.clear();
    }

    /// Records that a `MsgApp` was sent with `entries` entries and `bytes` of payload.
    pub(crate) fn on_sent_entries(&mut self, entries: u64, bytes: u64) {
        match self.state {
            ProgressState::Replicate => {
                if entries > 0 {
                    self.next += entries;
                    self.inflights.add(self.next - 1, bytes);
                }
                // A message sent while the window is full is a probe, and probes go one at a time.
                self.flow_paused = self.inflights.is_full();
            }
            ProgressState::Probe => self.flow_paused |= entries > 0,
            ProgressState::Snapshot => {
                unreachable!("sent entries while a snapshot is pending")
            }
        }
    }

    /// Returns whether sending `commit` could advance the follower's commit index.
    pub(crate) const fn can_bump_commit(&self, commit: u64) -> bool {
        commit > self.sent_commit && self.sent_commit < self.next - 1
    }

    /// Records that the follower's log matches up to `index`. Returns false if the acknowledgment
    /// is stale.
    pub(crate) fn maybe_update(&mut self, index: u64) -> bool {
        if index <= self.matched {
            return false;
        }
        self.matched = index;
        self.next = self.next.max(index.saturating_add(1));
        self.flow_paused = false;
        true
    }

    /// Lowers `next` after the follower rejected the entries following `rejected` and suggested
    /// `hint`. Returns false if the rejection is stale, since rejections can be delayed, duplicated
    /// or reordered.
    pub(crate) fn maybe_decrease(&mut self, rejected: u64, hint: u64) -> bool {
        match self.state {
            ProgressState::Replicate if rejected <= self.matched => return false,
            ProgressState::Replicate => self.next = self.matched + 1,
            _ if self.next - 1 != rejected => return false,
            _ => {
                let hinted_next = rejected.min(hint.saturating_add(1));
                self.next = hinted_next.max(self.matched + 1);
                self.flow_paused = false;
            }
        }
        // The commit index in the rejected message was not accepted either.
        self.sent_commit = self.sent_commit.min(self.next - 1);
        true
    }

    pub(crate) const fn is_paused(&self) -> bool {
        self.flow_paused || matches!(self.state, ProgressState::Snapshot)
    }

    pub(crate) fn view(&self) -> ProgressView {
        ProgressView {
            state: self.state,
            matched: self.matched,
            next: self.next,
            is_learner: self.is_learner,
            paused: self.is_paused(),
            pending_snapshot: self.pending_snapshot,
            recent_active: self.recent_active,
            inflight: self.inflights.count(),
            inflight_full: self.inflights.is_full(),
        }
    }
}

impl fmt::Display for ProgressState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "State{self:?}")
    }
}

impl fmt::Display for ProgressView {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} match={} next={}", self.state, self.matched, self.next)?;
        if self.is_learner {
            f.write_str(" learner")?;
        }
        if self.paused {
            f.write_str(" paused")?;
        }
        if self.pending_snapshot > 0 {
            write!(f, " pendingSnap={}", self.pending_snapshot)?;
        }
        if !self.recent_active {
            f.write_str(" inactive")?;
        }
        if self.inflight > 0 {
            write!(f, " inflight={}", self.inflight)?;
            if self.inflight_full {
                f.write_str("[full]")?;
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LIMITS: Limits = Limits { inflight_msgs_max: 2, inflight_bytes_max: 0 };

    fn progress(state: ProgressState, matched: u64, next: u64) -> Progress {
        Progress { state, matched, ..Progress::new(next, LIMITS) }
    }

    #[test]
    fn probe_starts_after_match_or_snapshot() {
        let check = |state, pending_snapshot, next| {
            let mut progress = progress(state, 1, 5);
            progress.pending_snapshot = pending_snapshot;
            progress.become_probe();
            assert_eq!((progress.state, progress.next), (ProgressState::Probe, next));
        };
        check(ProgressState::Replicate, 0, 2);
        check(ProgressState::Snapshot, 10, 11);
        check(ProgressState::Snapshot, 0, 2);
    }

    #[test]
    fn rejection_lowers_next_unless_stale() {
        let check = |state, matched, next, rejected, hint, updated, expected_next| {
            let mut progress = progress(state, matched, next);
            let found = progress.maybe_decrease(rejected, hint);
            assert_eq!((found, progress.next), (updated, expected_next), "{rejected} {hint}");
        };
        let probe = ProgressState::Probe;
        let replicate = ProgressState::Replicate;
        check(replicate, 5, 10, 5, 5, false, 10);
        check(replicate, 5, 10, 4, 4, false, 10);
        check(replicate, 5, 10, 9, 9, true, 6);
        check(probe, 0, 1, 5, 5, false, 1);
        check(probe, 0, 10, 5, 5, false, 10);
        check(probe, 0, 10, 9, 9, true, 9);
        check(probe, 0, 2, 1, 1, true, 1);
        check(probe, 0, 10, 9, 2, true, 3);
        check(probe, 0, 10, 9, 0, true, 1);
        check(probe, 4, 10, 9, 1, true, 5);
        check(probe, 0, 10, 9, u64::MAX, true, 9);
    }

    #[test]
    fn stale_acknowledgments_are_ignored() {
        let check = |index, matched, next, updated: bool| {
            let mut progress = progress(ProgressState::Replicate, 3, 5);
            progress.flow_paused = true;
            assert_eq!(progress.maybe_update(index), updated);
            assert_eq!((progress.matched, progress.next), (matched, next));
            assert_eq!(progress.is_paused(), !updated);
        };
        check(2, 3, 5, false);
        check(3, 3, 5, false);
        check(4, 4, 5, true);
        check(5, 5, 6, true);
    }

    #[test]
    fn sending_pauses_by_state() {
        let mut probe = progress(ProgressState::Probe, 0, 1);
        probe.on_sent_entries(0, 0);
        assert!(!probe.is_paused());
        probe.on_sent_entries(3, 10);
        assert_eq!((probe.next, probe.is_paused()), (1, true));

        let mut replicate = progress(ProgressState::Replicate, 0, 1);
        replicate.on_sent_entries(3, 10);
        assert_eq!((replicate.next, replicate.is_paused()), (4, false));
        replicate.on_sent_entries(1, 10);
        assert_eq!((replicate.next, replicate.is_paused()), (5, true));
        assert_eq!(
            replicate.view().to_string(),
            "StateReplicate match=0 next=5 paused inactive inflight=2[full]"
        );

        replicate.become_snapshot(7);
        assert_eq!(
            replicate.view().to_string(),
            "StateSnapshot match=0 next=8 paused pendingSnap=7 inactive"
        );
    }

    #[test]
    fn commit_is_sent_only_if_it_can_advance_the_follower() {
        let check = |sent_commit, next, commit, expected| {
            let mut progress = progress(ProgressState::Replicate, 0, next);
            progress.sent_commit = sent_commit;
            assert_eq!(progress.can_bump_commit(commit), expected);
        };
        check(3, 10, 3, false);
        check(3, 10, 4, true);
        check(9, 10, 12, false);
        check(8, 10, 12, true);
    }
}
