//! Diagnosis of a workload: its own fault, or else that of its worst pod.

use orrery_api::types::Pod;
use orrery_api::{Object, Resource, Value};
use orrery_app::{ObjectRef, Template};
use orrery_cluster::Component;

use super::{Context, Diagnosis, creation, node, shell, texts};

/// Maximum number of a workload's pods that are diagnosed.
pub(crate) const PODS_MAX: usize = 20;

/// The kinds that have a pod template of their own.
pub(crate) const KINDS: [Resource; 6] = [
    Resource::DEPLOYMENTS,
    Resource::STATEFULSETS,
    Resource::DAEMONSETS,
    Resource::REPLICASETS,
    Resource::REPLICATIONCONTROLLERS,
    Resource::JOBS,
];

/// Returns an object's condition of this type, if it has this status.
pub(crate) fn condition<'a>(value: &'a Value, kind: &str, status: &str) -> Option<&'a Value> {
    let mut conditions = value.at("status").at("conditions").items().iter();
    conditions.find(|it| it.at("type").text() == kind && it.at("status").text() == status)
}

/// Diagnoses a workload; `None` for any other kind.
pub(crate) fn diagnose(ctx: Context<'_>, object: &Object) -> Option<Diagnosis> {
    let value = object.to_value();
    let found = match object.resource() {
        Resource::CRONJOBS => return cron_job(ctx, object, &value),
        Resource::JOBS => return job(ctx, object, &value),
        Resource::DEPLOYMENTS => deployment(ctx, object, &value),
        kind if KINDS.contains(&kind) => of_owners(ctx, &[object]),
        _ => return None,
    };
    let count = |field: &str| value.at("status").at(field).as_int().unwrap_or(0);
    let (ready, desired) = pod_counts(object);
    let is_observed = count("observedGeneration") >= object.meta().generation;
    let stalled = || node::control_plane(ctx, Component::ControllerManager);
    let found = found.or_else(|| stalled().filter(|_| !is_observed || ready < desired));
    if found.is_none() && object.resource() == Resource::DAEMONSETS && is_observed && desired == 0 {
        return Some(ctx.diagnosis(texts::no_eligible_node()));
    }
    let found = found?;
    let is_rolling = ready >= desired && count("replicas") > desired;
    let effect =
        if is_rolling { texts::ROLLOUT_STUCK.into() } else { texts::ready_pods(ready, desired) };
    Some(found.effect(ctx.format(effect)))
}

/// Returns the numbers of a workload's ready and wanted pods.
pub(crate) fn pod_counts(object: &Object) -> (i64, i64) {
    if let Some(pod) = object.get::<Pod>() {
        return (pod.is_ready().into(), (pod.status.phase != "Succeeded").into());
    }
    let value = object.body_value();
    let count = |field: &str| value.at("status").at(field).as_int().unwrap_or(0);
    match object.resource() {
        Resource::JOBS | Resource::CRONJOBS => (0, 0),
        Resource::DAEMONSETS => (count("numberReady"), count("desiredNumberScheduled")),
        _ => (count("readyReplicas"), value.at("spec").at("replicas").as_int().unwrap_or(1)),
    }
}

/// Diagnoses a workload that wants no pods.
pub(crate) fn scaled_to_zero(ctx: Context<'_>, object: &Object) -> Option<Diagnosis> {
    Template::of(object)?.replicas().filter(|replicas| *replicas == 0)?;
    let scale = ctx.run(texts::SCALE_UP, shell::kubectl("scale", object, "--replicas=1"));
    let found = ctx.diagnosis(texts::scaled_to_zero(object.name())).remedy(scale);
    Some(Diagnosis { origin: Some(ObjectRef::of(object)), ..found })
}

/// Returns the worst fault among `pods`. Unready and restarted pods are examined first.
pub(crate) fn worst_pod(ctx: Context<'_>, pods: &[&Object]) -> Option<Diagnosis> {
    let is_suspect = |object: &&&Object| {
        object.get::<Pod>().is_some_and(|pod| {
            let mut statuses = pod.status.container_statuses.iter();
            pod.status.phase != "Succeeded"
                && (!pod.is_ready() || statuses.any(|status| status.restart_count > 0))
        })
    };
    let suspects = pods.iter().filter(is_suspect);
    let examined = suspects.chain(pods.iter().filter(|pod| !is_suspect(pod))).take(PODS_MAX);
    let found = examined.filter_map(|pod| Some((pod, super::diagnose(ctx, pod)?)));
    let is_leaving = |pod: &Object| pod.meta().deletion_timestamp.is_some();
    let relevant = found.filter(|(pod, found)| found.is_fault() || !is_leaving(pod));
    let worst = relevant.min_by_key(|(pod, it)| (!it.is_fault(), is_leaving(pod), is_of_node(it)));
    worst.map(|(_, found)| found)
}

/// Returns whether a fault is a node's. It shows there, and must not hide a workload's own.
fn is_of_node(found: &Diagnosis) -> bool {
    found.origin.as_ref().is_some_and(|it| it.resource == Resource::NODES)
}

/// Diagnoses the objects that create a workload's pods, newest first.
fn of_owners(ctx: Context<'_>, owners: &[&Object]) -> Option<Diagnosis> {
    let refused = owners.iter().find_map(|owner| creation::diagnose(ctx, owner));
    if refused.as_ref().is_some_and(Diagnosis::is_fault) {
        return refused.map(|found| Diagnosis { origin: None, ..found });
    }
    // A controller has replaced its failed pods, so they are no longer its fault.
    let is_current = |pod: &&Object| pod.get::<Pod>().is_some_and(|pod| !pod.is_terminal());
    let pods = owners.iter().flat_map(|owner| {
        // A ReplicaSet that still wants pods does not wait for a terminating one to go.
        let replaces = [Resource::REPLICASETS, Resource::REPLICATIONCONTROLLERS]
            .contains(&owner.resource())
            && owner.to_value().at("spec").at("replicas").as_int() != Some(0);
        let pods = ctx.owned(Resource::PODS, owner);
        pods.filter(move |pod| !replaces || pod.meta().deletion_timestamp.is_none())
    });
    worst_pod(ctx, &pods.filter(is_current).collect::<Vec<_>>()).or(refused)
}

fn deployment(ctx: Context<'_>, object: &Object, value: &Value) -> Option<Diagnosis> {
    let revision = |set: &&Object| {
        let revision = set.meta().annotation("deployment.kubernetes.io/revision");
        revision.and_then(|it| it.parse::<u64>().ok())
    };
    let sets: Vec<&Object> = ctx.owned(Resource::REPLICASETS, object).collect();
    let newest = sets.iter().copied().max_by_key(revision);
    let old: Vec<&Object> = sets.into_iter().filter(|set| Some(*set) != newest).collect();
    let of_newest = of_owners(ctx, newest.as_slice());
    let has_ready_pods = |set: &&Object| ctx.owned(Resource::PODS, set).any(super::pod::is_ready);
    if value.at("spec").at("paused").as_bool() == Some(true) {
        let resume = ctx.run(texts::RESUME, shell::kubectl("rollout resume", object, ""));
        return Some(ctx.diagnosis(texts::paused(object.name())).remedy(resume));
    }
    // While a node holds the rollout up, the failing pods of an old revision stay.
    if of_newest.as_ref().is_some_and(is_of_node)
        && let Some(found) = of_owners(ctx, &old).filter(|it| it.is_fault() && !is_of_node(it))
    {
        return Some(found);
    }
    let undo = ctx.run(texts::ROLL_BACK, shell::kubectl("rollout undo", object, ""));
    let undo = undo.filter(|_| old.iter().any(has_ready_pods));
    let is_late = |_: &&Value| !of_newest.as_ref().is_some_and(Diagnosis::is_fault);
    let found = match condition(value, "Progressing", "False").filter(is_late) {
        Some(stuck) => of_owners(ctx, &old).filter(Diagnosis::is_fault).unwrap_or_else(|| {
            ctx.diagnosis(texts::no_progress()).evidence(stuck.at("message").text())
        }),
        None => of_newest?,
    };
    let undo = undo.filter(|_| found.is_fault());
    Some(found.remedy(undo))
}

fn job(ctx: Context<'_>, object: &Object, value: &Value) -> Option<Diagnosis> {
    if condition(value, "Complete", "True").is_some() {
        return None;
    }
    if let Some(found) = suspended(ctx, object, value) {
        return Some(found);
    }
    let mut pods: Vec<&Object> = ctx.owned(Resource::PODS, object).collect();
    pods.retain(|pod| pod.meta().deletion_timestamp.is_none());
    let of_pods = || worst_pod(ctx, &pods);
    let Some(failed) = condition(value, "Failed", "True") else {
        let is_unseen = value.at("status").is_empty();
        let stalled = || node::control_plane(ctx, Component::ControllerManager);
        return creation::diagnose(ctx, object)
            .or_else(of_pods)
            .or_else(|| stalled().filter(|_| is_unseen));
    };
    let reason = failed.at("reason").text();
    Some(match of_pods().filter(|_| reason != "DeadlineExceeded") {
        Some(found) => found.effect(ctx.format(texts::job_gave_up(reason))),
        None => {
            let fault = match reason {
                "DeadlineExceeded" => texts::job_deadline(object.name()),
                _ => texts::job_failed(object.name(), reason),
            };
            ctx.diagnosis(fault).evidence(failed.at("message").text())
        }
    })
}

fn cron_job(ctx: Context<'_>, object: &Object, value: &Value) -> Option<Diagnosis> {
    suspended(ctx, object, value).or_else(|| creation::diagnose(ctx, object)).or_else(|| {
        let jobs = ctx.owned(Resource::JOBS, object);
        let latest = jobs.max_by_key(|job| job.meta().creation_timestamp)?;
        let found = super::diagnose(ctx, latest)?;
        Some(found.effect(ctx.format(texts::latest_job(latest.name()))))
    })
}

fn suspended(ctx: Context<'_>, object: &Object, value: &Value) -> Option<Diagnosis> {
    value.at("spec").at("suspend").as_bool().filter(|is_suspended| *is_suspended)?;
    let patch = shell::kubectl("patch", object, r#"-p '{"spec":{"suspend":false}}'"#);
    Some(ctx.diagnosis(texts::suspended(object.name())).remedy(ctx.run(texts::RESUME, patch)))
}
