//! Schema-aware merging of objects. Models structured-merge-diff/typed merge.go.

use super::element::Element;
use super::shape::{AtomKind, Shape};
use super::validate;
use super::versions::Versions;
use super::walk::{atom_kinds, field, field_names, is_empty};
use crate::{Fields, Value};
use orrery_sim::{VecMap, VecSet};

/// Merges `config` into `live`, ignoring field ownership.
///
/// # Errors
///
/// Fails if `config` does not match the schema, or if it sets an atomic list, map or struct, whose
/// other contents would be lost. Models ApplyStructuredMergeDiff of
/// apiserver/pkg/admission/plugin/policy/mutating/patch/smd.go.
pub fn overlaid(versions: Versions<'_>, live: &Value, config: &Value) -> Result<Value, String> {
    let shape = versions.shape(&versions.requested()).unwrap_or(Shape::Deduced);
    if let Some(reason) = validate::validation_error(config, shape) {
        return Err(format!("failed to convert patch object to typed object: {reason}"));
    }
    let mut atomics = Vec::new();
    find_atomics(config, shape, "", &mut atomics);
    if atomics.is_empty() {
        return Ok(merged(live, config, shape));
    }
    let message = "may not mutate atomic arrays, maps or structs";
    Err(format!("invalid ApplyConfiguration: {message}: {}", atomics.join(", ")))
}

/// Collects the paths of the atomic lists, maps and structs in `value`. Models findAtomics, which
/// does not descend into map entries.
fn find_atomics(value: &Value, shape: Shape<'_>, path: &str, found: &mut Vec<String>) {
    let kind = shape.atom_kind(value);
    let is_atomic = shape.is_atomic(kind);
    match (kind, value) {
        (AtomKind::Fields, Value::Map(fields)) => {
            found.extend(is_atomic.then(|| path.to_owned()));
            for (name, field) in fields.iter().filter(|(name, _)| shape.declares_field(name)) {
                let inner = shape.field(name).unwrap_or(Shape::Atomic);
                find_atomics(field, inner, &format!("{path}.{name}"), found);
            }
        }
        (AtomKind::Items, Value::List(items)) => {
            found.extend(is_atomic.then(|| path.to_owned()));
            for (at, item) in items.iter().enumerate() {
                find_atomics(item, shape.item(), &format!("{path}[{at}]"), found);
            }
        }
        _ => {}
    }
}

/// Merges `config` into `live`.
pub(super) fn merged(live: &Value, config: &Value, shape: Shape<'_>) -> Value {
    merge(Some(live), Some(config), shape).unwrap_or_default()
}

/// Merges the two values at one path. Returns `None` if both are absent.
fn merge(old: Option<&Value>, new: Option<&Value>, shape: Shape<'_>) -> Option<Value> {
    let kind = atom_kinds(old, new, shape).last()?;
    if shape.is_atomic(kind) || is_empty(old, kind) && is_empty(new, kind) {
        return new.or(old).cloned();
    }
    if kind == AtomKind::Items {
        return Some(merge_lists(
            old.map_or(&[], Value::items),
            new.map_or(&[], Value::items),
            shape,
        ));
    }
    let merged = field_names(old, new).into_iter().filter_map(|name| {
        let inner = shape.field(name).unwrap_or(Shape::Atomic);
        Some((name.clone(), merge(field(old, name), field(new, name), inner)?))
    });
    Some(merged.collect::<Fields>().into())
}

/// Indexes list items by path element. Duplicates map to `None`, since they cannot be merged.
fn index_items<'v>(steps: &[Element], list: &'v [Value]) -> VecMap<Element, Option<&'v Value>> {
    let mut index = VecMap::new();
    for (step, item) in steps.iter().zip(list) {
        let existing = index.entry(step.clone()).or_insert(Some(item));
        if existing.is_some_and(|existing| !std::ptr::eq(existing, item)) {
            *existing = None;
        }
    }
    index
}

/// Merges two lists. Shared items take the order of `new`; the others stay next to their neighbors
/// where possible. Models visitListItems.
fn merge_lists(old: &[Value], new: &[Value], shape: Shape<'_>) -> Value {
    let steps = |list: &[Value]| -> Vec<Element> {
        list.iter().map(|item| shape.item_element(item).unwrap_or(Element::Index(0))).collect()
    };
    let old_steps = steps(old);
    let new_steps = steps(new);
    let old_index = index_items(&old_steps, old);
    let new_index = index_items(&new_steps, new);
    let mut shared = new_steps.iter().filter(|step| old_index.contains_key(step));
    let mut next_shared = shared.next();
    let mut taken = VecSet::new();
    let mut list = Vec::new();
    let mut at_old = 0;
    let mut at_new = 0;
    loop {
        let before = old_steps.get(at_old);
        let after = new_steps.get(at_new);
        if let Some(step) = before {
            if !new_index.contains_key(step) {
                list.push(old[at_old].clone());
                at_old += 1;
                continue;
            }
            let is_deferred =
                after.is_some() && after != before && next_shared.is_some_and(|next| next != step);
            if is_deferred {
                at_old += 1;
                continue;
            }
            if after == before || taken.contains(step) {
                at_old += 1;
            }
        }
        let Some(step) = after else {
            if at_old < old.len() {
                continue;
            }
            break;
        };
        taken.insert(step);
        let existing = old_index.get(step).map(|item| item.unwrap_or(Value::null()));
        list.extend(merge(existing, Some(&new[at_new]), shape.item()));
        at_new += 1;
        if next_shared == Some(step) {
            next_shared = shared.next();
        }
    }
    list.into()
}
