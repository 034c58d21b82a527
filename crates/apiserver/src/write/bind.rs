//! The `binding` subresource: assigns a pod to a node. Models
//! pkg/registry/core/pod/storage/storage.go BindingREST.

use crate::admission;
use crate::plan::{Ctx, Extra, Plan, Refusal};
use orrery_api::rpc::Request;
use orrery_api::types::{Pod, PodCondition, Uid};
use orrery_api::{Object, Status, Str, Timestamp, Value, quote};

pub fn plan(
    current: &Object,
    uid: Uid,
    node: &Str,
    request: &Request,
    ctx: &mut Ctx<'_>,
) -> Result<Plan, Refusal> {
    let (resource, name) = (current.resource(), current.name());
    let binding = || {
        Value::map([
            ("apiVersion", "v1".into()),
            ("kind", "Binding".into()),
            ("metadata", Value::map([("name", name.into())])),
            ("target", Value::map([("kind", "Node".into()), ("name", node.clone().into())])),
        ])
    };
    admission::see(("CREATE", "binding"), Some(&binding), None, request, ctx)?;
    super::update::check_preconditions(current, 0, uid)?;
    let Some(pod) = current.get::<Pod>() else { return Ok(Plan::Keep(current.clone())) };
    let conflict = |why: String| Refusal::from(Status::conflict(resource, name, &why));
    if current.meta().is_deleting() {
        let why = format!("pod {name} is being deleted, cannot be assigned to a host");
        return Err(conflict(why));
    }
    if pod.is_assigned() {
        let why = format!("pod {name} is already assigned to node {}", quote(&pod.spec.node_name));
        return Err(conflict(why));
    }
    if !pod.spec.scheduling_gates.is_empty() {
        let why = format!("pod {name} has non-empty .spec.schedulingGates");
        return Err(conflict(why));
    }
    let mut bound = pod.clone();
    let mut spec = (*pod.spec).clone();
    spec.node_name = node.clone();
    bound.spec = spec.into();
    let mut status = (*pod.status).clone();
    let scheduled = PodCondition {
        kind: "PodScheduled".into(),
        status: "True".into(),
        last_transition_time: Some(Timestamp::at(ctx.now)),
        observed_generation: current.meta().generation,
        ..PodCondition::default()
    };
    let others = status.conditions.iter().filter(|condition| condition.kind != "PodScheduled");
    status.conditions = others.cloned().chain([scheduled]).collect();
    // The nomination is obsolete once the pod is bound. Models
    // ClearingNominatedNodeNameAfterBinding.
    status.nominated_node_name = Str::default();
    bound.status = status.into();
    let bound = current.with_body(bound);
    let mut labels = admission::labels_of_node(node, ctx).peekable();
    if labels.peek().is_none() {
        return Ok(Plan::Store(bound, Extra::default()));
    }
    let bound = bound.with_meta(|meta| {
        for (key, value) in labels {
            meta.labels = std::mem::take(&mut meta.labels).with(key.clone(), value.clone());
        }
    });
    Ok(Plan::Store(bound, Extra::default()))
}
