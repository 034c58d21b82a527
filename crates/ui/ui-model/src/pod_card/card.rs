//! A pod's card on a map, in three pieces that change at different rates.

use orrery_i18n::{pod_card as texts, traffic};
use orrery_view::focus::Part;
use orrery_view::format::grouped;
use orrery_view::pod::{PodDisplayState, PodView};
use orrery_view::pod_card::{CardSize, PodTraffic};
use orrery_view::pod_card::{ContainerDetail, ContainerRole, PodCardView, ProbeKind, ProbeState};
use orrery_view::rollout::Revision;

use super::element::{Element, excerpt, group, icon, text};
use super::usage::Usage;
use super::{Context, container, env};

/// The number of labels or variables for which a large card has room.
const LIST_MAX: usize = 2;

/// Draws the name, the revision's tag, the status and the address. A card without room for
/// containers has the first highlighted value of `detail` in place of the address.
pub fn head(
    cx: Context,
    pod: &PodView,
    detail: Option<&PodCardView>,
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
    let namespace = namespace(cx, pod);
    let has_value = size == CardSize::Name && (value.is_some() || namespace.is_some());
    let is_well = pod.look == PodDisplayState::Ready && !pod.is_last_reported;
    let row = group("pod-row pod-card__status")
        .class_if("pod-card__status--yielding", has_value && is_well)
        .with(status)
        .with(namespace)
        .with(value);
    group("pod-card__head").with(group("pod-card__title").with(name(pod)).with(revision)).with(row)
}

/// Draws a part of a pod in a word or two, if that is possible.
fn short_value(cx: Context, pod: &PodView, detail: &PodCardView, part: Part) -> Option<Element> {
    match part {
        Part::Address => return address(cx, pod),
        Part::Labels => return labels(cx, pod, detail, 1),
        _ => {}
    }
    let of_role = |role: ContainerRole| detail.containers.iter().filter(move |it| it.role == role);
    let mut first = None;
    let mut count = 0;
    for it in of_role(ContainerRole::Main).chain(of_role(ContainerRole::Sidecar)) {
        let Some(value) = container_value(cx, it, part) else { continue };
        let name = (pod.ready.1 > 1).then(|| text("pod-box__name", &it.name));
        first.get_or_insert(group("pod-row").with(name).with(value));
        count += if part == Part::Env { it.env.count } else { 1 };
    }
    excerpt(vec![first?], count)
}

fn container_value(cx: Context, it: &ContainerDetail, part: Part) -> Option<Element> {
    let [cpu, memory] = Usage::of(it);
    match part {
        Part::Image => image(cx, it),
        Part::Ports => container::ports(cx, it),
        Part::Restarts => container::restarts(cx, it),
        Part::Cpu => cpu.figure(cx),
        Part::Memory => memory.figure(cx),
        Part::Env => env::assignment(cx, it.env.first.first()?),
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
    let age = if revision.is_old {
        traffic::REVISION_OLD[cx.lang]
    } else {
        traffic::REVISION_NEW[cx.lang]
    };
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
    detail: Option<&PodCardView>,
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
        true => text("", traffic::IN_ENDPOINTS[cx.lang]),
        false => text("", traffic::OUT_OF_ENDPOINTS[cx.lang]),
    };
    let mark = icon(if is_in { "check" } else { "forbid" });
    let membership = group("pod-card__endpoint").with(mark).with(words);
    let count = |count: u64| grouped(count.try_into().unwrap_or(u32::MAX));
    let counts = traffic.map(|PodTraffic { answered, failed, .. }| {
        group("pod-card__counts")
            .with((failed > 0).then(|| cx.label("is-bad", texts::failed(&count(failed)))))
            .with(text(
                "pod-card__answered",
                &traffic::pod_answered(&count(answered)).plain(cx.lang),
            ))
    });
    Some(group("pod-card__service").with(cx.part(Part::Endpoints, membership)).with(counts))
}

/// Returns whether a pod's node is silent, or its readiness probe has begun to fail.
fn is_in_doubt(detail: &PodCardView) -> bool {
    let mut probes = detail.containers.iter().flat_map(|it| &it.probes);
    detail.last_reported.is_some()
        || probes.any(|it| it.kind == ProbeKind::Readiness && it.state == ProbeState::Failing)
}

/// Returns whether [`containers`] depends on the time.
pub fn has_countdown(detail: &PodCardView) -> bool {
    detail.containers.iter().any(|it| it.back_off.is_some() || it.stop.is_some())
}

/// Draws the labels, if they are asked for, and as many containers as the READY column counts. An
/// init container that has not finished takes the place of one that waits for it.
pub fn containers(cx: Context, pod: &PodView, detail: &PodCardView, size: CardSize) -> Element {
    let is_full = size == CardSize::Full;
    let has_boxes = container::is_shown(cx) && (is_full || !cx.focus.highlights(Part::Labels));
    let has_labels = cx.focus.asks_for(Part::Labels) && (is_full || !has_boxes);
    let mut all = group("pod-card__containers");
    if has_labels {
        all.push(labels(cx, pod, detail, LIST_MAX));
    }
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

/// Draws at most `room` labels. Hashes give way first, and then what the pod's name already says.
fn labels(cx: Context, pod: &PodView, detail: &PodCardView, room: usize) -> Option<Element> {
    let mut telling = Vec::new();
    let mut repeating = Vec::new();
    let mut hashes = Vec::new();
    for it in &detail.labels {
        match it.split_once('=') {
            Some((key, _)) if key.ends_with("-hash") || key.ends_with("-uid") => hashes.push(it),
            Some((_, value)) if pod.name.starts_with(value) => repeating.push(it),
            _ => telling.push(it),
        }
    }
    let shown = [telling, repeating, hashes].into_iter().flatten().take(room);
    excerpt(shown.filter_map(|it| label(cx, it)).collect(), detail.labels.len())
}

pub(super) fn label(cx: Context, label: &str) -> Option<Element> {
    cx.part(Part::Labels, text("pod-label", label))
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
    let highlighted = Usage::of(it).into_iter().find(|usage| usage.is_highlighted(cx));
    if !is_full && pod.ready.1 > 1 {
        // The box has two lines, of which the first must say which container it is.
        let subject = highlighted.and_then(|it| it.figure(cx)).or_else(|| env::first(cx, it));
        let subject = subject.map(|it| group("pod-row").with(it));
        return frame.with(head.with(countdown.or(subject).unwrap_or(facts)));
    }
    if !is_full {
        // What the lesson is about takes both lines, except during a countdown.
        let subject = highlighted.and_then(|it| it.gauge(cx)).or_else(|| env::variables(cx, it, 1));
        return frame.with(match countdown {
            Some(countdown) => head.with(countdown),
            None => subject.unwrap_or_else(|| head.with(facts)),
        });
    }
    if it.back_off.is_some() {
        let head = head.with(env::first(cx, it).unwrap_or(facts));
        return frame.with(head).with(container::last_exit(cx, it)).with(countdown);
    }
    // Labels and variables take the room of the gauges that are not highlighted.
    let has_labels = cx.focus.asks_for(Part::Labels);
    let variables = match has_labels || highlighted.is_some() {
        true => env::first(cx, it),
        false => env::variables(cx, it, LIST_MAX),
    };
    let has_room = !has_labels && variables.is_none();
    let gauge = |it: Usage| it.gauge(cx).filter(|_| has_room || it.is_highlighted(cx));
    let [cpu, memory] = Usage::of(it).map(gauge);
    frame.with(head.with(countdown.unwrap_or(facts))).with(variables).with(cpu).with(memory)
}
