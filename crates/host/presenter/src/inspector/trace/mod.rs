//! Command traces: the consequences of a command, read incrementally from the timeline.
//!
//! Permanent records keep their cause, so a record belongs to the trace if its cause does, and
//! everything that happens to a pod belongs if the pod's creation did.
//!
//! Invariant: records are read only while a command is being traced, and each only once.

mod replication;
mod steps;
#[cfg(test)]
mod tests;
mod traffic;
mod writes;

use std::sync::Arc;

use smol_str::{SmolStr, ToSmolStr};

use crate::command_events::command_event;
use crate::events;
use crate::names::{address_location, component_location, id_from_store_key, object_id};
use crate::raft::steps::requested_key;
use crate::records::{Entry, step_after};
use orrery_api::Key;
use orrery_apiserver::{self as apiserver, CompletedRequest, RequestInfo};
use orrery_cluster::{
    BranchId, Command, Component, PayloadSummary, Record, Session, StoreVerb, Summary,
};
use orrery_etcd::{self as etcd, raft};
use orrery_kubelet::{self as kubelet, ContainerRecord, PodRecord};
use orrery_scheduler as scheduler;
use orrery_scheduler::explain::{Decided, Decision};
use orrery_sim::{HostId, RecordId, VecSet};
use orrery_terminal as terminal;
use orrery_view::inspector::WalkthroughView;
use orrery_view::story::Actor;
use orrery_view::subject::{Location, Part};
use orrery_view::walkthrough::{Step, StepContent, StepMessage, TraceStep};

use replication::Replication;
use steps::{TraceSteps, Traced};
pub(crate) use traffic::{error_texts, hop_step};
pub(crate) use writes::{TracedWrite, request_behind};

/// Maximum number of records scanned for one event's output, or for the messages that replicate a
/// write.
const NEAR_MAX: usize = 24;

/// The trace of one command.
#[derive(Debug)]
pub(crate) struct CommandTrace {
    branch: BranchId,
    number: usize,
    /// The first unread record.
    next: RecordId,
    /// The record of the command.
    entered: RecordId,
    line: LineState,
    /// The program that the line started most recently.
    pub program: SmolStr,
    /// Records caused by the command, which may cause others.
    caused: VecSet<RecordId>,
    /// Pods that the command creates, deletes or directly updates.
    pods: VecSet<Key>,
    /// Services that the command creates or updates.
    services: VecSet<Key>,
    /// Pods whose containers have started.
    started: VecSet<Key>,
    /// Pods whose start the kubelet has reported to the apiserver.
    reported: VecSet<Key>,
    /// Pods with a container that exited on its own.
    exited: VecSet<Key>,
    /// Pods whose containers are being killed.
    stopped: VecSet<Key>,
    /// The command, kept to check whether it disconnects a node.
    command: Arc<Command>,
    /// The apiserver host and message of the last rejection.
    rejection: Option<(SmolStr, SmolStr)>,
    /// The line's first write to etcd itself.
    replication: Option<Replication>,
    steps: TraceSteps,
    /// The first writes, oldest first.
    pub writes: Vec<TracedWrite>,
    /// The line's latest mutating request.
    request: Option<StepMessage>,
    /// The first creation or update that the apiserver refused, with its message.
    pub refusal: Option<(TracedWrite, SmolStr)>,
}

/// The progress of a typed line.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum LineState {
    /// The command is not a typed line.
    None,
    Queued,
    Running,
    Ended,
}

impl CommandTrace {
    /// Starts tracing command `number`.
    pub(crate) fn new(session: &Session, number: usize) -> Option<Self> {
        let issued = session.commands().get(number)?;
        let records = session.timeline();
        let is_match = |(_, record): &(RecordId, &Entry)| match &record.payload {
            Record::Command(command) => Arc::ptr_eq(command, &issued.command),
            _ => false,
        };
        let mut near = records.from(records.first_at(issued.at.position)).take(NEAR_MAX);
        let found =
            near.find(is_match).or_else(|| records.retained_from(RecordId::NONE).find(is_match));
        let (start, record) = found?;
        let mut steps = TraceSteps::default();
        let is_line = matches!(&*issued.command, Command::Type { .. });
        if !is_line {
            let event = command_event(&issued.command, session.cluster().topology());
            steps.all.push(step_after(session, record, event));
        }
        Some(Self {
            branch: session.active(),
            number,
            next: RecordId(start.0 + 1),
            entered: start,
            line: if is_line { LineState::Queued } else { LineState::None },
            program: match &*issued.command {
                Command::Type { line } => program_of(line),
                _ => SmolStr::default(),
            },
            caused: VecSet::from([start]),
            pods: VecSet::new(),
            services: VecSet::new(),
            started: VecSet::new(),
            exited: VecSet::new(),
            reported: VecSet::new(),
            stopped: VecSet::new(),
            command: issued.command.clone(),
            rejection: None,
            replication: None,
            steps,
            writes: Vec::new(),
            request: None,
            refusal: None,
        })
    }

    /// Returns whether this trace is valid for command `number` on the displayed branch.
    pub(crate) fn is_valid_for(&self, session: &Session, number: usize) -> bool {
        (self.branch, self.number) == (session.active(), number)
            && self.next <= session.timeline().next_id()
    }

    /// Reads the new records.
    pub(crate) fn update(&mut self, session: &Session) {
        let records = session.timeline();
        for (id, record) in records.from(self.next) {
            self.read(Traced { session, id, record });
        }
        self.next = records.next_id();
        self.replication.iter_mut().for_each(|write| write.update(session, &mut self.steps));
    }

    /// Returns the trace so far.
    pub(crate) fn view(&self) -> WalkthroughView {
        let mut view = self.steps.view();
        let last = view.steps.last().map(|step| &step.content);
        let has_only_read = matches!(last, Some(StepContent::Trace(TraceStep::ApiResponse(_))));
        let ends_with_line = has_only_read || self.replication.is_some();
        view.is_ongoing &= !ends_with_line || self.line != LineState::Ended;
        view
    }

    /// Returns a counter that changes whenever the trace grows.
    pub(crate) const fn version(&self) -> u64 {
        self.steps.additions
    }

    fn read(&mut self, traced: Traced<'_>) {
        let Traced { session, id, record } = traced;
        match &record.payload {
            // A line whose shell is closed leaves no record of its end.
            Record::Command(command)
                if matches!(**command, Command::Shell(_))
                    && self.run(session).is_some_and(|it| it.ended_by == Some(id)) =>
            {
                self.line = LineState::Ended
            }
            Record::Terminal(payload) if self.is_of_own_shell(traced) => {
                self.read_line(traced, payload)
            }
            Record::Message(message)
                if self.line == LineState::Running && self.is_of_own_shell(traced) =>
            {
                self.read_message(traced, message)
            }
            Record::Etcd(_, etcd::Record::Written { key, change, revision })
                if record.payload.is_of_story() =>
            {
                let mut writes = session.timeline().writes(*revision);
                if let Some(write) = writes.find(|write| write.record == id)
                    && let Some(object) = id_from_store_key(key)
                {
                    self.read_write(traced, write.origin, object, *change);
                }
            }
            Record::Scheduler(at, scheduler::Record::Decided(decision))
                if self.pods.contains(&decision.pod) =>
            {
                self.caused.insert(id);
                self.read_decision(traced, *at, decision);
            }
            Record::Hop(host, hop) => self.read_hop(traced, *host, hop),
            Record::Proxy(host, payload) => self.read_sync(traced, *host, payload),
            Record::Addon(host, payload) => self.read_verdict(traced, *host, payload),
            Record::Kubelet(host, payload) => self.read_kubelet(traced, *host, payload),
            // An etcd leader election right after a fault is attributed to the fault.
            Record::Etcd(_, etcd::Record::Role { role: raft::Role::Leader, .. })
                if self.line == LineState::None && self.steps.all.len() == 1 =>
            {
                let view = events::describe(record, session);
                let locations = Vec::from_iter(view.location);
                self.steps.all.push(Step { locations, ..step_after(session, record, view.event) });
            }
            _ => {}
        }
    }

    fn run<'a>(&self, session: &'a Session) -> Option<&'a terminal::Run> {
        session.runs().entered_by(self.entered)
    }

    /// Returns whether a record can be the line's, because no other shell is behind it.
    fn is_of_own_shell(&self, traced: Traced<'_>) -> bool {
        let own = || Some(self.run(traced.session)?.start?.shell);
        super::shells::shell_behind(traced.id, traced.session).is_none_or(|it| Some(it) == own())
    }

    /// Handles the start or end of the typed line.
    fn read_line(&mut self, traced: Traced<'_>, payload: &terminal::Record) {
        let trigger = traced.record.causes.trigger;
        let start = self.run(traced.session).and_then(|it| it.start);
        match (self.line, payload) {
            (LineState::Queued, terminal::Record::Started { words })
                if self.caused.contains(&trigger)
                    || start.is_some_and(|it| it.trigger == trigger) =>
            {
                self.line = LineState::Running;
                self.program = program_of(words);
            }
            (LineState::Running, terminal::Record::Started { words }) => {
                self.program = program_of(words)
            }
            // Shell builtins have no `Started` record.
            (LineState::Running | LineState::Queued, terminal::Record::Ended { code })
                if self.line == LineState::Running || self.caused.contains(&trigger) =>
            {
                self.line = LineState::Ended;
                self.steps.additions += 1;
                self.replication.iter_mut().for_each(|write| write.end_at(traced.record.position));
                let rejection = self.rejection.take().filter(|_| *code != 0);
                let (location, content) = match rejection {
                    Some((host, reason)) => {
                        (Location::part(&host, Part::Apiserver), TraceStep::Rejected(host, reason))
                    }
                    None if self.steps.all.is_empty() => {
                        (Location::Terminal, TraceStep::LocalOnly(self.program.clone()))
                    }
                    None => return,
                };
                self.steps.add_after(traced, location, content);
            }
            _ => {}
        }
    }

    /// Handles a request or response of the running line.
    fn read_message(&mut self, traced: Traced<'_>, message: &Summary) {
        let Traced { session, id, record } = traced;
        let topology = traced.topology();
        let is_terminal = |address| topology.component(address) == Some(Component::Terminal);
        match &message.said {
            PayloadSummary::Request(request) if is_terminal(message.from) => {
                let content = TraceStep::ApiRequest(self.program.clone());
                let step =
                    self.steps.add_step(traced, record.position, Some(Location::Terminal), content);
                self.steps.add_request(step, traced);
                if is_mutating(request) {
                    self.request = traced.step_message();
                    let location = address_location(message.to, topology);
                    let content = TraceStep::Admitted(host_of(&location), Vec::new());
                    self.steps.add_after(traced, location, content);
                }
            }
            // etcdctl connects to every endpoint, but sends its request to one.
            PayloadSummary::Store(StoreVerb::Status, _)
                if !self.command.to_string().contains("endpoint ") => {}
            PayloadSummary::Store(..) if is_terminal(message.from) => {
                if let Some(key) = requested_key(&record.payload, session.cluster()) {
                    self.replication.get_or_insert_with(|| Replication::new(key, record.position));
                }
                let location = address_location(message.to, topology);
                let content = TraceStep::EtcdRequest(self.program.clone(), host_of(&location));
                let step = self.steps.add_step(traced, record.position, Some(location), content);
                self.steps.add_request(step, traced);
            }
            PayloadSummary::Response(_) if is_terminal(message.to) => {
                let response = traced.trigger().map(|it| &it.record.payload);
                if let Some(Record::Apiserver(at, apiserver::Record::Answered(response))) = response
                {
                    let location = component_location(Component::Apiserver(*at), topology);
                    self.read_refusal(id, response);
                    self.read_response(traced, response, location);
                }
            }
            _ => {}
        }
    }

    fn read_refusal(&mut self, outcome: RecordId, response: &CompletedRequest) {
        let RequestInfo { verb, resource, key, .. } = &response.what;
        if self.refusal.is_some() || !matches!(*verb, "create" | "update" | "patch") {
            return;
        }
        let write = self.request.take().map(|request| TracedWrite {
            writer: Actor::Client(self.program.clone()),
            is_creation: *verb == "create",
            object: object_id(*resource, key),
            request,
            outcome,
        });
        self.refusal = write.zip(response.refusal.clone());
    }

    fn read_response(
        &mut self,
        traced: Traced<'_>,
        response: &CompletedRequest,
        location: Location,
    ) {
        let host = host_of(&location);
        self.rejection = response.refusal.clone().map(|reason| (host.clone(), reason));
        let content = if is_mutating(&response.what) {
            let changed = response.stages.iter().flat_map(|stages| stages.changed_by.iter());
            TraceStep::Admitted(host, changed.map(|plugin| SmolStr::new_static(plugin)).collect())
        } else if response.refusal.is_none() {
            TraceStep::ApiResponse(host)
        } else {
            return;
        };
        self.steps.add_step(traced, traced.record.position, Some(location), content);
    }

    fn read_decision(&mut self, traced: Traced<'_>, master: u8, decision: &Decision) {
        let content = match &decision.result {
            Decided::Chosen(node) => TraceStep::Scheduled(1, vec![node.clone()]),
            Decided::Unschedulable(reason, _) if decision.attempt == 1 => {
                TraceStep::Unschedulable(1, reason.clone())
            }
            Decided::Unschedulable(..) => return,
        };
        let location = component_location(Component::Scheduler(master), traced.topology());
        self.steps.add_after(traced, location, content);
    }

    fn read_kubelet(&mut self, traced: Traced<'_>, host: HostId, payload: &kubelet::Record) {
        let (kubelet::Record::Pod(about, _) | kubelet::Record::Container(about, ..)) = payload
        else {
            return;
        };
        if !self.pods.contains(&about.pod) {
            return;
        }
        self.caused.insert(traced.id);
        let mut position = traced.record.position + 1;
        let content = match payload {
            // The kubelet has seen a pod bound to its node.
            kubelet::Record::Pod(_, PodRecord::Added) => {
                position = traced.record.position;
                TraceStep::Started(0)
            }
            kubelet::Record::Container(_, _, ContainerRecord::Started) => {
                self.exited.remove(&about.pod);
                TraceStep::Started(self.started.insert(about.pod.clone()).into())
            }
            kubelet::Record::Container(_, _, ContainerRecord::PullFailed(reason)) => {
                TraceStep::PullFailed(about.node.clone(), reason.to_smolstr())
            }
            kubelet::Record::Container(_, _, ContainerRecord::Killing(_))
                if self.stopped.insert(about.pod.clone()) =>
            {
                TraceStep::Stopped(1)
            }
            kubelet::Record::Container(_, _, ContainerRecord::Exited(code))
                if !self.stopped.contains(&about.pod) =>
            {
                self.exited.insert(about.pod.clone());
                TraceStep::Exited(1, *code)
            }
            _ => return,
        };
        let location = component_location(Component::Kubelet(host), traced.topology());
        let step = self.steps.add_step(traced, position, Some(location), content);
        if matches!(payload, kubelet::Record::Container(..)) {
            self.steps.add_location(step, Some(Location::part(&about.node, Part::Runtime)));
        }
        if let Some(delivered) = traced.trigger().filter(|it| it.message().is_some()) {
            self.steps.add_request(step, delivered);
        }
    }
}

/// Returns the program name of a line such as `kubectl get pods`.
fn program_of(command_line: &str) -> SmolStr {
    command_line.split_whitespace().next().unwrap_or_default().into()
}

/// Returns whether a request is mutating.
fn is_mutating(request: &RequestInfo) -> bool {
    !matches!(request.verb, "get" | "list" | "watch")
}

fn host_of(location: &Location) -> SmolStr {
    match location {
        Location::Part(host, _) => host.clone(),
        Location::Balancer | Location::Terminal => SmolStr::default(),
    }
}
