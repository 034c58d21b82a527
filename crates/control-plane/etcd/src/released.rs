//! Deprecated methods that only released programs call.

use std::sync::Arc;

use crate::mvcc::{Event, Key, KeyRange, Op, Store, StoredValue, Txn};
use crate::rpc::{Error, Request};
use crate::snapshot::Backup;

#[doc(hidden)]
impl<V: StoredValue> Store<V> {
    #[deprecated(note = "renamed to `compacted_revision_events`")]
    pub fn survivors(&self, range: &KeyRange) -> Vec<Arc<Event<V>>> {
        self.compacted_revision_events(range)
    }
}

#[doc(hidden)]
impl<V> Op<V> {
    #[deprecated(note = "renamed to `put_key`")]
    pub const fn written(&self) -> Option<&Key> {
        self.put_key()
    }

    #[deprecated(note = "renamed to `puts_empty_key`")]
    pub fn is_keyless(&self) -> bool {
        self.puts_empty_key()
    }
}

#[doc(hidden)]
impl<V> Txn<V> {
    #[deprecated(note = "renamed to `has_puts`")]
    pub fn adds(&self) -> bool {
        self.has_puts()
    }
}

#[doc(hidden)]
impl Error {
    #[deprecated(note = "renamed to `is_transient`")]
    pub fn is_passing(self) -> bool {
        self.is_transient()
    }
}

#[doc(hidden)]
impl<V> Request<V> {
    #[deprecated(note = "renamed to `is_safe_to_retry`")]
    pub fn is_repeatable(&self) -> bool {
        self.is_safe_to_retry()
    }
}

#[doc(hidden)]
impl<V: StoredValue> Backup<V> {
    #[deprecated(note = "renamed to `corrupted`")]
    pub fn altered(&self) -> Self {
        self.corrupted()
    }
}
