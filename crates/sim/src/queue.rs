//! The event queue, which defines the total order of simulation events.

use std::cmp::Ordering;
use std::collections::BinaryHeap;

use super::Time;

/// A priority queue ordered by (time, sequence number), so simultaneous events pop in FIFO order.
#[derive(Clone, Debug)]
pub struct Queue<E> {
    /// One heap for events due within [`NEAR_HORIZON`] when pushed, and one for the rest. Most
    /// events are messages that arrive almost immediately, and need not be sifted past thousands of
    /// timers.
    heaps: [BinaryHeap<Entry<E>>; 2],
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

/// The longest delay for which an event goes into the small heap.
const NEAR_HORIZON: super::Duration = super::Duration::from_millis(150);

impl<E> Queue<E> {
    pub fn new() -> Self {
        Self { heaps: [BinaryHeap::new(), BinaryHeap::new()], now: Time::default(), next_seq: 0 }
    }

    /// Schedules `event` at `time` and returns its sequence number, which is unique in this queue.
    pub fn push(&mut self, time: Time, event: E) -> u64 {
        let seq = self.next_seq;
        self.next_seq += 1;
        self.heaps[usize::from(time > self.now + NEAR_HORIZON)].push(Entry { time, seq, event });
        seq
    }

    /// Removes the next event and returns it with its time and sequence number.
    pub fn pop(&mut self) -> Option<(Time, u64, E)> {
        let entry = self.heaps[self.next_heap()].pop()?;
        self.now = entry.time;
        Some((entry.time, entry.seq, entry.event))
    }

    /// Returns the index of the heap that holds the next event.
    fn next_heap(&self) -> usize {
        usize::from(self.heaps[1].peek() > self.heaps[0].peek())
    }

    /// Removes the event with sequence number `seq` and returns it with its time. This scans the
    /// whole queue, so use it only for user actions.
    pub fn take(&mut self, seq: u64) -> Option<(Time, E)> {
        let heap = self.heaps.iter_mut().find(|heap| heap.iter().any(|entry| entry.seq == seq))?;
        let mut entries = std::mem::take(heap).into_vec();
        let taken = entries.extract_if(.., |entry| entry.seq == seq).next();
        *heap = entries.into();
        taken.map(|entry| (entry.time, entry.event))
    }

    /// Returns the time of the next event.
    pub fn next_time(&self) -> Option<Time> {
        self.heaps[self.next_heap()].peek().map(|entry| entry.time)
    }

    pub fn peek(&self) -> Option<(Time, &E)> {
        self.heaps[self.next_heap()].peek().map(|entry| (entry.time, &entry.event))
    }

    /// Iterates over all events in no particular order.
    pub fn iter(&self) -> impl Iterator<Item = (Time, u64, &E)> {
        self.heaps.iter().flatten().map(|entry| (entry.time, entry.seq, &entry.event))
    }

    pub fn len(&self) -> usize {
        self.heaps.iter().map(BinaryHeap::len).sum()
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
        (other.time, other.seq).cmp(&(self.time, self.seq))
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
