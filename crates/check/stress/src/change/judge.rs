//! Finds the difference between two versions that explains a failed request.

use super::request_paths::{Client, port_of};
use super::revision::Revision;
use crate::cause::Cause;
use crate::tested::{is_shared, may_be_allowed, ports};
use orrery_api::Value;
use orrery_cluster::CallError;
use orrery_cluster::steady::{Cause as RequestCause, Failure, Symptom};
use orrery_finding_texts::stress::transition as texts;
use orrery_load::input::Item;
use orrery_load::words::{Words, both, in_each};

/// The step from one version to another, or to the same one.
#[derive(Clone, Copy)]
pub(super) struct Step<'a> {
    pub from: &'a Revision,
    pub to: &'a Revision,
}

impl Step<'_> {
    /// Returns whether another workload, or none, takes the place of the old one.
    pub(super) fn replaces_workload(self) -> bool {
        self.from.workload().map(Item::id) != self.to.workload().map(Item::id)
    }

    /// Returns whether a failure tells of the test's own client, or of another workload.
    pub(super) fn is_foreign(self, client: &Client, failure: &Failure) -> bool {
        let mut versions = [self.from, self.to].into_iter().filter_map(|it| it.tested.as_ref());
        let is_answered = failure.error.is_none() || failure.cause == RequestCause::SlowResponse;
        matches!(failure.symptom, Symptom::Status(400..=499 | 501))
            || failure.cause == RequestCause::Tls
            || matches!(failure.error, Some(CallError::NotHttp(..)))
            || matches!(client, Client::Caller(_))
                && (failure.root == 0 || self.is_doubtful(failure))
            || versions.any(|tested| {
                let hop = failure.root_span();
                let is_forwarded = hop.call.as_ref().is_some_and(|it| it.is_made_by_program);
                let mut own = failure.clone();
                own.symptom = hop.symptom.filter(|_| is_answered).unwrap_or(failure.symptom);
                is_forwarded && hop.service.is_some()
                    || is_answered && tested.fails_at_upstream(&own)
            })
    }

    /// Returns whether a NetworkPolicy has refused a call that the real cluster may allow, or that
    /// the real caller may not make.
    fn is_doubtful(self, failure: &Failure) -> bool {
        let hop = failure.root_span();
        let (Some(error), Some(caller), Some(call)) = (&failure.error, &hop.caller, &hop.call)
        else {
            return false;
        };
        let input = &self.to.input;
        let key = caller.key();
        let callee = call.service().unwrap_or(&key).namespace();
        let written = input.app.graph.workloads.iter().flat_map(|it| &it.calls);
        let mut written = written.filter(|it| it.host == call.host).peekable();
        failure.cause == RequestCause::NetworkPolicy
            && (may_be_allowed(input, error, key.namespace(), callee)
                || written.peek().is_some() && written.all(|it| is_shared(input, it)))
    }

    /// Returns the cause of a failure; `None` if any rollout can have it.
    pub(super) fn cause_of(self, client: &Client, failure: &Failure) -> Option<Cause> {
        use RequestCause::*;
        let hop = failure.root_span();
        match failure.cause {
            NetworkPolicy => return Some(Cause::PolicyBlocks),
            NoService | NoEndpoints | PortClosed => {}
            // A controller answers for a Service that it cannot find.
            ErrorStatus if failure.plan.is_ingress && failure.root == 0 => {}
            _ => return None,
        }
        let (key, number) = match &hop.service {
            Some(key) if failure.root > 0 => (key, hop.port),
            None if hop.call.is_some() => {
                return (failure.cause == NoService)
                    .then(|| self.or_replaced(Cause::AddressRemoved));
            }
            _ => (&failure.plan.service, failure.plan.port),
        };
        let Some(service) = self.to.service(key) else {
            return Some(self.or_replaced(Cause::AddressRemoved));
        };
        let port = port_of(service, number);
        let is_closed = matches!(client, Client::NodePort) && failure.backend.is_none();
        if port.is_none() && service.is_callable() || is_closed {
            return Some(self.or_replaced(Cause::AddressRemoved));
        }
        let selects = |revision: &Revision| {
            revision.objects.iter().any(|it| {
                it.is_workload()
                    && it.namespace() == service.namespace()
                    && service.selector().matches(&it.pod_labels())
            })
        };
        let has_no_pod = failure.cause != PortClosed;
        if has_no_pod && (self.replaces_workload() || !selects(self.from) || !selects(self.to)) {
            return Some(self.or_replaced(Cause::SelectorChanged));
        }
        self.moves(port?).then_some(Cause::PortMoved)
    }

    /// Says what went wrong. The cluster does not tell that no pod has the name of a port.
    pub(super) fn evidence(self, cause: Cause, failure: &Failure) -> Words {
        let unnamed = || {
            let hop = failure.root_span();
            let service = self.to.service(hop.service.as_ref()?)?;
            let name = ports::target_of(port_of(service, hop.port)?).as_str()?;
            Some(both(texts::no_port_named(service.name(), name)))
        };
        let is_unnamed = cause == Cause::PortMoved && failure.cause == RequestCause::NoEndpoints;
        is_unnamed.then(unnamed).flatten().unwrap_or_else(|| in_each(|_| failure.to_string()))
    }

    fn or_replaced(self, cause: Cause) -> Cause {
        if self.replaces_workload() { Cause::WorkloadReplaced } else { cause }
    }

    /// Returns whether the pods of either version lack what a port of a new Service leads to.
    fn moves(self, port: &Value) -> bool {
        let (Some(old), Some(new)) = (self.from.workload(), self.to.workload()) else {
            return false;
        };
        let used = ports::of(&self.from.input, old);
        let target = ports::target_of(port);
        let number = ports::number_in(old, target);
        let was_open = ports::has_port(old, target)
            || used.iter().any(|it| number.is_some() && it.target.map(i64::from) == number);
        !was_open || ports::has_port(old, target) && !ports::has_port(new, target)
    }
}
