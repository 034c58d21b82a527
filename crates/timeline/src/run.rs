//! A run of consecutive records, stored in segments. Only the last segment grows.

use std::collections::VecDeque;

use super::segment::Segment;
use super::{Payload, Record};
use orrery_sim::RecordId;

#[derive(Clone, Debug)]
pub(crate) struct Run<P> {
    segments: VecDeque<Segment<P>>,
    /// One past the ID of the last record.
    end: RecordId,
    bytes: usize,
}

impl<P: Payload> Run<P> {
    /// Creates an empty run whose first record will be `start`.
    pub(crate) fn starting_at(start: RecordId) -> Self {
        Self { segments: VecDeque::new(), end: start, bytes: 0 }
    }

    /// Returns the ID of the first record, or the end if the run is empty.
    pub(crate) fn start(&self) -> RecordId {
        self.segments.front().map_or(self.end, |segment| segment.start())
    }

    /// Returns one past the ID of the last record.
    pub(crate) fn end(&self) -> RecordId {
        self.end
    }

    /// Returns the number of segments.
    pub(crate) fn len(&self) -> usize {
        self.segments.len()
    }

    pub(crate) fn bytes(&self) -> usize {
        self.bytes
    }

    /// Returns this run's share of the bytes, dividing each segment equally among its owners.
    pub(crate) fn bytes_shared(&self) -> usize {
        self.segments.iter().map(Segment::bytes_shared).sum()
    }

    #[inline(always)]
    pub(crate) fn push(&mut self, record: Record<P>) {
        self.bytes += record.bytes();
        let last = match self.segments.back_mut() {
            Some(last) if !last.is_full() => last,
            _ => self.begin_segment(),
        };
        last.push(record);
        self.end = RecordId(self.end.0 + 1);
    }

    #[cold]
    fn begin_segment(&mut self) -> &mut Segment<P> {
        self.segments.push_back_mut(Segment::starting_at(self.end))
    }

    /// Removes and returns the first segment.
    pub(crate) fn pop_front(&mut self) -> Option<Segment<P>> {
        let first = self.segments.pop_front()?;
        self.bytes -= first.bytes();
        Some(first)
    }

    pub(crate) fn get(&self, id: RecordId) -> Option<&Record<P>> {
        // Most lookups are for recent causes, so the last segment is checked first.
        if let Some(record) = self.segments.back()?.get(id) {
            return Some(record);
        }
        let at = self.segments.partition_point(|segment| segment.end() <= id);
        self.segments.get(at)?.get(id)
    }

    /// Returns the first record at or after `position`, or the end if there is none.
    pub(crate) fn first_at(&self, position: u64) -> RecordId {
        let at = self.segments.partition_point(|segment| segment.last_position() < position);
        self.segments.get(at).map_or(self.end, |segment| segment.first_at(position))
    }

    pub(crate) fn first_position(&self) -> Option<u64> {
        Some(self.get(self.start())?.position)
    }

    pub(crate) fn last_position(&self) -> Option<u64> {
        self.segments.back().map(|segment| segment.last_position())
    }

    pub(crate) fn from(&self, from: RecordId) -> impl Iterator<Item = (RecordId, &Record<P>)> {
        let first = self.segments.partition_point(|segment| segment.end() <= from);
        self.segments.range(first..).flat_map(move |segment| segment.from(from))
    }

    /// Iterates backward over the records, starting at `to` (inclusive).
    pub(crate) fn back_from(&self, to: RecordId) -> impl Iterator<Item = (RecordId, &Record<P>)> {
        let last = self.segments.partition_point(|segment| segment.start() <= to);
        self.segments.range(..last).rev().flat_map(move |segment| segment.back_from(to))
    }

    /// Removes record `id` and all after it.
    pub(crate) fn cut(&mut self, id: RecordId) {
        while self.segments.back().is_some_and(|segment| segment.start() >= id) {
            self.segments.pop_back();
        }
        if let Some(last) = self.segments.back_mut().filter(|segment| segment.end() > id) {
            last.cut(id);
        }
        self.end = self.end.min(id);
        self.bytes = self.segments.iter().map(|segment| segment.bytes()).sum();
    }
}
