//! A compact index of the step positions for one step size.

use orrery_sim::Log;

/// The number of positions in a [`Word`].
const WIDTH: u64 = 32;

/// A set of positions, as a bitmap without its empty words. There may be dozens of steps per pod,
/// and none is ever evicted.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Steps {
    /// The words before `last`, in ascending order.
    words: Log<Word>,
    /// The word of the last step, or an empty one.
    last: Word,
}

/// The steps among [`WIDTH`] consecutive positions. The low bits are theirs, and the others hold
/// the first position divided by the width.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
struct Word(u64);

impl Word {
    /// Returns the word that has only `position`.
    fn of(position: u64) -> Self {
        Self((position / WIDTH) << WIDTH | 1 << (position % WIDTH))
    }

    fn start(self) -> u64 {
        (self.0 >> WIDTH) * WIDTH
    }

    fn positions(self) -> impl DoubleEndedIterator<Item = u64> {
        (0..WIDTH).filter(move |bit| self.0 >> bit & 1 == 1).map(move |bit| self.start() + bit)
    }
}

impl Steps {
    /// Adds `position`, which must not be before the last step.
    #[inline]
    pub(crate) fn push(&mut self, position: u64) {
        let word = Word::of(position);
        if word.0 >> WIDTH == self.last.0 >> WIDTH {
            self.last.0 |= word.0;
        } else {
            self.begin(position);
        }
    }

    #[inline(never)]
    fn begin(&mut self, position: u64) {
        let word = Word::of(position);
        assert!(position - word.start() < WIDTH, "the position does not fit a word");
        let full = std::mem::replace(&mut self.last, word);
        if full != Word::default() {
            self.words.push(full);
        }
    }

    /// Returns the first step after `position`.
    pub(crate) fn after(&self, position: u64) -> Option<u64> {
        let words = self.words.range(self.words_before(position)..self.words.end());
        words.chain([&self.last]).flat_map(|word| word.positions()).find(|step| *step > position)
    }

    /// Returns the last step before `position`.
    pub(crate) fn before(&self, position: u64) -> Option<u64> {
        let words = self.words.range(0..self.words_before(position) + 1);
        words.chain([&self.last]).flat_map(|word| word.positions()).rfind(|step| *step < position)
    }

    pub(crate) fn contains(&self, position: u64) -> bool {
        let word = self.words.get(self.words_before(position)).unwrap_or(&self.last);
        word.positions().any(|step| step == position)
    }

    /// Removes all steps at or after `position`.
    pub(crate) fn cut(&mut self, position: u64) {
        // The words that may keep steps or become the last are taken off and added again.
        let intact = self.words_before(position).saturating_sub(1);
        let words = self.words.range(intact..intact + 2).chain([&self.last]);
        let steps = words.flat_map(|word| word.positions());
        let kept: Vec<u64> = steps.filter(|step| *step < position).collect();
        self.words.cut_back(intact);
        self.last = Word::default();
        kept.into_iter().for_each(|step| self.push(step));
    }

    /// Returns the number of words in `words` that end before `position`.
    fn words_before(&self, position: u64) -> u64 {
        self.words.partition_point(|word| word.start() + WIDTH <= position)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[should_panic(expected = "does not fit")]
    fn a_position_does_not_wrap() {
        let mut steps = Steps::default();
        steps.push((WIDTH << WIDTH) - 1);
        steps.push(WIDTH << WIDTH);
    }

    #[test]
    fn finds_steps_within_and_across_words() {
        let positions =
            [0, 1, 31, 32, 64, 65_535, 65_536, 65_540, 400_000, 5_000_000_000, 5_000_000_001];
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
        let all = [0, 1, 31, 32, 63, 64, 200, 201, 900];
        for position in 0..1000 {
            let mut steps = filled(&all);
            steps.cut(position);
            assert_eq!(steps, filled(&all[..all.partition_point(|step| *step < position)]));
        }
        steps.cut(0);
        assert_eq!(steps, Steps::default());
    }
}
