//! `kubectl describe` for HorizontalPodAutoscalers.
//!
//! Models kubectl/pkg/describe describeHorizontalPodAutoscalerV2.

use super::prefix_writer::{PrefixWriter, scalar};
use crate::step::{Ctx, Flow};
use orrery_api::{Object, Value};

const UNKNOWN: &str = "<unknown>";

pub(super) fn describe(_: &mut Ctx<'_>, object: &Object, writer: &mut PrefixWriter) -> Flow<()> {
    let value = object.to_value();
    let spec = value.at("spec");
    let status = value.at("status");
    let target = spec.at("scaleTargetRef");
    let kind = target.at("kind").text();
    let name = target.at("name").text();
    writer.heading(&value);
    writer.labels_and_annotations(&value);
    writer.time(0, "CreationTimestamp", value.at_path(&["metadata", "creationTimestamp"]));
    writer.field(0, "Reference", format!("{kind}/{name}"));
    writer.field(0, "Metrics", "( current / target )");
    let current = status.at("currentMetrics").items();
    for (at, metric) in spec.at("metrics").items().iter().enumerate() {
        describe_metric(metric, current.get(at).unwrap_or(&Value::Null), writer);
    }
    let min = scalar(spec.at("minReplicas"));
    writer.field(0, "Min replicas", if min.is_empty() { "<unset>" } else { &min });
    writer.field(0, "Max replicas", scalar(spec.at("maxReplicas")));
    let behavior = spec.at("behavior");
    if !behavior.is_null() {
        writer.line(0, "Behavior:");
        rules("Up", behavior.at("scaleUp"), writer);
        rules("Down", behavior.at("scaleDown"), writer);
    }
    let [now, desired] =
        ["currentReplicas", "desiredReplicas"].map(|field| status.at(field).as_int().unwrap_or(0));
    writer.line(0, format!("{kind} pods:\t{now} current / {desired} desired"));
    let conditions = status.at("conditions").items();
    if !conditions.is_empty() {
        writer.line(0, "Conditions:\n  Type\tStatus\tReason\tMessage");
        writer.line(1, "----\t------\t------\t-------");
    }
    for condition in conditions {
        let cells = ["type", "status", "reason", "message"].map(|f| condition.at(f).text());
        writer.line(1, cells.join("\t"));
    }
    Ok(())
}

/// Writes the scaling rules of one direction. Models printDirectionBehavior.
fn rules(direction: &str, rules: &Value, writer: &mut PrefixWriter) {
    if rules.is_null() {
        return;
    }
    writer.line(1, format!("Scale {direction}:"));
    if let Some(window) = rules.at("stabilizationWindowSeconds").as_int() {
        writer.line(2, format!("Stabilization Window: {window} seconds"));
    }
    let policies = rules.at("policies").items();
    if policies.is_empty() {
        return;
    }
    let select = rules.at("selectPolicy").as_str().unwrap_or("Max");
    writer.line(2, format!("Select Policy: {select}"));
    writer.line(2, "Policies:");
    for policy in policies {
        let [value, period] = ["value", "periodSeconds"].map(|field| scalar(policy.at(field)));
        let kind = policy.at("type").text();
        writer.line(3, format!("- Type: {kind}\tValue: {value}\tPeriod: {period} seconds"));
    }
}

fn describe_metric(metric: &Value, current: &Value, writer: &mut PrefixWriter) {
    let (source_field, scope) = match metric.at("type").text() {
        "Resource" => ("resource", "on pods"),
        "ContainerResource" => ("containerResource", "of container"),
        "Pods" => ("pods", "on pods"),
        "Object" => ("object", ""),
        _ => ("external", "external"),
    };
    let spec = metric.at(source_field);
    let current = current.at(source_field).at("current");
    let target = spec.at("target");
    let or_unknown = |text: String| if text.is_empty() { UNKNOWN.to_owned() } else { text };
    let average = scalar(target.at("averageValue"));
    let current_over_target = |desired: &str, field: &str| {
        format!("{} / {desired}", or_unknown(scalar(current.at(field))))
    };
    let name = match source_field {
        "resource" | "containerResource" => spec.at("name").text(),
        _ => spec.at_path(&["metric", "name"]).text(),
    };
    let container = match spec.at("container").text() {
        "" => String::new(),
        container => format!(" \"{container}\" on pods"),
    };
    let subject = match source_field {
        "resource" | "containerResource" => format!("resource {name} {scope}{container}"),
        "external" => format!(
            "\"{name}\" (target {})",
            if average.is_empty() { "value" } else { "average value" }
        ),
        "object" => {
            let of = spec.at("describedObject");
            let kind = of.at("kind").text();
            let of = of.at("name").text();
            let target = if average.is_empty() { "target value" } else { "target average value" };
            format!("\"{name}\" on {kind}/{of} ({target})")
        }
        _ => format!("\"{name}\" {scope}"),
    };
    if let Some(utilization) = target.at("averageUtilization").as_int() {
        let now = current
            .at("averageUtilization")
            .as_int()
            .map(|now| format!("{now}% ({})", scalar(current.at("averageValue"))));
        let now = or_unknown(now.unwrap_or_default());
        writer.line(1, format!("{subject}  (as a percentage of request):\t{now} / {utilization}%"));
    } else if !average.is_empty() {
        writer.line(1, format!("{subject}:\t{}", current_over_target(&average, "averageValue")));
    } else {
        writer.line(
            1,
            format!("{subject}:\t{}", current_over_target(&scalar(target.at("value")), "value")),
        );
    }
}
