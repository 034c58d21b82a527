//! Parsed NetworkPolicies: the pods that one isolates, and the ports and peers of its rules.

use std::net::Ipv4Addr;

use super::{End, Way};
use orrery_api::labels::Selector;
use orrery_api::types::{LabelSelector, Pod};
use orrery_api::{Codec, Collection, Key, Object, Value};
use orrery_cidr::Cidr;
use orrery_network::{Flow, Protocol};

/// A NetworkPolicy with its selectors compiled.
#[derive(Debug)]
pub(super) struct Policy {
    pub key: Key,
    pub pods: Selector,
    /// The rules for ingress, then egress; `None` for a direction that the policy does not isolate.
    rules: [Option<Vec<Rule>>; 2],
}

/// An ingress or egress rule.
#[derive(Debug)]
pub(super) struct Rule {
    ports: Value,
    peers: Vec<Peer>,
}

#[derive(Debug)]
enum Peer {
    /// An `ipBlock`.
    Block(Value),
    /// The pods that match both selectors. Without one for namespaces, only the policy's namespace
    /// matches.
    Pods { namespaces: Option<Selector>, pods: Selector },
}

impl Policy {
    pub(crate) fn parse(policy: &Object) -> Self {
        let spec = policy.part("spec");
        let rules = |way: Way| {
            let rules = spec.at(way.rules_field()).items().iter();
            way.is_isolated_by(policy).then(|| rules.map(|rule| Rule::parse(rule, way)).collect())
        };
        let pods = selector(spec.at("podSelector"));
        Self { key: policy.key(), pods, rules: [rules(Way::Into), rules(Way::OutOf)] }
    }

    /// Returns the rules for a direction, or `None` if the policy does not isolate it.
    pub(crate) fn rules(&self, way: Way) -> Option<&[Rule]> {
        self.rules[usize::from(way == Way::OutOf)].as_deref()
    }
}

impl Rule {
    fn parse(rule: &Value, way: Way) -> Self {
        let peers = rule.at(if way == Way::Into { "from" } else { "to" }).items();
        Self { ports: rule.at("ports").clone(), peers: peers.iter().map(Peer::parse).collect() }
    }

    /// Returns whether the rule matches the destination port; a rule without ports matches all.
    /// Named ports are resolved in the `destination` pod.
    pub(crate) fn matches_port(&self, flow: Flow, destination: Option<&Object>) -> bool {
        let ports = self.ports.items();
        let matches = |port: &Value| {
            let protocol = Protocol::parse(port.at("protocol").text());
            let last = port.at("endPort").as_int();
            protocol == flow.protocol
                && match port.at("port") {
                    Value::Null => true,
                    Value::Int(first) => {
                        (*first..=last.unwrap_or(*first)).contains(&i64::from(flow.port))
                    }
                    name => destination.is_some_and(|pod| has_port(pod, name.text(), flow)),
                }
        };
        ports.is_empty() || ports.iter().any(matches)
    }

    /// Returns whether the rule, of a policy in `namespace`, matches `remote`; a rule without peers
    /// matches all.
    pub(crate) fn matches_peer(
        &self,
        namespace: &str,
        remote: End,
        namespaces: &Collection,
    ) -> bool {
        self.peers.is_empty()
            || self.peers.iter().any(|peer| peer.matches(namespace, remote, namespaces))
    }
}

impl Peer {
    fn parse(peer: &Value) -> Self {
        let block = peer.at("ipBlock");
        let namespaces = peer.at("namespaceSelector");
        if !block.is_null() {
            return Self::Block(block.clone());
        }
        let namespaces = (!namespaces.is_null()).then(|| selector(namespaces));
        Self::Pods { namespaces, pods: selector(peer.at("podSelector")) }
    }

    fn matches(&self, namespace: &str, remote: End, all: &Collection) -> bool {
        match (self, remote.pod) {
            (Self::Block(block), _) => is_in_block(block, remote.ip),
            (Self::Pods { pods, .. }, Some(pod)) if !pods.matches(&pod.meta().labels) => false,
            (Self::Pods { namespaces: None, .. }, Some(pod)) => pod.namespace() == namespace,
            (Self::Pods { namespaces: Some(selector), .. }, Some(pod)) => {
                let found = all.get(&Key::new("", pod.namespace()));
                found.is_some_and(|found| selector.matches(&found.meta().labels))
            }
            (Self::Pods { .. }, None) => false,
        }
    }
}

/// Compiles a label selector; a missing one matches everything.
pub(super) fn selector(value: &Value) -> Selector {
    Selector::from(&LabelSelector::load(value))
}

fn has_port(pod: &Object, name: &str, flow: Flow) -> bool {
    let Some(pod) = pod.get::<Pod>() else { return false };
    let all = pod.spec.containers.iter().chain(pod.spec.init_containers.iter());
    all.flat_map(|container| container.ports.iter()).any(|port| {
        port.name == name
            && port.container_port == i32::from(flow.port)
            && Protocol::parse(&port.protocol) == flow.protocol
    })
}

fn is_in_block(block: &Value, ip: Ipv4Addr) -> bool {
    let contains =
        |range: &Value| Cidr::parse(range.text()).is_some_and(|range| range.contains(ip));
    contains(block.at("cidr")) && !block.at("except").items().iter().any(contains)
}
