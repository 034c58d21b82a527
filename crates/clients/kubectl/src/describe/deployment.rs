//! `kubectl describe` for Deployments. Models kubectl/pkg/describe describeDeployment.

use super::prefix_writer::{PrefixWriter, or_none, scalar};
use super::{replica_set, template};
use crate::revisions;
use crate::step::{Ctx, Flow};
use orrery_api::{Object, Value};

pub(super) fn describe(ctx: &mut Ctx<'_>, object: &Object, writer: &mut PrefixWriter) -> Flow<()> {
    let value = object.to_value();
    let spec = value.at("spec");
    let status = value.at("status");
    writer.heading(&value);
    writer.time(0, "CreationTimestamp", value.at_path(&["metadata", "creationTimestamp"]));
    writer.labels_and_annotations(&value);
    writer.field(0, "Selector", template::selector(spec.at("selector")));
    let number = |value: &Value| value.as_int().unwrap_or(0);
    let desired = number(spec.at("replicas"));
    let [updated, total, available, unavailable] =
        ["updatedReplicas", "replicas", "availableReplicas", "unavailableReplicas"]
            .map(|field| number(status.at(field)));
    writer.field(
        0,
        "Replicas",
        format!(
            "{desired} desired | {updated} updated | {total} total | {available} available | \
             {unavailable} unavailable"
        ),
    );
    writer.field(0, "StrategyType", spec.at_path(&["strategy", "type"]).text());
    writer.field(0, "MinReadySeconds", number(spec.at("minReadySeconds")));
    let rolling = spec.at_path(&["strategy", "rollingUpdate"]);
    if !rolling.is_null() {
        let max_unavailable = scalar(rolling.at("maxUnavailable"));
        let max_surge = scalar(rolling.at("maxSurge"));
        let text = format!("{max_unavailable} max unavailable, {max_surge} max surge");
        writer.field(0, "RollingUpdateStrategy", text);
    }
    template::describe(spec.at("template"), writer);
    replica_set::conditions(status.at("conditions").items(), writer);
    if let Ok(sets) = revisions::of(ctx, object)?
        && !sets.is_empty()
    {
        let current = revisions::current(object, &sets);
        let is_current = |set: &&Object| current.is_some_and(|current| current.uid() == set.uid());
        let (new, old): (Vec<&Object>, Vec<&Object>) = sets.iter().partition(is_current);
        writer.field(0, "OldReplicaSets", format_replica_sets(&old));
        writer.field(0, "NewReplicaSet", format_replica_sets(&new));
    }
    Ok(())
}

fn format_replica_sets(sets: &[&Object]) -> String {
    let format_set = |set: &&Object| {
        let value = set.to_value();
        let number = |path: [&str; 2]| value.at_path(&path).as_int().unwrap_or(0);
        let created = number(["status", "replicas"]);
        let desired = number(["spec", "replicas"]);
        format!("{} ({created}/{desired} replicas created)", set.name())
    };
    or_none(&sets.iter().map(format_set).collect::<Vec<_>>().join(", ")).to_owned()
}
