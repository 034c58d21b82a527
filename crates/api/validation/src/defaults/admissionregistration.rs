//! Defaults for admission webhooks and admission policies. Models
//! pkg/apis/admissionregistration/v1/defaults.go.

use super::{Value, each, set_if_unset, within};

/// Models SetDefaults_ValidatingWebhook and SetDefaults_MutatingWebhook.
pub(super) fn webhooks(configuration: &mut Value) {
    let mutating = configuration.at("kind").text() == "MutatingWebhookConfiguration";
    each(configuration, "webhooks", |webhook| {
        set_if_unset(webhook, "failurePolicy", "Fail");
        match_policy_and_selectors(webhook);
        set_if_unset(webhook, "timeoutSeconds", 10);
        if mutating {
            set_if_unset(webhook, "reinvocationPolicy", "Never");
        }
        each(webhook, "rules", |rule| set_if_unset(rule, "scope", "*"));
        within(webhook, "clientConfig", service_port);
    });
}

/// Models SetDefaults_ValidatingAdmissionPolicySpec.
pub(super) fn policy(policy: &mut Value) {
    let spec = policy.entry("spec");
    set_if_unset(spec, "failurePolicy", "Fail");
    within(spec, "matchConstraints", resources);
}

/// Defaults the `matchResources` of a policy binding.
pub(super) fn binding(binding: &mut Value) {
    within(binding.entry("spec"), "matchResources", resources);
}

/// Defaults the service port of a webhook or APIService to 443. Models
/// SetDefaults_ServiceReference.
pub(super) fn service_port(parent: &mut Value) {
    within(parent, "service", |service| set_if_unset(service, "port", 443));
}

/// Models SetDefaults_MatchResources.
fn resources(resources: &mut Value) {
    match_policy_and_selectors(resources);
    for rules in ["resourceRules", "excludeResourceRules"] {
        each(resources, rules, |rule| set_if_unset(rule, "scope", "*"));
    }
}

fn match_policy_and_selectors(parent: &mut Value) {
    set_if_unset(parent, "matchPolicy", "Equivalent");
    set_if_unset(parent, "namespaceSelector", Value::map::<&str, 0>([]));
    set_if_unset(parent, "objectSelector", Value::map::<&str, 0>([]));
}
