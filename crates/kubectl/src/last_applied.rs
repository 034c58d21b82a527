//! The annotation in which `kubectl apply` remembers what it applied last.
//!
//! Models kubectl/pkg/util/apply.go. Invariant: the annotation does not hold itself.

use orrery_api::{Fields, Str, Value};

/// The key of the annotation.
pub use orrery_api::managed::LAST_APPLIED;

/// The annotation in which `--record` notes the command.
pub const CHANGE_CAUSE: &str = "kubernetes.io/change-cause";

/// Notes what an object, or a change of one, was caused by.
pub fn note_cause(object: &mut Value, cause: Option<&Str>) {
    if let Some(cause) = cause {
        *object.entry_path(&["metadata", "annotations", CHANGE_CAUSE]) = cause.clone().into();
    }
}

/// The object with annotations, if only an empty map of them, but without the one that holds it.
/// Models GetModifiedConfiguration where it does not annotate.
pub fn bare(object: &Value) -> Value {
    let mut object = object.clone();
    let annotations = object.entry_path(&["metadata", "annotations"]);
    if annotations.as_map().is_none() {
        *annotations = Fields::new().into();
    }
    annotations.make_map().remove(LAST_APPLIED);
    object
}

/// The object with an annotation that holds it as it is.
/// Models GetModifiedConfiguration.
pub fn annotated(object: &Value) -> Value {
    let mut object = bare(object);
    let text = object.to_json() + "\n";
    *object.entry_path(&["metadata", "annotations", LAST_APPLIED]) = text.into();
    object
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_was_applied_has_annotations_even_if_its_file_has_none() {
        let object = Value::map([("metadata", Value::map([("name", "a".into())]))]);
        let noted = r#"{"metadata":{"annotations":{},"name":"a"}}"#;
        assert_eq!(bare(&object).to_json(), noted);
        let annotated = annotated(&object);
        let note = annotated.at_path(&["metadata", "annotations", LAST_APPLIED]);
        assert_eq!(note.text(), format!("{noted}\n"));
        assert_eq!(bare(&annotated).to_json(), noted);
    }
}
