//! What the leader counts, for `/metrics`. Models pkg/scheduler/metrics.

use orrery_api::prometheus::{Histogram, Page};

/// The bounds of `scheduler_pod_scheduling_attempts`.
const ATTEMPTS: [f64; 5] = [1.0, 2.0, 4.0, 8.0, 16.0];

/// What has come of the pods that were tried.
#[derive(Clone, Debug, Default)]
pub struct Counts {
    /// How often each pod was tried that has been bound.
    bound: Histogram<5>,
    unschedulable: u64,
    errors: u64,
}

impl Counts {
    /// A pod has been bound at this attempt.
    pub(super) fn count_bound(&mut self, attempt: u32) {
        self.bound.observe(&ATTEMPTS, attempt.into());
    }

    /// An attempt has failed, for the reason that the pod's condition gives.
    pub(super) fn count_failed(&mut self, reason: &str) {
        *(if reason == "Unschedulable" { &mut self.unschedulable } else { &mut self.errors }) += 1;
    }

    /// Adds the figures to a page.
    pub fn write(&self, page: &mut Page) {
        let mut attempts = page.histogram("scheduler_pod_scheduling_attempts", "");
        attempts.add_histogram(&[], &ATTEMPTS, &self.bound);
        let mut total = page.counter("scheduler_schedule_attempts_total", "");
        let counts = [self.errors, self.bound.count(), self.unschedulable];
        for (result, count) in ["error", "scheduled", "unschedulable"].into_iter().zip(counts) {
            total.add(&[("profile", "default-scheduler"), ("result", result)], count);
        }
    }
}
