//! Strategic merge patch, as kustomize applies it.
//!
//! Models kustomize/kyaml/yaml/{merge2,walk}. Unlike in the API server's version, list items that
//! the patch adds or names move to the front, and items with equal keys are deduplicated.
//!
//! Invariant: a list is merged by key only if the field table gives it a merge key.

use super::field_spec::wrong_kind;
use super::resource::scalar;
use orrery_api::schema::{ListType, Merge, Ty, Type};
use orrery_api::{Fields, Resource, Str, Value};
use orrery_sim::SharedSort;

pub(super) const DIRECTIVE: &str = "$patch";
/// Maximum length of a merged list, because merging takes quadratic time.
const MAX_LIST_ITEMS: usize = 1000;

/// Applies `patch` to `object`. Returns `None` if the patch deletes the object.
pub(super) fn apply(object: &Value, patch: &Value) -> Result<Option<Value>, String> {
    walk(Some(object), Some(patch), Schema::of(object))
}

/// The schema of a value, as far as it is known.
#[derive(Clone, Copy)]
pub(super) struct Schema {
    shape: Shape,
    merge: Option<&'static Merge>,
}

#[derive(Clone, Copy)]
enum Shape {
    Struct(&'static Type),
    Other(&'static Ty),
    Unknown,
}

impl Shape {
    fn of(ty: &'static Ty) -> Self {
        match ty {
            Ty::Object(id) => Self::Struct(id.get()),
            ty => Self::Other(ty),
        }
    }
}

impl Schema {
    const UNKNOWN: Self = Self { shape: Shape::Unknown, merge: None };

    pub(super) fn of(object: &Value) -> Self {
        let builtin = Resource::of_kind(object.at("apiVersion").text(), object.at("kind").text());
        builtin.map_or(Self::UNKNOWN, |it| Self { shape: Shape::Struct(it.ty()), merge: None })
    }

    pub(super) fn field(self, name: &str) -> Self {
        match self.shape {
            Shape::Struct(ty) => match ty.field(name) {
                Some(field) => Self { shape: Shape::of(&field.ty), merge: Some(&field.merge) },
                None => Self::UNKNOWN,
            },
            Shape::Other(Ty::Map(of)) => Self { shape: Shape::of(of), merge: None },
            _ => Self::UNKNOWN,
        }
    }

    pub(super) fn item(self) -> Self {
        match self.shape {
            Shape::Other(Ty::List(of)) => Self { shape: Shape::of(of), merge: None },
            _ => Self::UNKNOWN,
        }
    }

    /// Returns a list's merge keys: empty for scalars, and `None` if a patch replaces the list.
    pub(super) fn merge_keys(self) -> Option<Vec<&'static str>> {
        let merge = self.merge?;
        let key = merge.patch_key?;
        Some(match &merge.list {
            ListType::Map(keys) => keys.clone(),
            _ if key.is_empty() => Vec::new(),
            _ => vec![key],
        })
    }
}

/// A `$patch` directive.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Directive {
    Merge,
    Replace,
    Delete,
}

impl Directive {
    fn read(value: &Value) -> Result<Self, String> {
        match scalar(value).as_str() {
            "merge" => Ok(Self::Merge),
            "replace" => Ok(Self::Replace),
            "delete" => Ok(Self::Delete),
            other => Err(format!("unknown patch strategy '{other}'")),
        }
    }

    /// Removes the directive from a patch and returns it; the default is `Merge`.
    fn take(patch: &mut Value) -> Result<Self, String> {
        match patch {
            Value::Map(fields) if fields.contains_key(DIRECTIVE) => {
                let directive = patch.make_map().remove(DIRECTIVE).unwrap_or_default();
                Self::read(&directive)
            }
            Value::List(items) => {
                let is_directive = |item: &Value| {
                    item.as_map()
                        .is_some_and(|fields| fields.len() == 1 && fields.contains_key(DIRECTIVE))
                };
                let Some(at) = items.iter().position(is_directive) else { return Ok(Self::Merge) };
                let item = patch.make_list().remove(at);
                Self::read(item.at(DIRECTIVE))
            }
            _ => Ok(Self::Merge),
        }
    }
}

/// Merges a value with its patch, either of which may be absent. Returns `None` to delete the
/// value.
fn walk(
    old: Option<&Value>,
    patch: Option<&Value>,
    schema: Schema,
) -> Result<Option<Value>, String> {
    let is_non_null = |value: &&Value| !value.is_null();
    let old_value = old.filter(is_non_null);
    let patch_value = patch.filter(is_non_null);
    let all = || [old_value, patch_value].into_iter().flatten();
    let expect_kind =
        |wanted: &str, has_kind: fn(&Value) -> bool| match all().find(|value| !has_kind(value)) {
            Some(other) => Err(wrong_kind(wanted, other)),
            None => Ok(()),
        };
    match all().next() {
        Some(Value::Map(_)) => {
            expect_kind("MappingNode", |value| matches!(value, Value::Map(_)))?;
            merge_maps(old, patch, schema)
        }
        Some(Value::List(_)) => {
            expect_kind("SequenceNode", |value| matches!(value, Value::List(_)))?;
            match schema.merge_keys() {
                Some(keys) => merge_lists(old, patch, schema.item(), &keys),
                None => Ok(patch.or(old).filter(is_non_null).cloned()),
            }
        }
        Some(_) => {
            expect_kind("ScalarNode", |value| !matches!(value, Value::Map(_) | Value::List(_)))?;
            Ok(patch.or(old).filter(is_non_null).cloned())
        }
        // An existing `null` is kept; a `null` in the patch deletes the field.
        None => Ok(old.filter(|_| patch.is_none()).cloned()),
    }
}

/// Applies the patch's directive. Returns the base value to merge into and the patch without the
/// directive, or `None` to delete the value.
fn apply_directive(
    old: Option<&Value>,
    patch: Option<&Value>,
) -> Result<Option<(Value, Value)>, String> {
    let mut patch = patch.cloned();
    let directive = patch.as_mut().map_or(Ok(Directive::Merge), Directive::take)?;
    let old = old.filter(|old| !old.is_null());
    Ok(match (old, patch) {
        _ if directive == Directive::Delete => None,
        (_, Some(Value::Null)) | (None, None) => None,
        (Some(old), patch) if directive == Directive::Merge => {
            let mut old = old.clone();
            // If there was no original, `old` is a copy of the patch and may still hold a
            // directive.
            Directive::take(&mut old)?;
            Some((old, patch.unwrap_or_default()))
        }
        (_, patch) => patch.map(|patch| (patch.clone(), patch)),
    })
}

fn merge_maps(
    old: Option<&Value>,
    patch: Option<&Value>,
    schema: Schema,
) -> Result<Option<Value>, String> {
    let Some((mut merged, patch)) = apply_directive(old, patch)? else { return Ok(None) };
    let mut names: Vec<Str> = [&merged, &patch]
        .into_iter()
        .filter_map(Value::as_map)
        .flat_map(|fields| fields.iter().map(|(name, _)| name.clone()))
        .collect();
    names.shared_sort();
    names.dedup();
    let field =
        |value: &Value, name: &str| value.as_map().and_then(|fields| fields.get(name).cloned());
    for name in names {
        let existing = field(&merged, &name);
        let new = field(&patch, &name);
        match walk(existing.as_ref(), new.as_ref(), schema.field(&name))? {
            Some(value) => *merged.entry(&name) = value,
            None => _ = merged.make_map().remove(&name),
        }
    }
    Ok(Some(merged))
}

fn merge_lists(
    old: Option<&Value>,
    patch: Option<&Value>,
    schema: Schema,
    keys: &[&'static str],
) -> Result<Option<Value>, String> {
    let Some((base, patch)) = apply_directive(old, patch)? else { return Ok(None) };
    let mut base = base.items().to_vec();
    if base.len().max(patch.items().len()) > MAX_LIST_ITEMS {
        return Err(format!("a list of more than {MAX_LIST_ITEMS} items is too long to be merged"));
    }
    let all = patch.items().iter().chain(&base);
    let mut key_values: Vec<Vec<Str>> = Vec::new();
    for item in all {
        let values = match keys {
            [] => vec![scalar(item)],
            keys => keys.iter().map(|key| scalar(item.at(key))).collect(),
        };
        if !key_values.contains(&values) {
            key_values.push(values);
        }
    }
    let keys = if keys.is_empty() { &[""] } else { keys };
    if keys.len() > 1 {
        fill_missing_keys(&mut key_values);
    }
    // Keys that no item has are ignored.
    let is_used = |at: &usize| key_values.iter().any(|values| !values[*at].is_empty());
    let mut used: Vec<usize> = (0..keys.len()).filter(is_used).collect();
    if used.is_empty() {
        used = (0..keys.len()).collect();
    }
    let keys: Vec<&str> = used.iter().map(|at| keys[*at]).collect();
    let mut merged = Vec::new();
    for values in &key_values {
        let values: Vec<Str> = used.iter().map(|at| values[*at].clone()).collect();
        let existing = find_item(&base, &keys, &values);
        let new = find_item(patch.items(), &keys, &values);
        let item = walk(existing.map(|at| &base[at]), new.map(|at| &patch.items()[at]), schema)?;
        let Some(mut item) = item.filter(|item| !is_empty_item(item)) else {
            set_item(&mut base, &keys, &values, None);
            continue;
        };
        for (key, value) in
            keys.iter().zip(&values).filter(|(key, value)| !key.is_empty() && !value.is_empty())
        {
            if item.at(key).is_null() {
                *item.entry(key) = value.clone().into();
            }
        }
        let replaces = new.is_some_and(|at| patch.items()[at].at(DIRECTIVE).text() == "replace");
        if let Some(existing) = existing.filter(|_| !replaces) {
            base[existing] = item.clone();
        }
        set_item(&mut merged, &keys, &values, Some(&item));
    }
    base.iter().for_each(|item| append_item(&mut merged, item, &keys));
    Ok(Some(merged.into()))
}

/// Fills in an item's missing key values from another item that agrees on the rest. Models
/// mergeValues.
fn fill_missing_keys(key_values: &mut [Vec<Str>]) {
    let joined = |a: &[Str], b: &[Str]| {
        let pairs = || a.iter().zip(b);
        let differ = pairs().any(|(a, b)| a != b && !a.is_empty() && !b.is_empty());
        let share = pairs().any(|(a, b)| a == b);
        let either = |(a, b): (&Str, &Str)| if a.is_empty() { b.clone() } else { a.clone() };
        (share && !differ).then(|| pairs().map(either).collect::<Vec<_>>())
    };
    for a in 0..key_values.len() {
        for b in 0..key_values.len() {
            if let Some(values) = joined(&key_values[a], &key_values[b]) {
                key_values[a].clone_from(&values);
                key_values[b] = values;
            }
        }
    }
}

fn is_empty_item(item: &Value) -> bool {
    item.is_null() || item.as_map().is_some_and(Fields::is_empty)
}

/// Returns the index of the item whose `keys` have `values`. Empty values match anything, unless
/// all are empty.
fn find_item(items: &[Value], keys: &[&str], values: &[Str]) -> Option<usize> {
    let has_values = values.iter().any(|value| !value.is_empty());
    items.iter().position(|item| {
        let mut pairs =
            keys.iter().zip(values).filter(|(_, value)| !has_values || !value.is_empty());
        pairs.all(|(key, value)| match *key {
            "" => scalar(item) == *value,
            key => item.as_map().is_some_and(|fields| {
                fields.get(key).is_some_and(|existing| scalar(existing) == *value)
            }),
        })
    })
}

/// Replaces the items whose `keys` have `values` with `new`, or appends it if none match. `None`
/// deletes them. Models ElementSetter.
fn set_item(items: &mut Vec<Value>, keys: &[&str], values: &[Str], new: Option<&Value>) {
    let is_by_key = !keys[0].is_empty() && values.first().is_some_and(|value| !value.is_empty());
    let is_match = |item: &Value| {
        let mut pairs = keys.iter().zip(values);
        !values.is_empty()
            && pairs.all(|(key, value)| match (*key, item.as_map()) {
                ("", _) => scalar(item) == *value,
                (key, Some(fields)) => fields
                    .get(key)
                    .is_some_and(|existing| value.is_empty() || scalar(existing) == *value),
                (_, None) => false,
            })
    };
    let mut is_found = false;
    let before = std::mem::take(items);
    for item in before {
        if is_empty_item(&item) {
            continue;
        }
        if item.as_map().is_none() && is_by_key || !is_match(&item) {
            items.extend((!values.is_empty()).then_some(item));
            continue;
        }
        is_found = true;
        items.extend(new.cloned());
    }
    if let (false, Some(new)) = (is_found, new) {
        items.push(new.clone());
    }
}

/// Appends an item, or replaces the one with the same keys. Models appendListNode.
fn append_item(items: &mut Vec<Value>, item: &Value, keys: &[&str]) {
    if keys[0].is_empty() {
        return set_item(items, keys, &[scalar(item)], Some(item));
    }
    let mut values = Vec::new();
    for key in keys {
        match item.as_map().and_then(|fields| fields.get(key)) {
            Some(value) => values.push(scalar(value)),
            None => items.push(item.clone()),
        }
    }
    if keys.len() > 1 {
        set_item(items, keys, &values, None);
    }
    set_item(items, keys, &values, Some(item));
}
