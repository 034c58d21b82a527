//! The three runs of a seed: the change, and after it either new pods or a rollback.

use std::time::Duration;

use super::Change;
use super::judge::Step;
use super::request_paths::{Client, RequestPath};
use super::revision::{self, Revision};
use super::upgrade::{Upgrade, exists};
use super::versions::is_chart;
use super::watch::{End, Watch, is_rolled_out};
use crate::assumptions::{Assumptions, Times};
use crate::cause::Cause;
use crate::census::Census;
use crate::observer::{Evidence, Outcome};
use crate::release::{self, Version};
use crate::run::Jobs;
use crate::tested::{LATE_LISTENER, MILD_SEED};
use orrery_api::{Key, Resource};
use orrery_diagnosis::shell::{namespace_flag, word};
use orrery_finding_texts::stress::{self as report, transition as texts};
use orrery_load::driver::Driver;
use orrery_load::input::Item;
use orrery_load::words::{Words, both, in_each, say};
use orrery_report::Disruption;

/// The time for which an old version that does not work runs before the change.
const BROKEN_START: Duration = Duration::from_secs(30);
/// The causes that only show while the pods of two versions run.
const OVERLAPS: [Cause; 3] = [Cause::PortMoved, Cause::SelectorChanged, Cause::WorkloadReplaced];

/// What any rolling update of the old version does.
#[derive(Clone, Copy, Default)]
pub(super) struct Control {
    is_stuck: bool,
    /// Whether no pod is ready at some time.
    is_down: bool,
}

/// The checkpoint after the change.
#[derive(Clone)]
pub(super) struct Changed {
    outcome: Outcome,
    driver: Driver,
    assumptions: Assumptions,
    /// The index of its request path.
    request_path: Option<usize>,
    /// The index of the last revision that has been applied, at least in part.
    revision: usize,
    /// Whether the new version runs and answers.
    is_complete: bool,
    /// What no apply can undo.
    permanent: Option<Words>,
}

/// Returns whether a hook runs before any other object is applied.
fn runs_first(job: &Item) -> bool {
    let phase = job.value.at_path(&["metadata", "annotations", "argocd.argoproj.io/hook"]);
    job.hook().is_some_and(|it| it.before_release) && phase.text() != "Sync"
}

/// Returns whether an object that a Job needs comes, goes or gets other keys in a step.
fn has_changed_needs(step: Step<'_>, job: &Item) -> bool {
    job.references().iter().any(|need| {
        let keys = |revision: &Revision| {
            let item = revision.input.item(need.resource, &Key::new(job.namespace(), need.name));
            let item = item.filter(|it| it.place.is_some())?;
            Some(item.entries().map(|it| it.0.to_owned()).collect::<Vec<_>>())
        };
        keys(step.from) != keys(step.to)
    })
}

/// Runs some Jobs of a step's new version. Returns whether the step keeps one from starting.
fn run_jobs(watch: &mut Watch<'_>, step: Step<'_>, is_due: &dyn Fn(&Item) -> bool) -> bool {
    let Some(tested) = &step.to.tested else { return false };
    let mut jobs = Jobs::of_change(tested, is_due, &|it| has_changed_needs(step, it));
    while !jobs.is_done() || watch.driver.cluster.terminal().busy() {
        if !watch.driver.cluster.terminal().busy() {
            jobs.go_on(tested, &mut watch.driver);
        }
        watch.tick();
    }
    jobs.stuck.iter().for_each(|it| watch.add(Cause::JobStuck, it.evidence.clone()));
    !jobs.stuck.is_empty()
}

impl Change {
    /// Returns the longest times of any version.
    pub(super) fn times(&self, assumptions: &Assumptions) -> Times {
        let versions = self.revisions.iter().filter_map(|it| it.tested.as_ref());
        let all = versions.map(|it| assumptions.times(it.workload(), it.service()));
        all.fold(assumptions.times(self.old.workload(), self.old.service()), |one, other| Times {
            startup: one.startup.max(other.startup),
            request: one.request.max(other.request),
            lag: one.lag.max(other.lag),
        })
    }

    /// Brings up the old version. Returns what went wrong, unless it is known not to work.
    pub(super) fn deploy(&self, seed: u32, assumptions: &Assumptions) -> Result<Driver, String> {
        let mut driver = self.old.testbed.boot(self.old.cluster_seed(seed));
        self.install(&mut driver, assumptions)?;
        if !self.old.can_work() {
            driver.wait(BROKEN_START);
        } else if !self.old.wait_until_steady(&mut driver, self.times(assumptions)) {
            return Err(self.old.diagnosis(&driver).words[0].clone());
        }
        Ok(driver)
    }

    /// Returns a cluster on which the old version answers the requests on a path.
    fn start(
        &self,
        seed: u32,
        request_path: Option<&RequestPath>,
    ) -> Option<(Driver, Assumptions)> {
        let assumptions = Assumptions::new(&self.old.options, seed);
        let idle = self.deploy(seed, &assumptions).ok()?;
        let Some(request_path) = request_path else { return Some((idle, assumptions)) };
        [Duration::ZERO, LATE_LISTENER].into_iter().find_map(|pause| {
            let mut driver = idle.clone();
            driver.wait(pause);
            matches!(self.open(&mut driver, &assumptions, request_path), Ok(None))
                .then_some((driver, assumptions))
        })
    }

    fn step(&self, from: usize, to: usize) -> Step<'_> {
        Step { from: &self.revisions[from], to: &self.revisions[to] }
    }

    fn watch(&self, driver: Driver, revision: usize, assumptions: &Assumptions) -> Watch<'_> {
        let services = revision::services(&self.revisions);
        let mut serving: Vec<&Item> =
            self.revisions.iter().filter_map(Revision::workload).collect();
        for revision in &self.revisions {
            let own = || services.iter().filter_map(|it| revision.service(it));
            let others = revision.objects.iter().filter(|it| it.is_workload());
            let others = others.filter(|other| own().any(|it| it.targets(other)));
            serving.extend(others.filter(|it| is_rolled_out(&driver, &revision.input, it)));
        }
        let mut seen = orrery_sim::VecSet::default();
        serving.retain(|it| seen.insert(it.reference()));
        Watch::new(driver, self.step(revision, revision), serving, self.times(assumptions))
    }

    /// Updates the old version to itself, with the slowest and the fastest start.
    fn control(&self) -> Control {
        *self.control.get_or_init(|| {
            let mut control = Control::default();
            for (driver, assumptions) in
                [1, MILD_SEED].into_iter().filter_map(|it| self.start(it, None))
            {
                let mut watch = self.watch(driver, 0, &assumptions);
                release::begin(&self.old, &mut watch.driver, &assumptions, Version::Working(2));
                control.is_stuck |= watch.settle() == End::Stuck;
                control.is_down |= watch.fewest == 0;
            }
            control
        })
    }

    /// Points a watch at the step between two revisions, and returns that step's commands.
    fn upgrade<'a>(
        &'a self,
        watch: &mut Watch<'a>,
        [from, to]: [usize; 2],
        assumptions: &Assumptions,
        request_path: Option<&'a RequestPath>,
    ) -> Upgrade {
        watch.step = self.step(from, to);
        let prunes = self.old.options.prunes || self.revisions.iter().any(|it| is_chart(&it.input));
        let mut upgrade = Upgrade::new(watch.step, &watch.driver, assumptions, prunes);
        if let Some(RequestPath { client, .. }) = request_path {
            let [old, new] =
                [from, to].map(|it| self.objects_of(client, it, &watch.driver, assumptions));
            upgrade.add(&old, &new);
            let is_direct = matches!(client, Client::Direct | Client::NodePort);
            watch.client = (is_direct || !new.is_empty()).then_some(client);
            let deployment = new.into_iter().find(|it| it.at("kind").text() == "Deployment");
            watch.caller = deployment.map(|it| Item::at(None, Resource::DEPLOYMENTS, it));
        }
        upgrade
    }

    /// Simulates the change; `None` if the old version does not start.
    pub(super) fn make(&self, seed: u32) -> Option<Changed> {
        if self.obstacle.is_some() {
            return None;
        }
        let index = (seed as usize - 1).checked_rem(self.request_paths.len());
        let request_path = index.map(|it| &self.request_paths[it]);
        // The old version is known to run, so assumptions with which it would not are wrong.
        let (driver, assumptions) =
            self.start(seed, request_path).or_else(|| self.start(MILD_SEED, request_path))?;
        let claims = self.step(0, 0).claims(&driver);
        let mut watch = self.watch(driver, 0, &assumptions);
        let mut revision = 0;
        let mut end = End::Complete;
        let mut blocker = None;
        while revision + 1 < self.revisions.len() && end == End::Complete && blocker.is_none() {
            revision += 1;
            let upgrade =
                self.upgrade(&mut watch, [revision - 1, revision], &assumptions, request_path);
            (end, blocker) = self.release(&mut watch, &upgrade);
        }
        let whole = self.step(0, revision);
        let is_applied = blocker.is_none_or(|it| it == Cause::RolloutStuck);
        let deleted = claims.iter().find_map(|it| whole.deletion(it, &watch.driver));
        let left = claims.iter().filter(|_| is_applied).find_map(|it| whole.abandonment(it));
        deleted.iter().chain(&left).for_each(|it| watch.add(Cause::DataLost, both(it.clone())));
        let permanent = deleted.or(whole.growth().filter(|_| is_applied)).map(both);
        let (mut outcome, driver) = watch.finish(end, blocker.is_some());
        if let Some(main @ (Cause::ApplyRefused | Cause::WorkloadReplaced)) = blocker {
            outcome.merge(main, |it| it != Cause::DataLost);
        }
        if end == End::Stuck && blocker.is_none() {
            outcome.remark = both(texts::STUCK_ANYWAY);
        }
        let is_complete = end == End::Complete && blocker.is_none();
        Some(Changed {
            outcome,
            driver,
            assumptions,
            request_path: index,
            revision,
            is_complete,
            permanent,
        })
    }

    /// Releases one version and waits for it. Also returns why that version is not reached.
    fn release(&self, watch: &mut Watch<'_>, upgrade: &Upgrade) -> (End, Option<Cause>) {
        let step = watch.step;
        let before = watch.ready;
        watch.fewest = before;
        let prepared = upgrade.prepare(&mut watch.driver);
        if prepared.is_ok() && run_jobs(watch, step, &runs_first) {
            return (End::Complete, Some(Cause::JobStuck));
        }
        if let Err(refusal) = prepared.and_then(|()| upgrade.apply(&mut watch.driver)) {
            watch.add(Cause::ApplyRefused, Evidence::of_refusal(&refusal, &watch.driver));
            return (watch.settle(), Some(Cause::ApplyRefused));
        }
        // A lower number of replicas takes effect at once.
        (0..8).for_each(|_| watch.tick());
        let fell = both(report::ready_pods_fell(before, watch.fewest));
        let is_halved = before > 0 && 2 * watch.fewest <= before;
        if is_halved && !step.replaces_workload() && step.resets_replicas(before) {
            watch.add(Cause::PodsLost, fell);
        } else if is_halved
            && watch.fewest == 0
            && step.replaces_workload()
            && step.to.tested.is_some()
        {
            watch.add(Cause::WorkloadReplaced, fell);
        }
        let end = watch.settle();
        self.excuse_usual_outage(watch, end);
        if let Some(workload) = step.to.workload().filter(|it| !exists(&watch.driver, it)) {
            let evidence = texts::deleted_with(&workload.label(), workload.namespace());
            watch.add(Cause::WorkloadReplaced, both(evidence));
            return (end, Some(Cause::WorkloadReplaced));
        }
        let mut blocker = None;
        if let Some(diagnosis) = stuck(watch, end).filter(|_| !self.is_stuck_anyway(step)) {
            watch.add(Cause::RolloutStuck, diagnosis);
            blocker = Some(Cause::RolloutStuck);
        }
        let runs_last = |it: &Item| it.hook().is_some() && !runs_first(it);
        if end == End::Complete && run_jobs(watch, step, &runs_last) {
            blocker = Some(Cause::JobStuck);
        }
        (end, blocker)
    }

    fn is_stuck_anyway(&self, step: Step<'_>) -> bool {
        !self.old.can_work()
            || step.to.tested.as_ref().is_some_and(|it| it.can_work()) && self.control().is_stuck
    }

    /// Forgets an outage that has ended, if every rollout of the old version has one.
    fn excuse_usual_outage(&self, watch: &mut Watch<'_>, end: End) {
        let has_overlap = watch.sightings.iter().any(|it| OVERLAPS.contains(&it.incident.cause));
        let is_rollout = watch.step.to.tested.is_some() && watch.fewest == 0;
        if end == End::Complete && has_overlap && is_rollout && self.control().is_down {
            watch.sightings.retain(|it| !OVERLAPS.contains(&it.incident.cause));
        }
    }

    /// Returns a run that starts with the change; `None` if its disruption does not apply.
    pub(super) fn continue_run(
        &self,
        changed: &Changed,
        disruption: Disruption,
    ) -> Option<(Outcome, Driver)> {
        match disruption {
            Disruption::Restart => self.restart(changed),
            Disruption::Rollback => self.old.can_work().then(|| self.roll_back(changed)),
            _ => Some((changed.outcome.clone(), changed.driver.clone())),
        }
    }

    /// Replaces the pods, at most half at a time, and the caller's. Runs the affected CronJobs.
    fn restart(&self, changed: &Changed) -> Option<(Outcome, Driver)> {
        let Changed { revision, assumptions, .. } = *changed;
        let tested = self.last().tested.as_ref().filter(|_| changed.is_complete)?;
        let request_path = changed.request_path.map(|it| &self.request_paths[it]);
        let mut watch = self.watch(changed.driver.clone(), revision, &assumptions);
        let mut upgrade =
            self.upgrade(&mut watch, [revision, revision], &assumptions, request_path);
        if let Some(old @ Client::Caller(caller)) = request_path.map(|it| &it.client) {
            let objects = |it: &Client| self.objects_of(it, revision, &watch.driver, &assumptions);
            upgrade.add(&objects(old), &objects(&Client::Caller(caller.restarted())));
            upgrade.apply(&mut watch.driver).ok()?;
        }
        let workload = tested.workload();
        let pods = Census::take(&watch.driver, &tested.input, workload, None).pods;
        let flags = namespace_flag(workload.namespace()) + " --wait=false --ignore-not-found";
        let mut end = End::Complete;
        for batch in pods.rchunks((pods.len() / 2).max(1)) {
            let names = batch.iter().map(|it| word(it.name())).collect::<Vec<_>>().join(" ");
            watch.driver.run(format!("kubectl delete pod {names}{flags}")).ok()?;
            end = watch.settle();
            if end != End::Complete {
                break;
            }
        }
        let diagnosis = stuck(&watch, end);
        diagnosis.iter().for_each(|it| watch.add(Cause::BreaksLater, it.clone()));
        let whole = self.step(0, revision);
        let is_due = |it: &Item| it.kind() == "CronJob" && has_changed_needs(whole, it);
        let has_stuck_job = diagnosis.is_none() && run_jobs(&mut watch, whole, &is_due);
        let (mut outcome, driver) = watch.finish(end, diagnosis.is_some() || has_stuck_job);
        // A pod cannot mount a claim that is being deleted.
        let is_lost = changed.outcome.incident(Cause::DataLost).is_some();
        let cause = if is_lost { Cause::DataLost } else { Cause::BreaksLater };
        outcome.merge(cause, |it| it != Cause::JobStuck);
        Some((outcome, driver))
    }

    /// Applies the old version again. Its result is a remark, and never a finding.
    fn roll_back(&self, changed: &Changed) -> (Outcome, Driver) {
        let Changed { revision, assumptions, .. } = *changed;
        let request_path = changed.request_path.map(|it| &self.request_paths[it]);
        let mut watch = self.watch(changed.driver.clone(), revision, &assumptions);
        let upgrade = self.upgrade(&mut watch, [revision, 0], &assumptions, request_path);
        let driver = &mut watch.driver;
        let refusal = upgrade.prepare(driver).and_then(|()| upgrade.apply(driver)).err();
        // A Service that is created again has another address.
        request_path
            .into_iter()
            .for_each(|request_path| _ = self.send(driver, &assumptions, request_path));
        let end = watch.settle();
        self.excuse_usual_outage(&mut watch, end);
        let failing = watch.sightings.iter().find(|it| watch.is_recent(it.latest));
        let failing =
            failing.filter(|_| end == End::Failing).map(|it| it.incident.evidence.clone());
        let refusal = refusal.map(|it| in_each(|_| it.clone()));
        let stuck = stuck(&watch, end).map(|it| it.words);
        let reason = changed.permanent.clone().or(refusal).or(stuck).or(failing);
        // Requests were failing already, and it takes a moment to end that.
        if reason.is_none() && changed.outcome.stays_down {
            watch.sightings.clear();
        }
        let (mut outcome, driver) = watch.finish(end, reason.is_some());
        outcome.incidents.clear();
        outcome.is_recovered &= reason.is_none();
        outcome.remark = match reason {
            Some(reason) => in_each(|lang| {
                format!("{} {}", say(lang, texts::ROLLBACK_FAILS), lang.pick(&reason))
            }),
            None if end != End::Complete => both(texts::ROLLBACK_UNFINISHED),
            None if outcome.run.mark.is_failing() && !changed.outcome.stays_down => {
                both(texts::ROLLBACK_DROPS)
            }
            None => both(texts::ROLLBACK_WORKS),
        };
        (outcome, driver)
    }
}

/// Returns why the workload itself does not finish its rollout, if it does not.
fn stuck(watch: &Watch<'_>, end: End) -> Option<Evidence> {
    let tested = watch.step.to.tested.as_ref()?;
    let workload = tested.workload();
    let is_stuck = end == End::Stuck && !is_rolled_out(&watch.driver, &tested.input, workload);
    is_stuck.then(|| tested.diagnosis(&watch.driver))
}
