//! Validation of pod volumes and of paths within them. Models
//! pkg/apis/core/validation/validation.go ValidateVolumes.

use super::volume_source::{self, SOURCES};
use super::{Errors, Field, dns_label};
use orrery_api::Value;
use orrery_sim::{VecMap, VecSet};

/// Error detail for an invalid file mode.
const INVALID_MODE: &str = "must be a number between 0 and 0777 (octal), both inclusive";

/// Validates a pod's volumes and returns the valid ones by name.
pub(super) fn validate<'a>(
    volumes: &'a Field,
    pod_name: Option<&str>,
    errors: &mut Errors,
) -> VecMap<&'a str, &'a Value> {
    let mut valid = VecMap::new();
    let ephemeral_volumes: VecSet<&str> = (volumes.value.items().iter())
        .filter(|volume| !volume.at("ephemeral").is_null())
        .map(|volume| volume.at("name").text())
        .collect();
    for volume in volumes.value.items().iter().enumerate() {
        let field = volumes.index(volume.0);
        let name = volume.1.at("name").text();
        let before = errors.len();
        source(&field, pod_name, errors);
        if name.is_empty() {
            errors.required(&field.at("name"), "");
        } else {
            dns_label(&field.at("name"), errors);
        }
        if valid.contains_key(name) {
            errors.duplicate(&field.at("name"), name, "");
        }
        if errors.len() == before {
            valid.insert(name, volume.1);
        }
        forbid_ephemeral_claim_ref(&field, &ephemeral_volumes, pod_name, errors);
    }
    valid
}

/// Requires a descending path that does not start with `..`. Models ValidateLocalNonReservedPath.
pub(super) fn local_path(path: &Field, errors: &mut Errors) {
    let text = path.text();
    descending_path(path, text, errors);
    if text.starts_with("..") && !text.starts_with("../") {
        errors.invalid(path, text, "must not start with '..'");
    }
}

/// Requires a relative path without `..` components. Models validateLocalDescendingPath.
pub(crate) fn descending_path(field: &Field, path: &str, errors: &mut Errors) {
    if path.starts_with('/') {
        errors.invalid(field, path, "must be a relative path");
    }
    no_backsteps(field, path, errors);
}

/// Rejects a path with a `..` component. Models validatePathNoBacksteps.
pub(super) fn no_backsteps(field: &Field, path: &str, errors: &mut Errors) {
    if has_backsteps(path) {
        errors.invalid(field, path, "must not contain '..'");
    }
}

/// Returns whether a path has a `..` component.
pub(super) fn has_backsteps(path: &str) -> bool {
    path.split('/').any(|part| part == "..")
}

/// Validates a file mode, if set.
pub(super) fn mode(field: &Field, errors: &mut Errors) {
    if let Some(mode) = field.int().filter(|mode| !(0..=0o777).contains(mode)) {
        errors.invalid(field, mode, INVALID_MODE);
    }
}

/// Requires exactly one volume source and validates it. Models validateVolumeSource.
fn source(volume: &Field, pod_name: Option<&str>, errors: &mut Errors) {
    let mut has_source = false;
    for source in &SOURCES {
        let field = volume.at(source.name);
        if !field.is_set() {
            continue;
        }
        if has_source {
            let field = volume.called(source.forbidden_as, field.value);
            errors.forbidden(&field, "may not specify more than 1 volume type");
        } else {
            has_source = true;
            (source.check)(&volume.called(source.checked_as, field.value), errors);
        }
        if source.name == "iscsi" {
            volume_source::iscsi_name(volume, errors);
        }
        if source.name == "ephemeral" {
            volume_source::ephemeral_name(volume, pod_name, errors);
        }
    }
    if !has_source {
        errors.required(volume, "must specify a volume type");
    }
}

/// Rejects a reference to the claim generated for one of the pod's `ephemeral_volumes`.
fn forbid_ephemeral_claim_ref(
    volume: &Field,
    ephemeral_volumes: &VecSet<&str>,
    pod_name: Option<&str>,
    errors: &mut Errors,
) {
    let claim = volume.at("persistentVolumeClaim");
    let name = claim.at("claimName");
    let (Some(pod), false) = (pod_name, name.is_empty()) else {
        return;
    };
    let volume_name = name.text().strip_prefix(pod).and_then(|rest| rest.strip_prefix('-'));
    if volume_name.is_some_and(|name| ephemeral_volumes.contains(name)) {
        let detail = "must not reference a PVC that gets created for an ephemeral volume";
        errors.invalid(&name, name.text(), detail);
    }
}
