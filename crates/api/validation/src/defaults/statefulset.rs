//! StatefulSet defaults. Models pkg/apis/apps/v1/defaults.go SetDefaults_StatefulSet, and the
//! conversion that sets `apiVersion` and `kind` on volume claim templates.

use super::{Value, each, persistentvolume, pod_spec, set_if_empty, set_if_unset, within};

pub(super) fn apply(set: &mut Value) {
    let spec = set.entry("spec");
    set_if_empty(spec, "podManagementPolicy", "OrderedReady");
    let strategy = spec.entry("updateStrategy");
    if strategy.at("type").is_empty() {
        set_if_empty(strategy, "type", "RollingUpdate");
        strategy.entry("rollingUpdate").make_map();
    }
    if strategy.at("type").text() == "RollingUpdate" {
        within(strategy, "rollingUpdate", |rolling| set_if_unset(rolling, "partition", 0));
    }
    let retention = spec.entry("persistentVolumeClaimRetentionPolicy");
    set_if_empty(retention, "whenDeleted", "Retain");
    set_if_empty(retention, "whenScaled", "Retain");
    set_if_unset(spec, "replicas", 1);
    set_if_unset(spec, "revisionHistoryLimit", 10);
    pod_spec::template(spec.entry("template"));
    each(spec, "volumeClaimTemplates", |claim| {
        *claim.entry("apiVersion") = "v1".into();
        *claim.entry("kind") = "PersistentVolumeClaim".into();
        persistentvolume::claim(claim);
    });
}
