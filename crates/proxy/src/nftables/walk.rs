//! Packet traversal of the nftables chains.
//!
//! Models netfilter with kube-proxy's hooks: filtering before DNAT, DNAT, filtering after DNAT, and
//! postrouting.

use std::net::Ipv4Addr;

use super::rule::Map;
use super::{Entry, Rule, Table, Verdict};
use crate::kernel::Packet;
use crate::{Fate, Hit, Kernel, Node, Passage};
use orrery_api::Str;
use orrery_network::Flow;

/// The maximum depth of chain jumps. The generated chains are four deep.
const DEPTH_MAX: usize = 16;

/// The result of traversing a chain.
enum Outcome {
    /// No verdict: traversal continues in the calling chain.
    Open,
    /// The packet passes this hook.
    Done,
    Refused,
    Dropped,
}

/// The step that follows a matching rule.
enum Next {
    Rule,
    Goto(Str),
    End(Outcome),
}

struct Walk<'a> {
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
        let (packet, hits) = (Packet::new(flow), Vec::new());
        let mut walk = Walk { table: self, node, kernel, packet, is_masqueraded: false, hits };
        let fate = walk.run();
        Passage { fate, is_masqueraded: walk.is_masqueraded, hits: walk.hits }
    }

    fn rules(&self, chain: &str) -> &[Rule] {
        let base = self.base.iter().find(|(name, ..)| *name == chain);
        let own = || self.chains.get(chain).map_or(&[][..], Vec::as_slice);
        base.map_or_else(own, |(_, _, rules)| rules)
    }

    fn look(&self, map: Map, flow: Flow) -> Option<&Entry> {
        let (portal, port) = ((flow.to, flow.protocol, flow.port), (flow.protocol, flow.port));
        match map {
            Map::Services => self.services.get(&portal),
            Map::Deserted => self.deserted.get(&portal),
            Map::Guarded => self.guarded.get(&portal),
            Map::NodePorts => self.node_ports.get(&port),
            Map::DesertedNodePorts => self.deserted_node_ports.get(&port),
        }
    }
}

impl Walk<'_> {
    fn run(&mut self) -> Fate {
        let is_sent_here = self.node.owns(self.packet.flow.from);
        let before = match is_sent_here {
            true => ["filter-output-pre-dnat", "nat-output"],
            false => ["filter-prerouting-pre-dnat", "nat-prerouting"],
        };
        for hook in before {
            if let Some(fate) = self.hook(hook) {
                return fate;
            }
        }
        let after = match (is_sent_here, self.node.owns(self.packet.flow.to)) {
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
            Outcome::Open | Outcome::Done => None,
            Outcome::Refused => Some(Fate::Refused),
            Outcome::Dropped => Some(Fate::Dropped),
        }
    }

    fn chain(&mut self, chain: &str, depth: usize) -> Outcome {
        if depth == DEPTH_MAX {
            return Outcome::Dropped;
        }
        for rule in self.table.rules(chain) {
            let met = self.hits.len();
            let next = match rule {
                Rule::Jump(chain, _) => match self.chain(chain, depth + 1) {
                    Outcome::Open => Next::Rule,
                    outcome => Next::End(outcome),
                },
                rule => match self.meet(rule) {
                    Some(next) => next,
                    None => continue,
                },
            };
            if self.hits.len() > met || !matches!(rule, Rule::Jump(..)) {
                let rule = rule.to_string().into();
                let hit = Hit { table: "kube-proxy", chain: chain.into(), rule };
                self.hits.insert(met, hit);
            }
            match next {
                Next::Rule => {}
                Next::Goto(next) => return self.chain(&next, depth + 1),
                Next::End(outcome) => return outcome,
            }
        }
        Outcome::Open
    }

    /// Applies a rule to the packet, or returns `None` if it does not match.
    fn meet(&mut self, rule: &Rule) -> Option<Next> {
        let (flow, node) = (self.packet.flow, self.node);
        let goes_to = |ips: &[Ipv4Addr]| ips.contains(&flow.to);
        let is_meant = match rule {
            Rule::MarkStrangers(pods) => {
                goes_to(&self.table.cluster_ips) && !pods.contains(flow.from)
            }
            Rule::Masquerade => self.packet.is_marked,
            Rule::MasqueradeHairpins => {
                let key = (flow.to, flow.protocol, flow.port);
                let is_own = flow.from == flow.to && self.table.hairpins.contains_key(&key);
                self.packet.is_translated && is_own
            }
            Rule::RefuseClusterIps => goes_to(&self.table.cluster_ips),
            Rule::DropUnallocated(range) => range.contains(flow.to),
            Rule::LookAtNode(_) => goes_to(&self.table.node_ips),
            Rule::MarkLocal | Rule::GotoFromLocal(_) => node.owns(flow.from),
            Rule::GotoFromPods(pods, _) => pods.contains(flow.from),
            Rule::IfKnown(set, _) => {
                let seconds = self.table.clients.get(set).copied().unwrap_or(0);
                self.kernel.remembers(set, flow.from, seconds)
            }
            Rule::DropUnlessFrom(ranges) => !ranges.iter().any(|range| range.contains(flow.from)),
            Rule::Spread(protocol, _) | Rule::Send(protocol, _) => *protocol == flow.protocol,
            _ => true,
        };
        if is_meant { self.act(rule) } else { None }
    }

    fn act(&mut self, rule: &Rule) -> Option<Next> {
        match rule {
            Rule::Jump(..) => {}
            Rule::Look(map) | Rule::LookAtNode(map) => {
                return match &self.table.look(*map, self.packet.flow)?.verdict {
                    Verdict::Goto(chain) => Some(Next::Goto(chain.clone())),
                    Verdict::Drop => Some(Next::End(Outcome::Dropped)),
                };
            }
            Rule::Mark | Rule::MarkLocal | Rule::MarkStrangers(_) => self.packet.is_marked = true,
            Rule::Masquerade | Rule::MasqueradeHairpins => {
                (self.packet.is_marked, self.is_masqueraded) = (false, true);
                return Some(Next::End(Outcome::Done));
            }
            Rule::RefuseClusterIps | Rule::Reject => return Some(Next::End(Outcome::Refused)),
            Rule::DropUnallocated(_) | Rule::DropUnlessFrom(_) => {
                return Some(Next::End(Outcome::Dropped));
            }
            Rule::Spread(_, endpoints) => {
                let at = self.kernel.below(endpoints.len() as u64) as usize;
                self.packet.send_to(endpoints.get(at)?);
                return Some(Next::End(Outcome::Done));
            }
            Rule::Send(_, endpoint) => {
                self.packet.send_to(endpoint);
                return Some(Next::End(Outcome::Done));
            }
            Rule::Choose(chains) => {
                let at = self.kernel.below(chains.len() as u64) as usize;
                return Some(Next::Goto(chains.get(at)?.clone()));
            }
            Rule::Learn(set) => self.kernel.remember(set, self.packet.flow.from),
            Rule::IfKnown(_, chain)
            | Rule::GotoFromPods(_, chain)
            | Rule::GotoFromLocal(chain)
            | Rule::Goto(chain) => return Some(Next::Goto(chain.clone())),
        }
        Some(Next::Rule)
    }
}
