//! local-path-provisioner: provisions a directory on a node for each claim, and deletes it with the
//! volume. A helper pod on that node runs the `setup` or `teardown` script of its ConfigMap.
//!
//! Models rancher/local-path-provisioner and sig-storage-lib-external-provisioner. Departure: it
//! watches its ConfigMap and its helper pods instead of polling them, and uses a node's first path.

mod manifests;

use self::manifests::{Config, Directory};
use crate::{Addon, Caches, Enqueuer, ProgramContext, ReconcileContext, WorkItem};
use orrery_api::rpc::{Call, DeleteOptions, Payload, Selection};
use orrery_api::types::Pod;
use orrery_api::volumes::{self, SELECTED_NODE};
use orrery_api::{Key, Object, Resource, Str, Value};
use orrery_client::Delta;
use orrery_sim::{Duration, Rng, Time, VecMap};

const CLAIMS: Resource = Resource::PERSISTENTVOLUMECLAIMS;
const VOLUMES: Resource = Resource::PERSISTENTVOLUMES;
/// Initial and maximum delay of the exponential retry backoff.
const RETRY: (Duration, Duration) = (Duration::from_secs(15), Duration::from_secs(1000));

#[derive(Clone, Debug)]
pub(crate) struct LocalPathProvisioner {
    /// The `provisioner` of its StorageClasses.
    name: Str,
    source: Str,
    config_map: Key,
    /// The service account of its helper pods.
    service_account: Str,
    /// The claims being provisioned and the volumes being deleted.
    operations: VecMap<WorkItem, Operation>,
}

/// The state of provisioning one claim or deleting one volume.
#[derive(Clone, Debug, Default)]
struct Operation {
    /// The helper pod of the current attempt, and the time at which the attempt times out.
    helper: Option<(Key, Time)>,
    /// The error of a request in the current attempt.
    error: Option<Str>,
    /// True once the helper pod has succeeded.
    is_done: bool,
    failures: u32,
    /// The time before which no new attempt starts.
    retry_at: Time,
}

impl LocalPathProvisioner {
    /// Creates the program for a newly started container.
    pub(crate) fn begin(ctx: &ProgramContext, _: Rng) -> Self {
        let container = ctx.manifest().cloned().unwrap_or_default();
        let setting = |flag: &str, variable: &str, default: &'static str| {
            let args = container.command.iter().chain(container.args.iter());
            let next = args.skip_while(|arg| *arg != flag).nth(1).cloned();
            let env = container.other("env").map_or(&[][..], Value::items);
            let entry = env.iter().find(|entry| entry.at("name").text() == variable);
            let value = entry.map(|entry| Str::from(entry.at("value").text()));
            let given = next.or(ctx.flag(&format!("{flag}="))).or(value);
            given.filter(|text| !text.is_empty()).unwrap_or(Str::new_static(default))
        };
        let name = setting("--provisioner-name", "PROVISIONER_NAME", "rancher.io/local-path");
        let config_map = setting("--configmap-name", "CONFIGMAP_NAME", "local-path-config");
        let account = "local-path-provisioner-service-account";
        Self {
            source: format!("{name}_{}_{}", ctx.pod.name(), ctx.pod.uid()).into(),
            name,
            config_map: Key::new(ctx.pod.namespace(), &config_map),
            service_account: setting("--service-account-name", "SERVICE_ACCOUNT_NAME", account),
            operations: VecMap::new(),
        }
    }

    fn on_claim(&mut self, item: &WorkItem, work: &mut ReconcileContext<'_>) {
        let caches = work.caches;
        let Some(claim) = caches.get(CLAIMS, &item.1) else { return self.forget(item, work) };
        let name = format!("pvc-{}", claim.uid());
        let value = claim.to_value();
        if caches.get(VOLUMES, &Key::new("", &name)).is_some() {
            if self.operations.contains_key(item) {
                let message = format!("Successfully provisioned volume {name}");
                work.normal(claim, "ProvisioningSucceeded", message);
            }
            return self.forget(item, work);
        }
        let class_name = volumes::class_of(&value);
        let class = caches.get(Resource::STORAGECLASSES, &Key::new("", class_name));
        let Some(class) = class.map(Object::to_value) else { return };
        let provisioner = claim.meta().annotation("volume.kubernetes.io/storage-provisioner");
        let is_waiting = volumes::waits_for_consumer(Some(&class))
            && claim.meta().annotation(SELECTED_NODE).is_none();
        let is_bound = !value.at_path(&["spec", "volumeName"]).text().is_empty();
        if provisioner != Some(&*self.name) || is_waiting || is_bound || claim.meta().is_deleting()
        {
            return self.forget(item, work);
        }
        if !self.is_due(item, work) {
            return;
        }
        if self.operations.get(item).is_none_or(|it| it.helper.is_none()) {
            let message =
                format!("External provisioner is provisioning volume for claim \"{}\"", item.1);
            work.normal(claim, "Provisioning", message);
        }
        let result = Config::read(caches, &self.config_map, class_name).and_then(|config| {
            let directory = config.directory(&name, claim, &class)?;
            let volume = directory.volume(&self.name, claim, &class, caches)?;
            if self.run_helper(item, ("create", &directory), &config, work)? {
                let body = Payload::Text(volume);
                work.request(Call::Create { resource: VOLUMES, namespace: Str::default(), body });
            }
            Ok(())
        });
        if let Err(error) = result {
            let prefix = format!("failed to provision volume with StorageClass \"{class_name}\"");
            work.warning(claim, "ProvisioningFailed", format!("{prefix}: {error}"));
            self.back_off(item, work);
        }
    }

    fn on_volume(&mut self, item: &WorkItem, work: &mut ReconcileContext<'_>) {
        let caches = work.caches;
        let Some(volume) = caches.get(VOLUMES, &item.1) else { return self.forget(item, work) };
        let value = volume.to_value();
        let spec = value.at("spec");
        let claim = value.at_path(&["spec", "claimRef"]);
        if volume.meta().annotation(manifests::PROVISIONED_BY) != Some(&*self.name) {
            return;
        }
        work.add(CLAIMS, Key::new(claim.at("namespace").text(), claim.at("name").text()));
        if value.at_path(&["status", "phase"]).text() != "Released"
            || spec.at("persistentVolumeReclaimPolicy").text() != "Delete"
            || volume.meta().is_deleting()
        {
            return self.forget(item, work);
        }
        if !self.is_due(item, work) {
            return;
        }
        let directory = Directory::of_volume(volume, spec);
        let has_node = caches.get(Resource::NODES, &Key::new("", &directory.node)).is_some();
        let config = Config::read(caches, &self.config_map, spec.at("storageClassName").text());
        let is_removed = config.and_then(|config| match has_node || directory.node.is_empty() {
            true => self.run_helper(item, ("delete", &directory), &config, work),
            false => Ok(true),
        });
        match is_removed {
            Ok(true) => work.request(delete(VOLUMES, &item.1)),
            Ok(false) => {}
            Err(error) => {
                work.warning(volume, "VolumeFailedDelete", error);
                self.back_off(item, work);
            }
        }
    }

    /// Returns whether an item needs work now. Requeues one that is backing off.
    fn is_due(&self, item: &WorkItem, work: &mut ReconcileContext<'_>) -> bool {
        let Some(operation) = self.operations.get(item) else { return true };
        if operation.retry_at > work.now {
            work.requeue_after(operation.retry_at.since(work.now));
        }
        operation.retry_at <= work.now && (!operation.is_done || operation.error.is_some())
    }

    /// Starts an item's helper pod or checks on it. Returns whether it has succeeded.
    fn run_helper(
        &mut self,
        item: &WorkItem,
        (action, directory): (&str, &Directory),
        config: &Config,
        work: &mut ReconcileContext<'_>,
    ) -> Result<bool, String> {
        let failed = |error: &str| format!("failed to {action} volume {}: {error}", directory.name);
        let operation = self.operations.entry(item.clone()).or_default();
        if let Some(error) = &operation.error {
            return Err(failed(error));
        }
        let Some((key, deadline)) = &operation.helper else {
            let (key, pod) = config.helper_pod(action, directory, &self.service_account);
            let namespace = key.namespace().into();
            let body = Payload::Text(pod);
            work.request(Call::Create { resource: Resource::PODS, namespace, body });
            work.requeue_after(config.timeout);
            operation.helper = Some((key, work.now + config.timeout));
            return Ok(false);
        };
        let pod = work.caches.typed::<Pod>(key);
        operation.is_done = pod.is_some_and(|pod| pod.status.phase == "Succeeded");
        if !operation.is_done && *deadline <= work.now {
            let seconds = config.timeout.as_secs();
            return Err(failed(&format!("create process timeout after {seconds} seconds")));
        }
        work.requeue_after(deadline.since(work.now));
        Ok(operation.is_done)
    }

    /// Ends an item's attempt, and schedules the next.
    fn back_off(&mut self, item: &WorkItem, work: &mut ReconcileContext<'_>) {
        let failures = self.operations.get(item).map_or(0, |operation| operation.failures);
        self.forget(item, work);
        let delay = RETRY.0.saturating_mul(1 << failures.min(7)).min(RETRY.1);
        let failures = failures + 1;
        let retry_at = work.now + delay;
        self.operations
            .insert(item.clone(), Operation { failures, retry_at, ..Default::default() });
        work.requeue_after(delay);
    }

    /// Ends an item's operation and deletes its helper pod.
    fn forget(&mut self, item: &WorkItem, work: &mut ReconcileContext<'_>) {
        let helper = self.operations.remove(item).and_then(|operation| operation.helper);
        if let Some((key, _)) =
            helper.filter(|(key, _)| work.caches.get(Resource::PODS, key).is_some())
        {
            work.request(delete(Resource::PODS, &key));
        }
    }
}

fn delete(resource: Resource, key: &Key) -> Call {
    Call::Delete { resource, key: key.clone(), options: DeleteOptions::default() }
}

impl Addon for LocalPathProvisioner {
    fn source(&self) -> Str {
        self.source.clone()
    }

    fn watches(&self) -> Vec<Selection> {
        let all = [CLAIMS, VOLUMES, Resource::STORAGECLASSES, Resource::NODES].map(Selection::all);
        let namespace = Str::from(self.config_map.namespace());
        let own = |resource| Selection { namespace: namespace.clone(), ..Selection::all(resource) };
        all.into_iter().chain([Resource::CONFIGMAPS, Resource::PODS].map(own)).collect()
    }

    fn on_change(&mut self, delta: &Delta, caches: &Caches, tasks: &mut Enqueuer<'_>) {
        let resource = delta.object().resource();
        let key = delta.object().key();
        match resource {
            CLAIMS | VOLUMES => tasks.add(resource, key),
            Resource::STORAGECLASSES => tasks.add_all(CLAIMS, caches),
            Resource::PODS => {
                for ((resource, item), operation) in self.operations.iter() {
                    if operation.helper.as_ref().is_some_and(|(helper, _)| *helper == key) {
                        tasks.add(*resource, item.clone());
                    }
                }
            }
            _ => {}
        }
    }

    fn on_error(&mut self, item: &WorkItem, message: &Str) {
        let operation = self.operations.get_mut(item).filter(|it| it.helper.is_some());
        if let Some(operation) = operation.filter(|_| !message.ends_with("already exists")) {
            operation.error = Some(message.clone());
        }
    }

    fn on_synced(&mut self, caches: &Caches, tasks: &mut Enqueuer<'_>) {
        tasks.add_all(CLAIMS, caches);
        tasks.add_all(VOLUMES, caches);
    }

    fn reconcile(&mut self, item: &WorkItem, work: &mut ReconcileContext<'_>) {
        match item.0 == CLAIMS {
            true => self.on_claim(item, work),
            false => self.on_volume(item, work),
        }
    }
}
