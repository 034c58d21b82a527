//! Sends requests to each port at rest, and chooses the one that gets the traffic of the runs.

use std::sync::Arc;
use std::time::Duration;

use super::ports::{self, Demand, Port};
use super::start::MARGIN;
use super::{Fault, Start, TestedWorkload, Trouble, last_line, master};
use crate::assumptions::Times;
use crate::cause::Cause;
use orrery_api::{Key, Resource, Str, Value};
use orrery_app::Callee;
use orrery_cluster::CallError;
use orrery_cluster::steady::{Cause as RequestCause, Failure, Symptom};
use orrery_diagnosis::shell::{namespace_flag, word};
use orrery_finding_texts::stress::{self as report, at_rest as texts};
use orrery_load::driver::Driver;
use orrery_load::input::{Item, Notes};
use orrery_report::Severity;

/// The most ports of one workload that are tested.
const PORTS_MAX: usize = 16;
/// The time that a ready pod gets to open its port, if it has not yet.
pub(crate) const LATE_LISTENER: Duration = Duration::from_secs(60);
/// The number of requests after which every workload behind a Service has had one.
const SAMPLE: u32 = 100;
const CONNECTIONS_MAX: u64 = 1000;

/// A port, and what requests need to be answered there.
#[derive(Clone)]
pub(super) struct Target {
    pub port: Port,
    /// Whether the test adds a NetworkPolicy for its client, which stands for the admitted ones.
    needs_policy: bool,
    /// The error status with which it answers at rest.
    expected: Option<u16>,
    /// The node of the client, which would otherwise enter by a worker that a disruption can hit.
    client: Option<Str>,
}

/// What the requests to a port show.
enum Answer {
    Works,
    /// The requests fail for a reason that says nothing about this port.
    Unknown(String),
    Overloaded(Trouble),
    Broken(Fault),
}

impl Target {
    pub(super) fn new(port: &Port) -> Self {
        Self { port: port.clone(), needs_policy: false, expected: None, client: None }
    }
}

/// Returns whether a request failed behind the server that got it.
fn is_forwarded(failure: &Failure) -> bool {
    failure.root > 0 || matches!(failure.symptom, Symptom::Status(502 | 504))
}

impl TestedWorkload {
    /// Returns the command that sends `rate` requests a second.
    pub(crate) fn traffic(&self, rate: u32, start: &Start) -> Option<String> {
        Some(self.command(start.target.as_ref()?, rate, start.times))
    }

    /// Returns whether the NetworkPolicies refuse the test's own client.
    pub(crate) fn needs_policy(&self) -> bool {
        self.target.as_ref().is_some_and(|it| it.needs_policy)
    }

    /// Returns whether `GET /` succeeds at rest.
    pub(crate) fn answers_root(&self) -> bool {
        self.target.as_ref().is_some_and(|it| it.expected.is_none())
            && self.sidecar_path().is_none()
    }

    /// Returns the arguments of `traffic start` for requests straight to a port.
    fn arguments(&self, target: &Target) -> String {
        let service = &self.input.items[target.port.service];
        let mut line = word(service.name()) + &namespace_flag(service.namespace());
        if target.port.index > 0 {
            line += &format!(" --port {}", target.port.number());
        }
        line.extend(self.sidecar_path().map(|it| format!(" --path {}", word(it))));
        line.extend(target.expected.map(|it| format!(" --expect {it}")));
        line.extend(target.client.as_ref().map(|it| format!(" --from {}", word(it))));
        line
    }

    pub(crate) fn command(&self, target: &str, rate: u32, times: Times) -> String {
        let timeout = times.timeout().as_secs();
        let mut line = format!("traffic start {target} --rate {rate} --timeout {timeout}s");
        if self.options.keep_alive {
            // No request waits for a connection, even if all others time out.
            let connections = (u64::from(rate) * timeout + 1).min(CONNECTIONS_MAX);
            line += &format!(" --keep-alive {connections}");
        }
        line
    }

    /// Starts the traffic, and returns the first requests that fail.
    pub(super) fn send(
        &self,
        start: &mut Start,
        target: &Target,
    ) -> Result<Vec<Arc<Failure>>, String> {
        let service = &self.input.items[target.port.service];
        if target.needs_policy {
            let selector = Value::map([("matchLabels", service.spec().at("selector").clone())]);
            let policy = open_policy(service.namespace(), selector);
            start.driver.apply("stress-policy.yaml", &[policy], "")?;
        }
        let arguments = start.target.insert(self.arguments(target));
        let line = self.command(arguments, self.options.rate, start.times);
        let mut length = start.times.timeout() + MARGIN;
        if self.members().filter(|it| service.targets(it)).count() > 1 {
            length += Duration::from_secs(1) * SAMPLE / self.options.rate;
        }
        let attempt = |driver: &mut Driver| -> Result<Vec<Arc<Failure>>, String> {
            driver.run(line.clone())?;
            driver.wait(length);
            Ok(driver.cluster.steady_traffic().history.failures.iter().cloned().collect())
        };
        let checkpoint = start.driver.clone();
        let failures = attempt(&mut start.driver)?;
        let is_closed = |it: &Arc<Failure>| {
            matches!(it.cause, RequestCause::PortClosed | RequestCause::NotListeningYet)
        };
        if !failures.iter().any(is_closed) {
            return Ok(failures);
        }
        start.driver = checkpoint;
        start.driver.wait(LATE_LISTENER);
        attempt(&mut start.driver)
    }

    /// Tests each port that somebody would call. Returns the start with the chosen port's traffic.
    pub(super) fn check_ports(&mut self, mut idle: Start) -> Start {
        let ports: Vec<Port> = self.ports.iter().filter(|it| !it.is_scraped()).cloned().collect();
        if ports.len() > PORTS_MAX {
            self.add_gap(texts::many_ports(self.workload().name(), PORTS_MAX));
        }
        let mut chosen = None;
        let mut servers = Vec::new();
        for port in ports.iter().take(PORTS_MAX) {
            let mut target = Target::new(port);
            let (answer, mut start) = self.try_port(&mut idle, &mut target, chosen.is_none());
            match answer {
                Answer::Works if !self.gets_traffic(port) => continue,
                Answer::Works => {
                    let routed = self.check_rules(&idle, port);
                    let server =
                        ports::container_at(self.workload(), ports::target_of(&port.value))
                            .unwrap_or(0);
                    if chosen.is_none() {
                        self.entry = routed.or_else(|| self.check_callers(&idle, port));
                    } else if port.demand <= Demand::Exposed && !servers.contains(&server) {
                        self.other_servers.push((target.clone(), routed));
                    }
                    servers.push(server);
                }
                Answer::Unknown(reason) => {
                    self.add_gap(texts::port_not_tested(&port.label(), &reason));
                    continue;
                }
                Answer::Overloaded(trouble) => start.trouble = Some(trouble),
                Answer::Broken(fault) => {
                    start.trouble = Some(fault.trouble(true));
                    let is_error = fault.severity == Severity::Error;
                    self.add_observed(fault);
                    if !is_error {
                        continue;
                    }
                }
            }
            chosen.get_or_insert((target, start));
        }
        let (target, start) = chosen.unzip();
        self.target = target;
        start.unwrap_or(idle)
    }

    /// Returns whether the runs may send requests to a port that works.
    fn gets_traffic(&self, port: &Port) -> bool {
        match port.demand {
            Demand::Routed | Demand::Exposed | Demand::Called => true,
            Demand::Unused => false,
            Demand::Internal if port.is_headless => false,
            _ => !self.has_own_protocol(),
        }
    }

    /// Sends requests to a port until it is known what they need.
    fn try_port(
        &mut self,
        idle: &mut Start,
        target: &mut Target,
        is_main: bool,
    ) -> (Answer, Start) {
        if ports::is_exposed(&self.input.items[target.port.service]) {
            target.client = Some(master(&idle.driver));
        }
        loop {
            let mut start = idle.clone();
            let failures = match self.send(&mut start, target) {
                Ok(failures) => failures,
                Err(output) => return (Answer::Unknown(last_line(&output)), start),
            };
            let own = failures.iter().find(|it| self.other_server(&start.driver, it).is_none());
            let Some(failure) = own.or(failures.first()) else { return (Answer::Works, start) };
            match (&failure.error, failure.symptom) {
                (Some(CallError::Policy(refusal)), _)
                    if failure.root == 0 && !target.needs_policy =>
                {
                    if own.is_some() {
                        self.check_policies(&target.port, &refusal.policies);
                    }
                    target.needs_policy = true;
                }
                (_, Symptom::Status(status @ 400..500)) if target.expected.is_none() => {
                    target.expected = Some(status);
                }
                _ if is_main && is_forwarded(failure) && self.add_named() => {
                    *idle = self.bring_up()
                }
                _ => return (self.judge(&start.driver, &target.port, failure), start),
            }
        }
    }

    /// Returns the workload that got a request, if it is not this one.
    fn other_server(&self, driver: &Driver, failure: &Failure) -> Option<&Item> {
        let pod = driver.cluster.backend_pod(failure.front_span()?.backend.as_ref()?.ip)?;
        let owner = orrery_app::workload_of(&driver.cluster, &pod);
        self.input.item(owner.resource, &owner.key).filter(|it| it.id() != self.workload().id())
    }

    /// Returns whether a failure behind the server is that of another container of its pod.
    fn fails_within_pod(&self) -> bool {
        let workload = self.workload();
        let mut made = self.input.calls_of(workload).iter().filter(|it| it.is_made_by_program);
        made.all(|it| it.callee == Callee::Loopback)
            && workload.behaviors.len() > 1
            && workload.behaviors.iter().all(|it| !it.ports().is_empty())
            && self.fault_at_rest(Cause::WrongAddress).is_none()
    }

    fn judge(&self, driver: &Driver, port: &Port, failure: &Arc<Failure>) -> Answer {
        let service = &self.input.items[port.service];
        let trouble = Trouble::of_request(failure);
        let reason = failure.to_string();
        if failure.cause == RequestCause::Tls
            || matches!(failure.symptom, Symptom::Status(400..=499 | 501))
            || matches!(failure.error, Some(CallError::NotHttp(..)))
            || self.fails_at_upstream(failure)
            || is_forwarded(failure) && !self.fails_within_pod()
        {
            return Answer::Unknown(reason);
        }
        if trouble.cause == Cause::Overload {
            return Answer::Overloaded(trouble);
        }
        let target = ports::target_of(&port.value);
        let reason = match port.target {
            Some(_) => reason,
            // These are the words of the EndpointSlice controller.
            None => format!("no suitable port for manifest: {}", target.text()),
        };
        let Some(severity) = self.severity_of(port) else { return Answer::Unknown(reason) };
        if let Some(other) = self.other_server(driver, failure) {
            if failure.cause != RequestCause::PortClosed {
                return Answer::Unknown(reason);
            }
            let evidence = texts::selects_other(port.written.name(), &other.label(), &reason);
            let fault =
                Fault::new(Cause::SelectsOtherPods, &service.place, "spec.selector", evidence);
            let own = self.workload().spec().at("selector").at("matchLabels");
            let is_narrower = !own.is_empty() && own != service.spec().at("selector");
            return Answer::Broken(Fault { correction: is_narrower.then(|| own.clone()), ..fault });
        }
        let evidence = match port.target {
            Some(_) => texts::port_fails(&port.label(), &reason),
            None => texts::no_port_name(&port.label(), target.text(), self.workload().name()),
        };
        let correction = match self.unused_ports(service)[..] {
            [only] if severity == Severity::Error && !ports::has_port(self.workload(), target) => {
                let is_named = port.target.is_none() && !only.at("name").is_null();
                Some(only.at(if is_named { "name" } else { "containerPort" }).clone())
            }
            _ => None,
        };
        let field = format!("spec.ports[{}].targetPort", port.index);
        let fault = Fault::new(Cause::NeverServes, &service.place, &field, evidence);
        Answer::Broken(Fault { severity, correction, ..fault })
    }

    /// Returns how much a port that fails matters; `None` if the real one may work, or is not used.
    fn severity_of(&self, port: &Port) -> Option<Severity> {
        let first = self.ports.iter().find(|it| it.service == port.service);
        let is_first = first.is_some_and(|it| it.index == port.index);
        let is_declared =
            ports::declaration(self.workload(), ports::target_of(&port.value)).is_some();
        let is_used = port.demand == Demand::Routed || port.calls(&self.input).next().is_some();
        // A program can listen on a port that its manifest does not declare.
        let has_other = !self.unused_ports(&self.input.items[port.service]).is_empty();
        match () {
            // Orrery knows only the usual ports of a well-known server.
            () if is_declared && (!is_first || self.has_own_protocol()) => None,
            // The callers of a headless Service dial the pods, whatever ports it lists.
            () if port.is_headless && port.demand != Demand::Routed => None,
            () if is_used || is_first => Some(Severity::Error),
            () if port.target.is_none() || has_other => Some(Severity::Warning),
            () => None,
        }
    }

    pub(super) fn note_traffic(&self, name: &str, notes: &mut Notes) {
        let Some(target) = &self.target else {
            return match self.ports.first() {
                None => notes.leave_out(report::no_service(name)),
                Some(port) if port.is_scraped() => notes.guess(texts::only_scraped(name)),
                Some(_) => notes.leave_out(texts::no_requests(name)),
            };
        };
        // These get no request because of their names, although they may lead nowhere.
        for port in self.ports.iter().filter(|it| it.is_scraped()) {
            if !ports::has_port(self.workload(), ports::target_of(&port.value)) {
                notes.guess(texts::port_only_scraped(&port.label()));
            }
        }
        if target.needs_policy {
            notes.add(report::open_policy(name));
        }
        if let Some(status) = target.expected {
            notes.add(texts::expected_status(name, status));
        }
        let others = self.other_servers.iter().map(|it| &it.0.port);
        let used: Vec<&Port> = [&target.port].into_iter().chain(others).collect();
        let is_unused = |port: &Port| used.iter().all(|it| it.target != port.target);
        if self.ports.iter().any(|it| !it.is_scraped() && is_unused(it)) {
            let labels: Vec<String> = used.iter().map(|it| it.label()).collect();
            notes.leave_out(texts::one_port(name, &labels.join(", ")));
        }
    }
}

/// Returns a policy that admits every client to the selected pods of a namespace.
pub(crate) fn open_policy(namespace: &str, selector: Value) -> Value {
    let any = Value::map::<&str, 0>([]);
    let spec = Value::map([("podSelector", selector), ("ingress", vec![any].into())]);
    let key = Key::new(namespace, "stress-test");
    Item::new(Resource::NETWORKPOLICIES, &key, Value::map([("spec", spec)])).value
}
