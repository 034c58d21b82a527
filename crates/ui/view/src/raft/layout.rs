//! The layout of the Raft ring in a box of any size: discs if they fit, otherwise small cards.

use super::CLIENT;
use super::ring::{member_radius, on_way, seat};
use crate::geometry::Point;

/// The height of a card.
const CARD_HEIGHT: f64 = 32.0;
/// The diameter below which a disc cannot hold a name, a role and a term.
const DISC_MIN: f64 = 72.0;
/// The width by which the longest label exceeds the one that `on_way` leaves space for.
const MESSAGE_EXCESS: f64 = 48.0;
/// Maximum number of members for which there is space for a tag below each.
const TAGGED_MAX: usize = 5;
/// The width of the longest tag, which a pair of members has to leave at each side.
const TAG_WIDTH: f64 = 164.0;
/// The center of the client's laptop.
const CLIENT_SEAT: Point = Point { x: 46.0, y: 30.0 };
/// Maximum number of messages that stand apart on one route. Further ones cover the last.
const STACKED_MAX: usize = 3;

/// The size and positions of the members, in pixels.
#[derive(Clone, PartialEq, Debug)]
pub struct RingLayout {
    /// The center of each member.
    pub seats: Vec<Point>,
    /// The width and height of a member.
    pub member: (f64, f64),
    /// Whether the members are cards instead of discs.
    pub is_compact: bool,
}

impl RingLayout {
    /// Fits `count` members into a box of `size`. Their longest name has `name_chars` characters.
    pub fn new(count: usize, name_chars: usize, size: (f64, f64)) -> Self {
        let discs = |diameter: f64| {
            // The margins hold the timers, the crown above and the tag below.
            let side = (diameter / 2.0 + 24.0).max(if count == 2 { TAG_WIDTH / 2.0 } else { 0.0 });
            let margins = [side, diameter / 2.0 + 26.0, diameter / 2.0 + 28.0];
            let seats = spread(count, size, margins, 2.2);
            Self { seats, member: (diameter, diameter), is_compact: false }
        };
        let cards = || {
            let width = (60.0 + 7.0 * name_chars as f64).max(88.0);
            let tag = if count <= TAGGED_MAX { 17.0 } else { 6.0 };
            let margins = [width / 2.0 + 8.0, CARD_HEIGHT / 2.0 + 6.0, CARD_HEIGHT / 2.0 + tag];
            let seats = spread(count, size, margins, 5.0);
            Self { seats, member: (width, CARD_HEIGHT), is_compact: true }
        };
        let largest = 2.0 * member_radius(count);
        let mut candidates = [largest, largest.min(DISC_MIN)].into_iter().map(discs);
        candidates.find(|layout| layout.has_room(size)).unwrap_or_else(cards)
    }

    /// Fits the members into the box as `new` does, but keeps the client's corner free.
    #[doc(hidden)]
    pub fn beside_client(count: usize, name_chars: usize, (width, height): (f64, f64)) -> Self {
        let corner = match count {
            // A triangle leaves the corner free.
            0 | 1 | 3 => Point::default(),
            2 | 4 | 5 if height >= 300.0 => Point::default(),
            _ if width >= 450.0 => Point { x: 76.0, y: 0.0 },
            _ => Point { x: 0.0, y: (height - 150.0).clamp(0.0, 44.0) },
        };
        let mut layout = Self::new(count, name_chars, (width - corner.x, height - corner.y));
        for seat in &mut layout.seats {
            seat.x += corner.x;
            seat.y += corner.y;
        }
        layout
    }

    /// Returns where a message waits between two steps: just past the middle of its route, clear of
    /// the opposite direction, and ahead of the `later` messages that follow it.
    #[doc(hidden)]
    pub fn resting_place(&self, route: (usize, usize), later: usize) -> Point {
        let from = self.seat(route.0);
        let to = self.seat(route.1);
        let direction = self.direction(route);
        let is_steep = direction.y.abs() > 0.5;
        let distance = 12.0 + 23.0 * later.min(STACKED_MAX - 1) as f64;
        let down = distance.copysign(if is_steep { direction.y } else { direction.x });
        let right = if is_steep { down * direction.x / direction.y } else { 0.0 };
        Point { x: (from.x + to.x) / 2.0 + right, y: (from.y + to.y) / 2.0 + down }
    }

    /// Returns whether discs lie inside a box of `size`, far enough apart.
    fn has_room(&self, (_, height): (f64, f64)) -> bool {
        let diameter = self.member.0;
        // The gap holds two timers and, in a ring with tags, a message beside a tag.
        let gap = if self.seats.len() <= TAGGED_MAX { 60.0 } else { 28.0 };
        let is_apart = |(at, one): (usize, &Point)| {
            self.seats[..at].iter().all(|other| one.distance(*other) >= diameter + gap)
        };
        height >= diameter + 54.0 && self.seats.iter().enumerate().all(is_apart)
    }

    /// Returns the center of member `at`, or the origin if there is no such member.
    pub fn seat(&self, at: usize) -> Point {
        match at {
            CLIENT => CLIENT_SEAT,
            _ => self.seats.get(at).copied().unwrap_or_default(),
        }
    }

    /// Returns the unit vector from one member to another.
    pub fn direction(&self, (from, to): (usize, usize)) -> Point {
        let from = self.seat(from);
        let to = self.seat(to);
        let length = from.distance(to).max(1.0);
        Point { x: (to.x - from.x) / length, y: (to.y - from.y) / length }
    }

    /// Returns the position of a message at `fraction` of its way between two members.
    pub fn message(&self, (from, to): (usize, usize), fraction: f64) -> Point {
        let ends = (self.seat(from), self.seat(to));
        let (width, height) = self.member;
        // Cards and messages reach further sideways than up and down.
        let sideways = (ends.1.x - ends.0.x).abs() / ends.0.distance(ends.1).max(1.0);
        on_way(ends, (height + (width + MESSAGE_EXCESS - height) * sideways) / 2.0, fraction)
    }
}

/// Stretches the ring over a box of `size`, inside the margins at its sides, top and bottom. The
/// ring stays at most `aspect_max` times as wide as high, and never higher than wide.
fn spread(count: usize, size: (f64, f64), margins: [f64; 3], aspect_max: f64) -> Vec<Point> {
    const HEIGHT_MAX: f64 = 300.0;
    let [side, top, bottom] = margins;
    let free = ((size.0 - 2.0 * side).max(0.0), (size.1 - top - bottom).max(0.0));
    let height = free.1.min(free.0).min(HEIGHT_MAX);
    // A triangle looks like one only if it is not much wider than high.
    let aspect_max = if count <= 3 { aspect_max * 0.95 } else { aspect_max };
    let width = free.0.min(height * aspect_max);
    let seats = || (0..count).map(|at| seat(at, count));
    // Returns a coordinate's place within the ring's extent, from -0.5 to 0.5.
    let place = |of: fn(Point) -> f64, point: Point| {
        let least = seats().map(of).fold(f64::MAX, f64::min);
        let most = seats().map(of).fold(f64::MIN, f64::max);
        (of(point) - (least + most) / 2.0) / (most - least).max(1.0)
    };
    let stretched = |point| Point {
        x: (size.0 / 2.0 + width * place(|it| it.x, point)).round(),
        y: (top + free.1 / 2.0 + height * place(|it| it.y, point)).round(),
    };
    seats().map(stretched).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn members_stay_inside_the_box_and_apart() {
        let sizes =
            [(374.0, 132.0), (344.0, 190.0), (366.0, 380.0), (520.0, 250.0), (900.0, 600.0)];
        for (size, count) in sizes.into_iter().flat_map(|size| (1..=7).map(move |n| (size, n))) {
            let layout = RingLayout::new(count, 2, size);
            let (width, height) = layout.member;
            for (at, one) in layout.seats.iter().enumerate() {
                let is_inside =
                    |center: f64, half: f64, end: f64| center >= half && center + half <= end;
                assert!(is_inside(one.x, width / 2.0, size.0), "{size:?} {layout:?}");
                assert!(is_inside(one.y, height / 2.0, size.1), "{size:?} {layout:?}");
                for other in &layout.seats[..at] {
                    let is_apart =
                        (one.x - other.x).abs() > width || (one.y - other.y).abs() > height;
                    assert!(is_apart, "{size:?} {layout:?}");
                }
            }
        }
    }

    #[test]
    fn discs_shrink_before_they_become_cards() {
        let member = |height| RingLayout::new(3, 8, (520.0, height)).member;
        assert_eq!([400.0, 230.0, 150.0].map(member), [(92.0, 92.0), (72.0, 72.0), (116.0, 32.0)]);
    }
}
