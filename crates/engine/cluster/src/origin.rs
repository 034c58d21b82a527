//! Write provenance: the client that requested an etcd write, and the record that caused it.
//!
//! Dozens of messages lie between a user's command and the resulting write, and the timeline
//! eventually evicts them. The origin is therefore computed and stored when the write is recorded.

use super::event::Timer;
use super::record::Record;
use super::summary::{PayloadSummary, Summary};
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
const REQUEST_SEARCH_MAX: usize = 400;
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
    key_hash: u16,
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
        let key_hash = match &write.payload {
            Record::Etcd(_, etcd::Record::Written { key, .. }) => short_hash(key),
            _ => 0,
        };
        let mut origin = Self { writer: None, after: RecordId::NONE, key_hash };
        for (at, record, past_request) in trace_back(write, records) {
            if record.payload.is_of_story() {
                origin.after = at;
                break;
            }
            if !past_request && is_self_initiated(&record.payload) {
                break;
            }
            let Record::Message(Summary { from, said: content, .. }) = &record.payload else {
                continue;
            };
            match content {
                PayloadSummary::Request(_) if !past_request => {
                    origin.writer = Some(writer(*from, led_to(record, records), records));
                    if !write.payload.is_of_story() {
                        break;
                    }
                }
                PayloadSummary::Store(..) if !past_request => {
                    origin.writer = Some(Writer::At(*from))
                }
                _ => {}
            }
        }
        origin
    }
}

/// Returns the request that caused a write, if it has not been evicted.
pub fn request_for(write: &Entry, records: &Records) -> Option<RecordId> {
    let is_request = |record: &Entry| {
        matches!(&record.payload, Record::Message(Summary { said: PayloadSummary::Request(_), .. }))
    };
    trace_back(write, records).find(|(_, record, _)| is_request(record)).map(|(id, ..)| id)
}

/// Returns the client that sent a write to etcd: an API server, or whoever ran `etcdctl`.
pub fn etcd_client_for(write: &Entry, records: &Records) -> Option<Address> {
    trace_back(write, records).find_map(|(_, record, _)| match &record.payload {
        Record::Message(Summary { from, said: PayloadSummary::Store(..), .. }) => Some(*from),
        _ => None,
    })
}

/// Walks from a write back to its request and on to that request's causes. Yields each record and
/// whether the walk has passed the request.
fn trace_back<'a>(
    write: &'a Entry,
    records: &'a Records,
) -> impl Iterator<Item = (RecordId, &'a Entry, bool)> {
    let key = match &write.payload {
        Record::Etcd(_, etcd::Record::Written { key, .. }) => key.as_str(),
        _ => "",
    };
    let trigger = write.causes.trigger;
    let mut last = None;
    // Causes are resolved lazily because most writes need only a few.
    let back = move || {
        let (at, past_request) = match last {
            None => (trigger, false),
            Some(current) => previous_cause(current, key, records),
        };
        last = Some((at, records.get(at)?, past_request));
        last
    };
    std::iter::from_fn(back).take(HOPS_MAX)
}

/// Returns the next record when tracing back from a write of `key`, and whether the walk has passed
/// the request.
fn previous_cause(
    (id, record, past_request): (RecordId, &Entry, bool),
    key: &str,
    records: &Records,
) -> (RecordId, bool) {
    let at = led_to(record, records);
    match &record.payload {
        Record::Message(Summary { said: PayloadSummary::Request(_), .. }) => (at, true),
        Record::Message(Summary { to, said: PayloadSummary::Stored(..), .. }) if !past_request => {
            (find_request(id, *to, key, records).unwrap_or(at), false)
        }
        _ => (at, past_request),
    }
}

/// Returns whether an etcd member or apiserver initiated whatever follows from `record`.
fn is_self_initiated(record: &Record) -> bool {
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
fn find_request(id: RecordId, server: Address, key: &str, records: &Records) -> Option<RecordId> {
    let is_match = |record: &Entry| match &record.payload {
        Record::Message(Summary {
            from, said: PayloadSummary::Store(_, requested_key), ..
        }) => *from == server && requested_key == key,
        Record::Message(Summary { to, said: PayloadSummary::Request(request), .. }) => {
            *to == server
                && key.ends_with(request.key.as_str())
                && apiserver::key_of(request.resource, &request.key) == key
        }
        _ => false,
    };
    let mut earlier = records.back_from(id).take(REQUEST_SEARCH_MAX);
    earlier.find(|(_, record)| is_match(record)).map(|(id, _)| id)
}

/// Returns the record that caused `record`, usually its trigger.
pub fn led_to(record: &Entry, records: &Records) -> RecordId {
    let found = match &record.payload {
        // etcd commits many writes at once, so the real cause of a watch event is the write it
        // reports.
        Record::Message(Summary {
            said: PayloadSummary::Events(_, resource, key, revision),
            ..
        }) => written(*revision, *resource, key, records),
        // A worker that resumes when its responses arrive continues the sync it started earlier.
        Record::Controllers(_, controllers::Record::Synced { controller, resource, key }) => {
            let first = record.causes.also.as_ref().and_then(|also| also.first().copied());
            let earlier_sync =
                first.filter(|first| match records.get(*first).map(|it| &it.payload) {
                    Some(Record::Controllers(
                        _,
                        controllers::Record::Synced { controller: of, key: other_key, .. },
                    )) => (of, other_key) == (controller, key),
                    _ => false,
                });
            earlier_sync.or_else(|| write_in_batch(record, *resource, key, records))
        }
        Record::Scheduler(_, scheduler::Record::Decided(decision)) => {
            write_in_batch(record, Resource::PODS, &decision.pod, records)
        }
        _ => None,
    };
    found.unwrap_or(record.causes.trigger)
}

/// Returns an object's last write if `record` was triggered by a batch of watch events, whose
/// summary names only its first object.
fn write_in_batch(
    record: &Entry,
    resource: Resource,
    key: &Key,
    records: &Records,
) -> Option<RecordId> {
    let message = records.get(record.causes.trigger)?;
    let Record::Message(Summary { said: PayloadSummary::Events(2.., of, first, _), .. }) =
        &message.payload
    else {
        return None;
    };
    if (*of, first) == (resource, key) || *of != resource {
        return None;
    }
    let key = apiserver::key_of(resource, key);
    let key_hash = short_hash(&key);
    let writes = records.writes_before(record.causes.trigger).take(WRITES_MAX);
    let mut candidates =
        writes.filter(|write| write.origin.key_hash == key_hash).map(|write| write.record);
    candidates.find(|id| is_write_of(*id, &key, records))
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
