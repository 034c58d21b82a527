//! Builds the steps of a trace, merging the repeated actions of each actor into one step.

use smol_str::{SmolStr, ToSmolStr};

use crate::events::label;
use crate::flight;
use crate::names::{address_location, instant};
use orrery_cluster::{Record, Session, Summary};
use orrery_sim::{RecordId, SharedSort, VecSet};
use orrery_timeline as timeline;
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

/// A delivered message and its record.
#[derive(Clone, Copy, Debug)]
pub(super) struct DeliveredMessage<'a> {
    pub id: RecordId,
    pub record: &'a timeline::Record<Record>,
    pub message: &'a Summary,
}

impl<'a> DeliveredMessage<'a> {
    /// Returns the message of a `Record::Message`.
    pub(super) fn of((id, record): (RecordId, &'a timeline::Record<Record>)) -> Option<Self> {
        match &record.payload {
            Record::Message(message) => Some(Self { id, record, message }),
            _ => None,
        }
    }

    pub(super) fn view(self, session: &Session) -> StepMessage {
        let Self { id, record, message } = self;
        let topology = session.cluster().topology();
        StepMessage {
            id: MessageId::Arrived(id.0),
            at: instant(session.cluster(), record.time),
            position: record.position,
            from: address_location(message.from, topology),
            to: address_location(message.to, topology),
            description: message.said.to_smolstr(),
            label: label(&message.said),
            kind: flight::kind(&message.said),
        }
    }
}

impl TraceSteps {
    /// Merges `content` into a matching step, or adds a step visible from `position`. Returns the
    /// step's index.
    pub(super) fn add_step(
        &mut self,
        record: &timeline::Record<Record>,
        position: u64,
        location: Option<Location>,
        content: TraceStep,
        session: &Session,
    ) -> usize {
        self.additions += 1;
        let merged = self.all.iter_mut().position(|step| match &mut step.content {
            StepContent::Trace(existing) => merge(existing, &content),
            _ => false,
        });
        let number = merged.unwrap_or_else(|| {
            let at = instant(session.cluster(), record.time);
            self.all.push(Step::new(at, position, StepContent::Trace(content)));
            self.all.len() - 1
        });
        self.add_location(number, location);
        number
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

    pub(super) fn add_request(
        &mut self,
        step: usize,
        delivered: DeliveredMessage<'_>,
        session: &Session,
    ) {
        self.additions += 1;
        let step = &mut self.all[step];
        step.messages_total += 1;
        if step.messages.len() < REQUESTS_MAX {
            step.messages.push(delivered.view(session));
        }
    }

    /// Returns the walkthrough, with steps ordered by position.
    pub(super) fn view(&self) -> WalkthroughView {
        // A mutating command also reads, and those responses are noise.
        let is_mutating = self.find(|content| matches!(content, TraceStep::Admitted(..))).is_some();
        let is_shown = |number: &usize| {
            !(is_mutating
                && matches!(
                    self.all[*number].content,
                    StepContent::Trace(TraceStep::ApiResponse(_))
                ))
        };
        let mut order: Vec<usize> = (0..self.all.len()).filter(is_shown).collect();
        order.shared_sort_by_key(|number| self.all[*number].position);
        // Nothing follows a rejected or purely local command.
        let is_end = |step: &Step| {
            matches!(
                step.content,
                StepContent::Trace(TraceStep::Rejected(..) | TraceStep::LocalOnly(_))
            )
        };
        WalkthroughView {
            title: Default::default(),
            is_ongoing: !self.counted.is_empty() || !self.all.last().is_some_and(is_end),
            steps: order.iter().map(|number| self.all[*number].clone()).collect(),
        }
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
