//! The borrowing iterator of [`VecMap`](super::VecMap).

use std::slice;

/// An iterator over entries in key order.
pub struct Iter<'a, K, V> {
    front: slice::Iter<'a, (K, V)>,
    middle: slice::Iter<'a, Vec<(K, V)>>,
    back: slice::Iter<'a, (K, V)>,
}

impl<'a, K, V> Iter<'a, K, V> {
    pub(super) fn new(front: &'a [(K, V)], middle: &'a [Vec<(K, V)>], back: &'a [(K, V)]) -> Self {
        Self { front: front.iter(), middle: middle.iter(), back: back.iter() }
    }
}

impl<K, V> Clone for Iter<'_, K, V> {
    fn clone(&self) -> Self {
        Self::new(self.front.as_slice(), self.middle.as_slice(), self.back.as_slice())
    }
}

impl<'a, K, V> Iterator for Iter<'a, K, V> {
    type Item = (&'a K, &'a V);

    fn next(&mut self) -> Option<Self::Item> {
        // A chunk is empty only if it is the only one, so one refill is enough.
        if self.front.len() == 0
            && let Some(chunk) = self.middle.next()
        {
            self.front = chunk.iter();
        }
        self.front.next().or_else(|| self.back.next()).map(|(key, value)| (key, value))
    }
}

impl<K, V> DoubleEndedIterator for Iter<'_, K, V> {
    fn next_back(&mut self) -> Option<Self::Item> {
        if self.back.len() == 0
            && let Some(chunk) = self.middle.next_back()
        {
            self.back = chunk.iter();
        }
        self.back.next_back().or_else(|| self.front.next_back()).map(|(key, value)| (key, value))
    }
}
