//! Packs sheets into rows inside their namespaces' frames, and the frames into etcd's box.

use std::ops::Range;

use super::figure::{GAP, LINE};
use crate::geometry::Rect;

/// The distance between a frame and what it holds, at its sides and bottom.
pub(super) const PADDING: f64 = 6.0;
/// The height that a row of trees gains at most.
const GROWTH_MAX: f64 = 110.0;

/// The least room that something needs.
#[derive(Clone, Copy, Debug)]
pub(super) struct Size {
    pub w: f64,
    pub h: f64,
    /// Whether it takes the room that is left.
    pub grows: bool,
    /// Whether it has a row to itself.
    pub is_alone: bool,
}

impl Size {
    pub(super) const fn fixed(w: f64, h: f64) -> Self {
        Self { w, h, grows: false, is_alone: false }
    }
}

/// What one frame holds.
pub(super) struct Group {
    /// The width of its title; `None` if no frame is drawn.
    pub title: Option<f64>,
    pub sizes: Vec<Size>,
}

/// The places of a frame and of what it holds.
pub(super) struct Packed {
    pub frame: Rect,
    pub items: Vec<Rect>,
}

/// Returns the area within a frame and below its title.
pub(super) fn inside(frame: Rect) -> Rect {
    let top = LINE + 1.0;
    Rect::new(frame.x + PADDING, frame.y + top, frame.w - 2.0 * PADDING, frame.h - top - PADDING)
}

fn row_width(sizes: &[Size]) -> f64 {
    sizes.iter().map(|size| size.w + GAP).sum::<f64>() - GAP
}

fn row_height(sizes: &[Size]) -> f64 {
    sizes.iter().map(|size| size.h).fold(0.0, f64::max)
}

/// Breaks a sequence into rows of at most this width.
fn rows(sizes: &[Size], width: f64) -> Vec<Range<usize>> {
    let mut rows: Vec<Range<usize>> = Vec::new();
    for (at, size) in sizes.iter().enumerate() {
        let joins = |row: &&mut Range<usize>| {
            !size.is_alone
                && !sizes[row.start].is_alone
                && row_width(&sizes[row.start..=at]) <= width
        };
        match rows.last_mut().filter(joins) {
            Some(row) => row.end += 1,
            None => rows.push(at..at + 1),
        }
    }
    rows
}

fn height(sizes: &[Size], rows: &[Range<usize>]) -> f64 {
    rows.iter().map(|row| row_height(&sizes[row.clone()]) + GAP).sum::<f64>() - GAP
}

/// Places rows in an area, and shares what is left of it among the items that grow.
fn place(sizes: &[Size], rows: &[Range<usize>], area: Rect, growth_max: f64) -> Vec<Rect> {
    let growing = |row: &Range<usize>| sizes[row.clone()].iter().filter(|it| it.grows).count();
    let growing_rows = rows.iter().filter(|row| growing(row) > 0).count().max(1);
    let taller = ((area.h - height(sizes, rows)) / growing_rows as f64).min(growth_max).floor();
    let mut rects = Vec::new();
    let mut y = area.y;
    for row in rows {
        let items = &sizes[row.clone()];
        let wider = ((area.w - row_width(items)) / growing(row).max(1) as f64).floor();
        let h = row_height(items) + if growing(row) > 0 { taller } else { 0.0 };
        let mut x = area.x;
        for size in items {
            let w = size.w + if size.grows { wider } else { 0.0 };
            rects.push(Rect::new(x, y, w, h));
            x += w + GAP;
        }
        y += h + GAP;
    }
    rects
}

impl Group {
    fn inside(&self, frame: Rect) -> Rect {
        if self.title.is_some() { inside(frame) } else { frame }
    }

    /// Returns the frame's width with everything in one column, or else in one row.
    fn width(&self, is_column: bool) -> f64 {
        let widest = self.sizes.iter().map(|size| size.w).fold(0.0, f64::max);
        let content = if is_column { widest } else { row_width(&self.sizes) };
        self.title.map_or(content, |title| title.max(content) + 2.0 * PADDING)
    }

    fn height(&self, width: f64) -> f64 {
        let inside = self.inside(Rect::new(0.0, 0.0, width, 0.0));
        height(&self.sizes, &rows(&self.sizes, inside.w)) - inside.h
    }

    fn grows(&self) -> bool {
        self.sizes.iter().any(|size| size.grows && size.is_alone)
    }

    fn fill(&self, frame: Rect) -> Packed {
        let mut area = self.inside(frame);
        let rows = rows(&self.sizes, area.w);
        if self.title.is_none() {
            area.y += (area.h - height(&self.sizes, &rows)).min(LINE + 1.0);
        }
        let mut items = place(&self.sizes, &rows, area, GROWTH_MAX);
        for (rect, size) in items.iter_mut().zip(&self.sizes).filter(|(_, size)| !size.grows) {
            rect.h = size.h;
        }
        Packed { frame, items }
    }
}

/// Places all groups in `area`; `None` if they do not fit.
pub(super) fn pack(groups: &[Group], area: Rect) -> Option<Vec<Packed>> {
    let is_too_wide = |group: &Group| group.sizes.iter().any(|it| it.w > group.inside(area).w);
    if groups.iter().any(is_too_wide) {
        return None;
    }
    pack_as(groups, area, false).or_else(|| pack_as(groups, area, true))
}

fn pack_as(groups: &[Group], area: Rect, is_column: bool) -> Option<Vec<Packed>> {
    let least = |group: &Group| Size::fixed(group.width(is_column).min(area.w), 0.0);
    let mut frames: Vec<Size> = groups.iter().map(least).collect();
    let shelves = rows(&frames, area.w);
    let has_tree = groups.iter().any(Group::grows);
    for shelf in &shelves {
        let fullest = shelf.clone().max_by_key(|at| groups[*at].width(false) as u32)?;
        let spare = area.w - row_width(&frames[shelf.clone()]);
        frames[fullest].w += spare;
        for at in shelf.clone() {
            frames[at].h = groups[at].height(frames[at].w);
            frames[at].grows =
                if has_tree { groups[at].grows() } else { groups[at].title.is_some() };
        }
    }
    if height(&frames, &shelves) > area.h {
        return None;
    }
    let rects = place(&frames, &shelves, area, f64::MAX);
    Some(groups.iter().zip(rects).map(|(group, frame)| group.fill(frame)).collect())
}
