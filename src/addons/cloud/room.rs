//! The room that a node has for pods, as the autoscaler works it out.

use std::collections::BTreeMap;

use crate::addons::Caches;
use crate::api::resources::pod_requests;
use crate::api::types::{Node, Pod, ResourceList, Taint};
use crate::api::{List, Quantity, Resource, Str, StrMap, Typed};
use crate::cloud::Rented;

/// What a kubelet keeps free of a machine's memory.
const RESERVED: i64 = 100 << 20;
/// Why a pod does not fit, in the order of [`Amounts`].
const LACKS: [&str; 3] = ["Insufficient cpu", "Insufficient memory", "Too many pods"];

/// Thousandths of a processor, bytes and pods.
type Amounts = [i64; 3];

/// A node, or one that could be rented, with the pods that it has or would have.
#[derive(Clone, Debug, Default)]
pub struct Room {
    pub name: Str,
    pub pods: Vec<Typed<Pod>>,
    labels: StrMap,
    taints: List<Taint>,
    has: Amounts,
    taken: Amounts,
}

fn amounts(list: &ResourceList) -> Amounts {
    let cpu = list.get("cpu").map_or(0, Quantity::milli_value);
    [
        cpu,
        list.get("memory").map_or(0, Quantity::value),
        list.get("pods").map_or(1, Quantity::value),
    ]
}

impl Room {
    /// The nodes that take pods.
    pub fn all(caches: &Caches) -> Vec<Self> {
        let nodes = caches.all(Resource::NODES).iter().filter_map(|node| node.typed::<Node>());
        let room = |node: Typed<Node>| Self {
            name: node.name().into(),
            labels: node.meta().labels.clone(),
            taints: node.spec.taints.clone(),
            has: amounts(&node.status.allocatable),
            ..Self::default()
        };
        let rooms = nodes.filter(|node| node.is_ready()).map(room);
        let mut rooms: BTreeMap<Str, Self> = rooms.map(|room| (room.name.clone(), room)).collect();
        for pod in caches.all(Resource::PODS).iter().filter_map(|pod| pod.typed::<Pod>()) {
            if let Some(room) = rooms.get_mut(&pod.spec.node_name).filter(|_| !pod.is_terminal()) {
                room.take(&pod);
            }
        }
        rooms.into_values().collect()
    }

    /// A machine that would be rented.
    pub fn of_new(machine: &Rented) -> Self {
        let labels = StrMap::default()
            .with("kubernetes.io/os", "linux")
            .with("kubernetes.io/arch", "amd64")
            .with("node.kubernetes.io/instance-type", machine.kind());
        let has = [i64::from(machine.cpus) * 1000, machine.memory - RESERVED, 110];
        Self { labels, has, ..Self::default() }
    }

    /// Puts a pod on the first node that takes it; says whether one does.
    pub fn place(rooms: &mut [Self], pod: &Typed<Pod>) -> bool {
        let room = rooms.iter_mut().find(|room| room.refusal(pod).is_none());
        room.map(|room| room.take(pod)).is_some()
    }

    /// Why the node does not take a pod, in the scheduler's words.
    pub fn refusal(&self, pod: &Typed<Pod>) -> Option<&'static str> {
        let bars = |taint: &Taint| {
            taint.effect != "PreferNoSchedule"
                && !pod.spec.tolerations.iter().any(|it| it.tolerates(taint))
        };
        if self.taints.iter().any(bars) {
            return Some("node(s) had untolerated taint(s)");
        }
        if !pod.spec.selects_node(&self.name, &self.labels) {
            return Some("node(s) didn't match Pod's node affinity/selector");
        }
        let wanted = amounts(&pod_requests(&pod.spec));
        (0..3)
            .find(|at| self.taken[*at].saturating_add(wanted[*at]) > self.has[*at])
            .map(|at| LACKS[at])
    }

    /// Whether its pods request less than half of its processors and of its memory.
    pub fn is_half_empty(&self) -> bool {
        (0..2).all(|at| self.taken[at] < self.has[at] / 2)
    }

    fn take(&mut self, pod: &Typed<Pod>) {
        let wanted = amounts(&pod_requests(&pod.spec));
        self.taken = [0, 1, 2].map(|at| self.taken[at].saturating_add(wanted[at]));
        self.pods.push(pod.clone());
    }
}

/// Whether a pod is there because its node is.
pub fn stays_with_its_node(pod: &Typed<Pod>) -> bool {
    pod.meta().controller().is_some_and(|owner| owner.kind == "DaemonSet" || owner.kind == "Node")
}

/// Whether a pod may be evicted: somebody makes it anew, and nothing is lost with it.
pub fn is_movable(pod: &Typed<Pod>) -> bool {
    let meta = pod.meta();
    if let Some(said) = meta.annotation("cluster-autoscaler.kubernetes.io/safe-to-evict") {
        return said == "true";
    }
    let has_data = pod
        .spec
        .volumes
        .iter()
        .any(|it| !it.at("emptyDir").is_null() || !it.at("hostPath").is_null());
    meta.controller().is_some() && pod.namespace() != "kube-system" && !has_data
}
