//! podWorkerLoop: runs a pod worker's due work and sets its timer for the next deadline.
//!
//! Models the loop of pkg/kubelet/pod_workers.go and pkg/kubelet/active_deadline.go.

use super::{PodWorker, WorkerStage, grace};
use crate::Timer;
use crate::go_format::seconds;
use crate::node_context::{NodeContext, Out};
use crate::record::{ContainerRecord, PodRecord};
use orrery_api::Timestamp;
use orrery_sim::Duration;

impl PodWorker {
    /// Runs everything that is due and rearms the timer.
    pub(crate) fn on_wake(&mut self, host: &mut NodeContext, out: &mut Out) {
        let now = out.now();
        if self.armed.is_some_and(|armed| armed <= now) {
            self.armed = None;
        }
        self.observe_exits(host, out);
        if self.step_due.is_some_and(|due| due <= now) {
            self.step_due = None;
            self.on_step_done(host, out);
        }
        if self.deadline.is_some_and(|deadline| deadline <= now) {
            self.on_deadline(host, out);
        }
        if self.storage_due.is_some_and(|due| due <= now) {
            self.check_storage(host, out);
        }
        if self.token_renewal(host).is_some_and(|due| due <= now) {
            self.request_tokens(host, now);
            self.refresh_due = Some(now + Duration::from_millis(1));
        }
        if self.refresh_due.is_some_and(|due| due <= now) {
            self.refresh_due = None;
            self.mounted_objects = Some(host.objects.snapshot(&self.object_refs));
            self.refresh_volumes(host, now);
        }
        if self.behavior_due.take_if(|due| *due <= now).is_some() {
            self.apply_behavior(host, out);
            self.wake_probers(now);
        }
        if self.sync_due.is_some_and(|due| due <= now) && self.is_idle() {
            self.sync_due = None;
            self.sync_pod(host, out);
        }
        self.run_probes(host, out);
        self.arm_timer(host, out);
    }

    /// Computes the `activeDeadlineSeconds` deadline from the pod's start time.
    pub(crate) fn set_deadline(&mut self) {
        let start = self.status_tracker.status().start_time.map(Timestamp::time);
        let secs = self.pod.spec.active_deadline_seconds;
        let length = secs.map(seconds);
        self.deadline = start.zip(length).map(|(start, length)| start + length);
    }

    fn on_deadline(&mut self, host: &mut NodeContext, out: &mut Out) {
        const MESSAGE: &str = "Pod was active on the node longer than the specified deadline";
        self.deadline = None;
        if self.stage == WorkerStage::Running {
            self.trace(out, PodRecord::DeadlineExceeded);
            host.normal(out, &self.reference(), "DeadlineExceeded", MESSAGE);
            self.failure = Some(("DeadlineExceeded", MESSAGE.into()));
            let grace = grace(self.pod.spec.termination_grace_period_seconds);
            self.begin_stopping(grace, host, out);
        }
    }

    fn observe_exits(&mut self, host: &mut NodeContext, out: &mut Out) {
        let ended = host.runtime.advance(self.uid(), out.now());
        if ended.is_empty() {
            return;
        }
        for container in &ended {
            if let (Some(at), Some(ending)) =
                (self.container_index(&container.name), container.exited())
            {
                self.trace_container(out, at, ContainerRecord::Exited(ending.code));
            }
        }
        self.kill_process(host);
        self.on_runtime_change(host, out.now());
        self.on_container_exited(host, out);
    }

    /// Sets the timer for the worker's earliest deadline.
    pub(crate) fn arm_timer(&mut self, host: &NodeContext, out: &mut Out) {
        let probes = self.caches.iter().filter_map(|cache| cache.prober.as_ref()?.next());
        let sync_due = self.sync_due.filter(|_| self.is_idle());
        let ends = host.runtime.next_end(self.uid());
        let renewal = self.token_renewal(host).map(|due| due.max(out.now()));
        let checks =
            [self.deadline, self.refresh_due, self.storage_due, self.behavior_due, renewal];
        let others = [self.step_due, sync_due, ends].into_iter().chain(checks).flatten();
        let Some(next) = probes.chain(others).min() else { return };
        if self.armed.is_none_or(|armed| next < armed) {
            self.armed = Some(next);
            out.timer_at(next, Timer::Pod(self.uid()));
        }
    }
}
