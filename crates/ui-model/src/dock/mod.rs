//! What the dock of a tutorial computes: its caption and its timeline's marks.

pub mod caption;
pub mod marks;
