//! Manifest parsing and printing: YAML and JSON to values and back, with source positions.
//!
//! Accepts what kubectl accepts, prints what `kubectl -o yaml` prints, and provides diagnostics and
//! completions for the editor. All functions are pure. No input causes a panic, recursion deeper
//! than 100 levels, or unbounded running time.
//!
//! Models sigs.k8s.io/yaml and apimachinery/pkg/util/yaml, which kubectl uses to parse and print.
//!
//! `read` and `to_yaml` convert, `diagnose` and `complete` serve the editor, and `artifacts` finds
//! pasted characters and template placeholders.

pub mod artifacts;
mod complete;
mod cursor;
mod diagnose;
mod emit;
mod json;
mod number;
mod position;
mod read;
mod yaml;

pub use complete::{Completion, CompletionKind, Completions, complete};
pub use diagnose::suggest::nearest;
pub use diagnose::{Diagnoser, Diagnostic, Hint, Issue, Severity, diagnose};
pub use emit::{to_pretty_yaml, to_yaml};
pub use json::{JsonError, parse_json, parse_json_with_duplicates};
pub use orrery_api::schema::descriptions;
pub use position::{Duplicate, Entry, Pos, Span, SpanTree};
pub use read::{
    BYTES_MAX, Document, SyntaxError, read, read_as, read_lossy, read_with_strict_booleans,
};
pub use yaml::Dialect;
