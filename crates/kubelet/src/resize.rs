//! Pods that are to have other resources while they run.
//!
//! Models pkg/kubelet/allocation/allocation_manager.go, and computePodResizeAction of
//! kuberuntime_manager.go. Invariant: the pod of a worker has the resources that the node has
//! granted; what is wanted beyond that is kept here until there is room.

use std::cmp::Reverse;
use std::sync::Arc;

use super::admission::{self, Refusal, Requests};
use super::agent::Kubelet;
use super::container::{all, amounts, extras};
use super::host::{Host, Out};
use super::status;
use super::worker::PodWorker;
use orrery_api::codec::Codec;
use orrery_api::qos::QosClass;
use orrery_api::types::{Container, Pod, PodCondition, PodSpec, ResourceRequirements, Uid};
use orrery_api::{List, Str, Timestamp, Typed, Value};
use orrery_sim::{SharedSort, Time};

/// What the status says while a wish waits.
const PENDING: &str = "PodResizePending";
/// What the status says while containers get what was granted.
const IN_PROGRESS: &str = "PodResizeInProgress";

/// How far a pod is on its way to other resources.
#[derive(Clone, Default, Debug)]
pub struct Resizing {
    /// The spec with the resources that are wanted, while the node has not granted them.
    pub wanted: Option<Arc<PodSpec>>,
    /// The spec with the resources that containers have, until they have those that were granted.
    actual: Option<Arc<PodSpec>>,
    /// What the status says of it.
    pub conditions: Vec<PodCondition>,
}

impl Resizing {
    fn condition(&self, kind: &str) -> Option<&PodCondition> {
        self.conditions.iter().find(|condition| condition.kind == kind)
    }

    fn say(&mut self, kind: &'static str, about: (&'static str, Str), generation: i64, now: Time) {
        let (reason, message) = about;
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
    /// The pod as it has become, with the resources it had: others have to be granted first.
    pub(super) fn hold_resources(&mut self, pod: Typed<Pod>) -> Typed<Pod> {
        let is_known = pod.meta().generation == self.pod.meta().generation;
        if is_known && self.resizing.wanted.is_none() {
            return pod;
        }
        let held = with_resources_of(&pod.spec, &self.pod.spec);
        if held == *pod.spec {
            self.resizing.wanted = None;
            self.resizing.conditions.retain(|condition| condition.kind != PENDING);
            return pod;
        }
        self.resizing.wanted = Some(pod.spec.clone());
        pod.with(|pod| pod.spec = held.into())
    }

    /// Whose wish comes first when several wait. Models sortPendingResizes.
    pub(super) fn resize_order(&self) -> impl Ord + use<> {
        let spec = &self.pod.spec;
        let wanted = self.resizing.wanted.as_deref().unwrap_or(spec);
        let grows = Requests::of(wanted).exceeds(Requests::of(spec));
        let since = self.resizing.condition(PENDING).and_then(|c| c.last_transition_time);
        let since = since.map(Timestamp::time);
        (grows, Reverse(spec.priority), QosClass::of(spec), since.is_none(), since)
    }

    /// The node grants the resources that are wanted.
    pub(super) fn grant_resources(&mut self, host: &mut Host, out: &mut Out) {
        let Some(wanted) = self.resizing.wanted.take() else { return };
        let now = out.now();
        let before = self.pod.spec.clone();
        self.resizing.actual.get_or_insert(before);
        self.pod = self.pod.with(|pod| pod.spec = wanted);
        let generation = self.pod.meta().generation;
        self.resizing.conditions.clear();
        self.resizing.say(IN_PROGRESS, Default::default(), generation, now);
        let text = format!("Pod resize started: {}", summary(&self.pod.spec, generation, ""));
        host.normal(out, &self.reference(), "ResizeStarted", text);
        self.request_sync(now);
        self.on_wake(host, out);
    }

    /// The node has no room for the resources that are wanted, for now.
    pub(super) fn defer_resources(&mut self, (_, why): Refusal, host: &mut Host, out: &mut Out) {
        let Some(wanted) = self.resizing.wanted.clone() else { return };
        let generation = self.pod.meta().generation;
        let before = self.resizing.condition(PENDING);
        let is_new = before.is_none_or(|before| before.observed_generation != generation);
        if before.is_some_and(|before| before.message == why) && !is_new {
            return;
        }
        if is_new {
            let summary = summary(&wanted, generation, &why);
            let text = format!("Pod resize Deferred: {summary}");
            host.warning(out, &self.reference(), "ResizeDeferred", text);
        }
        self.resizing.say(PENDING, ("Deferred", why.into()), generation, out.now());
        self.update_status(host, out);
    }

    /// Gives containers what was granted, and names those that have to be started anew for it.
    pub(super) fn resize_containers(&mut self, host: &Host) -> Vec<usize> {
        let Some(actual) = self.resizing.actual.take() else { return Vec::new() };
        // The status is to say that it is done.
        self.pass.is_wanted = true;
        let spec = self.pod.spec.clone();
        let runtime = host.runtime.pod(self.uid());
        self.amounts = amounts(&spec);
        let mut outdated = Vec::new();
        for (at, container) in all(&spec).enumerate() {
            let before = all(&actual).find(|before| before.name == container.name);
            let Some(before) = before.filter(|b| b.resources != container.resources) else {
                continue;
            };
            self.memory[at].extras = extras(container);
            let runs = runtime.is_some_and(|runtime| runtime.is_running(&container.name));
            if runs && needs_restart(container, &before.resources) {
                outdated.push(at);
            }
        }
        outdated
    }

    /// Notes that all containers have what was granted, if they have since the last pass.
    pub(super) fn finish_resize(&mut self, host: &mut Host, out: &mut Out) {
        if self.resizing.actual.is_some() {
            return;
        }
        let Some(condition) = self.resizing.condition(IN_PROGRESS) else { return };
        let summary = summary(&self.pod.spec, condition.observed_generation, "");
        self.resizing.conditions.retain(|condition| condition.kind != IN_PROGRESS);
        let text = format!("Pod resize completed: {summary}");
        host.normal(out, &self.reference(), "ResizeCompleted", text);
    }

    /// Whether it waits for resources.
    pub(super) fn waits_for_resources(&self) -> bool {
        self.resizing.wanted.is_some()
            && self.is_active()
            && !status::is_terminal(&self.report.status().phase)
    }
}

impl Kubelet {
    /// Grants the resources that pods wait for, as far as there is room. Models
    /// retryPendingResizes.
    pub(super) fn grant_resizes(&mut self, out: &mut Out) {
        let mut waiting = Vec::new();
        for uid in std::mem::take(&mut self.resizing) {
            let worker = self.workers.get(&uid).filter(|worker| worker.waits_for_resources());
            waiting.extend(worker.map(|worker| (worker.resize_order(), uid)));
        }
        waiting.shared_sort();
        for (_, uid) in waiting {
            match self.refusal_to_resize(uid) {
                None => self.work(uid, out, PodWorker::grant_resources),
                Some(why) => {
                    self.resizing.insert(uid);
                    self.work(uid, out, |worker, host, out| worker.defer_resources(why, host, out));
                }
            }
        }
    }

    /// Why the node has no room for what a pod wants beside all others.
    fn refusal_to_resize(&self, uid: Uid) -> Option<Refusal> {
        let node = self.agent.node()?;
        let wanted = self.workers.get(&uid)?.resizing.wanted.clone()?;
        let others = self.workers.iter().filter(|(other, _)| **other != uid);
        let others = others.filter(|(_, worker)| worker.is_active());
        let others: Vec<&PodSpec> = others.map(|(_, worker)| &*worker.pod.spec).collect();
        admission::check(&wanted, (node.meta(), node), &others).err()
    }
}

/// Whether a container has to be started anew to get what it is to have.
fn needs_restart(container: &Container, before: &ResourceRequirements) -> bool {
    let now = &container.resources;
    let differs = |name: &str| {
        before.requests.get(name) != now.requests.get(name)
            || before.limits.get(name) != now.limits.get(name)
    };
    container
        .resize_policy
        .iter()
        .any(|policy| policy.restart_policy == "RestartContainer" && differs(&policy.resource_name))
}

/// `spec` with the resources of `old`, for the pod and for each container that `old` knows.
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

/// What events say of the resources of all containers. Models events/resize.go.
fn summary(spec: &PodSpec, generation: i64, error: &str) -> String {
    let list = |containers: &[Container]| {
        let one = |container: &Container| {
            let (name, resources) = (&container.name, container.resources.dump().to_json());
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
