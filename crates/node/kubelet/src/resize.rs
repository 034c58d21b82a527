//! In-place pod resize.
//!
//! Models pkg/kubelet/allocation/allocation_manager.go, and computePodResizeAction of
//! kuberuntime_manager.go. Invariant: a worker's pod has the allocated resources; the desired
//! resources are kept here until they fit on the node.

use std::cmp::Reverse;
use std::sync::Arc;

use super::admission::{self, Rejection, Requests};
use super::cgroups;
use super::container::{all_containers, pod_resource_status, status_fields};
use super::node_context::{NodeContext, Out};
use super::status;
use super::sync_loop::Kubelet;
use super::worker::PodWorker;
use orrery_api::codec::Codec;
use orrery_api::qos::QosClass;
use orrery_api::types::{Container, Pod, PodCondition, PodSpec, ResourceRequirements, Uid};
use orrery_api::{List, Str, Timestamp, Typed, Value};
use orrery_sim::{SharedSort, Time};

/// The condition type while a resize waits for allocation.
const PENDING: &str = "PodResizePending";
/// The condition type while allocated resources are being applied.
const IN_PROGRESS: &str = "PodResizeInProgress";

/// The progress of a pod's resize.
#[derive(Clone, Default, Debug)]
pub(crate) struct ResizeState {
    /// The spec with the desired resources, until they are allocated.
    pub desired: Option<Arc<PodSpec>>,
    /// The spec with the containers' actual resources, until the allocated ones are applied.
    actual: Option<Arc<PodSpec>>,
    /// The resize conditions for the pod's status.
    pub conditions: Vec<PodCondition>,
}

impl ResizeState {
    fn condition(&self, kind: &str) -> Option<&PodCondition> {
        self.conditions.iter().find(|condition| condition.kind == kind)
    }

    fn set_condition(
        &mut self,
        kind: &'static str,
        detail: (&'static str, Str),
        generation: i64,
        now: Time,
    ) {
        let (reason, message) = detail;
        let since = self.condition(kind).and_then(|condition| condition.last_transition_time);
        self.conditions.retain(|condition| condition.kind != kind);
        self.conditions.push(PodCondition {
            kind: Str::new_static(kind),
            status: Str::new_static("True"),
            reason: Str::new_static(reason),
            message,
            observed_generation: generation,
            last_probe_time: Some(Timestamp::at(now)),
            last_transition_time: since.or(Some(Timestamp::at(now))),
            ..PodCondition::default()
        });
    }
}

impl PodWorker {
    /// Returns the updated pod with its previously allocated resources, and stores any change to
    /// them as desired.
    pub(super) fn keep_allocated_resources(&mut self, pod: Typed<Pod>) -> Typed<Pod> {
        let is_same_generation = pod.meta().generation == self.pod.meta().generation;
        if is_same_generation && self.resizing.desired.is_none() {
            return pod;
        }
        let held = with_resources_of(&pod.spec, &self.pod.spec);
        if held == *pod.spec {
            self.resizing.desired = None;
            self.resizing.conditions.retain(|condition| condition.kind != PENDING);
            return pod;
        }
        self.resizing.desired = Some(pod.spec.clone());
        pod.with(|pod| pod.spec = held.into())
    }

    /// Returns the sort key among pending resizes. Models sortPendingResizes.
    pub(super) fn resize_order(&self) -> impl Ord + use<> {
        let spec = &self.pod.spec;
        let desired = self.resizing.desired.as_deref().unwrap_or(spec);
        let grows = Requests::of(desired).exceeds(Requests::of(spec));
        let since = self.resizing.condition(PENDING).and_then(|c| c.last_transition_time);
        let since = since.map(Timestamp::time);
        (grows, Reverse(spec.priority), QosClass::of(spec), since.is_none(), since)
    }

    /// Allocates the desired resources and requests a sync.
    pub(super) fn allocate_resources(&mut self, host: &mut NodeContext, out: &mut Out) {
        let Some(desired) = self.resizing.desired.take() else { return };
        let now = out.now();
        let before = self.pod.spec.clone();
        self.resizing.actual.get_or_insert(before);
        self.pod = self.pod.with(|pod| pod.spec = desired);
        let generation = self.pod.meta().generation;
        self.resizing.conditions.clear();
        self.resizing.set_condition(IN_PROGRESS, Default::default(), generation, now);
        let text = format!("Pod resize started: {}", summary(&self.pod.spec, generation, ""));
        host.normal(out, &self.reference(), "ResizeStarted", text);
        self.request_sync(now);
        self.on_wake(host, out);
    }

    /// Marks the resize as deferred because it does not fit on the node.
    pub(super) fn defer_resize(
        &mut self,
        (_, message): Rejection,
        host: &mut NodeContext,
        out: &mut Out,
    ) {
        let Some(desired) = self.resizing.desired.clone() else { return };
        let generation = self.pod.meta().generation;
        let before = self.resizing.condition(PENDING);
        let is_new = before.is_none_or(|before| before.observed_generation != generation);
        if before.is_some_and(|before| before.message == message) && !is_new {
            return;
        }
        if is_new {
            let summary = summary(&desired, generation, &message);
            let text = format!("Pod resize Deferred: {summary}");
            host.warning(out, &self.reference(), "ResizeDeferred", text);
        }
        self.resizing.set_condition(PENDING, ("Deferred", message.into()), generation, out.now());
        self.update_status(host, out);
    }

    /// Applies the allocated resources, and returns the indices of the containers that must
    /// restart.
    pub(super) fn resize_containers(&mut self, host: &mut NodeContext, now: Time) -> Vec<usize> {
        let Some(actual) = self.resizing.actual.take() else { return Vec::new() };
        // Another sync must report the completion.
        self.sync_state.is_requested = true;
        let spec = self.pod.spec.clone();
        self.resource_status = pod_resource_status(&spec);
        let mut outdated = Vec::new();
        for (at, container) in all_containers(&spec).enumerate() {
            host.runtime.with_interpreter(self.uid(), now, |inside, _| {
                let files = cgroups::files(&spec, container);
                inside.resize(&container.name, cgroups::limits(&spec, container), files);
            });
            let before = all_containers(&actual).find(|before| before.name == container.name);
            let Some(before) = before else { continue };
            let limits = [cgroups::limits(&actual, before), cgroups::limits(&spec, container)];
            if before.resources == container.resources && limits[0] == limits[1] {
                continue;
            }
            self.caches[at].status_fields = status_fields(&spec, container);
            let runs = host
                .runtime
                .pod(self.uid())
                .is_some_and(|runtime| runtime.is_running(&container.name));
            if runs && needs_restart(container, &before.resources, limits) {
                outdated.push(at);
            }
        }
        outdated
    }

    /// Completes a resize whose resources an earlier sync has applied.
    pub(super) fn finish_resize(&mut self, host: &mut NodeContext, out: &mut Out) {
        if self.resizing.actual.is_some() {
            return;
        }
        let Some(condition) = self.resizing.condition(IN_PROGRESS) else { return };
        let summary = summary(&self.pod.spec, condition.observed_generation, "");
        self.resizing.conditions.retain(|condition| condition.kind != IN_PROGRESS);
        let text = format!("Pod resize completed: {summary}");
        host.normal(out, &self.reference(), "ResizeCompleted", text);
    }

    pub(super) fn has_pending_resize(&self) -> bool {
        self.resizing.desired.is_some()
            && self.is_active()
            && !status::is_terminal(&self.status_tracker.status().phase)
    }
}

impl Kubelet {
    /// Allocates the pending resizes that fit and defers the rest. Models retryPendingResizes.
    pub(super) fn retry_pending_resizes(&mut self, out: &mut Out) {
        let mut waiting = Vec::new();
        for uid in std::mem::take(&mut self.resizing) {
            let worker = self.workers.get(&uid).filter(|worker| worker.has_pending_resize());
            waiting.extend(worker.map(|worker| (worker.resize_order(), uid)));
        }
        waiting.shared_sort();
        for (_, uid) in waiting {
            match self.resize_rejection(uid) {
                None => self.update_worker(uid, out, PodWorker::allocate_resources),
                Some(message) => {
                    self.resizing.insert(uid);
                    self.update_worker(uid, out, |worker, host, out| {
                        worker.defer_resize(message, host, out)
                    });
                }
            }
        }
    }

    /// Returns the rejection if a pod's desired resources do not fit alongside the other pods.
    fn resize_rejection(&self, uid: Uid) -> Option<Rejection> {
        let node = self.agent.node()?;
        let desired = self.workers.get(&uid)?.resizing.desired.clone()?;
        let others = self.workers.iter().filter(|(other, _)| **other != uid);
        let others = others.filter(|(_, worker)| worker.is_active());
        let others: Vec<&PodSpec> = others.map(|(_, worker)| &*worker.pod.spec).collect();
        admission::check(&desired, (node.meta(), node), &others).err()
    }
}

/// Returns whether the container's `resizePolicy` requires a restart for the changed resources.
/// Its old and new limits of CPU and memory may be the pod's.
fn needs_restart(
    container: &Container,
    before: &ResourceRequirements,
    [old, new]: [[Option<u64>; 2]; 2],
) -> bool {
    let differs = |name: &str| {
        let at = usize::from(name == "memory");
        before.requests.get(name) != container.resources.requests.get(name) || old[at] != new[at]
    };
    container
        .resize_policy
        .iter()
        .any(|policy| policy.restart_policy == "RestartContainer" && differs(&policy.resource_name))
}

/// Returns `spec` with the pod-level and container resources of `old`. New containers keep their
/// own.
fn with_resources_of(spec: &PodSpec, old: &PodSpec) -> PodSpec {
    let held = |new: &[Container], old: &[Container]| -> List<Container> {
        let hold = |container: &Container| {
            let before = old.iter().find(|before| before.name == container.name);
            let mut held = container.clone();
            if let Some(before) = before.filter(|b| b.resources != container.resources) {
                held.resources = before.resources.clone();
            }
            held
        };
        new.iter().map(hold).collect()
    };
    let mut all = PodSpec {
        containers: held(&spec.containers, &old.containers),
        init_containers: held(&spec.init_containers, &old.init_containers),
        ..spec.clone()
    };
    if all.resources != old.resources {
        all.resources = old.resources.clone();
    }
    all
}

/// Formats the resources of all containers for resize events. Models events/resize.go.
fn summary(spec: &PodSpec, generation: i64, error: &str) -> String {
    let list = |containers: &[Container]| {
        let one = |container: &Container| {
            let name = &container.name;
            let resources = container.resources.dump().to_json();
            format!(
                "{{\"name\":{},\"resources\":{resources}}}",
                Value::from(name.as_str()).to_json()
            )
        };
        containers.iter().map(one).collect::<Vec<_>>().join(",")
    };
    let mut parts = Vec::new();
    for (name, containers) in
        [("initContainers", &spec.init_containers), ("containers", &spec.containers)]
    {
        if !containers.is_empty() {
            parts.push(format!("\"{name}\":[{}]", list(containers)));
        }
    }
    parts.push(format!("\"generation\":{generation}"));
    if !error.is_empty() {
        parts.push(format!("\"error\":{}", Value::from(error).to_json()));
    }
    format!("{{{}}}", parts.join(","))
}
