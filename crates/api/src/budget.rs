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
pub fn note_allowed(status: &mut Value, now: Time) {
    let condition = match status.at("disruptionsAllowed").as_int() {
        Some(1..) => ("True", "SufficientPods", ""),
        _ => ("False", "InsufficientPods", ""),
    };
    note(status, condition, now);
}

/// Sets the `DisruptionAllowed` condition to the given status, reason and message.
pub fn note(status: &mut Value, (truth, reason, message): (&str, &str, &str), now: Time) {
    let generation = status.at("observedGeneration").as_int().unwrap_or(0);
    let conditions = status.entry("conditions").make_list();
    let since = match conditions.first() {
        Some(known) if known.at("status").text() == truth => known.at("lastTransitionTime").clone(),
        _ => Timestamp::at(now).to_string().into(),
    };
    *conditions = vec![Value::map([
        ("lastTransitionTime", since),
        ("message", message.into()),
        ("observedGeneration", generation.into()),
        ("reason", reason.into()),
        ("status", truth.into()),
        ("type", "DisruptionAllowed".into()),
    ])];
}
