//! The values that etcd stores.
//!
//! The trait lives here so that the API types can implement it without depending on etcd.

use std::fmt;

use crate::Fingerprint;

/// What the store holds. The store itself looks no further into it than this.
pub trait StoredValue: Clone + fmt::Debug + PartialEq {
    /// Data that the readers of a watch event cache on it for each other.
    type Derived: Clone + fmt::Debug;

    /// About how many bytes the value takes.
    fn encoded_len(&self) -> usize;

    /// A hash of the value.
    fn hash(&self) -> u64;

    /// The value as a person reads it.
    fn text(&self) -> String;

    /// The value that a person writes as `text`.
    fn from_text(text: &str) -> Self;
}

/// Plain text, for a store that holds no API objects.
impl StoredValue for String {
    type Derived = ();

    fn encoded_len(&self) -> usize {
        self.len()
    }

    fn hash(&self) -> u64 {
        Fingerprint::of_str(self)
    }

    fn text(&self) -> String {
        self.clone()
    }

    fn from_text(text: &str) -> Self {
        text.into()
    }
}
