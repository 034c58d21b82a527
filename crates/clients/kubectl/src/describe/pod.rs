//! `kubectl describe` for Pods. Models kubectl/pkg/describe describePod.

use super::prefix_writer::{PrefixWriter, controlled_by, or_none, terminating};
use super::{containers, template, volumes};
use crate::step::{Ctx, Flow};
use orrery_api::qos::QosClass;
use orrery_api::{Object, Value};
use orrery_sim::Time;

pub(super) fn describe(ctx: &mut Ctx<'_>, object: &Object, writer: &mut PrefixWriter) -> Flow<()> {
    let pod = object.to_value();
    let spec = pod.at("spec");
    let status = pod.at("status");
    writer.heading(&pod);
    if let Some(priority) = spec.at("priority").as_int() {
        writer.field(0, "Priority", priority);
    }
    writer.field_if_set(0, "Priority Class Name", spec.at("priorityClassName").text());
    writer.field_if_set(0, "Runtime Class Name", spec.at("runtimeClassName").text());
    writer.field_if_set(0, "Service Account", spec.at("serviceAccountName").text());
    match spec.at("nodeName").text() {
        "" => writer.field(0, "Node", "<none>"),
        node => writer.field(0, "Node", format!("{node}/{}", status.at("hostIP").text())),
    }
    if !status.at("startTime").is_null() {
        writer.time(0, "Start Time", status.at("startTime"));
    }
    writer.labels_and_annotations(&pod);
    phase(&pod, ctx.now(), writer);
    writer.field_if_set(0, "Reason", status.at("reason").text());
    writer.field_if_set(0, "Message", status.at("message").text());
    containers::seccomp(spec, 0, writer);
    addresses(status, writer);
    controlled_by(writer, &pod);
    writer.field_if_set(0, "NominatedNodeName", status.at("nominatedNodeName").text());
    containers::resources(spec.at("resources"), 0, writer);
    let init_containers = spec.at("initContainers").items();
    if !init_containers.is_empty() {
        let statuses = status.at("initContainerStatuses").items();
        containers::describe(
            "Init Containers",
            init_containers,
            Some((statuses, &pod)),
            "",
            writer,
        );
    }
    let statuses = status.at("containerStatuses").items();
    let all = spec.at("containers").items();
    containers::describe("Containers", all, Some((statuses, &pod)), "", writer);
    let ephemeral = spec.at("ephemeralContainers").items();
    if !ephemeral.is_empty() {
        let statuses = status.at("ephemeralContainerStatuses").items();
        containers::describe("Ephemeral Containers", ephemeral, Some((statuses, &pod)), "", writer);
    }
    gates(&pod, writer);
    conditions(status, writer);
    volumes::describe(spec.at("volumes").items(), "", writer);
    let class = status.at("qosClass").text();
    let class = if class.is_empty() { QosClass::of_value(spec).as_str() } else { class };
    writer.field(0, "QoS Class", class);
    writer.pairs("Node-Selectors", spec.at("nodeSelector"));
    writer.lines("Tolerations", &template::tolerations(spec.at("tolerations").items()));
    template::spread_constraints(spec, "", writer);
    Ok(())
}

fn phase(pod: &Value, now: Time, writer: &mut PrefixWriter) {
    let phase = pod.at_path(&["status", "phase"]).text();
    let terminating = terminating(pod, now).filter(|_| !matches!(phase, "Failed" | "Succeeded"));
    let Some(terminating) = terminating else { return writer.field(0, "Status", phase) };
    writer.field(0, "Status", terminating);
    let grace = pod.at_path(&["metadata", "deletionGracePeriodSeconds"]).as_int().unwrap_or(0);
    writer.field(0, "Termination Grace Period", format!("{grace}s"));
}

fn addresses(status: &Value, writer: &mut PrefixWriter) {
    writer.field(0, "IP", status.at("podIP").text());
    let addresses = status.at("podIPs").items();
    if addresses.is_empty() {
        return writer.field(0, "IPs", "<none>");
    }
    writer.line(0, "IPs:");
    for address in addresses {
        writer.field(1, "IP", address.at("ip").text());
    }
}

fn gates(pod: &Value, writer: &mut PrefixWriter) {
    let gates = pod.at_path(&["spec", "readinessGates"]).items();
    if gates.is_empty() {
        return;
    }
    writer.line(0, "Readiness Gates:\n  Type\tStatus");
    for gate in gates {
        let kind = gate.at("conditionType").text();
        let conditions = pod.at_path(&["status", "conditions"]).items();
        let found = conditions.iter().find(|condition| condition.at("type").text() == kind);
        let status = found.map_or("", |condition| condition.at("status").text());
        writer.line(1, format!("{kind} \t{} ", or_none(status)));
    }
}

fn conditions(status: &Value, writer: &mut PrefixWriter) {
    let conditions = status.at("conditions").items();
    if conditions.is_empty() {
        return;
    }
    writer.line(0, "Conditions:\n  Type\tStatus");
    for condition in conditions {
        let kind = condition.at("type").text();
        let status = condition.at("status").text();
        writer.line(1, format!("{kind} \t{status} "));
    }
}
