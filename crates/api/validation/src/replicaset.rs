//! Validation of ReplicaSets, including the pod template checks shared with Deployments. Models
//! pkg/apis/apps/validation/validation.go ValidateReplicaSet.

use super::meta::not_negative;
use super::{Errors, Field, Rules, meta, pod, selector, semantically_equal};
use orrery_api::formats as text;

pub(super) const RULES: Rules = Rules { create, update, status };

fn create(set: &Field, errors: &mut Errors) {
    meta::create(&set.at("metadata"), true, text::name_is_subdomain, errors);
    spec(&set.at("spec"), errors);
}

fn update(set: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&set.at("metadata"), &old.at("metadata"), errors);
    spec(&set.at("spec"), errors);
    immutable_selector(set, old, errors);
}

/// Models ValidateReplicaSetStatus. Also used for ReplicationControllers.
pub(super) fn status(set: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&set.at("metadata"), &old.at("metadata"), errors);
    let status = set.at("status");
    const COUNTS: [&str; 5] = [
        "replicas",
        "fullyLabeledReplicas",
        "readyReplicas",
        "availableReplicas",
        "observedGeneration",
    ];
    COUNTS.iter().for_each(|name| not_negative(&status.at(name), errors));
    not_negative(&status.at("terminatingReplicas"), errors);
    let count = |name| status.at(name).int().unwrap_or(0);
    for name in ["fullyLabeledReplicas", "readyReplicas", "availableReplicas"] {
        if count(name) > count("replicas") {
            let field = status.at(name);
            errors.invalid(&field, count(name), "cannot be greater than status.replicas");
        }
    }
    if count("availableReplicas") > count("readyReplicas") {
        let field = status.at("availableReplicas");
        errors.invalid(&field, count("availableReplicas"), "cannot be greater than readyReplicas");
    }
}

/// Rejects changes to `spec.selector`, which would orphan existing pods.
pub(super) fn immutable_selector(object: &Field, old: &Field, errors: &mut Errors) {
    let spec = object.at("spec");
    let selector = spec.at("selector");
    if !semantically_equal(selector.value, old.value.at_path(&["spec", "selector"])) {
        errors.invalid(&selector, selector::to_json(&selector), meta::IMMUTABLE);
    }
}

/// Validates the pod template and that the selector matches it. Models
/// ValidatePodTemplateSpecForReplicaSet.
pub(super) fn template(spec: &Field, errors: &mut Errors) {
    let template = spec.at("template");
    selector::matches_template(&spec.at("selector"), &template, errors);
    pod::template(&template, errors);
    long_running_pod_spec(&template.at("spec"), "ReplicaSet", errors);
}

/// Requires a pod spec to have `restartPolicy: Always` and no `activeDeadlineSeconds`.
pub(super) fn long_running_pod_spec(spec: &Field, owner_kind: &str, errors: &mut Errors) {
    let policy = spec.at("restartPolicy");
    if policy.text() != "Always" {
        errors.not_supported(&policy, policy.text(), &["Always"]);
    }
    let deadline = spec.at("activeDeadlineSeconds");
    if deadline.is_set() {
        let detail = format!("activeDeadlineSeconds in {owner_kind} is not Supported");
        errors.forbidden(&deadline, &detail);
    }
}

/// Models ValidateReplicaSetSpec.
fn spec(spec: &Field, errors: &mut Errors) {
    not_negative(&spec.at("replicas"), errors);
    not_negative(&spec.at("minReadySeconds"), errors);
    if selector::workload_selector(&spec.at("selector"), errors) {
        template(spec, errors);
    }
}
