//! The places of the blocks' numbers on the timeline.

use std::time::Duration;

/// The least distance between two numbers, in percent of the timeline.
const DISTANCE_MIN: usize = 10;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Mark {
    /// The block's number; `None` where that of a later block would cover it.
    pub number: Option<usize>,
    pub percent: usize,
}

/// Returns the place of `time` on a timeline that ends at `end`.
pub fn percent(time: Duration, end: Duration) -> usize {
    (time.as_secs_f64() * 100.0 / end.as_secs_f64().max(0.001)).round().min(100.0) as usize
}

/// Places the start times and numbers of blocks, which come latest first.
pub fn marks(starts: &[(Duration, usize)], end: Duration) -> Vec<Mark> {
    let mut marks: Vec<Mark> = Vec::new();
    for &(time, number) in starts {
        let percent = percent(time, end);
        let neighbor = marks.iter().rfind(|mark| mark.number.is_some());
        let has_room = neighbor.is_none_or(|mark| mark.percent >= percent + DISTANCE_MIN);
        marks.push(Mark { number: has_room.then_some(number), percent });
    }
    marks
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn of_two_close_blocks_the_later_keeps_its_number() {
        let at = Duration::from_secs;
        let marks = marks(&[(at(49), 3), (at(48), 2), (at(0), 1)], at(50));
        let places: Vec<_> = marks.iter().map(|mark| (mark.number, mark.percent)).collect();
        assert_eq!(places, [(Some(3), 98), (None, 96), (Some(1), 0)]);
    }
}
