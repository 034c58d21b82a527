//! Notes who manages the fields of what is written.
//!
//! Models apimachinery/pkg/util/managedfields and its use in apiserver/pkg/endpoints/handlers.
//! Only objects that a person has written keep such notes: those of controllers and kubelets would
//! be most of what a large cluster holds, and nobody reads them. Invariant: what does not change
//! an object does not change its notes.

use super::Ctx;
use crate::custom::Definition;
use orrery_api::managed::{Manager, Managers, Versions};
use orrery_api::rpc::{Part, Request};
use orrery_api::{Fields, Object, Resource, Value, decode};

/// Who makes a request, as a manager of the fields of `part`; `None` if nobody is to be noted.
pub fn manager(request: &Request, part: Part, is_tracked: bool) -> Option<Manager> {
    let name = match request.manager.as_str() {
        "" if is_tracked => request.agent.clone(),
        "" => return None,
        _ => request.manager.clone(),
    };
    Some(Manager { name, applies: false, subresource: part.name() })
}

/// Takes the notes out of `value`, which `request` makes of `old`, and says how they are to be.
/// A client may write the notes itself, and may have them begun anew. Models FieldManager Update.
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

/// Whether a client wants all notes gone: an empty list, or one with an empty entry.
/// Models isResetManagedFields.
fn is_reset(list: &Value) -> bool {
    matches!(list.items(), [one] if one.as_map().is_some_and(Fields::is_empty))
}

/// Decoding takes an empty list for none, but here it says something: it becomes one with an empty
/// entry, which says the same.
pub fn keep_reset(given: &Value, decoded: &mut Value) {
    if matches!(notes(given), Value::List(list) if list.is_empty()) {
        put(decoded, vec![Fields::new().into()].into());
    }
}

/// What a new object is before anything is said of it.
pub fn nothing(resource: Resource) -> Value {
    let kind = Value::map([
        ("apiVersion", Value::from(resource.api_version())),
        ("kind", resource.info().kind.into()),
    ]);
    decode::examine(resource.ty(), &kind).value
}

/// Writes the notes down.
pub fn put(value: &mut Value, notes: Value) {
    take(value);
    if !notes.is_empty() {
        *value.entry_path(&["metadata", FIELD]) = notes;
    }
}

/// Takes the notes out.
pub fn take(value: &mut Value) -> Value {
    if notes(value).is_null() {
        return Value::Null;
    }
    value.entry("metadata").make_map().remove(FIELD).unwrap_or_default()
}

/// The object that `value` is with these notes. If nothing but the time in them is new, nothing
/// is. Models IgnoreManagedFieldsTimestampsTransformer.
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

/// Whether anybody is noted to manage fields of an object.
pub fn are_any(value: &Value) -> bool {
    !notes(value).is_null()
}

fn notes(value: &Value) -> &Value {
    value.at_path(&["metadata", FIELD])
}

const FIELD: &str = "managedFields";
