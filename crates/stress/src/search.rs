//! The search for a change that removes a finding.
//!
//! Invariant: a change is tested as a new test of the edited files would test it, so that such a
//! test gives the stated result.

use std::sync::Arc;

use super::cause::Cause;
use super::change::{Aim, Change, Rewrite};
use super::limits::PODS_MAX;
use super::score::Score;
use super::subject::Subject;
use super::testbed::Testbed;
use super::transition::advice::Steps;
use super::trial::{Executor, Trial};
use orrery_i18n::{Texts, stress::advice as texts};
use orrery_load::input::{Input, Notes};
use orrery_view::stress::{Mark, Source};

/// A change, as the user makes it, with its runs.
pub(crate) struct Attempt {
    pub change: Change,
    pub rewrite: Rewrite,
    pub trial: Trial,
}

impl Attempt {
    /// Returns whether the change breaks something, or removes a finding only by hiding it.
    fn does_harm(&self, original: &Trial) -> bool {
        let old = Score::of(original);
        let new = Score::of(&self.trial);
        new.breaks(&old) || new.is_worse_than(&old) && self.change.aim != Aim::Unblock
    }
}

pub(crate) struct Search {
    /// The index of the workload's trial.
    pub workload: usize,
    pub cause: Cause,
    /// The changes that are left, the next one last.
    untried: Vec<Change>,
    current: Option<Attempt>,
    pub best: Option<Attempt>,
    /// What to say if no change helps.
    pub advice: Texts,
    /// The runs of the changes that have been tried, with those that were not needed.
    tried_runs: usize,
    /// What is tried in place of changes, for a finding of a transition.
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
    pub(crate) fn new(workload: usize, subject: &Subject, cause: Cause) -> Self {
        let mut untried = subject.changes_for(cause);
        untried.reverse();
        let advice = subject.advice_for(cause).unwrap_or(texts::NO_CHANGE);
        let steps = Steps::default();
        Self { workload, cause, untried, current: None, best: None, advice, tried_runs: 0, steps }
    }

    pub(crate) fn of(workload: usize, trial: &Trial, cause: Cause) -> Self {
        let search = Self::new(workload, &trial.subject, cause);
        let Some(steps) = trial.transition.as_ref().map(Steps::new) else { return search };
        Self { untried: Vec::new(), advice: steps.advice(cause), steps, ..search }
    }

    pub(crate) fn is_finished(&self) -> bool {
        self.untried.is_empty() && self.current.is_none() && self.steps.is_finished()
    }

    pub(crate) fn trial_in_turn(&mut self) -> Option<&mut Trial> {
        let of_steps = self.steps.current.as_mut().map(|it| &mut it.trial);
        of_steps.or(self.current.as_mut().map(|it| &mut it.trial))
    }

    /// Returns the runs that have ended, and those that are planned if a trial has `runs`.
    pub(crate) fn progress(&self, runs: usize) -> (usize, usize) {
        let current = self.current.as_ref().map_or(0, |it| it.trial.done);
        let current = self.steps.current.as_ref().map_or(current, |it| it.trial.done);
        let tried = self.tried_runs + self.steps.tried_runs;
        (tried + current, tried + if self.is_finished() { 0 } else { runs })
    }

    /// Prepares the next change, or plays at most `runs_max` runs of the present one. A change is
    /// given up once it cannot be the best.
    pub(crate) fn advance(&mut self, original: &Trial, runs_max: usize, execute: Executor<'_>) {
        if !self.steps.is_finished() {
            self.steps.advance(original, self.cause, runs_max, execute);
            self.advice = self.steps.advice(self.cause);
            return;
        }
        let Some(mut attempt) = self.current.take() else {
            self.current = self.prepare(&original.subject);
            return;
        };
        attempt.trial.advance(runs_max, execute);
        let to_beat = self.best.as_ref().map_or(original, |it| &it.trial).runs_with(self.cause);
        if !attempt.trial.is_finished() && attempt.trial.least_runs_with(self.cause) < to_beat {
            self.current = Some(attempt);
            return;
        }
        self.tried_runs += attempt.trial.run_count();
        self.advice = original.subject.advice_for(self.cause).unwrap_or(texts::NOTHING_HELPS);
        let left = attempt.trial.runs_with(self.cause);
        if left < to_beat && !attempt.does_harm(original) {
            if left == 0 {
                self.untried.clear();
            }
            self.best = Some(attempt);
        }
    }

    /// Makes the next change in the user's files.
    fn prepare(&mut self, original: &Subject) -> Option<Attempt> {
        let change = self.untried.pop()?;
        match change.apply(&original.input) {
            Ok((rewrite, sources)) => {
                Some(Attempt { change, rewrite, trial: Trial::new(edited(original, sources)?) })
            }
            Err(reason) => {
                self.advice = original.advice_for(self.cause).unwrap_or(reason);
                None
            }
        }
    }
}

/// Returns the same workload in the edited files.
fn edited(original: &Subject, sources: Vec<Source>) -> Option<Subject> {
    let options = original.options.clone();
    let input = Input::load(sources, &options.namespace).ok()?;
    let testbed = Testbed::new(&input, &options, &mut Notes::default()).ok()?;
    let testbed =
        if testbed == *original.testbed { original.testbed.clone() } else { Arc::new(testbed) };
    let index = input.items.iter().position(|it| it.id() == original.workload().id())?;
    let mut subject = Subject::new(Arc::new(input), options, testbed, index);
    (subject.pod_count() <= PODS_MAX).then(|| {
        subject.explore();
        subject
    })
}
