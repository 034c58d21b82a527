//! Diagnosis of a pod, in the order of its life: scheduling, node, volumes, containers, readiness.

use orrery_api::types::Pod;
use orrery_api::{Object, TypedCause};
use orrery_kubelet::failure::{Cause, MountFailure, Shortage};

use super::{
    Context, Diagnosis, container, finalizers, node, references, scheduling, shell, stand_ins,
    texts,
};

pub(crate) fn is_ready(object: &Object) -> bool {
    object.get::<Pod>().is_some_and(Pod::is_ready)
}

pub(crate) fn diagnose(ctx: Context<'_>, object: &Object) -> Option<Diagnosis> {
    let pod = object.get::<Pod>()?;
    if object.meta().deletion_timestamp.is_some() {
        return Some(terminating(ctx, object, pod));
    }
    match pod.status.phase.as_str() {
        "Succeeded" => return None,
        "Failed" => return failed(ctx, object, pod),
        _ if !pod.is_assigned() => return scheduling::diagnose(ctx, object, pod),
        _ => {}
    }
    node_fault(ctx, object, pod)
        .or_else(|| setup_fault(ctx, object, pod))
        .or_else(|| container::diagnose(ctx, object, pod))
        .or_else(|| readiness_gate(ctx, pod))
}

fn terminating(ctx: Context<'_>, object: &Object, pod: &Pod) -> Diagnosis {
    let grace = object.meta().deletion_grace_period_seconds.unwrap_or(0);
    if grace == 0
        && let Some(found) = finalizers(ctx, object)
    {
        return found;
    }
    let Some(outage) = node::outage(ctx, &pod.spec.node_name) else {
        return ctx.diagnosis(texts::terminating(grace));
    };
    let force = shell::kubectl("delete", object, "--force --grace-period=0");
    outage.effect(ctx.format(texts::STUCK_TERMINATING)).remedy(ctx.run(texts::FORCE, force))
}

/// Diagnoses a pod in the phase Failed, whose containers never restart.
fn failed(ctx: Context<'_>, object: &Object, pod: &Pod) -> Option<Diagnosis> {
    let reason = pod.status.reason.as_str();
    let message = &pod.status.message;
    let node = pod.spec.node_name.as_str();
    let shortage = ctx.failures(object).find_map(|it| match it.cause {
        Cause::Evicted(shortage) => Some(shortage),
        _ => None,
    });
    let found = match reason {
        "" => return container::diagnose(ctx, object, pod),
        "Evicted" if shortage == Some(Shortage::Memory) => {
            let found = ctx.diagnosis(texts::evicted_memory(node));
            container::with_override(ctx, object, None, "memory", found)
        }
        "Evicted" if shortage == Some(Shortage::Disk) => {
            ctx.diagnosis(texts::evicted_disk(node)).fix(texts::ADVICE_FULL_DISK[ctx.lang])
        }
        "DeadlineExceeded" => ctx.diagnosis(texts::deadline()),
        _ => ctx.diagnosis(texts::rejected(node, reason)),
    };
    Some(found.evidence(message))
}

/// Returns the fault of the pod's node, if it affects the pod.
fn node_fault(ctx: Context<'_>, object: &Object, pod: &Pod) -> Option<Diagnosis> {
    let name = &pod.spec.node_name;
    if let Some(outage) = node::outage(ctx, name) {
        let effect = if pod.is_ready() { texts::STATUS_IS_STALE } else { texts::ON_LOST_NODE };
        return Some(outage.effect(ctx.format(effect)));
    }
    if object.meta().controller().is_some_and(|owner| owner.kind == "Node") {
        return node::machine_fault(ctx, name, Some(object.name()));
    }
    let needs_network = !pod.is_ready() && !pod.spec.host_network && pod.status.pod_ip.is_empty();
    node::not_ready(ctx, name).filter(|_| needs_network)
}

/// Diagnoses a pod whose volumes or sandbox cannot be set up.
fn setup_fault(ctx: Context<'_>, object: &Object, pod: &Pod) -> Option<Diagnosis> {
    const REASONS: [&str; 6] = [
        "FailedMount",
        "FailedAttachVolume",
        "FailedCreatePodSandBox",
        "SuccessfulAttachVolume",
        "Pulling",
        "Pulled",
    ];
    if !pod.status.pod_ip.is_empty() && !pod.spec.host_network || pod.is_ready() {
        return None;
    }
    let event = ctx.last_event(object, &REASONS)?;
    let mount = ctx.failures(object).find_map(|failure| match &failure.cause {
        Cause::Mount(volume, cause) => Some((volume.as_str(), *cause, &failure.message)),
        _ => None,
    });
    let mount = mount.filter(|_| event.reason == "FailedMount");
    let message = mount.map_or(&event.message, |it| it.2);
    let found = match (mount, event.cause) {
        (Some((volume, cause, _)), _) => of_mount(ctx, object, volume, cause),
        (_, Some(TypedCause::AttachedElsewhere(volume))) => {
            let found = ctx.diagnosis(texts::multi_attach(volume));
            found.fix(texts::ADVICE_ATTACHED[ctx.lang]).about(super::Topic::AttachedElsewhere)
        }
        (_, Some(TypedCause::NotAttached(volume))) => {
            of_mount(ctx, object, volume, MountFailure::Other)
        }
        _ if event.reason == "FailedCreatePodSandBox" => {
            ctx.diagnosis(texts::sandbox(&pod.spec.node_name))
        }
        _ => return None,
    };
    Some(if found.is_fault() { found.evidence(message) } else { found })
}

fn of_mount(ctx: Context<'_>, object: &Object, volume: &str, cause: MountFailure) -> Diagnosis {
    let pod = object.get::<Pod>();
    let node = pod.map_or("", |it| &it.spec.node_name);
    let fault = match cause {
        MountFailure::MissingConfig => return references::diagnose(ctx, object, Some(volume)),
        MountFailure::HostPath => return stand_ins::host_path(ctx, object, volume, node),
        MountFailure::Claim => {
            let found = pod.and_then(|pod| scheduling::claim_fault(ctx, object, pod));
            return found.unwrap_or_else(|| ctx.retrying());
        }
        MountFailure::NoDriver => texts::no_csi_driver(volume, node),
        MountFailure::Other => texts::mount(volume),
    };
    stand_ins::volume(ctx, object, volume, ctx.diagnosis(fault))
}

fn readiness_gate(ctx: Context<'_>, pod: &Pod) -> Option<Diagnosis> {
    let is_true = |kind: &str| pod.condition(kind).is_some_and(|it| it.status == "True");
    let gate = pod.spec.readiness_gates.iter().find(|gate| !is_true(&gate.condition_type))?;
    is_true("ContainersReady").then(|| ctx.diagnosis(texts::readiness_gate(&gate.condition_type)))
}
