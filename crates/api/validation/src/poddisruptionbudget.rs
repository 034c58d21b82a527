//! Validation of PodDisruptionBudgets. Models pkg/apis/policy/validation/validation.go
//! ValidatePodDisruptionBudget.

use super::common::{at_most_100_percent, int_or_percent, one_of_if_set};
use super::errors::Json;
use super::meta::not_negative;
use super::{Errors, Field, Rules, go, meta, selector};
use orrery_api::formats as text;

pub(super) const RULES: Rules = Rules { create, update, status };

fn create(budget: &Field, errors: &mut Errors) {
    let before = errors.len();
    spec(&budget.at("spec"), errors);
    // Upstream leaves metadata to the generic validation, which runs only if the spec is valid.
    if errors.len() == before {
        meta::create(&budget.at("metadata"), true, text::name_is_path_segment, errors);
    }
}

fn update(budget: &Field, old: &Field, errors: &mut Errors) {
    spec(&budget.at("spec"), errors);
    meta::update(&budget.at("metadata"), &old.at("metadata"), errors);
}

fn status(budget: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&budget.at("metadata"), &old.at("metadata"), errors);
    let status = budget.at("status");
    for name in ["disruptionsAllowed", "currentHealthy", "desiredHealthy", "expectedPods"] {
        not_negative(&status.at(name), errors);
    }
}

/// Models ValidatePodDisruptionBudgetSpec.
fn spec(spec: &Field, errors: &mut Errors) {
    let min_available = spec.at("minAvailable");
    let max_unavailable = spec.at("maxUnavailable");
    if min_available.is_set() && max_unavailable.is_set() {
        let bad_value = Json(go::compact(&go::DISRUPTION_BUDGET, spec.value));
        errors.invalid(spec, bad_value, "minAvailable and maxUnavailable cannot be both set");
    }
    for field in [&min_available, &max_unavailable] {
        int_or_percent(field, errors);
        at_most_100_percent(field, errors);
    }
    selector::label_selector(&spec.at("selector"), errors);
    let policy = spec.at("unhealthyPodEvictionPolicy");
    one_of_if_set(&policy, &["AlwaysAllow", "IfHealthyBudget"], errors);
}
