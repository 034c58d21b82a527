//! One node before the scheduler: its bins, its label, the filters' verdict and its score.

use orrery_i18n::Lang;
use orrery_i18n::close_up::scheduler as texts;
use orrery_view::close_up::{Candidate, Obstacle, Placement};
use orrery_view::geometry::{Point, Rect};
use orrery_view::masters::PodMark;
use orrery_view::pod::PodDisplayState;

use super::columns::Column;
use super::layout::Layout;
use super::{TONES, amount, with_unit};
use crate::drawing::film::{Canvas, Cue};
use crate::drawing::shapes::{at, chassis, cube, label_tag, label_width, verdict};
use crate::drawing::svg::{Svg, fitted, width_of, wrapped};

/// The distance between two cubes of the pod's siblings.
const CUBE: f64 = 16.0;
const BAR: f64 = 14.0;
/// The width of a score's bar in a row, and of that bar with the sum before it.
const ROW_BAR: f64 = 88.0;
const ROW_SCORE: f64 = ROW_BAR + 68.0;

/// The beats of one node.
#[derive(Clone, Copy)]
pub(super) struct Cues {
    pub judged: Cue,
    pub scored: Cue,
    pub bound: Cue,
}

pub(super) fn draw(
    canvas: &mut Canvas<'_>,
    layout: &Layout,
    placement: &Placement,
    (index, column): (usize, &Column<'_>),
    cues: Cues,
) {
    let lang = canvas.lang;
    let node = column.node;
    let room = layout.places[index].room;
    let plate = layout.places[index].chassis;
    canvas.back.rect("room worker", room, 8.0);
    canvas.back.from(cues.bound, &mut |svg| svg.rect("room chosen", room, 8.0));
    for resource in 0..2 {
        bin(&mut canvas.back, layout, placement, (index, node), resource, cues);
    }
    let svg = &mut canvas.front;
    let is_closed = barrier(svg, layout.lid(index, node), node, cues.judged);
    let name = fitted(&column.name(lang), plate.w - 36.0);
    let is_out = node.verdict.is_err();
    let changed = if is_out { cues.judged } else { cues.bound };
    svg.until(changed, &mut |svg| chassis(svg, "", plate, &name, ""));
    svg.from(changed, &mut |svg| {
        chassis(svg, if is_out { "off" } else { "now" }, plate, &name, "");
    });
    let sign = at(plate.right() - 12.0, plate.centre().y);
    svg.from(cues.judged, &mut |svg| verdict(svg, !is_out, sign));

    // What is left for the label and the verdict: beside a row's chassis, or below a column's.
    let mut rest = match layout.has_rows {
        true => Rect { x: plate.right() + 6.0, w: room.w - plate.w - 12.0, ..plate },
        false => Rect { y: plate.bottom(), ..plate },
    };
    let take = |rest: &mut Rect, width: f64| {
        rest.x += width;
        rest.w -= width;
    };
    if layout.has_rows {
        let width = siblings(svg, placement, node, at(rest.x, rest.centre().y), 2);
        take(&mut rest, width);
    } else if !is_closed {
        siblings(svg, placement, node, at(room.x + 5.0, room.y + 12.0), 4);
    }
    if !placement.selector.is_empty() {
        let text = fitted(&node.label, if layout.has_rows { 80.0 } else { rest.w - 20.0 });
        let width = if text.is_empty() { 0.0 } else { label_width(&text) };
        let x = if layout.has_rows { rest.x } else { rest.middle() - width / 2.0 };
        // A node that is scored has passed the filters, so its label can make room.
        let is_in_the_way = layout.has_rows && rest.w - width < ROW_SCORE;
        let gone = if is_in_the_way { cues.scored } else { Cue::Future };
        svg.until(gone, &mut |svg| label(svg, node, at(x, rest.centre().y), &text, cues.judged));
        match layout.has_rows {
            true => take(&mut rest, width + 6.0),
            false => rest.y += 20.0,
        }
    }
    svg.between(cues.judged, cues.scored, &mut |svg| {
        words(svg, layout, placement, node, rest, lang)
    });
    score(svg, layout, placement, node, (rest, cues.scored), lang);
}

/// Draws the lid of a node that takes no such pod at all. Returns whether it has one.
fn barrier(svg: &mut Svg, lid: Rect, node: &Candidate, judged: Cue) -> bool {
    let name = match node.verdict {
        Err(Obstacle::Taint) => "taint",
        Err(Obstacle::Cordon) => "cordon",
        _ => return false,
    };
    svg.rect("chassis", lid, 4.0);
    svg.from(judged, &mut |svg| svg.rect("chassis bad", lid, 4.0));
    svg.centered("bold paper", lid.middle(), lid.centre().y, name);
    true
}

/// Draws at most `most` of the node's pods that are like the new one. Returns their width.
fn siblings(svg: &mut Svg, it: &Placement, node: &Candidate, start: Point, most: usize) -> f64 {
    let mark = PodMark { look: PodDisplayState::Ready, ..it.mark.clone() };
    let drawn = node.siblings.min(most);
    for index in 0..drawn {
        cube(svg, &mark, at(start.x + (index as f64 + 0.5) * CUBE, start.y), CUBE);
    }
    let width = drawn as f64 * CUBE + 2.0;
    let more = match node.siblings - drawn {
        0 => String::new(),
        count => format!("+{count} "),
    };
    svg.left("", start.x + width, start.y, &more);
    width + width_of(&more)
}

fn label(svg: &mut Svg, node: &Candidate, start: Point, text: &str, judged: Cue) {
    if text.is_empty() {
        return;
    }
    let refused = if node.verdict == Err(Obstacle::Label) { judged } else { Cue::Future };
    svg.until(refused, &mut |svg| label_tag(svg, "part", start, text));
    svg.from(refused, &mut |svg| label_tag(svg, "bad", start, text));
}

/// Writes that the pod fits, or why it does not.
fn words(
    svg: &mut Svg,
    layout: &Layout,
    placement: &Placement,
    node: &Candidate,
    area: Rect,
    lang: Lang,
) {
    // Node affinity has the same obstacle, and may object to a label that the node has.
    let lacks_label = !placement.selector.is_empty() && node.label.is_empty();
    let (look, words) = match &node.verdict {
        Ok(_) => ("bold ok", texts::FITS[lang].to_owned()),
        Err(Obstacle::Label) if lacks_label => ("bold bad", texts::NO_LABEL[lang].into()),
        Err(obstacle) => ("bold bad", texts::obstacle(obstacle).plain(lang)),
    };
    let lines = wrapped(&words, area.w + 4.0, 2);
    let lift = if layout.has_rows && lines.len() > 1 { 4.0 } else { 0.0 };
    for (index, line) in lines.iter().enumerate() {
        let y = area.centre().y - lift + index as f64 * 13.0;
        match layout.has_rows {
            true => svg.right(look, area.right(), y, line),
            false => svg.centered(look, area.middle(), y, line),
        }
    }
}

/// Draws the sum of the scores, and a bar with each plugin's part of it.
fn score(
    svg: &mut Svg,
    layout: &Layout,
    placement: &Placement,
    node: &Candidate,
    (area, cue): (Rect, Cue),
    lang: Lang,
) {
    let Ok(scores) = &node.verdict else { return };
    let best = placement.nodes.iter().filter_map(Candidate::score).max().unwrap_or(0).max(1);
    let total = texts::score(node.score().unwrap_or(0)).plain(lang);
    let y = area.centre().y;
    let (middle, bar) = match layout.has_rows {
        // Bars of one width and start can be compared, whatever stands before them.
        true => {
            let bar = Rect::new(area.right() - ROW_BAR, y - BAR / 2.0, ROW_BAR, BAR);
            (bar.x - 4.0 - width_of(&total) / 2.0, bar)
        }
        false => (area.middle(), Rect::new(area.x + 2.0, y + 9.0, area.w - 4.0, BAR)),
    };
    svg.from(cue, &mut |svg| svg.centered("bold ink", middle, y, &total));
    svg.grow(cue, at(bar.x, bar.y), "0,1", &mut |svg| {
        let mut x = bar.x;
        for (index, score) in scores.iter().enumerate() {
            let w = bar.w * *score as f64 / best as f64;
            let look = format!("share {}", TONES[index.min(TONES.len() - 1)]);
            svg.rect(&look, Rect { x, w: (w - 1.0).max(0.0), ..bar }, 2.0);
            let points = score.to_string();
            if scores.len() > 1 && width_of(&points) <= w {
                svg.centered("ink", x + w / 2.0 - 0.5, bar.centre().y, &points);
            }
            x += w;
        }
    });
}

fn bin(
    svg: &mut Svg,
    layout: &Layout,
    placement: &Placement,
    (index, node): (usize, &Candidate),
    resource: usize,
    cues: Cues,
) {
    let bin = layout.places[index].bins[resource];
    let rim = layout.level(resource, node.allocatable[resource]);
    svg.rect("bin", bin.span(0.0, rim), 0.0);
    let mut sum = 0;
    for reservation in &node.reserved {
        let from = layout.level(resource, sum);
        sum += reservation.requests[resource];
        let to = layout.level(resource, sum);
        let look = if reservation.is_sibling { "reserved owner" } else { "reserved" };
        // A gap parts two reservations, unless it would leave nothing of one.
        let bounds = bin.span(from, (to - 1.0).max(from + 0.5).min(to));
        svg.tinted(placement.mark.slot, &mut |svg| svg.rect(look, bounds, 1.5));
    }
    // A node that is ruled out recedes.
    if node.verdict.is_err() {
        svg.from(cues.judged, &mut |svg| {
            svg.group(r#"opacity="0.55""#, &mut |svg| svg.rect("bin", bin.span(0.0, rim), 0.0));
        });
    }
    let filled = layout.level_with_block(resource, node);
    let free = bin.span(filled, rim);
    svg.grow(cues.scored, at(free.x, free.bottom()), layout.first_scale(), &mut |svg| {
        svg.rect("free", free, 0.0);
    });
    let over = (sum + placement.requests[resource]).saturating_sub(node.allocatable[resource]);
    if matches!(node.verdict, Ok(_) | Err(Obstacle::Shortage(_))) {
        svg.from(cues.judged, &mut |svg| {
            let look = if over > 0 { "ghost bad" } else { "ghost now" };
            svg.rect(look, layout.rest(index, node)[resource], 2.0);
            if over > 0 {
                let excess = fitted(&format!("+{}", amount(resource, over)), 46.0);
                let least = if layout.has_rows { width_of(&excess) + 6.0 } else { 16.0 };
                let tag = bin.span(rim, filled.max(rim + least));
                svg.rect("tag bad", tag, 2.0);
                svg.centered("bold bad", tag.middle(), tag.centre().y, &excess);
            }
        });
    }
    svg.path("wire part", &bin.walls(rim));
    let Point { x, y } = bin.caption();
    svg.centered("", x, y, &with_unit(resource, node.allocatable[resource], 44.0));
}
