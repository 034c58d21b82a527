//! The time bar: a summary of the history, and the geometry of its scrubber.
//!
//! There are two coordinate spaces: simulated time since the start, and pixels from the left edge
//! of the scrubber. Only a [`Scale`] converts between them. The size of the output is bounded by
//! the width, however long the history is.

use std::time::Duration;

use crate::traffic::lane::RequestsLane;
use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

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

/// The history, reduced to what the time bar shows. Every list is in time order.
///
/// The page draws neither the lists of times nor `ghost`, so only the library fills them.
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
/// tenth, so the scrubber rarely rescales during playback.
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
    /// The width of the scrubber in pixels.
    pub width: f64,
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
