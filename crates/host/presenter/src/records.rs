//! The records of a session, up to the displayed moment.

use orrery_cluster::{Cluster, Record, Session};
use orrery_sim::RecordId;
use orrery_view::story::ActivityEvent;
use orrery_view::walkthrough::Step;

use crate::names::instant;

pub(crate) type Entry = orrery_timeline::Record<Record>;

/// Returns the records from `first` up to the displayed moment.
pub(crate) fn since(session: &Session, first: RecordId) -> impl Iterator<Item = &Entry> {
    with_ids_since(session, first).map(|(_, record)| record)
}

/// Like [`since`], with each record's ID.
pub(crate) fn with_ids_since(
    session: &Session,
    first: RecordId,
) -> impl Iterator<Item = (RecordId, &Entry)> {
    let end = session.cluster().next_record();
    session.timeline().from(first).take_while(move |(id, _)| *id < end)
}

/// Returns the records before `end`, newest first.
pub(crate) fn before(session: &Session, end: RecordId) -> impl Iterator<Item = (RecordId, &Entry)> {
    session.timeline().back_from(RecordId(end.0.saturating_sub(1)))
}

/// Returns the records up to the displayed moment, newest first.
pub(crate) fn newest_first(session: &Session) -> impl Iterator<Item = (RecordId, &Entry)> {
    before(session, session.cluster().next_record())
}

/// Returns the cluster at a position, which a copy of the session replays unless it is the present.
pub(crate) fn cluster_at(session: &Session, position: u64) -> Cluster {
    if position >= session.cluster().moment().position {
        return session.cluster().clone();
    }
    let mut copy = session.clone();
    copy.seek_position(position);
    copy.cluster().clone()
}

/// Returns the key whose write to etcd a record reports.
pub(crate) fn written_key(record: &Entry) -> Option<&str> {
    let Record::Etcd(_, record) = &record.payload else { return None };
    record.key().map(|key| key.as_str())
}

/// Returns the step that shows `event` just after a record.
pub(crate) fn step_after(session: &Session, record: &Entry, event: ActivityEvent) -> Step {
    Step::from_event(instant(session.cluster(), record.time), record.position + 1, event)
}
