//! The Pod table printer, which summarizes container states into the Status column.
//!
//! Models pkg/printers/internalversion/printers.go printPod.

use smol_str::format_smolstr;

use super::cells::{NONE, age, column, name, or_none, wide};
use orrery_api::rpc::Column;
use orrery_api::types::{
    Container, ContainerState, ContainerStateTerminated, ContainerStatus, Pod, PodCondition,
    PodSpec, PodStatus,
};
use orrery_api::{Object, Str, Timestamp, age};
use orrery_sim::Time;

pub(super) const COLUMNS: &[Column] = &[
    column("Name"),
    column("Ready"),
    column("Status"),
    column("Restarts"),
    column("Age"),
    wide("IP"),
    wide("Node"),
    wide("Nominated Node"),
    wide("Readiness Gates"),
];

/// The status reason of a pod on an unreachable node.
const NODE_LOST: &str = "NodeLost";
/// The condition reason of a pod blocked by scheduling gates.
const SCHEDULING_GATED: &str = "SchedulingGated";

pub(super) fn cells(object: &Object, now: Time) -> Vec<Str> {
    let Pod { spec, status } = object.get().cloned().unwrap_or_default();
    let summary = PodSummary::of(&spec, &status);
    let deleting = object.meta().is_deleting();
    let reason = match status.phase.as_str() {
        _ if deleting && status.reason == NODE_LOST => Str::new_static("Unknown"),
        "Succeeded" | "Failed" => summary.reason.clone(),
        _ if deleting => Str::new_static("Terminating"),
        _ => summary.reason.clone(),
    };
    let ip = status.pod_ips.first().map_or(NONE, |first| or_none(&first.ip));
    vec![
        name(object),
        format_smolstr!("{}/{}", summary.ready, summary.total),
        reason,
        summary.restarts.cell(now),
        age(object, now),
        ip,
        or_none(&spec.node_name),
        or_none(&status.nominated_node_name),
        readiness_gates(&spec, &status),
    ]
}

/// The values for the Ready, Status and Restarts columns.
struct PodSummary {
    reason: Str,
    ready: usize,
    total: usize,
    restarts: Restarts,
}

/// The total restart count and the time of the latest termination.
#[derive(Clone, Copy, Default)]
struct Restarts {
    count: i64,
    last: Option<Timestamp>,
}

impl PodSummary {
    fn of(spec: &PodSpec, status: &PodStatus) -> Self {
        let sidecars = spec.init_containers.iter().filter(|container| is_sidecar(container));
        let mut summary = Self {
            reason: pod_reason(status),
            ready: 0,
            total: spec.containers.len() + sidecars.count(),
            restarts: Restarts::default(),
        };
        let initializing = summary.add_init_containers(spec, status);
        if !initializing || is_true(status, "Initialized") {
            summary.add_containers(status);
        }
        summary
    }

    /// Adds the init container statuses and returns whether the pod is still initializing. All
    /// their restarts count until it is initialized; afterwards only those of sidecars do.
    fn add_init_containers(&mut self, spec: &PodSpec, status: &PodStatus) -> bool {
        let mut sidecar_restarts = Restarts::default();
        for (at, container) in status.init_container_statuses.iter().enumerate() {
            let named = spec.init_containers.iter().find(|it| it.name == container.name);
            let is_sidecar = named.is_some_and(is_sidecar);
            self.restarts.add(container);
            if is_sidecar {
                sidecar_restarts.add(container);
            }
            if container
                .state
                .terminated
                .as_ref()
                .is_some_and(|terminated| terminated.exit_code == 0)
            {
                continue;
            }
            if is_sidecar && container.started == Some(true) {
                self.ready += usize::from(container.ready);
                continue;
            }
            self.reason = init_reason(&container.state)
                .unwrap_or_else(|| format!("Init:{at}/{}", spec.init_containers.len()).into());
            if is_true(status, "Initialized") {
                self.restarts = sidecar_restarts;
            }
            return true;
        }
        self.restarts = sidecar_restarts;
        false
    }

    /// Adds the container statuses in reverse, so that the first failing container sets the reason.
    fn add_containers(&mut self, status: &PodStatus) {
        let mut has_running = false;
        for container in status.container_statuses.iter().rev() {
            self.restarts.add(container);
            if let Some(reason) = reason(&container.state) {
                self.reason = reason;
            } else if container.ready && container.state.running.is_some() {
                has_running = true;
                self.ready += 1;
            }
        }
        if self.reason == "Completed" && has_running {
            let is_ready = is_true(status, "Ready");
            self.reason = Str::new_static(if is_ready { "Running" } else { "NotReady" });
        }
    }
}

impl Restarts {
    fn add(&mut self, container: &ContainerStatus) {
        self.count += i64::from(container.restart_count);
        if let Some(terminated) = &container.last_state.terminated {
            self.last = self.last.max(terminated.finished_at);
        }
    }

    fn cell(self, now: Time) -> Str {
        match (self.count, self.last) {
            (count @ 1.., Some(_)) => {
                format!("{count} ({} ago)", age::since(self.last, now)).into()
            }
            (count, _) => count.to_string().into(),
        }
    }
}

/// Returns the pod-level reason, ignoring container states.
fn pod_reason(status: &PodStatus) -> Str {
    let is_gated = |condition: &PodCondition| {
        condition.kind == "PodScheduled" && condition.reason == SCHEDULING_GATED
    };
    if status.conditions.iter().any(is_gated) {
        return Str::new_static(SCHEDULING_GATED);
    }
    if status.reason.is_empty() { status.phase.clone() } else { status.reason.clone() }
}

fn is_sidecar(container: &Container) -> bool {
    container.restart_policy.as_deref() == Some("Always")
}

fn is_true(status: &PodStatus, kind: &str) -> bool {
    status.conditions.iter().any(|condition| condition.kind == kind && condition.status == "True")
}

/// Returns the waiting or terminated reason of a container that is not running.
fn reason(state: &ContainerState) -> Option<Str> {
    match &state.waiting {
        Some(waiting) if !waiting.reason.is_empty() => Some(waiting.reason.clone()),
        _ => state.terminated.as_ref().map(termination_reason),
    }
}

/// Returns the `Init:` reason of a blocking init container, or `None` if it is just in progress.
fn init_reason(state: &ContainerState) -> Option<Str> {
    let reason = match (&state.terminated, &state.waiting) {
        (Some(terminated), _) => termination_reason(terminated),
        (None, Some(waiting)) => waiting.reason.clone(),
        (None, None) => return None,
    };
    let is_specific = !reason.is_empty() && reason != "PodInitializing";
    is_specific.then(|| format!("Init:{reason}").into())
}

fn termination_reason(terminated: &ContainerStateTerminated) -> Str {
    if !terminated.reason.is_empty() {
        terminated.reason.clone()
    } else if terminated.signal != 0 {
        format!("Signal:{}", terminated.signal).into()
    } else {
        format!("ExitCode:{}", terminated.exit_code).into()
    }
}

fn readiness_gates(spec: &PodSpec, status: &PodStatus) -> Str {
    let gates = &spec.readiness_gates;
    if gates.is_empty() {
        return NONE;
    }
    let met = gates.iter().filter(|gate| is_true(status, &gate.condition_type)).count();
    format!("{met}/{}", gates.len()).into()
}
