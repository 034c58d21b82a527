//! A pod's volumes, and where its containers mount them.

use orrery_api::types::Container;
use orrery_api::{Key, Resource, Value};
use orrery_view::pod_card::{Mount, VolumeDetail, VolumeKind};

use super::source::Source;
use crate::lookup::stored;

/// Returns whether a volume or a mount is from the manifest, unlike the service account's token.
fn is_declared(item: &&Value) -> bool {
    !item.at("name").text().starts_with("kube-api-access-")
}

pub(super) fn mounts(container: &Container) -> Vec<Mount> {
    let mount = |mount: &Value| Mount {
        volume: mount.at("name").text().into(),
        path: mount.at("mountPath").text().into(),
        is_read_only: mount.at("readOnly").as_bool() == Some(true),
    };
    container.volume_mounts.iter().filter(is_declared).map(mount).collect()
}

pub(super) fn all(source: &Source<'_>) -> Vec<VolumeDetail> {
    source.pod.spec.volumes.iter().filter(is_declared).filter_map(|it| volume(source, it)).collect()
}

fn volume(source: &Source<'_>, volume: &Value) -> Option<VolumeDetail> {
    let name = volume.at("name").text();
    let (field, settings) = volume.as_map()?.iter().find(|(field, _)| *field != "name")?;
    let (kind, origin) = match field.as_str() {
        "configMap" => (VolumeKind::ConfigMap, settings.at("name").text()),
        "secret" => (VolumeKind::Secret, settings.at("secretName").text()),
        "persistentVolumeClaim" => (VolumeKind::Claim, settings.at("claimName").text()),
        "emptyDir" => (VolumeKind::EmptyDir, settings.at("medium").text()),
        "hostPath" => (VolumeKind::HostPath, settings.at("path").text()),
        other => (VolumeKind::Other, other),
    };
    let resource = match kind {
        VolumeKind::ConfigMap => Some(Resource::CONFIGMAPS),
        VolumeKind::Secret => Some(Resource::SECRETS),
        VolumeKind::Claim => Some(Resource::PERSISTENTVOLUMECLAIMS),
        _ => None,
    };
    let object =
        resource.and_then(|it| stored(source.keys, it, &Key::new(source.pod.namespace(), origin)));
    let size = match object.filter(|_| kind == VolumeKind::Claim) {
        Some(claim) => claim.part("status").at_path(&["capacity", "storage"]),
        None => settings.at("sizeLimit"),
    };
    let mounts_it =
        |it: &&Container| it.volume_mounts.iter().any(|it| it.at("name").text() == name);
    let is_required = resource.is_some() && settings.at("optional").as_bool() != Some(true);
    Some(VolumeDetail {
        name: name.into(),
        kind,
        source: origin.into(),
        size: size.text().into(),
        is_shared: source.specs().filter(mounts_it).count() > 1,
        is_missing: is_required && object.is_none(),
    })
}
