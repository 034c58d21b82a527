//! The latency and the failures of a stream in each of its last seconds.
//!
//! Invariant: its size depends neither on the rate nor on how long traffic runs.

use super::Rates;
use super::report::{percentile, rounded_micros};
use orrery_sim::{Duration, Time, VecMap};

/// The number of whole seconds that are kept.
const SECONDS_KEPT: u64 = 20;

/// The requests that ended in one second.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct Second {
    pub rates: Rates,
    /// The 90th percentile of the latency of those that were answered or timed out.
    pub p90: Option<Duration>,
}

#[derive(Clone, Debug)]
pub(super) struct Recent {
    /// The seconds before `second`, oldest first.
    earlier: Vec<Second>,
    /// The second that `rates` and `latencies` count.
    second: u64,
    rates: Rates,
    latencies: VecMap<u64, u64>,
}

impl Recent {
    pub(super) fn new(now: Time) -> Self {
        Self {
            earlier: Vec::new(),
            second: now.as_secs(),
            rates: Rates::default(),
            latencies: VecMap::default(),
        }
    }

    /// Returns the last seconds that have ended, oldest first.
    pub(super) fn seconds(&self, now: Time) -> Vec<Second> {
        let mut all = self.earlier.clone();
        if let Some(silent) = now.as_secs().checked_sub(self.second + 1) {
            let p90 = percentile(&self.latencies, 90).map(Duration::from_micros);
            all.push(Second { rates: self.rates, p90 });
            all.resize(all.len() + silent.min(SECONDS_KEPT) as usize, Second::default());
        }
        all.split_off(all.len().saturating_sub(SECONDS_KEPT as usize))
    }

    pub(super) fn count(&mut self, has_failed: bool, latency: Option<Duration>, now: Time) {
        if now.as_secs() != self.second {
            *self = Self { earlier: self.seconds(now), ..Self::new(now) };
        }
        self.rates.sent += 1;
        self.rates.failed += u32::from(has_failed);
        if let Some(latency) = latency {
            *self.latencies.entry(rounded_micros(latency)).or_default() += 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_second_has_its_percentile_until_it_leaves_the_window() {
        let at = |seconds: u64| Time::from_micros(seconds * 1_000_000);
        let mut recent = Recent::new(at(5));
        for millis in 1..=10 {
            recent.count(false, Some(Duration::from_millis(millis)), at(5));
        }
        recent.count(true, None, at(5));
        assert_eq!(recent.seconds(at(5)), []);
        recent.count(true, None, at(7));
        let rates = Rates { sent: 11, failed: 1 };
        let first = Second { rates, p90: Some(Duration::from_millis(9)) };
        assert_eq!(recent.seconds(at(7)), [first, Second::default()]);
        assert_eq!(recent.seconds(at(25))[0], first);
        assert_eq!(recent.seconds(at(9999)), [Second::default(); 20]);
    }
}
