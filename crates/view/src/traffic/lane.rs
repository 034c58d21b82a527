//! The time bar's lane of answered and failed requests.

use std::fmt::Write as _;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::lanes::Scale;

/// The least width of a bar.
const BAR_PX: f64 = 5.0;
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

    /// Returns the SVG paths of the answered requests and, above them, of the failed ones.
    pub fn bars(&self, scale: &Scale, height: f64) -> [String; 2] {
        let width = (self.x(scale, self.counts.len()) - self.x(scale, 0)).max(0.001);
        let per_bar = (BAR_PX * self.counts.len() as f64 / width).ceil().max(1.0) as usize;
        let rates = |periods: &[[u32; 2]]| {
            let sum = |kind: usize| periods.iter().map(|it| f64::from(it[kind])).sum::<f64>();
            [0, 1].map(|kind| sum(kind) / periods.len() as f64)
        };
        let rates: Vec<[f64; 2]> = self.counts.chunks(per_bar).map(rates).collect();
        let most = rates.iter().map(|it| it[0] + it[1]).fold(f64::MIN_POSITIVE, f64::max);
        let mut paths = [String::new(), String::new()];
        for (at, rates) in rates.iter().enumerate() {
            let left = self.x(scale, at * per_bar);
            let width = self.x(scale, ((at + 1) * per_bar).min(self.counts.len())) - left - 1.0;
            let mut bottom = height;
            for (path, rate) in paths.iter_mut().zip(rates) {
                if *rate > 0.0 && left + width >= 0.0 && left <= scale.width {
                    let (tall, wide) = ((rate / most * (height - 2.0)).max(2.0), width.max(1.0));
                    _ = write!(path, "M{left:.1} {bottom:.1}v-{tall:.1}h{wide:.1}v{tall:.1}z");
                    bottom -= tall;
                }
            }
        }
        paths
    }

    /// Returns the marks in view. Together they count every failure there.
    pub fn marks(&self, scale: &Scale) -> Vec<FailureMark> {
        let mut marks: Vec<FailureMark> = Vec::new();
        let failing = self.counts.iter().enumerate().filter(|(_, it)| it[1] > 0);
        for ((at, [_, failed]), &first) in failing.zip(&self.first_failures) {
            let (x, count) = (self.x(scale, at), u64::from(*failed));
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
    use crate::lanes::Window;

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
        assert_eq!(lane.bars(&scale, 18.0)[1].matches('M').count(), 3);
    }
}
