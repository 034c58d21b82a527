//! HPA metrics: the replica count that each metric proposes, and the errors for unavailable
//! metrics.

use super::calculate::{self, MetricTarget, ResourceMetric, TOLERANCE, parse_pod_metrics};
use crate::disruption::go_selector;
use orrery_api::{Format, Object, Quantity, Value};
use orrery_sim::Time;

/// A metric that could not be computed.
pub(super) struct MetricError {
    /// The event reason.
    pub reason: &'static str,
    /// The underlying error, used in the event and the `ScalingActive` condition.
    pub cause: String,
    /// `cause` wrapped with the metric's description, for the summary event.
    pub error: String,
}

/// The replica count that one metric proposes.
pub(super) struct Proposal {
    pub replicas: i64,
    /// The metric's description, as used in events and conditions.
    pub name: String,
    /// The metric's entry in `status.currentMetrics`.
    pub status: Value,
}

/// Computes the proposal for one metric. Models computeReplicasForMetric.
pub(super) fn propose(
    hpa: &Object,
    metric: &Value,
    pod_metrics: &Result<Value, String>,
    (pods, current, now): (&[Object], i64, Time),
) -> Result<Proposal, MetricError> {
    let (reason, field) = match metric.at("type").text() {
        "Resource" => ("FailedGetResourceMetric", "resource"),
        "ContainerResource" => ("FailedGetContainerResourceMetric", "containerResource"),
        _ => return Err(unavailable_metric_error(hpa, metric)),
    };
    let source = metric.at(field);
    let resource = source.at("name").text();
    let container = source.at("container").text();
    let amount = |value: &Value| Quantity::parse(value.text()).unwrap_or_default().milli_value();
    let (target, kind) = match source.at_path(&["target", "averageUtilization"]).as_int() {
        Some(percent) => (MetricTarget::Utilization(percent), "utilization"),
        None => {
            (MetricTarget::Average(amount(source.at_path(&["target", "averageValue"]))), "usage")
        }
    };
    let behavior = hpa.to_value().at_path(&["spec", "behavior"]).clone();
    let tolerance = |direction: &str| match behavior.at_path(&[direction, "tolerance"]) {
        Value::Null => TOLERANCE,
        value => amount(value) as f64 / 1000.0,
    };
    let resource_metric = ResourceMetric {
        resource,
        container,
        target,
        tolerance: (tolerance("scaleDown"), tolerance("scaleUp")),
    };
    let usage = match pod_metrics {
        Ok(list) if !list.at("items").is_empty() => Ok(parse_pod_metrics(list, &resource_metric)),
        Ok(_) => Err("no metrics returned from resource metrics API".to_owned()),
        Err(cause) => Err(format!("unable to fetch metrics from resource metrics API: {cause}")),
    };
    let calculation = usage
        .map_err(|cause| format!("unable to get metrics for resource {resource}: {cause}"))
        .and_then(|usage| calculate::replicas(pods, &resource_metric, &usage, (current, now)));
    let calculation = calculation.map_err(|cause| {
        let description = match container {
            "" => format!("{resource} resource"),
            container => format!("{container} container"),
        };
        let cause = format!("failed to get {resource} {kind}: {cause}");
        let error = format!("failed to get {description} metric value: {cause}");
        MetricError { reason, cause, error }
    })?;
    let is_plain = container.is_empty() || calculation.utilization.is_none();
    let of = if is_plain { "resource" } else { "container resource" };
    let mut name = format!("{resource} {of}");
    let average = average_quantity(resource, calculation.average).to_string();
    let mut current_value = Value::map([("averageValue", average.into())]);
    if let Some(percent) = calculation.utilization {
        name.push_str(" utilization (percentage of request)");
        *current_value.entry("averageUtilization") = percent.into();
    }
    let mut source_status = Value::map([("current", current_value), ("name", resource.into())]);
    if !container.is_empty() {
        *source_status.entry("container") = container.into();
    }
    let kind = Value::from(metric.at("type").text());
    let status = Value::map([(field, source_status), ("type", kind)]);
    Ok(Proposal { replicas: calculation.replicas, name, status })
}

/// Converts an average in milli-units, with binary suffixes for memory. Models buildQuantity.
fn average_quantity(resource: &str, milli: i64) -> Quantity {
    match resource == "memory" && milli % 1000 == 0 {
        true => Quantity::new(milli / 1000, Format::BinarySi),
        false => Quantity::milli(milli),
    }
}

/// Returns the error for a custom or external metric, whose APIs are not served. Models
/// replica_calculator.go.
fn unavailable_metric_error(hpa: &Object, metric: &Value) -> MetricError {
    const NO_CUSTOM_METRICS_API: &str = "unable to fetch metrics from custom metrics API: no custom metrics API \
                          (custom.metrics.k8s.io) registered";
    let of = |field: &str| metric.at_path(&[field, "metric", "name"]).text();
    let namespace = hpa.namespace();
    let (reason, description, cause) = match metric.at("type").text() {
        "Pods" => {
            let cause = format!("unable to get metric {}: {NO_CUSTOM_METRICS_API}", of("pods"));
            ("FailedGetPodsMetric", "pods", cause)
        }
        "Object" => {
            let target = metric.at_path(&["object", "describedObject"]);
            let kind = target.at("kind").text();
            let name = target.at("name").text();
            let at = format!("{kind} on {namespace} {name}");
            let cause =
                format!("unable to get metric {}: {at}/{NO_CUSTOM_METRICS_API}", of("object"));
            ("FailedGetObjectMetric", "object", cause)
        }
        _ => {
            let selector = go_selector(metric.at_path(&["external", "metric", "selector"]));
            let name = of("external");
            let cause = format!(
                "unable to get external metric {namespace}/{name}/{selector}: unable to fetch \
                 metrics from external metrics API: the server could not find the requested \
                 resource (get {name}.external.metrics.k8s.io)"
            );
            let error = format!(
                "failed to get {name} external metric value: failed to get {name} external \
                 metric: {cause}"
            );
            return MetricError { reason: "FailedGetExternalMetric", cause, error };
        }
    };
    let error = format!("failed to get {description} metric value: {cause}");
    MetricError { reason, cause, error }
}
