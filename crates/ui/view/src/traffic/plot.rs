//! The plots of latency and failures beside the *Users* switch.

use std::fmt::Write as _;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::format::span;

/// The SVG `viewBox` of a plot: 20 seconds, by percent from the top.
pub const VIEW_BOX: &str = "0 0 20 100";
const SECONDS: usize = 20;
/// Latency has risen once it is this many times the lowest in the plot, and `RISE_MIN` above it.
const RISE_FACTOR: u32 = 3;
const RISE_MIN: Duration = Duration::from_millis(20);

/// The requests that ended in one second.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Sample {
    pub sent: u32,
    pub failed: u32,
    /// The 90th percentile of the latency of those that were answered or timed out.
    pub p90: Option<Duration>,
}

#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Plot {
    /// The value of the last second, or a dash if it has none.
    pub value: String,
    /// While that value is a problem: the earlier latency, or the number of failures.
    pub alarm: Option<String>,
    /// The SVG path of the values, with a gap for each second that has none.
    pub line: String,
    /// The SVG path of the area below the values that are a problem.
    pub area: String,
}

impl Plot {
    pub fn of_latency(samples: &[Sample]) -> Self {
        let all = || samples.iter().filter_map(|it| it.p90);
        let lowest = all().min().unwrap_or_default();
        let limit = (lowest * RISE_FACTOR).max(lowest + RISE_MIN);
        let top = all().fold(limit, Duration::max);
        let last = samples.last().and_then(|it| it.p90);
        let share = |it: &Sample| Some(it.p90?.div_duration_f64(top));
        Self {
            value: last.map_or_else(|| "–".to_owned(), span),
            alarm: (last > Some(limit)).then(|| span(lowest)),
            ..Self::draw(samples, &share, limit.div_duration_f64(top))
        }
    }

    pub fn of_failures(samples: &[Sample]) -> Self {
        let failing =
            |it: &Sample| (it.sent > 0).then(|| f64::from(it.failed) / f64::from(it.sent));
        let top = samples.iter().filter_map(failing).fold(0.1, f64::max);
        let Sample { sent, failed, .. } = samples.last().copied().unwrap_or_default();
        let value = match (failed * 100).checked_div(sent) {
            None => "–".to_owned(),
            Some(0) if failed > 0 => "<1%".to_owned(),
            Some(percent) => format!("{percent}%"),
        };
        let alarm = (failed > 0).then(|| failed.to_string());
        Self { value, alarm, ..Self::draw(samples, &|it| Some(failing(it)? / top), 0.0) }
    }

    /// Draws each sample at its share of the height. Those above `limit` are a problem.
    fn draw(samples: &[Sample], share: &dyn Fn(&Sample) -> Option<f64>, limit: f64) -> Self {
        let mut plot = Self::default();
        let mut pen = 'M';
        for (sample, x) in samples.iter().zip(SECONDS.saturating_sub(samples.len())..) {
            let Some(share) = share(sample) else {
                pen = 'M';
                continue;
            };
            let y = (100.0 - share * 100.0) as u32;
            _ = write!(plot.line, "{pen}{x} {y}h1");
            pen = 'L';
            if share > limit {
                _ = write!(plot.area, "M{x} {y}h1V100h-1z");
            }
        }
        plot
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sample(failed: u32, millis: u64) -> Sample {
        Sample { sent: 300, failed, p90: Some(Duration::from_millis(millis)) }
    }

    #[test]
    fn a_rise_names_the_earlier_latency_and_a_silent_second_is_a_gap() {
        let plot = Plot::of_latency(&[sample(0, 250), Sample::default(), sample(100, 1000)]);
        assert_eq!(plot.value, "1.0 s");
        assert_eq!(plot.alarm.as_deref(), Some("250 ms"));
        assert_eq!(plot.line, "M17 75h1M19 0h1");
        assert_eq!(plot.area, "M19 0h1V100h-1z");
        assert_eq!(Plot::of_latency(&[sample(0, 1), sample(0, 5)]).alarm, None);
    }

    #[test]
    fn only_none_and_all_read_as_0_and_100_percent() {
        let values = [0, 1, 299, 300].map(|failed| Plot::of_failures(&[sample(failed, 1)]).value);
        assert_eq!(values, ["0%", "<1%", "99%", "100%"]);
        assert_eq!(Plot::of_failures(&[]).value, "–");
    }
}
