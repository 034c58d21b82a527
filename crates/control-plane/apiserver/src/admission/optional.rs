//! Small admission plugins that are off unless listed in `--enable-admission-plugins`.
//!
//! Models plugin/pkg/admission/{alwayspullimages,deny,network/denyserviceexternalips}.

use super::name_for_error;
use crate::plan::{PlanError, WriteContext};
use orrery_api::{Resource, Status, Value};

/// Sets `imagePullPolicy: Always`, so that a pod cannot use an image merely because the node has it
/// cached (AlwaysPullImages).
pub(super) fn always_pull(pod: &mut Value, _: &mut WriteContext<'_>) -> Result<(), PlanError> {
    for list in ["initContainers", "containers"] {
        let containers = pod.entry("spec").make_map().get_mut(list);
        for container in containers.into_iter().flat_map(Value::make_list) {
            *container.entry("imagePullPolicy") = "Always".into();
        }
    }
    Ok(())
}

/// Runs AlwaysDeny and DenyServiceExternalIPs. `old` is null for a create.
pub(super) fn validate(
    resource: Resource,
    new: &Value,
    old: &Value,
    ctx: &WriteContext<'_>,
) -> Result<(), PlanError> {
    let options = &ctx.cache.options;
    let adds_external_ips = || {
        let [new, old] = [new, old].map(|it| it.at_path(&["spec", "externalIPs"]).items());
        new.iter().any(|ip| !old.contains(ip))
    };
    let reason = if options.admits_by("AlwaysDeny") {
        "admission control is denying all modifications"
    } else if resource == Resource::SERVICES
        && options.admits_by("DenyServiceExternalIPs")
        && adds_external_ips()
    {
        "Use of external IPs is denied by admission control"
    } else {
        return Ok(());
    };
    Err(Status::forbidden(resource, &name_for_error(new), reason).into())
}
