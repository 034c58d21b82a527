//! The RuntimeClass admission plugin. Models plugin/pkg/admission/runtimeclass/admission.go.

use crate::plan::{Ctx, Refusal};
use orrery_api::{Fields, Key, Resource, Status, Value, quote};

/// Applies the overhead, node selector and tolerations of a pod's RuntimeClass, rejecting
/// conflicts.
pub fn admit(pod: &mut Value, ctx: &mut Ctx<'_>) -> Result<(), Refusal> {
    let name = super::called(pod);
    let refused = |why: &str| Refusal::from(Status::forbidden(Resource::PODS, &name, why));
    const NO_OVERHEAD: &str =
        "pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead";
    let class = pod.at_path(&["spec", "runtimeClassName"]).text().to_owned();
    let own = pod.at_path(&["spec", "overhead"]).clone();
    if class.is_empty() {
        return if own.is_empty() { Ok(()) } else { Err(refused(NO_OVERHEAD)) };
    }
    let Some(found) = ctx.find(Resource::RUNTIMECLASSES, &Key::new("", &class))? else {
        let why = format!("pod rejected: RuntimeClass {} not found", quote(&class));
        return Err(refused(&why));
    };
    let found = found.to_value();
    let overhead = found.at_path(&["overhead", "podFixed"]);
    if !own.is_empty() && own != *overhead {
        const WHY: &str = "pod rejected: Pod's Overhead doesn't match RuntimeClass's defined \
                           Overhead";
        return Err(refused(if overhead.is_empty() { NO_OVERHEAD } else { WHY }));
    }
    let spec = pod.entry("spec");
    if !overhead.is_empty() {
        *spec.entry("overhead") = overhead.clone();
    }
    let scheduling = found.at("scheduling");
    let wanted = scheduling.at("nodeSelector").as_map().into_iter().flat_map(Fields::iter);
    for (key, value) in wanted {
        let own = spec.at_path(&["nodeSelector", key]);
        if !own.is_null() && own != value {
            let (value, own) = (value.text(), own.text());
            return Err(refused(&format!(
                "conflict: runtimeClass.scheduling.nodeSelector[{key}] = {value}; \
                 pod.spec.nodeSelector[{key}] = {own}"
            )));
        }
        *spec.entry_path(&["nodeSelector", key]) = value.clone();
    }
    for toleration in scheduling.at("tolerations").items() {
        let own = spec.entry("tolerations").make_list();
        if !own.contains(toleration) {
            own.push(toleration.clone());
        }
    }
    Ok(())
}
