//! The choice of what the stage shows at a given size.
//!
//! The control plane gets denser to make room for one large card on each worker. If space is
//! shorter still, it folds. Then the workers lose their resource bars, then pods get smaller tiles,
//! and the workers' components go last. If nothing fits, the stage scrolls.

use super::Rect;
use super::cards::{Components, PodGrid, Shown};
use super::density::Density;
use super::layout::{StageInput, StageLayout};
use super::tiles::TileSize;
use super::workers::{Details, Grid, WorkerBox, WorkerForm};
use orrery_view::pod_card::{CardSize, Needs};

/// The height within which a worker's pods get the largest tiles that fit, before anything folds.
const PODS_PREFERRED: f64 = 160.0;
/// Maximum height to which the area of a worker's pods stretches.
const PODS_MAX: f64 = 300.0;
/// Maximum number of pods on a worker that get a tile each; more are counted by workload.
const TILES_MAX: usize = 256;
/// The height that the empty state takes from the stage until the first pod.
const EMPTY_STATE: f64 = 58.0;
/// The largest share of a roomy stage that lies above the workers.
const ROOMY_SHARE: f64 = 0.52;
/// Below this width, a card gives up its cramped resource bars before the control plane folds.
const BARS_MIN: f64 = 140.0;

/// The density of the stage and the contents of the workers' cards.
#[derive(Clone, Copy)]
pub(super) struct Plan {
    pub density: Density,
    details: Details,
}

/// The size of each worker and its contents.
pub(super) struct Card {
    pub h: f64,
    pub contents: WorkerBox,
    pub tile: TileSize,
    pub pods: PodGrid,
}

impl Plan {
    const fn new(density: Density, parts: bool, bars: bool) -> Self {
        Self { density, details: Details { parts, bars } }
    }

    /// Returns the loosest plan that shows every worker without scrolling.
    pub(super) fn choose(input: &StageInput, grid: &Grid) -> Self {
        let plans = [
            Self::new(Density::Roomy, true, true),
            Self::new(Density::Medium, true, true),
            Self::new(Density::Tight, true, true),
            Self::new(Density::Tight, true, grid.w >= BARS_MIN),
            Self::new(Density::Folded, true, true),
            Self::new(Density::Folded, true, false),
        ];
        let squeezed = [TileSize::Dot, TileSize::SmallDot].into_iter().flat_map(|tile| {
            [true, false].map(|parts| (Self::new(Density::Folded, parts, false), tile))
        });
        let holds = |(plan, tile): &(Self, TileSize)| plan.holds(input, grid, *tile);
        let takes_half = |plan: &Self| {
            StageLayout::above_workers(input, plan.density).height <= input.height / 2.0
        };
        let comfortable = || plans.into_iter().filter(|plan| plan.is_comfortable(input, grid));
        let showing = |size| comfortable().find(|plan| plan.holds_one_card(input, grid, size));
        showing(CardSize::Full)
            .or_else(|| showing(CardSize::Summary))
            .or_else(|| comfortable().next())
            .or_else(|| { squeezed }.find(holds).map(|(plan, _)| plan))
            .or_else(|| plans.into_iter().find(takes_half))
            .unwrap_or(plans[5])
    }

    /// Returns whether one pod of a size and its probe fit below an unfolded control plane. The
    /// answer is the same before the first pod, so that the masters stay where they are.
    fn holds_one_card(self, input: &StageInput, grid: &Grid, size: CardSize) -> bool {
        let shown = Shown {
            cards: input.shown.cards.map(|_| Needs::default()),
            has_probes: true,
            is_rolling: false,
            components: input.shown.components.min(Components::Kubelet),
            ..input.shown
        };
        let height = input.height + if input.is_empty { EMPTY_STATE } else { 0.0 };
        let one = StageInput { height, pods_most: 1, unscheduled: 0, shown, ..*input };
        let pods = self.card(&one, grid).pods;
        self.density != Density::Folded && pods.size == size && pods.probe.is_some()
    }

    /// Returns the size of each worker: as high as the viewport allows, or as its pods need.
    pub(super) fn card(self, input: &StageInput, grid: &Grid) -> Card {
        if input.shown.components == Components::Kubelet {
            let card = Self::new(self.density, false, self.details.bars).fill(input, grid);
            if card.pods.probe.is_some() {
                return card;
            }
        }
        self.fill(input, grid)
    }

    fn fill(self, input: &StageInput, grid: &Grid) -> Card {
        let mut contents = self.contents(input, grid);
        let room = self.room(input, grid);
        let w = contents.pods.w;
        let tile = match TileSize::fitting(input.pods_most, w, room.max(0.0)) {
            TileSize::Count => preferred_tile(input, w),
            _ if input.pods_most > TILES_MAX => TileSize::Count,
            tile => tile,
        };
        if grid.form != WorkerForm::Card {
            let pods = PodGrid::of_tiles(TileSize::Count, 1);
            return Card { h: self.frame(input, grid), contents, tile: TileSize::Count, pods };
        }
        contents.pods.h = pods_height(input, tile, w).max(room.min(PODS_MAX));
        let unscheduled = input.unscheduled.max(input.shown.is_rolling.into());
        let area =
            Rect { h: self.room(&StageInput { unscheduled, ..*input }, grid), ..contents.pods };
        let cards = PodGrid::of_cards(input.pods_most, area, input.shown);
        let pods = match cards.filter(|_| tile == TileSize::Full) {
            Some(cards) => {
                contents.pods.h = contents.pods.h.max(cards.height(input.pods_most.max(1)));
                cards
            }
            None => PodGrid::of_tiles(tile, tile.fewest_columns(input.pods_most, contents.pods)),
        };
        Card { h: self.frame(input, grid) + contents.pods.h, contents, tile, pods }
    }

    /// Returns whether the pods get their preferred tiles, with room for a few more.
    ///
    /// Every new pod passes through the lane of unscheduled pods. The lane therefore takes its
    /// space from the tiles, so that the control plane does not fold and unfold each time.
    fn is_comfortable(self, input: &StageInput, grid: &Grid) -> bool {
        let w = self.contents(input, grid).pods.w;
        let tile = preferred_tile(input, w);
        let reserve = match (grid.form, input.is_empty) {
            (WorkerForm::Card, false) if self.density.is_tight() => TileSize::Full.height(2, w),
            (WorkerForm::Card, false) => TileSize::Full.height(2, 0.0),
            (WorkerForm::Card, true) if !self.density.is_tight() => {
                TileSize::Full.height(2, 0.0) - EMPTY_STATE
            }
            _ => 0.0,
        };
        if self.density == Density::Roomy {
            let height = input.height + if input.is_empty { EMPTY_STATE } else { 0.0 };
            if StageLayout::above_workers(input, self.density).height > height * ROOMY_SHARE {
                return false;
            }
        }
        let without_lane = StageInput { unscheduled: 0, ..*input };
        self.room(&without_lane, grid) >= reserve
            && self.holds(
                &without_lane,
                grid,
                if self.density.is_tight() { tile } else { tile.max(TileSize::Line) },
            )
            && self.holds(input, grid, tile.max(TileSize::Line))
    }

    /// Returns whether every worker fits the viewport with its pods drawn as `tile`.
    fn holds(self, input: &StageInput, grid: &Grid, tile: TileSize) -> bool {
        let needed = match grid.form {
            WorkerForm::Card => pods_height(input, tile, self.contents(input, grid).pods.w),
            WorkerForm::Cell | WorkerForm::Square => 0.0,
        };
        self.room(input, grid) >= needed
    }

    /// Returns the height that the viewport leaves for the pods of each worker.
    fn room(self, input: &StageInput, grid: &Grid) -> f64 {
        let above = StageLayout::above_workers(input, self.density).height;
        let workers = input.height - above - self.density.spacing().gap;
        (grid.row_height(workers) - self.frame(input, grid)).floor()
    }

    /// Returns the height of a worker without its pods.
    fn frame(self, input: &StageInput, grid: &Grid) -> f64 {
        match grid.form {
            WorkerForm::Card => self.contents(input, grid).pods.y + self.density.spacing().pad,
            WorkerForm::Cell => 58.0,
            WorkerForm::Square => 24.0,
        }
    }

    fn contents(self, input: &StageInput, grid: &Grid) -> WorkerBox {
        WorkerBox::new(input, grid.w, self.density, self.details)
    }
}

/// Returns the tile size in a card of moderate height whose pods have `width` pixels.
fn preferred_tile(input: &StageInput, width: f64) -> TileSize {
    match input.pods_most {
        ..=TILES_MAX => TileSize::fitting(input.pods_most, width, PODS_PREFERRED),
        _ => return TileSize::Count,
    }
    .min(TileSize::SmallDot)
}

/// Returns the height of the fullest worker's pods.
fn pods_height(input: &StageInput, tile: TileSize, width: f64) -> f64 {
    match tile {
        TileSize::Count => tile.height(input.owners_most, 0.0).min(PODS_PREFERRED),
        tile => tile.height(input.pods_most, width),
    }
}
