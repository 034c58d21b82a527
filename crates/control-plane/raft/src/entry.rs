//! Raft log entries and their payloads.
//!
//! Models raftpb `Entry` and the size rules of etcd-io/raft `util.go`. Invariant: an entry is
//! immutable once it is in a log, so its payload is shared and cloning only bumps a reference
//! count.

use std::fmt;
use std::ops::Deref;
use std::sync::Arc;

use super::confchange::{ConfChange, ConfChangeV2};
use orrery_sim::Fingerprint;

/// The application data in a normal entry. Clones must be cheap.
pub trait EntryData: Clone + fmt::Debug {
    /// The state machine data in a snapshot. Clones must be cheap.
    type Snapshot: Clone + fmt::Debug;

    /// Returns the encoded size in bytes, which counts toward the size limits.
    fn encoded_len(&self) -> u64;

    /// Writes the data like Go's `%q`, as upstream's test output does.
    fn quote(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result;

    /// Adds the data to `hash`, so that different data hashes differently.
    fn fingerprint(&self, hash: &mut Fingerprint);
}

/// The term and index of an entry, which identify it uniquely within a cluster.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub struct EntryId {
    /// The term in which a leader created the entry. IDs are ordered by term first.
    pub term: u64,
    /// The 1-based log index.
    pub index: u64,
}

#[derive(Clone, Debug)]
pub struct Entry<D> {
    /// The term in which a leader created the entry, or 0 in a proposal.
    pub term: u64,
    /// The 1-based log index, or 0 in a proposal.
    pub index: u64,
    pub payload: Payload<D>,
}

/// The content of an entry.
#[derive(Clone, Debug)]
pub enum Payload<D> {
    /// A no-op, which a new leader appends first and which replaces a rejected configuration
    /// change.
    Empty,
    /// Data proposed by the application.
    Data(D),
    /// A single-member change in the V1 format (`EntryConfChange`), which etcd uses.
    ConfChange(Arc<ConfChange<D>>),
    /// A change of any number of members (`EntryConfChangeV2`). `None` is the empty change that a
    /// leader proposes to leave a joint configuration automatically.
    ConfChangeV2(Option<Arc<ConfChangeV2<D>>>),
}

/// Consecutive entries, cheap to clone. The most common case, a single entry, is stored inline.
#[derive(Clone, Debug)]
pub struct Entries<D>(EntriesRepr<D>);

#[derive(Clone, Debug)]
enum EntriesRepr<D> {
    None,
    One(Entry<D>),
    Many(Arc<[Entry<D>]>),
}

/// What a node needs to know about entries that are applied together.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Batch {
    /// The index of the last entry.
    pub last: u64,
    /// The encoded size of the entries in bytes.
    pub size: u64,
    /// The size of their payloads in bytes.
    pub payload_size: u64,
}

impl Batch {
    /// Returns `None` if there are no entries.
    #[inline]
    pub(crate) fn of<D: EntryData>(entries: &[Entry<D>]) -> Option<Self> {
        let last = entries.last()?.index;
        Some(Self { last, size: encoded_len(entries), payload_size: payload_len(entries) })
    }
}

impl<D: EntryData> Entry<D> {
    /// Creates an entry to propose. The leader assigns its term and index.
    pub const fn proposed(payload: Payload<D>) -> Self {
        Self { term: 0, index: 0, payload }
    }

    pub const fn id(&self) -> EntryId {
        EntryId { term: self.term, index: self.index }
    }

    /// Returns the protobuf-encoded size in bytes.
    pub fn encoded_len(&self) -> u64 {
        let data = match self.payload {
            Payload::Empty | Payload::ConfChangeV2(None) => 0,
            _ => bytes_len(self.payload.len()),
        };
        2 + uint_len(self.term) + uint_len(self.index) + data
    }
}

impl<D: EntryData> Payload<D> {
    /// Returns the payload size in bytes. Empty payloads count as 0, so entries that Raft appends
    /// itself are never dropped for their size.
    pub fn len(&self) -> u64 {
        match self {
            Self::Empty | Self::ConfChangeV2(None) => 0,
            Self::Data(data) => data.encoded_len(),
            Self::ConfChange(change) => change.encoded_len(),
            Self::ConfChangeV2(Some(change)) => change.encoded_len(),
        }
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    pub const fn is_conf_change(&self) -> bool {
        matches!(self, Self::ConfChange(_) | Self::ConfChangeV2(_))
    }

    /// Returns the configuration change, if any, converted to the V2 format.
    pub fn conf_change(&self) -> Option<ConfChangeV2<D>> {
        match self {
            Self::Empty | Self::Data(_) => None,
            Self::ConfChange(change) => Some(change.to_v2()),
            Self::ConfChangeV2(change) => {
                Some(change.as_deref().map_or_else(Default::default, Clone::clone))
            }
        }
    }

    /// Returns a hash of the content.
    pub fn fingerprint(&self) -> u64 {
        let mut hash = Fingerprint::new();
        match self {
            Self::Empty => hash.u64(0),
            Self::Data(data) => {
                hash.u64(1);
                data.fingerprint(&mut hash);
            }
            Self::ConfChange(change) => {
                hash.u64(2);
                change.to_v2().fingerprint(&mut hash);
            }
            Self::ConfChangeV2(change) => {
                hash.u64(3);
                if let Some(change) = change {
                    change.fingerprint(&mut hash);
                }
            }
        }
        hash.finish()
    }
}

impl<D> Entries<D> {
    pub const fn new() -> Self {
        Self(EntriesRepr::None)
    }

    /// Maps each entry, passing its 0-based offset in the batch.
    pub fn map(self, mut change: impl FnMut(usize, Entry<D>) -> Entry<D>) -> Self
    where
        D: Clone,
    {
        Self(match self.0 {
            EntriesRepr::None => EntriesRepr::None,
            EntriesRepr::One(entry) => EntriesRepr::One(change(0, entry)),
            EntriesRepr::Many(all) => EntriesRepr::Many(
                all.iter().enumerate().map(|(i, entry)| change(i, entry.clone())).collect(),
            ),
        })
    }
}

impl<D> Default for Entries<D> {
    fn default() -> Self {
        Self::new()
    }
}

impl<D> From<Entry<D>> for Entries<D> {
    fn from(entry: Entry<D>) -> Self {
        Self(EntriesRepr::One(entry))
    }
}

impl<D> FromIterator<Entry<D>> for Entries<D> {
    fn from_iter<I: IntoIterator<Item = Entry<D>>>(entries: I) -> Self {
        let mut entries = entries.into_iter();
        Self(match (entries.next(), entries.next()) {
            (None, _) => EntriesRepr::None,
            (Some(only), None) => EntriesRepr::One(only),
            (Some(first), Some(second)) => {
                EntriesRepr::Many([first, second].into_iter().chain(entries).collect())
            }
        })
    }
}

impl<D> Deref for Entries<D> {
    type Target = [Entry<D>];

    fn deref(&self) -> &[Entry<D>] {
        match &self.0 {
            EntriesRepr::None => &[],
            EntriesRepr::One(entry) => std::slice::from_ref(entry),
            EntriesRepr::Many(all) => all,
        }
    }
}

/// Returns the protobuf-encoded size of `entries` in bytes.
pub(super) fn encoded_len<D: EntryData>(entries: &[Entry<D>]) -> u64 {
    entries.iter().map(Entry::encoded_len).sum()
}

/// Returns the total payload size of `entries` in bytes.
pub(super) fn payload_len<D: EntryData>(entries: &[Entry<D>]) -> u64 {
    entries.iter().map(|entry| entry.payload.len()).sum()
}

/// Returns the longest prefix of `entries` that fits in `size_max` bytes. The first entry is always
/// included.
pub(super) fn limit_size<'a, D: EntryData + 'a>(
    entries: impl Iterator<Item = &'a Entry<D>>,
    size_max: u64,
) -> impl Iterator<Item = &'a Entry<D>> {
    let mut size = 0u64;
    entries.take_while(move |entry| {
        let is_first = size == 0;
        size = size.saturating_add(entry.encoded_len());
        is_first || size <= size_max
    })
}

/// Returns the encoded size of a protobuf integer field: a tag and a varint.
pub(super) const fn uint_len(value: u64) -> u64 {
    1 + varint_len(value)
}

/// Returns the encoded size of a protobuf bytes field: a tag, the length and `len` bytes.
pub(super) const fn bytes_len(len: u64) -> u64 {
    1 + varint_len(len) + len
}

const fn varint_len(value: u64) -> u64 {
    (64 - (value | 1).leading_zeros() as u64).div_ceil(7)
}

#[cfg(test)]
mod tests {
    use super::super::Bytes;
    use super::*;

    fn entry(index: u64, data: &str) -> Entry<Bytes> {
        Entry { term: 1, index, payload: Payload::Data(Bytes::from(data)) }
    }

    /// The expected sizes are those of raftpb's `Entry.Size()`.
    #[test]
    fn sizes_match_protobuf() {
        let check = |entry: Entry<Bytes>, size, payload| {
            assert_eq!((entry.encoded_len(), entry.payload.len()), (size, payload));
        };
        check(entry(1, "abc"), 2 + 2 + 2 + 5, 3);
        check(entry(127, ""), 2 + 2 + 2 + 2, 0);
        check(entry(128, ""), 2 + 2 + 3 + 2, 0);
        check(entry(1, &"x".repeat(200)), 2 + 2 + 2 + 3 + 200, 200);
        check(Entry::proposed(Payload::Empty), 6, 0);
        check(Entry::proposed(Payload::ConfChangeV2(None)), 6, 0);
    }

    #[test]
    fn size_limit_always_allows_one_entry() {
        let entries = [entry(1, "aaaa"), entry(2, "bbbb"), entry(3, "cccc")];
        let size = entries[0].encoded_len();
        let check = |size_max, count| {
            assert_eq!(limit_size(entries.iter(), size_max).count(), count);
        };
        check(0, 1);
        check(size, 1);
        check(2 * size - 1, 1);
        check(2 * size, 2);
        check(u64::MAX, 3);
        assert_eq!(limit_size(entries[..0].iter(), 0).count(), 0);
    }

    #[test]
    fn entries_collect_and_map_at_any_length() {
        for count in 0..5 {
            let batch: Entries<_> = (0..count).map(|i| entry(i, "")).collect();
            let moved =
                batch.clone().map(|i, entry| Entry { index: entry.index + 10 + i as u64, ..entry });
            let indexes =
                |batch: &[Entry<Bytes>]| batch.iter().map(|e| e.index).collect::<Vec<_>>();
            assert_eq!(indexes(&batch), (0..count).collect::<Vec<_>>());
            assert_eq!(indexes(&moved), (0..count).map(|i| 2 * i + 10).collect::<Vec<_>>());
        }
    }
}
