//! The CRI RuntimeService: sandboxes and containers on one machine. Models containerd's CRI plugin,
//! host-local IPAM, and the kubelet's container GC, which leaves the last two instances of each
//! container.
//!
//! Invariant: a container's exit is determined when it is started or signaled; [`Runtime::advance`]
//! applies the exits that are due by a given time.

mod id;
mod inside;
mod network;
mod readiness;

use std::sync::Arc;

pub use self::id::ContainerId;
pub(crate) use self::inside::start_error;
use self::network::PodIpAllocator;
use super::images::{ImageStore, StoredImage};
use super::processes::Processes;
use super::start_inputs::StartInputs;
use crate::volume_manager::NfsMounts;
use crate::{Calls, ContainerEvent};
use orrery_api::types::Uid;
use orrery_api::{Str, volumes};
use orrery_images::{Disks, MACHINE, PodProcesses, Program};
use orrery_sim::{Map, Time};

/// The exit code that containerd reports after a reboot for containers lost with the power.
const EXIT_UNKNOWN: i32 = 255;
/// The exit code of a container that could not be started.
pub const NOT_STARTED: i32 = 128;
/// The exit code after SIGKILL.
const KILLED: i32 = 128 + 9;

/// The state of a machine's container runtime, which outlives kubelets.
#[derive(Clone, Debug)]
pub struct Runtime {
    pub engine: super::Engine,
    /// The runtime handlers in its configuration file.
    pub handlers: Vec<Str>,
    /// The time at which the machine began to shut down, while the kubelet delays that.
    pub(crate) shutdown_began: Option<Time>,
    pub images: ImageStore,
    /// The contents of the pods' volumes.
    pub disks: Disks,
    pub(crate) nfs: NfsMounts,
    pods: Map<Uid, Arc<PodRuntime>>,
    network: PodIpAllocator,
    pub(crate) network_ready_at: Option<Time>,
    /// True if the Node has no `spec.podCIDR`.
    pub lacks_pod_cidr: bool,
    /// The time until which an installed pod network waits for the Node's first `spec.podCIDR`.
    pub awaits_pod_cidr_until: Option<Time>,
    /// The CNI configuration.
    pub plugins: Plugins,
    /// True if a sandbox with its own network was begun since this was last taken.
    pub(crate) calls_plugin: bool,
    /// The error of the CNI plugin's latest call to the API.
    pub(crate) plugin_error: Option<Str>,
    /// The time at which containerd stopped; `None` while it runs. Containers keep running without
    /// it.
    pub stopped_at: Option<Time>,
    boots: u32,
    /// The control plane processes that are simulated outside the runtime.
    pub processes: Processes,
    /// The registered CSI drivers.
    pub drivers: Vec<volumes::Driver>,
    /// True once the node's CSINode exists.
    pub has_csi_node: bool,
    /// The volumes that the pods need, as in the node's `volumesInUse`.
    pub in_use: Arc<[Str]>,
    /// The expiry times of the MemoryPressure and DiskPressure conditions, in that order; `None`
    /// without pressure.
    pub short_until: [Option<Time>; 2],
    /// The outbound network calls of the pods' programs.
    pub calls: Calls,
    /// The time until which the containers' shares of the CPU hold; zero once a demand has changed.
    pub(crate) cpu_shares_expire: Time,
    /// The time, the disks' version and the number of pods when those with shared disks last ran.
    sharing_advanced: Option<(Time, u64, usize)>,
    /// Container start and exit events that have not been taken yet.
    pub turns: Vec<ContainerEvent<Uid>>,
}

/// The state of a machine's CNI configuration.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub enum Plugins {
    /// No CNI plugin is configured.
    Missing,
    /// The plugins work.
    #[default]
    Work,
    /// The plugins fail every sandbox with this error.
    Fail(Str),
}

/// The runtime state of one pod.
#[derive(Clone, Default, Debug)]
pub struct PodRuntime {
    /// The most recent sandbox.
    pub sandbox: Option<Sandbox>,
    /// All container instances, including exited ones, in creation order.
    containers: Vec<Container>,
    /// The interpreter of the containers' programs, created on demand.
    inside: Option<Arc<PodProcesses>>,
    /// The time of the interpreter's next relevant event.
    next_event: Option<Time>,
    /// True if the pod mounts a disk that other pods can see.
    has_shared_disks: bool,
    /// True if it mounts a machine's folder over NFS, so that its writes are due when they happen.
    has_nfs_disks: bool,
    /// The node's `/etc/resolv.conf` when the sandbox was created; `None` if it was untouched.
    pub(crate) node_resolv_conf: Option<Str>,
}

/// A pod sandbox, which holds the pod's IP address.
#[derive(Clone, PartialEq, Debug)]
pub struct Sandbox {
    pub id: ContainerId,
    /// The number of earlier sandboxes.
    pub attempt: u32,
    /// False once the sandbox is stopped.
    pub ready: bool,
    /// The last octet of the pod IP; `None` with host networking or once stopped.
    pub octet: Option<u8>,
}

/// One instance of a container.
#[derive(Clone, PartialEq, Debug)]
pub struct Container {
    pub id: ContainerId,
    /// The ID as statuses show it, such as `containerd://…`.
    pub url: Str,
    /// The container's name in the pod.
    pub name: Str,
    /// The number of earlier instances.
    pub attempt: u32,
    /// The attempt of the sandbox that it was created in.
    sandbox: u32,
    pub image: Arc<StoredImage>,
    /// The hash of the spec that it was created from.
    pub spec_hash: u64,
    /// The instance's state.
    pub run: Run,
    /// True if the instance was removed, so that the next one starts as if it were the first.
    pub is_removed: bool,
    /// The termination reason and message.
    pub note: Note,
    /// Set when it starts. The runtime has it, because it outlasts a restart of the kubelet.
    pub(crate) start_inputs: Option<Arc<StartInputs>>,
}

/// A container's termination reason and message.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Note {
    /// The reason, such as `OOMKilled`; empty to derive it from the exit code.
    pub reason: &'static str,
    /// The termination message.
    pub message: Str,
}

/// The state of a container instance.
#[derive(Clone, PartialEq, Debug)]
pub enum Run {
    /// Created but not started.
    Created,
    Running {
        started: Time,
        program: Arc<Program>,
        /// The scheduled exit, if it is determined.
        ending: Option<Ending>,
    },
    Exited {
        started: Time,
        ending: Ending,
    },
}

/// The time and code of a container's exit.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Ending {
    pub at: Time,
    pub code: i32,
}

impl Runtime {
    /// Creates a runtime whose pod IPs begin with `prefix`.
    pub fn new(prefix: [u8; 3]) -> Self {
        Self {
            handlers: Vec::new(),
            shutdown_began: None,
            images: ImageStore::default(),
            disks: Disks::default(),
            nfs: NfsMounts::default(),
            pods: Map::new(),
            network: PodIpAllocator::new(prefix),
            network_ready_at: None,
            lacks_pod_cidr: false,
            awaits_pod_cidr_until: None,
            plugins: Plugins::Work,
            calls_plugin: false,
            plugin_error: None,
            stopped_at: None,
            boots: 1,
            processes: Processes::default(),
            drivers: Vec::new(),
            has_csi_node: false,
            in_use: Arc::new([]),
            short_until: [None; 2],
            engine: super::Engine::default(),
            calls: Calls::default(),
            cpu_shares_expire: Time::default(),
            sharing_advanced: None,
            turns: Vec::new(),
        }
    }

    pub fn pod(&self, pod: Uid) -> Option<&PodRuntime> {
        self.pods.get(&pod).map(|pod| &**pod)
    }

    /// Returns the UIDs of the pods that have runtime state.
    pub fn pods(&self) -> impl Iterator<Item = Uid> + '_ {
        self.pods.keys().copied()
    }

    /// Returns the number of times that the machine has booted.
    pub fn boots(&self) -> u32 {
        self.boots
    }

    /// Returns the first three octets of pod IPs.
    pub fn prefix(&self) -> [u8; 3] {
        self.network.prefix
    }

    /// Creates a sandbox, with host networking or its own IP. Fails with the CNI plugin's error if
    /// the plugin is broken or no IP is left.
    pub fn run_sandbox(&mut self, pod: Uid, on_host: bool) -> Result<&Sandbox, String> {
        let attempt =
            self.pod(pod).and_then(|pod| pod.sandbox.as_ref()).map_or(0, |s| s.attempt + 1);
        let id = ContainerId::new(pod, "", attempt);
        let octet = match on_host {
            true => None,
            false => Some(self.allocate_ip().map_err(|error| {
                format!(
                    "rpc error: code = Unknown desc = failed to setup network for sandbox \"{id}\": \
                     plugin {error}"
                )
            })?),
        };
        let file = self.disks.get(MACHINE).map(|disk| disk.entry("etc/resolv.conf"));
        let text = file.map(|file| file.and_then(|it| it.kind.text()).cloned().unwrap_or_default());
        let pod = self.pod_mut(pod);
        pod.node_resolv_conf = text;
        Ok(pod.sandbox.insert(Sandbox { id, attempt, ready: true, octet }))
    }

    /// Allocates the last octet of a sandbox's IP, or returns the CNI plugin's error.
    fn allocate_ip(&mut self) -> Result<u8, String> {
        match (&self.plugins, &self.plugin_error) {
            (Plugins::Fail(error), _) | (_, Some(error)) => Err(error.to_string()),
            _ => self.network.allocate().ok_or_else(|| self.network.exhausted_error()),
        }
    }

    /// Stops a pod's sandbox and releases its IP.
    pub fn stop_sandbox(&mut self, pod: Uid) {
        let Some(pod) = self.pods.get_mut(&pod) else { return };
        if let Some(sandbox) = Arc::make_mut(pod).sandbox.as_mut() {
            sandbox.ready = false;
            if let Some(octet) = sandbox.octet.take() {
                self.network.release(octet);
            }
        }
    }

    /// Creates a container instance, dropping all but one earlier instance of that name.
    pub fn create(&mut self, pod: Uid, name: &Str, image: Arc<StoredImage>, spec_hash: u64) {
        let engine = self.engine.name();
        let pod_runtime = self.pod_mut(pod);
        let attempt = pod_runtime.last(name).map_or(0, |container| container.attempt + 1);
        let keep_from = attempt.saturating_sub(1);
        pod_runtime.containers.retain(|c| c.name != *name || c.attempt >= keep_from);
        let sandbox = pod_runtime.sandbox.as_ref().map_or(0, |sandbox| sandbox.attempt);
        let id = ContainerId::new(pod, name, attempt);
        pod_runtime.containers.push(Container {
            id,
            url: format!("{engine}://{id}").into(),
            name: name.clone(),
            attempt,
            sandbox,
            image,
            spec_hash,
            run: Run::Created,
            is_removed: false,
            note: Note::default(),
            start_inputs: None,
        });
    }

    /// Stores what the latest instance of a container starts with.
    pub(crate) fn set_start_inputs(&mut self, pod: Uid, name: &str, inputs: StartInputs) {
        if let Some(container) = self.pod_mut(pod).latest_mut(name) {
            container.start_inputs = Some(Arc::new(inputs));
        }
    }

    /// Starts the latest instance of a container.
    pub fn start(&mut self, pod: Uid, name: &str, program: Arc<Program>, now: Time) {
        let container = self.pod_mut(pod).latest_mut(name);
        if let Some(container) = container.filter(|c| c.run == Run::Created) {
            let ending = program.end.map(|(after, code)| Ending { at: now + after, code });
            container.run = Run::Running { started: now, program, ending };
        }
    }

    /// Schedules SIGTERM at `term_at` and SIGKILL at `kill_at`. Returns the exit time, if known.
    pub fn stop(&mut self, pod: Uid, name: &str, term_at: Time, kill_at: Time) -> Option<Time> {
        let container = self.pod_mut(pod).latest_mut(name)?;
        let Run::Running { program, ending, .. } = &mut container.run else { return None };
        if program.is_inside {
            // Passing time zero keeps the interpreter's clock from advancing.
            return self.with_interpreter(pod, Time::default(), |inside, _| {
                inside.signal(name, term_at, "TERM");
                inside.signal(name, kill_at, "KILL");
                None
            })?;
        }
        let killed = Ending { at: kill_at, code: KILLED };
        let on_term = program.on_term.map(|(after, code)| Ending { at: term_at + after, code });
        let stopped = on_term.filter(|on_term| on_term.at < kill_at).unwrap_or(killed);
        // The container may exit on its own first.
        let first = ending.filter(|natural| natural.at <= stopped.at).unwrap_or(stopped);
        *ending = Some(first);
        Some(first.at)
    }

    /// Sends SIGTERM to a container, which no SIGKILL follows.
    pub(crate) fn terminate(&mut self, pod: Uid, name: &str, now: Time) {
        let Some(container) = self.pod_mut(pod).latest_mut(name) else { return };
        let Run::Running { program, ending, .. } = &mut container.run else { return };
        if program.is_inside {
            self.with_interpreter(pod, now, |inside, _| inside.signal(name, now, "TERM"));
        } else if let Some((after, code)) = program.on_term {
            let on_term = Ending { at: now + after, code };
            *ending = ending.filter(|natural| natural.at <= on_term.at).or(Some(on_term));
        }
    }

    /// Schedules the exit of a running container.
    pub fn doom(&mut self, pod: Uid, name: &str, end: Ending) {
        if let Some(Container { run: Run::Running { ending, .. }, .. }) =
            self.pod_mut(pod).latest_mut(name)
        {
            *ending = Some(end);
        }
    }

    /// Terminates a container immediately with the given exit code.
    pub fn end(&mut self, pod: Uid, name: &str, ending: Ending) {
        self.turns.push(ContainerEvent::Exited(pod, name.into()));
        let pod = self.pod_mut(pod);
        if let Some(container) = pod.latest_mut(name) {
            container.end(ending);
            pod.kill_processes(name);
        }
    }

    /// Kills and removes all containers of a pod, keeping its sandbox.
    pub fn reset(&mut self, pod: Uid, now: Time) {
        self.note_end(pod);
        let pod = self.pod_mut(pod);
        for container in &mut pod.containers {
            container.end(Ending { at: now, code: KILLED });
            container.is_removed = true;
        }
        pod.kill_all_processes();
    }

    /// Advances a pod to `now` and returns the containers that exited.
    pub fn advance(&mut self, pod: Uid, now: Time) -> Vec<Container> {
        if self.next_end(pod).is_none_or(|at| at > now) {
            return Vec::new();
        }
        self.with_interpreter(pod, now, |_, _| ());
        let uid = pod;
        let pod = self.pod_mut(pod);
        let mut ended = Vec::new();
        for container in &mut pod.containers {
            if let Some(ending) = container.ending().filter(|ending| ending.at <= now) {
                container.end(ending);
                ended.push(container.clone());
            }
        }
        for container in &ended {
            pod.kill_processes(&container.name);
        }
        self.turns.extend(ended.iter().map(|it| ContainerEvent::Exited(uid, it.name.clone())));
        ended
    }

    /// Returns the earliest time at which a container of the pod may exit.
    pub fn next_end(&self, pod: Uid) -> Option<Time> {
        let pod = self.pod(pod)?;
        let exits = pod.containers.iter().filter_map(Container::ending).map(|ending| ending.at);
        exits.chain(pod.next_event).min()
    }

    /// Removes a pod's sandbox, containers and ephemeral volumes.
    pub fn remove(&mut self, pod: Uid) {
        self.note_end(pod);
        self.stop_sandbox(pod);
        if self.pods.remove(&pod).is_some_and(|pod| pod.inside.is_some()) {
            self.disks.forget(&format!("{pod}/"));
        }
    }

    fn pod_mut(&mut self, pod: Uid) -> &mut PodRuntime {
        Arc::make_mut(self.pods.entry_or(pod, Arc::default))
    }
}

impl PodRuntime {
    /// Returns the newest instance of a container, unless it was removed.
    pub fn latest(&self, name: &str) -> Option<&Container> {
        self.last(name).filter(|container| !container.is_removed)
    }

    /// Returns the newest instance of a container, even if it was removed.
    pub fn last(&self, name: &str) -> Option<&Container> {
        self.containers.iter().rev().find(|container| container.name == name)
    }

    /// Returns the second newest instance of a container.
    pub fn previous(&self, name: &str) -> Option<&Container> {
        self.containers.iter().rev().filter(|container| container.name == name).nth(1)
    }

    pub fn is_running(&self, name: &str) -> bool {
        self.latest(name).is_some_and(Container::is_running)
    }

    pub fn any_running(&self) -> bool {
        self.containers.iter().any(Container::is_running)
    }

    /// Returns whether the pod has a ready sandbox.
    pub fn has_sandbox(&self) -> bool {
        self.sandbox.as_ref().is_some_and(|sandbox| sandbox.ready)
    }

    /// Returns whether a container was created in the current sandbox.
    pub fn is_of_sandbox(&self, container: &Container) -> bool {
        self.sandbox.as_ref().is_some_and(|sandbox| sandbox.attempt == container.sandbox)
    }

    /// Returns all container instances, including exited ones, in creation order.
    pub fn containers(&self) -> &[Container] {
        &self.containers
    }

    fn latest_mut(&mut self, name: &str) -> Option<&mut Container> {
        self.containers.iter_mut().rev().find(|container| container.name == name)
    }
}

impl Container {
    pub fn is_running(&self) -> bool {
        matches!(self.run, Run::Running { .. })
    }

    /// Returns the start time and, once exited, the exit time; `None` if never started.
    pub fn times(&self) -> Option<(Time, Option<Time>)> {
        match &self.run {
            Run::Created => None,
            Run::Running { started, .. } => Some((*started, None)),
            Run::Exited { started, ending } => Some((*started, Some(ending.at))),
        }
    }

    /// Returns the program of a running container.
    pub fn program(&self) -> Option<&Arc<Program>> {
        match &self.run {
            Run::Running { program, .. } => Some(program),
            _ => None,
        }
    }

    /// Returns the exit of a container that has exited.
    pub fn exited(&self) -> Option<Ending> {
        match &self.run {
            Run::Exited { ending, .. } => Some(*ending),
            _ => None,
        }
    }

    /// Returns the scheduled exit of a running container, if it is determined.
    fn ending(&self) -> Option<Ending> {
        match &self.run {
            Run::Running { ending, .. } => *ending,
            _ => None,
        }
    }

    fn end(&mut self, ending: Ending) {
        match self.run {
            Run::Running { started, .. } => self.run = Run::Exited { started, ending },
            Run::Created => self.run = Run::Exited { started: ending.at, ending },
            Run::Exited { .. } => {}
        }
    }
}

impl Ending {
    /// Returns containerd's reason for the exit code.
    pub fn reason(self) -> &'static str {
        match self.code {
            0 => "Completed",
            EXIT_UNKNOWN => "Unknown",
            _ => "Error",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cri::{Reference, resolve};
    use orrery_api::types::{Container as Spec, ContainerSettings, PodSpec};
    use orrery_images::{ContainerConfig, ResolvedImage, argv};
    use orrery_userland::Input;

    const POD: Uid = Uid(7);

    fn at(secs: u64) -> Time {
        Time::from_secs(1000 + secs)
    }

    /// Builds a runtime with one container `c` of this image and command, started at second 0.
    fn running(image: &str, command: &[&str]) -> Runtime {
        let mut runtime = Runtime::new([10, 244, 1]);
        runtime.run_sandbox(POD, false).unwrap();
        start(&mut runtime, image, command, at(0));
        runtime
    }

    fn start(runtime: &mut Runtime, image: &str, command: &[&str], now: Time) {
        let reference = Reference::parse(image).unwrap();
        let stored = runtime.images.store(&reference, &resolve(&reference).unwrap());
        let command = command.iter().map(|arg| Str::from(*arg)).collect();
        let settings =
            ContainerSettings { image: image.into(), command, ..ContainerSettings::default() };
        let spec = Spec { rest: settings.into(), ..Spec::default() };
        runtime.create(POD, &"c".into(), stored, 1);
        if let Some(program) = Program::known(&spec, &PodSpec::default()) {
            return runtime.start(POD, "c", Arc::new(program), now);
        }
        let process_env = ContainerConfig {
            name: "c".into(),
            image: ResolvedImage::new(image),
            started: now,
            ..ContainerConfig::default()
        };
        let args = argv(&spec, &[]);
        runtime.start_inside(POD, process_env, &args, &Input::Null).expect("the program exists");
    }

    fn ending(runtime: &mut Runtime, now: Time) -> Option<(u64, i32)> {
        runtime.advance(POD, now);
        let ending = runtime.pod(POD)?.latest("c")?.exited()?;
        Some((ending.at.since(at(0)).as_millis() as u64, ending.code))
    }

    #[test]
    fn exit_time_does_not_depend_on_when_it_is_observed() {
        let mut runtime = running("busybox", &["sh", "-c", "sleep 5; exit 2"]);
        assert_eq!(ending(&mut runtime, at(4)), None);
        assert_eq!(ending(&mut runtime, at(60)), Some((5000, 2)));
        assert_eq!(runtime.next_end(POD), None);
    }

    #[test]
    fn stopping_ends_with_the_program_or_the_grace_period() {
        let check = |image, command: &[&str], grace: u64, expected| {
            let mut runtime = running(image, command);
            runtime.stop(POD, "c", at(10), at(10 + grace));
            assert_eq!(ending(&mut runtime, at(1000)), Some(expected), "{image}");
        };
        check("nginx", &[], 30, (10_060, 0));
        check("team/app", &[], 30, (10_150, 143));
        check("busybox", &["sleep", "3600"], 30, (40_000, 137));
        check("busybox", &["sleep", "12"], 30, (12_000, 0));
        check("busybox", &["sh", "-c", "sleep 3600; true"], 30, (40_000, 137));
        check("busybox", &["sh", "-c", "trap 'exit 3' TERM; sleep 600 & wait"], 30, (10_000, 3));
    }

    #[test]
    fn power_off_ends_everything_and_frees_addresses() {
        let mut runtime = running("nginx", &[]);
        runtime.power_off(at(20));
        assert_eq!(ending(&mut runtime, at(20)), Some((20_000, 255)));
        let pod = runtime.pod(POD).unwrap();
        assert!(!pod.has_sandbox() && !pod.any_running());
        assert_eq!(pod.latest("c").unwrap().exited().unwrap().reason(), "Unknown");
        assert_eq!(runtime.run_sandbox(POD, false).unwrap().attempt, 1);
    }

    #[test]
    fn keeps_the_last_two_runs() {
        let mut runtime = running("busybox", &["false"]);
        for attempt in 1..4 {
            runtime.advance(POD, at(attempt * 100));
            start(&mut runtime, "busybox", &["false"], at(attempt * 100));
        }
        let pod = runtime.pod(POD).unwrap();
        assert_eq!(pod.containers().len(), 2);
        assert_eq!((pod.latest("c").unwrap().attempt, pod.previous("c").unwrap().attempt), (3, 2));
        assert_ne!(pod.latest("c").unwrap().id, pod.previous("c").unwrap().id);
    }

    #[test]
    fn ips_are_allocated_round_robin() {
        let mut network = PodIpAllocator::new([10, 244, 1]);
        assert_eq!([network.allocate(), network.allocate()], [Some(2), Some(3)]);
        network.release(2);
        assert_eq!(network.allocate(), Some(4));
        let rest: Vec<_> = std::iter::from_fn(|| network.allocate()).collect();
        assert_eq!((rest.len(), rest.last()), (251, Some(&2)));
        let mut runtime = Runtime::new([10, 244, 1]);
        for pod in 0..253 {
            runtime.run_sandbox(Uid(pod), false).unwrap();
        }
        assert!(runtime.run_sandbox(Uid(900), true).is_ok(), "host networking needs no IP");
        let refused = runtime.run_sandbox(Uid(901), false).unwrap_err();
        assert!(refused.ends_with("available in range set: 10.244.1.1-10.244.1.254"));
        runtime.remove(Uid(5));
        assert_eq!(runtime.run_sandbox(Uid(901), false).unwrap().octet, Some(7));
        assert_eq!(runtime.address(7), "10.244.1.7");
    }
}
