//! ReplicaSet status: replica counts and the `ReplicaFailure` condition.
//!
//! Models pkg/controller/replicaset/replica_set_utils.go.

use super::adapter::{ReplicaSetView, Replicated};
use super::counts::Counts;
use crate::condition;
use orrery_api::types::{Condition, Pod, ReplicaSetStatus};
use orrery_api::{Object, Str, Timestamp};
use orrery_sim::{Duration, Time};

/// The condition set when pods cannot be created or deleted.
const REPLICA_FAILURE: &str = "ReplicaFailure";

/// The input of a status: the pods from before this sync's creations and deletions.
pub(super) struct StatusInput<'a> {
    pub(super) counts: Counts,
    /// The active pods, which are read only for a set with `minReadySeconds`.
    pub(super) active: &'a [Object],
    pub(super) now: Time,
}

/// Computes a set's status. Conditions are copied unchanged; see [`with_failure`]. Models
/// calculateStatus.
pub(super) fn calculate<A: Replicated>(
    set: &ReplicaSetView<'_>,
    count: &StatusInput<'_>,
) -> ReplicaSetStatus {
    let counts = count.counts;
    let now = Timestamp::at(count.now);
    let pods = count.active.iter().filter_map(|object| object.get::<Pod>());
    ReplicaSetStatus {
        conditions: set.status.conditions.clone(),
        observed_generation: set.object.meta().generation,
        replicas: counts.active,
        fully_labeled_replicas: counts.fully_labeled,
        ready_replicas: counts.ready,
        available_replicas: match set.min_ready_seconds {
            0 => counts.ready,
            seconds => pods.filter(|pod| pod.is_available(seconds, now)).count() as i32,
        },
        terminating_replicas: A::REPORTS_TERMINATING.then_some(counts.terminating),
        rest: set.status.rest.clone(),
    }
}

/// Adds or removes the `ReplicaFailure` condition according to `error`. `missing` means that the
/// sync was creating pods rather than deleting them.
pub(super) fn with_failure(
    mut status: ReplicaSetStatus,
    error: Option<&Str>,
    missing: bool,
    now: Time,
) -> ReplicaSetStatus {
    let existing = condition::find(&status.conditions, REPLICA_FAILURE);
    match (error, existing) {
        (Some(error), None) => {
            let reason = if missing { "FailedCreate" } else { "FailedDelete" };
            let failure = Condition {
                kind: Str::new_static(REPLICA_FAILURE),
                status: Str::new_static("True"),
                reason: Str::new_static(reason),
                message: error.clone(),
                last_transition_time: Some(Timestamp::at(now)),
                ..Condition::default()
            };
            status.conditions = condition::set(&status.conditions, failure);
        }
        (None, Some(_)) => {
            status.conditions = condition::without(&status.conditions, REPLICA_FAILURE);
        }
        _ => {}
    }
    status
}

/// Returns the time until the next ready pod becomes available. Models
/// pkg/controller/controller_utils.go FindMinNextPodAvailabilityCheck.
pub(crate) fn next_availability_check(
    active: &[Object],
    min_ready_seconds: i32,
    now: Time,
) -> Option<Duration> {
    let wait = Duration::from_secs(min_ready_seconds.max(0) as u64);
    let available_at = |object: &Object| {
        let pod = object.get::<Pod>().filter(|pod| pod.is_ready())?;
        Some(pod.condition("Ready")?.last_transition_time?.time() + wait)
    };
    let waits = active.iter().filter_map(available_at).filter(|at| *at > now);
    waits.map(|at| at.since(now)).min()
}
