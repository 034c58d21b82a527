//! Summarizes the last step: its caption, the components involved and the objects changed.

use orrery_cluster::{Cluster, Command, Component, Record, Session};
use orrery_etcd as etcd;
use orrery_etcd::raft::Role;
use orrery_sim::RecordId;
use orrery_view::clock::StepSize;
use orrery_view::flight::StepView;
use orrery_view::story::{ActivityEvent, Actor, WakeReason};
use orrery_view::subject::{Location, Subject};

use super::command_events::is_tutorials_own;
use super::events::{RecordView, describe};
use super::names::id_from_store_key;
use super::records::{self, Entry};

/// Maximum number of records searched for a caption while playing.
const LATEST_MAX: usize = 200;

/// Summarizes a step of `step_size` whose first record is `from`.
pub(crate) fn step(from: RecordId, step_size: StepSize, session: &Session) -> StepView {
    let cluster = session.cluster();
    let emitted = || records::since(session, from);
    // A step by message is one event; a longer step is summarized by its last event.
    let last = emitted().last().map(|record| record.position);
    // Commands share the position of the event after them, and only the last of them all counts.
    let at_last = || emitted().filter(|record| Some(record.position) == last);
    let start = latest_input(at_last());
    let event = || at_last().skip(start);
    let is_timer = event().next().is_some_and(|record| matches!(record.payload, Record::Timer(..)));
    let wanted = |record: &&Entry| match step_size {
        // A timer's effect is more informative than its firing.
        StepSize::Message | StepSize::Phase if is_timer => is_outcome(&record.payload),
        StepSize::Message | StepSize::Tick | StepSize::Phase => true,
        StepSize::Term => matches!(record.payload, Record::Etcd(_, etcd::Record::Role { .. })),
        StepSize::Write => is_write(&record.payload),
        StepSize::Commit => is_commit(&record.payload),
        StepSize::Action | StepSize::Walkthrough => record.payload.is_action(),
    };
    let main = event().find(wanted).or_else(|| event().next());
    let mut step = StepView::default();
    if let Some(main) = main {
        let view = describe(main, session);
        step.parts = match &view.event {
            ActivityEvent::Arrived(from, to, _) => vec![from.clone(), to.clone()],
            _ => view.location.into_iter().collect(),
        };
        let outside = |location: &Location| !is_master(location, cluster);
        if step.parts.len() == 2 && step.parts.iter().any(outside) {
            step.parts.push(Location::Balancer);
        }
        if view.event.omits_its_pod() {
            step.changed.extend(view.subject);
        }
        step.deed = match view.event {
            // A command that resumes is not worth a caption.
            ActivityEvent::Woke(_, WakeReason::GoOn) => None,
            ActivityEvent::Woke(location, WakeReason::Tick) => {
                Some(ActivityEvent::Woke(location, tick_effect(&main.payload, cluster)))
            }
            deed => Some(deed),
        };
    }
    step.changed.extend(event().filter_map(|record| changed(record, session)));
    step
}

/// Returns the index of the last command or event among `records`. Clearing all faults takes
/// several commands, and counts as its first.
fn latest_input<'a>(records: impl Iterator<Item = &'a Entry>) -> usize {
    let mut latest = 0;
    let mut is_repair = false;
    for (at, record) in records.enumerate() {
        match &record.payload {
            Record::Command(it)
                if is_repair && matches!(**it, Command::Start { .. } | Command::PowerOn { .. }) => {
            }
            Record::Command(it) => (latest, is_repair) = (at, matches!(**it, Command::MendAll)),
            Record::Message(_) | Record::Timer(..) => return at,
            _ => {}
        }
    }
    latest
}

/// Returns what the Raft tick in `record` has just done, which depends on the member's role.
fn tick_effect(record: &Record, cluster: &Cluster) -> WakeReason {
    let Record::Timer(Component::Etcd(at), _) = record else { return WakeReason::Tick };
    match cluster.etcd(*at).filter(|member| !member.is_paused()).map(|member| member.node()) {
        Some(node) if node.role() != Role::Leader => WakeReason::ElectionTimer,
        Some(node) if node.progress().count() > 1 => WakeReason::SendHeartbeats,
        _ => WakeReason::Tick,
    }
}

/// Returns whether a record reports a committed etcd log entry.
fn is_commit(record: &Record) -> bool {
    is_write(record) || matches!(record, Record::Etcd(_, etcd::Record::Committed { .. }))
}

fn is_write(record: &Record) -> bool {
    matches!(record, Record::Etcd(_, etcd::Record::Written { .. }))
}

/// Returns whether a record is the result of an event: a commit, a role change or an action.
fn is_outcome(record: &Record) -> bool {
    is_commit(record)
        || matches!(record, Record::Etcd(_, etcd::Record::Role { .. }))
        || record.is_action()
}

/// Summarizes the last event.
pub(crate) fn last(session: &Session) -> StepView {
    match session.cluster().moment().position.checked_sub(1) {
        Some(position) => step(session.timeline().first_at(position), StepSize::Message, session),
        None => StepView::default(),
    }
}

/// Summarizes the latest notable record, for use while playing.
pub(crate) fn latest(session: &Session) -> StepView {
    let recent = records::newest_first(session).take(LATEST_MAX).map(|(_, record)| record);
    let recent = recent.filter(|it| !is_housekeeping(&it.payload));
    let described = recent.filter(|it| it.payload.is_of_story()).map(|it| describe(it, session));
    let is_system =
        |it: &RecordView| matches!(&it.subject, Some(Subject::Object(id)) if id.is_system());
    let event = described.filter(|it| !is_system(it)).map(|it| it.event).find(is_notable);
    StepView { deed: event, ..StepView::default() }
}

fn is_housekeeping(record: &Record) -> bool {
    matches!(record, Record::Command(command)
        if matches!(**command, Command::Shell(_)) || is_tutorials_own(command))
}

/// Returns whether an event is the user's own, or changes what the map shows.
fn is_notable(event: &ActivityEvent) -> bool {
    use ActivityEvent as E;
    match event {
        E::Created(actor, id, _) | E::Deleted(actor, id) => {
            matches!(actor, Actor::Client(_))
                || matches!(id.kind.as_str(), "Pod" | "ReplicaSet" | "Job")
        }
        E::Applied(_) | E::Fault(_) | E::Did(_) | E::BecameLeader(..) => true,
        _ => false,
    }
}

/// Returns the object or etcd member that a record visibly changes.
fn changed(record: &Entry, session: &Session) -> Option<Subject> {
    match &record.payload {
        Record::Etcd(_, etcd::Record::Written { key, .. }) => {
            let id = id_from_store_key(key)?;
            (id.kind != "Lease" && id.kind != "Event").then(|| id.into())
        }
        Record::Etcd(_, etcd::Record::Role { .. }) => {
            describe(record, session).location.map(Subject::Place)
        }
        _ => None,
    }
}

fn is_master(location: &Location, cluster: &Cluster) -> bool {
    let Location::Part(host, _) = location else { return false };
    cluster.topology().host(host).is_some_and(|host| cluster.topology().is_master(host))
}
