//! ReplicationController defaults. Models pkg/apis/core/v1/defaults.go
//! SetDefaults_ReplicationController.

use super::{Value, pod_spec, set_if_empty, set_if_unset, within};

pub(super) fn apply(controller: &mut Value) {
    let labels = controller.at_path(&["spec", "template", "metadata", "labels"]).clone();
    if !labels.is_empty() {
        set_if_empty(controller.entry("metadata"), "labels", labels.clone());
        set_if_empty(controller.entry("spec"), "selector", labels);
    }
    let spec = controller.entry("spec");
    set_if_unset(spec, "replicas", 1);
    within(spec, "template", pod_spec::template);
}
