//! The apply loop: applies committed entries, then responds to clients and notifies watchers.
//!
//! Models etcd's server/etcdserver/server.go applyEntries and snapshot. Invariant: entries are
//! applied in log order, exactly once.

use std::sync::Arc;

use super::{Member, Out, REVISIONS, Timer, WriteReport};
use crate::command::Proposal;
use crate::mvcc::{Event, StoredValue};
use crate::record::{KeyChange, Record, RecordWatermark};
use orrery_raft::{Entry, Payload, Snapshot};
use orrery_sim::{Causes, RecordId};

/// The number of entries after which every up-to-date member should have applied an entry.
const FOLLOWERS_LAG_MAX: u64 = 512;

impl<V: StoredValue> Member<V> {
    pub(super) fn schedule_apply(&mut self, out: &mut Out<V>) {
        if !self.applying && !self.committed.is_empty() {
            self.applying = true;
            out.timer(self.settings.costs.apply, Timer::Applied);
        }
    }

    pub(super) fn on_applied(&mut self, watermark: &mut RecordWatermark, out: &mut Out<V>) {
        self.applying = false;
        while let Some(entry) = self.committed.pop_front() {
            // A snapshot may have superseded entries that were waiting to be applied.
            if entry.index > self.state.applied {
                self.apply(&entry, watermark, out);
            }
        }
        self.update_db_size();
        self.sync_watches(out);
        self.take_snapshot();
    }

    fn apply(
        &mut self,
        entry: &Entry<Proposal<V>>,
        watermark: &mut RecordWatermark,
        out: &mut Out<V>,
    ) {
        match &entry.payload {
            Payload::Data(proposal) => {
                let applied = match self.state.membership.len() as u32 {
                    1 => proposal.apply_alone(std::mem::take(&mut self.state), entry.index).into(),
                    members => proposal.apply(&self.state, entry.index, members),
                };
                self.state = applied.state.clone();
                self.update_lease_expiry(proposal.command(), &applied, out.now());
                let before = self.record(entry, &applied.events, watermark, out);
                if let Err(error) = applied.result {
                    self.report(WriteReport::Failed(proposal.id(), error));
                }
                let pending = self.take_pending(proposal);
                if self.publishing == Some(proposal.number()) && pending.is_some() {
                    self.publishing = None;
                }
                if let Some(client) = pending.and_then(|pending| pending.client) {
                    self.respond(client, applied.result.clone(), out);
                }
                out.resume(before);
            }
            other => {
                let before = self.record(entry, &[], watermark, out);
                if !matches!(other, Payload::Empty) {
                    self.apply_conf_change(entry, out);
                }
                out.resume(before);
            }
        }
        self.state.applied = entry.index;
        let revision = self.state.store.revision();
        self.revisions[entry.index as usize % REVISIONS] = (entry.index, revision);
        let old = entry.index.checked_sub(FOLLOWERS_LAG_MAX);
        if let Some(Payload::Data(old)) =
            old.and_then(|old| self.node.storage().entry(old)).map(|entry| &entry.payload)
        {
            old.forget_applied();
        }
    }

    /// Records an applied entry or its `events`, unless another member already has. Returns the
    /// previously current record.
    fn record(
        &self,
        entry: &Entry<Proposal<V>>,
        events: &[Arc<Event<V>>],
        watermark: &mut RecordWatermark,
        out: &mut Out<V>,
    ) -> RecordId {
        let before = out.current();
        let cause = || self.cause((entry.term, entry.index)).unwrap_or_default();
        if events.is_empty() && entry.index > watermark.index {
            let term = entry.term;
            let index = entry.index;
            out.record_now(Causes::with(cause(), &[before]), Record::Committed { term, index });
        }
        for event in events.iter().filter(|event| event.revision > watermark.revision) {
            let change = match (&event.before, &event.now) {
                (_, None) => KeyChange::Deleted,
                (None, Some(_)) => KeyChange::Created,
                (Some(_), Some(_)) => KeyChange::Updated,
            };
            let revision = event.revision;
            let key = event.key().clone();
            out.resume(before);
            out.record_now(
                Causes::with(cause(), &[before]),
                Record::Written { revision, key, change },
            );
        }
        watermark.revision = watermark.revision.max(self.state.store.revision());
        watermark.index = watermark.index.max(entry.index);
        before
    }

    fn take_snapshot(&mut self) {
        let applied = self.state.applied;
        let last = self.node.storage().snapshot().map_or(0, |snapshot| snapshot.last.index);
        let has_pending_snapshot = self.node.pending_snapshot().is_some();
        if has_pending_snapshot || applied < last + self.settings.snapshot_count {
            return;
        }
        let conf_state = self.node.conf_state();
        let state = self.state.clone();
        let storage = self.node.storage_mut();
        let created = storage.create_snapshot(applied, conf_state, state);
        let compact_index = applied.saturating_sub(self.settings.catch_up_entries);
        if created.is_ok() && compact_index >= storage.first_index() {
            storage.compact(compact_index).expect("entries before a snapshot can be compacted");
        }
    }

    pub(super) fn restore(&mut self, snapshot: &Snapshot<Proposal<V>>, out: &mut Out<V>) {
        self.committed.clear();
        self.state = snapshot.data.clone();
        self.state.applied = snapshot.last.index;
        self.update_db_size();
        self.sync_watches(out);
    }
}
