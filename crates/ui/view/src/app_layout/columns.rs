//! Puts the cards of one part into columns, and finds their order and their heights there.
//!
//! The users' path runs at height 0. Channel `n` is the room on the left of column `n`. The
//! groups on that path share band 0, and every other group has a band of its own below it.

use super::depth::Depths;
use super::{Card, Edge, GAP, PITCH, sort};

/// How many slots the search for a better order may place in all.
const SEARCH_BUDGET: usize = 12_000;
/// A crossing is as bad as this many pixels of line.
const CROSSING_COST: i64 = 150;
/// How far the drawing may grow on each side to make lines straight.
const SLACK: i32 = 80;

/// A place in a column: a card with the labels of its callers, or a trunk that passes through.
#[derive(Clone, Default)]
pub(super) struct Slot {
    /// The card, or the caller whose trunk this is.
    pub(super) card: usize,
    pub(super) column: usize,
    /// The height of the middle.
    pub(super) y: i32,
    /// The edges that enter the card, from top to bottom.
    pub(super) entries: Vec<usize>,
    band: usize,
    above: i32,
    below: i32,
    is_on_spine: bool,
    /// The links that start or end here.
    links: Vec<usize>,
}

/// A line between two slots, within one channel.
#[derive(Clone)]
pub(super) struct Link {
    pub(super) from: usize,
    pub(super) to: usize,
    pub(super) channel: usize,
    /// How far below the middle of `to` it ends.
    offset: i32,
}

pub(super) struct Columns<'a> {
    cards: &'a [Card],
    edges: &'a [Edge],
    spine: Vec<usize>,
    /// The heights that the fullest columns need. No slot strays far beyond them.
    top: i32,
    bottom: i32,
    /// One for each card, with the card's index, and then those of trunks.
    pub(super) slots: Vec<Slot>,
    /// The last link of each edge, with the edge's index, and then those of trunks.
    pub(super) links: Vec<Link>,
    /// The slots of each column, from top to bottom.
    pub(super) order: Vec<Vec<usize>>,
}

impl<'a> Columns<'a> {
    pub(super) fn of(cards: &'a [Card], edges: &'a [Edge]) -> Self {
        let depths = Depths::of(cards, edges);
        let column_of = assign_columns(cards, edges, &depths);
        let count = column_of.iter().max().map_or(0, |last| last + 1);
        let direct = |edge: &Edge| Link {
            from: edge.from,
            to: edge.to,
            channel: column_of[edge.to],
            offset: 0,
        };
        let mut columns = Self {
            cards,
            edges,
            spine: depths.spine,
            top: 0,
            bottom: 0,
            slots: Vec::new(),
            links: edges.iter().map(direct).collect(),
            order: vec![Vec::new(); count],
        };
        for (card, &column) in column_of.iter().enumerate() {
            columns.add_slot(card, column);
        }
        for edge in 0..edges.len() {
            columns.add_trunk(edge);
        }
        for (index, link) in columns.links.iter().enumerate() {
            columns.slots[link.from].links.push(index);
            columns.slots[link.to].links.push(index);
        }
        columns.assign_bands();
        columns.sort_by_neighbors();
        columns.search();
        (0..columns.links.len()).for_each(|link| columns.straighten(link));
        columns
    }

    /// Returns the height at which a link ends.
    pub(super) fn end_of(&self, link: &Link) -> i32 {
        self.slots[link.to].y + link.offset
    }

    /// Returns the links of an edge, from the caller on.
    pub(super) fn links_of(&self, edge: usize) -> Vec<&Link> {
        let mut links = vec![&self.links[edge]];
        while links[0].from >= self.cards.len() {
            links.insert(0, &self.links[self.edges.len() + links[0].from - self.cards.len()]);
        }
        links
    }

    fn add_slot(&mut self, card: usize, column: usize) -> usize {
        self.order[column].push(self.slots.len());
        self.slots.push(Slot {
            card,
            column,
            above: PITCH / 2,
            below: PITCH / 2,
            ..Slot::default()
        });
        self.slots.len() - 1
    }

    /// Extends the caller's trunk, forward or back, to the channel before the callee.
    fn add_trunk(&mut self, edge: usize) {
        let Edge { from: caller, to: callee, .. } = self.edges[edge];
        let is_on_spine = self.spine.contains(&edge);
        let goal = self.slots[callee].column;
        let mut channel = self.slots[caller].column + 1;
        let mut from = caller;
        while channel != goal {
            let next = if channel < goal { channel + 1 } else { channel - 1 };
            let column = channel.min(next);
            let is_trunk = |&slot: &usize| slot != caller && self.slots[slot].card == caller;
            from = self.order[column].iter().copied().find(is_trunk).unwrap_or_else(|| {
                let to = self.add_slot(caller, column);
                self.links.push(Link { from, to, channel, offset: 0 });
                to
            });
            self.slots[from].is_on_spine |= is_on_spine;
            channel = next;
        }
        self.links[edge].from = from;
        self.slots[caller].is_on_spine |= is_on_spine;
        self.slots[callee].is_on_spine |= is_on_spine;
        self.slots[callee].entries.push(edge);
    }

    fn group(&self, slot: usize) -> i64 {
        self.cards[self.slots[slot].card].group.map_or(-1, |group| group as i64)
    }

    fn assign_bands(&mut self) {
        let spine = self.slots.iter().filter(|slot| slot.is_on_spine);
        let on_spine: Vec<_> = spine.map(|slot| self.cards[slot.card].group).collect();
        for slot in &mut self.slots {
            let group = self.cards[slot.card].group.filter(|&it| !on_spine.contains(&Some(it)));
            slot.band = group.map_or(0, |group| group + 1);
        }
    }

    /// Moves each band, which was placed around height 0, below the one before it.
    fn separate_bands(&mut self) {
        let mut band = 0;
        while let Some(next) = self.slots.iter().map(|it| it.band).filter(|&it| it > band).min() {
            let members = |band: usize| self.slots.iter().filter(move |slot| slot.band == band);
            let bottom = members(band).map(|slot| slot.y + slot.below).max().unwrap_or(0);
            let top = members(next).map(|slot| slot.y - slot.above).min().unwrap_or(0);
            for slot in self.slots.iter_mut().filter(|slot| slot.band == next) {
                slot.y += bottom + GAP - top;
            }
            band = next;
        }
    }

    /// Finds a first order: each slot goes where its neighbors are, within its group.
    fn sort_by_neighbors(&mut self) {
        for round in 0..5 {
            for column in 0..self.order.len() {
                let mut order = std::mem::take(&mut self.order[column]);
                sort(&mut order, &|slot| self.wish(slot, round % 2 == 1).into());
                // The users' path starts out in the middle, which keeps the drawing low.
                if let Some(spine) = order.iter().position(|&slot| self.slots[slot].is_on_spine) {
                    let slot = order.remove(spine);
                    order.insert(order.len() / 2, slot);
                }
                sort(&mut order, &|slot| self.group(slot));
                sort(&mut order, &|slot| self.slots[slot].band as i64);
                self.order[column] = order;
                self.place_column(column, round % 2 == 1);
            }
        }
    }

    /// Moves single slots within their columns while that improves the drawing.
    fn search(&mut self) {
        let mut tries = SEARCH_BUDGET / (self.slots.len() + self.links.len() / 2 + 1);
        self.place();
        let mut best = self.cost();
        let mut previous = i64::MAX;
        while best < previous {
            previous = best;
            for slot in 0..self.slots.len() {
                let column = self.slots[slot].column;
                for place in 0..self.order[column].len() {
                    let other = self.order[column][place];
                    if tries == 0 || other == slot || self.group(other) != self.group(slot) {
                        continue;
                    }
                    tries -= 1;
                    let before = self.order[column].clone();
                    self.order[column].retain(|&it| it != slot);
                    self.order[column].insert(place, slot);
                    self.place();
                    let cost = self.cost();
                    if cost < best {
                        best = cost;
                    } else {
                        self.order[column] = before;
                    }
                }
            }
        }
        self.place();
    }

    /// Removes the jog from a link, if all that is in line with one of its ends can move.
    fn straighten(&mut self, link: usize) {
        let Link { from, to, .. } = self.links[link];
        let jog = self.end_of(&self.links[link]) - self.slots[from].y;
        if jog == 0 {
            return;
        }
        for (end, shift) in [(from, jog), (to, -jog)] {
            let run = self.in_line_with(end);
            let has_both_ends = run.contains(&from) && run.contains(&to);
            // A trunk may move any distance, and a card only a little.
            let stays = |&slot: &usize| {
                self.slots[slot].is_on_spine || (slot < self.cards.len() && jog.abs() > SLACK)
            };
            if has_both_ends || run.iter().any(stays) {
                continue;
            }
            run.iter().for_each(|&slot| self.slots[slot].y += shift);
            if !self.has_overlap() {
                return;
            }
            run.iter().for_each(|&slot| self.slots[slot].y -= shift);
        }
    }

    /// Returns a slot and those that straight links join to it.
    fn in_line_with(&self, slot: usize) -> Vec<usize> {
        let mut run = vec![slot];
        let mut next = 0;
        while let Some(&slot) = run.get(next) {
            for link in self.slots[slot].links.iter().map(|&link| &self.links[link]) {
                let other = if link.from == slot { link.to } else { link.from };
                if self.slots[link.from].y == self.end_of(link) && !run.contains(&other) {
                    run.push(other);
                }
            }
            next += 1;
        }
        run
    }

    fn has_overlap(&self) -> bool {
        self.order.iter().flat_map(|column| column.windows(2)).any(|pair| {
            let upper = &self.slots[pair[0]];
            let lower = &self.slots[pair[1]];
            upper.y + upper.below > lower.y - lower.above
        })
    }

    /// Weighs the height of the drawing, the length of its lines, and their bends and crossings.
    fn cost(&self) -> i64 {
        let top = self.slots.iter().map(|slot| slot.y - slot.above).fold(0, i32::min);
        let bottom = self.slots.iter().map(|slot| slot.y + slot.below).fold(0, i32::max);
        // Room above the users' path costs a little more than room below it.
        let mut cost = i64::from(bottom * 3 - top * 3 - top / 4);
        for (index, link) in self.links.iter().enumerate() {
            let start = &self.slots[link.from];
            let end = self.end_of(link);
            if start.y != end {
                cost += i64::from((start.y - end).abs() / 2 + GAP);
            }
            for other in self.links[..index].iter().filter(|it| it.channel == link.channel) {
                let rival = &self.slots[other.from];
                if rival.card != start.card && (rival.y < start.y) != (self.end_of(other) < end) {
                    cost += CROSSING_COST;
                }
            }
        }
        cost
    }

    /// Gives every slot its height. The result depends only on the order.
    fn place(&mut self) {
        self.slots.iter_mut().for_each(|slot| slot.y = 0);
        self.top = 0;
        self.bottom = 0;
        let count = self.order.len();
        (0..count).for_each(|column| self.place_column(column, false));
        (0..count).rev().for_each(|column| self.place_column(column, true));
        (0..count).for_each(|column| self.place_column(column, false));
        self.separate_bands();
    }

    /// Returns the median of the heights that would make a slot's links on one side straight.
    fn wish(&self, index: usize, looks_right: bool) -> i32 {
        let slot = &self.slots[index];
        if slot.is_on_spine {
            return 0;
        }
        let mut heights: Vec<i32> = Vec::new();
        for link in slot.links.iter().map(|&link| &self.links[link]) {
            let turns_back = self.slots[link.from].column == self.slots[link.to].column;
            let is_in_band = self.slots[link.from].band == self.slots[link.to].band;
            if is_in_band && !turns_back && (link.channel > slot.column) == looks_right {
                let y = if link.to == index {
                    self.slots[link.from].y - link.offset
                } else {
                    self.end_of(link)
                };
                heights.insert(heights.partition_point(|&other| other < y), y);
            }
        }
        if heights.is_empty() {
            return slot.y;
        }
        let upper = heights[(heights.len() - 1) / 2];
        let lower = heights[heights.len() / 2];
        if upper.abs() < lower.abs() { upper } else { lower }
    }

    /// Places each slot of a column as near to its wish as it can be.
    fn place_column(&mut self, column: usize, looks_right: bool) {
        let order = std::mem::take(&mut self.order[column]);
        for &slot in &order {
            if slot < self.cards.len() {
                self.stack_entries(slot);
            }
            self.slots[slot].y = self.wish(slot, looks_right);
        }
        let mut rest = &order[..];
        while let Some(&first) = rest.first() {
            let count = rest.partition_point(|&it| self.slots[it].band == self.slots[first].band);
            self.push_apart(&rest[..count]);
            rest = &rest[count..];
        }
        self.order[column] = order;
    }

    /// Leaves room between each slot and the drawing's edges for the slots beyond it.
    fn pull_in(&mut self, order: &[usize], anchor: usize) {
        let height = |&slot: &usize| self.slots[slot].above + self.slots[slot].below;
        let total: i32 = order.iter().map(height).sum();
        let above =
            order[..anchor].iter().map(height).sum::<i32>() + self.slots[order[anchor]].above;
        self.top = self.top.min(-above);
        self.bottom = self.bottom.max(total - above);
        let mut used = 0;
        for &slot in order {
            let slot = &mut self.slots[slot];
            used += slot.above;
            slot.y = slot.y.max(self.top - SLACK + used).min(self.bottom + SLACK - (total - used));
            used += slot.below;
        }
    }

    /// Removes overlaps, from the users' path or the middle outward.
    fn push_apart(&mut self, order: &[usize]) {
        let spine = order.iter().position(|&slot| self.slots[slot].is_on_spine);
        let anchor = spine.unwrap_or((order.len() - 1) / 2);
        self.pull_in(order, anchor);
        for place in anchor + 1..order.len() {
            let upper = &self.slots[order[place - 1]];
            let limit = upper.y + upper.below;
            let slot = &mut self.slots[order[place]];
            slot.y = slot.y.max(limit + slot.above);
        }
        for place in (0..anchor).rev() {
            let lower = &self.slots[order[place + 1]];
            let limit = lower.y - lower.above;
            let slot = &mut self.slots[order[place]];
            slot.y = slot.y.min(limit - slot.below);
        }
    }

    /// Stacks the labels before a card in the order in which their lines arrive.
    fn stack_entries(&mut self, card: usize) {
        let mut entries = std::mem::take(&mut self.slots[card].entries);
        if entries.len() > 1 {
            sort(&mut entries, &|edge| {
                let from = &self.slots[self.links[edge].from];
                // By band, then by height, then by index.
                ((from.band as i64) << 44) + (i64::from(from.y) << 20) + edge as i64
            });
        }
        let half = (self.cards[card].height + 1) / 2;
        let half_row = |edge: usize| (self.edges[edge].row_height() + 1) / 2;
        let spine = entries.iter().position(|edge| self.spine.contains(edge));
        let middle = spine.unwrap_or(entries.len() / 2);
        let is_centered = spine.is_some() || entries.len() % 2 == 1;
        let center = if is_centered { half_row(entries[middle]) } else { 0 };
        entries.iter().for_each(|&edge| self.links[edge].offset = 0);
        let mut stack = |side: &mut dyn Iterator<Item = &usize>, sign: i32| {
            let mut reach = center;
            for &edge in side {
                let mut offset = reach + half_row(edge);
                // A line that misses the card's side goes around the corner.
                if offset > half - PITCH / 2 {
                    offset = offset.max(half + PITCH);
                }
                let arrival = sign * self.slots[self.links[edge].from].y;
                if spine.is_some() && offset > half && (offset..offset + SLACK).contains(&arrival) {
                    offset = arrival;
                }
                self.links[edge].offset = sign * offset;
                reach = offset + half_row(edge);
            }
            reach.max(half + GAP / 2)
        };
        let above = stack(&mut entries[..middle].iter().rev(), -1);
        let below = stack(&mut entries[middle + usize::from(is_centered)..].iter(), 1);
        let slot = &mut self.slots[card];
        slot.above = above;
        slot.below = below;
        slot.entries = entries;
    }
}

/// Returns each card's column: its call depth, or a later one if that column is full.
fn assign_columns(cards: &[Card], edges: &[Edge], depths: &Depths) -> Vec<usize> {
    let limit = (cards.len() * 2).isqrt().max(5);
    let is_linked = |card: usize| edges.iter().any(|edge| edge.from == card || edge.to == card);
    let mut column_of = depths.of_card.clone();
    let mut counts = vec![0; cards.len() * 2 + 1];
    let mut movable = Vec::new();
    for (card, &column) in column_of.iter().enumerate() {
        let ends_spine = depths.spine.last().is_some_and(|&edge| edges[edge].to == card);
        if ends_spine || edges.iter().any(|edge| edge.from == card) {
            counts[column] += 1;
        } else {
            movable.push(card);
        }
    }
    // The cards with the fewest callers move, since each caller's trunk must follow.
    sort(&mut movable, &|card| -(edges.iter().filter(|edge| edge.to == card).count() as i64));
    for card in movable {
        if !is_linked(card) {
            let peers = (0..cards.len()).filter(|&it| cards[it].group == cards[card].group);
            let columns = peers.filter(|&it| is_linked(it)).map(|it| column_of[it]);
            column_of[card] = columns.min_by_key(|&column| counts[column]).unwrap_or(0);
        }
        while counts[column_of[card]] >= limit {
            column_of[card] += 1;
        }
        counts[column_of[card]] += 1;
    }
    column_of
}
