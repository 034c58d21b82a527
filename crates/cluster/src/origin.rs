//! Where a write came from: who asked for it, and what had led them to it.
//!
//! Between what a person does and what is written at last lie dozens of messages, and those are
//! forgotten one day. What they tell of a write is therefore noted with it, when it is recorded.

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

/// Messages from a write back to its request, and on to what led to that, at most.
const HOPS_MAX: usize = 40;
/// Records among which the question to an answer of the store is looked for.
const QUESTION_MAX: usize = 400;
/// Writes among which that of an object is looked for.
const WRITES_MAX: usize = 2000;

/// Where a write came from.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Origin {
    /// Who asked for it; nobody when a member of etcd did it of its own accord.
    pub writer: Option<Writer>,
    /// The part of the story that led to it; [`RecordId::NONE`] when none is known.
    pub after: RecordId,
    /// A short hash of the key that was written: most others are told apart by it.
    about: u16,
}

/// Somebody who has something written.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Writer {
    /// Who is at this address.
    At(Address),
    /// This controller of kube-controller-manager.
    Controller(controllers::Name),
}

impl Origin {
    /// Where the write came from that `write` tells of.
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

/// The request because of which something was written, while it is remembered.
pub fn request_for(write: &Entry, records: &Records) -> Option<RecordId> {
    let is_request = |record: &Entry| {
        matches!(&record.payload, Record::Message(Summary { said: Said::Request(_), .. }))
    };
    way_back(write, records).find(|(_, record, _)| is_request(record)).map(|(id, ..)| id)
}

/// From a write back to its request and on to what led to that: each record, and whether the
/// request lies behind it.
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
    // What led to a record is looked for only when it is asked for: most writes need little of it.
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

/// What comes next on the way back from a write of `key`, and whether the request lies behind it.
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

/// Whether a member of etcd or an apiserver does by itself what follows from `record`.
fn is_own_accord(record: &Record) -> bool {
    match record {
        Record::Timer(_, Timer::Apiserver(timer)) => !matches!(timer, apiserver::Timer::Retry(_)),
        Record::Timer(..) | Record::Started(_) => true,
        _ => false,
    }
}

/// Who sent a request from an address, because of record `cause`.
fn writer(from: Address, cause: RecordId, records: &Records) -> Writer {
    match records.get(cause).map(|record| &record.payload) {
        Some(Record::Controllers(_, controllers::Record::Synced { controller, .. })) => {
            Writer::Controller(*controller)
        }
        _ => Writer::At(from),
    }
}

/// What an apiserver had asked about `key`, or been asked, before an answer `id` of the store: the
/// store does many things at once, and what made it answer just then may be none of theirs.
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

/// The record that led to `record`: mostly what set it off.
pub fn led_to(record: &Entry, records: &Records) -> RecordId {
    let found = match &record.payload {
        // A watch event comes out of a store that writes many things at once; what matters is the
        // write it tells of.
        Record::Message(Summary { said: Said::Events(_, resource, key, revision), .. }) => {
            written(*revision, *resource, key, records)
        }
        // A worker that goes on when its answers have come does so because of what it had begun.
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

/// The last write of an object, if `record` came of a message that told of it and of others: such a
/// message is summed up by the first of them.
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

/// The record of the write that changed an object at `revision`.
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
