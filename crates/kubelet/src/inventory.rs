//! What runs on a machine, for who is logged in there and looks past the API.
//!
//! Models what containerd keeps beside its containers: labels that say to which pod they belong,
//! and logs in /var/log/pods.

use std::sync::Arc;

use super::cri::{Container, ContainerId, Plugins, PodRuntime, Sandbox};
use super::host::Out;
use super::static_pods::KILLED;
use super::text::exec_error;
use super::worker::{PodWorker, Step};
use super::{Config, Kubelet, Timer};
use orrery_api::types::{Pod, Uid};
use orrery_api::{Key, Str, Typed};
use orrery_programs::files::Entry;
use orrery_sim::{Duration, Time};
use orrery_workload::{Disks, Foreseen};

/// A pod of which there is something on the machine.
#[derive(Clone, Copy, Debug)]
pub struct Seen<'a> {
    worker: &'a PodWorker,
    runtime: &'a PodRuntime,
}

impl<'a> Seen<'a> {
    /// Its namespace and name.
    pub fn key(&self) -> &'a Key {
        &self.worker.about.pod
    }

    /// Which it is.
    pub fn uid(&self) -> Uid {
        self.worker.uid()
    }

    /// The pod as its kubelet has it.
    pub fn pod(&self) -> &'a Typed<Pod> {
        &self.worker.pod
    }

    /// Its UID, as folders and labels have it.
    pub fn uid_text(&self) -> String {
        self.uid().to_string()
    }

    /// Its sandbox.
    pub fn sandbox(&self) -> Option<&'a Sandbox> {
        self.runtime.sandbox.as_ref()
    }

    /// When that was made.
    pub fn since(&self) -> Time {
        let began = self.worker.report.status().start_time.map(|at| at.time());
        let first = self.runtime.containers().iter().filter_map(|run| run.times());
        first.map(|(started, _)| started).chain(began).min().unwrap_or_default()
    }

    /// The containers of it that wait to be started: their names, why, and that in more words.
    pub fn waiting(&self) -> impl Iterator<Item = (&'a Str, &'static str, &'a Str)> + use<'a> {
        let all = self.worker.about.containers.iter().zip(&self.worker.memory);
        all.filter_map(|(name, memory)| {
            let waiting = memory.waiting.as_ref()?;
            Some((name, waiting.reason, &waiting.message))
        })
    }

    /// The runs of its containers that are left, the oldest first.
    pub fn containers(&self) -> impl Iterator<Item = &'a Container> + use<'a> {
        self.runtime.containers().iter().filter(|run| !run.is_removed)
    }
}

impl Kubelet {
    /// The pods of which there is something on the machine.
    pub fn seen(&self) -> impl Iterator<Item = Seen<'_>> {
        self.workers.values().filter_map(|worker| {
            let runtime = self.host.runtime.pod(worker.uid())?;
            Some(Seen { worker, runtime })
        })
    }

    /// The containers whose identity begins so, with their pods.
    pub fn containers_called<'a>(
        &'a self,
        id: &'a str,
    ) -> impl Iterator<Item = (Seen<'a>, &'a Container)> {
        let is_meant = move |id_of: ContainerId| id.is_empty() || id_of.to_string().starts_with(id);
        let all = self.seen().flat_map(|seen| seen.containers().map(move |run| (seen, run)));
        all.filter(move |(_, run)| is_meant(run.id))
    }

    /// Runs a program in a container, past the API: what it has printed, and its exit code. One
    /// that takes longer than a person waits is left alone.
    pub fn run_in(&mut self, pod: Uid, container: &str, words: &[Str], now: Time) -> (String, i32) {
        const PATIENCE: Duration = Duration::from_secs(10);
        if let Some(worker) = self.workers.get(&pod) {
            worker.enter(&mut self.host);
        }
        match self.host.runtime.exec(pod, container, words, (now, PATIENCE)) {
            Ok((Foreseen::Ends(outcome), _)) => (outcome.text, outcome.code),
            Ok((Foreseen::Late | Foreseen::Asks, _)) => (String::new(), 0),
            Err(why) => (format!("{}\n", exec_error(&why, now.as_micros())), 1),
        }
    }

    /// Somebody has killed a container, past the API.
    pub(super) fn on_killed(&mut self, pod: Uid, container: &str, out: &mut Out) {
        self.work(pod, out, |worker, host, out| {
            if let Some(at) = worker.position(container) {
                if worker.is_process {
                    host.runtime.processes.end(&worker.process());
                }
                worker.end(at..at + 1, KILLED, host, out);
            }
        });
    }

    /// containerd runs now, or does so no longer. The kubelet looks every few seconds.
    pub(super) fn on_containerd(&mut self, runs: bool, out: &mut Out) {
        let (lost, found) = (Duration::from_secs(30), Duration::from_secs(8));
        self.set_containerd(runs, out.now());
        out.timer(if runs { found } else { lost }, Timer::Network);
    }

    /// The pod network is configured otherwise now.
    pub(super) fn on_network(&mut self, plugins: Plugins, out: &mut Out) {
        let is_there = plugins != Plugins::Missing;
        self.host.runtime.plugins = plugins;
        out.timer(Duration::from_secs(if is_there { 0 } else { 5 }), Timer::Network);
    }

    /// containerd runs from now on, or does so no longer.
    pub fn set_containerd(&mut self, runs: bool, now: Time) {
        let runtime = &mut self.host.runtime;
        runtime.stopped_at = (!runs).then(|| runtime.stopped_at.unwrap_or(now));
    }

    /// A call of the CRI that is under way, and for which pod.
    pub fn runtime_call(&self) -> Option<(&Key, &'static str)> {
        self.workers.values().find_map(|worker| {
            let call = match worker.step.as_ref()? {
                Step::Sandbox => "RunPodSandbox",
                Step::StopSandbox => "StopPodSandbox",
                Step::Pull(..) => "PullImage",
                Step::Create(..) => "CreateContainer",
                Step::Start(_) => "StartContainer",
                Step::Kill(_) => "StopContainer",
                _ => return None,
            };
            Some((&worker.about.pod, call))
        })
    }

    /// Lets the programs in all pods run up to now, so that their logs are written.
    pub fn catch_up(&mut self, now: Time) {
        for pod in self.host.runtime.entered().collect::<Vec<_>>() {
            self.host.runtime.within(pod, now, |_, _| ());
        }
    }

    /// Somebody has pulled an image on the machine.
    pub fn add_image(&mut self, name: &str) {
        self.host.runtime.images.preload(name);
    }

    /// The disks that hold the volumes of its pods.
    pub fn disks(&mut self) -> &mut Disks {
        &mut self.host.runtime.disks
    }

    /// What there is on the machine, if pods have changed any of it since this was last taken.
    pub fn take_files(&mut self) -> Option<Vec<(Str, Entry)>> {
        let disks = &mut self.host.runtime.disks;
        disks.has_changed_machine().then(|| disks.take_machine())
    }

    /// Since when it runs, or ran.
    pub fn started(&self) -> Time {
        self.host.started
    }

    /// Since when no API server answers it, if none does.
    pub fn cut_off(&self) -> Option<Time> {
        self.agent.cut_off()
    }

    /// How the kubelet is set up.
    pub fn settings(&self) -> &Arc<Config> {
        &self.host.config
    }

    /// Whether anything is to be done with processes that live elsewhere.
    pub fn has_asked(&self) -> bool {
        self.host.runtime.processes.has_asked()
    }

    /// These processes that live elsewhere run as soon as their containers are started.
    pub fn expect_processes(&mut self, names: &[&'static str]) {
        for name in names {
            self.host.runtime.processes.expect(&Str::new_static(name));
        }
    }

    /// What is to be done with processes that live elsewhere: which are to start and which to end.
    pub fn take_asked(&mut self) -> Vec<(Str, bool)> {
        self.host.runtime.processes.take_asked()
    }

    /// The machine loses its power.
    pub fn power_off(&mut self, now: Time) {
        self.host.runtime.power_off(now);
    }

    /// What the log of a run of a container holds by `now`, as containerd writes it down.
    pub fn log_file(&self, pod: Uid, run: &Container, now: Time) -> Str {
        let lines = self.lines_of(pod, run, now).into_iter();
        let line = |line: super::server::Line| {
            let time = orrery_api::MicroTime::at(line.time).to_string();
            let stream = if line.is_error { "stderr" } else { "stdout" };
            let end = if line.text.ends_with('\n') { "" } else { "\n" };
            format!("{}000Z {stream} F {}{end}", time.trim_end_matches('Z'), line.text)
        };
        lines.map(line).collect::<String>().into()
    }
}
