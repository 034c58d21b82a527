//! Places in objects, by kind and path, and a walk to all that a path means.
//!
//! Models kustomize/api/filters/fieldspec. Invariant: a path goes through lists by itself, into
//! each item.

use super::id::{Gvk, Id};
use orrery_api::{Fields, Str, Value};
use orrery_manifest as manifest;

/// A place that kustomizations change.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Place {
    /// The kinds that have it.
    pub gvk: Gvk,
    /// Its path, with a slash between two fields.
    pub path: Str,
    /// Whether it is made where it is missing.
    pub is_made: bool,
}

/// What is put into a place that is made.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Made {
    /// Nothing: it stays away.
    Nothing,
    /// A map.
    Map,
    /// Something that is written over at once.
    Scalar,
}

/// What is done to each value found.
pub type Change<'a> = &'a mut dyn FnMut(&mut Value) -> Result<(), String>;

impl Place {
    /// Reads a place as configurations write it.
    pub fn read(value: &Value) -> Self {
        Self {
            gvk: Gvk::named(value),
            path: value.at("path").text().into(),
            is_made: value.at("create").as_bool() == Some(true),
        }
    }

    /// Does `change` to each value at this place of an object, if it is of a kind that has it.
    pub fn visit(&self, object: &mut Value, made: Made, change: Change<'_>) -> Result<(), String> {
        if !Gvk::of(object).is_meant_by(&self.gvk) {
            return Ok(());
        }
        let path = parts(&self.path, '/');
        let made = if self.is_made { made } else { Made::Nothing };
        let id = Id::of(object);
        walk(object, &path, made, change)
            .map_err(|why| format!("considering field '{}' of object {id}: {why}", self.path))
    }
}

/// A path taken apart; a backslash keeps what stands behind it in its part. Models PathSplitter.
pub fn parts(path: &str, mark: char) -> Vec<String> {
    let mut parts: Vec<String> = Vec::new();
    for part in path.strip_prefix(mark).unwrap_or(path).split(mark) {
        match parts.last_mut().filter(|last| last.ends_with('\\')) {
            Some(last) => {
                last.pop();
                last.push(mark);
                last.push_str(part);
            }
            None => parts.push(part.to_owned()),
        }
    }
    parts
}

fn walk(value: &mut Value, path: &[String], made: Made, change: Change<'_>) -> Result<(), String> {
    let Some((first, rest)) = path.split_first() else { return change(value) };
    match value {
        Value::Null => Ok(()),
        Value::List(items) if items.is_empty() => Ok(()),
        Value::List(_) => {
            let mut items = value.make_list().iter_mut();
            items
                .try_for_each(|item| walk(item, path, made, change))
                .map_err(|why| format!("visit traversal on path: [{}]: {why}", path.join(" ")))
        }
        Value::Map(_) => {
            let name = first.strip_suffix("[]").unwrap_or(first);
            if name.is_empty() {
                return Err("cannot set or create an empty field name".to_owned());
            }
            let is_made = made != Made::Nothing && name == first;
            if !is_made && value.at(name).is_null() && !has(value, name) {
                return Ok(());
            }
            let field = value.entry(name);
            if is_made && field.is_null() && (!rest.is_empty() || made == Made::Map) {
                *field = Fields::new().into();
            }
            walk(field, rest, made, change)
        }
        _ => Err("expected sequence or mapping node".to_owned()),
    }
}

/// Whether a map has a field, be it `null`.
pub fn has(value: &Value, name: &str) -> bool {
    value.as_map().is_some_and(|fields| fields.contains_key(name))
}

/// What is said of a value that should be of another kind. Models InvalidNodeKindError.
pub fn wrong_kind(wanted: &str, value: &Value) -> String {
    let found = match value {
        Value::Map(_) => "MappingNode",
        Value::List(_) => "SequenceNode",
        _ => "ScalarNode",
    };
    let content = manifest::to_yaml(value);
    format!("wrong node kind: expected {wanted} but got {found}: node contents:\n{content}")
}

/// Puts an entry into a map.
pub fn put(map: &mut Value, key: &str, value: &Value) -> Result<(), String> {
    match map {
        Value::Map(_) | Value::Null => {
            *map.entry(key) = value.clone();
            Ok(())
        }
        _ => Err(wrong_kind("MappingNode", map)),
    }
}

/// Puts another scalar in the place of one.
pub fn write(scalar: &mut Value, value: Value) -> Result<(), String> {
    match scalar {
        Value::Map(_) | Value::List(_) => Err(wrong_kind("ScalarNode", scalar)),
        _ => {
            *scalar = value;
            Ok(())
        }
    }
}
