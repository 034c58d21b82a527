//! Kustomize field specs: select fields by kind and path, and visit every match.
//!
//! Models kustomize/api/filters/fieldspec. Invariant: a path implicitly descends into every item of
//! a list.

use super::id::{Gvk, ResId};
use orrery_api::{Fields, Str, Value};
use orrery_manifest as manifest;

/// A field that a transformer changes.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct FieldSpec {
    /// The kinds it applies to.
    pub gvk: Gvk,
    /// The slash-separated field path.
    pub path: Str,
    /// True if a missing field is created.
    pub create: bool,
}

/// The kind of node to create for a missing field.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum CreateKind {
    /// The field stays missing.
    Nothing,
    /// An empty map.
    Map,
    /// A placeholder that the visitor overwrites.
    Scalar,
}

/// A callback for each matched value.
pub(super) type FieldVisitor<'a> = &'a mut dyn FnMut(&mut Value) -> Result<(), String>;

impl FieldSpec {
    /// Parses a field spec from a configuration entry.
    pub(super) fn read(value: &Value) -> Self {
        Self {
            gvk: Gvk::from_fields(value),
            path: value.at("path").text().into(),
            create: value.at("create").as_bool() == Some(true),
        }
    }

    /// Calls `change` on each value at this path in `object`, if the object's kind matches.
    pub(super) fn visit(
        &self,
        object: &mut Value,
        create_kind: CreateKind,
        change: FieldVisitor<'_>,
    ) -> Result<(), String> {
        if !Gvk::of(object).is_selected_by(&self.gvk) {
            return Ok(());
        }
        let path = parts(&self.path, '/');
        let create_kind = if self.create { create_kind } else { CreateKind::Nothing };
        let id = ResId::of(object);
        walk(object, &path, create_kind, change)
            .map_err(|error| format!("considering field '{}' of object {id}: {error}", self.path))
    }
}

/// Splits a path at each `delimiter` that is not escaped with a backslash. Models PathSplitter.
pub(super) fn parts(path: &str, delimiter: char) -> Vec<String> {
    let mut parts: Vec<String> = Vec::new();
    for part in path.strip_prefix(delimiter).unwrap_or(path).split(delimiter) {
        match parts.last_mut().filter(|last| last.ends_with('\\')) {
            Some(last) => {
                last.pop();
                last.push(delimiter);
                last.push_str(part);
            }
            None => parts.push(part.to_owned()),
        }
    }
    parts
}

fn walk(
    value: &mut Value,
    path: &[String],
    create_kind: CreateKind,
    change: FieldVisitor<'_>,
) -> Result<(), String> {
    let Some((first, rest)) = path.split_first() else { return change(value) };
    match value {
        Value::Null => Ok(()),
        Value::List(items) if items.is_empty() => Ok(()),
        Value::List(_) => {
            let mut items = value.make_list().iter_mut();
            items
                .try_for_each(|item| walk(item, path, create_kind, change))
                .map_err(|error| format!("visit traversal on path: [{}]: {error}", path.join(" ")))
        }
        Value::Map(_) => {
            let name = first.strip_suffix("[]").unwrap_or(first);
            if name.is_empty() {
                return Err("cannot set or create an empty field name".to_owned());
            }
            let should_create = create_kind != CreateKind::Nothing && name == first;
            if !should_create && value.at(name).is_null() && !has_field(value, name) {
                return Ok(());
            }
            let field = value.entry(name);
            if should_create
                && field.is_null()
                && (!rest.is_empty() || create_kind == CreateKind::Map)
            {
                *field = Fields::new().into();
            }
            if name != first && field.is_null() {
                field.make_list();
            }
            walk(field, rest, create_kind, change)
        }
        _ => Err("expected sequence or mapping node".to_owned()),
    }
}

/// Returns whether a map has the field, even if it is `null`.
pub(super) fn has_field(value: &Value, name: &str) -> bool {
    value.as_map().is_some_and(|fields| fields.contains_key(name))
}

/// Formats the error for a node of an unexpected kind. Models InvalidNodeKindError.
pub(super) fn wrong_kind(wanted: &str, value: &Value) -> String {
    let found = match value {
        Value::Map(_) => "MappingNode",
        Value::List(_) => "SequenceNode",
        _ => "ScalarNode",
    };
    let content = manifest::to_yaml(value);
    format!("wrong node kind: expected {wanted} but got {found}: node contents:\n{content}")
}

/// Inserts an entry into a map; `null` counts as an empty map.
pub(super) fn set_entry(map: &mut Value, key: &str, value: &Value) -> Result<(), String> {
    match map {
        Value::Map(_) | Value::Null => {
            *map.entry(key) = value.clone();
            Ok(())
        }
        _ => Err(wrong_kind("MappingNode", map)),
    }
}

/// Overwrites a scalar; fails on a map or list.
pub(super) fn set_scalar(scalar: &mut Value, value: Value) -> Result<(), String> {
    match scalar {
        Value::Map(_) | Value::List(_) => Err(wrong_kind("ScalarNode", scalar)),
        _ => {
            *scalar = value;
            Ok(())
        }
    }
}
