//! One engine's part in a test that several engines play without shared memory.
//!
//! Each has a whole copy of the test, and takes the same steps in the same order. Only the runs are
//! shared out: an engine gets the outcome of each from the one that has played it.
//!
//! Invariant: a copy that has every outcome equals a test that has played every run itself.

use std::collections::VecDeque;

use serde::{Deserialize, Serialize};

use super::StressTest;
use super::observer::Outcome;
use super::trial::Trial;

/// The result of a run, as one engine passes it to the others.
#[derive(Serialize, Deserialize)]
pub struct Played {
    trial: usize,
    run: usize,
    outcome: Option<Outcome>,
}

/// The trial whose outcomes a copy waits for. Its runs are ordered by disruption, then by seed.
pub struct OpenTrial {
    /// Its place among the trials, which is the same in every copy.
    pub number: usize,
    pub seeds: usize,
    pub runs: usize,
    /// Whether each run of a seed continues the one before.
    pub is_chained: bool,
}

/// A copy of a test.
pub struct SharedTest {
    pub test: StressTest,
    /// The results that their trials have not taken yet, in the order of the trials.
    inbox: VecDeque<Played>,
    /// The number of trials that have been opened.
    opened: usize,
}

impl StressTest {
    /// Returns the trial whose run `advance` would play; `None` if it would do other work.
    fn trial_in_turn(&mut self) -> Option<&mut Trial> {
        if let Some(at) = self.trials.iter().position(|it| !it.is_finished()) {
            return (at < self.explored).then(|| &mut self.trials[at]);
        }
        if let Some(baseline) = self.baseline.as_mut().filter(|it| !it.is_finished()) {
            return baseline.trial_in_turn();
        }
        self.searches.iter_mut().flatten().find(|it| !it.is_finished())?.trial_in_turn()
    }
}

impl SharedTest {
    /// Shares a test that has not begun.
    pub fn new(test: StressTest) -> Self {
        Self { test, inbox: VecDeque::new(), opened: 0 }
    }

    /// Takes the result of a run, which any copy has played.
    pub fn receive(&mut self, played: Played) {
        self.inbox.push_back(played);
    }

    /// Plays a run of the open trial; `None` if that trial has been given up meanwhile.
    pub fn play(&mut self, trial: usize, run: usize) -> Option<Played> {
        let open = self.test.trial_in_turn().filter(|it| it.number == Some(trial))?;
        Some(Played { trial, run, outcome: open.outcome(run).clone() })
    }

    /// Advances until an outcome is missing, and returns its trial. Returns `None` at the end, and
    /// where a trial must be prepared. With `may_prepare`, it takes one such step.
    pub fn catch_up(&mut self, mut may_prepare: bool) -> Option<OpenTrial> {
        while !self.test.progress().is_finished {
            if let Some(trial) = self.test.trial_in_turn() {
                self.opened += usize::from(trial.number.is_none());
                let number = *trial.number.get_or_insert(self.opened);
                while let Some(played) = self.inbox.pop_front_if(|it| it.trial <= number) {
                    if played.trial == number {
                        trial.set_outcome(played.run, played.outcome);
                    }
                }
                if !trial.has_next_outcome() {
                    let seeds = trial.subject.options.seeds as usize;
                    let runs = trial.run_count();
                    let is_chained = trial.transition.is_some();
                    return Some(OpenTrial { number, seeds, runs, is_chained });
                }
            } else if !std::mem::take(&mut may_prepare) {
                break;
            }
            self.test.advance(1, &|count, job| (0..count).for_each(job));
        }
        None
    }
}
