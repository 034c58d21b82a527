//! The paths by which requests reach a workload during a change.
//!
//! Invariant: a request path answers in the old version. One that does not is noted and left out.

use std::sync::Arc;
use std::time::Duration;

use super::Change;
use super::caller::{self, Caller};
use super::revision::{self, Revision};
use super::touched::callers_of;
use crate::assumptions::Assumptions;
use crate::cause::Cause;
use crate::tested::ports::{self, Demand, Port};
use crate::tested::{Controller, Rules, TestedWorkload, last_line, master, open_policy};
use orrery_api::{Key, Resource, Value};
use orrery_cluster::steady::{Failure, Symptom};
use orrery_diagnosis::shell::{namespace_flag, word};
use orrery_finding_texts::stress::{self as report, transition as texts};
use orrery_load::driver::{Driver, PATIENCE};
use orrery_load::input::{Item, Notes, Route};

/// The most request paths of one workload that get requests.
const REQUEST_PATHS_MAX: usize = 10;
const MARGIN: Duration = Duration::from_secs(1);

#[derive(Clone)]
pub(super) enum Client {
    /// Requests go straight to a Service.
    Direct,
    /// They go to a node port, which a later version closes.
    NodePort,
    /// They pass a controller, which has these rules in each revision.
    Route(Controller, Vec<Vec<Value>>),
    Caller(Caller),
}

#[derive(Clone)]
pub(super) struct RequestPath {
    label: String,
    pub client: Client,
    /// The arguments of `traffic start` that say where the requests go.
    target: String,
    /// Whether the test admits its client, which stands for those that the NetworkPolicies admit.
    is_admitted: bool,
}

/// Returns the port of a Service with a number.
pub(super) fn port_of(service: &Item, number: u16) -> Option<&Value> {
    let mut all = service.spec().at("ports").items().iter();
    all.find(|it| ports::is_tcp(it) && it.at("port").as_int() == Some(number.into()))
}

fn is_blocked(tested: &TestedWorkload) -> bool {
    tested.fault_at_rest(Cause::PolicyBlocks).is_some()
}

/// Returns whether a rule names a Service's port. The number of a port that is missing is unknown.
fn is_routed(revision: &Revision, port: &Port) -> bool {
    let mut backends = revision.input.app.routes.iter().flat_map(Route::backends);
    backends.any(|(key, number)| *key == port.written && [0, port.number()].contains(number))
}

impl Change {
    /// Returns whether the old version shows who sends requests to the workload.
    pub(crate) fn has_known_users(&self) -> bool {
        ports::of(&self.old.input, self.old.workload()).iter().any(|it| it.demand <= Demand::Called)
    }

    /// Returns the request paths that answer on a cluster with the old version, the users' first.
    pub(super) fn find_request_paths(
        &self,
        idle: &Driver,
        assumptions: &Assumptions,
        name: &str,
        notes: &mut Notes,
    ) -> Vec<RequestPath> {
        let services = revision::services(&self.revisions);
        let limit = REQUEST_PATHS_MAX.min(self.old.options.seeds as usize);
        let mut request_paths: Vec<RequestPath> = Vec::new();
        let routes = self.routes(&services, notes);
        let mut add = |request_paths: &mut Vec<RequestPath>, mut path: RequestPath| {
            if request_paths.len() >= limit {
                return notes.leave_out(texts::way_left_out(name, &path.label, limit));
            }
            match self.try_request_path(idle, assumptions, &mut path) {
                Ok(()) => request_paths.push(path),
                Err(reason) => notes.leave_out(texts::way_fails(name, &path.label, &reason)),
            }
        };
        for request_path in routes.into_iter().chain(self.callers(&services)) {
            add(&mut request_paths, request_path);
        }
        let has_caller = request_paths.iter().any(|it| matches!(it.client, Client::Caller(_)));
        for port in ports::of(&self.old.input, self.old.workload()) {
            if !(has_caller && port.demand == Demand::Called)
                && let Some(request_path) = self.direct(&port)
            {
                add(&mut request_paths, request_path);
            }
        }
        let labels: Vec<&str> = request_paths.iter().map(|it| it.label.as_str()).collect();
        match labels.len() {
            0 => notes.leave_out(texts::no_requests(name)),
            _ => notes.add(texts::ways(name, &labels.join(", "))),
        }
        if request_paths.iter().any(|it| it.is_admitted) {
            notes.add(report::open_policy(name));
        }
        request_paths
    }

    fn later_tested(&self) -> impl Iterator<Item = &TestedWorkload> {
        self.revisions[1..].iter().filter_map(|it| it.tested.as_ref())
    }

    fn has_policies(&self) -> bool {
        let mut objects = self.revisions.iter().flat_map(|it| &it.objects);
        objects.any(|it| it.resource == Resource::NETWORKPOLICIES)
    }

    fn routes(&self, services: &[Key], notes: &mut Notes) -> Vec<RequestPath> {
        let mut rules: Vec<Vec<Rules>> = Vec::new();
        for Revision { input, .. } in &self.revisions {
            let all = input.app.routes.iter().filter_map(|it| Rules::to_any(input, it, services));
            rules.push(all.filter_map(|it| it.map_err(|gap| notes.leave_out(gap)).ok()).collect());
        }
        let is_judged =
            self.old.has_entry() && self.later_tested().all(|it| it.has_entry() || is_blocked(it));
        let request_path = |old: &Rules| {
            let objects = |all: &Vec<Rules>| {
                let served = all.iter().filter(|it| it.controller.name == old.controller.name);
                served.map(|it| it.object.clone()).collect()
            };
            let namespace = old.object.at("metadata").at("namespace").text();
            RequestPath {
                label: old.label.clone(),
                client: Client::Route(old.controller, rules.iter().map(objects).collect()),
                target: word(&old.target) + &namespace_flag(namespace),
                is_admitted: !is_judged && self.has_policies(),
            }
        };
        let usable = rules[0].iter().filter(|it| !it.controller.meets(&self.old));
        usable.map(request_path).collect()
    }

    fn callers(&self, services: &[Key]) -> Vec<RequestPath> {
        // A stand-in would get the workload's requests, or use its quota.
        let would_disturb = |caller: &Item| {
            self.revisions.iter().flat_map(|it| &it.objects).any(|it| match it.resource {
                Resource::SERVICES => it.targets(caller) && services.contains(&it.key()),
                Resource::RESOURCEQUOTAS => it.namespace() == caller.namespace(),
                _ => false,
            })
        };
        let request_path = |item: &Item| {
            let caller = Caller::new(&self.revisions, item, services)?;
            let target = word(caller.key.name()) + &namespace_flag(item.namespace());
            let client = Client::Caller(caller);
            Some(RequestPath { label: item.label(), client, target, is_admitted: false })
        };
        callers_of(&self.old.input, services)
            .filter(|it| !would_disturb(it))
            .filter_map(request_path)
            .collect()
    }

    /// Returns the request path straight to a port, unless nobody needs that port after the change.
    fn direct(&self, port: &Port) -> Option<RequestPath> {
        let old = &self.old;
        let service = &old.input.items[port.service];
        let is_main = old.service().is_some_and(|it| it.id() == service.id())
            && old.service_port() == Some(&port.value);
        let declared = |workload: &Item| -> Vec<Value> {
            workload.containers().iter().map(|it| it.at("ports").clone()).collect()
        };
        let is_changed = self.revisions[1..].iter().any(|revision| {
            revision.version_of(service).is_none_or(|it| it.spec() != service.spec())
                || revision.workload().is_none_or(|it| declared(it) != declared(old.workload()))
        });
        let is_wanted =
            is_main || is_changed && port.demand <= Demand::Unknown && !port.is_headless;
        if !is_wanted
            || !self.revisions.windows(2).all(|it| self.is_needed(port, is_main, &it[0], &it[1]))
        {
            return None;
        }
        let last = self.last();
        let node_port = port.value.at("nodePort");
        let is_closed = last.version_of(service).is_some_and(|new| {
            let stated = port_of(new, port.number()).map_or(Value::null(), |it| it.at("nodePort"));
            !ports::is_exposed(new)
                || !stated.is_null() && !node_port.is_null() && stated != node_port
        });
        let is_outside = port.demand == Demand::Exposed && is_closed && !is_routed(last, port);
        let is_judged = is_main && !old.needs_policy() && self.later_tested().any(is_blocked);
        let flags = format!("{} --port {}", namespace_flag(service.namespace()), port.number());
        Some(RequestPath {
            label: format!("Service {}", port.label()),
            client: if is_outside { Client::NodePort } else { Client::Direct },
            target: word(service.name()) + &flags,
            is_admitted: !is_judged && self.has_policies(),
        })
    }

    /// Returns whether anybody still sends requests to a port of the old version in a step.
    fn is_needed(&self, port: &Port, is_main: bool, from: &Revision, to: &Revision) -> bool {
        let old = &self.old;
        let service = to.version_of(&old.input.items[port.service]);
        let is_kept = service.is_some_and(|it| port_of(it, port.number()).is_some());
        let leads_elsewhere = service.is_some_and(|it| !it.has_target() || !it.is_callable());
        if leads_elsewhere || port.is_headless && !is_kept {
            return false;
        }
        let is_called = from.input.items.iter().any(|item| {
            item.is_workload()
                && to.input.item(item.resource, &item.key()).is_some_and(Item::is_workload)
                && from.input.calls_of(item).iter().any(|it| port.gets(it) && caller::matters(it))
        });
        match () {
            () if is_called || is_routed(to, port) => true,
            () if port.demand == Demand::Exposed && is_kept => true,
            // To scale to zero is as deliberate as to remove the Service too.
            () if to.tested.is_none() => is_kept && to.version_of(old.workload()).is_none(),
            () if is_kept => true,
            // Its clients are outside the input, and have had no other address to move to.
            () => {
                let all = ports::of(&old.input, old.workload());
                let mut earlier =
                    from.workload().into_iter().flat_map(|it| ports::of(&from.input, it));
                let has_other = earlier.any(|other| {
                    let service = to.version_of(&from.input.items[other.service]);
                    other.demand <= Demand::Unknown
                        && service.is_some_and(|it| port_of(it, other.number()).is_some())
                });
                let is_assumed = all.iter().all(|it| it.demand > Demand::Called);
                is_main
                    && old.serves_users()
                    && !has_other
                    && (is_assumed || port.demand == Demand::Exposed)
            }
        }
    }

    fn try_request_path(
        &self,
        idle: &Driver,
        assumptions: &Assumptions,
        request_path: &mut RequestPath,
    ) -> Result<(), String> {
        let attempt = |request_path: &RequestPath| {
            self.open(&mut idle.clone(), assumptions, request_path).map_err(|it| last_line(&it))
        };
        let mut failure = attempt(request_path)?;
        if let Some(Symptom::Status(status @ 400..500)) = failure.as_ref().map(|it| it.symptom) {
            request_path.target += &format!(" --expect {status}");
            failure = attempt(request_path)?;
        }
        failure.map_or(Ok(()), |it| Err(it.to_string()))
    }

    /// Returns the objects that the test makes for a client in a revision.
    pub(super) fn objects_of(
        &self,
        client: &Client,
        revision: usize,
        driver: &Driver,
        assumptions: &Assumptions,
    ) -> Vec<Value> {
        match client {
            Client::Direct | Client::NodePort => Vec::new(),
            Client::Route(_, rules) => rules[revision].clone(),
            Client::Caller(caller) => {
                caller.objects(revision, &master(driver), assumptions.startup)
            }
        }
    }

    /// Creates what is on a path and starts the traffic. Returns the first request that fails.
    pub(super) fn open(
        &self,
        driver: &mut Driver,
        assumptions: &Assumptions,
        request_path: &RequestPath,
    ) -> Result<Option<Arc<Failure>>, String> {
        let mut objects = self.objects_of(&request_path.client, 0, driver, assumptions);
        if request_path.is_admitted {
            let workloads = self.revisions.iter().filter_map(Revision::workload);
            let all_pods = Value::map::<&str, 0>([]);
            objects.extend(workloads.map(|it| open_policy(it.namespace(), all_pods.clone())));
            objects.dedup();
        }
        match &request_path.client {
            Client::Route(controller, _) => controller.install(driver, &objects)?,
            _ => driver.apply("stress-clients.yaml", &objects, "")?,
        };
        if let Client::Caller(caller) = &request_path.client {
            let is_up = |it: &Driver| !it.cluster.ready_endpoints(&caller.key).is_empty();
            driver.wait_until(PATIENCE, is_up);
        }
        let times = self.times(assumptions);
        driver.wait(times.lag + MARGIN);
        self.send(driver, assumptions, request_path)?;
        driver.wait(times.timeout() + MARGIN);
        Ok(driver.cluster.steady_traffic().history.failures.front().cloned())
    }

    pub(super) fn send(
        &self,
        driver: &mut Driver,
        assumptions: &Assumptions,
        request_path: &RequestPath,
    ) -> Result<String, String> {
        let target = match request_path.client {
            Client::NodePort => request_path.target.clone(),
            _ => format!("{} --from {}", request_path.target, word(&master(driver))),
        };
        driver.run(self.old.command(&target, self.old.options.rate, self.times(assumptions)))
    }
}
