//! The runs of a workload from one version of the input to the next.
//!
//! `versions` reads both, `diff` compares them, and `touched` pairs the affected workloads. Each
//! version is a `revision`, with `carried` fields. Requests come by several `request paths`, such as a
//! `caller`. A `simulate` makes each `upgrade` under a `watch`, whose failures `judge` gives a cause.
//! `losses` finds the pods and the data that are lost, and `wording` has the verdicts.
//! `blame` finds the changed line of a finding and `advice` safe steps; both follow `references`.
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
mod references;
mod request_paths;
mod revision;
mod runs;
mod touched;
mod upgrade;
mod versions;
mod watch;
pub(crate) mod wording;

use std::sync::{Arc, OnceLock};

use super::assumptions::Assumptions;
use super::cause::Cause;
use super::limits::PODS_MAX;
use super::names::Name;
use super::observer::Outcome;
use super::table::RunTable;
use super::testbed::Testbed;
use super::tested::{MILD_SEED, TestedWorkload, last_line};
use super::{StressTest, group};
use orrery_i18n::Texts;
use orrery_i18n::stress::{self as report, transition as texts};
use orrery_load::WORKLOADS_MAX;
use orrery_load::driver::Driver;
use orrery_load::input::{Input, Notes};
use orrery_load::words::Error;
use orrery_view::stress::{Disruption, Mark, Options, Severity, Source};
use request_paths::RequestPath;
use revision::Revision;
use runs::{Changed, Control};

pub(crate) use touched::Pair;
pub(crate) use versions::{Versions, is_chart};

pub(crate) struct Change {
    pub versions: Versions,
    pub pair: Pair,
    /// The workload in the old version, once it has been explored.
    old: TestedWorkload,
    /// The old version, any in between, and the new one.
    revisions: Vec<Revision>,
    /// The request paths of the requests, which the seeds take in turn.
    request_paths: Vec<RequestPath>,
    /// Why the change cannot be tested.
    obstacle: Option<Texts>,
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
        let options = super::baseline::checked(options)?;
        let versions = Versions::load(old, new, &options)?;
        let mut names = Name::of_versions(&versions, "");
        for wanted in &options.workloads {
            super::names::check(&names, wanted)?;
        }
        names.retain(|it| it.is_chosen(&options));
        Self::compare(versions, options, &names)
    }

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
            let Some(old) = pair.old else { continue };
            let (input, index) = pair.new.map_or((&versions.old, old), |it| (&versions.new, it));
            let Some(name) = chosen.iter().find(|it| it.find(input) == Some(index)) else {
                continue;
            };
            let tested =
                TestedWorkload::new(versions.old.clone(), options.clone(), testbed.clone(), old);
            let change = Change::new(&tested, std::slice::from_ref(&versions.new));
            if change.pod_count() > PODS_MAX {
                let count = change.pod_count();
                notes.not_tested(report::too_many_pods(&name.shown, count, PODS_MAX));
                continue;
            }
            tables.push(RunTable::of_change(tested, change));
            names.push(name.clone());
        }
        if tables.len() > WORKLOADS_MAX {
            return Err(Error::new(report::too_many_workloads(tables.len(), WORKLOADS_MAX)));
        }
        let searches = tables.is_empty().then(Vec::new);
        Ok(Self { options, names, tables, explored: 0, baseline: None, searches, notes })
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
    fn new(old: &TestedWorkload, later: &[Arc<Input>]) -> Self {
        let mut revisions = vec![Revision::new(old, &old.input, Some(old.index))];
        let mut before = &old.input;
        let mut index = Some(old.index);
        for input in later {
            let pairs = touched::pairs(before, input);
            let heir = pairs.iter().find(|it| it.old == index).and_then(|it| it.new);
            // The successor may have been added by an earlier step.
            let direct = || touched::pairs(&old.input, input).into_iter();
            index = index.and(heir).or_else(|| direct().find(|it| it.old == Some(old.index))?.new);
            revisions.push(Revision::new(old, input, index));
            before = input;
        }
        let versions = Versions { old: old.input.clone(), new: before.clone() };
        let pair = Pair { old: Some(old.index), new: index };
        revision::align(&mut revisions, versions.unused_objects_of(pair), &old.testbed);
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

    fn pod_count(&self) -> i64 {
        let workers = &self.old.testbed.workers;
        let count = |it: &Revision| group::pod_total(&it.input, it.objects.iter(), workers);
        self.revisions.iter().map(count).max().unwrap_or(0)
    }

    /// Finds out what each version needs and how requests reach the old one, and notes it.
    pub(crate) fn explore(&mut self, name: &str, notes: &mut Notes) {
        self.revisions.iter_mut().for_each(Revision::explore);
        revision::align(&mut self.revisions, Vec::new(), &self.old.testbed);
        live_fields::keep(&mut self.revisions, notes);
        if let Some(explored) = &self.revisions[0].tested {
            self.old = explored.clone();
        }
        let all_tested = || self.revisions.iter().filter_map(|it| it.tested.as_ref());
        all_tested().for_each(|it| it.input.note_assumptions(notes));
        if all_tested().any(|it| it.workload().stands_for.is_some()) {
            self.obstacle = Some(report::supply::ARGO_RELEASES);
            return notes.leave_out(texts::of_argo(name));
        }
        if all_tested().any(TestedWorkload::untested) {
            self.obstacle = Some(report::at_rest::NOT_STARTED);
            return notes.not_tested(texts::not_started(name));
        }
        let assumptions = Assumptions::new(&self.old.options, MILD_SEED);
        match self.deploy(MILD_SEED, &assumptions) {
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
        let changed = self.changed.get(seed as usize - 1)?.get_or_init(|| self.change(seed));
        Some(self.go_on(changed.as_ref()?, disruption)?.0)
    }

    /// Simulates a run from its start, and returns its cluster too.
    pub(crate) fn replay(&self, disruption: Disruption, seed: u32) -> Option<(Outcome, Driver)> {
        self.go_on(&self.change(seed)?, disruption)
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

    /// Returns how much a cause matters, given the mark of its worst run.
    pub(crate) fn severity(&self, cause: Cause, mark: Mark) -> Severity {
        match cause {
            Cause::DataLost if self.pair.new.is_none() => Severity::Warning,
            Cause::ApplyRefused
            | Cause::DataLost
            | Cause::BreaksLater
            | Cause::RolloutStuck
            | Cause::JobStuck => Severity::Error,
            Cause::PodsLost => Severity::Warning,
            _ if !self.old.serves_users() => Severity::Info,
            // Only the test says that anybody uses the address.
            Cause::AddressRemoved if !request_paths::has_known_users(&self.old) => {
                Severity::Warning
            }
            _ if mark == Mark::Down => Severity::Error,
            _ => Severity::Warning,
        }
    }

    /// Returns the file and the line of the workload, and whether that is rendered output.
    pub(crate) fn place(&self) -> Option<(String, u32, bool)> {
        let tested = self.last().tested.as_ref().unwrap_or(&self.old);
        Some(tested.input.written_at(tested.workload().place.as_ref()?, "metadata.name"))
    }
}
