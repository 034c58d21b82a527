//! Pod counts per label set, by zone and by node, so that spreading a pod reads no node's pods.
//!
//! Invariant: every count is the sum over the nodes in the cache whose Node exists.

use orrery_sim::{Map, Shared, VecMap, unshared};

use super::node_info::{DomainId, NodeInfo, TopologyKey};
use super::pod::{LabelSetId, Placed};

/// A positive number for each zone; `None` stands for the nodes without a zone label.
type ByZone = VecMap<Option<DomainId>, i64>;

/// The nodes of each zone, and where the non-terminating pods of each label set are.
#[derive(Clone, Debug, Default)]
pub(crate) struct PodCounts {
    nodes: ByZone,
    staying: Map<LabelSetId, Shared<Placement>>,
    without_hostname: i64,
}

/// Where the pods of one label set are.
#[derive(Clone, Debug, Default)]
struct Placement {
    by_zone: ByZone,
    /// The slots of the nodes that have any, sorted, each with its number of pods.
    by_slot: Vec<(u32, i32)>,
}

impl PodCounts {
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
    pub(crate) fn by_zone(
        &self,
        labels: &[LabelSetId],
    ) -> impl Iterator<Item = (Option<DomainId>, i64)> {
        let pods = self.placements(labels).flat_map(|placement| &placement.by_zone);
        self.nodes.keys().map(|zone| (*zone, 0)).chain(pods.map(|(zone, pods)| (*zone, *pods)))
    }

    /// Counts the non-terminating pods that have one of the label sets `labels` on each node of a
    /// cache with this many `slots`.
    pub(crate) fn by_slot(&self, labels: &[LabelSetId], slots: usize) -> Vec<i32> {
        let mut by_slot = vec![0; slots];
        for placement in self.placements(labels) {
            for &(slot, pods) in &placement.by_slot {
                by_slot[slot as usize] += pods;
            }
        }
        by_slot
    }

    fn placements(&self, labels: &[LabelSetId]) -> impl Iterator<Item = &Shared<Placement>> {
        labels.iter().filter_map(|labels| self.staying.get(labels))
    }

    fn add_staying(&mut self, node: &NodeInfo, labels: LabelSetId, pods: i64) {
        let Placement { by_zone, by_slot } =
            unshared(self.staying.entry_or(labels, Shared::default));
        add(by_zone, node, pods);
        let at = by_slot.partition_point(|(slot, _)| *slot < node.slot);
        if by_slot.get(at).is_none_or(|(slot, _)| *slot != node.slot) {
            by_slot.insert(at, (node.slot, 0));
        }
        by_slot[at].1 += pods as i32;
        if by_slot[at].1 == 0 {
            by_slot.remove(at);
        }
        if by_slot.is_empty() {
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
