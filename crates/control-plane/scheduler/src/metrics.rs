//! Scheduler metrics for `/metrics`. Models pkg/scheduler/metrics.

use orrery_telemetry::prometheus::{Histogram, Page};

/// The buckets of `scheduler_pod_scheduling_attempts`.
const ATTEMPT_BUCKETS: [f64; 5] = [1.0, 2.0, 4.0, 8.0, 16.0];

/// Counters of scheduling attempts, by result.
#[derive(Clone, Debug, Default)]
pub struct Counts {
    /// The number of attempts that each bound pod took.
    bound: Histogram<5>,
    unschedulable: u64,
    errors: u64,
}

impl Counts {
    /// Counts a pod that was bound on attempt number `attempt`.
    pub(super) fn count_bound(&mut self, attempt: u32) {
        self.bound.observe(&ATTEMPT_BUCKETS, attempt.into());
    }

    /// Counts a failed attempt by the reason of the `PodScheduled` condition.
    pub(super) fn count_failed(&mut self, reason: &str) {
        *(if reason == "Unschedulable" { &mut self.unschedulable } else { &mut self.errors }) += 1;
    }

    /// Writes the metrics to `page`.
    pub fn write(&self, page: &mut Page) {
        let mut attempts = page.histogram("scheduler_pod_scheduling_attempts", "");
        attempts.add_histogram(&[], &ATTEMPT_BUCKETS, &self.bound);
        let mut total = page.counter("scheduler_schedule_attempts_total", "");
        let counts = [self.errors, self.bound.count(), self.unschedulable];
        for (result, count) in ["error", "scheduled", "unschedulable"].into_iter().zip(counts) {
            total.add(&[("profile", "default-scheduler"), ("result", result)], count);
        }
    }
}
