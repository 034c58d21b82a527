//! Pod resize admission: a resized pod must fit its node's allocatable resources. Models
//! plugin/pkg/admission/podresize/admission.go.

use crate::plan::{PlanError, WriteContext};
use orrery_api::resources::pod_requests;
use orrery_api::types::{Node, Pod};
use orrery_api::{Cause, Key, Object, Resource, Status, quote};

/// Rejects the resize of a bound pod if its node is not Linux or is too small.
pub(super) fn validate(
    new: &Object,
    old: &Object,
    ctx: &WriteContext<'_>,
) -> Result<(), PlanError> {
    let Some(pod) = new.get::<Pod>().filter(|pod| pod.is_assigned()) else { return Ok(()) };
    if new.meta().generation == old.meta().generation {
        return Ok(());
    }
    let forbidden = |detail: &str| Status::forbidden(Resource::PODS, new.name(), detail);
    let forbidden_with_cause = |detail: &str, reason: &str| {
        let (message, field) = Default::default();
        let cause = Cause { reason: reason.into(), message, field };
        PlanError::from(Status { causes: [cause].into(), ..forbidden(detail) })
    };
    let name = &pod.spec.node_name;
    let Some(node) = ctx.find(Resource::NODES, &Key::new("", name))? else {
        return Err(forbidden(&format!("node {} not found", quote(name))).into());
    };
    let os = node.meta().labels.get("kubernetes.io/os");
    if let Some(os) = os.filter(|os| *os != "linux") {
        let name = quote(name);
        let os = quote(os);
        let detail = format!("pod resize is only supported on linux nodes, node {name} is {os}");
        return Err(forbidden_with_cause(&detail, "UnsupportedPlatform"));
    }
    let requests = pod_requests(&pod.spec);
    let allocatable = node.get::<Node>().map(|node| node.status.allocatable.clone());
    let allocatable = allocatable.unwrap_or_default();
    let mut insufficient = Vec::new();
    for resource in ["cpu", "memory"] {
        let [requested, available] = [&requests, &allocatable]
            .map(|amounts| amounts.get(resource).unwrap_or_default())
            .map(|amount| if resource == "cpu" { amount.milli_value() } else { amount.value() });
        if requested > available {
            insufficient
                .push(format!("{resource}, requested: {requested}, allocatable: {available}"));
        }
    }
    if insufficient.is_empty() {
        return Ok(());
    }
    let insufficient = insufficient.join("; ");
    let detail = format!("node didn't have enough allocatable resources: {insufficient}");
    Err(forbidden_with_cause(&detail, "NodeCapacity"))
}
