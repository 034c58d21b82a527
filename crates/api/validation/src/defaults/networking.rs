//! NetworkPolicy and IngressClass defaults. Models pkg/apis/networking/v1/defaults.go.

use super::{Value, each, set_if_unset, within};

/// Applies SetDefaults_NetworkPolicy and SetDefaults_NetworkPolicyPort.
pub(super) fn policy(policy: &mut Value) {
    let spec = policy.entry("spec");
    for rules in ["ingress", "egress"] {
        each(spec, rules, |rule| each(rule, "ports", |port| set_if_unset(port, "protocol", "TCP")));
    }
    if spec.at("policyTypes").items().is_empty() {
        // The default policy types always include Ingress, even without ingress rules.
        let mut types = vec!["Ingress".into()];
        if !spec.at("egress").items().is_empty() {
            types.push("Egress".into());
        }
        *spec.entry("policyTypes") = types.into();
    }
}

/// Applies SetDefaults_IngressClass.
pub(super) fn ingress_class(class: &mut Value) {
    within(class.entry("spec"), "parameters", |parameters| {
        set_if_unset(parameters, "scope", "Cluster")
    });
}
