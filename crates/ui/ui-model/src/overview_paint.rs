//! The drawing of one zone of the large map, as one layer for each color.
//!
//! The page fills the layers on a canvas. Trouble has a shape as well as a color, and is drawn
//! larger where it is rare.

use std::fmt::Write as _;

use orrery_i18n::{Lang, cluster, overview};
use orrery_view::geometry::label::host_name;
use orrery_view::overview::grid::{Grid, Placement};
use orrery_view::overview::{Cell, Overview, PodState, Zone};
use orrery_view::pod::OwnerSlot;

/// The fullness, in percent, at which each of the colors `--full-0` to `--full-4` begins.
pub const FULLNESS_STEPS: [u8; 5] = [0, 20, 40, 60, 80];
/// The opacity of the workload's color for pods of an older revision.
pub const OLD_OPACITY: f64 = 0.35;
/// Minimum height of a cell that stacks the states of its pods.
const STACK_MIN: u32 = 6;
/// Minimum height of a cell that is filled as far as its node is.
const GAUGE_MIN: u32 = 12;
/// Minimum width of a cell that shows its name.
const NAME_MIN: u32 = 56;
/// Minimum width of a cell that shows its number of pods.
const COUNT_MIN: u32 = 36;
/// Maximum number of lost nodes in a zone that get a ring each.
const RARE_MAX: usize = 12;

/// What the cells of all zones are colored by.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Palette {
    /// The color of the workload; `None` for fullness.
    pub slot: Option<OwnerSlot>,
    /// The number of pods that fill a cell.
    pub pods_max: u32,
}

/// Shapes of one color.
#[derive(Clone, PartialEq, Debug)]
pub struct Layer {
    /// The name of a color variable.
    pub color: String,
    pub opacity: f64,
    /// The width of the outline; zero to fill the shapes.
    pub stroke: f64,
    /// The rectangles, which a canvas fills much faster one by one than as a path.
    pub rects: Vec<Bounds>,
    /// The other shapes, as SVG path data.
    pub path: String,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Label {
    pub text: String,
    pub x: u32,
    /// The baseline.
    pub y: u32,
    pub color: &'static str,
}

/// The layers of a zone, bottom first, and its labels above them.
#[derive(Clone, PartialEq, Debug)]
pub struct ZoneDrawing {
    pub layers: Vec<Layer>,
    pub labels: Vec<Label>,
}

#[derive(Clone, PartialEq, Debug)]
pub struct LegendEntry {
    /// `square`, `hollow`, `slash`, `diamond` or `hollow-diamond`; `none` for a count alone.
    pub shape: &'static str,
    /// The name of a color variable.
    pub color: String,
    pub opacity: f64,
    pub text: String,
}

/// The index of a layer. Those of the pod states or fullness steps follow `Fill`.
#[derive(Clone, Copy)]
enum Ink {
    Empty = 0,
    Fill = 1,
    Outline = 6,
    Failing,
    Cross,
    Halo,
    Lost,
    LostOutline,
}

/// The left, top, width and height of a cell.
pub type Bounds = (u32, u32, u32, u32);

impl Palette {
    pub fn of(overview: &Overview) -> Self {
        let cells = overview.zones.iter().flat_map(|zone| &zone.cells);
        let pods_max = cells.map(Cell::pods_total).max().unwrap_or(0);
        Self { slot: overview.colored.as_ref().map(|workload| workload.slot), pods_max }
    }

    /// Returns the color variable and the opacity of pods in `state`.
    pub fn color(self, state: PodState) -> (String, f64) {
        let owner = format!("--owner-{}", self.slot.unwrap_or(0));
        match state {
            PodState::Ready => (owner, 1.0),
            PodState::Old => (owner, OLD_OPACITY),
            PodState::Unready => ("--wait".into(), 1.0),
            PodState::Failing => ("--bad".into(), 1.0),
            PodState::Terminating => ("--control-line".into(), 1.0),
        }
    }
}

/// Returns the meaning of each color and shape on the map, with its count.
pub fn legend(overview: &Overview, lang: Lang) -> Vec<LegendEntry> {
    let palette = Palette::of(overview);
    let totals = overview.totals();
    let mut entries = Vec::new();
    let has_old = totals.count(PodState::Old) > 0;
    let mut add =
        |shape, (color, opacity), text| entries.push(LegendEntry { shape, color, opacity, text });
    // A node that is off or NotReady is drawn as a shape, without its pods.
    let cells = || overview.zones.iter().flat_map(|zone| &zone.cells);
    let is_drawn = |state| cells().any(|it| it.is_ready() && !it.is_off && it.count(state) > 0);
    if palette.slot.is_none() {
        for (step, from) in FULLNESS_STEPS.into_iter().enumerate() {
            add("square", (format!("--full-{step}"), 1.0), format!("{from}–{}%", from + 20));
        }
    }
    for state in PodState::ALL.into_iter().filter(|state| totals.count(*state) > 0) {
        if palette.slot.is_some() || state == PodState::Failing {
            let shape = if is_drawn(state) { "square" } else { "none" };
            let pods = overview::pods_grouped(totals.count(state)).text(lang);
            add(
                shape,
                palette.color(state),
                format!("{pods} {}", overview::pod_state(state, has_old)[lang]),
            );
        }
    }
    let nodes = [
        ("hollow", "--ink-3", overview::NODES_OFF[lang], totals.off),
        ("slash", "--ink-3", cluster::CORDONED[lang], totals.cordoned),
        ("diamond", "--lost", "NotReady", totals.not_ready - totals.evicted),
        ("hollow-diamond", "--lost", overview::NODES_EVICTED[lang], totals.evicted),
    ];
    for (shape, color, label, count) in nodes.into_iter().filter(|entry| entry.3 > 0) {
        add(shape, (color.to_owned(), 1.0), overview::nodes_in_state(count, label).plain(lang));
    }
    entries
}

impl ZoneDrawing {
    pub fn new(
        zone: &Zone,
        grid: Grid,
        placement: &Placement,
        palette: Palette,
        lang: Lang,
    ) -> Self {
        let mut drawing = Self::blank(palette);
        let (width, height) = grid.cell();
        let is_rare = zone.cells.iter().filter(|cell| !cell.is_ready()).count() <= RARE_MAX;
        for &(index, x, y) in &placement.cells {
            let cell = &zone.cells[index];
            let mut bounds = (x, y, width, height);
            if width >= COUNT_MIN {
                bounds = drawing.label(cell, bounds);
            }
            match cell.is_ready() {
                false => drawing.lost(cell, bounds, is_rare),
                true if cell.is_off => drawing.off(bounds),
                true => drawing.ready(cell, bounds, palette),
            }
        }
        let x = placement.cells.first().map_or(0, |(_, x, _)| *x);
        for &(group, count, top) in &placement.groups {
            let text = overview::node_group(group, count, lang);
            drawing.labels.push(Label { text, x, y: top - 5, color: "--ink-3" });
        }
        drawing.layers.retain(|layer| !layer.rects.is_empty() || !layer.path.is_empty());
        drawing
    }

    fn blank(palette: Palette) -> Self {
        let layer = |(color, opacity), stroke| Layer {
            color,
            opacity,
            stroke,
            rects: Vec::new(),
            path: String::new(),
        };
        let plain = |color: &str, stroke| layer((color.to_owned(), 1.0), stroke);
        let mut layers = vec![plain("--cell-empty", 0.0)];
        for state in PodState::ALL {
            layers.push(match palette.slot {
                Some(_) => layer(palette.color(state), 0.0),
                None => plain(&format!("--full-{}", state as usize), 0.0),
            });
        }
        let marks = [
            ("--ink-3", 1.0),
            ("--bad", 0.0),
            ("--surface", 1.0),
            ("--surface", 0.0),
            ("--lost", 0.0),
            ("--lost", 1.2),
        ];
        layers.extend(marks.map(|(color, stroke)| plain(color, stroke)));
        Self { layers, labels: Vec::new() }
    }

    fn path(&mut self, layer: usize) -> &mut String {
        &mut self.layers[layer].path
    }

    fn rect(&mut self, layer: usize, (x, y, width, height): Bounds) {
        if height > 0 {
            self.layers[layer].rects.push((x, y, width, height));
        }
    }

    /// Writes a cell's name or its number of pods at its top, and returns the space below.
    fn label(&mut self, cell: &Cell, (x, y, width, height): Bounds) -> Bounds {
        const LINE: u32 = 13;
        let count = cell.pods_total();
        let text = match width >= NAME_MIN {
            true => format!("{} · {count}", host_name(&cell.name, f64::from(width - 18), 5.8)),
            false => count.to_string(),
        };
        self.labels.push(Label { text, x, y: y + LINE - 3, color: "--ink-2" });
        (x, y + LINE, width, height - LINE)
    }

    /// Draws a node that is ready: its pods stacked by state, or its fullness.
    fn ready(&mut self, cell: &Cell, bounds: Bounds, palette: Palette) {
        let (x, y, width, height) = bounds;
        let fill = Ink::Fill as usize;
        let step = FULLNESS_STEPS.iter().rposition(|from| cell.fullness >= *from).unwrap_or(0);
        let worst = [PodState::Unready, PodState::Old, PodState::Ready, PodState::Terminating];
        let mut filled = height;
        match (palette.slot, worst.into_iter().find(|state| cell.count(*state) > 0)) {
            (None, _) => {
                if height >= GAUGE_MIN {
                    filled = (height * u32::from(cell.fullness.min(100))).div_ceil(100);
                }
                self.rect(fill + step, (x, y + height - filled, width, filled));
            }
            (Some(_), Some(state)) if height < STACK_MIN => {
                self.rect(fill + state as usize, bounds)
            }
            (Some(_), _) => {
                let mut pods = 0;
                let pods_max = palette.pods_max.max(1);
                filled = 0;
                for state in PodState::ALL {
                    pods += cell.count(state);
                    let top = (pods * height).div_ceil(pods_max).min(height);
                    self.rect(fill + state as usize, (x, y + height - top, width, top - filled));
                    filled = top;
                }
            }
        }
        self.rect(Ink::Empty as usize, (x, y, width, height - filled));
        if cell.count(PodState::Failing) > 0 {
            let side = height.min(GAUGE_MIN);
            let left = x + width.saturating_sub(side);
            let arm = side.saturating_sub(2);
            self.rect(Ink::Failing as usize, (left, y, side, side));
            let path = self.path(Ink::Cross as usize);
            _ = write!(path, "M{} {}l{arm} {arm}m0 -{arm}l-{arm} {arm}", left + 1, y + 1);
        } else if cell.is_cordoned {
            _ = write!(self.path(Ink::Outline as usize), "M{x} {}l{width} -{height}", y + height);
        }
    }

    /// Draws a node that is powered off but still counts as ready: an outline.
    fn off(&mut self, (x, y, width, height): Bounds) {
        let width = width.saturating_sub(1);
        let height = height.saturating_sub(1);
        _ = write!(self.path(Ink::Outline as usize), "M{x}.5 {y}.5h{width}v{height}h-{width}z");
    }

    /// Draws a node that is not ready: a diamond, which is hollow once its pods are evicted.
    fn lost(&mut self, cell: &Cell, (x, y, width, height): Bounds, is_rare: bool) {
        let x = x + width / 2;
        let y = y + height / 2;
        let mut radius = height.div_ceil(2);
        if is_rare && height < GAUGE_MIN {
            radius = 5;
            for ink in [Ink::Halo, Ink::LostOutline] {
                _ = write!(self.path(ink as usize), "M{x} {y}m-8 0a8 8 0 0 0 16 0a8 8 0 0 0 -16 0");
            }
        }
        let (ink, r) = match cell.is_evicted() {
            true => (Ink::LostOutline, radius.saturating_sub(1)),
            false => (Ink::Lost, radius),
        };
        _ = write!(self.path(ink as usize), "M{x} {y}m0 -{r}l{r} {r}l-{r} {r}l-{r} -{r}z");
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_view::node::NodeCondition;
    use orrery_view::sample::zone;

    fn draw(zone: &Zone, pitch: u32, slot: Option<OwnerSlot>) -> Vec<(String, String)> {
        let grid = Grid { columns: 1, width: pitch + 8, pitch };
        let palette = Palette { slot, pods_max: 10 };
        let drawing = ZoneDrawing::new(zone, grid, &grid.place(zone, false), palette, Lang::En);
        let rect = |(x, y, width, height): &Bounds| format!("M{x} {y}h{width}v{height}h-{width}z");
        let path = |layer: &Layer| layer.rects.iter().map(rect).collect::<String>() + &layer.path;
        drawing.layers.iter().map(|layer| (layer.color.clone(), path(layer))).collect()
    }

    #[test]
    fn a_cell_stacks_its_pods_from_the_bottom() {
        let mut zone = zone("a", 1);
        zone.cells[0].pods = [3, 1, 0, 4, 0];
        let expected = [
            ("--cell-empty", "M4 4h10v2h-10z"),
            ("--owner-2", "M4 11h10v3h-10z"),
            ("--wait", "M4 10h10v1h-10z"),
            ("--owner-2", "M4 6h10v4h-10z"),
        ];
        assert_eq!(draw(&zone, 11, Some(2)), expected.map(|(a, b)| (a.to_owned(), b.to_owned())));
        assert_eq!(draw(&zone, 5, Some(2))[0].0, "--wait", "a small cell shows its worst pod");
        assert_eq!(draw(&zone, 5, None)[0].0, "--full-2");
    }

    #[test]
    fn rare_trouble_has_a_ring_and_every_size_draws() {
        let mut zone = zone("a", 20);
        zone.cells[0].condition = NodeCondition::Unreachable;
        let has_ring = |zone: &Zone| draw(zone, 6, None).iter().any(|it| it.1.contains("a8 8"));
        assert!(has_ring(&zone));
        (zone.cells[1].is_off, zone.cells[2].pods) = (true, [0, 0, 50, 0, 0]);
        (1..=132).for_each(|pitch| assert!(draw(&zone, pitch, Some(0)).len() > 3));
        zone.cells.iter_mut().for_each(|cell| cell.condition = NodeCondition::NotReady);
        assert!(!has_ring(&zone));
    }
}
