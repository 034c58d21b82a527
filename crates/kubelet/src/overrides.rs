//! Behavior overrides: passes a pod's `orrery.sim/` annotations to its running programs.
//!
//! Models no part of the kubelet; the annotations stand for changes to the user's own program.

use super::container::all_containers;
use super::node_context::{NodeContext, Out};
use super::worker::PodWorker;
use orrery_api::types::ObjectMeta;
use orrery_images::overrides::{self, Overrides};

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
