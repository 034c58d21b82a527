//! Lays out one part from left to right. Before each column come a channel and the labels.

use super::channel::{Channel, Pin};
use super::columns::{Columns, Link};
use super::{ARROW, Card, Edge, GAP, Layout, PITCH, Rect, Route};

pub(super) fn layout(cards: &[Card], edges: &[Edge]) -> Layout {
    let columns = Columns::of(cards, edges);
    let mut channels = vec![Channel::default(); columns.order.len() + 1];
    for link in &columns.links {
        for pin in pins(&columns, link) {
            channels[link.channel].add(columns.slots[link.from].card, pin);
        }
    }
    let mut layout = Layout::blank(cards, edges);
    let mut right = 0;
    for (column, channel) in channels.iter_mut().enumerate() {
        let left = channel.arrange(right);
        let slots = columns.slots[..cards.len()].iter().filter(|slot| slot.column == column);
        let entries = slots.clone().flat_map(|slot| &slot.entries);
        let room = entries.map(|&edge| edges[edge].label_width).fold(GAP, i32::max);
        right = left + PITCH;
        for slot in slots {
            let rect = &mut layout.cards[slot.card];
            rect.x = left + room + ARROW;
            rect.y = slot.y - rect.height / 2;
            right = right.max(rect.right());
            for &edge in &slot.entries {
                let y = columns.end_of(&columns.links[edge]);
                layout.routes[edge].label = edges[edge].label_around(left + (room + ARROW) / 2, y);
            }
        }
    }
    for (index, edge) in edges.iter().enumerate() {
        let route = &mut layout.routes[index];
        let caller = layout.cards[edge.from];
        route.line_to(caller.right(), caller.middle());
        for link in columns.links_of(index) {
            let [from, to] = pins(&columns, link);
            channels[link.channel].cross(route, edge.from, from, to);
        }
        let entries = columns.slots[edge.to].entries.iter();
        let heights: Vec<i32> = entries.map(|&it| columns.end_of(&columns.links[it])).collect();
        enter(route, layout.cards[edge.to], &heights);
    }
    layout.trimmed()
}

fn pins(columns: &Columns, link: &Link) -> [Pin; 2] {
    let is_left = |slot: usize| columns.slots[slot].column < link.channel;
    [
        Pin { y: columns.slots[link.from].y, is_left: is_left(link.from) },
        Pin { y: columns.end_of(link), is_left: is_left(link.to) },
    ]
}

/// Ends a route at the card's left side, or else at its top or bottom. There, of the lines that
/// arrive at `heights`, the outer ones reach further, so that none cross.
fn enter(route: &mut Route, card: Rect, heights: &[i32]) {
    let y = route.label.middle();
    let border = y.max(card.y).min(card.bottom());
    if border == y {
        return route.line_to(card.x, y);
    }
    let distances = heights.iter().map(|other| (other - border) * (y - border).signum());
    let outside = distances.filter(|&distance| distance > 0);
    let count = outside.clone().count() as i32;
    let place = outside.filter(|&distance| distance <= (y - border).abs()).count() as i32;
    let x = card.x + card.width * place / (count + 1);
    route.line_to(x, y);
    route.line_to(x, border);
}
