//! `managedFields` tracking on writes.
//!
//! Models apimachinery/pkg/util/managedfields and its use in apiserver/pkg/endpoints/handlers. Only
//! objects that a user has written are tracked: entries from controllers and kubelets would
//! dominate a large cluster's memory and are never read. Invariant: a no-op write leaves
//! `managedFields` unchanged.

use super::Ctx;
use crate::custom::Definition;
use orrery_api::managed::{Manager, Managers, Versions};
use orrery_api::rpc::{Part, Request};
use orrery_api::{Fields, Object, Resource, Value, decode};

/// Returns the field manager for a write to `part`; `None` if the write is not tracked.
pub fn manager(request: &Request, part: Part, is_tracked: bool) -> Option<Manager> {
    let name = match request.manager.as_str() {
        "" if is_tracked => request.agent.clone(),
        "" => return None,
        _ => request.manager.clone(),
    };
    Some(Manager { name, applies: false, subresource: part.name() })
}

/// Removes `managedFields` from `value`, which replaces `old`, and returns the updated entries. A
/// client may also set or reset the entries itself. Models FieldManager Update.
pub fn noted(
    value: &mut Value,
    old: Option<&Value>,
    (request, part): (&Request, Part),
    ctx: &Ctx<'_>,
) -> Value {
    let given = take(value);
    if old.is_some() && part == Part::Main && is_reset(&given) {
        return Value::Null;
    }
    let given = Some(given).filter(|_| part == Part::Main).and_then(|list| Managers::load(&list));
    let known = || old.and_then(|old| Managers::load(notes(old)));
    let mut managers = given.filter(|list| !list.is_empty()).or_else(known).unwrap_or_default();
    let Some(by) = manager(request, part, !managers.is_empty()) else { return Value::Null };
    let asked = request.call.resource();
    let definition = Definition::of(ctx.cache, asked);
    let versions = Versions::new(asked, definition.as_ref().map(Definition::value));
    let before = match old {
        Some(old) => {
            let mut old = old.clone();
            take(&mut old);
            old
        }
        None => nothing(asked),
    };
    managers.update(versions, &by, (&before, value), ctx.now);
    managers.to_value()
}

/// Returns whether the client requests a reset with `[{}]`; see `keep_reset` for `[]`. Models
/// isResetManagedFields.
fn is_reset(list: &Value) -> bool {
    matches!(list.items(), [one] if one.as_map().is_some_and(Fields::is_empty))
}

/// Preserves a reset requested with `[]`, which decoding drops, by turning it into `[{}]`.
pub fn keep_reset(given: &Value, decoded: &mut Value) {
    if matches!(notes(given), Value::List(list) if list.is_empty()) {
        put(decoded, vec![Fields::new().into()].into());
    }
}

/// Returns the empty object that a create is compared with.
pub fn nothing(resource: Resource) -> Value {
    let kind = Value::map([
        ("apiVersion", Value::from(resource.api_version())),
        ("kind", resource.info().kind.into()),
    ]);
    decode::examine(resource.ty(), &kind).value
}

/// Sets `managedFields`, or removes it if `entries` is empty.
pub fn put(value: &mut Value, notes: Value) {
    take(value);
    if !notes.is_empty() {
        *value.entry_path(&["metadata", FIELD]) = notes;
    }
}

/// Removes and returns `managedFields`.
pub fn take(value: &mut Value) -> Value {
    if notes(value).is_null() {
        return Value::Null;
    }
    value.entry("metadata").make_map().remove(FIELD).unwrap_or_default()
}

/// Returns `value` with `entries` as its `managedFields`, as an object and as a value. A change to
/// their timestamps alone is a no-op. Models IgnoreManagedFieldsTimestampsTransformer.
pub fn settled(current: &Object, mut value: Value, old: &Value, noted: Value) -> (Object, Value) {
    let load =
        |value: &Value| Object::load(current.resource(), value).at_revision(current.revision);
    let known = notes(old);
    if noted != *known && !noted.is_empty() && timeless(&noted) == timeless(known) {
        put(&mut value, known.clone());
        if load(&value) == *current {
            return (current.clone(), value);
        }
    }
    put(&mut value, noted);
    (load(&value), value)
}

fn timeless(list: &Value) -> Value {
    let mut list = list.clone();
    for entry in list.make_list() {
        entry.make_map().remove("time");
    }
    list
}

/// Returns whether an object has `managedFields`.
pub fn are_any(value: &Value) -> bool {
    !notes(value).is_null()
}

fn notes(value: &Value) -> &Value {
    value.at_path(&["metadata", FIELD])
}

const FIELD: &str = "managedFields";
