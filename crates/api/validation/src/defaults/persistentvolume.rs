//! PersistentVolume and PersistentVolumeClaim defaults. Models pkg/apis/core/v1/defaults.go
//! SetDefaults_PersistentVolume and SetDefaults_PersistentVolumeClaim.

use super::{Value, round_up, set_if_empty, set_if_unset, volume, within};

/// Applies SetDefaults_PersistentVolume.
pub(super) fn apply(volume: &mut Value) {
    set_if_empty(volume.entry("status"), "phase", "Pending");
    let spec = volume.entry("spec");
    set_if_empty(spec, "persistentVolumeReclaimPolicy", "Retain");
    set_if_unset(spec, "volumeMode", "Filesystem");
    round_up(spec, "capacity");
    within(spec, "hostPath", |path| set_if_unset(path, "type", ""));
    volume::storage(spec);
}

/// Applies SetDefaults_PersistentVolumeClaim.
pub(super) fn claim(claim: &mut Value) {
    set_if_empty(claim.entry("status"), "phase", "Pending");
    let spec = claim.entry("spec");
    claim_spec(spec);
    within(claim, "status", |status| {
        round_up(status, "capacity");
        round_up(status, "allocatedResources");
    });
}

/// Applies SetDefaults_PersistentVolumeClaimSpec.
pub(super) fn claim_spec(spec: &mut Value) {
    set_if_unset(spec, "volumeMode", "Filesystem");
    within(spec, "resources", |resources| {
        round_up(resources, "limits");
        round_up(resources, "requests");
    });
}

/// Mirrors `dataSource` and `dataSourceRef` when only one is set. A lone `dataSource` that is
/// neither a claim nor a VolumeSnapshot is dropped, unless the old claim had a data source. Models
/// pkg/api/persistentvolumeclaim/util.go EnforceDataSourceBackwardsCompatibility and
/// NormalizeDataSources.
pub(super) fn normalize_data_sources(spec: &mut Value, old: &Value) {
    let source = spec.at("dataSource").clone();
    let reference = spec.at("dataSourceRef").clone();
    let had_source = !old.at("dataSource").is_null() || !old.at("dataSourceRef").is_null();
    let is_allowed = had_source
        || matches!(
            (source.at("apiGroup").text(), source.at("kind").text()),
            ("", "PersistentVolumeClaim") | ("snapshot.storage.k8s.io", "VolumeSnapshot")
        );
    match (source.is_null() || !is_allowed, reference.is_null()) {
        (false, true) => *spec.entry("dataSourceRef") = source,
        (true, false) => *spec.entry("dataSource") = reference,
        (true, true) if !source.is_null() => _ = spec.make_map().remove("dataSource"),
        _ => {}
    }
}
