//! external-provisioner: provisions volumes for claims and deletes released ones.
//!
//! Models sig-storage-lib-external-provisioner and the provisioner of external-provisioner.

use super::snapshots::snapshots;
use super::{DriverInfo, derived_uuid};
use crate::claims::claim_ref;
use crate::{Addon, Caches, Enqueuer, ProgramContext, ReconcileContext, WorkItem};
use orrery_api::rpc::{Call, DeleteOptions, Part, Patch, Payload, ResponseBody, Selection};
use orrery_api::volumes::{self, SELECTED_NODE};
use orrery_api::{Key, Object, Quantity, Resource, Str, Value};
use orrery_client::Delta;
use orrery_cloud::{CloudRequest, DiskSpec};
use orrery_sim::{Duration, Rng, VecMap, VecSet};

const CLAIMS: Resource = Resource::PERSISTENTVOLUMECLAIMS;
const VOLUMES: Resource = Resource::PERSISTENTVOLUMES;
/// Finalizer that holds a PersistentVolume until its disk is deleted.
const FINALIZER: &str = "external-provisioner.volume.kubernetes.io/finalizer";
/// Annotation that names the provisioner that created a volume.
const PROVISIONED_BY: &str = "pv.kubernetes.io/provisioned-by";
/// Annotation that names the provisioner responsible for a claim.
const STORAGE_PROVISIONER: &str = "volume.kubernetes.io/storage-provisioner";
/// Initial and maximum delay of the exponential retry backoff.
const RETRY: (Duration, Duration) = (Duration::from_secs(1), Duration::from_secs(300));

#[derive(Clone, Debug)]
pub(crate) struct Provisioner {
    driver: DriverInfo,
    source: Str,
    /// Claims whose PersistentVolume is being created.
    creating: VecSet<Key>,
    /// Number of failed attempts per claim.
    failures: VecMap<Key, u32>,
    /// The status of each claim's source snapshot, or the error from fetching it.
    snapshots: VecMap<Key, Result<Value, Str>>,
}

impl Provisioner {
    /// Creates the sidecar for a newly started container.
    pub(crate) fn begin(ctx: &ProgramContext, _: Rng) -> Self {
        let driver = DriverInfo::from_pod(ctx);
        let source = format!("{}_{}_{}", driver.name, ctx.pod.name(), derived_uuid(&ctx.pod));
        Self {
            driver,
            source: source.into(),
            creating: VecSet::new(),
            failures: VecMap::new(),
            snapshots: VecMap::new(),
        }
    }

    fn on_claim(&mut self, key: &Key, work: &mut ReconcileContext<'_>) {
        let Some(claim) = work.caches.get(CLAIMS, key).cloned() else {
            self.creating.remove(key);
            self.failures.remove(key);
            self.snapshots.remove(key);
            return;
        };
        let name = Str::from(format!("pvc-{}", claim.uid()));
        if work.caches.get(VOLUMES, &Key::new("", &name)).is_some() {
            self.failures.remove(key);
            if self.creating.remove(key) {
                let message = format!("Successfully provisioned volume {name}");
                work.normal(&claim, "ProvisioningSucceeded", message);
            }
            return;
        }
        let value = claim.to_value();
        let is_bound = !value.at_path(&["spec", "volumeName"]).text().is_empty();
        let is_ours = claim.meta().annotation(STORAGE_PROVISIONER) == Some(&*self.driver.name);
        if is_bound || !is_ours || claim.meta().is_deleting() || self.creating.contains(key) {
            return;
        }
        let class = Key::new("", volumes::class_of(&value));
        let Some(class) = work.caches.get(Resource::STORAGECLASSES, &class) else { return };
        let class = class.to_value();
        let node = claim.meta().annotation(SELECTED_NODE).map(Str::from);
        if volumes::waits_for_consumer(Some(&class)) && node.is_none() {
            return;
        }
        let source = value.at_path(&["spec", "dataSource"]);
        if source.at("kind").text() == "VolumeSnapshot" && !self.snapshots.contains_key(key) {
            let key = Key::new(claim.namespace(), source.at("name").text());
            work.request(Call::Get { resource: snapshots(), key, part: Part::Main });
            return work.requeue_after(Duration::from_millis(50));
        }
        let planned = self.volume(&name, (&claim, &value), &class, node.as_deref(), work.caches);
        if work.cloud_result.is_none() {
            let message =
                format!("External provisioner is provisioning volume for claim \"{key}\"");
            work.normal(&claim, "Provisioning", message);
        }
        let result = match (planned, work.cloud_result.take()) {
            (Ok((_, disk)), None) => return work.cloud_request(CloudRequest::CreateDisk(disk)),
            (Ok(_), Some(Err(error))) => {
                Err(format!("rpc error: code = ResourceExhausted desc = {error}"))
            }
            (planned, _) => planned,
        };
        self.snapshots.remove(key);
        match result {
            Ok((volume, _)) => {
                self.creating.insert(key.clone());
                let body = Payload::Object(Object::load(VOLUMES, &volume));
                work.request(Call::Create { resource: VOLUMES, namespace: Str::default(), body });
            }
            Err(error) => {
                work.warning(&claim, "ProvisioningFailed", error);
                let failures = self.failures.entry(key.clone()).or_default();
                work.requeue_after(RETRY.0.saturating_mul(1 << (*failures).min(9)).min(RETRY.1));
                *failures += 1;
            }
        }
    }

    /// Returns the PersistentVolume and the disk to create for a claim, or the provisioning error.
    fn volume(
        &self,
        name: &Str,
        (claim, value): (&Object, &Value),
        class: &Value,
        node: Option<&str>,
        caches: &Caches,
    ) -> Result<(Value, DiskSpec), String> {
        let max_size = self.driver.max_volume_size;
        let size = volumes::request(claim);
        if size.value() > max_size {
            return Err(format!(
                "rpc error: code = OutOfRange desc = Requested capacity {} exceeds maximum allowed \
                 {max_size}",
                size.value()
            ));
        }
        let source = value.at_path(&["spec", "dataSource"]);
        let source = (!source.is_null())
            .then(|| self.source_disk(source, (claim, &size), caches))
            .transpose()?;
        let mut disk =
            DiskSpec { name: name.clone(), bytes: size.value().unsigned_abs(), zone: None, source };
        let mut volume = self.base_volume(name, (claim, value), class, &size);
        let options = class.at("mountOptions");
        if !options.is_null() {
            *volume.entry_path(&["spec", "mountOptions"]) = options.clone();
        }
        if let Some(key) = self.driver.topology.as_ref().filter(|key| has_topology(key, caches)) {
            let zone = self.select_topology(key, node, caches)?;
            disk.zone = Some(zone.clone());
            let expression = Value::map([
                ("key", key.clone().into()),
                ("operator", "In".into()),
                ("values", vec![zone.into()].into()),
            ]);
            let term = Value::map([("matchExpressions", vec![expression].into())]);
            let terms = Value::map([("nodeSelectorTerms", vec![term].into())]);
            *volume.entry_path(&["spec", "nodeAffinity"]) = Value::map([("required", terms)]);
        }
        Ok((volume, disk))
    }

    /// Builds a claim's PersistentVolume, without node affinity and mount options.
    fn base_volume(
        &self,
        name: &Str,
        (claim, value): (&Object, &Value),
        class: &Value,
        size: &Quantity,
    ) -> Value {
        let spec = value.at("spec");
        let mode = spec.at("volumeMode").text();
        let policy = class.at("reclaimPolicy").text();
        let handle = derived_uuid(claim);
        let provisioner_id = format!("{}-{}", claim.uid(), self.driver.name);
        let csi = Value::map([
            ("driver", self.driver.name.clone().into()),
            (
                "volumeAttributes",
                Value::map([(
                    "storage.kubernetes.io/csiProvisionerIdentity",
                    provisioner_id.into(),
                )]),
            ),
            ("volumeHandle", handle.into()),
        ]);
        Value::map([
            (
                "metadata",
                Value::map([
                    (
                        "annotations",
                        Value::map([
                            (PROVISIONED_BY, self.driver.name.clone().into()),
                            ("volume.kubernetes.io/provisioner-deletion-secret-name", "".into()),
                            (
                                "volume.kubernetes.io/provisioner-deletion-secret-namespace",
                                "".into(),
                            ),
                        ]),
                    ),
                    ("finalizers", vec![FINALIZER.into()].into()),
                    ("name", name.clone().into()),
                ]),
            ),
            (
                "spec",
                Value::map([
                    ("accessModes", spec.at("accessModes").clone()),
                    ("capacity", Value::map([("storage", size.to_string().into())])),
                    ("claimRef", claim_ref(claim)),
                    ("csi", csi),
                    (
                        "persistentVolumeReclaimPolicy",
                        if policy.is_empty() { "Delete" } else { policy }.into(),
                    ),
                    ("storageClassName", volumes::class_of(value).into()),
                    ("volumeMode", if mode.is_empty() { "Filesystem" } else { mode }.into()),
                ]),
            ),
        ])
    }

    /// Returns the topology value for a new disk: that of the selected node, or else of the first
    /// node with the label.
    fn select_topology(
        &self,
        label: &str,
        node: Option<&str>,
        caches: &Caches,
    ) -> Result<Str, String> {
        let nodes = caches.all(Resource::NODES);
        let named = node.and_then(|name| nodes.get(&Key::new("", name)));
        let mut all = named.into_iter().chain(nodes.iter().filter(|_| node.is_none()));
        let found = all.find_map(|node| node.meta().labels.get(label).cloned());
        found.ok_or_else(|| {
            "error generating accessibility requirements: no topology key found on CSINode"
                .to_owned()
        })
    }

    /// Returns the disk of a claim's data source, which is a snapshot or another claim.
    fn source_disk(
        &self,
        source: &Value,
        (claim, size): (&Object, &Quantity),
        caches: &Caches,
    ) -> Result<Str, String> {
        let kind = source.at("kind").text();
        let name = source.at("name").text();
        let prefix = format!("error getting handle for DataSource Type {kind} by Name {name}: ");
        if let Some(status) = self.snapshots.get(&claim.key()).filter(|_| kind == "VolumeSnapshot")
        {
            return snapshot_disk(name, status, size).map_err(|error| prefix + &error);
        }
        let namespace = claim.namespace();
        let Some(clone_source) = caches.get(CLAIMS, &Key::new(namespace, name)) else {
            return Err(format!(
                "{prefix}error getting PVC {name} (namespace \"{namespace}\") from api server: \
                 persistentvolumeclaim \"{name}\" not found"
            ));
        };
        let value = clone_source.to_value();
        if value.at_path(&["status", "phase"]).text() != "Bound" {
            return Err(format!("{prefix}the PVC {name} is not bound"));
        }
        let capacity = value.at_path(&["status", "capacity", "storage"]).text().to_owned();
        if Quantity::parse(&capacity).is_some_and(|capacity| capacity.value() > size.value()) {
            return Err(format!(
                "{prefix}error, new PVC request must be greater than or equal in size to the specified \
                 PVC data source, requested {} but source is {}",
                size.value(),
                Quantity::parse(&capacity).map_or(0, |capacity| capacity.value())
            ));
        }
        Ok(value.at_path(&["spec", "volumeName"]).text().into())
    }

    fn on_volume(&mut self, key: &Key, work: &mut ReconcileContext<'_>) {
        let Some(volume) = work.caches.get(VOLUMES, key).cloned() else { return };
        let value = volume.to_value();
        let claim = value.at_path(&["spec", "claimRef"]);
        if !claim.is_null() {
            work.add(CLAIMS, Key::new(claim.at("namespace").text(), claim.at("name").text()));
        }
        let is_ours = volume.meta().annotation(PROVISIONED_BY) == Some(&*self.driver.name);
        let is_released = value.at_path(&["status", "phase"]).text() == "Released";
        let policy = value.at_path(&["spec", "persistentVolumeReclaimPolicy"]).text();
        if !is_ours || !is_released || policy != "Delete" {
            return;
        }
        let attached = work.caches.all(Resource::VOLUMEATTACHMENTS).iter().any(|attachment| {
            let value = attachment.to_value();
            value.at_path(&["spec", "source", "persistentVolumeName"]).text() == volume.name()
        });
        if attached {
            // The driver refuses to delete a disk that is still attached.
            return work.requeue_after(Duration::from_secs(1));
        }
        if work.cloud_result.is_none() {
            return work.cloud_request(CloudRequest::DeleteDisk(volume.name().into()));
        }
        if !volume.meta().is_deleting() {
            let options = DeleteOptions::default();
            return work.request(Call::Delete { resource: VOLUMES, key: key.clone(), options });
        }
        if let Some(call) = without_finalizer(&volume, FINALIZER) {
            work.request(call);
        }
    }
}

/// Returns whether a topology key limits a disk. A cluster without zones counts as a single zone.
fn has_topology(key: &str, caches: &Caches) -> bool {
    key != "topology.kubernetes.io/zone"
        || caches.all(Resource::NODES).iter().any(|node| node.meta().labels.get(key).is_some())
}

/// Returns the disk of a snapshot with this status, if it can be restored to a volume of this size.
fn snapshot_disk(name: &str, status: &Result<Value, Str>, size: &Quantity) -> Result<Str, String> {
    let status = status
        .as_ref()
        .map_err(|error| format!("error getting snapshot {name} from api server: {error}"))?;
    if status.at("readyToUse").as_bool() != Some(true) {
        return Err(format!("snapshot {name} is not Ready"));
    }
    let size = size.value();
    let restore_size = Quantity::parse(status.at("restoreSize").text()).map_or(0, Quantity::value);
    if size < restore_size {
        return Err(format!(
            "requested volume size {size} is less than the size {restore_size} for the source snapshot \
             {name}"
        ));
    }
    Ok(status.at("boundVolumeSnapshotContentName").text().into())
}

/// Returns the patch that removes a finalizer from an object; `None` if it is absent.
pub(crate) fn without_finalizer(object: &Object, finalizer: &str) -> Option<Call> {
    let meta = object.meta();
    if !meta.finalizers.iter().any(|existing| existing == finalizer) {
        return None;
    }
    let from = meta.clone();
    let mut to = from.clone();
    to.finalizers =
        to.finalizers.iter().filter(|existing| *existing != finalizer).cloned().collect();
    let patch = Patch::Metadata { from: from.into(), to: to.into() };
    Some(Call::Patch { resource: object.resource(), key: object.key(), part: Part::Main, patch })
}

impl Addon for Provisioner {
    fn source(&self) -> Str {
        self.source.clone()
    }

    fn watches(&self) -> Vec<Selection> {
        let all = [
            CLAIMS,
            VOLUMES,
            Resource::STORAGECLASSES,
            Resource::NODES,
            Resource::VOLUMEATTACHMENTS,
        ];
        all.map(Selection::all).into()
    }

    fn on_change(&mut self, delta: &Delta, caches: &Caches, tasks: &mut Enqueuer<'_>) {
        let object = delta.object();
        match object.resource() {
            resource if resource == CLAIMS || resource == VOLUMES => {
                tasks.add(resource, object.key());
            }
            Resource::STORAGECLASSES => tasks.add_all(CLAIMS, caches),
            _ => {}
        }
    }

    fn on_response(&mut self, (_, key): &WorkItem, response: &ResponseBody) {
        if let ResponseBody::Object(snapshot) = response
            && snapshot.resource() == snapshots()
        {
            self.snapshots.insert(key.clone(), Ok(snapshot.part("status").clone()));
        }
    }

    fn on_error(&mut self, (resource, key): &WorkItem, error: &Str) {
        if *resource == CLAIMS && !self.creating.remove(key) {
            self.snapshots.insert(key.clone(), Err(error.clone()));
        }
    }

    fn on_synced(&mut self, caches: &Caches, tasks: &mut Enqueuer<'_>) {
        tasks.add_all(CLAIMS, caches);
        tasks.add_all(VOLUMES, caches);
    }

    fn reconcile(&mut self, (resource, key): &WorkItem, work: &mut ReconcileContext<'_>) {
        match *resource == CLAIMS {
            true => self.on_claim(key, work),
            false => self.on_volume(key, work),
        }
    }
}
