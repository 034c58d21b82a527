//! Finds out what a workload needs, and whether it works before any disruption.
//!
//! Invariant: what Orrery cannot simulate is an obstacle or a gap, and never a fault.

use std::sync::Arc;

use super::{Fault, MILD_SEED, Start, TestedWorkload, Trouble};
use crate::assumptions;
use crate::cause::Cause;
use crate::limits::PODS_MAX;
use orrery_api::types::Pod;
use orrery_api::{Object, Resource};
use orrery_finding_texts::stress::{self as report, at_rest as texts};
use orrery_load::driver::Driver;
use orrery_load::input::{Item, Notes};
use orrery_load::words::{Words, both, in_each, say};

/// Returns whether any container of a pod has run.
fn has_run(pod: &Object) -> bool {
    pod.get::<Pod>().is_some_and(|pod| {
        let status = &pod.status;
        let mut all = status.init_container_statuses.iter().chain(status.container_statuses.iter());
        all.any(|it| it.restart_count > 0 || it.state.running.is_some())
    })
}

impl TestedWorkload {
    /// Starts the workload, and tests every way to it and from it. Returns the last start.
    pub(crate) fn explore(&mut self) -> Start {
        self.add_rule_findings();
        self.check_localhost();
        let mut start = self.bring_up();
        if start.trouble.is_some() {
            self.explain_failed_start(&mut start);
        } else {
            self.check_calls(&start);
            start = self.check_ports(start);
        }
        self.failed_start = start.trouble.is_some().then(|| start.clone());
        start
    }

    fn misnames_object(&self) -> bool {
        self.input.has_near_miss(self.workload())
    }

    /// Deploys the workload, with more of the input for as long as it does not come up.
    pub(super) fn bring_up(&mut self) -> Start {
        loop {
            self.update_members();
            let start = self.deploy(MILD_SEED);
            let later =
                || start.trouble.is_none().then(|| self.input.assuming_later(&start.driver))?;
            if let Some(input) = self.input.assuming(&start.driver).or_else(later) {
                self.input = Arc::new(input);
                continue;
            }
            if start.trouble.is_none() || self.misnames_object() || self.is_flooded(&start.driver) {
                return start;
            }
            let has_changed = self.started_pod(&start.driver).is_some() && self.add_named()
                || self.group.add_infrastructure(&self.input)
                || self.group.remove_filler();
            if !has_changed {
                return start;
            }
        }
    }

    /// Adds the Services that the members name, with their workloads, unless that takes too many
    /// pods. Returns whether any was added.
    pub(super) fn add_named(&mut self) -> bool {
        let mut group = self.group.clone();
        let is_added = group.add_named(&self.input)
            && group.pod_count(&self.input, &self.testbed.workers) <= PODS_MAX;
        if is_added {
            self.group = group;
        }
        is_added
    }

    /// Returns a pod that is not ready, although one of its containers has run.
    fn started_pod(&self, driver: &Driver) -> Option<Object> {
        let mut pods = self.census_of(driver, self.workload()).pods.into_iter();
        pods.find(|it| has_run(it) && !crate::census::is_ready(it))
    }

    fn explain_failed_start(&mut self, start: &mut Start) {
        if !self.misnames_object() {
            self.obstacle = self.find_obstacle(&start.driver);
        } else if let Some(fault) =
            self.fault_at_rest(Cause::NeverUp).or(self.fault_at_rest(Cause::NearMiss))
        {
            start.trouble = Some(fault.trouble(false));
        }
    }

    /// Returns why the pods are not ready, if that is no fault of their manifest.
    fn find_obstacle(&self, driver: &Driver) -> Option<Words> {
        let workload = self.workload();
        let is_down = |it: &&Item| it.is_workload() && !self.census_of(driver, it).is_complete();
        let mut down = self.members().filter(is_down).filter(|it| it.id() != workload.id());
        if self.is_flooded(driver) && !is_down(&workload) {
            return down.next().map(|it| both(texts::needs_other(it.name())));
        }
        self.started_pod(driver)?;
        let named = crate::group::named_services(&self.input, workload);
        let is_named = |it: &&Item| named.iter().any(|at| self.input.items[*at].targets(it));
        if let Some(other) = down.find(is_named) {
            return Some(both(texts::needs_other(other.name())));
        }
        if self.group.clone().add_named(&self.input) {
            return Some(both(texts::needs_too_many(PODS_MAX)));
        }
        let diagnosis = self.diagnosis(driver).words;
        let is_unsimulated = crate::group::is_addon(workload) || self.has_met_limit(driver);
        is_unsimulated.then(|| {
            in_each(|lang| say(lang, texts::not_simulated(lang.pick(&diagnosis).as_str())))
        })
    }

    /// Notes what the test has added for the workload, and what its result does not cover.
    pub(crate) fn write_notes(&self, start: &Start, name: &str, notes: &mut Notes) {
        start.placeholders.iter().for_each(|it| notes.add(report::placeholder(it)));
        self.input.note_assumptions(notes);
        if let Some(reason) = &self.obstacle {
            let words =
                in_each(|lang| say(lang, texts::not_tested(name, lang.pick(reason).as_str())));
            return notes.not_tested_words(words);
        }
        if start.trouble.is_none() {
            self.note_traffic(name, notes);
            self.note_entry(name, notes);
            self.note_users(name, notes);
            self.note_own_data(name, notes);
        }
        self.guesses.iter().for_each(|it| notes.guess_words(it.clone()));
        self.gaps.iter().for_each(|it| notes.leave_out_words(it.clone()));
        self.group.write_notes(&self.input, &self.testbed.workers, notes);
        for service in self.input.targeting(Resource::SERVICES, self.workload()) {
            if service.spec().at("externalTrafficPolicy").text() == "Local" {
                notes.name(texts::local_policy, service.kind(), service.name());
            }
            if service.spec().at("type").text() == "LoadBalancer" {
                notes.name(texts::balancer_lag, service.kind(), service.name());
            }
        }
        let calls = self.input.calls_of(self.workload());
        if calls.iter().any(|it| it.service().is_some() && !it.is_required) {
            notes.leave_out(report::entry::OPTIONAL_CALLS);
        }
        for warning in self.events(&start.driver).filter(|it| it.reason == "NotSimulated") {
            notes.leave_out(report::reported(name, &warning.message));
        }
        assumptions::note_exceptions(self, name, notes);
        crate::release::write_notes(self, name, notes);
    }
}

impl Fault {
    pub(super) fn trouble(&self, has_request: bool) -> Trouble {
        Trouble { cause: self.cause, evidence: self.evidence.clone().into(), has_request }
    }
}
