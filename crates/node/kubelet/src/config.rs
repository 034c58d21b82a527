//! Kubelet configuration, and the simulated durations of node operations.
//!
//! Models the relevant parts of pkg/kubelet/apis/config/types.go.

use orrery_api::types::{Pod, ResourceList, Taint};
use orrery_api::{List, Str, StrMap, Typed};
use orrery_sim::Duration;

/// The configuration of a node and its kubelet.
#[derive(Clone, PartialEq, Debug)]
pub struct Config {
    /// The node name.
    pub name: Str,
    /// The node's IP address.
    pub address: Str,
    /// The first three octets of pod IPs, until the Node has a `podCIDR`.
    pub pod_network: [u8; 3],
    /// Labels in addition to the kubelet's defaults.
    pub labels: StrMap,
    /// Annotations in addition to the kubelet's defaults.
    pub annotations: StrMap,
    /// The taints that the node registers with.
    pub taints: List<Taint>,
    /// The machine's `cpu`, `memory`, `ephemeral-storage` and `pods`.
    pub capacity: ResourceList,
    /// The pods in the static pod manifest directory.
    pub static_pods: List<Typed<Pod>>,
    /// Names of the static pods whose processes are simulated outside the runtime.
    /// [`Input::Process`](super::Input::Process) reports whether they run.
    pub processes: &'static [&'static str],
    /// True with `--cloud-provider=external`, where a cloud controller initializes the node.
    pub is_external: bool,
    /// The kubelet version, such as `1.36.2`.
    pub version: Str,
    /// The cluster CA's certificate as PEM, which pods mount beside their token.
    pub root_ca: Str,
    /// The container restart back-off.
    pub restarts: super::Waits,
    /// The eviction thresholds, reservations and DNS settings.
    pub options: super::Options,
    /// The durations of node operations.
    pub costs: Costs,
}

/// The simulated durations of node operations.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Costs {
    /// Mounting a pod's volumes. Upstream polls every 300 ms (volume_manager.go
    /// podAttachAndMountRetryInterval).
    pub volumes: Duration,
    /// Creating a sandbox and its network: containerd and the bridge plugin take 200 to 300 ms on a
    /// typical machine.
    pub sandbox: Duration,
    /// Creating a container: about 40 ms, mostly to prepare a snapshot.
    pub create: Duration,
    /// Starting a container: about 60 ms, mostly in runc.
    pub start: Duration,
    /// Stopping a sandbox: network teardown takes about 100 ms.
    pub stop_sandbox: Duration,
    /// Fetching a token and a manifest from a registry, which is the whole pull for a cached image.
    /// Events of real clusters show 0.7 to 1.2 s for Docker Hub.
    pub registry_latency: Duration,
    /// The maximum random addition to `registry_latency`.
    pub registry_jitter: Duration,
    /// The pull and unpack rate. Events of real clusters on typical links show about 3 s for
    /// nginx's 72 MB.
    pub registry_bytes_per_second: u64,
    /// Setting up the pod network on a new machine: the network plugin's agent must start and write
    /// its configuration.
    pub network_setup: Duration,
}

impl Default for Costs {
    fn default() -> Self {
        Self {
            volumes: Duration::from_millis(300),
            sandbox: Duration::from_millis(250),
            create: Duration::from_millis(40),
            start: Duration::from_millis(60),
            stop_sandbox: Duration::from_millis(100),
            registry_latency: Duration::from_millis(700),
            registry_jitter: Duration::from_millis(500),
            registry_bytes_per_second: 25_000_000,
            network_setup: Duration::from_secs(3),
        }
    }
}
