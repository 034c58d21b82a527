//! Job tracking with finalizers: counts succeeded and failed pods.
//!
//! Models trackJobStatusAndRemoveFinalizers in pkg/controller/job/job_controller.go. A pod keeps a
//! finalizer until it is counted. One sync lists it in `uncountedTerminatedPods`; the next removes
//! the finalizer and increments the counter, so no pod is lost or counted twice.

use super::indexes::Indexes;
use super::policy::{FailurePolicyAction, match_failure_policy};
use crate::pod_owners::{OwnerView, body};
use orrery_api::types::PodCondition;
use orrery_api::{Codec, Object, Timestamp, Uid, Value};

/// The finalizer on pods that have not been counted.
pub(super) const TRACKING_FINALIZER: &str = "batch.kubernetes.io/job-tracking";
/// The label and annotation that hold a pod's completion index.
pub(super) const INDEX: &str = "batch.kubernetes.io/job-completion-index";
/// The annotations that hold an index's counted and ignored failures at the time the pod was
/// created.
pub(super) const FAILURES: [&str; 2] = [
    "batch.kubernetes.io/job-index-failure-count",
    "batch.kubernetes.io/job-index-ignored-failure-count",
];

/// The accounting of a Job's finished pods for one sync. Each pair is `[succeeded, failed]`.
#[derive(Clone, Debug, Default)]
pub(super) struct Tally<'a> {
    /// The totals of succeeded and failed pods, including uncounted ones.
    pub succeeded: i64,
    pub failed: i64,
    /// The failed pods that the status counts only once their replacement exists.
    pub awaiting: i64,
    /// The counters for the status, which exclude uncounted pods.
    pub counted: [i64; 2],
    /// The UIDs for `status.uncountedTerminatedPods`.
    pub uncounted: [Vec<Value>; 2],
    /// The succeeded indexes; `None` if the Job is not Indexed.
    pub indexes: Option<Indexes>,
    /// The failed indexes; `None` without `backoffLimitPerIndex`.
    pub failed_indexes: Option<Indexes>,
    /// The pods whose finalizer this sync removes.
    pub released: Vec<&'a Object>,
    /// Pods whose finalizer was removed, although the cache does not reflect that yet.
    pub finalizer_removals: &'a [Uid],
    /// The message of a matched `FailJob` rule.
    pub failure: Option<String>,
    /// Whether the status has the `FailureTarget` condition.
    pub is_failing: bool,
    /// The newly finished pods, with their finish times.
    pub newly_finished: [Vec<(Uid, Timestamp)>; 2],
}

/// Returns whether a pod has the tracking finalizer.
pub(super) fn is_tracked(pod: &Object) -> bool {
    pod.meta().finalizers.iter().any(|finalizer| *finalizer == TRACKING_FINALIZER)
}

/// Returns a pod's completion index.
pub(super) fn index_of(pod: &Object) -> Option<i64> {
    pod.meta().annotation(INDEX)?.parse().ok().filter(|index| *index >= 0)
}

/// Reads a pod's [`FAILURES`] annotations: the counted and ignored failures of its index before it.
pub(super) fn failures_before(pod: &Object) -> [i64; 2] {
    FAILURES.map(|key| {
        let count = pod.meta().annotation(key).and_then(|count| count.parse::<i32>().ok());
        count.map_or(0, |count| i64::from(count.max(0)))
    })
}

/// Returns whether the Job replaces a terminating pod only after it has failed.
pub(super) fn replaces_failed_only(spec: &Value) -> bool {
    !spec.at("podFailurePolicy").is_null() || spec.at("podReplacementPolicy").text() == "Failed"
}

/// Returns whether a pod has failed, or counts as failed because it is terminating.
pub(super) fn has_failed(pod: &Object, spec: &Value) -> bool {
    match body(pod).status.phase.as_str() {
        "Failed" => true,
        "Succeeded" => false,
        _ => pod.meta().is_deleting() && !replaces_failed_only(spec),
    }
}

impl<'a> Tally<'a> {
    /// Counts a Job's pods. `is_active` returns whether an index has an active pod.
    pub(super) fn of(
        view: &OwnerView<'a>,
        finalizer_removals: &'a [Uid],
        is_active: impl Fn(i64) -> bool,
    ) -> Self {
        let spec = view.value.at("spec");
        let status = view.value.at("status");
        let end = spec.at("completions").as_int().unwrap_or(0);
        let set = |field: &str| Indexes::parse(status.at(field).text(), end);
        let is_indexed = spec.at("completionMode").text() == "Indexed";
        let has_limit = is_indexed && !spec.at("backoffLimitPerIndex").is_null();
        let mut tally = Self {
            finalizer_removals,
            indexes: is_indexed.then(|| set("completedIndexes")),
            failed_indexes: has_limit.then(|| set("failedIndexes")),
            is_failing: status.at("conditions").items().iter().any(|it| {
                it.at("type").text() == "FailureTarget" && it.at("status").text() == "True"
            }),
            ..Self::default()
        };
        for (at, list) in ["succeeded", "failed"].into_iter().enumerate() {
            tally.counted[at] = status.at(list).as_int().unwrap_or(0);
            let named = status.at_path(&["uncountedTerminatedPods", list]).items();
            for uid in named {
                let has_uid =
                    |pod: &&Object| is_tracked(pod) && uid.text() == pod.uid().to_string();
                tally.released.extend(view.pods.iter().find(has_uid));
                tally.counted[at] += 1;
            }
        }
        view.pods.iter().for_each(|pod| tally.add(spec, pod, end, &is_active));
        if let Some(indexes) = &tally.indexes {
            tally.counted[0] = indexes.total();
        }
        let total = |at: usize| tally.counted[at] + tally.uncounted[at].len() as i64;
        (tally.succeeded, tally.failed) = (total(0), total(1) + tally.awaiting);
        tally
    }

    fn add(&mut self, spec: &Value, pod: &'a Object, end: i64, is_active: impl Fn(i64) -> bool) {
        // Once the Job is failing, every terminating pod counts as failed.
        let has_failed = has_failed(pod, spec)
            || self.is_failing && pod.meta().is_deleting() && !body(pod).is_terminal();
        let is_untracked = !is_tracked(pod) || self.finalizer_removals.contains(&pod.uid());
        if is_untracked || self.released.iter().any(|other| other.uid() == pod.uid()) {
            return;
        }
        let uid = || Value::from(pod.uid().to_string());
        let index = index_of(pod).filter(|index| *index < end);
        let is_countable = self.indexes.is_none() || index.is_some();
        if is_countable && (has_failed || body(pod).status.phase == "Succeeded") {
            let ended = (pod.uid(), finished_at(pod).unwrap_or_default());
            self.newly_finished[usize::from(has_failed)].push(ended);
        }
        match (&mut self.indexes, index) {
            // A pod without a valid index is not counted.
            (Some(_), None) if has_failed || body(pod).is_terminal() => self.released.push(pod),
            (Some(indexes), Some(index)) if body(pod).status.phase == "Succeeded" => {
                match indexes.contains(index) {
                    true => self.released.push(pod),
                    false => indexes.insert(index),
                }
            }
            (None, _) if body(pod).status.phase == "Succeeded" => self.uncounted[0].push(uid()),
            _ if has_failed => {
                let action = match_failure_policy(spec, pod);
                if let FailurePolicyAction::FailJob(message) = &action {
                    self.failure.get_or_insert_with(|| message.clone());
                }
                let is_ignored = action == FailurePolicyAction::Ignore;
                // A failing Job replaces no pod, and the pods that it deletes fail no index.
                if !self.is_failing && self.awaits_replacement(spec, pod, &action, is_active) {
                    self.awaiting += i64::from(!is_ignored);
                } else if is_ignored {
                    self.released.push(pod);
                } else {
                    self.uncounted[1].push(uid());
                }
            }
            _ => {}
        }
    }

    /// Marks the pod's index as failed if the policy or its backoff limit requires it. Returns
    /// whether the pod must keep its finalizer until a replacement exists, which inherits its
    /// failure counts.
    fn awaits_replacement(
        &mut self,
        spec: &Value,
        pod: &Object,
        action: &FailurePolicyAction,
        is_active: impl Fn(i64) -> bool,
    ) -> bool {
        let (Some(failed_indexes), Some(index)) = (&mut self.failed_indexes, index_of(pod)) else {
            return false;
        };
        let limit = spec.at("backoffLimitPerIndex").as_int().unwrap_or(0);
        if *action == FailurePolicyAction::FailIndex
            || *action != FailurePolicyAction::Ignore && failures_before(pod)[0] >= limit
        {
            failed_indexes.insert(index);
        }
        let is_done = self.indexes.as_ref().is_some_and(|indexes| indexes.contains(index));
        !failed_indexes.contains(index) && !is_done && !is_active(index)
    }
}

/// Estimates when a pod finished. Models getFinishedTime.
pub(super) fn finished_at(pod: &Object) -> Option<Timestamp> {
    let value = pod.to_value();
    let is_sidecar = |status: &&Value| {
        let mut inits = value.at_path(&["spec", "initContainers"]).items().iter();
        let container = inits.find(|container| container.at("name") == status.at("name"));
        container.is_some_and(|container| container.at("restartPolicy").text() == "Always")
    };
    let inits = value.at_path(&["status", "initContainerStatuses"]).items().iter();
    let containers = value.at_path(&["status", "containerStatuses"]).items().iter();
    let ends = containers.chain(inits.filter(is_sidecar)).map(|status| {
        let end = status.at_path(&["state", "terminated", "finishedAt"]);
        (!end.is_null()).then(|| Timestamp::load(end))
    });
    // The containers tell the time only once all of them have ended.
    let ends: Option<Vec<Timestamp>> = ends.collect();
    let last = ends.and_then(|ends| ends.into_iter().max());
    let unready =
        |condition: &&PodCondition| condition.kind == "Ready" && condition.status == "False";
    let unready = body(pod).status.conditions.iter().find(unready);
    let meta = pod.meta();
    let grace = meta.deletion_grace_period_seconds.unwrap_or(0);
    last.or(unready.and_then(|condition| condition.last_transition_time))
        .or(meta.deletion_timestamp.map(|at| Timestamp(at.0 - grace)))
        .or(meta.creation_timestamp)
}
