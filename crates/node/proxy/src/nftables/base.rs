//! The nftables chains that every node has, regardless of Services. Models setupNFTables.

use super::rule::MapName;
use super::{ChainHeader, Node, Rule};

/// Returns the chains in output order.
pub(super) fn chains(node: &Node) -> Vec<(&'static str, ChainHeader, Vec<Rule>)> {
    let hook = |kind, name, rules| (name, ChainHeader::Hook(kind), rules);
    let regular = |name, rules| (name, ChainHeader::None, rules);
    let check = || Rule::Jump("service-endpoints-check", true);
    let unallocated = || Rule::Jump("cluster-ips-check", true);
    let mark_external = node.pods.map(Rule::MarkStrangers);
    let mut services: Vec<Rule> = mark_external.into_iter().collect();
    services.extend([Rule::Look(MapName::Services), Rule::LookAtNode(MapName::NodePorts)]);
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
        regular("nodeport-endpoints-check", vec![Rule::LookAtNode(MapName::NoEndpointNodePorts)]),
        regular("service-endpoints-check", vec![Rule::Look(MapName::NoEndpointServices)]),
        regular("firewall-check", vec![Rule::Look(MapName::FirewallIps)]),
        regular("services", services),
        regular("masquerading", vec![Rule::Masquerade, Rule::MasqueradeHairpins]),
        regular(
            "cluster-ips-check",
            vec![Rule::RefuseClusterIps, Rule::DropUnallocated(node.services)],
        ),
        (
            "reject-chain",
            ChainHeader::Comment("helper for @no-endpoint-services / @no-endpoint-nodeports"),
            vec![Rule::Reject],
        ),
    ]
}
