//! List pagination and `resourceVersion` semantics.
//!
//! Models apimachinery/pkg/apis/meta/v1 ListOptions and ListMeta.

use super::Str;

/// The `resourceVersion` at which a list is read.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Version {
    /// The most recent revision.
    #[default]
    Newest,
    /// Any revision, so a cache may serve the list (`resourceVersion=0`).
    Any,
    /// This revision or a later one.
    NotOlderThan(u64),
    /// Exactly this revision.
    Exact(u64),
}

/// The metadata of a list response.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct ListMeta {
    /// The revision at which the list was read.
    pub revision: u64,
    /// The `continue` token for the next page; empty on the last page.
    pub continuation: Str,
    /// The `remainingItemCount`, if known.
    pub remaining: Option<u64>,
}

impl ListMeta {
    /// Returns the metadata of a list with no further pages.
    pub fn complete(revision: u64) -> Self {
        Self { revision, ..Self::default() }
    }
}
