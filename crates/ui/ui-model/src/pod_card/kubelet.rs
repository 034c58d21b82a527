//! The kubelet's duties in a close-up, each with an arrow to what it acts on.

use orrery_i18n::{Message, Texts, pod_card as texts};
use orrery_view::focus::Part;
use orrery_view::pod_card::{
    Action, BackOffKind, CloseUp, ContainerDetail, ContainerRole, PodCardView, ProbeAnswer,
    ProbeDetail, ProbeKind, ProbeState,
};

use super::element::{Element, arrow, group, text};
use super::{Context, probe};

pub(super) fn head(cx: Context, view: &CloseUp) -> Element {
    let job = match &view.node {
        _ if view.pod.is_last_reported => texts::KUBELET_SILENT,
        Some(node) if node.is_stand_in => texts::KUBELET_STAND_IN,
        _ => texts::KUBELET_JOB,
    };
    let name = text("close-up__name", "kubelet");
    group("close-up__kubelet-head")
        .with(name.class_if("cited", cx.focus.highlights(Part::Kubelet)))
        .with(cx.label("pod-note", job))
}

fn duty(cx: Context, title: Texts, verdict: Option<Element>) -> Element {
    group("pod-duty").with(group("pod-row").with(cx.label("pod-duty__title", title)).with(verdict))
}

/// Draws what the kubelet does for one container.
pub(super) fn duties(cx: Context, detail: &PodCardView, container: &ContainerDetail) -> Element {
    // In a pod that stops, the kubelet starts nothing and drops some probes.
    let stays = detail.termination.began.is_none();
    let mut duties = Vec::from_iter(retry(cx, detail, container).filter(|_| stays));
    for probe in container.probes.iter().filter(|it| stays || it.state != ProbeState::Off) {
        duties.extend(cx.part(Part::of_probe(probe.kind), check(cx, detail, container, probe)));
    }
    let has_several = detail.containers.len() > 1;
    let is_first = detail.containers.first().is_some_and(|it| it.name == container.name);
    if duties.is_empty() && is_first && stays {
        let rule = if has_several { texts::IN_ORDER } else { texts::FROM_IMAGE };
        duties.push(duty(cx, texts::START, None).with(cx.label("pod-note", rule)).with(arrow("")));
    }
    let is_named = has_several && !duties.is_empty();
    let target = is_named.then(|| text("close-up__target", &container.name));
    duties.into_iter().fold(group("close-up__duties").with(target), Element::with)
}

/// Draws the ladder of waits, for a container that waits or has been restarted.
fn retry(cx: Context, detail: &PodCardView, container: &ContainerDetail) -> Option<Element> {
    let back_off = container.back_off.as_ref();
    if !cx.focus.shows(Part::Restarts) || (back_off.is_none() && container.restarts == 0) {
        return None;
    }
    let (title, rule) = match back_off.map(|it| it.kind) {
        Some(BackOffKind::ImagePull) => (texts::PULL, texts::PULL_RULE),
        _ => (texts::RESTART, texts::RESTART_RULE),
    };
    let mut ladder = group("pod-tags");
    for &wait in back_off.map_or(&detail.restart_ladder, |it| &it.ladder) {
        let is_present = back_off.is_some_and(|it| it.wait == wait);
        ladder.push(text("pod-tag", &cx.length(wait)).class_if("is-bad", is_present));
    }
    let label = back_off.map(|_| cx.say(texts::WAITING)).unwrap_or_default();
    let sync = back_off.map(|_| cx.label("pod-note", texts::AT_NEXT_SYNC));
    Some(
        duty(cx, title, None)
            .with(cx.label("pod-note", rule))
            .with(ladder)
            .with(sync)
            .with(arrow(&label)),
    )
}

fn check(
    cx: Context,
    detail: &PodCardView,
    container: &ContainerDetail,
    probe: &ProbeDetail,
) -> Element {
    let has_failed = probe::has_just_failed(probe);
    let how = group("pod-note close-up__line")
        .with(text("sentence__mono", &probe::action(&probe.action)))
        .with(cx.label("", texts::every(&cx.length(probe.period))));
    let cause = has_failed.then(|| match probe.answer {
        Some(ProbeAnswer::TimedOut) => {
            cx.label("pod-note", texts::no_answer(&cx.length(probe.timeout)))
        }
        _ => text("pod-note", &orrery_i18n::shorten(&probe.message, 140)),
    });
    let port = match &probe.action {
        Action::Http { port, .. } | Action::Tcp { port } | Action::Grpc { port } => {
            cx.part(Part::Ports, text("pod-arrow__port", &format!(":{port}")))
        }
        Action::Exec { .. } | Action::Sleep(_) => None,
    };
    duty(cx, probe::title(probe.kind), Some(probe::verdict(cx, probe)))
        .with(how)
        .with((!probe.results.is_empty()).then(|| probe::results(cx, probe)))
        .with(cause)
        .with(consequence(detail, container, probe).map(|it| cx.label("pod-note", it)))
        .with(arrow(&probe::answer(cx, probe)).class_if("is-bad", has_failed).with(port))
}

/// Says what the next results of a probe lead to.
fn consequence(
    detail: &PodCardView,
    container: &ContainerDetail,
    probe: &ProbeDetail,
) -> Option<Message> {
    let name = container.name.as_str();
    let threshold = probe.failure_threshold;
    let is_last = probe.failures_needed == 1;
    // Under `OnFailure`, a restart depends on the exit code.
    let restarts = detail.restart_policy == "Always" || container.role == ContainerRole::Sidecar;
    Some(match probe.kind {
        _ if probe.state == ProbeState::Off => return None,
        ProbeKind::Readiness if probe.successes_needed == 1 => texts::next_readies(name),
        ProbeKind::Readiness if probe.successes_needed > 1 => {
            texts::successes_ready(probe.successes_needed, name)
        }
        _ if probe.failures_needed == 0 => return None,
        ProbeKind::Readiness if is_last => texts::next_unreadies(name),
        ProbeKind::Readiness => texts::failures_unready(threshold, name),
        _ if restarts && is_last => texts::next_restarts(name),
        _ if restarts => texts::failures_restart(threshold, name),
        _ if is_last => texts::next_stops(name),
        _ => texts::failures_stop(threshold, name),
    })
}

pub(super) fn stop(cx: Context, detail: &PodCardView) -> Element {
    let grace = cx.length(detail.termination.grace);
    let has_hook = detail.containers.iter().any(|it| it.pre_stop.is_some());
    let rule = if has_hook { texts::grace_with_hook(&grace) } else { texts::grace(&grace) };
    let duty = duty(cx, texts::STOP, None).with(cx.label("pod-note", rule)).with(arrow(""));
    group("close-up__duties close-up__duties--stop").with(duty)
}
