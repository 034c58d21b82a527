//! A segment of consecutive records, shared between branches with a common history.

use std::ops::Deref;
use std::sync::Arc;

use super::{Payload, Record};
use orrery_sim::RecordId;

/// Maximum number of records per segment. It is small, so branching mid-segment copies little.
const CAPACITY: usize = 2048;

#[derive(Clone, Debug)]
pub(crate) struct Segment<P> {
    start: RecordId,
    records: Records<P>,
    bytes: usize,
}

#[derive(Clone, Debug)]
enum Records<P> {
    /// Each clone has its own copy, so that appending need not check for sharing.
    Open(Vec<Record<P>>),
    Full(Arc<Vec<Record<P>>>),
}

impl<P> Deref for Records<P> {
    type Target = [Record<P>];

    fn deref(&self) -> &Self::Target {
        match self {
            Self::Open(records) => records,
            Self::Full(records) => records,
        }
    }
}

impl<P: Payload> Segment<P> {
    pub(crate) fn starting_at(start: RecordId) -> Self {
        Self { start, records: Records::Open(Vec::with_capacity(CAPACITY)), bytes: 0 }
    }

    pub(crate) fn start(&self) -> RecordId {
        self.start
    }

    /// Returns one past the ID of the last record.
    pub(crate) fn end(&self) -> RecordId {
        RecordId(self.start.0 + self.records.len() as u64)
    }

    pub(crate) fn bytes(&self) -> usize {
        self.bytes
    }

    /// Returns the size divided by the number of timelines that share the records.
    pub(crate) fn bytes_shared(&self) -> usize {
        match &self.records {
            Records::Open(_) => self.bytes,
            Records::Full(records) => self.bytes / Arc::strong_count(records),
        }
    }

    pub(crate) fn is_full(&self) -> bool {
        !matches!(&self.records, Records::Open(records) if records.len() < CAPACITY)
    }

    pub(crate) fn last_position(&self) -> u64 {
        self.records.last().map_or(0, |record| record.position)
    }

    #[inline(always)]
    pub(crate) fn push(&mut self, record: Record<P>) -> &Record<P> {
        let Records::Open(records) = &mut self.records else { unreachable!("the segment is full") };
        self.bytes += record.bytes();
        records.push_mut(record)
    }

    /// Makes the records of a full segment shared between its clones.
    pub(crate) fn seal(&mut self) {
        if let Records::Open(records) = &mut self.records {
            self.records = Records::Full(Arc::new(std::mem::take(records)));
        }
    }

    pub(crate) fn get(&self, id: RecordId) -> Option<&Record<P>> {
        self.records.get(id.0.checked_sub(self.start.0)? as usize)
    }

    /// Returns the first record at or after `position`, or the end if there is none.
    pub(crate) fn first_at(&self, position: u64) -> RecordId {
        let at = self.records.partition_point(|record| record.position < position);
        RecordId(self.start.0 + at as u64)
    }

    pub(crate) fn from(&self, from: RecordId) -> impl Iterator<Item = (RecordId, &Record<P>)> {
        let skip = from.0.saturating_sub(self.start.0) as usize;
        self.numbered().skip(skip)
    }

    pub(crate) fn back_from(&self, to: RecordId) -> impl Iterator<Item = (RecordId, &Record<P>)> {
        let keep = (to.0 + 1).saturating_sub(self.start.0) as usize;
        self.numbered().take(keep).rev()
    }

    /// Removes record `id`, which must be in the segment, and all after it.
    pub(crate) fn cut(&mut self, id: RecordId) {
        self.records = Records::Open(self.records[..(id.0 - self.start.0) as usize].to_vec());
        self.bytes = self.records.iter().map(Record::bytes).sum();
    }

    fn numbered(
        &self,
    ) -> impl DoubleEndedIterator<Item = (RecordId, &Record<P>)> + ExactSizeIterator {
        let start = self.start.0;
        self.records.iter().enumerate().map(move |(at, r)| (RecordId(start + at as u64), r))
    }
}
