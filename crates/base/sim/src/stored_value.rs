//! The values that etcd stores.
//!
//! The trait lives here so that the API types can implement it without depending on etcd.

use std::fmt;

use crate::Fingerprint;

/// A value stored in etcd. The store accesses values only through this trait.
pub trait StoredValue: Clone + fmt::Debug + PartialEq {
    /// Data cached on a watch event and shared between its watchers.
    type Derived: Clone + fmt::Debug;

    /// Returns the approximate encoded size in bytes.
    fn encoded_len(&self) -> usize;

    fn hash(&self) -> u64;

    /// Formats the value as human-readable text.
    fn text(&self) -> String;

    /// Creates a value from text entered by the user.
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
