//! Memoization of state transitions that several replicas compute identically.

use std::fmt;

use crossbeam_utils::atomic::AtomicCell;

/// The cached result of applying one change, stored alongside that change.
///
/// Replicas (etcd members, apiserver watch caches) apply the same changes to the same states. The
/// first replica to apply a change caches the resulting state here. The others reuse it when they
/// reach that change, instead of computing and storing an equal copy.
///
/// This is purely a cache: clearing it never changes an outcome, so it may sit in otherwise
/// immutable data, and a thread that finds it taken by another just computes the state. States are
/// identified by a version that the caller derives from their content.
pub struct Memo<S>(AtomicCell<Option<Box<Transition<S>>>>);

// Every revision in etcd's history has one.
const _: () = assert!(size_of::<Memo<()>>() == size_of::<usize>());

struct Transition<S> {
    from: u64,
    to: S,
    reuses_left: u32,
}

impl<S: Clone> Memo<S> {
    pub const fn new() -> Self {
        Self(AtomicCell::new(None))
    }

    /// Returns the successor of the state with version `from`. On a cache miss, computes it with
    /// `follow` and caches it until `replicas - 1` other callers have reused it.
    pub fn follow(&self, from: u64, replicas: u32, follow: impl FnOnce() -> S) -> S {
        if let Some(cached) = self.reuse(from) {
            return cached;
        }
        let to = follow();
        if replicas > 1 {
            let transition = Transition { from, to: to.clone(), reuses_left: replicas - 1 };
            self.0.store(Some(Box::new(transition)));
        }
        to
    }

    /// Clears the cache, since a cached state keeps everything it references alive. Call this once
    /// every replica has reused the state or lags far enough to recompute it.
    pub fn forget(&self) {
        self.0.store(None);
    }

    fn reuse(&self, from: u64) -> Option<S> {
        let mut transition = self.0.take()?;
        let is_hit = transition.from == from;
        transition.reuses_left -= u32::from(is_hit);
        if transition.reuses_left == 0 {
            return Some(transition.to);
        }
        let to = is_hit.then(|| transition.to.clone());
        self.0.store(Some(transition));
        to
    }
}

impl<S: Clone> Default for Memo<S> {
    fn default() -> Self {
        Self::new()
    }
}

impl<S> fmt::Debug for Memo<S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Memo")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reuses_state_for_the_same_version_until_the_last_replica() {
        let memo = Memo::new();
        let mut computed = 0;
        let mut follow = |from| {
            memo.follow(from, 3, || {
                computed += 1;
                from + 100
            })
        };
        assert_eq!([follow(1), follow(1), follow(1)], [101; 3]);
        assert_eq!(follow(2), 102);
        assert_eq!(follow(1), 101);
        assert_eq!(computed, 3);
        memo.forget();
        assert_eq!(memo.follow(1, 3, || 7), 7);
        assert_eq!(memo.follow(2, 1, || 8), 8);
        assert_eq!(memo.follow(1, 3, || 9), 7, "a lone replica of another version caches nothing");
    }
}
