//! The search for a change that removes a finding.
//!
//! Invariant: a change is tested as a new test of the edited files would test it, so that such a
//! test gives the stated result.

use std::sync::Arc;

use super::cause::Cause;
use super::change::Change;
use super::input::{Input, Notes};
use super::limits::PODS_MAX;
use super::protocol::Protocol;
use super::subject::Subject;
use super::testbed::Testbed;
use super::trial::{Executor, Trial};
use orrery_i18n::{Texts, stress::advice as texts};
use orrery_view::stress::Mark;

pub(crate) struct Search {
    /// The index of the workload's trial.
    pub workload: usize,
    pub cause: Cause,
    /// The changes that are left, the next one last.
    untried: Vec<Change>,
    current: Option<(Change, Trial)>,
    pub best: Option<(Change, Trial)>,
    /// What to say if no change helps.
    pub advice: Texts,
    /// The runs of the changes that have been tried.
    tried_runs: usize,
}

/// Returns how bad the results of a trial are, to compare it with another of the same runs.
fn severity(trial: &Trial) -> u32 {
    trial.outcomes().map(|(.., outcome)| weight(outcome.run.mark)).sum()
}

pub(crate) fn weight(mark: Mark) -> u32 {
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
        let needs_copies = matches!(cause, Cause::SingleReplica | Cause::ReplacedAtOnce);
        let needs_probe =
            matches!(cause, Cause::NoProbe | Cause::ShallowProbe | Cause::ReadyTooEarly);
        let advice = match untried.is_empty() {
            true if cause == Cause::SelectsNoPod => texts::CORRECT_SELECTOR,
            true if needs_probe && subject.protocol() != Protocol::Http => texts::CHOOSE_PROBE,
            true if needs_copies => subject.obstacle().map_or(texts::NO_CHANGE, |it| it.advice()),
            true => texts::NO_CHANGE,
            false => texts::CANNOT_EDIT,
        };
        Self { workload, cause, untried, current: None, best: None, advice, tried_runs: 0 }
    }

    pub(crate) fn is_finished(&self) -> bool {
        self.untried.is_empty() && self.current.is_none()
    }

    /// Returns the runs that have ended, and those that are planned if a trial has `runs`.
    pub(crate) fn progress(&self, runs: usize) -> (usize, usize) {
        let current = self.current.as_ref().map_or(0, |(_, trial)| trial.done);
        (self.tried_runs + current, self.tried_runs + if self.is_finished() { 0 } else { runs })
    }

    /// Prepares the next change, or plays at most `runs_max` runs of the present one.
    pub(crate) fn advance(&mut self, original: &Trial, runs_max: usize, execute: Executor<'_>) {
        let Some((change, mut trial)) = self.current.take() else {
            let change = self.untried.pop();
            self.current = change.and_then(|it| {
                edited(&original.subject, &it).map(|subject| (it, Trial::new(subject)))
            });
            return;
        };
        trial.advance(runs_max, execute);
        if !trial.is_finished() {
            self.current = Some((change, trial));
            return;
        }
        (self.tried_runs, self.advice) = (self.tried_runs + trial.done, texts::NOTHING_HELPS);
        let (best, left) =
            (self.best.as_ref().map_or(original, |(_, it)| it), trial.runs_with(self.cause));
        let is_up = self.cause == Cause::NeverUp
            || trial.runs_with(Cause::NeverUp) <= original.runs_with(Cause::NeverUp);
        if left < best.runs_with(self.cause) && severity(&trial) <= severity(original) && is_up {
            if left == 0 {
                self.untried.clear();
            }
            self.best = Some((change, trial));
        }
    }
}

/// Returns the same workload in the edited files.
fn edited(original: &Subject, change: &Change) -> Option<Subject> {
    let options = original.options.clone();
    let input = Input::load(change.apply(&original.input.sources)?, &options.namespace).ok()?;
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
