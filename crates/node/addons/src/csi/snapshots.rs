//! Volume snapshots: snapshot-controller, which creates the content of each VolumeSnapshot, and the
//! csi-snapshotter sidecar, which has the driver copy the disk.
//!
//! Models kubernetes-csi/external-snapshotter 8. Pre-provisioned snapshots and group snapshots are
//! omitted.

use super::{DriverInfo, without_finalizer};
use crate::{Addon, Caches, Enqueuer, ProgramContext, ReconcileContext, WorkItem};
use orrery_api::rpc::{Call, DeleteOptions, Part, Patch, Payload, Selection};
use orrery_api::{Format, Key, Object, Quantity, Resource, Str, Timestamp, Value};
use orrery_client::Delta;
use orrery_cloud::{CloudRequest, DiskSpec};
use orrery_sim::{Duration, Rng};

const GROUP: (&str, &str) = ("snapshot.storage.k8s.io", "v1");
const VOLUMES: Resource = Resource::PERSISTENTVOLUMES;
/// Finalizer that holds a VolumeSnapshotContent until the sidecar handles its deletion.
const FINALIZER: &str = "snapshot.storage.kubernetes.io/volumesnapshotcontent-bound-protection";
/// Retry delay after a failure to create the content.
const RETRY: Duration = Duration::from_secs(10);

/// Returns the VolumeSnapshot resource.
pub(super) fn snapshots() -> Resource {
    Resource::custom(GROUP, ("VolumeSnapshot", "volumesnapshots"), true)
}

fn contents() -> Resource {
    Resource::custom(GROUP, ("VolumeSnapshotContent", "volumesnapshotcontents"), false)
}

fn classes() -> Resource {
    Resource::custom(GROUP, ("VolumeSnapshotClass", "volumesnapshotclasses"), false)
}

fn with_status(object: &Object, status: Value) -> Call {
    let patch = Patch::Merge(Value::map([("status", status)]));
    Call::Patch { resource: object.resource(), key: object.key(), part: Part::Status, patch }
}

fn is_ready(object: &Object) -> bool {
    object.part("status").at("readyToUse").as_bool() == Some(true)
}

#[derive(Clone, Debug)]
pub(crate) struct SnapshotController;

impl SnapshotController {
    /// Creates the controller for a newly started container.
    pub(crate) fn begin(_: &ProgramContext, _: Rng) -> Self {
        Self
    }

    fn on_snapshot(snapshot: &Object, work: &mut ReconcileContext<'_>) {
        let key = snapshot.key();
        let name = format!("snapcontent-{}", snapshot.uid());
        match work.caches.get(contents(), &Key::new("", &name)) {
            _ if is_ready(snapshot) => {}
            Some(content) if is_ready(content) => {
                let bytes = content.part("status").at("restoreSize").as_int().unwrap_or_default();
                let status = Value::map([
                    ("boundVolumeSnapshotContentName", name.into()),
                    ("creationTime", Timestamp::at(work.now).to_string().into()),
                    ("error", Value::Null),
                    ("readyToUse", true.into()),
                    ("restoreSize", Quantity::new(bytes, Format::BinarySi).to_string().into()),
                ]);
                let message = format!("Snapshot {key} was successfully created by the CSI driver.");
                work.normal(snapshot, "SnapshotCreated", message);
                work.normal(snapshot, "SnapshotReady", format!("Snapshot {key} is ready to use."));
                work.request(with_status(snapshot, status));
            }
            Some(_) => {}
            None => match content_for(snapshot, &name, work.caches) {
                Ok(content) => {
                    let message =
                        format!("Waiting for a snapshot {key} to be created by the CSI driver.");
                    work.normal(snapshot, "CreatingSnapshot", message);
                    let body = Payload::Text(content);
                    work.request(Call::Create {
                        resource: contents(),
                        namespace: Str::default(),
                        body,
                    });
                }
                Err(reason) => {
                    let message = format!("Failed to create snapshot content with error {reason}");
                    if snapshot.part("status").at_path(&["error", "message"]).text() != message {
                        work.warning(snapshot, "SnapshotContentCreationFailed", message.clone());
                        let error = Value::map([("message", message.into())]);
                        work.request(with_status(
                            snapshot,
                            Value::map([("error", error), ("readyToUse", false.into())]),
                        ));
                    }
                    work.requeue_after(RETRY);
                }
            },
        }
    }

    fn on_content(content: &Object, work: &mut ReconcileContext<'_>) {
        let spec = content.part("spec");
        let snapshot_ref = spec.at("volumeSnapshotRef");
        let key = Key::new(snapshot_ref.at("namespace").text(), snapshot_ref.at("name").text());
        let snapshot = work.caches.get(snapshots(), &key);
        if snapshot.is_some_and(|it| it.uid().to_string() == snapshot_ref.at("uid").text()) {
            work.add(snapshots(), key);
        } else if spec.at("deletionPolicy").text() == "Delete" && !content.meta().is_deleting() {
            let options = DeleteOptions::default();
            work.request(Call::Delete { resource: contents(), key: content.key(), options });
        }
    }
}

/// Builds the VolumeSnapshotContent for a snapshot, or returns an error message.
fn content_for(snapshot: &Object, name: &str, caches: &Caches) -> Result<Value, String> {
    let spec = snapshot.part("spec");
    let claim = spec.at_path(&["source", "persistentVolumeClaimName"]).text();
    let found =
        caches.get(Resource::PERSISTENTVOLUMECLAIMS, &Key::new(snapshot.namespace(), claim));
    let found = found.ok_or_else(|| format!("failed to retrieve PVC {claim} from the lister"))?;
    let volume = caches.get(VOLUMES, &Key::new("", found.part("spec").at("volumeName").text()));
    let volume = volume.ok_or_else(|| {
        format!("the PVC {claim} is not yet bound to a PV, will not attempt to take a snapshot")
    })?;
    let csi = volume.part("spec").at("csi");
    if csi.is_null() {
        return Err(format!("cannot find CSI PersistentVolumeSource for volume {}", volume.name()));
    }
    let is_default = |class: &&Object| {
        class.meta().annotation("snapshot.storage.kubernetes.io/is-default-class") == Some("true")
            && class.part("driver") == csi.at("driver")
    };
    let class = match spec.at("volumeSnapshotClassName").text() {
        "" => caches
            .all(classes())
            .iter()
            .find(is_default)
            .ok_or("cannot find default snapshot class")?,
        class => caches.get(classes(), &Key::new("", class)).ok_or_else(|| {
            format!("volumesnapshotclass.snapshot.storage.k8s.io \"{class}\" not found")
        })?,
    };
    let snapshot_ref = Value::map([
        ("kind", "VolumeSnapshot".into()),
        ("name", snapshot.name().into()),
        ("namespace", snapshot.namespace().into()),
        ("uid", snapshot.uid().to_string().into()),
    ]);
    let spec = Value::map([
        ("deletionPolicy", class.part("deletionPolicy").clone()),
        ("driver", class.part("driver").clone()),
        ("source", Value::map([("volumeHandle", csi.at("volumeHandle").clone())])),
        ("volumeSnapshotClassName", class.name().into()),
        ("volumeSnapshotRef", snapshot_ref),
    ]);
    let meta = Value::map([("finalizers", vec![FINALIZER.into()].into()), ("name", name.into())]);
    Ok(Value::map([
        ("apiVersion", "snapshot.storage.k8s.io/v1".into()),
        ("kind", "VolumeSnapshotContent".into()),
        ("metadata", meta),
        ("spec", spec),
    ]))
}

impl Addon for SnapshotController {
    fn source(&self) -> Str {
        Str::new_static("snapshot-controller")
    }

    fn watches(&self) -> Vec<Selection> {
        [snapshots(), contents(), classes(), Resource::PERSISTENTVOLUMECLAIMS, VOLUMES]
            .map(Selection::all)
            .into()
    }

    fn on_change(&mut self, delta: &Delta, _: &Caches, tasks: &mut Enqueuer<'_>) {
        let object = delta.object();
        if object.resource() == snapshots() && delta.after.is_none() {
            tasks.add(contents(), Key::new("", &format!("snapcontent-{}", object.uid())));
        } else if [snapshots(), contents()].contains(&object.resource()) {
            tasks.add(object.resource(), object.key());
        }
    }

    fn on_synced(&mut self, caches: &Caches, tasks: &mut Enqueuer<'_>) {
        tasks.add_all(snapshots(), caches);
        tasks.add_all(contents(), caches);
    }

    fn reconcile(&mut self, (resource, key): &WorkItem, work: &mut ReconcileContext<'_>) {
        match work.caches.get(*resource, key) {
            Some(snapshot) if *resource == snapshots() => Self::on_snapshot(snapshot, work),
            Some(content) => Self::on_content(content, work),
            None => {}
        }
    }
}

/// The csi-snapshotter sidecar.
#[derive(Clone, Debug)]
pub(crate) struct Snapshotter {
    driver: Str,
}

impl Snapshotter {
    /// Creates the sidecar for a newly started container.
    pub(crate) fn begin(ctx: &ProgramContext, _: Rng) -> Self {
        Self { driver: DriverInfo::from_pod(ctx).name }
    }
}

impl Addon for Snapshotter {
    fn source(&self) -> Str {
        format!("csi-snapshotter {}", self.driver).into()
    }

    fn watches(&self) -> Vec<Selection> {
        [contents(), VOLUMES].map(Selection::all).into()
    }

    fn on_change(&mut self, delta: &Delta, _: &Caches, tasks: &mut Enqueuer<'_>) {
        if delta.object().resource() == contents() {
            tasks.add(contents(), delta.object().key());
        }
    }

    fn on_synced(&mut self, caches: &Caches, tasks: &mut Enqueuer<'_>) {
        tasks.add_all(contents(), caches);
    }

    fn reconcile(&mut self, (_, key): &WorkItem, work: &mut ReconcileContext<'_>) {
        let is_ours = |content: &&Object| content.part("spec").at("driver").text() == self.driver;
        let Some(content) = work.caches.get(contents(), key).filter(is_ours) else { return };
        let name = Str::from(content.name());
        let spec = content.part("spec");
        if content.meta().is_deleting() {
            if let Some(call) =
                without_finalizer(content, FINALIZER).filter(|_| work.cloud_result.is_none())
            {
                work.request(call);
                work.cloud_request(CloudRequest::DeleteDisk(name));
            }
            return;
        }
        let handle = spec.at_path(&["source", "volumeHandle"]);
        let mut volumes = work.caches.all(VOLUMES).iter();
        let volume = volumes.find(|it| it.part("spec").at_path(&["csi", "volumeHandle"]) == handle);
        let Some(volume) = volume.filter(|_| !is_ready(content)) else { return };
        let size = Quantity::parse(volume.part("spec").at_path(&["capacity", "storage"]).text());
        if work.cloud_result.is_none() {
            return work.cloud_request(CloudRequest::CreateDisk(DiskSpec {
                name,
                source: Some(volume.name().into()),
                ..DiskSpec::default()
            }));
        }
        let status = Value::map([
            ("readyToUse", true.into()),
            ("restoreSize", size.map_or(0, Quantity::value).into()),
            ("snapshotHandle", super::derived_uuid(content).into()),
        ]);
        work.request(with_status(content, status));
    }
}
