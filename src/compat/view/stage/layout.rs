//! The layout of the stage (the cluster map), top to bottom: control plane, load balancer,
//! unscheduled pods, workers.
//!
//! Invariant: no two cards overlap, and everything lies within the returned size. The stage scrolls
//! if that exceeds its viewport.

use super::Rect;
use super::cards::{PodGrid, Shown};
use super::density::{Density, Spacing};
use super::masters::{MASTER_MIN, Masters};
use super::plan::Plan;
use super::tiles::TileSize;
use super::workers::{Grid, WorkerBox};

pub use super::masters::{MasterBox, MasterForm};
pub use super::workers::WorkerForm;

/// Maximum number of workers drawn as cards; more become a dense grid of cells.
pub const WORKERS_AS_CARDS_MAX: usize = 10;
/// Maximum content width. A wider stage centers its content.
const CONTENT_MAX: f64 = 1240.0;
/// Below this content width, gaps and labels shrink.
const NARROW_BELOW: f64 = 480.0;
/// The width of a workload in the legend, with its share of the toggle beside it.
const LEGEND_ENTRY_W: f64 = 124.0;
/// The space above a map without the control plane.
const LONE_TOP: f64 = 10.0;
/// The height of one track of Raft traffic above the masters.
const TRACK: f64 = 22.0;
/// The width that an unscheduled pod's tile takes, with its gap.
pub const LANE_TILE: f64 = 102.0;
/// Maximum padding inside a card.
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
    /// The length of the longest name of a worker.
    pub name_letters: usize,
    /// Whether the workers have components of their own, which those of a bare cluster do not.
    pub has_components: bool,
    /// The largest number of pods on one worker.
    pub pods_most: usize,
    /// The largest number of workloads with pods on one worker.
    pub owners_most: usize,
    /// The number of workloads in the legend.
    pub workloads: usize,
    /// The largest number of pods on one master, besides its components.
    pub master_pods_most: usize,
    /// The number of unscheduled pods. The layout depends only on whether it is 0.
    pub unscheduled: usize,
    /// Whether the empty state has taken the space that is otherwise kept for the first pods.
    pub is_empty: bool,
    #[doc(hidden)]
    pub shown: Shown,
}

/// The lane of unscheduled pods.
#[derive(Clone, PartialEq, Debug)]
pub struct LaneBox {
    /// The bounds, which have no height if the lane is not shown.
    pub rect: Rect,
    /// Maximum number of tiles beside a scheduling message; the remaining pods are counted.
    pub tiles_max: usize,
    /// Maximum number of tiles if there is no message.
    pub tiles_alone_max: usize,
    /// Whether the title is above the tiles instead of beside them.
    pub stacked: bool,
}

/// The computed layout of the stage.
#[derive(Clone, PartialEq, Debug)]
pub struct StageLayout {
    pub width: f64,
    pub height: f64,
    pub density: Density,
    /// The left and right edges of the content.
    pub content: (f64, f64),
    pub masters_title: Rect,
    /// The y of the lowest Raft track; the others are above it.
    pub rail_y: f64,
    /// The number of Raft tracks.
    pub tracks: usize,
    pub master_form: MasterForm,
    pub masters: Vec<MasterBox>,
    /// The size of pod tiles on masters.
    pub master_tile: TileSize,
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
    /// The contents of each worker's card.
    pub worker: WorkerBox,
    /// The number of workers per row.
    pub columns: usize,
    /// The size of pod tiles.
    pub tile: TileSize,
    /// The pods' cards on a worker, which are no smaller than `tile`.
    #[doc(hidden)]
    pub pods: PodGrid,
}

impl StageLayout {
    pub fn new(input: &StageInput) -> Self {
        let (_, content) = content(input);
        let grid = Grid::new(input, content.w);
        let plan = Plan::choose(input, &grid);
        let above = Self::above_workers(input, plan.density);
        let card = plan.card(input, &grid);
        let workers = grid.rects(input.workers, Rect { y: above.height, h: card.h, ..content });
        let end = workers.last().map_or(above.height, Rect::bottom);
        Self {
            height: (end + plan.density.spacing().gap).max(input.height),
            worker_form: grid.form,
            workers,
            worker: card.contents,
            columns: grid.columns,
            tile: card.tile,
            pods: card.pods,
            ..above
        }
    }

    /// Lays out everything above the workers, which start at the returned `height`.
    pub(super) fn above_workers(input: &StageInput, density: Density) -> Self {
        let (width, content) = content(input);
        let Spacing { hub, bus, gap, .. } = density.spacing();
        let row = |y: f64, h: f64| Rect { y, h, ..content };
        let tracks = if density == Density::Roomy { tracks(input.masters, content.w) } else { 1 };
        // The title goes beside the highest track if the first master is wide enough.
        let is_beside = content.w / input.masters.max(1) as f64 > 190.0;
        let (rail_y, drop) = match density {
            Density::Roomy => (TRACK * tracks as f64 + if is_beside { 1.0 } else { 21.0 }, 19.0),
            Density::Medium => (13.0, 11.0),
            Density::Tight | Density::Folded => (9.0, 5.0),
        };
        let area = row(rail_y + drop, 0.0);
        let masters = Masters::new(input.masters, input.master_pods_most, area, density);
        let hubs = row(masters.end + bus, hub);
        let terminal = Rect { w: 82.0, ..hubs };
        let w = if density.is_tight() && content.w < NARROW_BELOW { 84.0 } else { 132.0 };
        // The load balancer is centered unless it would overlap the terminal.
        let balancer =
            Rect { x: (hubs.middle() - w / 2.0).max(terminal.right() + 12.0), w, ..hubs };
        let is_alone = input.shown.hides_control_plane;
        let lane =
            lane(input, row(if is_alone { LONE_TOP } else { hubs.bottom() + bus }, 0.0), density);
        let below = lane.rect.bottom() + if lane.rect.h > 0.0 { gap } else { 0.0 };
        let x = balancer.right() + 6.0;
        let fits_beside =
            input.workloads < 2 || input.workloads as f64 * LEGEND_ENTRY_W <= hubs.right() - x;
        let (workers_title, height) = if is_alone || density.is_tight() && fits_beside {
            (Rect { x, w: hubs.right() - x, ..hubs }, below)
        } else {
            (row(below - 4.0, 26.0), below + 26.0)
        };
        Self {
            width,
            height,
            density,
            content: (content.x, content.right()),
            masters_title: row(10.0, 18.0),
            rail_y,
            tracks,
            master_form: masters.form,
            masters: masters.boxes,
            master_tile: masters.tile,
            upper_bus_y: masters.end + bus / 2.0,
            terminal,
            balancer,
            lower_bus_y: hubs.bottom() + bus / 2.0,
            lane,
            workers_title,
            worker_form: WorkerForm::Card,
            workers: Vec::new(),
            worker: WorkerBox::default(),
            columns: 1,
            tile: TileSize::Full,
            pods: PodGrid::of_tiles(TileSize::Full, 1),
        }
    }

    /// Returns the y of the Raft track between masters `from` and `to`. More distant pairs use
    /// higher tracks, so that messages to different members do not overlap.
    pub fn track_y(&self, from: usize, to: usize) -> f64 {
        let track = from.abs_diff(to).saturating_sub(1).min(self.tracks - 1);
        self.rail_y - track as f64 * TRACK
    }

    #[doc(hidden)]
    #[deprecated(note = "use `status::counters`")]
    pub fn part_letters(&self, name: usize) -> usize {
        let part = self.masters.first().map_or(180.0, |master| master.parts[0].w);
        super::label::letters(part - 26.0 - name as f64 * 6.0)
    }

    /// Returns the number of pod tiles per row on a worker.
    pub fn tile_columns(&self) -> usize {
        self.pods.columns
    }

    /// Returns how many characters of a pod's name fit on a worker's tile.
    pub fn tile_letters(&self) -> usize {
        self.tile.letters_in(self.worker.pods.w, self.pods.columns)
    }
}

/// Returns the gap between cards in content of this width.
pub(super) fn card_gap(width: f64) -> f64 {
    if width < NARROW_BELOW { 6.0 } else { 12.0 }
}

/// Returns the width of the stage, and the horizontal bounds of its content.
fn content(input: &StageInput) -> (f64, Rect) {
    let pad = match input.width {
        ..NARROW_BELOW => 8.0,
        ..680.0 => 12.0,
        _ => 20.0,
    };
    let masters = |gap: f64| input.masters as f64 * (MASTER_MIN + gap) - gap;
    let available = input.width - 2.0 * pad;
    let min_w = masters(card_gap(available.max(masters(card_gap(0.0))))).max(240.0);
    let w = available.min(CONTENT_MAX).max(min_w);
    let width = input.width.max(w + 2.0 * pad);
    (width, Rect::new((width - w) / 2.0, 0.0, w, 0.0))
}

/// Returns the number of Raft tracks. A narrow stage has only one, to save height, and its labels
/// move to avoid overlap.
fn tracks(masters: usize, width: f64) -> usize {
    match masters {
        _ if width < NARROW_BELOW => 1,
        0..=2 => 1,
        3 | 4 => 2,
        _ => 3,
    }
}

/// Lays out the lane from the top edge of `area`.
fn lane(input: &StageInput, area: Rect, density: Density) -> LaneBox {
    let stacked = area.w < NARROW_BELOW && input.unscheduled > 0;
    let h = match (input.unscheduled, density) {
        // Where there is room, the lane keeps its height, so that the workers never move.
        (0, Density::Tight | Density::Folded) => 0.0,
        (0, _) if input.shown.hides_control_plane => 0.0,
        _ => 48.0,
    };
    let free = area.w - if stacked { 50.0 } else { 140.0 };
    let tiles = |width: f64| (width / LANE_TILE).floor().max(1.0) as usize;
    // A message gets at least half of the space.
    let tiles_max = tiles(free / 2.0);
    let tiles_alone_max = tiles(free);
    LaneBox { rect: Rect { h, ..area }, tiles_max, tiles_alone_max, stacked }
}

#[deprecated(note = "the height varies; use `StageLayout::worker`")]
pub const WORKER_HEAD: f64 = 80.0;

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
            name_letters: 6,
            has_components: true,
            ..StageInput::default()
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
        for (width, height) in [(366.0, 680.0), (712.0, 680.0), (1100.0, 680.0), (1280.0, 240.0)] {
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

    /// The sizes of the stage in embeds, above a dock, and in a 1280 × 720 window.
    const SMALL: [(f64, f64); 7] = [
        (360.0, 350.0),
        (420.0, 370.0),
        (390.0, 250.0),
        (600.0, 310.0),
        (620.0, 480.0),
        (1280.0, 300.0),
        (544.0, 493.0),
    ];

    #[test]
    fn a_small_stage_shows_every_worker_and_pod() {
        for (width, height) in SMALL {
            for (pods, unscheduled) in [(0, 0), (0, 1), (2, 0), (2, 1), (4, 0), (4, 3), (12, 0)] {
                let input = StageInput { height, unscheduled, ..input(width, 3, 3, pods) };
                let layout = StageLayout::new(&input);
                assert_eq!((layout.width, layout.height), (width, height), "{input:?}");
                let area = layout.worker.pods;
                assert!(layout.tile.height(pods, area.w) <= area.h, "{input:?}");
                assert!(area.bottom() < layout.workers[0].h, "{input:?}");
                assert!(unscheduled > 0 || pods > 4 || layout.worker.parts.is_some(), "{input:?}");
            }
        }
    }

    #[test]
    fn the_control_plane_folds_before_the_workers_do() {
        for height in (150..700).step_by(10) {
            let input = StageInput { height: height.into(), ..input(712.0, 3, 3, 4) };
            let layout = StageLayout::new(&StageInput { unscheduled: 0, ..input });
            let is_whole = layout.tile == TileSize::Full
                && layout.worker.parts.is_some()
                && layout.worker.bars.is_some();
            assert!(is_whole || layout.density == Density::Folded, "{height}");
        }
    }

    #[test]
    fn a_full_node_has_a_dot_for_each_pod() {
        for (width, height) in SMALL.into_iter().chain([(712.0, 680.0)]) {
            let layout = StageLayout::new(&StageInput { height, ..input(width, 3, 3, 110) });
            assert!(matches!(layout.tile, TileSize::Dot | TileSize::SmallDot), "{width}");
            assert!(layout.tile.height(110, layout.worker.pods.w) <= layout.worker.pods.h);
        }
        assert_eq!(StageLayout::new(&input(712.0, 3, 3, 5000)).tile, TileSize::Count);
    }

    #[test]
    fn long_names_get_fewer_columns() {
        let layout = StageLayout::new(&StageInput { name_letters: 25, ..input(712.0, 3, 4, 4) });
        assert_eq!(layout.columns, 2);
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
    fn workers_share_their_rows_evenly() {
        let check = |workers, columns| {
            let layout = StageLayout::new(&input(712.0, 3, workers, 4));
            assert_eq!(layout.columns, columns, "{workers} workers");
        };
        check(1, 1);
        check(5, 5);
        check(7, 4);
        check(10, 5);
    }

    #[test]
    fn distant_members_use_higher_tracks() {
        let three = StageLayout::new(&StageInput { height: 900.0, ..input(712.0, 3, 3, 4) });
        assert_eq!(three.track_y(0, 1), three.rail_y);
        assert_eq!(three.track_y(2, 0), three.rail_y - TRACK);
        let five = StageLayout::new(&StageInput { height: 1100.0, ..input(712.0, 5, 3, 4) });
        assert_eq!(five.track_y(0, 4), five.track_y(0, 3));
    }
}
