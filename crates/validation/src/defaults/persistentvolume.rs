//! Defaults of PersistentVolumes and of claims to them. Models pkg/apis/core/v1/defaults.go
//! SetDefaults_PersistentVolume and SetDefaults_PersistentVolumeClaim.

use super::{Value, empty, round_up, unset, volume, within};

/// SetDefaults_PersistentVolume.
pub(super) fn apply(volume: &mut Value) {
    empty(volume.entry("status"), "phase", "Pending");
    let spec = volume.entry("spec");
    empty(spec, "persistentVolumeReclaimPolicy", "Retain");
    unset(spec, "volumeMode", "Filesystem");
    round_up(spec, "capacity");
    within(spec, "hostPath", |path| unset(path, "type", ""));
    volume::storage(spec);
}

/// SetDefaults_PersistentVolumeClaim.
pub(super) fn claim(claim: &mut Value) {
    empty(claim.entry("status"), "phase", "Pending");
    let spec = claim.entry("spec");
    claim_spec(spec);
    within(claim, "status", |status| {
        round_up(status, "capacity");
        round_up(status, "allocatedResources");
    });
}

/// SetDefaults_PersistentVolumeClaimSpec.
pub(super) fn claim_spec(spec: &mut Value) {
    unset(spec, "volumeMode", "Filesystem");
    within(spec, "resources", |resources| {
        round_up(resources, "limits");
        round_up(resources, "requests");
    });
}

/// Has a claim name what it is filled from in both of the fields for that. The older one knows but
/// two kinds; others are forgotten there, unless the claim had a source before.
/// Models pkg/api/persistentvolumeclaim/util.go EnforceDataSourceBackwardsCompatibility and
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
