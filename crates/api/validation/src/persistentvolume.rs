//! Validation of PersistentVolumes and PersistentVolumeClaims. Models
//! pkg/apis/core/validation/validation.go ValidatePersistentVolume and
//! ValidatePersistentVolumeClaim.

use super::common::{csi_driver_name, one_of, one_of_if_set, positive_quantity, require_fields};
use super::errors::Json;
use super::{Errors, Field, Rules, go, meta, pod, quantity, selector, semantically_equal};
use orrery_api::formats as text;
use orrery_api::{Fields, Quantity, Value};
use orrery_diff::unified as unified_diff;

/// Validators for PersistentVolumes.
pub(super) const RULES: Rules = Rules { create, update, status };
/// Validators for PersistentVolumeClaims.
pub(super) const CLAIM_RULES: Rules = Rules { create: create_claim, update: update_claim, status };

const ACCESS_MODES: [&str; 4] =
    ["ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce", "ReadWriteOncePod"];
const VOLUME_MODES: [&str; 2] = ["Block", "Filesystem"];

/// Volume sources in upstream's order: the field name, its name in error paths, and its required
/// fields. `None` means the source is validated like the pod volume source of the same name.
const SOURCES: [(&str, &str, Option<&[&str]>); 22] = [
    ("hostPath", "hostPath", None),
    ("gcePersistentDisk", "persistentDisk", None),
    ("awsElasticBlockStore", "awsElasticBlockStore", None),
    ("glusterfs", "glusterfs", None),
    ("flocker", "flocker", None),
    ("nfs", "nfs", None),
    ("rbd", "rbd", None),
    ("quobyte", "quobyte", None),
    ("cephfs", "cephfs", None),
    ("iscsi", "iscsi", None),
    ("cinder", "cinder", None),
    ("fc", "fc", None),
    ("flexVolume", "flexVolume", None),
    ("azureFile", "azureFile", Some(&["secretName", "shareName"])),
    ("vsphereVolume", "vsphereVolume", None),
    ("photonPersistentDisk", "photonPersistentDisk", None),
    ("portworxVolume", "portworxVolume", None),
    ("azureDisk", "azureDisk", None),
    ("scaleIO", "scaleIO", None),
    ("local", "local", Some(&["path"])),
    ("storageos", "storageos", None),
    ("csi", "csi", Some(&[])),
];

fn create(volume: &Field, errors: &mut Errors) {
    meta::create(&volume.at("metadata"), false, text::name_is_subdomain, errors);
    spec(&volume.at("spec"), false, errors);
}

/// Models ValidatePersistentVolumeUpdate.
fn update(volume: &Field, old: &Field, errors: &mut Errors) {
    create(volume, errors);
    let spec = volume.at("spec");
    let old_spec = old.at("spec");
    let is_source = |name: &str| SOURCES.iter().any(|(field, ..)| *field == name);
    let sources = |spec: &Value| {
        let fields = spec.as_map().into_iter().flat_map(Fields::iter);
        let sources = fields.filter(|(name, _)| is_source(name));
        Value::from(sources.map(|(name, value)| (name.clone(), value.clone())).collect::<Fields>())
    };
    if !semantically_equal(&sources(spec.value), &sources(old_spec.value)) {
        let source = spec.called("persistentvolumesource", spec.value);
        let render = |spec: &Field| go::indented(&go::VOLUME_SOURCE, spec.value);
        let diff = unified_diff(&render(&old_spec), &render(&spec));
        let reason = "spec.persistentvolumesource is immutable after creation";
        errors.forbidden(&source, &format!("{reason}\n{diff}"));
    }
    super::common::require_immutable(&spec, &old_spec, &["volumeMode"], errors);
    let affinity = spec.at("nodeAffinity");
    let before = old_spec.at("nodeAffinity");
    if before.is_set() && !semantically_equal(affinity.value, before.value) {
        let render = Json(go::compact(&go::VOLUME_NODE_AFFINITY, affinity.value));
        let detail = "field is immutable, except for updating from beta label to GA";
        errors.invalid(&volume.called("nodeAffinity", affinity.value), render, detail);
    }
    meta::update(&volume.at("metadata"), &old.at("metadata"), errors);
}

fn status(object: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&object.at("metadata"), &old.at("metadata"), errors);
    let status = object.at("status");
    for (name, amount) in status.at("capacity").entries() {
        quantity::resource_quantity(&amount, name, errors);
    }
}

/// Models ValidatePersistentVolumeSpec. `is_inline` is set for a VolumeAttachment's
/// `inlineVolumeSpec`, which has no lifecycle of its own.
pub(super) fn spec(spec: &Field, is_inline: bool, errors: &mut Errors) {
    if is_inline {
        inline(spec, errors);
    }
    let modes = spec.at("accessModes");
    if modes.is_empty() {
        errors.required(&modes, "");
    }
    access_modes(&modes, errors);
    let reclaim = spec.at("persistentVolumeReclaimPolicy");
    let affinity = spec.at("nodeAffinity");
    if is_inline {
        if !matches!(reclaim.text(), "" | "Retain") {
            errors.forbidden(&reclaim, "may only be Retain in the context of inline volumes");
        }
        forbid_inline(&affinity, errors);
    } else {
        capacity(&spec.at("capacity"), errors);
        if !reclaim.is_empty() {
            one_of(&reclaim, &["Delete", "Recycle", "Retain"], errors);
        }
        if affinity.is_set() {
            node_affinity(&affinity, errors);
        }
    }
    sources(spec, affinity.is_set(), errors);
    let path = spec.value.at_path(&["hostPath", "path"]).text();
    if path.trim_matches('/').is_empty() && !path.is_empty() && reclaim.text() == "Recycle" {
        errors.forbidden(&reclaim, "may not be 'recycle' for a hostPath mount of '/'");
    }
    class_name(&spec.at("storageClassName"), errors);
    one_of_if_set(&spec.at("volumeMode"), &VOLUME_MODES, errors);
    class_name(&spec.at("volumeAttributesClassName"), errors);
}

fn inline(spec: &Field, errors: &mut Errors) {
    forbid_inline(&spec.at("claimRef"), errors);
    forbid_inline(&spec.at("capacity"), errors);
    let driver = spec.at("csi");
    if !driver.is_set() {
        errors.required(&driver, "has to be specified in the context of inline volumes");
    }
}

fn forbid_inline(field: &Field, errors: &mut Errors) {
    if !field.is_empty() {
        errors.forbidden(field, "may not be specified in the context of inline volumes");
    }
}

fn access_modes(modes: &Field, errors: &mut Errors) {
    for mode in modes.value.items() {
        if !ACCESS_MODES.contains(&mode.text()) {
            errors.not_supported(modes, mode.text(), &ACCESS_MODES);
        }
    }
    let has_any = |candidates: &[&str]| {
        modes.value.items().iter().any(|mode| candidates.contains(&mode.text()))
    };
    let [shared @ .., exclusive] = &ACCESS_MODES;
    if has_any(&[exclusive]) && has_any(shared) {
        errors.forbidden(modes, "may not use ReadWriteOncePod with other access modes");
    }
}

fn capacity(capacity: &Field, errors: &mut Errors) {
    if capacity.is_empty() {
        errors.required(capacity, "");
    }
    if !capacity.at("storage").is_set() || capacity.len() > 1 {
        errors.not_supported(capacity, capacity, &["storage"]);
    }
    for (_, amount) in capacity.entries() {
        if let Some(negative) = Quantity::parse(amount.text()).filter(|amount| amount.is_negative())
        {
            errors.invalid(&amount, negative.value(), "must be a valid resource quantity");
        }
        positive_quantity(&amount, "must be greater than zero", errors);
    }
}

/// Models validateVolumeNodeAffinity.
fn node_affinity(affinity: &Field, errors: &mut Errors) {
    let required = affinity.at("required");
    match required.is_set() {
        true => pod::node_selector(&required, errors),
        false => errors.required(&required, "must specify required node constraints"),
    }
}

fn sources(spec: &Field, has_affinity: bool, errors: &mut Errors) {
    let mut has_source = false;
    for (name, error_path, required) in SOURCES {
        let source = spec.called(error_path, spec.value.at(name));
        if !source.is_set() {
            continue;
        }
        if std::mem::replace(&mut has_source, true) {
            let source = spec.called(name, source.value);
            errors.forbidden(&source, "may not specify more than 1 volume type");
            continue;
        }
        match required {
            Some(fields) => require_fields(&source, fields, errors),
            None => pod::volume_source(name, &source, errors),
        }
        match name {
            "csi" => csi(&source, errors),
            "local" if !has_affinity => {
                errors.required(&spec.at("nodeAffinity"), "Local volume requires node affinity");
            }
            _ => {}
        }
    }
    if !has_source {
        errors.required(spec, "must specify a volume type");
    }
}

/// Models validateCSIPersistentVolumeSource.
fn csi(source: &Field, errors: &mut Errors) {
    const SECRETS: [&str; 4] = [
        "controllerPublishSecretRef",
        "controllerExpandSecretRef",
        "nodePublishSecretRef",
        "nodeExpandSecretRef",
    ];
    csi_driver_name(&source.at("driver"), errors);
    require_fields(source, &["volumeHandle"], errors);
    for secret in SECRETS.map(|name| source.at(name)).iter().filter(|secret| secret.is_set()) {
        require_fields(secret, &["name"], errors);
        let name = secret.at("name");
        let namespace = secret.at("namespace");
        if !name.is_empty() {
            errors.each(&name, text::dns1123_subdomain(name.text()));
        }
        match namespace.is_empty() {
            true => errors.required(&namespace, ""),
            false => errors.each(&namespace, text::dns1123_label(namespace.text())),
        }
    }
}

/// Models ValidateClassName.
fn class_name(name: &Field, errors: &mut Errors) {
    if !name.is_empty() {
        errors.each(name, text::dns1123_subdomain(name.text()));
    }
}

fn create_claim(claim: &Field, errors: &mut Errors) {
    meta::create(&claim.at("metadata"), true, text::name_is_subdomain, errors);
    claim_spec(&claim.at("spec"), errors);
}

/// Models ValidatePersistentVolumeClaimUpdate.
fn update_claim(claim: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&claim.at("metadata"), &old.at("metadata"), errors);
    create_claim(claim, errors);
    let spec = claim.at("spec");
    let old_spec = old.at("spec").value;
    let mut old_masked = old_spec.clone();
    let mut new_masked = spec.value.clone();
    // The binder may set `volumeName` once.
    if old_spec.at("volumeName").is_empty() {
        copy_path(spec.value, &["volumeName"], &mut old_masked);
    }
    if old.value.at_path(&["status", "phase"]).text() == "Bound" {
        copy_path(old_spec, &["resources", "requests", "storage"], &mut new_masked);
        copy_path(old_spec, &["volumeAttributesClassName"], &mut new_masked);
    }
    if check_class_update(claim, old.value, errors) {
        copy_path(old_spec, &["storageClassName"], &mut new_masked);
    }
    if !semantically_equal(&new_masked, &old_masked) {
        let render = |spec: &Value| go::indented(&go::CLAIM_SPEC, spec);
        let diff = unified_diff(&render(&old_masked), &render(&new_masked));
        let reason = "spec is immutable after creation except resources.requests and \
                   volumeAttributesClassName for bound claims";
        errors.forbidden(&spec, &format!("{reason}\n{diff}"));
    }
    let amount = |object: &Value, path: &[&str]| Quantity::parse(object.at_path(path).text());
    let storage = ["resources", "requests", "storage"];
    let smaller = amount(spec.value, &storage) < amount(old_spec, &storage);
    let capacity = amount(old.value, &["status", "capacity", "storage"]);
    // The request may be lowered after a failed expansion, but a volume never shrinks.
    if smaller && amount(spec.value, &storage) <= capacity {
        let resources = spec.at("resources");
        let requests = resources.at("requests");
        errors.forbidden(&requests.at("storage"), "field can not be less than status.capacity");
    }
    let mode = spec.value.at("volumeMode");
    if mode != old_spec.at("volumeMode") {
        errors.invalid(&claim.called("volumeMode", mode), mode, meta::IMMUTABLE);
    }
    let class = spec.at("volumeAttributesClassName");
    let is_applied = !old.value.at_path(&["status", "currentVolumeAttributesClassName"]).is_null();
    if is_applied && class.is_empty() && class.value != old_spec.at("volumeAttributesClassName") {
        let nothing = if class.is_set() { "empty string" } else { "nil" };
        let detail = format!(
            "update to {nothing} is forbidden when status.currentVolumeAttributesClassName is not \
             nil"
        );
        errors.forbidden(&class, &detail);
    }
}

/// Forbids a change of a claim's class annotation, except its removal when the field takes over.
/// Returns whether the field may be set. Models validateStorageClassUpgradeFromAnnotation and
/// validateStorageClassUpgradeFromNil.
fn check_class_update(claim: &Field, old: &Value, errors: &mut Errors) -> bool {
    const KEY: &str = "volume.beta.kubernetes.io/storage-class";
    let metadata = claim.at("metadata");
    let annotations = metadata.at("annotations");
    let annotation = annotations.at(KEY);
    let before = old.at_path(&["metadata", "annotations", KEY]);
    let class = claim.value.at_path(&["spec", "storageClassName"]);
    let may_set = old.at_path(&["spec", "storageClassName"]).is_null()
        && (before.is_null() || before == class);
    let has_moved = may_set && !annotation.is_set();
    if annotation.text() != before.text() && !has_moved {
        errors.invalid(&annotation, annotation.text(), meta::IMMUTABLE);
    }
    may_set
}

/// Models validateDataSource and validateDataSourceRef.
fn data_source(source: &Field, errors: &mut Errors) {
    if !source.is_set() {
        return;
    }
    require_fields(source, &["name", "kind"], errors);
    let group = source.at("apiGroup");
    let kind = source.at("kind").text();
    match group.is_empty() {
        true if kind != "PersistentVolumeClaim" => {
            let detail = "must be 'PersistentVolumeClaim' when referencing the default apiGroup";
            errors.invalid(source, kind, detail);
        }
        true => {}
        false => errors.each(&group, text::dns1123_subdomain(group.text())),
    }
}

/// Copies the value at `path` from `from` to `to`, or removes it from `to` if `from` has none.
fn copy_path(from: &Value, path: &[&str], to: &mut Value) {
    match from.at_path(path) {
        Value::Null => {
            let (last, parent) = path.split_last().expect("paths have a last part");
            if !to.at_path(path).is_null() {
                to.entry_path(parent).make_map().remove(last);
            }
        }
        value => *to.entry_path(path) = value.clone(),
    }
}

/// Models ValidatePersistentVolumeClaimSpec.
pub(super) fn claim_spec(spec: &Field, errors: &mut Errors) {
    let modes = spec.at("accessModes");
    if modes.is_empty() {
        errors.required(&modes, "at least 1 access mode is required");
    }
    selector::label_selector(&spec.at("selector"), errors);
    access_modes(&modes, errors);
    let resources = spec.at("resources");
    let amount = spec.value.at_path(&["resources", "requests", "storage"]);
    let storage = resources.key_called("storage", amount);
    match storage.is_set() {
        false => errors.required(&storage, ""),
        true => {
            let before = errors.len();
            positive_quantity(&storage, "must be greater than zero", errors);
            if errors.len() == before {
                quantity::resource_quantity(&storage, "storage", errors);
            }
        }
    }
    class_name(&spec.at("storageClassName"), errors);
    one_of_if_set(&spec.at("volumeMode"), &VOLUME_MODES, errors);
    let source = spec.at("dataSource");
    let reference = spec.at("dataSourceRef");
    data_source(&source, errors);
    data_source(&reference, errors);
    let parts = ["apiGroup", "kind", "name"];
    let differs = |part: &&str| source.value.at(part) != reference.value.at(part);
    if source.is_set() && reference.is_set() && parts.iter().any(differs) {
        errors.invalid(spec, Json("{}".to_owned()), "must match dataSourceRef");
    }
    class_name(&spec.at("volumeAttributesClassName"), errors);
}

#[cfg(test)]
mod tests {
    use crate::validate_update;
    use orrery_api::Resource;
    use orrery_testkit::document;

    #[test]
    fn bound_claim_request_can_change_only_above_capacity() {
        let claim = |requested: &str| {
            document(&format!(
                "{{metadata: {{name: c, namespace: n, resourceVersion: '7'}}, spec: {{accessModes: \
                 [ReadWriteOnce], resources: {{requests: {{storage: {requested}}}}}}}, status: \
                 {{phase: Bound, capacity: {{storage: 2Gi}}}}}}"
            ))
        };
        let check = |requested, expected: &str| {
            let claims = Resource::PERSISTENTVOLUMECLAIMS;
            let causes = validate_update(claims, &claim(requested), &claim("4Gi"));
            let causes: Vec<String> = causes.iter().map(ToString::to_string).collect();
            assert_eq!(causes.join("\n"), expected, "{requested}");
        };
        let shrinks = "spec.resources.requests.storage: Forbidden: field can not be less than \
                       status.capacity";
        check("8Gi", "");
        check("3Gi", "");
        check("2Gi", shrinks);
        check("1Gi", shrinks);
    }
}
