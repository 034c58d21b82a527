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
use orrery_network::{Cidr, Protocol};

/// Writes the rules of one port. `is_commented` enables comments on per-endpoint rules.
pub(super) fn write(tables: &mut Tables, node: &Node, portal: &Portal, is_commented: bool) {
    let port = &portal.port;
    let name = names::port(port);
    let hash = names::short_hash(&name, port, None);
    let chain = |kind: &str| Str::from(format!("KUBE-{kind}-{hash}"));
    let writer = Writer {
        node,
        port,
        reachable: Reachable::of(&portal.endpoints, port, node),
        cluster: chain("SVC"),
        local: chain("SVL"),
        external: chain("EXT"),
        guard: chain("FW"),
        name,
        is_commented,
    };
    writer.capture(tables);
    writer.refuse(tables);
    writer.lead(tables);
    writer.spread(tables);
}

struct Writer<'a> {
    node: &'a Node,
    port: &'a ServicePort,
    reachable: Reachable,
    name: String,
    /// The KUBE-SVC chain, for endpoints on any node. The next three are KUBE-SVL (node-local
    /// endpoints), KUBE-EXT (external traffic) and KUBE-FW (source ranges).
    cluster: Str,
    local: Str,
    external: Str,
    guard: Str,
    is_commented: bool,
}

impl Writer<'_> {
    fn says(&self, what: &str) -> String {
        format!("{} {what}", self.name)
    }

    fn is_guarded(&self) -> bool {
        self.reachable.exists && self.port.is_guarded()
    }

    /// Returns whether there are no usable endpoints, counting only local ones if `local_policy` is
    /// set.
    fn is_deserted(&self, stays: bool) -> bool {
        !self.reachable.exists || (stays && self.reachable.local.is_empty())
    }

    fn internal(&self) -> &Str {
        if self.port.internal_local { &self.local } else { &self.cluster }
    }

    /// Returns a rule that matches this port at `address`.
    fn portal(&self, comment: String, address: Ipv4Addr, target: Target) -> Rule {
        Rule::saying(comment, target).to(address).at(self.port.protocol, self.port.port)
    }

    /// Writes the rules that send traffic for the port's IPs and node port to its chains.
    fn capture(&self, tables: &mut Tables) {
        let (port, nat) = (self.port, &mut tables.nat);
        let to = |chain: &Str| Target::Chain(chain.clone());
        if !self.is_deserted(port.internal_local) {
            let chain = to(self.internal());
            nat.add(SERVICES, self.portal(self.says("cluster IP"), port.cluster_ip, chain));
        }
        if !self.reachable.exists {
            return;
        }
        for ip in &port.external_ips {
            nat.add(SERVICES, self.portal(self.says("external IP"), *ip, to(&self.external)));
        }
        let entry = if self.is_guarded() { &self.guard } else { &self.external };
        for ip in &port.balancer_ips {
            nat.add(SERVICES, self.portal(self.says("loadbalancer IP"), *ip, to(entry)));
        }
        if port.node_port != 0 {
            let rule = Rule::going(self.name.as_str(), &self.external);
            let rule = rule.at(port.protocol, port.node_port);
            let loopback = rule.clone().to(Cidr::new(Ipv4Addr::LOCALHOST, 8));
            nat.add(NODE_PORTS, loopback.with(Match::Counted("localhost_nps_accepted_pkts")));
            nat.add(NODE_PORTS, rule);
        }
    }

    /// Writes the filter rules: reject or drop traffic without endpoints, drop disallowed sources,
    /// and accept health checks.
    fn refuse(&self, tables: &mut Tables) {
        let (port, filter) = (self.port, &mut tables.filter);
        let (target, why) = match self.reachable.exists {
            true => (Target::Drop, self.says("has no local endpoints")),
            false => (Target::Reject, self.says("has no endpoints")),
        };
        let portal = |ip: &Ipv4Addr| self.portal(why.clone(), *ip, target.clone());
        if self.is_deserted(port.internal_local) {
            filter.add(SERVICES, portal(&port.cluster_ip));
        }
        let is_deserted = self.is_deserted(port.external_local);
        if is_deserted {
            port.external_ips.iter().for_each(|ip| filter.add(EXTERNAL, portal(ip)));
        }
        if self.is_guarded() {
            let why = self.says(&format!("traffic not accepted by {}", self.guard));
            for ip in &port.balancer_ips {
                filter.add(FIREWALL, self.portal(why.clone(), *ip, Target::Drop));
            }
        }
        if is_deserted {
            port.balancer_ips.iter().for_each(|ip| filter.add(EXTERNAL, portal(ip)));
            if port.node_port != 0 {
                let rule = Rule::saying(why.clone(), target.clone()).with(Match::Local(Side::To));
                filter.add(EXTERNAL, rule.at(port.protocol, port.node_port));
            }
        }
        if port.health_check_port != 0 {
            let rule = Rule::saying(self.says("health check node port"), Target::Accept);
            filter.add(NODE_PORTS, rule.at(Protocol::Tcp, port.health_check_port));
        }
    }

    /// Writes the masquerade rule for off-cluster traffic to the cluster IP, and the external and
    /// firewall chains.
    fn lead(&self, tables: &mut Tables) {
        let (port, nat) = (self.port, &mut tables.nat);
        if !self.is_deserted(port.internal_local)
            && let Some(pods) = self.node.pods
        {
            let mark = Target::Chain(Str::new_static(MARK));
            let rule = self.portal(self.says("cluster IP"), port.cluster_ip, mark);
            nat.add(self.internal(), Rule { from: Some((pods, true)), ..rule });
        }
        if self.reachable.exists && port.is_open_to_outside() {
            let says = |what: &str| format!("{what} {} external destinations", self.name);
            if port.external_local {
                if let Some(pods) = self.node.pods {
                    let rule = Rule::going(says("pod traffic for"), &self.cluster).from(pods);
                    nat.add(&self.external, rule);
                }
                let local = Match::Local(Side::From);
                let rule = Rule::going(says("masquerade LOCAL traffic for"), MARK);
                nat.add(&self.external, rule.with(local.clone()));
                let rule = Rule::going(says("route LOCAL traffic for"), &self.cluster);
                nat.add(&self.external, rule.with(local));
            } else {
                nat.add(&self.external, Rule::going(says("masquerade traffic for"), MARK));
            }
            if !self.is_deserted(port.external_local) {
                let chain = if port.external_local { &self.local } else { &self.cluster };
                let target = Target::Chain(chain.clone());
                nat.add(&self.external, Rule { target, ..Rule::default() });
            }
        }
        if self.is_guarded() {
            self.guard(tables);
        }
    }

    /// Writes the firewall chain, which admits only `loadBalancerSourceRanges` to the load balancer
    /// IPs.
    fn guard(&self, tables: &mut Tables) {
        let mut allowed = self.port.source_ranges.clone();
        if allowed.iter().any(|range| range.contains(self.node.ip)) {
            // The node's own requests to a load balancer IP use that IP as their source.
            allowed.extend(self.port.balancer_ips.iter().map(|ip| Cidr::from(*ip)));
        }
        for range in allowed {
            let rule = Rule::going(self.says("loadbalancer IP"), &self.external).from(range);
            tables.nat.add(&self.guard, rule);
        }
        let why = format!("other traffic to {} will be dropped by KUBE-PROXY-FIREWALL", self.name);
        tables.nat.add(&self.guard, Rule::saying(why, Target::None));
    }

    /// Writes the load-balancing rules and each endpoint's DNAT chain.
    fn spread(&self, tables: &mut Tables) {
        self.choose(&self.cluster, &self.reachable.cluster, tables);
        self.choose(&self.local, &self.reachable.local, tables);
        for endpoint in &self.reachable.all {
            let (chain, protocol) = (self.chain_of(endpoint), self.port.protocol);
            let loops = self.worded(self.name.clone()).from(endpoint.ip.into());
            let mark = Target::Chain(Str::new_static(MARK));
            tables.nat.add(&chain, Rule { target: mark, ..loops });
            let mut rule = self.worded(self.name.clone());
            if self.port.affinity.is_some() {
                rule = rule.with(Match::Learn(chain.clone()));
            }
            let (protocol, target) = (Some(protocol), Target::Send(endpoint.clone()));
            let rule = rule.with(Match::Header(self.port.protocol, None));
            tables.nat.add(&chain, Rule { protocol, target, ..rule });
        }
    }

    fn choose(&self, chain: &str, endpoints: &[Endpoint], tables: &mut Tables) {
        let rule = |endpoint: &Endpoint| {
            let target = Target::Chain(self.chain_of(endpoint));
            Rule { target, ..self.worded(format!("{} -> {endpoint}", self.name)) }
        };
        if let Some(seconds) = self.port.affinity {
            for endpoint in endpoints {
                let known = Match::Known(self.chain_of(endpoint), seconds);
                tables.nat.add(chain, rule(endpoint).with(known));
            }
        }
        for (at, endpoint) in endpoints.iter().enumerate() {
            let left = endpoints.len() - at;
            let rule = match left {
                1 => rule(endpoint),
                _ => rule(endpoint).with(Match::Chance(chances(left))),
            };
            tables.nat.add(chain, rule);
        }
    }

    fn chain_of(&self, endpoint: &Endpoint) -> Str {
        let hash = names::short_hash(&self.name, self.port, Some(endpoint));
        format!("KUBE-SEP-{hash}").into()
    }

    fn worded(&self, comment: String) -> Rule {
        match self.is_commented {
            true => Rule::saying(comment, Target::None),
            false => Rule::default(),
        }
    }
}

/// Returns 1/`n` in units of 2⁻³¹. kube-proxy writes ten decimals, which iptables then rounds.
fn chances(n: usize) -> u32 {
    let written = (1e10 / n as f64).round() / 1e10;
    (written * f64::from(1_u32 << 31)).round() as u32
}
