//! The room that a node has for pods, as the autoscaler works it out.

use std::collections::BTreeMap;

use crate::addons::Caches;
use crate::api::labels::Selector;
use crate::api::resources::pod_requests;
use crate::api::types::{Node, Pod, PodAffinityTerm, ResourceList, Taint};
use crate::api::{Key, List, Quantity, Resource, Str, StrMap, Typed, volumes};
use crate::cloud::{REGION, Rented};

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
            .with("node.kubernetes.io/instance-type", machine.kind())
            .with("topology.kubernetes.io/region", REGION)
            .with("topology.kubernetes.io/zone", machine.zone.clone());
        let has = [i64::from(machine.cpus) * 1000, machine.memory - RESERVED, 110];
        Self { labels, has, ..Self::default() }
    }

    /// Puts a pod on the first node that takes it, and says whether one does.
    pub fn place(rooms: &mut [Self], pod: &Typed<Pod>, caches: &Caches) -> bool {
        let at = rooms.iter().position(|room| room.refusal(pod, rooms, caches).is_none());
        at.map(|at| rooms[at].take(pod)).is_some()
    }

    /// Why the node, which is one of `all` or would be added to them, does not take a pod, in the
    /// scheduler's words.
    pub fn refusal(&self, pod: &Typed<Pod>, all: &[Self], caches: &Caches) -> Option<&'static str> {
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
        let lacks = (0..3).find(|at| self.taken[*at].saturating_add(wanted[*at]) > self.has[*at]);
        if let Some(at) = lacks {
            return Some(LACKS[at]);
        }
        if !self.reaches_volumes(pod, caches) {
            return Some("node(s) didn't match PersistentVolume's node affinity");
        }
        self.neighbours_refuse(pod, all)
    }

    /// Whether the volumes that the pod's claims are bound to can be used here.
    fn reaches_volumes(&self, pod: &Typed<Pod>, caches: &Caches) -> bool {
        let volume = |of_pod| {
            let claim = Key::new(pod.namespace(), &volumes::claim_of(pod.name(), of_pod)?);
            let claim = caches.get(Resource::PERSISTENTVOLUMECLAIMS, &claim)?;
            let name = claim.part("spec").at("volumeName").text();
            caches.get(Resource::PERSISTENTVOLUMES, &Key::new("", name))
        };
        let mut all = pod.spec.volumes.iter().filter_map(volume);
        all.all(|volume| volumes::is_usable_on(&volume.to_value(), &self.name, &self.labels))
    }

    /// Why the required affinities between pods keep one away from here.
    fn neighbours_refuse(&self, pod: &Typed<Pod>, all: &[Self]) -> Option<&'static str> {
        let everybody = || all.iter().flat_map(|room| room.pods.iter().map(move |it| (room, it)));
        let is_near = |room: &Self, term: &PodAffinityTerm| {
            let own = self.labels.get(&term.topology_key);
            // A machine that is not there yet has no name for its label.
            std::ptr::eq(self, room) || own.is_some() && own == room.labels.get(&term.topology_key)
        };
        let has_near = |term: &PodAffinityTerm| {
            everybody().any(|(room, other)| is_near(room, term) && means(term, pod, other))
        };
        // The first of a group that wants to be together may go anywhere.
        let is_first =
            |term| means(term, pod, pod) && !everybody().any(|it| means(term, pod, it.1));
        let is_shunned = |(room, other): (&Self, &Typed<Pod>)| {
            required(other, true).iter().any(|term| is_near(room, term) && means(term, other, pod))
        };
        Some(match () {
            () if !required(pod, false).iter().all(|term| has_near(term) || is_first(term)) => {
                "node(s) didn't match pod affinity rules"
            }
            () if required(pod, true).iter().any(has_near) => {
                "node(s) didn't match pod anti-affinity rules"
            }
            () if everybody().any(is_shunned) => {
                "node(s) didn't satisfy existing pods anti-affinity rules"
            }
            () => return None,
        })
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

/// The terms by which a pod must be near others, or away from them.
fn required(pod: &Pod, is_anti: bool) -> &[PodAffinityTerm] {
    let Some(all) = pod.spec.affinity.as_deref() else { return &[] };
    let rules = if is_anti { &all.pod_anti_affinity } else { &all.pod_affinity };
    rules.as_ref().map_or(&[], |rules| &rules.required)
}

/// Whether a term of `owner` is about `other`. A selector of namespaces is taken to select all.
fn means(term: &PodAffinityTerm, owner: &Typed<Pod>, other: &Typed<Pod>) -> bool {
    let is_there = match &*term.namespaces {
        _ if term.namespace_selector.is_some() => true,
        [] => owner.namespace() == other.namespace(),
        names => names.iter().any(|name| name == other.namespace()),
    };
    is_there && Selector::from(term.label_selector.as_ref()).matches(&other.meta().labels)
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
