//! Behavior overrides: passes `orrery.sim/` annotations and image profiles to running programs.
//!
//! Models no part of the kubelet; they stand for changes to the user's own program.

use std::sync::Arc;

use super::Kubelet;
use super::container::all_containers;
use super::node_context::{NodeContext, Out};
use super::worker::PodWorker;
use orrery_api::types::{Container, ObjectMeta, Uid};
use orrery_images::Program;
use orrery_images::behavior::Dependencies;
use orrery_images::overrides::{self, Overrides};
use orrery_images::profile::Profiles;
use orrery_sim::Time;

impl Kubelet {
    /// Applies new profiles to the running containers whose behavior they change.
    pub(super) fn on_profiles(&mut self, profiles: Profiles, out: &mut Out) {
        self.host.profiles = profiles;
        let changed = self.workers.values().filter(|it| it.has_outdated_behavior(&self.host));
        let uids: Vec<Uid> = changed.map(|worker| worker.uid()).collect();
        for uid in uids {
            self.update_worker(uid, out, |worker, host, out| {
                worker.apply_behavior(host, out);
                worker.on_container_activity(host, out);
            });
        }
    }

    /// Returns whether a profile makes a started container of a pod depend on calls or replicas.
    #[doc(hidden)]
    pub fn has_dependencies(&self, pod: Uid) -> bool {
        self.host
            .runtime
            .pod(pod)
            .and_then(|it| it.inside())
            .is_some_and(|it| it.has_dependencies())
    }

    /// Tells a running container the state of its dependencies. Returns whether anything changed,
    /// in which case the caller must send the pod's timer.
    #[doc(hidden)]
    pub fn set_dependencies(
        &mut self,
        pod: Uid,
        container: &str,
        state: Dependencies,
        now: Time,
    ) -> bool {
        let runtime = &mut self.host.runtime;
        let result = runtime
            .with_interpreter(pod, now, |inside, _| inside.set_dependencies(container, state));
        let has_changed = result == Some(true);
        if has_changed && let Some(worker) = self.workers.get_mut(&pod) {
            Arc::make_mut(worker).wake_probers(now);
        }
        has_changed
    }
}

impl PodWorker {
    /// Emits a warning event for each annotation that has no effect.
    pub(super) fn report_invalid_overrides(&self, host: &mut NodeContext, out: &mut Out) {
        for message in overrides::errors(&self.pod.spec, self.pod.meta()) {
            host.warning(out, &self.reference(), "InvalidSimulationAnnotation", message);
        }
    }

    /// Applies changed annotations to the running containers.
    pub(super) fn update_overrides(
        &mut self,
        before: &ObjectMeta,
        host: &mut NodeContext,
        out: &mut Out,
    ) {
        if self.is_process || !overrides::has_any(before) && !overrides::has_any(self.pod.meta()) {
            return;
        }
        self.report_invalid_overrides(host, out);
        self.apply_behavior(host, out);
        self.on_container_activity(host, out);
    }

    /// Predicts a container's behavior. Returns `None` if it must be run.
    pub(super) fn predict(&self, container: &Container, host: &NodeContext) -> Option<Program> {
        Program::predict_with(container, &self.pod.spec, self.pod.meta(), &host.profiles)
    }

    /// Returns what annotations and profiles now change in a container.
    pub(super) fn overrides(&self, container: &Container, host: &NodeContext) -> Overrides {
        Overrides::resolve(container, &self.pod.spec, self.pod.meta(), &host.profiles)
    }

    /// Returns whether an annotation or a profile may have changed the memory that the pod uses.
    pub(super) fn may_override_memory(&self, host: &NodeContext) -> bool {
        let inside = host.runtime.pod(self.uid()).and_then(|pod| pod.inside());
        let mut all = self.about.containers.iter().filter_map(|name| inside?.overrides(name));
        overrides::has_any(self.pod.meta()) || all.any(Overrides::sets_memory)
    }

    /// Returns whether a running container does not do what annotations and profiles now say.
    pub(super) fn has_outdated_behavior(&self, host: &NodeContext) -> bool {
        let Some(runtime) = host.runtime.pod(self.uid()).filter(|_| !self.is_process) else {
            return false;
        };
        all_containers(&self.pod.spec).any(|container| {
            let current = runtime.inside().and_then(|inside| inside.overrides(&container.name));
            runtime.latest(&container.name).is_some_and(|latest| latest.is_running())
                && current.cloned().unwrap_or_default() != self.overrides(container, host)
        })
    }

    /// Makes the running containers do what annotations and profiles now say.
    pub(super) fn apply_behavior(&self, host: &mut NodeContext, out: &mut Out) {
        host.watch_services(out);
        self.start_interpreting(host);
        for container in all_containers(&self.pod.spec) {
            let overrides = self.overrides(container, host);
            host.runtime.with_interpreter(self.uid(), out.now(), |inside, disks| {
                inside.change_behavior(&container.name, overrides, disks);
            });
        }
    }

    /// Reschedules the probes that were idle because their result could not change.
    pub(super) fn wake_probers(&mut self, now: Time) {
        for prober in self.caches.iter_mut().filter_map(|cache| cache.prober.as_mut()) {
            prober.wake(now);
        }
    }
}
