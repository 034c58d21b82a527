//! Graceful node shutdown: the kubelet delays the machine's shutdown and stops the pods, the
//! critical ones last.
//!
//! Models pkg/kubelet/nodeshutdown. Departure: static pods run until the power goes off.

use super::Kubelet;
use super::admission::Rejection;
use super::eviction::node_pressure::CRITICAL_PRIORITY;
use super::node_context::Out;
use super::worker::{PodWorker, WorkerStage, grace};
use orrery_api::types::{PodCondition, PodStatus, Uid};
use orrery_api::{Str, Timestamp};
use orrery_sim::{Duration, Time};

const MESSAGE: &str = "Pod was terminated in response to imminent node shutdown.";
/// The time after the grace period for which the last statuses may still be sent.
const REPORT_TIME: Duration = Duration::from_secs(2);

impl Kubelet {
    /// Stops the pods whose turn has come, if the kubelet has a grace period for that.
    pub(super) fn on_shutdown(&mut self, out: &mut Out) {
        let (total, for_critical) = self.host.config.options.shutdown_grace;
        if total.is_zero() {
            return;
        }
        let began = *self.host.runtime.shutdown_began.get_or_insert(out.now());
        if began == out.now() {
            self.agent.update_status(&mut self.host, out);
        }
        let is_critical = |it: &PodWorker| it.pod.spec.priority.unwrap_or(0) >= CRITICAL_PRIORITY;
        let pods = || self.workers.values().filter(|worker| !worker.is_static);
        let is_last_phase = out.now() >= began + (total - for_critical)
            || pods().all(|worker| is_critical(worker) || !worker.is_active());
        let due = pods().filter(|worker| worker.stage == WorkerStage::Running);
        let due = due.filter(|worker| is_last_phase || !is_critical(worker));
        for uid in due.map(|worker| worker.uid()).collect::<Vec<Uid>>() {
            self.update_worker(uid, out, |worker, host, out| {
                let period = if is_critical(worker) { for_critical } else { total - for_critical };
                let own = grace(worker.pod.spec.termination_grace_period_seconds);
                worker.mark_disrupted(MESSAGE, out.now());
                worker.begin_stopping(own.min(period), host, out);
                worker.arm_timer(host, out);
            });
        }
    }

    /// Returns whether the kubelet still holds up the machine's shutdown.
    pub fn delays_shutdown(&self, now: Time) -> bool {
        let Some(began) = self.host.runtime.shutdown_began else { return false };
        let is_busy = |it: &PodWorker| it.is_active() || !it.status_tracker.is_synced();
        now == began
            || now < began + self.host.config.options.shutdown_grace.0 + REPORT_TIME
                && self.workers.values().any(|worker| !worker.is_static && is_busy(worker))
    }

    /// Returns the rejection of a pod that arrives during the shutdown.
    pub(super) fn shutdown_rejection(&self) -> Option<Rejection> {
        self.host.runtime.shutdown_began?;
        Some(("NodeShutdown".into(), "Pod was rejected as the node is shutting down.".to_owned()))
    }
}

impl PodWorker {
    /// Gives the pod the condition of one that the kubelet stops for the node's sake.
    pub(crate) fn mark_disrupted(&mut self, message: &str, now: Time) {
        self.disruption = Some(PodCondition {
            kind: Str::new_static("DisruptionTarget"),
            status: Str::new_static("True"),
            reason: Str::new_static("TerminationByKubelet"),
            message: message.into(),
            last_transition_time: Some(Timestamp::at(now)),
            ..PodCondition::default()
        });
    }

    /// Names the shutdown in the status of a pod that failed by it. One whose containers all exit
    /// with 0 has succeeded.
    pub(super) fn explain_shutdown(&self, status: &mut PodStatus) {
        if status.phase == "Failed"
            && self.disruption.as_ref().is_some_and(|it| it.message == MESSAGE)
        {
            (status.reason, status.message) = ("Terminated".into(), MESSAGE.into());
        }
    }
}
