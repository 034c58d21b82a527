//! raftLog: the stable and unstable entries, with the commit and applied indexes.
//!
//! Models etcd-io/raft `log.go` raftLog. Invariant: applied ≤ applying ≤ committed ≤ last index,
//! and committed entries never change.

use std::sync::Arc;

use super::entry::{Entries, Entry, EntryData, EntryId, limit_size};
use super::log_line::{LogView, Logger, Store};
use super::storage::{Snapshot, Storage, StorageError};
use super::unstable::Unstable;

/// The source of the snapshot that a leader sends to a follower that needs compacted entries.
#[derive(Clone, Debug)]
pub enum SnapshotSource<D: EntryData> {
    /// The snapshot in storage.
    Stored,
    /// A snapshot supplied by the application, used unless the stored one is newer.
    Offered(Arc<Snapshot<D>>),
    /// No snapshot, because the application is still creating one.
    InTheMaking,
}

#[derive(Clone, Debug)]
pub(crate) struct RaftLog<D: EntryData> {
    /// The persisted entries and snapshot.
    pub storage: Storage<D>,
    /// The entries and snapshot not yet known to be persisted.
    pub unstable: Unstable<D>,
    pub snapshot_source: SnapshotSource<D>,
    /// The highest index known to be persisted on a quorum.
    pub committed: u64,
    applying: u64,
    applied: u64,
    /// Maximum size in bytes of the entries returned for applying but not yet applied.
    applying_size_max: u64,
    applying_size: u64,
    applying_paused: bool,
}

impl<D: EntryData> RaftLog<D> {
    /// Creates a log from `storage`, with the commit and applied indexes at its compacted index.
    pub(crate) fn new(storage: Storage<D>, applying_size_max: u64) -> Self {
        let compacted = storage.first_index() - 1;
        Self {
            unstable: Unstable::starting_at(storage.last_index() + 1),
            storage,
            snapshot_source: SnapshotSource::Stored,
            committed: compacted,
            applying: compacted,
            applied: compacted,
            applying_size_max,
            applying_size: 0,
            applying_paused: false,
        }
    }

    /// Returns the highest applied index.
    pub(crate) const fn applied(&self) -> u64 {
        self.applied
    }

    /// Returns the highest index passed to the application for applying.
    pub(crate) const fn applying(&self) -> u64 {
        self.applying
    }

    /// Returns the first readable index.
    pub(crate) fn first_index(&self) -> u64 {
        match self.unstable.snapshot() {
            Some(snapshot) => snapshot.last.index + 1,
            None => self.storage.first_index(),
        }
    }

    pub(crate) fn last_index(&self) -> u64 {
        let unstable = self.unstable.last_index();
        unstable.unwrap_or_else(|| self.storage.last_index())
    }

    /// Returns the term and index of the last entry.
    pub(crate) fn last_id(&self) -> EntryId {
        let index = self.last_index();
        let term = self.term(index);
        EntryId { term: term.expect("the term of the last entry is always known"), index }
    }

    /// Returns the term of the entry at `index`, which may be `first_index() - 1`.
    pub(crate) fn term(&self, index: u64) -> Result<u64, StorageError> {
        if index < self.unstable.offset() && self.unstable.snapshot().is_none() {
            return self.storage.term(index);
        }
        if let Some(term) = self.unstable.term(index) {
            return Ok(term);
        }
        if index.saturating_add(1) < self.first_index() {
            return Err(StorageError::Compacted);
        }
        if index > self.last_index() {
            return Err(StorageError::Unavailable);
        }
        self.storage.term(index)
    }

    /// Returns whether the log has an entry with this term and index.
    pub(crate) fn matches(&self, id: EntryId) -> bool {
        self.term(id.index) == Ok(id.term)
    }

    /// Returns whether a log that ends with `last` is at least as up to date as this one.
    pub(crate) fn is_up_to_date(&self, last: EntryId) -> bool {
        last >= self.last_id()
    }

    /// Returns the entry at `index`, if it is available.
    pub(crate) fn entry(&self, index: u64) -> Option<&Entry<D>> {
        if index < self.first_index() {
            None
        } else if index < self.unstable.offset() {
            self.storage.entry(index)
        } else {
            self.unstable.entry(index)
        }
    }

    /// Iterates over the available entries in `from..to`.
    pub(crate) fn range(&self, from: u64, to: u64) -> impl Iterator<Item = &Entry<D>> {
        let from = from.max(self.first_index());
        let stored = self.storage.range(from..to.min(self.unstable.offset()));
        stored.chain(self.unstable.range(from..to))
    }

    /// Returns the entries starting at `from`, limited to `size_max` bytes.
    pub(crate) fn entries_from(
        &self,
        from: u64,
        size_max: u64,
    ) -> Result<Entries<D>, StorageError> {
        let end = self.last_index() + 1;
        if from >= end {
            return Ok(Entries::new());
        }
        if from < self.first_index() {
            return Err(StorageError::Compacted);
        }
        Ok(self.slice(from, end, size_max))
    }

    fn slice(&self, from: u64, to: u64, size_max: u64) -> Entries<D> {
        if to == from + 1 {
            return self.entry(from).cloned().map(Entries::from).unwrap_or_default();
        }
        limit_size(self.range(from, to), size_max).cloned().collect()
    }

    /// Returns the newest available snapshot, for a follower that needs compacted entries.
    pub(crate) fn snapshot(&self) -> Result<Arc<Snapshot<D>>, StorageError> {
        let stored = self.unstable.snapshot().or(self.storage.snapshot());
        let newest = match &self.snapshot_source {
            SnapshotSource::Stored => stored,
            SnapshotSource::Offered(offered) => match stored {
                Some(stored) if stored.last.index > offered.last.index => Some(stored),
                _ => Some(offered),
            },
            SnapshotSource::InTheMaking => None,
        };
        let newest = newest.cloned();
        newest.ok_or(StorageError::SnapshotTemporarilyUnavailable)
    }

    /// Appends a leader's entries and advances the commit index if `previous` matches the log.
    /// Returns the last new index, `None` on a mismatch, or a fatal error.
    pub(crate) fn maybe_append(
        &mut self,
        previous: EntryId,
        entries: &[Entry<D>],
        commit: u64,
        logger: &mut Logger,
    ) -> Result<Option<u64>, Store> {
        if !self.matches(previous) {
            return Ok(None);
        }
        if let Some(at) = self.find_conflict(entries, logger) {
            let index = entries[at].index;
            if index <= self.committed {
                let commit = self.committed;
                return Err(Store::ConflictWithCommitted { index, commit });
            }
            self.append(&entries[at..], logger);
        }
        let last = previous.index + entries.len() as u64;
        self.commit_to(commit.min(last))?;
        Ok(Some(last))
    }

    /// Appends `entries`, first truncating the log at the index of the first one.
    pub(crate) fn append(&mut self, entries: &[Entry<D>], logger: &mut Logger) {
        if let Some(first) = entries.first() {
            assert!(first.index > self.committed, "committed entries would change");
            self.unstable.truncate_and_append(entries, logger);
        }
    }

    /// Returns the offset of the first of `entries` that is not in the log.
    fn find_conflict(&self, entries: &[Entry<D>], logger: &mut Logger) -> Option<usize> {
        let at = entries.iter().position(|entry| !self.matches(entry.id()))?;
        let Entry { term, index, .. } = entries[at];
        if index <= self.last_index() {
            logger.log(Store::FoundConflict {
                index,
                existing: self.term(index).unwrap_or(0),
                conflicting: term,
            });
        }
        Some(at)
    }

    /// Estimates where this log diverges from one that contains `id`. Returns the greatest index up
    /// to `id.index` whose term is at most `id.term`, with that term, or with 0 if the term is
    /// unknown. This lets the leader and follower skip whole terms instead of probing each index.
    pub(crate) fn find_conflict_by_term(&self, id: EntryId) -> EntryId {
        let mut index = id.index;
        while index > 0 {
            match self.term(index) {
                Ok(term) if term > id.term => index -= 1,
                Ok(term) => return EntryId { term, index },
                Err(_) => return EntryId { term: 0, index },
            }
        }
        EntryId::default()
    }

    /// Returns the entries to persist next.
    pub(crate) fn next_unstable_entries(&self) -> Entries<D> {
        match self.unstable.has_next_entries() {
            true => self.unstable.next_entries().cloned().collect(),
            false => Entries::new(),
        }
    }

    /// Returns the entries to apply next. Unstable entries are included only if `allow_unstable` is
    /// set.
    pub(crate) fn next_committed_entries(&self, allow_unstable: bool) -> Entries<D> {
        if !self.has_next_committed_entries(allow_unstable) {
            return Entries::new();
        }
        let to = self.appliable_index(allow_unstable) + 1;
        let size_max = self.applying_size_max - self.applying_size;
        self.slice(self.applying + 1, to, size_max)
    }

    pub(crate) fn has_next_committed_entries(&self, allow_unstable: bool) -> bool {
        // No entries are applied while a snapshot is pending, because it supersedes them.
        !self.applying_paused
            && self.unstable.snapshot().is_none()
            && self.applying < self.appliable_index(allow_unstable)
    }

    fn appliable_index(&self, allow_unstable: bool) -> u64 {
        if allow_unstable {
            return self.committed;
        }
        self.committed.min(self.unstable.offset() - 1)
    }

    /// Records that entries up to `index`, totaling `size` bytes, were passed on for applying.
    pub(crate) fn accept_applying(&mut self, index: u64, size: u64, allow_unstable: bool) {
        assert!(index <= self.committed, "cannot apply uncommitted entries");
        self.applying = index;
        self.applying_size += size;
        // If appliable entries remain, the size limit truncated the batch. Applying then pauses,
        // even though the limit was not quite reached.
        self.applying_paused = self.applying_size >= self.applying_size_max
            || index < self.appliable_index(allow_unstable);
    }

    /// Records that entries up to `index`, totaling `size` bytes, were applied.
    pub(crate) fn applied_to(&mut self, index: u64, size: u64) {
        assert!(
            (self.applied..=self.committed).contains(&index),
            "applied({index}) is out of range [prevApplied({}), committed({})]",
            self.applied,
            self.committed
        );
        self.applied = index;
        self.applying = self.applying.max(index);
        self.applying_size = self.applying_size.saturating_sub(size);
        self.applying_paused = self.applying_size >= self.applying_size_max;
    }

    /// Advances the commit index to `commit`. Fails if `commit` is beyond the last index.
    pub(crate) fn commit_to(&mut self, commit: u64) -> Result<(), Store> {
        if commit > self.committed {
            let last_index = self.last_index();
            if commit > last_index {
                return Err(Store::CommitOutOfRange { commit, last_index });
            }
            self.committed = commit;
        }
        Ok(())
    }

    /// Commits up to `id` if it is an uncommitted entry of this log, and returns whether it did. A
    /// leader commits only entries of its own term directly; earlier ones are committed with them.
    pub(crate) fn maybe_commit(&mut self, id: EntryId) -> bool {
        let advanced = id.index > self.committed && id.term != 0 && self.matches(id);
        if advanced {
            self.committed = id.index;
        }
        advanced
    }

    /// Replaces the log with a snapshot.
    pub(crate) fn restore(&mut self, snapshot: Arc<Snapshot<D>>, logger: &mut Logger) {
        logger.log(Store::Restoring { log: Box::new(self.view()), snapshot: snapshot.last });
        self.committed = snapshot.last.index;
        self.unstable.restore(snapshot);
    }

    /// Returns the log's indexes and offsets.
    pub(crate) fn view(&self) -> LogView {
        LogView {
            committed: self.committed,
            applied: self.applied,
            applying: self.applying,
            unstable_offset: self.unstable.offset(),
            unstable_in_progress: self.unstable.offset_in_progress(),
            unstable_count: self.unstable.len(),
        }
    }
}

#[cfg(test)]
#[path = "log_tests.rs"]
mod tests;
