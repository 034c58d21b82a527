//! Simulated watch clients. Each watches one member at a time and resumes on another from its last
//! revision.

use std::collections::BTreeMap;

use orrery_etcd::mvcc::{EventList, KeyRange};
use orrery_etcd::rpc::{Cancelled, Error, Events, Request, WatchOptions};

use super::world::NumericValue;

pub(super) struct Watcher {
    pub range: KeyRange,
    /// The request ID and host of the active watch, if any.
    pub active: Option<(u32, usize)>,
    next_number: u32,
    /// The first revision not yet received.
    next_revision: u64,
    /// Number of events received per revision. `gaps` lists the revision ranges skipped because of
    /// compaction.
    received: BTreeMap<u64, usize>,
    gaps: Vec<(u64, u64)>,
}

impl Watcher {
    pub(super) fn new(range: KeyRange) -> Self {
        Self {
            range,
            active: None,
            next_number: 0,
            next_revision: 2,
            received: BTreeMap::new(),
            gaps: Vec::new(),
        }
    }

    /// Returns a request that resumes the watch on `host` from the next revision.
    pub(super) fn resume(&mut self, host: usize) -> (u32, Request<NumericValue>) {
        self.next_number += 1;
        self.active = Some((self.next_number, host));
        let range = self.range.clone();
        let from = self.next_revision;
        (self.next_number, Request::Watch { range, from, options: WatchOptions::default() })
    }

    /// Handles a batch of events, or the cancellation of the watch.
    pub(super) fn handle_events(
        &mut self,
        number: u32,
        events: Result<Events<NumericValue>, Cancelled>,
    ) -> Result<(), String> {
        if self.active.is_none_or(|(active, _)| active != number) {
            return Ok(());
        }
        let events = match events {
            Ok(events) => events,
            Err(Cancelled { error: Error::Range(_), compacted }) => {
                self.active = None;
                self.gaps.push((self.next_revision, compacted));
                self.next_revision = compacted + 1;
                return Ok(());
            }
            Err(other) => return Err(format!("a watch was cancelled: {other:?}")),
        };
        let mut by_revision: BTreeMap<u64, usize> = BTreeMap::new();
        let mut last = 0;
        for event in events.events.iter() {
            if event.revision < last {
                return Err(format!("{} came after {last}", event.revision));
            }
            last = event.revision;
            *by_revision.entry(last).or_default() += 1;
        }
        for (revision, count) in by_revision {
            if revision < self.next_revision || self.received.insert(revision, count).is_some() {
                return Err(format!("revision {revision} was delivered twice or split"));
            }
        }
        self.next_revision = self.next_revision.max(events.revision + 1);
        Ok(())
    }

    /// Checks that the watcher received exactly the matching events of `history` up to its current
    /// revision, apart from compacted ranges.
    pub(super) fn check(
        &self,
        history: &BTreeMap<u64, EventList<NumericValue>>,
    ) -> Result<(), String> {
        let in_gap = |revision: u64| self.gaps.iter().any(|(a, b)| (*a..=*b).contains(&revision));
        for (revision, events) in history.range(2..self.next_revision) {
            let expected = events.iter().filter(|event| self.range.contains(event.key())).count();
            let received = self.received.get(revision).copied().unwrap_or(0);
            if received != expected && !(in_gap(*revision) && received == 0) {
                return Err(format!(
                    "of revision {revision}, {received} of {expected} events were delivered"
                ));
            }
        }
        match self.received.keys().find(|revision| !history.contains_key(revision)) {
            Some(revision) => Err(format!("revision {revision} never happened")),
            None => Ok(()),
        }
    }
}
