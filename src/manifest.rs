//! YAML and JSON parsing, with a line and column for every error.

#[doc(inline)]
pub use orrery_manifest::{
    Diagnostic, Document, Pos, Severity, Span, SyntaxError, diagnose, read, to_yaml,
};

#[doc(hidden)]
pub use crate::compat::manifest::*;
