//! Cgroups: the limits of a container, as it reads them in `/sys/fs/cgroup`.
//!
//! Models pkg/kubelet/kuberuntime calculateLinuxResources, and runc's conversion to cgroup v2.

use orrery_api::resources::pod_limits;
use orrery_api::types::{Container, PodSpec};
use orrery_api::{Quantity, Str};

/// The memory in bytes without which runc cannot even start a process, and its message then.
pub(crate) const RUNC_MEMORY: u64 = 1 << 20;
pub(crate) const INIT_KILLED: &str = "container init was OOM-killed (memory limit too low?)";

/// Returns a container's limits in millicores and bytes. The pod's apply where it has none.
pub(crate) fn limits(pod: &PodSpec, container: &Container) -> [Option<u64>; 2] {
    let limit = |name: &str, amount: fn(Quantity) -> i64| {
        let own = container.resources.limits.get(name).filter(|limit| !limit.is_zero());
        let limit = own.or_else(|| pod.resources.as_ref()?.limits.get(name))?;
        u64::try_from(amount(limit)).ok().filter(|amount| *amount > 0)
    };
    [limit("cpu", Quantity::milli_value), limit("memory", Quantity::value)]
}

/// Returns the memory limit of a pod's cgroup, which it has only if all its containers have one.
pub(crate) fn pod_memory_limit(pod: &PodSpec) -> Option<u64> {
    let mut containers = pod.init_containers.iter().chain(pod.containers.iter());
    let is_limited = containers.all(|container| limits(pod, container)[1].is_some());
    is_limited.then(|| pod_limits(pod).get("memory")?.value().try_into().ok())?
}

/// Returns the paths and contents of a container's cgroup files.
pub(crate) fn files(pod: &PodSpec, container: &Container) -> Vec<(Str, Str)> {
    let [cpu, memory] = limits(pod, container);
    let shown = |limit: Option<u64>| limit.map_or("max".to_owned(), |limit| limit.to_string());
    let request = container.resources.requests.get("cpu").map(|it| it.milli_value().unsigned_abs());
    let shares = (request.or(cpu).unwrap_or(0).saturating_mul(1024) / 1000).clamp(2, 262_144);
    let files = [
        ("cgroup.controllers", "cpuset cpu io memory hugetlb pids".to_owned()),
        ("cpu.max", shown(cpu.map(|milli| milli.max(10).saturating_mul(100))) + " 100000"),
        ("cpu.weight", (1 + (shares - 2) * 9999 / 262_142).to_string()),
        ("memory.max", shown(memory)),
    ];
    files.map(|(name, text)| (format!("/sys/fs/cgroup/{name}").into(), (text + "\n").into())).into()
}
