//! Decides which engine plays which run of a trial.
//!
//! The runs of a seed share their start, so a seed stays with the engine that took it first.

use super::{Task, Trial};

/// The runs that must wait for an engine before another builds one of its starts again.
const BACKLOG_MIN: usize = 2;

#[derive(Default)]
pub(super) struct Schedule {
    pub trial: Trial,
    /// The runs that no engine has been given.
    waiting: Vec<usize>,
    /// The engine of each seed.
    owners: Vec<Option<usize>>,
}

impl Schedule {
    pub(super) fn new(trial: Trial) -> Self {
        Self { trial, waiting: (0..trial.runs).collect(), owners: vec![None; trial.seeds] }
    }

    fn owner(&self, run: usize) -> Option<usize> {
        self.owners[run % self.trial.seeds]
    }

    /// Returns the next run for an engine.
    pub(super) fn take(&mut self, engine: usize) -> Option<Task> {
        let is_own = |run: &usize| self.owner(*run).is_none_or(|it| it == engine);
        let is_late = |run: &usize| {
            let backlog = self.waiting.iter().filter(|it| self.owner(**it) == self.owner(*run));
            !self.trial.is_chained && backlog.count() >= BACKLOG_MIN
        };
        let own = self.waiting.iter().position(is_own);
        let at = own.or_else(|| self.waiting.iter().position(is_late))?;
        let run = self.waiting.remove(at);
        self.owners[run % self.trial.seeds] = Some(engine);
        Some(Task { trial: self.trial.number, run })
    }

    /// Frees the seeds of an engine that is lost.
    pub(super) fn release(&mut self, engine: usize) {
        self.owners.iter_mut().for_each(|owner| _ = owner.take_if(|it| *it == engine));
    }

    /// Takes back a run that has not been played.
    pub(super) fn put_back(&mut self, task: Task) {
        if task.trial == self.trial.number {
            self.waiting.insert(0, task.run);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the runs that are left for one engine, once another has taken the first seed.
    fn rest(is_chained: bool) -> Vec<usize> {
        let mut schedule = Schedule::new(Trial { number: 1, seeds: 2, runs: 6, is_chained });
        schedule.take(0);
        std::iter::from_fn(|| schedule.take(1)).map(|it| it.run).collect()
    }

    #[test]
    fn a_seed_moves_only_to_an_engine_without_work() {
        assert_eq!(rest(false), [1, 3, 5, 2, 4]);
        assert_eq!(rest(true), [1, 3, 5]);
    }
}
