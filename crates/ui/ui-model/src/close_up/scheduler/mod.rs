//! Nodes as bins to one scale, and the pod as a block that tries each.
//!
//! `columns` chooses the nodes, `layout` places them, `node` draws one, and `panel` the pod and
//! the scheduler.

mod columns;
mod layout;
mod node;
mod panel;

use orrery_i18n::close_up::scheduler as texts;
use orrery_i18n::{Lang, Message};
use orrery_view::beat::BeatKind;
use orrery_view::close_up::Placement;
use orrery_view::geometry::{Point, Rect};
use orrery_view::node::bytes;

use crate::drawing::film::{Canvas, Cue, Ending};
use crate::drawing::shapes::at;
use crate::drawing::svg::{Svg, width_of};
use columns::{Column, fold};
use layout::Layout;

/// The tones of the score plugins, in turn.
const TONES: [&str; 4] = ["ok", "lease", "vote", "part"];

pub(super) fn sentence(placement: &Placement, lang: Lang) -> Message {
    let Placement { pod, nodes, .. } = placement;
    let Some(winner) = nodes.iter().find(|it| it.is_chosen) else {
        let reasons = columns::reasons(placement, lang);
        return match placement.nominated.as_str() {
            "" if nodes.is_empty() => texts::no_nodes(pod),
            "" => texts::found_none(pod, &reasons),
            node => texts::preempts(pod, node),
        };
    };
    // Of equal rivals the first is named, since that one is drawn.
    let others = nodes.iter().rev().filter(|it| !it.is_chosen);
    let (Some(rival), Ok(scores)) = (others.max_by_key(|it| it.score()), &winner.verdict) else {
        return texts::only_one(&winner.name, pod);
    };
    let Ok(rival_scores) = &rival.verdict else { return texts::only_one(&winner.name, pod) };
    if rival.score() == winner.score() {
        return texts::tied(&rival.name, &winner.name, pod);
    }
    let lead = (0..scores.len()).max_by_key(|at| scores[*at] - rival_scores[*at]).unwrap_or(0);
    let reason = texts::advantage(&placement.plugins[lead])[lang];
    texts::won(&winner.name, pod, &rival.name, reason)
}

/// Formats an amount of CPU (0) or memory (1). Unlike the map, it keeps every millicore.
fn amount(resource: usize, amount: u64) -> String {
    if resource == 1 {
        return bytes(amount);
    }
    let text = format!("{}.{:03}", amount / 1000, amount % 1000);
    text.trim_end_matches('0').trim_end_matches('.').to_owned()
}

/// Formats an amount with its unit, if that is no wider than `room`.
fn with_unit(resource: usize, value: u64, room: f64) -> String {
    let bare = amount(resource, value);
    let whole = format!("{bare} CPU");
    if resource == 0 && width_of(&whole) <= room { whole } else { bare }
}

pub(super) fn draw(canvas: &mut Canvas<'_>, placement: &Placement) {
    let (columns, left_out) = fold(placement, Layout::capacity(canvas));
    let layout = Layout::new(canvas, placement, &columns, left_out);
    canvas.enter("request");
    let asked = canvas.beat(900.0);
    canvas.enter("filter");
    let mut hops: Vec<(Cue, Cue)> = Vec::new();
    for _ in &columns {
        hops.push((canvas.beat(900.0), canvas.beat(450.0)));
    }
    canvas.enter("score");
    let is_scored = |it: &Column<'_>| placement.feasible > 1 && it.node.verdict.is_ok();
    let scores: Vec<Cue> = columns
        .iter()
        .map(|it| if is_scored(it) { canvas.beat(900.0) } else { Cue::Future })
        .collect();
    canvas.enter("bind");
    let dropped = canvas.beat(1500.0);
    let bound = canvas.beat(400.0);
    for (index, column) in columns.iter().enumerate() {
        let won = if column.node.is_chosen { bound } else { Cue::Future };
        let cues = node::Cues { judged: hops[index].1, scored: scores[index], bound: won };
        node::draw(canvas, &layout, placement, (index, column), cues);
    }
    if columns.is_empty() {
        panel::refusal(canvas, &layout, &placement.refusal, asked.end());
    }
    let chosen = columns.iter().position(|it| it.node.is_chosen);
    let first = hops.first().map_or(Cue::Future, |it| it.0);
    let scored = scores.iter().copied().find(|it| *it != Cue::Future).unwrap_or(Cue::Future);
    let mut phases = vec![(Cue::Past, texts::HAS_A_POD), (first, texts::FILTERS)];
    phases.push((scored, texts::SCORES));
    phases.push((dropped, if chosen.is_some() { texts::BINDS } else { texts::WAITS }));
    phases.retain(|it| it.0 != Cue::Future);
    panel::pod(canvas, &layout, placement, bound);
    panel::scheduler(canvas, &layout, placement, &phases);
    panel::note(canvas, &layout, &columns::note(placement, &columns, left_out, canvas.lang));
    panel::legend(canvas, placement, scored);

    let home = layout.home();
    let block = |svg: &mut Svg, cue: Cue, way: [[Rect; 2]; 2]| {
        block(svg, &layout, placement, cue, way);
    };
    let resting = &mut |svg: &mut Svg| block(svg, Cue::Past, [home, home]);
    let last = hops.last().map_or(Cue::Future, |it| it.1.end());
    let origin = at(home[0].x, home[0].bottom());
    canvas.front.until(first, &mut |svg| svg.grow(asked, origin, layout.first_scale(), resting));
    canvas.front.between(last, if chosen.is_some() { dropped } else { Cue::Future }, resting);
    let mut from = home;
    for (index, (hop, judged)) in hops.into_iter().enumerate() {
        let to = layout.rest(index, columns[index].node);
        canvas.front.between(hop, judged.end(), &mut |svg| block(svg, hop, [from, to]));
        from = to;
    }
    if let Some(index) = chosen {
        let to = layout.rest(index, columns[index].node);
        canvas.front.from(dropped, &mut |svg| block(svg, dropped, [home, to]));
        let way = layout.way_to(index, columns[index].node);
        canvas.travel(dropped, BeatKind::Call, &[&way], Ending::Arrow);
    }
}

/// Draws the block at the second of two places, to which it hops from the first.
fn block(svg: &mut Svg, layout: &Layout, placement: &Placement, cue: Cue, way: [[Rect; 2]; 2]) {
    for resource in 0..2 {
        let [from, to] = way.map(|it| it[resource]);
        svg.hop(cue, layout.hop(from, to), &mut |svg| {
            svg.rect("solid now", to, 2.0);
            let Point { x, y } = to.centre();
            let text = block_text(placement, resource, to).unwrap_or_default();
            svg.centered("bold inverse", x, y, &text);
        });
    }
}

/// Returns the amount of one of the block's halves, if it fits on it.
fn block_text(placement: &Placement, resource: usize, half: Rect) -> Option<String> {
    let text = with_unit(resource, placement.requests[resource], half.w - 8.0);
    (half.h >= 14.0 && width_of(&text) <= half.w + 2.0).then_some(text)
}
