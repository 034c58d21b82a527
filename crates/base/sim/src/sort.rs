//! One stable sort, shared by all element types.
//!
//! The standard library compiles about 7 kB of WebAssembly for each call of a sort. This sort sees
//! its elements through a trait object, so each call adds only a comparison and a swap. Clippy
//! forbids the standard sorts in the engine.

use std::cmp::Ordering;

/// Maximum slice length for insertion sort, which does not allocate.
const INSERTION_MAX: usize = 12;

/// Stable sorts with the same contracts as the corresponding slice methods.
pub trait SharedSort<T> {
    fn shared_sort_by(&mut self, compare: impl FnMut(&T, &T) -> Ordering);

    /// Sorts in ascending order.
    fn shared_sort(&mut self)
    where
        T: Ord,
    {
        self.shared_sort_by(T::cmp);
    }

    /// Sorts by a key that is computed for every comparison.
    fn shared_sort_by_key<K: Ord>(&mut self, mut key: impl FnMut(&T) -> K) {
        self.shared_sort_by(|a, b| key(a).cmp(&key(b)));
    }

    /// Sorts by a key that is computed once for each element.
    fn shared_sort_by_cached_key<K: Ord>(&mut self, key: impl FnMut(&T) -> K);
}

impl<T> SharedSort<T> for [T] {
    fn shared_sort_by(&mut self, compare: impl FnMut(&T, &T) -> Ordering) {
        sort(self.len(), &mut ByComparison(self, compare));
    }

    fn shared_sort_by_cached_key<K: Ord>(&mut self, key: impl FnMut(&T) -> K) {
        if self.len() > 1 {
            let keys: Vec<K> = self.iter().map(key).collect();
            sort(self.len(), &mut ByKeys(self, keys));
        }
    }
}

/// A type-erased sequence whose elements are compared and swapped by index.
trait Elements {
    fn compare(&mut self, a: usize, b: usize) -> Ordering;
    fn swap(&mut self, a: usize, b: usize);
}

struct ByComparison<'a, T, F>(&'a mut [T], F);

impl<T, F: FnMut(&T, &T) -> Ordering> Elements for ByComparison<'_, T, F> {
    fn compare(&mut self, a: usize, b: usize) -> Ordering {
        (self.1)(&self.0[a], &self.0[b])
    }

    fn swap(&mut self, a: usize, b: usize) {
        self.0.swap(a, b);
    }
}

struct ByKeys<'a, T, K>(&'a mut [T], Vec<K>);

impl<T, K: Ord> Elements for ByKeys<'_, T, K> {
    fn compare(&mut self, a: usize, b: usize) -> Ordering {
        self.1[a].cmp(&self.1[b])
    }

    fn swap(&mut self, a: usize, b: usize) {
        self.0.swap(a, b);
        self.1.swap(a, b);
    }
}

#[inline(never)]
#[allow(clippy::disallowed_methods)]
fn sort(len: usize, elements: &mut dyn Elements) {
    if len <= INSERTION_MAX {
        for next in 1..len {
            let mut at = next;
            while at > 0 && elements.compare(at, at - 1).is_lt() {
                elements.swap(at, at - 1);
                at -= 1;
            }
        }
        return;
    }
    // `sources[i]` is the index of the element that belongs at `i`.
    let mut sources: Vec<usize> = (0..len).collect();
    sources.sort_by(|a, b| elements.compare(*a, *b));
    // Follow each cycle of the permutation once, marking its positions as settled.
    for start in 0..len {
        let mut at = start;
        loop {
            let source = std::mem::replace(&mut sources[at], at);
            if source == start {
                break;
            }
            elements.swap(at, source);
            at = source;
        }
    }
}

/// Returns the nearest-rank `percent`th percentile. Panics if `values` is empty.
pub fn percentile(values: &mut [f64], percent: usize) -> f64 {
    values.shared_sort_by(f64::total_cmp);
    values[(values.len() * percent).div_ceil(100).saturating_sub(1)]
}

#[cfg(test)]
#[allow(clippy::disallowed_methods)]
mod tests {
    use super::*;
    use crate::Rng;

    #[test]
    fn matches_the_standard_stable_sort() {
        let mut rng = Rng::new(1);
        for len in (0..40).chain([1000]) {
            for distinct in [1, 3, 10_000] {
                let input: Vec<(u64, usize)> =
                    (0..len).map(|at| (rng.below(distinct), at)).collect();
                let mut expected = input.clone();
                expected.sort_by_key(|(key, _)| *key);
                type Sort = fn(&mut [(u64, usize)]);
                let sorts: [Sort; 3] = [
                    |items| items.shared_sort(),
                    |items| items.shared_sort_by_key(|(key, _)| *key),
                    |items| items.shared_sort_by_cached_key(|(key, _)| *key),
                ];
                for sort in sorts {
                    let mut sorted = input.clone();
                    sort(&mut sorted);
                    assert_eq!(sorted, expected);
                }
            }
        }
    }
}
