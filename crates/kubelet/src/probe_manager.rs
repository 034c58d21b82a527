//! The probe manager: runs the probes of a pod's containers and acts on their results.
//!
//! Models pkg/kubelet/prober/prober_manager.go.

use std::sync::Arc;

use super::container;
use super::cri::{Run, Runtime};
use super::go_format::exec_error;
use super::host::{Host, Out};
use super::probe::{ProbeKind, ProbeRequest, ProbeResponse, ProbeRound, ProbeTarget, Prober};
use super::record::ContainerRecord;
use super::worker::{PodWorker, WorkerStage, container_at};
use orrery_api::types::Uid;
use orrery_api::{HttpRequest, Str};
use orrery_sim::Time;
use orrery_workload::{self as workload, Foreseen, Program};

/// A running container as a probe target.
struct ProbedContainer<'a> {
    runtime: &'a mut Runtime,
    pod: Uid,
    name: &'a Str,
    program: Arc<Program>,
    started: Time,
    /// The ports declared in the container's spec.
    declared: Vec<u16>,
    now: Time,
    address: Str,
    has_injected_failure: bool,
}

impl ProbedContainer<'_> {
    fn listens(&mut self, port: u16) -> bool {
        let now = self.now;
        if !self.program.is_inside {
            return self.program.listens(port, now.since(self.started), &self.declared);
        }
        let listens = self.runtime.with_interpreter(self.pod, now, |inside, disks| {
            inside.any_view(disks).is_some_and(|view| view.listener(port).is_some())
        });
        listens == Some(true)
    }
}

impl ProbeTarget for ProbedContainer<'_> {
    fn respond(&mut self, probe: ProbeRequest<'_>) -> ProbeResponse {
        match probe {
            ProbeRequest::Port(port) => {
                if self.listens(port) {
                    ProbeResponse::Success
                } else {
                    ProbeResponse::Refused
                }
            }
            ProbeRequest::Http(port, _) if !self.listens(port) => ProbeResponse::Refused,
            ProbeRequest::Http(_, path) if !self.program.is_inside => {
                ProbeResponse::Status(self.program.status_of(path))
            }
            ProbeRequest::Http(port, path) => {
                let request = HttpRequest::get(path);
                let response =
                    self.runtime.with_interpreter(self.pod, self.now, |inside, disks| {
                        let mut view = inside.any_view(disks)?;
                        workload::visit(&mut view, port, &request, "")
                    });
                response
                    .flatten()
                    .map_or(ProbeResponse::Refused, |response| ProbeResponse::Status(response.code))
            }
            ProbeRequest::Exec(args, timeout) => {
                let run = self.runtime.exec(self.pod, self.name, args, (self.now, timeout));
                match run {
                    Ok((Foreseen::Ends(outcome), _)) => {
                        ProbeResponse::from_exit(outcome.code, &outcome.text)
                    }
                    Ok((Foreseen::Late, _)) => ProbeResponse::TimedOut,
                    Ok((Foreseen::Asks, channel)) => ProbeResponse::Pending(channel),
                    Err(error) => ProbeResponse::Error(exec_error(&error, self.now.as_micros())),
                }
            }
        }
    }

    fn poll_exec(&mut self, channel: u32, timed_out: bool) -> ProbeResponse {
        let poll =
            |inside: &mut workload::PodProcesses, _: &mut _| inside.ended(channel, timed_out);
        match self.runtime.with_interpreter(self.pod, self.now, poll).flatten() {
            Some((code, text)) => ProbeResponse::from_exit(code, &text),
            None if timed_out => ProbeResponse::TimedOut,
            None => ProbeResponse::Pending(channel),
        }
    }

    fn next_change(&self) -> Option<Time> {
        if self.program.is_inside {
            return self.runtime.next_change(self.pod);
        }
        let ready = self.started + self.program.ready_after;
        let end = self.program.end.map(|(after, _)| self.started + after);
        [Some(ready), end].into_iter().flatten().filter(|time| *time > self.now).min()
    }

    fn address(&self) -> &str {
        &self.address
    }

    fn has_injected_failure(&self) -> bool {
        self.has_injected_failure
    }
}

impl PodWorker {
    /// Creates probers for newly started containers, and triggers the readiness probes of the
    /// others.
    pub(super) fn attach_probers(&mut self, host: &Host, now: Time) {
        let was_new = std::mem::replace(&mut self.is_new, false);
        let Some(runtime) = host.runtime.pod(self.uid()) else { return };
        let spec = self.pod.spec.clone();
        for (at, container) in container::all_containers(&spec).enumerate() {
            let Some(latest) = runtime.latest(&container.name) else { continue };
            let Run::Running { started, .. } = latest.run else { continue };
            let cache = &mut self.caches[at];
            let existing = cache.prober.as_mut();
            if let Some(prober) = existing.filter(|prober| prober.container() == latest.id) {
                prober.trigger_readiness(now);
                continue;
            }
            // A restarted kubelet trusts the readiness that it last reported.
            let was_ready = was_new && self.status_tracker.was_ready(latest);
            let since = self.probed_since.unwrap_or(now);
            let prober = Prober::new(container, latest.id, (since, started, now), was_ready);
            cache.prober = prober.map(|prober| {
                // The initial probe results trigger a sync, like any other result.
                self.sync_state.is_requested |= prober.gates_readiness();
                prober.into()
            });
        }
    }

    /// Runs the probes that are due.
    pub(super) fn run_probes(&mut self, host: &mut Host, out: &mut Out) {
        let now = out.now();
        for at in 0..self.caches.len() {
            let next = self.caches[at].prober.as_ref().and_then(|prober| prober.next());
            if next.is_some_and(|next| next <= now) {
                let round = self.run_prober(at, host, now);
                self.on_round(at, &round, host, out);
            }
        }
    }

    fn run_prober(&mut self, at: usize, host: &mut Host, now: Time) -> ProbeRound {
        let Some(mut prober) = self.caches[at].prober.take() else { return ProbeRound::default() };
        if prober.has_exec_probe() {
            self.start_interpreting(host);
        }
        let name = &self.about.containers[at];
        let latest = host.runtime.pod(self.uid()).and_then(|runtime| runtime.latest(name));
        let latest = latest.filter(|latest| latest.id == prober.container());
        // The container may have exited, leaving nothing to probe.
        let Some(Run::Running { program, started, .. }) = latest.map(|latest| &latest.run) else {
            return ProbeRound::default();
        };
        let ports = container_at(&self.pod.spec, at).ports.iter();
        let mut target = ProbedContainer {
            program: program.clone(),
            started: *started,
            pod: self.uid(),
            name,
            declared: ports.filter_map(|port| u16::try_from(port.container_port).ok()).collect(),
            now,
            address: self.status_tracker.status().pod_ip.clone(),
            has_injected_failure: self.has_injected_failure,
            runtime: &mut host.runtime,
        };
        let round = prober.run_due(now, &mut target);
        self.caches[at].prober = Some(prober);
        round
    }

    fn on_round(&mut self, at: usize, round: &ProbeRound, host: &mut Host, out: &mut Out) {
        for (kind, text) in &round.failures {
            self.trace_container(out, at, ContainerRecord::Probed(*kind, false));
            let message = format!("{} probe failed: {text}", kind.name());
            host.warning(out, &self.container_reference(at), "Unhealthy", message);
        }
        for (kind, error) in &round.errors {
            let message =
                format!("{} probe errored and resulted in unknown state: {error}", kind.name());
            host.warning(out, &self.container_reference(at), "Unhealthy", message);
        }
        for (kind, success) in &round.changes {
            if *success {
                self.trace_container(out, at, ContainerRecord::Probed(*kind, true));
            }
            if *kind != ProbeKind::Readiness {
                self.request_sync(out.now());
            }
            if self.stage == WorkerStage::Running {
                self.update_status(host, out);
            }
        }
    }
}
