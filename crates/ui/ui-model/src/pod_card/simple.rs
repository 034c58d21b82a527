//! The close-up of a lesson that shows few parts: each container large, between the one that it
//! replaced and its image.

use orrery_i18n::pod_card as texts;
use orrery_view::focus::Part;
use orrery_view::pod::PodDisplayState;
use orrery_view::pod_card::{CloseUp, ContainerDetail, ContainerState, Exit};

use super::element::{Element, arrow, group, icon, text};
use super::{Context, container};

/// Draws the containers into `pod`, and their images beside it.
pub(super) fn picture(cx: Context, view: &CloseUp, mut pod: Element) -> Element {
    let is_shown = container::is_shown(cx) && !view.is_gone;
    let containers = if is_shown { view.detail.containers.as_slice() } else { &[] };
    let mut images = group("close-up__images");
    for it in containers {
        pod.push(generations(cx, view, it));
        let image = group("pod-figure")
            .with(icon("layers"))
            .with(cx.label("pod-kind", texts::IMAGE))
            .with(cx.part(Part::Image, text("pod-box__name", &it.image)));
        let is_waiting = matches!(it.state, ContainerState::Waiting { .. });
        let label = if is_waiting { String::new() } else { cx.say(texts::FRESH_COPY) };
        images.push(group("close-up__image").with(arrow(&label)).with(image));
    }
    group("close-up__simple")
        .var("all-rows", containers.len().max(1) as u64)
        .with(pod)
        .with((is_shown && cx.focus.shows(Part::Image)).then_some(images))
}

fn generations(cx: Context, view: &CloseUp, it: &ContainerDetail) -> Element {
    let mut row = group("close-up__generations");
    let mut title = texts::CONTAINER;
    if let Some(exit) = it.previous.as_ref().filter(|_| cx.focus.shows(Part::Restarts)) {
        row = row.with(old(cx, exit)).with(arrow(&cx.say(texts::RESTART)));
        let is_waiting = matches!(it.state, ContainerState::Waiting { .. });
        title = if is_waiting { texts::NEXT_CONTAINER } else { texts::NEW_CONTAINER };
    }
    let present = container::frame(cx, it)
        .class_if("pod-figure pod-figure--present", true)
        .with(icon("container"))
        .with(cx.label("pod-kind", title))
        .with((view.detail.containers.len() > 1).then(|| text("pod-box__name", &it.name)))
        .with(container::status(cx, it.look, &it.status, view.pod.is_last_reported))
        .with(container::ports(cx, it))
        .with(container::restarts(cx, it))
        .with(container::countdown(cx, it));
    row.with(present)
}

fn old(cx: Context, exit: &Exit) -> Element {
    let look = if exit.code == 0 { PodDisplayState::Succeeded } else { PodDisplayState::Failed };
    group("pod-box pod-box--idle pod-figure")
        .with(icon("container"))
        .with(cx.label("pod-kind", texts::OLD_CONTAINER))
        .with(container::status(cx, look, &exit.reason, false))
        .with(cx.label("pod-note", texts::ago(&cx.since(exit.at))))
}
