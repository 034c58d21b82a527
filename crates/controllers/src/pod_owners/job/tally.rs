//! How often the pods of a job have ended.
//!
//! Models trackJobStatusAndRemoveFinalizers in pkg/controller/job/job_controller.go. A pod carries
//! a finalizer until it has been counted: first the status names it as uncounted, then, in the next
//! sync, it is let go and the number grows, so that none is lost and none counts twice.

use super::indexes::Indexes;
use super::policy::{Verdict, verdict};
use crate::pod_owners::{Sight, body};
use orrery_api::types::PodCondition;
use orrery_api::{Codec, Object, Timestamp, Uid, Value};

/// The finalizer of pods that have not been counted.
pub const TRACKED: &str = "batch.kubernetes.io/job-tracking";
/// The label and annotation of a pod that has an index.
pub const INDEX: &str = "batch.kubernetes.io/job-completion-index";
/// How often pods of the index had failed when this one was made: so that it counts, and so that
/// it does not.
pub const FAILURES: [&str; 2] = [
    "batch.kubernetes.io/job-index-failure-count",
    "batch.kubernetes.io/job-index-ignored-failure-count",
];

/// The pods of a job that have ended, and what is left to count.
#[derive(Clone, Debug, Default)]
pub struct Tally<'a> {
    /// How many have ended well, and how many badly, all in all.
    pub succeeded: i64,
    pub failed: i64,
    /// The numbers as the status is to tell them: of those that are let go by then.
    pub counted: [i64; 2],
    /// The pods the status is to name as uncounted.
    pub uncounted: [Vec<Value>; 2],
    /// The indexes that ended well; `None` where pods have none.
    pub indexes: Option<Indexes>,
    /// The indexes that are given up; `None` where they have no limit of their own.
    pub given_up: Option<Indexes>,
    /// Pods that have been counted and are let go now.
    pub released: Vec<&'a Object>,
    /// Pods that were let go, although the cache does not show it yet.
    pub gone: &'a [Uid],
    /// Why the job fails by its policy.
    pub failure: Option<String>,
    /// Whether the status says that the job is going to fail.
    pub is_failing: bool,
    /// Pods that have ended since the last time, well and badly, and when.
    pub fresh: [Vec<(Uid, Timestamp)>; 2],
}

/// Whether a pod still has to be counted.
pub fn is_tracked(pod: &Object) -> bool {
    pod.meta().finalizers.iter().any(|finalizer| *finalizer == TRACKED)
}

/// The index of a pod.
pub fn index_of(pod: &Object) -> Option<i64> {
    pod.meta().annotation(INDEX)?.parse().ok().filter(|index| *index >= 0)
}

/// How often pods of an index had failed when this one was made, as [`FAILURES`] has it.
pub fn failures_before(pod: &Object) -> [i64; 2] {
    FAILURES.map(|key| {
        let count = pod.meta().annotation(key).and_then(|count| count.parse::<i32>().ok());
        count.map_or(0, |count| i64::from(count.max(0)))
    })
}

/// Whether a job waits for a pod to end before it is replaced.
pub fn replaces_failed_only(spec: &Value) -> bool {
    !spec.at("podFailurePolicy").is_null() || spec.at("podReplacementPolicy").text() == "Failed"
}

/// Whether a pod has failed, or counts as if it had since it is being deleted.
pub fn has_failed(pod: &Object, spec: &Value) -> bool {
    match body(pod).status.phase.as_str() {
        "Failed" => true,
        "Succeeded" => false,
        _ => pod.meta().is_deleting() && !replaces_failed_only(spec),
    }
}

impl<'a> Tally<'a> {
    /// Counts. `gone` are pods that were let go before; `is_active` tells of an index whether a pod
    /// of it runs.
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
        // Once the job fails, all that are deleted have failed with it.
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
            // Those that are no part of the job do not count.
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

    /// Gives an index up that has failed too often; else the last pod of it that failed stays
    /// until the next is there, which has to know how often that was.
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

/// When a pod ended, as far as it tells. Models getFinishedTime.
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
