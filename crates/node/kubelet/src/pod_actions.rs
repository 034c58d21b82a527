//! computePodActions: decides which containers of a pod to start and kill.
//!
//! Models pkg/kubelet/kuberuntime/kuberuntime_manager.go computePodActions and
//! kuberuntime_container.go computeInitContainerActions.
//!
//! Invariant: this module is pure; it reads the spec, runtime and probe state and changes nothing.

use super::container::{ContainerCache, all_containers, first_ephemeral, is_sidecar, spec_hash};
use super::cri::{self, PodRuntime};
use super::probe::ProbeKind;
use orrery_api::restarts::{RESTART_ALL, restarts_after, rule_after};
use orrery_api::types::{Container, PodSpec};

/// The actions that bring a pod to its spec, in execution order.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct PodActions {
    /// True if the sandbox is dead and its remains must be stopped first.
    pub kill_sandbox: bool,
    pub create_sandbox: bool,
    /// Indices of the containers to kill, with the reason.
    pub kill: Vec<(usize, KillReason)>,
    /// Indices of the containers to start, in order.
    pub start: Vec<usize>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum KillReason {
    /// The container's spec hash has changed.
    SpecChanged,
    /// An in-place resize requires a restart.
    Resized,
    /// A probe failed. Carries the probe's own grace period in seconds, if set.
    Unhealthy(ProbeKind, Option<i64>),
    /// The container is a sidecar and all app containers have finished.
    AppsFinished,
}

impl PodActions {
    /// Kills and restarts these running containers, skipping those already due to start.
    pub(crate) fn restart(&mut self, containers: &[usize], reason: KillReason) {
        for at in containers.iter().filter(|at| !self.start.contains(at)).collect::<Vec<_>>() {
            self.kill.push((*at, reason));
            self.start.push(*at);
        }
    }
}

/// Computes the actions that bring a pod to its spec.
pub(crate) fn compute_pod_actions(
    spec: &PodSpec,
    runtime: Option<&PodRuntime>,
    caches: &[ContainerCache],
) -> PodActions {
    let empty = PodRuntime::default();
    let runtime = runtime.unwrap_or(&empty);
    if !runtime.has_sandbox() {
        return recreate_sandbox(spec, runtime);
    }
    let mut actions =
        PodActions { start: ephemeral_to_start(spec, runtime), ..PodActions::default() };
    let is_initialized = compute_init_actions(spec, runtime, caches, &mut actions);
    if is_initialized {
        compute_app_actions(spec, runtime, caches, &mut actions);
        stop_sidecars(spec, runtime, &mut actions);
    }
    actions
}

/// Kills the sidecars in reverse order once no app container is running or due to start.
fn stop_sidecars(spec: &PodSpec, runtime: &PodRuntime, actions: &mut PodActions) {
    let apps = spec.init_containers.len()..first_ephemeral(spec);
    let runs = spec.containers.iter().any(|app| runtime.is_running(&app.name));
    if runs || actions.start.iter().any(|at| apps.contains(at)) {
        return;
    }
    actions.start.retain(|at| *at >= apps.end);
    let running = spec.init_containers.iter().enumerate();
    let running = running.filter(|(_, init)| runtime.is_running(&init.name));
    actions.kill = running.map(|(at, _)| (at, KillReason::AppsFinished)).rev().collect();
}

/// Returns whether a container should be started, given its `latest` instance. Models
/// kubecontainer.ShouldContainerBeRestarted.
pub(crate) fn should_start(
    spec: &PodSpec,
    container: &Container,
    is_init: bool,
    latest: Option<&cri::Container>,
) -> bool {
    let Some(latest) = latest else { return true };
    if latest.is_running() {
        return false;
    }
    let Some(ending) = latest.exited() else { return true };
    // An init container that succeeded does not run again.
    let is_done = is_init && !is_sidecar(container) && ending.code == 0;
    !is_done && restarts_after(spec, container, ending.code)
}

/// Returns whether a container's exit matches a rule that restarts all containers, init containers
/// first. Models ShouldAllContainersRestart.
pub(crate) fn restarts_all(spec: &PodSpec, runtime: &PodRuntime) -> bool {
    all_containers(spec).filter(|container| !container.restart_policy_rules.is_empty()).any(
        |container| {
            let ending = runtime.latest(&container.name).and_then(cri::Container::exited);
            let rule = ending.and_then(|ending| rule_after(container, ending.code));
            rule.is_some_and(|rule| rule.action == RESTART_ALL)
        },
    )
}

/// Returns the ephemeral containers that have never run. They start regardless of the other
/// containers and never restart.
fn ephemeral_to_start(spec: &PodSpec, runtime: &PodRuntime) -> Vec<usize> {
    let added = all_containers(spec).enumerate().skip(first_ephemeral(spec));
    added
        .filter(|(_, container)| runtime.latest(&container.name).is_none())
        .map(|(at, _)| at)
        .collect()
}

/// Computes the actions for a pod without a ready sandbox: it starts over, init containers
/// included.
fn recreate_sandbox(spec: &PodSpec, runtime: &PodRuntime) -> PodActions {
    let has_run = !runtime.containers().is_empty();
    if spec.restart_policy == "Never" && has_run {
        return PodActions { kill_sandbox: true, ..PodActions::default() };
    }
    let inits = spec.init_containers.len();
    let to_start: Vec<usize> = spec
        .containers
        .iter()
        .enumerate()
        .filter(|(_, app)| should_start(spec, app, false, runtime.latest(&app.name)))
        .map(|(at, _)| inits + at)
        .collect();
    if to_start.is_empty() {
        return PodActions { kill_sandbox: has_run, ..PodActions::default() };
    }
    let start = if inits > 0 { vec![0] } else { to_start };
    PodActions {
        kill_sandbox: runtime.sandbox.is_some(),
        create_sandbox: true,
        start,
        ..PodActions::default()
    }
}

/// Adds the actions for init containers, and returns whether the app containers may run.
fn compute_init_actions(
    spec: &PodSpec,
    runtime: &PodRuntime,
    caches: &[ContainerCache],
    actions: &mut PodActions,
) -> bool {
    let inits = &spec.init_containers;
    let apps_exist = spec.containers.iter().any(|app| is_in_current_sandbox(runtime, &app.name));
    if apps_exist {
        reconcile_sidecars(spec, runtime, caches, actions);
        return true;
    }
    let reached = inits.iter().rposition(|init| is_in_current_sandbox(runtime, &init.name));
    let Some(reached) = reached else {
        if !inits.is_empty() {
            actions.start.push(0);
        }
        return inits.is_empty();
    };
    reconcile_sidecars(spec, runtime, caches, actions);
    let init = &inits[reached];
    let latest = runtime.latest(&init.name).expect("the init container exists");
    let is_done = match is_sidecar(init) {
        true => latest.is_running() && has_started(&caches[reached], latest),
        false => latest.exited().is_some_and(|ending| ending.code == 0),
    };
    if is_done && reached + 1 == inits.len() {
        return true;
    }
    if is_done {
        actions.start.push(reached + 1);
    } else if !is_sidecar(init) && should_start(spec, init, true, Some(latest)) {
        actions.start.push(reached);
    }
    false
}

/// Returns whether the named container was created in the current sandbox rather than an earlier
/// one.
fn is_in_current_sandbox(runtime: &PodRuntime, name: &str) -> bool {
    runtime.latest(name).is_some_and(|latest| runtime.is_of_sandbox(latest))
}

/// Restarts sidecars that have exited, and kills those that are unhealthy or outdated.
fn reconcile_sidecars(
    spec: &PodSpec,
    runtime: &PodRuntime,
    caches: &[ContainerCache],
    actions: &mut PodActions,
) {
    for (at, init) in spec.init_containers.iter().enumerate().filter(|(_, c)| is_sidecar(c)) {
        if is_in_current_sandbox(runtime, &init.name) {
            reconcile_container(spec, (at, init), runtime, caches, actions);
        }
    }
}

fn compute_app_actions(
    spec: &PodSpec,
    runtime: &PodRuntime,
    caches: &[ContainerCache],
    actions: &mut PodActions,
) {
    let inits = spec.init_containers.len();
    for (at, app) in all_containers(spec).enumerate().skip(inits).take(spec.containers.len()) {
        reconcile_container(spec, (at, app), runtime, caches, actions);
    }
}

/// Starts a container that should be running, or kills one that is outdated or unhealthy.
fn reconcile_container(
    spec: &PodSpec,
    (at, container): (usize, &Container),
    runtime: &PodRuntime,
    caches: &[ContainerCache],
    actions: &mut PodActions,
) {
    let latest = runtime.latest(&container.name);
    let is_init = at < spec.init_containers.len();
    let Some(running) = latest.filter(|latest| latest.is_running()) else {
        if should_start(spec, container, is_init, latest) {
            actions.start.push(at);
        }
        return;
    };
    let prober = caches[at].prober.as_ref().filter(|prober| prober.container() == running.id);
    let failure = prober.and_then(|prober| prober.fatal_failure());
    let (reason, restarts) = match failure {
        _ if running.spec_hash != spec_hash(container) => (KillReason::SpecChanged, true),
        Some((probe, grace)) => {
            // Restart rules match exit codes, so they do not apply to a running container.
            let policy = container.restart_policy.as_ref().unwrap_or(&spec.restart_policy);
            let restarts = is_init || *policy != "Never";
            (KillReason::Unhealthy(probe, grace), restarts)
        }
        None => return,
    };
    actions.kill.push((at, reason));
    if restarts {
        actions.start.push(at);
    }
}

fn has_started(cache: &ContainerCache, running: &cri::Container) -> bool {
    let prober = cache.prober.as_ref().filter(|prober| prober.container() == running.id);
    prober.is_none_or(|prober| prober.is_started())
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::cri::{Ending, Reference, Runtime, resolve};
    use orrery_api::types::{ContainerSettings, PodSettings};
    use orrery_api::{Str, Uid};
    use orrery_images::Program;
    use orrery_sim::Time;

    const POD: Uid = Uid(1);

    fn spec(policy: &str, inits: &[&str], apps: &[&str]) -> PodSpec {
        let container = |name: &&str| {
            let restart_policy = name.starts_with("side").then(|| "Always".into());
            let settings = ContainerSettings { restart_policy, ..ContainerSettings::default() };
            Container { name: Str::from(*name), rest: settings.into(), ..Container::default() }
        };
        PodSpec {
            rest: PodSettings { restart_policy: policy.into(), ..PodSettings::default() }.into(),
            init_containers: inits.iter().map(container).collect(),
            containers: apps.iter().map(container).collect(),
            ..PodSpec::default()
        }
    }

    /// Builds a runtime with a sandbox and these containers, each a name and an optional exit code.
    fn runtime(spec: &PodSpec, containers: &[(&str, Option<i32>)]) -> Runtime {
        let mut runtime = Runtime::new([10, 244, 1]);
        runtime.run_sandbox(POD, false).expect("a pod IP is free");
        let reference = Reference::parse("nginx").expect("a valid image reference");
        let image = resolve(&reference).expect("the image exists");
        let stored = runtime.images.store(&reference, &image);
        for (name, code) in containers {
            let container_spec = all_containers(spec).find(|container| container.name == *name);
            let hash = container_spec.map_or(0, spec_hash);
            runtime.create(POD, &Str::from(*name), stored.clone(), hash);
            runtime.start(POD, name, Arc::new(Program::process()), Time::from_secs(1));
            if let Some(code) = *code {
                runtime.end(POD, name, Ending { at: Time::from_secs(2), code });
            }
        }
        runtime
    }

    fn computed(spec: &PodSpec, runtime: &Runtime) -> PodActions {
        let caches: Vec<ContainerCache> = ContainerCache::all_of(spec).collect();
        compute_pod_actions(spec, runtime.pod(POD), &caches)
    }

    #[track_caller]
    fn starts(spec: &PodSpec, containers: &[(&str, Option<i32>)], expected: &[usize]) {
        let actions = computed(spec, &runtime(spec, containers));
        assert_eq!(actions, PodActions { start: expected.to_vec(), ..PodActions::default() });
    }

    #[test]
    fn a_new_pod_creates_its_sandbox() {
        let new = Runtime::new([10, 244, 1]);
        let actions = computed(&spec("Always", &[], &["a", "b"]), &new);
        let expected =
            PodActions { create_sandbox: true, start: vec![0, 1], ..PodActions::default() };
        assert_eq!(actions, expected);
        let actions = computed(&spec("Always", &["i"], &["a"]), &new);
        assert_eq!(
            actions,
            PodActions { create_sandbox: true, start: vec![0], ..PodActions::default() }
        );
    }

    #[test]
    fn containers_that_should_run_are_started() {
        let apps = |policy| spec(policy, &[], &["a", "b"]);
        starts(&apps("Always"), &[("a", None)], &[1]);
        starts(&apps("Always"), &[("a", None), ("b", Some(0))], &[1]);
        starts(&apps("OnFailure"), &[("a", Some(0)), ("b", Some(1))], &[1]);
        starts(&apps("Never"), &[("a", Some(1)), ("b", None)], &[]);
    }

    #[test]
    fn init_containers_start_one_at_a_time() {
        let pod = |policy| spec(policy, &["i", "j"], &["a"]);
        starts(&pod("Always"), &[], &[0]);
        starts(&pod("Always"), &[("i", None)], &[]);
        starts(&pod("Always"), &[("i", Some(0))], &[1]);
        starts(&pod("Always"), &[("i", Some(1))], &[0]);
        starts(&pod("Never"), &[("i", Some(1))], &[]);
        starts(&pod("Always"), &[("i", Some(0)), ("j", Some(0))], &[2]);
    }

    #[test]
    fn sidecars_are_kept_running() {
        let pod = spec("OnFailure", &["side", "i"], &["a"]);
        starts(&pod, &[("side", None)], &[1]);
        starts(&pod, &[("side", Some(0)), ("i", None)], &[0]);
        starts(&pod, &[("side", Some(0)), ("i", Some(0)), ("a", None)], &[0]);
        let done = runtime(&pod, &[("side", None), ("i", Some(0)), ("a", Some(0))]);
        let actions = computed(&pod, &done);
        assert_eq!((actions.kill, actions.start), (vec![(0, KillReason::AppsFinished)], vec![]));
        starts(&pod, &[("side", Some(143)), ("i", Some(0)), ("a", Some(0))], &[]);
    }

    #[test]
    fn a_lost_sandbox_is_recreated_unless_the_pod_is_done() {
        let lost = |policy, containers: &[(&str, Option<i32>)]| {
            let spec = spec(policy, &[], &["a", "b"]);
            let mut runtime = runtime(&spec, containers);
            runtime.power_off(Time::from_secs(3));
            computed(&spec, &runtime)
        };
        let recreate_sandbox = |start: &[usize]| PodActions {
            kill_sandbox: true,
            create_sandbox: !start.is_empty(),
            start: start.to_vec(),
            ..PodActions::default()
        };
        assert_eq!(lost("Always", &[("a", None), ("b", None)]), recreate_sandbox(&[0, 1]));
        assert_eq!(lost("OnFailure", &[("a", Some(0)), ("b", None)]), recreate_sandbox(&[1]));
        assert_eq!(lost("Never", &[("a", None), ("b", None)]), recreate_sandbox(&[]));
    }

    #[test]
    fn ephemeral_containers_start_once() {
        let mut pod = spec("Always", &["i"], &["a"]);
        pod.ephemeral_containers = spec("Always", &[], &["e"]).containers;
        starts(&pod, &[("i", None)], &[2]);
        starts(&pod, &[("i", Some(0)), ("a", None)], &[2]);
        starts(&pod, &[("i", Some(0)), ("a", None), ("e", Some(1))], &[]);
    }

    #[test]
    fn a_container_whose_spec_changed_is_replaced() {
        let pod = spec("Never", &[], &["a"]);
        let runtime = runtime(&spec("Never", &[], &["other"]), &[("a", None)]);
        let actions = computed(&pod, &runtime);
        assert_eq!(actions.kill, [(0, KillReason::SpecChanged)]);
        assert_eq!(actions.start, [0]);
    }
}
