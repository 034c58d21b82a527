//! What runs on each machine, and from which files.

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use super::Presence;
use crate::masters::PodMark;

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Machines {
    pub all: Vec<Machine>,
    /// The number of machines that are left out.
    pub hidden: usize,
    pub has_apiserver: bool,
    pub cloud: Option<CloudAccount>,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Machine {
    pub name: SmolStr,
    /// Its address, or the ID of its instance.
    pub address: SmolStr,
    pub presence: Presence,
    pub is_on: bool,
    /// What `kubectl get nodes` says; empty if etcd has no such Node, and `None` if etcd is down.
    pub status: Option<SmolStr>,
    /// Whether its kubelet reaches an API server; `None` if it has not joined.
    pub is_connected: Option<bool>,
    /// The kubelet, and then the services that it calls in turn.
    pub services: Vec<Daemon>,
    pub static_pod_dir: SmolStr,
    pub pods: Vec<LocalPod>,
    /// The containers that belong to no pod, and whether each runs.
    pub containers: Vec<(SmolStr, bool)>,
    pub settings: Vec<Setting>,
    /// A directory that was asked for, with its entries.
    pub directory: Option<(SmolStr, Vec<(SmolStr, Presence)>)>,
    /// The pod network, if that was asked for.
    pub network: Option<PodNetwork>,
    /// The range that the cloud routes to it; may be empty.
    pub route: SmolStr,
    pub is_changed: bool,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Daemon {
    pub name: SmolStr,
    /// Its version, if that was asked for.
    pub version: SmolStr,
    /// Whether systemd runs it.
    pub is_unit: bool,
    pub is_running: bool,
    pub is_changed: bool,
}

/// A pod as its kubelet has it, or a manifest from which no pod runs.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct LocalPod {
    pub key: SmolStr,
    pub mark: PodMark,
    /// Its version or its address, if that was asked for, or its restarts.
    pub note: SmolStr,
    pub presence: Presence,
    pub is_changed: bool,
    /// For a static pod, whether its manifest is in the directory.
    pub has_manifest: Option<bool>,
    /// When that was last written, in microseconds.
    pub manifest_time: u64,
    /// Whether it has an address of the pod network.
    pub is_bridged: bool,
}

/// A kernel parameter, a package, a label or a taint.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Setting {
    pub text: SmolStr,
    /// Whether it keeps the machine from joining, or pods from coming.
    pub is_obstacle: bool,
    pub is_changed: bool,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct PodNetwork {
    /// The CNI plugin; empty if none is configured.
    pub plugin: SmolStr,
    /// The node's `podCIDR`; may be empty.
    pub range: SmolStr,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct CloudAccount {
    pub has_manager: bool,
    /// Each Service of the type LoadBalancer, with the address of its balancer if that exists.
    pub balancers: Vec<(SmolStr, Option<SmolStr>)>,
}
