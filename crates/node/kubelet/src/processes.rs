//! The containers of the control plane's static pods, whose processes are simulated elsewhere.
//!
//! A container ends when its process does, and the other way round. Its probes get what the process
//! answers, and run only when that has changed.

use std::sync::Arc;

use super::cri::{Ending, Failure, Health, HealthCheck, NOT_STARTED, Note, ProcessLog};
use super::node_context::{NodeContext, Out};
use super::probe::{Handler, ProbeResponse};
use super::static_pods;
use super::sync_loop::Kubelet;
use super::worker::PodWorker;
use orrery_api::Str;
use orrery_api::types::Uid;

impl Kubelet {
    /// Returns what the probes of the external processes ask.
    #[doc(hidden)]
    pub fn health_checks(&self) -> Vec<HealthCheck> {
        let mut checks = Vec::new();
        for worker in self.workers.values().filter(|worker| worker.is_process) {
            for container in worker.pod.spec.containers.iter() {
                let probes = ["startupProbe", "livenessProbe", "readinessProbe"].into_iter();
                let handlers =
                    probes.filter_map(|it| Handler::load(container.other(it)?, container));
                checks.extend(handlers.filter_map(|handler| worker.health_check(&handler)));
            }
        }
        checks
    }

    /// Sets what the logs of the external processes are derived from.
    #[doc(hidden)]
    pub fn set_process_log(&mut self, log: Arc<dyn ProcessLog>) {
        self.host.runtime.processes.log = Some(log);
    }

    /// Ends the container of an external process that exits while this kubelet is stopped.
    #[doc(hidden)]
    pub fn note_process_failure(&mut self, name: &Str, failure: &Arc<Failure>) {
        let Some(worker) = self.worker_of(name).cloned() else { return };
        self.host.runtime.processes.wait(name);
        worker.doom_container(failure, &mut self.host);
    }

    pub(super) fn on_health(&mut self, health: Vec<(HealthCheck, Health)>, out: &mut Out) {
        let before = std::mem::replace(&mut self.host.runtime.processes.health, health.clone());
        let mut changed: Vec<Uid> = health
            .iter()
            .filter(|answer| !before.contains(answer))
            .filter_map(|(check, _)| Some(self.worker_of(&check.process)?.uid()))
            .collect();
        changed.dedup();
        for uid in changed {
            self.update_worker(uid, out, PodWorker::on_container_activity);
        }
    }

    /// Handles the start or stop of a static pod's external process.
    pub(super) fn on_process(&mut self, name: &Str, running: bool, out: &mut Out) {
        let is_expected = self.host.runtime.processes.set(name, running);
        let uid = self.worker_of(name).map(|worker| worker.uid());
        if let Some(uid) = uid.filter(|_| running || !is_expected) {
            self.update_worker(uid, out, |worker, host, out| worker.on_process(running, host, out));
        }
    }

    /// Kills the external processes of a pod that no longer has a manifest.
    pub(super) fn stop_processes(&mut self, pod: Uid) {
        let runs = self.host.runtime.pod(pod).map_or(&[][..], |pod| pod.containers());
        let known = self.host.config.processes;
        let ours = runs.iter().filter(|run| run.is_running() && known.contains(&run.name.as_str()));
        let names: Vec<Str> = ours.map(|run| run.name.clone()).collect();
        for name in names {
            if self.worker_of(&name).is_none() {
                self.host.runtime.processes.kill(&name);
            }
        }
    }

    /// Handles a static pod's external process that exits by itself, now or shortly.
    pub(super) fn on_process_failure(&mut self, name: &Str, failure: &Arc<Failure>, out: &mut Out) {
        let Some(uid) = self.worker_of(name).map(|worker| worker.uid()) else { return };
        self.host.runtime.processes.wait(name);
        self.update_worker(uid, out, |worker, host, out| {
            if !worker.doom_container(failure, host) {
                // No container runs, because the user had stopped the process.
                worker.request_sync(out.now());
            }
            worker.on_wake(host, out);
        });
    }

    fn worker_of(&self, name: &Str) -> Option<&Arc<PodWorker>> {
        self.workers.values().find(|worker| worker.is_process && worker.process_name() == *name)
    }
}

impl PodWorker {
    /// Handles the start or stop of the pod's external process.
    pub(crate) fn on_process(&mut self, runs: bool, host: &mut NodeContext, out: &mut Out) {
        if !runs {
            self.exit_app_containers(static_pods::KILLED, host, out);
            return;
        }
        self.request_sync(out.now());
        self.on_wake(host, out);
    }

    /// Kills the pod's external process, if it has one, because its container has ended.
    pub(crate) fn kill_process(&self, host: &mut NodeContext) {
        if self.is_process {
            host.runtime.processes.kill(&self.process_name());
        }
    }

    /// Returns what a probe finds at the pod's external process, if the process has told.
    pub(crate) fn probe_process(
        &self,
        handler: &Handler,
        host: &NodeContext,
    ) -> Option<ProbeResponse> {
        let processes = &host.runtime.processes;
        let check = self.health_check(handler)?;
        if !processes.is_alive(&check.process) {
            return Some(ProbeResponse::Refused);
        }
        let (_, health) = processes.health.iter().find(|(known, _)| *known == check)?;
        Some(match health {
            Health::Refused => ProbeResponse::Refused,
            Health::Silent => ProbeResponse::Pending(orrery_images::NO_REPLY),
            Health::Unencrypted => ProbeResponse::WrongProtocol,
            Health::Status(code) => ProbeResponse::Status(*code),
        })
    }

    fn health_check(&self, handler: &Handler) -> Option<HealthCheck> {
        let (endpoint, is_tls, request) = match handler {
            Handler::Http { endpoint, is_tls, request } => {
                (endpoint, *is_tls, Some(request.clone()))
            }
            Handler::Tcp(endpoint) => (endpoint, false, None),
            _ => return None,
        };
        Some(HealthCheck { process: self.process_name(), port: endpoint.port, is_tls, request })
    }

    /// Schedules the container's exit with its process's. Returns whether it is running.
    fn doom_container(&self, failure: &Arc<Failure>, host: &mut NodeContext) -> bool {
        let Some(name) = self.about.containers.last() else { return false };
        let uid = self.uid();
        let run = host.runtime.pod(uid).and_then(|pod| pod.latest(name));
        let run = run.filter(|run| run.is_running());
        let begun = run.and_then(|run| Some((run.attempt, run.times()?.0)));
        let Some((attempt, started)) = begun else { return false };
        if failure.code == NOT_STARTED {
            // A process that never started has no log.
            let message = failure.lines.first().map(|(_, text)| text.into()).unwrap_or_default();
            host.runtime.set_note(uid, name, Note { reason: "StartError", message });
        } else {
            host.runtime.processes.fail(&self.process_name(), attempt, failure.clone());
        }
        host.runtime.doom(uid, name, Ending { at: started + failure.after, code: failure.code });
        true
    }
}
