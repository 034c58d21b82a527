//! `kubectl describe` for kinds without a describer: prints the object field by field.
//!
//! Models kubectl/pkg/describe genericDescriber. Invariant: recursion is bounded by the depth of
//! the object.

use super::prefix_writer::{PrefixWriter, scalar};
use crate::step::{Ctx, Flow};
use orrery_api::{Object, Value};

pub(super) fn describe(_: &mut Ctx<'_>, object: &Object, writer: &mut PrefixWriter) -> Flow<()> {
    let mut value = object.to_value();
    writer.field(0, "Name", object.name());
    writer.field(0, "Namespace", object.namespace());
    writer.labels_and_annotations(&value);
    let meta = value.entry("metadata").make_map();
    for field in ["name", "namespace", "labels", "annotations", "managedFields"] {
        meta.remove(field);
    }
    describe_fields(&value, 0, writer);
    Ok(())
}

/// Writes every field of a map. Models printUnstructuredContent.
fn describe_fields(value: &Value, level: usize, writer: &mut PrefixWriter) {
    for (key, part) in value.as_map().into_iter().flat_map(|map| map.iter()) {
        describe_field(&title(key), part, level, writer);
    }
}

fn describe_field(title: &str, value: &Value, level: usize, writer: &mut PrefixWriter) {
    match value {
        Value::Map(_) => {
            writer.line(level, format!("{title}:"));
            describe_fields(value, level + 1, writer);
        }
        Value::List(items) => {
            writer.line(level, format!("{title}:"));
            for item in items.iter() {
                match item {
                    Value::Map(_) => describe_fields(item, level + 1, writer),
                    other => writer.line(level + 1, scalar(other)),
                }
            }
        }
        Value::Null => writer.field(level, title, "<nil>"),
        other => writer.field(level, title, scalar(other)),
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

fn acronym(part: &str) -> &str {
    match part {
        "Api" => "API",
        "Url" => "URL",
        "Uid" => "UID",
        "Osb" => "OSB",
        "Guid" => "GUID",
        other => other,
    }
}
