//! Pod status generation: container statuses, phase and conditions.
//!
//! Models pkg/kubelet/kubelet_pods.go (generateAPIPodStatus, getPhase,
//! convertToAPIContainerStatuses), pkg/kubelet/status/generate.go and status_manager.go.
//!
//! Invariant: pure; the same spec, runtime and worker state give the same status.

use super::container::{ContainerCache, first_ephemeral, is_sidecar};
use super::cri::{self, PodRuntime, Run};
use super::go_format::go_list;
use super::phase::phase;
use super::pod_actions;
use orrery_api::codec::Rest;
use orrery_api::restarts::could_restart_all;
use orrery_api::types::{
    Container, ContainerState, ContainerStateRunning, ContainerStateTerminated,
    ContainerStateWaiting, ContainerStatus, HostIp, ObjectMeta, Pod, PodCondition, PodSpec,
    PodStatus,
};
use orrery_api::{List, Str, Timestamp, quote};
use orrery_sim::{SharedSort, Time};

/// The conditions that the kubelet owns. Models pkg/kubelet/types PodConditionByKubelet.
const KUBELET_CONDITIONS: [&str; 5] =
    ["PodReadyToStartContainers", "Initialized", "Ready", "ContainersReady", "PodScheduled"];

/// The reason of a container that was removed by a RestartAllContainers rule.
pub(crate) const RESTARTING_ALL: &str = "RestartingAllContainers";
/// The message for `RESTARTING_ALL`.
const RESTARTING_ALL_MESSAGE: &str =
    "The container is removed because RestartAllContainers in place";

/// The condition type of pods that have a RestartAllContainers rule.
const ALL_RESTARTING: &str = "AllContainersRestarting";

/// Other status fields that the kubelet does not own.
const FOREIGN_FIELDS: [&str; 3] = [
    "extendedResourceClaimStatus",
    "nodeAllocatableResourceClaimStatuses",
    "resourceClaimStatuses",
];

/// The inputs that a pod status is generated from.
#[derive(Clone, Copy)]
pub(crate) struct PodStatusInputs<'a> {
    pub meta: &'a ObjectMeta,
    /// The pod from the API, or a static pod's manifest.
    pub pod: &'a Pod,
    /// The pod's state in the runtime.
    pub runtime: Option<&'a PodRuntime>,
    /// The worker's state for each container, init containers first.
    pub caches: &'a [ContainerCache],
    /// The previous status.
    pub old: &'a PodStatus,
    /// The sandbox's IP address, if it has one.
    pub address: Option<&'a Str>,
    pub host_ips: &'a List<HostIp>,
    /// True if no container will restart, regardless of the restart policy.
    pub is_terminating: bool,
    pub is_static: bool,
    /// The reason and message of a pod-level failure, such as an eviction.
    pub failure: Option<&'a (&'static str, Str)>,
    /// The resize conditions.
    pub resizing: &'a [PodCondition],
    /// The pod-level resource fields.
    pub resource_status: &'a Rest,
}

/// Generates a pod's status at `now`. Models generateAPIPodStatus.
pub(crate) fn generate(inputs: PodStatusInputs<'_>, now: Time) -> PodStatus {
    let spec = &*inputs.pod.spec;
    let mut status = PodStatus { rest: inputs.resource_status.clone(), ..inputs.old.clone() };
    let apps = spec.init_containers.len();
    let ephemeral = first_ephemeral(spec);
    let old = inputs.old;
    status.init_container_statuses =
        container_statuses(inputs, (0, &spec.init_containers), &old.init_container_statuses);
    status.container_statuses =
        container_statuses(inputs, (apps, &spec.containers), &old.container_statuses);
    status.ephemeral_container_statuses = container_statuses(
        inputs,
        (ephemeral, &spec.ephemeral_containers),
        &old.ephemeral_container_statuses,
    );
    let inits = &status.init_container_statuses;
    let apps = &status.container_statuses;
    let mut phase = phase(spec, inits, apps, inputs.is_terminating && !inputs.is_static);
    if let Some((reason, message)) = inputs.failure {
        (phase, status.reason, status.message) = ("Failed", (*reason).into(), message.clone());
    } else if is_terminal(&inputs.old.phase) {
        // A terminal phase never changes.
        phase = if inputs.old.phase == "Failed" { "Failed" } else { "Succeeded" };
    } else if phase != inputs.old.phase {
        (status.reason, status.message) = (Str::default(), Str::default());
    }
    status.phase = Str::new_static(phase);
    status.observed_generation = inputs.meta.generation;
    status.start_time = status.start_time.or(Some(Timestamp::at(now)));
    status.host_ip = inputs.host_ips.first().map(|host| host.ip.clone()).unwrap_or_default();
    status.host_ips = inputs.host_ips.clone();
    let address = if spec.host_network { Some(&status.host_ip) } else { inputs.address };
    if let Some(address) = address.cloned().filter(|address| *address != status.pod_ip) {
        status.pod_ips = [HostIp { ip: address.clone(), ..HostIp::default() }].into();
        status.pod_ip = address;
    }
    status.conditions = conditions(inputs, &status, now);
    status
}

/// Returns the status of a pod that failed admission. Models kubelet.go rejectPod.
pub(crate) fn rejected(
    meta: &ObjectMeta,
    old: &PodStatus,
    (reason, message): (&str, &str),
    now: Time,
) -> PodStatus {
    PodStatus {
        phase: Str::new_static("Failed"),
        reason: reason.into(),
        message: format!("Pod was rejected: {message}").into(),
        start_time: Some(Timestamp::at(now)),
        observed_generation: meta.generation,
        ..old.clone()
    }
}

/// Returns the final status of a stopped pod. Models status_manager.go TerminatePod.
pub(crate) fn terminated(status: &PodStatus, spec: &PodSpec, is_static: bool) -> PodStatus {
    let mark_unknown = |status: &ContainerStatus| {
        let mut status = status.clone();
        if status.state.terminated.is_none() {
            let terminated = ContainerStateTerminated {
                reason: Str::new_static("ContainerStatusUnknown"),
                message: Str::new_static(
                    "The container could not be located when the pod was terminated",
                ),
                exit_code: 137,
                ..ContainerStateTerminated::default()
            };
            status.state = state_terminated(terminated);
            (status.ready, status.started) = (false, Some(false));
        }
        status
    };
    let mut status = status.clone();
    let any_started = status.container_statuses.iter().any(has_started);
    if spec.init_containers.is_empty() || any_started {
        status.container_statuses = status.container_statuses.iter().map(mark_unknown).collect();
    }
    if !is_static && !is_terminal(&status.phase) {
        status.phase = Str::new_static("Failed");
    }
    status
}

/// Merges the kubelet's status with the fields and conditions in `api` that others own. Models
/// status_manager.go mergePodStatus.
pub(crate) fn merge(api: &PodStatus, local: &PodStatus) -> PodStatus {
    let foreign = api.conditions.iter().filter(is_foreign);
    let ours = local.conditions.iter().filter(|condition| !is_foreign(condition));
    let mut rest = local.rest.clone();
    for name in FOREIGN_FIELDS {
        if let Some(value) = api.rest.get(name) {
            rest.insert(name, value.clone());
        }
    }
    PodStatus {
        conditions: foreign.chain(ours).cloned().collect(),
        nominated_node_name: api.nominated_node_name.clone(),
        qos_class: api.qos_class.clone(),
        rest,
        ..local.clone()
    }
}

pub(crate) fn is_terminal(phase: &str) -> bool {
    phase == "Succeeded" || phase == "Failed"
}

/// Returns the statuses of one container list, which begins at index `first`. Models
/// kubelet_pods.go convertToAPIContainerStatuses.
fn container_statuses(
    inputs: PodStatusInputs<'_>,
    (first, containers): (usize, &[Container]),
    old: &[ContainerStatus],
) -> List<ContainerStatus> {
    let status = |(at, container): (usize, &Container)| {
        let old = old.iter().find(|status| status.name == container.name);
        container_status(inputs, container, first + at, old)
    };
    let mut statuses: Vec<_> = containers.iter().enumerate().map(status).collect();
    // Init containers keep their spec order; the others are sorted by name.
    if first >= inputs.pod.spec.init_containers.len() {
        statuses.shared_sort_by(|a, b| a.name.cmp(&b.name));
    }
    statuses.into()
}

fn container_status(
    inputs: PodStatusInputs<'_>,
    spec: &Container,
    at: usize,
    old: Option<&ContainerStatus>,
) -> ContainerStatus {
    let is_init = at < inputs.pod.spec.init_containers.len();
    let cache = &inputs.caches[at];
    let latest = inputs.runtime.and_then(|runtime| runtime.latest(&spec.name));
    let Some(latest) = latest else { return status_without_instance(inputs, spec, cache, old) };
    let previous = inputs.runtime.and_then(|runtime| runtime.previous(&spec.name));
    let mut status = ContainerStatus {
        name: spec.name.clone(),
        container_id: latest.url.clone(),
        image: latest.image.status_name(),
        image_id: latest.image.id.clone(),
        restart_count: latest.attempt as i32,
        state: state(latest),
        last_state: previous.map(last_state).unwrap_or_default(),
        rest: cache.status_fields.clone(),
        ..ContainerStatus::default()
    };
    let is_running = latest.is_running();
    let prober = cache.prober.as_ref().filter(|prober| prober.container() == latest.id);
    if at >= first_ephemeral(&inputs.pod.spec) {
        // Ephemeral containers are neither probed nor restarted.
        return status;
    }
    let started = is_running && prober.is_none_or(|prober| prober.is_started());
    status.started = Some(started);
    status.ready = if is_init && !is_sidecar(spec) {
        latest.exited().is_some_and(|ending| ending.code == 0)
    } else {
        started && prober.is_none_or(|prober| prober.is_ready())
    };
    let is_waiting = pod_actions::should_start(&inputs.pod.spec, spec, is_init, Some(latest));
    if let Some(waiting) = cache.waiting.as_ref().filter(|_| is_waiting && !inputs.is_terminating) {
        if status.state.terminated.is_some() {
            status.last_state = std::mem::take(&mut status.state);
        }
        status.state = state_waiting(waiting.reason, waiting.message.clone());
    }
    status
}

/// Returns the status of a container that has no instance in the runtime.
fn status_without_instance(
    inputs: PodStatusInputs<'_>,
    spec: &Container,
    cache: &ContainerCache,
    old: Option<&ContainerStatus>,
) -> ContainerStatus {
    let last = inputs.runtime.and_then(|runtime| runtime.last(&spec.name));
    if let Some(last) = last {
        return ContainerStatus {
            name: spec.name.clone(),
            image: spec.image.clone(),
            state: state_waiting(RESTARTING_ALL, Str::new_static(RESTARTING_ALL_MESSAGE)),
            last_state: last_state(last),
            started: Some(false),
            restart_count: last.attempt as i32 + 1,
            rest: cache.status_fields.clone(),
            ..ContainerStatus::default()
        };
    }
    if let Some(old) = old.filter(|old| old.state.terminated.is_some()) {
        return old.clone();
    }
    let has_inits = !inputs.pod.spec.init_containers.is_empty();
    let by_default = if has_inits { "PodInitializing" } else { "ContainerCreating" };
    let (reason, message) = match &cache.waiting {
        Some(waiting) => (waiting.reason, waiting.message.clone()),
        None => (by_default, Str::default()),
    };
    ContainerStatus {
        name: spec.name.clone(),
        image: spec.image.clone(),
        state: state_waiting(reason, message),
        started: Some(false),
        restart_count: old.map_or(0, |old| old.restart_count),
        last_state: old.map(|old| old.last_state.clone()).unwrap_or_default(),
        rest: cache.status_fields.clone(),
        ..ContainerStatus::default()
    }
}

/// Returns the `lastState` for an earlier instance. A removed instance has only a fixed reason and
/// exit code.
fn last_state(container: &cri::Container) -> ContainerState {
    match container.is_removed {
        true => state_terminated(ContainerStateTerminated {
            reason: Str::new_static(RESTARTING_ALL),
            message: Str::new_static(RESTARTING_ALL_MESSAGE),
            exit_code: 137,
            ..ContainerStateTerminated::default()
        }),
        false => state(container),
    }
}

fn state(container: &cri::Container) -> ContainerState {
    match &container.run {
        Run::Created => ContainerState {
            waiting: Some(ContainerStateWaiting::default()),
            ..ContainerState::default()
        },
        Run::Running { started, .. } => ContainerState {
            running: Some(ContainerStateRunning {
                started_at: Some(Timestamp::at(*started)),
                ..ContainerStateRunning::default()
            }),
            ..ContainerState::default()
        },
        Run::Exited { started, ending } => state_terminated(ContainerStateTerminated {
            container_id: container.url.clone(),
            exit_code: ending.code,
            finished_at: Some(Timestamp::at(ending.at)),
            message: orrery_api::bytes::lossy(&container.note.message).as_ref().into(),
            reason: match container.note.reason {
                "" => ending.reason().into(),
                reason => reason.into(),
            },
            started_at: Some(Timestamp::at(*started)),
            ..ContainerStateTerminated::default()
        }),
    }
}

pub(crate) fn state_waiting(reason: &'static str, message: Str) -> ContainerState {
    let waiting = ContainerStateWaiting {
        reason: Str::new_static(reason),
        message,
        ..ContainerStateWaiting::default()
    };
    ContainerState { waiting: Some(waiting), ..ContainerState::default() }
}

pub(crate) fn state_terminated(terminated: ContainerStateTerminated) -> ContainerState {
    ContainerState { terminated: Some(terminated), ..ContainerState::default() }
}

/// Returns whether a container is running or has run.
pub(crate) fn has_started(status: &ContainerStatus) -> bool {
    let state = &status.state;
    let last = &status.last_state;
    state.running.is_some() || state.terminated.is_some() || last.terminated.is_some()
}

/// A condition's status, reason and message.
struct ConditionValue {
    is_true: bool,
    reason: &'static str,
    message: Str,
}

impl ConditionValue {
    const fn yes() -> Self {
        Self { is_true: true, reason: "", message: Str::new_static("") }
    }

    fn no(reason: &'static str, message: impl Into<Str>) -> Self {
        Self { is_true: false, reason, message: message.into() }
    }
}

fn conditions(inputs: PodStatusInputs<'_>, status: &PodStatus, now: Time) -> List<PodCondition> {
    let sandbox = match inputs.runtime.is_some_and(PodRuntime::has_sandbox) {
        true => ConditionValue::yes(),
        false => ConditionValue::no("", ""),
    };
    let containers = containers_ready(&inputs.pod.spec, status);
    let results = [
        sandbox,
        initialized(&inputs.pod.spec, status),
        ready(inputs, &containers),
        containers,
        ConditionValue::yes(),
    ];
    let foreign = inputs.pod.status.conditions.iter().filter(is_foreign).cloned();
    let restarting = could_restart_all(&inputs.pod.spec)
        .then(|| (ALL_RESTARTING, all_restarting(inputs, &status.phase)));
    let owned =
        KUBELET_CONDITIONS.into_iter().zip(results).chain(restarting).map(|(kind, result)| {
            let value = if result.is_true { "True" } else { "False" };
            let before = inputs.old.conditions.iter().find(|condition| condition.kind == kind);
            let since = before.filter(|condition| condition.status == value);
            PodCondition {
                kind: Str::new_static(kind),
                status: Str::new_static(value),
                reason: Str::new_static(result.reason),
                message: result.message,
                observed_generation: inputs.meta.generation,
                last_transition_time: since
                    .and_then(|condition| condition.last_transition_time)
                    .or(Some(Timestamp::at(now))),
                ..PodCondition::default()
            }
        });
    let resizing = inputs.resizing.iter().filter(|_| !inputs.is_terminating).cloned();
    foreign.chain(resizing).chain(owned).collect()
}

/// Models status/generate.go GenerateAllContainersRestartingCondition.
fn all_restarting(inputs: PodStatusInputs<'_>, phase: &str) -> ConditionValue {
    let is_due = inputs.runtime.is_some_and(|pod| pod_actions::restarts_all(&inputs.pod.spec, pod));
    match phase {
        "Succeeded" => ConditionValue::no("PodCompleted", ""),
        "Failed" => ConditionValue::no("PodFailed", ""),
        _ if is_due => ConditionValue {
            reason: "RestartAllContainersStarted",
            message: Str::new_static("container exited with restart policy rule"),
            ..ConditionValue::yes()
        },
        _ => ConditionValue::no("", ""),
    }
}

/// Returns whether a component other than the kubelet owns the condition.
fn is_foreign(condition: &&PodCondition) -> bool {
    let kind = condition.kind.as_str();
    !KUBELET_CONDITIONS.contains(&kind)
        && kind != ALL_RESTARTING
        && !kind.starts_with("PodResize")
        && condition.reason != "TerminationByKubelet"
}

/// Models status/generate.go GeneratePodInitializedCondition.
fn initialized(spec: &PodSpec, status: &PodStatus) -> ConditionValue {
    if status.phase == "Succeeded" {
        return ConditionValue { reason: "PodCompleted", ..ConditionValue::yes() };
    }
    if status.container_statuses.iter().any(has_started) {
        return ConditionValue::yes();
    }
    let is_done = |(container, status): &(&Container, &ContainerStatus)| match is_sidecar(container)
    {
        true => status.started == Some(true),
        false => status.ready,
    };
    let pairs = spec.init_containers.iter().zip(status.init_container_statuses.iter());
    let incomplete: Vec<Str> =
        pairs.filter(|pair| !is_done(pair)).map(|(container, _)| container.name.clone()).collect();
    if incomplete.is_empty() {
        return ConditionValue::yes();
    }
    let message = format!("containers with incomplete status: {}", go_list(&incomplete));
    ConditionValue::no("ContainersNotInitialized", message)
}

/// Models status/generate.go GenerateContainersReadyCondition.
fn containers_ready(spec: &PodSpec, status: &PodStatus) -> ConditionValue {
    match status.phase.as_str() {
        "Succeeded" => return ConditionValue::no("PodCompleted", ""),
        "Failed" => return ConditionValue::no("PodFailed", ""),
        _ => {}
    }
    let inits = spec.init_containers.iter().zip(status.init_container_statuses.iter());
    let sidecars = inits.filter(|(container, _)| is_sidecar(container)).map(|(_, status)| status);
    let apps = spec.containers.iter().filter_map(|container| {
        status.container_statuses.iter().find(|status| status.name == container.name)
    });
    let unready: Vec<Str> =
        sidecars.chain(apps).filter(|s| !s.ready).map(|s| s.name.clone()).collect();
    if unready.is_empty() {
        return ConditionValue::yes();
    }
    let message = format!("containers with unready status: {}", go_list(&unready));
    ConditionValue::no("ContainersNotReady", message)
}

/// Models status/generate.go GeneratePodReadyCondition.
fn ready(inputs: PodStatusInputs<'_>, containers: &ConditionValue) -> ConditionValue {
    if !containers.is_true {
        return ConditionValue::no(containers.reason, containers.message.clone());
    }
    let mut messages = Vec::new();
    for gate in inputs.pod.spec.readiness_gates.iter() {
        let name = quote(&gate.condition_type);
        match inputs.pod.condition(&gate.condition_type) {
            None => messages.push(format!(
                "corresponding condition of pod readiness gate {name} does not exist."
            )),
            Some(condition) if condition.status != "True" => messages.push(format!(
                "the status of pod readiness gate {name} is not \"True\", but {}",
                condition.status
            )),
            Some(_) => {}
        }
    }
    if messages.is_empty() {
        return ConditionValue::yes();
    }
    ConditionValue::no("ReadinessGatesNotReady", messages.join(", "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn merge_preserves_fields_owned_by_others() {
        let condition = |kind: &str, status: &str| PodCondition {
            kind: kind.into(),
            status: status.into(),
            ..PodCondition::default()
        };
        let status = |conditions: &[PodCondition], qos: &str| PodStatus {
            conditions: conditions.into(),
            qos_class: qos.into(),
            ..PodStatus::default()
        };
        let api = [condition("Ready", "False"), condition("DisruptionTarget", "True")];
        let own = [condition("Ready", "True"), condition("DisruptionTarget", "False")];
        let merged = merge(&status(&api, "Burstable"), &status(&own, ""));
        let expected = [condition("DisruptionTarget", "True"), condition("Ready", "True")];
        assert_eq!(*merged.conditions, expected);
        assert_eq!(merged.qos_class, "Burstable");
    }
}
