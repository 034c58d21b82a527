//! Defaults for Deployments. Models pkg/apis/apps/v1/defaults.go SetDefaults_Deployment.

use super::{Value, pod_spec, set_if_empty, set_if_unset};

pub(super) fn apply(deployment: &mut Value) {
    let spec = deployment.entry("spec");
    set_if_unset(spec, "replicas", 1);
    let strategy = spec.entry("strategy");
    set_if_empty(strategy, "type", "RollingUpdate");
    if strategy.at("type").text() == "RollingUpdate" {
        let rolling = strategy.entry("rollingUpdate");
        set_if_unset(rolling, "maxUnavailable", "25%");
        set_if_unset(rolling, "maxSurge", "25%");
    }
    set_if_unset(spec, "revisionHistoryLimit", 10);
    set_if_unset(spec, "progressDeadlineSeconds", 600);
    pod_spec::template(spec.entry("template"));
}
