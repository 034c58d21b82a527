//! Controller expectations: requested creations and deletions not yet seen in the cache.
//!
//! Without them a controller with a lagging cache would create the same pods twice. Models
//! pkg/controller/controller_utils.go ControllerExpectations.

use orrery_api::Key;
use orrery_sim::{Duration, Map, Time, VecSet};

/// The time after which expectations expire, assuming that a watch event was missed.
const TIMEOUT: Duration = Duration::from_secs(5 * 60);

/// Expected creations and deletions, by owner key.
#[derive(Clone, Debug, Default)]
pub struct Expectations(Map<Key, Expected>);

#[derive(Clone, Debug)]
struct Expected {
    creations: u32,
    /// Deletions are tracked by key because one deleted pod causes several events.
    deletions: VecSet<Key>,
    since: Time,
}

impl Expectations {
    /// Replaces `owner`'s expectations with `n` creations.
    pub fn expect_creations(&mut self, owner: &Key, n: u32, now: Time) {
        self.expect(owner, (n, []), now);
    }

    /// Replaces `owner`'s expectations with these deletions.
    pub fn expect_deletions(
        &mut self,
        owner: &Key,
        deletions: impl IntoIterator<Item = Key>,
        now: Time,
    ) {
        self.expect(owner, (0, deletions), now);
    }

    /// Replaces `owner`'s expectations with these creations and deletions.
    pub fn expect(
        &mut self,
        owner: &Key,
        (creations, deletions): (u32, impl IntoIterator<Item = Key>),
        now: Time,
    ) {
        let deletions = deletions.into_iter().collect();
        self.0.insert(owner.clone(), Expected { creations, deletions, since: now });
    }

    /// Lowers the expected creations after one was observed or failed.
    pub fn creation_observed(&mut self, owner: &Key) {
        if let Some(expected) = self.0.get_mut(owner) {
            expected.creations = expected.creations.saturating_sub(1);
        }
    }

    /// Removes an expected deletion that was observed or failed.
    pub fn deletion_observed(&mut self, owner: &Key, deleted: &Key) {
        if let Some(expected) = self.0.get_mut(owner) {
            expected.deletions.remove(deleted);
        }
    }

    /// Returns whether `owner`'s expectations are fulfilled or expired.
    pub fn satisfied(&self, owner: &Key, now: Time) -> bool {
        self.0.get(owner).is_none_or(|expected| {
            (expected.creations == 0 && expected.deletions.is_empty())
                || now.since(expected.since) > TIMEOUT
        })
    }

    /// Deletes `owner`'s expectations.
    pub fn forget(&mut self, owner: &Key) {
        self.0.remove(owner);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn expectations_are_satisfied_when_observed_or_expired() {
        let owner = Key::new("d", "rs");
        let pod = Key::new("d", "pod");
        let now = Time::from_secs(1000);
        let mut expectations = Expectations::default();
        assert!(expectations.satisfied(&owner, now));
        expectations.expect_creations(&owner, 2, now);
        expectations.creation_observed(&owner);
        assert!(!expectations.satisfied(&owner, now));
        expectations.creation_observed(&owner);
        assert!(expectations.satisfied(&owner, now));
        expectations.expect_deletions(&owner, [pod.clone()], now);
        assert!(!expectations.satisfied(&owner, now));
        assert!(expectations.satisfied(&owner, now + TIMEOUT + Duration::from_secs(1)));
        expectations.deletion_observed(&owner, &pod);
        assert!(expectations.satisfied(&owner, now));
    }
}
