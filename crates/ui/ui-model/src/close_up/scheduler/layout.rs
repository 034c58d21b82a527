//! Places the nodes side by side with upright bins or, in a tall picture, in rows with lying ones.

use orrery_view::close_up::{Candidate, Obstacle, Placement};
use orrery_view::geometry::{Point, Rect};
use orrery_view::map::route::Lane;

use super::columns::Column;
use crate::drawing::film::Canvas;
use crate::drawing::shapes::{CHASSIS, at, lane};

/// The greatest width of an upright bin and of a lying one, and the least length of a block.
const UPRIGHT: f64 = 38.0;
const LYING: f64 = 22.0;
const BLOCK_MIN: f64 = 4.0;
/// The length of what closes an upright bin, and a lying one.
const LIDS: [f64; 2] = [17.0, 46.0];
/// The width of the pod's panel beside the columns, and above those of a narrow picture.
const SIDE_PANEL: f64 = 134.0;
const LOW_PANEL: f64 = 214.0;
/// The top of the first row, the height of the legend below the last, and a row's least height.
const ROWS_TOP: f64 = 92.0;
const ROWS_FOOT: f64 = 20.0;
const ROW_MIN: f64 = 68.0;
/// The height of the line that counts the nodes without a row.
const NOTE: f64 = 12.0;
/// The closed end of a lying bin.
const ROW_BINS: f64 = 62.0;

/// A box for one resource, which fills from its closed end.
#[derive(Clone, Copy)]
pub(super) struct Bin {
    /// The left end of an upright bin's floor, or the top left corner of a lying one.
    corner: Point,
    width: f64,
    lies: bool,
}

impl Bin {
    /// Returns the part between two distances from the closed end.
    pub(super) fn span(self, from: f64, to: f64) -> Rect {
        let Point { x, y } = self.corner;
        let length = (to - from).max(0.0);
        match self.lies {
            true => Rect::new(x + from, y, length, self.width),
            false => Rect::new(x, y - from - length, self.width, length),
        }
    }

    /// Returns the path of the three walls.
    pub(super) fn walls(self, length: f64) -> String {
        let Rect { x, y, w, h } = self.span(0.0, length);
        match self.lies {
            true => format!("M{:.1} {y:.1}H{x:.1}v{h:.1}h{w:.1}", x + w),
            false => format!("M{x:.1} {y:.1}v{h:.1}h{w:.1}V{y:.1}"),
        }
    }

    /// Returns the middle of the words before the closed end.
    pub(super) fn caption(self) -> Point {
        let Point { x, y } = self.corner;
        match self.lies {
            true => at(x - 28.0, y + self.width / 2.0),
            false => at(x + self.width / 2.0, y + 11.0),
        }
    }
}

/// The parts of one node.
pub(super) struct Place {
    pub room: Rect,
    pub chassis: Rect,
    pub bins: [Bin; 2],
}

pub(super) struct Layout {
    pub has_rows: bool,
    pub panel: Rect,
    /// Where the block waits.
    pub waiting: [Bin; 2],
    /// What the nodes share.
    pub area: Rect,
    pub places: Vec<Place>,
    /// The distance from a bin's closed end to the edge of its room.
    reach: f64,
    /// The pixels for one millicore, and for one byte.
    scale: [f64; 2],
    block: [f64; 2],
    /// The length that the block may have while it waits.
    waiting_max: f64,
}

impl Layout {
    /// Returns the number of nodes that have room.
    pub(super) fn capacity(canvas: &Canvas<'_>) -> usize {
        let count = match canvas.is_narrow {
            true if canvas.is_tall => (canvas.h - ROWS_TOP - ROWS_FOOT) / ROW_MIN,
            true => canvas.w / 90.0,
            false => (canvas.w - 150.0) / 106.0,
        };
        count as usize
    }

    pub(super) fn new(
        canvas: &Canvas<'_>,
        placement: &Placement,
        columns: &[Column<'_>],
        left_out: usize,
    ) -> Self {
        let rows_foot = ROWS_FOOT + if left_out == 0 { 0.0 } else { NOTE };
        let Canvas { w, h, is_narrow, is_tall: has_rows, .. } = *canvas;
        let foot = if placement.selector.is_empty() { 40.0 } else { 60.0 };
        let area = match is_narrow {
            true if has_rows => Rect::new(4.0, ROWS_TOP, w - 22.0, h - ROWS_TOP - rows_foot),
            true => Rect::new(4.0, 58.0, w - 8.0, h - 58.0 - foot),
            false => Rect::new(148.0, 40.0, w - 152.0, h - 40.0 - foot),
        };
        let place = if has_rows { row } else { column };
        let places = (0..columns.len()).map(|index| place(area, index, columns.len())).collect();
        let reach = if has_rows { area.right() - ROW_BINS } else { area.h - 44.0 };
        let longest = reach - LIDS[usize::from(has_rows)] - 6.0;
        let scale = [0, 1].map(|resource| {
            let largest = columns.iter().map(|it| it.node.allocatable[resource]).max();
            longest / largest.unwrap_or(0).max(1) as f64
        });
        // Without a node there is no scale.
        let block_max = if columns.is_empty() { UPRIGHT } else { longest + 12.0 };
        let block = [0, 1]
            .map(|it| (placement.requests[it] as f64 * scale[it]).clamp(BLOCK_MIN, block_max));
        let (panel, waiting, waiting_max) = match is_narrow {
            true if has_rows => {
                (Rect::new(4.0, 2.0, w - 8.0, ROWS_TOP - 10.0), lying(38.0, 17.0), w - 190.0)
            }
            true => (Rect::new(2.0, 2.0, LOW_PANEL, 52.0), upright(at(50.0, 34.0), UPRIGHT), 30.0),
            false => {
                let floor = (block[0].max(block[1]) + 14.0).clamp(44.0, 110.0);
                let panel = Rect::new(8.0, 4.0, SIDE_PANEL, floor + foot + 26.0);
                (panel, upright(at(panel.middle(), floor), UPRIGHT), floor - 6.0)
            }
        };
        Self { has_rows, panel, waiting, area, places, reach, scale, block, waiting_max }
    }

    /// Returns the length of an amount.
    pub(super) fn level(&self, resource: usize, amount: u64) -> f64 {
        (amount as f64 * self.scale[resource]).min(self.reach)
    }

    /// Returns the distance of the far end of the block, if it were in a node's bin.
    pub(super) fn level_with_block(&self, resource: usize, node: &Candidate) -> f64 {
        (self.level(resource, node.requested(resource)) + self.block[resource]).min(self.reach)
    }

    /// Returns the halves of the waiting block.
    pub(super) fn home(&self) -> [Rect; 2] {
        [0, 1].map(|it| self.waiting[it].span(0.0, self.block[it].min(self.waiting_max)))
    }

    /// Returns the first width and height of what grows along a bin.
    pub(super) const fn first_scale(&self) -> &'static str {
        if self.has_rows { "0,1" } else { "1,0" }
    }

    /// Returns where each half comes to rest on a node: in its bin, or on what keeps it out.
    pub(super) fn rest(&self, index: usize, node: &Candidate) -> [Rect; 2] {
        let enters = matches!(node.verdict, Ok(_) | Err(Obstacle::Shortage(_)));
        [0, 1].map(|it| {
            let bin = self.places[index].bins[it];
            if enters {
                let from = self.level(it, node.requested(it));
                return bin.span(from, self.level_with_block(it, node));
            }
            let end = self.lid_level(node).1 + 2.0 + self.block[it];
            // A column has the way of the block above it, and a row only the edge of the picture.
            let end = end.min(self.reach + if self.has_rows { 16.0 } else { self.area.y });
            bin.span(end - self.block[it], end)
        })
    }

    /// Returns the distances at which a lid across both bins begins and ends.
    fn lid_level(&self, node: &Candidate) -> (f64, f64) {
        let rim = self.level(0, node.allocatable[0]).max(self.level(1, node.allocatable[1]));
        (rim + 3.0, rim + 3.0 + LIDS[usize::from(self.has_rows)])
    }

    pub(super) fn lid(&self, index: usize, node: &Candidate) -> Rect {
        let (from, to) = self.lid_level(node);
        let [first, second] = self.places[index].bins.map(|it| it.span(from, to));
        Rect { w: second.right() - first.x, h: second.bottom() - first.y, ..first }
    }

    /// Returns the way of a half that leaves one bin by its opening, and enters the next.
    pub(super) fn hop(&self, from: Rect, to: Rect) -> [Point; 3] {
        let start = at(from.x - to.x, from.bottom() - to.bottom());
        if self.has_rows {
            let out = self.area.right() - to.right();
            return [start, at(out, start.y), at(out, 0.0)];
        }
        let out = self.waiting[0].corner.y.max(self.area.y) - to.bottom();
        [start, at(start.x, out), at(0.0, out)]
    }

    /// Returns the way from the panel to the opening of a node's bins.
    pub(super) fn way_to(&self, index: usize, node: &Candidate) -> Lane {
        let lid = self.lid(index, node);
        let Point { x, y } = lid.centre();
        let panel = self.panel;
        if self.has_rows {
            let side = self.area.right() + 8.0;
            return lane(&[(side, panel.bottom()), (side, y), (lid.x + 8.0, y)]);
        }
        // Beside a panel that is above the nodes stands the legend.
        match panel.right() < self.area.x {
            true => lane(&[(panel.right(), 24.0), (x, 24.0), (x, y)]),
            false => lane(&[(x, panel.bottom()), (x, y)]),
        }
    }
}

/// Returns two bins that stand on each side of a point.
fn upright(foot: Point, width: f64) -> [Bin; 2] {
    [foot.x - width - 3.0, foot.x + 3.0].map(|x| Bin { corner: at(x, foot.y), width, lies: false })
}

fn lying(top: f64, width: f64) -> [Bin; 2] {
    [top, top + width + 4.0].map(|y| Bin { corner: at(ROW_BINS, y), width, lies: true })
}

fn column(area: Rect, index: usize, count: usize) -> Place {
    let pitch = (area.w / count as f64).min(150.0);
    let room = Rect { x: area.x + index as f64 * pitch + 2.0, w: pitch - 5.0, ..area };
    let bins = upright(at(room.middle(), room.bottom() - 44.0), (room.w / 2.0 - 7.0).min(UPRIGHT));
    Place { room, chassis: Rect { y: room.bottom() - CHASSIS, h: CHASSIS, ..room }, bins }
}

fn row(area: Rect, index: usize, count: usize) -> Place {
    let pitch = (area.h / count as f64).min(92.0);
    let room = Rect { y: area.y + index as f64 * pitch, h: pitch - 6.0, ..area };
    let bins = lying(room.y + CHASSIS + 4.0, ((room.h - CHASSIS - 11.0) / 2.0).min(LYING));
    Place { room, chassis: Rect { w: 110.0, h: CHASSIS, ..room }, bins }
}
