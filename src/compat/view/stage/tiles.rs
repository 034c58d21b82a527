//! Pod tile sizes.
//!
//! The whole stage uses one size, chosen so that every worker's pods fit: a node with many pods
//! must appear fuller than one with few.

/// A tile size, largest first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum TileSize {
    /// Name and state on two lines.
    Full,
    /// Icon and name suffix on one line.
    Line,
    /// Only the icon.
    Dot,
    /// Only the icon, at half the distance.
    SmallDot,
    /// No tiles: a line of counts for each workload.
    Count,
}

/// The dimensions of a tile, in pixels.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Cell {
    /// The minimum width.
    pub w: f64,
    pub h: f64,
    /// The gap between tiles.
    pub gap: f64,
}

impl TileSize {
    /// Returns a tile's dimensions. All but small dots reach the minimum pointer target.
    pub const fn cell(self) -> Cell {
        match self {
            Self::Full => Cell { w: 84.0, h: 36.0, gap: 4.0 },
            Self::Line => Cell { w: 72.0, h: 24.0, gap: 4.0 },
            Self::Dot => Cell { w: 24.0, h: 24.0, gap: 0.0 },
            Self::SmallDot => Cell { w: 12.0, h: 12.0, gap: 0.0 },
            Self::Count => Cell { w: 96.0, h: 24.0, gap: 2.0 },
        }
    }

    /// Returns the CSS modifier.
    pub const fn slug(self) -> &'static str {
        match self {
            Self::Full => "full",
            Self::Line => "line",
            Self::Dot => "dot",
            Self::SmallDot => "small-dot",
            Self::Count => "count",
        }
    }

    /// Returns the number of tiles that fit side by side in `width` pixels.
    pub fn columns(self, width: f64) -> usize {
        let cell = self.cell();
        (((width + cell.gap) / (cell.w + cell.gap)).floor() as usize).max(1)
    }

    /// Returns how many characters of a name fit on a tile, if the tiles fill `width` pixels.
    pub fn letters(self, width: f64) -> usize {
        self.letters_in(width, self.columns(width))
    }

    /// Returns the fewest columns in which `pods` tiles fit `area`, so that tiles are wide.
    pub fn fewest_columns(self, pods: usize, area: super::Rect) -> usize {
        let Cell { h, gap, .. } = self.cell();
        let rows = (((area.h + gap) / (h + gap)) as usize).max(1);
        match self {
            Self::Full | Self::Line => pods.div_ceil(rows).clamp(1, self.columns(area.w)),
            Self::Dot | Self::SmallDot => self.columns(area.w),
            Self::Count => 1,
        }
    }

    /// Returns how many characters of a name fit on a tile, if `columns` of them fill `width`.
    pub fn letters_in(self, width: f64, columns: usize) -> usize {
        let gap = self.cell().gap;
        let tile = (width + gap) / columns as f64 - gap;
        super::label::letters(tile - if self == Self::Full { 14.0 } else { 25.0 })
    }

    /// Returns the height of `pods` tiles wrapped at `width` pixels.
    pub fn height(self, pods: usize, width: f64) -> f64 {
        let cell = self.cell();
        let rows = pods.div_ceil(self.columns(width));
        (rows as f64 * (cell.h + cell.gap) - cell.gap).max(0.0)
    }

    /// Returns the largest size at which `pods` tiles fit in `width` by `height` pixels.
    pub fn fitting(pods: usize, width: f64, height: f64) -> Self {
        [Self::Full, Self::Line, Self::Dot, Self::SmallDot]
            .into_iter()
            .find(|size| size.height(pods, width) <= height)
            .unwrap_or(Self::Count)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn more_pods_make_smaller_tiles() {
        let check = |pods, size| assert_eq!(TileSize::fitting(pods, 184.0, 190.0), size);
        check(0, TileSize::Full);
        check(8, TileSize::Full);
        check(9, TileSize::Line);
        check(12, TileSize::Line);
        check(13, TileSize::Dot);
        check(49, TileSize::Dot);
        check(50, TileSize::SmallDot);
        check(226, TileSize::Count);
    }

    #[test]
    fn a_narrow_card_still_has_a_column() {
        assert_eq!(TileSize::Full.columns(20.0), 1);
        assert_eq!(TileSize::Dot.columns(100.0), 4);
        assert_eq!(TileSize::Full.height(0, 100.0), 0.0);
    }
}
