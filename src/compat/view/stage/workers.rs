//! The layout of the workers: their grid, and the contents of a card.

use super::Rect;
use super::cards::Components;
use super::density::{Density, STACKED_H, Spacing};
use super::label::{HEAD_LETTER_PX, LETTER_PX};
use super::layout::{StageInput, WORKERS_AS_CARDS_MAX, card_gap};
use orrery_view::subject::Part;

/// Maximum number of workers drawn as cells; more become squares.
const WORKERS_AS_CELLS_MAX: usize = 150;
/// Maximum width of a card.
const CARD_MAX: f64 = 420.0;
/// Maximum width of a card in a picture without the control plane.
const LONE_CARD_MAX: f64 = 760.0;
/// The space beside a name that the padding and one badge take.
const NAME_MARGIN: f64 = 40.0;
/// The space beside a name that a header of one line takes for the status and the menu button.
const STATUS_W: f64 = 150.0;
/// The height of the status, if it is below the name.
const STATUS_H: f64 = 14.0;
/// The height of a component of one line.
#[doc(hidden)]
pub const PART_H: f64 = 22.0;
/// The height of a resource bar with its label.
pub const BAR_H: f64 = 16.0;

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

/// The rows and columns of workers.
pub(super) struct Grid {
    pub form: WorkerForm,
    pub columns: usize,
    /// The width of a worker.
    pub w: f64,
    rows: f64,
    gap: f64,
    row_gap: f64,
}

impl Grid {
    /// Fits as many columns into `width` as leave every name whole.
    pub(super) fn new(input: &StageInput, width: f64) -> Self {
        let named = input.name_letters as f64 * LETTER_PX + NAME_MARGIN;
        let (form, min_w, gap, row_gap) = if input.workers <= WORKERS_AS_CARDS_MAX {
            (WorkerForm::Card, named.max(96.0), card_gap(width), 14.0)
        } else if input.workers <= WORKERS_AS_CELLS_MAX {
            (WorkerForm::Cell, named.max(116.0), 8.0, 8.0)
        } else {
            (WorkerForm::Square, 24.0, 4.0, 4.0)
        };
        let fitting = (((width + gap) / (min_w + gap)).floor() as usize).max(1);
        let rows = input.workers.div_ceil(fitting).max(1);
        let columns = match form {
            // Cards are balanced across rows, so that no row is nearly empty.
            WorkerForm::Card => input.workers.div_ceil(rows).max(1),
            _ => fitting,
        };
        let w = ((width + gap) / columns as f64 - gap).min(width_max(input).max(min_w));
        Self { form, columns, w, rows: rows as f64, gap, row_gap }
    }

    /// Returns the height of a worker if the grid is `height` high.
    pub(super) fn row_height(&self, height: f64) -> f64 {
        (height + self.row_gap) / self.rows - self.row_gap
    }

    /// Returns the bounds of `count` workers as high as `row`, from `row` down.
    pub(super) fn rects(&self, count: usize, row: Rect) -> Vec<Rect> {
        let start = row.x + (row.w + self.gap - self.columns as f64 * (self.w + self.gap)) / 2.0;
        let rect = |index: usize| {
            let column = (index % self.columns) as f64;
            let line = (index / self.columns) as f64;
            let y = row.y + line * (row.h + self.row_gap);
            Rect::new(start + column * (self.w + self.gap), y, self.w, row.h)
        };
        (0..count).map(rect).collect()
    }
}

/// Returns the maximum width of a node's card.
pub(crate) const fn width_max(input: &StageInput) -> f64 {
    if input.shown.hides_control_plane { LONE_CARD_MAX } else { CARD_MAX }
}

/// What a worker's card shows above its pods.
#[derive(Clone, Copy)]
pub(super) struct Details {
    pub parts: bool,
    pub bars: bool,
}

/// The contents of a worker's card, relative to the card.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct WorkerBox {
    /// Whether the status is below the name instead of beside it.
    pub is_narrow: bool,
    /// The components, in the order of `Part::WORKER`; `None` if they are not shown.
    pub parts: Option<[Rect; 3]>,
    /// The resource bars: one above the other, or side by side if there is room for only one line.
    pub bars: Option<Rect>,
    pub pods: Rect,
}

impl WorkerBox {
    /// Lays out a card of width `w`. The area of the pods has no height yet.
    pub(super) fn new(input: &StageInput, w: f64, density: Density, details: Details) -> Self {
        let Spacing { head, pad, .. } = density.spacing();
        let is_narrow = w < input.name_letters as f64 * HEAD_LETTER_PX + STATUS_W;
        let pad = if is_narrow { pad.min(7.0) } else { pad };
        let top = head + if is_narrow { STATUS_H } else { 0.0 };
        let area = Rect::new(pad, top, w - 2.0 * pad, 0.0);
        let has_parts = details.parts && input.has_components;
        let components = if has_parts { input.shown.components } else { Components::None };
        let has_bars = details.bars && !input.shown.hides_bars;
        Self { is_narrow, ..Self::below_header(area, density, components, has_bars) }
    }

    /// Returns the bounds of a component. The only one on its node takes the whole row.
    #[doc(hidden)]
    pub fn part(&self, part: Part, is_alone: bool) -> Option<Rect> {
        let parts = self.parts?;
        match is_alone {
            true => Some(Rect { w: self.pods.w, ..parts[0] }),
            false => Some(parts[Part::WORKER.iter().position(|it| *it == part)?]),
        }
    }

    /// Lays out the contents from the top edge of `rest`.
    pub(crate) fn below_header(
        mut rest: Rect,
        density: Density,
        components: Components,
        has_bars: bool,
    ) -> Self {
        let gap = if density.is_tight() { 3.0 } else { 6.0 };
        let parts = match components {
            Components::None => None,
            Components::All => Some(parts(rest, density)),
            _ => Some([Rect { h: density.spacing().row.min(PART_H), ..rest }; 3]),
        };
        if let Some([.., last]) = parts {
            rest.y = last.bottom() + gap;
        }
        let lines = if density.is_tight() || rest.w >= 300.0 { 1.0 } else { 2.0 };
        let bars = has_bars.then_some(Rect { h: lines * BAR_H, ..rest });
        if let Some(bars) = bars {
            rest.y = bars.bottom() + gap;
        }
        Self { is_narrow: false, parts, bars, pods: rest }
    }
}

/// Lays out the kubelet, the container runtime and kube-proxy in as few rows as fit `area`.
fn parts(area: Rect, density: Density) -> [Rect; 3] {
    let h = density.spacing().row.min(PART_H);
    let gap = if density.is_tight() { 2.0 } else { 3.0 };
    let nth = |index: f64| Rect { y: area.y + index * (h + gap), h, ..area };
    match area.w {
        230.0.. if density.is_tight() => nth(0.0).split([28.0, 35.0, 37.0], gap),
        188.0.. if !density.is_tight() => {
            Rect { h: STACKED_H, ..area }.split([28.0, 35.0, 37.0], gap)
        }
        146.0.. => {
            let [kubelet, runtime] = nth(0.0).split([44.0, 56.0], gap);
            [kubelet, runtime, nth(1.0)]
        }
        _ => [0.0, 1.0, 2.0].map(nth),
    }
}
