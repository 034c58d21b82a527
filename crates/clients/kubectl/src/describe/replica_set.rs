//! `kubectl describe` for ReplicaSets and ReplicationControllers.
//!
//! Models kubectl/pkg/describe describeReplicaSet and describeReplicationController.

use super::prefix_writer::{PrefixWriter, controlled_by, format_labels};
use super::template;
use crate::step::{Ctx, Flow};
use orrery_api::labels::Selector;
use orrery_api::rpc::Selection;
use orrery_api::types::{LabelSelector, Pod};
use orrery_api::{Codec, Object, Resource, StrMap};

pub(super) fn describe(ctx: &mut Ctx<'_>, object: &Object, writer: &mut PrefixWriter) -> Flow<()> {
    let value = object.to_value();
    let spec = value.at("spec");
    let status = value.at("status");
    let is_replica_set = object.resource() == Resource::REPLICASETS;
    let selector = spec.at("selector");
    writer.heading(&value);
    let selector_text =
        if is_replica_set { template::selector(selector) } else { format_labels(selector) };
    writer.field(0, "Selector", selector_text);
    writer.labels_and_annotations(&value);
    if is_replica_set {
        controlled_by(writer, &value);
    }
    let current = status.at("replicas").as_int().unwrap_or(0);
    let desired = spec.at("replicas").as_int().unwrap_or(0);
    writer.field(0, "Replicas", format!("{current} current / {desired} desired"));
    let labels = match is_replica_set {
        true => Selector::from(&LabelSelector::load(selector)),
        false => Selector::from_map(&StrMap::load(selector)),
    };
    writer.field(0, "Pods Status", pods(ctx, object, labels)?);
    template::describe(spec.at("template"), writer);
    conditions(status.at("conditions").items(), writer);
    Ok(())
}

/// Formats the number of pods that `owner` controls in each phase. Models
/// getPodStatusForController.
pub(super) fn pods(ctx: &mut Ctx<'_>, owner: &Object, labels: Selector) -> Flow<String> {
    let namespace = owner.namespace().into();
    let selection = Selection { namespace, labels, ..Selection::all(Resource::PODS) };
    let pods = match ctx.list(selection)? {
        Ok((pods, _)) => pods,
        Err(error) => return Ok(format!("error in fetching pods: {}", error.message().as_str())),
    };
    let is_controlled =
        |pod: &&Object| pod.meta().controller().is_some_and(|o| o.uid == owner.uid());
    let count = |phase: &str| {
        let in_phase = |pod: &&Object| pod.get::<Pod>().is_some_and(|p| p.status.phase == phase);
        pods.iter().filter(is_controlled).filter(in_phase).count()
    };
    let [running, waiting, succeeded, failed] =
        ["Running", "Pending", "Succeeded", "Failed"].map(count);
    Ok(format!("{running} Running / {waiting} Waiting / {succeeded} Succeeded / {failed} Failed"))
}

/// Writes a table of conditions: type, status and reason.
pub(super) fn conditions(conditions: &[orrery_api::Value], writer: &mut PrefixWriter) {
    if conditions.is_empty() {
        return;
    }
    writer.line(0, "Conditions:\n  Type\tStatus\tReason");
    writer.line(1, "----\t------\t------");
    for condition in conditions {
        let [kind, status, reason] =
            ["type", "status", "reason"].map(|field| condition.at(field).text());
        writer.line(1, format!("{kind} \t{status}\t{reason}"));
    }
}
