//! The search for a candidate that removes a finding.
//!
//! Invariant: a candidate is tested as a new test of the edited files would test it, so that such a
//! test gives the stated result.

use std::sync::Arc;

use super::cause::Cause;
use super::change::advice::Steps;
use super::limits::PODS_MAX;
use super::proposal::{Aim, Candidate, Rewrite};
use super::score::Score;
use super::table::{Executor, RunTable};
use super::testbed::Testbed;
use super::tested::TestedWorkload;
use orrery_finding_texts::stress::advice as texts;
use orrery_lang::{Message, Texts};
use orrery_load::input::{Input, Notes};
use orrery_report::{Mark, Source};

/// A candidate, as the user makes it, with its runs.
pub(crate) struct Attempt {
    pub candidate: Candidate,
    pub rewrite: Rewrite,
    pub table: RunTable,
}

impl Attempt {
    /// Returns whether the candidate breaks something, or removes a finding only by hiding it.
    fn does_harm(&self, original: &RunTable) -> bool {
        let old = Score::of(original);
        let new = Score::of(&self.table);
        new.breaks(&old) || new.is_worse_than(&old) && self.candidate.aim != Aim::Unblock
    }
}

pub(crate) struct Search {
    /// The index of the workload's table.
    pub workload: usize,
    pub cause: Cause,
    /// The candidates that are left, the next one last.
    untried: Vec<Candidate>,
    current: Option<Attempt>,
    pub best: Option<Attempt>,
    /// What to say if no candidate helps.
    pub advice: Texts,
    /// A candidate that only the user can judge. It replaces the advice.
    pub suggestion: Vec<Message>,
    /// The runs of the candidates that have been tried, with those that were not needed.
    tried_runs: usize,
    /// What is tried in place of candidates, for a finding of a change.
    pub steps: Steps,
}

/// Returns how much a run with a mark counts against a proposal.
pub fn weight(mark: Mark) -> u32 {
    match mark {
        Mark::NoFailure | Mark::Unavoidable => 0,
        Mark::Dropped => 1,
        Mark::NeverUp => 4,
        _ => 3,
    }
}

impl Search {
    pub(crate) fn new(workload: usize, tested: &TestedWorkload, cause: Cause) -> Self {
        let mut untried = tested.candidates_for(cause);
        untried.reverse();
        let advice = tested.advice_for(cause).unwrap_or(texts::NO_CHANGE);
        let steps = Steps::default();
        Self {
            workload,
            cause,
            untried,
            current: None,
            best: None,
            advice,
            suggestion: Vec::new(),
            tried_runs: 0,
            steps,
        }
    }

    pub(crate) fn of(workload: usize, table: &RunTable, cause: Cause) -> Self {
        let search = Self::new(workload, &table.tested_for(cause), cause);
        let Some(steps) = table.change.as_ref().map(Steps::new) else { return search };
        Self { untried: Vec::new(), advice: steps.advice(cause), steps, ..search }
    }

    pub(crate) fn is_finished(&self) -> bool {
        self.untried.is_empty() && self.current.is_none() && self.steps.is_finished()
    }

    pub(crate) fn table_in_turn(&mut self) -> Option<&mut RunTable> {
        let of_steps = self.steps.current.as_mut().map(|it| &mut it.table);
        of_steps.or(self.current.as_mut().map(|it| &mut it.table))
    }

    /// Returns the runs that have ended, and those that are planned if a table has `runs`.
    pub(crate) fn progress(&self, runs: usize) -> (usize, usize) {
        let current = self.current.as_ref().map_or(0, |it| it.table.done);
        let current = self.steps.current.as_ref().map_or(current, |it| it.table.done);
        let tried = self.tried_runs + self.steps.tried_runs;
        (tried + current, tried + if self.is_finished() { 0 } else { runs })
    }

    /// Prepares the next candidate, or simulates at most `runs_max` runs of the present one. A
    /// candidate is given up once it cannot be the best.
    pub(crate) fn advance(&mut self, original: &RunTable, runs_max: usize, execute: Executor<'_>) {
        if !self.steps.is_finished() {
            self.steps.advance(original, self.cause, runs_max, execute);
            self.advice = self.steps.advice(self.cause);
            return;
        }
        let Some(mut attempt) = self.current.take() else {
            self.current = self.prepare(&original.tested);
            return;
        };
        attempt.table.advance(runs_max, execute);
        let to_beat = self.best.as_ref().map_or(original, |it| &it.table).runs_with(self.cause);
        if !attempt.table.is_finished() && attempt.table.least_runs_with(self.cause) < to_beat {
            self.current = Some(attempt);
            return;
        }
        self.tried_runs += attempt.table.run_count();
        self.advice = original.tested.advice_for(self.cause).unwrap_or(texts::NOTHING_HELPS);
        let left = attempt.table.runs_with(self.cause);
        if left < to_beat && !attempt.does_harm(original) {
            if left == 0 {
                self.untried.clear();
            }
            self.best = Some(attempt);
        }
    }

    /// Makes the next candidate in the user's files.
    fn prepare(&mut self, original: &TestedWorkload) -> Option<Attempt> {
        let candidate = self.untried.pop()?;
        match candidate.apply(&original.input) {
            Ok((rewrite, _)) if candidate.is_advice => {
                let is_chart = crate::change::is_chart(&original.input);
                self.suggestion = vec![candidate.text.summary];
                self.suggestion.extend(rewrite.directions.into_iter().filter(|_| is_chart));
                self.suggestion.push(candidate.text.cost);
                None
            }
            Ok((rewrite, sources)) => Some(Attempt {
                candidate,
                rewrite,
                table: RunTable::new(edited(original, sources)?),
            }),
            Err(reason) => {
                self.advice = original.advice_for(self.cause).unwrap_or(reason);
                None
            }
        }
    }
}

/// Returns the same workload in the edited files.
fn edited(original: &TestedWorkload, sources: Vec<Source>) -> Option<TestedWorkload> {
    let options = original.options.clone();
    let input = Input::load(sources, &options).ok()?;
    let testbed = Testbed::new(&input, &options, &mut Notes::default()).ok()?;
    let testbed =
        if testbed == *original.testbed { original.testbed.clone() } else { Arc::new(testbed) };
    let index = input.items.iter().position(|it| it.id() == original.workload().id())?;
    let mut tested = TestedWorkload::new(Arc::new(input), options, testbed, index);
    (tested.pod_count() <= PODS_MAX).then(|| {
        tested.explore();
        tested
    })
}
