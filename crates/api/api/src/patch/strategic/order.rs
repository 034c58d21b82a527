//! Ordering of merged lists: items in the patch take the patch's order, and server-only items keep
//! their relative position where possible. Models normalizeElementOrder, normalizeSliceOrder and
//! mergeSortedSlice.

use super::{DELETE, PATCH, PatchError, merge_key_value};
use crate::Value;
use orrery_sim::{SharedSort, VecMap};

/// The positions of list items, by merge key value.
pub(super) struct ItemPositions(VecMap<String, usize>);

impl ItemPositions {
    /// Indexes `items`. The first of several duplicates wins.
    pub(super) fn of(items: &[Value], key: &str) -> Result<Self, PatchError> {
        let mut positions = VecMap::new();
        for (at, item) in items.iter().enumerate() {
            positions.entry(super::super::printed(merge_key_value(item, key)?)).or_insert(at);
        }
        Ok(Self(positions))
    }

    /// Returns the position of the item that has the same merge key value as `item`.
    pub(super) fn get(&self, item: &Value, key: &str) -> Option<usize> {
        let id = merge_key_value(item, key).ok()?;
        self.0.get(&super::super::printed(id)).copied()
    }

    /// Records the position of `item`, unless its merge key value is already indexed.
    pub(super) fn add(&mut self, item: &Value, key: &str, at: usize) {
        if let Ok(id) = merge_key_value(item, key) {
            self.0.entry(super::super::printed(id)).or_insert(at);
        }
    }
}

/// Sorts `items` by their position in `order`, with delete directives last.
pub(super) fn sorted(
    items: Vec<Value>,
    order: &[Value],
    key: &str,
) -> Result<Vec<Value>, PatchError> {
    let positions = ItemPositions::of(order, key)?;
    let mut deleted = Vec::new();
    let mut kept = Vec::new();
    for item in items {
        merge_key_value(&item, key)?;
        let is_deletion = !key.is_empty() && item.at(PATCH).text() == DELETE;
        if is_deletion { deleted.push(item) } else { kept.push(item) }
    }
    // Items missing from `order` sort first, which approximates upstream's comparison.
    kept.shared_sort_by_key(|item| positions.get(item, key).map_or(0, |at| at + 1));
    kept.append(&mut deleted);
    Ok(kept)
}

/// Merges two sorted lists, inserting `server_only` items among `patch_items` according to their
/// order in `on_server`.
pub(super) fn interleaved(
    server_only: Vec<Value>,
    patch_items: Vec<Value>,
    on_server: &[Value],
    key: &str,
) -> Result<Vec<Value>, PatchError> {
    let positions = ItemPositions::of(on_server, key)?;
    let mut all = Vec::with_capacity(server_only.len() + patch_items.len());
    let mut server_only = server_only.into_iter().peekable();
    let mut patch_items = patch_items.into_iter().peekable();
    while let (Some(server_item), Some(patch_item)) = (server_only.peek(), patch_items.peek()) {
        let first = match (positions.get(server_item, key), positions.get(patch_item, key)) {
            (Some(server_item), Some(patch_item)) => server_item < patch_item,
            _ => false,
        };
        all.extend(if first { server_only.next() } else { patch_items.next() });
    }
    all.extend(server_only);
    all.extend(patch_items);
    Ok(all)
}

/// Splits `items` into those that are in `among` and the rest.
pub(super) fn partition(
    items: Vec<Value>,
    among: &[Value],
    key: &str,
) -> Result<(Vec<Value>, Vec<Value>), PatchError> {
    let positions = ItemPositions::of(among, key)?;
    for item in &items {
        merge_key_value(item, key)?;
    }
    Ok(items.into_iter().partition(|item| positions.get(item, key).is_some()))
}
