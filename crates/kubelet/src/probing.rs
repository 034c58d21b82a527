//! The probe manager: runs the probes of a pod's containers and acts on their results.
//!
//! Models pkg/kubelet/prober/prober_manager.go.

use std::sync::Arc;

use super::container;
use super::cri::{Run, Runtime};
use super::host::{Host, Out};
use super::probe::{Patient, ProbeKind, Prober, Question, Reply, Round};
use super::record::ContainerRecord;
use super::text::exec_error;
use super::worker::{PodWorker, Stage, nth};
use orrery_api::types::Uid;
use orrery_api::{HttpRequest, Str};
use orrery_sim::Time;
use orrery_workload::{self as workload, Foreseen, Program};

/// A running container as a probe target.
struct Asked<'a> {
    runtime: &'a mut Runtime,
    pod: Uid,
    name: &'a Str,
    program: Arc<Program>,
    started: Time,
    /// The ports declared in the container's spec.
    declared: Vec<u16>,
    now: Time,
    address: Str,
    is_sick: bool,
}

impl Asked<'_> {
    fn listens(&mut self, port: u16) -> bool {
        let now = self.now;
        if !self.program.is_inside {
            return self.program.listens(port, now.since(self.started), &self.declared);
        }
        let listens = self.runtime.within(self.pod, now, |inside, disks| {
            inside.look(disks).is_some_and(|view| view.listener(port).is_some())
        });
        listens == Some(true)
    }
}

impl Patient for Asked<'_> {
    fn reply(&mut self, question: Question<'_>) -> Reply {
        match question {
            Question::Port(port) => {
                if self.listens(port) {
                    Reply::Good
                } else {
                    Reply::Refused
                }
            }
            Question::Http(port, _) if !self.listens(port) => Reply::Refused,
            Question::Http(_, path) if !self.program.is_inside => {
                Reply::Status(self.program.status_of(path))
            }
            Question::Http(port, path) => {
                let request = HttpRequest::get(path);
                let answer = self.runtime.within(self.pod, self.now, |inside, disks| {
                    let mut view = inside.look(disks)?;
                    workload::visit(&mut view, port, &request, "")
                });
                answer.flatten().map_or(Reply::Refused, |answer| Reply::Status(answer.code))
            }
            Question::Exec(words, timeout) => {
                let run = self.runtime.exec(self.pod, self.name, words, (self.now, timeout));
                match run {
                    Ok((Foreseen::Ends(outcome), _)) => Reply::of(outcome.code, &outcome.text),
                    Ok((Foreseen::Late, _)) => Reply::Late,
                    Ok((Foreseen::Asks, channel)) => Reply::Pending(channel),
                    Err(why) => Reply::Unclear(exec_error(&why, self.now.as_micros())),
                }
            }
        }
    }

    fn ended(&mut self, channel: u32, is_late: bool) -> Reply {
        let look = |inside: &mut workload::Inside, _: &mut _| inside.ended(channel, is_late);
        match self.runtime.within(self.pod, self.now, look).flatten() {
            Some((code, text)) => Reply::of(code, &text),
            None if is_late => Reply::Late,
            None => Reply::Pending(channel),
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

    fn is_sick(&self) -> bool {
        self.is_sick
    }
}

impl PodWorker {
    /// Creates probers for newly started containers, and triggers the readiness probes of the
    /// others.
    pub(super) fn attach_probers(&mut self, host: &Host, now: Time) {
        let was_new = std::mem::replace(&mut self.is_new, false);
        let Some(runtime) = host.runtime.pod(self.uid()) else { return };
        let spec = self.pod.spec.clone();
        for (at, container) in container::all(&spec).enumerate() {
            let Some(latest) = runtime.latest(&container.name) else { continue };
            let Run::Running { started, .. } = latest.run else { continue };
            let memory = &mut self.memory[at];
            let known = memory.prober.as_mut();
            if let Some(prober) = known.filter(|prober| prober.container() == latest.id) {
                prober.hurry(now);
                continue;
            }
            // A restarted kubelet trusts the readiness that it last reported.
            let was_ready = was_new && self.report.was_ready(latest);
            let since = self.probed_since.unwrap_or(now);
            let prober = Prober::new(container, latest.id, (since, started, now), was_ready);
            memory.prober = prober.map(|prober| {
                // The initial probe results trigger a sync, like any other result.
                self.pass.is_wanted |= prober.holds_back();
                prober.into()
            });
        }
    }

    /// Runs the probes that are due.
    pub(super) fn ask_probes(&mut self, host: &mut Host, out: &mut Out) {
        let now = out.now();
        for at in 0..self.memory.len() {
            let next = self.memory[at].prober.as_ref().and_then(|prober| prober.next());
            if next.is_some_and(|next| next <= now) {
                let round = self.ask_prober(at, host, now);
                self.on_round(at, &round, host, out);
            }
        }
    }

    fn ask_prober(&mut self, at: usize, host: &mut Host, now: Time) -> Round {
        let Some(mut prober) = self.memory[at].prober.take() else { return Round::default() };
        if prober.runs_programs() {
            self.enter(host);
        }
        let name = &self.about.containers[at];
        let latest = host.runtime.pod(self.uid()).and_then(|runtime| runtime.latest(name));
        let latest = latest.filter(|latest| latest.id == prober.container());
        // The container may have exited, leaving nothing to probe.
        let Some(Run::Running { program, started, .. }) = latest.map(|latest| &latest.run) else {
            return Round::default();
        };
        let ports = nth(&self.pod.spec, at).ports.iter();
        let mut asked = Asked {
            program: program.clone(),
            started: *started,
            pod: self.uid(),
            name,
            declared: ports.filter_map(|port| u16::try_from(port.container_port).ok()).collect(),
            now,
            address: self.report.status().pod_ip.clone(),
            is_sick: self.is_sick,
            runtime: &mut host.runtime,
        };
        let round = prober.ask(now, &mut asked);
        self.memory[at].prober = Some(prober);
        round
    }

    fn on_round(&mut self, at: usize, round: &Round, host: &mut Host, out: &mut Out) {
        for (kind, text) in &round.failures {
            self.say_of(out, at, ContainerRecord::Probed(*kind, false));
            let message = format!("{} probe failed: {text}", kind.name());
            host.warning(out, &self.container_reference(at), "Unhealthy", message);
        }
        for (kind, why) in &round.unclear {
            let message =
                format!("{} probe errored and resulted in unknown state: {why}", kind.name());
            host.warning(out, &self.container_reference(at), "Unhealthy", message);
        }
        for (kind, good) in &round.changes {
            if *good {
                self.say_of(out, at, ContainerRecord::Probed(*kind, true));
            }
            if *kind != ProbeKind::Readiness {
                self.request_sync(out.now());
            }
            if self.stage == Stage::Running {
                self.update_status(host, out);
            }
        }
    }
}
