//! What a kubelet adds to the tables of its node.
//!
//! Models pkg/kubelet/kubelet_network_linux.go: chains by whose absence it notices that somebody
//! has flushed the tables, and a hint for programs that look for the right iptables.

use super::{LOCALNET, Table, Tables, Target};
use orrery_api::Str;
use orrery_sim::SharedSort;

/// The chain that the kubelet looks for.
const KUBELET: &str = "KUBE-KUBELET-CANARY";

impl Tables {
    /// All tables of a node as `iptables-save` prints them, in its order.
    pub fn on_node(mut self) -> [Table; 3] {
        let built_in = &["PREROUTING", "INPUT", "FORWARD", "OUTPUT", "POSTROUTING"];
        let own = &["KUBE-IPTABLES-HINT", super::CANARY];
        let mut mangle = Table::new("mangle", built_in, own);
        // It puts its own rule before those that are there.
        for chain in ["INPUT", "OUTPUT"] {
            if let Some(rules) = self.filter.chains.get_mut(chain) {
                rules.shared_sort_by_key(|rule| rule.target != Target::Chain(LOCALNET.into()));
            }
        }
        for table in [&mut mangle, &mut self.filter, &mut self.nat] {
            table.chains.insert(Str::new_static(KUBELET), Vec::new());
        }
        [mangle, self.filter, self.nat]
    }
}
