//! The kubelet's `/configz`. Models component-base/configz.
//!
//! Invariant: every key of a KubeletConfiguration has its value in force, or says that it has none.

use crate::go_format::go_duration;
use crate::{Config, Threshold, configuration_keys};
use orrery_api::{Quantity, Value};
use orrery_sim::Duration;

const UNKNOWN: &str = "not simulated in /configz";

pub(super) fn page(config: &Config) -> Value {
    let options = &config.options;
    let (shutdown, critical_shutdown) = options.shutdown_grace;
    let servers = options.cluster_dns.split(',').filter(|it| !it.is_empty());
    let eviction = Value::map([
        ("imagefs.available", threshold(options.imagefs_available)),
        ("memory.available", threshold(options.memory_available)),
        ("nodefs.available", threshold(options.nodefs_available)),
    ]);
    let mut settings = Value::map([
        ("allowedUnsafeSysctls", options.unsafe_sysctls.iter().cloned().map(Value::from).collect()),
        ("apiVersion", "kubelet.config.k8s.io/v1beta1".into()),
        ("clusterDNS", servers.map(Value::from).collect()),
        ("clusterDomain", options.cluster_domain.clone().into()),
        ("evictionHard", eviction),
        ("evictionPressureTransitionPeriod", duration(options.pressure_transition)),
        ("kind", "KubeletConfiguration".into()),
        ("maxPods", Value::Int(config.capacity.get("pods").map_or(0, Quantity::value))),
        ("shutdownGracePeriod", duration(shutdown)),
        ("shutdownGracePeriodCriticalPods", duration(critical_shutdown)),
        ("singleProcessOOMKill", Value::Bool(options.single_process_oom_kill)),
    ]);
    for key in configuration_keys().entries() {
        let setting = settings.entry_path(&key.name().split('.').collect::<Vec<_>>());
        if setting.is_null() {
            *setting = UNKNOWN.into();
        }
    }
    Value::map([("kubeletconfig", settings)])
}

fn threshold(threshold: Threshold) -> Value {
    match threshold {
        Threshold::Amount(amount) => amount.to_string().into(),
        Threshold::Percent(share) => format!("{share}%").into(),
    }
}

fn duration(duration: Duration) -> Value {
    go_duration(duration).into()
}
