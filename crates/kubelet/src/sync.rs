//! SyncPod: observes a pod, computes the actions that it needs, and runs them one at a time.
//!
//! Models pkg/kubelet/kubelet.go SyncPod and pkg/kubelet/kuberuntime/kuberuntime_manager.go
//! SyncPod.

use super::actions::{self, KillReason};
use super::claims::Hold;
use super::container::all;
use super::given;
use super::host::{Host, Out};
use super::pass::Retry;
use super::record::PodRecord;
use super::start::HEAR;
use super::status;
use super::worker::{PodWorker, Stage, Step, Task, grace};
use orrery_sim::Duration;

/// The runtime's status message while no CNI plugin is configured.
pub const NETWORK_NOT_READY: &str = "container runtime network not ready: NetworkReady=false \
     reason:NetworkPluginNotReady message:Network plugin returns error: cni plugin not initialized";
/// The retry delay after a failed sync. Models pod_workers.go backOffPeriod.
const RETRY: Duration = Duration::from_secs(10);
/// The retry delay while the network is not ready. Models backOffOnTransientErrorPeriod.
const RETRY_TRANSIENT: Duration = Duration::from_secs(1);
/// The initial and maximum retry delays after a failed mount. Models exponentialbackoff.
const MOUNT_RETRY: Duration = Duration::from_millis(500);
const MOUNT_RETRY_MAX: Duration = Duration::from_secs(122);
/// The periodic sync interval, which caps every retry delay. Models syncFrequency.
const RESYNC: Duration = Duration::from_secs(60);

impl PodWorker {
    /// Begins a sync: updates the status and queues the sync's tasks.
    pub(super) fn begin_pass(&mut self, host: &mut Host, out: &mut Out) {
        let now = out.now();
        self.pass = self.pass.next(now);
        self.attach_probers(host, now);
        self.write_volumes(host, now);
        self.finish_resize(host, out);
        self.update_status(host, out);
        self.set_deadline();
        if status::is_terminal(&self.report.status().phase) && !self.is_static {
            let grace = grace(self.pod.spec.termination_grace_period_seconds);
            self.begin_stopping(grace, host, out);
            return;
        }
        if host.runtime.stopped_at.is_some() {
            // Without a runtime, no container can be started or stopped.
            self.pass.end(now, host.relist_after(now));
            self.sync_due = Some(now + host.jittered(RETRY));
            return;
        }
        if !self.pod.spec.host_network && !host.is_network_ready(now) {
            self.say(out, PodRecord::NetworkNotReady);
            let message = format!("network is not ready: {NETWORK_NOT_READY}");
            host.warning(out, &self.reference(), "NetworkNotReady", message);
            self.pass.end(now, host.relist_after(now));
            self.sync_due = Some(now + host.jittered(RETRY_TRANSIENT));
            return;
        }
        if self.has_volumes {
            self.tasks.push_back(Task::Volumes);
        }
        self.tasks.push_back(Task::Plan);
        self.run(host, out);
    }

    /// Completes the current step and continues with the next.
    pub(super) fn on_step_done(&mut self, host: &mut Host, out: &mut Out) {
        let Some(step) = self.step.take() else { return };
        match step {
            Step::Volumes => self.on_volumes(host, out),
            Step::Sandbox => self.on_sandbox(host, out),
            Step::StopSandbox => {
                host.runtime.stop_sandbox(self.uid());
                self.say(out, PodRecord::SandboxStopped);
                self.on_change(host, out.now());
            }
            // This step waits for the container's exit, not for a timer.
            Step::Kill(at) => self.step = Some(Step::Kill(at)),
            Step::Turn(pulling) => self.begin_pull(pulling, host, out),
            Step::Pull(pulling, pull) => self.on_pulled(*pulling, *pull, host, out),
            Step::Settings(at, image) => self.begin_create(at, image, host, out),
            Step::Create(at, image) => self.on_created(at, image, host, out),
            Step::Start(at) => self.on_started(at, host, out),
            Step::Hook(at, hooked) => self.on_hook(at, hooked, host, out),
        }
        match self.stage {
            Stage::Running => self.run(host, out),
            Stage::Stopping => self.continue_stopping(host, out),
            Stage::Stopped => {}
        }
    }

    /// Mounts the volumes, retrying with back-off if one of their sources is missing. Models
    /// nestedpendingoperations.
    fn on_volumes(&mut self, host: &mut Host, out: &mut Out) {
        if !self.is_static {
            match self.find_volumes(host, out) {
                Ok(()) => {}
                Err(Hold::Waits(wait)) => return self.take(Step::Volumes, wait, out),
                Err(Hold::Fails(why)) => return self.mount_again(why, host, out),
            }
        }
        let missing = match self.is_static {
            true => Ok(None),
            false => given::missing_in_volume(&self.pod, &host.objects),
        };
        match missing {
            Err(_) => self.take(Step::Volumes, HEAR, out),
            Ok(Some((volume, why))) => {
                let message = format!("MountVolume.SetUp failed for volume \"{volume}\" : {why}");
                self.mount_again(message, host, out);
            }
            Ok(None) => {
                let has_given = !self.refers.is_empty();
                self.mounted = has_given.then(|| host.objects.snapshot(&self.refers));
                self.has_volumes = false;
                self.say(out, PodRecord::Mounted);
            }
        }
    }

    /// Emits `FailedMount` and retries with exponential back-off.
    fn mount_again(&mut self, message: String, host: &mut Host, out: &mut Out) {
        host.warning(out, &self.reference(), "FailedMount", message);
        let wait = MOUNT_RETRY.saturating_mul(1 << self.mounts_failed.min(8));
        self.mounts_failed += 1;
        self.searching = None;
        self.take(Step::Volumes, wait.min(MOUNT_RETRY_MAX), out);
    }

    /// Resumes a sync or termination that was waiting for a container to exit.
    pub(super) fn on_ended(&mut self, host: &mut Host, out: &mut Out) {
        match (self.stage, &self.step) {
            (Stage::Stopping, _) => self.continue_stopping(host, out),
            (Stage::Running, Some(Step::Kill(at))) => {
                let runtime = host.runtime.pod(self.uid());
                let name = &self.about.containers[*at];
                if !runtime.is_some_and(|runtime| runtime.is_running(name)) {
                    self.step = None;
                    self.run(host, out);
                }
            }
            _ => {}
        }
    }

    /// Runs tasks until one takes time or the sync is complete.
    pub(super) fn run(&mut self, host: &mut Host, out: &mut Out) {
        while self.step.is_none() {
            let Some(task) = self.tasks.pop_front() else {
                self.end_pass(host, out);
                return;
            };
            self.perform(task, host, out);
        }
    }

    /// Begins a step that completes after `duration`.
    pub(super) fn take(&mut self, step: Step, takes: Duration, out: &Out) {
        self.step = Some(step);
        self.step_due = Some(out.now() + takes);
    }

    fn perform(&mut self, task: Task, host: &mut Host, out: &mut Out) {
        let costs = &host.config.costs;
        self.pass.has_acted |= !matches!(task, Task::Volumes | Task::Plan);
        match task {
            Task::Volumes => self.take(Step::Volumes, costs.volumes, out),
            Task::Sandbox => self.take(Step::Sandbox, costs.sandbox, out),
            Task::StopSandbox => self.take(Step::StopSandbox, costs.stop_sandbox, out),
            Task::Plan => self.plan(host, out),
            Task::Kill(at, reason) => self.kill_unwanted(at, reason, host, out),
            Task::Start(at) => self.begin_start(at, host, out),
        }
    }

    /// Computes the pod actions and queues them as tasks.
    fn plan(&mut self, host: &mut Host, out: &mut Out) {
        self.probed_since.get_or_insert(out.now());
        let spec = self.pod.spec.clone();
        if host.runtime.pod(self.uid()).is_some_and(|pod| actions::restarts_all(&spec, pod)) {
            return self.reset(host, out);
        }
        let resized = self.resize_containers(host);
        let runtime = host.runtime.pod(self.uid());
        let mut actions = actions::compute(&spec, runtime, &self.memory);
        actions.restart(&resized, KillReason::Resized);
        if actions.clean_up && runtime.is_some_and(|runtime| runtime.sandbox.is_some()) {
            if actions.sandbox {
                self.say(out, PodRecord::SandboxChanged);
                let message = "Pod sandbox changed, it will be killed and re-created.";
                host.normal(out, &self.reference(), "SandboxChanged", message);
            }
            self.tasks.push_back(Task::StopSandbox);
        }
        self.tasks.extend(actions.kill.iter().map(|(at, reason)| Task::Kill(*at, *reason)));
        self.tasks.extend(actions.sandbox.then_some(Task::Sandbox));
        self.tasks.extend(actions.start.iter().map(|at| Task::Start(*at)));
    }

    /// Removes all containers without a grace period, so that the next sync restarts them from the
    /// first.
    fn reset(&mut self, host: &mut Host, out: &mut Out) {
        for at in (0..self.about.containers.len()).rev() {
            let runtime = host.runtime.pod(self.uid());
            if runtime.is_some_and(|runtime| runtime.is_running(&self.about.containers[at])) {
                host.normal(out, &self.container_reference(at), "Killing", "killing");
            }
        }
        host.runtime.reset(self.uid(), out.now());
        self.pass.is_wanted = true;
    }

    fn kill_unwanted(&mut self, at: usize, reason: KillReason, host: &mut Host, out: &mut Out) {
        let spec = self.pod.spec.clone();
        let own = spec.termination_grace_period_seconds;
        let name = &self.about.containers[at];
        let (why, seconds) = match reason {
            KillReason::Unneeded => {
                let message = format!("Stopping container {name}");
                if self.kill(at, grace(own), &message, host, out) {
                    self.step = Some(Step::Kill(at));
                }
                return;
            }
            KillReason::Outdated => ("definition changed".to_owned(), own),
            KillReason::Resized => ("resize requires restart".to_owned(), own),
            KillReason::Unhealthy(probe, seconds) => {
                let name = probe.name().to_lowercase();
                (format!("failed {name} probe"), seconds.or(own))
            }
        };
        let restarts = self.tasks.contains(&Task::Start(at));
        let is_told = restarts && reason != KillReason::Resized;
        let then = if is_told { ", will be restarted" } else { "" };
        let message = format!("Container {name} {why}{then}");
        if self.kill(at, grace(seconds), &message, host, out) {
            self.step = Some(Step::Kill(at));
        }
    }

    fn on_sandbox(&mut self, host: &mut Host, out: &mut Out) {
        match host.runtime.run_sandbox(self.uid(), self.pod.spec.host_network) {
            Ok(_) => {
                self.say(out, PodRecord::SandboxCreated);
                self.on_change(host, out.now());
            }
            Err(why) => {
                self.say(out, PodRecord::SandboxFailed(why.as_str().into()));
                let message = format!("Failed to create pod sandbox: {why}");
                host.warning(out, &self.reference(), "FailedCreatePodSandBox", message);
                self.tasks.clear();
                self.note_failure(Retry::Later);
            }
        }
    }

    /// Records a failure. The earliest explicit retry time wins.
    pub(super) fn note_failure(&mut self, retry: Retry) {
        self.pass.retry = Some(self.pass.retry.map_or(retry, |known| known.min(retry)));
    }

    /// Models pod_workers.go completeWork.
    fn end_pass(&mut self, host: &mut Host, out: &mut Out) {
        let now = out.now();
        let next = self.pass.end(now, host.relist_after(now));
        let again = self.pass.retry.map(|retry| {
            let wait = match retry {
                Retry::At(at) => at.since(now).min(RESYNC),
                Retry::Later => RETRY,
            };
            // Upstream checks its work queue once a second.
            let at = now + host.jittered(wait);
            host.relist_after(at)
        });
        self.sync_due = next.or(again);
        debug_assert!(self.memory.len() == all(&self.pod.spec).count());
    }
}
