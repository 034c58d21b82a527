//! The released geometry of a map of cards. Programs may draw with it; the page does not.

pub mod cards;
pub mod density;
pub mod label;
pub mod layout;
mod masters;
pub mod pills;
mod plan;
pub mod route;
pub mod roving;
pub mod tiles;
pub mod workers;

pub use orrery_ui_model::component_status as status;
pub use orrery_view::geometry::{Point, Rect, path};
