//! Adds etcd writes to a command trace, attributed to their writers.

use crate::events::writing_actor;
use crate::names::{address_location, component_location};
use orrery_api::{Key, rpc};
use orrery_apiserver::RequestInfo;
use orrery_cluster::{Component, Origin, PayloadSummary, Session, request_for};
use orrery_etcd::{KeyChange, raft};
use orrery_sim::RecordId;
use orrery_view::story::Actor;
use orrery_view::subject::ObjectId;
use orrery_view::walkthrough::{StepMessage, TraceStep, Verb};

use super::super::causes::disconnects_node;
use super::{CommandTrace, LineState, NEAR_MAX, Traced};
use crate::records::Entry;

/// Maximum number of writes that are kept for a story.
const WRITES_MAX: usize = 500;

/// A creation or an update that the command asked for, or that a controller made because of it.
#[derive(Clone, Debug)]
pub(crate) struct TracedWrite {
    pub writer: Actor,
    pub is_creation: bool,
    pub object: ObjectId,
    pub request: StepMessage,
    /// The record of the write, or of the response that refused it.
    pub outcome: RecordId,
}

/// Returns the request that led to a write, as a step's message.
pub(crate) fn request_behind(write: &Entry, session: &Session) -> Option<StepMessage> {
    request_of(write, session)?.0.step_message()
}

/// A delivered request message and the API request in it.
type TracedRequest<'a> = (Traced<'a>, &'a RequestInfo);

impl CommandTrace {
    /// Adds a write, if the command caused it.
    pub(super) fn read_write(
        &mut self,
        traced: Traced<'_>,
        origin: Origin,
        object: ObjectId,
        change: KeyChange,
    ) {
        let Traced { session, id, record } = traced;
        let writer = origin.writer.map(|it| writing_actor(it, traced.topology()));
        let pod = (object.kind == "Pod").then(|| Key::new(&object.namespace, &object.name));
        let is_client = matches!(writer, Some(Actor::Client(_)));
        let is_direct =
            is_client && self.line == LineState::Running && self.is_of_own_shell(traced);
        let is_tracked_pod = !is_client && pod.as_ref().is_some_and(|pod| self.pods.contains(pod));
        // An unreachable node sends nothing that could link this write to the command.
        let is_disconnected_node = object.kind == "Node"
            && disconnects_node(&self.command, &object.name, session.cluster());
        if !(is_direct
            || is_tracked_pod
            || is_disconnected_node
            || self.caused.contains(&origin.after))
        {
            // From here on, changes to this pod belong to another command.
            pod.iter().for_each(|pod| _ = self.pods.remove(pod));
            return;
        }
        self.caused.insert(id);
        let request = request_of(record, session);
        let verb = verb_of(change, &object, request.map(|(_, info)| info));
        self.pods.extend(pod.clone().filter(|_| is_direct || verb != Verb::Update));
        if object.kind == "Service" && change != KeyChange::Deleted {
            self.services.insert(Key::new(&object.namespace, &object.name));
        }
        // The apiserver also makes side writes, such as the IP allocation for a Service.
        let is_requested = request.is_none_or(|(_, info)| info.resource.info().kind == object.kind);
        let is_notable = match &writer {
            Some(Actor::Controller(name)) => is_notable_write(name, verb, &object, request),
            _ => is_direct && is_requested,
        };
        if is_notable && verb != Verb::Delete && self.writes.len() < WRITES_MAX {
            let request = request.and_then(|(delivered, _)| delivered.step_message());
            let write = writer.clone().zip(request).map(|(writer, request)| TracedWrite {
                writer,
                is_creation: verb == Verb::Create,
                object: object.clone(),
                request,
                outcome: id,
            });
            self.writes.extend(write);
        }
        match writer {
            Some(actor @ Actor::Controller(_)) if is_notable => {
                let work = self.steps.work(&actor, verb, &object);
                let content = TraceStep::Reconciled(actor, vec![work]);
                self.add_request_step(traced, content, request);
            }
            _ if is_notable => self.add_consensus_step(traced, verb, &object),
            Some(Actor::Scheduler) => {
                // This is the binding; the scheduling decision already has a step.
                let scheduling_step =
                    self.steps.find(|content| matches!(content, TraceStep::Scheduled(..)));
                if let (Some(step), Some((delivered, _))) = (scheduling_step, request) {
                    self.steps.add_request(step, delivered);
                }
            }
            Some(Actor::Kubelet(_)) => {
                if let Some(pod) = pod.filter(|pod| self.is_running(pod)) {
                    let content = TraceStep::ReportedRunning(self.reported.insert(pod).into());
                    self.add_request_step(traced, content, request);
                }
            }
            _ => {}
        }
    }

    /// Returns whether a pod's containers have started and none has exited on its own.
    fn is_running(&self, pod: &Key) -> bool {
        self.started.contains(pod) && !self.exited.contains(pod)
    }

    /// Adds a step for a request, positioned while the request is in flight.
    fn add_request_step(
        &mut self,
        write: Traced<'_>,
        content: TraceStep,
        request: Option<TracedRequest<'_>>,
    ) {
        let request = request.map(|(delivered, _)| delivered);
        let position = request.map_or(write.record.position + 1, |it| it.record.position);
        let location =
            request.and_then(|it| Some(address_location(it.message()?.from, it.topology())));
        let step = self.steps.add_step(write, position, location, content);
        request.into_iter().for_each(|it| self.steps.add_request(step, it));
    }

    /// Adds the etcd consensus step for a write, with its `MsgApp` messages.
    fn add_consensus_step(&mut self, write: Traced<'_>, verb: Verb, object: &ObjectId) {
        let session = write.session;
        let since = session.timeline().from(write.record.causes.trigger);
        let since = since.take_while(|(_, record)| record.position < write.record.position);
        let near = since.take(NEAR_MAX).map(|(id, record)| Traced { session, id, record });
        let appends: Vec<_> =
            near.filter(|it| it.message().is_some_and(|it| is_append(&it.said))).collect();
        let position = appends.first().map_or(write.record.position + 1, |it| it.record.position);
        let content = TraceStep::Committed(vec![self.steps.work(&Actor::Person, verb, object)]);
        let step = self.steps.add_step(write, position, None, content);
        let members = (0..session.cluster().config().founders()).map(Component::Etcd);
        self.steps.all[step].locations =
            members.map(|it| component_location(it, write.topology())).collect();
        appends.into_iter().for_each(|it| self.steps.add_request(step, it));
    }
}

/// Returns the verb of a write as its client meant it: a graceful deletion starts as an update.
fn verb_of(change: KeyChange, object: &ObjectId, request: Option<&RequestInfo>) -> Verb {
    let deletes = match request {
        Some(info) => info.verb.starts_with("delete"),
        // The request has been pruned. A pod update is most likely a deletion.
        None => object.kind == "Pod",
    };
    match change {
        KeyChange::Created => Verb::Create,
        KeyChange::Updated if !deletes => Verb::Update,
        KeyChange::Updated | KeyChange::Deleted => Verb::Delete,
    }
}

/// Returns whether a controller's write is more than a status update. Node status always counts.
fn is_notable_write(
    controller: &str,
    verb: Verb,
    object: &ObjectId,
    request: Option<TracedRequest<'_>>,
) -> bool {
    let is_status_update = match request {
        Some((_, info)) => info.part == rpc::Part::Status,
        // The request has been pruned. Controllers update the status of the kind they are named
        // after.
        None => object.kind.eq_ignore_ascii_case(controller),
    };
    verb != Verb::Update || !is_status_update || object.kind == "Node"
}

/// Returns whether a message replicates log entries to another member.
fn is_append(content: &PayloadSummary) -> bool {
    matches!(content, PayloadSummary::Raft { kind: raft::MessageType::MsgApp, entries: 1.., .. })
}

/// Returns the request that led to a write, if the timeline still has it.
fn request_of<'a>(write: &Entry, session: &'a Session) -> Option<TracedRequest<'a>> {
    let delivered = Traced::get(session, request_for(write, session.timeline())?)?;
    match &delivered.message()?.said {
        PayloadSummary::Request(info) => Some((delivered, info)),
        _ => None,
    }
}
