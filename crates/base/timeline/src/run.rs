//! A run of consecutive records, stored in segments. Only the last segment grows.

use super::segment::Segment;
use super::{Payload, Record};
use orrery_sim::RecordId;

#[derive(Clone, Debug)]
pub(crate) struct Run<P> {
    segments: Vec<Segment<P>>,
    /// One past the ID of the last record.
    end: RecordId,
    bytes: usize,
}

impl<P: Payload> Run<P> {
    /// Creates an empty run whose first record will be `start`.
    pub(crate) fn starting_at(start: RecordId) -> Self {
        Self { segments: Vec::new(), end: start, bytes: 0 }
    }

    /// Returns the ID of the first record, or the end if the run is empty.
    pub(crate) fn start(&self) -> RecordId {
        self.segments.first().map_or(self.end, |segment| segment.start())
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

    /// Appends a record, and returns it in its place.
    #[inline(always)]
    pub(crate) fn push(&mut self, record: Record<P>) -> &Record<P> {
        if self.segments.last().is_none_or(Segment::is_full) {
            self.begin_segment();
        }
        self.bytes += record.bytes();
        self.end = RecordId(self.end.0 + 1);
        self.segments.last_mut().expect("a segment was begun").push(record)
    }

    #[cold]
    fn begin_segment(&mut self) {
        self.segments.last_mut().into_iter().for_each(Segment::seal);
        self.segments.push(Segment::starting_at(self.end));
    }

    /// Removes and returns the first segment.
    pub(crate) fn pop_front(&mut self) -> Option<Segment<P>> {
        let first = (!self.segments.is_empty()).then(|| self.segments.remove(0))?;
        self.bytes -= first.bytes();
        Some(first)
    }

    #[inline]
    pub(crate) fn get(&self, id: RecordId) -> Option<&Record<P>> {
        // Most lookups are for recent causes, so the last segment is checked first.
        if let Some(record) = self.segments.last()?.get(id) {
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
        self.segments.last().map(|segment| segment.last_position())
    }

    pub(crate) fn from(&self, from: RecordId) -> impl Iterator<Item = (RecordId, &Record<P>)> {
        let first = self.segments.partition_point(|segment| segment.end() <= from);
        self.segments[first..].iter().flat_map(move |segment| segment.from(from))
    }

    /// Iterates backward over the records, starting at `to` (inclusive).
    pub(crate) fn back_from(&self, to: RecordId) -> impl Iterator<Item = (RecordId, &Record<P>)> {
        let last = self.segments.partition_point(|segment| segment.start() <= to);
        self.segments[..last].iter().rev().flat_map(move |segment| segment.back_from(to))
    }

    /// Removes record `id` and all after it.
    pub(crate) fn cut(&mut self, id: RecordId) {
        while self.segments.last().is_some_and(|segment| segment.start() >= id) {
            self.segments.pop();
        }
        if let Some(last) = self.segments.last_mut().filter(|segment| segment.end() > id) {
            last.cut(id);
        }
        self.end = self.end.min(id);
        self.bytes = self.segments.iter().map(|segment| segment.bytes()).sum();
    }
}
