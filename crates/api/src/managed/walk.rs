//! Schema-aware object traversals: listing fields, comparing objects and removing fields.
//!
//! Models structured-merge-diff/typed: tofieldset.go, compare.go and remove.go.

use super::element::Element;
use super::set::FieldSet;
use super::shape::{Form, Shape};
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
pub(super) fn set_of(value: &Value, shape: Shape<'_>) -> FieldSet {
    let form = shape.form(value);
    let mut set = FieldSet::default();
    if shape.is_whole(form) {
        set.member = true;
        return set;
    }
    for (name, field) in value.as_map().into_iter().flat_map(Fields::iter) {
        let mut inner = set_of(field, shape.field(name).unwrap_or(Shape::Whole));
        let is_nothing = field.is_null() || field.as_map().is_some_and(Fields::is_empty);
        inner.member |= is_nothing || !shape.names(name);
        set.put(Element::Field(name.clone()), inner);
    }
    for (step, items) in grouped(Some(value), shape) {
        let mut inner = match items[..] {
            [item] => set_of(item, shape.item()),
            // Items with duplicate keys are recorded as one member, without their fields.
            _ => FieldSet::default(),
        };
        inner.member = true;
        set.put(step, inner);
    }
    set
}

/// Groups list items by path element.
fn grouped<'v>(list: Option<&'v Value>, shape: Shape<'_>) -> VecMap<Element, Vec<&'v Value>> {
    let mut groups: VecMap<Element, Vec<&Value>> = VecMap::new();
    for item in list.map_or(&[][..], Value::items) {
        if let Ok(step) = shape.step(item) {
            groups.entry(step).or_default().push(item);
        }
    }
    groups
}

/// Compares `old` with `new`. Models Compare.
pub(super) fn compare(old: &Value, new: &Value, shape: Shape<'_>) -> Comparison {
    let mut found = Comparison::default();
    differ(Some(old), Some(new), shape, &mut Vec::new(), &mut found);
    found
}

fn differ(
    old: Option<&Value>,
    new: Option<&Value>,
    shape: Shape<'_>,
    path: &mut Vec<Element>,
    found: &mut Comparison,
) {
    if old == new {
        return;
    }
    for form in forms(old, new, shape) {
        if shape.is_whole(form) || is_nothing(old, form) && is_nothing(new, form) {
            if old.is_some() && new.is_some() {
                found.modified.insert(path);
            }
        } else if form == Form::Fields {
            differ_fields(old, new, shape, path, found);
        } else {
            differ_items(old, new, shape, path, found);
        }
    }
    match (old, new) {
        (None, Some(_)) => found.added.insert(path),
        (Some(_), None) => found.removed.insert(path),
        _ => {}
    }
}

/// Returns the distinct atom kinds of the two values, old first.
pub(super) fn forms(
    old: Option<&Value>,
    new: Option<&Value>,
    shape: Shape<'_>,
) -> impl Iterator<Item = Form> {
    let (old, new) = (old.map(|old| shape.form(old)), new.map(|new| shape.form(new)));
    old.filter(|_| old != new).into_iter().chain(new)
}

/// Returns whether `value` is absent, empty, or not a map or list of the expected kind.
pub(super) fn is_nothing(value: Option<&Value>, form: Form) -> bool {
    match (form, value) {
        (Form::Fields, Some(Value::Map(fields))) => fields.is_empty(),
        (Form::Items, Some(Value::List(items))) => items.is_empty(),
        _ => true,
    }
}

/// Returns the union of both values' field names.
pub(super) fn names<'v>(old: Option<&'v Value>, new: Option<&'v Value>) -> VecSet<&'v Str> {
    let maps = [old, new].into_iter().flatten().filter_map(Value::as_map);
    maps.flat_map(|map| map.iter().map(|(name, _)| name)).collect()
}

/// Returns the field `name`, if `value` is a map that has it.
pub(super) fn field<'v>(value: Option<&'v Value>, name: &str) -> Option<&'v Value> {
    value.and_then(Value::as_map).and_then(|fields| fields.get(name))
}

fn differ_fields(
    old: Option<&Value>,
    new: Option<&Value>,
    shape: Shape<'_>,
    path: &mut Vec<Element>,
    found: &mut Comparison,
) {
    for name in names(old, new) {
        let (old, new) = (field(old, name), field(new, name));
        if old == new {
            continue;
        }
        path.push(Element::Field(name.clone()));
        differ(old, new, shape.field(name).unwrap_or(Shape::Whole), path, found);
        path.pop();
    }
}

fn differ_items(
    old: Option<&Value>,
    new: Option<&Value>,
    shape: Shape<'_>,
    path: &mut Vec<Element>,
    found: &mut Comparison,
) {
    let (before, after) = (grouped(old, shape), grouped(new, shape));
    let steps: VecSet<&Element> = before.keys().chain(after.keys()).collect();
    for step in steps {
        let items = |groups: &VecMap<Element, Vec<&'_ Value>>| groups.get(step).map_or(0, Vec::len);
        let (had, has) = (items(&before), items(&after));
        let first = |groups: &VecMap<Element, Vec<&'_ Value>>| {
            groups.get(step).and_then(|items| items.first().map(|item| (*item).clone()))
        };
        path.push(step.clone());
        // Items with duplicate keys are compared as one atomic value.
        match (had, has) {
            (0..=1, 0..=1) => {
                let (old, new) = (first(&before), first(&after));
                differ(old.as_ref(), new.as_ref(), shape.item(), path, found);
            }
            (2.., 2..) if before.get(step) != after.get(step) => found.modified.insert(path),
            (2.., 2..) => {}
            (2.., _) => {
                if has > 0 {
                    differ(None, first(&after).as_ref(), shape.item(), path, found);
                }
                found.removed.insert(path);
            }
            (_, 2..) => {
                if had > 0 {
                    differ(first(&before).as_ref(), None, shape.item(), path, found);
                }
                found.added.insert(path);
            }
        }
        path.pop();
    }
}

/// Returns `value` without the members of `set`. Maps and lists that become empty are kept. Models
/// RemoveItems.
pub(super) fn removed(value: &Value, set: &FieldSet, shape: Shape<'_>) -> Value {
    let keep = |step: &Element, item: &Value| match set.step(step) {
        Some(below) if below.member => None,
        Some(below) => Some(match (removed(item, below, shape.below(step)), item) {
            (Value::Null, Value::Map(_)) => Fields::new().into(),
            (Value::Null, Value::List(_)) => Vec::new().into(),
            (left, _) => left,
        }),
        None => Some(item.clone()),
    };
    let form = shape.form(value);
    match value {
        _ if form == Form::Plain => value.clone(),
        _ if shape.is_whole(form) => Value::Null,
        Value::Map(fields) => {
            let kept = fields.iter().filter_map(|(name, item)| {
                Some((name.clone(), keep(&Element::Field(name.clone()), item)?))
            });
            kept.collect::<Fields>().into()
        }
        Value::List(items) => {
            let kept = items.iter().filter_map(|item| match shape.step(item) {
                Ok(step) => keep(&step, item),
                Err(_) => Some(item.clone()),
            });
            kept.collect()
        }
        _ => Value::Null,
    }
}
