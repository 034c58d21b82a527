//! Packet traversal of the nftables chains.
//!
//! Models netfilter with kube-proxy's hooks: filtering before DNAT, DNAT, filtering after DNAT, and
//! postrouting.

use std::net::Ipv4Addr;

use super::rule::MapName;
use super::{Entry, Rule, Table, Verdict};
use crate::kernel::Packet;
use crate::{Fate, Hit, Kernel, Node, Passage};
use orrery_api::Str;
use orrery_network::Flow;

/// The maximum depth of chain jumps. The generated chains are four deep.
const DEPTH_MAX: usize = 16;

/// The result of traversing a chain.
enum ChainResult {
    /// No verdict: traversal continues in the calling chain.
    Continue,
    /// The packet passes this hook.
    Accepted,
    Rejected,
    Dropped,
}

/// The step that follows a matching rule.
enum Next {
    Rule,
    Goto(Str),
    End(ChainResult),
}

struct Traversal<'a> {
    table: &'a Table,
    node: &'a Node,
    kernel: &'a mut Kernel,
    packet: Packet,
    /// Whether the source address is replaced with the node's (SNAT).
    is_masqueraded: bool,
    hits: Vec<Hit>,
}

impl Table {
    /// Evaluates the rules on the first packet of a connection.
    pub fn pass(&self, flow: Flow, node: &Node, kernel: &mut Kernel) -> Passage {
        let packet = Packet::new(flow);
        let hits = Vec::new();
        let mut traversal =
            Traversal { table: self, node, kernel, packet, is_masqueraded: false, hits };
        let fate = traversal.run();
        Passage { fate, is_masqueraded: traversal.is_masqueraded, hits: traversal.hits }
    }

    fn rules(&self, chain: &str) -> &[Rule] {
        let base = self.base.iter().find(|(name, ..)| *name == chain);
        let service_chain = || self.chains.get(chain).map_or(&[][..], Vec::as_slice);
        base.map_or_else(service_chain, |(_, _, rules)| rules)
    }

    fn lookup(&self, map: MapName, flow: Flow) -> Option<&Entry> {
        let portal = (flow.to, flow.protocol, flow.port);
        let port = (flow.protocol, flow.port);
        match map {
            MapName::Services => self.services.get(&portal),
            MapName::NoEndpointServices => self.no_endpoint_services.get(&portal),
            MapName::FirewallIps => self.firewall_ips.get(&portal),
            MapName::NodePorts => self.node_ports.get(&port),
            MapName::NoEndpointNodePorts => self.no_endpoint_node_ports.get(&port),
        }
    }
}

impl Traversal<'_> {
    fn run(&mut self) -> Fate {
        let is_local_source = self.node.owns(self.packet.flow.from);
        let before = match is_local_source {
            true => ["filter-output-pre-dnat", "nat-output"],
            false => ["filter-prerouting-pre-dnat", "nat-prerouting"],
        };
        for hook in before {
            if let Some(fate) = self.hook(hook) {
                return fate;
            }
        }
        let after = match (is_local_source, self.node.owns(self.packet.flow.to)) {
            (true, _) => "filter-output",
            (false, true) => "filter-input",
            (false, false) => "filter-forward",
        };
        for hook in [after, "nat-postrouting"] {
            if let Some(fate) = self.hook(hook) {
                return fate;
            }
        }
        Fate::Passed(self.packet.flow.to, self.packet.flow.port)
    }

    fn hook(&mut self, chain: &str) -> Option<Fate> {
        match self.chain(chain, 0) {
            ChainResult::Continue | ChainResult::Accepted => None,
            ChainResult::Rejected => Some(Fate::Refused),
            ChainResult::Dropped => Some(Fate::Dropped),
        }
    }

    fn chain(&mut self, chain: &str, depth: usize) -> ChainResult {
        if depth == DEPTH_MAX {
            return ChainResult::Dropped;
        }
        for rule in self.table.rules(chain) {
            let hits_before = self.hits.len();
            let next = match rule {
                Rule::Jump(chain, _) => match self.chain(chain, depth + 1) {
                    ChainResult::Continue => Next::Rule,
                    result => Next::End(result),
                },
                rule => match self.evaluate(rule) {
                    Some(next) => next,
                    None => continue,
                },
            };
            let has_effect = self.hits.len() > hits_before || !matches!(rule, Rule::Jump(..));
            if has_effect && self.kernel.is_tracing {
                let rule = rule.to_string().into();
                let hit = Hit { table: "kube-proxy", chain: chain.into(), rule };
                self.hits.insert(hits_before, hit);
            }
            match next {
                Next::Rule => {}
                Next::Goto(next) => return self.chain(&next, depth + 1),
                Next::End(result) => return result,
            }
        }
        ChainResult::Continue
    }

    /// Applies a rule to the packet, or returns `None` if it does not match.
    fn evaluate(&mut self, rule: &Rule) -> Option<Next> {
        let flow = self.packet.flow;
        let node = self.node;
        let goes_to = |ips: &[Ipv4Addr]| ips.contains(&flow.to);
        let is_match = match rule {
            Rule::MarkStrangers(pods) => {
                goes_to(&self.table.cluster_ips) && !pods.contains(flow.from)
            }
            Rule::Masquerade => self.packet.is_marked,
            Rule::MasqueradeHairpins => {
                let key = (flow.to, flow.protocol, flow.port);
                let is_hairpin = flow.from == flow.to && self.table.hairpins.contains_key(&key);
                self.packet.is_translated && is_hairpin
            }
            Rule::RefuseClusterIps => goes_to(&self.table.cluster_ips),
            Rule::DropUnallocated(range) => range.contains(flow.to),
            Rule::LookAtNode(_) => goes_to(&self.table.node_ips),
            Rule::MarkLocal | Rule::GotoFromLocal(_) => node.owns(flow.from),
            Rule::GotoFromPods(pods, _) => pods.contains(flow.from),
            Rule::IfKnown(set, _) => {
                let seconds = self.table.affinity_sets.get(set).copied().unwrap_or(0);
                self.kernel.has_affinity(set, flow.from, seconds)
            }
            Rule::DropUnlessFrom(ranges) => !ranges.iter().any(|range| range.contains(flow.from)),
            Rule::Spread(protocol, _) | Rule::Send(protocol, _) => *protocol == flow.protocol,
            _ => true,
        };
        if is_match { self.apply(rule) } else { None }
    }

    fn apply(&mut self, rule: &Rule) -> Option<Next> {
        match rule {
            Rule::Jump(..) => {}
            Rule::Look(map) | Rule::LookAtNode(map) => {
                return match &self.table.lookup(*map, self.packet.flow)?.verdict {
                    Verdict::Goto(chain) => Some(Next::Goto(chain.clone())),
                    Verdict::Drop => Some(Next::End(ChainResult::Dropped)),
                };
            }
            Rule::Mark | Rule::MarkLocal | Rule::MarkStrangers(_) => self.packet.is_marked = true,
            Rule::Masquerade | Rule::MasqueradeHairpins => {
                (self.packet.is_marked, self.is_masqueraded) = (false, true);
                return Some(Next::End(ChainResult::Accepted));
            }
            Rule::RefuseClusterIps | Rule::Reject => return Some(Next::End(ChainResult::Rejected)),
            Rule::DropUnallocated(_) | Rule::DropUnlessFrom(_) => {
                return Some(Next::End(ChainResult::Dropped));
            }
            Rule::Spread(_, endpoints) => {
                let at = self.kernel.random_below(endpoints.len() as u64) as usize;
                self.packet.dnat_to(endpoints.get(at)?);
                return Some(Next::End(ChainResult::Accepted));
            }
            Rule::Send(_, endpoint) => {
                self.packet.dnat_to(endpoint);
                return Some(Next::End(ChainResult::Accepted));
            }
            Rule::Choose(chains) => {
                let at = self.kernel.random_below(chains.len() as u64) as usize;
                return Some(Next::Goto(chains.get(at)?.clone()));
            }
            Rule::Learn(set) => self.kernel.update_affinity(set, self.packet.flow.from),
            Rule::IfKnown(_, chain)
            | Rule::GotoFromPods(_, chain)
            | Rule::GotoFromLocal(chain)
            | Rule::Goto(chain) => return Some(Next::Goto(chain.clone())),
        }
        Some(Next::Rule)
    }
}
