//! Job pod failure backoff: the delay before failed pods are replaced.
//!
//! Models pkg/controller/job/backoff_utils.go.

use super::tracking::Tally;
use crate::pod_owners::OwnerView;
use orrery_api::{Timestamp, Uid};

/// The initial and maximum backoff, in seconds.
const BACK_OFF: i64 = 10;
const BACK_OFF_MAX: i64 = 600;

/// A Job's consecutive pod failures. Models backoffRecord.
#[derive(Clone, Debug, Default)]
pub(super) struct BackOff {
    /// The number of failures since the last success, including ignored ones.
    failures: i64,
    last_failure: Option<Timestamp>,
    /// Pods already recorded here that the status does not list yet.
    recorded: Vec<Uid>,
}

impl BackOff {
    /// Records the pods that finished since the last call. Models newBackoffRecord.
    pub(super) fn record(&mut self, tally: &Tally<'_>) {
        let unrecorded = |ended: &[(Uid, Timestamp)]| -> Vec<Timestamp> {
            ended
                .iter()
                .filter(|(uid, _)| !self.recorded.contains(uid))
                .map(|(_, at)| *at)
                .collect()
        };
        let [succeeded, mut failed] =
            [unrecorded(&tally.newly_finished[0]), unrecorded(&tally.newly_finished[1])];
        self.recorded = tally.newly_finished.iter().flatten().map(|(uid, _)| *uid).collect();
        if let Some(success) = succeeded.into_iter().max() {
            failed.retain(|at| *at > success);
            (self.failures, self.last_failure) = (0, None);
        }
        self.failures += failed.len() as i64;
        self.last_failure = failed.into_iter().max().or(self.last_failure);
    }

    /// Returns the seconds until the next pod may be created; not positive if there is no wait.
    pub(super) fn remaining_seconds(&self, view: &OwnerView<'_>) -> i64 {
        let Some(last) = self.last_failure.filter(|_| self.failures > 0) else { return 0 };
        last.0 + backoff_seconds(self.failures) - Timestamp::at(view.now).0
    }
}

/// Returns the backoff in seconds after `failures` consecutive failures.
pub(super) fn backoff_seconds(failures: i64) -> i64 {
    (BACK_OFF << (failures - 1).clamp(0, 10)).min(BACK_OFF_MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_success_resets_consecutive_failures() {
        let mut back_off = BackOff::default();
        let mut record = |succeeded: &[(u64, i64)], failed: &[(u64, i64)]| {
            let fresh = [succeeded, failed].map(|ended| {
                ended.iter().map(|(uid, at)| (Uid::random(*uid, 0), Timestamp(*at))).collect()
            });
            back_off.record(&Tally { newly_finished: fresh, ..Tally::default() });
            (back_off.failures, back_off.last_failure.map(|at| at.0))
        };
        assert_eq!(record(&[], &[(1, 10), (2, 12)]), (2, Some(12)));
        // A pod counts once, even if several syncs see it before the status lists it.
        assert_eq!(record(&[], &[(1, 10), (2, 12), (3, 11)]), (3, Some(11)));
        assert_eq!(record(&[(4, 20)], &[(5, 15), (6, 21)]), (1, Some(21)));
        assert_eq!(record(&[(7, 30)], &[]), (0, None));
    }
}
