//! Lays out a graph from top to bottom, with one card to a row.
//!
//! An edge to the next row runs straight down. The others leave their caller for its lane in the
//! gutter on the right, and come back above their callee, where their labels are.

use super::depth::Depths;
use super::{ARROW, Card, Edge, GAP, Layout, PITCH, Rect, parts, sort};

pub(super) fn layout(cards: &[Card], edges: &[Edge]) -> Layout {
    let depths = Depths::of(cards, edges);
    let rows = rows(cards, edges, &depths);
    let mut straight = vec![None; cards.len()];
    for pair in rows.windows(2) {
        let joins = |&edge: &usize| edges[edge].from == pair[0] && edges[edge].to == pair[1];
        straight[pair[1]] = depths.spine.iter().copied().chain(0..edges.len()).find(joins);
    }
    let half_labels = straight.iter().flatten().map(|&edge| edges[edge].label_width / 2);
    let axis = half_labels.fold(2 * GAP, i32::max);

    let mut layout = Layout::blank(cards, edges);
    let mut detours = vec![Vec::new(); cards.len()];
    let mut y = 0;
    for &card in &rows {
        let mut rect = layout.cards[card];
        rect.x = (axis - rect.width / 2).max(0);
        let top = y;
        y += ARROW / 2;
        let mut left = rect.x;
        if let Some(edge) = straight[card] {
            let height = edges[edge].row_height();
            layout.routes[edge].label = edges[edge].label_around(axis, y + height / 2);
            y += height;
            left = axis;
        } else {
            y += ARROW;
        }
        let is_detour = |&edge: &usize| edges[edge].to == card && straight[card] != Some(edge);
        let entries: Vec<usize> = (0..edges.len()).filter(is_detour).collect();
        let shares = entries.len() as i32 + 1;
        let room = (rect.right() - left).min(shares * PITCH);
        rect.y = y + entries.iter().map(|&edge| edges[edge].row_height()).sum::<i32>() + ARROW;
        rect.y = rect.y.max(top + GAP);
        for (place, &index) in (1..).zip(&entries) {
            let edge = &edges[index];
            let x = left + room * place / shares;
            let center = ((x + rect.right()) / 2).max(x + (PITCH + edge.label_width) / 2);
            let label = edge.label_around(center, y + edge.row_height() / 2);
            layout.routes[index].label = label;
            layout.routes[index].points = vec![[x, label.middle()], [x, rect.y]];
            detours[edge.from].push(index);
            y += edge.row_height();
        }
        if let Some(edge) = straight[card] {
            layout.routes[edge].points = vec![[axis, top], [axis, rect.y]];
        }
        layout.cards[card] = rect;
        y = rect.bottom();
    }
    add_lanes(&mut layout, &detours);
    layout.trimmed()
}

/// Orders the cards: the users' path, and then the rest by part and group, with callers first.
fn rows(cards: &[Card], edges: &[Edge], depths: &Depths) -> Vec<usize> {
    let start = cards.iter().position(|card| card.is_start);
    let first = start.or(depths.spine.first().map(|&edge| edges[edge].from));
    let mut rows = Vec::from_iter(first);
    rows.extend(depths.spine.iter().map(|&edge| edges[edge].to).filter(|&to| Some(to) != first));
    let mut rest: Vec<usize> = Vec::new();
    for part in parts::split(cards, edges) {
        rest.extend(depths.order.iter().filter(|card| part.contains(card) && !rows.contains(card)));
    }
    let last_group = rows.iter().rev().find_map(|&card| cards[card].group);
    sort(&mut rest, &|card| match cards[card].group {
        Some(group) if Some(group) != last_group => group as i64,
        _ => -1,
    });
    rows.extend(rest);
    rows
}

/// Leads each caller's `detours` through a lane to their labels. Short lanes are innermost.
fn add_lanes(layout: &mut Layout, detours: &[Vec<usize>]) {
    let gutter = layout.occupied().iter().map(Rect::right).fold(0, i32::max) + 2 * ARROW;
    let innermost = |(card, edges): (&Rect, &Vec<usize>)| {
        let ends = edges.iter().map(|&edge| layout.routes[edge].label.middle());
        let top = ends.clone().fold(card.middle(), i32::min);
        Rect::between([gutter, top], [gutter, ends.fold(card.middle(), i32::max)])
    };
    let lanes: Vec<Rect> = layout.cards.iter().zip(detours).map(innermost).collect();
    let mut callers: Vec<usize> = (0..lanes.len()).filter(|&it| !detours[it].is_empty()).collect();
    sort(&mut callers, &|caller| lanes[caller].height.into());
    let mut taken: Vec<Rect> = Vec::new();
    for caller in callers {
        let mut lane = lanes[caller];
        while taken.iter().any(|other| other.overlaps(&lane)) {
            lane.x += PITCH;
        }
        taken.push(lane.grown(PITCH));
        let card = layout.cards[caller];
        for &edge in &detours[caller] {
            let route = &mut layout.routes[edge];
            let y = card.middle();
            let start = [[card.right(), y], [lane.x, y], [lane.x, route.label.middle()]];
            route.points = [&start[..], &route.points].concat();
        }
    }
}
