//! NetworkPolicy enforcement, as a CNI plugin does it.
//!
//! Models k8s.io/api/networking/v1 NetworkPolicy and its enforcement by plugins such as Calico: a
//! packet is checked on egress from its source pod and again on ingress to its destination, after
//! DNAT to an endpoint address.
//!
//! Invariant: a verdict depends only on the policies, the pods and the namespaces.

mod policy;
mod released;

use std::fmt;
use std::net::Ipv4Addr;

use orrery_api::types::Pod;
use orrery_api::{Collection, Key, Object};
use orrery_network::Flow;
use policy::{Policy, Rule};

/// The cluster state that policies are evaluated against.
#[derive(Clone, Copy, Debug)]
pub struct View<'a> {
    pub policies: &'a Collection,
    pub namespaces: &'a Collection,
}

/// NetworkPolicies that are parsed once, to check many connections.
#[derive(Debug, Default)]
pub struct Policies {
    source: Collection,
    /// In key order.
    parsed: Vec<Policy>,
}

/// The source or destination of a connection.
#[derive(Clone, Copy, Debug)]
pub struct End<'a> {
    pub ip: Ipv4Addr,
    /// The pod with this IP; `None` for other addresses, including those of `hostNetwork` pods.
    pub pod: Option<&'a Object>,
}

/// The direction of traffic, relative to the pod that a policy selects.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Way {
    /// Ingress.
    Into,
    /// Egress.
    OutOf,
}

/// A denied connection: policies isolate the pod, and none of their rules allows it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Refusal {
    /// The direction in which the connection was denied.
    pub way: Way,
    /// The isolated pod.
    pub pod: Key,
    /// The policies that isolate the pod, in key order.
    pub policies: Vec<Key>,
    /// Whether the policies have no rules in this direction, and so deny everything.
    pub is_closed: bool,
}

impl View<'_> {
    /// Checks a connection against egress and ingress policies. A pod can always reach itself, and
    /// ingress from the pod's own node (`is_from_own_node`) is always allowed. Each call parses the
    /// policies; [`Policies`] keeps them parsed.
    pub fn evaluate(
        &self,
        flow: Flow,
        (from, to): (End, End),
        is_from_own_node: bool,
    ) -> Result<(), Refusal> {
        Policies::parse(self.policies).evaluate(self.namespaces, flow, (from, to), is_from_own_node)
    }

    /// Returns the policies that isolate `pod` in the given direction.
    pub fn isolating_policies<'a>(
        &'a self,
        way: Way,
        pod: &'a Object,
    ) -> impl Iterator<Item = &'a Object> + 'a {
        let all = self.policies.in_namespace(pod.namespace());
        all.filter(move |policy| way.is_isolated_by(policy) && selects(policy, pod))
    }
}

impl Policies {
    /// Parses all policies of a collection.
    pub fn parse(source: &Collection) -> Self {
        Self { parsed: source.iter().map(Policy::parse).collect(), source: source.clone() }
    }

    /// Returns whether these are the policies of `source`.
    pub fn are_of(&self, source: &Collection) -> bool {
        self.source == *source
    }

    /// Checks a connection like [`View::evaluate`].
    pub fn evaluate(
        &self,
        namespaces: &Collection,
        flow: Flow,
        (from, to): (End, End),
        is_from_own_node: bool,
    ) -> Result<(), Refusal> {
        if from.ip == to.ip {
            return Ok(());
        }
        self.check(Way::OutOf, flow, (from, to), namespaces)?;
        if is_from_own_node {
            return Ok(());
        }
        self.check(Way::Into, flow, (to, from), namespaces)
    }

    fn check(
        &self,
        way: Way,
        flow: Flow,
        (subject, peer): (End, End),
        namespaces: &Collection,
    ) -> Result<(), Refusal> {
        let Some(pod) = subject.pod.filter(|pod| uses_pod_network(pod)) else { return Ok(()) };
        let destination = if way == Way::Into { subject.pod } else { peer.pod };
        let namespace = pod.namespace();
        let labels = &pod.meta().labels;
        let allows = |rule: &Rule| {
            rule.matches_peer(namespace, peer, namespaces) && rule.matches_port(flow, destination)
        };
        let local = self.in_namespace(namespace);
        let isolating = local.iter().filter_map(|policy| Some((policy, policy.rules(way)?)));
        // Peers differ more often than the selected pods do, so the rules are tested first.
        if (isolating.clone())
            .any(|(it, rules)| rules.iter().any(allows) && it.pods.matches(labels))
        {
            return Ok(());
        }
        let mut policies = Vec::new();
        let mut is_closed = true;
        for (policy, rules) in isolating.filter(|(policy, _)| policy.pods.matches(labels)) {
            is_closed &= rules.is_empty();
            policies.push(policy.key.clone());
        }
        match policies.is_empty() {
            true => Ok(()),
            false => Err(Refusal { way, pod: pod.key(), policies, is_closed }),
        }
    }

    fn in_namespace(&self, namespace: &str) -> &[Policy] {
        let keys = Key::namespace_range(namespace);
        let position = |key: &Key| self.parsed.partition_point(|policy| policy.key < *key);
        &self.parsed[position(&keys.start)..position(&keys.end)]
    }
}

impl Way {
    /// Returns the spec field that holds the rules for this direction.
    fn rules_field(self) -> &'static str {
        if self == Self::Into { "ingress" } else { "egress" }
    }

    /// Returns whether a policy applies to this direction, by its `policyTypes` or their default.
    fn is_isolated_by(self, policy: &Object) -> bool {
        let spec = policy.part("spec");
        let policy_type = if self == Self::Into { "Ingress" } else { "Egress" };
        match spec.at("policyTypes").items() {
            [] => self == Self::Into || !spec.at("egress").items().is_empty(),
            types => types.iter().any(|kind| kind.text() == policy_type),
        }
    }
}

fn selects(policy: &Object, pod: &Object) -> bool {
    let selector = policy::selector(policy.part("spec").at("podSelector"));
    uses_pod_network(pod) && selector.matches(&pod.meta().labels)
}

fn uses_pod_network(pod: &Object) -> bool {
    pod.get::<Pod>().is_some_and(|pod| !pod.spec.host_network)
}

/// Formats the denial as one sentence.
impl fmt::Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names: Vec<&str> = self.policies.iter().map(Key::name).collect();
        let names = names.join(", ");
        let pod = self.pod.name();
        let direction = if self.way == Way::Into { "ingress" } else { "egress" };
        write!(f, "NetworkPolicy {names} blocked the connection: ")?;
        match self.is_closed {
            true => write!(f, "all {direction} is denied for {pod}"),
            false => write!(f, "no {direction} rule for {pod} allows it"),
        }
    }
}

impl std::error::Error for Refusal {}

#[cfg(test)]
mod tests;
