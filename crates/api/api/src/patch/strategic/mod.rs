//! Strategic merge patch: lists merge by key where the field table defines one.
//!
//! Models apimachinery/pkg/util/strategicpatch/patch.go. Besides plain fields, a patch can hold
//! directives: `$patch` (replace, delete), `$retainKeys`, `$deleteFromPrimitiveList/FIELD` and
//! `$setElementOrder/FIELD`.

mod diff;
mod merge;
mod order;

use super::PatchError;
use crate::schema::{Merge, Ty, Type};
use crate::{Fields, Resource, Value};

const PATCH: &str = "$patch";
const RETAIN_KEYS: &str = "$retainKeys";
const DELETE_FROM_LIST: &str = "$deleteFromPrimitiveList";
const SET_ORDER: &str = "$setElementOrder";
const DELETE: &str = "delete";
const REPLACE: &str = "replace";

/// Applies a strategic merge patch to `object`.
pub fn apply(resource: Resource, object: &Value, patch: &Value) -> Result<Value, PatchError> {
    let object = fields(object)?;
    let patch = fields(patch)?;
    merge::maps(object, patch, PatchSchema::of(resource), merge::MergeTarget::Object)
        .map(Value::from)
}

/// Creates the patch that turns `original` into `modified`.
pub fn two_way(
    resource: Resource,
    original: &Value,
    modified: &Value,
) -> Result<Value, PatchError> {
    let original = fields(original)?;
    let modified = fields(modified)?;
    diff::maps(&original, &modified, PatchSchema::of(resource), diff::DiffOptions::ALL)
        .map(Value::from)
}

/// Creates a three-way patch from the last applied (`original`), desired (`modified`) and live
/// (`current`) objects: changes from current to modified, and deletions from original to modified.
/// Without `overwrite`, it fails if another client has changed the same fields differently. Models
/// CreateThreeWayMergePatch.
pub fn three_way(
    resource: Resource,
    original: &Value,
    modified: &Value,
    current: &Value,
    overwrite: bool,
) -> Result<Value, PatchError> {
    let schema = PatchSchema::of(resource);
    let original = fields(original)?;
    let modified = fields(modified)?;
    let current = fields(current)?;
    let additions = diff::DiffOptions { deletions: false, ..diff::DiffOptions::ALL };
    let deletions = diff::DiffOptions { additions: false, ..diff::DiffOptions::ALL };
    let delta = diff::maps(&current, &modified, schema, additions)?;
    let deleted = diff::maps(&original, &modified, schema, deletions)?;
    let patch = merge::maps(deleted, delta, schema, merge::MergeTarget::Patch)?;
    if !overwrite {
        let plain = diff::DiffOptions { order: false, ..diff::DiffOptions::ALL };
        let changed = diff::maps(&original, &current, schema, plain)?;
        if diff::has_conflicts(&patch, &changed, schema) {
            let patch = patch.into();
            let changed = changed.into();
            return Err(PatchError::Conflict { patch, changed });
        }
    }
    Ok(patch.into())
}

/// The schema used to look up a value's patch metadata.
#[derive(Clone, Copy)]
enum PatchSchema {
    Struct(&'static Type),
    /// A map with values of this type.
    Map(&'static Ty),
    /// A scalar or untyped value, without patch metadata.
    Unknown,
}

/// The patch strategy of a list.
#[derive(Clone, Copy, PartialEq)]
enum PatchStrategy {
    /// The patch's list replaces the original.
    Replace,
    /// Items merge by this merge key; an empty key merges scalars by value.
    Merge(&'static str),
}

impl PatchSchema {
    fn of(resource: Resource) -> Self {
        Self::Struct(resource.ty())
    }

    /// Returns the schema of the field `name` (of its items, for a list), its patch strategy and
    /// its `retainKeys` flag. Models LookupPatchMetadataForStruct and LookupPatchMetadataForSlice.
    fn field(self, name: &str) -> (Self, PatchStrategy, bool) {
        match self {
            Self::Struct(ty) => ty.field(name).map_or(Self::unknown(), |field| {
                let Merge { patch_key, retain_keys, .. } = &field.merge;
                let strategy = patch_key.map_or(PatchStrategy::Replace, PatchStrategy::Merge);
                (Self::of_type(&field.ty), strategy, *retain_keys)
            }),
            Self::Map(of) => (Self::of_type(of), PatchStrategy::Replace, false),
            Self::Unknown => Self::unknown(),
        }
    }

    /// Returns whether a patch replaces the map in the field `name`. Upstream gives the patch
    /// strategy `replace` to one map only.
    fn replaces_map(self, name: &str) -> bool {
        name == "selector"
            && matches!(self, Self::Struct(ty) if ty.name == "PodDisruptionBudgetSpec")
    }

    fn of_type(ty: &'static Ty) -> Self {
        match ty {
            Ty::Object(id) => Self::Struct(id.get()),
            Ty::Map(of) => Self::Map(of),
            Ty::List(of) => Self::of_type(of),
            _ => Self::Unknown,
        }
    }

    fn unknown() -> (Self, PatchStrategy, bool) {
        (Self::Unknown, PatchStrategy::Replace, false)
    }
}

fn fields(value: &Value) -> Result<Fields, PatchError> {
    match value {
        Value::Map(fields) => Ok((**fields).clone()),
        Value::Null => Ok(Fields::new()),
        _ => Err(PatchError::malformed("invalid JSON document")),
    }
}

/// Returns whether both values have the same JSON kind.
fn same_kind(a: &Value, b: &Value) -> bool {
    a.go_kind() == b.go_kind()
}

/// Returns the common JSON kind of all items in `lists`, or `None` if there are no items.
fn item_kind(lists: &[&[Value]]) -> Result<Option<&'static str>, PatchError> {
    let mut kinds = lists.iter().flat_map(|list| list.iter()).map(Value::go_kind);
    let Some(first) = kinds.next() else {
        return Ok(None);
    };
    if first == "array" {
        return Err(PatchError::inapplicable("lists of lists are not supported"));
    }
    if kinds.any(|kind| kind != first) {
        let all: Vec<_> = lists.iter().map(|list| super::printed(&list.to_vec().into())).collect();
        let text = format!("list element types are not identical: [{}]", all.join(" "));
        return Err(PatchError::inapplicable(text));
    }
    Ok(Some(first))
}

/// Returns the value of the item's merge key, or the item itself if `key` is empty.
fn merge_key_value<'a>(item: &'a Value, key: &str) -> Result<&'a Value, PatchError> {
    if key.is_empty() {
        return Ok(item);
    }
    let found = item.as_map().and_then(|fields| fields.get(key));
    found.ok_or_else(|| {
        let text =
            format!("map: {} does not contain declared merge key: {key}", super::printed(item));
        PatchError::inapplicable(text)
    })
}
