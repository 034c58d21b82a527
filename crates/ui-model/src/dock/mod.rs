//! What the dock of a tutorial computes: its caption, its grid of nodes and its timeline's marks.

pub mod caption;
pub mod grid;
pub mod marks;
