//! A persistent append-only log with constant-time clones.

use std::ops::Range;

use crate::{Shared, unshared};

/// Number of chunks per block. When a clone fills a chunk, it copies the block list and one block,
/// both of which hold only pointers.
const BLOCK: u64 = 64;

/// A sequence with stable indexes that supports appending and truncation at both ends. Clones share
/// unchanged data.
///
/// Truncating the front does not renumber the remaining items.
#[derive(Clone, Debug)]
pub struct Log<T> {
    /// The full chunks, in blocks. Item `base + (k * BLOCK + j) * CHUNK + i` is item `i` of chunk
    /// `j` of block `k`. Chunks truncated from the front are empty.
    blocks: Shared<Vec<Shared<Block<T>>>>,
    /// The items after the last full chunk.
    tail: Shared<Vec<T>>,
    base: u64,
    start: u64,
    end: u64,
}

type Block<T> = Vec<Shared<Vec<T>>>;

impl<T: Clone> Log<T> {
    /// Number of items per chunk. It is small because appending to a clone copies one chunk.
    const CHUNK: u64 = if size_of::<T>() < 8 { 128 } else { 32 };

    /// Creates an empty log whose first item will have index `start`.
    pub fn starting_at(start: u64) -> Self {
        Self { blocks: Shared::default(), tail: Shared::default(), base: start, start, end: start }
    }

    /// Returns the index of the first retained item, or [`Log::end`] if the log is empty.
    pub fn start(&self) -> u64 {
        self.start
    }

    /// Returns one past the index of the last item.
    pub fn end(&self) -> u64 {
        self.end
    }

    /// Returns the number of retained items.
    pub fn len(&self) -> usize {
        (self.end - self.start) as usize
    }

    pub fn is_empty(&self) -> bool {
        self.start == self.end
    }

    /// Returns the item at `index`, if it is retained.
    #[inline]
    pub fn get(&self, index: u64) -> Option<&T> {
        self.chunk_from(index).first()
    }

    /// Returns the item at `index`, if it is retained, with the later ones in its chunk.
    #[inline]
    pub fn chunk_from(&self, index: u64) -> &[T] {
        if !(self.start..self.end).contains(&index) {
            return &[];
        }
        match index.checked_sub(self.end - self.tail.len() as u64) {
            Some(at) => self.tail.get(at as usize..).unwrap_or_default(),
            None => self.full_chunk_from(index),
        }
    }

    /// Most reads are near the end, and can be inlined without this part.
    #[inline(never)]
    fn full_chunk_from(&self, index: u64) -> &[T] {
        let chunk = (index - self.base) / Self::CHUNK;
        let at = (index - self.base) % Self::CHUNK;
        &self.blocks[(chunk / BLOCK) as usize][(chunk % BLOCK) as usize][at as usize..]
    }

    pub fn get_mut(&mut self, index: u64) -> Option<&mut T> {
        if !(self.start..self.end).contains(&index) {
            return None;
        }
        let at = index - self.base;
        let chunk = match at / Self::CHUNK {
            chunk if chunk == self.full_chunks() => &mut self.tail,
            chunk => {
                let block = &mut unshared(&mut self.blocks)[(chunk / BLOCK) as usize];
                &mut unshared(block)[(chunk % BLOCK) as usize]
            }
        };
        Some(&mut unshared(chunk)[(at % Self::CHUNK) as usize])
    }

    pub fn last(&self) -> Option<&T> {
        let last = self.tail.last().or_else(|| self.blocks.last()?.last()?.last());
        last.filter(|_| !self.is_empty())
    }

    /// Iterates over the retained items in `range`.
    pub fn range(&self, range: Range<u64>) -> impl DoubleEndedIterator<Item = &T> {
        let from = range.start.clamp(self.start, self.end);
        let to = range.end.clamp(from, self.end);
        (from..to).filter_map(|index| self.get(index))
    }

    /// Returns the index of the first item for which `is_before` is false. The log must be
    /// partitioned by `is_before`.
    pub fn partition_point(&self, is_before: impl Fn(&T) -> bool) -> u64 {
        self.partition_point_in(self.start..self.end, is_before)
    }

    /// Does what [`Log::partition_point`] does, in fewer steps if the point is near the end.
    pub fn partition_point_near_end(&self, is_before: impl Fn(&T) -> bool) -> u64 {
        let mut range = self.end..self.end;
        let mut step = 1;
        while range.start > self.start && !self.get(range.start - 1).is_some_and(&is_before) {
            range = range.start.saturating_sub(step).max(self.start)..range.start - 1;
            step *= 4;
        }
        self.partition_point_in(range, is_before)
    }

    /// Runs [`Log::partition_point`] on `range`, which must be fully retained. Returns `range.end`
    /// if `is_before` holds for every item.
    pub fn partition_point_in(&self, range: Range<u64>, is_before: impl Fn(&T) -> bool) -> u64 {
        let Range { start: mut low, end: mut high } = range;
        while low < high {
            let middle = low + (high - low) / 2;
            if self.get(middle).is_some_and(&is_before) { low = middle + 1 } else { high = middle }
        }
        low
    }

    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &T> {
        self.range(self.start..self.end)
    }

    /// Appends `item` and returns its index.
    pub fn push(&mut self, item: T) -> u64 {
        match Shared::get_mut(&mut self.tail) {
            Some(tail) => tail.push(item),
            None => {
                let mut tail = Vec::with_capacity(Self::CHUNK as usize);
                tail.extend_from_slice(&self.tail);
                tail.push(item);
                self.tail = Shared::new(tail);
            }
        }
        self.end += 1;
        if self.tail.len() as u64 == Self::CHUNK {
            let next = Shared::new(Vec::with_capacity(Self::CHUNK as usize));
            let chunk = std::mem::replace(&mut self.tail, next);
            let blocks = unshared(&mut self.blocks);
            match blocks.last_mut().filter(|block| (block.len() as u64) < BLOCK) {
                Some(block) => unshared(block).push(chunk),
                None => blocks.push(Shared::new(vec![chunk])),
            }
        }
        self.end - 1
    }

    /// Drops the items before `index`.
    pub fn cut_front(&mut self, index: u64) {
        self.start = index.clamp(self.start, self.end);
        let blocks = unshared(&mut self.blocks);
        while self.base + BLOCK * Self::CHUNK <= self.start && !blocks.is_empty() {
            blocks.remove(0);
            self.base += BLOCK * Self::CHUNK;
        }
        // Truncated chunks in the first block become empty placeholders, so offsets stay valid.
        let truncated = (self.start - self.base) / Self::CHUNK;
        if let Some(first) = blocks.first_mut() {
            let truncated = first.len().min(truncated as usize);
            if first[..truncated].last().is_some_and(|chunk| !chunk.is_empty()) {
                let first = unshared(first);
                let to_clear =
                    first[..truncated].iter_mut().rev().take_while(|chunk| !chunk.is_empty());
                to_clear.for_each(|chunk| *chunk = Shared::default());
            }
        }
    }

    /// Removes the item at `index` and all after it.
    pub fn cut_back(&mut self, index: u64) {
        if index >= self.end {
            return;
        }
        let full_before = self.full_chunks();
        self.end = index.max(self.start);
        let full = self.full_chunks();
        let in_tail = ((self.end - self.base) % Self::CHUNK) as usize;
        if full < full_before {
            let block = (full / BLOCK) as usize;
            let chunk = (full % BLOCK) as usize;
            let blocks = unshared(&mut self.blocks);
            self.tail = blocks[block][chunk].clone();
            blocks.truncate(block + usize::from(chunk > 0));
            if let Some(last) = blocks.get_mut(block) {
                unshared(last).truncate(chunk);
            }
        }
        if in_tail < self.tail.len() {
            unshared(&mut self.tail).truncate(in_tail);
        }
    }

    /// Returns the number of full chunks since `base`, including truncated ones.
    fn full_chunks(&self) -> u64 {
        (self.end - self.base) / Self::CHUNK
    }
}

impl<T: Clone> Default for Log<T> {
    fn default() -> Self {
        Self::starting_at(0)
    }
}

impl<T: Clone + PartialEq> PartialEq for Log<T> {
    fn eq(&self, other: &Self) -> bool {
        (self.start, self.end) == (other.start, other.end) && self.iter().eq(other.iter())
    }
}

#[cfg(test)]
mod tests {
    use std::collections::VecDeque;

    use super::*;

    /// Compares the log with a `VecDeque` under random operations, one in `odds` of them a
    /// truncation.
    fn check(odds: u64) {
        let mut rng = crate::Rng::new(odds);
        let mut log = Log::starting_at(5);
        let mut model = VecDeque::new();
        let mut first = 5;
        let mut earlier = (log.clone(), model.clone());
        for step in 0..20_000u64 {
            match rng.below(2 * odds) {
                0 => {
                    let to = first + rng.below(model.len() as u64 + 1);
                    log.cut_front(to);
                    model.drain(..(to - first) as usize);
                    first = to;
                }
                1 => {
                    let keep = model.len() as u64 - rng.below(1 + model.len() as u64 / 4);
                    log.cut_back(first + keep);
                    model.truncate(keep as usize);
                }
                2 => {
                    assert!(earlier.0.iter().eq(&earlier.1), "a later change leaked into a clone");
                    earlier = (log.clone(), model.clone());
                }
                _ => {
                    assert_eq!(log.push(step), first + model.len() as u64);
                    model.push_back(step);
                }
            }
            assert_eq!((log.start(), log.len()), (first, model.len()));
            assert_eq!(log.last(), model.back());
            let half = log.partition_point(|&item| item < step / 2);
            assert_eq!((half - first) as usize, model.partition_point(|&item| item < step / 2));
            let offset = rng.below(1 + model.len() as u64);
            assert_eq!(log.get(first + offset), model.get(offset as usize));
        }
        assert!(log.iter().eq(model.iter()));
        assert_eq!(log.get(first.wrapping_sub(1)), None);
    }

    #[test]
    fn a_search_from_the_end_finds_every_point() {
        let mut log = Log::starting_at(3);
        for item in 3..120 {
            for point in 0..125 {
                let found = log.partition_point_near_end(|item| *item < point);
                assert_eq!(found, point.clamp(3, item));
            }
            log.push(item);
        }
    }

    #[test]
    fn behaves_like_a_deque_with_stable_indexes() {
        // The odds exercise truncation within a chunk, across chunks and across blocks.
        [5, 20, 200, 2000].into_iter().for_each(check);
    }

    #[test]
    fn clones_are_independent() {
        let mut log = Log::default();
        (0..100).for_each(|i| _ = log.push(i));
        let before = log.clone();
        log.cut_back(70);
        log.push(-1);
        *log.get_mut(3).unwrap() = -3;
        assert_eq!((before.len(), before.get(70), before.get(3)), (100, Some(&70), Some(&3)));
        assert_eq!((log.len(), log.get(70), log.get(3)), (71, Some(&-1), Some(&-3)));
        assert_eq!(log.get_mut(71), None);
    }

    #[test]
    fn chunks_hold_the_retained_items_in_order() {
        let mut log = Log::starting_at(5);
        (5..5000u64).for_each(|item| _ = log.push(item));
        log.cut_front(2100);
        for index in 0..5010 {
            let chunk = log.chunk_from(index);
            assert_eq!(chunk.first(), log.get(index));
            assert!(chunk.iter().eq(log.range(index..index + chunk.len() as u64)));
        }
    }
}
