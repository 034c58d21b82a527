//! The scheduler's queue, the filters that strike out nodes, and the scores that add up.

use orrery_i18n::{Message, close_up as texts, panels};
use orrery_view::close_up::{Placement, Progress, Queue};
use orrery_view::inspector::{NodeScore, NodeVerdict};

use super::{mark, stage};
use crate::pod_card::element::{group, text};
use crate::pod_card::{Context, Element, percent};

/// Maximum number of rows for nodes that fit, and for reasons why others do not.
const FITTING_MAX: usize = 4;
const REASONS_MAX: usize = 4;

pub(super) fn sentence(placement: Option<&Placement>) -> Message {
    let Some(Placement { pod, decision, .. }) = placement else { return texts::NO_DECISION.into() };
    let Some(chosen) = decision.nodes.iter().find(|it| it.chosen) else {
        return texts::found_none(pod);
    };
    match decision.nodes.iter().any(|it| !it.chosen && it.total() == chosen.total()) {
        true => texts::drew(&chosen.node, pod),
        false => texts::chose(&chosen.node, pod),
    }
}

pub(super) fn picture(cx: Context<'_>, queue: &Queue, placement: Option<&Placement>) -> Element {
    let [active, backoff, unschedulable] = queue.counts;
    let queue = group("inside__row")
        .with(cx.label("inside__name", texts::QUEUE))
        .with(cx.label("inside__note", texts::queued(active, backoff, unschedulable)));
    let mut pod = group("placing__node");
    let mut filter =
        group("placing__filter inside__row").with(cx.label("inside__name", texts::FILTER));
    let mut score =
        group("placing__score inside__row").with(cx.label("inside__name", texts::SCORE));
    if let Some(it) = placement {
        pod.push(text("inside__pill", &it.pod));
        filter.push(cx.label("inside__note", texts::fitting(it.feasible, it.evaluated)));
        for (at, plugin) in it.decision.plugins.iter().enumerate().filter(|_| it.feasible > 1) {
            let key = text("placing__key inside__note", panels::plugin(plugin, cx.lang));
            score.push(key.class_if(&format!("placing--{at}"), true));
        }
    }
    let mut table = group("placing").with(group("placing__row").with(pod).with(filter).with(score));
    for row in placement.map(|it| rows(cx, it)).unwrap_or_default() {
        table.push(row);
    }
    group("inside__stack").with(queue).with(table)
}

/// Draws the nodes that were struck out, with one row for each reason, and then those that fit.
fn rows(cx: Context<'_>, placement: &Placement) -> Vec<Element> {
    let ranked = placement.decision.ranked();
    let mut reasons: Vec<(&NodeScore, usize)> = Vec::new();
    for node in ranked.iter().filter(|it| it.total().is_none()) {
        match reasons.iter_mut().find(|(first, _)| first.verdict == node.verdict) {
            Some((_, count)) => *count += 1,
            None => reasons.push((node, 1)),
        }
    }
    reasons.truncate(REASONS_MAX);
    let fitting = ranked.iter().filter(|it| it.total().is_some()).take(FITTING_MAX);
    let shown: Vec<_> = reasons.into_iter().chain(fitting.map(|it| (*it, 1))).collect();
    let best = ranked.iter().filter_map(|it| it.total()).max().unwrap_or(0);
    let mut rows: Vec<Element> =
        shown.iter().map(|(node, count)| row(cx, node, *count, best, placement.feasible)).collect();
    let drawn: usize = shown.iter().map(|(_, count)| count).sum();
    let others = (placement.evaluated as usize).saturating_sub(drawn);
    rows.extend((others > 0).then(|| cx.label("inside__note", texts::more_nodes(others))));
    rows
}

fn row(cx: Context<'_>, node: &NodeScore, count: usize, best: i64, feasible: u32) -> Element {
    let name = if count == 1 { node.node.to_string() } else { cx.say(texts::node_count(count)) };
    let mut score = group("placing__score");
    let filter = match &node.verdict {
        NodeVerdict::Refused(plugin, reason) => {
            let reason = format!("{plugin}: {}", cx.lang.pick(reason));
            let cell = stage("placing__filter", Progress::Failed).with(mark(Progress::Failed));
            cell.with(text("placing__reason", &reason))
        }
        NodeVerdict::Scored(scores) => {
            score = match feasible {
                1 => score.with(cx.label("inside__note", texts::ONLY_NODE)),
                _ => score.with(bar(scores, best)),
            };
            let cell = stage("placing__filter", Progress::Passed).with(mark(Progress::Passed));
            cell.with(cx.label("inside__note", texts::FITS))
        }
    };
    group("placing__row")
        .class_if("placing__row--chosen", node.chosen)
        .with(group("placing__node").with(text("inside__host", &name)))
        .with(filter)
        .with(score)
}

/// Draws the weighted scores end to end, and their sum.
fn bar(scores: &[i64], best: i64) -> Element {
    let mut parts = group("placing__parts");
    for (at, score) in scores.iter().enumerate().filter(|(_, it)| **it > 0) {
        let part = text(&format!("placing__part placing--{at}"), &score.to_string());
        parts.push(part.var("share", percent(score.unsigned_abs(), best.unsigned_abs())));
    }
    let total: i64 = scores.iter().sum();
    group("placing__bar").with(parts).with(text("placing__total", &total.to_string()))
}
