//! The invariant checker's view of a member: a running node, or the storage of a stopped one.

use crate::entry::{EntryData, EntryId};
use crate::node::RawNode;
use crate::storage::Storage;

/// A running or stopped cluster member.
#[derive(Clone, Copy, Debug)]
pub struct View<'a, D: EntryData> {
    id: u64,
    node: Option<&'a RawNode<D>>,
    storage: &'a Storage<D>,
}

impl<'a, D: EntryData> View<'a, D> {
    /// Creates a view of a running node.
    pub const fn running(node: &'a RawNode<D>) -> Self {
        Self { id: node.id(), node: Some(node), storage: node.storage() }
    }

    /// Creates a view of the stopped node `id` from its storage.
    pub const fn stopped(id: u64, storage: &'a Storage<D>) -> Self {
        Self { id, node: None, storage }
    }

    pub const fn id(&self) -> u64 {
        self.id
    }

    /// Returns the node, or `None` if it is stopped.
    pub const fn node(&self) -> Option<&'a RawNode<D>> {
        self.node
    }

    pub const fn storage(&self) -> &'a Storage<D> {
        self.storage
    }

    /// Returns the member's commit index.
    pub fn commit(&self) -> u64 {
        let stored = || self.storage.hard_state().commit;
        self.node.map_or_else(stored, RawNode::commit_index)
    }

    /// Returns the ID of the last log entry, persisted or not.
    pub fn last(&self) -> EntryId {
        let stored = || {
            let index = self.storage.last_index();
            let term = self.storage.term(index);
            EntryId { term: term.expect("the term of the last entry is always known"), index }
        };
        self.node.map_or_else(stored, RawNode::last_id)
    }

    /// Returns the first readable log index.
    pub fn first_index(&self) -> u64 {
        let stored = || self.storage.first_index();
        self.node.map_or_else(stored, RawNode::first_index)
    }

    /// Returns the term of the entry at `index`, persisted or not.
    pub fn term_at(&self, index: u64) -> Option<u64> {
        let stored = || self.storage.term(index).ok();
        self.node.map_or_else(stored, |node| node.term_at(index))
    }

    /// Returns whether the log contains `id`, or its index has been compacted.
    pub fn has(&self, id: EntryId) -> bool {
        id.index + 1 < self.first_index() || self.term_at(id.index) == Some(id.term)
    }

    /// Returns whether storage contains `id`, or its index has been compacted.
    pub fn has_stored(&self, id: EntryId) -> bool {
        let first = self.storage.first_index();
        id.index + 1 < first || self.storage.term(id.index) == Ok(id.term)
    }

    /// Returns the ID of the entry at `index`, if its term is known.
    pub fn id_at(&self, index: u64) -> Option<EntryId> {
        self.term_at(index).map(|term| EntryId { term, index })
    }
}
