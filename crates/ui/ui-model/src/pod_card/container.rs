//! A container's box, and the status that containers share with pods.

use orrery_i18n::pod_card as texts;
use orrery_view::focus::Part;
use orrery_view::pod::PodDisplayState;
use orrery_view::pod_card::{BackOffKind, ContainerDetail, ContainerRole, ContainerState};

use super::element::{Element, group, icon, state_icon, text};
use super::{Context, progress, stop};

/// The most letters of a status that leaves room for the address on a narrow card.
const SHORT_STATUS: usize = 11;

/// Draws a status. It is never cut: it shrinks with its length, then wraps between its words.
pub(super) fn status(cx: Context, look: PodDisplayState, word: &str, is_stale: bool) -> Element {
    let mut words = group("pod__word");
    let mut start = 0;
    for (at, pair) in word.as_bytes().windows(2).enumerate() {
        if !pair[0].is_ascii_uppercase() && pair[1].is_ascii_uppercase() {
            words.push(text("", &word[start..=at]));
            start = at + 1;
        }
    }
    words.push(text("", &word[start..]));
    let has_label = is_stale && look.is_from_kubelet();
    let stale = has_label.then(|| text("pod__stale", &(cx.say(texts::LAST_REPORTED) + " ")));
    let letters = word.len() + if has_label { texts::LAST_REPORTED[0].len() } else { 0 };
    group("pod__state")
        .class_if("is-bad", look == PodDisplayState::Failed && !is_stale)
        .class_if("pod__state--long", letters > SHORT_STATUS)
        .var("letters", letters as u64)
        .with(state_icon(if is_stale { PodDisplayState::Unknown } else { look }))
        .with(group("").with(stale).with(words))
}

/// Returns a container's empty box.
pub(super) fn frame(cx: Context, container: &ContainerDetail) -> Element {
    let is_running = matches!(container.state, ContainerState::Running { .. });
    group("pod-box")
        .class_if("pod-box--idle", !is_running)
        .class_if("pod-box--failed", container.look == PodDisplayState::Failed)
        .class_if("cited", cx.focus.highlights(Part::Containers))
}

/// Returns whether the focus shows anything that is in a container's box.
pub(super) fn is_shown(cx: Context) -> bool {
    let parts = [
        Part::Containers,
        Part::Image,
        Part::Ports,
        Part::Restarts,
        Part::Cpu,
        Part::Memory,
        Part::Env,
    ];
    parts.into_iter().any(|part| cx.focus.shows(part))
}

pub(super) fn title(cx: Context, container: &ContainerDetail) -> Element {
    let role = match container.role {
        ContainerRole::Init => Some(texts::INIT),
        ContainerRole::Sidecar => Some(texts::SIDECAR),
        ContainerRole::Ephemeral => Some(texts::EPHEMERAL),
        ContainerRole::Main => None,
    };
    group("pod-box__title")
        .with(icon("container"))
        .with(text("pod-box__name", &container.name))
        .with(role.map(|role| cx.label("pod-tag", role)))
}

pub(super) fn ports(cx: Context, container: &ContainerDetail) -> Option<Element> {
    if container.ports.is_empty() {
        return None;
    }
    let ports: Vec<String> = container.ports.iter().map(u16::to_string).collect();
    cx.part(Part::Ports, cx.label("pod-note pod-box__ports", texts::port(&ports.join(", "))))
}

pub(super) fn restarts(cx: Context, container: &ContainerDetail) -> Option<Element> {
    let message = match container.restarts {
        1 => texts::ONE_RESTART.into(),
        count => texts::restarts(count),
    };
    let label = cx.label("pod-note pod-box__restarts", message);
    cx.part(Part::Restarts, label.class_if("is-warning", container.restarts > 0))
}

/// Draws the time left of a container's termination or back-off, as words above a shrinking bar.
pub(super) fn countdown(cx: Context, container: &ContainerDetail) -> Option<Element> {
    let bar = |words: &str, done: u64| text("pod-countdown", words).var("left", 100 - done);
    if let Some(back_off) = &container.back_off {
        let left = cx.until(back_off.until);
        let words = cx.say(match back_off.kind {
            BackOffKind::Restart => texts::restart_in(&left),
            BackOffKind::ImagePull => texts::pull_in(&left),
        });
        let done = progress(back_off.since, back_off.until, cx.now);
        return cx.focus.shows(Part::Restarts).then(|| bar(&words, done).class_if("is-bad", true));
    }
    let stop = container.stop?;
    let done = progress(stop.began, stop.deadline, stop.exited.unwrap_or(cx.now));
    let bar = bar(&stop::phase(cx, container, stop), done);
    cx.part(Part::Termination, bar.class_if("is-bad", stop.was_killed))
}

/// Draws how the container, or else the one before it, ended.
pub(super) fn last_exit(cx: Context, container: &ContainerDetail) -> Option<Element> {
    let exit = container.last_exit().filter(|_| cx.focus.shows(Part::Restarts))?;
    let message = texts::last_exit(&exit.reason, exit.code, &cx.since(exit.at));
    Some(cx.label("pod-note pod-box__exit", message))
}
