//! The kubelet's additions to a node's iptables.
//!
//! Models pkg/kubelet/kubelet_network_linux.go: canary chains, whose absence reveals that the
//! tables were flushed, and a hint chain for programs that detect the iptables backend.

use super::{LOCALNET, Table, Tables, Target};
use orrery_sim::SharedSort;

/// The kubelet's canary chain.
const KUBELET_CANARY: &str = "KUBE-KUBELET-CANARY";

impl Tables {
    /// Returns all tables of a node, with the kubelet's chains, in `iptables-save` order.
    pub fn on_node(mut self) -> [Table; 3] {
        let built_in = &["PREROUTING", "INPUT", "FORWARD", "OUTPUT", "POSTROUTING"];
        let user_chains = &["KUBE-IPTABLES-HINT", super::CANARY];
        let mut mangle = Table::new("mangle", built_in, user_chains);
        // The kubelet prepends its jump to KUBE-FIREWALL.
        for chain in ["INPUT", "OUTPUT"] {
            let mut rules = self.filter.flush(chain);
            rules.shared_sort_by_key(|rule| rule.target != Target::Chain(LOCALNET.into()));
            rules.into_iter().for_each(|rule| self.filter.add(chain, rule));
        }
        for table in [&mut mangle, &mut self.filter, &mut self.nat] {
            table.ensure_chain(KUBELET_CANARY);
        }
        [mangle, self.filter, self.nat]
    }
}
