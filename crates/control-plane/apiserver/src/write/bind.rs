//! The `binding` subresource: assigns a pod to a node. Models
//! pkg/registry/core/pod/storage/storage.go BindingREST.

use crate::admission;
use crate::plan::{PlanError, TxnExtras, WriteContext, WritePlan};
use orrery_api::rpc::Request;
use orrery_api::types::{Pod, PodCondition, Uid};
use orrery_api::{Object, Status, Str, Timestamp, Value, quote};

pub(super) fn plan(
    current: &Object,
    uid: Uid,
    node: &Str,
    request: &Request,
    ctx: &mut WriteContext<'_>,
) -> Result<WritePlan, PlanError> {
    let resource = current.resource();
    let name = current.name();
    let binding = || {
        Value::map([
            ("apiVersion", "v1".into()),
            ("kind", "Binding".into()),
            ("metadata", Value::map([("name", name.into())])),
            ("target", Value::map([("kind", "Node".into()), ("name", node.clone().into())])),
        ])
    };
    admission::admit_dynamic(("CREATE", "binding"), Some(&binding), None, request, ctx)?;
    super::update::check_preconditions(current, 0, uid)?;
    let Some(pod) = current.get::<Pod>() else { return Ok(WritePlan::Unchanged(current.clone())) };
    let conflict = |reason: String| PlanError::from(Status::conflict(resource, name, &reason));
    if current.meta().is_deleting() {
        let reason = format!("pod {name} is being deleted, cannot be assigned to a host");
        return Err(conflict(reason));
    }
    if pod.is_assigned() {
        let reason =
            format!("pod {name} is already assigned to node {}", quote(&pod.spec.node_name));
        return Err(conflict(reason));
    }
    if !pod.spec.scheduling_gates.is_empty() {
        let reason = format!("pod {name} has non-empty .spec.schedulingGates");
        return Err(conflict(reason));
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
        return Ok(WritePlan::Store(bound, TxnExtras::default()));
    }
    let bound = bound.with_meta(|meta| {
        for (key, value) in labels {
            meta.labels = std::mem::take(&mut meta.labels).with(key.clone(), value.clone());
        }
    });
    Ok(WritePlan::Store(bound, TxnExtras::default()))
}
