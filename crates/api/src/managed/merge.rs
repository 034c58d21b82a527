//! Schema-aware merging of objects. Models structured-merge-diff/typed merge.go.

use super::check;
use super::element::Element;
use super::shape::{Form, Shape};
use super::versions::Versions;
use super::walk::{field, forms, is_nothing, names};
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
    let shape = versions.shape(&versions.asked()).unwrap_or(Shape::Free);
    if let Some(why) = check::mistakes(config, shape) {
        return Err(format!("failed to convert patch object to typed object: {why}"));
    }
    let mut wholes = Vec::new();
    find_wholes(config, shape, "", &mut wholes);
    if wholes.is_empty() {
        return Ok(merged(live, config, shape));
    }
    let what = "may not mutate atomic arrays, maps or structs";
    Err(format!("invalid ApplyConfiguration: {what}: {}", wholes.join(", ")))
}

/// Collects the paths of the atomic lists, maps and structs in `value`. Models findAtomics, which
/// does not descend into map entries.
fn find_wholes(value: &Value, shape: Shape<'_>, path: &str, found: &mut Vec<String>) {
    let form = shape.form(value);
    let is_whole = shape.is_whole(form);
    match (form, value) {
        (Form::Fields, Value::Map(fields)) => {
            found.extend(is_whole.then(|| path.to_owned()));
            for (name, field) in fields.iter().filter(|(name, _)| shape.names(name)) {
                let inner = shape.field(name).unwrap_or(Shape::Whole);
                find_wholes(field, inner, &format!("{path}.{name}"), found);
            }
        }
        (Form::Items, Value::List(items)) => {
            found.extend(is_whole.then(|| path.to_owned()));
            for (at, item) in items.iter().enumerate() {
                find_wholes(item, shape.item(), &format!("{path}[{at}]"), found);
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
    let form = forms(old, new, shape).last()?;
    if shape.is_whole(form) || is_nothing(old, form) && is_nothing(new, form) {
        return new.or(old).cloned();
    }
    if form == Form::Items {
        return Some(items(old.map_or(&[], Value::items), new.map_or(&[], Value::items), shape));
    }
    let merged = names(old, new).into_iter().filter_map(|name| {
        let inner = shape.field(name).unwrap_or(Shape::Whole);
        Some((name.clone(), merge(field(old, name), field(new, name), inner)?))
    });
    Some(merged.collect::<Fields>().into())
}

/// Indexes list items by path element. Duplicates map to `None`, since they cannot be merged.
fn observed<'v>(steps: &[Element], list: &'v [Value]) -> VecMap<Element, Option<&'v Value>> {
    let mut observed = VecMap::new();
    for (step, item) in steps.iter().zip(list) {
        let known = observed.entry(step.clone()).or_insert(Some(item));
        if known.is_some_and(|known| !std::ptr::eq(known, item)) {
            *known = None;
        }
    }
    observed
}

/// Merges two lists. Shared items take the order of `new`; the others stay next to their neighbors
/// where possible. Models visitListItems.
fn items(old: &[Value], new: &[Value], shape: Shape<'_>) -> Value {
    let steps = |list: &[Value]| -> Vec<Element> {
        list.iter().map(|item| shape.step(item).unwrap_or(Element::Index(0))).collect()
    };
    let (old_steps, new_steps) = (steps(old), steps(new));
    let (had, has) = (observed(&old_steps, old), observed(&new_steps, new));
    let mut shared = new_steps.iter().filter(|step| had.contains_key(step));
    let mut next_shared = shared.next();
    let mut taken = VecSet::new();
    let (mut list, mut at_old, mut at_new) = (Vec::new(), 0, 0);
    loop {
        let (before, after) = (old_steps.get(at_old), new_steps.get(at_new));
        if let Some(step) = before {
            if !has.contains_key(step) {
                list.push(old[at_old].clone());
                at_old += 1;
                continue;
            }
            let waits =
                after.is_some() && after != before && next_shared.is_some_and(|next| next != step);
            if waits {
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
        let known = had.get(step).map(|item| item.unwrap_or(Value::null()));
        list.extend(merge(known, Some(&new[at_new]), shape.item()));
        at_new += 1;
        if next_shared == Some(step) {
            next_shared = shared.next();
        }
    }
    list.into()
}
