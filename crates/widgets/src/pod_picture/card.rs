//! A pod's card on a map, in three pieces that change at different rates.

use orrery_i18n::pod_card as texts;
use orrery_view::focus::Part;
use orrery_view::format::grouped;
use orrery_view::pod::{PodDisplayState, PodView};
use orrery_view::pod_card::{CardSize, PodTraffic};
use orrery_view::pod_detail::{ContainerDetail, ContainerRole, PodDetail, ProbeKind, ProbeState};
use orrery_view::rollout::Revision;

use super::element::{Element, group, icon, text};
use super::usage::Usage;
use super::{Context, container, env};

/// Draws the name, the revision's tag, the status and the address. A card without room for
/// containers has the first highlighted value of `detail` in place of the address.
pub fn head(
    cx: Context,
    pod: &PodView,
    detail: Option<&PodDetail>,
    size: CardSize,
    revision: Option<Element>,
) -> Element {
    let status = container::status(cx, pod.look, &pod.short_status(), pod.is_last_reported);
    let value = match size {
        CardSize::Tile => None,
        CardSize::Name => {
            let mut parts = cx.focus.highlighted.iter();
            parts.find_map(|part| short_value(cx, pod, detail?, *part))
        }
        CardSize::Summary | CardSize::Full => address(cx, pod),
    };
    let row = group("pod-row pod-card__status").with(status).with(namespace(cx, pod)).with(value);
    group("pod-card__head").with(group("pod-card__title").with(name(pod)).with(revision)).with(row)
}

/// Draws a part of a pod or of its first container in a word or two, if that is possible.
fn short_value(cx: Context, pod: &PodView, detail: &PodDetail, part: Part) -> Option<Element> {
    let first = detail.containers.iter().find(|it| it.role == ContainerRole::Main)?;
    let [cpu, memory] = Usage::of(first);
    match part {
        Part::Address => address(cx, pod),
        Part::Labels => Some(labels(cx, detail)),
        Part::Image => image(cx, first),
        Part::Ports => container::ports(cx, first),
        Part::Restarts => container::restarts(cx, first),
        Part::Cpu => cpu.figure(cx),
        Part::Memory => memory.figure(cx),
        Part::Env => env::assignment(cx, first.env.first()?),
        _ => None,
    }
}

/// Draws the namespace, if the focus asks for it.
pub(super) fn namespace(cx: Context, pod: &PodView) -> Option<Element> {
    if !cx.focus.asks_for(Part::Namespace) {
        return None;
    }
    let tag = group("pod-tag pod-namespace")
        .with(text("pod-namespace__kind", &(cx.say(texts::NAMESPACE) + " ")))
        .with(text("pod-box__name", &pod.namespace));
    cx.part(Part::Namespace, tag)
}

/// Draws a revision's number, and during a rollout whether it is the old or the new one.
pub fn revision(cx: Context, revision: Revision, is_rolling: bool) -> Element {
    let age = if revision.is_old { cx.lang.revision_old() } else { cx.lang.revision_new() };
    group("pod-tag pod-card__revision")
        .class_if("pod-card__revision--new", is_rolling && !revision.is_old)
        .with(text("", &format!("#{}", revision.number)))
        .with(is_rolling.then(|| text("pod-card__age", &format!(" {age}"))))
}

/// Draws the workload's name, and after it what tells its pods apart.
pub(super) fn name(pod: &PodView) -> Element {
    let workload = pod.owner.id.name.as_str();
    let Some(rest) = pod.name.strip_prefix(workload).and_then(|it| it.strip_prefix('-')) else {
        return group("pod__name").with(text("pod__workload", &pod.name));
    };
    let suffix = match rest.rsplit_once('-') {
        Some((_, last)) => format!("…{last}"),
        None => format!("-{rest}"),
    };
    group("pod__name").with(text("pod__workload", workload)).with(text("pod__suffix", &suffix))
}

pub(super) fn address(cx: Context, pod: &PodView) -> Option<Element> {
    cx.part(Part::Address, text("pod-address", &pod.ip)).filter(|_| !pod.ip.is_empty())
}

/// Draws whether the pod is an endpoint, and what became of its requests.
pub fn service(
    cx: Context,
    size: CardSize,
    detail: Option<&PodDetail>,
    traffic: Option<PodTraffic>,
) -> Option<Element> {
    let is_in = match traffic {
        Some(traffic) => traffic.is_endpoint,
        None if size == CardSize::Full => detail?.endpoints.iter().map(|it| it.is_in).max()?,
        None => return None,
    };
    let words = match is_in {
        true if detail.is_some_and(is_in_doubt) => {
            cx.label("is-warning", texts::STILL_IN_ENDPOINTS)
        }
        true => text("", cx.lang.in_endpoints()),
        false => text("", cx.lang.out_of_endpoints()),
    };
    let mark = icon(if is_in { "check" } else { "forbid" });
    let membership = group("pod-card__endpoint").with(mark).with(words);
    let count = |count: u64| grouped(count.try_into().unwrap_or(u32::MAX));
    let counts = traffic.map(|PodTraffic { answered, failed, .. }| {
        group("pod-card__counts")
            .with((failed > 0).then(|| cx.label("is-bad", texts::failed(&count(failed)))))
            .with(text("pod-card__answered", &cx.lang.pod_answered(&count(answered))))
    });
    Some(group("pod-card__service").with(cx.part(Part::Endpoints, membership)).with(counts))
}

/// Returns whether a pod's node is silent, or its readiness probe has begun to fail.
fn is_in_doubt(detail: &PodDetail) -> bool {
    let mut probes = detail.containers.iter().flat_map(|it| &it.probes);
    detail.last_reported.is_some()
        || probes.any(|it| it.kind == ProbeKind::Readiness && it.state == ProbeState::Failing)
}

/// Returns whether [`containers`] depends on the time.
pub fn has_countdown(detail: &PodDetail) -> bool {
    detail.containers.iter().any(|it| it.back_off.is_some() || it.stop.is_some())
}

/// Draws the labels, if they are asked for, and as many containers as the READY column counts. An
/// init container that has not finished takes the place of one that waits for it.
pub fn containers(cx: Context, pod: &PodView, detail: &PodDetail, size: CardSize) -> Element {
    let is_full = size == CardSize::Full;
    let has_boxes = container::is_shown(cx) && (is_full || !cx.focus.highlights(Part::Labels));
    let has_labels = cx.focus.asks_for(Part::Labels) && (is_full || !has_boxes);
    let mut all = group("pod-card__containers").with(has_labels.then(|| labels(cx, detail)));
    if !has_boxes {
        return all;
    }
    let room = usize::from(pod.ready.1).max(1);
    let is_current = |it: &&ContainerDetail| {
        it.role != ContainerRole::Init || it.look != PodDisplayState::Succeeded
    };
    for it in detail.containers.iter().filter(is_current).take(room) {
        all.push(container_box(cx, pod, it, is_full));
    }
    all
}

pub(super) fn labels(cx: Context, detail: &PodDetail) -> Element {
    let mut all = group("pod-tags");
    for label in &detail.labels {
        all.push(cx.part(Part::Labels, text("pod-label", label)));
    }
    all
}

fn image(cx: Context, container: &ContainerDetail) -> Option<Element> {
    // The registry and the repository's path would push the tag out of sight.
    let image = match container.image.rsplit_once('/') {
        Some((_, name)) if container.image.len() > 20 => format!("…/{name}"),
        _ => container.image.to_string(),
    };
    cx.part(Part::Image, text("pod-box__image", &image))
}

fn container_box(cx: Context, pod: &PodView, it: &ContainerDetail, is_full: bool) -> Element {
    let mut title = group("pod-row").with(container::title(cx, it));
    let mut facts = group("pod-row").with(image(cx, it));
    // The pod's status speaks for its only container.
    if pod.ready.1 > 1 && !pod.is_last_reported {
        title.push(container::status(cx, it.look, &it.status, false));
        facts.push(container::restarts(cx, it));
    } else {
        title.push(container::restarts(cx, it));
        facts.push(container::ports(cx, it).filter(|_| is_full || cx.focus.asks_for(Part::Ports)));
    }
    let frame = container::frame(cx, it);
    let head = group("pod-box__head").with(title);
    let countdown = container::countdown(cx, it);
    let variables = env::variables(cx, it);
    if !is_full {
        // The box has two lines. What the lesson is about takes both, except during a countdown.
        let usage = Usage::of(it).into_iter().find(|usage| usage.is_highlighted(cx));
        let subject = usage.and_then(|usage| usage.gauge(cx)).or(variables);
        return frame.with(match countdown {
            Some(countdown) => head.with(countdown),
            None => subject.unwrap_or_else(|| head.with(facts)),
        });
    }
    if it.back_off.is_some() {
        return frame.with(head.with(facts)).with(container::last_exit(cx, it)).with(countdown);
    }
    let [cpu, memory] = Usage::of(it).map(|usage| usage.gauge(cx));
    frame.with(head.with(countdown.unwrap_or(facts))).with(variables).with(cpu).with(memory)
}
