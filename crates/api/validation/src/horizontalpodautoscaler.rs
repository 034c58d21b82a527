//! Validation of HorizontalPodAutoscalers. Models pkg/apis/autoscaling/validation/validation.go
//! ValidateHorizontalPodAutoscaler.

use super::common::{one_of, path_segment, positive_quantity};
use super::meta::not_negative;
use super::{Errors, Field, Rules, meta, quantity};
use orrery_api::formats as text;

pub(super) const RULES: Rules = Rules { create, update, status };

/// Metric source types, each with the field that holds the source.
const SOURCES: [(&str, &str); 5] = [
    ("ContainerResource", "containerResource"),
    ("External", "external"),
    ("Object", "object"),
    ("Pods", "pods"),
    ("Resource", "resource"),
];

/// Maximum stabilization window and, below, maximum scaling policy period, in seconds.
const WINDOW_MAX: i64 = 3600;
const PERIOD_MAX: i64 = 1800;

const BOTH_TARGETS: &str = "may not set both a target raw value and a target utilization";
const NO_TARGET: &str = "must set either a target raw value or a target utilization";

fn create(autoscaler: &Field, errors: &mut Errors) {
    meta::create(&autoscaler.at("metadata"), true, text::name_is_subdomain, errors);
    spec(&autoscaler.at("spec"), errors);
}

fn update(autoscaler: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&autoscaler.at("metadata"), &old.at("metadata"), errors);
    spec(&autoscaler.at("spec"), errors);
}

fn status(autoscaler: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&autoscaler.at("metadata"), &old.at("metadata"), errors);
    let status = autoscaler.at("status");
    not_negative(&status.at("currentReplicas"), errors);
    not_negative(&status.at("desiredReplicas"), errors);
}

/// Models validateHorizontalPodAutoscalerSpec.
fn spec(spec: &Field, errors: &mut Errors) {
    let min = spec.at("minReplicas");
    let max = spec.at("maxReplicas");
    let replicas_max = max.int().unwrap_or(0);
    if let Some(number) = min.int().filter(|number| *number < 1) {
        errors.invalid(&min, number, "must be greater than or equal to 1");
    }
    if replicas_max < 1 {
        errors.required(&max, "must be set and greater than 0");
    }
    if min.int().is_some_and(|number| replicas_max < number) {
        errors.invalid(&max, replicas_max, "must be greater than or equal to `minReplicas`");
    }
    reference(&spec.at("scaleTargetRef"), true, errors);
    let metrics = spec.at("metrics");
    metrics.items().for_each(|metric| self::metric(&metric, errors));
    let is_object_or_external =
        |metric: Field| ["Object", "External"].contains(&metric.at("type").text());
    if min.int() == Some(0) && !metrics.items().any(is_object_or_external) {
        let detail = "must specify at least one Object or External metric to support scaling to \
                      zero replicas";
        errors.forbidden(&metrics, detail);
    }
    let behavior = spec.at("behavior");
    for direction in ["scaleUp", "scaleDown"] {
        let rules = behavior.at(direction);
        if rules.is_set() {
            self::rules(&rules, errors);
        }
    }
}

/// Models ValidateCrossVersionObjectReference. `needs_group` is set for the scale target, since
/// ReplicationController is the only scalable kind in the core group.
fn reference(reference: &Field, needs_group: bool, errors: &mut Errors) {
    let kind = reference.at("kind");
    path_segment(&kind, errors);
    path_segment(&reference.at("name"), errors);
    let version = reference.at("apiVersion");
    let group = match version.text().split('/').collect::<Vec<_>>()[..] {
        [group, _] => group,
        [_] => "",
        _ => {
            let detail = format!("unexpected GroupVersion string: {}", version.text());
            return errors.invalid(&version, version.text(), detail);
        }
    };
    if needs_group && group.is_empty() && kind.text() != "ReplicationController" {
        errors.invalid(&version, version.text(), "apiVersion must specify API group");
    }
}

/// Models validateMetricSpec.
fn metric(metric: &Field, errors: &mut Errors) {
    let kind = metric.at("type");
    if kind.is_empty() {
        errors.required(&kind, "must specify a metric source type");
    }
    one_of(&kind, &SOURCES.map(|(kind, _)| kind), errors);
    let expected = SOURCES.iter().find(|(name, _)| *name == kind.text()).map(|(_, field)| *field);
    let present = SOURCES.iter().map(|(_, field)| *field).filter(|name| metric.at(name).is_set());
    let present: Vec<&str> = present.collect();
    if let Some(first) = present.first() {
        source(first, &metric.at(first), errors);
    }
    if let Some(expected) = expected.filter(|name| !present.contains(name)) {
        let detail = "must populate information for the given metric source";
        errors.required(&metric.at(expected), detail);
    }
    if present.len() > 1 {
        for name in present.into_iter().filter(|name| Some(*name) != expected) {
            errors.forbidden(&metric.at(name), "must populate the given metric source only");
        }
    }
}

/// Models validateObjectSource and the validators of the other metric sources.
fn source(kind: &str, source: &Field, errors: &mut Errors) {
    let target = source.at("target");
    let value = target.at("value");
    let average = target.at("averageValue");
    let utilization = target.at("averageUtilization");
    if kind == "object" {
        reference(&source.at("describedObject"), false, errors);
    }
    if kind.ends_with("esource") {
        let name = source.at("name");
        if name.is_empty() {
            errors.required(&name, "must specify a resource name");
        }
        if kind == "containerResource" {
            self::container(&name, &source.at("container"), errors);
        }
    } else {
        let identifier = source.at("metric");
        let name = identifier.at("name");
        match name.is_empty() {
            true => errors.required(&name, "must specify a metric name"),
            false => path_segment(&name, errors),
        }
    }
    self::target(&target, errors);
    match kind {
        "object" if !value.is_set() && !average.is_set() => {
            errors.required(&average, "must set either a target value or averageValue");
        }
        "pods" if !average.is_set() => {
            errors.required(&average, "must specify a positive target averageValue");
        }
        "external" if !value.is_set() && !average.is_set() => {
            let detail = "must set either a target value for metric or a per-pod target";
            errors.required(&average, detail);
        }
        "external" if value.is_set() && average.is_set() => {
            let detail = "may not set both a target value for metric and a per-pod target";
            errors.forbidden(&value, detail);
        }
        "resource" | "containerResource" => match (utilization.is_set(), average.is_set()) {
            (false, false) => errors.required(&utilization, NO_TARGET),
            (true, true) => errors.forbidden(&average, BOTH_TARGETS),
            _ => {}
        },
        _ => {}
    }
}

/// Validates the resource name and container name. Models validateContainerResourceSource.
fn container(name: &Field, container: &Field, errors: &mut Errors) {
    if !name.is_empty() {
        quantity::container_resource_name(name, name.text(), errors);
    }
    match container.is_empty() {
        true => errors.required(container, "must specify a container"),
        false => errors.each(container, text::dns1123_label(container.text())),
    }
}

/// Models validateMetricTarget.
fn target(target: &Field, errors: &mut Errors) {
    let kind = target.at("type");
    if kind.is_empty() {
        errors.required(&kind, "must specify a metric target type");
    }
    if !["Utilization", "Value", "AverageValue"].contains(&kind.text()) {
        errors.invalid(&kind, kind.text(), "must be either Utilization, Value, or AverageValue");
    }
    positive_quantity(&target.at("value"), "must be positive", errors);
    positive_quantity(&target.at("averageValue"), "must be positive", errors);
    let utilization = target.at("averageUtilization");
    if let Some(percent) = utilization.int().filter(|percent| *percent < 1) {
        errors.invalid(&utilization, percent, "must be greater than 0");
    }
}

/// Models validateScalingRules.
fn rules(rules: &Field, errors: &mut Errors) {
    let window = rules.at("stabilizationWindowSeconds");
    match window.int() {
        Some(seconds) if seconds < 0 => {
            errors.invalid(&window, seconds, "must be greater than or equal to zero");
        }
        Some(seconds) if seconds > WINDOW_MAX => {
            let detail = format!("must be less than or equal to {WINDOW_MAX}");
            errors.invalid(&window, seconds, detail);
        }
        _ => {}
    }
    let select = rules.at("selectPolicy");
    if select.is_set() {
        one_of(&select, &["Disabled", "Max", "Min"], errors);
    }
    let policies = rules.at("policies");
    if policies.is_empty() {
        errors.required(&policies, "must specify at least one Policy");
    }
    for policy in policies.items() {
        one_of(&policy.at("type"), &["Percent", "Pods"], errors);
        for name in ["value", "periodSeconds"] {
            let field = policy.at(name);
            let number = field.int().unwrap_or(0);
            if number <= 0 {
                errors.invalid(&field, number, "must be greater than zero");
            }
            if name == "periodSeconds" && number > PERIOD_MAX {
                let detail = format!("must be less than or equal to {PERIOD_MAX}");
                errors.invalid(&field, number, detail);
            }
        }
    }
}
