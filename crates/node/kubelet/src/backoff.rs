//! Exponential back-off for container restarts and image pulls.
//!
//! Models client-go/util/flowcontrol/backoff.go with the kubelet's values (pkg/kubelet/kubelet.go
//! containerBackOff, imageBackOff).

use orrery_sim::{Duration, Time};

/// The time without a failure after which the back-off resets.
const RESET_AFTER: Duration = Duration::from_secs(600);

/// The bounds of a back-off.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Waits {
    /// The initial delay, doubled after each failure.
    pub first: Duration,
    /// The maximum delay.
    pub longest: Duration,
}

impl Waits {
    /// The kubelet's defaults.
    pub const USUAL: Self =
        Self { first: Duration::from_secs(10), longest: Duration::from_secs(300) };
    /// The container restart delays with the feature gate ReduceDefaultCrashLoopBackOffDecay.
    pub const REDUCED: Self =
        Self { first: Duration::from_secs(1), longest: Duration::from_secs(60) };

    /// Returns the successive delays.
    #[doc(hidden)]
    pub fn ladder(self) -> Vec<Duration> {
        let longer = |wait: &Duration| Some((*wait * 2).min(self.longest)).filter(|it| it > wait);
        std::iter::successors(Some(self.first.min(self.longest)), longer).collect()
    }
}

/// The back-off state of one container or image.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct Backoff(Option<Entry>);

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Entry {
    wait: Duration,
    updated: Time,
}

impl Backoff {
    /// Returns the end and total length of the back-off for a failure at `failed`, or `None` if it
    /// is over at `now`. Models IsInBackOffSince.
    pub(crate) fn in_backoff_since(&self, failed: Time, now: Time) -> Option<(Time, Duration)> {
        let entry = self.0.filter(|entry| !entry.has_expired(failed))?;
        let until = failed + entry.wait;
        (now < until).then_some((until, entry.wait))
    }

    /// Returns the end of the back-off for the last recorded failure, or `None` if it is over at
    /// `now`. Models IsInBackOffSinceUpdate.
    pub(crate) fn in_backoff_until(&self, now: Time) -> Option<Time> {
        let (failed, wait) = self.last_failure(now)?;
        let until = failed + wait;
        (now < until).then_some(until)
    }

    /// Returns the time and the delay of the last recorded failure, unless it has expired.
    pub(crate) fn last_failure(&self, now: Time) -> Option<(Time, Duration)> {
        self.0.filter(|entry| !entry.has_expired(now)).map(|entry| (entry.updated, entry.wait))
    }

    /// Records at `now` a failure that happened at `failed`, doubling the delay. Models Next.
    pub(crate) fn record_failure(&mut self, failed: Time, now: Time, waits: Waits) {
        let previous = self.0.filter(|entry| !entry.has_expired(failed));
        let wait = previous.map_or(waits.first, |entry| entry.wait * 2).min(waits.longest);
        self.0 = Some(Entry { wait, updated: now });
    }
}

impl Entry {
    fn has_expired(&self, at: Time) -> bool {
        at.since(self.updated) > RESET_AFTER
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(secs: u64) -> Time {
        Time::from_secs(10_000 + secs)
    }

    /// Checks the delay before each start of a container that exits immediately.
    #[test]
    fn the_first_restart_is_immediate_and_later_ones_wait_twice_as_long() {
        let mut backoff = Backoff::default();
        let mut now = at(0);
        let mut waits = Vec::new();
        for _ in 0..8 {
            let ended = now;
            if let Some((until, wait)) = backoff.in_backoff_since(ended, now) {
                assert_eq!(until, ended + wait);
                now = until;
            }
            assert_eq!(backoff.in_backoff_since(ended, now), None);
            waits.push(now.since(ended).as_secs());
            backoff.record_failure(ended, now, Waits::USUAL);
        }
        assert_eq!(waits, [0, 10, 20, 40, 80, 160, 300, 300]);
    }

    #[test]
    fn backoff_resets_after_ten_minutes_without_failure() {
        let mut backoff = Backoff::default();
        backoff.record_failure(at(0), at(0), Waits::USUAL);
        backoff.record_failure(at(1), at(1), Waits::USUAL);
        assert!(backoff.in_backoff_since(at(500), at(500)).is_some());
        assert_eq!(backoff.in_backoff_since(at(602), at(602)), None);
        backoff.record_failure(at(602), at(602), Waits::USUAL);
        assert_eq!(backoff.in_backoff_since(at(602), at(603)), Some((at(612), Waits::USUAL.first)));
    }

    #[test]
    fn pull_backoff_counts_from_the_last_failure() {
        let mut backoff = Backoff::default();
        assert_eq!(backoff.in_backoff_until(at(0)), None);
        backoff.record_failure(at(0), at(0), Waits::USUAL);
        assert_eq!(backoff.in_backoff_until(at(9)), Some(at(10)));
        assert_eq!(backoff.in_backoff_until(at(10)), None);
        backoff.record_failure(at(12), at(12), Waits::USUAL);
        assert_eq!(backoff.in_backoff_until(at(13)), Some(at(32)));
    }
}
