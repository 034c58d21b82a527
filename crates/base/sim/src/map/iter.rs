//! The iterator over a range of a [`Map`].

use std::iter::FusedIterator;
use std::ops::Range;
use std::slice;

use super::Map;

/// Iterates over entries in key order. It allocates nothing, and finds each leaf from the root.
pub struct Iter<'a, K, V> {
    map: &'a Map<K, V>,
    front: slice::Iter<'a, (K, V)>,
    /// The ranks between `front` and `back`.
    middle: Range<usize>,
    back: slice::Iter<'a, (K, V)>,
}

impl<'a, K, V> Iter<'a, K, V> {
    pub(super) fn new(map: &'a Map<K, V>, ranks: Range<usize>) -> Self {
        Self { map, front: [].iter(), middle: ranks, back: [].iter() }
    }

    /// Returns the next entry once `front` is used up.
    #[inline(never)]
    fn next_leaf(&mut self) -> Option<&'a (K, V)> {
        if self.middle.is_empty() {
            return self.back.next();
        }
        let (leaf, at) = self.map.leaf(self.middle.start);
        let count = (leaf.len() - at).min(self.middle.len());
        self.middle.start += count;
        self.front = leaf[at..at + count].iter();
        self.front.next()
    }
}

impl<'a, K, V> Iterator for Iter<'a, K, V> {
    type Item = (&'a K, &'a V);

    fn next(&mut self) -> Option<Self::Item> {
        self.front.next().or_else(|| self.next_leaf()).map(|(key, value)| (key, value))
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        let len = self.front.len() + self.middle.len() + self.back.len();
        (len, Some(len))
    }
}

impl<K, V> DoubleEndedIterator for Iter<'_, K, V> {
    fn next_back(&mut self) -> Option<Self::Item> {
        if self.back.len() == 0 && !self.middle.is_empty() {
            let (leaf, at) = self.map.leaf(self.middle.end - 1);
            let count = (at + 1).min(self.middle.len());
            self.middle.end -= count;
            self.back = leaf[at + 1 - count..=at].iter();
        }
        self.back.next_back().or_else(|| self.front.next_back()).map(|(key, value)| (key, value))
    }
}

impl<K, V> ExactSizeIterator for Iter<'_, K, V> {}

impl<K, V> FusedIterator for Iter<'_, K, V> {}

impl<K, V> Clone for Iter<'_, K, V> {
    fn clone(&self) -> Self {
        let Self { map, front, middle, back } = self;
        Self { map, front: front.clone(), middle: middle.clone(), back: back.clone() }
    }
}
