//! `kubectl describe` for kinds without a describer: prints the object field by field.
//!
//! Models kubectl/pkg/describe genericDescriber. Invariant: recursion is bounded by the depth of
//! the object.

use super::sheet::{Sheet, scalar};
use crate::script::{Ctx, Flow};
use orrery_api::{Object, Value};

pub fn describe(_: &mut Ctx<'_>, object: &Object, sheet: &mut Sheet) -> Flow<()> {
    let mut value = object.to_value();
    sheet.field(0, "Name", object.name());
    sheet.field(0, "Namespace", object.namespace());
    sheet.labels_and_annotations(&value);
    let meta = value.entry("metadata").make_map();
    for field in ["name", "namespace", "labels", "annotations", "managedFields"] {
        meta.remove(field);
    }
    all(&value, 0, sheet);
    Ok(())
}

/// Writes every field of a map. Models printUnstructuredContent.
fn all(value: &Value, level: usize, sheet: &mut Sheet) {
    for (key, part) in value.as_map().into_iter().flat_map(|map| map.iter()) {
        one(&title(key), part, level, sheet);
    }
}

fn one(title: &str, value: &Value, level: usize, sheet: &mut Sheet) {
    match value {
        Value::Map(_) => {
            sheet.line(level, format!("{title}:"));
            all(value, level + 1, sheet);
        }
        Value::List(items) => {
            sheet.line(level, format!("{title}:"));
            for item in items.iter() {
                match item {
                    Value::Map(_) => all(item, level + 1, sheet),
                    other => sheet.line(level + 1, scalar(other)),
                }
            }
        }
        Value::Null => sheet.field(level, title, "<nil>"),
        other => sheet.field(level, title, scalar(other)),
    }
}

/// Turns `observedGeneration` into `Observed Generation`. Models smartLabelFor.
fn title(field: &str) -> String {
    if field.chars().any(|c| !c.is_alphabetic()) {
        return field.to_owned();
    }
    let mut title = String::new();
    for (at, c) in field.chars().enumerate() {
        if at == 0 {
            title.extend(c.to_uppercase());
            continue;
        }
        if c.is_uppercase() && !title.ends_with(char::is_uppercase) {
            title.push(' ');
        }
        title.push(c);
    }
    title.split(' ').map(acronym).collect::<Vec<_>>().join(" ")
}

fn acronym(word: &str) -> &str {
    match word {
        "Api" => "API",
        "Url" => "URL",
        "Uid" => "UID",
        "Osb" => "OSB",
        "Guid" => "GUID",
        other => other,
    }
}
