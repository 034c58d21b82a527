//! Splits a graph into unconnected parts, and packs their layouts to suit the frame.

use super::{Card, Edge, GAP, Layout, Rect, across, sort};

pub(super) fn layout(cards: &[Card], edges: &[Edge], width: i32) -> Layout {
    let parts = split(cards, edges);
    let drawings: Vec<Layout> = parts.iter().map(|part| draw(part, cards, edges)).collect();
    let widest = drawings.iter().map(|drawing| drawing.width).fold(width, i32::max);
    // A drawing that must be zoomed out anyway keeps the shape of a screen.
    let area: i64 = drawings.iter().map(|it| i64::from(it.width) * i64::from(it.height)).sum();
    let width = if drawings.len() > 24 { widest.max((area * 2).isqrt() as i32) } else { widest };

    let mut whole = Layout::blank(cards, edges);
    let mut taken: Vec<Rect> = Vec::new();
    let mut top = 0;
    let mut group = None;
    for (part, mut drawing) in parts.iter().zip(drawings) {
        let own_group = group_of(part, cards);
        if group.is_some() && own_group != group {
            top = taken.iter().map(Rect::bottom).fold(top, i32::max) + 2 * GAP;
            taken.clear();
        }
        group = own_group;
        let room = find_room(&drawing, &taken, top, width);
        drawing.shift(room.x, room.y);
        if taken.is_empty() && part.len() <= 24 {
            // Others may fill the corners below the first part, but never stand above it.
            let up_to_top = |it: &Rect| Rect::between([it.x, top], [it.right(), it.bottom()]);
            taken.extend(drawing.occupied().iter().map(up_to_top));
        } else {
            taken.push(room);
        }
        for (&card, rect) in part.iter().zip(drawing.cards) {
            whole.cards[card] = rect;
        }
        let own_edges = (0..edges.len()).filter(|&edge| part.contains(&edges[edge].from));
        for (edge, route) in own_edges.zip(drawing.routes) {
            whole.routes[edge] = route;
        }
    }
    whole.trimmed()
}

/// Returns the cards of each part: first the users' part, and then by group and size. Groups that
/// call each other form one part with all their cards, so that none is placed far from its group.
pub(super) fn split(cards: &[Card], edges: &[Edge]) -> Vec<Vec<usize>> {
    let mut part_of: Vec<usize> = (0..cards.len()).collect();
    for edge in edges {
        join(&mut part_of, edge.from, edge.to);
    }
    let grouped = || (0..cards.len()).filter(|&card| cards[card].group.is_some());
    for card in grouped() {
        let group = cards[card].group;
        if grouped().any(|other| part_of[other] == part_of[card] && cards[other].group != group) {
            for other in grouped().filter(|&other| cards[other].group == group) {
                join(&mut part_of, card, other);
            }
        }
    }
    let mut parts = vec![Vec::new(); cards.len()];
    for (card, &part) in part_of.iter().enumerate() {
        parts[part].push(card);
    }
    let start = cards.iter().position(|card| card.is_start).map(|card| part_of[card]);
    let first_group = start.and_then(|part| group_of(&parts[part], cards));
    let mut order: Vec<usize> = (0..parts.len()).filter(|&part| !parts[part].is_empty()).collect();
    sort(&mut order, &|part| -(parts[part].len() as i64));
    sort(&mut order, &|part| match group_of(&parts[part], cards) {
        _ if Some(part) == start => -2,
        Some(group) if Some(group) != first_group => group as i64,
        _ => -1,
    });
    order.iter().map(|&part| std::mem::take(&mut parts[part])).collect()
}

fn join(part_of: &mut [usize], one: usize, other: usize) {
    let kept = part_of[one].min(part_of[other]);
    let dropped = part_of[one].max(part_of[other]);
    if kept != dropped {
        part_of.iter_mut().filter(|part| **part == dropped).for_each(|part| *part = kept);
    }
}

fn group_of(part: &[usize], cards: &[Card]) -> Option<usize> {
    part.iter().find_map(|&card| cards[card].group)
}

fn draw(part: &[usize], cards: &[Card], edges: &[Edge]) -> Layout {
    let index = |card: usize| part.binary_search(&card).ok();
    let renumber =
        |edge: &Edge| Some(Edge { from: index(edge.from)?, to: index(edge.to)?, ..*edge });
    let cards: Vec<Card> = part.iter().map(|&card| cards[card]).collect();
    let edges: Vec<Edge> = edges.iter().filter_map(renumber).collect();
    across::layout(&cards, &edges)
}

/// Returns the highest free place for a drawing, and of those the leftmost.
fn find_room(drawing: &Layout, taken: &[Rect], top: i32, width: i32) -> Rect {
    let room_at = |x: i32| {
        let shaft = Rect { x, y: top, width: drawing.width, height: i32::MAX / 2 }.grown(GAP);
        let above = taken.iter().filter(|rect| rect.overlaps(&shaft));
        let y = above.map(|rect| rect.bottom() + GAP).fold(top, i32::max);
        Rect { x, y, width: drawing.width, height: drawing.height }
    };
    let mut best = room_at(0);
    for x in taken.iter().map(|rect| rect.right() + GAP).filter(|x| x + drawing.width <= width) {
        let room = room_at(x);
        if (room.y, room.x) < (best.y, best.x) {
            best = room;
        }
    }
    best
}
