//! Defaults for DaemonSets. Models pkg/apis/apps/v1/defaults.go SetDefaults_DaemonSet.

use super::{Value, pod_spec, set_if_empty, set_if_unset};

pub(super) fn apply(set: &mut Value) {
    let spec = set.entry("spec");
    let strategy = spec.entry("updateStrategy");
    set_if_empty(strategy, "type", "RollingUpdate");
    if strategy.at("type").text() == "RollingUpdate" {
        let rolling = strategy.entry("rollingUpdate");
        set_if_unset(rolling, "maxUnavailable", 1);
        set_if_unset(rolling, "maxSurge", 0);
    }
    set_if_unset(spec, "revisionHistoryLimit", 10);
    pod_spec::template(spec.entry("template"));
}
