//! Pod phase: derives the phase from the container statuses.
//!
//! Models pkg/kubelet/kubelet_pods.go getPhase. Invariant: pure.

use super::container::is_sidecar;
use super::status::{RESTARTING_ALL, has_started};
use orrery_api::restarts::restarts_after;
use orrery_api::types::{Container, ContainerStatus, PodSpec};

/// The number of containers in each state.
#[derive(Default)]
struct ContainerCounts {
    waiting: usize,
    running: usize,
    stopped: usize,
    stopped_permanently: usize,
    succeeded: usize,
    pending_inits: usize,
    pending_sidecars: usize,
    /// Init containers that failed and will not restart.
    failed_inits: usize,
}

/// Computes a pod's phase from its container statuses.
pub(crate) fn phase(
    spec: &PodSpec,
    inits: &[ContainerStatus],
    apps: &[ContainerStatus],
    is_terminating: bool,
) -> &'static str {
    let counts = ContainerCounts::of(spec, inits, apps);
    let any_started = apps.iter().any(has_started);
    if counts.failed_inits > 0 {
        return "Failed";
    }
    let is_initializing = counts.pending_inits > 0 || (counts.pending_sidecars > 0 && !any_started);
    if is_initializing || counts.waiting > 0 {
        return "Pending";
    }
    if counts.running > 0 {
        return "Running";
    }
    if counts.stopped == 0 {
        return "Pending";
    }
    match counts.stopped == counts.succeeded {
        // Some containers will restart.
        _ if !is_terminating && counts.stopped > counts.stopped_permanently => "Running",
        true => "Succeeded",
        false => "Failed",
    }
}

impl ContainerCounts {
    fn of(spec: &PodSpec, inits: &[ContainerStatus], apps: &[ContainerStatus]) -> Self {
        let mut counts = Self::default();
        for (container, status) in spec.init_containers.iter().zip(inits) {
            if is_sidecar(container) {
                counts.count_sidecar(status);
            } else {
                counts.count_init(spec, container, status);
            }
        }
        for status in apps {
            let ended = status.state.terminated.as_ref();
            match ended.or(status.last_state.terminated.as_ref()) {
                _ if status.state.running.is_some() => counts.running += 1,
                Some(last) => {
                    let container = spec.containers.iter().find(|c| c.name == status.name);
                    let restarts = last.reason == RESTARTING_ALL
                        || container.is_some_and(|c| restarts_after(spec, c, last.exit_code));
                    counts.stopped += 1;
                    counts.stopped_permanently += usize::from(!restarts);
                    counts.succeeded += usize::from(ended.is_some_and(|last| last.exit_code == 0));
                }
                None => counts.waiting += 1,
            }
        }
        counts
    }

    fn count_init(&mut self, spec: &PodSpec, container: &Container, status: &ContainerStatus) {
        let waits = status.state.waiting.is_some();
        let last = status.last_state.terminated.as_ref().filter(|_| waits);
        match status.state.terminated.as_ref().or(last) {
            Some(terminated) => {
                let code = terminated.exit_code;
                let has_failed = code != 0
                    && terminated.reason != RESTARTING_ALL
                    && !restarts_after(spec, container, code);
                self.failed_inits += usize::from(has_failed);
            }
            None => self.pending_inits += 1,
        }
    }

    fn count_sidecar(&mut self, status: &ContainerStatus) {
        if status.state.running.is_some() {
            self.running += 1;
            self.pending_sidecars += usize::from(status.started != Some(true));
        } else if status.state.waiting.is_some() && status.last_state.terminated.is_none() {
            self.pending_sidecars += 1;
            self.waiting += 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::status::{state_terminated, state_waiting};
    use super::*;
    use orrery_api::types::{
        ContainerSettings, ContainerState, ContainerStateRunning, ContainerStateTerminated,
        PodSettings,
    };

    /// Parses a status: `r` is running, `s` running but not started, `w` waiting, `b1` in back-off
    /// after exit code 1, `t0` terminated with 0.
    fn container(notation: &str) -> ContainerStatus {
        let (kind, code) = notation.split_at(1);
        let terminated = || ContainerStateTerminated {
            exit_code: code.parse().expect("a code"),
            ..ContainerStateTerminated::default()
        };
        let running = ContainerState {
            running: Some(ContainerStateRunning::default()),
            ..ContainerState::default()
        };
        let (state, last_state) = match kind {
            "r" | "s" => (running, ContainerState::default()),
            "b" => (state_waiting("CrashLoopBackOff", "".into()), state_terminated(terminated())),
            "t" => (state_terminated(terminated()), ContainerState::default()),
            _ => (state_waiting("ContainerCreating", "".into()), ContainerState::default()),
        };
        let started = Some(kind == "r");
        ContainerStatus { state, last_state, started, ..ContainerStatus::default() }
    }

    /// Checks the phase. `notation` has the init containers (sidecars in capitals), a `|`, then the
    /// app containers.
    #[track_caller]
    fn check(policy: &str, notation: &str, is_terminating: bool, expected: &str) {
        let (inits, apps) = notation.split_once('|').expect("a bar");
        let statuses = |text: &str| -> Vec<_> {
            text.split_whitespace().map(|n| container(&n.to_lowercase())).collect()
        };
        let spec_of = |notation: &str| {
            let restart_policy = notation.starts_with(char::is_uppercase).then(|| "Always".into());
            let settings = ContainerSettings { restart_policy, ..ContainerSettings::default() };
            Container { rest: settings.into(), ..Container::default() }
        };
        let spec = PodSpec {
            rest: PodSettings { restart_policy: policy.into(), ..PodSettings::default() }.into(),
            init_containers: inits.split_whitespace().map(spec_of).collect(),
            containers: apps.split_whitespace().map(spec_of).collect(),
            ..PodSpec::default()
        };
        let phase = phase(&spec, &statuses(inits), &statuses(apps), is_terminating);
        assert_eq!(phase, expected, "{policy} {notation} {is_terminating}");
    }

    #[test]
    fn phases_follow_from_containers_and_policy() {
        check("Always", "| w", false, "Pending");
        check("Always", "| r w", false, "Pending");
        check("Always", "| r r", false, "Running");
        check("Always", "| r t1", false, "Running");
        check("Always", "| b1", false, "Running");
        check("Always", "| t0", false, "Running");
        check("OnFailure", "| t0 t0", false, "Succeeded");
        check("OnFailure", "| t0 t1", false, "Running");
        check("Never", "| t0 t1", false, "Failed");
        check("Never", "| t0", false, "Succeeded");
        check("Never", "| t0 r", false, "Running");
    }

    #[test]
    fn a_terminating_pod_ignores_its_restart_policy() {
        check("Always", "| t0", true, "Succeeded");
        check("Always", "| t143", true, "Failed");
        check("Always", "| t0 r", true, "Running");
        check("Always", "| w", true, "Pending");
    }

    #[test]
    fn init_containers_keep_a_pod_pending() {
        check("Always", "r | w", false, "Pending");
        check("Always", "w | w", false, "Pending");
        check("Always", "t0 | w", false, "Pending");
        check("Always", "t0 | r", false, "Running");
        check("Always", "b1 | w", false, "Pending");
        check("Never", "t1 | w", false, "Failed");
        check("OnFailure", "t1 | w", false, "Pending");
        check("Always", "S | w", false, "Pending");
        check("Always", "R t0 | r", false, "Running");
        check("Always", "S | r", false, "Running");
        check("Never", "R | t0", false, "Running");
        check("Never", "T0 | t0", false, "Succeeded");
    }
}
