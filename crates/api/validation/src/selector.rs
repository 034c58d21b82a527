//! Validation of label selectors. Models apimachinery/pkg/apis/meta/v1/validation/validation.go.

use super::errors::Json;
use super::{Errors, Field, go, meta};
use orrery_api::codec::{Codec, StrMap};
use orrery_api::formats as text;
use orrery_api::labels::Selector;
use orrery_api::types::LabelSelector;

/// Validates an optional label selector. Models ValidateLabelSelector.
pub(crate) fn label_selector(selector: &Field, errors: &mut Errors) {
    if !selector.is_set() {
        return;
    }
    meta::labels(&selector.at("matchLabels"), errors);
    for requirement in selector.at("matchExpressions").items() {
        self::requirement(&requirement, errors);
    }
}

/// Requires a workload's selector to be set, valid and non-empty. Returns `false` only if it is
/// malformed, in which case callers skip the template. Models the common part of
/// ValidateDeploymentSpec and ValidateReplicaSetSpec.
pub(crate) fn workload_selector(selector: &Field, errors: &mut Errors) -> bool {
    if !selector.is_set() {
        errors.required(selector, "");
        return true;
    }
    let before = errors.len();
    label_selector(selector, errors);
    let valid = errors.len() == before;
    not_empty(selector, "empty selector is invalid for deployment", errors);
    if !valid {
        errors.invalid(selector, to_json(selector), "invalid label selector");
    }
    valid
}

/// Requires the selector to match the labels of the pod template.
pub(crate) fn matches_template(selector: &Field, template: &Field, errors: &mut Errors) {
    let metadata = template.at("metadata");
    let labels = metadata.at("labels");
    if does_not_match(selector, &labels) {
        errors.invalid(&labels, &labels, "`selector` does not match template `labels`");
    }
}

/// Requires a selector, if set, to have at least one requirement.
pub(crate) fn not_empty(selector: &Field, detail: &str, errors: &mut Errors) {
    if selector.is_set() && is_empty(selector) {
        errors.invalid(selector, to_json(selector), detail);
    }
}

/// Returns whether the selector fails to match `labels`. An absent selector matches nothing; an
/// empty one matches everything and is rejected by [`not_empty`].
pub(crate) fn does_not_match(selector: &Field, labels: &Field) -> bool {
    if !selector.is_set() {
        return true;
    }
    let selector = Selector::from(&LabelSelector::load(selector.value));
    !selector.is_everything() && !selector.matches(&StrMap::load(labels.value))
}

/// Formats the selector as it appears in validation errors.
pub(crate) fn to_json(selector: &Field) -> Json {
    match selector.value.is_null() {
        true => Json("null".to_owned()),
        false => Json(go::compact(&go::LABEL_SELECTOR, selector.value)),
    }
}

fn is_empty(selector: &Field) -> bool {
    selector.at("matchLabels").is_empty() && selector.at("matchExpressions").is_empty()
}

/// Models ValidateLabelSelectorRequirement.
fn requirement(requirement: &Field, errors: &mut Errors) {
    let operator = requirement.at("operator");
    let values = requirement.at("values");
    match operator.text() {
        "In" | "NotIn" if values.is_empty() => {
            errors.required(&values, "must be specified when `operator` is 'In' or 'NotIn'");
        }
        "Exists" | "DoesNotExist" if !values.is_empty() => {
            let detail = "may not be specified when `operator` is 'Exists' or 'DoesNotExist'";
            errors.forbidden(&values, detail);
        }
        "In" | "NotIn" | "Exists" | "DoesNotExist" => {}
        other => errors.invalid(&operator, other, "not a valid selector operator"),
    }
    let key = requirement.at("key");
    errors.each(&key, text::qualified_name(key.text()));
    for value in values.items() {
        errors.each(&value, text::label_value(value.text()));
    }
}
