//! What the masters' picture and the close-ups are drawn with.
//!
//! `svg` writes the markup, `shapes` has the figures that they share, `legend` names what travels,
//! and `film` times a close-up. `style/drawing.css` paints and moves them.

pub mod film;
pub(crate) mod legend;
pub(crate) mod shapes;
pub(crate) mod svg;
