//! The pods and requests of each node of a large cluster, as counts.
//!
//! Invariant: a pod's contribution depends only on its object, so a change subtracts the old
//! object and adds the new one. Nothing is stored for a pod that has a node.

use smol_str::SmolStr;

use orrery_api::Object;
use orrery_api::types::{Node, Pod};
use orrery_cluster::{Topology, ZONE_LABEL};
use orrery_scheduler::reasons::main_reason;
use orrery_sim::{HostId, VecMap, VecSet};
use orrery_view::node::NodeCondition;
use orrery_view::overview::{PodCounts, PodState};
use orrery_view::pod::PodDisplayState;
use orrery_view::subject::{ObjectId, is_system};

use super::{nodes, pods};

/// The counts of a whole cluster.
pub(crate) struct NodeLoads {
    /// The load of each host, by its ID.
    pub nodes: Vec<NodeLoad>,
    /// The pods of each controller, by host.
    pub controllers: VecMap<ObjectId, VecMap<HostId, PodCounts>>,
    /// The pods without a node, by the scheduler's main reason.
    pub pending: VecMap<SmolStr, VecSet<ObjectId>>,
    /// The number of all pods.
    pub pods: u32,
}

#[derive(Clone, Default)]
pub(crate) struct NodeLoad {
    /// The facts of the Node object, if there is one.
    pub node: Option<NodeFacts>,
    /// The requested millicores, bytes and pod slots.
    pub requested: [u64; 3],
    /// The pods other than system pods.
    pub pods: PodCounts,
}

#[derive(Clone)]
pub(crate) struct NodeFacts {
    pub zone: SmolStr,
    pub condition: NodeCondition,
    pub is_cordoned: bool,
    /// The allocatable millicores, bytes and pod slots.
    allocatable: [u64; 3],
}

impl NodeLoad {
    /// Returns the largest requested share of a resource, in percent.
    pub(crate) fn fullness(&self) -> u8 {
        let allocatable = self.node.iter().flat_map(|node| node.allocatable);
        let share = |(all, used): (u64, u64)| used.saturating_mul(100).checked_div(all);
        allocatable.zip(self.requested).filter_map(share).max().unwrap_or(0).min(100) as u8
    }
}

impl NodeLoads {
    pub(crate) fn new(topology: &Topology) -> Self {
        let nodes = vec![NodeLoad::default(); topology.hosts().count()];
        Self { nodes, controllers: VecMap::new(), pending: VecMap::new(), pods: 0 }
    }

    /// Stores the Node called `name`, or its absence.
    pub(crate) fn set_node(&mut self, name: &str, object: Option<&Object>, topology: &Topology) {
        let Some(host) = topology.host(name) else { return };
        let facts = |object: &Object| {
            let node: &Node = object.get()?;
            let amount = |name| nodes::allocatable_milli(node, name);
            Some(NodeFacts {
                zone: object.meta().labels.get(ZONE_LABEL).cloned().unwrap_or_default(),
                condition: nodes::condition(node),
                is_cordoned: node.spec.unschedulable,
                allocatable: [amount("cpu"), amount("memory") / 1000, amount("pods") / 1000],
            })
        };
        self.nodes[usize::from(host.0)].node = object.and_then(facts);
    }

    /// Adds a pod to the counts (`sign` 1) or removes it (-1).
    pub(crate) fn count_pod(&mut self, object: &Object, sign: i32, topology: &Topology) {
        let Some(pod) = object.get::<Pod>() else { return };
        self.pods = self.pods.wrapping_add_signed(sign);
        if !pod.is_assigned() {
            return self.count_pending(object, pod, sign);
        }
        let Some(host) = topology.host(&pod.spec.node_name) else { return };
        let load = &mut self.nodes[usize::from(host.0)];
        if !pod.is_terminal() {
            let (cpu, memory) = pods::requests(pod);
            for (sum, amount) in load.requested.iter_mut().zip([cpu, memory, 1]) {
                *sum = sum.wrapping_add(amount.wrapping_mul(i64::from(sign).cast_unsigned()));
            }
        }
        let Some(state) = state(object, pod) else { return };
        let add = |counts: &mut PodCounts| {
            counts[state as usize] = counts[state as usize].wrapping_add_signed(sign);
        };
        if !is_system(object.namespace(), object.name()) {
            add(&mut load.pods);
        }
        // A static pod belongs to its Node, which is not a workload.
        let Some(owner) = object.meta().controller().filter(|owner| owner.kind != "Node") else {
            return;
        };
        let id = pods::owner_id(object, owner);
        let hosts = self.controllers.entry(id.clone()).or_default();
        let counts = hosts.entry(host).or_default();
        add(counts);
        if *counts == PodCounts::default() {
            hosts.remove(&host);
        }
        if hosts.is_empty() {
            self.controllers.remove(&id);
        }
    }

    fn count_pending(&mut self, object: &Object, pod: &Pod, sign: i32) {
        if pod.is_terminal() {
            return;
        }
        let message = pod.condition("PodScheduled").map_or("", |it| it.message.as_str());
        let reason = SmolStr::from(main_reason(message));
        let id = ObjectId::pod(object.namespace(), object.name());
        let pods = self.pending.entry(reason.clone()).or_default();
        if sign > 0 {
            pods.insert(id);
        } else if pods.remove(&id) && pods.is_empty() {
            self.pending.remove(&reason);
        }
    }

    /// Returns the numbers of ready pods and of all pods, without system pods and completed ones.
    pub(crate) fn ready_and_wanted(&self) -> (u32, u32) {
        let ready = self.nodes.iter().map(|node| node.pods[PodState::Ready as usize]).sum();
        let bound: u32 = self.nodes.iter().flat_map(|node| node.pods).sum();
        (ready, bound + self.pending.values().map(|pods| pods.len() as u32).sum::<u32>())
    }
}

/// Returns the state of a pod that has a node; `None` if it has completed.
fn state(object: &Object, pod: &Pod) -> Option<PodState> {
    // Most pods are ready, and need no row of `kubectl get`.
    match object.meta().deletion_timestamp {
        Some(_) => return Some(PodState::Terminating),
        None if pod.is_ready() => return Some(PodState::Ready),
        None => {}
    }
    match pods::status(object, pod).0 {
        PodDisplayState::Succeeded => None,
        PodDisplayState::Failed => Some(PodState::Failing),
        _ => Some(PodState::Unready),
    }
}
