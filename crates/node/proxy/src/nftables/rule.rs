//! nftables rules: one variant for each form that kube-proxy writes.

use std::fmt;

use crate::Endpoint;
use orrery_api::Str;
use orrery_cidr::Cidr;
use orrery_network::Protocol;
use orrery_sim::SharedSort;

/// The verdict of a map element.
#[derive(Clone, PartialEq, Debug)]
pub enum Verdict {
    /// `goto`: continues in another chain without returning.
    Goto(Str),
    Drop,
}

/// A rule in a chain.
#[derive(Clone, PartialEq, Debug)]
pub enum Rule {
    /// Jumps to a chain; the flag restricts the rule to new connections.
    Jump(&'static str, bool),
    /// Looks up the destination address, protocol and port in a verdict map.
    Look(MapName),
    /// Looks up the protocol and port in a verdict map, if the destination is a node IP.
    LookAtNode(MapName),
    /// Marks traffic to a cluster IP for masquerading if its source is outside this pod CIDR.
    MarkStrangers(Cidr),
    /// Masquerades marked packets.
    Masquerade,
    /// Masquerades traffic that an endpoint sends to itself through a Service.
    MasqueradeHairpins,
    /// Rejects traffic to an invalid port of a cluster IP.
    RefuseClusterIps,
    /// Drops traffic to unallocated addresses in this Service CIDR.
    DropUnallocated(Cidr),
    Reject,
    /// DNATs to one of these endpoints at random.
    Spread(Protocol, Vec<Endpoint>),
    /// Goes to one of these chains at random.
    Choose(Vec<Str>),
    /// DNATs to one endpoint.
    Send(Protocol, Endpoint),
    /// Goes to the chain (second) if the source is in the affinity set (first).
    IfKnown(Str, Str),
    /// Adds the source to an affinity set.
    Learn(Str),
    /// Marks the packet for masquerading.
    Mark,
    /// Marks locally generated traffic for masquerading.
    MarkLocal,
    /// Goes to a chain if the source is in this pod CIDR.
    GotoFromPods(Cidr, Str),
    /// Goes to a chain if the source is the node itself.
    GotoFromLocal(Str),
    /// Goes to a chain unconditionally.
    Goto(Str),
    /// Drops traffic from outside these source ranges.
    DropUnlessFrom(Vec<Cidr>),
}

/// The name of a verdict map.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MapName {
    /// `service-ips`.
    Services,
    /// `service-nodeports`.
    NodePorts,
    /// `no-endpoint-services`.
    NoEndpointServices,
    /// `no-endpoint-nodeports`.
    NoEndpointNodePorts,
    /// `firewall-ips`.
    FirewallIps,
}

impl MapName {
    /// Returns the map's name in the table.
    pub fn name(self) -> &'static str {
        match self {
            Self::Services => "service-ips",
            Self::NodePorts => "service-nodeports",
            Self::NoEndpointServices => "no-endpoint-services",
            Self::NoEndpointNodePorts => "no-endpoint-nodeports",
            Self::FirewallIps => "firewall-ips",
        }
    }
}

impl fmt::Display for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Goto(chain) => write!(f, "goto {chain}"),
            Self::Drop => f.write_str("drop"),
        }
    }
}

const MARK: &str = "meta mark set meta mark | 0x00004000";

impl fmt::Display for Rule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Jump(chain, true) => write!(f, "ct state new jump {chain}"),
            Self::Jump(chain, false) => write!(f, "jump {chain}"),
            Self::Look(map) => {
                write!(f, "ip daddr . meta l4proto . th dport vmap @{}", map.name())
            }
            Self::LookAtNode(map) => {
                write!(f, "ip daddr @nodeport-ips meta l4proto . th dport vmap @{}", map.name())
            }
            Self::MarkStrangers(pods) => write!(
                f,
                "ip daddr @cluster-ips ip saddr != {pods} {MARK} \
                 comment \"masquerade clusterIP traffic from outside cluster\""
            ),
            Self::Masquerade => f.write_str(
                "meta mark & 0x00004000 != 0x00000000 meta mark set meta mark ^ 0x00004000 \
                 masquerade fully-random",
            ),
            Self::MasqueradeHairpins => f.write_str(
                "ct status dnat ip saddr . ip daddr . meta l4proto . th dport \
                 @hairpin-connections masquerade fully-random",
            ),
            Self::RefuseClusterIps => f.write_str(
                "ip daddr @cluster-ips reject \
                 comment \"Reject traffic to invalid ports of ClusterIPs\"",
            ),
            Self::DropUnallocated(range) => write!(
                f,
                "ip daddr {range} drop comment \"Drop traffic to unallocated ClusterIPs\""
            ),
            Self::Reject => f.write_str("reject"),
            Self::Spread(protocol, endpoints) => {
                let n = endpoints.len();
                write!(f, "meta l4proto {protocol} dnat ip to numgen random mod {n} map {{ ")?;
                let of = |endpoint: &Endpoint| format!("{} . {}", endpoint.ip, endpoint.port);
                numbered(f, endpoints.iter().map(of))
            }
            Self::Choose(chains) => {
                write!(f, "numgen random mod {} vmap {{ ", chains.len())?;
                numbered(f, chains.iter().map(|chain| format!("goto {chain}")))
            }
            Self::Send(protocol, endpoint) => {
                write!(f, "meta l4proto {protocol} dnat to {endpoint}")
            }
            Self::IfKnown(set, chain) => write!(f, "ip saddr @{set} goto {chain}"),
            Self::Learn(set) => write!(f, "update @{set} {{ ip saddr }}"),
            Self::Mark => write!(f, "{MARK} comment \"masquerade\""),
            Self::MarkLocal => {
                write!(f, "fib saddr type local {MARK} comment \"masquerade local traffic\"")
            }
            Self::GotoFromPods(pods, chain) => {
                write!(f, "ip saddr {pods} goto {chain} comment \"short-circuit pod traffic\"")
            }
            Self::GotoFromLocal(chain) => write!(
                f,
                "fib saddr type local goto {chain} comment \"short-circuit local traffic\""
            ),
            Self::Goto(chain) => write!(f, "goto {chain}"),
            Self::DropUnlessFrom(ranges) => write!(f, "ip saddr != {} drop", sources(ranges)),
        }
    }
}

/// Writes numbered map elements and the closing brace: `0 : a, 1 : b }`.
fn numbered(f: &mut fmt::Formatter<'_>, items: impl Iterator<Item = String>) -> fmt::Result {
    let items: Vec<String> = items.enumerate().map(|(n, item)| format!("{n} : {item}")).collect();
    write!(f, "{} }}", items.join(", "))
}

/// Formats ranges as nft prints an anonymous set: sorted, merged where they overlap or touch, and
/// without braces if only one was given.
fn sources(ranges: &[Cidr]) -> String {
    if let [single] = ranges {
        return if single.is_single_address() {
            single.address().to_string()
        } else {
            single.to_string()
        };
    }
    let mut bounds: Vec<(u32, u32)> = ranges.iter().map(|range| range.bounds()).collect();
    bounds.shared_sort();
    let mut merged: Vec<(u32, u32)> = Vec::new();
    for (first, last) in bounds {
        match merged.last_mut() {
            Some(before) if first <= before.1.saturating_add(1) => before.1 = before.1.max(last),
            _ => merged.push((first, last)),
        }
    }
    let merged: Vec<String> = merged.into_iter().map(range).collect();
    format!("{{ {} }}", merged.join(", "))
}

fn range((first, last): (u32, u32)) -> String {
    let size = u64::from(last - first) + 1;
    let from = std::net::Ipv4Addr::from_bits(first);
    let to = std::net::Ipv4Addr::from_bits(last);
    match size {
        1 => from.to_string(),
        _ if size.is_power_of_two() && u64::from(first) % size == 0 => {
            Cidr::new(from, 32 - size.trailing_zeros() as u8).to_string()
        }
        _ => format!("{from}-{to}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sources_are_printed_as_nft_prints_them() {
        let check = |input: &str, printed: &str| {
            let ranges: Vec<Cidr> = input.split(' ').map(|r| Cidr::parse(r).unwrap()).collect();
            assert_eq!(sources(&ranges), printed, "{input}");
        };
        check("10.0.0.0/8", "10.0.0.0/8");
        check("192.0.2.7/32", "192.0.2.7");
        check("192.168.0.0/16 10.0.0.0/8 9.9.9.9/32", "{ 9.9.9.9, 10.0.0.0/8, 192.168.0.0/16 }");
        check("10.0.0.0/8 10.1.0.0/16", "{ 10.0.0.0/8 }");
        check("10.0.0.0/9 10.128.0.0/9", "{ 10.0.0.0/8 }");
        check("10.0.0.0/16 10.1.0.0/16 10.2.0.0/16", "{ 10.0.0.0-10.2.255.255 }");
        check("1.1.1.2/32 1.1.1.1/32", "{ 1.1.1.1-1.1.1.2 }");
    }
}
