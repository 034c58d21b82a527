//! The usual disruptions on both versions of a change. A finding counts only if a `difference`
//! shows that it is new or worse.
//!
//! Invariant: a test has the tables of the change itself, and then those of the new
//! version. A workload can therefore have two. The old version's tables are kept here.

mod difference;

use std::sync::Arc;

use super::cause::Cause;
use super::change::{Pair, Versions, diff};
use super::limits::PODS_MAX;
use super::names::Name;
use super::table::{Executor, RunTable};
use super::testbed::Testbed;
use super::tested::TestedWorkload;
use super::{StressTest, admission};
use difference::Difference;
use orrery_finding_texts::stress::since as texts;
use orrery_load::input::{Input, Notes};
use orrery_load::words::Error;
use orrery_report::{Disruption, Mark, Options};

/// How a finding of the new version relates to the old version.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Standing {
    /// The old version's runs have not ended.
    Pending,
    Old,
    Worse,
    New,
}

#[derive(Default)]
pub(crate) struct Baseline {
    comparisons: Vec<Comparison>,
    /// The kind and name of each object that differs.
    pub changed: Vec<String>,
    /// The workloads and the rules of routes that have no successor.
    pub removed: Vec<String>,
    /// The number of chosen workloads that the change does not touch.
    pub untouched: usize,
    /// Why the new version does not run by itself.
    pub refusal: Option<Error>,
}

/// Both versions of one workload.
struct Comparison {
    /// The index of the new version's table.
    new: usize,
    old: RunTable,
    is_explored: bool,
    /// Where the new version does worse, once both tables have ended.
    worse: Vec<Difference>,
    /// The findings that only the old version has had.
    fixed: Vec<Difference>,
}

impl Comparison {
    fn is_finished(&self) -> bool {
        self.old.is_finished() && !self.worse.iter().chain(&self.fixed).any(Difference::is_open)
    }

    fn find_differences(&mut self, new: &RunTable) {
        let causes = new.causes();
        self.worse = causes.iter().flat_map(|it| Difference::all(*it, new, &self.old)).collect();
        let has_run = |row: Disruption| {
            new.outcomes().any(|(own, _, it)| own == row && it.run.mark != Mark::NeverUp)
        };
        for cause in self.old.causes().into_iter().filter(|it| !causes.contains(it)) {
            let mut failed = self.old.failed(cause);
            let is_retested =
                failed.all(|(row, _, it)| it.run.mark == Mark::NeverUp || has_run(row));
            if is_retested && new.tested.can_work() {
                self.fixed.extend(Difference::all(cause, &self.old, new));
            }
        }
    }
}

impl Baseline {
    pub(crate) fn is_finished(&self) -> bool {
        self.comparisons.iter().all(Comparison::is_finished)
    }

    /// Returns the old version's tables.
    pub(crate) fn tables(&self) -> impl Iterator<Item = &RunTable> {
        self.comparisons.iter().map(|it| &it.old)
    }

    /// Returns the number of workloads whose findings have their standing.
    pub(crate) fn settled(&self) -> usize {
        self.comparisons.iter().filter(|it| it.is_finished()).count()
    }

    pub(crate) fn table_in_turn(&mut self) -> Option<&mut RunTable> {
        let next = self.comparisons.iter_mut().find(|it| !it.is_finished())?;
        (next.is_explored && !next.old.is_finished()).then_some(&mut next.old)
    }

    /// Does the next piece of work, once the new version's `tables` have ended.
    pub(crate) fn advance(
        &mut self,
        tables: &[RunTable],
        notes: &mut Notes,
        runs_max: usize,
        execute: Executor<'_>,
    ) {
        let Some(next) = self.comparisons.iter_mut().find(|it| !it.is_finished()) else { return };
        let new = &tables[next.new];
        if !std::mem::replace(&mut next.is_explored, true) {
            next.old.tested.explore();
            if next.old.tested.untested() && !new.tested.untested() {
                notes.leave_out(texts::not_compared(new.tested.workload().name()));
            }
        } else if !next.old.is_finished() {
            next.old.advance(runs_max, execute);
            if next.old.is_finished() {
                next.find_differences(new);
            }
        } else if let Some(difference) = next.worse.iter_mut().find(|it| it.is_open()) {
            difference.advance(&next.old, runs_max, execute);
        } else if let Some(difference) = next.fixed.iter_mut().find(|it| it.is_open()) {
            difference.advance(new, runs_max, execute);
        }
    }

    /// Returns the new version's table and the cause of each fixed finding.
    pub(crate) fn fixed(&self) -> impl Iterator<Item = (usize, Cause)> {
        self.comparisons.iter().filter(|it| it.is_finished()).flat_map(|comparison| {
            comparison.fixed.iter().filter(|it| !it.is_chance).map(|it| (comparison.new, it.cause))
        })
    }
}

/// Returns the options without the disruptions of a change; `None` if they have no other.
pub(crate) fn usual(options: &Options) -> Option<Options> {
    let mut usual = options.clone();
    usual.disruptions.retain(|it| !it.is_of_change());
    (!usual.disruptions.is_empty()).then_some(usual)
}

impl StressTest {
    /// Creates the whole test of a change, for those of the `chosen` workloads that it touches.
    pub(crate) fn compare(
        versions: Versions,
        options: Options,
        chosen: &[Name],
    ) -> Result<Self, Error> {
        let old = versions.old.clone();
        let new = versions.new.clone();
        let pairs = versions.touched();
        let mut baseline = Baseline::default();
        for object in diff::of(&old, &new).iter().map(|it| it.value()) {
            let name = object.at("metadata").at("name").text();
            baseline.changed.push(format!("{} {name}", object.at("kind").text()));
        }
        let gone = pairs.iter().filter(|it| it.new.is_none()).filter_map(|it| it.old);
        baseline.removed.extend(gone.map(|at| old.items[at].label()));
        baseline.removed.extend(versions.removed_rules());
        let mut touched = Vec::new();
        for name in chosen {
            match name.find(&new).filter(|at| new.items[*at].is_workload()) {
                Some(at) if pairs.iter().any(|it| it.new == Some(at)) => touched.push(name.clone()),
                Some(_) => baseline.untouched += 1,
                None => {}
            }
        }
        let mut test = Self::between(versions, options.clone(), chosen)?;
        if let Some(options) = usual(&options).filter(|_| !touched.is_empty()) {
            match Self::of(Input::clone(&new), options, &touched) {
                Ok(mut usual) => {
                    baseline.comparisons = usual.comparisons(&old, &pairs, test.tables.len())?;
                    test.tables.extend(usual.tables);
                    test.names.extend(usual.names);
                    test.notes.extend(usual.notes);
                }
                Err(error) => baseline.refusal = Some(error),
            }
        } else if touched.is_empty() && !baseline.changed.is_empty() {
            let testbed = Testbed::new(&new, &options, &mut Notes::default())?;
            baseline.refusal = admission::check(&new, &testbed.boot(1), &mut test.notes).err();
        }
        baseline.refusal.iter().for_each(|it| test.notes.not_tested_words(it.0.clone()));
        test.options = Arc::new(options);
        test.searches = test.tables.is_empty().then(Vec::new);
        test.baseline = Some(baseline);
        Ok(test)
    }

    /// Pairs each table with its old version. The tables will start at index `first`.
    fn comparisons(
        &mut self,
        old: &Arc<Input>,
        pairs: &[Pair],
        first: usize,
    ) -> Result<Vec<Comparison>, Error> {
        let own = &self.tables[0].tested.testbed;
        let testbed = Testbed::new(old, &self.options, &mut Notes::default())?;
        let testbed = if testbed == **own { own.clone() } else { Arc::new(testbed) };
        let mut all = Vec::new();
        for (at, table) in self.tables.iter().enumerate() {
            let pair = pairs.iter().find(|it| it.new == Some(table.tested.index));
            let Some(index) = pair.and_then(|it| it.old) else { continue };
            let tested =
                TestedWorkload::new(old.clone(), self.options.clone(), testbed.clone(), index);
            if tested.pod_count() > PODS_MAX {
                self.notes.leave_out(texts::not_compared(&self.names[at].shown));
                continue;
            }
            all.push(Comparison {
                new: first + at,
                old: RunTable::new(tested),
                is_explored: false,
                worse: Vec::new(),
                fixed: Vec::new(),
            });
        }
        Ok(all)
    }

    pub(crate) fn standing(&self, table: usize, cause: Cause) -> Standing {
        let mut all = self.baseline.iter().flat_map(|it| &it.comparisons);
        match all.find(|it| it.new == table) {
            None => Standing::New,
            Some(it) if !it.is_finished() => Standing::Pending,
            Some(it) if it.worse.iter().all(|it| it.cause != cause || it.is_chance) => {
                Standing::Old
            }
            Some(it) if it.old.causes().contains(&cause) => Standing::Worse,
            Some(_) => Standing::New,
        }
    }

    /// Returns whether a finding is new or worse, and not already one of the change.
    pub(crate) fn counts(&self, table: usize, cause: Cause) -> bool {
        matches!(self.standing(table, cause), Standing::New | Standing::Worse)
            && self.in_change(table, cause).is_none()
    }

    /// Returns the cause under which the change reports a finding of the new version.
    pub(crate) fn in_change(&self, table: usize, cause: Cause) -> Option<Cause> {
        let first = Some(self.first_table(table)).filter(|it| *it != table)?;
        let mut found = self.tables[first].causes();
        found
            .retain(|it| self.tables[first].is_broken(*it) || !self.tables[table].is_broken(cause));
        if found.contains(&cause) {
            return Some(cause);
        }
        let own = &self.tables[table];
        let is_down = !own.tested.can_work();
        let effects: &[Cause] = match cause {
            _ if own.tested.fault_at_rest(cause).is_some_and(|it| it.count > 1) => &[],
            Cause::NeverUp | Cause::NearMiss if is_down => {
                &[Cause::BreaksLater, Cause::RolloutStuck]
            }
            Cause::NeverServes if is_down => &[Cause::PortMoved, Cause::ChangeFails],
            Cause::SelectsNoPod => &[Cause::SelectorChanged],
            Cause::BrokenRoute => &[Cause::AddressRemoved],
            _ => &[],
        };
        found.into_iter().filter(|it| effects.contains(it)).find(|it| {
            self.tables[first].severity(*it) >= own.severity(cause) && !self.is_accepted(first, *it)
        })
    }

    /// Returns the first table of the same workload.
    pub(crate) fn first_table(&self, table: usize) -> usize {
        self.names.iter().position(|it| it.is_same(&self.names[table])).unwrap_or(table)
    }

    /// Returns the index that a report gives to the workload of a table.
    pub(crate) fn workload_of(&self, table: usize) -> usize {
        (0..self.first_table(table)).filter(|at| self.first_table(*at) == *at).count()
    }
}
