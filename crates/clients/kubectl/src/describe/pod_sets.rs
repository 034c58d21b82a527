//! `kubectl describe` for DaemonSets and StatefulSets.
//!
//! Models kubectl/pkg/describe describeDaemonSet and describeStatefulSet.

use super::prefix_writer::{PrefixWriter, format_labels, joined, or_none};
use super::{replica_set, template};
use crate::step::{Ctx, Flow};
use orrery_api::labels::Selector;
use orrery_api::types::LabelSelector;
use orrery_api::{Codec, Object, Value};

fn count(status: &Value, field: &str) -> i64 {
    status.at(field).as_int().unwrap_or(0)
}

pub(super) fn describe_daemon_set(
    ctx: &mut Ctx<'_>,
    object: &Object,
    writer: &mut PrefixWriter,
) -> Flow<()> {
    let value = object.to_value();
    let spec = value.at("spec");
    let status = value.at("status");
    writer.heading(&value);
    writer.field(0, "Selector", template::selector(spec.at("selector")));
    let node_selector = spec.at_path(&["template", "spec", "nodeSelector"]);
    writer.field(0, "Node-Selector", format_labels(node_selector));
    writer.labels_and_annotations(&value);
    let counts = [
        ("Desired Number of Nodes Scheduled", "desiredNumberScheduled"),
        ("Current Number of Nodes Scheduled", "currentNumberScheduled"),
        ("Number of Nodes Scheduled with Up-to-date Pods", "updatedNumberScheduled"),
        ("Number of Nodes Scheduled with Available Pods", "numberAvailable"),
        ("Number of Nodes Misscheduled", "numberMisscheduled"),
    ];
    for (title, field) in counts {
        writer.line(0, format!("{title}: {}", count(status, field)));
    }
    let labels = Selector::from(&LabelSelector::load(spec.at("selector")));
    writer.field(0, "Pods Status", replica_set::pods(ctx, object, labels)?);
    template::describe(spec.at("template"), writer);
    Ok(())
}

pub(super) fn describe_stateful_set(
    ctx: &mut Ctx<'_>,
    object: &Object,
    writer: &mut PrefixWriter,
) -> Flow<()> {
    let value = object.to_value();
    let spec = value.at("spec");
    let status = value.at("status");
    writer.heading(&value);
    writer.time(0, "CreationTimestamp", value.at_path(&["metadata", "creationTimestamp"]));
    writer.field(0, "Selector", template::selector(spec.at("selector")));
    writer.labels_and_annotations(&value);
    let desired = count(spec, "replicas");
    let total = count(status, "replicas");
    writer.field(0, "Replicas", format!("{desired} desired | {total} total"));
    let strategy = spec.at("updateStrategy");
    writer.field(0, "Update Strategy", strategy.at("type").text());
    if let Some(partition) = strategy.at_path(&["rollingUpdate", "partition"]).as_int() {
        writer.field(1, "Partition", partition);
    }
    let labels = Selector::from(&LabelSelector::load(spec.at("selector")));
    writer.field(0, "Pods Status", replica_set::pods(ctx, object, labels)?);
    template::describe(spec.at("template"), writer);
    let claims = spec.at("volumeClaimTemplates").items();
    if claims.is_empty() {
        writer.field(0, "Volume Claims", "<none>");
        return Ok(());
    }
    writer.line(0, "Volume Claims:");
    for claim in claims {
        let meta = claim.at("metadata");
        let spec = claim.at("spec");
        writer.field(1, "Name", meta.at("name").text());
        writer.field(1, "StorageClass", spec.at("storageClassName").text());
        writer.pairs("  Labels", meta.at("labels"));
        writer.annotations("  Annotations", meta.at("annotations"));
        let storage =
            super::prefix_writer::scalar(spec.at_path(&["resources", "requests", "storage"]));
        writer.field(1, "Capacity", if storage.is_empty() { "<default>" } else { &storage });
        let modes = joined(spec.at("accessModes"), " ");
        writer.field(1, "Access Modes", format!("[{}]", or_none(&modes)));
    }
    Ok(())
}
