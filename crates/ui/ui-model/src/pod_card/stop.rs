//! The termination strip: preStop, SIGTERM and SIGKILL, as a plan or with a playhead.

use std::time::Duration;

use orrery_i18n::pod_card as texts;
use orrery_view::focus::Part;
use orrery_view::pod::PodDisplayState;
use orrery_view::pod_card::{
    Action, CloseUp, ContainerDetail, ContainerRole, ContainerState, Stop,
};

use super::element::{Element, group, text};
use super::{Context, probe, progress};

/// The least time that the kubelet leaves between SIGTERM and SIGKILL.
const LEAST_GRACE: Duration = Duration::from_secs(2);
/// The percentage of a strip that a hook takes while its length is unknown.
const UNKNOWN_SHARE: u64 = 25;

/// Says how far the stopping of a container has come.
pub(super) fn phase(cx: Context, container: &ContainerDetail, stop: Stop) -> String {
    let took = stop.exited.map(|at| cx.length(at.saturating_sub(stop.began)));
    let left = cx.until(stop.deadline);
    let is_in_hook = container.pre_stop.is_some() && container.role != ContainerRole::Sidecar;
    cx.say(match took {
        Some(took) if stop.was_killed => texts::killed_after(&took),
        Some(took) => texts::exited_after(&took),
        None if stop.sigterm.is_some() => texts::kill_in("SIGTERM", &left),
        None if is_in_hook => texts::kill_in("preStop", &left),
        None => texts::AWAITS_SIGTERM.into(),
    })
}

/// Draws a strip for each container that is being stopped. Before that, it draws the plan of the
/// first main container and of those with a hook.
pub(super) fn strips(cx: Context, view: &CloseUp) -> Option<Element> {
    let containers = &view.detail.containers;
    let termination = view.detail.termination;
    let is_stopping = containers.iter().any(|it| it.stop.is_some());
    let mut all = group("close-up__stop");
    if !is_stopping {
        let have_ended =
            containers.iter().all(|it| matches!(it.state, ContainerState::Terminated(_)));
        let is_finished = view.pod.look == PodDisplayState::Succeeded
            || (have_ended && view.detail.restart_policy == "Never");
        if view.is_gone || view.node.is_none() || is_finished {
            return None;
        }
        let title = if termination.began.is_some() { texts::STOP_PLAN } else { texts::IF_DELETED };
        all.push(cx.label("pod-duty__title", title));
    }
    let first_main = containers.iter().position(|it| it.role == ContainerRole::Main);
    for (at, container) in containers.iter().enumerate() {
        let is_planned = !is_stopping && (container.pre_stop.is_some() || Some(at) == first_main);
        all.push(container.stop.map(|stop| text("pod-duty__title", &phase(cx, container, stop))));
        if is_planned || container.stop.is_some() {
            all.push(strip(cx, container, termination.grace));
        }
    }
    cx.part(Part::Termination, all)
}

/// Returns how long after the start SIGTERM was or will be sent, if that is known.
fn sigterm_delay(container: &ContainerDetail, grace: Duration) -> Option<Duration> {
    match (container.stop, &container.pre_stop) {
        (Some(Stop { began, sigterm: Some(at), .. }), _) => Some(at.saturating_sub(began)),
        _ if container.role == ContainerRole::Sidecar => None,
        (_, None) => Some(Duration::ZERO),
        (_, Some(Action::Sleep(length))) => Some(grace.min(*length)),
        (_, Some(_)) => None,
    }
}

fn strip(cx: Context, container: &ContainerDetail, grace: Duration) -> Element {
    let delay = sigterm_delay(container, grace);
    let length = match container.stop {
        Some(stop) => stop.deadline.saturating_sub(stop.began),
        None => grace.max(delay.unwrap_or_default().saturating_add(LEAST_GRACE)),
    };
    let before = match &container.pre_stop {
        Some(hook) => Some(text("mono", &probe::action(hook))),
        None if container.role == ContainerRole::Sidecar => Some(cx.label("", texts::AFTER_MAIN)),
        None => None,
    };
    let mut first_bar = before.map(|words| group("pod-stop__bar").with(words));
    let mut last_bar =
        group("pod-stop__bar").with(cx.label("", texts::may_finish(&container.name)));
    if let Some(stop) = container.stop {
        let at = stop.exited.unwrap_or(cx.now);
        let playhead = |from, to| group("pod-stop__playhead").var("done", progress(from, to, at));
        if let Some(sigterm) = stop.sigterm {
            last_bar.push(playhead(sigterm, stop.deadline));
        } else if let Some(bar) = &mut first_bar {
            bar.push(playhead(stop.began, stop.began.saturating_add(delay.unwrap_or(length))));
        }
    }
    let share = delay.map_or(UNKNOWN_SHARE, |delay| progress(Duration::ZERO, length, delay));
    let first = first_bar.map(|bar| {
        group("pod-stop__phase pod-stop__phase--hook")
            .var("share", share)
            .with(text("pod-stop__signals", container.pre_stop.as_ref().map_or("", |_| "preStop")))
            .with(bar)
            .with(text("pod-note", &cx.length(Duration::ZERO)))
    });
    let signals = group("pod-row pod-stop__signals")
        .with(text("", "SIGTERM"))
        .with(text("is-bad", "SIGKILL"));
    let times = group("pod-row pod-note")
        .with(text("", &delay.map(|it| cx.length(it)).unwrap_or_default()))
        .with(cx.label("", texts::if_running(&cx.length(length))));
    let last = group("pod-stop__phase pod-stop__phase--grace");
    group("pod-stop").with(first).with(last.with(signals).with(last_bar).with(times))
}
