//! The iptables rules of one Service port.
//!
//! Models syncProxyRules of pkg/proxy/iptables/proxier.go, from "Build rules for each service-port"
//! on.

use std::net::Ipv4Addr;

use super::{
    EXTERNAL, Endpoint, FIREWALL, MARK, Match, NODE_PORTS, Node, Portal, Rule, SERVICES, Side,
    Tables, Target,
};
use crate::{Reachable, ServicePort, names};
use orrery_api::Str;
use orrery_cidr::Cidr;
use orrery_network::Protocol;

/// Writes the rules of one port. `is_commented` enables comments on per-endpoint rules.
pub(super) fn write(tables: &mut Tables, node: &Node, portal: &Portal, is_commented: bool) {
    let port = &portal.port;
    let name = names::port(port);
    let hash = names::iptables_hash(&name, port, None);
    let chain = |kind: &str| Str::from(format!("KUBE-{kind}-{hash}"));
    let writer = ServiceRuleWriter {
        node,
        port,
        reachable: Reachable::of(&portal.endpoints, port, node),
        cluster: chain("SVC"),
        local: chain("SVL"),
        external: chain("EXT"),
        firewall: chain("FW"),
        name,
        is_commented,
    };
    writer.write_capture_rules(tables);
    writer.write_filter_rules(tables);
    writer.write_external_rules(tables);
    writer.write_endpoint_rules(tables);
}

struct ServiceRuleWriter<'a> {
    node: &'a Node,
    port: &'a ServicePort,
    reachable: Reachable,
    name: String,
    /// The KUBE-SVC chain, for endpoints on any node. The next three are KUBE-SVL (node-local
    /// endpoints), KUBE-EXT (external traffic) and KUBE-FW (source ranges).
    cluster: Str,
    local: Str,
    external: Str,
    firewall: Str,
    is_commented: bool,
}

impl ServiceRuleWriter<'_> {
    fn comment(&self, text: &str) -> String {
        format!("{} {text}", self.name)
    }

    fn uses_firewall_chain(&self) -> bool {
        self.reachable.exists && self.port.is_guarded()
    }

    /// Returns whether there are no usable endpoints, counting only local ones if `local_policy` is
    /// set.
    fn lacks_endpoints(&self, local_policy: bool) -> bool {
        !self.reachable.exists || (local_policy && self.reachable.local.is_empty())
    }

    fn internal(&self) -> &Str {
        if self.port.internal_local { &self.local } else { &self.cluster }
    }

    /// Returns a rule that matches this port at `address`.
    fn portal(&self, comment: String, address: Ipv4Addr, target: Target) -> Rule {
        Rule::commented(comment, target).to(address).at(self.port.protocol, self.port.port)
    }

    /// Writes the rules that send traffic for the port's IPs and node port to its chains.
    fn write_capture_rules(&self, tables: &mut Tables) {
        let port = self.port;
        let nat = &mut tables.nat;
        let to = |chain: &Str| Target::Chain(chain.clone());
        if !self.lacks_endpoints(port.internal_local) {
            let chain = to(self.internal());
            nat.add(SERVICES, self.portal(self.comment("cluster IP"), port.cluster_ip, chain));
        }
        if !self.reachable.exists {
            return;
        }
        for ip in &port.external_ips {
            nat.add(SERVICES, self.portal(self.comment("external IP"), *ip, to(&self.external)));
        }
        let entry = if self.uses_firewall_chain() { &self.firewall } else { &self.external };
        for ip in &port.balancer_ips {
            nat.add(SERVICES, self.portal(self.comment("loadbalancer IP"), *ip, to(entry)));
        }
        if port.node_port != 0 {
            let rule = Rule::jump(self.name.as_str(), &self.external);
            let rule = rule.at(port.protocol, port.node_port);
            let loopback = rule.clone().to(Cidr::new(Ipv4Addr::LOCALHOST, 8));
            nat.add(NODE_PORTS, loopback.with(Match::Counted("localhost_nps_accepted_pkts")));
            nat.add(NODE_PORTS, rule);
        }
    }

    /// Writes the filter rules: reject or drop traffic without endpoints, drop disallowed sources,
    /// and accept health checks.
    fn write_filter_rules(&self, tables: &mut Tables) {
        let port = self.port;
        let filter = &mut tables.filter;
        let (target, message) = match self.reachable.exists {
            true => (Target::Drop, self.comment("has no local endpoints")),
            false => (Target::Reject, self.comment("has no endpoints")),
        };
        let portal = |ip: &Ipv4Addr| self.portal(message.clone(), *ip, target.clone());
        if self.lacks_endpoints(port.internal_local) {
            filter.add(SERVICES, portal(&port.cluster_ip));
        }
        let lacks_endpoints = self.lacks_endpoints(port.external_local);
        if lacks_endpoints {
            port.external_ips.iter().for_each(|ip| filter.add(EXTERNAL, portal(ip)));
        }
        if self.uses_firewall_chain() {
            let message = self.comment(&format!("traffic not accepted by {}", self.firewall));
            for ip in &port.balancer_ips {
                filter.add(FIREWALL, self.portal(message.clone(), *ip, Target::Drop));
            }
        }
        if lacks_endpoints {
            port.balancer_ips.iter().for_each(|ip| filter.add(EXTERNAL, portal(ip)));
            if port.node_port != 0 {
                let rule =
                    Rule::commented(message.clone(), target.clone()).with(Match::Local(Side::To));
                filter.add(EXTERNAL, rule.at(port.protocol, port.node_port));
            }
        }
        if port.health_check_port != 0 {
            let rule = Rule::commented(self.comment("health check node port"), Target::Accept);
            filter.add(NODE_PORTS, rule.at(Protocol::Tcp, port.health_check_port));
        }
    }

    /// Writes the masquerade rule for off-cluster traffic to the cluster IP, and the external and
    /// firewall chains.
    fn write_external_rules(&self, tables: &mut Tables) {
        let port = self.port;
        let nat = &mut tables.nat;
        if !self.lacks_endpoints(port.internal_local)
            && let Some(pods) = self.node.pods
        {
            let mark = Target::Chain(Str::new_static(MARK));
            let rule = self.portal(self.comment("cluster IP"), port.cluster_ip, mark);
            nat.add(self.internal(), Rule { from: Some((pods, true)), ..rule });
        }
        if self.reachable.exists && port.is_open_to_outside() {
            let external_comment =
                |text: &str| format!("{text} {} external destinations", self.name);
            if port.external_local {
                if let Some(pods) = self.node.pods {
                    let rule =
                        Rule::jump(external_comment("pod traffic for"), &self.cluster).from(pods);
                    nat.add(&self.external, rule);
                }
                let local = Match::Local(Side::From);
                let rule = Rule::jump(external_comment("masquerade LOCAL traffic for"), MARK);
                nat.add(&self.external, rule.with(local.clone()));
                let rule = Rule::jump(external_comment("route LOCAL traffic for"), &self.cluster);
                nat.add(&self.external, rule.with(local));
            } else {
                nat.add(
                    &self.external,
                    Rule::jump(external_comment("masquerade traffic for"), MARK),
                );
            }
            if !self.lacks_endpoints(port.external_local) {
                let chain = if port.external_local { &self.local } else { &self.cluster };
                let target = Target::Chain(chain.clone());
                nat.add(&self.external, Rule { target, ..Rule::default() });
            }
        }
        if self.uses_firewall_chain() {
            self.write_firewall_rules(tables);
        }
    }

    /// Writes the firewall chain, which admits only `loadBalancerSourceRanges` to the load balancer
    /// IPs.
    fn write_firewall_rules(&self, tables: &mut Tables) {
        let mut allowed = self.port.source_ranges.clone();
        if allowed.iter().any(|range| range.contains(self.node.ip)) {
            // The node's own requests to a load balancer IP use that IP as their source.
            allowed.extend(self.port.balancer_ips.iter().map(|ip| Cidr::from(*ip)));
        }
        for range in allowed {
            let rule = Rule::jump(self.comment("loadbalancer IP"), &self.external).from(range);
            tables.nat.add(&self.firewall, rule);
        }
        let message =
            format!("other traffic to {} will be dropped by KUBE-PROXY-FIREWALL", self.name);
        tables.nat.add(&self.firewall, Rule::commented(message, Target::None));
    }

    /// Writes the load-balancing rules and each endpoint's DNAT chain.
    fn write_endpoint_rules(&self, tables: &mut Tables) {
        self.write_balancing_rules(&self.cluster, &self.reachable.cluster, tables);
        self.write_balancing_rules(&self.local, &self.reachable.local, tables);
        for endpoint in &self.reachable.all {
            let chain = self.endpoint_chain(endpoint);
            let protocol = self.port.protocol;
            let hairpin = self.endpoint_rule(self.name.clone()).from(endpoint.ip.into());
            let mark = Target::Chain(Str::new_static(MARK));
            tables.nat.add(&chain, Rule { target: mark, ..hairpin });
            let mut rule = self.endpoint_rule(self.name.clone());
            if self.port.affinity.is_some() {
                rule = rule.with(Match::Learn(chain.clone()));
            }
            let protocol = Some(protocol);
            let target = Target::Send(endpoint.clone());
            let rule = rule.with(Match::Header(self.port.protocol, None));
            tables.nat.add(&chain, Rule { protocol, target, ..rule });
        }
    }

    fn write_balancing_rules(&self, chain: &str, endpoints: &[Endpoint], tables: &mut Tables) {
        let rule = |endpoint: &Endpoint| {
            let target = Target::Chain(self.endpoint_chain(endpoint));
            Rule { target, ..self.endpoint_rule(format!("{} -> {endpoint}", self.name)) }
        };
        if let Some(seconds) = self.port.affinity {
            for endpoint in endpoints {
                let affinity = Match::Known(self.endpoint_chain(endpoint), seconds);
                tables.nat.add(chain, rule(endpoint).with(affinity));
            }
        }
        for (at, endpoint) in endpoints.iter().enumerate() {
            let remaining = endpoints.len() - at;
            let rule = match remaining {
                1 => rule(endpoint),
                _ => rule(endpoint).with(Match::Chance(probability(remaining))),
            };
            tables.nat.add(chain, rule);
        }
    }

    fn endpoint_chain(&self, endpoint: &Endpoint) -> Str {
        let hash = names::iptables_hash(&self.name, self.port, Some(endpoint));
        format!("KUBE-SEP-{hash}").into()
    }

    fn endpoint_rule(&self, comment: String) -> Rule {
        match self.is_commented {
            true => Rule::commented(comment, Target::None),
            false => Rule::default(),
        }
    }
}

/// Returns 1/`n` in units of 2⁻³¹. kube-proxy writes ten decimals, which iptables then rounds.
fn probability(n: usize) -> u32 {
    let rounded = (1e10 / n as f64).round() / 1e10;
    (rounded * f64::from(1_u32 << 31)).round() as u32
}
