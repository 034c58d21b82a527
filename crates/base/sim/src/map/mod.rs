//! Persistent ordered maps and sets with constant-time clones.

mod changes;
mod iter;
#[cfg(test)]
mod tests;
mod tree;

use std::borrow::Borrow;
use std::fmt;
use std::ops::{Bound, RangeBounds};

use crate::Shared;
use changes::Changes;
use iter::Iter;
use tree::Node;

/// An ordered map whose clones share unchanged data. Use it for all state that grows with the
/// cluster, so that taking a checkpoint is free.
///
/// It is a B-tree: lookups and updates are logarithmic, and an unshared map is updated in place.
/// The engine holds about a hundred instances of this code, for which a library's tree takes four
/// times the space.
pub struct Map<K, V> {
    /// `None` if the map is empty.
    root: Option<Shared<Node<K, V>>>,
    len: usize,
}

impl<K: Ord + Clone, V: Clone> Map<K, V> {
    pub const fn new() -> Self {
        Self { root: None, len: 0 }
    }

    pub fn len(&self) -> usize {
        self.len
    }

    pub fn is_empty(&self) -> bool {
        self.len == 0
    }

    pub fn get<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        self.find(key)
    }

    pub fn get_mut<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
    {
        let rank = self.rank(key).ok()?;
        Some(self.value_mut(rank))
    }

    /// Returns the number of keys before `key`, with its value, so that [`Map::nth_mut`] can change
    /// that without another search.
    pub fn position<Q: Ord + ?Sized>(&self, key: &Q) -> Option<(usize, &V)>
    where
        K: Borrow<Q>,
    {
        let rank = self.rank(key).ok()?;
        let (leaf, at) = self.leaf(rank);
        Some((rank, &leaf[at].1))
    }

    /// Returns the value that has `n` keys before it.
    pub fn nth_mut(&mut self, n: usize) -> Option<&mut V> {
        (n < self.len).then(|| self.value_mut(n))
    }

    pub fn contains_key<Q: Ord + ?Sized>(&self, key: &Q) -> bool
    where
        K: Borrow<Q>,
    {
        self.get(key).is_some()
    }

    /// Inserts `value` and returns the previous value for `key`.
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        self.insert_entry((key, value))
    }

    pub fn remove<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
    {
        let rank = self.rank(key).ok()?;
        Some(self.remove_entry(rank).1)
    }

    /// Returns the value for `key`, inserting `default()` if it is absent.
    pub fn entry_or(&mut self, key: K, default: impl FnOnce() -> V) -> &mut V {
        let rank = self.rank(&key).unwrap_or_else(|rank| {
            self.insert(key, default());
            rank
        });
        self.value_mut(rank)
    }

    /// Iterates over the entries in key order.
    pub fn iter(&self) -> Iter<'_, K, V> {
        Iter::new(self, 0..self.len)
    }

    pub fn keys(&self) -> impl DoubleEndedIterator<Item = &K> {
        self.iter().map(|(key, _)| key)
    }

    /// Iterates over the values in key order.
    pub fn values(&self) -> impl DoubleEndedIterator<Item = &V> {
        self.iter().map(|(_, value)| value)
    }

    /// Iterates over the entries whose keys are in `range`, in key order.
    pub fn range<R, Q>(&self, range: R) -> Iter<'_, K, V>
    where
        R: RangeBounds<Q>,
        K: Borrow<Q>,
        Q: Ord + ?Sized,
    {
        let edge = |key: &Q, is_after: bool| match self.rank(key) {
            Ok(rank) => rank + usize::from(is_after),
            Err(rank) => rank,
        };
        let from = match range.start_bound() {
            Bound::Included(key) => edge(key, false),
            Bound::Excluded(key) => edge(key, true),
            Bound::Unbounded => 0,
        };
        let to = match range.end_bound() {
            Bound::Included(key) => edge(key, true),
            Bound::Excluded(key) => edge(key, false),
            Bound::Unbounded => self.len,
        };
        Iter::new(self, from..to)
    }

    /// Returns the entry with the smallest key.
    pub fn first(&self) -> Option<(&K, &V)> {
        self.iter().next()
    }

    /// Returns the entry with the largest key.
    pub fn last(&self) -> Option<(&K, &V)> {
        self.iter().next_back()
    }

    /// Diffs this map against `older`, yielding `(key, old value, new value)` for each changed key.
    /// Shared subtrees are skipped.
    pub fn changes_since<'a>(
        &'a self,
        older: &'a Self,
    ) -> impl Iterator<Item = (&'a K, Option<&'a V>, Option<&'a V>)>
    where
        V: PartialEq,
    {
        Changes::new(older, self)
    }

    /// Returns whether the two maps are pointer-equal, without comparing contents.
    pub fn same(&self, other: &Self) -> bool {
        self.root.as_ref().map(Shared::as_ptr) == other.root.as_ref().map(Shared::as_ptr)
    }
}

impl<K, V> Clone for Map<K, V> {
    fn clone(&self) -> Self {
        Self { root: self.root.clone(), len: self.len }
    }
}

impl<K: Ord + Clone, V: Clone> Default for Map<K, V> {
    fn default() -> Self {
        Self::new()
    }
}

impl<K: Ord + Clone, V: Clone> FromIterator<(K, V)> for Map<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> Self {
        let mut map = Self::new();
        for entry in entries {
            map.insert_entry(entry);
        }
        map
    }
}

impl<'a, K: Ord + Clone, V: Clone> IntoIterator for &'a Map<K, V> {
    type Item = (&'a K, &'a V);
    type IntoIter = Iter<'a, K, V>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

impl<K: Ord + Clone + PartialEq, V: Clone + PartialEq> PartialEq for Map<K, V> {
    fn eq(&self, other: &Self) -> bool {
        self.same(other) || self.len == other.len && self.iter().eq(other)
    }
}

impl<K: Ord + Clone + fmt::Debug, V: Clone + fmt::Debug> fmt::Debug for Map<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self.iter()).finish()
    }
}

/// An ordered set whose clones share unchanged data.
pub type Set<K> = Map<K, ()>;

impl<K: Ord + Clone> Set<K> {
    /// Inserts `key` and returns whether it was new.
    pub fn add(&mut self, key: K) -> bool {
        self.insert(key, ()).is_none()
    }
}
