//! JSON patch (RFC 6902).
//!
//! Models github.com/evanphx/json-patch patch.go and its error messages, at the version the API
//! server uses (v4): negative indexes count from the end, `test` treats a missing value as `null`,
//! and `replace` and `copy` accept missing map keys.

use super::PatchError;
use crate::{Str, Value, quote};

/// The maximum number of operations in a patch. Models apiserver maxJSONPatchOperations.
pub(super) const OPERATIONS_MAX: usize = 10_000;

/// The maximum total size of a patch's `copy` operations, in bytes of JSON. Models
/// JSONPatchMaxCopyBytes.
const COPIED_MAX: usize = 3 * 1024 * 1024;

/// The maximum nesting depth of the patched document, the same as for parsed documents.
const DEPTH_MAX: usize = 100;

/// Applies the operations of `patch` to `document`.
pub fn apply(document: &Value, patch: &Value) -> Result<Value, PatchError> {
    let Value::List(operations) = patch else {
        return Err(unmarshal_error(patch, "jsonpatch.Patch"));
    };
    if operations.len() > OPERATIONS_MAX {
        let count = operations.len();
        let text = format!(
            "The allowed maximum operations in a JSON patch is {OPERATIONS_MAX}, got {count}"
        );
        return Err(PatchError::malformed(text));
    }
    let mut document = document.clone();
    let mut copied = 0;
    for operation in operations.iter() {
        if !matches!(operation, Value::Map(_)) {
            return Err(unmarshal_error(operation, "jsonpatch.Operation"));
        }
        apply_operation(&mut document, operation, &mut copied).map_err(PatchError::inapplicable)?;
    }
    Ok(document)
}

/// Returns the error for a `value` that cannot be unmarshaled into `go_type`.
fn unmarshal_error(value: &Value, go_type: &str) -> PatchError {
    let kind = value.go_kind();
    PatchError::malformed(format!("json: cannot unmarshal {kind} into Go value of type {go_type}"))
}

const MISSING: &str = "missing value";

fn apply_operation(
    document: &mut Value,
    operation: &Value,
    copied: &mut usize,
) -> Result<(), String> {
    let kind = operation.at("op").text();
    if !matches!(kind, "add" | "remove" | "replace" | "move" | "copy" | "test") {
        return Err(format!("Unexpected kind: {kind}"));
    }
    let path = pointer_member(operation, kind, "path")?;
    match kind {
        "add" => add(document, path, operation.at("value").clone()),
        "remove" => remove(document, path),
        "replace" => replace(document, path, operation.at("value").clone()),
        "test" => test(document, path, operation.at("value")),
        _ => move_or_copy(document, kind, (pointer_member(operation, kind, "from")?, path), copied),
    }
}

/// Fails if inserting `value` at `path` would exceed the depth limit.
fn check_depth(path: &str, value: &Value) -> Result<(), String> {
    fn fits(value: &Value, levels: usize) -> bool {
        match value {
            Value::List(items) => levels > 0 && items.iter().all(|item| fits(item, levels - 1)),
            Value::Map(map) => levels > 0 && map.iter().all(|(_, item)| fits(item, levels - 1)),
            _ => true,
        }
    }
    let left = DEPTH_MAX.checked_sub(path.matches('/').count());
    let is_within_limit = left.is_some_and(|levels| fits(value, levels));
    if is_within_limit { Ok(()) } else { Err("exceeded max depth".to_owned()) }
}

fn pointer_member<'a>(operation: &'a Value, kind: &str, name: &str) -> Result<&'a str, String> {
    let label = if name == "from" { "from" } else { "path" };
    let failed = || format!("{kind} operation failed to decode {label}: {MISSING}");
    operation.at(name).as_str().ok_or_else(failed)
}

fn add(document: &mut Value, path: &str, value: Value) -> Result<(), String> {
    check_depth(path, &value)?;
    let Some((parent, key)) = parent(document, path) else {
        let path = quote(path);
        return Err(format!(
            "add operation does not apply: doc is missing path: {path}: {MISSING}"
        ));
    };
    put(parent, &key, value).map_err(|reason| format!("error in add for path: '{path}': {reason}"))
}

fn remove(document: &mut Value, path: &str) -> Result<(), String> {
    let Some((parent, key)) = parent(document, path) else {
        let path = quote(path);
        let text = format!("remove operation does not apply: doc is missing path: {path}");
        return Err(format!("{text}: {MISSING}"));
    };
    let taken = take(parent, &key);
    taken.map(drop).map_err(|reason| format!("error in remove for path: '{path}': {reason}"))
}

fn replace(document: &mut Value, path: &str, value: Value) -> Result<(), String> {
    check_depth(path, &value)?;
    if path.is_empty() && matches!(value, Value::Map(_) | Value::List(_)) {
        *document = value;
        return Ok(());
    }
    let missing = |label: &str| {
        format!("replace operation does not apply: doc is missing {label}: {path}: {MISSING}")
    };
    let (parent, key) = parent(document, path).ok_or_else(|| missing("path"))?;
    if matches!(parent, Value::Map(_)) {
        return put(parent, &key, value);
    }
    let slot = find(parent, &key).map_err(|_| missing("key"))?;
    *slot = value;
    Ok(())
}

/// Performs a `move` or `copy` operation.
fn move_or_copy(
    document: &mut Value,
    kind: &str,
    (from, path): (&str, &str),
    copied: &mut usize,
) -> Result<(), String> {
    let missing = |label: &str, path: &str| {
        format!("{kind} operation does not apply: doc is missing {label}path: {path}: {MISSING}")
    };
    let (source, key) = parent(document, from).ok_or_else(|| missing("from ", from))?;
    let value = if kind == "move" {
        take(source, &key)
            .map_err(|reason| format!("error in move for path: '{from}': {reason}"))?
    } else {
        let is_map = matches!(source, Value::Map(_));
        let found = match find(source, &key) {
            Ok(found) => found.clone(),
            Err(_) if is_map => Value::Null,
            Err(reason) => return Err(format!("error in copy for from: '{from}': {reason}")),
        };
        *copied += found.to_json().len();
        if *copied > COPIED_MAX {
            return Err(format!(
                "Unable to complete the copy, the accumulated size increase of copy is {copied}, \
                 exceeding the limit {COPIED_MAX}"
            ));
        }
        found
    };
    check_depth(path, &value)?;
    let (target, key) = parent(document, path).ok_or_else(|| missing("destination ", path))?;
    let failed = |reason: String| match kind {
        "move" => format!("error in move for path: '{path}': {reason}"),
        _ => format!("error while adding value during copy: {reason}"),
    };
    put(target, &key, value).map_err(failed)
}

fn test(document: &mut Value, path: &str, expected: &Value) -> Result<(), String> {
    let failed = || format!("testing value {path} failed: test failed");
    let (parent, key) = parent(document, path).ok_or_else(|| {
        format!("test operation does not apply: is missing path: {path}: {MISSING}")
    })?;
    let found = find(parent, &key).map(|found| &*found).unwrap_or(&Value::Null);
    if json_equal(found, expected) { Ok(()) } else { Err(failed()) }
}

/// Compares values as JSON does, so that 1 equals 1.0.
fn json_equal(a: &Value, b: &Value) -> bool {
    match (a, b) {
        (Value::Int(integer), Value::Float(other)) | (Value::Float(other), Value::Int(integer)) => {
            *integer as f64 == *other
        }
        (Value::List(a), Value::List(b)) => {
            a.len() == b.len() && a.iter().zip(b.iter()).all(|(a, b)| json_equal(a, b))
        }
        (Value::Map(a), Value::Map(b)) => {
            a.len() == b.len()
                && a.iter().all(|(key, a)| b.get(key).is_some_and(|b| json_equal(a, b)))
        }
        _ => a == b,
    }
}

/// Resolves a JSON pointer to its parent container and last token, or `None` if there is no such
/// container.
fn parent<'a>(document: &'a mut Value, path: &str) -> Option<(&'a mut Value, String)> {
    let mut parts = path.split('/').map(|part| part.replace("~1", "/").replace("~0", "~"));
    // A pointer starts with a slash, so the first segment is skipped.
    parts.next()?;
    let mut parts = parts.peekable();
    let mut node = document;
    let mut part = parts.next()?;
    loop {
        if !matches!(node, Value::Map(_) | Value::List(_)) {
            return None;
        }
        if parts.peek().is_none() {
            return Some((node, part));
        }
        node = find(node, &part).ok()?;
        part = parts.next()?;
    }
}

fn find<'a>(parent: &'a mut Value, key: &str) -> Result<&'a mut Value, String> {
    match parent {
        Value::Map(_) => {
            let missing = || format!("unable to get nonexistent key: {key}: {MISSING}");
            parent.make_map().get_mut(key).ok_or_else(missing)
        }
        _ => {
            let items = parent.make_list();
            let at = index(key, items.len(), items.len().saturating_sub(1))?;
            items.get_mut(at).ok_or_else(|| out_of_range(key))
        }
    }
}

fn put(parent: &mut Value, key: &str, value: Value) -> Result<(), String> {
    match parent {
        Value::Map(_) => _ = parent.make_map().insert(Str::from(key), value),
        _ => {
            let items = parent.make_list();
            if key == "-" {
                items.push(value);
            } else {
                let at = index(key, items.len() + 1, items.len())?;
                items.insert(at, value);
            }
        }
    }
    Ok(())
}

fn take(parent: &mut Value, key: &str) -> Result<Value, String> {
    match parent {
        Value::Map(_) => {
            let missing = || format!("Unable to remove nonexistent key: {key}: {MISSING}");
            parent.make_map().remove(key).ok_or_else(missing)
        }
        _ => {
            let items = parent.make_list();
            if items.is_empty() {
                return Err(out_of_range(key));
            }
            let at = index(key, items.len(), items.len() - 1)?;
            Ok(items.remove(at))
        }
    }
}

/// Parses a list index. Negative indexes count back from `len`.
fn index(key: &str, len: usize, max: usize) -> Result<usize, String> {
    let syntax_error = |_| format!("strconv.Atoi: parsing {}: invalid syntax", quote(key));
    let number: i64 = key.parse().map_err(syntax_error)?;
    let at = if number < 0 { number + len as i64 } else { number };
    usize::try_from(at).ok().filter(|at| *at <= max).ok_or_else(|| out_of_range(key))
}

fn out_of_range(key: &str) -> String {
    format!("Unable to access invalid index: {key}: invalid index referenced")
}
