//! ProgressTracker: the active configuration (voters and learners) and each member's progress.
//!
//! Models etcd-io/raft `tracker/tracker.go`. Invariant: progress is tracked for exactly the members
//! of the configuration.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;

use super::confchange::ConfState;
use super::progress::Progress;
use super::quorum::{JointConfig, MajorityConfig, VoteResult};

/// Replication progress by node ID.
pub(crate) type ProgressMap = BTreeMap<u64, Progress>;

/// The voters and learners of a cluster.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Config {
    /// The voters, both incoming and outgoing while the configuration is joint.
    pub voters: JointConfig,
    /// True if the leader leaves the joint configuration automatically.
    pub auto_leave: bool,
    /// The learners, disjoint from the voters of both halves.
    pub learners: BTreeSet<u64>,
    /// Outgoing voters that will be learners once the joint configuration is left.
    pub learners_next: BTreeSet<u64>,
}

/// The in-flight limits for one follower.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Limits {
    /// Maximum number of append messages.
    pub inflight_msgs_max: u64,
    /// Maximum payload size in bytes, or 0 for no limit.
    pub inflight_bytes_max: u64,
}

/// The active configuration, with its members' progress and the votes of the current election.
#[derive(Clone, Debug)]
pub(crate) struct Tracker {
    pub config: Arc<Config>,
    pub progress: ProgressMap,
    /// The sorted IDs of the other members, for iterating while `progress` is mutated.
    pub peers: Arc<[u64]>,
    /// The votes received in the current election, by node ID.
    pub votes: BTreeMap<u64, bool>,
    pub limits: Limits,
}

/// The vote counts and the resulting election state.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Tally {
    pub granted: usize,
    pub rejected: usize,
    pub result: VoteResult,
}

impl Config {
    /// Converts the configuration to the form stored in snapshots.
    pub fn conf_state(&self) -> ConfState {
        let list = |set: &BTreeSet<u64>| set.iter().copied().collect();
        ConfState {
            voters: self.voters.incoming.to_vec(),
            voters_outgoing: self.voters.outgoing.to_vec(),
            learners: list(&self.learners),
            learners_next: list(&self.learners_next),
            auto_leave: self.auto_leave,
        }
    }

    /// Returns whether `id` is the only voter and the configuration is not joint.
    pub fn is_singleton_of(&self, id: u64) -> bool {
        let voters = &self.voters;
        voters.incoming.0.len() == 1 && voters.incoming.contains(id) && !voters.is_joint()
    }
}

impl Tracker {
    /// Creates a tracker with an empty configuration.
    pub(crate) fn new(limits: Limits) -> Self {
        Self {
            config: Arc::default(),
            progress: ProgressMap::new(),
            peers: Arc::default(),
            votes: BTreeMap::new(),
            limits,
        }
    }

    /// Activates `config` on the node `self_id`.
    pub(crate) fn switch_to(&mut self, self_id: u64, config: Config, progress: ProgressMap) {
        self.config = Arc::new(config);
        self.peers = progress.keys().copied().filter(|&id| id != self_id).collect();
        self.progress = progress;
    }

    /// Resets every member's progress to probe after `last_index`. Only `self_id` is marked as
    /// matching.
    pub(crate) fn reset_progress(&mut self, self_id: u64, last_index: u64) {
        for (&id, progress) in &mut self.progress {
            let is_learner = progress.is_learner;
            *progress = Progress::new(last_index + 1, self.limits);
            progress.is_learner = is_learner;
            if id == self_id {
                progress.matched = last_index;
            }
        }
    }

    /// Returns the highest index acknowledged by a quorum.
    pub(crate) fn committed(&self) -> u64 {
        let acked = |id| self.progress.get(&id).map(|progress| progress.matched);
        self.config.voters.committed_index(acked)
    }

    /// Returns whether a quorum of voters is marked as recently active.
    pub(crate) fn is_quorum_active(&self) -> bool {
        let active = |id| {
            let progress = self.progress.get(&id)?;
            (!progress.is_learner).then_some(progress.recent_active)
        };
        self.config.voters.vote_result(active) == VoteResult::Won
    }

    /// Records the vote of `id`. Only its first vote counts.
    pub(crate) fn record_vote(&mut self, id: u64, granted: bool) {
        self.votes.entry(id).or_insert(granted);
    }

    pub(crate) fn tally_votes(&self) -> Tally {
        let is_voter = |id| self.progress.get(id).is_some_and(|p| !p.is_learner);
        let count = |yes| {
            let votes = self.votes.iter();
            votes.filter(|&(id, &v)| v == yes && is_voter(id)).count()
        };
        Tally {
            granted: count(true),
            rejected: count(false),
            result: self.config.voters.vote_result(|id| self.votes.get(&id).copied()),
        }
    }
}

impl fmt::Display for Config {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "voters={}", self.voters)?;
        let mut set = |name, set: &BTreeSet<u64>| {
            if set.is_empty() {
                return Ok(());
            }
            write!(f, " {name}={}", MajorityConfig(set.clone()))
        };
        set("learners", &self.learners)?;
        set("learners_next", &self.learners_next)?;
        if self.auto_leave {
            f.write_str(" autoleave")?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::confchange::restore;

    fn tracker(voters: &[u64], learners: &[u64]) -> Tracker {
        let state =
            ConfState { learners: learners.into(), ..ConfState::of_voters(voters.iter().copied()) };
        let mut tracker = Tracker::new(Limits::default());
        let (config, progress) = restore(&state, tracker.limits, 1).unwrap();
        tracker.switch_to(1, config, progress);
        tracker
    }

    #[test]
    fn only_voters_count() {
        let mut tracker = tracker(&[1, 2, 3], &[4, 5]);
        for (id, granted) in [(1, true), (4, true), (5, false), (2, false), (2, true)] {
            tracker.record_vote(id, granted);
        }
        let tally = tracker.tally_votes();
        assert_eq!((tally.granted, tally.rejected), (1, 1));
        assert_eq!(tally.result, VoteResult::Pending);

        for (id, matched) in [(1, 9), (2, 7), (3, 5), (4, 9), (5, 9)] {
            tracker.progress.get_mut(&id).unwrap().matched = matched;
        }
        assert_eq!(tracker.committed(), 7);
    }

    #[test]
    fn a_quorum_is_active_when_most_voters_are() {
        let check = |active: &[u64], expected| {
            let mut tracker = tracker(&[1, 2, 3], &[4]);
            for (id, progress) in &mut tracker.progress {
                progress.recent_active = active.contains(id);
            }
            assert_eq!(tracker.is_quorum_active(), expected, "{active:?}");
        };
        check(&[1, 2, 3], true);
        check(&[1, 3], true);
        check(&[1, 4], false);
        check(&[], false);
    }

    #[test]
    fn reset_preserves_learners() {
        let mut tracker = tracker(&[1, 2], &[3]);
        tracker.reset_progress(1, 10);
        let formatted: Vec<String> =
            tracker.progress.values().map(|progress| progress.view().to_string()).collect();
        assert_eq!(
            formatted,
            [
                "StateProbe match=10 next=11 inactive",
                "StateProbe match=0 next=11 inactive",
                "StateProbe match=0 next=11 learner inactive",
            ]
        );
        assert_eq!(tracker.config.to_string(), "voters=(1 2) learners=(3)");
    }
}
