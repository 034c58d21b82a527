//! The difference between two versions of a [`Map`].

use std::cmp::Ordering;

use super::Map;
use super::tree::Node;

/// Yields `(key, old value, new value)` for each changed key, in key order.
pub(super) struct Changes<'a, K, V> {
    /// What remains of each map, with the smallest keys last.
    old: Vec<Part<'a, K, V>>,
    new: Vec<Part<'a, K, V>>,
}

enum Part<'a, K, V> {
    Tree(&'a Map<K, V>),
    Entry(&'a (K, V)),
}

impl<'a, K, V> Changes<'a, K, V> {
    pub(super) fn new(old: &'a Map<K, V>, new: &'a Map<K, V>) -> Self {
        Self { old: vec![Part::Tree(old)], new: vec![Part::Tree(new)] }
    }
}

/// Replaces the last of `parts`, which is `tree`, by its children or entries.
fn expand<'a, K, V>(parts: &mut Vec<Part<'a, K, V>>, tree: &'a Map<K, V>) {
    parts.pop();
    match tree.root.as_deref() {
        None => {}
        Some(Node::Leaf(leaf)) => parts.extend(leaf.iter().rev().map(Part::Entry)),
        Some(Node::Branch { children, .. }) => parts.extend(children.iter().rev().map(Part::Tree)),
    }
}

fn pop_entry<'a, K, V>(parts: &mut Vec<Part<'a, K, V>>) -> Option<&'a (K, V)> {
    if let Part::Entry(entry) = parts.pop()? { Some(entry) } else { None }
}

impl<K: Ord + Clone, V: Clone> Changes<'_, K, V> {
    /// Skips shared subtrees, and returns how the next old key compares with the next new one. A
    /// side that has ended is the greater.
    fn align(&mut self) -> Option<Ordering> {
        use Part::{Entry, Tree};
        loop {
            match (self.old.last(), self.new.last()) {
                (Some(Tree(old)), Some(Tree(new))) if old.same(new) => {
                    self.old.pop();
                    self.new.pop();
                }
                (Some(Tree(old)), Some(&Tree(new))) if old.len < new.len => {
                    expand(&mut self.new, new);
                }
                (Some(&Tree(old)), _) => expand(&mut self.old, old),
                (_, Some(&Tree(new))) => expand(&mut self.new, new),
                // Most keys are clones of each other, which equality can tell without reading them.
                (Some(Entry(old)), Some(Entry(new))) if old.0 == new.0 => {
                    return Some(Ordering::Equal);
                }
                (Some(Entry(old)), Some(Entry(new))) => return Some(old.0.cmp(&new.0)),
                (Some(_), None) => return Some(Ordering::Less),
                (None, Some(_)) => return Some(Ordering::Greater),
                (None, None) => return None,
            }
        }
    }
}

impl<'a, K: Ord + Clone, V: Clone + PartialEq> Iterator for Changes<'a, K, V> {
    type Item = (&'a K, Option<&'a V>, Option<&'a V>);

    fn next(&mut self) -> Option<Self::Item> {
        loop {
            let order = self.align()?;
            let old = if order.is_le() { pop_entry(&mut self.old) } else { None };
            let new = if order.is_ge() { pop_entry(&mut self.new) } else { None };
            let before = old.map(|(_, value)| value);
            let after = new.map(|(_, value)| value);
            if before != after {
                return Some((&new.or(old)?.0, before, after));
            }
        }
    }
}
