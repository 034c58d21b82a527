//! The events of each revision since the last compaction.
//!
//! Watchers read the latest revisions, and share their [`EventList`]s. Older revisions are rarely
//! read, so they are packed into blocks, in which an event has no allocation of its own.
//!
//! Invariant: a revision has the same events whether it is packed or not, and at least one.

use std::ops::Range;
use std::sync::{Arc, OnceLock};

use super::{Event, EventList, KeyValue, StoredValue};
use orrery_sim::{Log, Map, Memo, Shared};

/// The number of latest revisions that are never packed, so that synced watchers unpack nothing
/// unless a member applies more at once.
const RECENT: u64 = 1024;
/// The number of revisions in a block.
const BLOCK: u64 = 128;
const _: () = assert!(BLOCK - 1 <= u8::MAX as u64, "an offset fits a byte");

type OptionalKeyValue<V> = Option<Arc<KeyValue<V>>>;

#[derive(Clone, Debug)]
pub(super) struct History<V: StoredValue> {
    start: u64,
    /// The revisions before `recent`, by the first of each block. That may be before `start`.
    blocks: Map<u64, Shared<Block<V>>>,
    recent: Log<EventList<V>>,
}

#[derive(Debug)]
struct Block<V: StoredValue> {
    /// The `now` and `before` of each event.
    key_values: Box<[[OptionalKeyValue<V>; 2]]>,
    /// The revision of each event, counted from the first of the block.
    offsets: Box<[u8]>,
    /// One list for each revision, built when a reader first asks for one.
    lists: OnceLock<Box<[EventList<V>]>>,
}

impl<V: StoredValue> History<V> {
    /// Creates an empty history whose first revision will be `start`.
    pub(super) fn starting_at(start: u64) -> Self {
        Self { start, blocks: Map::new(), recent: Log::starting_at(start) }
    }

    /// Returns the first retained revision, or the end if there is none.
    pub(super) fn start(&self) -> u64 {
        self.start
    }

    /// Returns one past the last revision.
    pub(super) fn end(&self) -> u64 {
        self.recent.end()
    }

    /// Appends the next revision.
    pub(super) fn push(&mut self, events: EventList<V>) {
        self.recent.push(events);
        if self.end() - self.recent.start() == RECENT + BLOCK {
            self.pack_block();
        }
    }

    /// Drops the revisions before `start`, which must lie in the history or at its end.
    pub(super) fn cut_front(&mut self, start: u64) {
        self.start = start;
        self.recent.cut_front(start);
        while let Some((&first, _)) = self.blocks.first().filter(|(it, _)| **it + BLOCK <= start) {
            self.blocks.remove(&first);
        }
    }

    /// Iterates over the lists of the retained revisions from `first` on. It unpacks each block
    /// that it reaches, and the block stays unpacked.
    pub(super) fn lists_from(&self, first: u64) -> impl Iterator<Item = &EventList<V>> {
        let list = |revision| self.recent.get(revision).or_else(|| self.unpacked(revision));
        (first.max(self.start)..self.end()).filter_map(list)
    }

    /// Iterates over copies of the events of the retained `revisions`, and unpacks no block.
    pub(super) fn events(
        &self,
        revisions: Range<u64>,
    ) -> impl DoubleEndedIterator<Item = Event<V>> {
        let revisions = revisions.start.max(self.start)..revisions.end;
        let recent = self.recent.range(revisions.clone()).flat_map(|events| events.iter());
        let recent = recent.map(|it| event(it.revision, [&it.now, &it.before]));
        let blocks = self.blocks.range(revisions.start.saturating_sub(BLOCK - 1)..revisions.end);
        let packed = blocks.flat_map(|(first, block)| block.events(*first));
        packed.filter(move |event| revisions.contains(&event.revision)).chain(recent)
    }

    #[cold]
    fn unpacked(&self, revision: u64) -> Option<&EventList<V>> {
        let (&first, block) = self.blocks.range(..=revision).next_back()?;
        let lists = block.lists.get_or_init(|| {
            let events: Vec<_> = block.events(first).map(Arc::new).collect();
            events.chunk_by(|a, b| a.revision == b.revision).map(|it| it.to_vec().into()).collect()
        });
        lists.get((revision - first) as usize)
    }

    #[cold]
    fn pack_block(&mut self) {
        let first = self.recent.start();
        let events = self.recent.range(first..first + BLOCK).flat_map(|events| events.iter());
        let (key_values, offsets): (Vec<_>, Vec<_>) = events
            .map(|it| ([it.now.clone(), it.before.clone()], (it.revision - first) as u8))
            .unzip();
        let key_values = key_values.into();
        let offsets = offsets.into();
        let block = Block { key_values, offsets, lists: OnceLock::new() };
        self.blocks.insert(first, Shared::new(block));
        self.recent.cut_front(first + BLOCK);
    }
}

impl<V: StoredValue> Block<V> {
    /// Iterates over copies of the events, given the block's `first` revision.
    fn events(&self, first: u64) -> impl DoubleEndedIterator<Item = Event<V>> {
        let events = self.offsets.iter().zip(&self.key_values);
        events.map(move |(offset, it)| event(first + u64::from(*offset), it.each_ref()))
    }
}

fn event<V: StoredValue>(revision: u64, [now, before]: [&OptionalKeyValue<V>; 2]) -> Event<V> {
    Event { revision, now: now.clone(), before: before.clone(), derived: Memo::new() }
}

#[cfg(test)]
mod tests {
    use super::*;

    type Summary = (u64, Option<String>, Option<String>);

    /// Returns a creation, an update, a deletion or all three, depending on the revision.
    fn list(revision: u64) -> EventList<String> {
        let kv = |value: &str| {
            let key = "a".into();
            let value = format!("{value} {revision}");
            let create_revision = 1;
            let mod_revision = 1;
            let version = 1;
            let lease = 0;
            Some(Arc::new(KeyValue { key, value, create_revision, mod_revision, version, lease }))
        };
        let all = [(kv("created"), None), (kv("new"), kv("old")), (None, kv("deleted"))];
        let chosen = all.into_iter().zip(0..).filter(|(_, n)| [*n, 3].contains(&(revision % 4)));
        let event = |((now, before), _)| Event { revision, now, before, derived: Memo::new() };
        chosen.map(event).map(Arc::new).collect::<Vec<_>>().into()
    }

    fn summary(event: &Event<String>) -> Summary {
        let value = |kv: &Option<Arc<KeyValue<String>>>| kv.as_ref().map(|kv| kv.value.clone());
        (event.revision, value(&event.now), value(&event.before))
    }

    fn summaries(events: &EventList<String>) -> Vec<Summary> {
        events.iter().map(|event| summary(event)).collect()
    }

    fn extend(history: &mut History<String>, count: u64) {
        (0..count).for_each(|_| history.push(list(history.end())));
    }

    fn unpacked_blocks(history: &History<String>) -> usize {
        history.blocks.values().filter(|block| block.lists.get().is_some()).count()
    }

    #[test]
    fn packed_revisions_read_like_recent_ones_around_any_compaction() {
        let end = 2 + RECENT + 3 * BLOCK;
        let edges = [2, 2 + BLOCK, 2 + 3 * BLOCK, end - 1];
        let near_edges = || edges.into_iter().flat_map(|edge| edge - 1..=edge + 1);
        for start in near_edges().filter(|start| *start >= 2) {
            let mut history = History::starting_at(2);
            extend(&mut history, end - 2);
            history.cut_front(start);
            extend(&mut history, RECENT + BLOCK + 7);
            for first in near_edges() {
                let expected = |end| (first.max(start)..end).map(|it| summaries(&list(it)));
                let events = history.events(first..first + 200).rev();
                assert!(events.map(|it| summary(&it)).eq(expected(first + 200).flatten().rev()));
                let lists = history.lists_from(first).map(summaries);
                assert!(lists.eq(expected(history.end())), "from {first}, cut at {start}");
            }
        }
    }

    #[test]
    fn only_a_reader_of_lists_unpacks_and_compaction_frees_blocks() {
        let mut history = History::starting_at(2);
        extend(&mut history, RECENT + 4 * BLOCK);
        assert_eq!(history.events(0..u64::MAX).count() as u64, (RECENT + 4 * BLOCK) / 4 * 6);
        assert_eq!(history.lists_from(history.end() - RECENT).count() as u64, RECENT);
        assert_eq!((history.blocks.len(), unpacked_blocks(&history)), (4, 0));
        assert!(history.lists_from(200).next().is_some());
        assert_eq!(unpacked_blocks(&history), 1);
        history.cut_front(2 + 2 * BLOCK);
        assert_eq!((history.blocks.len(), unpacked_blocks(&history)), (2, 0));
    }
}
