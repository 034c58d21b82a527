//! The Activity log as a virtualized list: its rows, its filter and its visible window.
//!
//! The log can be long, so the page never holds all of it. It requests one window of the filtered
//! list at a time.

use std::ops::Range;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::story::ActivityEvent;
use super::subject::{Location, Subject};

/// The category of a row, which the list can be filtered by.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub enum RecordKind {
    /// A user action.
    Command,
    /// A message sent, delivered or lost, or a timer.
    Message,
    /// Raft: roles, terms, commits.
    Raft,
    /// A write to etcd.
    Write,
    /// A decision or an action of a component.
    Action,
}

impl RecordKind {
    /// All kinds, in the filter's order.
    pub const ALL: [Self; 5] =
        [Self::Command, Self::Action, Self::Write, Self::Raft, Self::Message];

    /// Returns the name of the icon.
    pub const fn slug(self) -> &'static str {
        match self {
            Self::Command => "command",
            Self::Message => "message",
            Self::Raft => "raft",
            Self::Write => "write",
            Self::Action => "action",
        }
    }
}

/// One row of the Activity log.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct StreamRow {
    /// The position that a click seeks to.
    pub position: u64,
    pub at: Duration,
    pub kind: RecordKind,
    /// The component that acted; `None` for the user.
    pub place: Option<Location>,
    /// The event.
    pub deed: ActivityEvent,
    /// The subject that a click selects.
    pub subject: Option<Subject>,
}

/// A row filter. An empty field matches every row.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct StreamFilter {
    /// Text that the row must contain, case-insensitively.
    pub text: String,
    pub kinds: Vec<RecordKind>,
    /// The host whose components' rows to show.
    pub host: Option<smol_str::SmolStr>,
}

impl StreamFilter {
    /// Returns whether a row with this kind, source and text matches.
    pub fn admits(&self, kind: RecordKind, source: Option<&Location>, text: &str) -> bool {
        let kind_fits = self.kinds.is_empty() || self.kinds.contains(&kind);
        let host_fits = match (&self.host, source) {
            (None, _) => true,
            (Some(host), Some(Location::Part(of, _))) => host == of,
            (Some(_), _) => false,
        };
        let needle = self.text.trim().to_lowercase();
        kind_fits && host_fits && (needle.is_empty() || text.to_lowercase().contains(&needle))
    }
}

/// A request for a window of the filtered list.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct StreamQuery {
    pub filter: StreamFilter,
    /// The index of the first row, counted from the oldest.
    pub first: usize,
    /// The number of rows.
    pub count: usize,
}

/// Maximum number of hosts to choose from. The text filter finds the others.
pub const HOSTS_MAX: usize = 105;

/// The response to a [`StreamQuery`].
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct StreamWindow {
    /// The total number of rows that match the filter.
    pub total: usize,
    /// The index of the first of `rows`.
    pub first: usize,
    pub rows: Vec<StreamRow>,
    /// The hosts that the filter offers.
    pub hosts: Vec<smol_str::SmolStr>,
    /// The index of the last row at or before the time shown.
    pub current: Option<usize>,
}

/// The scroll geometry of a virtualized list.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Viewport {
    pub row_px: f64,
    pub height_px: f64,
    pub scroll_px: f64,
}

impl Viewport {
    /// Extra rows rendered above and below the visible ones, so that scrolling shows no gaps.
    const MARGIN: usize = 8;

    /// Returns the range of rows to render, out of `total`.
    pub fn rows(&self, total: usize) -> Range<usize> {
        let first = (self.scroll_px / self.row_px).floor().max(0.0) as usize;
        let visible = (self.height_px / self.row_px).ceil().max(0.0) as usize + 1;
        let start = first.saturating_sub(Self::MARGIN).min(total);
        start..(first + visible + Self::MARGIN).min(total)
    }

    /// Returns whether the list is scrolled to the end, so that it should follow new rows.
    pub fn at_end(&self, total: usize) -> bool {
        self.scroll_px + self.height_px >= total as f64 * self.row_px - self.row_px
    }

    /// Returns the scroll offset that centers row `index`, or `None` if the row is already visible
    /// or the viewport has no height yet.
    pub fn reveal(&self, index: usize) -> Option<f64> {
        let top = index as f64 * self.row_px;
        let from = self.scroll_px;
        let to = self.scroll_px + self.height_px;
        let is_visible = top >= from && top + self.row_px <= to;
        let middle = (top - (self.height_px - self.row_px) / 2.0).max(0.0);
        (!is_visible && self.height_px > 0.0).then_some(middle)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::subject::Part;

    #[test]
    fn filters_combine() {
        let mut filter = StreamFilter::default();
        let source = Location::part("master-2", Part::Etcd);
        let mut check = |change: &dyn Fn(&mut StreamFilter), expected| {
            change(&mut filter);
            let admitted = filter.admits(RecordKind::Raft, Some(&source), "became Leader");
            assert_eq!(admitted, expected);
        };
        check(&|_| {}, true);
        check(&|f| f.text = " LEADER ".into(), true);
        check(&|f| f.kinds = vec![RecordKind::Raft, RecordKind::Write], true);
        check(&|f| f.host = Some("master-2".into()), true);
        check(&|f| f.host = Some("master-1".into()), false);
        check(&|f| f.host = None, true);
        check(&|f| f.kinds = vec![RecordKind::Write], false);
    }

    #[test]
    fn only_visible_rows_are_rendered() {
        let mut viewport = Viewport { row_px: 24.0, height_px: 240.0, scroll_px: 0.0 };
        assert_eq!(viewport.rows(1000), 0..19);
        viewport.scroll_px = 2400.0;
        assert_eq!(viewport.rows(1000), 92..119);
        assert_eq!(viewport.rows(5), 5..5);
        assert!(!viewport.at_end(1000));
        viewport.scroll_px = 1000.0 * 24.0 - 240.0;
        assert!(viewport.at_end(1000));
    }

    #[test]
    fn revealing_a_hidden_row_centers_it() {
        let viewport = Viewport { row_px: 20.0, height_px: 100.0, scroll_px: 200.0 };
        assert_eq!(viewport.reveal(12), None);
        assert_eq!(viewport.reveal(3), Some(20.0));
        assert_eq!(viewport.reveal(20), Some(360.0));
        assert_eq!(viewport.reveal(0), Some(0.0));
        assert_eq!(Viewport { height_px: 0.0, ..viewport }.reveal(20), None);
    }
}
