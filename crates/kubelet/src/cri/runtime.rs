//! Sandboxes and containers on one machine. Models containerd's CRI plugin (RuntimeService), its
//! pod network as the host-local plugin hands out addresses, and the garbage a kubelet leaves:
//! of each container the last two runs.
//!
//! Invariant: a container's end is decided when it is started or told to stop; [`Runtime::advance`]
//! lets what has happened by a time have happened.

mod deprecated;
mod id;
mod inside;
mod network;
mod readiness;

use std::sync::Arc;

pub use self::id::ContainerId;
use self::network::Network;
use super::images::{ImageStore, StoredImage};
use super::processes::Processes;
use crate::{Calls, Turn};
use orrery_api::types::Uid;
use orrery_api::{Str, volumes};
use orrery_sim::{Map, Time};
use orrery_workload::{Disks, Inside, Program};

/// What containers exit with when the machine loses its power under them, as containerd tells
/// after the next start.
const LOST: i32 = 255;
/// The exit code of a container that could not be started.
pub const NOT_STARTED: i32 = 128;
/// What SIGKILL makes of a process, as shells and containerd tell it.
const KILLED: i32 = 128 + 9;

/// The state of a machine's container runtime. It outlives kubelets.
#[derive(Clone, Debug)]
pub struct Runtime {
    /// Which program it is.
    pub engine: super::Engine,
    /// The images on the machine.
    pub images: ImageStore,
    /// What the volumes of its pods hold.
    pub disks: Disks,
    pods: Map<Uid, Arc<PodRuntime>>,
    network: Network,
    network_ready_at: Option<Time>,
    /// How the pod network is configured.
    pub plugins: Plugins,
    /// Since when containerd does not run, if that is so. Containers go on without it.
    pub stopped_at: Option<Time>,
    boots: u32,
    /// The processes in its containers that live elsewhere.
    pub processes: Processes,
    /// The storage drivers that are there.
    pub drivers: Vec<volumes::Driver>,
    /// Whether the API has a list of them.
    pub has_csi_node: bool,
    /// The disks that its pods need, as the status of the node tells.
    pub in_use: Arc<[Str]>,
    /// Until when the node says that its memory has run out, if it has.
    /// The second says the same of its disk.
    pub short_until: [Option<Time>; 2],
    /// What programs have asked of others.
    pub calls: Calls,
    /// The containers that have started and ended of late.
    pub turns: Vec<Turn<Uid>>,
}

/// How the pod network of a machine is configured.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub enum Plugins {
    /// Not at all.
    Missing,
    /// So that pods are connected.
    #[default]
    Work,
    /// So that no pod can be connected, for this reason.
    Fail(Str),
}

/// What there is of one pod.
#[derive(Clone, Default, Debug)]
pub struct PodRuntime {
    /// Its sandbox: the newest there was.
    pub sandbox: Option<Sandbox>,
    /// Its containers, dead ones included, in the order of their creation.
    containers: Vec<Container>,
    /// What goes on in them, if anybody has to know.
    inside: Option<Arc<Inside>>,
    /// When that has to be looked at next.
    foreseen: Option<Time>,
    /// Whether other pods may see what it writes.
    shares: bool,
}

/// What containers of a pod share, above all an address.
#[derive(Clone, PartialEq, Debug)]
pub struct Sandbox {
    /// Its identity.
    pub id: ContainerId,
    /// How many there were before it.
    pub attempt: u32,
    /// Whether it lives.
    pub ready: bool,
    /// The last part of its address; absent when it uses the machine's.
    pub octet: Option<u8>,
}

/// One run of a container.
#[derive(Clone, PartialEq, Debug)]
pub struct Container {
    /// Its identity.
    pub id: ContainerId,
    /// Its identity as statuses show it.
    pub url: Str,
    /// Its name in the pod.
    pub name: Str,
    /// How many runs there were before it.
    pub attempt: u32,
    /// The attempt of the sandbox it was made in.
    sandbox: u32,
    /// What it runs.
    pub image: Arc<StoredImage>,
    /// A hash of the part of the spec it was made from.
    pub spec_hash: u64,
    /// How far it got.
    pub run: Run,
    /// Whether it has been taken away, so that the next begins as the first did.
    pub is_removed: bool,
    /// What it has left behind.
    pub note: Note,
}

/// What a container leaves behind beside its exit code.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Note {
    /// Why it ended, if its exit code does not tell.
    pub reason: &'static str,
    /// Its last message.
    pub message: Str,
}

/// How far a container got.
#[derive(Clone, PartialEq, Debug)]
pub enum Run {
    /// It is made and does not run yet.
    Created,
    /// It runs.
    Running {
        /// Since when.
        started: Time,
        /// What it does.
        program: Arc<Program>,
        /// When and how it will end, as far as that is decided.
        ending: Option<Ending>,
    },
    /// It has ended.
    Exited {
        /// Since when it ran.
        started: Time,
        /// How it ended.
        ending: Ending,
    },
}

/// When and how a container ends.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Ending {
    /// When.
    pub at: Time,
    /// With what code.
    pub code: i32,
}

impl Runtime {
    /// The runtime of a machine whose pods get addresses that begin with `prefix`.
    pub fn new(prefix: [u8; 3]) -> Self {
        Self {
            images: ImageStore::default(),
            disks: Disks::default(),
            pods: Map::new(),
            network: Network::new(prefix),
            network_ready_at: None,
            plugins: Plugins::Work,
            stopped_at: None,
            boots: 1,
            processes: Processes::default(),
            drivers: Vec::new(),
            has_csi_node: false,
            in_use: Arc::new([]),
            short_until: [None; 2],
            engine: super::Engine::default(),
            calls: Calls::default(),
            turns: Vec::new(),
        }
    }

    /// What there is of a pod.
    pub fn pod(&self, pod: Uid) -> Option<&PodRuntime> {
        self.pods.get(&pod).map(|pod| &**pod)
    }

    /// The pods of which there is something.
    pub fn pods(&self) -> impl Iterator<Item = Uid> + '_ {
        self.pods.keys().copied()
    }

    /// How often the machine has been switched on.
    pub fn boots(&self) -> u32 {
        self.boots
    }

    /// What the addresses of its pods begin with.
    pub fn prefix(&self) -> [u8; 3] {
        self.network.prefix
    }

    /// Makes a sandbox, on the machine's own network or with an address of its own. Fails with the
    /// network plugin's words when there is no address left.
    pub fn run_sandbox(&mut self, pod: Uid, on_host: bool) -> Result<&Sandbox, String> {
        let attempt =
            self.pod(pod).and_then(|pod| pod.sandbox.as_ref()).map_or(0, |s| s.attempt + 1);
        let id = ContainerId::new(pod, "", attempt);
        let octet = match on_host {
            true => None,
            false => Some(self.connect().map_err(|why| {
                format!(
                    "rpc error: code = Unknown desc = failed to setup network for sandbox \"{id}\": \
                     plugin {why}"
                )
            })?),
        };
        let pod = self.pod_mut(pod);
        Ok(pod.sandbox.insert(Sandbox { id, attempt, ready: true, octet }))
    }

    /// An address for a sandbox; an error is what the plugin says.
    fn connect(&mut self) -> Result<u8, String> {
        match &self.plugins {
            Plugins::Fail(why) => Err(why.to_string()),
            _ => self.network.allocate().ok_or_else(|| self.network.exhausted()),
        }
    }

    /// Stops a pod's sandbox and gives its address back.
    pub fn stop_sandbox(&mut self, pod: Uid) {
        let Some(pod) = self.pods.get_mut(&pod) else { return };
        if let Some(sandbox) = Arc::make_mut(pod).sandbox.as_mut() {
            sandbox.ready = false;
            if let Some(octet) = sandbox.octet.take() {
                self.network.release(octet);
            }
        }
    }

    /// Makes a container. The oldest runs of the same name are forgotten.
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
        });
    }

    /// Starts the container of this name that was made last.
    pub fn start(&mut self, pod: Uid, name: &str, program: Arc<Program>, now: Time) {
        let container = self.pod_mut(pod).latest_mut(name);
        if let Some(container) = container.filter(|c| c.run == Run::Created) {
            let ending = program.end.map(|(after, code)| Ending { at: now + after, code });
            container.run = Run::Running { started: now, program, ending };
        }
    }

    /// Tells a container to stop: SIGTERM at `term_at`, SIGKILL at `kill_at`. Tells when it will
    /// have stopped, if that is known.
    pub fn stop(&mut self, pod: Uid, name: &str, term_at: Time, kill_at: Time) -> Option<Time> {
        let container = self.pod_mut(pod).latest_mut(name)?;
        let Run::Running { program, ending, .. } = &mut container.run else { return None };
        if program.is_inside {
            // No time passes by that.
            return self.within(pod, Time::default(), |inside, _| {
                inside.signal(name, term_at, "TERM");
                inside.signal(name, kill_at, "KILL");
                None
            })?;
        }
        let killed = Ending { at: kill_at, code: KILLED };
        let on_term = program.on_term.map(|(after, code)| Ending { at: term_at + after, code });
        let stopped = on_term.filter(|on_term| on_term.at < kill_at).unwrap_or(killed);
        // It may end by itself before it is stopped.
        let first = ending.filter(|own| own.at <= stopped.at).unwrap_or(stopped);
        *ending = Some(first);
        Some(first.at)
    }

    /// A container that runs will end so by itself.
    pub fn doom(&mut self, pod: Uid, name: &str, end: Ending) {
        if let Some(Container { run: Run::Running { ending, .. }, .. }) =
            self.pod_mut(pod).latest_mut(name)
        {
            *ending = Some(end);
        }
    }

    /// Ends a container at once with this code.
    pub fn end(&mut self, pod: Uid, name: &str, ending: Ending) {
        self.turns.push(Turn::Ended(pod, name.into()));
        let pod = self.pod_mut(pod);
        if let Some(container) = pod.latest_mut(name) {
            container.end(ending);
            pod.cut(name);
        }
    }

    /// Ends all containers of a pod at once and takes them away; its sandbox stays.
    pub fn reset(&mut self, pod: Uid, now: Time) {
        self.note_end(pod);
        let pod = self.pod_mut(pod);
        for container in &mut pod.containers {
            container.end(Ending { at: now, code: KILLED });
            container.is_removed = true;
        }
        pod.cut_all();
    }

    /// Lets what has happened in a pod by `now` have happened: the containers that have ended.
    pub fn advance(&mut self, pod: Uid, now: Time) -> Vec<Container> {
        if self.next_end(pod).is_none_or(|at| at > now) {
            return Vec::new();
        }
        self.within(pod, now, |_, _| ());
        let (uid, pod) = (pod, self.pod_mut(pod));
        let mut ended = Vec::new();
        for container in &mut pod.containers {
            if let Some(ending) = container.ending().filter(|ending| ending.at <= now) {
                container.end(ending);
                ended.push(container.clone());
            }
        }
        for container in &ended {
            pod.cut(&container.name);
        }
        self.turns.extend(ended.iter().map(|it| Turn::Ended(uid, it.name.clone())));
        ended
    }

    /// When the next container of a pod will end, or may.
    pub fn next_end(&self, pod: Uid) -> Option<Time> {
        let pod = self.pod(pod)?;
        let known = pod.containers.iter().filter_map(Container::ending).map(|ending| ending.at);
        known.chain(pod.foreseen).min()
    }

    /// Removes everything of a pod.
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
    /// The last run of a container, unless that has been taken away.
    pub fn latest(&self, name: &str) -> Option<&Container> {
        self.last(name).filter(|container| !container.is_removed)
    }

    /// The last run of a container, be it taken away or not.
    pub fn last(&self, name: &str) -> Option<&Container> {
        self.containers.iter().rev().find(|container| container.name == name)
    }

    /// The run before the last one.
    pub fn previous(&self, name: &str) -> Option<&Container> {
        self.containers.iter().rev().filter(|container| container.name == name).nth(1)
    }

    /// Whether a container runs.
    pub fn is_running(&self, name: &str) -> bool {
        self.latest(name).is_some_and(Container::is_running)
    }

    /// Whether any container runs.
    pub fn any_running(&self) -> bool {
        self.containers.iter().any(Container::is_running)
    }

    /// Whether the sandbox is there and lives.
    pub fn has_sandbox(&self) -> bool {
        self.sandbox.as_ref().is_some_and(|sandbox| sandbox.ready)
    }

    /// Whether a container was made in the sandbox there is.
    pub fn is_of_sandbox(&self, container: &Container) -> bool {
        self.sandbox.as_ref().is_some_and(|sandbox| sandbox.attempt == container.sandbox)
    }

    /// Its containers, dead ones included, in the order of their creation.
    pub fn containers(&self) -> &[Container] {
        &self.containers
    }

    fn latest_mut(&mut self, name: &str) -> Option<&mut Container> {
        self.containers.iter_mut().rev().find(|container| container.name == name)
    }
}

impl Container {
    /// Whether it runs.
    pub fn is_running(&self) -> bool {
        matches!(self.run, Run::Running { .. })
    }

    /// When it started, if it did, and when it ended, if it has.
    pub fn times(&self) -> Option<(Time, Option<Time>)> {
        match &self.run {
            Run::Created => None,
            Run::Running { started, .. } => Some((*started, None)),
            Run::Exited { started, ending } => Some((*started, Some(ending.at))),
        }
    }

    /// What it does, while it runs.
    pub fn program(&self) -> Option<&Arc<Program>> {
        match &self.run {
            Run::Running { program, .. } => Some(program),
            _ => None,
        }
    }

    /// How it ended, if it has.
    pub fn exited(&self) -> Option<Ending> {
        match &self.run {
            Run::Exited { ending, .. } => Some(*ending),
            _ => None,
        }
    }

    /// When and how it will end, as far as that is decided.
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
    /// What containerd calls it.
    pub fn reason(self) -> &'static str {
        match self.code {
            0 => "Completed",
            LOST => "Unknown",
            _ => "Error",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cri::{Reference, resolve};
    use orrery_api::types::{Container as Spec, ContainerSettings, PodSpec};
    use orrery_programs::Input;
    use orrery_workload::{Named, Scene, words};

    const POD: Uid = Uid(7);

    fn at(secs: u64) -> Time {
        Time::from_secs(1000 + secs)
    }

    /// A runtime with one container `c` of this image and command, started at 0.
    fn running(image: &str, command: &[&str]) -> Runtime {
        let mut runtime = Runtime::new([10, 244, 1]);
        runtime.run_sandbox(POD, false).unwrap();
        start(&mut runtime, image, command, at(0));
        runtime
    }

    fn start(runtime: &mut Runtime, image: &str, command: &[&str], now: Time) {
        let reference = Reference::parse(image).unwrap();
        let stored = runtime.images.store(&reference, &resolve(&reference).unwrap());
        let command = command.iter().map(|word| Str::from(*word)).collect();
        let settings =
            ContainerSettings { image: image.into(), command, ..ContainerSettings::default() };
        let spec = Spec { rest: settings.into(), ..Spec::default() };
        runtime.create(POD, &"c".into(), stored, 1);
        if let Some(program) = Program::known(&spec, &PodSpec::default()) {
            return runtime.start(POD, "c", Arc::new(program), now);
        }
        let scene =
            Scene { name: "c".into(), image: Named::new(image), started: now, ..Scene::default() };
        let words = words(&spec, &[]);
        runtime.start_inside(POD, scene, &words, &Input::Nothing).expect("the program is there");
    }

    fn ending(runtime: &mut Runtime, now: Time) -> Option<(u64, i32)> {
        runtime.advance(POD, now);
        let ending = runtime.pod(POD)?.latest("c")?.exited()?;
        Some((ending.at.since(at(0)).as_millis() as u64, ending.code))
    }

    #[test]
    fn containers_end_when_it_is_time_whoever_looks() {
        let mut runtime = running("busybox", &["sh", "-c", "sleep 5; exit 2"]);
        assert_eq!(ending(&mut runtime, at(4)), None);
        assert_eq!(ending(&mut runtime, at(60)), Some((5000, 2)));
        assert_eq!(runtime.next_end(POD), None);
    }

    #[test]
    fn stopping_takes_what_the_program_takes_or_the_grace() {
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
    fn addresses_go_round_before_they_come_again() {
        let mut network = Network::new([10, 244, 1]);
        assert_eq!([network.allocate(), network.allocate()], [Some(2), Some(3)]);
        network.release(2);
        assert_eq!(network.allocate(), Some(4));
        let rest: Vec<_> = std::iter::from_fn(|| network.allocate()).collect();
        assert_eq!((rest.len(), rest.last()), (251, Some(&2)));
        let mut runtime = Runtime::new([10, 244, 1]);
        for pod in 0..253 {
            runtime.run_sandbox(Uid(pod), false).unwrap();
        }
        assert!(runtime.run_sandbox(Uid(900), true).is_ok(), "the machine's own network");
        let refused = runtime.run_sandbox(Uid(901), false).unwrap_err();
        assert!(refused.ends_with("available in range set: 10.244.1.1-10.244.1.254"));
        runtime.remove(Uid(5));
        assert_eq!(runtime.run_sandbox(Uid(901), false).unwrap().octet, Some(7));
        assert_eq!(runtime.address(7), "10.244.1.7");
    }
}
