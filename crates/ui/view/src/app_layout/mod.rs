//! The automatic layout of the App view, in CSS pixels.
//!
//! The edges of one caller leave it as one trunk, which branches. Each edge ends in a stretch of
//! its own, which carries its label. Edges of different callers cross but do not run together,
//! unless a callee's border is too short for all of them.
//!
//! - `depth`: the call depth of each card, and the users' path.
//! - Left to right: `parts` splits the graph and packs the pieces, `columns` orders the cards of a
//!   piece, `channel` routes between two columns, and `across` puts these together.
//! - Top to bottom: `down`.
//! - `path`: routes as paths.
//!
//! The layout crates either lack orthogonal routes (`dagre`, `layout-rs`, `rust-sugiyama`) or are
//! too much code for the page's download (`graphlay`).

mod across;
mod channel;
mod columns;
mod depth;
mod down;
mod parts;
mod path;
#[cfg(test)]
mod tests;

/// The distance from a line to its return line, which runs on the right of a request's way.
pub const RETURN_OFFSET: i32 = 9;
/// The distance between parallel lines. Both return lines fit between them.
const PITCH: i32 = 22;
/// The least distance between cards.
const GAP: i32 = 24;
/// The room between a label and the card that its edge enters.
const ARROW: i32 = 8;

/// A box to place.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Card {
    pub width: i32,
    pub height: i32,
    /// The namespace. Cards of a group stay together.
    pub group: Option<usize>,
    /// Whether the users' path starts here.
    pub is_start: bool,
}

/// A line between two cards, which are given by index.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Edge {
    pub from: usize,
    pub to: usize,
    /// The heaviest chain from the start is one straight line.
    pub weight: u32,
    pub label_width: i32,
    pub label_height: i32,
}

/// The direction of the users' path.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    Right,
    /// One card to a row, for phones.
    Down,
}

/// A rectangle, by its top left corner.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Rect {
    pub x: i32,
    pub y: i32,
    pub width: i32,
    pub height: i32,
}

/// Where an edge runs.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Route {
    /// The corners of an orthogonal line from the caller's border to the callee's.
    pub points: Vec<[i32; 2]>,
    /// Free room, centered on the line.
    pub label: Rect,
}

/// Cards and routes, in the order of the input. The size includes no margin.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Layout {
    pub width: i32,
    pub height: i32,
    pub cards: Vec<Rect>,
    pub routes: Vec<Route>,
}

/// Lays out a graph for a frame of `width`, which the result exceeds if it must.
pub(crate) fn layout(cards: &[Card], edges: &[Edge], direction: Direction, width: i32) -> Layout {
    match direction {
        Direction::Right => parts::layout(cards, edges, width),
        Direction::Down => down::layout(cards, edges),
    }
}

impl Edge {
    /// Returns the height that a level stretch needs for the label and the return line.
    fn row_height(&self) -> i32 {
        (self.label_height + 2).max(PITCH)
    }

    fn label_around(&self, x: i32, y: i32) -> Rect {
        Rect {
            x: x - self.label_width / 2,
            y: y - self.label_height / 2,
            width: self.label_width,
            height: self.label_height,
        }
    }
}

impl Rect {
    fn right(&self) -> i32 {
        self.x + self.width
    }

    fn bottom(&self) -> i32 {
        self.y + self.height
    }

    fn middle(&self) -> i32 {
        self.y + self.height / 2
    }

    fn between(a: [i32; 2], b: [i32; 2]) -> Self {
        Self {
            x: a[0].min(b[0]),
            y: a[1].min(b[1]),
            width: (a[0] - b[0]).abs(),
            height: (a[1] - b[1]).abs(),
        }
    }

    fn grown(&self, by: i32) -> Self {
        Self::between([self.x - by, self.y - by], [self.right() + by, self.bottom() + by])
    }

    fn overlaps(&self, other: &Self) -> bool {
        self.x < other.right()
            && other.x < self.right()
            && self.y < other.bottom()
            && other.y < self.bottom()
    }
}

impl Route {
    /// Continues the line to a point, and keeps only its corners.
    fn line_to(&mut self, x: i32, y: i32) {
        if let [.., a, b] = self.points[..]
            && ((a[0] == x && b[0] == x) || (a[1] == y && b[1] == y))
        {
            self.points.pop();
        }
        if self.points.last() != Some(&[x, y]) {
            self.points.push([x, y]);
        }
    }
}

impl Layout {
    fn blank(cards: &[Card], edges: &[Edge]) -> Self {
        let at_origin = |card: &Card| Rect::between([0, 0], [card.width, card.height]);
        Self {
            cards: cards.iter().map(at_origin).collect(),
            routes: vec![Route::default(); edges.len()],
            ..Self::default()
        }
    }

    /// Returns the room that the cards, labels and lines take.
    pub(crate) fn occupied(&self) -> Vec<Rect> {
        let mut rects = self.cards.clone();
        for route in &self.routes {
            rects.push(route.label);
            for ends in route.points.windows(2) {
                rects.push(Rect::between(ends[0], ends[1]).grown(RETURN_OFFSET));
            }
        }
        rects
    }

    pub(crate) fn shift(&mut self, x: i32, y: i32) {
        let labels = self.routes.iter_mut().map(|route| &mut route.label);
        for rect in self.cards.iter_mut().chain(labels) {
            rect.x += x;
            rect.y += y;
        }
        for point in self.routes.iter_mut().flat_map(|route| &mut route.points) {
            *point = [point[0] + x, point[1] + y];
        }
    }

    /// Moves the drawing to the origin and measures it.
    fn trimmed(mut self) -> Self {
        let rects = self.occupied();
        let left = rects.iter().map(|rect| rect.x).min().unwrap_or(0);
        let top = rects.iter().map(|rect| rect.y).min().unwrap_or(0);
        self.width = rects.iter().map(Rect::right).max().unwrap_or(0) - left;
        self.height = rects.iter().map(Rect::bottom).max().unwrap_or(0) - top;
        self.shift(-left, -top);
        self
    }
}

/// Sorts indices stably. The key is dynamic so that the page holds one copy of this.
fn sort(indices: &mut Vec<usize>, key: &dyn Fn(usize) -> i64) {
    crate::order::sort_by_key(indices, |&index| key(index));
}
