//! The timeline's lanes, which earlier releases drew and the time bar does not.

use std::fmt::Write as _;
use std::time::Duration;

use orrery_api::Str;
use orrery_view::{format, timebar};

pub use orrery_view::timebar::{
    LanesView, Marker, MarkerKind, MarkerShape, Preview, ReadyPoint, TermBand, Window,
};

/// The geometry of a [`TermBand`].
#[derive(Clone, PartialEq, Debug)]
pub struct BandShape {
    /// The left edge in pixels.
    pub x: f64,
    /// The width in pixels.
    pub width: f64,
    pub term: u64,
    pub leader: Option<Str>,
}

/// A labeled tick on the time axis.
#[derive(Clone, PartialEq, Debug)]
pub struct AxisTick {
    /// The position in pixels.
    pub x: f64,
    pub label: String,
}

/// A mapping between simulated time and pixels.
#[derive(Clone, PartialEq, Debug)]
pub struct Scale {
    from: Duration,
    to: Duration,
    /// The width of the lanes in pixels.
    pub width: f64,
}

impl Scale {
    /// Creates a scale that fits `window` of a history of length `extent` into `width` pixels.
    pub fn new(window: Window, extent: Duration, width: f64) -> Self {
        let (from, to) = window.bounds(extent);
        Self { from, to, width: width.max(1.0) }
    }

    fn linear(&self) -> timebar::Scale {
        timebar::Scale::new(Window::Span(self.from, self.to), self.to, self.width)
    }

    /// Converts a time to pixels. Times out of view are negative or exceed the width.
    pub fn x(&self, at: Duration) -> f64 {
        self.linear().x(at)
    }

    /// Converts pixels to a time, clamped to the visible range.
    pub fn time(&self, x: f64) -> Duration {
        self.linear().time(x)
    }

    /// Returns the duration covered by `pixels` centered on `x`.
    pub fn span(&self, x: f64, pixels: f64) -> Duration {
        self.linear().span(x, pixels)
    }

    /// Returns the visible markers, merging those less than `gap` pixels apart.
    pub fn markers(&self, markers: &[Marker], gap: f64) -> Vec<MarkerShape> {
        self.linear().markers(markers, gap)
    }

    /// Returns the visible term bands.
    pub fn bands(&self, terms: &[TermBand], end: Duration) -> Vec<BandShape> {
        let ends = terms.iter().skip(1).map(|band| band.from).chain([end]);
        (terms.iter().zip(ends))
            .filter_map(|(band, to)| {
                let left = self.x(band.from).max(0.0);
                let right = self.x(to).min(self.width);
                (right > left).then(|| BandShape {
                    x: left,
                    width: right - left,
                    term: band.term,
                    leader: band.leader.clone(),
                })
            })
            .collect()
    }

    /// Buckets `times` into ticks two pixels wide, and returns each tick's position and count.
    pub fn ticks(&self, times: &[Duration]) -> Vec<(f64, u32)> {
        let start = times.partition_point(|&at| at < self.from);
        let mut ticks: Vec<(f64, u32)> = Vec::new();
        for &at in &times[start..] {
            let x = self.x(at);
            if x > self.width {
                break;
            }
            let bucket = (x / 2.0).floor() * 2.0 + 1.0;
            match ticks.last_mut() {
                Some((last, count)) if (*last - bucket).abs() < 0.5 => *count += 1,
                _ => ticks.push((bucket, 1)),
            }
        }
        ticks
    }

    /// Returns the ticks as one SVG path for a lane of `height` pixels. Busier ticks are taller.
    pub fn ticks_path(&self, times: &[Duration], height: f64) -> String {
        let mut path = String::new();
        for (x, count) in self.ticks(times) {
            let fraction = match count {
                1 => 0.5,
                2..=3 => 0.66,
                4..=7 => 0.83,
                _ => 1.0,
            };
            let tall = height * fraction;
            // Writing to a string cannot fail.
            let _ = write!(path, "M{x:.0} {:.1}v{tall:.1}", (height - tall) / 2.0);
        }
        path
    }

    /// Returns the ready and desired pod counts as two stepped SVG paths for a lane of `height`
    /// pixels. They begin at the first point.
    pub fn ready_paths(
        &self,
        points: &[ReadyPoint],
        end: Duration,
        height: f64,
    ) -> (String, String) {
        let max_count = points.iter().map(|point| point.ready.max(point.wanted)).max();
        let max_count = f64::from(max_count.unwrap_or(0).max(1));
        let y = |amount: u32| height - 1.5 - f64::from(amount) / max_count * (height - 3.0);
        let right = self.x(end).min(self.width);
        let left = points.first().map_or(right, |point| self.x(point.at).max(0.0).min(right));
        let line = |amount: fn(&ReadyPoint) -> u32| {
            let before = points.partition_point(|point| point.at <= self.from);
            let first = points.get(before.saturating_sub(1)).map_or(0, amount);
            let mut path = format!("M{left:.0} {:.1}", y(first));
            let mut last = first;
            for (index, point) in points.iter().enumerate().skip(before) {
                let x = self.x(point.at).max(0.0);
                if x > right {
                    break;
                }
                // Of the points within one pixel, the last holds from there on.
                let is_replaced =
                    points.get(index + 1).is_some_and(|it| self.x(it.at) as i64 == x as i64);
                if amount(point) != last && !is_replaced {
                    last = amount(point);
                    let _ = write!(path, "H{x:.1}V{:.1}", y(last));
                }
            }
            let _ = write!(path, "H{right:.1}");
            path
        };
        (line(|point| point.ready), line(|point| point.wanted))
    }

    /// Returns axis ticks at least `gap` pixels apart, at round times.
    pub fn axis(&self, gap: f64) -> Vec<AxisTick> {
        const STEPS_MS: [u64; 19] = [
            1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000, 30_000, 60_000,
            300_000, 600_000, 1_800_000, 3_600_000,
        ];
        let Self { from, to, .. } = *self;
        let min_step_ms =
            to.saturating_sub(from).as_secs_f64().max(1e-6) * gap / self.width * 1000.0;
        let step = (STEPS_MS.into_iter())
            .find(|&step| step as f64 >= min_step_ms)
            .unwrap_or((min_step_ms / 3_600_000.0).ceil() as u64 * 3_600_000);
        let step = Duration::from_millis(step);
        let mut at = Duration::ZERO;
        if from > at {
            let steps = from.as_millis().div_ceil(step.as_millis());
            at = Duration::from_millis((steps * step.as_millis()) as u64);
        }
        let mut ticks = Vec::new();
        while at <= to {
            ticks.push(AxisTick { x: self.x(at), label: format::axis(at) });
            at += step;
        }
        ticks
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn ms(millis: u64) -> Duration {
        Duration::from_millis(millis)
    }

    fn scale(from: u64, to: u64) -> Scale {
        Scale::new(Window::Span(ms(from), ms(to)), ms(10_000), 1000.0)
    }

    #[test]
    fn the_host_fills_the_lanes_of_each_cluster_anew() {
        use super::super::engine::EngineHost;
        use orrery_protocol::host::{Change, Host};
        use orrery_ui_model::intent::Intent;

        let lanes = |host: &mut EngineHost| {
            while host.run(Duration::ZERO).busy {}
            let lanes = host.changes().into_iter().rev().find_map(|change| match change {
                Change::Lanes(lanes) => Some(lanes),
                _ => None,
            });
            lanes.unwrap()
        };
        let mut host = EngineHost::new(orrery_cluster::Config::teaching(1));
        let first = lanes(&mut host);
        assert!(
            [&first.writes, &first.decisions, &first.elections].iter().all(|it| !it.is_empty())
        );
        host.send(Intent::Troupe(orrery_view::raft::SandboxMembers::Alone(3)));
        assert!(lanes(&mut host).decisions.is_empty());
    }

    #[test]
    fn tick_count_is_bounded_by_the_width() {
        let times: Vec<Duration> = (0..100_000).map(|n| Duration::from_micros(n * 100)).collect();
        let ticks = scale(0, 10_000).ticks(&times);
        assert_eq!(ticks.len(), 500);
        assert_eq!(ticks.iter().map(|tick| tick.1).sum::<u32>(), 100_000);
    }

    #[test]
    fn bands_end_where_the_next_begins() {
        let band = |from, term| TermBand { from: ms(from), term, leader: None };
        let shapes = scale(0, 4000).bands(&[band(0, 1), band(1000, 2), band(9000, 3)], ms(9500));
        let edges: Vec<(f64, f64)> = shapes.iter().map(|s| (s.x, s.width)).collect();
        assert_eq!(edges, [(0.0, 250.0), (250.0, 750.0)]);
    }

    #[test]
    fn ready_pods_are_a_step_line() {
        let point = |at, ready| ReadyPoint { at: ms(at), ready, wanted: 2 };
        let points = [point(0, 0), point(500, 1), point(700, 2)];
        let (ready, wanted) = scale(0, 1000).ready_paths(&points, ms(800), 13.0);
        assert_eq!(ready, "M0 11.5H500.0V6.5H700.0V1.5H800.0");
        assert_eq!(wanted, "M0 1.5H800.0");
    }

    #[test]
    fn the_lines_meet_when_pods_become_ready_within_one_pixel() {
        let point = |at, ready| ReadyPoint { at: ms(at), ready, wanted: 3 };
        let points = [point(0, 0), point(50_010, 1), point(50_020, 2), point(50_030, 3)];
        let (ready, wanted) = scale(0, 100_000).ready_paths(&points, ms(80_000), 13.0);
        assert_eq!(ready, "M0 11.5H500.3V1.5H800.0");
        assert_eq!(wanted, "M0 1.5H800.0");
    }

    #[test]
    fn ready_pods_are_not_drawn_before_they_were_counted() {
        let points = [ReadyPoint { at: ms(600), ready: 2, wanted: 2 }];
        let ready = |scale: Scale| scale.ready_paths(&points, ms(800), 13.0).0;
        assert_eq!(ready(scale(0, 1000)), "M600 1.5H800.0");
        assert_eq!(ready(scale(0, 500)), "M1000 1.5H1000.0");
        assert_eq!(ready(scale(700, 800)), "M0 1.5H1000.0");
    }

    #[test]
    fn axis_ticks_are_round_times() {
        let labels: Vec<String> =
            (scale(0, 5000).axis(120.0).into_iter()).map(|tick| tick.label).collect();
        assert_eq!(labels, ["0 s", "1 s", "2 s", "3 s", "4 s", "5 s"]);
    }
}
