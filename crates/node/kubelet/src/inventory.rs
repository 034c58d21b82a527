//! Node-local access to pods and containers, for tools that run on the machine and bypass the API.
//!
//! Models what containerd keeps alongside its containers: the labels that tie them to a pod, and
//! the logs in /var/log/pods.

use std::sync::Arc;

use super::cri::{Container, ContainerId, Plugins, PodRuntime, Sandbox};
use super::go_format::exec_error;
use super::node_context::Out;
use super::static_pods::KILLED;
use super::worker::{PodWorker, WorkerStep};
use super::{Config, Kubelet, Timer};
use orrery_api::types::{Pod, Uid};
use orrery_api::{Key, Str, Typed};
use orrery_images::{Disks, Foreseen};
use orrery_sim::{Duration, Time};
use orrery_userland::files::Entry;

/// A pod that has state in the machine's runtime.
#[derive(Clone, Copy, Debug)]
pub struct Seen<'a> {
    worker: &'a PodWorker,
    runtime: &'a PodRuntime,
}

impl<'a> Seen<'a> {
    /// Returns the pod's namespace and name.
    pub fn key(&self) -> &'a Key {
        &self.worker.about.pod
    }

    pub fn uid(&self) -> Uid {
        self.worker.uid()
    }

    /// Returns the kubelet's copy of the pod.
    pub fn pod(&self) -> &'a Typed<Pod> {
        &self.worker.pod
    }

    /// Returns the UID as it appears in directory names and labels.
    pub fn uid_text(&self) -> String {
        self.uid().to_string()
    }

    pub fn sandbox(&self) -> Option<&'a Sandbox> {
        self.runtime.sandbox.as_ref()
    }

    /// Returns the earliest of the pod's and its containers' start times, which stands in for the
    /// sandbox's creation time.
    pub fn since(&self) -> Time {
        let began = self.worker.status_tracker.status().start_time.map(|at| at.time());
        let first = self.runtime.containers().iter().filter_map(|run| run.times());
        first.map(|(started, _)| started).chain(began).min().unwrap_or_default()
    }

    /// Returns the name, reason and message of each waiting container.
    pub fn waiting(&self) -> impl Iterator<Item = (&'a Str, &'static str, &'a Str)> + use<'a> {
        let all = self.worker.about.containers.iter().zip(&self.worker.caches);
        all.filter_map(|(name, memory)| {
            let waiting = memory.waiting.as_ref()?;
            Some((name, waiting.reason, &waiting.message))
        })
    }

    /// Returns the container instances that have not been removed, oldest first.
    pub fn containers(&self) -> impl Iterator<Item = &'a Container> + use<'a> {
        self.runtime.containers().iter().filter(|run| !run.is_removed)
    }
}

impl Kubelet {
    /// Returns the pods that have state in the runtime.
    pub fn seen(&self) -> impl Iterator<Item = Seen<'_>> {
        self.workers.values().filter_map(|worker| {
            let runtime = self.host.runtime.pod(worker.uid())?;
            Some(Seen { worker, runtime })
        })
    }

    /// Returns the containers whose ID starts with `id`, with their pods.
    pub fn containers_called<'a>(
        &'a self,
        id: &'a str,
    ) -> impl Iterator<Item = (Seen<'a>, &'a Container)> {
        let is_match = move |id_of: ContainerId| id.is_empty() || id_of.to_string().starts_with(id);
        let all = self.seen().flat_map(|seen| seen.containers().map(move |run| (seen, run)));
        all.filter(move |(_, run)| is_match(run.id))
    }

    /// Runs a command in a container, bypassing the API, and returns its output and exit code. A
    /// command that takes over 10 s or blocks on the network yields no output and code 0.
    pub fn run_in(&mut self, pod: Uid, container: &str, args: &[Str], now: Time) -> (String, i32) {
        const EXEC_TIMEOUT: Duration = Duration::from_secs(10);
        if let Some(worker) = self.workers.get(&pod) {
            worker.start_interpreting(&mut self.host);
        }
        match self.host.runtime.exec(pod, container, args, (now, EXEC_TIMEOUT)) {
            Ok((Foreseen::Ends(outcome), _)) => (outcome.text, outcome.code),
            Ok((Foreseen::Late | Foreseen::Asks, _)) => (String::new(), 0),
            Err(error) => (format!("{}\n", exec_error(&error, now.as_micros())), 1),
        }
    }

    /// Handles a container that a user killed on the machine.
    pub(super) fn on_killed(&mut self, pod: Uid, container: &str, out: &mut Out) {
        self.update_worker(pod, out, |worker, host, out| {
            if let Some(at) = worker.container_index(container) {
                worker.exit_containers(at..at + 1, KILLED, host, out);
            }
        });
    }

    /// Handles SIGTERM that a user sent to a container on the machine.
    pub(super) fn on_terminated(&mut self, pod: Uid, container: &str, out: &mut Out) {
        self.update_worker(pod, out, |worker, host, out| {
            if worker.is_process {
                host.runtime.processes.end(&worker.process_name());
            }
            host.runtime.terminate(pod, container, out.now());
            worker.on_container_activity(host, out);
        });
    }

    /// Handles containerd starting or stopping. The node status follows after a delay, since the
    /// kubelet polls.
    pub(super) fn on_containerd(&mut self, runs: bool, out: &mut Out) {
        let down_delay = Duration::from_secs(30);
        let up_delay = Duration::from_secs(8);
        self.set_containerd(runs, out.now());
        out.timer(if runs { up_delay } else { down_delay }, Timer::Network);
    }

    /// Handles a change of the CNI configuration.
    pub(super) fn on_network(&mut self, plugins: Plugins, out: &mut Out) {
        let is_configured = plugins != Plugins::Missing;
        self.host.runtime.plugins = plugins;
        out.timer(Duration::from_secs(if is_configured { 0 } else { 5 }), Timer::Network);
    }

    /// Sets the runtime handlers that the container runtime has read.
    pub fn set_runtime_handlers(&mut self, handlers: Vec<Str>) {
        self.host.runtime.handlers = handlers;
    }

    /// Marks containerd as running or stopped.
    pub fn set_containerd(&mut self, runs: bool, now: Time) {
        let runtime = &mut self.host.runtime;
        runtime.stopped_at = (!runs).then(|| runtime.stopped_at.unwrap_or(now));
    }

    /// Returns the pod and method name of a CRI call in progress.
    pub fn runtime_call(&self) -> Option<(&Key, &'static str)> {
        self.workers.values().find_map(|worker| {
            let call = match worker.step.as_ref()? {
                WorkerStep::Sandbox => "RunPodSandbox",
                WorkerStep::StopSandbox => "StopPodSandbox",
                WorkerStep::Pull(..) => "PullImage",
                WorkerStep::Create(..) => "CreateContainer",
                WorkerStep::Start(_) => "StartContainer",
                WorkerStep::Kill(_) => "StopContainer",
                _ => return None,
            };
            Some((&worker.about.pod, call))
        })
    }

    /// Advances the programs in all pods to `now`, so that their logs are complete.
    pub fn catch_up(&mut self, now: Time) {
        for pod in self.host.runtime.entered().collect::<Vec<_>>() {
            self.host.runtime.with_interpreter(pod, now, |_, _| ());
        }
    }

    /// Adds an image that a user pulled on the machine.
    pub fn add_image(&mut self, name: &str) {
        self.host.runtime.images.preload(name);
    }

    /// Adds an image that a user built and copied to the machine.
    #[doc(hidden)]
    pub fn load_image(&mut self, reference: &crate::cri::Reference) {
        self.host.runtime.images.import(reference);
    }

    /// Removes an image that a user deleted on the machine.
    pub fn remove_image(&mut self, name: &str) {
        self.host.runtime.images.remove(name);
    }

    /// Returns the disks that back the pods' volumes.
    pub fn disks(&mut self) -> &mut Disks {
        &mut self.host.runtime.disks
    }

    /// Returns the machine's files, if pods have changed them since the last call.
    pub fn take_files(&mut self) -> Option<Vec<(Str, Entry)>> {
        let disks = &mut self.host.runtime.disks;
        disks.has_changed_machine().then(|| disks.take_machine())
    }

    /// Returns the time at which the kubelet last started.
    pub fn started(&self) -> Time {
        self.host.started
    }

    /// Returns the time since which Lease renewals have been failing, if they are.
    pub fn cut_off(&self) -> Option<Time> {
        self.agent.failing_since()
    }

    /// Returns the latest renewals of the Lease that failed, oldest first.
    #[doc(hidden)]
    pub fn lease_failures(&self) -> &[crate::LeaseFailure] {
        &self.agent.lease_failures
    }

    /// Returns since when the Node has been missing, after it was registered.
    #[doc(hidden)]
    pub fn node_deleted_at(&self) -> Option<Time> {
        self.agent.node_deleted_at
    }

    /// Returns the shared configuration.
    pub fn settings(&self) -> &Arc<Config> {
        &self.host.config
    }

    /// Returns whether there are pending requests to start or stop external processes.
    pub fn has_process_requests(&self) -> bool {
        self.host.runtime.processes.has_process_requests()
    }

    /// Registers external processes that start as soon as their containers do.
    pub fn expect_processes(&mut self, names: &[&'static str]) {
        for name in names {
            self.host.runtime.processes.expect(&Str::new_static(name));
        }
    }

    /// Takes the pending requests to start (`true`) or stop external processes.
    pub fn take_process_requests(&mut self) -> Vec<(Str, bool)> {
        self.host.runtime.processes.take_process_requests()
    }

    /// Takes the names of the external processes whose containers have ended under them.
    #[doc(hidden)]
    pub fn take_process_kills(&mut self) -> Vec<Str> {
        self.host.runtime.processes.take_kills()
    }

    /// Simulates a power loss.
    pub fn power_off(&mut self, now: Time) {
        self.host.runtime.power_off(now);
    }

    /// Returns a container instance's log up to `now`, in containerd's file format.
    pub fn log_file(&self, pod: Uid, run: &Container, now: Time) -> Str {
        let lines = self.lines_of(pod, run, now).into_iter();
        let line = |line: super::server::LogLine| {
            let time = orrery_api::MicroTime::at(line.time).to_string();
            let stream = if line.is_error { "stderr" } else { "stdout" };
            let end = if line.text.ends_with('\n') { "" } else { "\n" };
            format!("{}000Z {stream} F {}{end}", time.trim_end_matches('Z'), line.text)
        };
        lines.map(line).collect::<String>().into()
    }
}
