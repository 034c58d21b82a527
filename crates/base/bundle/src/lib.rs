//! Puts several text files into one: a directory into a bundle, a lesson's texts into its script.
//!
//! The page, the engine and the build all need this, so the crate has no dependencies.
//!
//! `picture` has the keywords with which both lessons and links choose what is drawn.

mod archive;
pub mod escape;
pub mod fence;
mod markdown;
#[doc(hidden)]
pub mod picture;
pub mod prose;
mod translations;

pub use archive::{pack, pack_directory, unpack};
pub use markdown::from_markdown;
pub use translations::{LANGUAGES, with_translations};
