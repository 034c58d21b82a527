//! The widths of letters on a map of cards.

pub use orrery_view::geometry::label::*;

/// The width of a monospace character at the smallest font size, in pixels.
pub const LETTER_PX: f64 = 6.7;

/// The width of a monospace character in a card's header, in pixels.
pub const HEAD_LETTER_PX: f64 = 7.9;

/// Returns the number of characters that fit in `px` pixels.
pub fn letters(px: f64) -> usize {
    (px / LETTER_PX).floor().max(0.0) as usize
}
