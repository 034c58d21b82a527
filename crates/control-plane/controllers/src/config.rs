//! kube-controller-manager flags and simulated processing costs.

use orrery_api::Str;
use orrery_client::Election;
use orrery_sim::Duration;

/// The simulated kube-controller-manager flags, with upstream's defaults.
#[derive(Clone, PartialEq, Debug)]
pub struct Config {
    /// The CA certificate published to namespaces for verifying the apiserver (`--root-ca-file`).
    pub root_ca: Str,
    /// The pod network (`--cluster-cidr`): a CIDR, or the first two octets of a `/16`. `None`
    /// disables pod CIDR allocation (`--allocate-node-cidrs`).
    pub node_cidrs: Option<Str>,
    /// Interval between node health checks (`--node-monitor-period`).
    pub node_monitor_period: Duration,
    /// Time a node may go without a heartbeat (`--node-monitor-grace-period`).
    pub node_monitor_grace_period: Duration,
    /// Time a new node may go without a heartbeat (`--node-startup-grace-period`).
    pub node_startup_grace_period: Duration,
    /// Interval between tainting nodes NoExecute in a healthy zone: the inverse of
    /// `--node-eviction-rate` (0.1 per second).
    pub eviction_interval: Duration,
    /// The eviction interval in a large, partially disrupted zone: the inverse of
    /// `--secondary-node-eviction-rate` (0.01 per second).
    pub secondary_eviction_interval: Duration,
    /// Node count above which a zone is large (`--large-cluster-size-threshold`).
    pub large_zone: usize,
    /// Percentage of unhealthy nodes at which a zone is disrupted (`--unhealthy-zone-threshold`).
    pub unhealthy_zone_percent: usize,
    /// Maximum number of terminated pods to keep (`--terminated-pod-gc-threshold`).
    pub finished_pods_max: usize,
    /// Disabled controllers (`--controllers`).
    pub disabled: Vec<super::Name>,
    /// Leader election settings.
    pub election: Election,
    /// Simulated processing costs.
    pub costs: Costs,
}

/// Processing costs, in simulated time.
#[derive(Clone, PartialEq, Debug)]
pub struct Costs {
    /// Delay between a worker taking a key (or receiving its responses) and sending its requests;
    /// covers lookups, copies and encoding. The default of 0.5 ms is about what the histogram
    /// `workqueue_work_duration_seconds` shows for syncs that send nothing.
    pub reconcile: Duration,
    /// Delay between process exit and restart. The kubelet checks its containers once a second and
    /// restarts one without backoff after its first exit.
    pub restart: Duration,
    /// Multiplier for the controllers' client rate limits. Upstream's `--kube-api-qps` and
    /// `--kube-api-burst` are 20 and 30; controllers that need more use multiples of those.
    pub rate_factor: u32,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            root_ca: Str::new_static(
                "-----BEGIN CERTIFICATE-----\nkubernetes\n-----END CERTIFICATE-----\n",
            ),
            node_cidrs: None,
            node_monitor_period: Duration::from_secs(5),
            node_monitor_grace_period: Duration::from_secs(50),
            node_startup_grace_period: Duration::from_secs(60),
            eviction_interval: Duration::from_secs(10),
            secondary_eviction_interval: Duration::from_secs(100),
            large_zone: 50,
            unhealthy_zone_percent: 55,
            finished_pods_max: 12_500,
            disabled: Vec::new(),
            election: Election::default(),
            costs: Costs::default(),
        }
    }
}

impl Default for Costs {
    fn default() -> Self {
        Self {
            reconcile: Duration::from_micros(500),
            restart: Duration::from_secs(1),
            rate_factor: 1,
        }
    }
}
