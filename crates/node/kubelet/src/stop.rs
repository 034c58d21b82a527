//! Pod termination: stops the containers, then the sidecars, then the sandbox, and reports the
//! final status.
//!
//! Models pkg/kubelet/kubelet.go SyncTerminatingPod and SyncTerminatedPod, kuberuntime_container.go
//! killContainer and kuberuntime_termination_order.go.

use super::container::{all_containers, is_sidecar};
use super::hooks::{HookResult, hook};
use super::node_context::{NodeContext, Out};
use super::record::ContainerRecord;
use super::worker::{PodWorker, WorkerStage, WorkerStep, container_at};
use orrery_api::types::Container;
use orrery_sim::{Duration, Time};

/// The minimum time between SIGTERM and SIGKILL. Models minimumGracePeriodInSeconds.
const GRACE_MIN: Duration = Duration::from_secs(2);

impl PodWorker {
    /// Begins to terminate the pod, or shortens the grace period if it is already terminating.
    pub(super) fn begin_stopping(
        &mut self,
        grace: Duration,
        host: &mut NodeContext,
        out: &mut Out,
    ) {
        let deadline = out.now() + grace;
        match self.stage {
            WorkerStage::Running => {
                self.mark_terminating(deadline, host, out);
                self.kill_all(host, out);
            }
            WorkerStage::Stopping if deadline < self.stop_by => {
                self.stop_by = deadline;
                self.kill_all(host, out);
            }
            WorkerStage::Stopping => {}
            WorkerStage::Stopped => self.delete_if_terminated(host, out),
        }
        if self.stage == WorkerStage::Stopping {
            self.continue_stopping(host, out);
        }
    }

    /// Takes the next step of the pod's termination.
    pub(super) fn continue_stopping(&mut self, host: &mut NodeContext, out: &mut Out) {
        let Some(runtime) = host.runtime.pod(self.uid()) else {
            return self.mark_terminated(host, out);
        };
        if runtime.any_running() {
            self.kill_next_sidecar(host, out);
        } else if !runtime.has_sandbox() {
            self.mark_terminated(host, out);
        } else if self.step.is_none() {
            self.begin_step(WorkerStep::StopSandbox, host.config.costs.stop_sandbox, out);
        }
    }

    /// Runs the preStop hook and signals a container to stop within `grace`. Returns whether it was
    /// running and must be awaited. Models killContainer.
    pub(super) fn kill_container(
        &mut self,
        at: usize,
        grace: Duration,
        message: &str,
        host: &mut NodeContext,
        out: &mut Out,
    ) -> bool {
        let now = out.now();
        let spec = self.pod.spec.clone();
        let container = container_at(&spec, at);
        let runtime = host.runtime.pod(self.uid());
        if !runtime.is_some_and(|runtime| runtime.is_running(&container.name)) {
            return false;
        }
        if self.is_process {
            host.runtime.processes.end(&self.process_name());
        }
        let term_at = match (self.caches[at].term_at, hook(container, "preStop")) {
            (Some(scheduled), _) => scheduled.min(now + grace),
            (None, None) => now,
            (None, Some(hook)) => match self.run_hook((at, hook), grace, host, now) {
                HookResult::Completes(duration, succeeded) => {
                    if !succeeded {
                        let object = self.container_reference(at);
                        host.warning(out, &object, "FailedPreStopHook", "PreStopHook failed");
                    }
                    now + duration.min(grace)
                }
                HookResult::Pending(channel) => {
                    self.caches[at].pre_stop = Some(channel);
                    now + grace
                }
            },
        };
        self.caches[at].term_at = Some(term_at);
        let kill_at = (now + grace).max(term_at + GRACE_MIN);
        if self.caches[at].kill_at.is_none_or(|scheduled| kill_at < scheduled) {
            let is_first = self.caches[at].kill_at.is_none();
            self.caches[at].kill_at = Some(kill_at);
            if is_first {
                self.caches[at].stop_began = now;
                self.trace_container(out, at, ContainerRecord::Killing(grace.as_secs() as u32));
                let object = self.container_reference(at);
                host.normal(out, &object, "Killing", message.to_owned());
            }
            host.runtime.stop(self.uid(), &container.name, term_at, kill_at);
            // The signal may change what the readiness probe finds.
            if let Some(prober) =
                self.caches[at].prober.as_mut().filter(|_| self.stage != WorkerStage::Running)
            {
                prober.wake(now);
            }
        }
        true
    }

    fn mark_terminating(&mut self, deadline: Time, host: &mut NodeContext, out: &mut Out) {
        self.stage = WorkerStage::Stopping;
        self.stop_began = Some(out.now());
        self.stop_by = deadline;
        host.leave_pull_queue(self.uid());
        (self.step, self.step_due, self.sync_due) = (None, None, None);
        self.tasks.clear();
        for prober in self.caches.iter_mut().filter_map(|cache| cache.prober.as_mut()) {
            prober.stop();
        }
        self.update_status(host, out);
    }

    fn mark_terminated(&mut self, host: &mut NodeContext, out: &mut Out) {
        self.stage = WorkerStage::Stopped;
        host.volumes_in_use_changed |= !self.disks.is_empty();
        (self.step, self.step_due) = (None, None);
        for cache in &mut self.caches {
            cache.prober = None;
        }
        self.update_status(host, out);
        self.delete_if_terminated(host, out);
    }

    /// Kills every container except the sidecars that must wait for the others.
    fn kill_all(&mut self, host: &mut NodeContext, out: &mut Out) {
        let spec = self.pod.spec.clone();
        for (at, container) in all_containers(&spec).enumerate() {
            // Sidecars are stopped in order later, unless they have been signaled already.
            if !is_sidecar(container) || self.caches[at].kill_at.is_some() {
                self.kill_by_deadline(at, host, out);
            }
        }
    }

    /// Kills the sidecars in reverse start order once no app container is running.
    fn kill_next_sidecar(&mut self, host: &mut NodeContext, out: &mut Out) {
        let spec = self.pod.spec.clone();
        let Some(runtime) = host.runtime.pod(self.uid()) else { return };
        let running = |(_, container): &(usize, &Container)| runtime.is_running(&container.name);
        let last = all_containers(&spec).enumerate().filter(running).last();
        // App containers are indexed after init containers, so a running one is always last.
        let next_sidecar = last
            .filter(|(at, container)| is_sidecar(container) && self.caches[*at].kill_at.is_none());
        let is_app_running = last.is_some_and(|(at, _)| at >= spec.init_containers.len());
        if let Some((at, _)) = next_sidecar.filter(|_| !is_app_running) {
            self.kill_by_deadline(at, host, out);
        }
    }

    fn kill_by_deadline(&mut self, at: usize, host: &mut NodeContext, out: &mut Out) {
        let message = format!("Stopping container {}", self.about.containers[at]);
        self.kill_container(at, self.stop_by.since(out.now()), &message, host, out);
    }
}
