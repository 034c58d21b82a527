//! Write provenance: the client that requested an etcd write, and the record that caused it.
//!
//! Dozens of messages lie between a user's command and the resulting write, and the timeline
//! eventually evicts them. The origin is therefore computed and stored when the write is recorded.

use super::event::Timer;
use super::record::Record;
use super::summary::{Said, Summary};
use orrery_api::{Key, Resource};
use orrery_apiserver as apiserver;
use orrery_controllers as controllers;
use orrery_etcd as etcd;
use orrery_scheduler as scheduler;
use orrery_sim::{Address, Fingerprint, RecordId};
use orrery_timeline::{self as timeline, Timeline};

type Entry = timeline::Record<Record>;
type Records = Timeline<Record>;

/// Maximum number of records traced back from a write to its request and that request's cause.
const HOPS_MAX: usize = 40;
/// Maximum number of records searched for the request behind an etcd response.
const QUESTION_MAX: usize = 400;
/// Maximum number of writes searched for an object's last write.
const WRITES_MAX: usize = 2000;

/// The provenance of a write.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Origin {
    /// The client that requested the write; `None` if an etcd member initiated it.
    pub writer: Option<Writer>,
    /// The permanent record (see `Record::is_of_story`) that caused the write; [`RecordId::NONE`]
    /// if unknown.
    pub after: RecordId,
    /// A short hash of the written key, which rules out most other keys cheaply.
    about: u16,
}

/// The client behind a write.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Writer {
    /// The client at this address.
    At(Address),
    /// A controller in kube-controller-manager.
    Controller(controllers::Name),
}

impl Origin {
    /// Computes the origin of the `write` record.
    pub(super) fn of(write: &Entry, records: &Records) -> Self {
        let about = match &write.payload {
            Record::Etcd(_, etcd::Record::Written { key, .. }) => short_hash(key),
            _ => 0,
        };
        let mut origin = Self { writer: None, after: RecordId::NONE, about };
        for (at, record, is_asked) in way_back(write, records) {
            if record.payload.is_of_story() {
                origin.after = at;
                break;
            }
            if !is_asked && is_own_accord(&record.payload) {
                break;
            }
            let Record::Message(Summary { from, said, .. }) = &record.payload else { continue };
            match said {
                Said::Request(_) if !is_asked => {
                    origin.writer = Some(writer(*from, led_to(record, records), records));
                    if !write.payload.is_of_story() {
                        break;
                    }
                }
                Said::Store(..) if !is_asked => origin.writer = Some(Writer::At(*from)),
                _ => {}
            }
        }
        origin
    }
}

/// Returns the request that caused a write, if it has not been evicted.
pub fn request_for(write: &Entry, records: &Records) -> Option<RecordId> {
    let is_request = |record: &Entry| {
        matches!(&record.payload, Record::Message(Summary { said: Said::Request(_), .. }))
    };
    way_back(write, records).find(|(_, record, _)| is_request(record)).map(|(id, ..)| id)
}

/// Walks from a write back to its request and on to that request's causes. Yields each record and
/// whether the walk has passed the request.
fn way_back<'a>(
    write: &Entry,
    records: &'a Records,
) -> impl Iterator<Item = (RecordId, &'a Entry, bool)> {
    let key = match &write.payload {
        Record::Etcd(_, etcd::Record::Written { key, .. }) => key.clone(),
        _ => etcd::mvcc::Key::default(),
    };
    let trigger = write.causes.trigger;
    let mut last = None;
    // Causes are resolved lazily because most writes need only a few.
    let back = move || {
        let (at, is_asked) = match last {
            None => (trigger, false),
            Some(told) => further_back(told, &key, records),
        };
        last = Some((at, records.get(at)?, is_asked));
        last
    };
    std::iter::from_fn(back).take(HOPS_MAX)
}

/// Returns the next record when tracing back from a write of `key`, and whether the walk has passed
/// the request.
fn further_back(
    (id, record, is_asked): (RecordId, &Entry, bool),
    key: &str,
    records: &Records,
) -> (RecordId, bool) {
    let at = led_to(record, records);
    match &record.payload {
        Record::Message(Summary { said: Said::Request(_), .. }) => (at, true),
        Record::Message(Summary { to, said: Said::Stored(..), .. }) if !is_asked => {
            (question(id, *to, key, records).unwrap_or(at), false)
        }
        _ => (at, is_asked),
    }
}

/// Returns whether an etcd member or apiserver initiated whatever follows from `record`.
fn is_own_accord(record: &Record) -> bool {
    match record {
        Record::Timer(_, Timer::Apiserver(timer)) => !matches!(timer, apiserver::Timer::Retry(_)),
        Record::Timer(..) | Record::Started(_) => true,
        _ => false,
    }
}

/// Identifies the client that sent a request from `from` because of record `cause`.
fn writer(from: Address, cause: RecordId, records: &Records) -> Writer {
    match records.get(cause).map(|record| &record.payload) {
        Some(Record::Controllers(_, controllers::Record::Synced { controller, .. })) => {
            Writer::Controller(*controller)
        }
        _ => Writer::At(from),
    }
}

/// Finds the last request about `key` that an apiserver sent or received before etcd response `id`.
/// etcd batches its work, so the response's direct trigger may be unrelated.
fn question(id: RecordId, server: Address, key: &str, records: &Records) -> Option<RecordId> {
    let is_it = |record: &Entry| match &record.payload {
        Record::Message(Summary { from, said: Said::Store(_, asked), .. }) => {
            *from == server && asked == key
        }
        Record::Message(Summary { to, said: Said::Request(what), .. }) => {
            *to == server && apiserver::key_of(what.resource, &what.key) == key
        }
        _ => false,
    };
    let mut earlier = records.back_from(id).take(QUESTION_MAX);
    earlier.find(|(_, record)| is_it(record)).map(|(id, _)| id)
}

/// Returns the record that caused `record`, usually its trigger.
pub fn led_to(record: &Entry, records: &Records) -> RecordId {
    let found = match &record.payload {
        // etcd commits many writes at once, so the real cause of a watch event is the write it
        // reports.
        Record::Message(Summary { said: Said::Events(_, resource, key, revision), .. }) => {
            written(*revision, *resource, key, records)
        }
        // A worker that resumes when its responses arrive continues the sync it started earlier.
        Record::Controllers(_, controllers::Record::Synced { controller, resource, key }) => {
            let first = record.causes.also.as_ref().and_then(|also| also.first().copied());
            let begun = first.filter(|first| match records.get(*first).map(|it| &it.payload) {
                Some(Record::Controllers(
                    _,
                    controllers::Record::Synced { controller: of, key: about, .. },
                )) => (of, about) == (controller, key),
                _ => false,
            });
            begun.or_else(|| told_with_others(record, *resource, key, records))
        }
        Record::Scheduler(_, scheduler::Record::Decided(decision)) => {
            told_with_others(record, Resource::PODS, &decision.pod, records)
        }
        _ => None,
    };
    found.unwrap_or(record.causes.trigger)
}

/// Returns an object's last write if `record` was triggered by a batch of watch events, whose
/// summary names only its first object.
fn told_with_others(
    record: &Entry,
    resource: Resource,
    key: &Key,
    records: &Records,
) -> Option<RecordId> {
    let message = records.get(record.causes.trigger)?;
    let Record::Message(Summary { said: Said::Events(2.., of, first, _), .. }) = &message.payload
    else {
        return None;
    };
    if (*of, first) == (resource, key) || *of != resource {
        return None;
    }
    let key = apiserver::key_of(resource, key);
    let about = short_hash(&key);
    let writes = records.writes_before(record.causes.trigger).take(WRITES_MAX);
    let mut alike = writes.filter(|write| write.origin.about == about).map(|write| write.record);
    alike.find(|id| is_write_of(*id, &key, records))
}

fn short_hash(key: &str) -> u16 {
    let mut hash = Fingerprint::new();
    hash.str(key);
    hash.finish() as u16
}

/// Returns the record of the write that changed an object at `revision`.
fn written(revision: u64, resource: Resource, key: &Key, records: &Records) -> Option<RecordId> {
    let key = apiserver::key_of(resource, key);
    let writes = records.writes(revision).map(|write| write.record);
    { writes }.find(|id| is_write_of(*id, &key, records))
}

fn is_write_of(id: RecordId, key: &str, records: &Records) -> bool {
    match records.get(id).map(|record| &record.payload) {
        Some(Record::Etcd(_, etcd::Record::Written { key: written, .. })) => written == key,
        _ => false,
    }
}
