//! MemoryStorage: a node's persisted state, which is all that survives a restart.
//!
//! Models etcd-io/raft `storage.go` MemoryStorage. Invariant: entries are consecutive and follow
//! the last compacted entry, whose term is retained. A restart needs no other state.

use std::fmt;
use std::ops::Range;
use std::sync::Arc;

use super::confchange::ConfState;
use super::entry::{Entry, EntryData, EntryId};
use orrery_sim::Log;

/// The election state that a node must persist, and its commit index.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct HardState {
    pub term: u64,
    /// The node voted for in `term`, or 0.
    pub vote: u64,
    /// The commit index.
    pub commit: u64,
}

/// The state machine at one log index, which replaces all entries up to that index.
#[derive(Clone, Debug)]
pub struct Snapshot<D: EntryData> {
    /// The last entry included in the snapshot.
    pub last: EntryId,
    /// The configuration as of `last`.
    pub conf_state: ConfState,
    /// The state machine's data.
    pub data: D::Snapshot,
}

/// An error from reading or writing storage.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum StorageError {
    /// The entry has been compacted.
    Compacted,
    /// The index is beyond the last entry.
    Unavailable,
    /// The existing snapshot is at least as new.
    SnapshotOutOfDate,
    /// The snapshot is not ready yet.
    SnapshotTemporarilyUnavailable,
}

/// A node's persisted state. Cloning takes constant time.
#[derive(Clone, Debug)]
pub struct Storage<D: EntryData> {
    hard_state: HardState,
    snapshot: Option<Arc<Snapshot<D>>>,
    /// The last compacted entry, just before the first index.
    compacted: EntryId,
    entries: Log<Entry<D>>,
}

impl<D: EntryData> Storage<D> {
    pub fn new() -> Self {
        Self {
            hard_state: HardState::default(),
            snapshot: None,
            compacted: EntryId::default(),
            entries: Log::starting_at(1),
        }
    }

    /// Creates storage that contains only `snapshot`.
    pub fn from_snapshot(snapshot: Arc<Snapshot<D>>) -> Self {
        let mut storage = Self::new();
        storage.reset_to_snapshot(snapshot);
        storage
    }

    pub const fn hard_state(&self) -> HardState {
        self.hard_state
    }

    /// Persists the hard state. The commit index never drops below the snapshot's index, even if
    /// the two writes are reordered.
    pub fn set_hard_state(&mut self, state: HardState) {
        self.hard_state = state;
        self.raise_commit();
    }

    /// Returns the snapshot's configuration. Later changes are in the entries.
    pub fn conf_state(&self) -> ConfState {
        let snapshot = self.snapshot.as_ref();
        snapshot.map_or_else(ConfState::default, |snapshot| snapshot.conf_state.clone())
    }

    /// Returns the latest snapshot, if any.
    pub const fn snapshot(&self) -> Option<&Arc<Snapshot<D>>> {
        self.snapshot.as_ref()
    }

    /// Returns the first readable index.
    pub fn first_index(&self) -> u64 {
        self.entries.start()
    }

    /// Returns the last index, or `first_index() - 1` if there are no entries.
    pub fn last_index(&self) -> u64 {
        self.entries.end() - 1
    }

    pub fn entry(&self, index: u64) -> Option<&Entry<D>> {
        self.entries.get(index)
    }

    /// Iterates over the available entries in `range`.
    pub fn range(&self, range: Range<u64>) -> impl DoubleEndedIterator<Item = &Entry<D>> {
        self.entries.range(range)
    }

    /// Returns the term of the entry at `index`, which may be `first_index() - 1`.
    pub fn term(&self, index: u64) -> Result<u64, StorageError> {
        if index == self.compacted.index {
            return Ok(self.compacted.term);
        }
        match self.entries.get(index) {
            Some(entry) => Ok(entry.term),
            None if index < self.first_index() => Err(StorageError::Compacted),
            None => Err(StorageError::Unavailable),
        }
    }

    /// Appends consecutive `entries`, first truncating the log at the index of the first one.
    /// Entries at compacted indexes are skipped.
    pub fn append(&mut self, entries: &[Entry<D>]) {
        let first = self.first_index();
        let Some(new) = entries.iter().position(|entry| entry.index >= first) else {
            return;
        };
        let entries = &entries[new..];
        let at = entries[0].index;
        assert!(
            at <= self.entries.end(),
            "missing log entry [last: {}, append at: {at}]",
            self.last_index()
        );
        self.entries.cut_back(at);
        for entry in entries {
            self.entries.push(entry.clone());
        }
    }

    /// Replaces the log with `snapshot`, unless it is out of date.
    pub fn apply_snapshot(&mut self, snapshot: Arc<Snapshot<D>>) -> Result<(), StorageError> {
        if self.is_out_of_date(snapshot.last.index) {
            return Err(StorageError::SnapshotOutOfDate);
        }
        self.reset_to_snapshot(snapshot);
        Ok(())
    }

    /// Stores a snapshot of the state machine as of `index`. The entries remain until they are
    /// compacted.
    pub fn create_snapshot(
        &mut self,
        index: u64,
        conf_state: ConfState,
        data: D::Snapshot,
    ) -> Result<Arc<Snapshot<D>>, StorageError> {
        if self.is_out_of_date(index) {
            return Err(StorageError::SnapshotOutOfDate);
        }
        let snapshot = Arc::new(Snapshot {
            last: EntryId { term: self.term(index)?, index },
            conf_state,
            data,
        });
        self.snapshot = Some(Arc::clone(&snapshot));
        self.raise_commit();
        Ok(snapshot)
    }

    /// Discards the entries up to and including `index`, which must have been applied.
    pub fn compact(&mut self, index: u64) -> Result<(), StorageError> {
        if index <= self.compacted.index {
            return Err(StorageError::Compacted);
        }
        self.compacted = EntryId { term: self.term(index)?, index };
        self.entries.cut_front(index + 1);
        Ok(())
    }

    fn is_out_of_date(&self, index: u64) -> bool {
        let newest = self.snapshot.as_ref();
        newest.is_some_and(|newest| newest.last.index >= index)
    }

    fn reset_to_snapshot(&mut self, snapshot: Arc<Snapshot<D>>) {
        self.compacted = snapshot.last;
        self.entries = Log::starting_at(snapshot.last.index + 1);
        self.snapshot = Some(snapshot);
        self.raise_commit();
    }

    fn raise_commit(&mut self) {
        let in_snapshot = self.snapshot.as_ref().map_or(0, |snapshot| snapshot.last.index);
        self.hard_state.commit = self.hard_state.commit.max(in_snapshot);
    }
}

impl<D: EntryData> Default for Storage<D> {
    fn default() -> Self {
        Self::new()
    }
}

impl HardState {
    /// Returns whether all fields are zero.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

impl fmt::Display for StorageError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Compacted => "requested index is unavailable due to compaction",
            Self::Unavailable => "requested entry at index is unavailable",
            Self::SnapshotOutOfDate => "requested index is older than the existing snapshot",
            Self::SnapshotTemporarilyUnavailable => "snapshot is temporarily unavailable",
        })
    }
}

impl std::error::Error for StorageError {}

#[cfg(test)]
mod tests {
    use super::super::Bytes;
    use super::super::entry::Payload;
    use super::*;

    fn entries(ids: &[(u64, u64)]) -> Vec<Entry<Bytes>> {
        let entry = |&(term, index)| Entry { term, index, payload: Payload::Empty };
        ids.iter().map(entry).collect()
    }

    /// Builds storage with entries 4 and 5, compacted up to index 3.
    fn storage() -> Storage<Bytes> {
        let mut storage = Storage::from_snapshot(Arc::new(Snapshot {
            last: EntryId { term: 3, index: 3 },
            conf_state: ConfState::of_voters([1]),
            data: (),
        }));
        storage.append(&entries(&[(4, 4), (5, 5)]));
        storage
    }

    #[test]
    fn terms_are_known_from_the_entry_before_the_first() {
        let check = |index, term| assert_eq!(storage().term(index), term, "{index}");
        check(2, Err(StorageError::Compacted));
        check(3, Ok(3));
        check(4, Ok(4));
        check(5, Ok(5));
        check(6, Err(StorageError::Unavailable));
    }

    #[test]
    fn append_truncates_conflicting_entries() {
        let check = |new: &[(u64, u64)], all: &[(u64, u64)]| {
            let mut storage = storage();
            storage.append(&entries(new));
            let found = storage.range(0..99).map(|e| (e.term, e.index));
            assert_eq!(found.collect::<Vec<_>>(), all, "{new:?}");
        };
        check(&[], &[(4, 4), (5, 5)]);
        check(&[(1, 1), (2, 2)], &[(4, 4), (5, 5)]);
        check(&[(3, 3), (4, 4), (5, 5)], &[(4, 4), (5, 5)]);
        check(&[(3, 3), (6, 4), (6, 5)], &[(6, 4), (6, 5)]);
        check(&[(5, 4)], &[(5, 4)]);
        check(&[(5, 6)], &[(4, 4), (5, 5), (5, 6)]);
    }

    #[test]
    fn compaction_retains_the_last_compacted_term() {
        let check = |index, result, first, last| {
            let mut storage = storage();
            assert_eq!(storage.compact(index), result);
            assert_eq!((storage.first_index(), storage.last_index()), (first, last));
            assert_eq!(storage.term(first - 1), Ok(first - 1));
        };
        check(2, Err(StorageError::Compacted), 4, 5);
        check(3, Err(StorageError::Compacted), 4, 5);
        check(4, Ok(()), 5, 5);
        check(5, Ok(()), 6, 5);
    }

    #[test]
    fn snapshots_only_get_newer() {
        let mut storage = storage();
        let created = storage.create_snapshot(4, ConfState::of_voters([1, 2]), ());
        let created = created.unwrap();
        assert_eq!(created.last, EntryId { term: 4, index: 4 });
        assert_eq!((storage.first_index(), storage.last_index()), (4, 5));
        let old = storage.create_snapshot(4, ConfState::default(), ());
        assert_eq!(old.unwrap_err(), StorageError::SnapshotOutOfDate);
        let missing = storage.create_snapshot(6, ConfState::default(), ());
        assert_eq!(missing.unwrap_err(), StorageError::Unavailable);

        assert_eq!(storage.apply_snapshot(created), Err(StorageError::SnapshotOutOfDate));
        let newer = Snapshot {
            last: EntryId { term: 6, index: 9 },
            conf_state: ConfState::of_voters([1, 2, 3]),
            data: (),
        };
        assert_eq!(storage.apply_snapshot(Arc::new(newer)), Ok(()));
        assert_eq!((storage.first_index(), storage.last_index()), (10, 9));
        assert_eq!(storage.conf_state().voters, [1, 2, 3]);
    }

    /// A late hard state write cannot lower the commit index below the snapshot.
    #[test]
    fn commit_index_never_drops_below_the_snapshot() {
        let mut storage = storage();
        storage.create_snapshot(5, ConfState::of_voters([1]), ()).unwrap();
        let state = |commit| HardState { term: 5, vote: 1, commit };
        storage.set_hard_state(state(4));
        assert_eq!(storage.hard_state(), state(5));
    }
}
