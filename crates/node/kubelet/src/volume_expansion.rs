//! Node volume expansion: grows a file system after its volume was resized.
//!
//! Models NodeExpandVolume of pkg/volume/util/operationexecutor. The kubelet checks whether a claim
//! waits for the node when it mounts the volume, and afterwards about once a minute.

use super::Kubelet;
use super::node_context::{NodeContext, Out, Token};
use super::volume_manager::time_before;
use super::worker::{PodWorker, WorkerStage};
use orrery_api::rpc::{Call, Part, Patch};
use orrery_api::{Key, Resource, Value, volumes};
use orrery_sim::{Duration, Time};

const CLAIMS: Resource = Resource::PERSISTENTVOLUMECLAIMS;
/// The maximum age of a cached claim.
const MAX_AGE: Duration = Duration::from_secs(50);
/// The conditions that a finished resize removes.
const RESIZE_CONDITIONS: [&str; 4] =
    ["ControllerResizeError", "FileSystemResizePending", "NodeResizeError", "Resizing"];

impl Kubelet {
    /// Completes the pending file system resizes of running pods.
    pub(super) fn expand_volumes(&mut self, out: &mut Out) {
        let uses_disks = |worker: &&std::sync::Arc<PodWorker>| {
            worker.stage == WorkerStage::Running && !worker.disks.is_empty() && !worker.needs_mount
        };
        let workers: Vec<_> = self.workers.values().filter(uses_disks).cloned().collect();
        let since = time_before(out.now(), MAX_AGE);
        for worker in workers {
            worker.expand_volumes(since, &mut self.host, out);
        }
    }
}

impl PodWorker {
    /// Completes the pending file system resizes of the pod's claims, as read at `since` or later.
    pub(super) fn expand_volumes(&self, since: Time, host: &mut NodeContext, out: &mut Out) {
        for volume in self.pod.spec.volumes.iter() {
            let Some(claim) = volumes::claim_of(&self.pod.meta().name, volume) else { continue };
            let claim_ref = (CLAIMS, Key::new(self.pod.namespace(), &claim));
            let Some(Ok(claim)) = host.lookup(claim_ref.clone(), since, out) else { continue };
            let value = claim.body_value();
            let status = value.at("status");
            let state = status.at_path(&["allocatedResourceStatuses", "storage"]).text();
            if !matches!(state, "NodeResizePending" | "NodeResizeInProgress") {
                continue;
            }
            let name = value.at_path(&["spec", "volumeName"]).text();
            let objects = [self.reference(), claim.reference()];
            // Only the volume's flag counts, not `readOnly` in a container's `volumeMounts`.
            if volume.at_path(&["persistentVolumeClaim", "readOnly"]).as_bool() == Some(true) {
                let message = format!(
                    "MountVolume.NodeExpandVolume failed for volume \"{name}\" requested \
                     read-only file system"
                );
                for object in objects {
                    host.warning(out, &object, "FileSystemResizeFailed", message.clone());
                }
                continue;
            }
            let node = &host.config.name;
            let message =
                format!("MountVolume.NodeExpandVolume succeeded for volume \"{name}\" {node}");
            for object in objects {
                host.normal(out, &object, "FileSystemResizeSuccessful", message.clone());
            }
            host.lookups.invalidate(&claim_ref);
            let call = Call::Patch {
                resource: CLAIMS,
                key: claim_ref.1,
                part: Part::Status,
                patch: Patch::Merge(Value::map([("status", finished(status))])),
            };
            // If the patch fails, the claim is still pending at the next check.
            host.client.call(out, call, Token::Lookup(0));
        }
    }
}

/// Returns the change to a claim's status that ends its resize. Models
/// MarkNodeExpansionFinishedWithRecovery.
fn finished(status: &Value) -> Value {
    let size = status.at_path(&["allocatedResources", "storage"]).clone();
    let stays = |condition: &&Value| !RESIZE_CONDITIONS.contains(&condition.at("type").text());
    let kept: Vec<Value> = status.at("conditions").items().iter().filter(stays).cloned().collect();
    Value::map([
        ("allocatedResourceStatuses", Value::Null),
        ("capacity", Value::map([("storage", size)])),
        ("conditions", if kept.is_empty() { Value::Null } else { kept.into() }),
    ])
}
