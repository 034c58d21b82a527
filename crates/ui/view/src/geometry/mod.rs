//! The geometry that all pictures share: points, rectangles, paths, labels and roving focus.

pub mod label;
pub mod path;
pub mod roving;

/// A point in pixels, with `y` increasing downward.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Point {
    pub x: f64,
    pub y: f64,
}

impl Point {
    pub const fn new(x: f64, y: f64) -> Self {
        Self { x, y }
    }

    pub(crate) fn distance(self, other: Self) -> f64 {
        (self.x - other.x).hypot(self.y - other.y)
    }
}

/// A rectangle in pixels.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Rect {
    /// The left edge.
    pub x: f64,
    /// The top edge.
    pub y: f64,
    pub w: f64,
    pub h: f64,
}

impl Rect {
    pub const fn new(x: f64, y: f64, w: f64, h: f64) -> Self {
        Self { x, y, w, h }
    }

    pub const fn right(&self) -> f64 {
        self.x + self.w
    }

    pub const fn bottom(&self) -> f64 {
        self.y + self.h
    }

    /// Returns the horizontal center.
    pub const fn middle(&self) -> f64 {
        self.x + self.w / 2.0
    }

    pub const fn centre(&self) -> Point {
        Point::new(self.middle(), self.y + self.h / 2.0)
    }

    /// Returns the rectangle relative to the top left corner of `origin`.
    pub const fn relative_to(&self, origin: &Self) -> Self {
        Self::new(self.x - origin.x, self.y - origin.y, self.w, self.h)
    }

    /// Returns the rectangle that is at this position relative to `origin`.
    pub const fn within(&self, origin: &Self) -> Self {
        Self::new(self.x + origin.x, self.y + origin.y, self.w, self.h)
    }

    /// Splits the rectangle into columns whose widths are in the ratio of `weights`.
    pub fn split<const N: usize>(&self, weights: [f64; N], gap: f64) -> [Self; N] {
        let unit = (self.w - (N - 1) as f64 * gap) / weights.iter().sum::<f64>();
        let mut x = self.x;
        weights.map(|weight| {
            let column = Self { x, w: weight * unit, ..*self };
            x = column.right() + gap;
            column
        })
    }

    /// Returns whether the two rectangles share any area.
    pub const fn overlaps(&self, other: &Self) -> bool {
        self.x < other.right()
            && other.x < self.right()
            && self.y < other.bottom()
            && other.y < self.bottom()
    }

    /// Returns the CSS declarations that position the rectangle.
    pub fn style(&self) -> String {
        format!(
            "left:{:.1}px;top:{:.1}px;width:{:.1}px;height:{:.1}px",
            self.x, self.y, self.w, self.h
        )
    }
}
