//! JSON patch, JSON merge patch and strategic merge patch, and the three-way patches of client-side
//! apply.
//!
//! Models apimachinery/pkg/util/{strategicpatch,jsonmergepatch} and github.com/evanphx/json-patch.
//! This module is pure: it maps a patch and a document to a new document or an error.

mod json;
mod merge;
mod strategic;

use std::fmt;

pub use json::apply as apply_json;
pub use merge::{apply as apply_merge, create as create_merge, three_way as three_way_merge};
pub use strategic::{apply as apply_strategic, three_way, two_way};

use super::{Str, Value};

/// An error from creating or applying a patch.
#[derive(Clone, PartialEq, Debug)]
pub enum PatchError {
    /// The patch is not valid for its patch type.
    Malformed(Str),
    /// The patch is well formed, but cannot be applied to this document.
    Inapplicable(Str),
    /// Another client has changed the same fields.
    Conflict {
        /// The intended patch.
        patch: Value,
        /// The changes from the original object to the current one.
        changed: Value,
    },
}

impl PatchError {
    fn malformed(text: impl Into<Str>) -> Self {
        Self::Malformed(text.into())
    }

    fn inapplicable(text: impl Into<Str>) -> Self {
        Self::Inapplicable(text.into())
    }
}

impl fmt::Display for PatchError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Malformed(text) | Self::Inapplicable(text) => f.write_str(text),
            Self::Conflict { patch, changed } => write!(
                f,
                "patch:\n{}\nconflicts with changes made from original to current:\n{}\n",
                patch.to_json(),
                changed.to_json()
            ),
        }
    }
}

impl std::error::Error for PatchError {}

/// Formats a value as Go's `%v` does, for error messages: `map[a:1 b:[x y]]`.
pub fn printed(value: &Value) -> String {
    match value {
        Value::Null => "<nil>".into(),
        Value::Str(text) => text.to_string(),
        Value::List(items) => {
            format!("[{}]", items.iter().map(printed).collect::<Vec<_>>().join(" "))
        }
        Value::Map(fields) => {
            let entries = fields.iter().map(|(key, value)| format!("{key}:{}", printed(value)));
            format!("map[{}]", entries.collect::<Vec<_>>().join(" "))
        }
        scalar => scalar.to_json(),
    }
}

#[cfg(test)]
mod tests;
