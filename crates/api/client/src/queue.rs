//! The rate-limited work queue: deduplicates keys, gives each to one worker at a time, and requeues
//! failures with backoff.
//!
//! Models client-go/util/workqueue.

use std::collections::VecDeque;

use super::Limiter;
use orrery_sim::{Causes, Duration, Outbox, RecordId, Time, VecMap, VecSet};

/// The default (initial, maximum) backoff; it doubles with each failure. Models
/// default_rate_limiters.go.
pub const DELAYS: (Duration, Duration) = (Duration::from_millis(5), Duration::from_secs(1000));
/// Maximum number of causing records kept per key, since many changes can merge into one item.
const REASONS_MAX: usize = 8;

/// A queue of keys to reconcile.
#[derive(Clone, Debug)]
pub struct WorkQueue<K> {
    workers: usize,
    ready: VecDeque<K>,
    /// Keys that need processing, with the records that enqueued them.
    dirty: VecMap<K, Reasons>,
    processing: VecSet<K>,
    delayed: VecMap<K, (Time, Reasons)>,
    /// The keys of `delayed`, ordered by due time.
    due: VecSet<(Time, K)>,
    failures: VecMap<K, u32>,
    delays: (Duration, Duration),
    retries: Limiter,
    /// The time at which the caller's timer for `delayed` fires.
    armed: Option<Time>,
}

/// The records that enqueued a key, oldest first.
#[derive(Clone, Debug, Default)]
struct Reasons(Vec<RecordId>);

impl Reasons {
    fn add(&mut self, record: RecordId) {
        if self.0.len() < REASONS_MAX && !self.0.contains(&record) {
            self.0.push(record);
        }
    }

    fn causes(&self) -> Causes {
        match self.0.split_first() {
            Some((trigger, also)) => Causes::with(*trigger, also),
            None => Causes::default(),
        }
    }
}

impl<K: Ord + Clone> WorkQueue<K> {
    /// Creates a queue for `workers` workers with the given (initial, maximum) backoff.
    pub fn new(workers: usize, delays: (Duration, Duration)) -> Self {
        Self {
            workers,
            ready: VecDeque::new(),
            dirty: VecMap::new(),
            processing: VecSet::new(),
            delayed: VecMap::new(),
            due: VecSet::new(),
            failures: VecMap::new(),
            delays,
            retries: Limiter::new(10, 100),
            armed: None,
        }
    }

    /// Enqueues `key` because of `reason`. An already queued key only gains the reason; a key being
    /// processed is requeued when it is done.
    pub fn add(&mut self, key: K, reason: RecordId) {
        let reasons = self.dirty.entry(key.clone()).or_default();
        let is_new = reasons.0.is_empty();
        reasons.add(reason);
        if is_new && !self.processing.contains(&key) {
            self.ready.push_back(key);
        }
    }

    /// Enqueues `key` at `at` because of `reason`, unless it is already due earlier (AddAfter).
    pub fn add_at(&mut self, key: K, at: Time, reason: RecordId) {
        let (due, reasons) = self.delayed.entry(key.clone()).or_insert((at, Reasons::default()));
        reasons.add(reason);
        let before = std::mem::replace(due, at.min(*due));
        let due = *due;
        self.due.remove(&(before, key.clone()));
        self.due.insert((due, key));
    }

    /// Requeues `key` with exponential backoff (AddRateLimited).
    pub fn retry(&mut self, key: K, now: Time, reason: RecordId) {
        let failures = self.failures.entry(key.clone()).or_default();
        let (first, longest) = self.delays;
        let delay = first.saturating_mul(1 << (*failures).min(30)).min(longest);
        *failures += 1;
        let delay = delay.max(self.retries.reserve(now));
        self.add_at(key, now + delay, reason);
    }

    /// Returns the number of consecutive failures of `key`.
    pub fn failures(&self, key: &K) -> u32 {
        self.failures.get(key).copied().unwrap_or_default()
    }

    /// Resets the backoff of `key`.
    pub fn forget(&mut self, key: &K) {
        self.failures.remove(key);
    }

    /// Returns the next key and its causes, if a worker is free.
    pub fn take(&mut self) -> Option<(K, Causes)> {
        if self.processing.len() >= self.workers {
            return None;
        }
        let key = self.ready.pop_front()?;
        let reasons = self.dirty.remove(&key).unwrap_or_default();
        self.processing.insert(key.clone());
        Some((key, reasons.causes()))
    }

    /// Marks `key` as processed, and requeues it if it was added in the meantime.
    pub fn done(&mut self, key: &K) {
        if self.processing.remove(key) && self.dirty.contains_key(key) {
            self.ready.push_back(key.clone());
        }
    }

    /// Enqueues the delayed keys that are due at `now`.
    pub fn wake(&mut self, now: Time) {
        self.armed = self.armed.filter(|at| *at > now);
        while self.due.first().is_some_and(|(at, _)| *at <= now)
            && let Some((_, key)) = self.due.pop_first()
        {
            let (_, reasons) = self.delayed.remove(&key).unwrap_or_default();
            for reason in reasons.0 {
                self.add(key.clone(), reason);
            }
        }
    }

    /// Sets a timer with `token` for the next delayed key, unless an early enough one is set.
    pub fn arm<M, T, R>(&mut self, out: &mut Outbox<M, T, R>, token: T) {
        let Some(&(next, _)) = self.due.first() else { return };
        if self.armed.is_none_or(|at| next < at) {
            self.armed = Some(next);
            out.timer_at(next, token);
        }
    }

    /// Returns the number of keys ready for a worker.
    pub fn len(&self) -> usize {
        self.ready.len()
    }

    /// Returns whether no key is ready for a worker.
    pub fn is_empty(&self) -> bool {
        self.ready.is_empty()
    }

    /// Returns the number of keys being processed.
    pub fn processing_len(&self) -> usize {
        self.processing.len()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn queue(workers: usize) -> WorkQueue<&'static str> {
        WorkQueue::new(workers, DELAYS)
    }

    #[test]
    fn merges_reasons_and_never_processes_a_key_concurrently() {
        let mut queue = queue(2);
        queue.add("a", RecordId(1));
        queue.add("a", RecordId(2));
        let (key, causes) = queue.take().unwrap();
        assert_eq!((key, causes), ("a", Causes::with(RecordId(1), &[RecordId(2)])));
        queue.add("a", RecordId(3));
        assert!(queue.take().is_none(), "it is being worked on");
        queue.done(&"a");
        assert_eq!(queue.take().map(|(key, _)| key), Some("a"));
    }

    #[test]
    fn concurrency_is_limited_to_the_worker_count() {
        let mut queue = queue(1);
        queue.add("a", RecordId(1));
        queue.add("b", RecordId(1));
        assert!(queue.take().is_some() && queue.take().is_none());
    }

    #[test]
    fn retries_back_off_exponentially() {
        let mut queue = queue(1);
        let mut now = Time::from_secs(1);
        let mut waits = Vec::new();
        for _ in 0..4 {
            queue.retry("a", now, RecordId(1));
            let due = queue.delayed["a"].0;
            waits.push(due.since(now).as_millis());
            now = due;
            queue.wake(now);
            assert!(queue.take().is_some());
            queue.done(&"a");
        }
        assert_eq!(waits, [5, 10, 20, 40]);
        queue.forget(&"a");
        assert_eq!(queue.failures(&"a"), 0);
    }

    #[test]
    fn arms_one_timer_for_the_earliest_key() {
        let mut queue = queue(1);
        let mut out: Outbox<(), u8, ()> = Outbox::new();
        out.open(Time::from_secs(1), RecordId(1));
        queue.add_at("a", Time::from_secs(9), RecordId(1));
        queue.arm(&mut out, 1);
        queue.add_at("b", Time::from_secs(5), RecordId(1));
        queue.arm(&mut out, 2);
        queue.arm(&mut out, 3);
        assert_eq!(out.drain().count(), 2);
        queue.wake(Time::from_secs(5));
        assert_eq!(queue.take().map(|(key, _)| key), Some("b"));
    }
}
