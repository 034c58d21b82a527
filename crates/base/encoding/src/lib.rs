//! Text encodings: decodes the files that users bring, and holds binary data in strings.
//!
//! The page and the engine both need this, so the crate has no dependencies.

pub mod bytes;
mod unicode;

pub use unicode::*;
