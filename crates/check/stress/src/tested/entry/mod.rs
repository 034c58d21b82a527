//! The way of users' requests to a workload: through a `controller`, and through its `callers`.
//!
//! Invariant: everything on the way runs on the master, which no disruption hits, so a failure has
//! its cause in the workload. A way that fails at rest is noted and left out, and is no fault.

mod callers;
mod controller;

use std::sync::Arc;
use std::time::Duration;

use super::ports::{Demand, Port};
use super::start::MARGIN;
use super::{MILD_SEED, Start, TestedWorkload, last_line};
use callers::Caller;
use orrery_api::{Resource, Str};
use orrery_cluster::CallError;
use orrery_cluster::steady::{Cause as RequestCause, Failure, Symptom};
use orrery_diagnosis::shell::{namespace_flag, word};
use orrery_finding_texts::stress::entry as texts;
use orrery_load::driver::Driver;
use orrery_load::input::Notes;

pub(crate) use callers::STAND_IN;
pub(crate) use controller::{Controller, Rules};

/// The most Ingresses and routes of one port that get requests.
const ROUTES_MAX: usize = 8;
/// One seed in this many takes the users' way, and the others call the Service. A controller
/// retries a GET and ignores the assumed lag, which hides what a POST or another client meets. It
/// also makes a run several times as costly.
const SEED_PERIOD: u32 = 4;
/// The longest wait for the pods on the way.
const READY_MAX: Duration = Duration::from_secs(60);

#[derive(Clone)]
pub(super) struct Entry {
    rules: Option<Rules>,
    /// The workloads whose required calls lead to the port, in the order of a request.
    callers: Vec<Caller>,
    /// The port of the first caller, or else that of the workload.
    front: Port,
    /// The error status with which the workload answers at rest.
    expected: Option<u16>,
}

impl Entry {
    /// Returns the names of what a request passes.
    fn hops(&self) -> Vec<&str> {
        let route = self.rules.iter().map(|it| it.label.as_str());
        route.chain(self.callers.iter().map(|it| it.label.as_str())).collect()
    }

    fn label(&self) -> String {
        self.hops().join(" → ")
    }
}

pub(crate) fn master(driver: &Driver) -> Str {
    let topology = driver.cluster.topology();
    topology.name(topology.master(0)).clone()
}

/// Waits until the pods with a prefix are all ready on the master. If they never are, the requests
/// fail and say why.
fn wait_for_pods(driver: &mut Driver, namespace: &str, prefix: &str) {
    let master = master(driver);
    driver.wait_until(READY_MAX, |driver| {
        let pods = driver.list(Resource::PODS, namespace);
        let mut pods = pods.filter(|it| it.name().starts_with(prefix)).peekable();
        pods.peek().is_some()
            && pods.all(|it| crate::census::is_ready(it) && master == crate::census::node_of(it))
    });
}

impl TestedWorkload {
    /// Sends requests along each rule that leads to a port. Returns the first way that works.
    pub(super) fn check_rules(&mut self, idle: &Start, port: &Port) -> Option<Entry> {
        let input = self.input.clone();
        let mut first = None;
        for (at, route) in controller::routes_to(&input, port).enumerate() {
            if at == ROUTES_MAX {
                self.add_gap(texts::many_routes(&port.label(), ROUTES_MAX));
                break;
            }
            match Rules::new(self, route, port) {
                Err(reason) => self.add_gap(reason),
                Ok(rules) => first = first.or(self.try_entry(idle, port, Some(rules), &[])),
            }
        }
        first
    }

    /// Returns the way to a port through the workloads that require it, if users have no other.
    pub(super) fn check_callers(&mut self, idle: &Start, port: &Port) -> Option<Entry> {
        if port.demand != Demand::Called {
            return None;
        }
        let callers = callers::of(self, port);
        let front = &callers.first()?.port;
        let rules = controller::routes_to(&self.input, front)
            .find_map(|route| Rules::new(self, route, front).ok());
        let routed = rules.and_then(|it| self.try_entry(idle, port, Some(it), &callers));
        routed.or_else(|| self.try_entry(idle, port, None, &callers))
    }

    /// Returns a way to a port if its requests are answered, and otherwise notes why they are not.
    fn try_entry(
        &mut self,
        idle: &Start,
        port: &Port,
        rules: Option<Rules>,
        callers: &[Caller],
    ) -> Option<Entry> {
        let front = callers.first().map_or(port, |it| &it.port).clone();
        let mut entry = Entry { rules, callers: callers.to_vec(), front, expected: None };
        let reason = loop {
            let failure = match self.send_through(&mut idle.clone(), &entry) {
                Err(output) => break last_line(&output),
                Ok(Some(failure)) => failure,
                Ok(None) => {
                    if let Some(gap) = entry.rules.as_ref().and_then(Rules::gap) {
                        self.add_gap(gap);
                    }
                    return Some(entry);
                }
            };
            match failure.symptom {
                Symptom::Status(status @ 400..500)
                    if failure.root > 0 && entry.expected.is_none() =>
                {
                    entry.expected = Some(status);
                }
                _ => break failure.to_string(),
            }
        };
        self.add_gap(texts::way_fails(&entry.label(), &port.label(), &reason));
        None
    }

    /// Returns the start of a seed whose requests take the users' way; `None` for any other seed.
    pub(super) fn enter(&self, idle: &mut Start, seed: u32) -> Option<Start> {
        let entry = self.entry.as_ref().filter(|_| seed % SEED_PERIOD == MILD_SEED)?;
        let mut start = idle.clone();
        idle.is_diverted = !matches!(self.send_through(&mut start, entry), Ok(None));
        (!idle.is_diverted).then_some(start)
    }

    /// Creates what is on the way and starts the traffic. Returns the first request that fails.
    fn send_through(
        &self,
        start: &mut Start,
        entry: &Entry,
    ) -> Result<Option<Arc<Failure>>, String> {
        let driver = &mut start.driver;
        callers::install(self, driver, &entry.callers)?;
        let service = &self.input.items[entry.front.service];
        let mut target = format!("{} --port {}", word(service.name()), entry.front.number());
        let mut length = start.times.timeout() + MARGIN;
        if let Some(rules) = &entry.rules {
            rules.controller.install(driver, std::slice::from_ref(&rules.object))?;
            target = word(&rules.target);
            length += Duration::from_secs(1) * rules.count / self.options.rate;
        }
        driver.wait(start.times.lag + MARGIN);
        target += &namespace_flag(service.namespace());
        target += &format!(" --from {}", word(&master(driver)));
        target.extend(entry.expected.map(|it| format!(" --expect {it}")));
        driver.run(self.command(&target, self.options.rate, start.times))?;
        driver.wait(length);
        start.target = Some(target);
        Ok(driver.cluster.steady_traffic().history.failures.iter().next().cloned())
    }

    /// Returns a failure without the hops before the workload; `None` if one of those caused it.
    pub(crate) fn behind_entry(&self, failure: &Failure) -> Option<Failure> {
        let mut own = failure.clone();
        let is_direct = !failure.plan.is_ingress
            && self.service().is_some_and(|it| it.key() == failure.plan.service);
        let Some(entry) = self.entry.as_ref().filter(|_| !is_direct) else { return Some(own) };
        let depth = entry.hops().len();
        let mut tries =
            (0..=failure.root).filter(|at| usize::from(failure.spans[*at].depth) == depth);
        let mut hop = tries.next_back()?;
        // A retry that runs out of time has failed because of the try that took that time.
        for earlier in tries.filter(|_| failure.cause == RequestCause::SlowResponse) {
            let span = &failure.spans[earlier];
            own.cause = match span.error {
                Some(CallError::Cut(_)) => RequestCause::InFlightAtExit,
                Some(CallError::NoPodAt(_)) => RequestCause::StaleRule,
                Some(CallError::Silent(_)) => RequestCause::NodeLost,
                _ => continue,
            };
            own.error.clone_from(&span.error);
            own.backend.clone_from(&span.backend);
            own.root = earlier;
            hop = earlier;
        }
        own.spans.drain(..hop);
        own.root -= hop;
        own.symptom = own.spans[0].symptom.unwrap_or(failure.symptom);
        Some(own)
    }

    pub(super) fn note_entry(&self, name: &str, notes: &mut Notes) {
        let Some(target) = &self.target else { return };
        let Some(entry) = self.entry.as_ref().filter(|_| self.options.seeds >= MILD_SEED) else {
            if self.entry.is_some() || target.port.calls(&self.input).any(|it| it.is_required) {
                notes.name(texts::only_direct, self.workload().kind(), name);
            }
            return;
        };
        notes.add(texts::enters(name, &entry.label()));
        notes.add(texts::DIRECT_SEEDS);
        if let Some(rules) = &entry.rules {
            notes.add(texts::controller(rules.controller.name));
        }
        if !entry.callers.is_empty() {
            notes.add(texts::STAND_INS);
        }
    }
}
