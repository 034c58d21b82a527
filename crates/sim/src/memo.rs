//! Memoization of state transitions that several replicas compute identically.

use std::fmt;
use std::sync::Mutex;

/// The cached result of applying one change, stored alongside that change.
///
/// Replicas (etcd members, apiserver watch caches) apply the same changes to the same states. The
/// first replica to apply a change caches the resulting state here. The others reuse it when they
/// reach that change, instead of computing and storing an equal copy.
///
/// This is purely a cache: clearing it never changes an outcome, so it may sit behind a lock in
/// otherwise immutable data. States are identified by a version that the caller derives from their
/// content.
pub struct Memo<S>(Mutex<Option<Box<Transition<S>>>>);

struct Transition<S> {
    from: u64,
    to: S,
    reuses_left: u32,
}

impl<S: Clone> Memo<S> {
    pub const fn new() -> Self {
        Self(Mutex::new(None))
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
            *self.slot() = Some(Box::new(transition));
        }
        to
    }

    /// Clears the cache, since a cached state keeps everything it references alive. Call this once
    /// every replica has reused the state or lags far enough to recompute it.
    pub fn forget(&self) {
        *self.slot() = None;
    }

    fn reuse(&self, from: u64) -> Option<S> {
        let mut slot = self.slot();
        let transition = slot.as_mut().filter(|transition| transition.from == from)?;
        let to = transition.to.clone();
        transition.reuses_left -= 1;
        if transition.reuses_left == 0 {
            *slot = None;
        }
        Some(to)
    }

    fn slot(&self) -> std::sync::MutexGuard<'_, Option<Box<Transition<S>>>> {
        self.0.lock().unwrap_or_else(std::sync::PoisonError::into_inner)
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
    }
}
