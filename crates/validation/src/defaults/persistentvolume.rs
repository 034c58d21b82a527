//! PersistentVolume and PersistentVolumeClaim defaults. Models pkg/apis/core/v1/defaults.go
//! SetDefaults_PersistentVolume and SetDefaults_PersistentVolumeClaim.

use super::{Value, empty, round_up, unset, volume, within};

/// Applies SetDefaults_PersistentVolume.
pub(super) fn apply(volume: &mut Value) {
    empty(volume.entry("status"), "phase", "Pending");
    let spec = volume.entry("spec");
    empty(spec, "persistentVolumeReclaimPolicy", "Retain");
    unset(spec, "volumeMode", "Filesystem");
    round_up(spec, "capacity");
    within(spec, "hostPath", |path| unset(path, "type", ""));
    volume::storage(spec);
}

/// Applies SetDefaults_PersistentVolumeClaim.
pub(super) fn claim(claim: &mut Value) {
    empty(claim.entry("status"), "phase", "Pending");
    let spec = claim.entry("spec");
    claim_spec(spec);
    within(claim, "status", |status| {
        round_up(status, "capacity");
        round_up(status, "allocatedResources");
    });
}

/// Applies SetDefaults_PersistentVolumeClaimSpec.
pub(super) fn claim_spec(spec: &mut Value) {
    unset(spec, "volumeMode", "Filesystem");
    within(spec, "resources", |resources| {
        round_up(resources, "limits");
        round_up(resources, "requests");
    });
}

/// Mirrors `dataSource` and `dataSourceRef` when only one is set. A lone `dataSource` that is
/// neither a claim nor a VolumeSnapshot is dropped, unless the old claim had a data source. Models
/// pkg/api/persistentvolumeclaim/util.go EnforceDataSourceBackwardsCompatibility and
/// NormalizeDataSources.
pub(super) fn data_source(spec: &mut Value, old: &Value) {
    let (source, reference) = (spec.at("dataSource").clone(), spec.at("dataSourceRef").clone());
    let had_one = !old.at("dataSource").is_null() || !old.at("dataSourceRef").is_null();
    let is_known = had_one
        || matches!(
            (source.at("apiGroup").text(), source.at("kind").text()),
            ("", "PersistentVolumeClaim") | ("snapshot.storage.k8s.io", "VolumeSnapshot")
        );
    match (source.is_null() || !is_known, reference.is_null()) {
        (false, true) => *spec.entry("dataSourceRef") = source,
        (true, false) => *spec.entry("dataSource") = reference,
        (true, true) if !source.is_null() => _ = spec.make_map().remove("dataSource"),
        _ => {}
    }
}
