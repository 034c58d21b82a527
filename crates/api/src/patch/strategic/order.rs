//! Ordering of merged lists: items in the patch take the patch's order, and server-only items keep
//! their relative position where possible. Models normalizeElementOrder, normalizeSliceOrder and
//! mergeSortedSlice.

use super::{DELETE, PATCH, PatchError, identity};
use crate::Value;
use orrery_sim::{SharedSort, VecMap};

/// The positions of list items, by merge key value.
pub struct Places(VecMap<String, usize>);

impl Places {
    /// Indexes `items`. The first of several duplicates wins.
    pub fn of(items: &[Value], key: &str) -> Result<Self, PatchError> {
        let mut places = VecMap::new();
        for (at, item) in items.iter().enumerate() {
            places.entry(super::super::printed(identity(item, key)?)).or_insert(at);
        }
        Ok(Self(places))
    }

    /// Returns the position of the item that has the same merge key value as `item`.
    pub fn get(&self, item: &Value, key: &str) -> Option<usize> {
        let identity = identity(item, key).ok()?;
        self.0.get(&super::super::printed(identity)).copied()
    }

    /// Records the position of `item`, unless its merge key value is already indexed.
    pub fn add(&mut self, item: &Value, key: &str, at: usize) {
        if let Ok(identity) = identity(item, key) {
            self.0.entry(super::super::printed(identity)).or_insert(at);
        }
    }
}

/// Sorts `items` by their position in `order`, with delete directives last.
pub fn sorted(items: Vec<Value>, order: &[Value], key: &str) -> Result<Vec<Value>, PatchError> {
    let places = Places::of(order, key)?;
    let (mut deleted, mut kept) = (Vec::new(), Vec::new());
    for item in items {
        identity(&item, key)?;
        let is_deletion = !key.is_empty() && item.at(PATCH).text() == DELETE;
        if is_deletion { deleted.push(item) } else { kept.push(item) }
    }
    // Items missing from `order` sort first, which approximates upstream's comparison.
    kept.shared_sort_by_key(|item| places.get(item, key).map_or(0, |at| at + 1));
    kept.append(&mut deleted);
    Ok(kept)
}

/// Merges two sorted lists, inserting `server_only` items among `patch_items` according to their
/// order in `on_server`.
pub fn interleaved(
    others: Vec<Value>,
    ours: Vec<Value>,
    on_server: &[Value],
    key: &str,
) -> Result<Vec<Value>, PatchError> {
    let places = Places::of(on_server, key)?;
    let mut all = Vec::with_capacity(others.len() + ours.len());
    let (mut others, mut ours) = (others.into_iter().peekable(), ours.into_iter().peekable());
    while let (Some(other), Some(own)) = (others.peek(), ours.peek()) {
        let first = match (places.get(other, key), places.get(own, key)) {
            (Some(other), Some(own)) => other < own,
            _ => false,
        };
        all.extend(if first { others.next() } else { ours.next() });
    }
    all.extend(others);
    all.extend(ours);
    Ok(all)
}

/// Splits `items` into those that are in `among` and the rest.
pub fn partition(
    items: Vec<Value>,
    among: &[Value],
    key: &str,
) -> Result<(Vec<Value>, Vec<Value>), PatchError> {
    let places = Places::of(among, key)?;
    for item in &items {
        identity(item, key)?;
    }
    Ok(items.into_iter().partition(|item| places.get(item, key).is_some()))
}
