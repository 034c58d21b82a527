//! The event queue, which defines the total order of simulation events.

use std::cmp::Ordering;
use std::collections::BinaryHeap;

use super::Time;

/// A priority queue ordered by (time, sequence number), so simultaneous events pop in FIFO order.
#[derive(Clone, Debug)]
pub struct Queue<E> {
    /// Events due within [`NEAR_HORIZON`] when pushed, the next one last. Most events are messages
    /// that arrive almost immediately, and need not be sifted past thousands of timers.
    near: Vec<Entry<E>>,
    /// The other events, and those for which `near` had no room.
    far: BinaryHeap<Entry<E>>,
    /// The time of the last popped event.
    now: Time,
    next_seq: u64,
}

#[derive(Clone, Debug)]
struct Entry<E> {
    time: Time,
    seq: u64,
    event: E,
}

/// The longest delay for which an event is near.
const NEAR_HORIZON: super::Duration = super::Duration::from_millis(150);
/// The maximum number of near events, which bounds what an insertion moves.
const NEAR_MAX: usize = 64;

impl<E> Queue<E> {
    pub fn new() -> Self {
        Self { near: Vec::new(), far: BinaryHeap::new(), now: Time::default(), next_seq: 0 }
    }

    /// Schedules `event` at `time` and returns its sequence number, which is unique in this queue.
    #[inline]
    pub fn push(&mut self, time: Time, event: E) -> u64 {
        let seq = self.next_seq;
        self.next_seq += 1;
        if time > self.now + NEAR_HORIZON || self.near.len() == NEAR_MAX {
            self.push_far(Entry { time, seq, event });
        } else {
            let later = self.near.iter().rposition(|entry| entry.time > time);
            self.near.insert(later.map_or(0, |at| at + 1), Entry { time, seq, event });
        }
        seq
    }

    #[inline(never)]
    fn push_far(&mut self, entry: Entry<E>) {
        self.far.push(entry);
    }

    /// Removes the next event and returns it with its time and sequence number.
    pub fn pop(&mut self) -> Option<(Time, u64, E)> {
        self.pop_until(Time::from_micros(u64::MAX))
    }

    /// Does what [`Queue::pop`] does if the next event is due at or before `until`.
    pub fn pop_until(&mut self, until: Time) -> Option<(Time, u64, E)> {
        let entry = match self.is_next_far() {
            true if self.far.peek()?.time > until => None,
            true => self.far.pop(),
            false => self.near.pop_if(|entry| entry.time <= until),
        }?;
        self.now = entry.time;
        Some((entry.time, entry.seq, entry.event))
    }

    fn is_next_far(&self) -> bool {
        self.far.peek() > self.near.last()
    }

    /// Removes the event with sequence number `seq` and returns it with its time. This scans the
    /// whole queue, so use it only for user actions.
    pub fn take(&mut self, seq: u64) -> Option<(Time, E)> {
        let mut far = std::mem::take(&mut self.far).into_vec();
        let take = |all: &mut Vec<Entry<E>>| all.extract_if(.., |entry| entry.seq == seq).next();
        let taken = take(&mut self.near).or_else(|| take(&mut far));
        self.far = far.into();
        taken.map(|entry| (entry.time, entry.event))
    }

    /// Returns the time of the next event.
    pub fn next_time(&self) -> Option<Time> {
        self.peek().map(|(time, _)| time)
    }

    pub fn peek(&self) -> Option<(Time, &E)> {
        let entry = if self.is_next_far() { self.far.peek() } else { self.near.last() }?;
        Some((entry.time, &entry.event))
    }

    /// Iterates over all events in no particular order.
    pub fn iter(&self) -> impl Iterator<Item = (Time, u64, &E)> {
        self.near.iter().chain(&self.far).map(|entry| (entry.time, entry.seq, &entry.event))
    }

    pub fn len(&self) -> usize {
        self.near.len() + self.far.len()
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }
}

impl<E> Default for Queue<E> {
    fn default() -> Self {
        Self::new()
    }
}

// `BinaryHeap` is a max-heap, so the order is reversed.
impl<E> Ord for Entry<E> {
    fn cmp(&self, other: &Self) -> Ordering {
        // One wide number compares without a branch.
        let key = |entry: &Self| u128::from(entry.time.as_micros()) << 64 | u128::from(entry.seq);
        key(other).cmp(&key(self))
    }
}

impl<E> PartialOrd for Entry<E> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<E> PartialEq for Entry<E> {
    fn eq(&self, other: &Self) -> bool {
        (self.time, self.seq) == (other.time, other.seq)
    }
}

impl<E> Eq for Entry<E> {}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn orders_by_time_then_by_insertion() {
        let mut queue = Queue::new();
        for (secs, name) in [(2, "c"), (1, "a"), (2, "d"), (1, "b")] {
            queue.push(Time::from_secs(secs), name);
        }
        let order: Vec<_> = std::iter::from_fn(|| queue.pop()).map(|(_, _, e)| e).collect();
        assert_eq!(order, ["a", "b", "c", "d"]);
    }

    #[test]
    fn an_event_that_is_not_due_stays() {
        let mut queue = Queue::new();
        let times = [Time::from_micros(5), Time::from_secs(5)];
        times.into_iter().for_each(|time| _ = queue.push(time, ()));
        for (seq, time) in (0..).zip(times) {
            assert_eq!(queue.pop_until(Time::from_micros(time.as_micros() - 1)), None);
            assert_eq!(queue.pop_until(time), Some((time, seq, ())));
        }
    }

    #[test]
    fn near_and_far_events_keep_one_order() {
        let mut queue = Queue::new();
        let mut rng = crate::Rng::new(1);
        let mut expected = Vec::new();
        for _ in 0..10 * NEAR_MAX {
            let time = Time::from_micros(10_000 * rng.below(30));
            expected.push((time, queue.push(time, ()), ()));
        }
        crate::SharedSort::shared_sort(&mut expected[..]);
        let (time, seq, ()) = expected.remove(0);
        assert_eq!(queue.take(seq), Some((time, ())));
        assert_eq!(std::iter::from_fn(|| queue.pop()).collect::<Vec<_>>(), expected);
    }

    #[test]
    fn take_removes_one_event_and_preserves_order() {
        let mut queue = Queue::new();
        let numbers: Vec<u64> =
            [3, 1, 2].into_iter().map(|secs| queue.push(Time::from_secs(secs), secs)).collect();
        assert_eq!(queue.take(numbers[1]), Some((Time::from_secs(1), 1)));
        assert_eq!(queue.take(numbers[1]), None);
        let order: Vec<_> = std::iter::from_fn(|| queue.pop()).map(|(_, _, e)| e).collect();
        assert_eq!(order, [2, 3]);
    }
}
