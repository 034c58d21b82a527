//! An ordered map backed by sorted vectors, with the interface of `BTreeMap` and a fraction of its
//! code size.
//!
//! Every `BTreeMap` instantiation adds about 10 kB to the engine's download. A small map here is
//! one sorted vector. A large one is a vector of such chunks, so an insert moves few entries
//! however large user input makes the map. Cloning copies everything: state that grows with the
//! cluster belongs in [`Map`](crate::Map).
//!
//! Invariant: keys ascend within and across chunks, and a chunk may be empty only if it is the only
//! one.

mod iter;
mod set;
#[cfg(test)]
mod tests;

use std::borrow::Borrow;
use std::cmp::Ordering;
use std::fmt;
use std::ops::{Bound, Index, RangeBounds};

pub(crate) use iter::Iter;
pub use set::VecSet;

/// A chunk with more entries than this is split in half.
const CHUNK_MAX: usize = 32;
/// The largest map that a scan searches faster than bisection, such as that of etcd's members.
const SCAN_MAX: usize = 5;

/// The index of a chunk, and an index within that chunk.
type Position = (usize, usize);

/// An ordered map whose methods behave like those of `BTreeMap`.
#[derive(Clone)]
pub struct VecMap<K, V> {
    chunks: Vec<Vec<(K, V)>>,
    len: usize,
}

/// A map entry, either occupied or vacant.
pub struct Entry<'a, K, V> {
    map: &'a mut VecMap<K, V>,
    key: K,
}

impl<K, V> VecMap<K, V> {
    pub const fn new() -> Self {
        Self { chunks: Vec::new(), len: 0 }
    }

    pub const fn len(&self) -> usize {
        self.len
    }

    pub const fn is_empty(&self) -> bool {
        self.len == 0
    }

    pub fn clear(&mut self) {
        *self = Self::new();
    }

    pub fn iter(&self) -> Iter<'_, K, V> {
        Iter::new(&[], &self.chunks, &[])
    }

    pub fn iter_mut(&mut self) -> impl DoubleEndedIterator<Item = (&K, &mut V)> {
        self.chunks.iter_mut().flatten().map(|(key, value)| (&*key, value))
    }

    pub fn keys(&self) -> impl DoubleEndedIterator<Item = &K> + Clone {
        self.iter().map(|(key, _)| key)
    }

    pub fn values(&self) -> impl DoubleEndedIterator<Item = &V> + Clone {
        self.iter().map(|(_, value)| value)
    }

    pub fn values_mut(&mut self) -> impl DoubleEndedIterator<Item = &mut V> {
        self.iter_mut().map(|(_, value)| value)
    }

    pub fn into_values(self) -> impl DoubleEndedIterator<Item = V> {
        self.into_iter().map(|(_, value)| value)
    }

    pub fn pop_first(&mut self) -> Option<(K, V)> {
        (self.len > 0).then(|| self.remove_at((0, 0)))
    }

    pub fn retain(&mut self, mut keep: impl FnMut(&K, &mut V) -> bool) {
        for chunk in &mut self.chunks {
            chunk.retain_mut(|(key, value)| keep(key, value));
        }
        self.chunks.retain(|chunk| !chunk.is_empty());
        self.len = self.chunks.iter().map(Vec::len).sum();
    }

    /// Inserts an entry and returns its final position.
    fn insert_at(&mut self, (chunk, at): Position, entry: (K, V)) -> Position {
        if self.chunks.is_empty() {
            self.chunks = vec![Vec::new()];
        }
        self.len += 1;
        self.chunks[chunk].insert(at, entry);
        if self.chunks[chunk].len() <= CHUNK_MAX {
            return (chunk, at);
        }
        let upper = self.chunks[chunk].split_off(CHUNK_MAX / 2);
        self.chunks[chunk].shrink_to_fit();
        self.chunks.insert(chunk + 1, upper);
        at.checked_sub(CHUNK_MAX / 2).map_or((chunk, at), |at| (chunk + 1, at))
    }

    fn remove_at(&mut self, (chunk, at): Position) -> (K, V) {
        self.len -= 1;
        let entry = self.chunks[chunk].remove(at);
        // The only remaining chunk keeps its allocation, because work queues empty and refill
        // constantly.
        if self.chunks[chunk].is_empty() && self.len > 0 {
            self.chunks.remove(chunk);
        }
        entry
    }
}

impl<K: Ord, V> VecMap<K, V> {
    pub fn get<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        let (chunk, at) = self.search(key).ok()?;
        Some(&self.chunks[chunk][at].1)
    }

    pub fn get_mut<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
    {
        let (chunk, at) = self.search(key).ok()?;
        Some(&mut self.chunks[chunk][at].1)
    }

    pub fn contains_key<Q: Ord + ?Sized>(&self, key: &Q) -> bool
    where
        K: Borrow<Q>,
    {
        self.search(key).is_ok()
    }

    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        match self.search(&key) {
            Ok((chunk, at)) => Some(std::mem::replace(&mut self.chunks[chunk][at].1, value)),
            Err(position) => {
                self.insert_at(position, (key, value));
                None
            }
        }
    }

    pub fn remove<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
    {
        let position = self.search(key).ok()?;
        Some(self.remove_at(position).1)
    }

    pub const fn entry(&mut self, key: K) -> Entry<'_, K, V> {
        Entry { map: self, key }
    }

    /// Iterates over the entries in `range`. A range that ends before it starts is empty.
    pub fn range(&self, range: impl RangeBounds<K>) -> Iter<'_, K, V> {
        let edge = |key: &K, is_after: bool| match self.search(key) {
            Ok((chunk, at)) => (chunk, at + usize::from(is_after)),
            Err(position) => position,
        };
        let Some(last) = self.chunks.last() else { return self.iter() };
        let (first_chunk, from) = match range.start_bound() {
            Bound::Included(key) => edge(key, false),
            Bound::Excluded(key) => edge(key, true),
            Bound::Unbounded => (0, 0),
        };
        let (last_chunk, to) = match range.end_bound() {
            Bound::Included(key) => edge(key, true),
            Bound::Excluded(key) => edge(key, false),
            Bound::Unbounded => (self.chunks.len() - 1, last.len()),
        };
        match self.chunks.get(first_chunk..=last_chunk) {
            Some([only]) => Iter::new(only.get(from..to).unwrap_or_default(), &[], &[]),
            Some([first, middle @ .., last]) => Iter::new(&first[from..], middle, &last[..to]),
            _ => Iter::new(&[], &[], &[]),
        }
    }

    /// Returns `Ok` with the position of `key`, or `Err` with its insertion position.
    fn search<Q: Ord + ?Sized>(&self, key: &Q) -> Result<Position, Position>
    where
        K: Borrow<Q>,
    {
        let chunk = match &self.chunks[..] {
            [] => return Err((0, 0)),
            [only] if only.len() <= SCAN_MAX => {
                for (at, (other, _)) in only.iter().enumerate() {
                    match other.borrow().cmp(key) {
                        Ordering::Less => {}
                        Ordering::Equal => return Ok((0, at)),
                        Ordering::Greater => return Err((0, at)),
                    }
                }
                return Err((0, only.len()));
            }
            [_] => 0,
            // Keys that count up are found at the end.
            [earlier @ .., last] if last[0].0.borrow() <= key => earlier.len(),
            [_, later @ ..] => later.partition_point(|chunk| chunk[0].0.borrow() <= key),
        };
        match self.chunks[chunk].binary_search_by(|(other, _)| other.borrow().cmp(key)) {
            Ok(at) => Ok((chunk, at)),
            Err(at) => Err((chunk, at)),
        }
    }
}

impl<'a, K: Ord, V> Entry<'a, K, V> {
    pub fn or_insert_with(self, default: impl FnOnce() -> V) -> &'a mut V {
        let Self { map, key } = self;
        let (chunk, at) = map.search(&key).unwrap_or_else(|at| map.insert_at(at, (key, default())));
        &mut map.chunks[chunk][at].1
    }

    pub fn or_insert(self, default: V) -> &'a mut V {
        self.or_insert_with(|| default)
    }

    pub fn or_default(self) -> &'a mut V
    where
        V: Default,
    {
        self.or_insert_with(V::default)
    }
}

impl<K, V> Default for VecMap<K, V> {
    fn default() -> Self {
        Self::new()
    }
}

impl<K: Ord, V> Extend<(K, V)> for VecMap<K, V> {
    fn extend<I: IntoIterator<Item = (K, V)>>(&mut self, entries: I) {
        for (key, value) in entries {
            self.insert(key, value);
        }
    }
}

impl<K: Ord, V> FromIterator<(K, V)> for VecMap<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> Self {
        let mut map = Self::new();
        map.extend(entries);
        map
    }
}

impl<K: Ord, V, const N: usize> From<[(K, V); N]> for VecMap<K, V> {
    fn from(entries: [(K, V); N]) -> Self {
        entries.into_iter().collect()
    }
}

impl<K, V> IntoIterator for VecMap<K, V> {
    type Item = (K, V);
    type IntoIter = std::vec::IntoIter<(K, V)>;

    fn into_iter(self) -> Self::IntoIter {
        let mut chunks = self.chunks.into_iter();
        let mut entries = chunks.next().unwrap_or_default();
        chunks.for_each(|mut chunk| entries.append(&mut chunk));
        entries.into_iter()
    }
}

impl<'a, K, V> IntoIterator for &'a VecMap<K, V> {
    type Item = (&'a K, &'a V);
    type IntoIter = Iter<'a, K, V>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

impl<K: Ord + Borrow<Q>, Q: Ord + ?Sized, V> Index<&Q> for VecMap<K, V> {
    type Output = V;

    fn index(&self, key: &Q) -> &V {
        self.get(key).expect("no entry found for key")
    }
}

impl<K: PartialEq, V: PartialEq> PartialEq for VecMap<K, V> {
    fn eq(&self, other: &Self) -> bool {
        self.len == other.len && self.iter().eq(other)
    }
}

impl<K: Eq, V: Eq> Eq for VecMap<K, V> {}

impl<K: PartialOrd, V: PartialOrd> PartialOrd for VecMap<K, V> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        self.iter().partial_cmp(other)
    }
}

impl<K: Ord, V: Ord> Ord for VecMap<K, V> {
    fn cmp(&self, other: &Self) -> Ordering {
        self.iter().cmp(other)
    }
}

impl<K: fmt::Debug, V: fmt::Debug> fmt::Debug for VecMap<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self).finish()
    }
}
