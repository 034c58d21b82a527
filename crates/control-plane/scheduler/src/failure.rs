//! Scheduling failures and preemption: requeues a pod that could not be scheduled, updates its
//! status, and deletes victims.
//!
//! Models pkg/scheduler/schedule_one.go handleSchedulingFailure and
//! pkg/scheduler/framework/preemption/executor.go.

use super::framework::{Event, PluginSet, Preemption};
use super::pod::PodInfo;
use super::queue::Queued;
use super::work::{SchedulerEnv, Work};
use super::{NAME, Token, Watched};
use orrery_api::rpc::{Call, DeleteOptions, Part, Patch};
use orrery_api::types::{Pod, PodCondition, PodStatus};
use orrery_api::{Resource, Str, Timestamp, Typed};

/// The maximum length of an event message, in bytes. Models apis/core/validation NoteLengthLimit.
const NOTE_MAX: usize = 1024;

/// A failed scheduling attempt.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Failure {
    /// The message of the `PodScheduled` condition.
    pub message: Str,
    /// The reason of the `PodScheduled` condition: `Unschedulable` or `SchedulerError`.
    pub reason: &'static str,
    /// The plugins that rejected the pod; empty after an error.
    pub rejectors: PluginSet,
    pub nomination: NominationUpdate,
}

/// The change to a pod's `status.nominatedNodeName`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum NominationUpdate {
    Keep,
    Clear,
    Set(Str),
}

impl Failure {
    /// Creates a `SchedulerError` failure, which is not caused by the pod.
    pub(crate) fn error(message: Str) -> Self {
        Self {
            message,
            reason: "SchedulerError",
            rejectors: PluginSet::default(),
            nomination: NominationUpdate::Clear,
        }
    }
}

impl Work {
    /// Requeues the pod if it is still pending, emits `FailedScheduling` and updates its status.
    pub(super) fn handle_failure(
        &mut self,
        mut queued: Queued,
        failure: Failure,
        env: &mut SchedulerEnv<'_>,
    ) {
        self.counts.count_failed(failure.reason);
        env.emit_failed_scheduling(&queued.pod, failure.message.clone());
        let cached = env.cached(&queued.pod);
        let is_pending =
            cached.as_ref().is_some_and(|pod| !pod.is_assigned() && !pod.is_terminal());
        if let Some(pod) = cached {
            queued.pod = queued.pod.updated(pod);
        }
        let pod = queued.pod.clone();
        if is_pending {
            let now = env.out.now();
            let cause = env.out.current();
            self.queue.retry(queued, failure.rejectors, now, cause);
        } else {
            self.queue.done();
        }
        match &failure.nomination {
            NominationUpdate::Set(node) if is_pending => self.nominations.add(&pod, node.clone()),
            NominationUpdate::Set(_) | NominationUpdate::Clear => {
                _ = self.nominations.remove(&pod.key)
            }
            NominationUpdate::Keep => {}
        }
        env.write_status(&pod, &failure);
    }

    /// Deletes the victims of `pod`, and clears the nominations of lower-priority pods on the same
    /// node so that they are rescheduled.
    pub(super) fn preempt(
        &mut self,
        pod: &PodInfo,
        preemption: &Preemption,
        env: &mut SchedulerEnv<'_>,
    ) {
        let nominated = self.nominations.others_on(&preemption.node, &pod.key);
        let lower_priority: Vec<_> = nominated
            .filter(|other| other.priority < pod.priority())
            .map(|o| o.key.clone())
            .collect();
        for key in lower_priority {
            self.nominations.remove(&key);
            let object = env.informers.objects(Watched::Pods).get(&key);
            if let Some(other) = object.and_then(|object| object.typed::<Pod>()) {
                let clear = |status: &mut PodStatus| status.nominated_node_name = Str::default();
                env.patch_status(&other, clear);
                self.on_event(&Event::AssignedPodDeleted(&other), env);
            }
        }
        for key in &preemption.victims {
            let object = env.informers.objects(Watched::Pods).get(key);
            let victim = object.and_then(|object| object.typed::<Pod>());
            if let Some(victim) = victim.filter(|victim| !victim.meta().is_deleting()) {
                env.evict(&victim, pod, &preemption.node);
            }
        }
    }
}

impl SchedulerEnv<'_> {
    /// Emits a `FailedScheduling` event.
    pub(super) fn emit_failed_scheduling(&mut self, pod: &PodInfo, message: Str) {
        let note = truncate_message(message);
        self.emit_event(pod, ("Warning", "FailedScheduling", "Scheduling"), note);
    }

    /// Sets the `PodScheduled` condition and the nominated node, unless they are unchanged.
    fn write_status(&mut self, pod: &PodInfo, failure: &Failure) {
        let condition = PodCondition {
            kind: Str::new_static("PodScheduled"),
            status: Str::new_static("False"),
            reason: Str::new_static(failure.reason),
            message: failure.message.clone(),
            observed_generation: pod.meta().generation,
            ..PodCondition::default()
        };
        let now = Timestamp::at(self.out.now());
        self.patch_status(pod.object(), |status| {
            status.set_condition(condition, now);
            match &failure.nomination {
                NominationUpdate::Keep => {}
                NominationUpdate::Clear => status.nominated_node_name = Str::default(),
                NominationUpdate::Set(node) => status.nominated_node_name = node.clone(),
            }
        });
    }

    fn evict(&mut self, victim: &Typed<Pod>, preemptor: &PodInfo, node: &Str) {
        let condition = PodCondition {
            kind: Str::new_static("DisruptionTarget"),
            status: Str::new_static("True"),
            reason: Str::new_static("PreemptionByScheduler"),
            message: format!("{NAME}: preempting to accommodate a higher priority pod").into(),
            observed_generation: victim.meta().generation,
            ..PodCondition::default()
        };
        let now = Timestamp::at(self.out.now());
        self.patch_status(victim, |status| status.set_condition(condition, now));
        let resource = Resource::PODS;
        let key = victim.key();
        let options = DeleteOptions { uid: Some(victim.uid()), ..DeleteOptions::default() };
        self.api.call(self.out, Call::Delete { resource, key, options }, Token::Ignored);
        let note = format!("Preempted by pod {} on node {node}", preemptor.uid());
        let victim = PodInfo::new(victim.clone());
        self.emit_event(&victim, ("Normal", "Preempted", "Preempting"), note.into());
    }

    /// Patches the status of a pod, unless `change` is a no-op.
    fn patch_status(&mut self, pod: &Typed<Pod>, change: impl FnOnce(&mut PodStatus)) {
        let mut status = (*pod.status).clone();
        change(&mut status);
        if status == *pod.status {
            return;
        }
        let patch = Patch::Status(pod.with(|pod| pod.status = status.into()).into());
        let resource = Resource::PODS;
        let key = pod.key();
        let call = Call::Patch { resource, key, part: Part::Status, patch };
        self.api.call(self.out, call, Token::Ignored);
    }
}

/// Models schedule_one.go truncateMessage.
fn truncate_message(message: Str) -> Str {
    const SUFFIX: &str = " ...";
    if message.len() <= NOTE_MAX {
        return message;
    }
    let end = message.floor_char_boundary(NOTE_MAX - SUFFIX.len());
    [&message[..end], SUFFIX].concat().into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_messages_are_truncated_at_char_boundaries() {
        let check = |message: String, length: usize| {
            let cut = truncate_message(message.into());
            assert_eq!(cut.len(), length);
            assert_eq!(cut.ends_with(" ..."), length > 10);
        };
        check("short".into(), 5);
        check("x".repeat(2000), 1024);
        check("파".repeat(600), 1024);
    }
}
