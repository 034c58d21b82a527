//! Validation of in-place pod resize. Models pkg/apis/core/validation/validation.go
//! ValidatePodResize.

use super::super::{meta, semantically_equal};
use super::update::MIRROR_ANNOTATION;
use super::{Errors, Field};
use orrery_api::qos::QosClass;
use orrery_api::{Fields, Value};

/// Resources that can be resized in place.
const RESIZABLE: [&str; 2] = ["cpu", "memory"];

/// Validates an update of the `resize` subresource, which may change only container resources,
/// pod-level resources and resize policies.
pub(crate) fn resize(pod: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&pod.at("metadata"), &old.at("metadata"), errors);
    super::metadata_and_spec(pod, errors);
    if let Some(reason) = unresizable_reason(old.value) {
        *errors = Errors::default();
        return errors.forbidden(pod, reason);
    }
    let spec = pod.at("spec");
    let old_spec = old.at("spec");
    let class = old.value.at_path(&["status", "qosClass"]).text();
    if class != QosClass::of_value(spec.value).as_str() {
        errors.invalid(&spec, class, "Pod QOS Class may not change as a result of resizing");
    }
    if !is_supported(old.value) {
        errors.forbidden(&spec, "Pod running on node without support for resize");
    }
    pod_level_resources(&spec, &old_spec, errors);
    if !container_ordering(&spec, &old_spec, errors) {
        return;
    }
    for list in ["initContainers", "containers"] {
        for (new, old) in spec.at(list).items().zip(old_spec.at(list).items()) {
            let new = new.at("resources");
            let old = old.value.at("resources");
            forbid_removal(&new, old, "resource", errors);
        }
    }
    for (new, old) in spec.at("containers").items().zip(old_spec.at("containers").items()) {
        if !equal_ignoring_resizable(new.value, old.value) {
            errors.forbidden(&spec, "only cpu and memory resources are mutable");
        }
    }
    for (new, old) in spec.at("initContainers").items().zip(old_spec.at("initContainers").items()) {
        init_container(&new, old.value, errors);
    }
}

/// Returns the reason why a pod can never be resized, if any.
fn unresizable_reason(old: &Value) -> Option<&'static str> {
    if !old.at_path(&["metadata", "annotations", MIRROR_ANNOTATION]).is_null() {
        return Some("static pods cannot be resized");
    }
    let is_windows = old.at_path(&["spec", "os", "name"]).text() == "windows";
    is_windows.then_some("windows pods cannot be resized")
}

/// Returns whether the kubelet supports resize, judging by the resources in the first running
/// container's status. True if none is running. Models isPodResizeRequestSupported.
fn is_supported(old: &Value) -> bool {
    let mut statuses = old.at_path(&["status", "containerStatuses"]).items().iter();
    let running = statuses.find(|status| !status.at_path(&["state", "running"]).is_null());
    running.is_none_or(|status| !status.at("resources").is_null())
}

/// Models validatePodLevelResourcesResize.
fn pod_level_resources(spec: &Field, old_spec: &Field, errors: &mut Errors) {
    let new = spec.at("resources");
    let old = old_spec.value.at("resources");
    if !old.is_null() {
        if new.value.is_null() {
            return errors.forbidden(&new, "pod-level resources cannot be removed");
        }
        forbid_removal(&new, old, "pod-level resource", errors);
    }
    if !semantically_equal(&non_resizable(new.value), &non_resizable(old)) {
        errors.forbidden(spec, "only cpu and memory resources are mutable at pod-level");
    }
}

/// Rejects the removal of a request or limit. Models validateContainerResize.
fn forbid_removal(new: &Field, old: &Value, subject: &str, errors: &mut Errors) {
    for list in ["requests", "limits"] {
        let mut names = old.at(list).as_map().into_iter().flat_map(Fields::iter);
        if names.any(|(name, _)| new.value.at_path(&[list, name]).is_null()) {
            errors.forbidden(&new.at(list), &format!("{subject} {list} cannot be removed"));
        }
    }
}

/// Rejects added, removed, renamed or reordered containers, and returns true if there are none.
/// Models validatePodResizeContainerOrdering.
fn container_ordering(spec: &Field, old_spec: &Field, errors: &mut Errors) -> bool {
    let mut all_same = true;
    for list in ["containers", "initContainers"] {
        let new = spec.at(list);
        let old = old_spec.at(list);
        if new.len() != old.len() {
            errors.forbidden(&new, &format!("{list} may not be added or removed on resize"));
            all_same = false;
            continue;
        }
        for (new, old) in new.items().zip(old.items()) {
            if new.value.at("name") != old.value.at("name") {
                let detail = format!("{list} may not be renamed or reordered on resize");
                errors.forbidden(&new.at("name"), &detail);
                all_same = false;
            }
        }
    }
    all_same
}

fn init_container(new: &Field, old: &Value, errors: &mut Errors) {
    if !equal_ignoring_resizable(new.value, old) {
        let detail = "only cpu and memory resources for init or sidecar containers are mutable";
        errors.forbidden(new, detail);
    }
    if new.value.at("restartPolicy").text() == "Always" || semantically_equal(new.value, old) {
        return;
    }
    let policies = new.value.at("resizePolicy").items().iter();
    for _ in policies.filter(|policy| policy.at("restartPolicy").text() == "RestartContainer") {
        let detail = "non-sidecar init containers with a resize policy of RestartContainer \
                      cannot be resized";
        errors.forbidden(new, detail);
    }
}

/// Returns whether two containers are equal apart from their CPU and memory requests and limits.
fn equal_ignoring_resizable(new: &Value, old: &Value) -> bool {
    let masked = |container: &Value| {
        let mut masked = container.clone();
        *masked.entry("resources") = non_resizable(container.at("resources"));
        masked
    };
    semantically_equal(&masked(new), &masked(old))
}

/// Returns `resources` without CPU and memory.
fn non_resizable(resources: &Value) -> Value {
    let mut non_resizable = resources.clone();
    for list in ["requests", "limits"] {
        if resources.at(list).is_null() {
            continue;
        }
        let quantities = non_resizable.entry(list).make_map();
        for name in RESIZABLE {
            quantities.remove(name);
        }
        if non_resizable.at(list).is_empty() {
            non_resizable.make_map().remove(list);
        }
    }
    if non_resizable.is_empty() { Value::Null } else { non_resizable }
}
