//! The kernel OOM killer: kills containers when the machine runs out of memory before the kubelet
//! can evict a pod.
//!
//! Models mm/oom_kill.c oom_badness with the adjustments of pkg/kubelet/qos/policy.go, and the
//! kubelet's OOM watcher. Departure: the check runs with the kubelet's eviction check.

use super::container::all_containers;
use super::cri::{self, Note};
use super::node::node_reference;
use super::node_context::Out;
use super::static_pods::KILLED;
use super::sync_loop::Kubelet;
use super::{Config, Used};
use orrery_api::types::{Container, Pod, ResourceList};
use orrery_images::{self as images, usage};
use orrery_sim::SharedSort;

/// Returns a container's `oom_score_adj`.
pub(crate) fn oom_score_adj(pod: &Pod, container: &Container, config: &Config) -> i64 {
    const CRITICAL: i32 = 2_000_001_000;
    match pod.status.qos_class.as_str() {
        _ if pod.spec.priority.is_some_and(|priority| priority >= CRITICAL) => -997,
        "Guaranteed" => -997,
        "BestEffort" => 1000,
        _ => {
            let amount = |list: &ResourceList| list.get("memory").map_or(0, |it| it.value());
            let request = amount(&container.resources.requests);
            let capacity = amount(&config.capacity);
            (1000 - request.saturating_mul(1000) / capacity.max(1)).clamp(3, 999)
        }
    }
}

/// Returns the OOM score: thousandths of the machine's memory plus the adjustment. The highest is
/// killed first.
fn oom_score(bytes: u64, oom_score_adj: i64, memory: u64) -> i64 {
    (bytes.saturating_mul(1000) / memory) as i64 + oom_score_adj
}

impl Kubelet {
    /// Kills containers until the rest fit into `memory` bytes, and returns their usage.
    /// Memory-backed volumes outlive a process, so they are left to eviction.
    pub(super) fn kill_by_score(
        &mut self,
        mut used: Vec<Used>,
        memory: u64,
        out: &mut Out,
    ) -> Vec<Used> {
        let mut running = Vec::new();
        for worker in self.workers.values().filter(|worker| !worker.is_process) {
            for (at, container) in all_containers(&worker.pod.spec).enumerate() {
                let is_match =
                    |it: &Used| it.pod == worker.about.pod && container.name == it.container;
                let stress = usage::Stress::of(container).map_or(0, |it| it.bytes);
                let limit = container.resources.limits.get("memory").filter(|it| it.value() > 0);
                let limit = limit.map_or(u64::MAX, |it| it.value().unsigned_abs());
                let overridden =
                    used.iter().find(|it| is_match(it) && worker.may_override_memory(&self.host));
                let bytes =
                    overridden.map_or(stress + usage::memory_of(&container.image), |it| it.memory);
                let bytes = limit.min(bytes);
                let oom_score_adj = oom_score_adj(&worker.pod, container, &self.host.config);
                let found = (oom_score(bytes, oom_score_adj, memory), worker.clone(), at, bytes);
                running.extend(used.iter().any(is_match).then_some(found));
            }
        }
        running.shared_sort_by_key(|(oom_score, ..)| *oom_score);
        let mut total = running.iter().map(|(.., bytes)| *bytes).fold(0, u64::saturating_add);
        while let Some((_, worker, at, bytes)) = running.pop().filter(|_| total > memory) {
            total -= bytes;
            let container = super::worker::container_at(&worker.pod.spec, at);
            used.retain(|it| it.pod != worker.about.pod || container.name != it.container);
            let program = images::argv(container, &[]).into_iter().next().unwrap_or_default();
            let run = self.host.runtime.pod(worker.uid()).and_then(|it| it.latest(&container.name));
            let pid = run.and_then(|run| Some(cri::pid(&run.id.to_string(), run.times()?.0)));
            let pid = pid.unwrap_or_default();
            let message = format!("System OOM encountered, victim process: {program}, pid: {pid}");
            self.host.warning(out, &node_reference(&self.host), "SystemOOM", message);
            let note = Note { reason: "OOMKilled", ..Note::default() };
            self.host.runtime.set_note(worker.uid(), &container.name, note);
            self.update_worker(worker.uid(), out, |worker, host, out| {
                worker.exit_containers(at..at + 1, KILLED, host, out)
            });
        }
        used
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_api::Codec;
    use orrery_api::types::{PodSpec, PodStatus};
    use orrery_manifest::parse_json;

    #[test]
    fn adjustments_are_the_documented_ones() {
        // The machine has 8Gi of memory.
        for (class, request, priority, expected) in [
            ("Guaranteed", "1Gi", 0, -997),
            ("BestEffort", "0", 0, 1000),
            ("Burstable", "2Gi", 0, 750),
            ("Burstable", "0", 0, 999),
            ("Burstable", "8Gi", 0, 3),
            ("BestEffort", "0", 2_000_001_000, -997),
        ] {
            let text = format!(r#"{{"resources": {{"requests": {{"memory": "{request}"}}}}}}"#);
            let spec = PodSpec::load(&orrery_api::Value::map([("priority", priority.into())]));
            let status = PodStatus { qos_class: class.into(), ..PodStatus::default() };
            let pod = Pod { spec: spec.into(), status: status.into() };
            let container = Container::load(&parse_json(&text).unwrap());
            let config = crate::tests::config("n");
            assert_eq!(oom_score_adj(&pod, &container, &config), expected, "{class} {request}");
        }
    }

    #[test]
    fn a_small_best_effort_container_is_killed_before_a_large_guaranteed_one() {
        let order = [(10, 1000), (300, 700), (100, 700), (990, -997)];
        assert!(order.map(|(bytes, it)| oom_score(bytes, it, 1000)).is_sorted_by(|a, b| a > b));
    }
}
