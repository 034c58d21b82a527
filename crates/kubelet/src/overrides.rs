//! Behavior overrides: passes a pod's `orrery.sim/` annotations to its running programs.
//!
//! Models no part of the kubelet; the annotations stand for changes to the user's own program.

use std::sync::Arc;

use super::Kubelet;
use super::container::all_containers;
use super::node_context::{NodeContext, Out};
use super::worker::PodWorker;
use orrery_api::types::{ObjectMeta, Uid};
use orrery_images::behavior::Dependencies;
use orrery_images::overrides::{self, Overrides};
use orrery_sim::Time;

impl Kubelet {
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
            let caches = Arc::make_mut(worker).caches.iter_mut();
            caches.filter_map(|cache| cache.prober.as_mut()).for_each(|prober| prober.wake(now));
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
        let (spec, meta) = (&self.pod.spec, self.pod.meta());
        if self.is_process || !overrides::has_any(before) && !overrides::has_any(meta) {
            return;
        }
        self.report_invalid_overrides(host, out);
        host.watch_services(out);
        self.start_interpreting(host);
        host.runtime.with_interpreter(self.uid(), out.now(), |inside, _| {
            for container in all_containers(spec) {
                inside.set_overrides(&container.name, Overrides::of(container, spec, meta));
            }
        });
        self.on_container_activity(host, out);
    }
}
