//! Routes lines through the room between two columns, where each caller gets a vertical track.

use super::{PITCH, Route};

/// The distance from the column on the left to the first track.
const INSET: i32 = 16;

/// Where a line meets a side of the channel.
#[derive(Clone, Copy)]
pub(super) struct Pin {
    pub(super) y: i32,
    pub(super) is_left: bool,
}

/// A vertical line that joins pins of one caller.
#[derive(Clone, Default)]
struct Bar {
    caller: usize,
    left: Vec<i32>,
    right: Vec<i32>,
    /// The height of the line to the caller's other bar, if it needs one for each side.
    bridge: Option<i32>,
    top: i32,
    bottom: i32,
    x: i32,
}

impl Bar {
    fn heights(&self) -> impl Iterator<Item = i32> {
        self.left.iter().chain(&self.right).copied().chain(self.bridge)
    }

    fn measure(&mut self) {
        self.top = self.heights().min().unwrap_or(0);
        self.bottom = self.heights().max().unwrap_or(0);
    }

    /// Whether their level lines would run together if this bar stood on the left of `other`.
    fn must_follow(&self, other: &Self) -> bool {
        self.caller != other.caller
            && self.right.iter().any(|a| other.left.iter().any(|b| (a - b).abs() < PITCH))
    }

    /// Counts the crossings if this bar stands on the left of `other`.
    fn crossings(&self, other: &Self) -> i32 {
        let within = |pins: &[i32], bar: &Self| {
            pins.iter().filter(|y| (bar.top..=bar.bottom).contains(y)).count() as i32
        };
        within(&self.right, other) + within(&other.left, self)
    }
}

#[derive(Clone, Default)]
pub(super) struct Channel {
    bars: Vec<Bar>,
}

impl Channel {
    pub(super) fn add(&mut self, caller: usize, pin: Pin) {
        let index = self.bars.iter().position(|bar| bar.caller == caller).unwrap_or_else(|| {
            self.bars.push(Bar { caller, ..Bar::default() });
            self.bars.len() - 1
        });
        let bar = &mut self.bars[index];
        let side = if pin.is_left { &mut bar.left } else { &mut bar.right };
        if !side.contains(&pin.y) {
            side.push(pin.y);
            bar.measure();
        }
    }

    /// Gives each bar a track on the right of `left`, and returns where the channel ends.
    pub(super) fn arrange(&mut self, left: i32) -> i32 {
        let mut heights: Vec<i32> = self.bars.iter().flat_map(Bar::heights).collect();
        let mut waiting = std::mem::take(&mut self.bars);
        waiting.retain(|bar| bar.top != bar.bottom);
        while !waiting.is_empty() {
            let mut bar = take_leftmost(&mut waiting, &mut heights);
            let is_near = |it: &&Bar| it.top < bar.bottom + PITCH && bar.top < it.bottom + PITCH;
            bar.x = self
                .bars
                .iter()
                .filter(is_near)
                .map(|it| it.x + PITCH)
                .fold(left + INSET, i32::max);
            self.bars.push(bar);
        }
        self.bars.iter().map(|bar| bar.x + PITCH / 2).fold(left + 4, i32::max)
    }

    /// Continues a caller's route from one pin to the height of another.
    pub(super) fn cross(&self, route: &mut Route, caller: usize, from: Pin, to: Pin) {
        let bar_of = |pin: Pin| {
            let mut own = self.bars.iter().filter(|bar| bar.caller == caller);
            if pin.is_left { own.next() } else { own.next_back() }
        };
        if from.y != to.y
            && let Some(first) = bar_of(from)
            && let Some(second) = bar_of(to)
        {
            route.line_to(first.x, from.y);
            if let Some(y) = first.bridge {
                route.line_to(first.x, y);
                route.line_to(second.x, y);
            }
            route.line_to(second.x, to.y);
        }
    }
}

/// Takes the bar that crosses least on the left of the others. If every bar must follow another,
/// it takes the left half of one, with a bridge that is clear of all `heights`.
fn take_leftmost(waiting: &mut Vec<Bar>, heights: &mut Vec<i32>) -> Bar {
    let is_free = |&index: &usize| !waiting.iter().any(|other| waiting[index].must_follow(other));
    let regret = |&index: &usize| -> i32 {
        let bar = &waiting[index];
        waiting.iter().map(|other| (bar.crossings(other) - other.crossings(bar)).max(0)).sum()
    };
    // The limit keeps a channel with hundreds of callers fast.
    if let Some(index) = (0..waiting.len()).filter(is_free).take(16).min_by_key(regret) {
        return waiting.remove(index);
    }
    let blocks = |bar: &Bar| waiting.iter().any(|other| other.must_follow(bar));
    let index = waiting.iter().position(blocks).unwrap_or(0);
    let rest = &mut waiting[index];
    let middle = (rest.top + rest.bottom) / 2;
    let beside = heights.iter().flat_map(|y| [y - PITCH, y + PITCH]);
    let clear = beside.filter(|y| heights.iter().all(|other| (y - other).abs() >= PITCH));
    rest.bridge = clear.min_by_key(|y| (y - middle).abs());
    heights.extend(rest.bridge);
    let mut half = Bar { right: Vec::new(), ..rest.clone() };
    rest.left.clear();
    rest.measure();
    half.measure();
    half
}
