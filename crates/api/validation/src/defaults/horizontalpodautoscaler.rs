//! Defaults for HorizontalPodAutoscalers. Models pkg/apis/autoscaling/v2/defaults.go.

use super::{Value, set_if_unset, within};

/// Default CPU utilization target, as a percentage of the pods' requests.
const DEFAULT_CPU_UTILIZATION: i64 = 80;

pub(super) fn apply(autoscaler: &mut Value) {
    let spec = autoscaler.entry("spec");
    set_if_unset(spec, "minReplicas", 1);
    if spec.at("metrics").items().is_empty() {
        let target = [
            ("averageUtilization", Value::Int(DEFAULT_CPU_UTILIZATION)),
            ("type", "Utilization".into()),
        ];
        let cpu = [("name", "cpu".into()), ("target", Value::map(target))];
        let metric = [("resource", Value::map(cpu)), ("type", "Resource".into())];
        *spec.entry("metrics") = vec![Value::map(metric)].into();
    }
    within(spec, "behavior", |behavior| {
        let up = behavior.entry("scaleUp");
        set_if_unset(up, "stabilizationWindowSeconds", 0);
        rules(up, &[("Pods", 4), ("Percent", 100)]);
        rules(behavior.entry("scaleDown"), &[("Percent", 100)]);
    });
}

/// Models GenerateHPAScaleUpRules and GenerateHPAScaleDownRules.
fn rules(rules: &mut Value, policies: &[(&str, i64)]) {
    set_if_unset(rules, "selectPolicy", "Max");
    let policy = |(kind, value): &(&str, i64)| {
        Value::map([
            ("periodSeconds", Value::Int(15)),
            ("type", (*kind).into()),
            ("value", (*value).into()),
        ])
    };
    set_if_unset(rules, "policies", policies.iter().map(policy).collect::<Value>());
}
