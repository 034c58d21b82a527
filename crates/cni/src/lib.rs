//! Who may talk to whom: NetworkPolicies, as the pod network enforces them.
//!
//! Models k8s.io/api/networking/v1 NetworkPolicy and what plugins such as Calico do with it: a
//! packet is judged when it leaves its pod and again when it reaches another, after its address was
//! translated to that of an endpoint. Invariant: a verdict is a function of the policies, the pods
//! and the namespaces alone.

mod rule;

use std::fmt;
use std::net::Ipv4Addr;

use orrery_api::labels::Selector;
use orrery_api::types::{LabelSelector, Pod};
use orrery_api::{Codec, Collection, Key, Object};
use orrery_network::Flow;

/// Everything that a verdict depends on.
#[derive(Clone, Copy, Debug)]
pub struct View<'a> {
    /// All policies.
    pub policies: &'a Collection,
    /// All namespaces.
    pub namespaces: &'a Collection,
}

/// One end of a connection.
#[derive(Clone, Copy, Debug)]
pub struct End<'a> {
    /// Its address.
    pub ip: Ipv4Addr,
    /// The pod that has it, unless that shares it with its node.
    pub pod: Option<&'a Object>,
}

/// Which way a policy looks from the pod that it selects.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Way {
    /// At what comes in.
    Into,
    /// At what goes out.
    OutOf,
}

/// Why a connection is not let through: no rule of these policies, which select the pod, allows it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Refusal {
    /// Which way.
    pub way: Way,
    /// The pod that is closed.
    pub pod: Key,
    /// The policies, in order.
    pub policies: Vec<Key>,
    /// Whether they let nobody through at all.
    pub is_closed: bool,
}

impl View<'_> {
    /// Judges a connection. What a node sends to its own pods always gets through, and so does what
    /// a pod sends to itself: `is_from_own_node` says the first.
    pub fn judge(
        &self,
        flow: Flow,
        (from, to): (End, End),
        is_from_own_node: bool,
    ) -> Result<(), Refusal> {
        if from.ip == to.ip {
            return Ok(());
        }
        self.check(Way::OutOf, flow, from, to)?;
        if is_from_own_node {
            return Ok(());
        }
        self.check(Way::Into, flow, to, from)
    }

    /// The policies that close a pod one way.
    pub fn closing<'a>(
        &'a self,
        way: Way,
        pod: &'a Object,
    ) -> impl Iterator<Item = &'a Object> + 'a {
        let all = self.policies.in_namespace(pod.namespace());
        all.filter(move |policy| way.is_closed_by(policy) && selects(policy, pod))
    }

    fn check(&self, way: Way, flow: Flow, own: End, other: End) -> Result<(), Refusal> {
        let Some(pod) = own.pod else { return Ok(()) };
        let listener = if way == Way::Into { own.pod } else { other.pod };
        let (mut policies, mut is_closed) = (Vec::new(), true);
        for policy in self.closing(way, pod) {
            let rules = policy.part("spec").at(way.rules()).items();
            let allows = |rule| {
                rule::fits_port(rule, flow, listener)
                    && rule::fits_peer(rule, way, (policy.namespace(), other), self.namespaces)
            };
            if rules.iter().any(allows) {
                return Ok(());
            }
            is_closed &= rules.is_empty();
            policies.push(policy.key());
        }
        match policies.is_empty() {
            true => Ok(()),
            false => Err(Refusal { way, pod: pod.key(), policies, is_closed }),
        }
    }
}

impl Way {
    /// Where a policy has its rules for this way.
    fn rules(self) -> &'static str {
        if self == Self::Into { "ingress" } else { "egress" }
    }

    /// Whether a policy is about this way: it says so, or leaves it to its rules.
    fn is_closed_by(self, policy: &Object) -> bool {
        let spec = policy.part("spec");
        let own = if self == Self::Into { "Ingress" } else { "Egress" };
        match spec.at("policyTypes").items() {
            [] => self == Self::Into || !spec.at("egress").items().is_empty(),
            types => types.iter().any(|kind| kind.text() == own),
        }
    }
}

fn selects(policy: &Object, pod: &Object) -> bool {
    let selector = LabelSelector::load(policy.part("spec").at("podSelector"));
    let is_own_network = pod.get::<Pod>().is_some_and(|pod| !pod.spec.host_network);
    is_own_network && Selector::from(&selector).matches(&pod.meta().labels)
}

/// In one sentence.
impl fmt::Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names: Vec<&str> = self.policies.iter().map(Key::name).collect();
        let (what, verb) = match names.len() {
            1 => ("policy", "lets"),
            _ => ("policies", "let"),
        };
        let (names, pod) = (names.join(" and "), self.pod.name());
        match (self.way, self.is_closed) {
            (Way::Into, true) => write!(f, "{what} {names} {verb} nobody into {pod}"),
            (Way::Into, false) => write!(f, "{what} {names} {verb} only others into {pod}"),
            (Way::OutOf, true) => write!(f, "{what} {names} {verb} nothing out of {pod}"),
            (Way::OutOf, false) => write!(f, "{what} {names} {verb} {pod} talk only to others"),
        }
    }
}

impl std::error::Error for Refusal {}

#[cfg(test)]
mod tests;
