//! Job pod failure backoff: the delay before failed pods are replaced.
//!
//! Models pkg/controller/job/backoff_utils.go.

use super::tally::Tally;
use crate::pod_owners::Sight;
use orrery_api::{Timestamp, Uid};

/// The initial and maximum backoff, in seconds.
const BACK_OFF: i64 = 10;
const BACK_OFF_MAX: i64 = 600;

/// A Job's consecutive pod failures. Models backoffRecord.
#[derive(Clone, Debug, Default)]
pub struct BackOff {
    /// The number of failures since the last success, including ignored ones.
    failures: i64,
    last_failure: Option<Timestamp>,
    /// Pods already recorded here that the status does not list yet.
    noted: Vec<Uid>,
}

impl BackOff {
    /// Records the pods that finished since the last call. Models newBackoffRecord.
    pub fn note(&mut self, tally: &Tally<'_>) {
        let news = |ended: &[(Uid, Timestamp)]| -> Vec<Timestamp> {
            ended.iter().filter(|(uid, _)| !self.noted.contains(uid)).map(|(_, at)| *at).collect()
        };
        let [succeeded, mut failed] = [news(&tally.fresh[0]), news(&tally.fresh[1])];
        self.noted = tally.fresh.iter().flatten().map(|(uid, _)| *uid).collect();
        if let Some(success) = succeeded.into_iter().max() {
            failed.retain(|at| *at > success);
            (self.failures, self.last_failure) = (0, None);
        }
        self.failures += failed.len() as i64;
        self.last_failure = failed.into_iter().max().or(self.last_failure);
    }

    /// Returns the seconds until the next pod may be created; not positive if there is no wait.
    pub fn left(&self, sight: &Sight<'_>) -> i64 {
        let Some(last) = self.last_failure.filter(|_| self.failures > 0) else { return 0 };
        last.0 + pause(self.failures) - Timestamp::at(sight.now).0
    }
}

/// Returns the backoff in seconds after `failures` consecutive failures.
pub fn pause(failures: i64) -> i64 {
    (BACK_OFF << (failures - 1).clamp(0, 10)).min(BACK_OFF_MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn failures_in_a_row_end_with_a_success() {
        let mut back_off = BackOff::default();
        let mut note = |succeeded: &[(u64, i64)], failed: &[(u64, i64)]| {
            let fresh = [succeeded, failed].map(|ended| {
                ended.iter().map(|(uid, at)| (Uid::random(*uid, 0), Timestamp(*at))).collect()
            });
            back_off.note(&Tally { fresh, ..Tally::default() });
            (back_off.failures, back_off.last_failure.map(|at| at.0))
        };
        assert_eq!(note(&[], &[(1, 10), (2, 12)]), (2, Some(12)));
        // A pod counts once, even if several syncs see it before the status lists it.
        assert_eq!(note(&[], &[(1, 10), (2, 12), (3, 11)]), (3, Some(11)));
        assert_eq!(note(&[(4, 20)], &[(5, 15), (6, 21)]), (1, Some(21)));
        assert_eq!(note(&[(7, 30)], &[]), (0, None));
    }
}
