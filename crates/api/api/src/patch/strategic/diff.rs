//! Computes the strategic merge patch between two documents. Models diffMaps and diffLists.

use std::cmp::Ordering;

use super::order::{ItemPositions, sorted};
use super::{
    DELETE, DELETE_FROM_LIST, PATCH, PatchError, PatchSchema, PatchStrategy, RETAIN_KEYS,
    SET_ORDER, item_kind, merge_key_value, same_kind,
};
use crate::{Fields, Value};
use orrery_sim::SharedSort;

/// The kinds of difference to include in the patch.
#[derive(Clone, Copy)]
pub(super) struct DiffOptions {
    /// Whether to include additions and changes.
    pub additions: bool,
    /// Whether to include deletions.
    pub deletions: bool,
    /// Whether to emit `$setElementOrder` for merged lists.
    pub order: bool,
}

impl DiffOptions {
    /// The options that include everything.
    pub(super) const ALL: Self = Self { additions: true, deletions: true, order: true };
}

/// Returns the patch that turns `original` into `modified`.
pub(super) fn maps(
    original: &Fields,
    modified: &Fields,
    schema: PatchSchema,
    options: DiffOptions,
) -> Result<Fields, PatchError> {
    diff_maps(original, modified, schema, options, false)
}

/// Returns whether two patches set the same field to different values. Models
/// MergingMapsHaveConflicts.
pub(super) fn has_conflicts(left: &Fields, right: &Fields, schema: PatchSchema) -> bool {
    left.iter().any(|(key, left)| {
        let directive = key == PATCH || key == RETAIN_KEYS;
        let right = right.get(key).filter(|_| !directive && !schema.replaces_map(key));
        right.is_some_and(|right| {
            let (inner, strategy, _) = schema.field(key);
            values_conflict(left, right, inner, strategy)
        })
    })
}

fn values_conflict(
    left: &Value,
    right: &Value,
    schema: PatchSchema,
    strategy: PatchStrategy,
) -> bool {
    match (left, right) {
        (Value::Map(left), Value::Map(right)) => {
            left.get(PATCH) != right.get(PATCH) || has_conflicts(left, right, schema)
        }
        (Value::List(left), Value::List(right)) => match strategy {
            PatchStrategy::Merge("") => false,
            PatchStrategy::Merge(key) => {
                let Ok(positions) = ItemPositions::of(right, key) else {
                    return true;
                };
                left.iter().any(|item| {
                    let other = positions.get(item, key).and_then(|at| right.get(at));
                    other.is_some_and(|other| {
                        values_conflict(item, other, schema, PatchStrategy::Replace)
                    })
                })
            }
            PatchStrategy::Replace => {
                left.len() != right.len()
                    || left.iter().zip(right.iter()).any(|(left, right)| {
                        values_conflict(left, right, schema, PatchStrategy::Replace)
                    })
            }
        },
        _ => left != right,
    }
}

fn diff_maps(
    original: &Fields,
    modified: &Fields,
    schema: PatchSchema,
    options: DiffOptions,
    retain_keys: bool,
) -> Result<Fields, PatchError> {
    let mut patch = Fields::new();
    for (key, value) in modified.iter() {
        match original.get(key) {
            None if options.additions => _ = patch.insert(key.clone(), value.clone()),
            None => {}
            Some(old) if !same_kind(old, value) && options.additions => {
                patch.insert(key.clone(), value.clone());
            }
            Some(old) if !same_kind(old, value) => {}
            Some(old) => diff_field(key, old, value, schema, options, &mut patch)?,
        }
    }
    if options.deletions {
        for (key, _) in original.iter().filter(|(key, _)| !modified.contains_key(key)) {
            patch.insert(key.clone(), Value::Null);
        }
    }
    let named = || modified.iter().filter(|(_, value)| !value.is_null()).map(|(key, _)| key);
    let to_clear =
        || original.iter().any(|(key, value)| !value.is_null() && !modified.contains_key(key));
    if retain_keys && named().next().is_some() && (!patch.is_empty() || to_clear()) {
        patch.insert(RETAIN_KEYS, named().map(|key| Value::Str(key.clone())).collect());
    }
    Ok(patch)
}

/// Adds to `patch` the diff of a field that has the same JSON kind in both documents.
fn diff_field(
    key: &str,
    old: &Value,
    new: &Value,
    schema: PatchSchema,
    options: DiffOptions,
    patch: &mut Fields,
) -> Result<(), PatchError> {
    let (inner, strategy, retain_keys) = schema.field(key);
    match (old, new) {
        (Value::Map(_), Value::Map(_)) if schema.replaces_map(key) && options.additions => {
            patch.insert(key, new.clone());
        }
        (Value::Map(_), Value::Map(_)) if schema.replaces_map(key) => {}
        (Value::Map(old), Value::Map(new)) => {
            let change = diff_maps(old, new, inner, options, retain_keys)?;
            if !change.is_empty() {
                patch.insert(key, change.into());
            }
        }
        (Value::List(old), Value::List(new)) => match strategy {
            PatchStrategy::Merge(merge_key) => {
                let change = diff_lists(old, new, inner, merge_key, options, retain_keys)?;
                change.write_to(key, patch);
            }
            PatchStrategy::Replace if options.additions && old != new => {
                patch.insert(key, Value::List(new.clone()));
            }
            PatchStrategy::Replace => {}
        },
        _ if options.additions && old != new => _ = patch.insert(key, new.clone()),
        _ => {}
    }
    Ok(())
}

/// The diff of a merged list.
#[derive(Default)]
struct ListDiff {
    items: Vec<Value>,
    deleted: Vec<Value>,
    order: Vec<Value>,
}

impl ListDiff {
    fn write_to(self, key: &str, patch: &mut Fields) {
        let parts = [
            (key.to_owned(), self.items),
            (format!("{DELETE_FROM_LIST}/{key}"), self.deleted),
            (format!("{SET_ORDER}/{key}"), self.order),
        ];
        for (key, items) in parts {
            if !items.is_empty() {
                patch.insert(key, items.into());
            }
        }
    }
}

fn diff_lists(
    old: &[Value],
    new: &[Value],
    schema: PatchSchema,
    key: &str,
    options: DiffOptions,
    retain_keys: bool,
) -> Result<ListDiff, PatchError> {
    if old.is_empty() {
        let items = if options.additions { new.to_vec() } else { Vec::new() };
        return Ok(ListDiff { items, ..ListDiff::default() });
    }
    if item_kind(&[old, new])? == Some("object") {
        diff_lists_of_maps(old, new, schema, key, options, retain_keys)
    } else {
        diff_lists_of_scalars(old, new, options)
    }
}

/// The old and new versions of a list item; `None` where it is absent.
type Pair<'v> = (Option<&'v Value>, Option<&'v Value>);

/// Pairs the items of both lists, sorted by merge key. Items with duplicate keys, such as one port
/// with two protocols, are paired from the end: upstream's comparison holds for equal keys, so its
/// insertion sort reverses them.
fn pair_items<'v>(
    old: &'v [Value],
    new: &'v [Value],
    key: &str,
) -> Result<Vec<Pair<'v>>, PatchError> {
    let by_key = |list: &'v [Value]| -> Result<Vec<(String, &'v Value)>, PatchError> {
        let named =
            list.iter().map(|item| Ok((super::super::printed(merge_key_value(item, key)?), item)));
        let mut named = named.collect::<Result<Vec<_>, PatchError>>()?;
        named.reverse();
        named.shared_sort_by(|(a, _), (b, _)| a.cmp(b));
        Ok(named)
    };
    let old = by_key(old)?;
    let new = by_key(new)?;
    let mut old = old.into_iter().peekable();
    let mut new = new.into_iter().peekable();
    let mut pairs = Vec::new();
    loop {
        let order = match (old.peek(), new.peek()) {
            (None, None) => return Ok(pairs),
            (Some(_), None) => Ordering::Less,
            (None, Some(_)) => Ordering::Greater,
            (Some((a, _)), Some((b, _))) => a.cmp(b),
        };
        let before = if order.is_le() { old.next() } else { None };
        let after = if order.is_ge() { new.next() } else { None };
        pairs.push((before.map(|(_, item)| item), after.map(|(_, item)| item)));
    }
}

/// Models diffListsOfMaps.
fn diff_lists_of_maps(
    old: &[Value],
    new: &[Value],
    schema: PatchSchema,
    key: &str,
    options: DiffOptions,
    retain_keys: bool,
) -> Result<ListDiff, PatchError> {
    let mut items = Vec::new();
    let mut deletions = Vec::new();
    for pair in pair_items(old, new, key)? {
        match pair {
            (Some(before), Some(after)) => {
                let (Some(before), Some(fields)) = (before.as_map(), after.as_map()) else {
                    continue;
                };
                let mut change = diff_maps(before, fields, schema, options, retain_keys)?;
                if !change.is_empty() {
                    change.insert(key, merge_key_value(after, key)?.clone());
                    items.push(change.into());
                }
            }
            (None, Some(item)) if options.additions => items.push(item.clone()),
            (Some(item), None) if options.deletions => {
                let delete = [(PATCH, Value::from(DELETE)), (key, item.at(key).clone())];
                deletions.push(Value::map(delete));
            }
            _ => {}
        }
    }
    let mut items = sorted(items, new, key)?;
    items.extend(deletions);
    let same_order =
        old.len() == new.len() && old.iter().zip(new).all(|(old, new)| old.at(key) == new.at(key));
    let reordered = options.additions && (!items.is_empty() || !same_order)
        || options.deletions && !items.is_empty();
    let order = match options.order && reordered {
        true => new.iter().map(|item| Value::map([(key, item.at(key).clone())])).collect(),
        false => Vec::new(),
    };
    Ok(ListDiff { items, deleted: Vec::new(), order })
}

/// Models diffListsOfScalars.
fn diff_lists_of_scalars(
    old: &[Value],
    new: &[Value],
    options: DiffOptions,
) -> Result<ListDiff, PatchError> {
    let mut change = ListDiff::default();
    for pair in pair_items(old, new, "")? {
        match pair {
            (None, Some(value)) if options.additions => change.items.push(value.clone()),
            (Some(value), None) if options.deletions => change.deleted.push(value.clone()),
            _ => {}
        }
    }
    change.items = sorted(change.items, new, "")?;
    change.deleted.dedup();
    let changed = options.additions && old != new;
    if options.order && (changed || !change.deleted.is_empty()) {
        change.order = new.to_vec();
    }
    Ok(change)
}
