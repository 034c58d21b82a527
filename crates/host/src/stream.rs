//! The record as a list: which records a filter lets through, and the part of them on screen.
//!
//! Invariant: `rows` are the numbers of the records that the filter lets through among those read
//! so far, in order. Reading goes in slices, since a filter by text must put every record into
//! words.

use std::collections::VecDeque;
use std::sync::Arc;

use orrery_cluster::{BranchId, Given, Record, Session};
use orrery_sim::RecordId;
use orrery_timeline as timeline;
use orrery_view::story::plain;
use orrery_view::stream::{StreamFilter, StreamQuery, StreamRow, StreamWindow};
use orrery_view::subject::Subject;
use orrery_view::words::Lang;

use super::deeds::{Records, kind, tell};
use super::names::instant;

type Entry = timeline::Record<Record>;

/// Records read in one slice.
const SLICE: usize = 2000;
/// Records read in one slice when each is put into words.
const SLICE_WORDS: usize = 200;

/// The list.
#[derive(Default)]
pub struct Stream {
    query: StreamQuery,
    branch: BranchId,
    next: RecordId,
    /// The rows of kept records from before that, …
    kept: Vec<RecordId>,
    /// … and those of records of which all are there.
    rows: VecDeque<RecordId>,
}

impl Stream {
    /// Begins with another session.
    pub fn forget(&mut self) {
        let query = std::mem::take(&mut self.query);
        *self = Self { query, ..Self::default() };
    }

    /// Asks for another part, or another filter.
    pub fn ask(&mut self, query: StreamQuery) {
        if query.filter != self.query.filter {
            self.restart();
        }
        self.query = query;
    }

    /// Whether there is something to read.
    pub fn is_behind(&self, session: &Session) -> bool {
        session.active() != self.branch || self.next < session.timeline().next_id()
    }

    /// Reads on.
    pub fn follow(&mut self, session: &Session) {
        let records = session.timeline();
        if session.active() != self.branch {
            self.branch = session.active();
            self.restart();
        }
        self.let_go(records);
        let filter = &self.query.filter;
        let slice = if needs_words(filter) { SLICE_WORDS } else { SLICE };
        for (id, record) in records.lasting(self.next).take(slice) {
            self.next = RecordId(id.0 + 1);
            let kind = kind(&record.payload);
            let cheap = filter.kinds.is_empty() || filter.kinds.contains(&kind);
            let wanted = cheap
                && (!needs_words(filter) || {
                    let told = tell(record, records, session.cluster());
                    // Whoever searches writes in either language.
                    let said = |lang: Lang| plain(&lang.deed(&told.deed));
                    let text = [said(Lang::En), said(Lang::Ko)].join("\n");
                    filter.admits(kind, told.place.as_ref(), &text)
                });
            if wanted {
                self.rows.push_back(id);
            }
        }
    }

    /// Lets go of the rows whose records have been forgotten since.
    fn let_go(&mut self, records: &Records) {
        let forgotten = self.rows.partition_point(|id| *id < records.first_whole());
        let is_kept = |id: &RecordId| records.get(*id).is_some();
        self.kept.extend(self.rows.drain(..forgotten).filter(is_kept));
    }

    /// The part that was asked for.
    pub fn window(&self, session: &Session) -> StreamWindow {
        let records = session.timeline();
        let cluster = session.cluster();
        let total = self.kept.len() + self.rows.len();
        let first = self.query.first.min(total);
        let last = (first + self.query.count).min(total);
        let rows = self.kept.iter().chain(&self.rows);
        let row = |id: &RecordId| {
            let record = records.get(*id)?;
            let told = tell(record, records, cluster);
            let followed = || command(record, session).map(Subject::Command);
            Some(StreamRow {
                position: record.position + 1,
                at: instant(cluster, record.time),
                kind: told.kind,
                place: told.place,
                deed: told.deed,
                subject: told.subject.or_else(followed),
            })
        };
        let is_past = |id: &RecordId| *id < cluster.next_record();
        let passed = self.kept.partition_point(is_past) + self.rows.partition_point(is_past);
        let places = cluster.places();
        let hosts = places.hosts().take_while(|host| *host < places.balancer());
        StreamWindow {
            total,
            first,
            rows: rows.skip(first).take(last - first).filter_map(row).collect(),
            hosts: hosts.map(|host| places.name(host).clone()).collect(),
            current: passed.checked_sub(1),
        }
    }

    fn restart(&mut self) {
        self.next = RecordId(1);
        self.kept.clear();
        self.rows.clear();
    }
}

/// The number of the command that a record is of.
fn command(record: &Entry, session: &Session) -> Option<u32> {
    let Record::Command(command) = &record.payload else { return None };
    let is_it = |given: &Given| Arc::ptr_eq(&given.command, command);
    session.commands().iter().position(is_it).map(|number| number as u32)
}

fn needs_words(filter: &StreamFilter) -> bool {
    filter.host.is_some() || !filter.text.trim().is_empty()
}
