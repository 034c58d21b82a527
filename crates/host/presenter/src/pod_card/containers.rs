//! One container's details: its state from the API, and the rest from the kubelet.

use smol_str::SmolStr;

use orrery_api::Quantity;
use orrery_api::types::{Container, ContainerStateTerminated, ContainerStatus, ResourceList};
use orrery_kubelet::report::{BackOffReport, StopReport};
use orrery_view::pod::PodDisplayState;
use orrery_view::pod_card::{
    BackOff, BackOffKind, ContainerDetail, ContainerRole, ContainerState, Exit, Gauge, Stop,
};

use super::source::Source;
use super::{env, probes, volumes};
use crate::map::nodes;

/// The state of a container for which the API gives no reason.
const WAITING: &str = "Waiting";

/// Returns the details of the container at index `at`.
pub(super) fn detail(source: &Source<'_>, at: usize, spec: &Container) -> ContainerDetail {
    let none = ContainerStatus::default();
    let status = status_of(source, &spec.name).unwrap_or(&none);
    let report = source.container_report(at);
    let usage = report.and_then(|it| it.usage.as_ref());
    let role = role(source, at, spec);
    let (word, state) = state(source, status);
    let stop = report.and_then(|it| it.stop).map(|it| stop(source, it));
    let has_readiness = matches!(role, ContainerRole::Main | ContainerRole::Sidecar);
    let look = match &state {
        ContainerState::Running { .. } if stop.is_some() => PodDisplayState::Terminating,
        ContainerState::Terminated(exit) if exit.code == 0 => PodDisplayState::Succeeded,
        ContainerState::Terminated(_) => PodDisplayState::Failed,
        _ if word == WAITING => PodDisplayState::Waiting,
        _ => PodDisplayState::from_status(&word, status.ready || !has_readiness),
    };
    let mut cpu = gauge(source, spec, "cpu", Quantity::milli_value);
    let mut memory = gauge(source, spec, "memory", Quantity::value);
    cpu.used = usage.map(|it| it.samples.last().map_or(0, |sample| sample.cpu_milli));
    memory.used = usage.map(|it| it.memory);
    if let Some(limits) = report.and_then(|it| it.limits) {
        [cpu.limit, memory.limit] = limits;
    }
    ContainerDetail {
        name: spec.name.clone(),
        role,
        image: spec.image.clone(),
        ports: ports(spec),
        look,
        status: word,
        state,
        is_ready: status.ready,
        restarts: status.restart_count.max(0).cast_unsigned(),
        previous: status.last_state.terminated.as_ref().map(|it| exit(source, it)),
        back_off: report.and_then(|it| it.back_off).map(|it| back_off(source, it)),
        cpu,
        memory,
        throttled_since: usage.and_then(|it| it.throttled_since).map(|it| source.moment(it)),
        probes: probes::all(spec, report),
        mounts: volumes::mounts(spec),
        env: env::variables(source, at),
        pre_stop: spec.other("lifecycle").and_then(|it| probes::action(it.at("preStop"), spec)),
        stop,
    }
}

fn status_of<'a>(source: &'a Source<'_>, name: &str) -> Option<&'a ContainerStatus> {
    let status = &source.pod.status;
    let regular = status.init_container_statuses.iter().chain(status.container_statuses.iter());
    regular.chain(status.ephemeral_container_statuses.iter()).find(|it| it.name == name)
}

fn role(source: &Source<'_>, at: usize, spec: &Container) -> ContainerRole {
    match at.checked_sub(source.pod.spec.init_containers.len()) {
        None if orrery_images::is_sidecar(spec) => ContainerRole::Sidecar,
        None => ContainerRole::Init,
        Some(at) if at < source.pod.spec.containers.len() => ContainerRole::Main,
        Some(_) => ContainerRole::Ephemeral,
    }
}

/// Returns the declared ports, with one entry for a port that has both TCP and UDP.
fn ports(spec: &Container) -> Vec<u16> {
    let mut ports: Vec<u16> =
        spec.ports.iter().filter_map(|port| port.container_port.try_into().ok()).collect();
    ports.dedup();
    ports
}

/// Returns a container's state, with Kubernetes' word for it.
fn state(source: &Source<'_>, status: &ContainerStatus) -> (SmolStr, ContainerState) {
    if let Some(running) = &status.state.running {
        let since = source.moment_of(running.started_at);
        return ("Running".into(), ContainerState::Running { since });
    }
    if let Some(terminated) = &status.state.terminated {
        let exit = exit(source, terminated);
        return (exit.reason.clone(), ContainerState::Terminated(exit));
    }
    let waiting = status.state.waiting.clone().unwrap_or_default();
    let word = if waiting.reason.is_empty() { WAITING.into() } else { waiting.reason };
    (word, ContainerState::Waiting { message: waiting.message })
}

fn exit(source: &Source<'_>, state: &ContainerStateTerminated) -> Exit {
    Exit {
        code: state.exit_code,
        reason: if state.reason.is_empty() { "Terminated".into() } else { state.reason.clone() },
        at: source.moment_of(state.finished_at),
    }
}

fn gauge(source: &Source<'_>, spec: &Container, name: &str, unit: fn(Quantity) -> i64) -> Gauge {
    let amount =
        |list: &ResourceList| list.get(name).map(unit).filter(|it| *it > 0).map(i64::cast_unsigned);
    let node = nodes::node_at(source.keys, &source.pod.spec.node_name);
    Gauge {
        used: None,
        request: amount(&spec.resources.requests),
        limit: amount(&spec.resources.limits),
        capacity: node.and_then(|node| amount(&node.status.capacity)).unwrap_or(0),
    }
}

fn back_off(source: &Source<'_>, report: BackOffReport) -> BackOff {
    BackOff {
        kind: if report.is_pull { BackOffKind::ImagePull } else { BackOffKind::Restart },
        ladder: report.waits.ladder(),
        wait: report.wait,
        since: source.moment(report.since),
        until: source.moment(report.retry_at),
    }
}

fn stop(source: &Source<'_>, report: StopReport) -> Stop {
    let ran_until = report.exit.map_or(source.cluster.now(), |exit| exit.at);
    Stop {
        began: source.moment(report.began),
        sigterm: (report.term_at <= ran_until).then(|| source.moment(report.term_at)),
        deadline: source.moment(report.kill_at),
        exited: report.exit.map(|exit| source.moment(exit.at)),
        was_killed: report.was_killed(),
    }
}
