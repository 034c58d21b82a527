//! JointConfig: a quorum that requires two majorities.
//!
//! Models etcd-io/raft `quorum/joint.go`.

use std::fmt;

use super::{MajorityConfig, VoteResult};

/// The voters of a configuration, plus the outgoing voters during joint consensus.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct JointConfig {
    /// The current voters, or the new voters during joint consensus.
    pub incoming: MajorityConfig,
    /// The previous voters. Empty unless the configuration is joint.
    pub outgoing: MajorityConfig,
}

impl JointConfig {
    pub fn is_joint(&self) -> bool {
        !self.outgoing.is_empty()
    }

    /// Returns whether `id` is a voter in either half.
    pub fn contains(&self, id: u64) -> bool {
        self.incoming.contains(id) || self.outgoing.contains(id)
    }

    /// Returns the union of both halves.
    pub fn ids(&self) -> MajorityConfig {
        MajorityConfig(&self.incoming.0 | &self.outgoing.0)
    }

    /// Returns the highest index committed in both halves.
    pub fn committed_index(&self, acked: impl Fn(u64) -> Option<u64>) -> u64 {
        let incoming = self.incoming.committed_index(&acked);
        if self.outgoing.is_empty() {
            return incoming;
        }
        incoming.min(self.outgoing.committed_index(&acked))
    }

    /// Returns `Won` if both halves are won, `Lost` if either is lost, and otherwise `Pending`.
    pub fn vote_result(&self, vote: impl Fn(u64) -> Option<bool>) -> VoteResult {
        use VoteResult::{Lost, Pending, Won};
        match (self.incoming.vote_result(&vote), self.outgoing.vote_result(&vote)) {
            (Won, Won) => Won,
            (Lost, _) | (_, Lost) => Lost,
            _ => Pending,
        }
    }

    /// Renders each voter's acknowledged index as an ASCII chart.
    pub fn describe(&self, acked: impl Fn(u64) -> Option<u64>) -> String {
        self.ids().describe(acked)
    }
}

impl fmt::Display for JointConfig {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.incoming)?;
        if self.is_joint() {
            write!(f, "&&{}", self.outgoing)?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Any two quorums of a joint configuration share a voter, and the order of the halves does not
    /// matter.
    #[test]
    fn quorums_intersect_and_halves_are_symmetric() {
        let mut rng = orrery_sim::Rng::new(9);
        for _ in 0..500 {
            let mut half = || -> MajorityConfig {
                let ids = 1..=5;
                ids.filter(|_| rng.chance(500_000)).chain([1]).collect()
            };
            let joint = JointConfig { incoming: half(), outgoing: half() };
            let swapped =
                JointConfig { incoming: joint.outgoing.clone(), outgoing: joint.incoming.clone() };
            let yes = rng.below(64);
            let no = rng.below(64);
            let vote = |id: u64| match (yes >> id & 1, no >> id & 1) {
                (1, _) => Some(true),
                (_, 1) => Some(false),
                _ => None,
            };
            let result = joint.vote_result(vote);
            assert_eq!(result, swapped.vote_result(vote));
            let others = joint.vote_result(|id| Some(vote(id) != Some(true)));
            assert!(result != VoteResult::Won || others == VoteResult::Lost);
        }
    }
}
