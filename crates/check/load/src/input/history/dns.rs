//! The pods that a change cuts off from DNS. Their addresses may be in a Secret, so no call shows
//! it.

use crate::input::{Input, Item};
use orrery_api::{Resource, Value};
use orrery_finding_texts::stress::since as texts;
use orrery_images::conventions::HOST_KEYS;
use orrery_rules::Severity;

/// The ports of a name server, in most clusters and in OpenShift.
const DNS_PORTS: [i64; 2] = [53, 5353];

fn limits_egress(policy: &Item) -> bool {
    match policy.spec().at("policyTypes").items() {
        [] => !policy.spec().at("egress").is_empty(),
        types => types.iter().any(|it| it.text() == "Egress"),
    }
}

/// Returns whether an egress rule can allow a name server, wherever that runs.
fn can_allow_dns(rule: &Value) -> bool {
    let is_dns = |port: &Value| {
        let has_number = port.at("port").as_int().is_none_or(|first| {
            let last = port.at("endPort").as_int().unwrap_or(first);
            DNS_PORTS.iter().any(|it| (first..=last).contains(it))
        });
        has_number && port.at("protocol").text() == "UDP"
    };
    let is_elsewhere =
        |peer: &Value| !peer.at("namespaceSelector").is_null() || !peer.at("ipBlock").is_null();
    let ports = rule.at("ports").items();
    let peers = rule.at("to").items();
    (ports.is_empty() || ports.iter().any(is_dns))
        && (peers.is_empty() || peers.iter().any(is_elsewhere))
}

fn reads_secret(workload: &Item) -> bool {
    workload.references().iter().any(|it| it.resource == Resource::SECRETS)
}

/// Returns whether a variable that is named like an address comes from a Secret.
fn has_hidden_address(workload: &Item) -> bool {
    let mut variables = workload.containers().iter().flat_map(|it| it.at("env").items());
    variables.any(|it| {
        !it.at("valueFrom").at("secretKeyRef").is_null() && HOST_KEYS.ends(it.at("name").text())
    })
}

impl Input {
    /// Returns a policy that isolates a workload's egress, if none can allow DNS.
    fn policy_without_dns(&self, workload: &Item) -> Option<&Item> {
        let policies = self.all_of(Resource::NETWORKPOLICIES);
        let mut own = policies.filter(|it| limits_egress(it) && it.isolates(workload));
        let mut rules = own.clone().flat_map(|it| it.spec().at("egress").items());
        let is_on_host = workload.pod_spec().at("hostNetwork").as_bool() == Some(true);
        own.next().filter(|_| !is_on_host && !rules.any(can_allow_dns))
    }

    pub(super) fn report_lost_dns(&mut self, workload: &Item, old: &Self, before: &Item) {
        let policy =
            self.policy_without_dns(workload).filter(|_| old.policy_without_dns(before).is_none());
        let Some(place) = policy.and_then(|it| it.place.clone()) else { return };
        // To deny all egress suits a pod that calls nothing, and policies add up.
        let makes_calls = policy.is_some_and(|it| !it.spec().at("egress").is_empty())
            && reads_secret(workload)
            || has_hidden_address(workload);
        let mut neighbors = self.surroundings.objects.iter();
        let has_others =
            neighbors.any(|it| it[0] == "NetworkPolicy" && it[1] == workload.namespace());
        let severity = if makes_calls && !has_others { Severity::Error } else { Severity::Warning };
        let headline = texts::loses_dns(&workload.label());
        let found = super::finding("policy-blocks", severity, "spec.egress", headline);
        self.report(found, place, workload.place.clone());
    }
}
