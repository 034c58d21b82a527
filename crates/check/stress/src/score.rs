//! The results of a table in brief, to compare it with another of the same runs.

use super::cause::Cause;
use super::search::weight;
use super::table::RunTable;

pub(crate) struct Score {
    /// The weights of all marks.
    severity: u32,
    /// The number of runs with each cause.
    runs: Vec<usize>,
    at_rest: Vec<Cause>,
    is_untested: bool,
}

impl Score {
    pub(crate) fn of(table: &RunTable) -> Self {
        Self {
            severity: table.outcomes().map(|(.., outcome)| weight(outcome.run.mark)).sum(),
            runs: Cause::ALL.iter().map(|it| table.runs_with(*it)).collect(),
            at_rest: table.tested.faults_at_rest().iter().map(|it| it.cause).collect(),
            is_untested: table.tested.untested(),
        }
    }

    pub(crate) fn runs_with(&self, cause: Cause) -> usize {
        self.runs[cause as usize]
    }

    /// Returns whether the workload starts less often than before, or can no longer be tested.
    pub(crate) fn breaks(&self, old: &Self) -> bool {
        self.is_untested && !old.is_untested
            || self.runs_with(Cause::NeverUp) > old.runs_with(Cause::NeverUp)
    }

    pub(crate) fn is_worse_than(&self, old: &Self) -> bool {
        let stuck = [Cause::RolloutStuck, Cause::DrainStuck, Cause::BudgetBlocks];
        self.severity > old.severity
            || stuck.iter().chain(&self.at_rest).any(|it| self.runs_with(*it) > old.runs_with(*it))
    }
}
