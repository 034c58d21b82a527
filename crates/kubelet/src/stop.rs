//! Pod termination: stops the containers, then the sidecars, then the sandbox, and reports the
//! final status.
//!
//! Models pkg/kubelet/kubelet.go SyncTerminatingPod and SyncTerminatedPod, kuberuntime_container.go
//! killContainer and kuberuntime_termination_order.go.

use super::container::{all, is_sidecar};
use super::hooks::{Hooked, hook};
use super::host::{Host, Out};
use super::record::ContainerRecord;
use super::worker::{PodWorker, Stage, Step, nth};
use orrery_api::types::Container;
use orrery_sim::{Duration, Time};

/// The minimum time between SIGTERM and SIGKILL. Models minimumGracePeriodInSeconds.
const GRACE_MIN: Duration = Duration::from_secs(2);

impl PodWorker {
    /// Begins to terminate the pod, or shortens the grace period if it is already terminating.
    pub(super) fn begin_stopping(&mut self, grace: Duration, host: &mut Host, out: &mut Out) {
        let deadline = out.now() + grace;
        match self.stage {
            Stage::Running => {
                self.become_stopping(deadline, host, out);
                self.kill_all(host, out);
            }
            Stage::Stopping if deadline < self.stop_by => {
                self.stop_by = deadline;
                self.kill_all(host, out);
            }
            Stage::Stopping => {}
            Stage::Stopped => self.settle_report(host, out),
        }
        if self.stage == Stage::Stopping {
            self.continue_stopping(host, out);
        }
    }

    /// Takes the next step of the pod's termination.
    pub(super) fn continue_stopping(&mut self, host: &mut Host, out: &mut Out) {
        let Some(runtime) = host.runtime.pod(self.uid()) else {
            return self.become_stopped(host, out);
        };
        if runtime.any_running() {
            self.kill_next_sidecar(host, out);
        } else if !runtime.has_sandbox() {
            self.become_stopped(host, out);
        } else if self.step.is_none() {
            self.take(Step::StopSandbox, host.config.costs.stop_sandbox, out);
        }
    }

    /// Runs the preStop hook and signals a container to stop within `grace`. Returns whether it was
    /// running and must be awaited. Models killContainer.
    pub(super) fn kill(
        &mut self,
        at: usize,
        grace: Duration,
        message: &str,
        host: &mut Host,
        out: &mut Out,
    ) -> bool {
        let now = out.now();
        let spec = self.pod.spec.clone();
        let container = nth(&spec, at);
        let runtime = host.runtime.pod(self.uid());
        if !runtime.is_some_and(|runtime| runtime.is_running(&container.name)) {
            return false;
        }
        if self.is_process {
            host.runtime.processes.end(&self.process());
        }
        let term_at = match (self.memory[at].term_at, hook(container, "preStop")) {
            (Some(known), _) => known.min(now + grace),
            (None, None) => now,
            (None, Some(hook)) => match self.run_hook((at, hook), grace, host, now) {
                Hooked::Takes(takes, is_good) => {
                    if !is_good {
                        let object = self.container_reference(at);
                        host.warning(out, &object, "FailedPreStopHook", "PreStopHook failed");
                    }
                    now + takes.min(grace)
                }
                Hooked::Asks(channel) => {
                    self.memory[at].pre_stop = Some(channel);
                    now + grace
                }
            },
        };
        self.memory[at].term_at = Some(term_at);
        let kill_at = (now + grace).max(term_at + GRACE_MIN);
        if self.memory[at].kill_at.is_none_or(|known| kill_at < known) {
            let is_first = self.memory[at].kill_at.is_none();
            self.memory[at].kill_at = Some(kill_at);
            if is_first {
                self.say_of(out, at, ContainerRecord::Killing(grace.as_secs() as u32));
                let object = self.container_reference(at);
                host.normal(out, &object, "Killing", message.to_owned());
            }
            host.runtime.stop(self.uid(), &container.name, term_at, kill_at);
        }
        true
    }

    fn become_stopping(&mut self, deadline: Time, host: &mut Host, out: &mut Out) {
        self.stage = Stage::Stopping;
        self.stop_by = deadline;
        host.leave_puller(self.uid());
        (self.step, self.step_due, self.sync_due) = (None, None, None);
        self.tasks.clear();
        for prober in self.memory.iter_mut().filter_map(|memory| memory.prober.as_mut()) {
            prober.stop();
        }
        self.update_status(host, out);
    }

    fn become_stopped(&mut self, host: &mut Host, out: &mut Out) {
        self.stage = Stage::Stopped;
        host.has_other_disks |= !self.disks.is_empty();
        (self.step, self.step_due) = (None, None);
        for memory in &mut self.memory {
            memory.prober = None;
        }
        self.update_status(host, out);
        self.settle_report(host, out);
    }

    /// Kills every container except the sidecars that must wait for the others.
    fn kill_all(&mut self, host: &mut Host, out: &mut Out) {
        let spec = self.pod.spec.clone();
        for (at, container) in all(&spec).enumerate() {
            // Sidecars are stopped in order later, unless they have been signaled already.
            if !is_sidecar(container) || self.memory[at].kill_at.is_some() {
                self.kill_in_time(at, host, out);
            }
        }
    }

    /// Kills the sidecars in reverse start order once no app container is running.
    fn kill_next_sidecar(&mut self, host: &mut Host, out: &mut Out) {
        let spec = self.pod.spec.clone();
        let Some(runtime) = host.runtime.pod(self.uid()) else { return };
        let running = |(_, container): &(usize, &Container)| runtime.is_running(&container.name);
        let last = all(&spec).enumerate().filter(running).last();
        // App containers are indexed after init containers, so a running one is always last.
        let in_turn = last
            .filter(|(at, container)| is_sidecar(container) && self.memory[*at].kill_at.is_none());
        let is_others = last.is_some_and(|(at, _)| at >= spec.init_containers.len());
        if let Some((at, _)) = in_turn.filter(|_| !is_others) {
            self.kill_in_time(at, host, out);
        }
    }

    fn kill_in_time(&mut self, at: usize, host: &mut Host, out: &mut Out) {
        let message = format!("Stopping container {}", self.about.containers[at]);
        self.kill(at, self.stop_by.since(out.now()), &message, host, out);
    }
}
