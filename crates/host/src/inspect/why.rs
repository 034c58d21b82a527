//! Cause chains: traces a record back to the user command behind it.
//!
//! Each record has its trigger, message by message, and each write permanently keeps the notable
//! record that led to it. Two cases need more. A kubelet advances a pod on timers, so the chain
//! goes to its previous action on that pod. An unreachable node sends nothing that could be a
//! cause, so the chain goes to the fault injected on its host.

use crate::deeds::{self, tell};
use crate::names::{instant, object_id, store_key, stored_at};
use orrery_api::{Key, Resource};
use orrery_apiserver as apiserver;
use orrery_cluster::{Command, Component, Places, Record, led_to};
use orrery_etcd as etcd;
use orrery_kubelet::{self as kubelet, PodRecord};
use orrery_scheduler as scheduler;
use orrery_sim::RecordId;
use orrery_timeline as timeline;
use orrery_view::story::{Actor, Deed};
use orrery_view::subject::ObjectId;
use orrery_view::telling::Step;

use super::Source;

type Entry = timeline::Record<Record>;

/// Maximum number of cause links followed.
const HOPS_MAX: usize = 600;
/// Maximum number of records scanned in one search.
const SEARCH_MAX: usize = 20_000;
/// Maximum number of causes shown; a longer chain loses its middle.
const CAUSES_MAX: usize = 16;

/// Returns the causes that led to `end`, oldest first.
pub fn chain(source: Source<'_>, end: RecordId) -> Vec<Step> {
    let records = source.session.timeline();
    let mut causes = Vec::new();
    let mut at = end;
    for _ in 0..HOPS_MAX {
        let Some(record) = records.get(at) else { break };
        if let Some(deed) = worth_telling(record, source) {
            let when = instant(source.session.cluster(), record.time);
            let cause = Step::of(when, record.position + 1, deed);
            if causes.last().is_none_or(|last: &Step| last.told != cause.told) {
                causes.push(cause);
            }
        }
        if matches!(record.payload, Record::Command(_)) {
            break;
        }
        at = before(at, record, source);
    }
    causes.reverse();
    if causes.len() > CAUSES_MAX {
        let excess = causes.len() - CAUSES_MAX;
        causes.drain(4..4 + excess);
    }
    causes
}

/// Returns the user action that starts a chain, if there is one.
pub fn first_deed(causes: &[Step]) -> Option<&Deed> {
    let first = causes.first().and_then(Step::deed);
    first.filter(|deed| matches!(deed, Deed::Applied(_) | Deed::Ran(_) | Deed::Fault(_)))
}

/// Returns the record that led to `record`.
fn before(id: RecordId, record: &Entry, source: Source<'_>) -> RecordId {
    let records = source.session.timeline();
    let found = match &record.payload {
        Record::Etcd(_, etcd::Record::Written { key, revision, .. }) => {
            let from = || records.writes(*revision).find(|write| write.record == id);
            silenced(id, record, key, source)
                .or_else(|| reported(id, record, key, source))
                .or_else(|| from().map(|write| write.origin.after))
        }
        Record::Kubelet(_, record) => lived(id, record, source),
        // The trigger of a scheduling cycle can be pruned while the pod still exists.
        Record::Scheduler(_, scheduler::Record::Decided(decision))
            if records.get(record.causes.trigger).is_none() =>
        {
            written(id, Resource::PODS, &decision.pod, source)
        }
        _ => None,
    };
    found.unwrap_or_else(|| led_to(record, records))
}

/// Returns the last record before `id` that satisfies `predicate`.
fn last(id: RecordId, source: Source<'_>, is: impl Fn(&Entry) -> bool) -> Option<RecordId> {
    let before = RecordId(id.0.saturating_sub(1));
    let earlier = source.session.timeline().back_from(before).take(SEARCH_MAX);
    { earlier }.find(|(_, record)| is(record)).map(|(id, _)| id)
}

/// Returns the last write of an object before record `id`.
pub fn written(
    id: RecordId,
    resource: Resource,
    key: &Key,
    source: Source<'_>,
) -> Option<RecordId> {
    let (records, key) = (source.session.timeline(), apiserver::key_of(resource, key));
    let is_it = |id: &RecordId| records.get(*id).is_some_and(|record| is_write_of(record, &key));
    records.writes_before(id).take(SEARCH_MAX).map(|write| write.record).find(is_it)
}

/// Returns the record of an object's write at `revision`.
pub fn written_at(revision: u64, id: &ObjectId, source: Source<'_>) -> Option<RecordId> {
    let (records, key) = (source.session.timeline(), store_key(id)?);
    let is_it = |id: &RecordId| records.get(*id).is_some_and(|record| is_write_of(record, &key));
    records.writes(revision).map(|write| write.record).find(is_it)
}

fn is_write_of(record: &Entry, wanted: &str) -> bool {
    let Record::Etcd(_, etcd::Record::Written { key, .. }) = &record.payload else { return false };
    key == wanted
}

/// Returns the kubelet's previous action on the same pod, or else the pod's last write. The actual
/// trigger is usually an uninformative timer.
fn lived(id: RecordId, record: &kubelet::Record, source: Source<'_>) -> Option<RecordId> {
    let (about, heard) = match record {
        kubelet::Record::Node(..) => return None,
        // These come from a watch event, so the cause is the write.
        kubelet::Record::Pod(about, PodRecord::Added | PodRecord::Deleting) => (about, true),
        kubelet::Record::Pod(about, _) | kubelet::Record::Container(about, ..) => (about, false),
    };
    let did = |record: &Entry| match &record.payload {
        Record::Kubelet(
            _,
            kubelet::Record::Pod(other, _) | kubelet::Record::Container(other, ..),
        ) => other.uid == about.uid,
        _ => false,
    };
    let earlier = if heard { None } else { last(id, source, did) };
    earlier.or_else(|| written(id, Resource::PODS, &about.pod, source))
}

/// Returns the kubelet action behind a pod status write.
fn reported(id: RecordId, record: &Entry, key: &str, source: Source<'_>) -> Option<RecordId> {
    let pod = stored_at(key).filter(|id| id.kind == "Pod")?;
    let writer =
        deeds::writer(record, source.session.timeline(), source.session.cluster().places());
    let Actor::Kubelet(_) = writer else { return None };
    last(id, source, |record| {
        let Record::Kubelet(..) = &record.payload else { return false };
        let about = record.payload.subject();
        about.is_some_and(|(resource, key)| object_id(resource, &key) == pod)
    })
}

/// Returns the fault behind a Node write by the node lifecycle controller.
fn silenced(id: RecordId, record: &Entry, key: &str, source: Source<'_>) -> Option<RecordId> {
    let node = stored_at(key).filter(|id| id.kind == "Node")?.name;
    let places = source.session.cluster().places();
    let writer = deeds::writer(record, source.session.timeline(), places);
    if writer != Actor::Controller("node-lifecycle".into()) {
        return None;
    }
    let given = |record: &Entry| match &record.payload {
        Record::Command(command) => silences(command, &node, places),
        _ => false,
    };
    last(id, source, given)
}

/// Returns whether `command` can stop the heartbeats of `node`.
pub fn silences(command: &Command, node: &str, places: &Places) -> bool {
    match command {
        Command::PowerOff { host } | Command::Isolate { host } => host == node,
        Command::Stop { component: Component::Kubelet(host) } => places.name(*host) == node,
        Command::Cut { a, b } | Command::CutOneWay { from: a, to: b } => a == node || b == node,
        Command::Partition { groups } => groups.iter().flatten().any(|host| host == node),
        _ => false,
    }
}

/// Returns the event to show for a record; `None` for an intermediate record.
fn worth_telling(record: &Entry, source: Source<'_>) -> Option<Deed> {
    let is_role = matches!(&record.payload, Record::Etcd(_, etcd::Record::Role { .. }));
    let carries_on = matches!(&record.payload, Record::Kubelet(_, kubelet::Record::Pod(..)));
    if carries_on || !(is_role || record.payload.is_of_story()) {
        return None;
    }
    match tell(record, source.session.timeline(), source.session.cluster()).deed {
        // The chain already has the decision or action that this write stores.
        Deed::Updated(Actor::Scheduler | Actor::Kubelet(_), _) => None,
        deed => Some(deed),
    }
}
