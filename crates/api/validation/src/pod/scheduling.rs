//! Validation of tolerations, topology spread constraints and scheduling gates. Models
//! pkg/apis/core/validation/validation.go ValidateTolerations, validateTopologySpreadConstraints
//! and validateSchedulingGates.

use super::super::selector;
use super::{Errors, Field, affinity};
use orrery_api::Value;
use orrery_api::formats as text;
use orrery_sim::{VecMap, VecSet};

/// Error detail for a number that must be positive.
const NOT_POSITIVE: &str = "must be greater than zero";

/// Validates a list of tolerations.
pub(crate) fn tolerations(tolerations: &Field, errors: &mut Errors) {
    for toleration in tolerations.items() {
        self::toleration(&toleration, errors);
    }
}

/// Validates a taint effect. Models validateTaintEffect.
pub(crate) fn taint_effect(effect: &Field, errors: &mut Errors) {
    const EFFECTS: [&str; 3] = ["NoSchedule", "PreferNoSchedule", "NoExecute"];
    if !EFFECTS.contains(&effect.text()) {
        errors.not_supported(effect, effect.text(), &EFFECTS);
    }
}

/// Validates `topologySpreadConstraints`.
pub(super) fn topology_spread(constraints: &Field, errors: &mut Errors) {
    fn pair(constraint: &Value) -> (&str, &str) {
        (constraint.at("topologyKey").text(), constraint.at("whenUnsatisfiable").text())
    }
    let last: VecMap<_, usize> = constraints.value.items().iter().map(pair).zip(0..).collect();
    for (index, constraint) in constraints.items().enumerate() {
        let skew = constraint.at("maxSkew");
        if skew.int().unwrap_or(0) <= 0 {
            errors.invalid(&skew, skew.int().unwrap_or(0), NOT_POSITIVE);
        }
        let key = constraint.at("topologyKey");
        let action = constraint.at("whenUnsatisfiable");
        if key.is_empty() {
            errors.required(&key, "can not be empty");
        }
        const ACTIONS: [&str; 2] = ["DoNotSchedule", "ScheduleAnyway"];
        if !ACTIONS.contains(&action.text()) {
            errors.not_supported(&action, action.text(), &ACTIONS);
        }
        if last[&pair(constraint.value)] != index {
            let pair = format!("{{{}, {}}}", key.text(), action.text());
            let field = constraint.at("{topologyKey, whenUnsatisfiable}");
            errors.duplicate(&field, &pair, "");
        }
        topology_spread_options(&constraint, errors);
    }
}

/// Validates `schedulingGates`.
pub(super) fn gates(gates: &Field, errors: &mut Errors) {
    let mut seen = VecSet::new();
    for gate in gates.value.items().iter().enumerate() {
        let field = gates.index(gate.0);
        let name = gate.1.at("name").text();
        errors.each_of(&field, name, text::qualified_name(name));
        if !seen.insert(name) {
            errors.duplicate(&field, name, "");
        }
    }
}

fn toleration(toleration: &Field, errors: &mut Errors) {
    let key = toleration.at("key");
    let operator = toleration.at("operator");
    let value = toleration.at("value");
    let effect = toleration.at("effect");
    if !key.is_empty() {
        errors.each(&key, text::qualified_name(key.text()));
    } else if operator.text() != "Exists" {
        let detail = "operator must be Exists when `key` is empty, which means \"match all values \
                      and all keys\"";
        errors.invalid(&operator, operator.text(), detail);
    }
    if toleration.at("tolerationSeconds").is_set() && effect.text() != "NoExecute" {
        let detail = "effect must be 'NoExecute' when `tolerationSeconds` is set";
        errors.invalid(&effect, effect.text(), detail);
    }
    match operator.text() {
        "Equal" | "" => {
            let messages = text::label_value(value.text());
            if !messages.is_empty() {
                errors.invalid(&operator, value.text(), messages.join(";"));
            }
        }
        "Exists" if !value.is_empty() => {
            let detail = "value must be empty when `operator` is 'Exists'";
            errors.invalid(&operator, value.text(), detail);
        }
        "Exists" => {}
        // Upstream defines the numeric operators, but their feature gate is off.
        other @ ("Lt" | "Gt") => {
            errors.not_supported(&operator, other, &["Equal", "Exists", "Lt", "Gt"]);
        }
        other => errors.not_supported(&operator, other, &["Equal", "Exists"]),
    }
    if !effect.is_empty() {
        taint_effect(&effect, errors);
    }
}

fn topology_spread_options(constraint: &Field, errors: &mut Errors) {
    let domains = constraint.at("minDomains");
    if let Some(number) = domains.int() {
        if number <= 0 {
            errors.invalid(&domains, number, NOT_POSITIVE);
        }
        let action = constraint.at("whenUnsatisfiable").text();
        if action != "DoNotSchedule" {
            let detail =
                format!("can only use minDomains if whenUnsatisfiable=DoNotSchedule, not {action}");
            errors.invalid(&domains, number, detail);
        }
    }
    for name in ["nodeAffinityPolicy", "nodeTaintsPolicy"] {
        let policy = constraint.at(name);
        if policy.is_set() && !matches!(policy.text(), "Honor" | "Ignore") {
            errors.not_supported(&policy, policy.text(), &["Honor", "Ignore"]);
        }
    }
    let keys = constraint.at("matchLabelKeys");
    let labels = constraint.at("labelSelector");
    if !keys.is_empty() && !labels.is_set() {
        errors.forbidden(&keys, "must not be specified when labelSelector is not set");
    }
    for key in keys.items() {
        errors.each(&key, text::qualified_name(key.text()));
    }
    affinity::keys_repeated_in_selector(&keys, labels.value, &keys, errors);
    selector::label_selector(&labels, errors);
}
