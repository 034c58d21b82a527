//! The unstable log: entries and a snapshot that are not yet persisted.
//!
//! Models etcd-io/raft `log_unstable.go`. Invariant: entries stay here until they are known to be
//! persisted and no in-progress write can overwrite them, so storage plus the unstable log is the
//! full log.

use std::ops::Range;
use std::sync::Arc;

use super::entry::{Entry, EntryData, EntryId};
use super::log_line::{Logger, Store};
use super::storage::Snapshot;
use orrery_sim::Log;

/// The unpersisted tail of the log, optionally preceded by a snapshot. Entries before
/// `offset_in_progress` are being written to storage.
#[derive(Clone, Debug)]
pub(crate) struct Unstable<D: EntryData> {
    snapshot: Option<Arc<Snapshot<D>>>,
    snapshot_in_progress: bool,
    entries: Log<Entry<D>>,
    offset_in_progress: u64,
}

impl<D: EntryData> Unstable<D> {
    /// Creates an empty unstable log whose first entry will have index `offset`.
    pub(crate) fn starting_at(offset: u64) -> Self {
        Self {
            snapshot: None,
            snapshot_in_progress: false,
            entries: Log::starting_at(offset),
            offset_in_progress: offset,
        }
    }

    /// Returns the index of the first unstable entry, or of the next entry if there is none.
    pub(crate) fn offset(&self) -> u64 {
        self.entries.start()
    }

    /// Returns the first index that is not yet being written to storage.
    pub(crate) const fn offset_in_progress(&self) -> u64 {
        self.offset_in_progress
    }

    /// Returns the number of entries.
    pub(crate) fn len(&self) -> u64 {
        self.entries.len() as u64
    }

    /// Returns whether there are no entries, ignoring the snapshot.
    pub(crate) fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// Returns the snapshot, whether or not it is being written.
    pub(crate) const fn snapshot(&self) -> Option<&Arc<Snapshot<D>>> {
        self.snapshot.as_ref()
    }

    /// Returns the last index, if there is an entry or a snapshot.
    pub(crate) fn last_index(&self) -> Option<u64> {
        if !self.is_empty() {
            return Some(self.entries.end() - 1);
        }
        self.snapshot.as_ref().map(|snapshot| snapshot.last.index)
    }

    /// Returns the term at `index`, if that is an unstable entry or the snapshot's last entry.
    pub(crate) fn term(&self, index: u64) -> Option<u64> {
        if index < self.offset() {
            let snapshot = self.snapshot.as_ref();
            let last = snapshot.map(|snapshot| snapshot.last);
            return last.filter(|last| last.index == index).map(|last| last.term);
        }
        self.entries.get(index).map(|entry| entry.term)
    }

    /// Iterates over the unstable entries in `range`.
    pub(crate) fn range(&self, range: Range<u64>) -> impl DoubleEndedIterator<Item = &Entry<D>> {
        self.entries.range(range)
    }

    pub(crate) fn entry(&self, index: u64) -> Option<&Entry<D>> {
        self.entries.get(index)
    }

    /// Iterates over the entries that are not yet being written.
    pub(crate) fn next_entries(&self) -> impl DoubleEndedIterator<Item = &Entry<D>> {
        self.entries.range(self.offset_in_progress..self.entries.end())
    }

    pub(crate) fn has_next_entries(&self) -> bool {
        self.offset_in_progress < self.entries.end()
    }

    /// Returns the snapshot, unless it is already being written.
    pub(crate) fn next_snapshot(&self) -> Option<&Arc<Snapshot<D>>> {
        self.snapshot.as_ref().filter(|_| !self.snapshot_in_progress)
    }

    /// Marks all entries and the snapshot as being written.
    pub(crate) fn accept_in_progress(&mut self) {
        if !self.is_empty() {
            self.offset_in_progress = self.entries.end();
        }
        if self.snapshot.is_some() {
            self.snapshot_in_progress = true;
        }
    }

    /// Drops the entries up to `stored`, if it matches an unstable entry. Call this only when no
    /// in-progress write can overwrite them.
    pub(crate) fn stable_to(&mut self, stored: EntryId, logger: &mut Logger) {
        let index = stored.index;
        match self.term(index) {
            None => logger.log(Store::StoredUnknown { index }),
            Some(_) if index < self.offset() => logger.log(Store::StoredUnderSnapshot { index }),
            Some(term) if term != stored.term => {
                logger.log(Store::StoredReplaced { stored, term });
            }
            Some(_) => {
                self.entries.cut_front(index + 1);
                self.offset_in_progress = self.offset_in_progress.max(self.offset());
            }
        }
    }

    /// Drops the snapshot if its index is `index`.
    pub(crate) fn stable_snapshot_to(&mut self, index: u64) {
        let snapshot = self.snapshot.as_ref();
        if snapshot.is_some_and(|snapshot| snapshot.last.index == index) {
            self.snapshot = None;
            self.snapshot_in_progress = false;
        }
    }

    /// Replaces all entries with `snapshot`.
    pub(crate) fn restore(&mut self, snapshot: Arc<Snapshot<D>>) {
        *self = Self::starting_at(snapshot.last.index + 1);
        self.snapshot = Some(snapshot);
    }

    /// Appends `entries`, first truncating the log at the index of the first one. They must be
    /// consecutive and non-empty.
    pub(crate) fn truncate_and_append(&mut self, entries: &[Entry<D>], logger: &mut Logger) {
        let from = entries[0].index;
        assert!(from <= self.entries.end(), "entries are missing before {from}");
        if from == self.entries.end() {
            // The entries directly follow the existing ones, so nothing is truncated.
        } else if from <= self.offset() {
            logger.log(Store::ReplacedUnstable { index: from });
            self.entries = Log::starting_at(from);
            self.offset_in_progress = from;
        } else {
            logger.log(Store::TruncatedUnstable { index: from });
            self.entries.cut_back(from);
            self.offset_in_progress = self.offset_in_progress.min(from);
        }
        for entry in entries {
            self.entries.push(entry.clone());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::Bytes;
    use super::super::confchange::ConfState;
    use super::super::entry::Payload;
    use super::super::log_line::Level;
    use super::*;

    fn entries(ids: &[(u64, u64)]) -> Vec<Entry<Bytes>> {
        let entry = |&(term, index)| Entry { term, index, payload: Payload::Empty };
        ids.iter().map(entry).collect()
    }

    fn snapshot(term: u64, index: u64) -> Arc<Snapshot<Bytes>> {
        Arc::new(Snapshot {
            last: EntryId { term, index },
            conf_state: ConfState::default(),
            data: (),
        })
    }

    fn unstable(ids: &[(u64, u64)], offset: u64, in_progress: u64) -> Unstable<Bytes> {
        let mut unstable = Unstable::starting_at(offset);
        if !ids.is_empty() {
            unstable.truncate_and_append(&entries(ids), &mut null_logger());
        }
        unstable.offset_in_progress = in_progress;
        unstable
    }

    fn null_logger() -> Logger {
        Logger::new(1, Level::None)
    }

    fn ids(unstable: &Unstable<Bytes>) -> Vec<(u64, u64)> {
        let all = unstable.range(0..u64::MAX);
        all.map(|entry| (entry.term, entry.index)).collect()
    }

    #[test]
    fn append_truncates_conflicting_entries() {
        type Ids<'a> = &'a [(u64, u64)];
        let check = |before: (Ids, u64, u64), new: Ids, after: (Ids, u64, u64)| {
            let mut unstable = unstable(before.0, before.1, before.2);
            unstable.truncate_and_append(&entries(new), &mut null_logger());
            assert_eq!(ids(&unstable), after.0);
            let offsets = (unstable.offset(), unstable.offset_in_progress());
            assert_eq!(offsets, (after.1, after.2), "{before:?} {new:?}");
        };
        let one: Ids = &[(1, 5)];
        let three: Ids = &[(1, 5), (1, 6), (1, 7)];
        check((one, 5, 5), &[(1, 6), (1, 7)], (three, 5, 5));
        check((one, 5, 6), &[(1, 6), (1, 7)], (three, 5, 6));
        check((one, 5, 6), &[(2, 5), (2, 6)], (&[(2, 5), (2, 6)], 5, 5));
        check((one, 5, 6), &[(2, 4), (2, 5)], (&[(2, 4), (2, 5)], 4, 4));
        check((three, 5, 5), &[(2, 6)], (&[(1, 5), (2, 6)], 5, 5));
        check((three, 5, 6), &[(2, 6)], (&[(1, 5), (2, 6)], 5, 6));
        check((three, 5, 8), &[(2, 6)], (&[(1, 5), (2, 6)], 5, 6));
        check((&[], 5, 5), &[(2, 5)], (&[(2, 5)], 5, 5));
    }

    #[test]
    fn stable_to_ignores_mismatched_entries() {
        let check = |stored: (u64, u64), offset, in_progress, expected_line: &str| {
            let mut unstable = unstable(&[(1, 5), (2, 6)], 5, 6);
            unstable.snapshot = Some(snapshot(1, 4));
            let mut logger = Logger::new(1, Level::Info);
            let (term, index) = stored;
            unstable.stable_to(EntryId { term, index }, &mut logger);
            let offsets = (unstable.offset(), unstable.offset_in_progress());
            assert_eq!(offsets, (offset, in_progress), "{stored:?}");
            let line = logger.drain().next().map(|line| line.to_string());
            assert_eq!(line.unwrap_or_default(), expected_line);
        };
        check((1, 5), 6, 6, "");
        check((2, 6), 7, 7, "");
        check(
            (1, 6),
            5,
            6,
            "entry at (index,term)=(6,1) mismatched with entry at (6,2) in unstable log; ignoring",
        );
        check((1, 7), 5, 6, "entry at index 7 missing from unstable log; ignoring");
        check((1, 4), 5, 6, "entry at index 4 matched unstable snapshot; ignoring");
        check((1, 3), 5, 6, "entry at index 3 missing from unstable log; ignoring");
    }

    #[test]
    fn entries_and_snapshot_are_returned_once() {
        let mut unstable = unstable(&[(1, 5), (1, 6)], 5, 5);
        unstable.snapshot = Some(snapshot(1, 4));
        assert_eq!(unstable.next_entries().count(), 2);
        assert!(unstable.next_snapshot().is_some());
        unstable.accept_in_progress();
        assert!(!unstable.has_next_entries() && unstable.next_snapshot().is_none());
        unstable.truncate_and_append(&entries(&[(1, 7)]), &mut null_logger());
        assert_eq!(unstable.next_entries().count(), 1);
        unstable.stable_snapshot_to(3);
        assert!(unstable.snapshot().is_some());
        unstable.stable_snapshot_to(4);
        assert!(unstable.snapshot().is_none());
    }

    #[test]
    fn a_snapshot_replaces_everything() {
        let mut unstable = unstable(&[(1, 5), (1, 6)], 5, 6);
        unstable.restore(snapshot(2, 9));
        assert_eq!((unstable.offset(), unstable.offset_in_progress()), (10, 10));
        assert_eq!((unstable.last_index(), unstable.len()), (Some(9), 0));
        assert_eq!((unstable.term(9), unstable.term(6)), (Some(2), None));
    }
}
