//! The stress test: runs manifests through disruptions under traffic, over many seeds.
//!
//! The loaded input passes `admission`. Each `tested` workload starts with its `group` on the
//! `testbed`, once with each seed's `assumptions`. Its `table` has a `run` for each disruption and
//! seed, whose `observer` gives each failure a `cause`. For each cause, a `search` tests the
//! candidates for a `proposal`, and `report` words the results. A `suite` has one test for each
//! unit of a repository. A `change` has the runs from one version of a workload to the next, and
//! the `baseline` tells which findings the old version has too.
//!
//! The pure functions of `verdict` turn a run's facts into a cause. `accept` matches findings with
//! acceptances, and `fix` runs the automatic proposals together, in rounds.
//!
//! Invariant: a finding comes from the API server, a rule or a run that failed, and that run's
//! script fails in the same way.

/// Creates a value of a type that can grow, whose own crate alone may use a struct expression.
macro_rules! filled {
    ($type:ident { $($field:ident: $value:expr),* $(,)? }) => {{
        let mut filled = $type::default();
        $(filled.$field = $value;)*
        filled
    }};
}

mod accept;
mod admission;
mod assumptions;
mod baseline;
mod cause;
mod census;
mod change;
pub mod fix;
mod group;
mod limits;
mod majority;
mod names;
mod observer;
pub mod patch;
pub mod pool;
mod proposal;
mod protocol;
mod release;
mod report;
mod run;
mod score;
mod search;
mod suite;
mod table;
mod testbed;
mod tested;
mod verdict;
mod workers;

use std::cmp::Reverse;
use std::sync::Arc;

use baseline::Baseline;
use limits::PODS_MAX;
use names::Name;
use orrery_finding_texts::stress as texts;
use orrery_load::WORKLOADS_MAX;
use orrery_load::input::{Input, Item, Notes};
use orrery_sim::SharedSort;
use search::Search;
use table::RunTable;
use testbed::Testbed;
use tested::TestedWorkload;

pub use accept::with_acceptance;
pub use cause::Cause;
pub use limits::check as check_options;
pub use orrery_lang::Lang;
pub use orrery_load::words::Error;
pub use orrery_report::{
    Acceptance, ChangeSummary, Combined, DiffLine, Disruption, Excerpt, Finding, Mark, Options,
    Progress, Proposal, ProposalStep, Range, Recipe, Replacement, Report, Row, RowState, Run,
    RunId, Severity, Sigterm, Source, StepFile, Tool,
};
pub use report::assumptions;
pub use search::weight;
pub use suite::Suite;
pub use table::Executor;

/// A stress test in progress. Its results do not depend on how its runs are scheduled.
pub struct StressTest {
    options: Arc<Options>,
    /// The name of each table's workload.
    names: Vec<Name>,
    tables: Vec<RunTable>,
    /// The number of tables whose workloads have been explored.
    explored: usize,
    /// The old version, if a change is tested.
    baseline: Option<Baseline>,
    /// One for each finding that is not accepted, once every table has ended.
    searches: Option<Vec<Search>>,
    notes: Notes,
}

impl StressTest {
    /// Reads the manifests and offers them to an API server. No run is simulated yet.
    ///
    /// # Errors
    ///
    /// Fails if an option is invalid, or the input is empty, refused or beyond a limit.
    pub fn new(sources: Vec<Source>, options: Options) -> Result<Self, Error> {
        let options = checked(options, &[])?;
        let input = Input::load(sources, &options)?;
        let mut names = Name::all(&input, "");
        if names.is_empty() {
            return Err(Error::new(texts::NO_WORKLOAD));
        }
        for wanted in options.workloads.iter().map(String::as_str).chain(names::exempted(&options))
        {
            names::check(&names, wanted)?;
        }
        names.retain(|it| it.is_chosen(&options));
        if names.is_empty() {
            return Err(Error::new(texts::ALL_EXCLUDED));
        }
        Self::of(input, options, &names)
    }

    /// Creates the test of some workloads of an input.
    fn of(input: Input, options: Options, chosen: &[Name]) -> Result<Self, Error> {
        if chosen.len() > WORKLOADS_MAX {
            return Err(Error::new(texts::too_many_workloads(chosen.len(), WORKLOADS_MAX)));
        }
        let input = Arc::new(input);
        let options = Arc::new(options);
        let mut notes = input.notes.clone();
        for recipe in input.sources.iter().filter_map(|it| it.recipe.as_ref()) {
            recipe.warnings.iter().for_each(|it| notes.leave_out(texts::helm_warns(it)));
        }
        let testbed = Arc::new(Testbed::new(&input, &options, &mut notes)?);
        let mut tables = Vec::new();
        let mut names = Vec::new();
        let mut obstacles = Vec::new();
        for name in chosen {
            obstacles.extend(name.obstacle.clone());
            let Some(index) = name.find(&input) else { continue };
            let tested =
                TestedWorkload::new(input.clone(), options.clone(), testbed.clone(), index);
            if tested.pod_count() > PODS_MAX {
                obstacles.push(texts::too_many_pods(&name.shown, tested.pod_count(), PODS_MAX));
                continue;
            }
            tables.push(RunTable::new(tested));
            names.push(name.clone());
        }
        if tables.is_empty() {
            return Err(Error::new(obstacles.pop().unwrap_or(texts::NO_WORKLOAD.into())));
        }
        obstacles.into_iter().for_each(|it| notes.not_tested(it));
        admission::check(&input, &testbed.boot(1), &mut notes)?;
        let is_tested =
            |workload: &Item| tables.iter().any(|it| it.tested.workload().id() == workload.id());
        for finding in input.findings.iter().filter(|it| !input.reporter(it).is_some_and(is_tested))
        {
            notes.leave_out_words(finding.evidence.clone());
        }
        Ok(Self { options, names, tables, explored: 0, baseline: None, searches: None, notes })
    }

    /// Simulates every run that is left, on this thread.
    pub fn finish(&mut self) {
        while !self.advance(usize::MAX, &|count, job| (0..count).for_each(job)).is_finished {}
    }

    /// Does the next piece of work, which has at most `runs_max` runs.
    pub fn advance(&mut self, runs_max: usize, execute: Executor<'_>) -> Progress {
        if let Some(at) = self.tables.iter().position(|it| !it.is_finished()) {
            match at == self.explored {
                true => self.explore(at),
                false => self.tables[at].advance(runs_max.max(1), execute),
            }
        } else if let Some(baseline) = self.baseline.as_mut().filter(|it| !it.is_finished()) {
            baseline.advance(&self.tables, &mut self.notes, runs_max.max(1), execute);
        } else if let Some(search) = self.searches.iter_mut().flatten().find(|it| !it.is_finished())
        {
            search.advance(&self.tables[search.workload], runs_max.max(1), execute);
        }
        if self.searches.is_none()
            && self.tables.iter().all(RunTable::is_finished)
            && self.baseline.iter().all(Baseline::is_finished)
        {
            self.note_diversions();
            self.searches = Some(self.plan_searches());
        }
        self.progress()
    }

    /// Notes the seeds whose requests could not take the users' way.
    fn note_diversions(&mut self) {
        for (table, name) in self.tables.iter().zip(&self.names) {
            for (_, seed, _) in table.outcomes().filter(|(.., it)| it.is_diverted) {
                self.notes.leave_out(texts::entry::diverted(&name.shown, seed));
            }
        }
    }

    /// Returns a search for each finding that gets one, the most severe first, as in the report.
    fn plan_searches(&self) -> Vec<Search> {
        let mut open = self.findings();
        open.retain(|(at, cause)| self.options.proposes && !self.is_accepted(*at, *cause));
        open.retain(|(at, cause)| {
            !self.options.skips_fragile_proposals || self.tables[*at].missing(*cause).is_empty()
        });
        open.shared_sort_by_key(|(at, cause)| {
            let table = &self.tables[*at];
            Reverse((table.is_broken(*cause), table.severity(*cause)))
        });
        open.into_iter().map(|(at, cause)| Search::of(at, &self.tables[at], cause)).collect()
    }

    /// Returns how far the test has come.
    pub fn progress(&self) -> Progress {
        let searches = || self.searches.iter().flatten();
        let tables = self.tables.iter().chain(self.baseline.iter().flat_map(Baseline::tables));
        let of_search = |it: &Search| it.progress(self.tables[it.workload].run_count());
        let parts = tables.map(|it| (it.done, it.run_count())).chain(searches().map(of_search));
        let (done, total) =
            parts.fold((0, 0), |sum, part| (sum.0 + part.0 as u32, sum.1 + part.1 as u32));
        let has_rows = self.searches.is_some();
        let is_finished = has_rows && searches().all(Search::is_finished);
        filled!(Progress { done: done, total: total, has_rows: has_rows, is_finished: is_finished })
    }

    /// Returns a number that grows whenever the report gets a row, a note or a proposal.
    pub fn milestones(&self) -> usize {
        let rows = self.tables.iter().map(|it| it.done / self.options.seeds as usize);
        self.explored
            + self.baseline.as_ref().map_or(0, Baseline::settled)
            + rows.sum::<usize>()
            + self.searches.iter().flatten().filter(|it| it.is_finished()).count()
    }

    /// Returns the results so far.
    pub fn report(&self, lang: Lang) -> Report {
        report::build(self, lang)
    }

    /// Returns the script of a run, which opens at its first failure; `None` for no such run.
    pub fn script(&self, run: RunId) -> Option<String> {
        let own = (0..self.tables.len()).filter(|at| self.workload_of(*at) == run.workload);
        let table = own.map(|at| &self.tables[at]).find(|it| it.has(run.disruption))?;
        table.row(run.disruption)?.ok()?.get((run.seed as usize).checked_sub(1)?)?;
        let (outcome, driver) = table.replay(run.disruption, run.seed)?;
        Some(driver.script(outcome.opening.0, outcome.opening.1))
    }

    /// Finds out what a workload needs, and notes it.
    fn explore(&mut self, at: usize) {
        let RunTable { tested, change, .. } = &mut self.tables[at];
        let name = &self.names[at].shown;
        if let Some(change) = change {
            change.explore(name, &mut self.notes);
        } else {
            let start = tested.explore();
            tested.write_notes(&start, name, &mut self.notes);
        }
        self.explored += 1;
    }

    /// Returns the table and the cause of each finding so far.
    fn findings(&self) -> Vec<(usize, Cause)> {
        self.all_findings().into_iter().filter(|(at, cause)| self.counts(*at, *cause)).collect()
    }

    /// Returns the findings, with those that the old version has too.
    fn all_findings(&self) -> Vec<(usize, Cause)> {
        let tables = self.tables.iter().enumerate();
        tables
            .flat_map(|(at, table)| table.causes().into_iter().map(move |cause| (at, cause)))
            .filter(|(at, cause)| *cause != Cause::OtherWorkload || !self.is_explained(*at))
            .collect()
    }

    /// Returns whether, in each row in which another workload fails this one, a workload that runs
    /// with it has a finding of its own that counts and is no less severe.
    fn is_explained(&self, workload: usize) -> bool {
        let table = &self.tables[workload];
        let severity = table.severity(Cause::OtherWorkload);
        let mut rows = Vec::new();
        for (at, other) in self.tables.iter().enumerate().filter(|(at, _)| *at != workload) {
            if !table.tested.members().any(|it| it.id() == other.tested.workload().id()) {
                continue;
            }
            for cause in other.causes().into_iter().filter(|it| *it != Cause::OtherWorkload) {
                if other.severity(cause) >= severity && !self.is_accepted(at, cause) {
                    rows.extend(other.failed(cause).map(|(disruption, ..)| disruption));
                }
            }
        }
        table.failed(Cause::OtherWorkload).all(|(disruption, ..)| rows.contains(&disruption))
    }
}

/// Returns valid options, with the `first` disruptions and then theirs in the order of a report.
fn checked(mut options: Options, first: &[Disruption]) -> Result<Options, Error> {
    let usual = Disruption::ALL.iter().filter(|it| options.disruptions.contains(it));
    options.disruptions = first.iter().chain(usual).copied().collect();
    limits::check(&options)?;
    Ok(options)
}
