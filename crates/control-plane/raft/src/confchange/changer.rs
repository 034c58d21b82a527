//! Changer: validates and applies simple and joint configuration changes.
//!
//! Models etcd-io/raft `confchange/confchange.go` Changer. Invariant: no node is both a voter and a
//! learner. A demoted voter stays in `learners_next` until it is no longer an outgoing voter.

use std::fmt;

use super::{ConfChangeSingle, ConfChangeType};
use crate::progress::Progress;
use crate::quorum::MajorityConfig;
use crate::tracker::{Config, Limits, ProgressMap};

/// The reason a configuration change is invalid.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ChangeError {
    /// The change enters a joint configuration, but the current one is already joint.
    AlreadyJoint,
    /// The change enters a joint configuration, but the current one has no voters.
    NoVotersToJoin,
    /// The change leaves a joint configuration, but the current one is not joint.
    NotJoint,
    /// The change is simple, but the current configuration is joint.
    SimpleInJoint,
    /// The change would remove all voters.
    RemovedAllVoters,
    /// A simple change would alter more than one voter, so quorums might not intersect.
    SeveralVoters,
}

impl fmt::Display for ChangeError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::AlreadyJoint => "config is already joint",
            Self::NoVotersToJoin => "can't make a zero-voter config joint",
            Self::NotJoint => "can't leave a non-joint config",
            Self::SimpleInJoint => "can't apply simple config change in joint config",
            Self::RemovedAllVoters => "removed all voters",
            Self::SeveralVoters => "more than one voter changed without entering joint config",
        })
    }
}

impl std::error::Error for ChangeError {}

/// A configuration to change, with its members' progress.
#[derive(Clone, Debug)]
pub(crate) struct Changer {
    pub config: Config,
    pub progress: ProgressMap,
    /// The in-flight limits for new members.
    pub limits: Limits,
    /// The last log index, at which probing of new members starts.
    pub last_index: u64,
}

/// The new configuration and its members' progress, or an error.
type ChangeResult = Result<(Config, ProgressMap), ChangeError>;

impl Changer {
    /// Applies changes that add or remove at most one voter.
    pub(crate) fn simple(mut self, changes: &[ConfChangeSingle]) -> ChangeResult {
        if self.config.voters.is_joint() {
            return Err(ChangeError::SimpleInJoint);
        }
        let before = self.config.voters.incoming.clone();
        self.apply(changes)?;
        let after = &self.config.voters.incoming;
        if before.0.symmetric_difference(&after.0).count() > 1 {
            return Err(ChangeError::SeveralVoters);
        }
        Ok(self.finish())
    }

    /// Applies arbitrary changes by entering a joint configuration, which requires majorities of
    /// both the incoming and the outgoing voters.
    pub(crate) fn enter_joint(
        mut self,
        auto_leave: bool,
        changes: &[ConfChangeSingle],
    ) -> ChangeResult {
        if self.config.voters.is_joint() {
            return Err(ChangeError::AlreadyJoint);
        }
        if self.config.voters.incoming.is_empty() {
            return Err(ChangeError::NoVotersToJoin);
        }
        self.config.voters.outgoing = self.config.voters.incoming.clone();
        self.apply(changes)?;
        self.config.auto_leave = auto_leave;
        Ok(self.finish())
    }

    /// Leaves a joint configuration, keeping only the incoming voters.
    pub(crate) fn leave_joint(mut self) -> ChangeResult {
        if !self.config.voters.is_joint() {
            return Err(ChangeError::NotJoint);
        }
        for id in std::mem::take(&mut self.config.learners_next) {
            self.config.learners.insert(id);
            self.progress_mut(id).is_learner = true;
        }
        let outgoing = std::mem::take(&mut self.config.voters.outgoing);
        for id in outgoing.0 {
            if !self.config.voters.incoming.contains(id) && !self.config.learners.contains(&id) {
                self.progress.remove(&id);
            }
        }
        self.config.auto_leave = false;
        Ok(self.finish())
    }

    fn apply(&mut self, changes: &[ConfChangeSingle]) -> Result<(), ChangeError> {
        for change in changes.iter().filter(|change| change.node_id != 0) {
            match change.kind {
                ConfChangeType::AddNode => self.make_voter(change.node_id),
                ConfChangeType::AddLearnerNode => self.make_learner(change.node_id),
                ConfChangeType::RemoveNode => self.remove(change.node_id),
                ConfChangeType::UpdateNode => {}
            }
        }
        if self.config.voters.incoming.is_empty() {
            return Err(ChangeError::RemovedAllVoters);
        }
        Ok(())
    }

    fn make_voter(&mut self, id: u64) {
        match self.progress.get_mut(&id) {
            None => self.add_progress(id, false),
            Some(progress) => {
                progress.is_learner = false;
                self.config.learners.remove(&id);
                self.config.learners_next.remove(&id);
            }
        }
        self.config.voters.incoming.0.insert(id);
    }

    fn make_learner(&mut self, id: u64) {
        let Some(progress) = self.progress.get_mut(&id) else {
            self.add_progress(id, true);
            self.config.learners.insert(id);
            return;
        };
        if progress.is_learner {
            return;
        }
        let saved = progress.clone();
        self.remove(id);
        self.progress.insert(id, saved);
        if self.config.voters.outgoing.contains(id) {
            self.config.learners_next.insert(id);
        } else {
            self.progress_mut(id).is_learner = true;
            self.config.learners.insert(id);
        }
    }

    fn remove(&mut self, id: u64) {
        if !self.progress.contains_key(&id) {
            return;
        }
        self.config.voters.incoming.0.remove(&id);
        self.config.learners.remove(&id);
        self.config.learners_next.remove(&id);
        if !self.config.voters.outgoing.contains(id) {
            self.progress.remove(&id);
        }
    }

    fn add_progress(&mut self, id: u64, is_learner: bool) {
        let mut progress = Progress::new(self.last_index.max(1), self.limits);
        progress.is_learner = is_learner;
        // A new member starts as recently active. Otherwise a quorum check before its first
        // response could make the leader step down.
        progress.recent_active = true;
        self.progress.insert(id, progress);
    }

    fn progress_mut(&mut self, id: u64) -> &mut Progress {
        let progress = self.progress.get_mut(&id);
        progress.expect("every member's progress is tracked")
    }

    fn finish(self) -> (Config, ProgressMap) {
        self.assert_invariants();
        (self.config, self.progress)
    }

    fn assert_invariants(&self) {
        let Config { voters, learners, learners_next, auto_leave } = &self.config;
        let members = voters.ids().0;
        for id in members.iter().chain(learners).chain(learners_next) {
            assert!(self.progress.contains_key(id), "no progress for {id}");
        }
        for id in learners_next {
            assert!(voters.outgoing.contains(*id), "{id} is not an outgoing voter");
            assert!(!self.progress[id].is_learner, "{id} is a learner already");
        }
        for id in learners {
            assert!(!members.contains(id), "{id} is voter and learner");
            assert!(self.progress[id].is_learner, "{id} is not marked a learner");
        }
        if voters.outgoing == MajorityConfig::default() {
            assert!(learners_next.is_empty(), "learners_next must be empty when not joint");
            assert!(!auto_leave, "auto_leave must be false when not joint");
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn changes(text: &str) -> Vec<ConfChangeSingle> {
        text.split_whitespace().map(|t| t.parse().unwrap()).collect()
    }

    /// Joint consensus gives the same configuration as applying the changes one at a time, whenever
    /// both succeed.
    #[test]
    fn joint_and_simple_changes_agree() {
        let mut rng = orrery_sim::Rng::new(11);
        for _ in 0..1000 {
            let start = Changer {
                config: Config::default(),
                progress: ProgressMap::new(),
                limits: Limits::default(),
                last_index: 5,
            };
            let (config, progress) = start.clone().simple(&changes("v1")).unwrap();
            let begin = Changer { config, progress, ..start };
            let random_changes: Vec<ConfChangeSingle> = (0..1 + rng.below(6))
                .map(|_| {
                    let letter = ["v", "l", "r", "u"][rng.below(4) as usize];
                    format!("{letter}{}", rng.below(5)).parse().unwrap()
                })
                .collect();
            let one_by_one = random_changes.iter().try_fold(begin.clone(), |at, change| {
                let (config, progress) = at.clone().simple(std::slice::from_ref(change))?;
                Ok::<_, ChangeError>(Changer { config, progress, ..at })
            });
            let at_once = begin.clone().enter_joint(true, &random_changes).and_then(|joint| {
                let (config, progress) = joint;
                Changer { config, progress, ..begin }.leave_joint()
            });
            if let (Ok(simple), Ok((config, progress))) = (one_by_one, at_once) {
                assert_eq!(simple.config, config, "{random_changes:?}");
                assert!(simple.progress.keys().eq(progress.keys()), "{random_changes:?}");
            }
        }
    }

    #[test]
    fn a_joint_configuration_is_entered_and_left_once() {
        let start = Changer {
            config: Config::default(),
            progress: ProgressMap::new(),
            limits: Limits::default(),
            last_index: 0,
        };
        let next_changer = |(config, progress): (Config, ProgressMap)| Changer {
            config,
            progress,
            ..start.clone()
        };
        let none = start.clone().enter_joint(false, &changes("v1"));
        assert_eq!(none.unwrap_err(), ChangeError::NoVotersToJoin);
        assert_eq!(start.clone().leave_joint().unwrap_err(), ChangeError::NotJoint);
        let one = next_changer(start.clone().simple(&changes("v1")).unwrap());
        let joint = next_changer(one.enter_joint(false, &changes("v2 v3")).unwrap());
        let again = joint.clone().enter_joint(true, &[]);
        assert_eq!(again.unwrap_err(), ChangeError::AlreadyJoint);
        let simple = joint.clone().simple(&changes("v4"));
        assert_eq!(simple.unwrap_err(), ChangeError::SimpleInJoint);
        let done = joint.leave_joint().unwrap();
        assert_eq!(done.0.to_string(), "voters=(1 2 3)");
    }
}
