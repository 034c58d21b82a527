//! The autoscaler's cluster snapshot, on which it simulates scheduling.
//!
//! Models cluster-autoscaler's ClusterSnapshot. Like upstream, it runs kube-scheduler's filter
//! plugins to decide whether a pod fits.

use std::sync::Arc;

use crate::Caches;
use orrery_api::types::{Node, NodeStatus, ObjectMeta, Pod};
use orrery_api::{Format, Quantity, Resource, Str, StrMap, Typed};
use orrery_cloud::{InstanceSpec, REGION};
use orrery_scheduler::cache::Cache;
use orrery_scheduler::framework::{Ctx, Diagnosis, Listers};
use orrery_scheduler::node_info::HOSTNAME;
use orrery_scheduler::plugins;
use orrery_scheduler::pod::PodInfo;

/// The resources that the filter plugins read.
pub(super) const WATCHED: [Resource; 7] = [
    Resource::NODES,
    Resource::PODS,
    Resource::NAMESPACES,
    Resource::PERSISTENTVOLUMECLAIMS,
    Resource::PERSISTENTVOLUMES,
    Resource::STORAGECLASSES,
    Resource::CSINODES,
];
/// Bytes of an instance's memory that the kubelet reserves.
const RESERVED_MEMORY: i64 = 100 << 20;
/// Allocatable ephemeral storage of an instance, in bytes.
const ALLOCATABLE_STORAGE: i64 = 90 << 30;

/// Existing and hypothetical nodes, with their actual and simulated pods.
#[derive(Clone, Debug)]
pub(super) struct ClusterSnapshot<'a> {
    nodes: Cache,
    caches: &'a Caches,
}

impl<'a> ClusterSnapshot<'a> {
    /// Builds a snapshot of the ready nodes and their pods.
    pub(super) fn of(caches: &'a Caches) -> Self {
        let mut nodes = Cache::default();
        let all = caches.all(Resource::NODES).iter().filter_map(|node| node.typed::<Node>());
        all.filter(|node| node.is_ready()).for_each(|node| nodes.set_node(node));
        let pods = caches.all(Resource::PODS).iter().filter_map(|pod| pod.typed::<Pod>());
        pods.filter(|pod| pod.is_assigned() && !pod.is_terminal())
            .for_each(|pod| nodes.add_pod(&pod));
        nodes.arrange();
        Self { nodes, caches }
    }

    /// Adds the node that an instance would register as.
    pub(super) fn add(&mut self, (name, machine): &(Str, InstanceSpec)) {
        let labels = StrMap::default()
            .with(HOSTNAME, name.clone())
            .with("kubernetes.io/os", "linux")
            .with("kubernetes.io/arch", "amd64")
            .with("node.kubernetes.io/instance-type", machine.instance_type())
            .with("topology.kubernetes.io/region", REGION)
            .with("topology.kubernetes.io/zone", machine.zone.clone());
        let allocatable = [
            ("cpu", i64::from(machine.cpus)),
            ("ephemeral-storage", ALLOCATABLE_STORAGE),
            ("memory", machine.memory - RESERVED_MEMORY),
            ("pods", 110),
        ];
        let allocatable = allocatable
            .map(|(name, amount)| (name.into(), Quantity::new(amount, Format::DecimalSi)));
        let status =
            NodeStatus { allocatable: allocatable.into_iter().collect(), ..NodeStatus::default() };
        let meta = ObjectMeta { name: name.clone(), labels, ..ObjectMeta::default() };
        self.nodes.set_node(Typed::new(meta, Node { status: status.into(), ..Node::default() }));
        self.nodes.arrange();
    }

    /// Adds the first offered instance that fits a pod, schedules the pod on it, and returns its
    /// index.
    ///
    /// # Errors
    ///
    /// Returns the reason why the first offer does not fit, or that there are no offers.
    pub(super) fn add_node_for(
        &mut self,
        pod: &Typed<Pod>,
        offers: &[(Str, InstanceSpec)],
    ) -> Result<usize, Str> {
        let mut reason = None;
        for (at, offer) in offers.iter().enumerate() {
            let mut grown = self.clone();
            grown.add(offer);
            match grown.schedule(pod, Some(&offer.0)) {
                Ok(()) => {
                    *self = grown;
                    return Ok(at);
                }
                Err(refusal) => _ = reason.get_or_insert(refusal),
            }
        }
        Err(reason.unwrap_or("max node group size reached".into()))
    }

    /// Removes a node whose pods request less than the share `threshold` of both its CPU and its
    /// memory, and returns those pods.
    pub(super) fn remove_if_underutilized(
        &mut self,
        name: &str,
        threshold: f64,
    ) -> Option<Vec<Typed<Pod>>> {
        let node = self.nodes.node(name)?;
        let requested = &node.requested;
        let allocatable = &node.allocatable;
        if requested.milli_cpu as f64 >= allocatable.milli_cpu as f64 * threshold
            || requested.memory as f64 >= allocatable.memory as f64 * threshold
        {
            return None;
        }
        let pods: Vec<Typed<Pod>> =
            node.pods().iter().filter_map(|pod| self.caches.typed(&pod.key)).collect();
        pods.iter().for_each(|pod| self.nodes.take(pod.uid(), name));
        self.nodes.remove_node(name);
        self.nodes.arrange();
        Some(pods)
    }

    /// Schedules a pod on the first node that fits, considering just the node `only` if given.
    ///
    /// # Errors
    ///
    /// Returns the scheduler's reason for rejecting the last node.
    pub(super) fn schedule(&mut self, pod: &Typed<Pod>, only: Option<&str>) -> Result<(), Str> {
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
            // The other listers are used only for scoring, and are not watched.
            ..Listers::of(all(Resource::SERVICES))
        };
        let ctx = Ctx { pod, cache: &self.nodes, listers };
        let mut diagnosis = Diagnosis::of(0);
        let Some(filters) = plugins::DEFAULT.pre_filter(&ctx, &mut diagnosis) else {
            return Err(diagnosis.pre_filter.unwrap_or_default());
        };
        let mut reason = Str::default();
        for node in self.nodes.iter().filter(|node| only.is_none_or(|name| node.name == name)) {
            match filters.filter(node) {
                Ok(()) => return Ok(node.name.clone()),
                Err(status) => reason = status.reasons().next().cloned().unwrap_or_default(),
            }
        }
        Err(reason)
    }
}

/// Returns whether a pod is a DaemonSet pod or a mirror pod.
pub(super) fn is_daemon_or_mirror(pod: &Typed<Pod>) -> bool {
    pod.meta().controller().is_some_and(|owner| owner.kind == "DaemonSet" || owner.kind == "Node")
}
