//! One pod on the node, from the moment the kubelet hears of it until nothing is left of it.
//!
//! Models pkg/kubelet/pod_workers.go: a worker does one thing at a time (a *pass*: look, decide,
//! act), and what happens meanwhile makes it pass again afterwards. The parts of its work are in
//! sibling files: `sync` (passes), `start` and `stop` (containers), `report` (its status).
//!
//! Invariant: a worker has at most one timer that will do something, set to the earliest of what
//! it waits for.

use std::collections::VecDeque;
use std::ops::Range;
use std::sync::{Arc, OnceLock};

use super::Timer;
use super::actions::KillReason;
use super::claims::Location;
use super::container::{self, Memory};
use super::cri::{Ending, Pull, Reference, StoredImage};
use super::given;
use super::hooks::Hooked;
use super::host::{Host, Out};
use super::pass::Pass;
use super::record::{About, ContainerRecord, PodRecord, Record};
use super::report::Report;
use super::resize::Resizing;
use super::status;
use super::text::seconds;
use orrery_api::codec::Rest;
use orrery_api::types::{Container, ObjectReference, Pod, PodCondition, Uid};
use orrery_api::{Object, Str, Timestamp, Typed};
use orrery_dns::Resolver;
use orrery_sim::{Causes, Duration, Time};
use orrery_workload::Program;

/// One pod on the node.
#[derive(Clone, Debug)]
pub struct PodWorker {
    /// Which pod it is.
    pub about: Arc<About>,
    /// The pod as the API has it, or the manifest of a static one.
    pub pod: Typed<Pod>,
    /// The object that stands for a static pod in the API.
    pub mirror: Option<Typed<Pod>>,
    /// Whether it comes from a manifest on the machine.
    pub is_static: bool,
    /// Whether what runs in its container is a process that lives elsewhere.
    pub is_process: bool,
    /// How far it is.
    pub stage: Stage,
    /// What the API has been told, and what it is still to be told.
    pub report: Report,
    /// Whether its object is gone from the API.
    pub is_gone: bool,
    /// The config maps and secrets it refers to.
    pub refers: Vec<given::Reference>,
    /// Where its volumes lie that outlive it.
    pub(super) locations: Arc<[Location]>,
    /// The disks that have to be attached for it.
    pub(super) disks: Vec<Str>,
    /// Since when its volumes are looked for.
    pub(super) searching: Option<Time>,
    /// Those that its volumes are made of, as they were when those were written.
    pub(super) mounted: Option<Arc<[Object]>>,
    /// When they are written again.
    pub(super) refresh_due: Option<Time>,
    /// How often its volumes could not be set up.
    pub(super) mounts_failed: u32,
    pub(super) memory: Vec<Memory>,
    pub(super) tasks: VecDeque<Task>,
    pub(super) step: Option<Step>,
    pub(super) step_due: Option<Time>,
    pub(super) sync_due: Option<Time>,
    pub(super) pass: Pass,
    /// When it is measured how much it has written.
    pub(super) storage_due: Option<Time>,
    /// Why the kubelet ends the pod though others want it, if it does.
    pub(super) disruption: Option<PodCondition>,
    /// Since when its probes are counted.
    pub(super) probed_since: Option<Time>,
    pub(super) has_volumes: bool,
    pub(super) failure: Option<(&'static str, Str)>,
    pub(super) stop_by: Time,
    pub(super) resizing: Resizing,
    /// What its status says of its resources as a whole.
    pub(super) amounts: Rest,
    deadline: Option<Time>,
    pub(super) is_sick: bool,
    /// Whether the kubelet has not looked at it since it started.
    pub(super) is_new: bool,
    armed: Option<Time>,
    /// Whom its programs ask for names, once one has.
    pub(super) resolver: OnceLock<Arc<Resolver>>,
}

/// How far a worker is. Models pod_workers.go PodWorkerState.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Stage {
    /// Its containers are to run. Models SyncPod.
    Running,
    /// Its containers are to stop. Models TerminatingPod.
    Stopping,
    /// Nothing of it runs. Models TerminatedPod.
    Stopped,
}

/// What a pass has still to do.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Task {
    Volumes,
    Plan,
    Kill(usize, KillReason),
    StopSandbox,
    Sandbox,
    Start(usize),
}

/// What a worker is doing, which takes time.
#[derive(Clone, Debug)]
pub(super) enum Step {
    Volumes,
    Sandbox,
    StopSandbox,
    /// Waiting for a container to end that has been told to.
    Kill(usize),
    /// Waiting for the others to have pulled.
    Turn(Box<Pulling>),
    Pull(Box<Pulling>, Box<Pull>),
    /// Waiting to hear of what a container is made from.
    Settings(usize, Arc<StoredImage>),
    Create(usize, Arc<StoredImage>),
    Start(usize),
    /// What runs beside a container once it has started.
    Hook(usize, Hooked),
}

/// A pull that has been asked for.
#[derive(Clone, Debug)]
pub(super) struct Pulling {
    pub container: usize,
    pub reference: Reference,
    pub since: Time,
}

impl PodWorker {
    /// A worker for a pod that the kubelet has just heard of.
    pub fn new(node: &Str, pod: Typed<Pod>, is_static: bool) -> Self {
        let spec = pod.spec.clone();
        let about = Arc::new(About {
            node: node.clone(),
            pod: pod.key(),
            uid: pod.uid(),
            containers: container::all(&spec).map(|container| container.name.clone()).collect(),
        });
        Self {
            about,
            memory: container::all(&spec).map(Memory::new).collect(),
            report: Report::new(pod.status.clone()),
            has_volumes: !spec.volumes.is_empty(),
            locations: Arc::new([]),
            disks: Vec::new(),
            searching: None,
            refers: if is_static { Vec::new() } else { given::references(&pod) },
            mounted: None,
            refresh_due: None,
            mounts_failed: 0,
            pod,
            mirror: None,
            is_static,
            is_process: false,
            stage: Stage::Running,
            is_gone: false,
            tasks: VecDeque::new(),
            step: None,
            step_due: None,
            sync_due: None,
            pass: Pass::default(),
            storage_due: None,
            disruption: None,
            probed_since: None,
            failure: None,
            stop_by: Time::default(),
            resizing: Resizing::default(),
            amounts: container::amounts(&spec),
            deadline: None,
            is_sick: false,
            is_new: true,
            armed: None,
            resolver: OnceLock::new(),
        }
    }

    /// The identity by which the runtime knows it.
    pub fn uid(&self) -> Uid {
        self.about.uid
    }

    /// Whether it counts against what the node has.
    pub fn is_active(&self) -> bool {
        self.stage != Stage::Stopped
    }

    /// The kubelet has heard of the pod and takes it.
    pub fn begin(&mut self, host: &mut Host, out: &mut Out) {
        let runtime = host.runtime.pod(self.uid());
        let is_left = runtime.is_some_and(|pod| pod.any_running() || pod.has_sandbox());
        if status::is_terminal(&self.pod.status.phase) && !is_left {
            // It ended before this kubelet started, and there is nothing to add.
            self.refers.clear();
            self.stage = Stage::Stopped;
            self.settle_report(host, out);
        } else if self.pod.meta().is_deleting() {
            let grace = grace(self.pod.meta().deletion_grace_period_seconds);
            self.begin_stopping(grace, host, out);
        } else {
            self.sync_due = Some(out.now());
        }
        host.follow(&self.refers, out);
        let spec = &self.pod.spec;
        let is_known = |container: &Container| Program::known(container, spec).is_some();
        if !self.is_process && !container::all(spec).all(is_known) {
            host.follow_services(out);
        }
        self.on_wake(host, out);
    }

    /// The pod's object changed in the API.
    pub fn on_update(&mut self, pod: Typed<Pod>, host: &mut Host, out: &mut Out) {
        let pod = self.hold_resources(pod);
        let before = std::mem::replace(&mut self.pod, pod);
        let (old, new) = (before.meta(), self.pod.meta());
        let is_deleting = new.is_deleting();
        let grace_changed = old.deletion_grace_period_seconds != new.deletion_grace_period_seconds;
        let is_same = old.generation == new.generation
            && old.labels == new.labels
            && old.annotations == new.annotations;
        if is_deleting && (grace_changed || !old.is_deleting()) {
            let grace = grace(new.deletion_grace_period_seconds);
            self.say(out, PodRecord::Deleting);
            self.begin_stopping(grace, host, out);
        } else if !is_same {
            self.say(out, PodRecord::Updated);
            self.adopt_containers(host);
            self.request_sync(out.now());
        }
        self.reconcile(host);
        self.on_wake(host, out);
    }

    /// The pod's object is gone from the API, however that came about.
    pub fn on_removed(&mut self, host: &mut Host, out: &mut Out) {
        self.is_gone = true;
        self.say(out, PodRecord::Removed);
        let grace = grace(self.pod.spec.termination_grace_period_seconds);
        self.begin_stopping(grace, host, out);
        self.on_wake(host, out);
    }

    /// Time has come for something, or something happened: does what is due.
    pub fn on_wake(&mut self, host: &mut Host, out: &mut Out) {
        let now = out.now();
        if self.armed.is_some_and(|armed| armed <= now) {
            self.armed = None;
        }
        self.observe_exits(host, out);
        if self.step_due.is_some_and(|due| due <= now) {
            self.step_due = None;
            self.on_step_done(host, out);
        }
        if self.deadline.is_some_and(|deadline| deadline <= now) {
            self.on_deadline(host, out);
        }
        if self.storage_due.is_some_and(|due| due <= now) {
            self.look_at_storage(host, out);
        }
        if self.refresh_due.is_some_and(|due| due <= now) {
            self.refresh_due = None;
            self.mounted = Some(host.objects.snapshot(&self.refers));
            self.write_volumes(host, now);
        }
        if self.sync_due.is_some_and(|due| due <= now) && self.is_idle() {
            self.sync_due = None;
            self.begin_pass(host, out);
        }
        self.ask_probes(host, out);
        self.arm(host, out);
    }

    /// The node does not take the pod. Models kubelet.go rejectPod.
    pub fn reject(&mut self, reason: &'static str, message: &str, host: &mut Host, out: &mut Out) {
        self.refers.clear();
        self.say(out, PodRecord::Rejected(reason.into()));
        host.warning(out, &self.reference(), reason, message.to_owned());
        self.stage = Stage::Stopped;
        let told = (reason, message);
        let status = status::rejected(self.pod.meta(), self.report.status(), told, out.now());
        self.set_status(status, host, out);
    }

    /// The object that stands for a static pod is this now, or there is none.
    pub fn on_mirror(&mut self, mirror: Option<Typed<Pod>>, host: &mut Host, out: &mut Out) {
        let is_new = self.mirror.as_ref().map(Typed::uid) != mirror.as_ref().map(Typed::uid);
        self.mirror = mirror;
        if self.mirror.is_some() && is_new {
            self.update_status(host, out);
            self.report.owe();
            self.send_status(host, out);
        }
        self.reconcile(host);
    }

    /// It is this pod's turn to pull an image.
    pub fn on_turn(&mut self, host: &mut Host, out: &mut Out) {
        self.step_due = Some(out.now());
        self.on_wake(host, out);
    }

    /// Its containers end with this code, by a person's wish.
    pub fn finish(&mut self, code: i32, host: &mut Host, out: &mut Out) {
        let first = self.pod.spec.init_containers.len();
        self.end(first..first + self.pod.spec.containers.len(), code, host, out);
    }

    /// Some of its containers, by their numbers, end with this code, by a person's wish.
    pub fn end(&mut self, which: Range<usize>, code: i32, host: &mut Host, out: &mut Out) {
        self.say(out, PodRecord::Finished(code));
        let ending = Ending { at: out.now(), code };
        for name in self.about.containers.iter().skip(which.start).take(which.len()) {
            host.runtime.end(self.uid(), name, ending);
        }
        self.on_change(host, out.now());
        self.on_ended(host, out);
        self.on_wake(host, out);
    }

    /// Its containers fail their probes from now on, or do so no longer.
    pub fn sicken(&mut self, is_sick: bool, host: &mut Host, out: &mut Out) {
        self.is_sick = is_sick;
        self.on_news(host, out);
    }

    /// Files of its containers have been made or removed by somebody else.
    pub fn on_touched(&mut self, host: &mut Host, out: &mut Out) {
        host.runtime.within(self.uid(), out.now(), |_, _| ());
        self.on_news(host, out);
    }

    /// Something has happened in its containers that its probes may tell of.
    pub fn on_news(&mut self, host: &mut Host, out: &mut Out) {
        self.look_at_hooks(host, out);
        for prober in self.memory.iter_mut().filter_map(|memory| memory.prober.as_mut()) {
            prober.wake(out.now());
        }
        self.on_wake(host, out);
    }

    /// Whether no pass goes on.
    pub(super) fn is_idle(&self) -> bool {
        self.stage == Stage::Running && self.step.is_none() && self.tasks.is_empty()
    }

    /// Asks for a pass.
    pub(super) fn request_sync(&mut self, now: Time) {
        if self.is_idle() {
            let due = self.pass.ask(now);
            self.sync_due = Some(self.sync_due.map_or(due, |known| known.min(due)));
        } else {
            self.pass.is_wanted = true;
        }
    }

    /// Something changed in the runtime: the next list will tell.
    pub(super) fn on_change(&mut self, host: &Host, now: Time) {
        let told_at = self.pass.note_change(now, host.relist_after(now));
        if self.is_idle() {
            self.sync_due = Some(self.sync_due.map_or(told_at, |due| due.min(told_at)));
        }
    }

    /// Makes the pod's object known to events.
    pub(super) fn reference(&self) -> ObjectReference {
        orrery_api::Object::from(self.pod.clone()).reference()
    }

    /// Makes one of its containers known to events.
    pub(super) fn container_reference(&self, at: usize) -> ObjectReference {
        let spec = &self.pod.spec;
        let field = match at {
            _ if at < spec.init_containers.len() => "initContainers",
            _ if at < container::first_ephemeral(spec) => "containers",
            _ => "ephemeralContainers",
        };
        let name = &self.about.containers[at];
        ObjectReference { field_path: format!("spec.{field}{{{name}}}").into(), ..self.reference() }
    }

    /// Records what happens to the pod; what follows is caused by it.
    pub(super) fn say(&self, out: &mut Out, record: PodRecord) {
        let causes = Causes::one(out.current());
        out.record_now(causes, Record::Pod(self.about.clone(), record));
    }

    /// Records what happens to a container; what follows is caused by it.
    pub(super) fn say_of(&self, out: &mut Out, at: usize, record: ContainerRecord) {
        let causes = Causes::one(out.current());
        out.record_now(causes, Record::Container(self.about.clone(), at as u8, record));
    }

    /// The number of the container of this name.
    pub(super) fn position(&self, name: &str) -> Option<usize> {
        self.about.containers.iter().position(|container| container == name)
    }

    /// Containers are only ever added, and at the end. Should an apiserver have let somebody do
    /// anything else, what was remembered of them by number is worth nothing.
    fn adopt_containers(&mut self, host: &mut Host) {
        let spec = self.pod.spec.clone();
        let names = || container::all(&spec).map(|container| &container.name);
        let known = self.about.containers.clone();
        if names().eq(known.iter()) {
            return;
        }
        self.about =
            Arc::new(About { containers: names().cloned().collect(), ..(*self.about).clone() });
        if names().take(known.len()).eq(known.iter()) {
            let added = container::all(&spec).skip(known.len());
            self.memory.extend(added.map(Memory::new));
            return;
        }
        self.memory = container::all(&spec).map(Memory::new).collect();
        self.tasks.clear();
        (self.step, self.step_due) = (None, None);
        host.leave_puller(self.uid());
    }

    /// Takes the deadline from the pod's start.
    pub(super) fn set_deadline(&mut self) {
        let start = self.report.status().start_time.map(Timestamp::time);
        let secs = self.pod.spec.active_deadline_seconds;
        let length = secs.map(seconds);
        self.deadline = start.zip(length).map(|(start, length)| start + length);
    }

    fn on_deadline(&mut self, host: &mut Host, out: &mut Out) {
        const MESSAGE: &str = "Pod was active on the node longer than the specified deadline";
        self.deadline = None;
        if self.stage == Stage::Running {
            self.say(out, PodRecord::DeadlineExceeded);
            host.normal(out, &self.reference(), "DeadlineExceeded", MESSAGE);
            self.failure = Some(("DeadlineExceeded", MESSAGE.into()));
            let grace = grace(self.pod.spec.termination_grace_period_seconds);
            self.begin_stopping(grace, host, out);
        }
    }

    fn observe_exits(&mut self, host: &mut Host, out: &mut Out) {
        let ended = host.runtime.advance(self.uid(), out.now());
        if ended.is_empty() {
            return;
        }
        for container in &ended {
            if let (Some(at), Some(ending)) = (self.position(&container.name), container.exited()) {
                self.say_of(out, at, ContainerRecord::Exited(ending.code));
            }
        }
        self.on_change(host, out.now());
        self.on_ended(host, out);
    }

    /// Sees to it that the worker is woken when something is due.
    pub(super) fn arm(&mut self, host: &Host, out: &mut Out) {
        let probes = self.memory.iter().filter_map(|memory| memory.prober.as_ref()?.next());
        let sync_due = self.sync_due.filter(|_| self.is_idle());
        let ends = host.runtime.next_end(self.uid());
        let looks = [self.deadline, self.refresh_due, self.storage_due];
        let others = [self.step_due, sync_due, ends].into_iter().chain(looks).flatten();
        let Some(next) = probes.chain(others).min() else { return };
        if self.armed.is_none_or(|armed| next < armed) {
            self.armed = Some(next);
            out.timer_at(next, Timer::Pod(self.uid()));
        }
    }
}

/// A grace as the API writes it.
pub(super) fn grace(given: Option<i64>) -> Duration {
    const DEFAULT: i64 = 30;
    seconds(given.unwrap_or(DEFAULT))
}

/// The container of this number.
pub(super) fn nth(spec: &orrery_api::types::PodSpec, at: usize) -> &Container {
    container::all(spec).nth(at).expect("containers of a pod are not added or removed")
}
