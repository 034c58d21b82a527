//! Lazy execution: a well-known program is only interpreted once something inspects its pod. Also
//! keeps the files that containers see up to date.
//!
//! Models no part of the kubelet; it keeps unobserved containers from costing anything.

use std::sync::Arc;

use super::agent::Kubelet;
use super::given::{Given, Reference};
use super::host::{Host, Out};
use super::surroundings;
use super::worker::{PodWorker, nth};
use orrery_api::Object;
use orrery_api::types::Uid;
use orrery_programs::Input;
use orrery_sim::{Duration, Time};
use orrery_workload::{self as workload, Scene};

impl Kubelet {
    /// Notifies the pods that reference a changed object.
    pub(super) fn on_object(&mut self, what: &Reference, out: &mut Out) {
        let refers = |worker: &&Arc<PodWorker>| worker.refers.contains(what);
        let uids: Vec<Uid> = self.workers.values().filter(refers).map(|it| it.uid()).collect();
        for uid in uids {
            self.work(uid, out, PodWorker::on_object);
        }
    }

    /// Notifies pods of writes to shared disks.
    pub(super) fn on_shared(&mut self, out: &mut Out) {
        let version = self.host.runtime.disks.shared_version();
        if std::mem::replace(&mut self.seen, version) != version {
            for uid in self.host.runtime.sharing() {
                self.work(uid, out, PodWorker::on_touched);
            }
            // Writes made in reaction to the notification do not trigger another one.
            self.seen = self.host.runtime.disks.shared_version();
        }
    }
}

impl PodWorker {
    /// Returns the Services, ConfigMaps and Secrets that container `at` is configured from.
    pub fn given(&self, at: usize, host: &Host) -> Given {
        let known = self.memory[at].given.clone();
        let objects = known.unwrap_or_else(|| host.objects.snapshot(&self.refers));
        Given { services: host.objects.services().cloned().unwrap_or_default(), objects }
    }

    /// Returns the ConfigMaps and Secrets that back the pod's volumes.
    pub fn mounted(&self, host: &Host) -> Arc<[Object]> {
        self.mounted.clone().unwrap_or_else(|| host.objects.snapshot(&self.refers))
    }

    /// Schedules a volume refresh for the next periodic sync, in about a minute, because a
    /// referenced object changed. Models syncFrequency.
    pub fn on_object(&mut self, host: &mut Host, out: &mut Out) {
        const RESYNC: Duration = Duration::from_secs(60);
        if self.mounted.is_some() && self.refresh_due.is_none() {
            self.refresh_due = Some(out.now() + host.jittered(RESYNC));
            self.arm(host, out);
        }
    }

    /// Builds the process environment of container `at`.
    pub(super) fn scene(&self, at: usize, host: &mut Host, started: Time) -> Scene {
        let mut disks = std::mem::take(&mut host.runtime.disks);
        let scene = surroundings::scene(self, at, host, &mut disks, started);
        host.runtime.disks = disks;
        scene
    }

    /// Starts interpreting the programs in the pod's running containers.
    pub fn enter(&self, host: &mut Host) {
        let Some(runtime) = host.runtime.pod(self.uid()) else {
            return;
        };
        let mut all = Vec::new();
        for (at, name) in self.about.containers.iter().enumerate() {
            let latest = runtime.latest(name).filter(|latest| latest.is_running());
            let is_entered = |latest: &super::cri::Container| {
                latest.program().is_some_and(|program| program.is_inside)
            };
            if let Some(latest) = latest.filter(|latest| !is_entered(latest)) {
                all.extend(latest.times().map(|(started, _)| (at, started)));
            }
        }
        for (at, started) in all {
            let scene = self.scene(at, host, started);
            let words = workload::words(nth(&self.pod.spec, at), &scene.env);
            // The container is already running, so its command is known to be executable.
            _ = host.runtime.start_inside(self.uid(), scene, &words, &Input::Nothing);
        }
    }

    /// Rewrites the volumes whose sources have changed.
    pub(super) fn write_volumes(&mut self, host: &mut Host, now: Time) {
        if surroundings::refresh(self, host, now) {
            host.runtime.within(self.uid(), now, |_, _| ());
        }
    }
}
