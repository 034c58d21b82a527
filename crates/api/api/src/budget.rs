//! PodDisruptionBudget helpers: the pod selector and the `DisruptionAllowed` condition.
//!
//! Models component-helpers/apps/poddisruptionbudget/helpers.go.

use super::labels::Selector;
use super::types::LabelSelector;
use super::{Codec, Timestamp, Value};
use orrery_sim::Time;

/// Returns the budget's pod selector. A null selector matches no pods.
pub fn selector(budget: &Value) -> Selector {
    match budget.at_path(&["spec", "selector"]) {
        Value::Null => Selector::nothing(),
        selector => Selector::from(&LabelSelector::load(selector)),
    }
}

/// Sets the `DisruptionAllowed` condition from `disruptionsAllowed`. Models
/// UpdateDisruptionAllowedCondition.
pub fn update_disruption_allowed_condition(status: &mut Value, now: Time) {
    let condition = match status.at("disruptionsAllowed").as_int() {
        Some(1..) => ("True", "SufficientPods", ""),
        _ => ("False", "InsufficientPods", ""),
    };
    set_condition(status, condition, now);
}

/// Sets the `DisruptionAllowed` condition to the given status, reason and message.
pub fn set_condition(
    status: &mut Value,
    (condition_status, reason, message): (&str, &str, &str),
    now: Time,
) {
    let generation = status.at("observedGeneration").as_int().unwrap_or(0);
    let conditions = status.entry("conditions").make_list();
    let transition_time = match conditions.first() {
        Some(existing) if existing.at("status").text() == condition_status => {
            existing.at("lastTransitionTime").clone()
        }
        _ => Timestamp::at(now).to_string().into(),
    };
    *conditions = vec![Value::map([
        ("lastTransitionTime", transition_time),
        ("message", message.into()),
        ("observedGeneration", generation.into()),
        ("reason", reason.into()),
        ("status", condition_status.into()),
        ("type", "DisruptionAllowed".into()),
    ])];
}
