//! The ReplicaSet controller's loop, and the node controller's heartbeats and countdowns.

use std::cmp::Ordering;

use orrery_i18n::{Message, Texts, close_up as texts, pod_card};
use orrery_view::close_up::{Heartbeat, Heartbeats, Progress, Replicas};

use super::stage;
use crate::pod_card::element::{group, icon, text};
use crate::pod_card::{Context, Element, percent};

/// Maximum number of missing pods that are drawn.
const MISSING_MAX: u32 = 6;
/// A node that has been silent for this many seconds has missed a heartbeat.
const SILENCE_LATE: u64 = 12;

pub(super) fn replicas_sentence(replicas: Option<&Replicas>) -> Message {
    let Some(it) = replicas else { return texts::NO_REPLICA_SET.into() };
    match it.present.cmp(&it.wanted) {
        Ordering::Less => texts::too_few(it.wanted, it.present),
        Ordering::Greater => texts::too_many(it.wanted, it.present),
        Ordering::Equal => texts::IN_BALANCE.into(),
    }
}

pub(super) fn replicas(cx: Context<'_>, replicas: Option<&Replicas>, is_working: bool) -> Element {
    let differs = replicas.is_some_and(|it| it.wanted != it.present);
    let step = |symbol: &str, name: Texts, is_current: bool| {
        let progress =
            if is_current && is_working { Progress::Running } else { Progress::NotReached };
        stage("loop__step", progress)
            .with(group("inside__disc").with(icon(symbol)))
            .with(cx.label("inside__name", name))
    };
    let action = match replicas.and_then(|it| it.last_action) {
        Some((at, count @ 1..)) => texts::asked_to_create(count.unsigned_abs(), &cx.since(at)),
        Some((at, count)) => texts::asked_to_delete(count.unsigned_abs(), &cx.since(at)),
        None => texts::ACT_WHAT.into(),
    };
    let watch =
        step("inspect", texts::WATCH, !differs).with(cx.label("inside__note", texts::WATCH_WHAT));
    let steps = group("loop inside__panel")
        .with(watch)
        .with(step("layers", texts::COMPARE, differs).with(replicas.map(|it| subtraction(cx, it))))
        .with(step("play", texts::ACT, differs).with(cx.label("inside__note", action)));
    group("inside__pair").with(stored(cx, replicas)).with(steps)
}

fn count(cx: Context<'_>, number: &str, label: Texts) -> Element {
    group("loop__count").with(text("loop__number", number)).with(cx.label("inside__note", label))
}

fn subtraction(cx: Context<'_>, replicas: &Replicas) -> Element {
    let result = match replicas.present.cmp(&replicas.wanted) {
        Ordering::Less => texts::TO_CREATE,
        Ordering::Greater => texts::TO_DELETE,
        Ordering::Equal => texts::DIFFERENCE,
    };
    let difference = replicas.wanted.abs_diff(replicas.present);
    group("loop__sum")
        .with(count(cx, &replicas.wanted.to_string(), texts::WANTED))
        .with(count(cx, &replicas.present.to_string(), texts::PRESENT))
        .with(count(cx, &difference.to_string(), result))
}

fn stored(cx: Context<'_>, replicas: Option<&Replicas>) -> Element {
    let drum = group("inside__drum").with(cx.label("inside__name", texts::IN_ETCD));
    let Some(it) = replicas else { return drum };
    let pod = |class: &str, name: &str| {
        group(class).with(group("loop__hexagon")).with(text("inside__note", name))
    };
    let mut pods = group("loop__pods");
    for (name, is_ready) in &it.pods {
        let suffix = name.rsplit('-').next().unwrap_or(name);
        pods.push(pod("loop__pod", suffix).class_if("loop__pod--unready", !is_ready));
    }
    let missing = it.wanted.saturating_sub(it.present);
    for _ in 0..missing.min(MISSING_MAX) {
        pods.push(pod("loop__pod loop__pod--missing", texts::MISSING[cx.lang]));
    }
    let others = it.present - it.pods.len() as u32;
    pods.push((others > 0).then(|| text("inside__note", &format!("+{others}"))));
    let sheet = group("loop__sheet")
        .with(text("inside__note", &format!("{} {}", it.owner.kind, it.owner.name)))
        .with(count(cx, &it.wanted.to_string(), texts::WANTED));
    drum.with(sheet).with(count(cx, &it.present.to_string(), texts::PRESENT)).with(pods)
}

fn is_late(node: &Heartbeat) -> bool {
    node.silence.is_some_and(|it| it >= SILENCE_LATE)
}

pub(super) fn nodes_sentence(heartbeats: &Heartbeats) -> Message {
    let mut nodes = heartbeats.nodes.iter();
    match nodes.clone().find(|it| !it.is_ready).or_else(|| nodes.find(|it| is_late(it))) {
        Some(node) if node.is_ready => texts::silent(&node.node),
        Some(node) => texts::not_ready(&node.node),
        None => texts::ALL_READY.into(),
    }
}

pub(super) fn nodes(cx: Context<'_>, heartbeats: &Heartbeats) -> Element {
    let heading: Message = match heartbeats.grace {
        0 => texts::SINCE_HEARTBEAT.into(),
        seconds => texts::heartbeat_limit(seconds),
    };
    let head = group("beats__row")
        .with(cx.label("inside__note", texts::NODE))
        .with(cx.label("beats__heading inside__note", heading));
    let mut table = group("beats inside__panel").with(head);
    for node in &heartbeats.nodes {
        table.push(heartbeat(cx, node, heartbeats.grace));
    }
    let others = heartbeats.total as usize - heartbeats.nodes.len();
    table.with((others > 0).then(|| cx.label("inside__note", texts::more_nodes(others))))
}

fn heartbeat(cx: Context<'_>, node: &Heartbeat, grace: u64) -> Element {
    let progress = match node.is_ready {
        false => Progress::Failed,
        true if is_late(node) => Progress::Running,
        true => Progress::Passed,
    };
    let share = node.silence.filter(|_| grace > 0).map_or(0, |it| percent(it, grace));
    let silence = node.silence.map_or(texts::NO_LEASE.into(), pod_card::seconds);
    let consequence = match (node.eviction, node.evicted) {
        (Some(seconds), _) => Some(texts::eviction_in(&cx.say(pod_card::seconds(seconds)))),
        (None, 0) => None,
        (None, count) => Some(texts::terminating(count)),
    };
    let status = group("inside__row")
        .with(text("beats__status", if node.is_ready { "Ready" } else { "NotReady" }))
        .with(consequence.map(|it| cx.label("inside__note", it)));
    stage("beats__row", progress)
        .with(text("inside__host", &node.node))
        .with(group("inside__meter").var("share", share))
        .with(cx.label("beats__silence", silence))
        .with(status)
}
