//! The sizes of a pod's card, and the room that each needs. `style/pod-card.css` has the same rows.

/// The height of the kubelet's strip below a node's pods, with its arrow. It can use up to 96.
pub const PROBE_HEIGHT: f64 = 64.0;

/// The height of a line of small text.
const LINE: f64 = 16.0;

/// How much of a pod its card shows.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub enum CardSize {
    /// A cube.
    Tile,
    /// The cube beside the name and the status.
    #[default]
    Name,
    /// Also the address, and each container with its image, restarts and countdowns.
    Summary,
    /// Also ports, endpoints, CPU and memory.
    Full,
}

/// What the cards of a map must hold.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Needs {
    /// The most containers that a pod has, as in its READY column.
    pub containers: usize,
    /// Whether the cards count requests.
    pub has_traffic: bool,
}

/// A pod's share of the users' requests.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct PodTraffic {
    pub answered: u64,
    pub failed: u64,
    pub is_endpoint: bool,
}

impl CardSize {
    /// Returns the least width.
    pub const fn min_width(self) -> f64 {
        match self {
            Self::Tile => 24.0,
            Self::Name => 84.0,
            Self::Summary => 150.0,
            Self::Full => 170.0,
        }
    }

    /// Returns the least height.
    pub fn height(self, needs: Needs) -> f64 {
        let containers = needs.containers.max(1) as f64;
        let counts = if needs.has_traffic { LINE } else { 0.0 };
        match self {
            Self::Tile => 24.0,
            Self::Name => 38.0 + counts,
            Self::Summary => 50.0 + counts + 44.0 * containers,
            Self::Full => 66.0 + counts + 122.0 * containers,
        }
    }

    /// Returns the greatest height that a card of this width fills well. Its text grows with it.
    pub fn max_height(self, width: f64, needs: Needs) -> f64 {
        let growth = match self {
            Self::Tile => 1.0,
            Self::Name | Self::Summary => (width / 180.0).clamp(1.0, 1.25),
            Self::Full => (width / 180.0).clamp(1.1, 1.5),
        };
        (self.height(needs) * growth).floor()
    }

    /// Returns whether the card shows containers, and so needs the pod's details.
    pub const fn needs_details(self) -> bool {
        matches!(self, Self::Summary | Self::Full)
    }

    /// Returns the name of the size in CSS classes.
    pub const fn slug(self) -> &'static str {
        match self {
            Self::Tile => "tile",
            Self::Name => "name",
            Self::Summary => "summary",
            Self::Full => "full",
        }
    }
}
