//! The pod worker: manages one pod from the time the kubelet sees it until it is fully removed.
//!
//! Models pkg/kubelet/pod_workers.go: a worker runs one *sync* at a time (observe, decide, act),
//! and changes that arrive during a sync trigger another. Its methods are spread over sibling
//! modules: `sync`, `start` and `stop` (containers), and `status_manager`.
//!
//! Invariant: a worker has at most one effective timer, set to its earliest deadline.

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

/// The state of one pod on the node.
#[derive(Clone, Debug)]
pub struct PodWorker {
    /// The pod's identity, shared with its trace records.
    pub about: Arc<About>,
    /// The pod from the API, or a static pod's manifest.
    pub pod: Typed<Pod>,
    /// A static pod's mirror pod.
    pub mirror: Option<Typed<Pod>>,
    pub is_static: bool,
    /// True if the container stands for a process that is simulated outside the runtime.
    pub is_process: bool,
    pub stage: Stage,
    /// The latest status and the progress of sending it.
    pub report: Report,
    /// True if the pod was removed from the API or the manifest directory.
    pub is_gone: bool,
    /// The referenced ConfigMaps and Secrets.
    pub refers: Vec<given::Reference>,
    /// The backing storage of the pod's persistent volumes.
    pub(super) locations: Arc<[Location]>,
    /// The unique names of the CSI volumes that must be attached.
    pub(super) disks: Vec<Str>,
    /// The start of the current attempt to resolve the volumes.
    pub(super) searching: Option<Time>,
    /// The ConfigMaps and Secrets as of the last write to the volumes.
    pub(super) mounted: Option<Arc<[Object]>>,
    /// The time of the next volume refresh.
    pub(super) refresh_due: Option<Time>,
    /// The number of failed mount attempts.
    pub(super) mounts_failed: u32,
    pub(super) memory: Vec<Memory>,
    pub(super) tasks: VecDeque<Task>,
    pub(super) step: Option<Step>,
    pub(super) step_due: Option<Time>,
    pub(super) sync_due: Option<Time>,
    pub(super) pass: Pass,
    /// The time of the next storage usage check.
    pub(super) storage_due: Option<Time>,
    /// The `DisruptionTarget` condition, if the kubelet evicted the pod under node pressure.
    pub(super) disruption: Option<PodCondition>,
    /// The time from which probe periods are counted.
    pub(super) probed_since: Option<Time>,
    pub(super) has_volumes: bool,
    pub(super) failure: Option<(&'static str, Str)>,
    pub(super) stop_by: Time,
    pub(super) resizing: Resizing,
    /// The pod-level resource fields of the status.
    pub(super) amounts: Rest,
    deadline: Option<Time>,
    pub(super) is_sick: bool,
    /// True until this kubelet's first sync of the pod.
    pub(super) is_new: bool,
    armed: Option<Time>,
    /// The DNS resolver configuration, parsed on first use.
    pub(super) resolver: OnceLock<Arc<Resolver>>,
}

/// The lifecycle stage of a worker. Models pod_workers.go PodWorkerState.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Stage {
    /// The containers should run. Models SyncPod.
    Running,
    /// The containers are being stopped. Models TerminatingPod.
    Stopping,
    /// Nothing is running. Models TerminatedPod.
    Stopped,
}

/// A queued action of the current sync.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Task {
    Volumes,
    Plan,
    Kill(usize, KillReason),
    StopSandbox,
    Sandbox,
    Start(usize),
}

/// The operation that a worker is waiting for.
#[derive(Clone, Debug)]
pub(super) enum Step {
    Volumes,
    Sandbox,
    StopSandbox,
    /// Waiting for a signaled container to exit.
    Kill(usize),
    /// Waiting in the image pull queue.
    Turn(Box<Pulling>),
    Pull(Box<Pulling>, Box<Pull>),
    /// Waiting for the objects that a container references.
    Settings(usize, Arc<StoredImage>),
    Create(usize, Arc<StoredImage>),
    Start(usize),
    /// Running a postStart hook.
    Hook(usize, Hooked),
}

/// A queued or running image pull.
#[derive(Clone, Debug)]
pub(super) struct Pulling {
    pub container: usize,
    pub reference: Reference,
    pub since: Time,
}

impl PodWorker {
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

    pub fn uid(&self) -> Uid {
        self.about.uid
    }

    /// Returns whether the pod counts against the node's resources.
    pub fn is_active(&self) -> bool {
        self.stage != Stage::Stopped
    }

    /// Starts managing an admitted pod.
    pub fn begin(&mut self, host: &mut Host, out: &mut Out) {
        let runtime = host.runtime.pod(self.uid());
        let is_left = runtime.is_some_and(|pod| pod.any_running() || pod.has_sandbox());
        if status::is_terminal(&self.pod.status.phase) && !is_left {
            // The pod terminated before this kubelet started, so its status is final.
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

    /// Handles an update of the pod from the API.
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

    /// Handles the removal of the pod, graceful or not.
    pub fn on_removed(&mut self, host: &mut Host, out: &mut Out) {
        self.is_gone = true;
        self.say(out, PodRecord::Removed);
        let grace = grace(self.pod.spec.termination_grace_period_seconds);
        self.begin_stopping(grace, host, out);
        self.on_wake(host, out);
    }

    /// Runs everything that is due and rearms the timer.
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

    /// Fails a pod that was not admitted. Models kubelet.go rejectPod.
    pub fn reject(&mut self, reason: &'static str, message: &str, host: &mut Host, out: &mut Out) {
        self.refers.clear();
        self.say(out, PodRecord::Rejected(reason.into()));
        host.warning(out, &self.reference(), reason, message.to_owned());
        self.stage = Stage::Stopped;
        let told = (reason, message);
        let status = status::rejected(self.pod.meta(), self.report.status(), told, out.now());
        self.set_status(status, host, out);
    }

    /// Handles a change of the mirror pod; `None` means it was deleted.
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

    /// Starts the image pull of a pod that has reached the front of the queue.
    pub fn on_turn(&mut self, host: &mut Host, out: &mut Out) {
        self.step_due = Some(out.now());
        self.on_wake(host, out);
    }

    /// Makes all app containers exit with `code`.
    pub fn finish(&mut self, code: i32, host: &mut Host, out: &mut Out) {
        let first = self.pod.spec.init_containers.len();
        self.end(first..first + self.pod.spec.containers.len(), code, host, out);
    }

    /// Makes the containers at `indices` exit with `code`.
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

    /// Injects or clears probe failures.
    pub fn sicken(&mut self, is_sick: bool, host: &mut Host, out: &mut Out) {
        self.is_sick = is_sick;
        self.on_news(host, out);
    }

    /// Handles files that were changed from outside the containers' own programs.
    pub fn on_touched(&mut self, host: &mut Host, out: &mut Out) {
        host.runtime.within(self.uid(), out.now(), |_, _| ());
        self.on_news(host, out);
    }

    /// Rechecks hooks and probes after a change inside the containers.
    pub fn on_news(&mut self, host: &mut Host, out: &mut Out) {
        self.look_at_hooks(host, out);
        for prober in self.memory.iter_mut().filter_map(|memory| memory.prober.as_mut()) {
            prober.wake(out.now());
        }
        self.on_wake(host, out);
    }

    /// Returns whether the pod is running and no sync is in progress.
    pub(super) fn is_idle(&self) -> bool {
        self.stage == Stage::Running && self.step.is_none() && self.tasks.is_empty()
    }

    pub(super) fn request_sync(&mut self, now: Time) {
        if self.is_idle() {
            let due = self.pass.ask(now);
            self.sync_due = Some(self.sync_due.map_or(due, |known| known.min(due)));
        } else {
            self.pass.is_wanted = true;
        }
    }

    /// Schedules a sync for the relist that will report a runtime change.
    pub(super) fn on_change(&mut self, host: &Host, now: Time) {
        let told_at = self.pass.note_change(now, host.relist_after(now));
        if self.is_idle() {
            self.sync_due = Some(self.sync_due.map_or(told_at, |due| due.min(told_at)));
        }
    }

    /// Returns the pod's reference for events.
    pub(super) fn reference(&self) -> ObjectReference {
        orrery_api::Object::from(self.pod.clone()).reference()
    }

    /// Returns a container's reference for events.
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

    /// Adds a trace record about the pod, which becomes the cause of later effects.
    pub(super) fn say(&self, out: &mut Out, record: PodRecord) {
        let causes = Causes::one(out.current());
        out.record_now(causes, Record::Pod(self.about.clone(), record));
    }

    /// Adds a trace record about a container, which becomes the cause of later effects.
    pub(super) fn say_of(&self, out: &mut Out, at: usize, record: ContainerRecord) {
        let causes = Causes::one(out.current());
        out.record_now(causes, Record::Container(self.about.clone(), at as u8, record));
    }

    /// Returns the index of the named container.
    pub(super) fn position(&self, name: &str) -> Option<usize> {
        self.about.containers.iter().position(|container| container == name)
    }

    /// Adds state for new ephemeral containers. Containers are only ever appended; if an apiserver
    /// allowed any other change, the per-index state is invalid and is reset.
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

    /// Computes the `activeDeadlineSeconds` deadline from the pod's start time.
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

    /// Sets the timer for the worker's earliest deadline.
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

/// Converts a grace period from the API, defaulting to 30 s.
pub(super) fn grace(given: Option<i64>) -> Duration {
    const DEFAULT: i64 = 30;
    seconds(given.unwrap_or(DEFAULT))
}

/// Returns the container at index `at`.
pub(super) fn nth(spec: &orrery_api::types::PodSpec, at: usize) -> &Container {
    container::all(spec).nth(at).expect("the container index is in range")
}
