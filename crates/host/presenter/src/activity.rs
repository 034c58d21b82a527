//! The Activity panel: filters the timeline's records and returns the visible window of rows.
//!
//! Invariant: `retained` and `rows` hold, in order, the ids of the matching records among those
//! read so far. Reading is sliced because a text filter must render every record.

use std::collections::VecDeque;
use std::sync::Arc;

use orrery_cluster::{BranchId, IssuedCommand, Record, Session};
use orrery_i18n::{Lang, story};
use orrery_sim::RecordId;
use orrery_timeline::Timeline;
use orrery_view::story::plain;
use orrery_view::stream::{HOSTS_MAX, StreamFilter, StreamQuery, StreamRow, StreamWindow};
use orrery_view::subject::Subject;

use super::events::{describe_in_hindsight, kind};
use super::names::instant;
use super::records::Entry;

/// Maximum number of records read per slice.
const SLICE: usize = 2000;
/// Maximum number of records read per slice when the filter renders each one.
const SLICE_RENDERED: usize = 200;

/// The filtered list of records.
#[derive(Default)]
pub(crate) struct ActivityLog {
    pub query: StreamQuery,
    branch: BranchId,
    next: RecordId,
    /// Matching records that survive in the pruned part of the timeline.
    retained: Vec<RecordId>,
    /// Matching records in the unpruned part of the timeline.
    rows: VecDeque<RecordId>,
}

impl ActivityLog {
    /// Resets the list for a new session, keeping the query.
    pub(crate) fn reset(&mut self) {
        let query = std::mem::take(&mut self.query);
        *self = Self { query, ..Self::default() };
    }

    /// Sets the window and filter. A new filter restarts reading.
    pub(crate) fn set_query(&mut self, query: StreamQuery) {
        if query.filter != self.query.filter {
            self.restart();
        }
        self.query = query;
    }

    /// Returns whether unread records remain.
    pub(crate) fn is_behind(&self, session: &Session) -> bool {
        session.active() != self.branch || self.next < session.timeline().next_id()
    }

    /// Reads one slice of records.
    pub(crate) fn update(&mut self, session: &Session) {
        let records = session.timeline();
        if session.active() != self.branch {
            self.branch = session.active();
            self.restart();
        }
        self.prune(records);
        let filter = &self.query.filter;
        let slice = if needs_rendering(filter) { SLICE_RENDERED } else { SLICE };
        for (id, record) in records.retained_from(self.next).take(slice) {
            self.next = RecordId(id.0 + 1);
            let kind = kind(&record.payload);
            let kind_matches = filter.kinds.is_empty() || filter.kinds.contains(&kind);
            let wanted = kind_matches
                && (!needs_rendering(filter) || {
                    let view = describe_in_hindsight(record, session);
                    // The search matches the text in either language.
                    let render = |lang: Lang| plain(&story::event(&view.event, lang));
                    let text = [render(Lang::En), render(Lang::Ko)].join("\n");
                    filter.admits(kind, view.location.as_ref(), &text)
                });
            if wanted {
                self.rows.push_back(id);
            }
        }
    }

    /// Drops the rows whose records the timeline has pruned.
    fn prune(&mut self, records: &Timeline<Record>) {
        let pruned = self.rows.partition_point(|id| *id < records.first_unevicted());
        let Some(&first) = self.rows.front().filter(|_| pruned > 0) else { return };
        // Few rows are retained, so those are searched for among the rows.
        let retained = records.retained_from(first).map(|(id, _)| id);
        let retained = retained.take_while(|id| *id <= self.rows[pruned - 1]);
        self.retained.extend(retained.filter(|id| self.rows.binary_search(id).is_ok()));
        self.rows.drain(..pruned);
    }

    /// Returns the rows of the queried window.
    pub(crate) fn window(&self, session: &Session) -> StreamWindow {
        let records = session.timeline();
        let cluster = session.cluster();
        let total = self.retained.len() + self.rows.len();
        let first = self.query.first.min(total);
        let last = (first + self.query.count).min(total);
        let rows = self.retained.iter().chain(&self.rows);
        let row = |id: &RecordId| {
            let record = records.get(*id)?;
            let view = describe_in_hindsight(record, session);
            let command_subject = || command(record, session).map(Subject::Command);
            Some(StreamRow {
                position: record.position + 1,
                at: instant(cluster, record.time),
                kind: view.kind,
                place: view.location,
                deed: view.event,
                subject: view.subject.or_else(command_subject),
            })
        };
        let is_past = |id: &RecordId| *id < cluster.next_record();
        let passed = self.retained.partition_point(is_past) + self.rows.partition_point(is_past);
        let topology = cluster.topology();
        let hosts = topology.hosts().take_while(|host| *host < topology.balancer());
        StreamWindow {
            total,
            first,
            rows: rows.skip(first).take(last - first).filter_map(row).collect(),
            hosts: hosts.take(HOSTS_MAX).map(|host| topology.name(host).clone()).collect(),
            current: passed.checked_sub(1),
        }
    }

    fn restart(&mut self) {
        self.next = RecordId(1);
        self.retained.clear();
        self.rows.clear();
    }
}

/// Returns the number of the command that `record` reports.
pub(crate) fn command(record: &Entry, session: &Session) -> Option<u32> {
    let Record::Command(command) = &record.payload else { return None };
    let is_match = |issued: &IssuedCommand| Arc::ptr_eq(&issued.command, command);
    session.commands().iter().position(is_match).map(|number| number as u32)
}

fn needs_rendering(filter: &StreamFilter) -> bool {
    filter.host.is_some() || !filter.text.trim().is_empty()
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_cluster::Command;
    use orrery_sim::{Causes, Time};

    #[test]
    fn only_the_rows_of_retained_records_survive_pruning() {
        let passing = Record::Etcd(0, orrery_etcd::Record::Committed { term: 1, index: 1 });
        let lasting = Record::Command(Command::Type { line: "date".into() }.into());
        let mut records = Timeline::new(0);
        for position in 1..=10_000 {
            let payload = if position % 10 == 0 { &lasting } else { &passing }.clone();
            let time = Time::default();
            let causes = Causes::default();
            records.push(Entry { time, position, causes, payload });
        }
        let rows = (3..=10_000).step_by(3).map(RecordId).collect();
        let mut log = ActivityLog { rows, ..ActivityLog::default() };
        log.prune(&records);
        let end = records.first_unevicted().0;
        assert!(end > 1000);
        assert_eq!(log.retained, (30..end).step_by(30).map(RecordId).collect::<Vec<_>>());
        assert_eq!(log.rows.front(), Some(&RecordId(end.next_multiple_of(3))));
    }
}
