//! Validation of ResourceQuotas. Models pkg/apis/core/validation/validation.go
//! ValidateResourceQuota.

use super::errors::Json;
use super::{Errors, Field, Rules, go, meta, quantity};
use orrery_api::Value;
use orrery_api::formats as text;
use orrery_sim::SharedSort;

pub(super) const RULES: Rules = Rules { create, update, status };

const SCOPES: [&str; 7] = [
    "Terminating",
    "NotTerminating",
    "BestEffort",
    "NotBestEffort",
    "PriorityClass",
    "CrossNamespacePodAffinity",
    "VolumeAttributesClass",
];

fn create(quota: &Field, errors: &mut Errors) {
    meta::create(&quota.at("metadata"), true, text::name_is_subdomain, errors);
    spec(&quota.at("spec"), errors);
    resource_lists(&quota.at("status"), &["hard", "used"], errors);
}

fn update(quota: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&quota.at("metadata"), &old.at("metadata"), errors);
    let quota_spec = quota.at("spec");
    spec(&quota_spec, errors);
    let sorted = |spec: &Value| {
        let mut scopes: Vec<_> =
            spec.at("scopes").items().iter().map(|scope| scope.text().to_owned()).collect();
        scopes.shared_sort();
        scopes.dedup();
        scopes
    };
    if sorted(quota_spec.value) != sorted(old.value.at("spec")) {
        let scopes = quota_spec.at("scopes");
        errors.invalid(&scopes, &scopes, meta::IMMUTABLE);
    }
}

fn status(quota: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&quota.at("metadata"), &old.at("metadata"), errors);
    resource_lists(&quota.at("status"), &["hard", "used"], errors);
}

/// Models ValidateResourceQuotaSpec.
fn spec(spec: &Field, errors: &mut Errors) {
    resource_lists(spec, &["hard"], errors);
    let hard = spec.value.at("hard");
    let scopes = spec.at("scopes");
    let names: Vec<&str> = scopes.value.items().iter().map(Value::text).collect();
    for scope in &names {
        if !SCOPES.contains(scope) {
            errors.invalid(&scopes, &scopes, "unsupported scope");
        }
        for _ in out_of_scope(scope, hard) {
            errors.invalid(&scopes, &scopes, "unsupported scope applied to resource");
        }
    }
    conflicting_scopes(&names, &scopes, &scopes, errors);
    let selector = spec.at("scopeSelector");
    if selector.is_set() {
        scope_selector(&selector, hard, &scopes, errors);
    }
}

fn resource_lists(parent: &Field, lists: &[&str], errors: &mut Errors) {
    for list in lists {
        for (name, field) in parent.at(list).entries() {
            quantity::quota_resource_name(&field, name, errors);
            quantity::resource_quantity(&field, name, errors);
        }
    }
}

/// Returns the standard resources in `hard` that `scope` does not support. Models
/// helper.IsResourceQuotaScopeValidForResource.
fn out_of_scope<'a>(scope: &'a str, hard: &'a Value) -> impl Iterator<Item = &'a str> {
    let compute =
        ["cpu", "memory", "limits.cpu", "limits.memory", "requests.cpu", "requests.memory"];
    let is_supported = move |name: &str| match scope {
        "BestEffort" => name == "pods",
        "VolumeAttributesClass" => matches!(name, "persistentvolumeclaims" | "requests.storage"),
        _ if SCOPES.contains(&scope) => name == "pods" || compute.contains(&name),
        _ => true,
    };
    let names = hard.as_map().into_iter().flat_map(|map| map.iter()).map(|(name, _)| name.as_str());
    names.filter(move |name| quantity::is_standard_quota(name) && !is_supported(name))
}

fn conflicting_scopes(names: &[&str], at: &Field, bad_value: &Field, errors: &mut Errors) {
    for pair in [["BestEffort", "NotBestEffort"], ["NotTerminating", "Terminating"]] {
        if pair.iter().all(|scope| names.contains(scope)) {
            errors.invalid(at, bad_value, "conflicting scopes");
        }
    }
}

/// Models validateScopedResourceSelectorRequirement. Error paths have no list index.
fn scope_selector(selector: &Field, hard: &Value, scopes: &Field, errors: &mut Errors) {
    let list = selector.at("matchExpressions");
    let mut names = Vec::new();
    for expression in list.value.items() {
        let part = |name| list.called(name, expression.at(name));
        let scope = part("scopeName");
        let operator = part("operator");
        let values = part("values");
        if !SCOPES.contains(&scope.text()) {
            errors.invalid(&scope, scope.text(), "unsupported scope");
        }
        for _ in out_of_scope(scope.text(), hard) {
            let bad_value = Json(go::compact(&go::SCOPE_SELECTOR, selector.value));
            errors.invalid(&list, bad_value, "unsupported scope applied to resource");
        }
        let exists_only = SCOPES[..4].contains(&scope.text()) || scope.text() == SCOPES[5];
        if exists_only && operator.text() != "Exists" {
            let detail = "must be 'Exists' when scope is any of ResourceQuotaScopeTerminating, \
                          ResourceQuotaScopeNotTerminating, ResourceQuotaScopeBestEffort, \
                          ResourceQuotaScopeNotBestEffort or \
                          ResourceQuotaScopeCrossNamespacePodAffinity";
            errors.invalid(&operator, operator.text(), detail);
        }
        match operator.text() {
            "In" | "NotIn" if values.is_empty() => {
                let detail = "must be at least one value when `operator` is 'In' or 'NotIn' for \
                              scope selector";
                errors.required(&values, detail);
            }
            "Exists" | "DoesNotExist" if !values.is_empty() => {
                let detail = "must be no value when `operator` is 'Exist' or 'DoesNotExist' for \
                              scope selector";
                errors.invalid(&values, &values, detail);
            }
            "In" | "NotIn" | "Exists" | "DoesNotExist" => {}
            other => errors.invalid(&operator, other, "not a valid selector operator"),
        }
        names.push(expression.at("scopeName").text());
    }
    conflicting_scopes(&names, &list, scopes, errors);
}
