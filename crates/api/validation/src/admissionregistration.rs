//! Validation of admission webhook configurations, including the rules and match conditions that
//! admission policies share. Models pkg/apis/admissionregistration/validation/validation.go.

use super::common::{distinct, exclusive_wildcard, one_of, one_of_if_set};
use super::{Errors, Field, Rules, meta, selector, webhook};
use orrery_api::Value;
use orrery_api::formats as text;
use orrery_sim::VecSet;

/// Validators for validating and mutating webhook configurations.
pub(super) const WEBHOOK_RULES: Rules =
    Rules { create: webhooks, update: update_webhooks, status: update_webhooks };

const OPERATIONS: [&str; 5] = ["*", "CONNECT", "CREATE", "DELETE", "UPDATE"];
const CONDITIONS_MAX: usize = 64;
/// Maximum `timeoutSeconds` of a webhook.
const TIMEOUT_MAX: i64 = 30;

fn webhooks(configuration: &Field, errors: &mut Errors) {
    meta::create(&configuration.at("metadata"), false, text::name_is_subdomain, errors);
    let mut seen = VecSet::new();
    for webhook in configuration.at("webhooks").items() {
        let name = webhook.at("name");
        let versions = webhook.at("admissionReviewVersions");
        self::webhook(&webhook, errors);
        webhook::versions(&versions, "must specify one of v1, v1beta1", errors);
        if !name.is_empty() {
            distinct(&name, &mut seen, errors);
        }
    }
}

fn update_webhooks(configuration: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&configuration.at("metadata"), &old.at("metadata"), errors);
    webhooks(configuration, errors);
}

/// Models validateValidatingWebhook and validateMutatingWebhook.
fn webhook(webhook: &Field, errors: &mut Errors) {
    fully_qualified_name(&webhook.at("name"), errors);
    webhook.at("rules").items().for_each(|rule| self::rule(&rule, errors));
    one_of_if_set(&webhook.at("failurePolicy"), &["Fail", "Ignore"], errors);
    one_of_if_set(&webhook.at("matchPolicy"), &["Equivalent", "Exact"], errors);
    let effects = webhook.at("sideEffects");
    match effects.is_set() {
        true => one_of(&effects, &["None", "NoneOnDryRun"], errors),
        false => errors.required(&effects, "must specify one of None, NoneOnDryRun"),
    }
    let timeout = webhook.at("timeoutSeconds");
    if let Some(seconds) = timeout.int().filter(|seconds| !(1..=TIMEOUT_MAX).contains(seconds)) {
        let detail = format!("the timeout value must be between 1 and {TIMEOUT_MAX} seconds");
        errors.invalid(&timeout, seconds, detail);
    }
    selector::label_selector(&webhook.at("namespaceSelector"), errors);
    selector::label_selector(&webhook.at("objectSelector"), errors);
    one_of_if_set(&webhook.at("reinvocationPolicy"), &["IfNeeded", "Never"], errors);
    webhook::client(&webhook.at("clientConfig"), errors);
    conditions(&webhook.at("matchConditions"), errors);
}

/// Models IsFullyQualifiedName.
fn fully_qualified_name(name: &Field, errors: &mut Errors) {
    if name.is_empty() {
        return errors.required(name, "");
    }
    let messages = text::dns1123_subdomain(name.text());
    if !messages.is_empty() {
        return errors.invalid(name, name.text(), messages.join(","));
    }
    if name.text().split('.').count() < 3 {
        let detail = "should be a domain with at least three segments separated by dots";
        errors.invalid(name, name.text(), detail);
    }
}

/// Models validateRuleWithOperations and validateRule.
pub(super) fn rule(rule: &Field, errors: &mut Errors) {
    let operations = rule.at("operations");
    require_wildcard_or_items(&operations, "operations", errors);
    operations.items().for_each(|operation| one_of(&operation, &OPERATIONS, errors));
    require_wildcard_or_items(&rule.at("apiGroups"), "API groups", errors);
    let versions = rule.at("apiVersions");
    require_wildcard_or_items(&versions, "API versions", errors);
    for version in versions.items().filter(Field::is_empty) {
        errors.required(&version, "");
    }
    resources(&rule.at("resources"), errors);
    one_of_if_set(&rule.at("scope"), &["*", "Cluster", "Namespaced"], errors);
}

/// Requires a non-empty list in which `*`, if present, is the only item.
fn require_wildcard_or_items(list: &Field, nouns: &str, errors: &mut Errors) {
    if list.is_empty() {
        errors.required(list, "");
    }
    exclusive_wildcard(list, nouns, errors);
}

fn contains(list: &Field, text: &str) -> bool {
    list.value.items().iter().any(|item| item.text() == text)
}

/// Models validateResources.
fn resources(resources: &Field, errors: &mut Errors) {
    if resources.is_empty() {
        errors.required(resources, "");
    }
    // `wildcards` holds the `resource/*` and `*/subresource` entries seen so far.
    let mut wildcards = VecSet::new();
    for resource in resources.items() {
        let text = resource.text();
        if text.is_empty() {
            errors.required(&resource, "");
        }
        let Some((base, subresource)) = text.split_once('/') else { continue };
        for wildcard in [format!("{base}/*"), format!("*/{subresource}")] {
            if wildcards.contains(&wildcard) {
                let detail = format!("if '{wildcard}' is present, must not specify {text}");
                errors.invalid(&resource, text, detail);
            }
        }
        if base == "*" || subresource == "*" {
            wildcards.insert(text.to_owned());
        }
    }
    if resources.len() > 1 && contains(resources, "*/*") {
        let detail = "if '*/*' is present, must not specify other resources";
        errors.invalid(resources, resources, detail);
    }
    let is_plain_resource =
        |resource: &Value| !matches!(resource.text(), "" | "*") && !resource.text().contains('/');
    if contains(resources, "*") && resources.value.items().iter().any(is_plain_resource) {
        let detail = "if '*' is present, must not specify other resources without subresources";
        errors.invalid(resources, resources, detail);
    }
}

/// Validates the `matchConditions` of a webhook or policy. The CEL expressions are compiled by the
/// code that evaluates them, not here. Models validateMatchConditions.
pub(super) fn conditions(conditions: &Field, errors: &mut Errors) {
    if conditions.len() > CONDITIONS_MAX {
        errors.too_many(conditions, conditions.len(), CONDITIONS_MAX);
    }
    let mut seen = VecSet::new();
    for condition in conditions.items() {
        let name = condition.at("name");
        let expression = condition.at("expression");
        if expression.text().trim().is_empty() {
            errors.required(&expression, "");
        }
        match name.is_empty() {
            true => errors.required(&name, ""),
            false => errors.each(&name, text::qualified_name(name.text())),
        }
        if !name.is_empty() {
            distinct(&name, &mut seen, errors);
        }
    }
}
