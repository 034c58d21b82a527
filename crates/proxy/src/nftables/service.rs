//! The nftables chains and map elements of one Service port.
//!
//! Models syncProxyRules of pkg/proxy/nftables/proxier.go, from "Build rules for each service-port"
//! on.

use std::net::Ipv4Addr;

use super::{Endpoint, Entry, Node, Portal, Rule, Table, Verdict};
use crate::{Reachable, ServicePort, names};
use orrery_api::Str;
use orrery_network::Cidr;

/// Writes the chains and map elements of one port.
pub(super) fn write(table: &mut Table, node: &Node, portal: &Portal) {
    let port = &portal.port;
    let base = names::long(port, None);
    let chain = |kind: &str| Str::from(format!("{kind}-{base}"));
    let writer = Writer {
        node,
        port,
        reachable: Reachable::of(&portal.endpoints, port, node),
        cluster: chain("service"),
        local: chain("local"),
        external: chain("external"),
        guard: chain("firewall"),
        comment: names::port(port).into(),
    };
    writer.capture(table);
    writer.refuse(table);
    writer.lead(table);
    writer.spread(table);
}

struct Writer<'a> {
    node: &'a Node,
    port: &'a ServicePort,
    reachable: Reachable,
    cluster: Str,
    local: Str,
    external: Str,
    guard: Str,
    comment: Str,
}

impl Writer<'_> {
    fn is_deserted(&self, stays: bool) -> bool {
        !self.reachable.exists || (stays && self.reachable.local.is_empty())
    }

    fn balanced(&self) -> impl Iterator<Item = &Ipv4Addr> {
        self.port.external_ips.iter().chain(&self.port.balancer_ips)
    }

    fn capture(&self, table: &mut Table) {
        let port = self.port;
        let key = |ip: Ipv4Addr| (ip, port.protocol, port.port);
        let goto =
            |chain: &Str| Entry { verdict: Verdict::Goto(chain.clone()), comment: Str::default() };
        table.cluster_ips.push(port.cluster_ip);
        if !self.is_deserted(port.internal_local) {
            let chain = if port.internal_local { &self.local } else { &self.cluster };
            table.services.insert(key(port.cluster_ip), goto(chain));
        }
        if self.reachable.exists {
            let external = self.balanced().map(|ip| (key(*ip), goto(&self.external)));
            table.services.extend(external);
            if port.node_port != 0 {
                let key = (port.protocol, port.node_port);
                table.node_ports.insert(key, goto(&self.external));
            }
        }
        if port.is_guarded() {
            let guarded = port.balancer_ips.iter().map(|ip| (key(*ip), goto(&self.guard)));
            table.guarded.extend(guarded);
        }
        for endpoint in self.reachable.all.iter().filter(|endpoint| endpoint.is_local) {
            table.hairpins.insert((endpoint.ip, port.protocol, endpoint.port), ());
        }
    }

    fn refuse(&self, table: &mut Table) {
        let port = self.port;
        let verdict = match self.reachable.exists {
            true => Verdict::Drop,
            false => Verdict::Goto(Str::new_static("reject-chain")),
        };
        let entry = || Entry { verdict: verdict.clone(), comment: self.comment.clone() };
        let key = |ip: Ipv4Addr| (ip, port.protocol, port.port);
        if self.is_deserted(port.internal_local) {
            table.deserted.insert(key(port.cluster_ip), entry());
        }
        if self.is_deserted(port.external_local) {
            table.deserted.extend(self.balanced().map(|ip| (key(*ip), entry())));
            if port.node_port != 0 {
                table.deserted_node_ports.insert((port.protocol, port.node_port), entry());
            }
        }
    }

    fn lead(&self, table: &mut Table) {
        let port = self.port;
        if self.reachable.exists && port.is_open_to_outside() {
            let mut rules = Vec::new();
            if port.external_local {
                let chain = || self.cluster.clone();
                rules.extend(self.node.pods.map(|pods| Rule::GotoFromPods(pods, chain())));
                rules.extend([Rule::MarkLocal, Rule::GotoFromLocal(chain())]);
            } else {
                rules.push(Rule::Mark);
            }
            if !self.is_deserted(port.external_local) {
                let chain = if port.external_local { &self.local } else { &self.cluster };
                rules.push(Rule::Goto(chain.clone()));
            }
            table.chains.insert(self.external.clone(), rules);
        }
        if port.is_guarded() {
            let mut allowed = port.source_ranges.clone();
            if allowed.iter().any(|range| range.contains(self.node.ip)) {
                allowed.extend(port.balancer_ips.iter().map(|ip| Cidr::from(*ip)));
            }
            table.chains.insert(self.guard.clone(), vec![Rule::DropUnlessFrom(allowed)]);
        }
    }

    fn spread(&self, table: &mut Table) {
        let (port, reachable) = (self.port, &self.reachable);
        for (chain, endpoints) in
            [(&self.cluster, &reachable.cluster), (&self.local, &reachable.local)]
        {
            if endpoints.is_empty() {
                continue;
            }
            let rules = match port.affinity {
                None => vec![Rule::Spread(port.protocol, endpoints.clone())],
                Some(_) => self.choose(endpoints),
            };
            table.chains.insert(chain.clone(), rules);
        }
        for (endpoint, seconds) in
            reachable.all.iter().filter_map(|endpoint| Some((endpoint, port.affinity?)))
        {
            let [chain, set] = self.chain_and_set(endpoint);
            let send = Rule::Send(port.protocol, endpoint.clone());
            table.chains.insert(chain, vec![Rule::Learn(set.clone()), send]);
            table.clients.insert(set, seconds);
        }
    }

    /// Returns the session affinity rules: a known client keeps its endpoint, and others get a
    /// random one.
    fn choose(&self, endpoints: &[Endpoint]) -> Vec<Rule> {
        let known = endpoints.iter().map(|endpoint| {
            let [chain, set] = self.chain_and_set(endpoint);
            Rule::IfKnown(set, chain)
        });
        let chains = endpoints.iter().map(|endpoint| self.chain_and_set(endpoint)[0].clone());
        known.chain([Rule::Choose(chains.collect())]).collect()
    }

    fn chain_and_set(&self, endpoint: &Endpoint) -> [Str; 2] {
        let base = names::long(self.port, Some(endpoint));
        ["endpoint", "affinity"].map(|kind| format!("{kind}-{base}").into())
    }
}
