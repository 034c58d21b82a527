//! What observers read about all steady traffic so far: counts over time, and the latest results.
//!
//! Invariant: its size is bounded, and no count is sampled. An older failure is found by rewinding.

use std::collections::VecDeque;
use std::net::Ipv4Addr;
use std::sync::Arc;

use super::Failure;
use orrery_sim::{Duration, Time};

/// The first length of a period. It doubles whenever there would be more than `PERIODS_MAX`.
const PERIOD_MIN: Duration = Duration::from_millis(500);
const PERIODS_MAX: usize = 1024;
/// The number of earlier failures that are kept beside those of the present instant.
const FAILURES_KEPT: usize = 64;
/// The number of answers that are kept, and the least time between two of them.
const ANSWERS_KEPT: usize = 16;
const ANSWER_GAP: Duration = Duration::from_millis(110);

/// The results of one period. A failure counts at its [`Failure::moment`].
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct Period {
    pub answered: u32,
    pub failed: u32,
    /// The number of one of its earliest failures.
    pub first_failure: Option<u64>,
}

#[derive(Clone, Default, Debug)]
#[non_exhaustive]
pub struct History {
    /// The start of the first period.
    pub start: Time,
    doublings: u32,
    pub periods: Vec<Period>,
    /// The number of failures so far, which is also the number of the latest.
    pub failed: u64,
    /// The latest failures, oldest first.
    pub failures: VecDeque<Arc<Failure>>,
    /// A sample of the latest answers: the time, and the address of the pod.
    pub answers: VecDeque<(Time, Ipv4Addr)>,
}

impl History {
    /// Returns the length of a period.
    pub fn period(&self) -> Duration {
        PERIOD_MIN * (1 << self.doublings)
    }

    /// Returns the failure with a number, counted from 1, if it is among the latest.
    pub fn failure(&self, number: u64) -> Option<&Arc<Failure>> {
        self.failures.iter().nth_back(usize::try_from(self.failed.checked_sub(number)?).ok()?)
    }

    pub(super) fn add_answer(&mut self, now: Time, pod: Option<Ipv4Addr>) {
        let period = self.period_at(now);
        period.answered = period.answered.saturating_add(1);
        if self.answers.back().is_none_or(|(last, _)| now >= *last + ANSWER_GAP) {
            if self.answers.len() == ANSWERS_KEPT {
                self.answers.pop_front();
            }
            self.answers.extend(pod.map(|pod| (now, pod)));
        }
    }

    pub(super) fn add_failure(&mut self, failure: Arc<Failure>) {
        let now = failure.ended;
        self.failed += 1;
        let number = self.failed;
        let period = self.period_at(failure.moment());
        period.failed = period.failed.saturating_add(1);
        period.first_failure.get_or_insert(number);
        self.failures.push_back(failure);
        while self.failures.len() > FAILURES_KEPT && self.failures[0].ended < now {
            self.failures.pop_front();
        }
    }

    /// Starts the first period, unless there is one.
    pub(super) fn begin(&mut self, now: Time) {
        if self.periods.is_empty() {
            (self.start, self.periods) = (now, vec![Period::default()]);
        }
    }

    fn period_at(&mut self, now: Time) -> &mut Period {
        loop {
            let at = now.since(self.start).as_micros() / self.period().as_micros();
            if let Some(at) = usize::try_from(at).ok().filter(|at| *at < PERIODS_MAX) {
                self.periods.resize(self.periods.len().max(at + 1), Period::default());
                return &mut self.periods[at];
            }
            let add = |a: Period, b: &Period| Period {
                answered: a.answered.saturating_add(b.answered),
                failed: a.failed.saturating_add(b.failed),
                first_failure: a.first_failure.or(b.first_failure),
            };
            let pairs = self.periods.chunks(2);
            self.periods = pairs.map(|pair| pair.iter().fold(Period::default(), add)).collect();
            self.doublings += 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_day_of_answers_is_counted_in_bounded_space() {
        let mut history = History::default();
        for second in 0..86_400 {
            history.add_answer(Time::from_micros(second * 1_000_000), Some(Ipv4Addr::LOCALHOST));
        }
        assert_eq!(history.periods.iter().map(|it| it.answered).sum::<u32>(), 86_400);
        assert_eq!((history.periods.len(), history.period().as_secs()), (675, 128));
        assert_eq!(history.answers.len(), ANSWERS_KEPT);
    }
}
