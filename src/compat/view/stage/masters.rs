//! The layout of the masters' cards.

use super::Rect;
use super::density::{Density, STACKED_H, Spacing};
use super::layout::card_gap;
use super::tiles::TileSize;

/// Minimum width of a master, which is that of its name. If the masters do not fit, the stage
/// scrolls horizontally.
pub(super) const MASTER_MIN: f64 = 68.0;
/// Maximum width of a master.
const MASTER_MAX: f64 = 420.0;
/// Below this width, the names of a master's components do not fit.
const NARROW_MIN: f64 = 98.0;
/// Below this width, a master stacks its components.
const WIDE_MIN: f64 = 184.0;
/// Below this width, a folded master shows only one component.
const ROW_MIN: f64 = 320.0;
/// The height within which a master's pods get the largest tiles that fit.
const PODS_H: f64 = 52.0;

/// The drawing style of a master.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MasterForm {
    /// Scheduler and controllers side by side.
    Wide,
    /// One column, with shortened values.
    Narrow,
    /// All components in one row.
    Row,
    /// Only one component, usually etcd.
    Bare,
}

/// A master's card and its contents.
#[derive(Clone, PartialEq, Debug)]
pub struct MasterBox {
    pub card: Rect,
    /// The components, in the order of `Part::MASTER`. On a bare card they share one place.
    pub parts: [Rect; 4],
    /// The area of the pods that were scheduled to the master.
    pub pods: Rect,
}

/// The row of masters.
pub(super) struct Masters {
    pub form: MasterForm,
    pub boxes: Vec<MasterBox>,
    pub tile: TileSize,
    /// The y of the row's bottom edge.
    pub end: f64,
}

impl Masters {
    /// Lays out `count` masters with up to `pods` pods each, from the top edge of `area`.
    pub(super) fn new(count: usize, pods: usize, area: Rect, density: Density) -> Self {
        let n = count.max(1) as f64;
        let gap = card_gap(area.w);
        let w = ((area.w - (n - 1.0) * gap) / n).min(MASTER_MAX);
        let start = area.x + (area.w - n * w - (n - 1.0) * gap) / 2.0;
        let form = match density {
            Density::Folded if w >= ROW_MIN => MasterForm::Row,
            Density::Folded => MasterForm::Bare,
            _ if w < NARROW_MIN => MasterForm::Bare,
            _ if w < WIDE_MIN => MasterForm::Narrow,
            _ => MasterForm::Wide,
        };
        let spacing = density.spacing();
        let pad = if w < WIDE_MIN { spacing.pad.min(7.0) } else { spacing.pad };
        let first = Rect::new(pad, spacing.head, w - 2.0 * pad, spacing.row);
        let parts = parts(form, first, density);
        let tile = TileSize::fitting(pods, first.w, PODS_H);
        let tile = tile.clamp(TileSize::Line, TileSize::SmallDot);
        let pods_y = parts[3].bottom() + if pods == 0 { 0.0 } else { 4.0 };
        let pods = Rect::new(pad, pods_y, first.w, tile.height(pods, first.w));
        let h = pods.bottom() + pad;
        let boxes = (0..count).map(|index| {
            let card = Rect::new(start + index as f64 * (w + gap), area.y, w, h);
            MasterBox { card, parts: parts.map(|it| it.within(&card)), pods: pods.within(&card) }
        });
        Self { form, boxes: boxes.collect(), tile, end: area.y + h }
    }
}

/// Lays out a master's components from the `first` row down: etcd, then the apiserver, which alone
/// is wired to it, then the scheduler and controllers.
fn parts(form: MasterForm, first: Rect, density: Density) -> [Rect; 4] {
    let Spacing { row, row_gap, .. } = density.spacing();
    let nth = |index: f64, gap: f64| Rect { y: first.y + index * (row + gap), ..first };
    match form {
        MasterForm::Wide => {
            let gap = row_gap.max(4.0);
            let is_stacked = !density.is_tight() && first.w < 280.0;
            let pair = Rect { h: if is_stacked { STACKED_H } else { row }, ..nth(2.0, gap) };
            // The middle stays free for the wire to the load balancer.
            let [scheduler, controllers] = pair.split([1.0, 1.0], 8.0);
            [first, nth(1.0, gap), scheduler, controllers]
        }
        MasterForm::Narrow => [0.0, 1.0, 2.0, 3.0].map(|index| nth(index, row_gap.min(8.0))),
        MasterForm::Row => first.split([26.0, 22.0, 25.0, 27.0], 3.0),
        MasterForm::Bare => [first; 4],
    }
}
