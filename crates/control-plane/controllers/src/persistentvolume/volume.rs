//! PersistentVolume sync: updates a volume's phase, and unbinds or reclaims it. Models syncVolume
//! and reclaimVolume.

use super::{CLAIMS, Ctx, Next, PendingBinderWrite, VOLUMES, Work, recycler, write, write_phase};
use orrery_api::rpc::{Call, DeleteOptions, Part};
use orrery_api::types::Pod;
use orrery_api::volumes::{self, BOUND_BY_CONTROLLER};
use orrery_api::{Key, Object, Value};

/// The annotation that names the provisioner of a dynamically provisioned volume.
const PROVISIONED_BY: &str = "pv.kubernetes.io/provisioned-by";

/// Reconciles a volume.
pub(super) fn sync(ctx: &mut Ctx<'_, Work>, key: &Key) -> Next<PendingBinderWrite> {
    let Some(volume) = ctx.caches.of(VOLUMES).get(key).cloned() else { return Next::Done };
    let value = volume.to_value();
    let uid = value.at_path(&["spec", "claimRef", "uid"]).text();
    if (uid.is_empty() || value.at_path(&["status", "phase"]).text() != "Released")
        && policy(&value) == "Recycle"
        && let Some(pod) = ctx.caches.get::<Pod>(&recycler::pod_of(key.name()))
        && !pod.meta().is_deleting()
    {
        return recycler::delete(pod.object());
    }
    let claim = match volumes::claimed_by(&volume) {
        Some(claim) if !uid.is_empty() => ctx.caches.of(CLAIMS).get(&claim),
        _ => return write_phase(&volume, "Available", "").unwrap_or(Next::Done),
    };
    let Some(claim) = claim.filter(|claim| claim.uid().to_string() == uid).cloned() else {
        return reclaim(ctx, &volume, &value);
    };
    let claim_value = claim.to_value();
    match claim_value.at_path(&["spec", "volumeName"]).text() {
        "" if volumes::mode(&value) != volumes::mode(&claim_value) => {
            const CAUSE: &str = "due to incompatible volumeMode.";
            let volume_name = volume.name();
            let claim_name = claim.name();
            let message = format!(
                "Cannot bind PersistentVolume to requested PersistentVolumeClaim \"{claim_name}\" \
                 {CAUSE}"
            );
            ctx.warning(&volume, "VolumeMismatch", message);
            let message = format!(
                "Cannot bind PersistentVolume \"{volume_name}\" to requested \
                 PersistentVolumeClaim {CAUSE}"
            );
            ctx.warning(&claim, "VolumeMismatch", message);
            Next::Done
        }
        // The claim's sync completes the binding.
        name if name.is_empty() || name == volume.name() => Next::Done,
        // The claim is bound to another volume.
        _ if volume.meta().annotation(PROVISIONED_BY).is_some() && policy(&value) == "Delete" => {
            reclaim(ctx, &volume, &value)
        }
        _ => unbind(&volume, value),
    }
}

fn policy(volume: &Value) -> &str {
    volume.at_path(&["spec", "persistentVolumeReclaimPolicy"]).text()
}

/// Unbinds a volume; one that a user pre-bound keeps the claim's name. Models unbindVolume.
fn unbind(volume: &Object, mut value: Value) -> Next<PendingBinderWrite> {
    if volume.meta().annotation(BOUND_BY_CONTROLLER).is_some() {
        value.entry("spec").make_map().remove("claimRef");
        value.entry_path(&["metadata", "annotations"]).make_map().remove(BOUND_BY_CONTROLLER);
    } else {
        value.entry_path(&["spec", "claimRef"]).make_map().remove("uid");
    }
    write(volume, Part::Main, &value)
}

/// Marks a volume Released, then applies its reclaim policy.
fn reclaim(ctx: &mut Ctx<'_, Work>, volume: &Object, value: &Value) -> Next<PendingBinderWrite> {
    let phase = value.at_path(&["status", "phase"]).text();
    if !matches!(phase, "Released" | "Failed") {
        return write_phase(volume, "Released", "").unwrap_or(Next::Done);
    }
    // An external provisioner deletes its own volumes.
    let is_external =
        volume.meta().annotation(PROVISIONED_BY).is_some() || !value.at("spec").at("csi").is_null();
    if volume.meta().is_deleting() {
        return Next::Done;
    }
    let has_failed = phase == "Failed";
    let (reason, error) = match policy(value) {
        // Departure: upstream also recycles a failed volume, with a new pod every 15 s.
        "Recycle" if !has_failed => match recycle(ctx, volume, value) {
            Ok(next) => return next,
            Err(error) => ("VolumeFailedRecycle", error),
        },
        "Delete" if !is_external => match deletion_error(volume, value) {
            Some(error) => ("VolumeFailedDelete", error),
            None => {
                let resource = VOLUMES;
                let key = volume.key();
                let options = DeleteOptions::default();
                return Next::Call(
                    vec![Call::Delete { resource, key, options }],
                    PendingBinderWrite,
                );
            }
        },
        _ => return Next::Done,
    };
    // The first failure keeps its event and its message.
    if has_failed {
        return Next::Done;
    }
    ctx.warning(volume, reason, error.clone());
    write_phase(volume, "Failed", &error).unwrap_or(Next::Done)
}

/// Runs the recycler pod, and unbinds the volume once that has succeeded. Models
/// recycleVolumeOperation.
fn recycle(
    ctx: &mut Ctx<'_, Work>,
    volume: &Object,
    value: &Value,
) -> Result<Next<PendingBinderWrite>, String> {
    let spec = value.at("spec");
    let source = ["hostPath", "nfs"].into_iter().find(|kind| !spec.at(kind).is_null());
    let source = source.ok_or("No recycler plugin found for the volume!")?;
    let Some(pod) = ctx.caches.get::<Pod>(&recycler::pod_of(volume.name())) else {
        return Ok(recycler::create(volume.name(), spec, source));
    };
    match (pod.status.phase.as_str(), pod.status.message.as_str()) {
        _ if pod.meta().is_deleting() => Ok(Next::Done),
        ("Succeeded", _) => {
            ctx.normal(volume, "VolumeRecycled", "Volume recycled");
            Ok(unbind(volume, value.clone()))
        }
        ("Failed", message) => {
            let message = if message.is_empty() {
                "pod failed, pod.Status.Message unknown."
            } else {
                message
            };
            Err(format!("Recycle failed: failed to recycle volume: {message}"))
        }
        _ => Ok(Next::Done),
    }
}

/// Returns the error message if no deleter plugin can delete the volume.
fn deletion_error(volume: &Object, value: &Value) -> Option<String> {
    match value.at_path(&["spec", "hostPath", "path"]) {
        Value::Null => Some(format!(
            "error getting deleter volume plugin for volume \"{}\": no deletable volume plugin \
             matched",
            volume.name()
        )),
        // Upstream's pattern is not anchored, so `/var/tmp/data` matches too.
        path if path.text().split_once("/tmp/").is_some_and(|(_, rest)| !rest.is_empty()) => None,
        path => Some(format!(
            "host_path deleter only supports /tmp/.+ but received provided {}",
            path.text()
        )),
    }
}
