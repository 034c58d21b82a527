//! Validation of ObjectMeta: names, labels, annotations, owner references and finalizers.
//!
//! Models apimachinery/pkg/api/validation/objectmeta.go and the stricter wrapper in
//! pkg/apis/core/validation/validation.go.

use super::errors::Json;
use super::{Errors, Field, go};
use orrery_api::Value;
use orrery_api::formats::{self as text, NameCheck};
use orrery_sim::VecSet;

/// Maximum total size of all annotation keys and values.
const ANNOTATIONS_BYTES_MAX: usize = 256 * 1024;

/// Error message for a change to an immutable field.
pub(crate) const IMMUTABLE: &str = "field is immutable";

/// Error message for a negative number.
pub(crate) const NEGATIVE: &str = "must be greater than or equal to 0";

/// Validates metadata on create, after the name has been generated. Models ValidateObjectMeta.
pub(crate) fn create(meta: &Field, namespaced: bool, name_check: NameCheck, errors: &mut Errors) {
    let generate_name = meta.at("generateName");
    if !generate_name.is_empty() {
        errors.each(&generate_name, name_check(generate_name.text(), true));
    }
    let name = meta.at("name");
    if name.is_empty() {
        errors.required(&name, "name or generateName is required");
    } else {
        errors.each(&name, name_check(name.text(), false));
    }
    let namespace = meta.at("namespace");
    match (namespaced, namespace.is_empty()) {
        (true, true) => errors.required(&namespace, ""),
        (true, false) => errors.each(&namespace, text::dns1123_label(namespace.text())),
        (false, true) => {}
        (false, false) => errors.forbidden(&namespace, "not allowed on this type"),
    }
    not_negative(&meta.at("generation"), errors);
    labels(&meta.at("labels"), errors);
    annotations(&meta.at("annotations"), errors);
    owners(&meta.at("ownerReferences"), errors);
    let finalizers = meta.at("finalizers");
    finalizer_names(&finalizers, errors);
    standard_finalizers(&finalizers, errors);
}

/// Validates a metadata update. Models ValidateObjectMetaUpdate, except that the storage layer
/// ensures there is a resource version.
pub(crate) fn update(meta: &Field, old: &Field, errors: &mut Errors) {
    let finalizers = meta.at("finalizers");
    if old.at("deletionTimestamp").is_set() {
        no_new_finalizers(&finalizers, &old.at("finalizers"), errors);
    }
    let generation = meta.at("generation");
    if generation.int().unwrap_or(0) < old.at("generation").int().unwrap_or(0) {
        errors.invalid(&generation, &generation, "must not be decremented");
    }
    const IMMUTABLE_FIELDS: [&str; 6] = [
        "name",
        "namespace",
        "uid",
        "creationTimestamp",
        "deletionTimestamp",
        "deletionGracePeriodSeconds",
    ];
    for (at, name) in IMMUTABLE_FIELDS.into_iter().enumerate() {
        let new = meta.at(name);
        let old = old.at(name);
        if new.value != old.value {
            // The first three fields are strings, so an unset value prints as `""`, not `null`.
            match at < 3 {
                true => errors.invalid(&new, new.text(), IMMUTABLE),
                false => errors.invalid(&new, &new, IMMUTABLE),
            }
        }
    }
    labels(&meta.at("labels"), errors);
    annotations(&meta.at("annotations"), errors);
    owners(&meta.at("ownerReferences"), errors);
    standard_finalizers(&finalizers, errors);
}

/// Validates labels, or any map with the same syntax. Models ValidateLabels.
pub(crate) fn labels(labels: &Field, errors: &mut Errors) {
    for (key, value) in labels.entries() {
        errors.each_of(labels, key, text::qualified_name(key));
        errors.each_of(labels, value.text(), text::label_value(value.text()));
    }
}

/// Models ValidateAnnotations. Keys follow the syntax of label keys, ignoring case.
pub(crate) fn annotations(annotations: &Field, errors: &mut Errors) {
    let mut bytes = 0;
    for (key, value) in annotations.entries() {
        let lower = match key.bytes().any(|b| b.is_ascii_uppercase()) {
            true => text::qualified_name(&key.to_lowercase()),
            false => text::qualified_name(key),
        };
        errors.each_of(annotations, key, lower);
        bytes += key.len() + value.text().len();
    }
    if bytes > ANNOTATIONS_BYTES_MAX {
        errors.too_long(annotations, ANNOTATIONS_BYTES_MAX);
    }
}

/// Models ValidateNonnegativeField.
pub(crate) fn not_negative(field: &Field, errors: &mut Errors) {
    if let Some(number) = field.int().filter(|number| *number < 0) {
        errors.invalid(field, number, NEGATIVE);
    }
}

/// Requires a standard Kubernetes finalizer or a fully qualified name. Models
/// validateFinalizerName.
pub(crate) fn finalizer(field: &Field, name: &str, errors: &mut Errors) {
    errors.each_of(field, name, text::qualified_name(name));
    standard_finalizer(field, name, errors);
}

fn finalizer_names(finalizers: &Field, errors: &mut Errors) {
    let mut names = finalizers.value.items().iter().map(Value::text);
    for name in names.clone() {
        errors.each_of(finalizers, name, text::qualified_name(name));
    }
    let orphan = "orphan";
    let foreground = "foregroundDeletion";
    if names.clone().any(|name| name == orphan) && names.any(|name| name == foreground) {
        let detail = format!("finalizer {orphan} and {foreground} cannot be both set");
        errors.invalid(finalizers, finalizers, detail);
    }
}

fn standard_finalizers(finalizers: &Field, errors: &mut Errors) {
    if errors.any_finalizer {
        return;
    }
    for finalizer in finalizers.items() {
        standard_finalizer(&finalizer, finalizer.text(), errors);
    }
}

/// Models validateKubeFinalizerName.
fn standard_finalizer(field: &Field, name: &str, errors: &mut Errors) {
    let standard = matches!(name, "kubernetes" | "orphan" | "foregroundDeletion");
    if !name.contains('/') && !standard {
        let detail = "name is neither a standard finalizer name nor is it fully qualified";
        errors.invalid(field, name, detail);
    }
}

fn no_new_finalizers(new: &Field, old: &Field, errors: &mut Errors) {
    let names = |field: &Field| -> VecSet<_> {
        field.value.items().iter().map(|name| name.text().to_owned()).collect()
    };
    let new_names = names(new);
    let old_names = names(old);
    let mut added = new_names.iter().filter(|name| !old_names.contains(*name)).peekable();
    if added.peek().is_some() {
        let names: Vec<_> = added.map(|name| orrery_api::quote(name)).collect();
        let detail = format!(
            "no new finalizers can be added if the object is being deleted, found new finalizers \
             []string{{{}}}",
            names.join(", ")
        );
        errors.forbidden(new, &detail);
    }
}

/// Models ValidateOwnerReferences.
fn owners(owners: &Field, errors: &mut Errors) {
    let mut controller: Option<String> = None;
    for owner in owners.value.items() {
        let reference = Field::called(owners, "", owner);
        owner_reference(owners, &reference, errors);
        if owner.at("controller").as_bool() != Some(true) {
            continue;
        }
        let name = format!("{}/{}", owner.at("kind").text(), owner.at("name").text());
        match &controller {
            Some(first) => {
                let detail = format!(
                    "Only one reference can have Controller set to true. Found \"true\" in \
                     references for {first} and {name}"
                );
                let all = go::list(&go::OWNER_REFERENCE, owners.value);
                errors.invalid(owners, Json(all), detail);
            }
            None => controller = Some(name),
        }
    }
}

/// Validates one owner reference. Errors use the path of the list, without an index.
fn owner_reference(owners: &Field, owner: &Field, errors: &mut Errors) {
    let value = owner.value;
    let api_version = value.at("apiVersion").text();
    let version = match api_version.split_once('/') {
        Some((_, version)) if version.contains('/') => "",
        Some((_, version)) => version,
        None => api_version,
    };
    if version.is_empty() {
        let field = owners.called("apiVersion", value.at("apiVersion"));
        errors.invalid(&field, api_version, "version must not be empty");
    }
    for name in ["kind", "name", "uid"] {
        if value.at(name).is_empty() {
            errors.invalid(&owners.called(name, value.at(name)), "", "must not be empty");
        }
    }
    if api_version == "v1" && value.at("kind").text() == "Event" {
        let bad_value = Json(go::compact(&go::OWNER_REFERENCE, value));
        errors.invalid(owners, bad_value, "/v1, Kind=Event is disallowed from being an owner");
    }
}
