//! The iptables proxy mode: generates a node's tables.
//!
//! Models pkg/proxy/iptables/proxier.go and the tables as iptables-nft shows them. Services are
//! ordered by name within a chain; upstream's order is random.

mod node;
mod print;
mod rule;
mod service;
mod table;
mod walk;

pub use rule::{Listed, Match, Rule, Side, Target};
pub use table::Table;

use super::{Endpoint, Node, Portal};
use orrery_api::Str;
use orrery_cidr::Cidr;

/// The total number of endpoints above which per-endpoint rules have no comments.
const COMMENTED_MAX: usize = 1000;
const SERVICES: &str = "KUBE-SERVICES";
const EXTERNAL: &str = "KUBE-EXTERNAL-SERVICES";
const NODE_PORTS: &str = "KUBE-NODEPORTS";
const FIREWALL: &str = "KUBE-PROXY-FIREWALL";
const MARK: &str = "KUBE-MARK-MASQ";
const FORWARD: &str = "KUBE-FORWARD";
const LOCALNET: &str = "KUBE-FIREWALL";
const POSTROUTING: &str = "KUBE-POSTROUTING";
const CANARY: &str = "KUBE-PROXY-CANARY";

/// The tables that kube-proxy writes.
#[derive(Clone, PartialEq, Debug)]
pub struct Tables {
    /// The `nat` table, which redirects packets.
    pub nat: Table,
    /// The `filter` table, which accepts, rejects or drops them.
    pub filter: Table,
}

impl Tables {
    /// Returns empty tables with only the built-in chains.
    pub fn bare() -> Self {
        let nat = Table::new("nat", &["PREROUTING", "INPUT", "OUTPUT", "POSTROUTING"], &[]);
        let filter = Table::new("filter", &["INPUT", "FORWARD", "OUTPUT"], &[]);
        Self { nat, filter }
    }

    /// Generates the rules for `portals`.
    pub fn new(node: &Node, portals: &[Portal]) -> Self {
        let nat = Table::new(
            "nat",
            &["PREROUTING", "INPUT", "OUTPUT", "POSTROUTING"],
            &[SERVICES, NODE_PORTS, POSTROUTING, MARK, CANARY],
        );
        let user_chains = [SERVICES, EXTERNAL, FORWARD, NODE_PORTS, FIREWALL, LOCALNET, CANARY];
        let filter = Table::new("filter", &["INPUT", "FORWARD", "OUTPUT"], &user_chains);
        let mut tables = Self { nat, filter };
        tables.add_base_nat_rules();
        tables.add_base_filter_rules();
        let endpoints: usize = portals.iter().map(|portal| portal.endpoints.len()).sum();
        for portal in portals {
            service::write(&mut tables, node, portal, endpoints <= COMMENTED_MAX);
        }
        let last = "kubernetes service nodeports; NOTE: this must be the last rule in this chain";
        let rule = Rule::jump(last, NODE_PORTS).with(Match::Local(Side::To));
        tables.nat.add(SERVICES, rule);
        tables
    }

    fn add_base_nat_rules(&mut self) {
        let portals = || Rule::jump("kubernetes service portals", SERVICES);
        let nat = &mut self.nat;
        nat.add("PREROUTING", portals());
        nat.add("OUTPUT", portals());
        nat.add("POSTROUTING", Rule::jump("kubernetes postrouting rules", POSTROUTING));
        nat.add(MARK, Rule { target: Target::Mark, ..Rule::default() });
        let unmarked = Rule { target: Target::Return, ..Rule::default() };
        nat.add(POSTROUTING, unmarked.with(Match::Marked(false)));
        nat.add(POSTROUTING, Rule { target: Target::Unmark, ..Rule::default() });
        let comment = "kubernetes service traffic requiring SNAT";
        nat.add(POSTROUTING, Rule::commented(comment, Target::Masquerade));
    }

    fn add_base_filter_rules(&mut self) {
        let state = |states, is_not| Match::State { states, is_not };
        let new = |comment, chain: &str| {
            let matches = vec![state("NEW", false), Match::Comment(Str::new_static(comment))];
            Rule { matches, target: Target::Chain(chain.into()), ..Rule::default() }
        };
        let balancer = "kubernetes load balancer firewall";
        let portals = "kubernetes service portals";
        let external = "kubernetes externally-visible service portals";
        let filter = &mut self.filter;
        filter.add("INPUT", new(balancer, FIREWALL));
        filter.add("INPUT", Rule::jump("kubernetes health check service ports", NODE_PORTS));
        filter.add("INPUT", new(external, EXTERNAL));
        let localnet = || Rule { target: Target::Chain(LOCALNET.into()), ..Rule::default() };
        filter.add("INPUT", localnet());
        filter.add("FORWARD", new(balancer, FIREWALL));
        filter.add("FORWARD", Rule::jump("kubernetes forwarding rules", FORWARD));
        filter.add("FORWARD", new(portals, SERVICES));
        filter.add("FORWARD", new(external, EXTERNAL));
        filter.add("OUTPUT", new(balancer, FIREWALL));
        filter.add("OUTPUT", new(portals, SERVICES));
        filter.add("OUTPUT", localnet());
        let loopback = Cidr::new(std::net::Ipv4Addr::LOCALHOST, 8);
        let block =
            Rule::commented("block incoming localnet connections", Target::Drop).to(loopback);
        let block = block.with(state("RELATED,ESTABLISHED,DNAT", true));
        filter.add(LOCALNET, Rule { from: Some((loopback, true)), ..block });
        let invalid = Rule { target: Target::Drop, ..Rule::default() };
        let invalid = invalid.with(state("INVALID", false));
        filter.add(FORWARD, invalid.with(Match::Counted("ct_state_invalid_dropped_pkts")));
        let marked = Rule::commented("kubernetes forwarding rules", Target::Accept);
        filter.add(FORWARD, marked.with(Match::Marked(true)));
        let established = Rule::commented("kubernetes forwarding conntrack rule", Target::Accept);
        filter.add(FORWARD, established.with(state("RELATED,ESTABLISHED", false)));
    }
}
