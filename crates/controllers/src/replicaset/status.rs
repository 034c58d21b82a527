//! ReplicaSet status: replica counts and the `ReplicaFailure` condition.
//!
//! Models pkg/controller/replicaset/replica_set_utils.go.

use super::adapter::{ReplicaSetView, Replicated};
use crate::condition;
use orrery_api::labels::{Matcher, Selector};
use orrery_api::types::{Condition, Pod, ReplicaSetStatus};
use orrery_api::{Object, Str, Timestamp};
use orrery_sim::{Duration, Time};

/// The condition set when pods cannot be created or deleted.
const REPLICA_FAILURE: &str = "ReplicaFailure";

/// The input of a status: the pods from before this sync's creations and deletions.
pub(super) struct StatusInput<'a> {
    /// The pods that are neither terminal nor terminating.
    pub(super) active: &'a [Object],
    /// The number of terminating pods.
    pub(super) terminating: usize,
    pub(super) now: Time,
}

/// Computes a set's status. Conditions are copied unchanged; see [`with_failure`]. Models
/// calculateStatus.
pub(super) fn calculate<A: Replicated>(
    set: &ReplicaSetView<'_>,
    count: &StatusInput<'_>,
) -> ReplicaSetStatus {
    let now = Timestamp::at(count.now);
    let template_labels =
        set.template.map(|template| Selector::from_map(&template.metadata.labels));
    let template_labels = template_labels.unwrap_or_default();
    let mut status = ReplicaSetStatus {
        conditions: set.status.conditions.clone(),
        observed_generation: set.object.meta().generation,
        replicas: count.active.len() as i32,
        terminating_replicas: A::REPORTS_TERMINATING.then_some(count.terminating as i32),
        rest: set.status.rest.clone(),
        ..ReplicaSetStatus::default()
    };
    let mut labeled = Matcher::new(&template_labels);
    for object in count.active {
        let Some(pod) = object.get::<Pod>() else { continue };
        status.fully_labeled_replicas += i32::from(labeled.matches(&object.meta().labels));
        status.ready_replicas += i32::from(pod.is_ready());
        status.available_replicas += i32::from(pod.is_available(set.min_ready_seconds, now));
    }
    status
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
