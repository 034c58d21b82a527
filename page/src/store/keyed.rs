//! A sorted map of signals, so that a change to one value updates only its readers.

use std::cmp::Ordering;
use std::collections::BTreeMap;

use leptos::prelude::*;

/// A sorted map with a separate signal for each value.
pub struct Keyed<K: 'static, V: 'static> {
    order: RwSignal<Vec<K>>,
    compare: fn(&K, &K) -> Ordering,
    cells: StoredValue<BTreeMap<K, ArcRwSignal<V>>>,
}

impl<K: 'static, V: 'static> Clone for Keyed<K, V> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<K: 'static, V: 'static> Copy for Keyed<K, V> {}

impl<K: Ord + Send + Sync + 'static, V: Send + Sync + 'static> Default for Keyed<K, V> {
    fn default() -> Self {
        Self { order: RwSignal::default(), compare: K::cmp, cells: StoredValue::default() }
    }
}

impl<K, V> Keyed<K, V>
where
    K: Ord + Clone + Send + Sync + 'static,
    V: Clone + PartialEq + Send + Sync + 'static,
{
    pub(super) fn sorted(compare: fn(&K, &K) -> Ordering) -> Self {
        Self { compare, ..Self::default() }
    }

    /// Returns the keys in order. Tracks only insertions and removals.
    pub fn keys(self) -> Vec<K> {
        self.order.get()
    }

    /// Returns the number of entries. Tracks only insertions and removals.
    pub fn len(self) -> usize {
        self.order.with(Vec::len)
    }

    /// Tracks insertions and removals.
    pub fn track_keys(self) {
        self.order.track();
    }

    /// Calls `with` on the keys without copying them.
    pub fn with_keys<T>(self, with: impl FnOnce(&[K]) -> T) -> T {
        self.order.with(|keys| with(keys))
    }

    /// Returns the signal for `key`.
    pub fn cell(self, key: &K) -> Option<ArcRwSignal<V>> {
        self.cells.with_value(|cells| cells.get(key).cloned())
    }

    pub(super) fn put(self, key: K, value: V) {
        if let Some(cell) = self.cell(&key) {
            return super::set_if_changed(cell, value);
        }
        self.cells.update_value(|cells| {
            cells.insert(key.clone(), ArcRwSignal::new(value));
        });
        self.order.update(|keys| {
            let index = keys.partition_point(|other| (self.compare)(other, &key).is_lt());
            keys.insert(index, key);
        });
    }

    pub(super) fn remove(self, key: &K) {
        self.cells.update_value(|cells| {
            cells.remove(key);
        });
        self.order.update(|keys| keys.retain(|other| other != key));
    }
}
