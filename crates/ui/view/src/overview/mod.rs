//! The large map: a cell for each worker, in a block for each zone.
//!
//! A cluster with more than [`CARDS_MAX`] workers is shown as an [`Overview`], which holds counts
//! instead of pods. `grid` places the cells; `orrery_ui_model` paints them and lists them.
//!
//! Invariant: the size of an overview depends on the number of nodes, not on the number of pods.

pub mod grid;

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use super::node::NodeCondition;
use super::order;
use super::pod::OwnerSlot;
use super::subject::ObjectId;

/// Maximum number of workers that the map draws as cards.
pub const CARDS_MAX: usize = 10;
/// Maximum number of search results shown. The engine sends one more if there are more.
pub const MATCHES_MAX: usize = 8;

/// The page's settings for the large map.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct OverviewQuery {
    pub coloring: Coloring,
    /// The node whose card is open. The picture includes it and its pods.
    pub node: Option<SmolStr>,
    /// A part of the name of a node or pod.
    pub search: SmolStr,
}

/// What the color of a cell shows.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub enum Coloring {
    /// The selected workload or the only one, and otherwise fullness.
    #[default]
    Automatic,
    Fullness,
    Workload(ObjectId),
}

/// The state of a pod on a node, in the order in which a cell stacks them.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PodState {
    /// Ready, and of the workload's newest revision.
    Ready,
    /// Starting, or running without being ready.
    Unready,
    Failing,
    /// Ready, but of an older revision.
    Old,
    Terminating,
}

impl PodState {
    pub const ALL: [Self; 5] =
        [Self::Ready, Self::Unready, Self::Failing, Self::Old, Self::Terminating];
}

/// Numbers of pods, indexed by [`PodState`].
pub type PodCounts = [u32; PodState::ALL.len()];

/// A cluster, counted by node.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Overview {
    /// The zones by name. Nodes without a zone label are in a zone without a name.
    pub zones: Vec<Zone>,
    /// The pods without a node, by reason, most frequent first.
    pub pending: Vec<PendingPods>,
    /// The first workloads by name, with system workloads last.
    pub workloads: Vec<Workload>,
    /// Whether `workloads` was cut.
    pub has_more_workloads: bool,
    /// The workload that the cells count. Without one, they count all but system pods.
    pub colored: Option<Workload>,
    /// The first nodes and pods that match the search.
    pub matches: Vec<Match>,
    /// Whether the kubelets are stand-ins.
    pub has_stand_ins: bool,
    /// Whether the picture has only some of the workers and pods.
    pub is_sampled: bool,
}

#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Zone {
    pub name: SmolStr,
    pub cells: Vec<Cell>,
}

/// A worker.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Cell {
    pub name: SmolStr,
    pub condition: NodeCondition,
    pub is_off: bool,
    pub is_cordoned: bool,
    /// The requested share of CPU, memory or pod slots, whichever is largest, in percent.
    pub fullness: u8,
    pub pods: PodCounts,
}

/// The pods that have no node for one reason.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct PendingPods {
    /// The scheduler's reason; empty for pods that it has not tried yet.
    pub reason: SmolStr,
    pub count: u32,
    /// One of the pods.
    pub example: ObjectId,
}

/// A top-level owner of pods.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Workload {
    pub id: ObjectId,
    pub slot: OwnerSlot,
}

/// A node or pod that a search found.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Match {
    pub id: ObjectId,
    /// The node itself, or the pod's node; empty if it has none.
    pub node: SmolStr,
}

/// Sums over cells.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Totals {
    pub nodes: u32,
    pub not_ready: u32,
    /// The nodes that are not ready and have only terminating pods left.
    pub evicted: u32,
    /// The nodes that are powered off, but still count as ready.
    pub off: u32,
    pub cordoned: u32,
    pub pods: PodCounts,
    /// The mean fullness, in percent.
    pub fullness: u32,
}

impl Cell {
    pub fn is_ready(&self) -> bool {
        self.condition == NodeCondition::Ready
    }

    pub fn count(&self, state: PodState) -> u32 {
        self.pods[state as usize]
    }

    pub fn pods_total(&self) -> u32 {
        self.pods.iter().sum()
    }

    /// Returns whether the node is not ready and all its pods are terminating.
    pub fn is_evicted(&self) -> bool {
        let terminating = self.count(PodState::Terminating);
        !self.is_ready() && terminating > 0 && terminating == self.pods_total()
    }

    /// Returns the STATUS column of `kubectl get nodes`.
    pub fn status(&self) -> String {
        let suffix = if self.is_cordoned { ",SchedulingDisabled" } else { "" };
        format!("{}{suffix}", self.condition.label())
    }
}

impl Totals {
    pub fn of(zones: &[Zone]) -> Self {
        let mut totals = Self::default();
        for cell in zones.iter().flat_map(|zone| &zone.cells) {
            totals.nodes += 1;
            totals.not_ready += u32::from(!cell.is_ready());
            totals.evicted += u32::from(cell.is_evicted());
            totals.off += u32::from(cell.is_off && cell.is_ready());
            totals.cordoned += u32::from(cell.is_cordoned && cell.is_ready());
            totals.fullness += u32::from(cell.fullness);
            totals.pods.iter_mut().zip(cell.pods).for_each(|(sum, count)| *sum += count);
        }
        totals.fullness = (totals.fullness + totals.nodes / 2) / totals.nodes.max(1);
        totals
    }

    pub fn count(&self, state: PodState) -> u32 {
        self.pods[state as usize]
    }

    pub fn pods_total(&self) -> u32 {
        self.pods.iter().sum()
    }

    /// Returns the share of the pods that are ready and new, in percent, during a rollout.
    pub fn updated_percent(&self) -> Option<u32> {
        let new = self.count(PodState::Ready);
        let old = self.count(PodState::Old);
        (old > 0).then(|| new * 100 / (new + old))
    }
}

impl Zone {
    pub fn totals(&self) -> Totals {
        Totals::of(std::slice::from_ref(self))
    }

    /// Returns the cells for a table: those that need attention, then the rest.
    pub fn cells_by_urgency(&self) -> Vec<&Cell> {
        let mut cells: Vec<&Cell> = self.cells.iter().collect();
        let rank =
            |cell: &&Cell| (cell.is_ready(), !cell.is_off, cell.count(PodState::Failing) == 0);
        order::sort_by_key(&mut cells, rank);
        cells
    }
}

impl Overview {
    pub fn totals(&self) -> Totals {
        Totals::of(&self.zones)
    }

    pub fn pending_total(&self) -> u32 {
        self.pending.iter().map(|pods| pods.count).sum()
    }

    /// Returns whether the scheduler has found no node for some pod.
    pub fn has_unschedulable(&self) -> bool {
        self.pending.iter().any(|pods| !pods.reason.is_empty())
    }

    pub fn zone(&self, name: &str) -> Option<&Zone> {
        self.zones.iter().find(|zone| zone.name == name)
    }

    /// Returns the zone that has this node.
    pub fn zone_of(&self, node: &str) -> Option<&Zone> {
        self.zones.iter().find(|zone| zone.cells.iter().any(|cell| cell.name == node))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample::zone;

    #[test]
    fn totals_separate_lost_nodes_from_evicted_ones() {
        let mut zone = zone("a", 4);
        zone.cells[0].is_off = true;
        zone.cells[1].pods = [0, 0, 0, 6, 0];
        (zone.cells[2].condition, zone.cells[2].pods) =
            (NodeCondition::Unreachable, [0, 1, 0, 0, 1]);
        (zone.cells[3].condition, zone.cells[3].pods) =
            (NodeCondition::Unreachable, [0, 0, 0, 0, 2]);
        let totals = zone.totals();
        assert_eq!((totals.not_ready, totals.evicted, totals.off), (2, 1, 1));
        assert_eq!((totals.pods_total(), totals.updated_percent()), (12, Some(25)));
        let names: Vec<_> = zone.cells_by_urgency().iter().map(|cell| &cell.name).collect();
        assert_eq!(names, ["a-2", "a-3", "a-0", "a-1"]);
    }
}
