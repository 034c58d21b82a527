//! Applies a strategic merge patch to a document. Models mergeMap and mergeSlice.
//!
//! When two patches are combined, the document is itself a patch; directives are then preserved
//! instead of executed.

use super::order::{ItemPositions, interleaved, partition, sorted};
use super::{
    DELETE, DELETE_FROM_LIST, PATCH, PatchError, PatchSchema, PatchStrategy, REPLACE, RETAIN_KEYS,
    SET_ORDER, item_kind, merge_key_value, same_kind,
};
use crate::{Fields, Str, Value};

/// The kind of document that a patch is merged into.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum MergeTarget {
    /// An object: directives are executed, and deleting a missing field is a no-op.
    Object,
    /// Another patch: directives and deletions are preserved.
    Patch,
}

/// Merges `patch` into `original`.
pub(super) fn maps(
    mut original: Fields,
    mut patch: Fields,
    schema: PatchSchema,
    target: MergeTarget,
) -> Result<Fields, PatchError> {
    if let Some(directive) = patch.get(PATCH).cloned() {
        return apply_patch_directive(directive.text(), patch);
    }
    retain_keys(&mut original, &mut patch, target)?;
    merge_ordered_lists(&mut original, &mut patch, schema, target)?;
    for (key, change) in patch.iter() {
        merge_field(&mut original, key, change, schema, target)?;
    }
    Ok(original)
}

fn apply_patch_directive(directive: &str, mut patch: Fields) -> Result<Fields, PatchError> {
    match directive {
        REPLACE => {
            patch.remove(PATCH);
            Ok(patch)
        }
        DELETE => Ok(Fields::new()),
        other => Err(unknown_directive(other, &patch.into())),
    }
}

fn unknown_directive(directive: &str, item: &Value) -> PatchError {
    let item = super::super::printed(item);
    PatchError::inapplicable(format!("unknown patch type: {directive} in map: {item}"))
}

/// Removes the fields that `$retainKeys` does not list. Models applyRetainKeysDirective.
fn retain_keys(
    original: &mut Fields,
    patch: &mut Fields,
    target: MergeTarget,
) -> Result<(), PatchError> {
    let Some(directive) = patch.remove(RETAIN_KEYS) else {
        return Ok(());
    };
    if target == MergeTarget::Patch {
        if !original.contains_key(RETAIN_KEYS) {
            original.insert(RETAIN_KEYS, directive);
        }
        return Ok(());
    }
    let malformed = || PatchError::malformed("invalid patch format of retainKeys");
    if !matches!(directive, Value::List(_)) {
        return Err(malformed());
    }
    let is_retained = |key: &str| directive.items().iter().any(|name| name.as_str() == Some(key));
    let is_directive = |key: &str| key.starts_with(DELETE_FROM_LIST) || key.starts_with(SET_ORDER);
    let is_unlisted =
        |(key, value): (&Str, &Value)| !value.is_null() && !is_directive(key) && !is_retained(key);
    if patch.iter().any(is_unlisted) {
        return Err(malformed());
    }
    original.retain(|key, _| is_retained(key));
    Ok(())
}

/// Merges the lists that have a `$setElementOrder` directive. Models mergePatchIntoOriginal.
fn merge_ordered_lists(
    original: &mut Fields,
    patch: &mut Fields,
    schema: PatchSchema,
    target: MergeTarget,
) -> Result<(), PatchError> {
    let is_order = |(key, _): &(&Str, &Value)| key.starts_with(SET_ORDER);
    let directives: Vec<Str> = patch.iter().filter(is_order).map(|(key, _)| key.clone()).collect();
    for directive in directives {
        let order = patch.remove(&directive).unwrap_or_default();
        let malformed = || PatchError::malformed("invalid patch format of setElementOrder list");
        if target == MergeTarget::Patch {
            match original.get(&directive) {
                Some(existing) if *existing != order => return Err(malformed()),
                Some(_) => {}
                None => _ = original.insert(directive.clone(), order.clone()),
            }
        }
        let order = expect_list(&order)?;
        let key = directive.strip_prefix(SET_ORDER).and_then(|rest| rest.strip_prefix('/'));
        let key = key.ok_or_else(malformed)?;
        let (inner, strategy, _) = schema.field(key);
        let merge_key = if let PatchStrategy::Merge(key) = strategy { key } else { "" };
        let old = original.get(key).cloned();
        let new = patch.remove(key);
        old.iter().chain(&new).try_for_each(|list| expect_list(list).map(drop))?;
        check_order(new.as_ref().map_or(&[], Value::items), order, merge_key)?;
        let merged = match (&old, &new) {
            (None, None) => continue,
            (Some(old), None) => old.items().to_vec(),
            (None, Some(new)) if target == MergeTarget::Object => {
                strip_directives(new).items().to_vec()
            }
            (None, Some(new)) => new.items().to_vec(),
            (Some(old), Some(new)) => list(old.items(), new.items(), inner, strategy, target)?,
        };
        let old = mutated_original(
            old.as_ref().map_or(&[][..], Value::items),
            new.as_ref().map_or(&[][..], Value::items),
            merge_key,
        )?;
        let old = &old[..];
        let (patch_items, server_only) = partition(merged, order, merge_key)?;
        let patch_items = sorted(patch_items, order, merge_key)?;
        let server_only = sorted(server_only, old, merge_key)?;
        original.insert(key, interleaved(server_only, patch_items, old, merge_key)?.into());
    }
    Ok(())
}

/// Returns the original list as upstream's in-place merge leaves it, which determines the final
/// order: deletions free slots in the Go slice, and added items fill as many of them as they can.
fn mutated_original(old: &[Value], new: &[Value], key: &str) -> Result<Vec<Value>, PatchError> {
    let is_deletion = |item: &&Value| item.at(PATCH).text() == DELETE;
    let (deleted, plain): (Vec<&Value>, Vec<&Value>) = new.iter().partition(is_deletion);
    if key.is_empty() || deleted.is_empty() {
        return Ok(old.to_vec());
    }
    let deleted_index = ItemPositions::of(&deleted.into_iter().cloned().collect::<Vec<_>>(), key)?;
    let existing = ItemPositions::of(old, key)?;
    let mut remaining: Vec<Value> =
        old.iter().filter(|item| deleted_index.get(item, key).is_none()).cloned().collect();
    let added = plain.into_iter().filter(|item| existing.get(item, key).is_none());
    remaining.extend(added.take(old.len() - remaining.len()).cloned());
    Ok(remaining)
}

/// Checks that the patch's items are a subsequence of the `$setElementOrder` list. Models
/// validatePatchWithSetOrderList.
fn check_order(items: &[Value], order: &[Value], key: &str) -> Result<(), PatchError> {
    if items.is_empty() || order.is_empty() {
        return Ok(());
    }
    let mut rest = order.iter();
    for item in items.iter().filter(|item| item.at(PATCH).is_null()) {
        let id = merge_key_value(item, key)?;
        let mut is_next = |entry: &Value| match merge_key_value(entry, key) {
            Ok(other) => (other == id).then_some(Ok(())),
            Err(error) => Some(Err(error)),
        };
        let Some(found) = rest.find_map(&mut is_next) else {
            let printed = |list: &[Value]| super::super::printed(&list.to_vec().into());
            let text = format!(
                "The order in patch list:\n{}\n doesn't match {SET_ORDER} list:\n{}\n",
                printed(items),
                printed(order)
            );
            return Err(PatchError::inapplicable(text));
        };
        found?;
    }
    Ok(())
}

/// Returns the items of `value`, or an error if it is not a list.
fn expect_list(value: &Value) -> Result<&[Value], PatchError> {
    let go_type = match value {
        Value::List(items) => return Ok(items),
        Value::Null => "%!s(<nil>)",
        Value::Bool(_) => "bool",
        Value::Int(_) => "int64",
        Value::Float(_) => "float64",
        Value::Str(_) => "string",
        Value::Map(_) => "map[string]interface {}",
    };
    let text = format!("expected a []interface {{}}, but received a {go_type}");
    Err(PatchError::inapplicable(text))
}

fn merge_field(
    original: &mut Fields,
    key: &Str,
    change: &Value,
    schema: PatchSchema,
    target: MergeTarget,
) -> Result<(), PatchError> {
    let mut key = key.as_str();
    let mut deletes = false;
    if key.starts_with(DELETE_FROM_LIST) {
        if target == MergeTarget::Patch {
            original.insert(key, change.clone());
            return Ok(());
        }
        let name = key.strip_prefix(DELETE_FROM_LIST).and_then(|rest| rest.strip_prefix('/'));
        let malformed = || PatchError::malformed("invalid patch format of primitive list");
        (key, deletes) = (name.ok_or_else(malformed)?, true);
    }
    if change.is_null() {
        original.remove(key);
        if target == MergeTarget::Object {
            return Ok(());
        }
    }
    let old = original.get(key).cloned();
    let merged = match old {
        Some(old) if same_kind(&old, change) && !schema.replaces_map(key) => {
            let (inner, strategy, _) = schema.field(key);
            match (&old, change) {
                (Value::Map(old), Value::Map(change)) => {
                    maps((**old).clone(), (**change).clone(), inner, target)?.into()
                }
                (Value::List(old), Value::List(change)) if deletes => {
                    item_kind(&[old, change])?;
                    delete_scalars(old, change)?
                }
                (Value::List(old), Value::List(change)) => {
                    list(old, change, inner, strategy, target)?.into()
                }
                _ => change.clone(),
            }
        }
        _ if deletes => return Ok(()),
        _ if target == MergeTarget::Object => strip_directives(change),
        _ => change.clone(),
    };
    original.insert(key, merged);
    Ok(())
}

/// Strips directives and null fields from a newly added value.
fn strip_directives(value: &Value) -> Value {
    match value {
        Value::Map(fields) => {
            let kept =
                fields.iter().filter(|(key, value)| !key.starts_with('$') && !value.is_null());
            kept.map(|(key, value)| (key.clone(), strip_directives(value)))
                .collect::<Fields>()
                .into()
        }
        Value::List(items) => {
            items.iter().filter(|item| item.at(PATCH).is_null()).map(strip_directives).collect()
        }
        scalar => scalar.clone(),
    }
}

/// Returns the scalar list `items` without the values in `deleted`.
fn delete_scalars(items: &[Value], deleted: &[Value]) -> Result<Value, PatchError> {
    let positions = ItemPositions::of(deleted, "")?;
    Ok(items.iter().filter(|item| positions.get(item, "").is_none()).cloned().collect())
}

/// Models mergeSliceHandler and mergeSlice.
fn list(
    old: &[Value],
    change: &[Value],
    schema: PatchSchema,
    strategy: PatchStrategy,
    target: MergeTarget,
) -> Result<Vec<Value>, PatchError> {
    let PatchStrategy::Merge(key) = strategy else {
        let keep = |item: &Value| {
            if target == MergeTarget::Object { strip_directives(item) } else { item.clone() }
        };
        return Ok(change.iter().map(keep).collect());
    };
    let kind = item_kind(&[old, change])?;
    if kind.is_none() {
        return Ok(Vec::new());
    }
    let (old, change, merged) = if kind == Some("object") && !key.is_empty() {
        let (old, change) = apply_list_directives(old, change, key)?;
        let merged = items(old.clone(), &change, schema, key, target)?;
        (old, change, merged)
    } else {
        let mut seen = ItemPositions::of(&[], "")?;
        let mut merged = Vec::new();
        for value in old.iter().chain(change) {
            if seen.get(value, "").is_none() {
                seen.add(value, "", merged.len());
                merged.push(value.clone());
            }
        }
        (old.to_vec(), change.to_vec(), merged)
    };
    let key = if kind == Some("object") { key } else { "" };
    let (patch_items, server_only) = partition(merged, &change, key)?;
    let patch_items = sorted(patch_items, &change, key)?;
    let server_only = sorted(server_only, &old, key)?;
    interleaved(server_only, patch_items, &old, key)
}

/// Executes the `$patch` directives in a list. Returns the remaining original items and the patch's
/// non-directive items. Models mergeSliceWithSpecialElements.
fn apply_list_directives(
    old: &[Value],
    change: &[Value],
    key: &str,
) -> Result<(Vec<Value>, Vec<Value>), PatchError> {
    let mut deleted = Vec::new();
    let mut plain = Vec::new();
    let mut replace = false;
    for item in change {
        match item.at(PATCH) {
            Value::Null => plain.push(item.clone()),
            Value::Str(directive) if directive == DELETE => {
                merge_key_value(item, key)?;
                deleted.push(item.clone());
            }
            Value::Str(directive) if directive == REPLACE => replace = true,
            Value::Str(directive) if directive == "merge" => {
                let text = "merging lists cannot yet be specified in the patch";
                return Err(PatchError::inapplicable(text));
            }
            // Upstream formats the directive with `%s`, which prints a non-string as `%!s(…)`.
            Value::Int(number) => {
                return Err(unknown_directive(&format!("%!s(int64={number})"), item));
            }
            Value::Bool(flag) => {
                return Err(unknown_directive(&format!("%!s(bool={flag})"), item));
            }
            other => return Err(unknown_directive(&super::super::printed(other), item)),
        }
    }
    if replace {
        return Ok((plain, Vec::new()));
    }
    let deleted_index = ItemPositions::of(&deleted, key)?;
    let remaining =
        old.iter().filter(|item| deleted_index.get(item, key).is_none()).cloned().collect();
    Ok((remaining, plain))
}

/// Models mergeSliceWithoutSpecialElements.
fn items(
    mut merged: Vec<Value>,
    change: &[Value],
    schema: PatchSchema,
    key: &str,
    target: MergeTarget,
) -> Result<Vec<Value>, PatchError> {
    let mut positions = ItemPositions::of(&merged, key)?;
    for item in change {
        merge_key_value(item, key)?;
        match positions.get(item, key) {
            Some(at) => {
                let old = merged[at].as_map().cloned().unwrap_or_default();
                let new = item.as_map().cloned().unwrap_or_default();
                merged[at] = maps(old, new, schema, target)?.into();
            }
            None => {
                positions.add(item, key, merged.len());
                let item = if target == MergeTarget::Object {
                    strip_directives(item)
                } else {
                    item.clone()
                };
                merged.push(item);
            }
        }
    }
    Ok(merged)
}
