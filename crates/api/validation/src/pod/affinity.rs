//! Validation of node affinity, pod affinity and pod anti-affinity. Models
//! pkg/apis/core/validation/validation.go validateAffinity.

use super::super::selector;
use super::{Errors, Field};
use orrery_api::Value;
use orrery_api::formats as text;
use orrery_sim::{VecMap, VecSet};

const REQUIRED: &str = "requiredDuringSchedulingIgnoredDuringExecution";
const PREFERRED: &str = "preferredDuringSchedulingIgnoredDuringExecution";

/// Validates `spec.affinity`.
pub(super) fn validate(affinity: &Field, errors: &mut Errors) {
    if affinity.is_empty() {
        return;
    }
    node_affinity(&affinity.at("nodeAffinity"), errors);
    pod_affinity(&affinity.at("podAffinity"), errors);
    pod_affinity(&affinity.at("podAntiAffinity"), errors);
}

/// Checks that `matchLabelKeys` and `mismatchLabelKeys` are well-formed and disjoint, and that the
/// selector does not repeat a `matchLabelKeys` entry.
fn label_keys(term: &Field, errors: &mut Errors) {
    let match_keys = term.at("matchLabelKeys");
    let mismatch_keys = term.at("mismatchLabelKeys");
    let selector = term.at("labelSelector");
    for keys in [&match_keys, &mismatch_keys] {
        if !keys.is_empty() && !selector.is_set() {
            errors.forbidden(keys, "must not be specified when labelSelector is not set");
            continue;
        }
        for key in keys.items() {
            errors.each(&key, text::qualified_name(key.text()));
        }
    }
    // Upstream omits the list's name from this field path.
    keys_repeated_in_selector(&match_keys, selector.value, term, errors);
    let mismatch_keys: VecSet<_> = mismatch_keys.value.items().iter().map(Value::text).collect();
    for key in match_keys.items() {
        if mismatch_keys.contains(key.text()) {
            let detail = "exists in both matchLabelKeys and mismatchLabelKeys";
            errors.invalid(&key, key.text(), detail);
        }
    }
}

/// Rejects `matchLabelKeys` entries that the user's selector also names. The strategy has already
/// added one expression per key, so a second occurrence is the user's.
pub(super) fn keys_repeated_in_selector(
    keys: &Field,
    selector: &Value,
    path: &Field,
    errors: &mut Errors,
) {
    let labels = selector.at("matchLabels").as_map();
    let mut seen: VecSet<&str> =
        labels.into_iter().flat_map(|labels| labels.iter()).map(|(key, _)| key.as_str()).collect();
    // For a key listed twice, the error reports the last index.
    let indexes: VecMap<_, usize> = keys.value.items().iter().map(Value::text).zip(0..).collect();
    for expression in selector.at("matchExpressions").items() {
        let key = expression.at("key").text();
        let is_new = seen.insert(key);
        if let Some(index) = indexes.get(key).filter(|_| !is_new) {
            let detail = "exists in both matchLabelKeys and labelSelector";
            errors.invalid(&path.index(*index), key, detail);
        }
    }
}

/// Models validateNodeAffinity.
fn node_affinity(affinity: &Field, errors: &mut Errors) {
    let required = affinity.at(REQUIRED);
    if required.is_set() {
        node_selector(&required, errors);
    }
    for preference in affinity.at(PREFERRED).items() {
        weight(&preference.at("weight"), errors);
        // Upstream has always allowed invalid label values in a preferred term, where they are
        // harmless.
        node_term(&preference.at("preference"), false, errors);
    }
}

/// Validates a node selector, whose terms are ORed. Models ValidateNodeSelector.
pub(crate) fn node_selector(selector: &Field, errors: &mut Errors) {
    let terms = selector.at("nodeSelectorTerms");
    if terms.is_empty() {
        errors.required(&terms, "must have at least one node selector term");
    }
    terms.items().for_each(|term| node_term(&term, true, errors));
}

fn weight(weight: &Field, errors: &mut Errors) {
    let number = weight.int().unwrap_or(0);
    if !(1..=100).contains(&number) {
        errors.invalid(weight, number, "must be in the range 1-100");
    }
}

/// Models ValidateNodeSelectorTerm.
fn node_term(term: &Field, strict: bool, errors: &mut Errors) {
    for requirement in term.at("matchExpressions").items() {
        node_requirement(&requirement, strict, errors);
    }
    for requirement in term.at("matchFields").items() {
        node_field_requirement(&requirement, errors);
    }
}

/// Models ValidateNodeSelectorRequirement.
fn node_requirement(requirement: &Field, strict: bool, errors: &mut Errors) {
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
        "Gt" | "Lt" if values.len() != 1 => {
            let detail = "must be specified single value when `operator` is 'Lt' or 'Gt'";
            errors.required(&values, detail);
        }
        "In" | "NotIn" | "Exists" | "DoesNotExist" | "Gt" | "Lt" => {}
        other => errors.invalid(&operator, other, "not a valid selector operator"),
    }
    let key = requirement.at("key");
    errors.each(&key, text::qualified_name(key.text()));
    if strict {
        for value in values.items() {
            errors.each(&value, text::label_value(value.text()));
        }
    }
}

/// Models ValidateNodeFieldSelectorRequirement.
fn node_field_requirement(requirement: &Field, errors: &mut Errors) {
    let operator = requirement.at("operator");
    let values = requirement.at("values");
    match operator.text() {
        "In" | "NotIn" if values.len() != 1 => {
            let detail =
                "must be only one value when `operator` is 'In' or 'NotIn' for node field selector";
            errors.required(&values, detail);
        }
        "In" | "NotIn" => {}
        other => errors.invalid(&operator, other, "not a valid selector operator"),
    }
    let key = requirement.at("key");
    if key.text() != "metadata.name" {
        return errors.invalid(&key, key.text(), "not a valid field selector key");
    }
    for value in values.items() {
        errors.each(&value, text::dns1123_subdomain(value.text()));
    }
}

/// Models validatePodAffinity and validatePodAntiAffinity.
fn pod_affinity(affinity: &Field, errors: &mut Errors) {
    for term in affinity.at(REQUIRED).items() {
        pod_term(&term, errors);
    }
    for weighted in affinity.at(PREFERRED).items() {
        weight(&weighted.at("weight"), errors);
        pod_term(&weighted.at("podAffinityTerm"), errors);
    }
}

/// Models validatePodAffinityTerm.
fn pod_term(term: &Field, errors: &mut Errors) {
    selector::label_selector(&term.at("labelSelector"), errors);
    selector::label_selector(&term.at("namespaceSelector"), errors);
    for namespace in term.value.at("namespaces").items() {
        let field = term.called("namespace", namespace);
        errors.each(&field, text::dns1123_label(namespace.text()));
    }
    label_keys(term, errors);
    let key = term.at("topologyKey");
    if key.is_empty() {
        errors.required(&key, "can not be empty");
    }
    errors.each(&key, text::qualified_name(key.text()));
}
