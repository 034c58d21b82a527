//! The settings of a KubeletConfiguration that decide a node's resources and its pods' DNS.
//!
//! Models the defaults of pkg/kubelet/apis/config/v1beta1 and kubeadm, and
//! pkg/kubelet/eviction/api ThresholdValue.

use orrery_api::types::ResourceList;
use orrery_api::{Format, Quantity, Str};
use orrery_sim::Duration;
use orrery_sim::support::Table;

/// Returns the support table of a KubeletConfiguration.
#[doc(hidden)]
pub fn configuration_keys() -> Table {
    Table::of(include_str!("configuration.support"), "KubeletConfiguration")
}

/// The free amount of a resource below which the kubelet evicts pods.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Threshold {
    Amount(Quantity),
    Percent(f64),
}

impl Threshold {
    /// The threshold that is never met.
    pub const OFF: Self = Self::Percent(0.0);

    /// Returns the threshold of a resource with this capacity, in bytes.
    pub fn of(self, capacity: i64) -> Quantity {
        match self {
            Self::Amount(amount) => amount,
            Self::Percent(share) => {
                Quantity::new((capacity as f64 * share / 100.0) as i64, Format::DecimalSi)
            }
        }
    }
}

/// The configurable behavior of a kubelet. The default is that of a kubeadm node.
#[derive(Clone, PartialEq, Debug)]
pub struct Options {
    /// `memory.available` of `evictionHard`.
    pub memory_available: Threshold,
    /// `nodefs.available` of `evictionHard`.
    pub nodefs_available: Threshold,
    /// `imagefs.available` of `evictionHard`. Images are on the node's only disk.
    pub imagefs_available: Threshold,
    /// `evictionPressureTransitionPeriod`.
    pub pressure_transition: Duration,
    /// The sum of `systemReserved` and `kubeReserved`.
    pub reserved: ResourceList,
    /// `clusterDNS`, separated by commas.
    pub cluster_dns: Str,
    /// `clusterDomain`.
    pub cluster_domain: Str,
    /// `allowedUnsafeSysctls`: names, and prefixes that end in `*`.
    pub unsafe_sysctls: Vec<Str>,
    /// `shutdownGracePeriod`, and the part of it that is `shutdownGracePeriodCriticalPods`.
    pub shutdown_grace: (Duration, Duration),
    /// `singleProcessOOMKill`, which is always so with cgroup v1.
    pub single_process_oom_kill: bool,
}

impl Options {
    pub const MEMORY_AVAILABLE: Threshold =
        Threshold::Amount(Quantity::new(100 << 20, Format::BinarySi));
}

impl Default for Options {
    fn default() -> Self {
        Self {
            memory_available: Self::MEMORY_AVAILABLE,
            nodefs_available: Threshold::Percent(10.0),
            imagefs_available: Threshold::Percent(15.0),
            pressure_transition: Duration::from_secs(300),
            reserved: ResourceList::default(),
            cluster_dns: Str::new_static("10.96.0.10"),
            cluster_domain: Str::new_static("cluster.local"),
            unsafe_sysctls: Vec::new(),
            single_process_oom_kill: false,
            shutdown_grace: (Duration::ZERO, Duration::ZERO),
        }
    }
}
