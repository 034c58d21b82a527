//! The nodes below a small application: their places, those of their pods, and the wire to each.
//!
//! Invariant: pods get the largest size at which all nodes fit. If none fits, the picture scrolls.

use crate::geometry::path::Path;
use crate::geometry::{Point, Rect};
use crate::pod_card::{CardSize, Needs, PROBE_HEIGHT};

const GAP: f64 = 8.0;
const PAD: f64 = 5.0;
/// The room between the diagram and the nodes, in which the wires fan out.
const LANE: f64 = 20.0;
/// The room at the left of stacked pods, in which their wires run.
const GUTTER: f64 = 13.0;
/// The heights of a node's labels above its pods, and of its meters and its case below them.
const HEAD: f64 = 18.0;
const METERS: f64 = 20.0;
const CASE: f64 = 24.0;
const NODE_WIDTH_MIN: f64 = 86.0;
const POD_WIDTH_MAX: f64 = 320.0;
/// The width from which a named pod also has room for its counts.
const COUNTS_WIDTH: f64 = 140.0;
/// The most pods on a node that are named although they are narrower.
const NARROW_MAX: usize = 6;
/// The width from which each pod has its own probe.
const PROBE_WIDTH: f64 = 210.0;

#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct NodesInput {
    /// The room below the diagram.
    pub area: Rect,
    pub nodes: usize,
    /// The number of places for pods on each node.
    pub slots: usize,
    pub needs: Needs,
    pub has_probes: bool,
    /// Whether a lesson or a link names a probe, which then stays in place of the containers.
    pub asks_for_probe: bool,
    /// Whether a pod has at most its name and status, however much room there is.
    pub is_brief: bool,
    pub has_meters: bool,
}

/// The places for pods, which are the same on every node.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Grid {
    pub size: CardSize,
    pub has_probe: bool,
    columns: usize,
    rows: usize,
    width: f64,
    height: f64,
    /// The room at the left of each pod.
    gutter: f64,
}

impl Grid {
    fn choose(input: &NodesInput, width: f64, height: f64) -> Self {
        let slots = input.slots.max(1);
        let fit = |size: CardSize, has_probe: bool, least_width: f64| {
            let room = height - if has_probe { PROBE_HEIGHT } else { 0.0 } + PAD;
            let rows_max = (room / (size.height(input.needs) + PAD)) as usize;
            let with_rows = |rows: usize| {
                let columns = slots.div_ceil(rows);
                let gutter = if rows == 1 { PAD } else { GUTTER };
                let width = ((width - PAD) / columns as f64 - gutter).min(POD_WIDTH_MAX).floor();
                let height = (room / rows as f64 - PAD).min(size.max_height(width, input.needs));
                Self { size, has_probe, columns, rows, width, height: height.floor(), gutter }
            };
            (1..=rows_max).map(with_rows).find(|it| it.width >= size.min_width().max(least_width))
        };
        let named = |has_probe: bool| {
            let widths =
                [PROBE_WIDTH, COUNTS_WIDTH, if slots > NARROW_MAX { COUNTS_WIDTH } else { 0.0 }];
            widths.into_iter().find_map(|width| fit(CardSize::Name, has_probe, width))
        };
        fit(CardSize::Full, input.has_probes, 0.0)
            .or_else(|| fit(CardSize::Summary, input.has_probes, 0.0))
            .or_else(|| named(true).filter(|_| input.has_probes && input.asks_for_probe))
            .or_else(|| fit(CardSize::Summary, false, 0.0))
            .filter(|_| !input.is_brief)
            .or_else(|| named(false))
            .unwrap_or_else(|| Self::of_cubes(slots, width, height))
    }

    fn of_cubes(slots: usize, width: f64, height: f64) -> Self {
        let with_side = |side: f64| {
            let columns = (((width - PAD) / (side + GAP)) as usize).clamp(1, slots);
            let rows = slots.div_ceil(columns);
            let size = CardSize::Tile;
            Self { size, has_probe: false, columns, rows, width: side, height: side, gutter: GAP }
        };
        let mut larger = [60.0, 44.0, 36.0, 28.0, 24.0].into_iter().map(with_side);
        larger.find(|it| it.total_height() <= height).unwrap_or_else(|| with_side(19.0))
    }

    fn total_height(&self) -> f64 {
        let probe = if self.has_probe { PROBE_HEIGHT } else { 0.0 };
        self.rows as f64 * (self.height + PAD) - PAD + probe
    }

    /// Returns whether each pod has its own probe below it, instead of one for the node.
    pub fn has_probe_for_each(&self) -> bool {
        self.has_probe && self.rows == 1 && self.width >= PROBE_WIDTH
    }
}

#[derive(Clone, PartialEq, Debug)]
pub struct NodesLayout {
    pub nodes: Vec<Rect>,
    pub grid: Grid,
    /// The corner of the first pod within its node.
    origin: Point,
}

impl NodesLayout {
    pub fn new(input: &NodesInput) -> Self {
        let NodesInput { area, nodes, .. } = *input;
        let columns_max = ((area.w - GAP) / (NODE_WIDTH_MIN + GAP)) as usize;
        let rows = nodes.div_ceil(columns_max.max(1)).max(1);
        let columns = nodes.div_ceil(rows).max(1);
        let width = ((area.w - GAP) / columns as f64 - GAP).floor();
        let frame = HEAD + PAD + CASE + if input.has_meters { METERS } else { 0.0 };
        let room = ((area.h - LANE) / rows as f64 - GAP - frame).floor();
        let room = room.max(CardSize::Name.height(input.needs));
        let grid = Grid::choose(input, width, room);
        let room = room.max(grid.total_height());
        let node = |at: usize| {
            let x = GAP + (at % columns) as f64 * (width + GAP);
            let y = area.y + LANE + (at / columns) as f64 * (room + frame + GAP);
            Rect::new(x, y, width, room + frame)
        };
        let spare = width - PAD - grid.columns as f64 * (grid.width + grid.gutter);
        // Pods stand on their node's case.
        let origin =
            Point::new((spare / 2.0).floor() + grid.gutter, HEAD + room - grid.total_height());
        Self { nodes: (0..nodes).map(node).collect(), grid, origin }
    }

    /// Returns the bounds of a pod within its node. The lowest row fills first.
    pub fn pod(&self, slot: usize) -> Rect {
        let Grid { columns, rows, width, height, gutter, .. } = self.grid;
        let x = self.origin.x + (slot % columns) as f64 * (width + gutter);
        let y = self.origin.y + (rows - 1).saturating_sub(slot / columns) as f64 * (height + PAD);
        Rect::new(x, y, width, height)
    }

    /// Returns the bounds of the probe below a pod, or for `None` below all pods of a node.
    pub fn probe(&self, slot: Option<usize>) -> Rect {
        let first = self.pod(slot.unwrap_or(0));
        let last = self.pod(slot.unwrap_or(self.grid.columns - 1));
        Rect::new(first.x, first.bottom(), last.right() - first.x, PROBE_HEIGHT)
    }

    /// Returns the wire that continues `start` to a pod. Each Service has its own `track`.
    pub fn wire(&self, start: &[Point], track: usize, node: usize, slot: usize) -> Option<Path> {
        let top = self.nodes.first()?.y;
        let node = self.nodes.get(node)?;
        let pod = self.pod(slot).within(node);
        let mut y = top - 6.0 - 6.0 * (track % 3) as f64;
        let mut points = start.to_vec();
        points.push(Point::new(start.last()?.x, y));
        if node.y > top {
            points.push(Point::new(node.x - GAP / 2.0, y));
            y = node.y - GAP / 2.0;
            points.push(Point::new(node.x - GAP / 2.0, y));
        }
        if self.grid.rows == 1 {
            points.extend([Point::new(pod.middle(), y), Point::new(pod.middle(), pod.y)]);
        } else {
            let x = pod.x - self.grid.gutter * 0.6;
            let end = pod.centre().y;
            points.extend([Point::new(x, y), Point::new(x, end), Point::new(pod.x, end)]);
        }
        Some(Path::through(&points))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn layout(width: f64, nodes: usize, slots: usize) -> NodesLayout {
        NodesLayout::new(&NodesInput {
            area: Rect::new(0.0, 76.0, width, 268.0),
            nodes,
            slots,
            needs: Needs { containers: 1, has_traffic: true },
            has_probes: true,
            ..NodesInput::default()
        })
    }

    #[test]
    fn pods_shrink_in_steps_and_the_nodes_stay() {
        let first = layout(966.0, 2, 2);
        assert!(first.grid.has_probe_for_each());
        let sizes = [2, 5, 40].map(|slots| layout(966.0, 2, slots).grid.size);
        assert_eq!(sizes, [CardSize::Summary, CardSize::Name, CardSize::Tile]);
        assert!((1..50).all(|slots| layout(966.0, 2, slots).nodes == first.nodes));
    }

    #[test]
    fn each_pod_is_inside_its_node_at_the_end_of_its_wire() {
        for (width, nodes, slots) in [(966.0, 3, 1), (700.0, 3, 4), (390.0, 6, 2), (390.0, 3, 34)] {
            let layout = layout(width, nodes, slots);
            let node = layout.nodes[nodes - 1];
            let pod = layout.pod(slots - 1).within(&node);
            assert!(pod.y > node.y && pod.right() < node.right() && node.right() < width);
            let end = layout.wire(&[Point::default()], 0, nodes - 1, slots - 1).unwrap().at(1.0);
            assert!(Rect::new(end.x - 1.0, end.y - 1.0, 2.0, 2.0).overlaps(&pod));
        }
    }
}
