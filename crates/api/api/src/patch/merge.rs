//! JSON merge patch (RFC 7386): the patch mirrors the document, and `null` deletes a field.
//!
//! Models github.com/evanphx/json-patch merge.go and apimachinery/pkg/util/jsonmergepatch/patch.go.

use std::sync::Arc;

use crate::{Fields, Value};

/// Applies `patch` to `document`.
pub fn apply(document: &Value, patch: &Value) -> Value {
    let Value::Map(changes) = patch else {
        return patch.clone();
    };
    let mut fields = document.as_map().cloned().unwrap_or_default();
    for (key, change) in changes.iter() {
        if change.is_null() {
            fields.remove(key);
        } else {
            let changed = apply(fields.get(key).unwrap_or(&Value::Null), change);
            fields.insert(key.clone(), changed);
        }
    }
    fields.into()
}

/// Creates the patch that turns `original` into `modified`.
pub fn create(original: &Value, modified: &Value) -> Value {
    let (Value::Map(before), Value::Map(after)) = (original, modified) else {
        return modified.clone();
    };
    if Arc::ptr_eq(before, after) {
        return Fields::new().into();
    }
    let mut patch = Fields::new();
    for (key, value) in after.iter() {
        match before.get(key) {
            Some(old) if old == value => {}
            Some(old @ Value::Map(_)) if matches!(value, Value::Map(_)) => {
                patch.insert(key.clone(), create(old, value));
            }
            _ => _ = patch.insert(key.clone(), value.clone()),
        }
    }
    for (key, _) in before.iter().filter(|(key, _)| !after.contains_key(key)) {
        patch.insert(key.clone(), Value::Null);
    }
    patch.into()
}

/// Creates a three-way patch for kinds without strategic merge metadata: additions and changes from
/// `current` to `modified`, and deletions from `original` to `modified`. Models
/// CreateThreeWayJSONMergePatch.
pub fn three_way(original: &Value, modified: &Value, current: &Value) -> Value {
    let additions = filter_nulls(&create(current, modified), false);
    let removals = filter_nulls(&create(original, modified), true);
    merge_patches(&removals.unwrap_or_else(empty), &additions.unwrap_or_else(empty))
}

fn empty() -> Value {
    Fields::new().into()
}

/// Keeps only the deletions of a patch if `removals`, or else everything but them. Returns `None`
/// if nothing remains. Models keepOrDeleteNullInObj.
fn filter_nulls(patch: &Value, removals: bool) -> Option<Value> {
    let mut kept = Fields::new();
    for (key, value) in patch.as_map().into_iter().flat_map(Fields::iter) {
        match value {
            Value::Null if removals => _ = kept.insert(key.clone(), Value::Null),
            Value::Null => {}
            // An explicitly empty map is a value and is kept; a map emptied by filtering is
            // dropped.
            Value::Map(inner) => {
                let inner = if inner.is_empty() && !removals {
                    Some(value.clone())
                } else {
                    filter_nulls(value, removals)
                };
                if let Some(inner) = inner {
                    kept.insert(key.clone(), inner);
                }
            }
            _ if removals => {}
            other => _ = kept.insert(key.clone(), other.clone()),
        }
    }
    (!kept.is_empty()).then(|| kept.into())
}

/// Merges two patches; `overlay` takes precedence.
fn merge_patches(patch: &Value, overlay: &Value) -> Value {
    let (Value::Map(_), Value::Map(added)) = (patch, overlay) else {
        return overlay.clone();
    };
    let mut joined = patch.as_map().cloned().unwrap_or_default();
    for (key, value) in added.iter() {
        let both = joined.get(key).map_or_else(|| value.clone(), |old| merge_patches(old, value));
        joined.insert(key.clone(), both);
    }
    joined.into()
}
