//! Pod counts per zone, so that spreading a pod over zones need not visit every node.
//!
//! Invariant: every count is the sum over the nodes in the cache whose Node exists.

use orrery_sim::{Map, VecMap};

use super::node_info::{DomainId, NodeInfo, TopologyKey};
use super::pod::{LabelSetId, Placed};

/// A positive number for each zone; `None` stands for the nodes without a zone label.
type ByZone = VecMap<Option<DomainId>, i64>;

/// The nodes and the non-terminating pods of each zone.
#[derive(Clone, Debug, Default)]
pub(crate) struct Zones {
    nodes: ByZone,
    staying: Map<LabelSetId, ByZone>,
    without_hostname: i64,
}

impl Zones {
    /// Adds a node with its pods if `sign` is 1, and removes them if it is -1.
    pub(crate) fn count_node(&mut self, node: &NodeInfo, sign: i64) {
        if node.node().is_none() {
            return;
        }
        add(&mut self.nodes, node, sign);
        self.without_hostname += sign * i64::from(TopologyKey::Hostname.domain(node).is_none());
        for count in node.by_labels() {
            self.add_staying(node, count.labels, sign * i64::from(count.staying));
        }
    }

    /// Adds a pod on `node` if `sign` is 1, and removes it if it is -1.
    pub(crate) fn count_pod(&mut self, node: &NodeInfo, pod: &Placed, sign: i64) {
        if node.node().is_some() && !pod.terminating {
            self.add_staying(node, pod.needs.labels, sign);
        }
    }

    /// Returns whether every node has the host name label.
    pub(crate) fn all_have_hostname(&self) -> bool {
        self.without_hostname == 0
    }

    /// Iterates over numbers of non-terminating pods that have one of the label sets `labels`.
    /// Every zone occurs at least once, and its numbers add up to its total.
    pub(crate) fn staying(
        &self,
        labels: &[LabelSetId],
    ) -> impl Iterator<Item = (Option<DomainId>, i64)> {
        let pods = labels.iter().filter_map(|labels| self.staying.get(labels)).flatten();
        self.nodes.keys().map(|zone| (*zone, 0)).chain(pods.map(|(zone, pods)| (*zone, *pods)))
    }

    fn add_staying(&mut self, node: &NodeInfo, labels: LabelSetId, pods: i64) {
        let counts = self.staying.entry_or(labels, ByZone::new);
        add(counts, node, pods);
        if counts.is_empty() {
            self.staying.remove(&labels);
        }
    }
}

fn add(counts: &mut ByZone, node: &NodeInfo, number: i64) {
    let zone = TopologyKey::Zone.domain(node);
    let count = counts.entry(zone).or_default();
    *count += number;
    if *count == 0 {
        counts.remove(&zone);
    }
}
