//! Cluster events and queueing hints: changes that may make a pod schedulable.
//!
//! Models pkg/scheduler/framework/events.go and the queueing hints of
//! staging/src/k8s.io/kube-scheduler/framework/types.go.

use orrery_api::types::{Node, Pod};
use orrery_api::{Object, Typed};

/// A cluster event, with the objects involved.
#[derive(Clone, Copy, Debug)]
pub enum Event<'a> {
    NodeAdded(&'a Typed<Node>),
    /// A node changed in a way that affects scheduling.
    NodeUpdated {
        before: &'a Typed<Node>,
        after: &'a Typed<Node>,
    },
    NodeDeleted(&'a Typed<Node>),
    /// A pod was observed on a node.
    AssignedPodAdded(&'a Typed<Pod>),
    /// An assigned pod changed in a way that affects scheduling.
    AssignedPodUpdated {
        before: &'a Typed<Pod>,
        after: &'a Typed<Pod>,
    },
    /// A pod no longer occupies the node that it was bound, assumed or nominated to.
    AssignedPodDeleted(&'a Typed<Pod>),
    /// A PersistentVolumeClaim, PersistentVolume, StorageClass or CSINode was added or updated.
    StorageChanged(&'a Object),
    /// The pending pod itself was updated.
    PodUpdated {
        before: &'a Typed<Pod>,
        after: &'a Typed<Pod>,
    },
}

/// A queueing hint: the effect of an event on a pod that a plugin rejected.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Hint {
    /// The pod may be schedulable now.
    Queue,
    /// The event is irrelevant to the pod.
    Skip,
}

/// The type of an [`Event`], without its objects.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum EventKind {
    NodeAdded,
    NodeUpdated,
    NodeDeleted,
    AssignedPodAdded,
    AssignedPodUpdated,
    AssignedPodDeleted,
    StorageChanged,
    PodUpdated,
}

impl Event<'_> {
    pub fn kind(&self) -> EventKind {
        match self {
            Self::NodeAdded(_) => EventKind::NodeAdded,
            Self::NodeUpdated { .. } => EventKind::NodeUpdated,
            Self::NodeDeleted(_) => EventKind::NodeDeleted,
            Self::AssignedPodAdded(_) => EventKind::AssignedPodAdded,
            Self::AssignedPodUpdated { .. } => EventKind::AssignedPodUpdated,
            Self::AssignedPodDeleted(_) => EventKind::AssignedPodDeleted,
            Self::StorageChanged(_) => EventKind::StorageChanged,
            Self::PodUpdated { .. } => EventKind::PodUpdated,
        }
    }

    /// Returns whether a node was uncordoned or its taints changed. Cordoning alone makes no pod
    /// schedulable. Models extractNodeSpecUnschedulableChange and extractNodeTaintsChange.
    pub fn changes_taints(&self) -> bool {
        let Self::NodeUpdated { before, after } = self else { return false };
        (before.spec.unschedulable && !after.spec.unschedulable)
            || before.spec.taints != after.spec.taints
    }
}

impl EventKind {
    /// Returns the name used in the scheduler's metrics and logs.
    pub fn name(&self) -> &'static str {
        match self {
            Self::NodeAdded => "NodeAdd",
            Self::NodeUpdated => "NodeUpdate",
            Self::NodeDeleted => "NodeDelete",
            Self::AssignedPodAdded => "AssignedPodAdd",
            Self::AssignedPodUpdated => "AssignedPodUpdate",
            Self::AssignedPodDeleted => "AssignedPodDelete",
            Self::StorageChanged => "PersistentVolumeClaimUpdate",
            Self::PodUpdated => "UnscheduledPodUpdate",
        }
    }
}

impl Hint {
    /// Returns `Queue` if `condition` holds, and `Skip` otherwise.
    pub fn queue_if(condition: bool) -> Self {
        if condition { Self::Queue } else { Self::Skip }
    }
}
