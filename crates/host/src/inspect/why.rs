//! Why something is as it is: the chain of causes, back to what a person did.
//!
//! Records know what set them off, message by message, and writes know for ever which part of the
//! story led to them. What a kubelet does with a pod it does step by step, woken by timers: there
//! the chain goes to the step before. A node that falls silent sends nothing that could be a cause;
//! there the chain goes to what was done to its host.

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

/// Hops from one record to its cause at most.
const HOPS_MAX: usize = 600;
/// Records searched for one write at most.
const SEARCH_MAX: usize = 20_000;
/// Causes shown at most; of a longer chain the middle is left out.
const CAUSES_MAX: usize = 16;

/// The chain that led to `end`, the first cause first.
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

/// What a person did at the start of a chain.
pub fn first_deed(causes: &[Step]) -> Option<&Deed> {
    let first = causes.first().and_then(Step::deed);
    first.filter(|deed| matches!(deed, Deed::Applied(_) | Deed::Ran(_) | Deed::Fault(_)))
}

/// The record that led to `record`.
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
        // What made the scheduler look at a pod is forgotten before the pod is.
        Record::Scheduler(_, scheduler::Record::Decided(decision))
            if records.get(record.causes.trigger).is_none() =>
        {
            written(id, Resource::PODS, &decision.pod, source)
        }
        _ => None,
    };
    found.unwrap_or_else(|| led_to(record, records))
}

/// The last record before `id` of which `is` holds.
fn last(id: RecordId, source: Source<'_>, is: impl Fn(&Entry) -> bool) -> Option<RecordId> {
    let before = RecordId(id.0.saturating_sub(1));
    let earlier = source.session.timeline().back_from(before).take(SEARCH_MAX);
    { earlier }.find(|(_, record)| is(record)).map(|(id, _)| id)
}

/// The last write of an object before record `id`.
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

/// The record of the write that left an object as it was at `revision`.
pub fn written_at(revision: u64, id: &ObjectId, source: Source<'_>) -> Option<RecordId> {
    let (records, key) = (source.session.timeline(), store_key(id)?);
    let is_it = |id: &RecordId| records.get(*id).is_some_and(|record| is_write_of(record, &key));
    records.writes(revision).map(|write| write.record).find(is_it)
}

fn is_write_of(record: &Entry, wanted: &str) -> bool {
    let Record::Etcd(_, etcd::Record::Written { key, .. }) = &record.payload else { return false };
    key == wanted
}

/// What a kubelet did with the pod before: what wakes it, a timer mostly, tells nothing.
fn lived(id: RecordId, record: &kubelet::Record, source: Source<'_>) -> Option<RecordId> {
    let (about, heard) = match record {
        kubelet::Record::Node(..) => return None,
        // It heard of this because somebody had written it there.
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

/// What a kubelet had done with a pod when it wrote the pod's status.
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

/// What was done to the host of a node that the control plane writes off.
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

/// Whether a node may have nothing more to say after a command.
pub fn silences(command: &Command, node: &str, places: &Places) -> bool {
    match command {
        Command::PowerOff { host } | Command::Isolate { host } => host == node,
        Command::Stop { component: Component::Kubelet(host) } => places.name(*host) == node,
        Command::Cut { a, b } | Command::CutOneWay { from: a, to: b } => a == node || b == node,
        Command::Partition { groups } => groups.iter().flatten().any(|host| host == node),
        _ => false,
    }
}

/// A record as one step of a chain; `None` for what only carries it on.
fn worth_telling(record: &Entry, source: Source<'_>) -> Option<Deed> {
    let is_role = matches!(&record.payload, Record::Etcd(_, etcd::Record::Role { .. }));
    let carries_on = matches!(&record.payload, Record::Kubelet(_, kubelet::Record::Pod(..)));
    if carries_on || !(is_role || record.payload.is_of_story()) {
        return None;
    }
    match tell(record, source.session.timeline(), source.session.cluster()).deed {
        // What they decided or did has been told already.
        Deed::Updated(Actor::Scheduler | Actor::Kubelet(_), _) => None,
        deed => Some(deed),
    }
}
