//! One engine's part in a test that several engines simulate without shared memory.
//!
//! Each has a whole copy of the test, and takes the same steps in the same order. Only the runs are
//! shared out: an engine gets the outcome of each from the one that has simulated it.
//!
//! Invariant: a copy that has every outcome equals a test that has simulated every run itself.

use std::collections::VecDeque;

use serde::{Deserialize, Serialize};

use super::StressTest;
use super::observer::Outcome;
use super::table::RunTable;

/// The result of a run, as one engine passes it to the others.
#[derive(Serialize, Deserialize)]
pub struct Finished {
    table: usize,
    run: usize,
    outcome: Option<Outcome>,
}

/// The table whose outcomes a copy waits for. Its runs are ordered by disruption, then by seed.
pub struct OpenTable {
    /// Its place among the tables, which is the same in every copy.
    pub number: usize,
    pub seeds: usize,
    pub runs: usize,
    /// Whether each run of a seed continues the one before.
    pub is_chained: bool,
}

/// A copy of a test.
pub struct SharedTest {
    pub test: StressTest,
    /// The results that their tables have not taken yet, in the order of the tables.
    inbox: VecDeque<Finished>,
    /// The number of tables that have been opened.
    opened: usize,
}

impl StressTest {
    /// Returns the table whose run `advance` would simulate; `None` if it would do other work.
    fn table_in_turn(&mut self) -> Option<&mut RunTable> {
        if let Some(at) = self.tables.iter().position(|it| !it.is_finished()) {
            return (at < self.explored).then(|| &mut self.tables[at]);
        }
        if let Some(baseline) = self.baseline.as_mut().filter(|it| !it.is_finished()) {
            return baseline.table_in_turn();
        }
        self.searches.iter_mut().flatten().find(|it| !it.is_finished())?.table_in_turn()
    }
}

impl SharedTest {
    /// Shares a test that has not begun.
    pub fn new(test: StressTest) -> Self {
        Self { test, inbox: VecDeque::new(), opened: 0 }
    }

    /// Takes the result of a run, which any copy has simulated.
    pub fn receive(&mut self, finished: Finished) {
        self.inbox.push_back(finished);
    }

    /// Simulates a run of the open table; `None` if that table has been given up meanwhile.
    pub fn simulate(&mut self, table: usize, run: usize) -> Option<Finished> {
        let open = self.test.table_in_turn().filter(|it| it.number == Some(table))?;
        Some(Finished { table, run, outcome: open.outcome(run).clone() })
    }

    /// Advances until an outcome is missing, and returns its table. Returns `None` at the end, and
    /// where a table must be prepared. With `may_prepare`, it takes one such step.
    pub fn catch_up(&mut self, mut may_prepare: bool) -> Option<OpenTable> {
        while !self.test.progress().is_finished {
            if let Some(table) = self.test.table_in_turn() {
                self.opened += usize::from(table.number.is_none());
                let number = *table.number.get_or_insert(self.opened);
                while let Some(finished) = self.inbox.pop_front_if(|it| it.table <= number) {
                    if finished.table == number {
                        table.set_outcome(finished.run, finished.outcome);
                    }
                }
                if !table.has_next_outcome() {
                    let seeds = table.tested.options.seeds as usize;
                    let runs = table.run_count();
                    let is_chained = table.change.is_some();
                    return Some(OpenTable { number, seeds, runs, is_chained });
                }
            } else if !std::mem::take(&mut may_prepare) {
                break;
            }
            self.test.advance(1, &|count, job| (0..count).for_each(job));
        }
        None
    }
}
