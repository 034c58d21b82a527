//! Small admission plugins that are off unless listed in `--enable-admission-plugins`.
//!
//! Models plugin/pkg/admission/{alwayspullimages,deny,network/denyserviceexternalips}.

use super::called;
use crate::plan::{Ctx, Refusal};
use orrery_api::{Resource, Status, Value};

/// Sets `imagePullPolicy: Always`, so that a pod cannot use an image merely because the node has it
/// cached (AlwaysPullImages).
pub fn always_pull(pod: &mut Value, _: &mut Ctx<'_>) -> Result<(), Refusal> {
    for list in ["initContainers", "containers"] {
        let containers = pod.entry("spec").make_map().get_mut(list);
        for container in containers.into_iter().flat_map(Value::make_list) {
            *container.entry("imagePullPolicy") = "Always".into();
        }
    }
    Ok(())
}

/// Runs AlwaysDeny and DenyServiceExternalIPs. `old` is null for a create.
pub fn validate(
    resource: Resource,
    new: &Value,
    old: &Value,
    ctx: &Ctx<'_>,
) -> Result<(), Refusal> {
    let options = &ctx.cache.options;
    let has_more = || {
        let [new, old] = [new, old].map(|it| it.at_path(&["spec", "externalIPs"]).items());
        new.iter().any(|ip| !old.contains(ip))
    };
    let why = if options.admits_by("AlwaysDeny") {
        "admission control is denying all modifications"
    } else if resource == Resource::SERVICES
        && options.admits_by("DenyServiceExternalIPs")
        && has_more()
    {
        "Use of external IPs is denied by admission control"
    } else {
        return Ok(());
    };
    Err(Status::forbidden(resource, &called(new), why).into())
}
