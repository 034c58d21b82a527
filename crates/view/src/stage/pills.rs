//! Collision avoidance for the labels (pills) of messages in flight.

use super::path::Path;
use super::{Point, Rect};
use crate::order;
use crate::subject::MessageId;

/// The height of a label.
pub const PILL_H: f64 = 20.0;

/// A label to position.
#[derive(Clone, PartialEq, Debug)]
pub struct Pill {
    pub id: MessageId,
    /// The label's center.
    pub at: Point,
    pub width: f64,
}

/// Returns the width of the label for `text`, including its arrow.
pub fn pill_width(text: &str) -> f64 {
    text.chars().count() as f64 * super::label::LETTER_PX + 32.0
}

/// A message's direction of travel, for the arrow on its label.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Heading {
    Left,
    Right,
    Up,
    Down,
}

impl Heading {
    /// Returns the heading at `fraction` of `path`.
    pub fn along(path: &Path, fraction: f64) -> Self {
        let here = path.at((fraction - 0.01).max(0.0));
        let next = path.at((fraction + 0.01).min(1.0));
        let (dx, dy) = (next.x - here.x, next.y - here.y);
        match (dx.abs() >= dy.abs(), dx >= 0.0, dy >= 0.0) {
            (true, true, _) => Self::Right,
            (true, false, _) => Self::Left,
            (false, _, true) => Self::Down,
            (false, _, false) => Self::Up,
        }
    }

    /// Returns the clockwise rotation in degrees for an arrow that points right.
    pub const fn degrees(self) -> u32 {
        match self {
            Self::Right => 0,
            Self::Down => 90,
            Self::Left => 180,
            Self::Up => 270,
        }
    }
}

/// Shifts labels up or down so that none overlap; older messages keep their position. A label with
/// no free position is not shifted, since there are then too many to read anyway.
pub fn declutter(mut pills: Vec<Pill>, width: f64) -> Vec<Pill> {
    const SHIFTS: [f64; 5] = [0.0, 1.0, -1.0, 2.0, -2.0];
    order::sort_by_key(&mut pills, |pill| pill.id);
    let mut taken: Vec<Rect> = Vec::with_capacity(pills.len());
    for pill in &mut pills {
        let half = pill.width / 2.0;
        pill.at.x = pill.at.x.clamp(half + 2.0, (width - half - 2.0).max(half + 2.0));
        let rect = |shift: f64| {
            let y = pill.at.y + shift * (PILL_H + 2.0);
            Rect::new(pill.at.x - half, y - PILL_H / 2.0, pill.width, PILL_H)
        };
        let free = (SHIFTS.into_iter())
            .map(rect)
            .find(|rect| rect.y >= 0.0 && !taken.iter().any(|other| rect.overlaps(other)));
        let placed = free.unwrap_or_else(|| rect(0.0));
        pill.at.y = placed.y + PILL_H / 2.0;
        taken.push(placed);
    }
    pills
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pill(id: u64, x: f64, y: f64) -> Pill {
        Pill { id: MessageId::UnderWay(id), at: Point::new(x, y), width: 80.0 }
    }

    #[test]
    fn newer_labels_move_away_from_older_ones() {
        let placed = declutter(vec![pill(2, 110.0, 50.0), pill(1, 100.0, 50.0)], 400.0);
        assert_eq!(placed[0].at, Point::new(100.0, 50.0));
        assert_eq!(placed[1].at, Point::new(110.0, 72.0));
    }

    #[test]
    fn labels_stay_on_the_stage() {
        let placed = declutter(vec![pill(1, 3.0, 5.0), pill(2, 399.0, 90.0)], 400.0);
        assert_eq!(placed[0].at.x, 42.0);
        assert_eq!(placed[1].at.x, 358.0);
    }

    #[test]
    fn the_arrow_points_where_the_message_goes() {
        let path =
            Path::through(&[Point::new(0.0, 0.0), Point::new(0.0, 50.0), Point::new(-50.0, 50.0)]);
        assert_eq!(Heading::along(&path, 0.2), Heading::Down);
        assert_eq!(Heading::along(&path, 0.8), Heading::Left);
        assert_eq!(Heading::along(&path.reversed(), 0.9), Heading::Up);
    }
}
