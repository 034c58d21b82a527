//! Tests each call of a workload at rest, and makes the runs follow those within its pods.
//!
//! Invariant: a call that fails because its callee does not work is no fault of the caller.

use super::{Fault, MILD_SEED, Start, TestedWorkload, ports};
use crate::cause::Cause;
use crate::limits::PODS_MAX;
use orrery_api::{Key, Resource, Str, Value};
use orrery_app::{Call, Callee, SourceKind, Workload};
use orrery_cluster::CallError;
use orrery_cluster::steady::{Cause as RequestCause, Failure, Symptom};
use orrery_finding_texts::stress::at_rest as texts;
use orrery_images::conventions::{DNS_PEERS, UPSTREAM_KEYS};
use orrery_images::overrides::PREFIX;
use orrery_load::input::{Input, Item};
use orrery_network_policy::{Refusal, Way};
use orrery_report::Severity;
use orrery_rules::references::has_text;

/// The longest name of an annotation after its prefix.
const NAME_MAX: usize = 63;

/// Returns whether a call's address is in an object that other workloads get as a whole too, so
/// that it may be meant only for them.
pub(crate) fn is_shared(input: &Input, call: &Call) -> bool {
    let has_it =
        |it: &&Workload| it.calls.iter().any(|it| it.source.location == call.source.location);
    call.is_assumed() && input.app.graph.workloads.iter().filter(has_it).count() > 1
}

/// Returns whether a call is required only because its address seems to be a database's.
pub(super) fn is_need_guessed(call: &Call) -> bool {
    call.is_required && call.is_assumed() && !call.is_made_by_program
}

fn policies_of<'a>(input: &'a Input, refusal: &'a Refusal) -> impl Iterator<Item = &'a Item> {
    refusal.policies.iter().filter_map(|it| input.item(Resource::NETWORKPOLICIES, it))
}

/// Returns the rules of the policies that have refused a connection.
fn rules_of<'a>(input: &'a Input, refusal: &'a Refusal) -> impl Iterator<Item = &'a Value> {
    policies_of(input, refusal).flat_map(|it| it.spec().at(direction(refusal)).items())
}

fn direction(refusal: &Refusal) -> &'static str {
    if refusal.way == Way::OutOf { "egress" } else { "ingress" }
}

/// Returns whether a rule may allow the name server of the real cluster, whose address and labels
/// are unknown.
fn may_allow_dns(rule: &Value) -> bool {
    let is_dns =
        |port: &Value| !ports::is_tcp(port) && matches!(port.at("port").as_int(), Some(53 | 5353));
    let is_elsewhere =
        |peer: &Value| !peer.at("namespaceSelector").is_null() || !peer.at("ipBlock").is_null();
    match rule.at("ports").items() {
        [] => has_text(rule, &|text| DNS_PEERS.is_in(text)),
        ports => ports.iter().any(is_dns) && rule.at("to").items().iter().any(is_elsewhere),
    }
}

/// Returns whether a rule may select a namespace by a label that it has only in the real cluster.
fn may_select(input: &Input, rule: &Value, namespace: &str) -> bool {
    let written = input.item(Resource::NAMESPACES, &Key::new("", namespace));
    let peers = rule.at("from").items().iter().chain(rule.at("to").items());
    let selectors = peers.filter_map(|it| it.at("namespaceSelector").at("matchLabels").as_map());
    let is_possible = |key: &str, value: &Value| {
        key != "kubernetes.io/metadata.name"
            && (!key.ends_with("name") || value.text() == namespace)
    };
    written.is_none_or(|it| it.place.is_none())
        && selectors.flat_map(|it| it.iter()).any(|(key, value)| is_possible(key, value))
}

/// Returns whether the real cluster may allow a call between two namespaces that a policy refused.
pub(crate) fn may_be_allowed(input: &Input, error: &CallError, caller: &str, callee: &str) -> bool {
    match error {
        CallError::NoDnsFor(refusal) => rules_of(input, refusal).any(may_allow_dns),
        CallError::Policy(refusal) => {
            let peer = if refusal.way == Way::OutOf { callee } else { caller };
            rules_of(input, refusal).any(|rule| may_select(input, rule, peer))
        }
        _ => false,
    }
}

impl TestedWorkload {
    /// Returns whether a request failed because nginx could not forward it to another workload.
    pub(crate) fn fails_at_upstream(&self, failure: &Failure) -> bool {
        let is_proxied =
            |it: &Call| it.is_made_by_program && it.is_required && it.callee != Callee::Loopback;
        (matches!(failure.symptom, Symptom::Status(502 | 504))
            || failure.cause == RequestCause::SlowResponse)
            && self.input.calls_of(self.workload()).iter().any(is_proxied)
            && !self.fails_at_local_upstream(failure)
    }

    /// Returns whether a request failed because nginx could not forward it within its pod.
    pub(crate) fn fails_at_local_upstream(&self, failure: &Failure) -> bool {
        failure.symptom == Symptom::Status(502)
            && self.sidecar_calls().any(|it| it.is_made_by_program)
    }

    /// Returns the calls to other containers of the pod without which a request fails.
    fn sidecar_calls(&self) -> impl Iterator<Item = &Call> {
        let workload = self.workload();
        self.input.calls_of(workload).iter().filter(move |call| {
            let port = Value::from(i64::from(call.port));
            let is_upstream = match &call.source.kind {
                SourceKind::Env(name) => UPSTREAM_KEYS.is_in(name),
                _ => false,
            };
            let is_to_main = call.is_assumed() && ports::container_at(workload, &port) == Some(0);
            call.callee == Callee::Loopback
                && ports::has_port(workload, &port)
                && (call.is_required || is_upstream || is_to_main)
        })
    }

    /// Returns the path that a request needs in order to cause a call within the pod.
    pub(super) fn sidecar_path(&self) -> Option<&Str> {
        let path = self.sidecar_calls().next()?.on_paths.first();
        path.filter(|it| it.starts_with('/') && !it.contains(char::is_whitespace))
    }

    /// Writes those calls into the workload's pod template.
    pub(super) fn declare_sidecar_calls(&self, own: &mut Item) {
        let containers = self.workload().containers();
        let (server, _) = self.server();
        for call in self.sidecar_calls() {
            let annotations =
                own.value.entry_path(&["spec", "template", "metadata", "annotations"]);
            let key = |name: &str, container: &str| {
                let key = format!("{PREFIX}{name}.{container}");
                (key.len() <= PREFIX.len() + NAME_MAX).then_some(key)
            };
            if let Some(key) = key("calls", &call.container).filter(|_| !call.is_made_by_program) {
                let earlier = annotations.at(&key).as_str().map(|it| format!("{it}, "));
                let all = format!("{}localhost:{}", earlier.unwrap_or_default(), call.port);
                *annotations.entry(&key) = all.into();
            }
            // The drawn times are those of the application, not of each container on the way.
            let callee = ports::container_at(self.workload(), &i64::from(call.port).into());
            let helper =
                if callee == Some(0) || call.is_made_by_program { Some(server) } else { callee };
            let Some(helper) = helper.filter(|it| *it != 0 || call.is_made_by_program) else {
                continue;
            };
            let behavior = &self.workload().behaviors[helper];
            for name in ["request-time", "startup"] {
                let is_known = name == "startup" && behavior.known_startup().is_some();
                if let Some(key) = key(name, containers[helper].at("name").text())
                    && behavior.stated(name).is_none()
                    && !is_known
                {
                    *annotations.entry(&key) = "1ms".into();
                }
            }
        }
    }

    /// Connects from a pod of the workload to everything that it calls.
    pub(super) fn check_calls(&mut self, idle: &Start) {
        let input = self.input.clone();
        let Some(workload) = input.app.graph.workload(&self.workload().reference()) else { return };
        let mut calls = Vec::new();
        let mut wider = self.clone();
        for call in &workload.calls {
            if matches!(call.callee, Callee::Outside { .. } | Callee::Missing { .. }) {
                self.note_unknown_host(&input, call);
                // Whatever answers there, the pod must be allowed to look up its name.
                if call.is_required && call.host.parse::<std::net::Ipv4Addr>().is_err() {
                    calls
                        .push(Call { callee: Callee::Missing { near_miss: None }, ..call.clone() });
                }
                continue;
            }
            let services = call.service().into_iter().chain(&call.alias);
            for service in services.filter_map(|it| input.index_of(Resource::SERVICES, it)) {
                wider.group.add_service(&input, service);
            }
            calls.push(call.clone());
        }
        if calls.is_empty() {
            return;
        }
        wider.update_members();
        let is_wider = wider.group != self.group;
        let start = match is_wider {
            true => (wider.pod_count() <= PODS_MAX).then(|| wider.deploy(MILD_SEED)),
            false => Some(idle.clone()),
        };
        let Some(Start { driver, trouble: None, .. }) = start else {
            return self.add_gap(texts::calls_not_tested(self.workload().name()));
        };
        let pods = self.census_of(&driver, self.workload()).ready;
        let caller = Workload { pods, calls, ..workload.clone() };
        let results = driver.cluster.would_connect(std::slice::from_ref(&caller));
        for (call, result) in caller.calls.iter().zip(results.into_iter().flatten()) {
            match result {
                // The connection has reached a server that is about to listen.
                Ok(()) | Err(CallError::Starting(..)) => {}
                Err(error @ CallError::NoDnsFor(_)) => self.judge_call(&input, call, &error),
                Err(_) if matches!(call.callee, Callee::Missing { .. }) => {}
                Err(error) => self.judge_call(&input, call, &error),
            }
        }
    }

    fn judge_call(&mut self, input: &Input, call: &Call, error: &CallError) {
        let service = call.service().and_then(|it| input.item(Resource::SERVICES, it));
        let port = Value::from(i64::from(call.port));
        let is_wrong_port = service.map_or(call.is_required, |service| {
            let mut listed = service.spec().at("ports").items().iter();
            let mut behind = input.items.iter().filter(|it| service.targets(it));
            match service.spec().at("clusterIP").text() {
                "None" => {
                    !behind.any(|it| ports::has_port(it, &port))
                        && !listed.any(|it| *ports::target_of(it) == port)
                }
                _ => !listed.any(|it| *it.at("port") == port),
            }
        });
        let name = self.workload().name();
        let reason = error.to_string();
        let evidence = texts::call_fails(name, &call.label(), &call.source.to_string(), &reason);
        let own = self.workload().namespace();
        let callee = service.map_or(own, Item::namespace);
        let fault = match error {
            CallError::Policy(refusal) | CallError::NoDnsFor(refusal)
                if !is_shared(input, call) && !may_be_allowed(input, error, own, callee) =>
            {
                let field = direction(refusal);
                let policies = policies_of(input, refusal);
                let blamed = policies.max_by_key(|it| it.spec().at(field).items().len());
                let place = &blamed.unwrap_or(self.workload()).place;
                Fault::new(Cause::PolicyBlocks, place, &format!("spec.{field}"), evidence)
            }
            CallError::NoPort(..) | CallError::Closed(..) | CallError::SecretAddress
                if is_wrong_port =>
            {
                self.wrong_address(call, evidence)
            }
            CallError::Unresolved(_) => self.wrong_address(call, evidence),
            _ => return self.add_gap(texts::call_not_judged(name, &call.label(), &reason)),
        };
        self.add_call_fault(call, fault);
    }

    /// Notes a host that is taken to answer. The rules report one that is a near miss of a Service.
    fn note_unknown_host(&mut self, input: &Input, call: &Call) {
        let location = &call.source.location;
        let holder = input.item(location.object.resource, &location.object.key);
        let place = holder.and_then(|it| it.place_of(&location.path.0));
        let is_fault = place.is_some_and(|it| input.finding_at(it, &location.path).is_some());
        if is_fault {
            self.note_assumed_need(call);
        } else if call.is_required || call.near_miss().is_some() {
            self.add_gap(texts::call_outside(self.workload().name(), &call.label()));
        }
    }

    /// Notes the guess that makes a failing call an error.
    fn note_assumed_need(&mut self, call: &Call) {
        if is_need_guessed(call) {
            self.add_guess(texts::needs_database(self.workload().name(), &call.label()));
        }
    }

    pub(super) fn wrong_address(&self, call: &Call, evidence: orrery_lang::Message) -> Fault {
        let location = &call.source.location;
        let item = self.input.item(location.object.resource, &location.object.key);
        let place = &item.unwrap_or(self.workload()).place;
        Fault::new(Cause::WrongAddress, place, &location.path.to_string(), evidence)
    }

    pub(super) fn add_call_fault(&mut self, call: &Call, fault: Fault) {
        let severity = if call.is_required { Severity::Error } else { Severity::Warning };
        self.note_assumed_need(call);
        let is_guessed = fault.cause == Cause::WrongAddress && is_need_guessed(call);
        self.add_observed(Fault { severity, is_guessed, ..fault });
    }
}
