//! NetworkPolicy rules: matches the ports and peers of one ingress or egress rule.

use std::net::Ipv4Addr;

use super::{End, Way};
use orrery_api::labels::Selector;
use orrery_api::types::{LabelSelector, Pod};
use orrery_api::{Codec, Collection, Key, Object, Value};
use orrery_network::{Cidr, Flow, Protocol};

/// Returns whether a rule matches the destination port; a rule without ports matches all. Named
/// ports are resolved in the `destination` pod.
pub(super) fn matches_port(rule: &Value, flow: Flow, destination: Option<&Object>) -> bool {
    let ports = rule.at("ports").items();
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

fn has_port(pod: &Object, name: &str, flow: Flow) -> bool {
    let Some(pod) = pod.get::<Pod>() else { return false };
    let all = pod.spec.containers.iter().chain(pod.spec.init_containers.iter());
    all.flat_map(|container| container.ports.iter()).any(|port| {
        port.name == name
            && port.container_port == i32::from(flow.port)
            && Protocol::parse(&port.protocol) == flow.protocol
    })
}

/// Returns whether a rule of a policy in `namespace` matches `remote`; a rule without peers matches
/// all.
pub(super) fn matches_peer(
    rule: &Value,
    way: Way,
    (namespace, remote): (&str, End),
    namespaces: &Collection,
) -> bool {
    let peers = rule.at(if way == Way::Into { "from" } else { "to" }).items();
    let matches = |peer: &Value| match peer.at("ipBlock") {
        Value::Null => {
            remote.pod.is_some_and(|pod| peer_selects_pod(peer, namespace, pod, namespaces))
        }
        block => is_in_block(block, remote.ip),
    };
    peers.is_empty() || peers.iter().any(matches)
}

/// Returns whether `pod` matches both selectors of a peer. Without a `namespaceSelector`, only the
/// policy's namespace matches.
fn peer_selects_pod(peer: &Value, namespace: &str, pod: &Object, namespaces: &Collection) -> bool {
    let selector = |name: &str| match peer.at(name) {
        Value::Null => None,
        selector => Some(Selector::from(&LabelSelector::load(selector))),
    };
    let namespace_matches = match selector("namespaceSelector") {
        None => pod.namespace() == namespace,
        Some(selector) => {
            let found = namespaces.get(&Key::new("", pod.namespace()));
            found.is_some_and(|found| selector.matches(&found.meta().labels))
        }
    };
    namespace_matches
        && selector("podSelector").is_none_or(|found| found.matches(&pod.meta().labels))
}

fn is_in_block(block: &Value, ip: Ipv4Addr) -> bool {
    let contains =
        |range: &Value| Cidr::parse(range.text()).is_some_and(|range| range.contains(ip));
    contains(block.at("cidr")) && !block.at("except").items().iter().any(contains)
}
