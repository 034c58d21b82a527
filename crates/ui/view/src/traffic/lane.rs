//! The time bar's lane of answered and failed requests.

use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::timebar::Scale;

/// The time for which a failure counts as recent.
const RECENT: Duration = Duration::from_secs(3);
/// The distance below which failures share a mark.
const MARK_GAP_PX: f64 = 52.0;

#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct RequestsLane {
    pub start: Duration,
    /// The length of each period.
    pub period: Duration,
    /// The answered and the failed requests of each period.
    pub counts: Vec<[u32; 2]>,
    /// The number of the first failure of each period that has any.
    pub first_failures: Vec<u64>,
}

/// Failures that are close together.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct FailureMark {
    pub x: f64,
    /// The number of the first, counted from 1.
    pub first: u64,
    pub count: u64,
}

impl RequestsLane {
    pub fn failed(&self) -> u64 {
        self.counts.iter().map(|[_, failed]| u64::from(*failed)).sum()
    }

    fn x(&self, scale: &Scale, period: usize) -> f64 {
        scale.x(self.start + self.period * period as u32)
    }

    /// Returns whether a request failed in the seconds before `at`.
    pub fn has_recent_failure(&self, at: Duration) -> bool {
        let period_of = |at: Duration| {
            (at.saturating_sub(self.start).as_micros() / self.period.as_micros().max(1)) as usize
        };
        let past = self.counts.iter().take(period_of(at) + 1);
        past.skip(period_of(at.saturating_sub(RECENT))).any(|[_, failed]| *failed > 0)
    }

    /// Returns the marks in view. Together they count every failure there.
    pub fn marks(&self, scale: &Scale) -> Vec<FailureMark> {
        let mut marks: Vec<FailureMark> = Vec::new();
        let failing = self.counts.iter().enumerate().filter(|(_, it)| it[1] > 0);
        for ((at, [_, failed]), &first) in failing.zip(&self.first_failures) {
            let x = self.x(scale, at);
            let count = u64::from(*failed);
            match marks.last_mut() {
                _ if !(0.0..=scale.width).contains(&x) => {}
                Some(last) if x - last.x < MARK_GAP_PX => last.count += count,
                _ => marks.push(FailureMark { x, first, count }),
            }
        }
        marks
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::timebar::Window;

    #[test]
    fn close_failures_share_a_mark_and_none_is_lost() {
        let mut counts = vec![[12, 0]; 200];
        (counts[10][1], counts[12][1], counts[150][1]) = (2, 3, 1);
        let lane = RequestsLane {
            start: Duration::ZERO,
            period: Duration::from_millis(500),
            counts,
            first_failures: vec![1, 3, 6],
        };
        let scale = Scale::new(Window::All, Duration::from_secs(100), 400.0);
        let marks: Vec<_> = lane.marks(&scale).iter().map(|it| (it.first, it.count)).collect();
        assert_eq!((marks, lane.failed()), (vec![(1, 5), (6, 1)], 6));
        let is_recent = [4, 7, 12].map(|at| lane.has_recent_failure(Duration::from_secs(at)));
        assert_eq!(is_recent, [false, true, false]);
    }
}
