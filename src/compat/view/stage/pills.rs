//! Collision avoidance for the labels (pills) of messages in flight.

use super::layout::StageLayout;
use super::path::Path;
use super::{Point, Rect};
use orrery_view::order;
use orrery_view::subject::MessageId;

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
        let dx = next.x - here.x;
        let dy = next.y - here.y;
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

/// Moves labels off the cards and off each other. Only a message within a card stays on it.
pub fn arrange(mut pills: Vec<Pill>, layout: &StageLayout) -> Vec<Pill> {
    let masters = layout.masters.first().map(|master| master.card).unwrap_or_default();
    let workers_y = layout.workers.first().map_or(layout.height, |card| card.y);
    for pill in &mut pills {
        if (masters.bottom()..=workers_y).contains(&pill.at.y) {
            let half = PILL_H / 2.0;
            pill.at.y = pill.at.y.max(masters.bottom() + half).min(workers_y - half);
        } else if pill.at.y <= masters.y {
            pill.at.y = pill.at.y.min(masters.y - PILL_H / 2.0).max(PILL_H / 2.0);
        }
    }
    let row = |y: f64, end: f64| Rect::new(0.0, y, layout.width, end - y);
    // A tight stage has too little space above the masters, so a label may cover their top edge.
    let cards = [row(masters.y + 7.0, masters.bottom()), row(workers_y, layout.height)];
    separate(pills, layout.width, &cards)
}

/// Shifts labels so that none overlap, and none moves onto `cards`; older messages keep their
/// position. A label with no free position is not shifted, since there are then too many to read.
pub fn separate(mut pills: Vec<Pill>, width: f64, cards: &[Rect]) -> Vec<Pill> {
    const SHIFTS: [f64; 5] = [0.0, 1.0, -1.0, 2.0, -2.0];
    order::sort_by_key(&mut pills, |pill| pill.id);
    let mut taken: Vec<Rect> = Vec::with_capacity(pills.len());
    for pill in &mut pills {
        let rect = |column: f64, line: f64| {
            let x = pill.at.x + (column - 0.5) * pill.width + column * 8.0;
            let y = pill.at.y + line * (PILL_H + 2.0) - PILL_H / 2.0;
            Rect::new(x.min(width - pill.width - 2.0).max(2.0), y, pill.width, PILL_H)
        };
        let own = rect(0.0, 0.0);
        let is_free = |rect: &Rect| {
            let avoided = cards.iter().filter(|card| !card.overlaps(&own));
            rect.y >= 0.0 && !taken.iter().chain(avoided).any(|other| rect.overlaps(other))
        };
        let mut places = SHIFTS.into_iter().flat_map(|column| SHIFTS.map(|it| rect(column, it)));
        let placed = places.find(is_free).unwrap_or(own);
        pill.at = placed.centre();
        taken.push(placed);
    }
    pills
}

#[deprecated(note = "use `arrange`, which also avoids the cards")]
pub fn declutter(pills: Vec<Pill>, width: f64) -> Vec<Pill> {
    separate(pills, width, &[])
}

#[cfg(test)]
mod tests {
    use super::super::layout::StageInput;
    use super::*;

    fn pill(id: u64, x: f64, y: f64) -> Pill {
        Pill { id: MessageId::UnderWay(id), at: Point::new(x, y), width: 80.0 }
    }

    #[test]
    fn newer_labels_move_away_from_older_ones() {
        let placed = separate(vec![pill(2, 110.0, 50.0), pill(1, 100.0, 50.0)], 400.0, &[]);
        assert_eq!(placed[0].at, Point::new(100.0, 50.0));
        assert_eq!(placed[1].at, Point::new(110.0, 72.0));
    }

    #[test]
    fn labels_stay_on_the_stage() {
        let placed = separate(vec![pill(1, 3.0, 5.0), pill(2, 399.0, 90.0)], 400.0, &[]);
        assert_eq!(placed[0].at.x, 42.0);
        assert_eq!(placed[1].at.x, 358.0);
    }

    #[test]
    fn labels_between_hosts_cover_no_card() {
        let input = StageInput {
            width: 390.0,
            height: 250.0,
            masters: 3,
            workers: 3,
            ..StageInput::default()
        };
        let layout = StageLayout::new(&StageInput { has_components: true, ..input });
        let top = layout.masters[0].card.bottom();
        let bottom = layout.workers[0].y;
        let pills = vec![pill(1, 195.0, top), pill(2, 195.0, top), pill(3, 195.0, bottom)];
        let placed = arrange(pills, &layout);
        for pill in &placed {
            assert!(pill.at.y - PILL_H / 2.0 >= top && pill.at.y + PILL_H / 2.0 <= bottom);
        }
        assert!((placed[0].at.x - placed[1].at.x).abs() >= placed[0].width);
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
