//! The cluster as the autoscaler tries things out on it.
//!
//! Models cluster-autoscaler's ClusterSnapshot: as upstream does, it asks the filters of
//! kube-scheduler whether a pod fits.

use std::sync::Arc;

use crate::Caches;
use orrery_api::types::{Node, NodeStatus, ObjectMeta, Pod};
use orrery_api::{Format, Quantity, Resource, Str, StrMap, Typed};
use orrery_cloud::{REGION, Rented};
use orrery_scheduler::cache::Cache;
use orrery_scheduler::framework::{Ctx, Diagnosis, Listers};
use orrery_scheduler::node_info::HOSTNAME;
use orrery_scheduler::plugins;
use orrery_scheduler::pod::PodInfo;

/// What the filters read.
pub const WATCHED: [Resource; 7] = [
    Resource::NODES,
    Resource::PODS,
    Resource::NAMESPACES,
    Resource::PERSISTENTVOLUMECLAIMS,
    Resource::PERSISTENTVOLUMES,
    Resource::STORAGECLASSES,
    Resource::CSINODES,
];
/// What a kubelet keeps free of a machine's memory.
const RESERVED: i64 = 100 << 20;
/// What pods may use of the disk of a rented machine.
const DISK: i64 = 90 << 30;

/// Nodes, and machines that would be nodes, with the pods that they have or would have.
#[derive(Clone, Debug)]
pub struct Snapshot<'a> {
    nodes: Cache,
    caches: &'a Caches,
}

impl<'a> Snapshot<'a> {
    /// The nodes that are ready.
    pub fn of(caches: &'a Caches) -> Self {
        let mut nodes = Cache::default();
        let all = caches.all(Resource::NODES).iter().filter_map(|node| node.typed::<Node>());
        all.filter(|node| node.is_ready()).for_each(|node| nodes.set_node(node));
        let pods = caches.all(Resource::PODS).iter().filter_map(|pod| pod.typed::<Pod>());
        pods.filter(|pod| pod.is_assigned() && !pod.is_terminal())
            .for_each(|pod| nodes.add_pod(&pod));
        nodes.arrange();
        Self { nodes, caches }
    }

    /// Adds the node that a machine would be.
    pub fn add(&mut self, (name, machine): &(Str, Rented)) {
        let labels = StrMap::default()
            .with(HOSTNAME, name.clone())
            .with("kubernetes.io/os", "linux")
            .with("kubernetes.io/arch", "amd64")
            .with("node.kubernetes.io/instance-type", machine.kind())
            .with("topology.kubernetes.io/region", REGION)
            .with("topology.kubernetes.io/zone", machine.zone.clone());
        let has = [
            ("cpu", i64::from(machine.cpus)),
            ("ephemeral-storage", DISK),
            ("memory", machine.memory - RESERVED),
            ("pods", 110),
        ];
        let has = has.map(|(name, amount)| (name.into(), Quantity::new(amount, Format::DecimalSi)));
        let status = NodeStatus { allocatable: has.into_iter().collect(), ..NodeStatus::default() };
        let meta = ObjectMeta { name: name.clone(), labels, ..ObjectMeta::default() };
        self.nodes.set_node(Typed::new(meta, Node { status: status.into(), ..Node::default() }));
        self.nodes.arrange();
    }

    /// Adds the first of some machines that takes a pod, with the pod on it, and says which.
    ///
    /// # Errors
    ///
    /// Why the first does not take it, or that there is none.
    pub fn grow_for(&mut self, pod: &Typed<Pod>, offers: &[(Str, Rented)]) -> Result<usize, Str> {
        let mut why = None;
        for (at, offer) in offers.iter().enumerate() {
            let mut grown = self.clone();
            grown.add(offer);
            match grown.place(pod, Some(&offer.0)) {
                Ok(()) => {
                    *self = grown;
                    return Ok(at);
                }
                Err(refusal) => _ = why.get_or_insert(refusal),
            }
        }
        Err(why.unwrap_or("max node group size reached".into()))
    }

    /// Takes a node out if its pods request less than half of its processors and of its memory,
    /// and returns them.
    pub fn remove_if_half_empty(&mut self, name: &str) -> Option<Vec<Typed<Pod>>> {
        let node = self.nodes.node(name)?;
        let (taken, has) = (&node.requested, &node.allocatable);
        if taken.milli_cpu >= has.milli_cpu / 2 || taken.memory >= has.memory / 2 {
            return None;
        }
        let pods: Vec<Typed<Pod>> =
            node.pods().iter().filter_map(|pod| self.caches.typed(&pod.key)).collect();
        pods.iter().for_each(|pod| self.nodes.take(pod.uid(), name));
        self.nodes.remove_node(name);
        self.nodes.arrange();
        Some(pods)
    }

    /// Puts a pod on the first node that takes it, or only on the one that is named.
    ///
    /// # Errors
    ///
    /// Why the last of them does not take it, in the scheduler's words.
    pub fn place(&mut self, pod: &Typed<Pod>, only: Option<&str>) -> Result<(), Str> {
        let pod = PodInfo::new(pod.with(|it| Arc::make_mut(&mut it.spec).node_name = "".into()));
        let node = self.node_for(&pod, only)?;
        self.nodes.put(pod.placed(), node);
        Ok(())
    }

    fn node_for(&self, pod: &PodInfo, only: Option<&str>) -> Result<Str, Str> {
        let all = |resource| self.caches.all(resource);
        let listers = Listers {
            namespaces: all(Resource::NAMESPACES),
            pods: all(Resource::PODS),
            claims: all(Resource::PERSISTENTVOLUMECLAIMS),
            volumes: all(Resource::PERSISTENTVOLUMES),
            classes: all(Resource::STORAGECLASSES),
            drivers: all(Resource::CSINODES),
            // The others count for scores alone, and are not watched.
            ..Listers::of(all(Resource::SERVICES))
        };
        let (ctx, mut diagnosis) = (Ctx { pod, cache: &self.nodes, listers }, Diagnosis::of(0));
        let Some(filters) = plugins::DEFAULT.pre_filter(&ctx, &mut diagnosis) else {
            return Err(diagnosis.pre_filter.unwrap_or_default());
        };
        let mut why = Str::default();
        for node in self.nodes.iter().filter(|node| only.is_none_or(|name| node.name == name)) {
            match filters.filter(node) {
                Ok(()) => return Ok(node.name.clone()),
                Err(status) => why = status.reasons().next().cloned().unwrap_or_default(),
            }
        }
        Err(why)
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
