//! How much of a list is wanted at once, and as of when.
//!
//! Models apimachinery/pkg/apis/meta/v1 ListOptions and ListMeta.

use super::Str;

/// As of when a list is wanted.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Version {
    /// As of now.
    #[default]
    Newest,
    /// As of whenever; what a cache holds is good enough (`resourceVersion=0`).
    Any,
    /// As of this revision or a later one.
    NotOlderThan(u64),
    /// As of exactly this revision.
    Exact(u64),
}

/// What a list says of itself beside its items.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct ListMeta {
    /// The revision at which everything was so.
    pub revision: u64,
    /// What to ask with for the rest; empty when this is all.
    pub continuation: Str,
    /// How many more there are, where that is known.
    pub remaining: Option<u64>,
}

impl ListMeta {
    /// Of a list that is complete.
    pub fn complete(revision: u64) -> Self {
        Self { revision, ..Self::default() }
    }
}
