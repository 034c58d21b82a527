//! The layout of the stage (the cluster map), top to bottom: control plane, load balancer,
//! unscheduled pods, workers.
//!
//! Invariant: no two cards overlap, and everything lies within the returned size. The stage scrolls
//! if that exceeds its viewport.

use super::Rect;
use super::tiles::TileSize;

/// Maximum number of workers drawn as cards; more become a dense grid of cells.
pub const WORKERS_AS_CARDS_MAX: usize = 10;
/// Maximum number of workers drawn as cells; more become squares.
const WORKERS_AS_CELLS_MAX: usize = 150;
/// Maximum content width. A wider stage centers its content.
const CONTENT_MAX: f64 = 1240.0;
/// The height of a master's card, wide or narrow.
const MASTER_H: f64 = 174.0;
/// Below this viewport height, everything above the workers is compacted so that pods are visible
/// without scrolling.
const COMPACT_BELOW: f64 = 600.0;
/// The amount by which a compact layout shrinks each gap between a master's three rows of
/// components.
const COMPACT_SHRINK: f64 = 12.0;
/// Below this viewport height, typical of embeds, masters have no components and workers no bars.
const BARE_BELOW: f64 = 400.0;
/// The height of a master without components.
const MASTER_BARE_H: f64 = 34.0;
/// Below this width, a master stacks its components.
const MASTER_WIDE: f64 = 184.0;
/// Minimum width of a master. If the masters do not fit, the stage scrolls horizontally.
const MASTER_MIN: f64 = 96.0;
/// The gap between cards.
const GAP: f64 = 12.0;
/// The height of one track of Raft traffic above the masters.
const TRACK: f64 = 22.0;
/// The height of a worker card's header: its name and resource bars.
pub const WORKER_HEAD: f64 = 80.0;
/// The header's height with only the name.
const WORKER_BARE_HEAD: f64 = 36.0;
/// The padding inside a card.
pub const CARD_PAD: f64 = 10.0;

/// The inputs to the layout.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct StageInput {
    /// The width of the stage's viewport.
    pub width: f64,
    /// The height of the stage's viewport.
    pub height: f64,
    pub masters: usize,
    pub workers: usize,
    /// The largest number of pods on one worker.
    pub pods_most: usize,
    /// The largest number of workloads with pods on one worker.
    pub owners_most: usize,
    /// The number of unscheduled pods.
    pub unscheduled: usize,
}

/// The drawing style of a master.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MasterForm {
    /// Scheduler and controllers side by side.
    Wide,
    /// One column, with shortened values.
    Narrow,
    /// Only the name and role.
    Bare,
}

/// A master's card and its components, in the order of `Part::MASTER`.
#[derive(Clone, PartialEq, Debug)]
pub struct MasterBox {
    pub card: Rect,
    /// etcd, apiserver, scheduler, controllers.
    pub parts: [Rect; 4],
}

/// The drawing style of workers.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum WorkerForm {
    /// Cards with tiles.
    Card,
    /// Small cells with counts.
    Cell,
    /// Squares, colored by how full the node is.
    Square,
}

/// The lane of unscheduled pods.
#[derive(Clone, PartialEq, Debug)]
pub struct LaneBox {
    pub rect: Rect,
    /// Maximum number of tiles; the remaining pods are shown as a count.
    pub tiles_max: usize,
    /// Whether the scheduling message is below the tiles instead of beside them.
    pub stacked: bool,
}

/// The computed layout of the stage.
#[derive(Clone, PartialEq, Debug)]
pub struct StageLayout {
    pub width: f64,
    pub height: f64,
    /// The left and right edges of the content.
    pub content: (f64, f64),
    pub masters_title: Rect,
    /// The y of the lowest Raft track; the others are above it.
    pub rail_y: f64,
    /// The number of Raft tracks.
    pub tracks: usize,
    pub master_form: MasterForm,
    pub masters: Vec<MasterBox>,
    /// The y of the horizontal wire that joins the masters.
    pub upper_bus_y: f64,
    pub terminal: Rect,
    pub balancer: Rect,
    /// The y of the horizontal wire that fans out to the workers.
    pub lower_bus_y: f64,
    /// The lane of unscheduled pods.
    pub lane: LaneBox,
    /// The workers' title, with the legend beside it.
    pub workers_title: Rect,
    pub worker_form: WorkerForm,
    pub workers: Vec<Rect>,
    /// The number of workers per row.
    pub columns: usize,
    /// The size of pod tiles.
    pub tile: TileSize,
}

impl StageInput {
    /// Returns whether the viewport is too short for masters' components and workers' bars.
    const fn is_bare(&self) -> bool {
        self.height < BARE_BELOW
    }
}

impl StageLayout {
    pub fn new(input: &StageInput) -> Self {
        let bare = input.is_bare();
        let pad = if input.width < 600.0 || bare { 12.0 } else { 20.0 };
        let min_w = input.masters as f64 * (MASTER_MIN + GAP / 2.0) - GAP / 2.0;
        let inner = (input.width - 2.0 * pad).clamp(min_w.max(240.0), CONTENT_MAX);
        let width = input.width.max(inner + 2.0 * pad);
        let left = (width - inner) / 2.0;
        let compact = input.height < COMPACT_BELOW;
        let tracks = if compact { 1 } else { tracks(input.masters, inner) };

        let masters_title = Rect::new(left, 10.0, inner, 18.0);
        // The title goes beside the highest track if the first master is wide enough.
        let first_w = inner / input.masters.max(1) as f64;
        let beside = if first_w > 190.0 { TRACK - 2.0 } else { 0.0 };
        // On a bare stage, the title is only for screen readers.
        let top = if bare { 4.0 } else { masters_title.bottom() - beside + 4.0 };
        let rail_y = top + TRACK * tracks as f64 - TRACK / 2.0;
        let masters_y = rail_y + TRACK / 2.0 + if bare { 2.0 } else { 8.0 };
        let height = match (bare, compact) {
            (true, _) => MASTER_BARE_H,
            (_, true) => MASTER_H - 2.0 * COMPACT_SHRINK,
            _ => MASTER_H,
        };
        let row = Rect::new(left, masters_y, inner, height);
        let (master_form, masters) = layout_masters(input.masters, row);

        let masters_end = row.bottom();
        let below = 80.0 + lane_height(input, inner) + GAP + 26.0;
        let spare = input.height - masters_end - below - 250.0 - pad;
        let extra = (spare * 0.3).clamp(0.0, 36.0);
        let wires = Wires::new(left, inner, masters_end, extra, compact);

        let lane = layout_lane(input, left, inner, wires.end);
        let gap = if bare { GAP / 2.0 } else { GAP };
        let workers_title = Rect::new(left, lane.rect.bottom() + gap, inner, 26.0);
        let workers_y = workers_title.bottom() + 4.0;
        let area = Rect::new(left, workers_y, inner, input.height - workers_y - pad);
        let placed = layout_workers(input, area);
        let end = (placed.rects.last()).map_or(workers_y, Rect::bottom);
        Self {
            width,
            height: (end + pad).max(input.height),
            content: (left, left + inner),
            masters_title,
            rail_y,
            tracks,
            master_form,
            masters,
            upper_bus_y: wires.upper,
            terminal: wires.terminal,
            balancer: wires.balancer,
            lower_bus_y: wires.lower,
            lane,
            workers_title,
            worker_form: placed.form,
            workers: placed.rects,
            columns: placed.columns,
            tile: placed.tile,
        }
    }

    /// Returns the y of the Raft track between masters `from` and `to`. More distant pairs use
    /// higher tracks, so that messages to different members do not overlap.
    pub fn track_y(&self, from: usize, to: usize) -> f64 {
        let track = from.abs_diff(to).saturating_sub(1).min(self.tracks - 1);
        self.rail_y - track as f64 * TRACK
    }

    /// Returns how many characters of a component's value fit beside a name of `name` characters.
    pub fn part_letters(&self, name: usize) -> usize {
        let part = self.masters.first().map_or(180.0, |master| master.parts[0].w);
        let taken = match self.master_form {
            MasterForm::Wide => 26.0,
            MasterForm::Narrow | MasterForm::Bare => 16.0,
        };
        super::label::letters(part - taken - name as f64 * 6.0)
    }

    /// Returns the content width of a worker's card.
    fn worker_inner(&self) -> f64 {
        self.workers.first().map_or(120.0, |card| card.w) - 2.0 * CARD_PAD
    }

    /// Returns the number of pod tiles per row.
    pub fn tile_columns(&self) -> usize {
        match self.tile {
            TileSize::Count => 1,
            tile => tile.columns(self.worker_inner()),
        }
    }

    /// Returns how many characters of a pod's name fit on a tile.
    pub fn tile_letters(&self) -> usize {
        let inner = self.worker_inner();
        let columns = self.tile_columns() as f64;
        let gap = self.tile.cell().gap;
        let tile = (inner - (columns - 1.0) * gap) / columns;
        let taken = match self.tile {
            TileSize::Full => 18.0,
            _ => 26.0,
        };
        super::label::letters(tile - taken)
    }
}

/// Returns the number of Raft tracks. A narrow stage has only one, to save height, and its labels
/// move to avoid overlap.
fn tracks(masters: usize, inner: f64) -> usize {
    match masters {
        _ if inner < 480.0 => 1,
        0..=2 => 1,
        3 | 4 => 2,
        _ => 3,
    }
}

/// Lays out the masters in a row.
fn layout_masters(count: usize, row: Rect) -> (MasterForm, Vec<MasterBox>) {
    let n = count.max(1) as f64;
    let gap = if row.w / n < 140.0 { GAP / 2.0 } else { GAP };
    let w = ((row.w - (n - 1.0) * gap) / n).min(340.0);
    let start = row.x + (row.w - n * w - (n - 1.0) * gap) / 2.0;
    let form = match w {
        _ if row.h <= MASTER_BARE_H => MasterForm::Bare,
        w if w < MASTER_WIDE => MasterForm::Narrow,
        _ => MasterForm::Wide,
    };
    let masters = (0..count).map(|index| {
        let card = Rect::new(start + index as f64 * (w + gap), row.y, w, row.h);
        MasterBox { card, parts: layout_parts(form, card) }
    });
    (form, masters.collect())
}

/// Lays out a master's components: etcd on top, then the apiserver, which alone is wired to it,
/// then the scheduler and controllers.
fn layout_parts(form: MasterForm, card: Rect) -> [Rect; 4] {
    // A shorter card has its three rows closer together.
    let shrink = (MASTER_H - card.h) / 2.0;
    let row = |y: f64, h: f64, pad: f64| Rect::new(card.x + pad, card.y + y, card.w - 2.0 * pad, h);
    match form {
        MasterForm::Wide => {
            let pair = row(128.0 - 2.0 * shrink, 36.0, CARD_PAD);
            // The middle stays free for the wire to the load balancer.
            let half = (pair.w - 14.0) / 2.0;
            [
                row(36.0, 26.0, CARD_PAD),
                row(82.0 - shrink, 26.0, CARD_PAD),
                Rect::new(pair.x, pair.y, half, pair.h),
                Rect::new(pair.right() - half, pair.y, half, pair.h),
            ]
        }
        MasterForm::Narrow => [
            row(34.0, 24.0, 7.0),
            row(76.0 - shrink, 24.0, 7.0),
            row(118.0 - 2.0 * shrink, 23.0, 7.0),
            row(144.0 - 2.0 * shrink, 23.0, 7.0),
        ],
        MasterForm::Bare => [card; 4],
    }
}

/// The layout of the area between masters and workers.
struct Wires {
    upper: f64,
    lower: f64,
    terminal: Rect,
    balancer: Rect,
    end: f64,
}

impl Wires {
    fn new(left: f64, inner: f64, y: f64, extra: f64, compact: bool) -> Self {
        let scale = if compact { 0.6 } else { 1.0 };
        let upper = y + 14.0 * scale + extra / 3.0;
        let row = y + 26.0 * scale + extra / 2.0;
        let lower = row + 26.0 + 12.0 * scale + extra / 6.0;
        let terminal = Rect::new(left, row, 78.0, 26.0);
        let balancer_w = 132.0;
        // The load balancer is centered unless it would overlap the terminal.
        let balancer_x = (left + (inner - balancer_w) / 2.0).max(terminal.right() + 24.0);
        Self {
            upper,
            lower,
            terminal,
            balancer: Rect::new(balancer_x, row, balancer_w, 26.0),
            end: y + 26.0 + 54.0 * scale + extra,
        }
    }
}

/// Returns whether the scheduling message must go below the unscheduled pods.
fn lane_is_stacked(inner: f64) -> bool {
    inner < 480.0
}

fn lane_height(input: &StageInput, inner: f64) -> f64 {
    match (input.unscheduled, lane_is_stacked(inner)) {
        (0, _) => 34.0,
        (_, false) => 58.0,
        (_, true) => 118.0,
    }
}

fn layout_lane(input: &StageInput, left: f64, inner: f64, y: f64) -> LaneBox {
    let stacked = lane_is_stacked(inner);
    let rect = Rect::new(left, y, inner, lane_height(input, inner));
    let tiles_w = if stacked {
        inner - 2.0 * GAP - 40.0
    } else {
        // The title is on the left, and the message gets at least half of the rest.
        (inner - 130.0) * 0.5
    };
    let tile = TileSize::Full.cell();
    let fitting = ((tiles_w + tile.gap) / (tile.w + tile.gap)).floor().max(1.0) as usize;
    LaneBox { rect, tiles_max: fitting, stacked }
}

struct PlacedWorkers {
    form: WorkerForm,
    rects: Vec<Rect>,
    columns: usize,
    tile: TileSize,
}

fn layout_workers(input: &StageInput, area: Rect) -> PlacedWorkers {
    let (form, min_w, gap, row_gap) = if input.workers <= WORKERS_AS_CARDS_MAX {
        (WorkerForm::Card, 120.0, GAP, 16.0)
    } else if input.workers <= WORKERS_AS_CELLS_MAX {
        (WorkerForm::Cell, 116.0, 8.0, 8.0)
    } else {
        (WorkerForm::Square, 24.0, 4.0, 4.0)
    };
    let fitting = (((area.w + gap) / (min_w + gap)).floor() as usize).max(1);
    let rows = input.workers.div_ceil(fitting).max(1);
    let columns = match form {
        // Cards are balanced across rows, so that no row is nearly empty.
        WorkerForm::Card => input.workers.div_ceil(rows).max(1),
        _ => fitting,
    };
    let n = columns as f64;
    let w = ((area.w - (n - 1.0) * gap) / n).min(if form == WorkerForm::Card {
        420.0
    } else {
        f64::INFINITY
    });
    let start = area.x + (area.w - n * w - (n - 1.0) * gap) / 2.0;
    let (h, tile) = match form {
        WorkerForm::Card => card_height(input, area.h, rows as f64, row_gap, w),
        WorkerForm::Cell => (58.0, TileSize::Count),
        WorkerForm::Square => (24.0, TileSize::Count),
    };
    let rects = (0..input.workers).map(|index| {
        let (column, row) = (index % columns, index / columns);
        Rect::new(start + column as f64 * (w + gap), area.y + row as f64 * (h + row_gap), w, h)
    });
    PlacedWorkers { form, rects: rects.collect(), columns, tile }
}

/// Returns the height of a worker's card and its tile size: the largest tiles that fit in the
/// viewport, or in a card of moderate height if none do.
fn card_height(
    input: &StageInput,
    area_h: f64,
    rows: f64,
    row_gap: f64,
    w: f64,
) -> (f64, TileSize) {
    const TILES_MODERATE: f64 = 290.0;
    const TILES_MAX: f64 = 300.0;
    let (head, tiles_min, tiles_preferred) = match input.is_bare() {
        true => (WORKER_BARE_HEAD, 42.0, 42.0),
        false => (WORKER_HEAD + CARD_PAD, 110.0, TILES_MODERATE * 0.57),
    };
    let frame = head + CARD_PAD;
    let inner = w - 2.0 * CARD_PAD;
    let per_row = (area_h - (rows - 1.0) * row_gap) / rows - frame;
    let available = per_row.max(if rows > 2.0 { tiles_min } else { tiles_preferred });
    let tile = TileSize::fitting(input.pods_most, inner, available);
    let tile = match tile {
        TileSize::Count => TileSize::fitting(input.pods_most, inner, TILES_MODERATE),
        fits => fits,
    };
    let needed = match tile {
        TileSize::Count => TileSize::Count.height(input.owners_most, 0.0).min(TILES_MAX),
        size => size.height(input.pods_most, inner),
    };
    let tiles = needed.max(tiles_min).max(per_row.min(TILES_MAX));
    (tiles + frame, tile)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn input(width: f64, masters: usize, workers: usize, pods_most: usize) -> StageInput {
        StageInput {
            width,
            height: 680.0,
            masters,
            workers,
            pods_most,
            owners_most: 4,
            unscheduled: 1,
        }
    }

    fn everything(layout: &StageLayout) -> Vec<Rect> {
        let mut rects: Vec<Rect> = layout.masters.iter().map(|master| master.card).collect();
        rects.extend([layout.terminal, layout.balancer, layout.lane.rect]);
        rects.push(layout.workers_title);
        rects.extend(&layout.workers);
        rects
    }

    #[test]
    fn nothing_overlaps_or_overflows() {
        for (width, height) in [
            (296.0, 680.0),
            (366.0, 320.0),
            (366.0, 680.0),
            (460.0, 680.0),
            (600.0, 300.0),
            (712.0, 500.0),
            (1100.0, 680.0),
            (2200.0, 680.0),
        ] {
            for masters in [1, 3, 5] {
                for workers in [0, 1, 3, 5, 7, 10, 11, 100, 1000] {
                    for pods in [0, 4, 30, 110] {
                        let input = StageInput { height, ..input(width, masters, workers, pods) };
                        let layout = StageLayout::new(&input);
                        let rects = everything(&layout);
                        for (index, one) in rects.iter().enumerate() {
                            assert!(one.x >= 0.0 && one.right() <= layout.width + 0.1);
                            assert!(one.y >= 0.0 && one.bottom() <= layout.height + 0.1);
                            let clash = rects[index + 1..].iter().find(|o| one.overlaps(o));
                            assert_eq!(clash, None, "{width} {masters} {workers} {pods}");
                        }
                    }
                }
            }
        }
    }

    #[test]
    fn parts_lie_inside_of_their_master() {
        for (width, height) in [(296.0, 680.0), (712.0, 680.0), (1100.0, 680.0), (712.0, 400.0)] {
            let layout = StageLayout::new(&StageInput { height, ..input(width, 3, 3, 4) });
            for master in &layout.masters {
                for (index, part) in master.parts.iter().enumerate() {
                    assert!(part.x >= master.card.x && part.right() <= master.card.right());
                    assert!(part.bottom() <= master.card.bottom());
                    assert!(master.parts[index + 1..].iter().all(|o| !part.overlaps(o)));
                }
            }
        }
    }

    #[test]
    fn a_bare_stage_shows_the_whole_cluster() {
        for (width, height) in [(600.0, 300.0), (704.0, 390.0)] {
            let layout = StageLayout::new(&StageInput { height, ..input(width, 3, 3, 4) });
            assert_eq!(layout.master_form, MasterForm::Bare);
            assert!(layout.height <= height + 40.0, "{width} {height}: {}", layout.height);
        }
    }

    #[test]
    fn default_cluster_fits_its_window_with_full_tiles() {
        let layout = StageLayout::new(&input(712.0, 3, 3, 4));
        assert_eq!(layout.master_form, MasterForm::Wide);
        assert_eq!(layout.tile, TileSize::Full);
        assert_eq!(layout.columns, 3);
        assert!(layout.height <= 680.0);
    }

    #[test]
    fn pods_are_visible_in_a_short_window() {
        // These are the stage's sizes in 1280 × 720 and 1366 × 768 windows.
        for (width, height) in [(544.0, 500.0), (630.0, 548.0)] {
            for unscheduled in [0, 1] {
                let input = StageInput { height, unscheduled, ..input(width, 3, 3, 4) };
                let layout = StageLayout::new(&input);
                let first_pods_end = layout.workers[0].y + WORKER_HEAD + layout.tile.cell().h;
                assert!(first_pods_end < height, "{width} × {height}: {first_pods_end}");
            }
        }
    }

    #[test]
    fn workers_share_their_rows_evenly() {
        let check = |workers, columns| {
            let layout = StageLayout::new(&input(712.0, 3, workers, 4));
            assert_eq!(layout.columns, columns, "{workers} workers");
        };
        check(1, 1);
        check(5, 5);
        check(6, 3);
        check(7, 4);
        check(10, 5);
    }

    #[test]
    fn distant_members_use_higher_tracks() {
        let three = StageLayout::new(&input(712.0, 3, 3, 4));
        assert_eq!(three.track_y(0, 1), three.rail_y);
        assert_eq!(three.track_y(2, 0), three.rail_y - TRACK);
        let five = StageLayout::new(&input(712.0, 5, 3, 4));
        assert_eq!(five.track_y(0, 4), five.track_y(0, 3));
    }
}
