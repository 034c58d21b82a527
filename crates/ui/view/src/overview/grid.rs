//! The geometry of the large map: the columns of zones, and the place of each cell.
//!
//! Invariant: all zones share one cell size, so that their areas can be compared.

use super::{Cell, PodState, Zone};
use crate::geometry::roving::Direction;
use crate::order;

/// The gap between zones, in pixels. `style/large-map.css` has the same dimensions.
pub const GAP: u32 = 8;
/// The width and height of a zone's block around its cells.
pub const FRAME: (u32, u32) = (10, 54);
/// The space around the cells, for marks that are larger than a cell.
const MARGIN: u32 = 4;
/// Minimum width of a zone's block, which its heading needs.
const BLOCK_MIN: u32 = 116;
/// The smallest and largest distance between cells.
const PITCH: (u32, u32) = (4, 132);
/// Maximum distance between rows. Wider cells are not square.
const ROW_MAX: u32 = 64;
/// The height of a group's label.
pub const LABEL: u32 = 18;
/// The number of groups that the grid has room for, so that cells keep their size while playing.
const GROUPS_RESERVED: u32 = 3;

/// The layout that all zones share.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Grid {
    /// The number of zones side by side.
    pub columns: u32,
    /// The width of a zone's cells, with their margin.
    pub width: u32,
    /// The distance between the cells of a row.
    pub pitch: u32,
}

/// The nodes that are drawn together when the map is grouped by state, most urgent first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Group {
    Evicted,
    NotReady,
    Failing,
    /// Nodes that are ready, with nothing else to report.
    Ready,
    Unready,
    Old,
    Empty,
}

/// The places of one zone's cells.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Placement {
    /// The index of each cell with its top left corner, in reading order.
    pub cells: Vec<(usize, u32, u32)>,
    /// Each group with its size and the top of its first row.
    pub groups: Vec<(Group, usize, u32)>,
    pub height: u32,
}

impl Group {
    fn of(cell: &Cell) -> Self {
        let has = |state| cell.count(state) > 0;
        match cell.is_ready() {
            false if cell.is_evicted() => Self::Evicted,
            false => Self::NotReady,
            _ if has(PodState::Failing) => Self::Failing,
            _ if has(PodState::Unready) => Self::Unready,
            _ if has(PodState::Old) => Self::Old,
            _ if has(PodState::Ready) => Self::Ready,
            _ => Self::Empty,
        }
    }
}

impl Grid {
    /// Returns the grid with the largest cells that shows all `zones` in `size`. If none fits, the
    /// map scrolls.
    pub fn fit(zones: &[Zone], (width, height): (u32, u32), is_grouped: bool) -> Self {
        let cells = zones.iter().map(|zone| zone.cells.len()).max().unwrap_or(0) as u32;
        let count = zones.len().max(1) as u32;
        let groups = if is_grouped { GROUPS_RESERVED } else { 0 };
        let with_columns = |columns: u32| {
            let block = ((width + GAP) / columns).saturating_sub(GAP);
            let room = ((height + GAP) / count.div_ceil(columns)).saturating_sub(GAP + FRAME.1);
            let grid = |pitch| Self { columns, width: block.saturating_sub(FRAME.0), pitch };
            let fits = |grid: &Self| {
                let rows = cells.div_ceil(grid.per_row()) + groups.saturating_sub(1);
                grid.pitch + 2 * MARGIN <= grid.width
                    && rows * grid.row() + groups * LABEL + 2 * MARGIN <= room
            };
            (PITCH.0..=PITCH.1).rev().map(grid).find(fits).unwrap_or(grid(PITCH.0))
        };
        let columns_max = ((width + GAP) / (BLOCK_MIN + GAP)).clamp(1, count);
        // Zones side by side are easier to compare, which is worth slightly smaller cells.
        let score = |grid: &Self| grid.pitch * if grid.columns == count { 5 } else { 4 };
        (1..=columns_max).map(with_columns).max_by_key(score).unwrap_or_default()
    }

    pub fn per_row(self) -> u32 {
        (self.width.saturating_sub(2 * MARGIN) / self.pitch.max(1)).max(1)
    }

    /// Returns the distance between rows.
    pub fn row(self) -> u32 {
        self.pitch.min(ROW_MAX)
    }

    /// Returns the width and height of a cell.
    pub fn cell(self) -> (u32, u32) {
        let gap = match self.pitch {
            ..12 => 1,
            12..20 => 2,
            _ => 4,
        };
        (self.pitch.saturating_sub(gap), self.row().saturating_sub(gap))
    }

    /// Places the cells of `zone`, in their own order or grouped by state.
    pub fn place(self, zone: &Zone, is_grouped: bool) -> Placement {
        let mut order: Vec<(Option<Group>, usize)> =
            zone.cells.iter().map(|cell| is_grouped.then(|| Group::of(cell))).zip(0..).collect();
        if is_grouped {
            order::sort_by_key(&mut order, |entry| *entry);
        }
        let left = self.width.saturating_sub(self.per_row() * self.pitch).div_ceil(2);
        let mut placement = Placement::default();
        let mut top = MARGIN;
        for members in order.chunk_by(|a, b| a.0 == b.0) {
            if let Some(group) = members[0].0 {
                top += LABEL;
                placement.groups.push((group, members.len(), top));
            }
            for ((_, cell), at) in members.iter().zip(0..) {
                let column = at % self.per_row();
                let row = at / self.per_row();
                placement.cells.push((*cell, left + column * self.pitch, top + row * self.row()));
            }
            top += (members.len() as u32).div_ceil(self.per_row()) * self.row();
        }
        placement.height = top + MARGIN;
        placement
    }
}

impl Placement {
    /// Returns the index of the cell at a point.
    pub fn cell_at(&self, grid: Grid, (x, y): (u32, u32)) -> Option<usize> {
        let covers = |(_, left, top): &&(usize, u32, u32)| {
            (*left..left + grid.pitch).contains(&x) && (*top..top + grid.row()).contains(&y)
        };
        self.cells.iter().find(covers).map(|(cell, ..)| *cell)
    }

    /// Returns the top left corner of a cell.
    pub fn corner(&self, cell: usize) -> Option<(u32, u32)> {
        self.cells.iter().find(|(other, ..)| *other == cell).map(|(_, x, y)| (*x, *y))
    }

    /// Returns the cell that an arrow key moves to. Without a cell to move from, it is the first.
    pub fn moved(&self, from: Option<usize>, direction: Direction) -> Option<usize> {
        let Some(at) = self.cells.iter().position(|(cell, ..)| Some(*cell) == from) else {
            return self.cells.first().map(|(cell, ..)| *cell);
        };
        let (_, x, y) = self.cells[at];
        let nearest = |(_, left, top): &&(usize, u32, u32)| (top.abs_diff(y), left.abs_diff(x));
        let next = match direction {
            Direction::Left => self.cells.get(at.saturating_sub(1)),
            Direction::Right => self.cells.get(at + 1),
            Direction::Up => self.cells.iter().filter(|cell| cell.2 < y).min_by_key(nearest),
            Direction::Down => self.cells.iter().filter(|cell| cell.2 > y).min_by_key(nearest),
        };
        next.map(|(cell, ..)| *cell).or(from)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::NodeCondition;
    use crate::sample::zone;

    #[test]
    fn cells_shrink_in_steps_and_all_fit() {
        let mut last = u32::MAX;
        for nodes in [5, 40, 200, 1000] {
            let zones = ["a", "b", "c", "d", "e"].map(|name| zone(name, nodes));
            let grid = Grid::fit(&zones, (700, 520), false);
            let rows = 5_u32.div_ceil(grid.columns);
            let height = grid.place(&zones[0], false).height + FRAME.1;
            assert!(rows * (height + GAP) - GAP <= 520 && grid.pitch < last, "{nodes}: {grid:?}");
            last = grid.pitch;
        }
        assert_eq!(Grid::fit(&[zone("a", 5000)], (0, 0), true).per_row(), 1);
    }

    #[test]
    fn groups_put_lost_nodes_first_and_keys_cross_them() {
        let mut zone = zone("a", 7);
        zone.cells[5].condition = NodeCondition::Unreachable;
        let grid = Grid { columns: 1, width: 38, pitch: 10 };
        let placement = grid.place(&zone, true);
        let groups: Vec<_> = placement.groups.iter().map(|it| (it.0, it.1)).collect();
        assert_eq!(groups, [(Group::NotReady, 1), (Group::Ready, 6)]);
        assert_eq!(placement.moved(None, Direction::Down), Some(5));
        assert_eq!(placement.moved(Some(1), Direction::Up), Some(5));
        assert_eq!(placement.moved(Some(1), Direction::Down), Some(4));
        assert_eq!(placement.moved(Some(6), Direction::Right), Some(6));
        assert_eq!(placement.cell_at(grid, placement.corner(3).expect("a cell")), Some(3));
    }
}
