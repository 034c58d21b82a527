//! etcd's MVCC store: keys, their revisions, and the events of each revision.
//!
//! Models etcd's server/storage/mvcc. A store is a pure function of the commands applied to it.
//! Cloning is cheap, so members, snapshots and checkpoints all use the same type.
//!
//! Invariant: revision `r` holds the same keys and values on every member until it is compacted.

mod hash;
mod history;
mod store;
mod txn;

use std::ops::{Bound, Deref};
use std::sync::Arc;

use orrery_sim::{Fingerprint, Memo};

pub use hash::KeyHash;
pub use orrery_sim::StoredValue;
pub use store::{RangeError, Ranged, Store};
pub use txn::{Compare, CompareOp, CompareTarget, Op, OpResult, Txn, TxnError, TxnResult};

/// A key. All keys are strings, as Kubernetes' keys are.
pub type Key = smol_str::SmolStr;

/// A key with its value and revision metadata.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct KeyValue<V> {
    pub key: Key,
    pub value: V,
    /// The revision that created the key.
    pub create_revision: u64,
    /// The revision that last wrote it.
    pub mod_revision: u64,
    /// The number of writes since creation, starting at 1.
    pub version: u64,
    /// The attached lease ID; 0 for none.
    pub lease: i64,
}

/// A change to one key at one revision.
#[derive(Debug)]
pub struct Event<V: StoredValue> {
    pub revision: u64,
    /// The new key-value; `None` for a deletion.
    pub now: Option<Arc<KeyValue<V>>>,
    /// The previous key-value; `None` for a creation.
    pub before: Option<Arc<KeyValue<V>>>,
    /// A cache of data derived from the event, shared by all members and watchers so that it is
    /// computed once.
    pub derived: Memo<V::Derived>,
}

/// An ordered, shared list of events. The common single-event case needs no list allocation.
#[derive(Clone, Debug)]
pub enum EventList<V: StoredValue> {
    One(Arc<Event<V>>),
    /// Zero or several events.
    Many(Arc<[Arc<Event<V>>]>),
}

impl<V: StoredValue> Default for EventList<V> {
    fn default() -> Self {
        Self::Many(Arc::default())
    }
}

impl<V: StoredValue> From<Vec<Arc<Event<V>>>> for EventList<V> {
    fn from(mut events: Vec<Arc<Event<V>>>) -> Self {
        match events.pop() {
            Some(only) if events.is_empty() => Self::One(only),
            last => Self::Many(events.into_iter().chain(last).collect()),
        }
    }
}

impl<V: StoredValue> Deref for EventList<V> {
    type Target = [Arc<Event<V>>];

    fn deref(&self) -> &Self::Target {
        match self {
            Self::One(event) => std::slice::from_ref(event),
            Self::Many(events) => events,
        }
    }
}

impl<V: StoredValue> Event<V> {
    pub fn key(&self) -> &Key {
        let kv = self.now.as_ref().or(self.before.as_ref());
        &kv.expect("an event has a key before or after it").key
    }
}

/// A range of keys.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct KeyRange {
    /// The first key.
    pub start: Key,
    pub end: RangeEnd,
}

/// The upper bound of a key range.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum RangeEnd {
    /// Only the start key.
    One,
    /// Up to but excluding this key.
    Before(Key),
    /// Unbounded.
    Last,
}

impl KeyRange {
    /// Returns the range of a single key.
    pub fn one(key: impl Into<Key>) -> Self {
        Self { start: key.into(), end: RangeEnd::One }
    }

    /// Returns the range of all keys that start with `prefix`.
    pub fn prefix(prefix: &str) -> Self {
        let mut end: Vec<char> = prefix.chars().collect();
        let next = |c: char| (c as u32 + 1..).find_map(char::from_u32);
        // The range ends at the prefix with its last incrementable character incremented.
        while let Some(last) = end.pop() {
            if let Some(next) = (last != char::MAX).then(|| next(last)).flatten() {
                end.push(next);
                let end = RangeEnd::Before(end.into_iter().collect());
                return Self { start: prefix.into(), end };
            }
        }
        Self { start: prefix.into(), end: RangeEnd::Last }
    }

    pub fn contains(&self, key: &str) -> bool {
        match &self.end {
            RangeEnd::One => key == self.start,
            RangeEnd::Before(end) => self.start.as_str() <= key && key < end.as_str(),
            RangeEnd::Last => self.start.as_str() <= key,
        }
    }

    fn bounds(&self) -> (Bound<&str>, Bound<&str>) {
        let start = Bound::Included(self.start.as_str());
        match &self.end {
            RangeEnd::One => (start, start),
            // A range that ends before it starts is empty.
            RangeEnd::Before(end) => (start, Bound::Excluded(end.as_str().max(&self.start))),
            RangeEnd::Last => (start, Bound::Unbounded),
        }
    }
}

impl<V: StoredValue> KeyValue<V> {
    fn fingerprint(&self) -> u64 {
        let mut hash = Fingerprint::new();
        hash.str(&self.key);
        hash.u64(self.mod_revision);
        hash.u64(self.value.hash());
        hash.finish()
    }

    fn bytes(&self) -> u64 {
        // bbolt needs about this many bytes per key for the revision, record and bookkeeping.
        const OVERHEAD: usize = 64;
        (OVERHEAD + 2 * self.key.len() + self.value.encoded_len()) as u64
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn prefixes_are_ranges() {
        let pods = KeyRange::prefix("/registry/pods/");
        assert_eq!(pods.end, RangeEnd::Before("/registry/pods0".into()));
        assert!(pods.contains("/registry/pods/d/x") && !pods.contains("/registry/podtemplates/x"));
        assert_eq!(KeyRange::prefix("").end, RangeEnd::Last);
        assert_eq!(KeyRange::prefix("\u{10ffff}").end, RangeEnd::Last);
        assert!(KeyRange::prefix("a\u{d7ff}").contains("a\u{d7ff}x"));
    }
}
