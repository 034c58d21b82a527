//! HPA metrics: the replica count that each metric proposes, and the errors for unavailable
//! metrics.

use super::calculate::{self, Aim, TOLERANCE, Target, measured};
use crate::disruption::go_selector;
use orrery_api::{Object, Quantity, Value};
use orrery_sim::Time;

/// A metric that could not be computed.
pub struct Unknown {
    /// The event reason.
    pub reason: &'static str,
    /// The underlying error, used in the event and the `ScalingActive` condition.
    pub why: String,
    /// `cause` wrapped with the metric's description, for the summary event.
    pub error: String,
}

/// The replica count that one metric proposes.
pub struct Proposal {
    pub replicas: i64,
    /// The metric's description, as used in events and conditions.
    pub name: String,
    /// The metric's entry in `status.currentMetrics`.
    pub status: Value,
}

/// Computes the proposal for one metric. Models computeReplicasForMetric.
pub fn propose(
    scaler: &Object,
    metric: &Value,
    page: &Result<Value, String>,
    (pods, current, now): (&[Object], i64, Time),
) -> Result<Proposal, Unknown> {
    let (reason, field) = match metric.at("type").text() {
        "Resource" => ("FailedGetResourceMetric", "resource"),
        "ContainerResource" => ("FailedGetContainerResourceMetric", "containerResource"),
        _ => return Err(custom(scaler, metric)),
    };
    let source = metric.at(field);
    let (resource, container) = (source.at("name").text(), source.at("container").text());
    let amount = |value: &Value| Quantity::parse(value.text()).unwrap_or_default().milli_value();
    let (target, kind) = match source.at_path(&["target", "averageUtilization"]).as_int() {
        Some(percent) => (Target::Utilization(percent), "utilization"),
        None => (Target::Average(amount(source.at_path(&["target", "averageValue"]))), "usage"),
    };
    let rules = scaler.to_value().at_path(&["spec", "behavior"]).clone();
    let tolerance = |way: &str| match rules.at_path(&[way, "tolerance"]) {
        Value::Null => TOLERANCE,
        value => amount(value) as f64 / 1000.0,
    };
    let aim = Aim {
        resource,
        container,
        target,
        tolerance: (tolerance("scaleDown"), tolerance("scaleUp")),
    };
    let wanted = match page {
        Ok(page) => calculate::replicas(pods, &aim, &measured(page, &aim), (current, now)),
        Err(why) => Err(format!(
            "unable to get metrics for resource {resource}: unable to fetch metrics from resource \
             metrics API: {why}"
        )),
    };
    let wanted = wanted.map_err(|why| {
        let what = match container {
            "" => format!("{resource} resource"),
            container => format!("{container} container"),
        };
        let why = format!("failed to get {resource} {kind}: {why}");
        let error = format!("failed to get {what} metric value: {why}");
        Unknown { reason, why, error }
    })?;
    let of = if container.is_empty() { "resource" } else { "container resource" };
    let mut name = format!("{resource} {of}");
    let average = Quantity::milli(wanted.average).to_string();
    let mut found = Value::map([("averageValue", average.into())]);
    if let Some(percent) = wanted.utilization {
        name.push_str(" utilization (percentage of request)");
        *found.entry("averageUtilization") = percent.into();
    }
    let mut told = Value::map([("current", found), ("name", resource.into())]);
    if !container.is_empty() {
        *told.entry("container") = container.into();
    }
    let kind = Value::from(metric.at("type").text());
    let status = Value::map([(field, told), ("type", kind)]);
    Ok(Proposal { replicas: wanted.replicas, name, status })
}

/// Returns the error for a custom or external metric, whose APIs are not served. Models
/// replica_calculator.go.
fn custom(scaler: &Object, metric: &Value) -> Unknown {
    const CUSTOM: &str = "unable to fetch metrics from custom metrics API: no custom metrics API \
                          (custom.metrics.k8s.io) registered";
    let of = |field: &str| metric.at_path(&[field, "metric", "name"]).text();
    let namespace = scaler.namespace();
    let (reason, what, why) = match metric.at("type").text() {
        "Pods" => {
            let why = format!("unable to get metric {}: {CUSTOM}", of("pods"));
            ("FailedGetPodsMetric", "pods", why)
        }
        "Object" => {
            let target = metric.at_path(&["object", "describedObject"]);
            let (kind, name) = (target.at("kind").text(), target.at("name").text());
            let at = format!("{kind} on {namespace} {name}");
            let why = format!("unable to get metric {}: {at}/{CUSTOM}", of("object"));
            ("FailedGetObjectMetric", "object", why)
        }
        _ => {
            let selector = go_selector(metric.at_path(&["external", "metric", "selector"]));
            let name = of("external");
            let why = format!(
                "unable to get external metric {namespace}/{name}/{selector}: unable to fetch \
                 metrics from external metrics API: the server could not find the requested \
                 resource (get {name}.external.metrics.k8s.io)"
            );
            let error = format!(
                "failed to get {name} external metric value: failed to get {name} external \
                 metric: {why}"
            );
            return Unknown { reason: "FailedGetExternalMetric", why, error };
        }
    };
    let error = format!("failed to get {what} metric value: {why}");
    Unknown { reason, why, error }
}
