//! Generic UI components, one per file, with no knowledge of Kubernetes.

pub mod button;
pub mod dialog;
mod diff;
pub mod empty;
pub mod menu;
pub mod number;
pub mod segmented;
pub mod slider;
pub mod split;
pub mod tabs;
pub mod tooltip;
pub mod treegrid;

pub use button::{Button, ButtonKind, IconButton};
pub use dialog::Modal;
pub use diff::diff;
pub use empty::Empty;
pub use number::Number;
pub use segmented::Segmented;
pub use slider::Slider;
pub use split::Split;
pub use tabs::{Tab, Tabs};
pub use treegrid::TreeGrid;
