//! A pod, zoomed: its node, the kubelet, and the pod with its containers and volumes.
//!
//! The kubelet and the pod share the rows of one grid, so a duty is level with what it acts on.

use orrery_i18n::{cluster, pod_card as texts};
use orrery_view::focus::Part;
use orrery_view::node::Power;
use orrery_view::pod::PodDisplayState;
use orrery_view::pod_card::{CloseUp, ContainerDetail, ContainerState, UsageSample};

use super::element::{Element, group, prose, state_icon, text};
use super::usage::Usage;
use super::volume::Volumes;
use super::{Context, card, container, env, kubelet, simple, stop};

/// The parts that are drawn with the kubelet.
const OF_KUBELET: &[Part] =
    &[Part::Kubelet, Part::Startup, Part::Readiness, Part::Liveness, Part::Termination];
/// The other parts for which the simple picture has no place.
const DETAILED: &[Part] = &[Part::Cpu, Part::Memory, Part::Volumes, Part::Env];
/// The number of latest events below the picture.
const MILESTONES_MAX: usize = 6;

/// Draws the sentences above the picture. They could name parts that a focus leaves out.
pub fn headline(cx: Context, view: &CloseUp) -> Option<Element> {
    let headline = prose("close-up__lead", cx.lang.pick(&view.headline).as_str());
    let remark = prose("", &format!(" {}", cx.lang.pick(&view.remark)));
    (cx.focus.parts.is_none() || view.is_gone).then(|| group("").with(headline).with(remark))
}

/// Draws the close-up.
pub fn picture(cx: Context, view: &CloseUp) -> Element {
    let shows_any = |parts: &[Part]| parts.iter().any(|part| cx.focus.shows(*part));
    let is_simple = !shows_any(OF_KUBELET) && !shows_any(DETAILED);
    let pod = group("close-up__pod").with(pod_head(cx, view, is_simple));
    let inside = match is_simple {
        true => simple::picture(cx, view, pod),
        false => detailed(cx, view, pod, shows_any(OF_KUBELET) && view.node.is_some()),
    };
    group("close-up__node")
        .class_if("close-up__node--simple", is_simple)
        .class_if("close-up__node--faded", view.is_gone || view.pod.is_last_reported)
        .class_if("close-up__node--none", view.node.is_none())
        .var("containers", view.detail.containers.len().max(1) as u64)
        .with(node_head(cx, view))
        .with(inside)
        .with(cx.focus.parts.is_none().then(|| milestones(cx, view)))
}

fn milestones(cx: Context, view: &CloseUp) -> Element {
    let mut all = group("close-up__milestones");
    for it in &view.milestones[view.milestones.len().saturating_sub(MILESTONES_MAX)..] {
        let milestone = group("close-up__milestone")
            .class_if("is-bad", it.is_failure)
            .with(prose("", cx.lang.pick(&it.label).as_str()))
            .with(cx.label("pod-note", texts::ago(&cx.since(it.at))));
        all.push(milestone);
    }
    all
}

fn node_head(cx: Context, view: &CloseUp) -> Element {
    let head = group("close-up__line");
    let Some(node) = &view.node else { return head.with(cx.label("pod-kind", texts::NO_NODE)) };
    let power = match node.power {
        Power::On => None,
        Power::Off => Some(cluster::POWER_OFF_SHORT[cx.lang]),
        Power::Starting => Some(cluster::POWER_STARTING[cx.lang]),
    };
    head.with(cx.label("pod-kind", texts::NODE))
        .with(text("pod-box__name", &node.name))
        .with(state_icon(node.condition.display_state()))
        .with(text("pod-note", node.condition.label()))
        .with(power.map(|power| text("pod-tag is-warning", power)))
}

fn pod_head(cx: Context, view: &CloseUp, is_simple: bool) -> Element {
    let pod = &view.pod;
    let mut name = group("close-up__line")
        .with(cx.label("pod-kind", texts::POD))
        .with(text("close-up__name mono", &pod.name))
        .with(card::namespace(cx, pod));
    let mut state = group("close-up__line");
    let mut address = None;
    let status = container::status(cx, pod.look, &pod.status, pod.is_last_reported);
    if view.is_gone {
        state.push(cx.label("pod__state", texts::GONE));
    } else if is_simple {
        let is_repeated = view.detail.containers.iter().all(|it| it.status == pod.status);
        name.push((!is_repeated || !container::is_shown(cx)).then_some(status));
        if let Some(address) = card::address(cx, pod) {
            state = state.with(cx.label("pod-kind", texts::ADDRESS)).with(address);
        }
    } else {
        address = card::address(cx, pod);
        state.push(status);
        state.push(cx.label("pod-note", texts::ready(pod.ready.0, pod.ready.1)));
    }
    let mut labels = group("pod-tags");
    for label in &view.detail.labels {
        labels.push(card::label(cx, label));
    }
    let mut services = group("close-up__services");
    for it in &view.detail.endpoints {
        let words = if it.is_in { texts::in_service } else { texts::out_of_service };
        let line = cx.label("pod-note", words(&it.service)).class_if("is-warning", !it.is_in);
        let lasting = it.since.map(|since| cx.say(texts::lasting(&cx.since(since))));
        let line = line.with(lasting.map(|it| text("", &format!(", {it}"))));
        services.push(cx.part(Part::Endpoints, line));
    }
    group("close-up__pod-head")
        .with(group("pod-row").with(name).with(address).with(state))
        .with(group("pod-row").with(labels).with(services))
}

fn detailed(cx: Context, view: &CloseUp, mut pod: Element, has_kubelet: bool) -> Element {
    let detail = &view.detail;
    let has_volumes = cx.focus.shows(Part::Volumes) && !detail.volumes.is_empty();
    let mut volumes = Volumes::new(if has_volumes { &detail.volumes } else { &[] });
    let mut duties = group("close-up__kubelet").with(kubelet::head(cx, view));
    // While the pod stops, its strips come first, where no scrolling is needed to see them.
    let is_stopping = detail.termination.began.is_some();
    let mut strips = stop::strips(cx, view);
    let mut row = 2;
    if let Some(strips) = strips.take_if(|_| is_stopping) {
        pod.push(strips.in_rows(row, 1));
        duties.push(kubelet::stop(cx, detail).in_rows(row, 1));
        row += 1;
    }
    for (at, container) in detail.containers.iter().enumerate() {
        let samples = view.usage.get(at).map(Vec::as_slice).unwrap_or_default();
        let mut mounts = group("close-up__mounts");
        let rows = volumes.connect(cx, &mut mounts, container, row).max(1);
        let frame = container_box(cx, view, container, samples).with(volumes.list(cx, container));
        pod.push(frame.in_rows(row, rows));
        pod.push(mounts);
        duties.push(kubelet::duties(cx, detail, container).in_rows(row, rows));
        row += rows;
    }
    pod.push(volumes.unmounted(cx).in_rows(row, 1));
    if let Some(strips) = strips {
        row += 1;
        pod.push(strips.in_rows(row, 1));
        duties.push(kubelet::stop(cx, detail).in_rows(row, 1));
    }
    group("close-up__grid")
        .class_if("close-up__grid--volumes", has_volumes)
        .var("all-rows", row as u64)
        .with(pod)
        .with(has_kubelet.then_some(duties))
}

fn container_box(
    cx: Context,
    view: &CloseUp,
    it: &ContainerDetail,
    samples: &[UsageSample],
) -> Element {
    let source = group("close-up__line")
        .with(cx.part(Part::Image, text("pod-box__image", &it.image)))
        .with(container::ports(cx, it));
    let identity = group("pod-box__column").with(container::title(cx, it)).with(source);
    if view.is_gone {
        return group("pod-box pod-box--idle").with(identity);
    }
    let history = match &it.state {
        ContainerState::Waiting { .. } => None,
        ContainerState::Running { since } => Some(texts::started(&cx.since(*since))),
        ContainerState::Terminated(exit) => Some(texts::exited(exit.code, &cx.since(exit.at))),
    };
    let facts = group("close-up__line")
        .with(history.map(|it| cx.label("pod-note", it)))
        .with(container::restarts(cx, it));
    let has_ended = matches!(it.state, ContainerState::Terminated(_));
    let state = group("pod-box__column")
        .with(container::status(cx, it.look, &it.status, view.pod.is_last_reported))
        .with(facts)
        .with(container::last_exit(cx, it).filter(|_| !has_ended))
        .with(container::countdown(cx, it));
    let mut frame =
        container::frame(cx, it).with(group("pod-box__pair").with(identity).with(state));
    // The message of a crash loop says no more than its countdown.
    if let ContainerState::Waiting { message } = &it.state
        && !message.is_empty()
        && it.status != "CrashLoopBackOff"
    {
        frame.push(text("pod-note", &orrery_i18n::shorten(message, 300)));
    }
    let mut plots = group("pod-box__pair pod-box__plots");
    if it.look != PodDisplayState::Succeeded {
        for usage in Usage::of(it) {
            plots.push(usage.plot(cx, samples));
        }
    }
    frame.with(env::variables(cx, it, usize::MAX)).with(plots)
}
