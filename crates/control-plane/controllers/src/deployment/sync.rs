//! Deployment sync: claims ReplicaSets, updates revisions, scales or rolls out, cleans up old
//! ReplicaSets and writes the status.
//!
//! Each function either issues the next request or calls the next stage. Upstream's sequence of
//! blocking calls is a chain of [`Waiting`] states here.
//!
//! Models pkg/controller/deployment/deployment_controller.go syncDeployment, sync.go, rolling.go
//! and recreate.go.

use super::create::{create, on_created};
use super::revision::{self, REVISION};
use super::rollout::{Rollout, ScaleStep, size, with_spec};
use super::status::{self, PROGRESSING, TIMED_OUT, new_condition, progress_deadline};
use crate::condition;
use crate::controller::{Ctx, Next, Replies};
use crate::ownership::{self, Claims};
use orrery_api::labels::Selector;
use orrery_api::rpc::{Call, DeleteOptions, Part, Payload};
use orrery_api::types::{Condition, Deployment, DeploymentStatus, Pod, ReplicaSet};
use orrery_api::{Key, Object, Resource, Str, Typed, quote};
use orrery_sim::Duration;

/// The state of a sync in progress.
#[derive(Clone, Debug)]
pub(crate) struct Progress {
    rollout: Rollout,
    waiting: Waiting,
}

/// The API response that a sync is waiting for.
#[derive(Clone, Debug)]
pub(super) enum Waiting {
    /// The uncached read of the Deployment that precedes adoption.
    Recheck,
    /// The patches that adopt and release ReplicaSets.
    Claims,
    /// The status update that sets the paused or resumed condition.
    PausedConditionWritten,
    /// The update of the new ReplicaSet's annotations.
    Annotated(Goal),
    /// The update of the Deployment's revision and its `Progressing` condition.
    RevisionWritten(Goal),
    /// The creation of the new ReplicaSet.
    Created(Object),
    /// The status update that records a failure; the sync then fails with this error.
    FailureWritten(Str),
    /// The update that scales one ReplicaSet, with the remaining scaling steps.
    Scaled(ScaleStep, Vec<ScaleStep>, AfterScaling),
    /// The deletions of old ReplicaSets.
    Cleaned(AfterScaling),
    /// The final status update.
    StatusWritten,
}

/// The action a sync takes once revisions are up to date.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Goal {
    /// Only update the status: the Deployment is being deleted.
    Status,
    /// Only scale: the Deployment is paused.
    Resize,
    /// Scale if this is a scaling event, otherwise continue the rollout.
    Decide,
    /// Continue the rollout with the ReplicaSet just created.
    Roll,
}

/// The stage that follows scaling.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum AfterScaling {
    /// Write the rollout status.
    Progress,
    /// Clean up if the rollout is complete, then write the rollout status.
    Finish,
    /// Clean up if paused, then write the status without evaluating progress.
    Resized,
}

pub(super) type Out = Next<Progress>;

/// Starts a sync. Models syncDeployment.
pub(super) fn begin(ctx: &mut Ctx<'_, Key>, key: &Key) -> Out {
    let Some(deployment) = ctx.caches.get::<Deployment>(key) else { return Next::Done };
    if Selector::from(&deployment.spec.selector).is_everything() {
        return selects_everything(ctx, deployment);
    }
    let rollout = Rollout::new(deployment, Vec::new());
    let claims = claims(ctx, &rollout);
    if !claims.adoptable.is_empty() {
        let call = ownership::recheck(rollout.deployment.object());
        return wait(vec![call], rollout, Waiting::Recheck);
    }
    claim(ctx, rollout, claims)
}

/// Resumes a sync when its responses have arrived.
pub(super) fn resume(ctx: &mut Ctx<'_, Key>, progress: Progress, replies: &Replies) -> Out {
    let Progress { mut rollout, waiting } = progress;
    match waiting {
        Waiting::Recheck => match ownership::can_adopt(rollout.deployment.object(), replies) {
            Ok(()) => {
                let claims = claims(ctx, &rollout);
                claim(ctx, rollout, claims)
            }
            Err(error) => Next::Failed(error),
        },
        Waiting::Claims => match ownership::adopted(rollout.deployment.object(), replies) {
            Ok(adopted) => {
                let owned = claims(ctx, &rollout).owned;
                on_claimed(ctx, rollout, ownership::with_adopted(owned, adopted))
            }
            Err(error) => Next::Failed(error),
        },
        Waiting::Created(set) => on_created(ctx, rollout, &set, replies),
        Waiting::FailureWritten(error) => Next::Failed(error),
        Waiting::Scaled(step, rest, then) => on_scaled(ctx, rollout, (step, rest, then), replies),
        Waiting::Cleaned(then) => match replies.first_error(|status| !status.is_not_found()) {
            Some(status) => Next::refused(status),
            None => sync_status(ctx, &rollout, then),
        },
        waiting => match (replies.object(), waiting) {
            (Err(status), _) => Next::refused(status),
            (Ok(_), Waiting::PausedConditionWritten) => sync_claimed(ctx, rollout),
            (Ok(set), Waiting::Annotated(goal)) => {
                set.into_iter().for_each(|set| rollout.put(set));
                copy_revision(ctx, rollout, goal)
            }
            (Ok(_), Waiting::RevisionWritten(goal)) => dispatch(ctx, rollout, goal),
            (Ok(_), _) => Next::Done,
        },
    }
}

pub(super) fn wait(calls: Vec<Call>, rollout: Rollout, waiting: Waiting) -> Out {
    Next::Call(calls, Progress { rollout, waiting })
}

/// Returns the ReplicaSets that the Deployment owns, can adopt or must release.
fn claims(ctx: &Ctx<'_, Key>, rollout: &Rollout) -> Claims {
    let deployment = &rollout.deployment;
    let selector = Selector::from(&deployment.spec.selector);
    let managed = ctx.caches.controlled_by(Resource::REPLICASETS, deployment.uid());
    let orphans = ctx.caches.of(Resource::REPLICASETS).orphans_in(deployment.namespace());
    Claims::of(deployment.object(), &selector, managed, orphans)
}

/// Adopts and releases ReplicaSets. Models claimReplicaSets.
fn claim(ctx: &mut Ctx<'_, Key>, rollout: Rollout, claims: Claims) -> Out {
    match claims.calls(rollout.deployment.object()) {
        calls if calls.is_empty() => on_claimed(ctx, rollout, claims.owned),
        calls => wait(calls, rollout, Waiting::Claims),
    }
}

fn selects_everything(ctx: &mut Ctx<'_, Key>, deployment: Typed<Deployment>) -> Out {
    let message = "This deployment is selecting all pods. A non-empty selector is required.";
    ctx.warning(deployment.object(), "SelectingAll", message);
    let generation = deployment.meta().generation;
    if deployment.status.observed_generation >= generation {
        return Next::Done;
    }
    let mut rollout = Rollout::new(deployment, Vec::new());
    rollout.set_status(|status| status.observed_generation = generation);
    wait(vec![status_update(&rollout)], rollout, Waiting::StatusWritten)
}

fn on_claimed(ctx: &mut Ctx<'_, Key>, rollout: Rollout, sets: Vec<Object>) -> Out {
    let sets = sets.iter().filter_map(Object::typed).collect();
    let rollout = Rollout::new(rollout.deployment, sets);
    if rollout.deployment.meta().is_deleting() {
        return sync_revision(ctx, rollout, Goal::Status);
    }
    check_paused_conditions(ctx, rollout)
}

/// Sets the paused or resumed condition, so that time spent paused does not count toward the
/// progress deadline. Models checkPausedConditions.
fn check_paused_conditions(ctx: &mut Ctx<'_, Key>, mut rollout: Rollout) -> Out {
    let deployment = &rollout.deployment;
    let current = condition::find(&deployment.status.conditions, PROGRESSING);
    let has_reason = |reason| current.is_some_and(|current| current.reason == reason);
    let paused = deployment.spec.paused;
    let was_paused = has_reason("DeploymentPaused");
    if progress_deadline(deployment).is_none() || has_reason(TIMED_OUT) || paused == was_paused {
        return sync_claimed(ctx, rollout);
    }
    let (reason, message) = if paused {
        ("DeploymentPaused", "Deployment is paused")
    } else {
        ("DeploymentResumed", "Deployment is resumed")
    };
    let condition = new_condition(PROGRESSING, ("Unknown", reason), message, ctx.now);
    rollout.set_status(|status| status.conditions = condition::set(&status.conditions, condition));
    wait(vec![status_update(&rollout)], rollout, Waiting::PausedConditionWritten)
}

fn sync_claimed(ctx: &mut Ctx<'_, Key>, rollout: Rollout) -> Out {
    let goal = if rollout.deployment.spec.paused { Goal::Resize } else { Goal::Decide };
    sync_revision(ctx, rollout, goal)
}

/// Updates the annotations and `minReadySeconds` of the new ReplicaSet. Models getNewReplicaSet for
/// a ReplicaSet that already exists.
fn sync_revision(ctx: &mut Ctx<'_, Key>, rollout: Rollout, goal: Goal) -> Out {
    let Some(new) = rollout.new_set() else { return dispatch(ctx, rollout, goal) };
    let deployment = &rollout.deployment;
    let annotations = revision::annotate(deployment.meta(), new.meta(), rollout.next_revision());
    let min_ready_seconds = deployment.spec.min_ready_seconds;
    if annotations == new.meta().annotations && new.spec.min_ready_seconds == min_ready_seconds {
        return copy_revision(ctx, rollout, goal);
    }
    let set = with_spec(new, |spec| spec.min_ready_seconds = min_ready_seconds);
    let set = set.with_meta(|meta| meta.annotations = annotations);
    wait(vec![update(set.into(), Part::Main)], rollout, Waiting::Annotated(goal))
}

/// Copies the revision of the new ReplicaSet to the Deployment.
fn copy_revision(ctx: &mut Ctx<'_, Key>, rollout: Rollout, goal: Goal) -> Out {
    let Some(new) = rollout.new_set() else { return dispatch(ctx, rollout, goal) };
    let deployment = &rollout.deployment;
    let current = condition::find(&deployment.status.conditions, PROGRESSING);
    let found = (progress_deadline(deployment).is_some() && current.is_none()).then(|| {
        let message = format!("Found new replica set {}", quote(new.name()));
        new_condition(PROGRESSING, ("True", "FoundNewReplicaSet"), message, ctx.now)
    });
    let revision = revision::revision(new.meta());
    write_revision(ctx, rollout, revision, found, goal)
}

/// Writes the revision annotation and the optional condition to the Deployment.
pub(super) fn write_revision(
    ctx: &mut Ctx<'_, Key>,
    mut rollout: Rollout,
    revision: i64,
    condition: Option<Condition>,
    goal: Goal,
) -> Out {
    let revision: Str = revision.to_string().into();
    let annotations = &rollout.deployment.meta().annotations;
    if annotations.get(REVISION) == Some(&revision) && condition.is_none() {
        return dispatch(ctx, rollout, goal);
    }
    let annotations = annotations.with(REVISION, revision);
    rollout.deployment = rollout.deployment.with_meta(|meta| meta.annotations = annotations);
    if let Some(condition) = condition {
        rollout.set_status(|status| {
            status.conditions = condition::set(&status.conditions, condition);
        });
    }
    wait(vec![status_update(&rollout)], rollout, Waiting::RevisionWritten(goal))
}

fn dispatch(ctx: &mut Ctx<'_, Key>, rollout: Rollout, goal: Goal) -> Out {
    match goal {
        Goal::Status => sync_status(ctx, &rollout, AfterScaling::Resized),
        Goal::Resize => resize(ctx, rollout),
        Goal::Decide if rollout.is_scaling_event() => resize(ctx, rollout),
        Goal::Decide | Goal::Roll if rollout.is_rolling() => rollout_rolling(ctx, rollout),
        Goal::Decide | Goal::Roll => rollout_recreate(ctx, rollout),
    }
}

fn resize(ctx: &mut Ctx<'_, Key>, rollout: Rollout) -> Out {
    let steps = rollout.resize();
    scale(ctx, rollout, steps, AfterScaling::Resized)
}

/// Advances a rolling update; one sync scales either up or down. Models rolloutRolling.
fn rollout_rolling(ctx: &mut Ctx<'_, Key>, rollout: Rollout) -> Out {
    let Some(new) = rollout.new_set() else { return create(ctx, rollout) };
    let current = size(new);
    let replicas = rollout.replicas();
    let to = if current > replicas { replicas } else { rollout.new_set_size(current) };
    if to != current {
        let step = ScaleStep { set: new.uid(), to, annotate: false };
        return scale(ctx, rollout, vec![step], AfterScaling::Progress);
    }
    let steps = rollout.scale_down_old(new);
    let then = if steps.is_empty() { AfterScaling::Finish } else { AfterScaling::Progress };
    scale(ctx, rollout, steps, then)
}

/// Stops all old pods, then starts the new ones. Models rolloutRecreate.
fn rollout_recreate(ctx: &mut Ctx<'_, Key>, rollout: Rollout) -> Out {
    let old = rollout.old_sets();
    let active = old.iter().filter(|set| size(set) > 0);
    let to_zero = |set: &&Typed<ReplicaSet>| ScaleStep { set: set.uid(), to: 0, annotate: false };
    let steps: Vec<_> = active.map(to_zero).collect();
    if !steps.is_empty() {
        return scale(ctx, rollout, steps, AfterScaling::Progress);
    }
    let is_running = |pod: &Object| pod.get::<Pod>().is_some_and(|pod| !pod.is_terminal());
    let pods = |set: &&Typed<ReplicaSet>| ctx.caches.controlled_by(Resource::PODS, set.uid());
    if old.iter().any(|set| set.status.replicas > 0) || old.iter().flat_map(pods).any(is_running) {
        return sync_status(ctx, &rollout, AfterScaling::Progress);
    }
    let Some(new) = rollout.new_set() else { return create(ctx, rollout) };
    let step = ScaleStep { set: new.uid(), to: rollout.replicas(), annotate: false };
    scale(ctx, rollout, vec![step], AfterScaling::Finish)
}

/// Scales ReplicaSets one at a time. Models scaleReplicaSetAndRecordEvent.
fn scale(
    ctx: &mut Ctx<'_, Key>,
    rollout: Rollout,
    mut steps: Vec<ScaleStep>,
    then: AfterScaling,
) -> Out {
    while !steps.is_empty() {
        let step = steps.remove(0);
        if let Some(set) = scaled(&rollout, step) {
            let waiting = Waiting::Scaled(step, steps, then);
            return wait(vec![update(set.into(), Part::Main)], rollout, waiting);
        }
    }
    match then {
        AfterScaling::Progress => sync_status(ctx, &rollout, then),
        AfterScaling::Finish => {
            let done = status::is_complete(&rollout.deployment, &rollout.deployment.status);
            clean_up(ctx, rollout, done, then)
        }
        AfterScaling::Resized => {
            let paused = rollout.deployment.spec.paused;
            clean_up(ctx, rollout, paused, then)
        }
    }
}

/// Returns the ReplicaSet with `step` applied, or `None` if it needs no update.
fn scaled(rollout: &Rollout, step: ScaleStep) -> Option<Typed<ReplicaSet>> {
    let set = rollout.set(step.set)?;
    let replicas = rollout.replicas();
    let max = replicas + rollout.max_surge();
    let annotations = revision::with_replicas(&set.meta().annotations, replicas, max);
    let is_outdated = step.annotate && annotations != set.meta().annotations;
    if size(set) == step.to && !is_outdated {
        return None;
    }
    let set = with_spec(set, |spec| spec.replicas = Some(step.to));
    Some(set.with_meta(|meta| meta.annotations = annotations))
}

fn on_scaled(
    ctx: &mut Ctx<'_, Key>,
    mut rollout: Rollout,
    (step, rest, then): (ScaleStep, Vec<ScaleStep>, AfterScaling),
    replies: &Replies,
) -> Out {
    let set = match replies.object() {
        Ok(set) => set,
        // A failed scale-down of an old ReplicaSet is retried on the next change.
        Err(_)
            if then == AfterScaling::Progress
                && rollout.new_set().is_none_or(|new| new.uid() != step.set) =>
        {
            return scale(ctx, rollout, Vec::new(), AfterScaling::Finish);
        }
        Err(status) => return Next::refused(status),
    };
    let from = rollout.set(step.set).map_or(0, size);
    if let Some(set) = set {
        if from != step.to {
            let direction = if step.to > from { "up" } else { "down" };
            let name = set.name();
            let to = step.to;
            let message = format!("Scaled {direction} replica set {name} from {from} to {to}");
            ctx.normal(rollout.deployment.object(), "ScalingReplicaSet", message);
        }
        rollout.put(set);
    }
    scale(ctx, rollout, rest, then)
}

/// Deletes the old ReplicaSets beyond `revisionHistoryLimit`, if `is_due`.
fn clean_up(ctx: &mut Ctx<'_, Key>, rollout: Rollout, is_due: bool, then: AfterScaling) -> Out {
    let sets = if is_due { status::sets_to_clean_up(&rollout) } else { Vec::new() };
    if sets.is_empty() {
        return sync_status(ctx, &rollout, then);
    }
    ctx.log(
        rollout.deployment.object(),
        "Looking to cleanup old replica sets for deployment",
        &[("sets", sets.len() as i64)],
    );
    let delete = |set: &Typed<ReplicaSet>| Call::Delete {
        resource: Resource::REPLICASETS,
        key: set.key(),
        options: DeleteOptions::default(),
    };
    let calls = sets.into_iter().map(delete).collect();
    wait(calls, rollout, Waiting::Cleaned(then))
}

/// Writes the status if it changed; otherwise requeues a stuck rollout for its progress deadline.
fn sync_status(ctx: &mut Ctx<'_, Key>, rollout: &Rollout, then: AfterScaling) -> Out {
    let new: DeploymentStatus = match then {
        AfterScaling::Resized => status::calculate(rollout, ctx.now),
        AfterScaling::Progress | AfterScaling::Finish => {
            status::calculate_progress(rollout, ctx.now)
        }
    };
    if new != *rollout.deployment.status {
        let mut rollout = rollout.clone();
        rollout.set_status(|status| *status = new);
        return wait(vec![status_update(&rollout)], rollout, Waiting::StatusWritten);
    }
    match status::next_progress_check(rollout, ctx.now).filter(|_| then != AfterScaling::Resized) {
        Some(Duration::ZERO) => Next::RateLimited,
        check => check.map_or(Next::Done, Next::Requeue),
    }
}

/// Builds the Deployment's status update, which also writes its annotations.
pub(super) fn status_update(rollout: &Rollout) -> Call {
    update(rollout.deployment.object().clone(), Part::Status)
}

fn update(object: Object, part: Part) -> Call {
    let resource = object.resource();
    let key = object.key();
    Call::Update { resource, key, part, body: Payload::Object(object) }
}
