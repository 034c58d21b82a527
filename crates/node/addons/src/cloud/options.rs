//! The options of cluster-autoscaler: its flags, and the annotations that pods set them with.

use super::ANNOTATION_PREFIX;
use crate::flags::Flags;
use orrery_api::types::Pod;
use orrery_api::{Key, Object, Typed, parse_duration};
use orrery_sim::{Duration, Time};

/// The honored flags.
#[derive(Clone, Debug)]
pub(super) struct Options {
    pub scan_interval: Duration,
    /// The minimum and maximum size of the node group, if `--nodes` gives them.
    pub group_size: Option<(usize, usize)>,
    /// The maximum number of nodes in the cluster; 0 for any.
    pub max_nodes_total: usize,
    pub backoff: Duration,
    pub max_provision_time: Duration,
    pub scales_down: bool,
    pub unneeded_time: Duration,
    pub delay_after_add: Duration,
    pub utilization_threshold: f64,
    pub max_eviction_time: Duration,
    pub taints_candidates: bool,
    /// The status ConfigMap, if it is written.
    pub status: Option<Key>,
    new_pod_delay: Duration,
    priority_cutoff: i64,
    skips_system_pods: bool,
    skips_local_storage: bool,
    pub error: Option<(String, i32)>,
}

/// Returns a cluster-autoscaler annotation; empty if absent.
pub(super) fn annotation<'a>(object: &'a Object, name: &str) -> &'a str {
    object.meta().annotation(&format!("{ANNOTATION_PREFIX}{name}")).unwrap_or_default()
}

impl Options {
    pub(super) fn read(mut flags: Flags) -> Self {
        let name = flags.text("status-config-map-name", "cluster-autoscaler-status");
        let status = Key::new(&flags.text("namespace", "kube-system"), &name);
        let nodes = flags.text("nodes", "");
        let mut sizes = nodes.split(':').map_while(|size| size.parse().ok());
        Self {
            scan_interval: flags.duration("scan-interval", 10).max(Duration::from_secs(1)),
            group_size: sizes.next().zip(sizes.next()),
            max_nodes_total: flags.number("max-nodes-total", 0),
            backoff: flags.duration("initial-node-group-backoff-duration", 300),
            max_provision_time: flags.duration("max-node-provision-time", 900),
            scales_down: flags.is_on("scale-down-enabled", true),
            unneeded_time: flags.duration("scale-down-unneeded-time", 600),
            delay_after_add: flags.duration("scale-down-delay-after-add", 600),
            utilization_threshold: flags.number("scale-down-utilization-threshold", 0.5),
            max_eviction_time: flags.duration("max-pod-eviction-time", 120),
            taints_candidates: flags.number("max-bulk-soft-taint-count", 10usize) > 0,
            status: flags.is_on("write-status-configmap", true).then_some(status),
            new_pod_delay: flags.duration("new-pod-scale-up-delay", 0),
            priority_cutoff: flags.number("expendable-pods-priority-cutoff", -10),
            skips_system_pods: flags.is_on("skip-nodes-with-system-pods", true),
            skips_local_storage: flags.is_on("skip-nodes-with-local-storage", true),
            error: flags.error,
        }
    }

    /// Returns whether a pod's priority is too low to cause a scale-up or to prevent a scale-down.
    pub(super) fn is_expendable(&self, pod: &Typed<Pod>) -> bool {
        pod.spec.priority.is_some_and(|priority| i64::from(priority) < self.priority_cutoff)
    }

    /// Returns whether a pod is old enough to cause a scale-up.
    pub(super) fn is_old_enough(&self, pod: &Typed<Pod>, now: Time) -> bool {
        let own =
            parse_duration(annotation(pod.object(), "pod-scale-up-delay")).unwrap_or_default();
        let created = pod.meta().creation_timestamp.map(|at| at.time()).unwrap_or_default();
        now.since(created) >= own.max(self.new_pod_delay)
    }

    /// Returns whether a pod is safe to evict. Unless its annotation decides, it must have a
    /// controller, use no local storage, and be outside `kube-system` or have a disruption budget.
    pub(super) fn is_safe_to_evict(&self, pod: &Typed<Pod>, has_budget: bool) -> bool {
        if let choice @ ("true" | "false") = annotation(pod.object(), "safe-to-evict") {
            return choice == "true";
        }
        let safe_volumes = annotation(pod.object(), "safe-to-evict-local-volumes");
        let has_local_storage = pod.spec.volumes.iter().any(|volume| {
            let directory = volume.at("emptyDir");
            let is_on_disk = !directory.is_null() && directory.at("medium").text() != "Memory";
            (is_on_disk || !volume.at("hostPath").is_null())
                && !safe_volumes.split(',').any(|name| name == volume.at("name").text())
        });
        let is_system = pod.namespace() == "kube-system" && !has_budget;
        let is_kept =
            is_system && self.skips_system_pods || has_local_storage && self.skips_local_storage;
        pod.meta().controller().is_some() && !is_kept
    }
}
