//! The nftables chains and map elements of one Service port.
//!
//! Models syncProxyRules of pkg/proxy/nftables/proxier.go, from "Build rules for each service-port"
//! on.

use std::net::Ipv4Addr;

use super::{Endpoint, Entry, Node, Portal, Rule, Table, Verdict};
use crate::{Reachable, ServicePort, names};
use orrery_api::Str;
use orrery_cidr::Cidr;

/// Writes the chains and map elements of one port.
pub(super) fn write(table: &mut Table, node: &Node, portal: &Portal) {
    let port = &portal.port;
    let base = names::nftables_suffix(port, None);
    let chain = |kind: &str| Str::from(format!("{kind}-{base}"));
    let writer = ServiceRuleWriter {
        node,
        port,
        reachable: Reachable::of(&portal.endpoints, port, node),
        cluster: chain("service"),
        local: chain("local"),
        external: chain("external"),
        firewall: chain("firewall"),
        comment: names::port(port).into(),
    };
    writer.write_capture_rules(table);
    writer.write_no_endpoint_rules(table);
    writer.write_external_rules(table);
    writer.write_endpoint_rules(table);
}

struct ServiceRuleWriter<'a> {
    node: &'a Node,
    port: &'a ServicePort,
    reachable: Reachable,
    cluster: Str,
    local: Str,
    external: Str,
    firewall: Str,
    comment: Str,
}

impl ServiceRuleWriter<'_> {
    fn lacks_endpoints(&self, local_policy: bool) -> bool {
        !self.reachable.exists || (local_policy && self.reachable.local.is_empty())
    }

    fn external_addresses(&self) -> impl Iterator<Item = &Ipv4Addr> {
        self.port.external_ips.iter().chain(&self.port.balancer_ips)
    }

    fn write_capture_rules(&self, table: &mut Table) {
        let port = self.port;
        let key = |ip: Ipv4Addr| (ip, port.protocol, port.port);
        let goto =
            |chain: &Str| Entry { verdict: Verdict::Goto(chain.clone()), comment: Str::default() };
        table.cluster_ips.push(port.cluster_ip);
        if !self.lacks_endpoints(port.internal_local) {
            let chain = if port.internal_local { &self.local } else { &self.cluster };
            table.services.insert(key(port.cluster_ip), goto(chain));
        }
        if self.reachable.exists {
            let external = self.external_addresses().map(|ip| (key(*ip), goto(&self.external)));
            table.services.extend(external);
            if port.node_port != 0 {
                let key = (port.protocol, port.node_port);
                table.node_ports.insert(key, goto(&self.external));
            }
        }
        if port.is_guarded() {
            let firewalled = port.balancer_ips.iter().map(|ip| (key(*ip), goto(&self.firewall)));
            table.firewall_ips.extend(firewalled);
        }
        for endpoint in self.reachable.all.iter().filter(|endpoint| endpoint.is_local) {
            table.hairpins.insert((endpoint.ip, port.protocol, endpoint.port), ());
        }
    }

    fn write_no_endpoint_rules(&self, table: &mut Table) {
        let port = self.port;
        let verdict = match self.reachable.exists {
            true => Verdict::Drop,
            false => Verdict::Goto(Str::new_static("reject-chain")),
        };
        let entry = || Entry { verdict: verdict.clone(), comment: self.comment.clone() };
        let key = |ip: Ipv4Addr| (ip, port.protocol, port.port);
        if self.lacks_endpoints(port.internal_local) {
            table.no_endpoint_services.insert(key(port.cluster_ip), entry());
        }
        if self.lacks_endpoints(port.external_local) {
            table
                .no_endpoint_services
                .extend(self.external_addresses().map(|ip| (key(*ip), entry())));
            if port.node_port != 0 {
                table.no_endpoint_node_ports.insert((port.protocol, port.node_port), entry());
            }
        }
    }

    fn write_external_rules(&self, table: &mut Table) {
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
            if !self.lacks_endpoints(port.external_local) {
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
            table.chains.insert(self.firewall.clone(), vec![Rule::DropUnlessFrom(allowed)]);
        }
    }

    fn write_endpoint_rules(&self, table: &mut Table) {
        let port = self.port;
        let reachable = &self.reachable;
        for (chain, endpoints) in
            [(&self.cluster, &reachable.cluster), (&self.local, &reachable.local)]
        {
            if endpoints.is_empty() {
                continue;
            }
            let rules = match port.affinity {
                None => vec![Rule::Spread(port.protocol, endpoints.clone())],
                Some(_) => self.affinity_rules(endpoints),
            };
            table.chains.insert(chain.clone(), rules);
        }
        for (endpoint, seconds) in
            reachable.all.iter().filter_map(|endpoint| Some((endpoint, port.affinity?)))
        {
            let [chain, set] = self.chain_and_set(endpoint);
            let send = Rule::Send(port.protocol, endpoint.clone());
            table.chains.insert(chain, vec![Rule::Learn(set.clone()), send]);
            table.affinity_sets.insert(set, seconds);
        }
    }

    /// Returns the session affinity rules: a known client keeps its endpoint, and others get a
    /// random one.
    fn affinity_rules(&self, endpoints: &[Endpoint]) -> Vec<Rule> {
        let sticky = endpoints.iter().map(|endpoint| {
            let [chain, set] = self.chain_and_set(endpoint);
            Rule::IfKnown(set, chain)
        });
        let chains = endpoints.iter().map(|endpoint| self.chain_and_set(endpoint)[0].clone());
        sticky.chain([Rule::Choose(chains.collect())]).collect()
    }

    fn chain_and_set(&self, endpoint: &Endpoint) -> [Str; 2] {
        let base = names::nftables_suffix(self.port, Some(endpoint));
        ["endpoint", "affinity"].map(|kind| format!("{kind}-{base}").into())
    }
}
