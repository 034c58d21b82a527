//! Validation of pod updates, including the diff printed for a forbidden change. Models
//! pkg/apis/core/validation/validation.go ValidatePodUpdate.

use super::super::errors::Json;
use super::super::{go, meta, semantically_equal};
use super::{Errors, Field, scheduling};
use orrery_api::formats as text;
use orrery_api::{Value, quote};
use orrery_diff as diff;
use orrery_sim::{VecMap, VecSet};

/// Annotation that marks the mirror pod of a static pod.
pub(super) const MIRROR_ANNOTATION: &str = "kubernetes.io/config.mirror";

/// Error detail for a forbidden spec change; the diff follows it.
const FORBIDDEN_UPDATE: &str = "pod updates may not change fields other than \
    `spec.containers[*].image`,`spec.initContainers[*].image`,`spec.activeDeadlineSeconds`,\
    `spec.tolerations` (only additions to existing tolerations),\
    `spec.terminationGracePeriodSeconds` (allow it to be set to 1 if it was previously negative)";

pub(super) fn update(pod: &Field, old: &Field, errors: &mut Errors) {
    let metadata = pod.at("metadata");
    let spec = pod.at("spec");
    let old_metadata = old.at("metadata");
    let old_spec = old.at("spec");
    meta::update(&metadata, &old_metadata, errors);
    super::metadata_and_spec(pod, errors);
    annotations(&metadata.at("annotations"), &old_metadata.at("annotations"), errors);
    for list in ["containers", "initContainers"] {
        if images(&spec.at(list), &old_spec.at(list), errors).is_err() {
            return;
        }
    }
    if deadline(&spec, &old_spec, errors).is_err() {
        return;
    }
    added_tolerations(&spec.at("tolerations"), &old_spec.at("tolerations"), errors);
    deleted_gates(&spec.at("schedulingGates"), &old_spec.at("schedulingGates"), errors);
    if semantically_equal(spec.value, old_spec.value) {
        return;
    }
    let masked = mask_mutable_fields(&spec, &old_spec, errors);
    if !semantically_equal(&masked, old_spec.value) {
        let old = go::indented_pod_spec(old_spec.value);
        let difference = diff::unified(&old, &go::indented_pod_spec(&masked));
        errors.forbidden(&spec, &format!("{FORBIDDEN_UPDATE}\n{difference}"));
    }
}

/// Validates an update of the `ephemeralcontainers` subresource: containers may be added, but not
/// changed or removed. Models ValidatePodEphemeralContainersUpdate.
pub(crate) fn ephemeral(pod: &Field, old: &Field, errors: &mut Errors) {
    let metadata = pod.at("metadata");
    let old_metadata = old.at("metadata");
    meta::update(&metadata, &old_metadata, errors);
    super::metadata_and_spec(pod, errors);
    annotations(&metadata.at("annotations"), &old_metadata.at("annotations"), errors);
    if !old_metadata.value.at_path(&["annotations", MIRROR_ANNOTATION]).is_null() {
        *errors = Errors::default();
        return errors.forbidden(pod, "static pods do not support ephemeral containers");
    }
    let spec = pod.at("spec");
    let field = spec.at("ephemeralContainers");
    let by_name: VecMap<_, _> =
        field.value.items().iter().map(|new| (new.at("name").text(), new)).collect();
    for container in old.value.at_path(&["spec", "ephemeralContainers"]).items() {
        let name = container.at("name").text();
        let quoted_name = quote(name);
        match by_name.get(name).copied() {
            None => {
                let detail =
                    format!("existing ephemeral containers {quoted_name} may not be removed\n");
                errors.forbidden(&field, &detail);
            }
            Some(new) if !semantically_equal(new, container) => {
                let [old, new] = [container, new].map(go::indented_ephemeral_container);
                let difference = diff::unified(&old, &new);
                let detail = format!(
                    "existing ephemeral containers {quoted_name} may not be changed\n{difference}"
                );
                errors.forbidden(&field, &detail);
            }
            Some(_) => {}
        }
    }
}

/// Forbids changes to the AppArmor and mirror pod annotations. Models
/// ValidatePodSpecificAnnotationUpdates.
pub(super) fn annotations(new: &Field, old: &Field, errors: &mut Errors) {
    let mut check = |key: &str, verb: &str| {
        if key.starts_with(crate::profiles::CONTAINER_APP_ARMOR) {
            errors.forbidden(&new.key(key), &format!("may not {verb} AppArmor annotations"));
        }
        if key == MIRROR_ANNOTATION {
            errors.forbidden(&new.key(key), &format!("may not {verb} mirror pod annotation"));
        }
    };
    for (key, value) in old.entries() {
        if new.value.at(key) != value.value {
            check(key, "remove or update");
        }
    }
    for (key, _) in new.entries() {
        if old.value.at(key).is_null() {
            check(key, "add");
        }
    }
}

/// Marker for an error that ends validation early.
struct Stop;

/// Forbids adding or removing containers, and validates their images. Models
/// ValidateContainerUpdates.
fn images(new: &Field, old: &Field, errors: &mut Errors) -> Result<(), Stop> {
    if new.len() != old.len() {
        errors.forbidden(new, "pod updates may not add or remove containers");
        return Err(Stop);
    }
    for container in new.items() {
        let image = container.at("image");
        if image.is_empty() {
            errors.required(&image, "");
        }
        super::image_whitespace(&container, errors);
    }
    Ok(())
}

/// Allows `activeDeadlineSeconds` to be set or lowered, but not raised or removed.
fn deadline(spec: &Field, old: &Field, errors: &mut Errors) -> Result<(), Stop> {
    let field = spec.at("activeDeadlineSeconds");
    match (field.int(), old.at("activeDeadlineSeconds").int()) {
        (Some(new), old) => {
            if let Some(message) = text::in_range(new, 0, i64::from(i32::MAX)).first() {
                errors.invalid(&field, new, message);
                return Err(Stop);
            }
            if old.is_some_and(|old| old < new) {
                let detail = "must be less than or equal to previous value";
                errors.invalid(&field, new, detail);
                return Err(Stop);
            }
        }
        (None, Some(_)) => {
            let detail = "must not update from a positive integer to nil value";
            errors.invalid(&field, &field, detail);
        }
        (None, None) => {}
    }
    Ok(())
}

/// Models validateOnlyAddedTolerations.
fn added_tolerations(new: &Field, old: &Field, errors: &mut Errors) {
    fn immutable_fields(toleration: &Value) -> [&str; 4] {
        ["key", "operator", "value", "effect"].map(|name| toleration.at(name).text())
    }
    let kept: VecSet<_> = new.value.items().iter().map(immutable_fields).collect();
    if !old.value.items().iter().all(|toleration| kept.contains(&immutable_fields(toleration))) {
        let detail = "existing toleration can not be modified except its tolerationSeconds";
        return errors.forbidden(new, detail);
    }
    scheduling::tolerations(new, errors);
}

/// Models validateOnlyDeletedSchedulingGates.
fn deleted_gates(new: &Field, old: &Field, errors: &mut Errors) {
    let old_names: VecSet<_> =
        old.value.items().iter().map(|gate| gate.at("name").text()).collect();
    for gate in new.items() {
        let name = gate.at("name");
        if !old_names.contains(name.text()) {
            let detail = format!(
                "only deletion is allowed, but found new scheduling gate '{}'",
                name.text()
            );
            errors.forbidden(&name, &detail);
        }
    }
}

/// Returns the new spec with all mutable fields reset to their old values.
fn mask_mutable_fields(spec: &Field, old_spec: &Field, errors: &mut Errors) -> Value {
    let old = old_spec.value;
    let mut masked = spec.value.clone();
    for list in ["containers", "initContainers"] {
        if old.at(list).items().is_empty() {
            continue;
        }
        let pairs = masked.entry(list).make_list().iter_mut().zip(old.at(list).items());
        pairs.for_each(|(new, old)| restore(new, old, "image"));
    }
    for name in ["activeDeadlineSeconds", "schedulingGates", "tolerations"] {
        restore(&mut masked, old, name);
    }
    let grace = "terminationGracePeriodSeconds";
    let was_negative = old.at(grace).as_int().is_some_and(|seconds| seconds < 0);
    if was_negative && masked.at(grace).as_int() == Some(1) {
        restore(&mut masked, old, grace);
    }
    if !old.at("schedulingGates").items().is_empty() {
        mask_gated(&mut masked, spec, old_spec, errors);
    }
    masked
}

fn restore(value: &mut Value, old: &Value, name: &str) {
    match old.at(name) {
        Value::Null if value.at(name).is_null() => {}
        Value::Null => _ = value.make_map().remove(name),
        kept => *value.entry(name) = kept.clone(),
    }
}

/// Validates and masks the node selector and node affinity of a pod with scheduling gates, which
/// may only be narrowed.
fn mask_gated(masked: &mut Value, spec: &Field, old_spec: &Field, errors: &mut Errors) {
    let old = old_spec.value;
    let selector = spec.at("nodeSelector");
    let old_selector = old_spec.at("nodeSelector");
    let is_unchanged =
        |(key, value): (&orrery_api::Str, Field)| selector.value.at(key) == value.value;
    if !old_selector.entries().all(is_unchanged) {
        let detail = "only additions to spec.nodeSelector are allowed (no mutations or deletions)";
        errors.invalid(&selector, &selector, detail);
    }
    restore(masked, old, "nodeSelector");
    let affinity = spec.at("affinity");
    let old_affinity = old.at_path(&["affinity", "nodeAffinity"]);
    if semantically_equal(affinity.value.at("nodeAffinity"), old_affinity) {
        return;
    }
    node_affinity(&affinity.at("nodeAffinity"), old_affinity, errors);
    let others = ["podAffinity", "podAntiAffinity"];
    let no_pod_affinity = others.iter().all(|name| masked.at_path(&["affinity", name]).is_null());
    if old.at("affinity").is_null() && no_pod_affinity {
        restore(masked, old, "affinity");
    } else {
        restore(masked.entry("affinity"), old.at("affinity"), "nodeAffinity");
    }
}

/// Models validateNodeAffinityMutation.
fn node_affinity(new: &Field, old: &Value, errors: &mut Errors) {
    const REQUIRED: &str = "requiredDuringSchedulingIgnoredDuringExecution";
    let old_terms = old.at_path(&[REQUIRED, "nodeSelectorTerms"]).items();
    let required = new.at(REQUIRED);
    let terms = required.at("nodeSelectorTerms");
    if old_terms.is_empty() {
        return;
    }
    if old_terms.len() != terms.len() {
        let detail = "no additions/deletions to non-empty NodeSelectorTerms list are allowed";
        let bad_value = Json(go::list(&go::NODE_SELECTOR_TERM, terms.value));
        return errors.invalid(&terms, bad_value, detail);
    }
    for (term, old) in terms.items().zip(old_terms) {
        if !has_only_additions(term.value, old) {
            let bad_value = Json(go::compact(&go::NODE_SELECTOR_TERM, term.value));
            errors.invalid(
                &term,
                bad_value,
                "only additions are allowed (no mutations or deletions)",
            );
        }
    }
}

/// Models validateNodeSelectorTermHasOnlyAdditions.
fn has_only_additions(new: &Value, old: &Value) -> bool {
    const PARTS: [&str; 2] = ["matchExpressions", "matchFields"];
    let empty = |term: &Value| PARTS.iter().all(|part| term.at(part).items().is_empty());
    let has_old_prefix = |part: &&str| {
        let new = new.at(part).items();
        let old = old.at(part).items();
        new.len() >= old.len() && new.iter().zip(old).all(|(new, old)| semantically_equal(new, old))
    };
    if empty(old) { empty(new) } else { PARTS.iter().all(has_old_prefix) }
}
