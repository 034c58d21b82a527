//! The Activity panel: filters the timeline's records and returns the visible window of rows.
//!
//! Invariant: `retained` and `rows` hold, in order, the ids of the matching records among those
//! read so far. Reading is sliced because a text filter must render every record.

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

/// Maximum number of records read per slice.
const SLICE: usize = 2000;
/// Maximum number of records read per slice when the filter renders each one.
const SLICE_WORDS: usize = 200;

/// The filtered list of records.
#[derive(Default)]
pub struct Stream {
    query: StreamQuery,
    branch: BranchId,
    next: RecordId,
    /// Matching records that survive in the pruned part of the timeline.
    kept: Vec<RecordId>,
    /// Matching records in the unpruned part of the timeline.
    rows: VecDeque<RecordId>,
}

impl Stream {
    /// Resets the list for a new session, keeping the query.
    pub fn forget(&mut self) {
        let query = std::mem::take(&mut self.query);
        *self = Self { query, ..Self::default() };
    }

    /// Sets the window and filter. A new filter restarts reading.
    pub fn ask(&mut self, query: StreamQuery) {
        if query.filter != self.query.filter {
            self.restart();
        }
        self.query = query;
    }

    /// Returns whether unread records remain.
    pub fn is_behind(&self, session: &Session) -> bool {
        session.active() != self.branch || self.next < session.timeline().next_id()
    }

    /// Reads one slice of records.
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
                    // The search matches the text in either language.
                    let said = |lang: Lang| plain(&lang.deed(&told.deed));
                    let text = [said(Lang::En), said(Lang::Ko)].join("\n");
                    filter.admits(kind, told.place.as_ref(), &text)
                });
            if wanted {
                self.rows.push_back(id);
            }
        }
    }

    /// Drops the rows whose records the timeline has pruned.
    fn let_go(&mut self, records: &Records) {
        let forgotten = self.rows.partition_point(|id| *id < records.first_whole());
        let is_kept = |id: &RecordId| records.get(*id).is_some();
        self.kept.extend(self.rows.drain(..forgotten).filter(is_kept));
    }

    /// Returns the rows of the queried window.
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

/// Returns the number of the command that `record` reports.
fn command(record: &Entry, session: &Session) -> Option<u32> {
    let Record::Command(command) = &record.payload else { return None };
    let is_it = |given: &Given| Arc::ptr_eq(&given.command, command);
    session.commands().iter().position(is_it).map(|number| number as u32)
}

fn needs_words(filter: &StreamFilter) -> bool {
    filter.host.is_some() || !filter.text.trim().is_empty()
}
