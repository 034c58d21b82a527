//! Schema-aware object traversals: listing fields, comparing objects and removing fields.
//!
//! Models structured-merge-diff/typed: tofieldset.go, compare.go and remove.go.

use super::element::Element;
use super::set::FieldSet;
use super::shape::{AtomKind, Shape};
use crate::{Fields, Str, Value};
use orrery_sim::{VecMap, VecSet};

/// The differences between two objects.
#[derive(Clone, Debug, Default)]
pub(super) struct Comparison {
    /// The fields only in the new object.
    pub added: FieldSet,
    /// The fields in both objects, with different values.
    pub modified: FieldSet,
    /// The fields only in the old object.
    pub removed: FieldSet,
}

/// Returns the set of fields in `value`. Models ToFieldSet.
pub(super) fn to_field_set(value: &Value, shape: Shape<'_>) -> FieldSet {
    let kind = shape.atom_kind(value);
    let mut set = FieldSet::default();
    if shape.is_atomic(kind) {
        set.member = true;
        return set;
    }
    for (name, field) in value.as_map().into_iter().flat_map(Fields::iter) {
        let mut inner = to_field_set(field, shape.field(name).unwrap_or(Shape::Atomic));
        let is_empty = field.is_null() || field.as_map().is_some_and(Fields::is_empty);
        inner.member |= is_empty || !shape.declares_field(name);
        set.put(Element::Field(name.clone()), inner);
    }
    for (step, items) in group_items(Some(value), shape) {
        let mut inner = match items[..] {
            [item] => to_field_set(item, shape.item()),
            // Items with duplicate keys are recorded as one member, without their fields.
            _ => FieldSet::default(),
        };
        inner.member = true;
        set.put(step, inner);
    }
    set
}

/// Groups list items by path element.
fn group_items<'v>(list: Option<&'v Value>, shape: Shape<'_>) -> VecMap<Element, Vec<&'v Value>> {
    let mut groups: VecMap<Element, Vec<&Value>> = VecMap::new();
    for item in list.map_or(&[][..], Value::items) {
        if let Ok(step) = shape.item_element(item) {
            groups.entry(step).or_default().push(item);
        }
    }
    groups
}

/// Compares `old` with `new`. Models Compare.
pub(super) fn compare(old: &Value, new: &Value, shape: Shape<'_>) -> Comparison {
    let mut comparison = Comparison::default();
    compare_values(Some(old), Some(new), shape, &mut Vec::new(), &mut comparison);
    comparison
}

fn compare_values(
    old: Option<&Value>,
    new: Option<&Value>,
    shape: Shape<'_>,
    path: &mut Vec<Element>,
    comparison: &mut Comparison,
) {
    if old == new {
        return;
    }
    for kind in atom_kinds(old, new, shape) {
        if shape.is_atomic(kind) || is_empty(old, kind) && is_empty(new, kind) {
            if old.is_some() && new.is_some() {
                comparison.modified.insert(path);
            }
        } else if kind == AtomKind::Fields {
            compare_maps(old, new, shape, path, comparison);
        } else {
            compare_lists(old, new, shape, path, comparison);
        }
    }
    match (old, new) {
        (None, Some(_)) => comparison.added.insert(path),
        (Some(_), None) => comparison.removed.insert(path),
        _ => {}
    }
}

/// Returns the distinct atom kinds of the two values, old first.
pub(super) fn atom_kinds(
    old: Option<&Value>,
    new: Option<&Value>,
    shape: Shape<'_>,
) -> impl Iterator<Item = AtomKind> {
    let old = old.map(|old| shape.atom_kind(old));
    let new = new.map(|new| shape.atom_kind(new));
    old.filter(|_| old != new).into_iter().chain(new)
}

/// Returns whether `value` is absent, empty, or not a map or list of the expected kind.
pub(super) fn is_empty(value: Option<&Value>, kind: AtomKind) -> bool {
    match (kind, value) {
        (AtomKind::Fields, Some(Value::Map(fields))) => fields.is_empty(),
        (AtomKind::Items, Some(Value::List(items))) => items.is_empty(),
        _ => true,
    }
}

/// Returns the union of both values' field names.
pub(super) fn field_names<'v>(old: Option<&'v Value>, new: Option<&'v Value>) -> VecSet<&'v Str> {
    let maps = [old, new].into_iter().flatten().filter_map(Value::as_map);
    maps.flat_map(|map| map.iter().map(|(name, _)| name)).collect()
}

/// Returns the field `name`, if `value` is a map that has it.
pub(super) fn field<'v>(value: Option<&'v Value>, name: &str) -> Option<&'v Value> {
    value.and_then(Value::as_map).and_then(|fields| fields.get(name))
}

fn compare_maps(
    old: Option<&Value>,
    new: Option<&Value>,
    shape: Shape<'_>,
    path: &mut Vec<Element>,
    comparison: &mut Comparison,
) {
    for name in field_names(old, new) {
        let old = field(old, name);
        let new = field(new, name);
        if old == new {
            continue;
        }
        path.push(Element::Field(name.clone()));
        compare_values(old, new, shape.field(name).unwrap_or(Shape::Atomic), path, comparison);
        path.pop();
    }
}

fn compare_lists(
    old: Option<&Value>,
    new: Option<&Value>,
    shape: Shape<'_>,
    path: &mut Vec<Element>,
    comparison: &mut Comparison,
) {
    let before = group_items(old, shape);
    let after = group_items(new, shape);
    let steps: VecSet<&Element> = before.keys().chain(after.keys()).collect();
    for step in steps {
        let items = |groups: &VecMap<Element, Vec<&'_ Value>>| groups.get(step).map_or(0, Vec::len);
        let old_count = items(&before);
        let new_count = items(&after);
        let first = |groups: &VecMap<Element, Vec<&'_ Value>>| {
            groups.get(step).and_then(|items| items.first().map(|item| (*item).clone()))
        };
        path.push(step.clone());
        // Items with duplicate keys are compared as one atomic value.
        match (old_count, new_count) {
            (0..=1, 0..=1) => {
                let old = first(&before);
                let new = first(&after);
                compare_values(old.as_ref(), new.as_ref(), shape.item(), path, comparison);
            }
            (2.., 2..) if before.get(step) != after.get(step) => comparison.modified.insert(path),
            (2.., 2..) => {}
            (2.., _) => {
                if new_count > 0 {
                    compare_values(None, first(&after).as_ref(), shape.item(), path, comparison);
                }
                comparison.removed.insert(path);
            }
            (_, 2..) => {
                if old_count > 0 {
                    compare_values(first(&before).as_ref(), None, shape.item(), path, comparison);
                }
                comparison.added.insert(path);
            }
        }
        path.pop();
    }
}

/// Returns `value` without the members of `set`. Maps and lists that become empty are kept. Models
/// RemoveItems.
pub(super) fn remove_items(value: &Value, set: &FieldSet, shape: Shape<'_>) -> Value {
    let keep = |step: &Element, item: &Value| match set.step(step) {
        Some(child) if child.member => None,
        Some(child) => Some(match (remove_items(item, child, shape.child(step)), item) {
            (Value::Null, Value::Map(_)) => Fields::new().into(),
            (Value::Null, Value::List(_)) => Vec::new().into(),
            (remaining, _) => remaining,
        }),
        None => Some(item.clone()),
    };
    let kind = shape.atom_kind(value);
    match value {
        _ if kind == AtomKind::Scalar => value.clone(),
        _ if shape.is_atomic(kind) => Value::Null,
        Value::Map(fields) => {
            let kept = fields.iter().filter_map(|(name, item)| {
                Some((name.clone(), keep(&Element::Field(name.clone()), item)?))
            });
            kept.collect::<Fields>().into()
        }
        Value::List(items) => {
            let kept = items.iter().filter_map(|item| match shape.item_element(item) {
                Ok(step) => keep(&step, item),
                Err(_) => Some(item.clone()),
            });
            kept.collect()
        }
        _ => Value::Null,
    }
}
