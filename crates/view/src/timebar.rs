//! The timeline: the history as lanes, and the geometry for drawing them.
//!
//! There are two coordinate spaces: simulated time since the start, and pixels from the left edge
//! of the lanes. Only a [`Scale`] converts between them. The size of the output is bounded by the
//! width of the lanes, however long the history is.

use std::fmt::Write as _;
use std::time::Duration;

use crate::traffic::lane::RequestsLane;
use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use super::format;
use super::story::ActivityEvent;

/// A period with one Raft term.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct TermBand {
    pub from: Duration,
    pub term: u64,
    /// `None` during the election, and after the leader has stopped or stepped down.
    pub leader: Option<SmolStr>,
}

/// The pod counts from a given time on.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct ReadyPoint {
    pub at: Duration,
    pub ready: u32,
    /// The desired number of pods.
    pub wanted: u32,
}

/// The kind of a marker, least important first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub enum MarkerKind {
    /// The user ran a command.
    Command,
    /// The user injected or cleared a fault.
    Fault,
    /// A new Raft leader was elected.
    Leader,
    /// A pod was unschedulable on its first attempt.
    Trouble,
    /// A milestone of the zoomed pod.
    #[doc(hidden)]
    Pod,
    /// A failure of the zoomed pod.
    #[doc(hidden)]
    PodFailure,
}

impl MarkerKind {
    /// Returns the name of the icon and color.
    pub const fn slug(self) -> &'static str {
        match self {
            Self::Command | Self::Pod => "command",
            Self::Fault => "fault",
            Self::Leader => "leader",
            Self::Trouble | Self::PodFailure => "trouble",
        }
    }
}

/// A notable event that the user can jump to.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Marker {
    pub at: Duration,
    /// The position in the history just after the event.
    pub position: u64,
    pub kind: MarkerKind,
    /// The event.
    pub deed: ActivityEvent,
}

/// The history, reduced to the data that the lanes draw. Every list is in time order.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct LanesView {
    /// The last recorded time.
    pub end: Duration,
    pub terms: Vec<TermBand>,
    /// The times of etcd writes.
    pub writes: Vec<Duration>,
    /// The times of scheduling decisions.
    pub decisions: Vec<Duration>,
    /// The times at which etcd members campaigned.
    pub elections: Vec<Duration>,
    /// The times at which etcd members stopped or restored a snapshot.
    pub upheavals: Vec<Duration>,
    pub ready: Vec<ReadyPoint>,
    pub markers: Vec<Marker>,
    /// The start and end of the future that was abandoned when this branch forked.
    pub ghost: Option<(Duration, Duration)>,
    /// The results of steady traffic.
    pub requests: RequestsLane,
}

impl LanesView {
    /// Returns the end of the drawn range. The abandoned future may be longer than this branch.
    pub fn extent(&self) -> Duration {
        self.ghost.map_or(self.end, |(_, to)| to.max(self.end))
    }

    /// Returns the nearest marker after (`forward`) or before the history position `now`.
    pub fn neighbour(&self, now: u64, forward: bool) -> Option<&Marker> {
        if forward {
            self.markers.iter().find(|marker| marker.position > now)
        } else {
            self.markers.iter().rev().find(|marker| marker.position < now)
        }
    }

    /// Returns the state at `at` for the hover preview, with the closest marker within `near`.
    pub fn preview(&self, at: Duration, near: Duration) -> Preview<'_> {
        let term = self.terms.iter().rev().find(|band| band.from <= at);
        let ready = self.ready.iter().rev().find(|point| point.at <= at);
        let distance = |marker: &&Marker| marker.at.abs_diff(at);
        let marker =
            (self.markers.iter()).filter(|marker| distance(marker) <= near).min_by_key(distance);
        Preview { at, term, ready: ready.map(|point| (point.ready, point.wanted)), marker }
    }
}

/// The state at one time, for the hover preview.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Preview<'a> {
    pub at: Duration,
    pub term: Option<&'a TermBand>,
    /// The ready and desired pod counts.
    pub ready: Option<(u32, u32)>,
    /// A nearby marker.
    pub marker: Option<&'a Marker>,
}

/// Pads `extent` so that "now" does not touch the frame. The result grows in steps of about a
/// tenth, so the lanes rarely rescale during playback.
fn padded(extent: Duration) -> Duration {
    let micros = u64::try_from((extent + extent / 40).as_micros()).unwrap_or(u64::MAX / 2);
    let step = (1 << micros.max(16).ilog2()) / 8;
    Duration::from_micros(micros.next_multiple_of(step))
}

/// The visible range of the history.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Window {
    /// The whole history, as it grows.
    #[default]
    All,
    /// A fixed start and end.
    Span(Duration, Duration),
}

impl Window {
    /// Minimum visible range.
    const SPAN_MIN: Duration = Duration::from_millis(20);
    /// The range shown for an empty history.
    const EMPTY: Duration = Duration::from_secs(5);

    /// Returns the start and end of the visible range.
    pub fn bounds(self, extent: Duration) -> (Duration, Duration) {
        match self {
            Self::All if extent.is_zero() => (Duration::ZERO, Self::EMPTY),
            Self::All => (Duration::ZERO, padded(extent)),
            Self::Span(from, to) => (from, to),
        }
    }

    /// Halves (`closer`) or doubles the visible range around `at`.
    #[must_use]
    pub fn zoomed(self, closer: bool, at: Duration, extent: Duration) -> Self {
        let (from, to) = self.bounds(extent);
        let length = to.saturating_sub(from);
        let new_length = if closer { length / 2 } else { length * 2 };
        let (_, full_length) = Self::All.bounds(extent);
        if new_length >= full_length {
            return Self::All;
        }
        let new_length = new_length.max(Self::SPAN_MIN);
        let left = at.clamp(from, to).saturating_sub(from);
        // The time under the pointer keeps its screen position.
        let left_micros = left.as_micros() * new_length.as_micros() / length.as_micros().max(1);
        let left = Duration::from_micros(left_micros as u64);
        Self::at(at.clamp(from, to).saturating_sub(left), new_length, extent)
    }

    /// Pans right or left by a quarter of the visible range.
    #[must_use]
    pub fn panned(self, right: bool, extent: Duration) -> Self {
        let Self::Span(from, to) = self else {
            return self;
        };
        let length = to.saturating_sub(from);
        let from = if right { from + length / 4 } else { from.saturating_sub(length / 4) };
        Self::at(from, length, extent)
    }

    /// Pans to bring `now` back into view if it is outside.
    #[must_use]
    pub fn following(self, now: Duration, extent: Duration) -> Self {
        match self {
            Self::Span(from, to) if now > to => {
                let length = to.saturating_sub(from);
                Self::at(now.saturating_sub(length * 3 / 4), length, extent)
            }
            Self::Span(from, to) if now < from => {
                let length = to.saturating_sub(from);
                Self::at(now.saturating_sub(length / 4), length, extent)
            }
            other => other,
        }
    }

    fn at(from: Duration, length: Duration, extent: Duration) -> Self {
        let (_, full_length) = Self::All.bounds(extent);
        let from = from.min(full_length.saturating_sub(length));
        Self::Span(from, from + length)
    }
}

/// A mapping between simulated time and pixels.
#[derive(Clone, PartialEq, Debug)]
pub struct Scale {
    /// The times at the left and the right edge.
    from: Duration,
    to: Duration,
    /// The width of the lanes in pixels.
    pub width: f64,
}

/// The geometry of a [`TermBand`].
#[derive(Clone, PartialEq, Debug)]
pub struct BandShape {
    /// The left edge in pixels.
    pub x: f64,
    /// The width in pixels.
    pub width: f64,
    pub term: u64,
    pub leader: Option<SmolStr>,
}

/// A cluster of markers drawn as one.
#[derive(Clone, PartialEq, Debug)]
pub struct MarkerShape {
    /// The position in pixels.
    pub x: f64,
    /// The index of the most important marker in the cluster.
    pub index: usize,
    /// The number of markers.
    pub count: usize,
}

/// A labeled tick on the time axis.
#[derive(Clone, PartialEq, Debug)]
pub struct AxisTick {
    /// The position in pixels.
    pub x: f64,
    pub label: String,
}

impl Scale {
    /// Creates a linear scale that fits `window` of a history of length `extent` into `width`
    /// pixels.
    pub fn new(window: Window, extent: Duration, width: f64) -> Self {
        let (from, to) = window.bounds(extent);
        Self { from, to, width: width.max(1.0) }
    }

    /// Returns the length of the visible range.
    fn seconds(&self) -> f64 {
        self.to.saturating_sub(self.from).as_secs_f64().max(1e-6)
    }

    /// Converts a time to pixels. Times out of view are negative or exceed the width.
    pub fn x(&self, at: Duration) -> f64 {
        (at.as_secs_f64() - self.from.as_secs_f64()) / self.seconds() * self.width
    }

    /// Converts pixels to a time, clamped to the visible range.
    pub fn time(&self, x: f64) -> Duration {
        self.from + Duration::from_secs_f64(self.seconds() * (x / self.width).clamp(0.0, 1.0))
    }

    /// Returns the duration covered by `pixels` centered on `x`.
    pub fn span(&self, x: f64, pixels: f64) -> Duration {
        self.time(x + pixels / 2.0).saturating_sub(self.time(x - pixels / 2.0))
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

    /// Returns the visible markers, merging those less than `gap` pixels apart.
    pub fn markers(&self, markers: &[Marker], gap: f64) -> Vec<MarkerShape> {
        let mut shapes: Vec<MarkerShape> = Vec::new();
        for (index, marker) in markers.iter().enumerate() {
            let x = self.x(marker.at);
            if !(0.0..=self.width).contains(&x) {
                continue;
            }
            match shapes.last_mut() {
                Some(last) if x - last.x < gap => {
                    last.count += 1;
                    // The more important kind wins, such as a fault over a nearby command.
                    if marker.kind > markers[last.index].kind {
                        last.index = index;
                    }
                }
                _ => shapes.push(MarkerShape { x, index, count: 1 }),
            }
        }
        shapes
    }

    /// Returns axis ticks at least `gap` pixels apart, at round times.
    pub fn axis(&self, gap: f64) -> Vec<AxisTick> {
        const STEPS_MS: [u64; 19] = [
            1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000, 30_000, 60_000,
            300_000, 600_000, 1_800_000, 3_600_000,
        ];
        let Self { from, to, .. } = *self;
        let min_step_ms = self.seconds() * gap / self.width * 1000.0;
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

    fn marker(at: u64, kind: MarkerKind) -> Marker {
        Marker {
            at: ms(at),
            position: at,
            kind,
            deed: ActivityEvent::Ran("kubectl get pods".into()),
        }
    }

    #[test]
    fn pixels_and_times_round_trip() {
        let scale = scale(2000, 4000);
        for x in [0.0, 250.0, 1000.0] {
            assert!((scale.x(scale.time(x)) - x).abs() < 0.01);
        }
        assert_eq!(scale.time(-5.0), ms(2000));
        assert_eq!(scale.time(5000.0), ms(4000));
    }

    #[test]
    fn tick_count_is_bounded_by_the_width() {
        let times: Vec<Duration> = (0..100_000).map(|n| Duration::from_micros(n * 100)).collect();
        let ticks = scale(0, 10_000).ticks(&times);
        assert_eq!(ticks.len(), 500);
        assert_eq!(ticks.iter().map(|tick| tick.1).sum::<u32>(), 100_000);
    }

    #[test]
    fn full_history_is_padded_and_rarely_rescales() {
        let mut scales = 0;
        let mut last = Duration::ZERO;
        for seconds in 1..=3600 {
            let extent = Duration::from_secs(seconds);
            let (_, end) = Window::All.bounds(extent);
            let padding = (end - extent).as_secs_f64() / extent.as_secs_f64();
            assert!((0.025..0.16).contains(&padding), "{seconds} s: {padding}");
            scales += usize::from(end != last);
            last = end;
        }
        assert!(scales < 100, "{scales}");
    }

    #[test]
    fn bands_end_where_the_next_begins() {
        let band = |from, term| TermBand { from: ms(from), term, leader: None };
        let shapes = scale(0, 4000).bands(&[band(0, 1), band(1000, 2), band(9000, 3)], ms(9500));
        let edges: Vec<(f64, f64)> = shapes.iter().map(|s| (s.x, s.width)).collect();
        assert_eq!(edges, [(0.0, 250.0), (250.0, 750.0)]);
    }

    #[test]
    fn close_markers_merge_into_the_most_important_one() {
        let markers = [
            marker(100, MarkerKind::Command),
            marker(102, MarkerKind::Fault),
            marker(104, MarkerKind::Command),
            marker(900, MarkerKind::Leader),
        ];
        let shapes = scale(0, 1000).markers(&markers, 12.0);
        let seen: Vec<(usize, usize)> = shapes.iter().map(|s| (s.index, s.count)).collect();
        assert_eq!(seen, [(1, 3), (3, 1)]);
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

    #[test]
    fn windows_zoom_around_the_pointer_and_stay_inside() {
        let end = ms(8000);
        let close = Window::All.zoomed(true, ms(2000), end);
        let before = Scale::new(Window::All, end, 1000.0).x(ms(2000));
        let after = Scale::new(close, end, 1000.0).x(ms(2000));
        assert!((before - after).abs() < 0.5);
        assert_eq!(close.zoomed(false, ms(2000), end), Window::All);
        let right = Window::Span(ms(7300), ms(8300)).panned(true, end);
        let (_, full_length) = Window::All.bounds(end);
        assert_eq!(right, Window::Span(full_length - ms(1000), full_length));
        let followed = Window::Span(ms(0), ms(1000)).following(ms(4000), end);
        assert_eq!(followed, Window::Span(ms(3250), ms(4250)));
    }

    #[test]
    fn preview_shows_the_state_at_a_time() {
        let lanes = LanesView {
            terms: vec![TermBand { from: ms(0), term: 2, leader: Some("master-1".into()) }],
            markers: vec![marker(1000, MarkerKind::Command)],
            ..LanesView::default()
        };
        let near = lanes.preview(ms(1010), ms(20));
        assert_eq!(near.term.map(|band| band.term), Some(2));
        assert!(near.marker.is_some() && near.ready.is_none());
        assert!(lanes.preview(ms(1100), ms(20)).marker.is_none());
        assert_eq!(lanes.neighbour(1000, true), None);
        assert!(lanes.neighbour(1001, false).is_some());
    }
}
