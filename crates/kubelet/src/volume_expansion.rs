//! Node volume expansion: grows a file system after its volume was resized.
//!
//! Models NodeExpandVolume of pkg/volume/util/operationexecutor: about once a minute, the kubelet
//! checks for claims in state `NodeResizePending`.

use super::Kubelet;
use super::node_context::{Out, Token};
use super::volume_manager::time_before;
use super::worker::WorkerStage;
use orrery_api::rpc::{Call, Part, Patch};
use orrery_api::{Key, Resource, Value, volumes};
use orrery_sim::Duration;

const CLAIMS: Resource = Resource::PERSISTENTVOLUMECLAIMS;
/// The maximum age of a cached claim.
const MAX_AGE: Duration = Duration::from_secs(50);

impl Kubelet {
    /// Completes the pending file system resizes of running pods.
    pub(super) fn expand_volumes(&mut self, out: &mut Out) {
        let uses_disks = |worker: &&std::sync::Arc<super::worker::PodWorker>| {
            worker.stage == WorkerStage::Running && !worker.disks.is_empty() && !worker.needs_mount
        };
        let workers: Vec<_> = self.workers.values().filter(uses_disks).cloned().collect();
        let since = time_before(out.now(), MAX_AGE);
        for worker in workers {
            let pod = &worker.pod;
            let namespace = worker.pod.namespace();
            for volume in pod.spec.volumes.iter() {
                let Some(claim) = volumes::claim_of(&pod.meta().name, volume) else { continue };
                let claim_ref = (CLAIMS, Key::new(namespace, &claim));
                let Some(Ok(claim)) = self.host.lookup(claim_ref.clone(), since, out) else {
                    continue;
                };
                let value = claim.body_value();
                let status = value.at("status");
                let state = status.at_path(&["allocatedResourceStatuses", "storage"]).text();
                if state != "NodeResizePending" {
                    continue;
                }
                self.host.lookups.invalidate(&claim_ref);
                let name = value.at_path(&["spec", "volumeName"]).text();
                let message = format!(
                    "MountVolume.NodeExpandVolume succeeded for volume \"{name}\" {}",
                    self.host.config.name
                );
                for object in [worker.reference(), claim.reference()] {
                    self.host.normal(out, &object, "FileSystemResizeSuccessful", message.clone());
                }
                let size = status.at_path(&["allocatedResources", "storage"]).clone();
                let expanded = Value::map([
                    ("allocatedResourceStatuses", Value::Null),
                    ("capacity", Value::map([("storage", size)])),
                    ("conditions", Value::Null),
                ]);
                let call = Call::Patch {
                    resource: CLAIMS,
                    key: claim_ref.1,
                    part: Part::Status,
                    patch: Patch::Merge(Value::map([("status", expanded)])),
                };
                // If the patch fails, the claim is still pending at the next check.
                self.host.client.call(out, call, Token::Lookup(0));
            }
        }
    }
}
