//! Schema validation of apply configurations, with the API server's error messages.
//!
//! Models structured-merge-diff/typed validate.go. Unlike decoding, it distinguishes only a few
//! scalar types, and rejects duplicate keys in associative lists.

use super::element::Element;
use super::shape::{Form, Shape, Sort};
use crate::patch::printed;
use crate::{Value, quote};
use orrery_sim::VecSet;

/// Returns the combined error message for `value`, or `None` if it is valid.
pub(super) fn mistakes(value: &Value, shape: Shape<'_>) -> Option<String> {
    let mut found = Vec::new();
    examine(value, shape, "", &mut found);
    match &found[..] {
        [] => None,
        [one] => Some(one.clone()),
        many => Some(format!("errors:\n  {}", many.join("\n  "))),
    }
}

fn examine(value: &Value, shape: Shape<'_>, path: &str, found: &mut Vec<String>) {
    let said = |what: String| if path.is_empty() { what } else { format!("{path}: {what}") };
    match (shape.form(value), value) {
        (_, Value::Null) => {}
        (Form::Plain, _) => found.extend(refusal(shape.sort(), value).map(said)),
        (Form::Fields, Value::Map(fields)) => {
            for (name, field) in fields.iter() {
                let path = format!("{path}.{name}");
                let Some(inner) = shape.field(name) else {
                    found.push(format!("{path}: field not declared in schema"));
                    return;
                };
                examine(field, inner, &path, found);
            }
        }
        (Form::Items, Value::List(items)) => {
            let mut seen = VecSet::new();
            for (at, item) in items.iter().enumerate() {
                let step = if shape.is_whole(Form::Items) {
                    Ok(Element::Index(at as i64))
                } else {
                    shape.step(item)
                };
                let step = match step {
                    Ok(step) => step,
                    Err(why) => return found.push(said(format!("element {at}: {why}"))),
                };
                let inner = format!("{path}{step}");
                if seen.contains(&step) {
                    found.push(said(format!("duplicate entries for key {step}")));
                }
                seen.insert(step);
                examine(item, shape.item(), &inner, found);
            }
        }
        (Form::Fields, _) => found.push(said(format!("expected map, got &{{{}}}", printed(value)))),
        (Form::Items, _) => found.push(said(format!("expected list, got &{{{}}}", printed(value)))),
    }
}

/// Returns the error message if `value` is not of the given scalar type. Models validateScalar.
fn refusal(sort: Sort, value: &Value) -> Option<String> {
    let is_number = matches!(value, Value::Int(_) | Value::Float(_));
    let is_plain = !matches!(value, Value::Map(_) | Value::List(_));
    let (fits, wanted, given) = match sort {
        Sort::Number => (is_number, "numeric (int or float)", type_of(value).into()),
        Sort::Text => (
            value.as_str().is_some(),
            "string",
            format!("&value.valueUnstructured{{Value:{}}}", literal(value)),
        ),
        Sort::Truth => (value.as_bool().is_some(), "boolean", format!("&{{{}}}", printed(value))),
        Sort::Any => (is_plain, "any scalar", format!("&{{{}}}", printed(value))),
    };
    (!fits).then(|| format!("expected {wanted}, got {given}"))
}

/// Returns the Go type name of an unmarshaled JSON value.
fn type_of(value: &Value) -> &'static str {
    match value {
        Value::Null => "<nil>",
        Value::Bool(_) => "bool",
        Value::Int(_) => "int64",
        Value::Float(_) => "float64",
        Value::Str(_) => "string",
        Value::List(_) => "[]interface {}",
        Value::Map(_) => "map[string]interface {}",
    }
}

/// Formats a value as Go's `%#v` does.
fn literal(value: &Value) -> String {
    match value {
        Value::Null => "interface {}(nil)".into(),
        Value::Str(text) => quote(text),
        Value::List(items) => {
            let items: Vec<String> = items.iter().map(literal).collect();
            format!("[]interface {{}}{{{}}}", items.join(", "))
        }
        Value::Map(fields) => {
            let entries: Vec<String> = fields
                .iter()
                .map(|(name, value)| format!("{}:{}", quote(name), literal(value)))
                .collect();
            format!("map[string]interface {{}}{{{}}}", entries.join(", "))
        }
        other => other.to_json(),
    }
}
