//! Tests each call of a workload at rest, and makes the runs follow those within its pods.
//!
//! Invariant: a call that fails because its callee does not work is no fault of the caller.

use super::{Fault, MILD_SEED, Start, Subject, ports};
use crate::cause::Cause;
use crate::input::{Input, Item};
use crate::limits::PODS_MAX;
use orrery_api::{Resource, Str, Value};
use orrery_app::{Call, Callee, SourceKind, Workload};
use orrery_cluster::CallError;
use orrery_i18n::stress::at_rest as texts;
use orrery_images::overrides::PREFIX;
use orrery_network_policy::Way;
use orrery_view::stress::Severity;

/// The longest name of an annotation after its prefix.
const NAME_MAX: usize = 63;
/// The parts of a variable's name that tell where a proxy forwards to.
const UPSTREAM_WORDS: [&str; 4] = ["UPSTREAM", "BACKEND", "TARGET", "PROXY"];

/// Returns whether a call's address is in an object that other workloads get as a whole too, so
/// that it may be meant only for them.
fn is_shared(input: &Input, call: &Call) -> bool {
    let has_it =
        |it: &&Workload| it.calls.iter().any(|it| it.source.location == call.source.location);
    call.is_assumed() && input.app.graph.workloads.iter().filter(has_it).count() > 1
}

impl Subject {
    /// Returns the calls to other containers of the pod without which a request fails.
    fn sidecar_calls(&self) -> impl Iterator<Item = &Call> {
        let workload = self.workload();
        self.input.calls_of(workload).iter().filter(move |call| {
            let port = Value::from(i64::from(call.port));
            let is_upstream = match &call.source.kind {
                SourceKind::Env(name) => UPSTREAM_WORDS.iter().any(|it| name.contains(it)),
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
                self.check_unknown_host(&input, call);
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
            if let Err(error) = result {
                self.judge_call(&input, call, &error);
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
                "None" => !behind.any(|it| ports::has_port(it, &port)),
                _ => !listed.any(|it| *it.at("port") == port),
            }
        });
        let name = self.workload().name();
        let reason = error.to_string();
        let evidence = texts::call_fails(name, &call.label(), &call.source.to_string(), &reason);
        let fault = match error {
            CallError::Policy(refusal) | CallError::NoDnsFor(refusal)
                if !is_shared(input, call) =>
            {
                let field = if refusal.way == Way::OutOf { "egress" } else { "ingress" };
                let policies = refusal
                    .policies
                    .iter()
                    .filter_map(|it| input.item(Resource::NETWORKPOLICIES, it));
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

    /// Adds a fault if a host is a near miss of a Service. Any other host is taken to answer.
    fn check_unknown_host(&mut self, input: &Input, call: &Call) {
        let workload = &input.items[self.index];
        let meant = call.near_miss().and_then(|it| input.item(Resource::SERVICES, it));
        let is_meant = |service: &&Item| {
            let key = service.key();
            let mut labels = call.host.split('.');
            // The input may well be applied to the namespace that the address names.
            let may_be_there = labels.next() == Some(service.name())
                && labels.next().is_some_and(|it| it != service.namespace() && it != "svc")
                && self.options.namespace == "default"
                && input.written_namespace(service).is_empty();
            !may_be_there && input.calls_of(workload).iter().all(|it| it.service() != Some(&key))
        };
        let name = workload.name();
        let Some(meant) =
            meant.filter(is_meant).filter(|_| call.source.kind != SourceKind::Catalog)
        else {
            if call.is_required || meant.is_some() {
                self.add_gap(texts::call_outside(name, &call.label()));
            }
            return;
        };
        let source = call.source.to_string();
        let evidence = texts::call_near_miss(name, &call.label(), &source, meant.key().as_str());
        self.add_call_fault(call, self.wrong_address(call, evidence));
    }

    fn wrong_address(&self, call: &Call, evidence: orrery_i18n::Message) -> Fault {
        let location = &call.source.location;
        let item = self.input.item(location.object.resource, &location.object.key);
        let place = &item.unwrap_or(self.workload()).place;
        Fault::new(Cause::WrongAddress, place, &location.path.to_string(), evidence)
    }

    fn add_call_fault(&mut self, call: &Call, fault: Fault) {
        let severity = if call.is_required { Severity::Error } else { Severity::Warning };
        self.add_fault(Fault { severity, ..fault });
    }
}
