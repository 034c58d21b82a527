//! Volume defaults. Models pkg/apis/core/v1/defaults.go SetDefaults_Volume and the defaults of each
//! volume source.

use super::{Value, each, image_tag, persistentvolume, set_if_empty, set_if_unset, within};

/// Default mode of projected files (420 in JSON, which has no octal).
const FILE_MODE: i64 = 0o644;

pub(super) fn apply(volume: &mut Value) {
    let sources = volume.as_map().map_or(0, |fields| fields.len());
    if sources == usize::from(!volume.at("name").is_null()) {
        *volume.entry("emptyDir") = Value::map::<&str, 0>([]);
    }
    const PROJECTING: [&str; 4] = ["configMap", "secret", "downwardAPI", "projected"];
    for source in PROJECTING {
        within(volume, source, |source| set_if_unset(source, "defaultMode", FILE_MODE));
    }
    within(volume, "hostPath", |path| set_if_unset(path, "type", ""));
    within(volume, "downwardAPI", downward_api);
    within(volume, "projected", |projected| each(projected, "sources", projection));
    within(volume, "ephemeral", |source| {
        within(source, "volumeClaimTemplate", |template| {
            persistentvolume::claim_spec(template.entry("spec"));
        })
    });
    within(volume, "image", |image| {
        let latest = image_tag(image.at("reference").text()) == Some("latest");
        set_if_empty(image, "pullPolicy", if latest { "Always" } else { "IfNotPresent" });
    });
    storage(volume);
}

/// Applies the defaults of the storage sources shared by volumes and PersistentVolumes.
pub(super) fn storage(volume: &mut Value) {
    within(volume, "iscsi", |iscsi| set_if_empty(iscsi, "iscsiInterface", "default"));
    within(volume, "rbd", |rbd| {
        set_if_empty(rbd, "pool", "rbd");
        set_if_empty(rbd, "user", "admin");
        set_if_empty(rbd, "keyring", "/etc/ceph/keyring");
    });
    within(volume, "azureDisk", |disk| {
        set_if_unset(disk, "cachingMode", "ReadWrite");
        set_if_unset(disk, "fsType", "ext4");
        set_if_unset(disk, "kind", "Shared");
        set_if_unset(disk, "readOnly", false);
    });
    within(volume, "scaleIO", |source| {
        set_if_empty(source, "storageMode", "ThinProvisioned");
        set_if_empty(source, "fsType", "xfs");
    });
}

fn projection(source: &mut Value) {
    within(source, "downwardAPI", downward_api);
    within(source, "serviceAccountToken", |token| set_if_unset(token, "expirationSeconds", 3600));
}

fn downward_api(source: &mut Value) {
    each(source, "items", |file| {
        within(file, "fieldRef", |field| set_if_empty(field, "apiVersion", "v1"));
    });
}
