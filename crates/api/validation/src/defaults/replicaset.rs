//! ReplicaSet defaults. Models pkg/apis/apps/v1/defaults.go SetDefaults_ReplicaSet.

use super::{Value, pod_spec, set_if_unset};

pub(super) fn apply(set: &mut Value) {
    let spec = set.entry("spec");
    set_if_unset(spec, "replicas", 1);
    pod_spec::template(spec.entry("template"));
}
