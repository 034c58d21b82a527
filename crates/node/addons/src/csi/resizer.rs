//! external-resizer: expands a volume when its claim requests more storage.
//!
//! Models external-resizer's controller.go. The kubelet expands the file system on the node that
//! mounts it.

use super::DriverInfo;
use crate::{Addon, Caches, Enqueuer, ProgramContext, ReconcileContext, WorkItem};
use orrery_api::rpc::{Call, Part, Patch, Selection};
use orrery_api::{Key, Quantity, Resource, Str, Timestamp, Value, volumes};
use orrery_client::Delta;
use orrery_cloud::CloudRequest;
use orrery_sim::{Duration, Rng};

const CLAIMS: Resource = Resource::PERSISTENTVOLUMECLAIMS;
const VOLUMES: Resource = Resource::PERSISTENTVOLUMES;

#[derive(Clone, Debug)]
pub(crate) struct Resizer {
    driver: Str,
}

impl Resizer {
    /// Creates the sidecar for a newly started container.
    pub(crate) fn begin(ctx: &ProgramContext, _: Rng) -> Self {
        Self { driver: DriverInfo::from_pod(ctx).name }
    }
}

/// Builds a resize condition for a claim.
fn condition(kind: &str, message: &str, now: Timestamp) -> Value {
    let mut condition = Value::map([
        ("lastProbeTime", Value::Null),
        ("lastTransitionTime", now.to_string().into()),
        ("status", "True".into()),
        ("type", kind.into()),
    ]);
    if !message.is_empty() {
        *condition.entry("message") = message.into();
    }
    condition
}

/// Builds the status patch of a claim being resized: its resize state, target size and conditions.
fn resize_status(state: &str, size: &Quantity, conditions: Vec<Value>) -> Value {
    let status = Value::map([
        ("allocatedResourceStatuses", Value::map([("storage", state.into())])),
        ("allocatedResources", Value::map([("storage", size.to_string().into())])),
        ("conditions", conditions.into()),
    ]);
    Value::map([("status", status)])
}

impl Addon for Resizer {
    fn source(&self) -> Str {
        format!("external-resizer {}", self.driver).into()
    }

    fn watches(&self) -> Vec<Selection> {
        vec![Selection::all(CLAIMS), Selection::all(VOLUMES)]
    }

    fn on_change(&mut self, delta: &Delta, _: &Caches, tasks: &mut Enqueuer<'_>) {
        let object = delta.object();
        match object.resource() == CLAIMS {
            true => tasks.add(CLAIMS, object.key()),
            false => {
                let value = object.to_value();
                let claim = value.at_path(&["spec", "claimRef"]);
                if !claim.is_null() {
                    let key = Key::new(claim.at("namespace").text(), claim.at("name").text());
                    tasks.add(CLAIMS, key);
                }
            }
        }
    }

    fn on_synced(&mut self, caches: &Caches, tasks: &mut Enqueuer<'_>) {
        tasks.add_all(CLAIMS, caches);
    }

    fn reconcile(&mut self, (_, key): &WorkItem, work: &mut ReconcileContext<'_>) {
        let Some(claim) = work.caches.get(CLAIMS, key).cloned() else { return };
        let value = claim.to_value();
        let requested = volumes::request(&claim);
        let volume = Key::new("", value.at_path(&["spec", "volumeName"]).text());
        let Some(volume) = work.caches.get(VOLUMES, &volume).cloned() else { return };
        let volume_value = volume.to_value();
        let amount = |value: &Value| Quantity::parse(value.text()).unwrap_or_default();
        let current = amount(value.at_path(&["status", "capacity", "storage"]));
        let is_ours = volume_value.at_path(&["spec", "csi", "driver"]).text() == self.driver;
        let is_bound = value.at_path(&["status", "phase"]).text() == "Bound";
        if !is_ours || !is_bound || requested.value() <= current.value() {
            return;
        }
        let patch = |resource, key: Key, part, patch| Call::Patch {
            resource,
            key,
            part,
            patch: Patch::Merge(patch),
        };
        let now = Timestamp::at(work.now);
        let conditions = value.at_path(&["status", "conditions"]).items();
        let has = |kind: &str| conditions.iter().any(|it| it.at("type").text() == kind);
        let is_expanded = amount(volume_value.at_path(&["spec", "capacity", "storage"])).value()
            >= requested.value();
        match (is_expanded, has("Resizing"), has("FileSystemResizePending")) {
            // The kubelet completes the resize.
            (_, _, true) => {}
            (false, false, _) => {
                let message = format!("External resizer is resizing volume {}", volume.name());
                work.normal(&claim, "Resizing", message);
                let in_progress = vec![condition("Resizing", "", now)];
                let status = resize_status("ControllerResizeInProgress", &requested, in_progress);
                work.request(patch(CLAIMS, key.clone(), Part::Status, status));
            }
            (false, true, _) => {
                match work.cloud_result.take() {
                    None => {
                        return work.cloud_request(CloudRequest::ExpandDisk(
                            volume.name().into(),
                            requested.value().unsigned_abs(),
                        ));
                    }
                    Some(Err(error)) => {
                        let message = format!(
                            "resize volume \"{}\" by resizer \"{}\" failed: {error}",
                            volume.name(),
                            self.driver
                        );
                        work.warning(&claim, "VolumeResizeFailed", message);
                        return work.requeue_after(Duration::from_secs(30));
                    }
                    Some(Ok(_)) => {}
                }
                let capacity = Value::map([("storage", requested.to_string().into())]);
                let spec = Value::map([("spec", Value::map([("capacity", capacity)]))]);
                work.request(patch(VOLUMES, volume.key(), Part::Main, spec));
            }
            (true, ..) => {
                let message = "Require file system resize of volume on node";
                work.normal(&claim, "FileSystemResizeRequired", message);
                const PENDING_MESSAGE: &str = "Waiting for user to (re-)start a pod to finish file system resize \
                     of volume on node.";
                let mut all = conditions.to_vec();
                all.push(condition("FileSystemResizePending", PENDING_MESSAGE, now));
                let status = resize_status("NodeResizePending", &requested, all);
                work.request(patch(CLAIMS, key.clone(), Part::Status, status));
            }
        }
    }
}
