//! Packet traversal of the iptables chains.
//!
//! Models netfilter: locally generated packets pass OUTPUT, forwarded packets PREROUTING and
//! FORWARD, and packets for the node PREROUTING and INPUT. In each hook, `nat` runs before
//! `filter`.

use super::{Match, Rule, Side, Table, Tables, Target};
use crate::kernel::Packet;
use crate::{Fate, Hit, Kernel, Node, Passage};
use orrery_network::Flow;

/// The maximum depth of chain jumps. The generated chains are four deep.
const DEPTH_MAX: usize = 16;

/// The name of a chain, and its position in its table.
type ChainAt<'a> = (&'a str, Option<usize>);

/// The result of traversing a chain.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Verdict {
    /// No verdict: traversal continues in the calling chain.
    Continue,
    Accepted,
    Rejected,
    Dropped,
}

struct Traversal<'a> {
    node: &'a Node,
    kernel: &'a mut Kernel,
    packet: Packet,
    is_masqueraded: bool,
    hits: Vec<Hit>,
}

impl Tables {
    /// Evaluates the rules on the first packet of a connection.
    pub fn pass(&self, flow: Flow, node: &Node, kernel: &mut Kernel) -> Passage {
        let packet = Packet::new(flow);
        let hits = Vec::new();
        let mut traversal = Traversal { node, kernel, packet, is_masqueraded: false, hits };
        let fate = traversal.run(self);
        Passage { fate, is_masqueraded: traversal.is_masqueraded, hits: traversal.hits }
    }
}

impl Traversal<'_> {
    fn run(&mut self, tables: &Tables) -> Fate {
        let is_local_source = self.node.owns(self.packet.flow.from);
        self.hook(&tables.nat, if is_local_source { "OUTPUT" } else { "PREROUTING" });
        let hook = match (is_local_source, self.node.owns(self.packet.flow.to)) {
            (true, _) => "OUTPUT",
            (false, true) => "INPUT",
            (false, false) => "FORWARD",
        };
        match self.hook(&tables.filter, hook) {
            Verdict::Rejected => return Fate::Refused,
            Verdict::Dropped => return Fate::Dropped,
            Verdict::Continue | Verdict::Accepted => {}
        }
        self.hook(&tables.nat, "POSTROUTING");
        Fate::Passed(self.packet.flow.to, self.packet.flow.port)
    }

    fn hook(&mut self, table: &Table, name: &str) -> Verdict {
        self.chain(table, (name, table.hook(name)), 0)
    }

    fn chain(&mut self, table: &Table, (chain, at): ChainAt<'_>, depth: usize) -> Verdict {
        for (rule, jump) in table.rules_at(at) {
            if !self.rule_matches(rule) {
                continue;
            }
            if self.kernel.is_tracing && !matches!(rule.target, Target::None | Target::Return) {
                let table = table.name;
                let rule = rule.line(chain);
                self.hits.push(Hit { table, chain: chain.into(), rule });
            }
            match &rule.target {
                Target::None => {}
                Target::Return => return Verdict::Continue,
                Target::Accept => return Verdict::Accepted,
                Target::Drop => return Verdict::Dropped,
                Target::Reject => return Verdict::Rejected,
                Target::Mark => self.packet.is_marked = true,
                Target::Unmark => self.packet.is_marked = false,
                Target::Masquerade => {
                    self.is_masqueraded = true;
                    return Verdict::Accepted;
                }
                Target::Send(endpoint) => {
                    self.packet.dnat_to(endpoint);
                    return Verdict::Accepted;
                }
                Target::Chain(next) => {
                    let verdict = self.jump(table, (next, jump), depth);
                    if verdict != Verdict::Continue {
                        return verdict;
                    }
                }
            }
        }
        Verdict::Continue
    }

    fn jump(&mut self, table: &Table, chain: ChainAt<'_>, depth: usize) -> Verdict {
        let hits_before = self.hits.len();
        if depth == DEPTH_MAX {
            return Verdict::Dropped;
        }
        let verdict = self.chain(table, chain, depth + 1);
        if self.hits.len() == hits_before && verdict == Verdict::Continue {
            // No rule in the chain had an effect, so the jump is omitted from the trace.
            self.hits.pop();
        }
        verdict
    }

    fn rule_matches(&mut self, rule: &Rule) -> bool {
        let flow = self.packet.flow;
        rule.from.is_none_or(|(range, is_not)| range.contains(flow.from) != is_not)
            && rule.to.is_none_or(|range| range.contains(flow.to))
            && rule.protocol.is_none_or(|protocol| protocol == flow.protocol)
            && rule.matches.iter().all(|extension| self.extension_matches(extension))
    }

    fn extension_matches(&mut self, extension: &Match) -> bool {
        let Packet { flow, is_marked, is_translated } = self.packet;
        match extension {
            Match::Comment(_) | Match::Counted(_) => true,
            Match::State { states, is_not } => {
                let is = |state: &[u8]| state == b"NEW" || (state == b"DNAT" && is_translated);
                states.as_bytes().split(|byte| *byte == b',').any(is) != *is_not
            }
            Match::Header(protocol, port) => {
                *protocol == flow.protocol && port.is_none_or(|port| port == flow.port)
            }
            Match::Local(Side::From) => self.node.owns(flow.from),
            Match::Local(Side::To) => self.node.owns(flow.to),
            Match::Marked(is) => is_marked == *is,
            Match::Chance(probability) => {
                self.kernel.random_below(1 << 31) < u64::from(*probability)
            }
            Match::Known(list, seconds) => self.kernel.has_affinity(list, flow.from, *seconds),
            Match::Learn(list) => {
                self.kernel.update_affinity(list, flow.from);
                true
            }
        }
    }
}
