//! PATCH: JSON, merge and strategic merge patches. Models
//! apiserver/pkg/endpoints/handlers/patch.go.

use super::update::{self, check_name, check_preconditions, with_status};
use super::{admit_and_replace, managed_fields, scale};
use crate::plan::{PlanError, WriteContext, WritePlan};
use crate::read::{resource_not_found, scale_of};
use orrery_api::decode::{self, DecodeError};
use orrery_api::patch::{PatchError, apply_json, apply_merge, apply_strategic, printed};
use orrery_api::rpc::{FieldValidation, Part, Patch, Request};
use orrery_api::types::{ObjectMeta, OwnerReference, Uid};
use orrery_api::{
    Cause, Fields, List, Object, Reason, Resource, Status, Str, StrMap, Value, convert, quote,
};
use orrery_validation::defaults;

pub(super) fn plan(
    current: &Object,
    part: Part,
    patch: &Patch,
    request: &Request,
    ctx: &mut WriteContext<'_>,
) -> Result<WritePlan, PlanError> {
    match patch {
        Patch::Status(object) => {
            check_preconditions(current, 0, object.uid())?;
            admit_and_replace(current, with_status(current, object), Part::Status, request, ctx)
        }
        Patch::Metadata { from, to } => {
            if !to.uid.is_none() {
                check_preconditions(current, 0, to.uid)?;
            }
            let new = current.with_meta(|meta| patch_metadata(meta, from, to));
            admit_and_replace(current, new, part, request, ctx)
        }
        Patch::Merge(_) | Patch::Strategic(_) | Patch::Json(_) | Patch::Apply(..) => {
            untyped(current, part, patch, request, ctx)
        }
    }
}

fn untyped(
    current: &Object,
    part: Part,
    patch: &Patch,
    request: &Request,
    ctx: &mut WriteContext<'_>,
) -> Result<WritePlan, PlanError> {
    let resource = current.resource();
    if part == Part::Scale {
        let scale = scale_of(ctx.cache, current).ok_or_else(resource_not_found)?;
        let patched = apply(resource, &scale, patch)?;
        if let Some(error) = scale::decode_scale(&patched).error() {
            return Err(type_error(patch, &patched, error).into());
        }
        return scale::plan(current, &patched, (request, None), ctx);
    }
    let requested = request.call.resource();
    if requested.is_custom() && matches!(patch, Patch::Strategic(_)) {
        const TEXT: &str = "the body of the request was in an unknown format - accepted media \
                            types include: application/json-patch+json, \
                            application/merge-patch+json, application/apply-patch+yaml";
        return Err(Status::new(415, Reason::UnsupportedMediaType, TEXT).into());
    }
    let converted = convert::from_stored(requested, current.to_value());
    let patched = apply(requested, &converted, patch)?;
    if let Some(error) = decode::examine(requested.ty(), &patched).error() {
        return Err(type_error(patch, &patched, error).into());
    }
    let unknown = unknown_members(patch);
    match request.field_validation {
        FieldValidation::Strict if !unknown.is_empty() => {
            let reason = format!("strict decoding error: {}", unknown.join(", "));
            return Err(invalid(patch, &patched, &reason).into());
        }
        FieldValidation::Warn => ctx.warnings.extend(unknown.into_iter().map(Str::from)),
        _ => {}
    }
    let decoded = ctx.decode(requested, &patched, request);
    let decoded = decoded.map_err(|status| match status.message.split_once(": ") {
        Some((_, reason)) if !requested.is_custom() => invalid(patch, &patched, reason),
        _ => status,
    })?;
    let mut value = convert::to_stored(requested, decoded);
    managed_fields::keep_reset(&patched, &mut value);
    let meta = value.at("metadata");
    check_name(current, meta)?;
    let revision = update::revision(meta)?;
    // The patched object keeps the current resource version unless the patch sets another.
    check_preconditions(current, revision, Uid::default())?;
    defaults::apply(resource, &mut value);
    update::untyped(current, part, value, (request, None), ctx)
}

/// Returns the error for a patch whose result does not fit the object's type. It quotes a strategic
/// patch itself, and the patched object for the other patch types.
fn type_error(patch: &Patch, patched: &Value, error: &DecodeError) -> Status {
    let reason = match patch {
        Patch::Strategic(_) => &error.conversion,
        _ => &error.text,
    };
    invalid(patch, patched, reason)
}

/// Returns the 422 status for a patch with an invalid result.
fn invalid(patch: &Patch, patched: &Value, reason: &str) -> Status {
    let bad_value = match patch {
        Patch::Strategic(patch) => printed(patch),
        _ => patched.to_json(),
    };
    let message = format!("Invalid value: {}: {reason}", quote(&bad_value));
    let cause = Cause {
        reason: "FieldValueInvalid".into(),
        message: message.as_str().into(),
        field: "patch".into(),
    };
    let status = Status::new(422, Reason::Invalid, format!(" \"\" is invalid: patch: {message}"));
    Status { causes: [cause].into(), ..status }
}

/// The message for JSON patch operations that cannot be applied. Models NewGenericServerResponse.
const REJECTED: &str = "the server rejected our request due to an error in our request";

fn apply(resource: Resource, value: &Value, patch: &Patch) -> Result<Value, Status> {
    match patch {
        Patch::Merge(patch) => Ok(apply_merge(value, patch)),
        Patch::Strategic(patch) => {
            let patched = apply_strategic(resource, value, patch);
            let mut patched = patched.map_err(|error| match error {
                PatchError::Malformed(reason) => Status::bad_request(reason),
                other => Status::new(500, Reason::Unknown, other.to_string()),
            })?;
            // A strategic patch applies to a fixed type, so it cannot change `apiVersion` or
            // `kind`.
            for field in ["apiVersion", "kind"] {
                *patched.entry(field) = value.at(field).clone();
            }
            Ok(patched)
        }
        Patch::Json(Value::Null) => Ok(value.clone()),
        Patch::Json(patch) => {
            check_operations(patch)?;
            apply_json(value, patch).map_err(|error| match error {
                PatchError::Malformed(reason) => Status::bad_request(reason),
                // Upstream does not reveal which operation failed, or why.
                _ => Status::new(422, Reason::Invalid, REJECTED),
            })
        }
        Patch::Status(_) | Patch::Metadata { .. } | Patch::Apply(..) => Ok(value.clone()),
    }
}

/// Returns an error message for each unknown member of a JSON patch operation.
fn unknown_members(patch: &Patch) -> Vec<String> {
    let Patch::Json(operations) = patch else { return Vec::new() };
    let unknown = operations.items().iter().enumerate().flat_map(|(at, operation)| {
        let members = operation.as_map().into_iter().flat_map(Fields::iter);
        let unknown = members.filter(|(name, _)| !MEMBERS.contains(&name.as_str()));
        unknown.map(move |(name, _)| format!("json patch unknown field \"[{at}].{name}\""))
    });
    unknown.collect()
}

/// The valid members of a JSON patch operation.
const MEMBERS: [&str; 4] = ["op", "path", "from", "value"];

/// Rejects a JSON patch that is not a list of operations, before it is applied. Models the
/// jsonPatchOp of applyJSPatch.
fn check_operations(patch: &Value) -> Result<(), Status> {
    const OPERATION: &str = "handlers.jsonPatchOp";
    let (mismatch, expected) = match patch {
        Value::List(operations) => {
            let mismatch = operations.iter().find(|operation| operation.as_map().is_none());
            (mismatch, OPERATION.to_owned())
        }
        other => (Some(other), format!("[]{OPERATION}")),
    };
    let check_members = |operation: &Value| {
        let texts = ["op", "path", "from"].into_iter();
        let mut mismatch =
            texts.filter(|name| !matches!(operation.at(name), Value::Str(_) | Value::Null));
        let name = mismatch.next()?;
        Some((
            operation.at(name).go_kind(),
            format!("struct field jsonPatchOp.{name} of type string"),
        ))
    };
    let mismatch = mismatch.map(|value| (value.go_kind(), format!("value of type {expected}")));
    let Some((kind, expected)) = mismatch.or_else(|| patch.items().iter().find_map(check_members))
    else {
        return Ok(());
    };
    Err(Status::bad_request(format!(
        "error decoding patch: json: cannot unmarshal {kind} into Go {expected}"
    )))
}

/// Applies the difference between `from` and `to` to `meta`.
fn patch_metadata(meta: &mut ObjectMeta, from: &ObjectMeta, to: &ObjectMeta) {
    patch_map(&mut meta.labels, &from.labels, &to.labels);
    patch_map(&mut meta.annotations, &from.annotations, &to.annotations);
    patch_list(&mut meta.finalizers, &from.finalizers, &to.finalizers, |a: &Str, b: &Str| a == b);
    let same = |a: &OwnerReference, b: &OwnerReference| a.uid == b.uid;
    patch_list(&mut meta.owner_references, &from.owner_references, &to.owner_references, same);
}

fn patch_map(map: &mut StrMap, from: &StrMap, to: &StrMap) {
    if from.same(to) {
        return;
    }
    for (key, _) in from.iter().filter(|(key, _)| !to.contains_key(key)) {
        *map = map.without(key);
    }
    for (key, value) in to.iter().filter(|(key, value)| from.get(key) != Some(*value)) {
        *map = map.with(key.clone(), value.clone());
    }
}

fn patch_list<T: Clone + PartialEq>(
    list: &mut List<T>,
    from: &List<T>,
    to: &List<T>,
    same: impl Fn(&T, &T) -> bool,
) {
    if from == to {
        return;
    }
    let in_list = |list: &[T], item: &T| list.iter().any(|other| same(other, item));
    let mut changed: Vec<T> = list
        .iter()
        .filter(|item| !in_list(from, item) || in_list(to, item))
        .map(|item| to.iter().find(|other| same(other, item)).unwrap_or(item).clone())
        .collect();
    let added = to.iter().filter(|item| !in_list(from, item) && !in_list(list, item));
    changed.extend(added.cloned());
    *list = changed.into();
}
