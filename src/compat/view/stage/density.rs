//! How densely the stage is drawn. When space is short, the control plane gives way before the
//! workers do.

use super::layout::CARD_PAD;

/// The density of the stage, loosest first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Density {
    /// Everything is shown.
    Roomy,
    /// The control plane has no title and one Raft track.
    Medium,
    /// The legend shares the load balancer's row if it fits, and an empty lane takes no space.
    Tight,
    /// As `Tight`, with one row of components per master.
    Folded,
}

/// The dimensions that depend on the density, in pixels.
#[derive(Clone, Copy)]
pub(super) struct Spacing {
    /// The height of a card's header.
    pub head: f64,
    /// The height of a component.
    pub row: f64,
    /// The gap between rows of components.
    pub row_gap: f64,
    /// The padding inside a card.
    pub pad: f64,
    /// The height of the load balancer.
    pub hub: f64,
    /// The space for wires above and below the load balancer.
    pub bus: f64,
    /// The gap between sections, and below the last.
    pub gap: f64,
}

/// The height of a component whose state is below its name.
pub const STACKED_H: f64 = 34.0;

impl Density {
    pub(super) const fn spacing(self) -> Spacing {
        let [head, row, row_gap, pad, hub, bus, gap] = match self {
            Self::Roomy => [33.0, 25.0, 14.0, CARD_PAD, 26.0, 24.0, 12.0],
            Self::Medium => [28.0, 22.0, 5.0, 7.0, 24.0, 14.0, 8.0],
            Self::Tight | Self::Folded => [21.0, 18.0, 2.0, 5.0, 20.0, 8.0, 4.0],
        };
        Spacing { head, row, row_gap, pad, hub, bus, gap }
    }

    /// Returns whether the density is `Tight` or `Folded`.
    pub const fn is_tight(self) -> bool {
        matches!(self, Self::Tight | Self::Folded)
    }

    /// Returns the CSS modifier.
    pub const fn slug(self) -> &'static str {
        match self {
            Self::Roomy => "roomy",
            Self::Medium => "medium",
            Self::Tight | Self::Folded => "tight",
        }
    }
}
