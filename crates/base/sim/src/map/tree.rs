//! The B-tree behind [`Map`]. Each subtree is a map itself, and so knows its size.
//!
//! An entry's *rank* is the number of entries before it. An update finds the rank first, so that it
//! copies no shared node for a missing key.
//!
//! A removal drops empty nodes but merges none, so the height is logarithmic in the number of
//! insertions (Sen and Tarjan, "Deletion without rebalancing in multiway search trees").

use std::borrow::Borrow;
use std::cmp::Ordering;
use std::sync::Arc;

use super::Map;
use crate::{Shared, unshared};

/// The maximum number of entries in a leaf, and of children in a branch.
const WIDTH_MAX: usize = 16;

/// A node, which is never empty.
pub(super) enum Node<K, V> {
    Leaf(Vec<(K, V)>),
    Branch {
        /// `bounds[n]` is above the keys of child `n`, and not above those of later children. Most
        /// updates leave the bounds alone, so the copies of a branch share them.
        bounds: Arc<[K]>,
        children: Vec<Map<K, V>>,
    },
}

/// Searches a sorted slice. Unlike `binary_search_by`, it stops at a match, which saves comparing
/// long keys.
fn search<T>(items: &[T], compare: impl Fn(&T) -> Ordering) -> Result<usize, usize> {
    let mut low = 0;
    let mut high = items.len();
    while low < high {
        let middle = (low + high) / 2;
        match compare(&items[middle]) {
            Ordering::Less => low = middle + 1,
            Ordering::Equal => return Ok(middle),
            Ordering::Greater => high = middle,
        }
    }
    Err(low)
}

/// Returns the index of the child in which `key` belongs.
fn child_for<K: Borrow<Q>, Q: Ord + ?Sized>(bounds: &[K], key: &Q) -> usize {
    search(bounds, |bound| bound.borrow().cmp(key)).map_or_else(|at| at, |at| at + 1)
}

fn search_leaf<K: Borrow<Q>, V, Q: Ord + ?Sized>(leaf: &[(K, V)], key: &Q) -> Result<usize, usize> {
    search(leaf, |(other, _)| other.borrow().cmp(key))
}

/// Returns the index of the child that holds `rank`, and the rank within that child.
fn locate<K, V>(children: &[Map<K, V>], mut rank: usize) -> (usize, usize) {
    let mut at = 0;
    while rank >= children[at].len {
        rank -= children[at].len;
        at += 1;
    }
    (at, rank)
}

fn total_len<K, V>(children: &[Map<K, V>]) -> usize {
    children.iter().map(|child| child.len).sum()
}

/// Inserts an item. The capacity grows by a quarter, since nodes take much of a cluster's memory.
fn insert_item<T>(items: &mut Vec<T>, at: usize, item: T) {
    if items.len() == items.capacity() {
        items.reserve_exact(1 + items.len() / 4);
    }
    items.insert(at, item);
}

fn split_off_half<T>(items: &mut Vec<T>) -> Vec<T> {
    let upper = items.split_off(items.len().div_ceil(2));
    items.shrink_to_fit();
    upper
}

/// Returns `bounds` with the `removed` items from `at` on replaced by `added`.
fn spliced<K: Clone>(bounds: &[K], at: usize, removed: usize, added: Option<K>) -> Arc<[K]> {
    bounds[..at]
        .iter()
        .cloned()
        .chain(added)
        .chain(bounds[at + removed..].iter().cloned())
        .collect()
}

impl<K, V> Map<K, V> {
    fn of(node: Node<K, V>, len: usize) -> Self {
        Self { root: Some(Shared::new(node)), len }
    }

    pub(super) fn find<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        let mut tree = self;
        loop {
            match tree.root.as_deref()? {
                Node::Leaf(leaf) => return search_leaf(leaf, key).ok().map(|at| &leaf[at].1),
                Node::Branch { bounds, children } => tree = &children[child_for(bounds, key)],
            }
        }
    }

    /// Returns the rank of `key`, or as an error the rank that it would have.
    pub(super) fn rank<Q: Ord + ?Sized>(&self, key: &Q) -> Result<usize, usize>
    where
        K: Borrow<Q>,
    {
        let mut tree = self;
        let mut before = 0;
        loop {
            match tree.root.as_deref().ok_or(0usize)? {
                Node::Leaf(leaf) => {
                    return search_leaf(leaf, key).map(|at| before + at).map_err(|at| before + at);
                }
                Node::Branch { bounds, children } => {
                    let at = child_for(bounds, key);
                    before += total_len(&children[..at]);
                    tree = &children[at];
                }
            }
        }
    }

    /// Returns the leaf that holds `rank`, and the entry's index in it.
    pub(super) fn leaf(&self, mut rank: usize) -> (&[(K, V)], usize) {
        let mut tree = self;
        loop {
            match tree.root.as_deref() {
                None => return (&[], 0),
                Some(Node::Leaf(leaf)) => return (leaf, rank),
                Some(Node::Branch { children, .. }) => {
                    let (at, within) = locate(children, rank);
                    (tree, rank) = (&children[at], within);
                }
            }
        }
    }
}

impl<K: Ord + Clone, V: Clone> Map<K, V> {
    /// Returns the root, after copying it if it is shared.
    fn root_mut(&mut self) -> &mut Node<K, V> {
        unshared(self.root.get_or_insert_with(|| Shared::new(Node::Leaf(Vec::new()))))
    }

    pub(super) fn value_mut(&mut self, rank: usize) -> &mut V {
        match self.root_mut() {
            Node::Leaf(leaf) => &mut leaf[rank].1,
            Node::Branch { children, .. } => {
                let (at, within) = locate(children, rank);
                children[at].value_mut(within)
            }
        }
    }

    pub(super) fn insert_entry(&mut self, entry: (K, V)) -> Option<V> {
        let previous = self.insert_below(entry);
        if let Some((bound, upper)) = self.split() {
            let len = self.len + upper.len;
            let bounds = [bound].into();
            let children = vec![std::mem::take(self), upper];
            *self = Self::of(Node::Branch { bounds, children }, len);
        }
        previous
    }

    /// Inserts an entry, which may leave the root too wide.
    fn insert_below(&mut self, entry: (K, V)) -> Option<V> {
        let previous = match self.root_mut() {
            Node::Leaf(leaf) => match search_leaf(leaf, &entry.0) {
                Ok(at) => Some(std::mem::replace(&mut leaf[at], entry).1),
                Err(at) => {
                    insert_item(leaf, at, entry);
                    None
                }
            },
            Node::Branch { bounds, children } => {
                let at = child_for(bounds, &entry.0);
                let previous = children[at].insert_below(entry);
                if previous.is_none()
                    && let Some((bound, upper)) = children[at].split()
                {
                    *bounds = spliced(bounds, at, 0, Some(bound));
                    insert_item(children, at + 1, upper);
                }
                previous
            }
        };
        self.len += usize::from(previous.is_none());
        previous
    }

    /// If the root is too wide, removes its upper half and returns that with its lower bound.
    fn split(&mut self) -> Option<(K, Self)> {
        let width = match self.root.as_deref()? {
            Node::Leaf(leaf) => leaf.len(),
            Node::Branch { children, .. } => children.len(),
        };
        if width <= WIDTH_MAX {
            return None;
        }
        let (bound, len, upper) = match self.root_mut() {
            Node::Leaf(leaf) => {
                let upper = split_off_half(leaf);
                (upper[0].0.clone(), upper.len(), Node::Leaf(upper))
            }
            Node::Branch { bounds, children } => {
                let upper = split_off_half(children);
                let at = children.len() - 1;
                let all = std::mem::replace(bounds, spliced(bounds, at, upper.len(), None));
                let bounds = spliced(&all, 0, at + 1, None);
                (all[at].clone(), total_len(&upper), Node::Branch { bounds, children: upper })
            }
        };
        self.len -= len;
        Some((bound, Self::of(upper, len)))
    }

    pub(super) fn remove_entry(&mut self, rank: usize) -> (K, V) {
        let entry = self.remove_below(rank);
        // Only the root may give way to its child, or the leaves would drift to different depths.
        while let Some(Node::Branch { children, .. }) = self.root.as_deref()
            && let [only] = &children[..]
        {
            *self = only.clone();
        }
        entry
    }

    fn remove_below(&mut self, rank: usize) -> (K, V) {
        let entry = match self.root_mut() {
            Node::Leaf(leaf) => leaf.remove(rank),
            Node::Branch { bounds, children } => {
                let (at, within) = locate(children, rank);
                let entry = children[at].remove_below(within);
                if children[at].is_empty() && !bounds.is_empty() {
                    children.remove(at);
                    *bounds = spliced(bounds, at.saturating_sub(1), 1, None);
                }
                entry
            }
        };
        self.len -= 1;
        if self.is_empty() {
            self.root = None;
        }
        entry
    }
}

impl<K: Clone, V: Clone> Clone for Node<K, V> {
    fn clone(&self) -> Self {
        match self {
            Self::Leaf(leaf) => {
                // A leaf is often copied for an insertion.
                let mut copy = Vec::with_capacity(leaf.len() + 1);
                copy.extend_from_slice(leaf);
                Self::Leaf(copy)
            }
            Self::Branch { bounds, children } => {
                Self::Branch { bounds: bounds.clone(), children: children.clone() }
            }
        }
    }
}
