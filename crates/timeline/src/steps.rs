//! A compact index of the step positions for one step size.

use orrery_sim::Log;

/// Positions in ascending order. There may be dozens per pod and none is ever evicted, so each is
/// stored as a two-byte offset from the start of its bucket.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Steps {
    offsets: Log<u16>,
    buckets: Log<Bucket>,
    /// The last position, which saves reading both logs for each new one.
    last: Option<u64>,
}

/// An aligned range of 65,536 positions that contains at least one step.
#[derive(Clone, Copy, PartialEq, Debug)]
struct Bucket {
    /// The first position in the range.
    start: u64,
    /// The index in `offsets` of this bucket's first step.
    first: u64,
}

impl Steps {
    /// Appends `position`, unless it equals the last one.
    pub(crate) fn push(&mut self, position: u64) {
        let (last, start) = (self.last.replace(position), bucket_start(position));
        if last.map(bucket_start) != Some(start) {
            self.buckets.push(Bucket { start, first: self.offsets.end() });
        }
        if last != Some(position) {
            self.offsets.push((position - start) as u16);
        }
    }

    /// Returns the first step after `position`.
    pub(crate) fn after(&self, position: u64) -> Option<u64> {
        self.at(self.first_from(position + 1))
    }

    /// Returns the last step before `position`.
    pub(crate) fn before(&self, position: u64) -> Option<u64> {
        self.at(self.first_from(position).checked_sub(1)?)
    }

    pub(crate) fn contains(&self, position: u64) -> bool {
        self.at(self.first_from(position)) == Some(position)
    }

    /// Removes all steps at or after `position`.
    pub(crate) fn cut(&mut self, position: u64) {
        let end = self.first_from(position);
        self.offsets.cut_back(end);
        self.buckets.cut_back(self.buckets.partition_point(|bucket| bucket.first < end));
        self.last = end.checked_sub(1).and_then(|last| self.at(last));
    }

    fn at(&self, index: u64) -> Option<u64> {
        let offset = self.offsets.get(index)?;
        let next = self.buckets.partition_point(|bucket| bucket.first <= index);
        Some(self.buckets.get(next - 1)?.start + u64::from(*offset))
    }

    /// Returns the index of the first step at or after `position`.
    fn first_from(&self, position: u64) -> u64 {
        let start = bucket_start(position);
        let at = self.buckets.partition_point(|bucket| bucket.start < start);
        let begin = |at| self.buckets.get(at).map_or(self.offsets.end(), |it| it.first);
        match self.buckets.get(at) {
            Some(bucket) if bucket.start == start => {
                let is_before = |offset: &u16| start + u64::from(*offset) < position;
                self.offsets.partition_point_in(begin(at)..begin(at + 1), is_before)
            }
            _ => begin(at),
        }
    }
}

fn bucket_start(position: u64) -> u64 {
    position & !u64::from(u16::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_steps_within_and_across_buckets() {
        let positions = [0, 1, 65_535, 65_536, 65_540, 400_000, 5_000_000_000, 5_000_000_001];
        let mut steps = Steps::default();
        positions.iter().for_each(|position| (0..2).for_each(|_| steps.push(*position)));
        let around = positions.iter().flat_map(|it| it.saturating_sub(1)..it + 2);
        for position in around.chain([70_000, 300_000]) {
            let after = positions.iter().find(|step| **step > position);
            let before = positions.iter().rev().find(|step| **step < position);
            assert_eq!(steps.after(position), after.copied(), "after {position}");
            assert_eq!(steps.before(position), before.copied(), "before {position}");
            assert_eq!(steps.contains(position), positions.contains(&position), "{position}");
        }
    }

    #[test]
    fn steps_can_be_pushed_after_a_cut() {
        let filled = |steps: &[u64]| {
            let mut all = Steps::default();
            steps.iter().for_each(|step| all.push(*step));
            all
        };
        let mut steps = filled(&[3, 70_000, 70_001, 900_000]);
        steps.cut(70_001);
        assert_eq!(steps, filled(&[3, 70_000]));
        steps.push(80_000);
        assert_eq!((steps.after(70_000), steps.before(80_000)), (Some(80_000), Some(70_000)));
        steps.cut(0);
        assert_eq!(steps, Steps::default());
    }
}
