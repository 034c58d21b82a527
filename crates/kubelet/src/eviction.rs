//! Local storage eviction: evicts pods that exceed an `emptyDir` or `ephemeral-storage` limit.
//!
//! Models pkg/kubelet/eviction/eviction_manager.go localStorageEviction. Usage is measured about
//! once a minute, and only for pods that have a limit and run a program that could write.

use super::container::all;
use super::cri::Runtime;
use super::host::{Host, Out};
use super::record::PodRecord;
use super::worker::{PodWorker, Stage};
use orrery_api::resources::pod_limits;
use orrery_api::types::Uid;
use orrery_api::{Quantity, Str};
use orrery_sim::Duration;

/// The interval between usage measurements. Models volumeStatsAggPeriod.
const PERIOD: Duration = Duration::from_secs(60);
/// The grace period of an evicted pod. Models immediateEvictionGracePeriodSeconds.
const GRACE: Duration = Duration::from_secs(1);
const STORAGE: &str = "ephemeral-storage";

impl PodWorker {
    /// Schedules a usage check if the pod has a storage limit.
    pub(super) fn watch_storage(&mut self, host: &mut Host, out: &Out) {
        let spec = &self.pod.spec;
        let is_bounded = !spec.volumes.iter().all(|it| it.at("emptyDir").at("sizeLimit").is_null())
            || all(spec).any(|container| container.resources.limits.get(STORAGE).is_some());
        if is_bounded && self.storage_due.is_none() {
            self.storage_due = Some(out.now() + PERIOD + host.rng.up_to(PERIOD / 6));
        }
    }

    /// Measures the pod's storage usage and evicts the pod if it exceeds a limit.
    pub(super) fn look_at_storage(&mut self, host: &mut Host, out: &mut Out) {
        self.storage_due = None;
        if self.stage != Stage::Running {
            return;
        }
        host.runtime.within(self.uid(), out.now(), |_, _| ());
        let Some(why) = self.overfull(&host.runtime) else { return self.watch_storage(host, out) };
        self.evict(why, GRACE, host, out);
    }

    /// Fails the pod with reason `Evicted` and begins to stop it.
    pub(super) fn evict(&mut self, why: String, grace: Duration, host: &mut Host, out: &mut Out) {
        self.say(out, PodRecord::Evicted);
        host.warning(out, &self.reference(), "Evicted", why.clone());
        self.failure = Some(("Evicted", why.into()));
        self.begin_stopping(grace, host, out);
    }

    /// Returns the bytes on the node's disk per container, and per `emptyDir` volume under an empty
    /// name.
    pub(super) fn on_disk(&self, runtime: &Runtime) -> Vec<(Str, u64)> {
        let (uid, spec) = (self.uid(), &self.pod.spec);
        if runtime.pod(uid).and_then(|pod| pod.inside()).is_none() {
            return Vec::new();
        }
        let scratch = spec.volumes.iter().filter(|volume| !volume.at("emptyDir").is_null());
        let disks =
            scratch.filter_map(|it| runtime.disks.get(&format!("{uid}/{}", it.at("name").text())));
        let volumes =
            disks.filter(|disk| !disk.is_memory).map(|disk| (Str::default(), disk.bytes()));
        all(spec)
            .map(|it| (it.name.clone(), written(runtime, uid, &it.name)))
            .chain(volumes)
            .collect()
    }

    /// Returns the eviction message if the pod exceeds a storage limit.
    fn overfull(&self, runtime: &Runtime) -> Option<String> {
        let (uid, spec) = (self.uid(), &self.pod.spec);
        let mut in_volumes = 0;
        for volume in spec.volumes.iter().filter(|volume| !volume.at("emptyDir").is_null()) {
            let name = volume.at("name").text();
            let disk = runtime.disks.get(&format!("{uid}/{name}"));
            let Some(disk) = disk.filter(|disk| !disk.is_memory) else { continue };
            in_volumes += disk.bytes();
            if disk.limit.is_some_and(|limit| disk.bytes() > limit) {
                let limit = volume.at_path(&["emptyDir", "sizeLimit"]).text();
                return Some(format!(
                    "Usage of EmptyDir volume \"{name}\" exceeds the limit \"{limit}\". "
                ));
            }
        }
        let own = |name: &str| written(runtime, uid, name);
        let total = in_volumes + all(spec).map(|container| own(&container.name)).sum::<u64>();
        let is_over = |limit: Quantity, bytes: u64| {
            u64::try_from(limit.value()).is_ok_and(|limit| limit > 0 && bytes > limit)
        };
        let limits = pod_limits(spec);
        if let Some(limit) = limits.get(STORAGE).filter(|limit| is_over(*limit, total)) {
            return Some(format!(
                "Pod ephemeral local storage usage exceeds the total limit of containers {limit}. "
            ));
        }
        spec.containers.iter().find_map(|container| {
            let limit = container.resources.limits.get(STORAGE)?;
            let name: &Str = &container.name;
            is_over(limit, own(name)).then(|| {
                format!("Container {name} exceeded its local ephemeral storage limit \"{limit}\". ")
            })
        })
    }
}

/// Returns the bytes that a container has written outside its volumes.
fn written(runtime: &Runtime, pod: Uid, name: &str) -> u64 {
    let inside = runtime.pod(pod).and_then(|pod| pod.inside());
    inside.map_or(0, |inside| inside.written(name))
}
