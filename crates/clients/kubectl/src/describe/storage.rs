//! `kubectl describe` for PersistentVolumes, PersistentVolumeClaims, StorageClasses, CSINodes and
//! VolumeAttributesClasses.
//!
//! Models kubectl/pkg/describe describePersistentVolume, describePersistentVolumeClaim and
//! describeStorageClass.

use super::prefix_writer::{PrefixWriter, format_labels, format_time, joined, scalar, terminating};
use super::volumes;
use crate::step::{Ctx, Flow};
use orrery_api::rpc::Selection;
use orrery_api::volumes::{class_of, short_modes};
use orrery_api::{Fields, Object, Resource, Value};

fn status(object: &Value, ctx: &Ctx<'_>) -> String {
    let phase = object.at_path(&["status", "phase"]).text();
    terminating(object, ctx.now()).unwrap_or_else(|| phase.to_owned())
}

fn finalizers(object: &Value) -> String {
    format!("[{}]", joined(object.at_path(&["metadata", "finalizers"]), " "))
}

/// Describes a PersistentVolumeClaim, including the pods that use it.
pub(super) fn describe_claim(
    ctx: &mut Ctx<'_>,
    object: &Object,
    writer: &mut PrefixWriter,
) -> Flow<()> {
    let value = object.to_value();
    let spec = value.at("spec");
    let status = value.at("status");
    writer.heading(&value);
    writer.field(0, "StorageClass", class_of(&value));
    writer.field(0, "Status", self::status(&value, ctx));
    let bound = !spec.at("volumeName").text().is_empty();
    writer.field(0, "Volume", spec.at("volumeName").text());
    writer.labels_and_annotations(&value);
    writer.field(0, "Finalizers", finalizers(&value));
    let capacity = status.at_path(&["capacity", "storage"]);
    let capacity = if capacity.is_null() { "0".to_owned() } else { scalar(capacity) };
    writer.field(0, "Capacity", if bound { capacity } else { String::new() });
    let access_modes = short_modes(status.at("accessModes"));
    writer.field(0, "Access Modes", if bound { access_modes } else { String::new() });
    writer.field_if_set(0, "VolumeMode", spec.at("volumeMode").text());
    let source = spec.at("dataSource");
    if !source.is_null() {
        writer.line(0, "DataSource:");
        writer.field_if_set(1, "APIGroup", source.at("apiGroup").text());
        writer.field(1, "Kind", source.at("kind").text());
        writer.field(1, "Name", source.at("name").text());
    }
    let selection =
        Selection { namespace: object.namespace().into(), ..Selection::all(Resource::PODS) };
    let pods = ctx.list(selection)?.map(|(pods, _)| pods).unwrap_or_default();
    let uses_claim = |pod: &&Object| {
        let value = pod.to_value();
        let volumes = value.at_path(&["spec", "volumes"]).items().iter();
        let claim = |volume: &Value| {
            let ephemeral_claim_name = format!("{}-{}", pod.name(), volume.at("name").text());
            volume.at_path(&["persistentVolumeClaim", "claimName"]).text() == object.name()
                || !volume.at("ephemeral").is_null() && ephemeral_claim_name == object.name()
        };
        volumes.into_iter().any(claim)
    };
    let users: Vec<String> =
        pods.iter().filter(uses_claim).map(|pod| pod.name().to_owned()).collect();
    writer.lines("Used By", &users);
    claim_conditions(status.at("conditions").items(), writer);
    Ok(())
}

/// Writes the table of a claim's conditions, if it has any.
fn claim_conditions(conditions: &[Value], writer: &mut PrefixWriter) {
    if conditions.is_empty() {
        return;
    }
    writer.line(0, "Conditions:");
    writer.line(1, "Type\tStatus\tLastProbeTime\tLastTransitionTime\tReason\tMessage");
    writer.line(1, "----\t------\t-----------------\t------------------\t------\t-------");
    for condition in conditions {
        let [kind, status, reason, message] =
            ["type", "status", "reason", "message"].map(|field| condition.at(field).text());
        let [probed, changed] =
            ["lastProbeTime", "lastTransitionTime"].map(|field| format_time(condition.at(field)));
        let row = format!("{kind} \t{status} \t{probed} \t{changed} \t{reason} \t{message}");
        writer.line(1, row);
    }
}

/// Describes a PersistentVolume.
pub(super) fn describe_volume(
    ctx: &mut Ctx<'_>,
    object: &Object,
    writer: &mut PrefixWriter,
) -> Flow<()> {
    let value = object.to_value();
    let spec = value.at("spec");
    let status = value.at("status");
    writer.field(0, "Name", object.name());
    writer.labels_and_annotations(&value);
    writer.field(0, "Finalizers", finalizers(&value));
    writer.field(0, "StorageClass", class_of(&value));
    writer.field(0, "Status", self::status(&value, ctx));
    let claim = spec.at("claimRef");
    let claim = match claim.at("name").text() {
        "" => String::new(),
        name => format!("{}/{name}", claim.at("namespace").text()),
    };
    writer.field(0, "Claim", claim);
    writer.field(0, "Reclaim Policy", spec.at("persistentVolumeReclaimPolicy").text());
    writer.field(0, "Access Modes", short_modes(spec.at("accessModes")));
    writer.field_if_set(0, "VolumeMode", spec.at("volumeMode").text());
    writer.field(0, "Capacity", scalar(spec.at_path(&["capacity", "storage"])));
    match spec.at("nodeAffinity") {
        Value::Null => writer.field(0, "Node Affinity", "<none>"),
        affinity => node_affinity(affinity, writer),
    }
    writer.field(0, "Message", status.at("message").text());
    writer.line(0, "Source:");
    let non_source_fields = [
        "accessModes",
        "capacity",
        "claimRef",
        "mountOptions",
        "nodeAffinity",
        "persistentVolumeReclaimPolicy",
        "storageClassName",
        "volumeMode",
    ];
    let parts = spec.as_map().into_iter().flat_map(Fields::iter);
    let source: Fields = parts
        .filter(|(key, _)| !non_source_fields.contains(&key.as_str()))
        .map(|(key, value)| (key.clone(), value.clone()))
        .collect();
    volumes::source(&source.into(), writer);
    Ok(())
}

fn node_affinity(affinity: &Value, writer: &mut PrefixWriter) {
    writer.line(0, "Node Affinity:");
    let terms = affinity.at_path(&["required", "nodeSelectorTerms"]).items();
    if terms.is_empty() {
        return writer.line(1, "Required Terms:\t<none>");
    }
    writer.line(1, "Required Terms:");
    for (at, term) in terms.iter().enumerate() {
        let expression = |expression: &Value| {
            let key = expression.at("key").text();
            let operator = expression.at("operator").text();
            match expression.at("values") {
                values if values.is_empty() => format!("{key} {}", operator.to_lowercase()),
                values => format!("{key} {} [{}]", operator.to_lowercase(), joined(values, ", ")),
            }
        };
        let all: Vec<String> = term.at("matchExpressions").items().iter().map(expression).collect();
        writer.field(2, &format!("Term {at}"), all.join("\n                   "));
    }
}

pub(super) fn describe_storage_class(
    _: &mut Ctx<'_>,
    object: &Object,
    writer: &mut PrefixWriter,
) -> Flow<()> {
    let value = object.to_value();
    let annotations = value.at_path(&["metadata", "annotations"]);
    let is_default = annotations.at("storageclass.kubernetes.io/is-default-class").text() == "true";
    writer.field(0, "Name", object.name());
    writer.field(0, "IsDefaultClass", if is_default { "Yes" } else { "No" });
    writer.field(0, "Annotations", format_labels(annotations));
    writer.field(0, "Provisioner", value.at("provisioner").text());
    writer.field(0, "Parameters", format_labels(value.at("parameters")));
    let or_unset = |value: &Value| match value {
        Value::Null => "<unset>".to_owned(),
        Value::Bool(true) => "True".to_owned(),
        Value::Bool(false) => "False".to_owned(),
        other => scalar(other),
    };
    writer.field(0, "AllowVolumeExpansion", or_unset(value.at("allowVolumeExpansion")));
    match value.at("mountOptions").items() {
        [] => writer.field(0, "MountOptions", "<none>"),
        options => {
            writer.line(0, "MountOptions:");
            options.iter().for_each(|option| writer.line(1, option.text()));
        }
    }
    writer.field(0, "ReclaimPolicy", or_unset(value.at("reclaimPolicy")));
    writer.field(0, "VolumeBindingMode", or_unset(value.at("volumeBindingMode")));
    topologies(value.at("allowedTopologies"), writer);
    Ok(())
}

/// Writes a StorageClass's `allowedTopologies`. Models printAllowedTopologies.
fn topologies(terms: &Value, writer: &mut PrefixWriter) {
    if terms.is_null() {
        return;
    }
    let terms = terms.items();
    writer.field(0, "AllowedTopologies", if terms.is_empty() { "<none>" } else { "" });
    for (at, term) in terms.iter().enumerate() {
        let mut title = format!("Term {at}:");
        let labels = term.at("matchLabelExpressions").items();
        if labels.is_empty() {
            writer.line(1, format!("{title}\t<none>"));
        }
        for label in labels {
            let key = label.at("key").text();
            let values = joined(label.at("values"), ", ");
            writer.line(1, format!("{}\t{key} in [{values}]", std::mem::take(&mut title)));
        }
    }
}

/// Describes a CSINode and its drivers. Models describeCSINode.
pub(super) fn describe_csi_node(
    _: &mut Ctx<'_>,
    object: &Object,
    writer: &mut PrefixWriter,
) -> Flow<()> {
    let value = object.to_value();
    writer.field(0, "Name", object.name());
    writer.labels_and_annotations(&value);
    writer.time(0, "CreationTimestamp", value.at_path(&["metadata", "creationTimestamp"]));
    writer.line(0, "Spec:");
    let drivers = value.at_path(&["spec", "drivers"]).items();
    if !drivers.is_empty() {
        writer.line(1, "Drivers:");
    }
    for driver in drivers {
        writer.line(2, format!("{}:", driver.at("name").text()));
        writer.field(3, "Node ID", driver.at("nodeID").text());
        if let Some(count) = driver.at_path(&["allocatable", "count"]).as_int() {
            writer.line(3, "Allocatables:");
            writer.field(4, "Count", count);
        }
        if !driver.at("topologyKeys").is_null() {
            writer.field(
                3,
                "Topology Keys",
                format!("[{}]", joined(driver.at("topologyKeys"), " ")),
            );
        }
    }
    Ok(())
}

/// Describes a VolumeAttributesClass. Models describeVolumeAttributesClass.
pub(super) fn describe_volume_attributes_class(
    _: &mut Ctx<'_>,
    object: &Object,
    writer: &mut PrefixWriter,
) -> Flow<()> {
    let value = object.to_value();
    writer.field(0, "Name", object.name());
    writer.field(0, "Annotations", format_labels(value.at_path(&["metadata", "annotations"])));
    writer.field(0, "DriverName", value.at("driverName").text());
    writer.field(0, "Parameters", format_labels(value.at("parameters")));
    Ok(())
}
