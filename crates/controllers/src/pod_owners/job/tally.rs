//! Job tracking with finalizers: counts succeeded and failed pods.
//!
//! Models trackJobStatusAndRemoveFinalizers in pkg/controller/job/job_controller.go. A pod keeps a
//! finalizer until it is counted. One sync lists it in `uncountedTerminatedPods`; the next removes
//! the finalizer and increments the counter, so no pod is lost or counted twice.

use super::indexes::Indexes;
use super::policy::{Verdict, verdict};
use crate::pod_owners::{Sight, body};
use orrery_api::types::PodCondition;
use orrery_api::{Codec, Object, Timestamp, Uid, Value};

/// The finalizer on pods that have not been counted.
pub const TRACKED: &str = "batch.kubernetes.io/job-tracking";
/// The label and annotation that hold a pod's completion index.
pub const INDEX: &str = "batch.kubernetes.io/job-completion-index";
/// The annotations that hold an index's counted and ignored failures at the time the pod was
/// created.
pub const FAILURES: [&str; 2] = [
    "batch.kubernetes.io/job-index-failure-count",
    "batch.kubernetes.io/job-index-ignored-failure-count",
];

/// The accounting of a Job's finished pods for one sync. Each pair is `[succeeded, failed]`.
#[derive(Clone, Debug, Default)]
pub struct Tally<'a> {
    /// The totals of succeeded and failed pods, including uncounted ones.
    pub succeeded: i64,
    pub failed: i64,
    /// The counters for the status, which exclude uncounted pods.
    pub counted: [i64; 2],
    /// The UIDs for `status.uncountedTerminatedPods`.
    pub uncounted: [Vec<Value>; 2],
    /// The succeeded indexes; `None` if the Job is not Indexed.
    pub indexes: Option<Indexes>,
    /// The failed indexes; `None` without `backoffLimitPerIndex`.
    pub given_up: Option<Indexes>,
    /// The pods whose finalizer this sync removes.
    pub released: Vec<&'a Object>,
    /// Pods whose finalizer was removed, although the cache does not reflect that yet.
    pub gone: &'a [Uid],
    /// The message of a matched `FailJob` rule.
    pub failure: Option<String>,
    /// Whether the status has the `FailureTarget` condition.
    pub is_failing: bool,
    /// The newly finished pods, with their finish times.
    pub fresh: [Vec<(Uid, Timestamp)>; 2],
}

/// Returns whether a pod has the tracking finalizer.
pub fn is_tracked(pod: &Object) -> bool {
    pod.meta().finalizers.iter().any(|finalizer| *finalizer == TRACKED)
}

/// Returns a pod's completion index.
pub fn index_of(pod: &Object) -> Option<i64> {
    pod.meta().annotation(INDEX)?.parse().ok().filter(|index| *index >= 0)
}

/// Reads a pod's [`FAILURES`] annotations: the counted and ignored failures of its index before it.
pub fn failures_before(pod: &Object) -> [i64; 2] {
    FAILURES.map(|key| {
        let count = pod.meta().annotation(key).and_then(|count| count.parse::<i32>().ok());
        count.map_or(0, |count| i64::from(count.max(0)))
    })
}

/// Returns whether the Job replaces a terminating pod only after it has failed.
pub fn replaces_failed_only(spec: &Value) -> bool {
    !spec.at("podFailurePolicy").is_null() || spec.at("podReplacementPolicy").text() == "Failed"
}

/// Returns whether a pod has failed, or counts as failed because it is terminating.
pub fn has_failed(pod: &Object, spec: &Value) -> bool {
    match body(pod).status.phase.as_str() {
        "Failed" => true,
        "Succeeded" => false,
        _ => pod.meta().is_deleting() && !replaces_failed_only(spec),
    }
}

impl<'a> Tally<'a> {
    /// Counts a Job's pods. `is_active` returns whether an index has an active pod.
    pub fn of(sight: &Sight<'a>, gone: &'a [Uid], is_active: impl Fn(i64) -> bool) -> Self {
        let (spec, status) = (sight.value.at("spec"), sight.value.at("status"));
        let end = spec.at("completions").as_int().unwrap_or(0);
        let set = |field: &str| Indexes::parse(status.at(field).text(), end);
        let is_indexed = spec.at("completionMode").text() == "Indexed";
        let has_limit = is_indexed && !spec.at("backoffLimitPerIndex").is_null();
        let mut tally = Self {
            gone,
            indexes: is_indexed.then(|| set("completedIndexes")),
            given_up: has_limit.then(|| set("failedIndexes")),
            is_failing: status.at("conditions").items().iter().any(|it| {
                it.at("type").text() == "FailureTarget" && it.at("status").text() == "True"
            }),
            ..Self::default()
        };
        for (at, list) in ["succeeded", "failed"].into_iter().enumerate() {
            tally.counted[at] = status.at(list).as_int().unwrap_or(0);
            let named = status.at_path(&["uncountedTerminatedPods", list]).items();
            for uid in named {
                let is_it = |pod: &&Object| is_tracked(pod) && uid.text() == pod.uid().to_string();
                tally.released.extend(sight.pods.iter().find(is_it));
                tally.counted[at] += 1;
            }
        }
        sight.pods.iter().for_each(|pod| tally.add(spec, pod, end, &is_active));
        if let Some(indexes) = &tally.indexes {
            tally.counted[0] = indexes.total();
        }
        let total = |at: usize| tally.counted[at] + tally.uncounted[at].len() as i64;
        (tally.succeeded, tally.failed) = (total(0), total(1));
        tally
    }

    fn add(&mut self, spec: &Value, pod: &'a Object, end: i64, is_active: impl Fn(i64) -> bool) {
        // Once the Job is failing, every terminating pod counts as failed.
        let has_failed = has_failed(pod, spec)
            || self.is_failing && pod.meta().is_deleting() && !body(pod).is_terminal();
        let is_gone = !is_tracked(pod) || self.gone.contains(&pod.uid());
        if is_gone || self.released.iter().any(|other| other.uid() == pod.uid()) {
            return;
        }
        let uid = || Value::from(pod.uid().to_string());
        let index = index_of(pod).filter(|index| *index < end);
        let is_part = self.indexes.is_none() || index.is_some();
        if is_part && (has_failed || body(pod).status.phase == "Succeeded") {
            let ended = (pod.uid(), ended_at(pod).unwrap_or_default());
            self.fresh[usize::from(has_failed)].push(ended);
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
                let verdict = verdict(spec, pod);
                if self.awaits_successor(spec, pod, &verdict, is_active) {
                    return;
                }
                match verdict {
                    Verdict::Ignore => self.released.push(pod),
                    Verdict::FailJob(why) => {
                        self.failure.get_or_insert(why);
                        self.uncounted[1].push(uid());
                    }
                    Verdict::Count | Verdict::FailIndex => self.uncounted[1].push(uid()),
                }
            }
            _ => {}
        }
    }

    /// Marks the pod's index as failed if the policy or its backoff limit requires it. Returns
    /// whether the pod must keep its finalizer until a replacement exists, which inherits its
    /// failure counts.
    fn awaits_successor(
        &mut self,
        spec: &Value,
        pod: &Object,
        verdict: &Verdict,
        is_active: impl Fn(i64) -> bool,
    ) -> bool {
        let (Some(given_up), Some(index)) = (&mut self.given_up, index_of(pod)) else {
            return false;
        };
        let limit = spec.at("backoffLimitPerIndex").as_int().unwrap_or(0);
        if *verdict == Verdict::FailIndex
            || *verdict != Verdict::Ignore && failures_before(pod)[0] >= limit
        {
            given_up.insert(index);
        }
        let is_done = self.indexes.as_ref().is_some_and(|indexes| indexes.contains(index));
        !given_up.contains(index) && !is_done && !is_active(index)
    }
}

/// Estimates when a pod finished. Models getFinishedTime.
pub fn ended_at(pod: &Object) -> Option<Timestamp> {
    let value = pod.to_value();
    let containers = value.at_path(&["status", "containerStatuses"]).items().iter();
    let ends = containers.map(|status| status.at_path(&["state", "terminated", "finishedAt"]));
    let last = ends.filter(|end| !end.is_null()).map(Timestamp::load).max();
    let unready =
        |condition: &&PodCondition| condition.kind == "Ready" && condition.status == "False";
    let unready = body(pod).status.conditions.iter().find(unready);
    let meta = pod.meta();
    let grace = meta.deletion_grace_period_seconds.unwrap_or(0);
    last.or(unready.and_then(|condition| condition.last_transition_time))
        .or(meta.deletion_timestamp.map(|at| Timestamp(at.0 - grace)))
        .or(meta.creation_timestamp)
}
