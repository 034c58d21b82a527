//! The runs of a workload from one version of the input to the next.
//!
//! Reading the change:
//! - `versions` loads both versions, and `diff` compares their objects.
//! - `pairs` finds each workload's successor, and `touched` the pairs that the change can affect.
//! - `unjudged` names the changed custom resources that no run and no rule covers.
//! - A `revision` is one version of such a workload, with the `live_fields` of the one before.
//!
//! Running it:
//! - `runs` makes each `upgrade` under a `watch`. Its `request_paths` may pass a `caller`.
//! - `judge` gives a failed request its cause, and `losses` finds the pods and data that are lost.
//!
//! Reporting it:
//! - `wording` has the verdicts, and `blame` finds the changed line of a finding.
//! - `advice` looks for safe steps. It and `blame` follow `references`.
//!
//! Invariant: a failed request counts only if a difference between the versions explains it, or if
//! it persists. Any rollout has the others, and the usual disruptions report them.

pub(crate) mod advice;
mod blame;
mod caller;
pub(crate) mod diff;
mod judge;
mod live_fields;
mod losses;
mod pairs;
mod references;
mod request_paths;
mod revision;
mod runs;
mod touched;
pub(crate) mod unjudged;
mod upgrade;
mod versions;
mod watch;
pub(crate) mod wording;

use std::sync::{Arc, OnceLock};

use super::assumptions::Assumptions;
use super::limits::PODS_MAX;
use super::names::Name;
use super::observer::Outcome;
use super::table::RunTable;
use super::testbed::Testbed;
use super::tested::{MILD_SEED, TestedWorkload, last_line};
use super::{StressTest, group};
use orrery_finding_texts::stress::{self as report, transition as texts};
use orrery_lang::Texts;
use orrery_load::WORKLOADS_MAX;
use orrery_load::driver::Driver;
use orrery_load::input::{Input, Line, Notes};
use orrery_load::words::Error;
use orrery_report::{Disruption, Mark, Options, Severity, Source};
use request_paths::RequestPath;
use revision::Revision;
use runs::{Changed, Control};

pub(crate) use pairs::Pair;
pub(crate) use versions::{Versions, is_chart};

/// The change of one workload.
pub(crate) struct Change {
    pub versions: Versions,
    pub pair: Pair,
    /// The workload in the old version, once it has been explored.
    old: TestedWorkload,
    /// The old version, any in between, and the new one.
    revisions: Vec<Revision>,
    /// The paths of the requests, which the seeds take in turn.
    request_paths: Vec<RequestPath>,
    /// Why the change cannot be tested.
    obstacle: Option<Texts>,
    /// What a rollout of the old version to itself does.
    control: OnceLock<Control>,
    /// The cluster of each seed after the change, until the last run has ended.
    changed: Vec<OnceLock<Option<Changed>>>,
}

impl StressTest {
    /// Reads two versions of the manifests, to test the change from the old one to the new one on
    /// each workload that it touches. Both versions also meet the disruptions of the options, and
    /// only a new or worse finding is reported. No run is simulated yet.
    ///
    /// # Errors
    ///
    /// Fails if an option is invalid, or a version is unreadable or beyond a limit.
    pub fn of_change(old: Vec<Source>, new: Vec<Source>, options: Options) -> Result<Self, Error> {
        let options = super::checked(options, &Disruption::OF_CHANGE)?;
        let versions = Versions::load(old, new, &options)?;
        let mut names = Name::of_versions(&versions, "");
        for wanted in &options.workloads {
            super::names::check(&names, wanted)?;
        }
        names.retain(|it| it.is_chosen(&options));
        Self::compare(versions, options, &names)
    }

    /// Creates the test of only the change itself, for the `chosen` workloads that it touches.
    pub(crate) fn between(
        versions: Versions,
        mut options: Options,
        chosen: &[Name],
    ) -> Result<Self, Error> {
        options.disruptions = Disruption::OF_CHANGE.to_vec();
        let options = Arc::new(options);
        let mut notes = versions.new.notes.clone();
        versions.write_notes(&mut notes);
        let testbed = Arc::new(Testbed::new(&versions.merged(), &options, &mut notes)?);
        let mut names = Vec::new();
        let mut tables = Vec::new();
        for pair in versions.touched() {
            // A workload that the change adds has no old version to start from.
            let Some(old) = pair.old else { continue };
            let Some(name) = chosen.iter().find(|it| versions.is_name_of(pair, it)) else {
                continue;
            };
            let old =
                TestedWorkload::new(versions.old.clone(), options.clone(), testbed.clone(), old);
            let change = Change::new(&old, std::slice::from_ref(&versions.new));
            let pods = change.pod_count();
            if pods > PODS_MAX {
                notes.not_tested(report::too_many_pods(&name.shown, pods, PODS_MAX));
                continue;
            }
            tables.push(RunTable::of_change(old, change));
            names.push(name.clone());
        }
        if tables.len() > WORKLOADS_MAX {
            return Err(Error::new(report::too_many_workloads(tables.len(), WORKLOADS_MAX)));
        }
        Ok(Self { options, names, tables, explored: 0, baseline: None, searches: None, notes })
    }
}

impl RunTable {
    /// Returns the table of the same old version, to which other versions are released in turn.
    fn by_steps(&self, releases: &[advice::Release]) -> Option<Self> {
        let mut inputs: Vec<Arc<Input>> = Vec::new();
        for release in releases {
            let sources = release.version.sources.clone();
            let before = inputs.last().unwrap_or(&self.tested.input);
            inputs.push(Arc::new(versions::next(before, sources, &self.tested.options).ok()?));
        }
        let mut change = Change::new(&self.tested, &inputs);
        for (revision, release) in change.revisions[1..].iter_mut().zip(releases) {
            revision.sets_last_applied = release.sets_last_applied;
        }
        if change.pod_count() > PODS_MAX {
            return None;
        }
        change.explore("", &mut Notes::default());
        // Nobody would roll several releases back at once.
        let mut tested = self.tested.clone();
        Arc::make_mut(&mut tested.options).disruptions.retain(|it| *it != Disruption::Rollback);
        change.obstacle.is_none().then(|| Self::of_change(tested, change))
    }
}

impl Change {
    /// Creates the change from a workload through each of the `later` versions of its input.
    fn new(old: &TestedWorkload, later: &[Arc<Input>]) -> Self {
        let mut revisions = vec![Revision::new(old, &old.input, Some(old.index))];
        let mut before = &old.input;
        let mut index = Some(old.index);
        for input in later {
            let of_previous = index.and_then(|at| pairs::successor(before, input, at));
            // The successor may have been added by an earlier step.
            index = of_previous.or_else(|| pairs::successor(&old.input, input, old.index));
            revisions.push(Revision::new(old, input, index));
            before = input;
        }
        let versions = Versions { old: old.input.clone(), new: before.clone() };
        let pair = Pair { old: Some(old.index), new: index };
        revision::align(&mut revisions, versions.unused_objects_of(old.index), &old.testbed);
        Self {
            versions,
            pair,
            old: old.clone(),
            revisions,
            request_paths: Vec::new(),
            obstacle: None,
            control: OnceLock::new(),
            changed: vec![OnceLock::new(); old.options.seeds as usize],
        }
    }

    fn last(&self) -> &Revision {
        &self.revisions[self.revisions.len() - 1]
    }

    /// Returns whether the new version does not work, even with the mildest assumptions.
    pub(crate) fn ends_down(&self) -> bool {
        self.last().tested.as_ref().is_some_and(|it| !it.can_work())
    }

    /// Returns the most pods that any revision has.
    fn pod_count(&self) -> i64 {
        let workers = &self.old.testbed.workers;
        let count = |it: &Revision| group::pod_total(&it.input, it.objects.iter(), workers);
        self.revisions.iter().map(count).max().unwrap_or(0)
    }

    /// Finds out what each version needs and how requests reach the old one, and notes it.
    pub(crate) fn explore(&mut self, name: &str, notes: &mut Notes) {
        for tested in self.revisions.iter_mut().filter_map(|it| it.tested.as_mut()) {
            tested.explore();
        }
        revision::align(&mut self.revisions, Vec::new(), &self.old.testbed);
        live_fields::keep(&mut self.revisions, notes);
        if let Some(explored) = &self.revisions[0].tested {
            self.old = explored.clone();
        }
        let workloads = || self.revisions.iter().filter_map(|it| it.tested.as_ref());
        workloads().for_each(|it| it.input.note_assumptions(notes));
        if workloads().any(|it| it.workload().stands_for.is_some()) {
            self.obstacle = Some(report::supply::ARGO_RELEASES);
            return notes.leave_out(texts::of_argo(name));
        }
        if workloads().any(TestedWorkload::untested) {
            self.obstacle = Some(report::at_rest::NOT_STARTED);
            return notes.not_tested(texts::not_started(name));
        }
        let assumptions = Assumptions::new(&self.old.options, MILD_SEED);
        match self.deploy(MILD_SEED, &assumptions) {
            Ok(_) if !self.old.can_work() && self.ends_down() => {
                notes.not_tested(report::since::down_in_both(name))
            }
            Ok(_) if !self.old.can_work() => notes.leave_out(texts::old_is_down(name)),
            Ok(idle) => {
                self.request_paths = self.find_request_paths(&idle, &assumptions, name, notes)
            }
            Err(output) => {
                self.obstacle = Some(texts::OLD_NOT_STARTED);
                notes.not_tested(texts::old_fails(name, &last_line(&output)));
            }
        }
    }

    /// Returns the outcome of a run; `None` if its disruption does not apply.
    pub(crate) fn simulate(&self, disruption: Disruption, seed: u32) -> Option<Outcome> {
        let changed = self.changed.get(seed as usize - 1)?.get_or_init(|| self.make(seed));
        let (outcome, _) = self.continue_run(changed.as_ref()?, disruption)?;
        Some(outcome)
    }

    /// Simulates a run from its start, and returns its cluster too.
    pub(crate) fn replay(&self, disruption: Disruption, seed: u32) -> Option<(Outcome, Driver)> {
        self.continue_run(&self.make(seed)?, disruption)
    }

    pub(crate) fn drop_clusters(&mut self) {
        self.changed = Vec::new();
    }

    /// Returns why a row has no runs.
    pub(crate) fn exemption(&self, disruption: Disruption) -> Texts {
        self.obstacle.unwrap_or(match disruption {
            Disruption::Restart if self.pair.new.is_none() => texts::NO_PODS_LEFT,
            Disruption::Restart => texts::CHANGE_INCOMPLETE,
            _ => texts::OLD_NOT_STARTED,
        })
    }

    /// Returns how much the failed requests of a run with a mark matter.
    pub(crate) fn severity_of(&self, mark: Mark) -> Severity {
        match mark {
            _ if !self.old.serves_users() => Severity::Info,
            Mark::Down => Severity::Error,
            _ => Severity::Warning,
        }
    }

    /// Returns the line of the workload.
    pub(crate) fn line(&self) -> Option<Line> {
        let tested = self.last().tested.as_ref().unwrap_or(&self.old);
        Some(tested.input.written_at(tested.workload().place.as_ref()?, "metadata.name"))
    }
}
