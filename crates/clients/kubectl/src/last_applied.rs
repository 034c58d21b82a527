//! The last-applied-configuration annotation, in which `kubectl apply` stores the applied manifest.
//!
//! Models kubectl/pkg/util/apply.go. Invariant: the annotation does not contain itself.

use orrery_api::{Fields, Str, Value};

/// The annotation key.
pub use orrery_api::managed::LAST_APPLIED;

/// The annotation in which `--record` stores the command line.
pub const CHANGE_CAUSE: &str = "kubernetes.io/change-cause";

/// Sets the change-cause annotation on an object or patch, if there is a `cause`.
pub fn record_change_cause(object: &mut Value, cause: Option<&Str>) {
    if let Some(cause) = cause {
        *object.entry_path(&["metadata", "annotations", CHANGE_CAUSE]) = cause.clone().into();
    }
}

/// Returns the object without the last-applied annotation, but with an annotations map even if
/// empty. Models GetModifiedConfiguration with `annotate` false.
pub fn without_annotation(object: &Value) -> Value {
    let mut object = object.clone();
    let annotations = object.entry_path(&["metadata", "annotations"]);
    if annotations.as_map().is_none() {
        *annotations = Fields::new().into();
    }
    annotations.make_map().remove(LAST_APPLIED);
    object
}

/// Returns the object with its own JSON in the last-applied annotation. Models
/// GetModifiedConfiguration.
pub fn annotated(object: &Value) -> Value {
    let mut object = without_annotation(object);
    let text = object.to_json() + "\n";
    *object.entry_path(&["metadata", "annotations", LAST_APPLIED]) = text.into();
    object
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn last_applied_always_has_an_annotations_map() {
        let object = Value::map([("metadata", Value::map([("name", "a".into())]))]);
        let expected = r#"{"metadata":{"annotations":{},"name":"a"}}"#;
        assert_eq!(without_annotation(&object).to_json(), expected);
        let annotated = annotated(&object);
        let annotation = annotated.at_path(&["metadata", "annotations", LAST_APPLIED]);
        assert_eq!(annotation.text(), format!("{expected}\n"));
        assert_eq!(without_annotation(&annotated).to_json(), expected);
    }
}
