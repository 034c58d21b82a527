//! The places of the blocks' numbers on the timeline.

use std::ops::Range;
use std::time::Duration;

/// The least distance between two numbers, in percent of the timeline.
const DISTANCE_MIN: usize = 10;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Mark {
    /// The block's number; `None` where that of a later block would cover it.
    pub number: Option<usize>,
    pub percent: usize,
}

/// Returns the place of `time` on a timeline that shows `span`.
pub fn percent(time: Duration, span: &Range<Duration>) -> usize {
    let offset = |time: Duration| time.saturating_sub(span.start).as_secs_f64();
    (offset(time) * 100.0 / offset(span.end).max(0.001)).round().min(100.0) as usize
}

/// Places the start times and numbers of blocks, which come latest first.
pub fn marks(starts: &[(Duration, usize)], span: &Range<Duration>) -> Vec<Mark> {
    let mut marks: Vec<Mark> = Vec::new();
    for &(time, number) in starts {
        let percent = percent(time, span);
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
        let marks = marks(&[(at(69), 3), (at(68), 2), (at(20), 1)], &(at(20)..at(70)));
        let places: Vec<_> = marks.iter().map(|mark| (mark.number, mark.percent)).collect();
        assert_eq!(places, [(Some(3), 98), (None, 96), (Some(1), 0)]);
    }
}
