//! Deployment status: replica counts, conditions and the progress deadline.
//!
//! Models pkg/controller/deployment/progress.go and sync.go calculateStatus.

use super::revision::{self};
use super::rollout::{Rollout, total};
use crate::condition;
use orrery_api::types::{Condition, Deployment, DeploymentStatus, ReplicaSet};
use orrery_api::{Str, Timestamp, Typed};
use orrery_sim::{Duration, SharedSort, Time};

pub(super) const PROGRESSING: &str = "Progressing";
const AVAILABLE: &str = "Available";
const REPLICA_FAILURE: &str = "ReplicaFailure";
const NEW_SET_AVAILABLE: &str = "NewReplicaSetAvailable";
pub(super) const TIMED_OUT: &str = "ProgressDeadlineExceeded";

/// Returns a condition with its update and transition times set to `now`.
pub(super) fn new_condition(
    kind: &'static str,
    (status, reason): (&'static str, &'static str),
    message: impl Into<Str>,
    now: Time,
) -> Condition {
    Condition {
        kind: Str::new_static(kind),
        status: Str::new_static(status),
        reason: Str::new_static(reason),
        message: message.into(),
        last_update_time: Some(Timestamp::at(now)),
        last_transition_time: Some(Timestamp::at(now)),
        ..Condition::default()
    }
}

/// Returns `progressDeadlineSeconds`; `None` if there is no deadline. Models HasProgressDeadline.
pub(super) fn progress_deadline(deployment: &Deployment) -> Option<i32> {
    deployment.spec.progress_deadline_seconds.filter(|seconds| *seconds != i32::MAX)
}

/// Computes the status from the ReplicaSets' statuses. Models calculateStatus.
pub(super) fn calculate(rollout: &Rollout, now: Time) -> DeploymentStatus {
    let deployment = &rollout.deployment;
    let sets = &rollout.sets;
    let sum = |count: fn(&ReplicaSet) -> i32| sets.iter().map(|set| count(set)).sum::<i32>();
    let available = sum(|set| set.status.available_replicas);
    // The sum is `None` until every ReplicaSet has reported its terminating replicas.
    let terminating = sets.iter().map(|set| set.status.terminating_replicas).sum::<Option<i32>>();
    let is_available = available >= rollout.replicas() - rollout.max_unavailable();
    let condition = if is_available {
        let message = "Deployment has minimum availability.";
        new_condition(AVAILABLE, ("True", "MinimumReplicasAvailable"), message, now)
    } else {
        let message = "Deployment does not have minimum availability.";
        new_condition(AVAILABLE, ("False", "MinimumReplicasUnavailable"), message, now)
    };
    DeploymentStatus {
        observed_generation: deployment.meta().generation,
        replicas: sum(|set| set.status.replicas),
        updated_replicas: rollout.new_set().map_or(0, |new| new.status.replicas),
        ready_replicas: sum(|set| set.status.ready_replicas),
        available_replicas: available,
        unavailable_replicas: (total(sets.iter()) - available).max(0),
        terminating_replicas: terminating,
        collision_count: deployment.status.collision_count,
        conditions: condition::set(&deployment.status.conditions, condition),
        rest: deployment.status.rest.clone(),
    }
}

/// Computes the status with the `Progressing` and `ReplicaFailure` conditions. Models
/// syncRolloutStatus.
pub(super) fn calculate_progress(rollout: &Rollout, now: Time) -> DeploymentStatus {
    let deployment = &rollout.deployment;
    let mut status = calculate(rollout, now);
    let deadline = progress_deadline(deployment);
    if deadline.is_none() {
        status.conditions = condition::without(&status.conditions, PROGRESSING);
    }
    let current = condition::find(&deployment.status.conditions, PROGRESSING);
    let was_complete = status.replicas == status.updated_replicas
        && current.is_some_and(|current| current.reason == NEW_SET_AVAILABLE);
    if let Some(deadline) = deadline.filter(|_| !was_complete) {
        set_progressing_condition(rollout, &mut status, deadline, now);
    }
    status.conditions = match replica_failure(rollout) {
        Some(failure) => condition::set(&status.conditions, failure),
        None => condition::without(&status.conditions, REPLICA_FAILURE),
    };
    status
}

/// Returns the delay after which a stalled rollout is checked against its progress deadline. It is
/// zero past the deadline, where a Deployment that lost a pod after its rollout stays for good.
///
/// Models requeueStuckDeployment. In the last second before the deadline upstream requeues
/// repeatedly; here the check runs once, just after the deadline.
pub(super) fn next_progress_check(rollout: &Rollout, now: Time) -> Option<Duration> {
    let deployment = &rollout.deployment;
    let status = &rollout.deployment.status;
    let current = condition::find(&status.conditions, PROGRESSING)?;
    let deadline = progress_deadline(deployment)?;
    if is_complete(deployment, status) || current.reason == TIMED_OUT {
        return None;
    }
    let at = current.last_update_time?.time() + Duration::from_secs(deadline.max(0) as u64);
    let left = at.since(now);
    const SKEW: Duration = Duration::from_secs(1);
    Some(match left {
        Duration::ZERO => left,
        _ if left < SKEW => left + Duration::from_millis(5),
        _ => left + SKEW,
    })
}

/// Returns whether all replicas are updated and available. Models DeploymentComplete.
pub(super) fn is_complete(deployment: &Typed<Deployment>, status: &DeploymentStatus) -> bool {
    let replicas = deployment.spec.replicas.unwrap_or(1);
    let counts = [status.updated_replicas, status.replicas, status.available_replicas];
    counts == [replicas; 3] && status.observed_generation >= deployment.meta().generation
}

fn set_progressing_condition(
    rollout: &Rollout,
    status: &mut DeploymentStatus,
    deadline: i32,
    now: Time,
) {
    let deployment = &rollout.deployment;
    let name = match rollout.new_set() {
        Some(set) => format!("ReplicaSet {}", orrery_api::quote(set.name())),
        None => format!("Deployment {}", orrery_api::quote(deployment.name())),
    };
    let current = condition::find(&deployment.status.conditions, PROGRESSING);
    if is_complete(deployment, status) {
        let message = format!("{name} has successfully progressed.");
        let done = new_condition(PROGRESSING, ("True", NEW_SET_AVAILABLE), message, now);
        status.conditions = condition::set(&status.conditions, done);
    } else if is_progressing(&deployment.status, status) {
        let message = format!("{name} is progressing.");
        let mut progressing =
            new_condition(PROGRESSING, ("True", "ReplicaSetUpdated"), message, now);
        if let Some(current) = current {
            if current.status == "True" {
                progressing.last_transition_time = current.last_transition_time;
            }
            // The condition is removed first so that `lastUpdateTime` advances even if the reason
            // is unchanged.
            status.conditions = condition::without(&status.conditions, PROGRESSING);
        }
        status.conditions = condition::set(&status.conditions, progressing);
    } else if has_timed_out(status, deadline, now) {
        let message = format!("{name} has timed out progressing.");
        let timed_out = new_condition(PROGRESSING, ("False", TIMED_OUT), message, now);
        status.conditions = condition::set(&status.conditions, timed_out);
    }
}

/// Returns whether the rollout advanced between two statuses. Models DeploymentProgressing.
fn is_progressing(old: &DeploymentStatus, new: &DeploymentStatus) -> bool {
    new.updated_replicas > old.updated_replicas
        || new.replicas - new.updated_replicas < old.replicas - old.updated_replicas
        || new.ready_replicas > old.ready_replicas
        || new.available_replicas > old.available_replicas
}

/// Returns whether the progress deadline has passed. Models DeploymentTimedOut.
fn has_timed_out(status: &DeploymentStatus, deadline: i32, now: Time) -> bool {
    let Some(current) = condition::find(&status.conditions, PROGRESSING) else { return false };
    if current.reason == NEW_SET_AVAILABLE || current.reason == TIMED_OUT {
        return current.reason == TIMED_OUT;
    }
    let from = current.last_update_time.unwrap_or_default().time();
    from + Duration::from_secs(deadline.max(0) as u64) < now
}

/// Returns the `ReplicaFailure` condition of the new ReplicaSet, or else of any other. Models
/// getReplicaFailures.
fn replica_failure(rollout: &Rollout) -> Option<Condition> {
    let failure = |set: &Typed<ReplicaSet>| {
        let failure = condition::find(&set.status.conditions, REPLICA_FAILURE)?;
        let last_update_time = failure.last_transition_time;
        Some(Condition { last_update_time, ..failure.clone() })
    };
    rollout.new_set().and_then(failure).or_else(|| rollout.sets.iter().find_map(failure))
}

/// Returns the scaled-down old ReplicaSets beyond `revisionHistoryLimit`, lowest revision first.
/// Models cleanupDeployment.
pub(super) fn sets_to_clean_up(rollout: &Rollout) -> Vec<&Typed<ReplicaSet>> {
    let limit = rollout.deployment.spec.revision_history_limit.filter(|limit| *limit != i32::MAX);
    let Some(limit) = limit else { return Vec::new() };
    let mut old = rollout.old_sets();
    old.retain(|set| !set.meta().is_deleting());
    let excess = old.len().saturating_sub(limit.max(0) as usize);
    old.shared_sort_by_key(|set| revision::revision(set.meta()));
    let is_idle = |set: &&Typed<ReplicaSet>| {
        set.status.replicas == 0
            && super::rollout::size(set) == 0
            && set.meta().generation <= set.status.observed_generation
    };
    old.into_iter().take(excess).filter(is_idle).collect()
}
