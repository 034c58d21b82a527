//! Looking into containers: what is in them is gone through only from then on.
//!
//! Models no part of the kubelet: it keeps what nobody looks at from costing anything.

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
    /// Something that pods refer to has changed.
    pub(super) fn on_object(&mut self, what: &Reference, out: &mut Out) {
        let refers = |worker: &&Arc<PodWorker>| worker.refers.contains(what);
        let uids: Vec<Uid> = self.workers.values().filter(refers).map(|it| it.uid()).collect();
        for uid in uids {
            self.work(uid, out, PodWorker::on_object);
        }
    }

    /// Pods see what others have written.
    pub(super) fn on_shared(&mut self, out: &mut Out) {
        let version = self.host.runtime.disks.shared_version();
        if std::mem::replace(&mut self.seen, version) != version {
            for uid in self.host.runtime.sharing() {
                self.work(uid, out, PodWorker::on_touched);
            }
            // What they have written in their turn they have heard of.
            self.seen = self.host.runtime.disks.shared_version();
        }
    }
}

impl PodWorker {
    /// What the container of this number is made from beside its manifest.
    pub fn given(&self, at: usize, host: &Host) -> Given {
        let known = self.memory[at].given.clone();
        let objects = known.unwrap_or_else(|| host.objects.snapshot(&self.refers));
        Given { services: host.objects.services().cloned().unwrap_or_default(), objects }
    }

    /// The config maps and secrets that its volumes are made of.
    pub fn mounted(&self, host: &Host) -> Arc<[Object]> {
        self.mounted.clone().unwrap_or_else(|| host.objects.snapshot(&self.refers))
    }

    /// Something that it refers to has changed: its volumes will be written again when the pod is
    /// looked at the next time, as happens about once a minute. Models syncFrequency.
    pub fn on_object(&mut self, host: &mut Host, out: &mut Out) {
        const RESYNC: Duration = Duration::from_secs(60);
        if self.mounted.is_some() && self.refresh_due.is_none() {
            self.refresh_due = Some(out.now() + host.jittered(RESYNC));
            self.arm(host, out);
        }
    }

    /// What a program finds around it in a container.
    pub(super) fn scene(&self, at: usize, host: &mut Host, started: Time) -> Scene {
        let mut disks = std::mem::take(&mut host.runtime.disks);
        let scene = surroundings::scene(self, at, host, &mut disks, started);
        host.runtime.disks = disks;
        scene
    }

    /// Somebody looks into its containers: what runs in them is gone through from now on.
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
            // It runs already, so that it can be run is known.
            _ = host.runtime.start_inside(self.uid(), scene, &words, &Input::Nothing);
        }
    }

    /// Writes into its volumes what has changed of what they are made of.
    pub(super) fn write_volumes(&mut self, host: &mut Host, now: Time) {
        if surroundings::refresh(self, host, now) {
            host.runtime.within(self.uid(), now, |_, _| ());
        }
    }
}
