//! The RuntimeClass admission plugin. Models plugin/pkg/admission/runtimeclass/admission.go.

use crate::plan::{PlanError, WriteContext};
use orrery_api::{Fields, Key, Resource, Status, Value, quote};

/// Applies the overhead, node selector and tolerations of a pod's RuntimeClass, rejecting
/// conflicts.
pub(super) fn admit(pod: &mut Value, ctx: &mut WriteContext<'_>) -> Result<(), PlanError> {
    let name = super::name_for_error(pod);
    let forbidden =
        |reason: &str| PlanError::from(Status::forbidden(Resource::PODS, &name, reason));
    const NO_OVERHEAD: &str =
        "pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead";
    let class = pod.at_path(&["spec", "runtimeClassName"]).text().to_owned();
    let existing = pod.at_path(&["spec", "overhead"]).clone();
    if class.is_empty() {
        return if existing.is_empty() { Ok(()) } else { Err(forbidden(NO_OVERHEAD)) };
    }
    let Some(found) = ctx.find(Resource::RUNTIMECLASSES, &Key::new("", &class))? else {
        let reason = format!("pod rejected: RuntimeClass {} not found", quote(&class));
        return Err(forbidden(&reason));
    };
    let found = found.to_value();
    let overhead = found.at_path(&["overhead", "podFixed"]);
    if !existing.is_empty() && existing != *overhead {
        const OVERHEAD_MISMATCH: &str = "pod rejected: Pod's Overhead doesn't match RuntimeClass's defined \
                           Overhead";
        return Err(forbidden(if overhead.is_empty() { NO_OVERHEAD } else { OVERHEAD_MISMATCH }));
    }
    let spec = pod.entry("spec");
    if !overhead.is_empty() {
        *spec.entry("overhead") = overhead.clone();
    }
    let scheduling = found.at("scheduling");
    let node_selector = scheduling.at("nodeSelector").as_map().into_iter().flat_map(Fields::iter);
    for (key, value) in node_selector {
        let existing = spec.at_path(&["nodeSelector", key]);
        if !existing.is_null() && existing != value {
            let value = value.text();
            let existing = existing.text();
            return Err(forbidden(&format!(
                "conflict: runtimeClass.scheduling.nodeSelector[{key}] = {value}; \
                 pod.spec.nodeSelector[{key}] = {existing}"
            )));
        }
        *spec.entry_path(&["nodeSelector", key]) = value.clone();
    }
    for toleration in scheduling.at("tolerations").items() {
        let existing = spec.entry("tolerations").make_list();
        if !existing.contains(toleration) {
            existing.push(toleration.clone());
        }
    }
    Ok(())
}
