//! The `scale` subresource of custom resources: its field paths and their validation.

use orrery_api::rpc::Part;
use orrery_api::{Cause, Str, Value};
use orrery_validation::{Errors, Field};

/// The field paths that back a custom resource's `scale` subresource.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct ScalePaths {
    /// `specReplicasPath`: the desired replica count.
    pub spec_replicas: Vec<Str>,
    /// `statusReplicasPath`: the observed replica count.
    pub status_replicas: Vec<Str>,
    /// `labelSelectorPath`: the serialized label selector. Empty if not configured.
    pub selector: Vec<Str>,
}

/// Validates the replica counts and selector in a write to `part` of an object. Models
/// ValidateScaleSpec and ValidateScaleStatus of registry/customresource/validator.go.
pub(super) fn validate(paths: &ScalePaths, object: &Value, part: Part) -> Vec<Cause> {
    let mut errors = Errors::default();
    if part != Part::Status {
        validate_replicas(&paths.spec_replicas, object, &mut errors);
    }
    validate_replicas(&paths.status_replicas, object, &mut errors);
    let (path, value) = lookup(&paths.selector, object);
    if !(paths.selector.is_empty() || value.is_null() || value.as_str().is_some()) {
        let root = Field::root(object);
        errors.invalid(&root.called(&path, value), "", accessor_error(&path, value, "string"));
    }
    errors.into_causes()
}

fn validate_replicas(path: &[Str], object: &Value, errors: &mut Errors) {
    let (path, value) = lookup(path, object);
    let root = Field::root(object);
    let field = root.called(&path, value);
    match value.as_int() {
        None if value.is_null() => {}
        None => errors.invalid(&field, 0, accessor_error(&path, value, "int64")),
        Some(number) if number < 0 => {
            errors.invalid(&field, number, "should be a non-negative integer");
        }
        Some(number) if number > i64::from(i32::MAX) => {
            let detail = format!("should be less than or equal to {}", i32::MAX);
            errors.invalid(&field, number, detail);
        }
        Some(_) => {}
    }
}

/// Returns `path` in `.a.b` notation, and the value at that path.
fn lookup<'a>(path: &[Str], object: &'a Value) -> (String, &'a Value) {
    let steps: Vec<&str> = path.iter().map(Str::as_str).collect();
    (format!(".{}", steps.join(".")), object.at_path(&steps))
}

fn accessor_error(path: &str, value: &Value, expected: &str) -> String {
    let (printed, go_type) = match value {
        Value::Str(text) => (text.to_string(), "string"),
        Value::Bool(_) => (value.to_json(), "bool"),
        Value::Int(_) => (value.to_json(), "int64"),
        Value::Float(_) => (value.to_json(), "float64"),
        Value::List(_) => (value.to_json(), "[]interface {}"),
        _ => (value.to_json(), "map[string]interface {}"),
    };
    format!("{path} accessor error: {printed} is of the type {go_type}, expected {expected}")
}
