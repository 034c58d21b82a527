//! The MVCC store: range reads, writes, history and compaction.

use std::sync::Arc;

use super::history::History;
use super::{Event, EventList, Key, KeyRange, KeyValue, StoredValue};
use orrery_sim::{Map, Memo};

/// The current keys and their history since the last compaction.
#[derive(Clone, Debug)]
pub struct Store<V: StoredValue> {
    keys: Map<Key, Arc<KeyValue<V>>>,
    /// The events of each revision after the compacted one.
    history: History<V>,
    bytes: u64,
}

/// The result of a range read.
#[derive(Clone, PartialEq, Debug)]
pub struct Ranged<V> {
    /// The matching keys in order, up to the limit.
    pub kvs: Vec<Arc<KeyValue<V>>>,
    /// The number of matching keys, ignoring the limit.
    pub count: usize,
    /// True if the limit truncated `kvs`.
    pub more: bool,
}

/// An error reading a revision.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RangeError {
    /// The revision has been compacted.
    Compacted,
    /// The revision does not exist yet.
    Future,
}

impl std::fmt::Display for RangeError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Self::Compacted => "etcdserver: mvcc: required revision has been compacted",
            Self::Future => "etcdserver: mvcc: required revision is a future revision",
        })
    }
}

impl std::error::Error for RangeError {}

impl<V: StoredValue> Store<V> {
    /// Creates an empty store at revision 1.
    pub fn new() -> Self {
        Self { keys: Map::new(), history: History::starting_at(2), bytes: 0 }
    }

    /// Returns the revision of the last write.
    pub fn revision(&self) -> u64 {
        self.history.end() - 1
    }

    /// Skips `count` revisions, and marks everything up to there as compacted.
    pub(crate) fn bump_revision(&mut self, count: u64) {
        self.history = History::starting_at(self.history.end() + count);
    }

    /// Returns the last compacted revision, or 0 if there is none.
    pub fn compacted(&self) -> u64 {
        match self.history.start() {
            2 => 0,
            start => start - 1,
        }
    }

    /// Returns the number of keys.
    pub fn len(&self) -> usize {
        self.keys.len()
    }

    pub fn is_empty(&self) -> bool {
        self.keys.is_empty()
    }

    /// Returns a hash of all current keys, revisions and values. It reads every key.
    pub fn hash(&self) -> u64 {
        self.keys.values().fold(0, |sum, kv| sum.wrapping_add(kv.fingerprint()))
    }

    /// Returns the approximate database size in bytes, including history.
    pub fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Returns all current keys.
    pub fn keys(&self) -> &Map<Key, Arc<KeyValue<V>>> {
        &self.keys
    }

    /// Returns the current key-value for `key`.
    pub fn get(&self, key: &str) -> Option<&Arc<KeyValue<V>>> {
        self.keys.get(key)
    }

    /// Returns at most `limit` (0: unlimited) keys of `range` as of `revision` (0: the latest).
    pub fn range(
        &self,
        range: &KeyRange,
        revision: u64,
        limit: usize,
    ) -> Result<Ranged<V>, RangeError> {
        if revision > self.revision() {
            return Err(RangeError::Future);
        }
        if revision != 0 && revision < self.compacted() {
            return Err(RangeError::Compacted);
        }
        if revision == 0 || revision == self.revision() {
            return Ok(collect_limited(
                self.keys.range::<_, str>(range.bounds()).map(|(_, kv)| kv),
                limit,
            ));
        }
        let past = self.rolled_back(range, revision);
        Ok(collect_limited(past.values(), limit))
    }

    /// Returns the events after `revision`, oldest first, one list per revision.
    pub fn since(&self, revision: u64) -> Result<impl Iterator<Item = &EventList<V>>, RangeError> {
        if revision < self.compacted() {
            return Err(RangeError::Compacted);
        }
        Ok(self.history.lists_from(revision + 1))
    }

    /// Iterates over copies of all events since the last compaction, oldest first. Unlike
    /// [`Store::since`], it leaves old revisions packed.
    pub(crate) fn events(&self) -> impl Iterator<Item = Event<V>> {
        self.history.events(self.history.start()..self.history.end())
    }

    /// Rebuilds the put events of the compacted revision, at which a watch may start. That
    /// revision's deletions are lost.
    pub fn compacted_revision_events(&self, range: &KeyRange) -> Vec<Arc<Event<V>>> {
        let revision = self.compacted();
        let kept = self.rolled_back(range, revision);
        let written_then = kept.values().filter(|kv| kv.mod_revision == revision);
        let event = |kv: &Arc<KeyValue<V>>| {
            let now = Some(kv.clone());
            let derived = Memo::new();
            Arc::new(Event { revision, now, before: None, derived })
        };
        written_then.map(event).collect()
    }

    /// Corrupts one key's value without creating a revision, as a failing disk would. Returns
    /// `false` if the store is empty.
    pub fn corrupt(&mut self) -> bool {
        let Some(kv) = self.keys.values().next().cloned() else { return false };
        let value = V::from_text("corrupt");
        let corrupted = Arc::new(KeyValue { value, ..(*kv).clone() });
        self.keys.insert(corrupted.key.clone(), corrupted);
        true
    }

    /// Discards history up to and including `revision`. Current keys are kept.
    pub fn compact(&mut self, revision: u64) -> Result<(), RangeError> {
        if revision > self.revision() {
            return Err(RangeError::Future);
        }
        if revision < self.history.start() {
            return Err(RangeError::Compacted);
        }
        let events = self.history.events(self.history.start()..revision + 1);
        self.bytes -= events.filter_map(|event| event.before).map(|kv| kv.bytes()).sum::<u64>();
        self.history.cut_front(revision + 1);
        Ok(())
    }

    /// Deletes those of `keys` that exist, in one revision.
    pub fn delete_keys(&mut self, keys: &[Key]) -> EventList<V> {
        let revision = self.revision() + 1;
        let events: Vec<_> = keys.iter().filter_map(|key| self.delete(revision, key)).collect();
        self.commit_revision(events.into())
    }

    /// Writes one key as part of the open revision `revision`.
    pub(super) fn put(&mut self, revision: u64, key: &Key, value: V, lease: i64) -> Arc<Event<V>> {
        let position = self.keys.position(key.as_str()).map(|(at, _)| at);
        self.put_at(revision, (key, position), value, lease)
    }

    /// Does what [`Store::put`] does, given the key's position if it exists.
    pub(super) fn put_at(
        &mut self,
        revision: u64,
        (key, position): (&Key, Option<usize>),
        value: V,
        lease: i64,
    ) -> Arc<Event<V>> {
        let slot = position.and_then(|at| self.keys.nth_mut(at));
        let before = slot.as_deref().cloned();
        let kv = Arc::new(KeyValue {
            // Frequently written keys are long, so all revisions share one string.
            key: before.as_ref().map_or(key, |kv| &kv.key).clone(),
            value,
            create_revision: before.as_ref().map_or(revision, |kv| kv.create_revision),
            mod_revision: revision,
            version: before.as_ref().map_or(1, |kv| kv.version + 1),
            lease,
        });
        match slot {
            Some(slot) => *slot = kv.clone(),
            None => _ = self.keys.insert(kv.key.clone(), kv.clone()),
        }
        self.bytes += kv.bytes();
        Arc::new(Event { revision, now: Some(kv), before, derived: Memo::new() })
    }

    /// Deletes one key as part of the open revision `revision`.
    pub(super) fn delete(&mut self, revision: u64, key: &str) -> Option<Arc<Event<V>>> {
        let before = self.keys.remove(key)?;
        Some(Arc::new(Event { revision, now: None, before: Some(before), derived: Memo::new() }))
    }

    /// Commits the open revision with its `events`. Without events, no revision is created.
    pub(super) fn commit_revision(&mut self, events: EventList<V>) -> EventList<V> {
        if !events.is_empty() {
            self.history.push(events.clone());
        }
        events
    }

    /// Returns the keys of `range` as of `revision` by undoing later events.
    fn rolled_back(&self, range: &KeyRange, revision: u64) -> Map<Key, Arc<KeyValue<V>>> {
        let current = self.keys.range::<_, str>(range.bounds());
        let mut keys: Map<_, _> = current.map(|(key, kv)| (key.clone(), kv.clone())).collect();
        let later = self.history.events(revision + 1..self.history.end());
        for event in later.rev().filter(|event| range.contains(event.key())) {
            match event.before {
                Some(before) => _ = keys.insert(before.key.clone(), before),
                None => _ = keys.remove(event.key()),
            }
        }
        keys
    }
}

impl<V: StoredValue> Default for Store<V> {
    fn default() -> Self {
        Self::new()
    }
}

fn collect_limited<'a, V: 'a>(
    found: impl Iterator<Item = &'a Arc<KeyValue<V>>>,
    limit: usize,
) -> Ranged<V> {
    let limit = if limit == 0 { usize::MAX } else { limit };
    let mut kvs = Vec::new();
    let mut count = 0;
    for kv in found {
        count += 1;
        if kvs.len() < limit {
            kvs.push(kv.clone());
        }
    }
    Ranged { more: count > kvs.len(), kvs, count }
}

#[cfg(test)]
#[path = "store_tests.rs"]
mod tests;
