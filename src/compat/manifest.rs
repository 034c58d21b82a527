//! YAML and JSON parsing, with a line and column for every error.

#[doc(hidden)]
pub use orrery_edit as edit;
pub use orrery_manifest::*;

// Aliases for the names of earlier releases.

#[deprecated(note = "renamed to `SpanTree`")]
pub type Spot = SpanTree;

#[deprecated(note = "renamed to `read_with_strict_booleans`")]
pub use orrery_manifest::read_with_strict_booleans as read_with_words;
