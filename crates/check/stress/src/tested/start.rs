//! The start of a seed's runs: the workload is deployed, comes up and gets its traffic.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use super::TestedWorkload;
use crate::assumptions::{Assumptions, Times};
use crate::cause::Cause;
use crate::census::Census;
use crate::limits::PODS_MAX;
use crate::observer::{About, Evidence};
use orrery_api::types::{Event, EventBody, Pod};
use orrery_api::{Resource, Value};
use orrery_cluster::steady::{self, Failure};
use orrery_diagnosis::{Diagnosis, diagnose};
use orrery_lang::Lang;
use orrery_load::driver::{Driver, PATIENCE};
use orrery_load::input::Item;
use orrery_load::words::in_each;

/// The longest wait for the other workloads, once this one is up.
const OTHERS_MAX: Duration = Duration::from_secs(90);
pub(super) const MARGIN: Duration = Duration::from_secs(1);

/// Why a seed gets no disruption.
#[derive(Clone)]
pub(crate) struct Trouble {
    pub cause: Cause,
    pub evidence: Evidence,
    /// Whether a request has failed.
    pub has_request: bool,
}

/// The checkpoint that the runs of one seed share: the workload is up and gets its traffic.
#[derive(Clone)]
pub(crate) struct Start {
    pub driver: Driver,
    pub times: Times,
    pub trouble: Option<Trouble>,
    /// Whether rollouts leave its pods in several nodes and zones, once a run has found out.
    pub stays_spread: OnceLock<bool>,
    /// Whether its requests call the Service because the users' way has failed at rest.
    pub is_diverted: bool,
    /// The kinds and names of the placeholders.
    pub placeholders: Vec<String>,
    /// The arguments of `traffic start` that say where the requests go.
    pub(super) target: Option<String>,
}

impl Trouble {
    fn never_up(evidence: Evidence) -> Self {
        Self { cause: Cause::NeverUp, evidence, has_request: false }
    }

    pub(super) fn of_request(failure: &Arc<Failure>) -> Self {
        let cause = match failure.cause {
            steady::Cause::CpuStarved | steady::Cause::SlowResponse => Cause::Overload,
            _ => Cause::NeverServes,
        };
        Self { cause, evidence: in_each(|_| failure.to_string()).into(), has_request: true }
    }
}

impl TestedWorkload {
    /// Returns the seed of the cluster that a seed starts on. A boot costs more than most runs, so
    /// seeds share one: their pods get other names, and with them other ties in the scheduler.
    /// Only the pods of a StatefulSet have the same names with every seed.
    pub(crate) fn cluster_seed(&self, seed: u32) -> u32 {
        if self.members().any(|it| it.resource == Resource::STATEFULSETS) { seed } else { 1 }
    }

    /// Applies the objects on the cluster of a seed, waits for them, and starts the traffic.
    pub(crate) fn start(&self, seed: u32) -> Start {
        if let Some(start) = &self.failed_start {
            return start.clone();
        }
        let mut start = self.deploy(seed);
        if let Some(target) = self.target.as_ref().filter(|_| start.trouble.is_none()) {
            if let Some(entered) = self.enter(&mut start, seed) {
                return entered;
            }
            start.trouble = match self.send(&mut start, target) {
                Ok(failures) => failures.first().map(Trouble::of_request),
                Err(output) => Some(Trouble::never_up(last_words(&output))),
            };
        }
        start
    }

    /// Applies the objects on the cluster of a seed, and waits for them.
    pub(super) fn deploy(&self, seed: u32) -> Start {
        let assumptions = Assumptions::new(&self.options, seed);
        let times = assumptions.times(self.workload(), self.service());
        let mut driver = self.testbed.boot(self.cluster_seed(seed));
        let annotated = |has_pods: bool| -> Vec<Value> {
            let members = self.members().filter(|it| it.has_pods() == has_pods);
            members.map(|it| assumptions.annotate(&self.input, it)).collect()
        };
        let installed = self.input.install(&mut driver, &annotated(false), &annotated(true));
        let evidence = match &installed {
            Err(output) => Some(last_words(output)),
            Ok(_) if self.wait_until_steady(&mut driver, times) => None,
            Ok(_) => self.rejection(&driver).or_else(|| Some(self.diagnosis(&driver))),
        };
        let trouble = evidence.map(Trouble::never_up);
        Start {
            driver,
            times,
            trouble,
            stays_spread: OnceLock::new(),
            placeholders: installed.unwrap_or_default(),
            is_diverted: false,
            target: None,
        }
    }

    pub(super) fn census_of(&self, driver: &Driver, workload: &Item) -> Census {
        Census::take(driver, &self.input, workload, None)
    }

    /// Returns whether pods that a kubelet has rejected pile up.
    pub(crate) fn is_flooded(&self, driver: &Driver) -> bool {
        let limit = PODS_MAX as usize;
        driver.cluster.collection(Resource::PODS).is_some_and(|all| {
            let ended = all.iter().filter(|it| it.get().is_some_and(Pod::is_terminal));
            all.len() > limit && ended.count() > limit / 2
        })
    }

    /// Returns why a kubelet keeps rejecting pods, if one does.
    fn rejection(&self, driver: &Driver) -> Option<Evidence> {
        let pods = driver.list(Resource::PODS, self.workload().namespace());
        let ended = pods.filter_map(|it| it.get::<Pod>()).find(|it| it.is_terminal())?;
        let status = &ended.status;
        self.is_flooded(driver)
            .then(|| in_each(|_| format!("{}: {}", status.reason, status.message)).into())
    }

    /// Waits until the pods are ready, have had the time to listen, and have not restarted in it.
    pub(crate) fn wait_until_steady(&self, driver: &mut Driver, times: Times) -> bool {
        let end = driver.cluster.now() + PATIENCE;
        let is_settled = |driver: &Driver, item: &Item| {
            self.census_of(driver, item).is_complete() || self.is_flooded(driver)
        };
        while driver.cluster.now() < end {
            let left = end.since(driver.cluster.now());
            if !driver.wait_until(left, |it| is_settled(it, self.workload())) {
                break;
            }
            let others = || self.members().filter(|it| it.is_workload() && it.place.is_some());
            driver.wait_until(OTHERS_MAX, |driver| others().all(|it| is_settled(driver, it)));
            if self.is_flooded(driver) {
                break;
            }
            let before = self.census_of(driver, self.workload());
            driver.wait(times.startup + times.lag + MARGIN);
            if !self.workload().kept_ports.is_empty() {
                driver.wait(self.liveness_time());
            }
            // A container that a probe has condemned can be ready for its whole grace period.
            if self.is_condemned(driver) {
                let grace = self.workload().pod_spec().at("terminationGracePeriodSeconds").as_int();
                driver.wait(Duration::from_secs(grace.unwrap_or(0).clamp(60, 600).unsigned_abs()));
            }
            let after = self.census_of(driver, self.workload());
            if after.is_complete() && after.restarts == before.restarts {
                return true;
            }
        }
        false
    }

    /// Returns whether a probe has had one of the workload's containers stopped.
    fn is_condemned(&self, driver: &Driver) -> bool {
        let ctx = driver.context(Lang::En);
        let pods = driver.list(Resource::PODS, self.workload().namespace());
        let own = pods.filter(|it| it.name().starts_with(self.workload().name()));
        let mut failures = own.flat_map(|it| ctx.failures(it));
        failures.any(|it| matches!(it.cause, orrery_diagnosis::failure::Cause::KilledByProbe(_)))
    }

    /// Returns the longest time that a liveness probe takes to condemn a container.
    fn liveness_time(&self) -> Duration {
        let seconds = |container: &Value| {
            let probe = container.at("livenessProbe");
            let field =
                |name: &str, default: i64| probe.at(name).as_int().unwrap_or(default).clamp(0, 600);
            field("initialDelaySeconds", 0)
                + field("periodSeconds", 10) * (field("failureThreshold", 3) + 1)
        };
        let longest = self.workload().containers().iter().map(seconds).max().unwrap_or(0);
        Duration::from_secs(longest.unsigned_abs()).min(PATIENCE / 2)
    }

    /// Returns the present fault of the workload.
    pub(crate) fn fault(&self, driver: &Driver, lang: Lang) -> Option<Diagnosis> {
        let workload = self.workload();
        let ctx = driver.context(lang);
        let object = ctx.get(workload.resource, workload.namespace(), workload.name())?;
        diagnose(ctx, object).filter(Diagnosis::is_fault)
    }

    /// Words the present fault of the workload; empty if it has none.
    pub(crate) fn diagnosis(&self, driver: &Driver) -> Evidence {
        let faults = in_each(|lang| self.fault(driver, lang));
        let warning = || {
            let warnings = self.events(driver).filter(|it| it.reason == "FailedScheduling");
            let is_down = !self.census_of(driver, self.workload()).is_complete();
            warnings.last().filter(|_| is_down).map(|it| it.message.to_string()).unwrap_or_default()
        };
        let Diagnosis { topic, names, .. } = faults[0].clone().unwrap_or_default();
        let words = faults.map(|found| match found {
            Some(it) if it.evidence.is_empty() => it.cause,
            Some(it) => format!("{}: {}", it.cause, it.evidence),
            None => warning(),
        });
        Evidence { words, about: About { topic, names, refused: Vec::new() } }
    }

    /// Returns whether the workload's fault, or the evidence for it, is a limit of the simulation.
    pub(super) fn has_met_limit(&self, driver: &Driver) -> bool {
        let found = self.fault(driver, Lang::En);
        found.is_some_and(|it| it.is_limit || self.input.was_declined(self.workload(), driver))
    }

    /// Returns the Events of the workload and its pods.
    pub(super) fn events<'a>(&'a self, driver: &'a Driver) -> impl Iterator<Item = &'a EventBody> {
        let events = driver.list(Resource::EVENTS, self.workload().namespace());
        let events = events.filter_map(|it| Some(&*it.get::<Event>()?.body));
        events.filter(|it| it.involved_object.name.starts_with(self.workload().name()))
    }
}

/// Returns the last line of a command that has failed, to be shown.
pub(crate) fn last_words(output: &str) -> Evidence {
    in_each(|_| last_line(output)).into()
}

pub(crate) fn last_line(output: &str) -> String {
    output.lines().next_back().unwrap_or_default().to_owned()
}
