//! Pod resize admission: a resized pod must fit its node's allocatable resources. Models
//! plugin/pkg/admission/podresize/admission.go.

use crate::plan::{Ctx, Refusal};
use orrery_api::resources::pod_requests;
use orrery_api::types::{Node, Pod};
use orrery_api::{Cause, Key, Object, Resource, Status, quote};

/// Rejects the resize of a bound pod if its node is not Linux or is too small.
pub fn validate(new: &Object, old: &Object, ctx: &Ctx<'_>) -> Result<(), Refusal> {
    let Some(pod) = new.get::<Pod>().filter(|pod| pod.is_assigned()) else { return Ok(()) };
    if new.meta().generation == old.meta().generation {
        return Ok(());
    }
    let forbidden = |why: &str| Status::forbidden(Resource::PODS, new.name(), why);
    let because = |why: &str, reason: &str| {
        let (message, field) = Default::default();
        let cause = Cause { reason: reason.into(), message, field };
        Refusal::from(Status { causes: [cause].into(), ..forbidden(why) })
    };
    let name = &pod.spec.node_name;
    let Some(node) = ctx.find(Resource::NODES, &Key::new("", name))? else {
        return Err(forbidden(&format!("node {} not found", quote(name))).into());
    };
    let system = node.meta().labels.get("kubernetes.io/os");
    if let Some(system) = system.filter(|system| *system != "linux") {
        let (name, system) = (quote(name), quote(system));
        let why = format!("pod resize is only supported on linux nodes, node {name} is {system}");
        return Err(because(&why, "UnsupportedPlatform"));
    }
    let requests = pod_requests(&pod.spec);
    let allocatable = node.get::<Node>().map(|node| node.status.allocatable.clone());
    let allocatable = allocatable.unwrap_or_default();
    let mut lacking = Vec::new();
    for resource in ["cpu", "memory"] {
        let [asked, there] = [&requests, &allocatable]
            .map(|amounts| amounts.get(resource).unwrap_or_default())
            .map(|amount| if resource == "cpu" { amount.milli_value() } else { amount.value() });
        if asked > there {
            lacking.push(format!("{resource}, requested: {asked}, allocatable: {there}"));
        }
    }
    if lacking.is_empty() {
        return Ok(());
    }
    let lacking = lacking.join("; ");
    let why = format!("node didn't have enough allocatable resources: {lacking}");
    Err(because(&why, "NodeCapacity"))
}
