//! The nftables chains that every node has, regardless of Services. Models setupNFTables.

use super::rule::Map;
use super::{Head, Node, Rule};

/// Returns the chains in output order.
pub(super) fn chains(node: &Node) -> Vec<(&'static str, Head, Vec<Rule>)> {
    let hook = |kind, name, rules| (name, Head::Hook(kind), rules);
    let own = |name, rules| (name, Head::None, rules);
    let check = || Rule::Jump("service-endpoints-check", true);
    let unallocated = || Rule::Jump("cluster-ips-check", true);
    let strangers = node.pods.map(Rule::MarkStrangers);
    let mut services: Vec<Rule> = strangers.into_iter().collect();
    services.extend([Rule::Look(Map::Services), Rule::LookAtNode(Map::NodePorts)]);
    vec![
        hook(
            "type filter hook prerouting priority dstnat - 10",
            "filter-prerouting-pre-dnat",
            vec![Rule::Jump("firewall-check", true)],
        ),
        hook(
            "type filter hook output priority -110",
            "filter-output-pre-dnat",
            vec![Rule::Jump("firewall-check", true)],
        ),
        hook(
            "type filter hook input priority filter",
            "filter-input",
            vec![Rule::Jump("nodeport-endpoints-check", true), check()],
        ),
        hook(
            "type filter hook forward priority filter",
            "filter-forward",
            vec![check(), unallocated()],
        ),
        hook(
            "type filter hook output priority filter",
            "filter-output",
            vec![check(), unallocated()],
        ),
        hook(
            "type nat hook prerouting priority dstnat",
            "nat-prerouting",
            vec![Rule::Jump("services", false)],
        ),
        hook(
            "type nat hook output priority -100",
            "nat-output",
            vec![Rule::Jump("services", false)],
        ),
        hook(
            "type nat hook postrouting priority srcnat",
            "nat-postrouting",
            vec![Rule::Jump("masquerading", false)],
        ),
        own("nodeport-endpoints-check", vec![Rule::LookAtNode(Map::DesertedNodePorts)]),
        own("service-endpoints-check", vec![Rule::Look(Map::Deserted)]),
        own("firewall-check", vec![Rule::Look(Map::Guarded)]),
        own("services", services),
        own("masquerading", vec![Rule::Masquerade, Rule::MasqueradeHairpins]),
        own(
            "cluster-ips-check",
            vec![Rule::RefuseClusterIps, Rule::DropUnallocated(node.services)],
        ),
        (
            "reject-chain",
            Head::Comment("helper for @no-endpoint-services / @no-endpoint-nodeports"),
            vec![Rule::Reject],
        ),
    ]
}
