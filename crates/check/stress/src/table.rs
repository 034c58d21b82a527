//! All runs of one version of a workload: every disruption with every seed.
//!
//! Invariant: a run depends only on its workload, disruption and seed, so runs can be simulated in
//! any order and on any thread.

use std::sync::OnceLock;

use super::cause::Cause;
use super::change::Change;
use super::observer::Outcome;
use super::tested::{MILD_SEED, Start, TestedWorkload};
use super::verdict::{self, Impact};
use super::{release, run};
use orrery_finding_texts::stress as texts;
use orrery_lang::Texts;
use orrery_load::driver::Driver;
use orrery_load::input::Line;
use orrery_report::{Disruption, Mark, Severity};
use std::borrow::Cow;

/// Calls a job once with each number below the count, on any threads, and returns when all have.
pub type Executor<'a> = &'a dyn Fn(usize, &(dyn Fn(usize) + Sync));

pub(crate) struct RunTable {
    pub tested: TestedWorkload,
    /// What simulates the runs of a change, of which `tested` is the old version.
    pub change: Option<Change>,
    /// The start of each seed, until the last run has ended.
    starts: Vec<OnceLock<Start>>,
    /// The outcomes by disruption and then by seed; `None` for a run that had no target.
    outcomes: Vec<OnceLock<Option<Outcome>>>,
    /// The number of runs that have ended.
    pub done: usize,
    /// The number by which the engines of a `pool` know it.
    pub number: Option<usize>,
}

impl RunTable {
    pub(crate) fn new(tested: TestedWorkload) -> Self {
        let seeds = tested.options.seeds as usize;
        let outcomes = vec![OnceLock::new(); seeds * tested.options.disruptions.len()];
        Self {
            tested,
            change: None,
            starts: vec![OnceLock::new(); seeds],
            outcomes,
            done: 0,
            number: None,
        }
    }

    pub(crate) fn of_change(old: TestedWorkload, change: Change) -> Self {
        Self { change: Some(change), ..Self::new(old) }
    }

    pub(crate) fn run_count(&self) -> usize {
        self.outcomes.len()
    }

    pub(crate) fn is_finished(&self) -> bool {
        self.done == self.outcomes.len()
    }

    /// Returns whether a disruption is among its rows.
    pub(crate) fn has(&self, disruption: Disruption) -> bool {
        self.tested.options.disruptions.contains(&disruption)
    }

    /// Simulates at most `runs_max` further runs.
    pub(crate) fn advance(&mut self, runs_max: usize, execute: Executor<'_>) {
        let count = runs_max.min(self.outcomes.len() - self.done);
        execute(count, &|job| _ = self.outcome(self.done + job));
        self.done += count;
        if self.is_finished() {
            self.starts = Vec::new();
            self.change.iter_mut().for_each(Change::drop_clusters);
            self.merge_symptoms();
        }
    }

    /// Returns the outcome of a run, and simulates the run if that is not known.
    pub(crate) fn outcome(&self, run: usize) -> &Option<Outcome> {
        self.outcomes[run].get_or_init(|| self.simulate(run))
    }

    /// Takes the outcome of a run that another engine has simulated.
    pub(crate) fn set_outcome(&self, run: usize, outcome: Option<Outcome>) {
        _ = self.outcomes[run].set(outcome);
    }

    /// Returns whether it can advance by a run without simulating.
    pub(crate) fn has_next_outcome(&self) -> bool {
        self.outcomes.get(self.done).is_none_or(|it| it.get().is_some())
    }

    /// Gives one cause to a fault that has shown in different ways in different runs.
    fn merge_symptoms(&mut self) {
        for main in self.causes() {
            for outcome in self.outcomes.iter_mut().filter_map(OnceLock::get_mut).flatten() {
                outcome.merge(main, |minor| verdict::is_symptom_of(minor, main));
            }
        }
    }

    fn simulate(&self, number: usize) -> Option<Outcome> {
        let tested = &self.tested;
        let at = number % self.starts.len();
        let disruption = tested.options.disruptions[number / self.starts.len()];
        let seed = at as u32 + 1;
        if let Some(change) = &self.change {
            return change.simulate(disruption, seed);
        }
        if tested.exemption(disruption).is_some() {
            return None;
        }
        let tested = &tested.for_seed(seed);
        let start = self.starts[at].get_or_init(|| tested.start(seed));
        let (outcome, _) = run::simulate(tested, start, disruption, seed)?;
        Some(Outcome { is_diverted: start.is_diverted, ..outcome })
    }

    /// Simulates a run again, and returns its cluster too.
    pub(crate) fn replay(&self, disruption: Disruption, seed: u32) -> Option<(Outcome, Driver)> {
        match &self.change {
            Some(change) => change.replay(disruption, seed),
            None => {
                let tested = self.tested.for_seed(seed);
                run::simulate(&tested, &tested.start(seed), disruption, seed)
            }
        }
    }

    /// Returns the outcomes of a disruption by seed, or why it has none; `None` until they end.
    pub(crate) fn row(&self, disruption: Disruption) -> Option<Result<Vec<&Outcome>, Texts>> {
        let options = &self.tested.options;
        let seeds = self.tested.options.seeds as usize;
        let first = options.disruptions.iter().position(|it| *it == disruption)? * seeds;
        let cells = self.outcomes[first..first + seeds].iter().map(OnceLock::get);
        let outcomes: Option<Vec<&Outcome>> =
            cells.collect::<Option<Vec<_>>>()?.into_iter().map(Option::as_ref).collect();
        Some(outcomes.ok_or_else(|| match &self.change {
            Some(change) => change.exemption(disruption),
            None => self.tested.exemption(disruption).unwrap_or(texts::ON_MASTER),
        }))
    }

    /// Returns the outcomes of the rows that have ended, each with its disruption and seed.
    pub(crate) fn outcomes(&self) -> impl Iterator<Item = (Disruption, u32, &Outcome)> {
        self.tested.options.disruptions.iter().flat_map(|disruption| {
            let outcomes = self.row(*disruption).into_iter().flatten().flatten();
            outcomes.zip(1..).map(|(outcome, seed)| (*disruption, seed, outcome))
        })
    }

    /// Returns those of the outcomes that have failures of a cause.
    pub(crate) fn failed(&self, cause: Cause) -> impl Iterator<Item = (Disruption, u32, &Outcome)> {
        self.outcomes().filter(move |(.., it)| it.incident(cause).is_some())
    }

    /// Returns the causes so far: those at rest, then by the first row that has them.
    pub(crate) fn causes(&self) -> Vec<Cause> {
        let mut causes = self.tested.faults_at_rest().iter().map(|it| it.cause).collect();
        for incident in self.outcomes().flat_map(|(.., outcome)| &outcome.incidents) {
            orrery_load::words::push_new(&mut causes, incident.cause);
        }
        causes
    }

    /// Returns how much the finding of a cause matters: as much as its worst run.
    pub(crate) fn severity(&self, cause: Cause) -> Severity {
        let tested = &self.tested;
        if let Some(change) = &self.change {
            let severity = cause.definition().severity_in_change;
            let all = self.failed(cause).map(|(.., it)| severity(change, it.run.mark));
            return all.max().unwrap_or_default();
        }
        if let Some(fault) = tested.fault_at_rest(cause) {
            return fault.severity;
        }
        let is_chosen = (cause.definition().is_chosen)(tested);
        let serves_users = tested.serves_users();
        let is_early = matches!(cause, Cause::NoProbe | Cause::ReadyTooEarly);
        let pace = release::pace(tested).filter(|_| is_early);
        let can_work = tested.can_work();
        let impacts = self.failed(cause).map(|(disruption, _, outcome)| Impact {
            cause,
            disruption,
            mark: match pace.filter(|_| disruption == Disruption::RollingUpdate) {
                Some(pace) => pace.settle(outcome.run.mark, outcome.run.outage),
                None => outcome.run.mark,
            },
            serves_users,
            is_chosen,
            can_work,
        });
        impacts.map(Impact::severity).max().unwrap_or_default()
    }

    /// Returns whether the finding of a cause is a broken one: something does not work, never ends
    /// or loses data, or the change causes an outage.
    pub(crate) fn is_broken(&self, cause: Cause) -> bool {
        let is_error = self.severity(cause) == Severity::Error;
        let mut runs = self.failed(cause);
        let is_of_change = self.change.is_some();
        let at_rest = self.tested.fault_at_rest(cause);
        let is_guessed = !is_of_change && at_rest.is_some_and(|it| it.is_guessed);
        match cause {
            Cause::DataLost => true,
            // Without an old version, nothing shows that the address has ever mattered.
            Cause::WrongAddress if is_guessed && !self.tested.input.has_old_version => false,
            // A pod that is only too slow with the assumed start-up time may well work.
            Cause::RolloutStuck | Cause::BreaksLater if is_of_change => {
                self.change.as_ref().is_some_and(Change::ends_down)
                    || self.tested.options.seeds < MILD_SEED
                    || runs.any(|(_, seed, _)| seed == MILD_SEED)
            }
            Cause::BudgetBlocks | Cause::DrainStuck | Cause::RolloutStuck | Cause::JobStuck => true,
            Cause::RecreatedByTool => runs.any(|(.., it)| it.run.mark == Mark::Stuck),
            _ if is_of_change || at_rest.is_some() => is_error,
            _ => is_error && !self.tested.can_work(),
        }
    }

    /// Returns what the workload lacks, if the finding of a cause only makes it fragile.
    pub(crate) fn missing(&self, cause: Cause) -> &'static str {
        if self.change.is_some() || self.is_broken(cause) { "" } else { cause.definition().missing }
    }

    /// Returns the workload with the server whose runs have a cause.
    pub(crate) fn tested_for(&self, cause: Cause) -> Cow<'_, TestedWorkload> {
        self.tested.for_seed(self.failed(cause).map(|(_, seed, _)| seed).min().unwrap_or(1))
    }

    /// Returns the line that a finding names.
    pub(crate) fn line_of(&self, cause: Cause) -> Option<Line> {
        if let Some(change) = &self.change {
            return change.line();
        }
        if cause != Cause::JobStuck {
            return self.tested_for(cause).line_of(cause);
        }
        let input = &self.tested.input;
        let job = &input.items[self.outcomes().find_map(|(.., it)| it.stuck_job)?];
        Some(input.written_at(job.place.as_ref()?, &format!("{}spec", job.template_field())))
    }

    /// Returns the least that `runs_with` can be at the end, from the rows that are done.
    pub(crate) fn least_runs_with(&self, cause: Cause) -> usize {
        if Cause::ALL.iter().any(|main| verdict::is_symptom_of(cause, *main)) {
            return 0;
        }
        let options = &self.tested.options;
        let done = &options.disruptions[..self.done / options.seeds as usize];
        self.failed(cause).filter(|(row, ..)| done.contains(row)).count()
    }

    /// Returns the number of runs that have failures of a cause. A fault at rest has at least one.
    pub(crate) fn runs_with(&self, cause: Cause) -> usize {
        self.failed(cause).count().max(usize::from(self.tested.fault_at_rest(cause).is_some()))
    }
}
