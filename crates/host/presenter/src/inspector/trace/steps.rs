//! Builds the steps of a trace, merging the repeated actions of each actor into one step.

use smol_str::{SmolStr, ToSmolStr};

use crate::events::label;
use crate::flight;
use crate::names::{address_location, instant};
use crate::records::Entry;
use orrery_cluster::{Record, Session, Summary, Topology};
use orrery_sim::{RecordId, SharedSort, VecSet};
use orrery_view::inspector::WalkthroughView;
use orrery_view::story::Actor;
use orrery_view::subject::{Location, MessageId, ObjectId};
use orrery_view::walkthrough::{ObjectWrites, Step, StepContent, StepMessage, TraceStep, Verb};

/// Maximum number of requests kept per step.
const REQUESTS_MAX: usize = 12;

/// The steps in insertion order.
#[derive(Debug, Default)]
pub(super) struct TraceSteps {
    pub all: Vec<Step>,
    /// The (actor, verb, object) triples already counted.
    counted: VecSet<(Actor, Verb, ObjectId)>,
    /// The number of additions so far; the trace's version.
    pub additions: u64,
}

/// A record that a trace reads, with its session.
#[derive(Clone, Copy)]
pub(super) struct Traced<'a> {
    pub session: &'a Session,
    pub id: RecordId,
    pub record: &'a Entry,
}

impl<'a> Traced<'a> {
    /// Returns `None` if the timeline lacks the record.
    pub(super) fn get(session: &'a Session, id: RecordId) -> Option<Self> {
        Some(Self { session, id, record: session.timeline().get(id)? })
    }

    pub(super) fn trigger(self) -> Option<Self> {
        Self::get(self.session, self.record.causes.trigger)
    }

    pub(super) fn topology(self) -> &'a Topology {
        self.session.cluster().topology()
    }

    /// Returns the message whose delivery it reports.
    pub(super) fn message(self) -> Option<&'a Summary> {
        if let Record::Message(message) = &self.record.payload { Some(message) } else { None }
    }

    pub(super) fn step_message(self) -> Option<StepMessage> {
        let message = self.message()?;
        Some(StepMessage {
            id: MessageId::Arrived(self.id.0),
            at: instant(self.session.cluster(), self.record.time),
            position: self.record.position,
            from: address_location(message.from, self.topology()),
            to: address_location(message.to, self.topology()),
            description: message.said.to_smolstr(),
            label: label(&message.said),
            kind: flight::kind(&message.said),
        })
    }
}

impl TraceSteps {
    /// Merges `content` into a matching step, or adds a step visible from `position`. Returns the
    /// step's index.
    pub(super) fn add_step(
        &mut self,
        traced: Traced<'_>,
        position: u64,
        location: Option<Location>,
        content: TraceStep,
    ) -> usize {
        self.additions += 1;
        let merged = self.all.iter_mut().position(|step| match &mut step.content {
            StepContent::Trace(existing) => merge(existing, &content),
            _ => false,
        });
        let number = merged.unwrap_or_else(|| {
            let at = instant(traced.session.cluster(), traced.record.time);
            self.all.push(Step::new(at, position, StepContent::Trace(content)));
            self.all.len() - 1
        });
        self.add_location(number, location);
        number
    }

    /// Like [`Self::add_step`], for a step that is visible after the record's event.
    pub(super) fn add_after(&mut self, traced: Traced<'_>, location: Location, content: TraceStep) {
        self.add_step(traced, traced.record.position + 1, Some(location), content);
    }

    /// Adds a component that takes part in a step.
    pub(super) fn add_location(&mut self, step: usize, location: Option<Location>) {
        let locations = &mut self.all[step].locations;
        locations.extend(location.filter(|location| !locations.contains(location)));
    }

    /// Returns the work item for an action on an object; a repeated action has a count of zero.
    pub(super) fn work(&mut self, actor: &Actor, verb: Verb, object: &ObjectId) -> ObjectWrites {
        let is_new = self.counted.insert((actor.clone(), verb, object.clone()));
        ObjectWrites { verb, count: is_new.into(), first: object.clone() }
    }

    /// Returns the index of the first step that satisfies `predicate`.
    pub(super) fn find(&self, predicate: impl Fn(&TraceStep) -> bool) -> Option<usize> {
        self.all.iter().position(|step| match &step.content {
            StepContent::Trace(content) => predicate(content),
            _ => false,
        })
    }

    pub(super) fn add_request(&mut self, step: usize, delivered: Traced<'_>) {
        self.additions += 1;
        let step = &mut self.all[step];
        step.messages_total += 1;
        if step.messages.len() < REQUESTS_MAX {
            step.messages.extend(delivered.step_message());
        }
    }

    /// Returns the walkthrough, with steps ordered by position.
    pub(super) fn view(&self) -> WalkthroughView {
        // A mutating command also reads, and those responses are noise.
        let is_mutating = self.find(|content| matches!(content, TraceStep::Admitted(..))).is_some();
        let is_response =
            |step: &Step| matches!(step.content, StepContent::Trace(TraceStep::ApiResponse(_)));
        let mut steps = self.all.clone();
        steps.retain(|step| !(is_mutating && is_response(step)));
        steps.shared_sort_by_key(|step| step.position);
        // Nothing follows a rejected or purely local command.
        let is_end = |step: &Step| {
            matches!(
                step.content,
                StepContent::Trace(TraceStep::Rejected(..) | TraceStep::LocalOnly(_))
            )
        };
        let is_ongoing = !self.counted.is_empty() || !self.all.last().is_some_and(is_end);
        WalkthroughView { title: Default::default(), is_ongoing, steps }
    }
}

/// Merges `other` into `content` if both are the same action by the same actor. Returns whether it
/// did.
fn merge(content: &mut TraceStep, other: &TraceStep) -> bool {
    match (content, other) {
        (TraceStep::ApiRequest(program), TraceStep::ApiRequest(other)) if program == other => {}
        (TraceStep::EtcdRequest(program, host), TraceStep::EtcdRequest(other, also))
            if (&*program, &*host) == (other, also) => {}
        (TraceStep::ApiResponse(_), TraceStep::ApiResponse(_))
        | (TraceStep::PullFailed(..), TraceStep::PullFailed(..)) => {}
        (TraceStep::Admitted(_, changed), TraceStep::Admitted(_, also)) => {
            merge_names(changed, also)
        }
        (TraceStep::Committed(work), TraceStep::Committed(also)) => merge_work(work, also),
        (TraceStep::Reconciled(actor, work), TraceStep::Reconciled(other, also))
            if actor == other =>
        {
            merge_work(work, also);
        }
        (TraceStep::Scheduled(pods, nodes), TraceStep::Scheduled(more, also)) => {
            merge_names(nodes, also);
            *pods += more;
        }
        (TraceStep::Unschedulable(pods, _), TraceStep::Unschedulable(more, _))
        | (TraceStep::Started(pods), TraceStep::Started(more))
        | (TraceStep::Stopped(pods), TraceStep::Stopped(more))
        | (TraceStep::ReportedRunning(pods), TraceStep::ReportedRunning(more)) => *pods += more,
        (TraceStep::Forwarded(host, rules), TraceStep::Forwarded(other, also)) if host == other => {
            merge_names(rules, also);
        }
        (
            one @ (TraceStep::Resolved(..)
            | TraceStep::RulesSynced(_)
            | TraceStep::Delivered(..)
            | TraceStep::RouteChosen(_)
            | TraceStep::Responded(..)
            | TraceStep::NoResponse(_)),
            other,
        ) if one == other => {}
        (TraceStep::Exited(times, code), TraceStep::Exited(more, other)) if code == other => {
            *times += more
        }
        _ => return false,
    }
    true
}

fn merge_names(names: &mut Vec<SmolStr>, also: &[SmolStr]) {
    for name in also {
        if !names.contains(name) {
            names.push(name.clone());
        }
    }
}

fn merge_work(work: &mut Vec<ObjectWrites>, also: &[ObjectWrites]) {
    for other in also {
        let same = |one: &&mut ObjectWrites| {
            (one.verb, &one.first.kind) == (other.verb, &other.first.kind)
        };
        match work.iter_mut().find(same) {
            Some(one) => one.count += other.count,
            None => work.push(other.clone()),
        }
    }
}
