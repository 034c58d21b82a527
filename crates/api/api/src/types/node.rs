//! Node, Lease and Namespace API types. Models staging/src/k8s.io/api/core/v1/types.go and
//! coordination/v1/types.go.

use std::sync::Arc;

use super::{Condition, ResourceList};
use crate::codec::{List, object};
use crate::{MicroTime, Str, Timestamp};

/// A machine that runs pods.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Node {
    pub spec: Arc<NodeSpec>,
    pub status: Arc<NodeStatus>,
}

/// A time-limited lock or heartbeat that its holder renews.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Lease {
    pub spec: Arc<LeaseSpec>,
}

/// A scope for object names.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Namespace {
    pub spec: Arc<NamespaceSpec>,
    pub status: Arc<NamespaceStatus>,
}

object! {
    /// The pod CIDRs, provider ID and scheduling constraints of a node.
    NodeSpec {
        "podCIDR" pod_cidr: Str,
        "podCIDRs" pod_cidrs: List<Str>,
        "providerID" provider_id: Str,
        "taints" taints: List<Taint>,
        "unschedulable" unschedulable: bool,
    }

    /// A node taint, which repels pods that do not tolerate it.
    Taint {
        "effect"! effect: Str,
        "key"! key: Str,
        "timeAdded" time_added: Option<Timestamp>,
        "value" value: Str,
    }

    /// The observed state of a node.
    NodeStatus {
        "addresses" addresses: List<NodeAddress>,
        "allocatable" allocatable: ResourceList,
        "capacity" capacity: ResourceList,
        "conditions" conditions: List<NodeCondition>,
        "images" images: List<ContainerImage>,
        "nodeInfo" node_info: Option<Arc<NodeSystemInfo>>,
    }

    /// An IP address or hostname of a node.
    NodeAddress {
        "address"! address: Str,
        "type"! kind: Str,
    }

    /// A condition of a node.
    NodeCondition {
        "lastHeartbeatTime"! last_heartbeat_time: Option<Timestamp>,
        "lastTransitionTime"! last_transition_time: Option<Timestamp>,
        "message" message: Str,
        "reason" reason: Str,
        "status"! status: Str,
        "type"! kind: Str,
    }

    /// A container image present on a node.
    ContainerImage {
        "names" names: List<Str>,
        "sizeBytes" size_bytes: i64,
    }

    /// The machine IDs and software versions of a node.
    NodeSystemInfo {
        "architecture"! architecture: Str,
        "bootID"! boot_id: Str,
        "containerRuntimeVersion"! container_runtime_version: Str,
        "kernelVersion"! kernel_version: Str,
        "kubeProxyVersion"! kube_proxy_version: Str,
        "kubeletVersion"! kubelet_version: Str,
        "machineID"! machine_id: Str,
        "operatingSystem"! operating_system: Str,
        "osImage"! os_image: Str,
        "systemUUID"! system_uuid: Str,
    }

    /// The holder and timing of a lease.
    LeaseSpec {
        "acquireTime" acquire_time: Option<MicroTime>,
        "holderIdentity" holder_identity: Option<Str>,
        "leaseDurationSeconds" lease_duration_seconds: Option<i32>,
        "leaseTransitions" lease_transitions: Option<i32>,
        "renewTime" renew_time: Option<MicroTime>,
    }

    /// The finalizers that block a namespace's removal.
    NamespaceSpec {
        "finalizers" finalizers: List<Str>,
    }

    /// The phase and conditions of a namespace.
    NamespaceStatus {
        "conditions" conditions: List<Condition>,
        "phase" phase: Str,
    }
}

impl Node {
    /// Returns the condition of type `kind`.
    pub fn condition(&self, kind: &str) -> Option<&NodeCondition> {
        self.status.conditions.iter().find(|condition| condition.kind == kind)
    }

    /// Returns whether the `Ready` condition is `True`.
    pub fn is_ready(&self) -> bool {
        self.condition("Ready").is_some_and(|ready| ready.status == "True")
    }
}
