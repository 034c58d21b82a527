//! Schema validation of apply configurations, with the API server's error messages.
//!
//! Models structured-merge-diff/typed validate.go. Unlike decoding, it distinguishes only a few
//! scalar types, and rejects duplicate keys in associative lists.

use super::element::Element;
use super::shape::{AtomKind, ScalarType, Shape};
use crate::patch::printed;
use crate::{Value, quote};
use orrery_sim::VecSet;

/// Returns the combined error message for `value`, or `None` if it is valid.
pub(super) fn validation_error(value: &Value, shape: Shape<'_>) -> Option<String> {
    let mut errors = Vec::new();
    validate(value, shape, "", &mut errors);
    match &errors[..] {
        [] => None,
        [one] => Some(one.clone()),
        many => Some(format!("errors:\n  {}", many.join("\n  "))),
    }
}

fn validate(value: &Value, shape: Shape<'_>, path: &str, errors: &mut Vec<String>) {
    let with_path =
        |message: String| if path.is_empty() { message } else { format!("{path}: {message}") };
    match (shape.atom_kind(value), value) {
        (_, Value::Null) => {}
        (AtomKind::Scalar, _) => {
            errors.extend(validate_scalar(shape.scalar_type(), value).map(with_path))
        }
        (AtomKind::Fields, Value::Map(fields)) => {
            for (name, field) in fields.iter() {
                let path = format!("{path}.{name}");
                let Some(inner) = shape.field(name) else {
                    errors.push(format!("{path}: field not declared in schema"));
                    return;
                };
                validate(field, inner, &path, errors);
            }
        }
        (AtomKind::Items, Value::List(items)) => {
            let mut seen = VecSet::new();
            for (at, item) in items.iter().enumerate() {
                let step = if shape.is_atomic(AtomKind::Items) {
                    Ok(Element::Index(at as i64))
                } else {
                    shape.item_element(item)
                };
                let step = match step {
                    Ok(step) => step,
                    Err(reason) => {
                        return errors.push(with_path(format!("element {at}: {reason}")));
                    }
                };
                let inner = format!("{path}{step}");
                if seen.contains(&step) {
                    errors.push(with_path(format!("duplicate entries for key {step}")));
                }
                seen.insert(step);
                validate(item, shape.item(), &inner, errors);
            }
        }
        (AtomKind::Fields, _) => {
            errors.push(with_path(format!("expected map, got &{{{}}}", printed(value))))
        }
        (AtomKind::Items, _) => {
            errors.push(with_path(format!("expected list, got &{{{}}}", printed(value))))
        }
    }
}

/// Returns the error message if `value` is not of the given scalar type. Models validateScalar.
fn validate_scalar(scalar_type: ScalarType, value: &Value) -> Option<String> {
    let is_number = matches!(value, Value::Int(_) | Value::Float(_));
    let is_scalar = !matches!(value, Value::Map(_) | Value::List(_));
    let (fits, expected, actual) = match scalar_type {
        ScalarType::Number => (is_number, "numeric (int or float)", go_type_name(value).into()),
        ScalarType::Text => (
            value.as_str().is_some(),
            "string",
            format!("&value.valueUnstructured{{Value:{}}}", go_literal(value)),
        ),
        ScalarType::Boolean => {
            (value.as_bool().is_some(), "boolean", format!("&{{{}}}", printed(value)))
        }
        ScalarType::Any => (is_scalar, "any scalar", format!("&{{{}}}", printed(value))),
    };
    (!fits).then(|| format!("expected {expected}, got {actual}"))
}

/// Returns the Go type name of an unmarshaled JSON value.
fn go_type_name(value: &Value) -> &'static str {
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
fn go_literal(value: &Value) -> String {
    match value {
        Value::Null => "interface {}(nil)".into(),
        Value::Str(text) => quote(text),
        Value::List(items) => {
            let items: Vec<String> = items.iter().map(go_literal).collect();
            format!("[]interface {{}}{{{}}}", items.join(", "))
        }
        Value::Map(fields) => {
            let entries: Vec<String> = fields
                .iter()
                .map(|(name, value)| format!("{}:{}", quote(name), go_literal(value)))
                .collect();
            format!("map[string]interface {{}}{{{}}}", entries.join(", "))
        }
        other => other.to_json(),
    }
}
