//! The `scale` subresource of custom resources: its field paths and their validation.

use orrery_api::rpc::Part;
use orrery_api::{Cause, Str, Value};
use orrery_validation::{Errors, Field};

/// The field paths that back a custom resource's `scale` subresource.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ScalePaths {
    /// `specReplicasPath`: the desired replica count.
    pub wanted: Vec<Str>,
    /// `statusReplicasPath`: the observed replica count.
    pub actual: Vec<Str>,
    /// `labelSelectorPath`: the serialized label selector. Empty if not configured.
    pub selector: Vec<Str>,
}

/// Validates the replica counts and selector in a write to `part` of an object. Models
/// ValidateScaleSpec and ValidateScaleStatus of registry/customresource/validator.go.
pub fn mistakes(paths: &ScalePaths, object: &Value, part: Part) -> Vec<Cause> {
    let mut errors = Errors::default();
    if part != Part::Status {
        count(&paths.wanted, object, &mut errors);
    }
    count(&paths.actual, object, &mut errors);
    let (path, found) = found(&paths.selector, object);
    if !(paths.selector.is_empty() || found.is_null() || found.as_str().is_some()) {
        let place = Field::root(object);
        errors.invalid(&place.called(&path, found), "", accessor(&path, found, "string"));
    }
    errors.into_causes()
}

fn count(path: &[Str], object: &Value, errors: &mut Errors) {
    let (path, found) = found(path, object);
    let root = Field::root(object);
    let place = root.called(&path, found);
    match found.as_int() {
        None if found.is_null() => {}
        None => errors.invalid(&place, 0, accessor(&path, found, "int64")),
        Some(number) if number < 0 => {
            errors.invalid(&place, number, "should be a non-negative integer");
        }
        Some(number) if number > i64::from(i32::MAX) => {
            let detail = format!("should be less than or equal to {}", i32::MAX);
            errors.invalid(&place, number, detail);
        }
        Some(_) => {}
    }
}

/// Returns `path` in `.a.b` notation, and the value at that path.
fn found<'a>(path: &[Str], object: &'a Value) -> (String, &'a Value) {
    let steps: Vec<&str> = path.iter().map(Str::as_str).collect();
    (format!(".{}", steps.join(".")), object.at_path(&steps))
}

fn accessor(path: &str, found: &Value, wanted: &str) -> String {
    let (shown, given) = match found {
        Value::Str(text) => (text.to_string(), "string"),
        Value::Bool(_) => (found.to_json(), "bool"),
        Value::Int(_) => (found.to_json(), "int64"),
        Value::Float(_) => (found.to_json(), "float64"),
        Value::List(_) => (found.to_json(), "[]interface {}"),
        _ => (found.to_json(), "map[string]interface {}"),
    };
    format!("{path} accessor error: {shown} is of the type {given}, expected {wanted}")
}
