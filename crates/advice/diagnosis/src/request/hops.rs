//! Names the parties to each hop of a request, and words the calls that its result rests on.

use orrery_api::Object;
use orrery_app::{SourceKind, top_owner};
use orrery_cluster::Cluster;
use orrery_cluster::steady::{Plan, Span, Symptom, Way};
use orrery_finding_texts::diagnosis::request as texts;
use orrery_lang::{Bilingual, Message};
use orrery_sim::HostId;

use super::Findings;

/// Returns what the sender of a hop saw, in English and Korean.
pub fn result_of(symptom: Option<Symptom>) -> Bilingual {
    let texts = match symptom {
        None => texts::ANSWERED,
        Some(Symptom::Refused) => texts::REFUSED,
        Some(Symptom::NoRoute) => texts::NO_ROUTE,
        Some(Symptom::ConnectTimeout) => texts::CONNECT_TIMEOUT,
        Some(Symptom::ReadTimeout) => texts::READ_TIMEOUT,
        Some(Symptom::Closed) => texts::CLOSED,
        Some(Symptom::UnknownHost) => texts::UNKNOWN_HOST,
        Some(Symptom::Status(code)) => return [(); 2].map(|()| format!("HTTP {code}")),
    };
    texts.map(str::to_owned)
}

/// Returns whether a master sends the requests of `plan` only because some node must. Its name
/// would suggest that users' traffic crosses the control plane.
pub fn is_stand_in(cluster: &Cluster, plan: &Plan, node: HostId) -> bool {
    plan.way == Way::ClusterIp && plan.from.is_none() && cluster.topology().is_master(node)
}

impl Findings {
    /// Returns the workload that sent a hop; `None` for a user.
    pub fn caller<'a>(&'a self, hop: &'a Span) -> Option<&'a Object> {
        Some(top_owner(&self.cluster, hop.caller.as_ref()?))
    }

    pub(super) fn caller_name<'a>(&'a self, hop: &'a Span) -> Option<&'a str> {
        let plan = &self.failure.plan;
        match plan.is_ingress && hop.depth == 1 {
            true => Some(plan.controller_name()),
            false => self.caller(hop).map(Object::name),
        }
    }

    /// Returns the name of what a hop was sent to.
    pub fn callee_name(&self, hop: &Span) -> String {
        let plan = &self.failure.plan;
        match (&hop.service, &hop.call, &hop.backend) {
            _ if plan.is_ingress && hop.depth == 0 => plan.controller_name().to_owned(),
            (Some(service), ..) => service.name().to_owned(),
            (_, Some(call), _) => call.label(),
            (.., Some(pod)) => pod.name.as_deref().map_or(pod.ip.to_string(), str::to_owned),
            _ => format!(":{}", hop.port),
        }
    }

    /// Returns the hop that failed and those that led to it, starting with the user's.
    pub fn hops_to_root(&self) -> Vec<&Span> {
        let mut hops: Vec<&Span> = Vec::new();
        for hop in &self.failure.spans[..=self.failure.root] {
            hops.truncate(hop.depth.into());
            hops.push(hop);
        }
        hops
    }

    /// Says why a hop is required or optional; `None` if a simulated program decides that.
    pub fn basis_of(&self, hop: &Span) -> Option<Message> {
        let call = hop.call.as_ref().filter(|call| !call.is_made_by_program)?;
        let is_assumed = call.is_assumed() || call.source.kind == SourceKind::Catalog;
        let text = match (is_assumed, call.is_required) {
            (true, true) => texts::assumes_required,
            (true, false) => texts::assumes_optional,
            (false, true) => texts::declared_required,
            (false, false) => texts::declared_optional,
        };
        Some(text(self.caller_name(hop)?, &self.callee_name(hop), &call.source.to_string()))
    }
}
