//! The sentences above a close-up. They say only what the close-up draws.

use orrery_api::Typed;
use orrery_api::types::Pod;
use orrery_i18n::{Message, pod_state as texts};
use orrery_view::Bilingual;
use orrery_view::pod::PodDisplayState;
use orrery_view::pod_card::{
    CloseUp, ContainerDetail, ContainerRole, ContainerState, ProbeDetail, ProbeKind, ProbeState,
};

/// Returns a message in English and in Korean.
pub(super) fn both(message: Message) -> Bilingual {
    message.brief_in_both().map(String::from)
}

/// Returns the state of a pod that exists, with its main cause.
pub(super) fn headline(view: &CloseUp, pod: &Typed<Pod>) -> Bilingual {
    let containers =
        || view.detail.containers.iter().filter(|it| it.role != ContainerRole::Ephemeral);
    if view.pod.is_last_reported {
        return both(texts::silent(&pod.spec.node_name));
    }
    let is_stopping = view.detail.termination.began.is_some();
    let text = match pod.status.phase.as_str() {
        _ if pod.meta().is_deleting() => texts::STOPPING,
        "Succeeded" => texts::COMPLETED,
        "Failed" => return both(texts::failed(&view.pod.status)),
        _ if is_stopping => texts::STOPPING,
        _ if !pod.is_assigned() => texts::UNSCHEDULED,
        phase => {
            let unready = || containers().filter(|it| !it.is_ready && !pod.is_ready());
            let cause = containers().find_map(fatal_probe);
            let cause = cause.or_else(|| unready().find_map(failure));
            match cause.or_else(|| unready().find_map(awaited)) {
                Some(cause) => return both(cause),
                None if pod.is_ready() => texts::READY,
                None if phase == "Pending" => texts::STARTING,
                None => texts::NOT_READY,
            }
        }
    };
    text.map(String::from)
}

/// Returns the most pressing fact that the headline leaves out.
pub(super) fn remark(view: &CloseUp) -> Option<Bilingual> {
    let containers = || view.detail.containers.iter();
    if let Some(signal) = containers().rev().find_map(signal) {
        return Some(both(signal));
    }
    if view.is_gone {
        return None;
    }
    if view.node.as_ref().is_some_and(|node| node.is_stand_in) {
        return Some(texts::STAND_IN.map(String::from));
    }
    if !view.pod.message.is_empty() {
        // The scheduler's own words.
        return Some([view.pod.message.to_string(), view.pod.message.to_string()]);
    }
    let missing = view.detail.volumes.iter().find(|it| it.is_missing);
    let missing = missing.map(|it| texts::no_volume(&it.name, &it.source));
    let throttled = containers().find(|it| it.throttled_since.is_some());
    let throttled = throttled.map(|it| texts::throttled(&it.name));
    missing.or(throttled).or_else(|| containers().find_map(failing_probe)).map(both)
}

fn probe_name(probe: &ProbeDetail) -> &'static str {
    match probe.kind {
        ProbeKind::Startup => "startup",
        ProbeKind::Readiness => "readiness",
        ProbeKind::Liveness => "liveness",
    }
}

fn fatal_probe(container: &ContainerDetail) -> Option<Message> {
    let mut failed = container.probes.iter().filter(|it| it.state == ProbeState::Failed);
    let probe = failed.find(|it| it.kind != ProbeKind::Readiness)?;
    Some(texts::failed_probe(&container.name, probe_name(probe)))
}

fn failing_probe(container: &ContainerDetail) -> Option<Message> {
    let failing = container.probes.iter().filter(|it| it.state == ProbeState::Failing);
    let probe = failing.min_by_key(|it| it.period.saturating_mul(it.failures_needed))?;
    let name = &container.name;
    Some(texts::failing_probe(name, probe_name(probe), probe.failures, probe.failure_threshold))
}

/// Returns why a container that should run does not.
fn failure(container: &ContainerDetail) -> Option<Message> {
    let name = &container.name;
    let exit = match (&container.state, container.status.as_str()) {
        (ContainerState::Terminated(exit), _) => exit,
        (_, "CrashLoopBackOff") => container.previous.as_ref()?,
        (_, "ErrImagePull" | "ImagePullBackOff") => return Some(texts::no_image(&container.image)),
        (_, reason) => {
            let has_failed = container.look == PodDisplayState::Failed;
            return has_failed.then(|| texts::cannot_start(name, reason));
        }
    };
    Some(match exit.reason.as_str() {
        "OOMKilled" => texts::out_of_memory(name),
        "StartError" => texts::cannot_start(name, &exit.reason),
        _ => texts::exited(name, exit.code),
    })
}

/// Returns what a running container has yet to do.
fn awaited(container: &ContainerDetail) -> Option<Message> {
    if !matches!(container.state, ContainerState::Running { .. }) {
        return None;
    }
    if container.role == ContainerRole::Init {
        return Some(texts::initializing(&container.name));
    }
    let probe = container.probes.iter().find(|it| {
        it.successes_needed > 0 || (it.kind == ProbeKind::Startup && it.failures_needed > 0)
    })?;
    Some(texts::awaits_probe(&container.name, probe_name(probe)))
}

fn signal(container: &ContainerDetail) -> Option<Message> {
    let stop = container.stop?;
    match (stop.exited, stop.sigterm) {
        (Some(_), _) => stop.was_killed.then(|| texts::was_killed(&container.name)),
        (None, Some(_)) => Some(texts::got_sigterm(&container.name)),
        (None, None) => Some(texts::pre_stop(&container.name)),
    }
}
