//! Job pod failure policy and success policy: matches their rules against finished pods.
//!
//! Models pkg/controller/job/{pod_failure_policy,success_policy}.go.

use super::indexes::Indexes;
use orrery_api::{Object, Value};

/// The action that the pod failure policy selects for a failed pod.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum FailurePolicyAction {
    /// The failure counts toward the backoff limit.
    Count,
    /// The failure does not count toward the backoff limit.
    Ignore,
    /// The pod's index fails without further retries.
    FailIndex,
    /// The Job fails with this message.
    FailJob(String),
}

/// Returns the action of the first rule that matches the pod.
pub(super) fn match_failure_policy(spec: &Value, pod: &Object) -> FailurePolicyAction {
    let rules = spec.at_path(&["podFailurePolicy", "rules"]).items();
    if rules.is_empty() {
        return FailurePolicyAction::Count;
    }
    let value = pod.to_value();
    let status = value.at("status");
    for (number, rule) in rules.iter().enumerate() {
        let Some(description) = matched(rule, status, pod) else { continue };
        return match rule.at("action").text() {
            "Ignore" => FailurePolicyAction::Ignore,
            "FailIndex" => FailurePolicyAction::FailIndex,
            "FailJob" => FailurePolicyAction::FailJob(format!(
                "{description} matching FailJob rule at index {number}"
            )),
            _ => FailurePolicyAction::Count,
        };
    }
    FailurePolicyAction::Count
}

/// Describes how the pod matches a rule; `None` if it does not.
fn matched(rule: &Value, status: &Value, pod: &Object) -> Option<String> {
    let codes = rule.at("onExitCodes");
    if codes.is_null() {
        let patterns = rule.at("onPodConditions").items();
        let is_match = |condition: &&Value| {
            let same = |pattern: &Value, field| pattern.at(field) == condition.at(field);
            patterns.iter().any(|pattern| same(pattern, "type") && same(pattern, "status"))
        };
        let condition = status.at("conditions").items().iter().find(is_match)?;
        return Some(format!("Pod {} has condition {}", pod.key(), condition.at("type").text()));
    }
    let lists = ["containerStatuses", "initContainerStatuses"];
    let mut containers = lists.iter().flat_map(|list| status.at(list).items());
    containers.find_map(|container| {
        let code = container.at_path(&["state", "terminated", "exitCode"]);
        let name = codes.at("containerName");
        let is_listed = codes.at("values").items().contains(code);
        let is_match = code.as_int().is_some_and(|code| code != 0)
            && (name.is_null() || name == container.at("name"))
            && is_listed == (codes.at("operator").text() == "In");
        let name = container.at("name").text();
        let code = code.as_int().unwrap_or(0);
        is_match
            .then(|| format!("Container {name} for pod {} failed with exit code {code}", pod.key()))
    })
}

/// Returns a message naming the first success policy rule that is met.
pub(super) fn match_success_policy(spec: &Value, succeeded: &Indexes) -> Option<String> {
    let rules = spec.at_path(&["successPolicy", "rules"]).items();
    let end = spec.at("completions").as_int().unwrap_or(0);
    let holds = |rule: &Value| {
        let count = rule.at("succeededCount").as_int();
        match rule.at("succeededIndexes") {
            Value::Null => count.is_some_and(|count| succeeded.total() >= count),
            text => {
                let required = Indexes::parse(text.text(), end);
                let matching = required.intersection_len(succeeded);
                required.total() > 0
                    && (matching == required.total()
                        || count.is_some_and(|count| matching >= count))
            }
        }
    };
    let at = rules.iter().position(holds).filter(|_| succeeded.total() > 0)?;
    Some(format!("Matched rules at index {at}"))
}
