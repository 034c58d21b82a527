//! The learner's progress in the course, as it is stored on the device and saved as a file.
//!
//! ```text
//! orrery-progress 1
//! solved roles
//! shown keys
//! exam 1798300000000 closed-shop=solved image-pull
//! ```
//!
//! Invariant: a text that does not parse is an error as a whole, so that it can be set aside.

use std::collections::BTreeMap;

use smol_str::SmolStr;

use crate::editor::ExampleView;
use crate::player::Outcome;

/// The first line of the format.
pub const HEADER: &str = "orrery-progress 1";
/// The number of challenges in an exam.
pub const EXAM_TASKS: usize = 12;
/// The duration of an exam in milliseconds.
pub const EXAM_MS: u64 = 60 * 60 * 1000;
/// Maximum number of lessons that a progress holds.
const LESSONS_MAX: usize = 2000;

/// What the learner has done.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Progress {
    /// The best outcome of each lesson and challenge, by name.
    pub outcomes: BTreeMap<SmolStr, Outcome>,
    /// The exam that is running or was taken last.
    pub exam: Option<Exam>,
}

/// A timed exam.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Exam {
    /// The Unix time in milliseconds at which it ends.
    pub ends: u64,
    /// Its challenges, each with whether it was graded as solved.
    pub tasks: Vec<(SmolStr, bool)>,
}

impl Progress {
    /// Parses the stored form; `None` if it is damaged.
    pub fn parse(text: &str) -> Option<Self> {
        let mut lines = text.lines().map(str::trim).filter(|line| !line.is_empty());
        lines.next().filter(|line| *line == HEADER)?;
        let mut progress = Self::default();
        for line in lines {
            match line.split(' ').collect::<Vec<_>>()[..] {
                _ if progress.outcomes.len() == LESSONS_MAX => return None,
                ["solved", name] => progress.note(name, Outcome::Solved),
                ["shown", name] => progress.note(name, Outcome::Shown),
                ["exam", ends, ref tasks @ ..] if tasks.len() <= EXAM_TASKS => {
                    let task = |it: &&str| match it.strip_suffix("=solved") {
                        Some(name) => (name.into(), true),
                        None => ((*it).into(), false),
                    };
                    let tasks = tasks.iter().map(task).collect();
                    progress.exam = Some(Exam { ends: ends.parse().ok()?, tasks });
                }
                _ => return None,
            }
        }
        Some(progress)
    }

    /// Returns the stored form.
    pub fn to_text(&self) -> String {
        let mut text = format!("{HEADER}\n");
        for (name, outcome) in &self.outcomes {
            let word = if *outcome == Outcome::Solved { "solved" } else { "shown" };
            text.extend([word, " ", name, "\n"]);
        }
        if let Some(Exam { ends, tasks }) = &self.exam {
            text += &format!("exam {ends}");
            for (name, is_solved) in tasks {
                text.extend([" ", name, if *is_solved { "=solved" } else { "" }]);
            }
            text.push('\n');
        }
        text
    }

    /// Returns the best outcome of a lesson, and of those that were merged into it.
    pub fn outcome_of(&self, lesson: &ExampleView) -> Option<Outcome> {
        let names = lesson.merged.iter().chain([&lesson.id]);
        names.filter_map(|name| self.outcomes.get(name).copied()).max()
    }

    /// Records an outcome, unless a better one is known.
    pub fn note(&mut self, name: &str, outcome: Outcome) {
        let best = self.outcomes.entry(name.into()).or_insert(outcome);
        *best = outcome.max(*best);
    }

    /// Adds what another progress has achieved.
    pub fn merge(&mut self, other: Self) {
        other.outcomes.iter().for_each(|(name, outcome)| self.note(name, *outcome));
        self.exam = match (self.exam.take(), other.exam) {
            (Some(own), Some(other)) => Some(own.merged(other)),
            (own, other) => own.or(other),
        };
    }

    /// Returns the exam if it is running at the Unix time `now`.
    pub fn running_exam(&self, now: u64) -> Option<&Exam> {
        self.exam.as_ref().filter(|exam| now < exam.ends && exam.tasks.iter().any(|it| !it.1))
    }
}

impl Exam {
    /// Returns its challenges, which tell it from other exams.
    pub fn names(&self) -> Vec<SmolStr> {
        self.tasks.iter().map(|(name, _)| name.clone()).collect()
    }

    /// Returns the later of two exams. Two copies of one exam end when the first has ended.
    fn merged(mut self, other: Self) -> Self {
        if self.names() != other.names() {
            return if other.ends > self.ends { other } else { self };
        }
        self.ends = self.ends.min(other.ends);
        self.tasks.iter_mut().zip(other.tasks).for_each(|(own, other)| own.1 |= other.1);
        self
    }
}

/// Returns the index of the challenge of the day among `count`, for the Unix time `now`. Each has
/// its turn before any repeats.
pub fn challenge_of_the_day(count: usize, now: u64) -> Option<usize> {
    const DAY_MS: u64 = 24 * 60 * 60 * 1000;
    // A prime stride changes the topic from day to day.
    (now / DAY_MS * 97).checked_rem(count as u64).map(|at| at as usize)
}

#[cfg(test)]
mod tests {
    use super::*;

    const STORED: &str = "orrery-progress 1\nshown keys\nsolved roles\nexam 5000 a=solved b\n";

    #[test]
    fn the_stored_form_keeps_its_meaning() {
        let mut progress = Progress::parse(STORED).unwrap();
        assert_eq!(progress.to_text(), STORED);
        assert!(progress.running_exam(4999).is_some() && progress.running_exam(5000).is_none());
        progress.merge(Progress::parse("orrery-progress 1\r\nsolved keys\r\nshown roles").unwrap());
        assert!(progress.outcomes.values().all(|outcome| *outcome == Outcome::Solved));
    }

    #[test]
    fn a_stale_tab_neither_reopens_an_exam_nor_replaces_a_later_one() {
        for (other, merged) in [
            ("exam 9000 a b=solved", "exam 5000 a=solved b=solved"),
            ("exam 9000 c", "exam 9000 c"),
            ("exam 1000 c", "exam 5000 a=solved b"),
        ] {
            let mut progress = Progress::parse(STORED).unwrap();
            progress.merge(Progress::parse(&format!("{HEADER}\n{other}")).unwrap());
            assert_eq!(progress.to_text().lines().last(), Some(merged));
        }
    }

    #[test]
    fn damaged_progress_is_refused_as_a_whole() {
        for text in [
            "",
            "solved a",
            "orrery-progress 2\n",
            &format!("{STORED}solved"),
            &format!("{STORED}exam x"),
        ] {
            assert_eq!(Progress::parse(text), None, "{text}");
        }
    }

    #[test]
    fn every_challenge_gets_a_day() {
        let days = (0..30).filter_map(|day| challenge_of_the_day(30, day * 86_400_000));
        assert_eq!(days.collect::<std::collections::BTreeSet<_>>().len(), 30);
        assert_eq!(challenge_of_the_day(0, 1), None);
    }
}
