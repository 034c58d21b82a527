//! The size and the places of the pods' cards on a node, with and without traffic.

use super::Rect;
use super::tiles::TileSize;
use orrery_view::pod_card::{CardSize, Needs, PROBE_HEIGHT};

const GAP: f64 = 4.0;
const PROBE_HEIGHT_MAX: f64 = 96.0;
/// From this width, a card in a picture without the control plane grows further, by this factor.
const LONE_WIDTH_MIN: f64 = 480.0;
const LONE_GROWTH: f64 = 1.6;

/// The components that the nodes have room for above their pods.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub enum Components {
    None,
    /// Only a running kubelet. Where it shows a probe below the pods, it takes no room above them.
    Kubelet,
    One,
    #[default]
    All,
}

/// What the page asks of a picture. The default is a whole map whose pods stay tiles.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Shown {
    /// What the cards must hold, if they grow with their room.
    pub cards: Option<Needs>,
    pub has_probes: bool,
    /// Whether a lesson or a link names a probe, which then stays in place of the containers.
    pub asks_for_probe: bool,
    /// Whether more pods are about to pass through the lane of unscheduled pods.
    pub is_rolling: bool,
    pub components: Components,
    pub hides_bars: bool,
    pub hides_control_plane: bool,
}

/// The cards on every node.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct PodGrid {
    pub size: CardSize,
    pub columns: usize,
    /// The height of a card.
    pub h: f64,
    pub gap: f64,
    /// The height of the kubelet's probe below the cards, if it is shown.
    pub probe: Option<f64>,
}

impl PodGrid {
    /// Returns the largest cards of which `pods` fit `area`, or `None` if only tiles do. The
    /// kubelet's probe comes before a larger size.
    pub fn of_cards(pods: usize, area: Rect, shown: Shown) -> Option<Self> {
        let needs = shown.cards?;
        let pods = pods.max(1);
        let fit = |size: CardSize, has_probe: bool| {
            let room = area.h + GAP - if has_probe { PROBE_HEIGHT } else { 0.0 };
            let rows_max = (room / (size.height(needs) + GAP)) as usize;
            let columns = pods.div_ceil(rows_max.max(1));
            let w = (area.w + GAP) / columns as f64 - GAP;
            if rows_max == 0 || w < size.min_width() {
                return None;
            }
            let rows = pods.div_ceil(columns) as f64;
            let is_alone = shown.hides_control_plane && w >= LONE_WIDTH_MIN;
            let highest = size.max_height(w, needs) * if is_alone { LONE_GROWTH } else { 1.0 };
            let h = match size.needs_details() {
                true => (room / rows - GAP).min(highest).floor(),
                false => size.height(needs),
            };
            let spare = (room - rows * (h + GAP)).floor();
            let probe = has_probe.then_some((PROBE_HEIGHT + spare).min(PROBE_HEIGHT_MAX));
            Some(Self { size, columns, h, gap: GAP, probe })
        };
        let needs_probe = shown.has_probes && shown.asks_for_probe;
        (fit(CardSize::Full, shown.has_probes))
            .or_else(|| fit(CardSize::Summary, shown.has_probes))
            .or_else(|| fit(CardSize::Name, true).filter(|_| needs_probe))
            .or_else(|| fit(CardSize::Summary, false))
            .or_else(|| fit(CardSize::Name, false))
    }

    pub const fn of_tiles(tile: TileSize, columns: usize) -> Self {
        let size = if matches!(tile, TileSize::Full) { CardSize::Name } else { CardSize::Tile };
        Self { size, columns, h: tile.cell().h, gap: tile.cell().gap, probe: None }
    }

    /// Returns whether the cards or the probe show details of the pods.
    pub const fn needs_details(&self) -> bool {
        self.size.needs_details() || self.probe.is_some()
    }

    /// Returns the height of `pods` cards with the kubelet's probe.
    pub fn height(&self, pods: usize) -> f64 {
        self.cards_height(pods) + self.probe.unwrap_or(0.0)
    }

    /// Returns the bounds of the card with an index.
    pub fn card(&self, at: usize, area: Rect) -> Rect {
        let step = (area.w + self.gap) / self.columns as f64;
        let x = area.x + (at % self.columns) as f64 * step;
        let y = area.y + (at / self.columns) as f64 * (self.h + self.gap);
        Rect::new(x, y, step - self.gap, self.h)
    }

    /// Returns the bounds of the kubelet's probe below `pods` cards.
    pub fn probe_below(&self, pods: usize, area: Rect) -> Option<Rect> {
        Some(Rect { y: area.y + self.cards_height(pods), h: self.probe?, ..area })
    }

    fn cards_height(&self, pods: usize) -> f64 {
        (pods.div_ceil(self.columns) as f64 * (self.h + self.gap) - self.gap).max(0.0)
    }
}

#[cfg(test)]
mod tests {
    use super::super::layout::{MasterForm, StageInput, StageLayout};
    use super::*;

    #[test]
    fn a_lesson_keeps_its_probe_in_place_of_the_containers() {
        let shown = Shown { asks_for_probe: true, ..first_apply(0.0, 0.0).shown };
        let grid = PodGrid::of_cards(1, Rect::new(0.0, 0.0, 160.0, 120.0), shown).unwrap();
        assert_eq!(grid.size, CardSize::Name);
        assert!(grid.probe.is_some() && grid.needs_details());
    }

    /// Returns the default cluster with one probed pod on each worker.
    fn first_apply(width: f64, height: f64) -> StageInput {
        let shown = Shown {
            cards: Some(Needs::default()),
            has_probes: true,
            components: Components::Kubelet,
            ..Shown::default()
        };
        StageInput {
            width,
            height,
            masters: 3,
            workers: 3,
            name_letters: 6,
            has_components: true,
            pods_most: 1,
            workloads: 1,
            shown,
            ..StageInput::default()
        }
    }

    #[test]
    fn the_first_pods_have_their_probes_below_the_whole_control_plane() {
        let windows = (560..900).step_by(5).map(|it| (704.0, f64::from(it), CardSize::Full));
        for (width, height, size) in windows.chain([(544.0, 493.0, CardSize::Summary)]) {
            let layout = StageLayout::new(&first_apply(width, height));
            assert_eq!(layout.pods.size, size, "{height}");
            assert!(layout.pods.probe.is_some() && layout.worker.bars.is_some(), "{height}");
            assert!(matches!(layout.master_form, MasterForm::Wide | MasterForm::Narrow));
            assert_eq!(layout.height, height);
        }
    }

    #[test]
    fn more_pods_never_get_larger_cards_and_stay_on_their_node() {
        let mut before = CardSize::Full;
        for pods_most in 1..14 {
            let layout = StageLayout::new(&StageInput { pods_most, ..first_apply(704.0, 655.0) });
            assert!(layout.pods.size <= before, "{pods_most}");
            assert!(layout.pods.height(pods_most) <= layout.worker.pods.h, "{pods_most}");
            before = layout.pods.size;
        }
    }

    #[test]
    fn a_rollouts_cards_keep_their_size_while_a_pod_is_unscheduled() {
        for height in (420..700).step_by(10) {
            let mut input = StageInput { pods_most: 2, ..first_apply(544.0, height.into()) };
            input.shown.is_rolling = true;
            let waiting = StageLayout::new(&StageInput { unscheduled: 1, ..input });
            assert_eq!(StageLayout::new(&input).pods, waiting.pods, "{height}");
        }
    }

    #[test]
    fn one_pod_on_one_node_fills_an_embed() {
        let mut input = StageInput { masters: 0, workers: 1, ..first_apply(600.0, 310.0) };
        input.shown.hides_control_plane = true;
        input.shown.hides_bars = true;
        let layout = StageLayout::new(&input);
        assert!(layout.pods.size == CardSize::Full && layout.pods.probe.is_some(), "{layout:?}");
        assert!(layout.worker.pods.w > 540.0 && layout.pods.height(1) > 250.0, "{layout:?}");
    }
}
