//! Lazy execution: a well-known program is only interpreted once something inspects its pod. Also
//! keeps the files that containers see up to date.
//!
//! Models no part of the kubelet; it keeps unobserved containers from costing anything.

use std::sync::Arc;

use super::configmap_secret::ObjectRef;
use super::container_env;
use super::cri::StartInputs;
use super::node_context::{NodeContext, Out};
use super::sync_loop::Kubelet;
use super::worker::{PodWorker, container_at};
use orrery_api::Object;
use orrery_api::types::Uid;
use orrery_images::{self as images, ContainerConfig};
use orrery_sim::{Duration, Time};
use orrery_userland::Input;

impl Kubelet {
    /// Notifies the pods that reference a changed object.
    pub(super) fn on_object_changed(&mut self, object_ref: &ObjectRef, out: &mut Out) {
        let references_it = |worker: &&Arc<PodWorker>| worker.object_refs.contains(object_ref);
        let uids: Vec<Uid> =
            self.workers.values().filter(references_it).map(|it| it.uid()).collect();
        for uid in uids {
            self.update_worker(uid, out, PodWorker::on_object_changed);
        }
    }

    /// Notifies pods of writes to shared disks.
    pub(super) fn notify_shared_disk_writes(&mut self, out: &mut Out) {
        let version = self.host.runtime.disks.shared_version();
        if std::mem::replace(&mut self.shared_disks_version, version) != version {
            for uid in self.host.runtime.sharing() {
                self.update_worker(uid, out, PodWorker::on_files_changed);
            }
            // Writes made in reaction to the notification do not trigger another one.
            self.shared_disks_version = self.host.runtime.disks.shared_version();
        }
    }
}

impl PodWorker {
    /// Returns what container `at` would be configured from if it started now.
    pub(crate) fn present_start_inputs(&self, at: usize, host: &NodeContext) -> StartInputs {
        let container = container_at(&self.pod.spec, at);
        let needs_pod =
            container_env::uses_downward_api(container) || container_env::has_sub_path(container);
        StartInputs {
            pod: needs_pod.then(|| self.pod.clone()),
            services: host.objects.services().cloned(),
            objects: host.objects.snapshot(&self.object_refs),
            mounted: self.mounted_objects(host),
            from_files: container_env::env_files::read(self, at, host).unwrap_or_default(),
        }
    }

    /// Returns what container `at` was configured from, if it has started.
    pub(crate) fn start_inputs(&self, at: usize, host: &NodeContext) -> Option<Arc<StartInputs>> {
        host.runtime.pod(self.uid())?.latest(&self.about.containers[at])?.start_inputs.clone()
    }

    /// Returns the ConfigMaps and Secrets that back the pod's volumes.
    pub(crate) fn mounted_objects(&self, host: &NodeContext) -> Arc<[Object]> {
        self.mounted_objects.clone().unwrap_or_else(|| host.objects.snapshot(&self.object_refs))
    }

    /// Schedules a volume refresh for the next periodic sync, in about a minute, because a
    /// referenced object changed. Models syncFrequency.
    pub(crate) fn on_object_changed(&mut self, host: &mut NodeContext, out: &mut Out) {
        const RESYNC: Duration = Duration::from_secs(60);
        if self.mounted_objects.is_some() && self.refresh_due.is_none() {
            self.refresh_due = Some(out.now() + host.jittered(RESYNC, self.pod.uid(), out.now()));
            self.arm_timer(host, out);
        }
    }

    /// Builds the process environment of container `at`.
    pub(super) fn process_env(
        &self,
        at: usize,
        host: &mut NodeContext,
        started: Time,
    ) -> ContainerConfig {
        let mut disks = std::mem::take(&mut host.runtime.disks);
        let process_env = container_env::build_process_env(self, at, host, &mut disks, started);
        host.runtime.disks = disks;
        process_env
    }

    /// Starts interpreting the programs in the pod's running containers.
    pub(crate) fn start_interpreting(&self, host: &mut NodeContext) {
        let Some(runtime) = host.runtime.pod(self.uid()) else {
            return;
        };
        let mut all = Vec::new();
        for (at, name) in self.about.containers.iter().enumerate() {
            let latest = runtime.latest(name).filter(|latest| latest.is_running());
            let is_interpreted = |latest: &super::cri::Container| {
                latest.program().is_some_and(|program| program.is_inside)
            };
            if let Some(latest) = latest.filter(|latest| !is_interpreted(latest)) {
                all.extend(latest.times().map(|(started, _)| (at, started)));
            }
        }
        for (at, started) in all {
            let process_env = self.process_env(at, host, started);
            let args = images::argv(container_at(&self.pod.spec, at), &process_env.env);
            // The container is already running, so its command is known to be executable.
            _ = host.runtime.start_inside(self.uid(), process_env, &args, &Input::Null);
        }
    }

    /// Rewrites the volumes whose sources have changed.
    pub(super) fn refresh_volumes(&mut self, host: &mut NodeContext, now: Time) {
        if container_env::refresh(self, host, now) {
            host.runtime.with_interpreter(self.uid(), now, |_, _| ());
        }
    }
}
