//! The path to a field of an object, such as `status.conditions[type=Ready].status`.

use orrery_api::Value;
use orrery_api::schema::{Ty, Type};

/// The fields that only group others, and so add nothing to a field's name.
const GROUPS: [&str; 5] = ["spec", "status", "metadata", "data", "containers"];

/// One step of a path.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Segment<'a> {
    /// `.KEY`, or `[KEY]` for a key with dots.
    Key(&'a str),
    /// `[0]`: an item of a list.
    Index(&'a str),
    /// `[KEY=VALUE]`: the first item of a list that has this field.
    Item(&'a str, &'a str),
    /// `[*]`: every item of a list.
    All,
}

pub(crate) fn segments(mut path: &str) -> Vec<Segment<'_>> {
    let mut segments = Vec::new();
    while !path.is_empty() {
        let (segment, rest) = match path.strip_prefix('[') {
            Some(inside) => {
                let (selector, rest) = inside.split_once(']').unwrap_or((inside, ""));
                (bracketed(selector), rest)
            }
            None => {
                let (key, rest) = path.split_at(path.find(['.', '[']).unwrap_or(path.len()));
                (Segment::Key(key), rest)
            }
        };
        segments.push(segment);
        path = rest.strip_prefix('.').unwrap_or(rest);
    }
    segments
}

fn bracketed(selector: &str) -> Segment<'_> {
    match selector.split_once('=') {
        Some((key, value)) => Segment::Item(key, value),
        None if selector == "*" => Segment::All,
        None if selector.parse::<usize>().is_ok() => Segment::Index(selector),
        None => Segment::Key(selector),
    }
}

/// Returns the values at a path that are set, or else one null.
pub(super) fn find<'v>(root: &'v Value, path: &str) -> Vec<&'v Value> {
    let mut values = vec![root];
    for segment in segments(path) {
        values = values.into_iter().flat_map(|value| children(value, segment)).collect();
    }
    values.retain(|value| *value != Value::null());
    if values.is_empty() { vec![Value::null()] } else { values }
}

fn children<'v>(value: &'v Value, segment: Segment<'_>) -> Vec<&'v Value> {
    let mut items = value.items().iter();
    match segment {
        Segment::Key(key) => vec![value.at(key)],
        Segment::Index(key) if value.as_map().is_some() => vec![value.at(key)],
        Segment::Index(index) => Vec::from_iter(index.parse().ok().and_then(|at| items.nth(at))),
        Segment::Item(key, wanted) => Vec::from_iter(items.find(|it| text(it.at(key)) == wanted)),
        Segment::All => items.collect(),
    }
}

/// Returns the first key of a path that its type lacks, with the fields of that type.
pub(super) fn unknown_key<'p>(
    root: &'static Type,
    path: &'p str,
) -> Option<(&'p str, &'static Type)> {
    let mut segments = segments(path).into_iter();
    let mut owner = root;
    loop {
        let Segment::Key(key) = segments.next()? else { return None };
        let Some(field) = owner.field(key) else { return Some((key, owner)) };
        let mut ty = field.ty;
        owner = loop {
            match ty {
                Ty::Object(id) => break id.get(),
                Ty::List(item) | Ty::Map(item) => ty = segments.next().map(|_| *item)?,
                _ => return None,
            }
        };
    }
}

/// Formats a value for comparison: a string as it is, nothing as empty, anything else as JSON.
pub(super) fn text(value: &Value) -> String {
    match value.as_str() {
        Some(text) => text.to_owned(),
        None if value == Value::null() => String::new(),
        None => value.to_json(),
    }
}

/// Returns a field's short name: its key, after that of its parent unless that only groups fields.
pub(crate) fn field_name(path: &str) -> String {
    let segments = segments(path);
    let mut names: Vec<String> = Vec::new();
    for (at, segment) in segments.iter().enumerate() {
        match (segment, names.last_mut()) {
            (Segment::Key(key), _) => names.push((*key).to_owned()),
            (Segment::Item(_, value), Some(list)) => *list += &format!("[{value}]"),
            (Segment::Index(index), Some(list)) if at + 1 == segments.len() => {
                *list += &format!("[{index}]");
            }
            _ => {}
        }
    }
    match &names[..] {
        [.., parent, last] if !GROUPS.contains(&parent.as_str()) => format!("{parent}.{last}"),
        _ => names.pop().unwrap_or_default(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_select_list_items() {
        let condition =
            |kind: &str| Value::map([("type", Value::from(kind)), ("status", "True".into())]);
        let conditions = Value::from(vec![condition("Ready"), condition("Other")]);
        let node = Value::map([("status", Value::map([("conditions", conditions)]))]);
        let at = |path| find(&node, path).into_iter().map(text).collect::<Vec<_>>();
        assert_eq!(at("status.conditions[type=Ready].status"), ["True"]);
        assert_eq!(at("status.conditions[type=None].status"), [""]);
        assert_eq!(at("status.conditions[0].type"), ["Ready"]);
        assert_eq!(at("status.conditions[*].type"), ["Ready", "Other"]);
        assert_eq!(at("status.nothing[*].there"), [""]);
    }

    #[test]
    fn a_field_is_named_by_the_end_of_its_path() {
        for (path, name) in [
            ("spec.replicas", "replicas"),
            ("spec.containers[0].image", "image"),
            ("spec.containers[0].args[1]", "args[1]"),
            ("spec.containers[0].resources.limits.cpu", "limits.cpu"),
            ("spec.containers[0].env[name=A].value", "env[A].value"),
            ("metadata.labels[a.b/c]", "labels.a.b/c"),
            ("rules[*].verbs[*]", "rules.verbs"),
        ] {
            assert_eq!(field_name(path), name);
        }
    }
}
