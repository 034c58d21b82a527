//! Linearizable reads, using Raft's ReadIndex.
//!
//! Models etcd's server/etcdserver/v3_server.go linearizableReadLoop. Invariant: a read is served
//! from a state that includes everything committed when the request arrived.

use std::sync::Arc;

use super::{Member, Out};
use crate::alarm::AlarmKind;
use crate::mvcc::StoredValue;
use crate::rpc::{Error, Reply, Request};
use orrery_sim::{Address, Duration, RecordId, Time, VecMap};

/// The time to wait for a ReadIndex response before retrying.
const READ_INDEX_RETRY: Duration = Duration::from_millis(500);

/// A pending linearizable read.
#[derive(Clone, Debug)]
pub(super) struct PendingRead<V: StoredValue> {
    client: (Address, u32),
    pub since: Time,
    request: Arc<Request<V>>,
    cause: RecordId,
    /// The index that must be applied first; `None` until ReadIndex returns.
    index: Option<u64>,
}

impl<V: StoredValue> Member<V> {
    /// Queues a linearizable read.
    pub(super) fn queue_linearizable_read(
        &mut self,
        client: (Address, u32),
        request: Arc<Request<V>>,
        out: &mut Out<V>,
    ) {
        let number = self.next_number;
        self.next_number += 1;
        let read =
            PendingRead { client, since: out.now(), request, cause: out.current(), index: None };
        self.reads.insert(number, read);
    }

    /// Sends one ReadIndex request for all pending reads, and retries if no response arrives.
    /// Models linearizableReadLoop and its readIndexRetryTime.
    pub(super) fn request_read_index(&mut self, now: Time) {
        let number = match self.read_index_request {
            Some((number, since)) if now.since(since) >= READ_INDEX_RETRY => number,
            Some(_) => return,
            None if self.reads.is_empty() => return,
            None => match self.reads.iter().next_back() {
                Some((number, read)) if read.index.is_none() => *number,
                _ => return,
            },
        };
        self.read_index_request = Some((number, now));
        self.node.read_index(number);
    }

    pub(super) fn on_read_index(&mut self, number: u64, index: u64) {
        if self.read_index_request.is_some_and(|(requested, _)| requested == number) {
            self.read_index_request = None;
            for (_, read) in self.reads.iter_mut().take_while(|(at, _)| **at <= number) {
                read.index.get_or_insert(index);
            }
        }
    }

    /// Serves the reads whose index has been applied.
    pub(super) fn serve_ready_reads(&mut self, out: &mut Out<V>) {
        let applied = self.state.applied;
        let ready = |read: &PendingRead<V>| read.index.is_some_and(|index| index <= applied);
        if self.reads.is_empty() || !self.reads.values().any(ready) {
            return;
        }
        let (servable, waiting): (VecMap<_, _>, _) =
            std::mem::take(&mut self.reads).into_iter().partition(|(_, read)| ready(read));
        self.reads = waiting;
        for read in servable.into_values() {
            let before = out.current();
            if before != read.cause {
                out.resume(read.cause);
            }
            self.serve_read(read.client, &read.request, out);
            out.resume(before);
        }
    }

    /// Serves a read-only request from the local state.
    pub(super) fn serve_read(
        &mut self,
        client: (Address, u32),
        request: &Request<V>,
        out: &mut Out<V>,
    ) {
        let result = match request {
            Request::Range { .. } | Request::Txn(_) if self.state.is_raised(AlarmKind::Corrupt) => {
                Err(Error::Corrupt)
            }
            Request::Range { range, revision, limit, .. } => {
                let found = self.state.store.range(range, *revision, *limit);
                found.map(Reply::Ranged).map_err(Error::Range)
            }
            Request::Txn(txn) => {
                // The transaction is read-only, so running it on a clone of the store is
                // equivalent.
                let outcome = self.state.store.clone().apply(txn);
                outcome.map(|(result, _)| Reply::Txn(result)).map_err(Error::Txn)
            }
            Request::Alarms => Ok(Reply::Alarms(self.state.alarms.iter().copied().collect())),
            _ => Ok(self.state.members_reply(None)),
        };
        self.respond(client, result, out);
    }

    /// Fails reads that have timed out.
    pub(super) fn time_out_reads(&mut self, out: &mut Out<V>) {
        let now = out.now();
        let limit = self.settings.request_timeout();
        let is_timed_out = |read: &PendingRead<V>| now.since(read.since) > limit;
        if !self.reads.values().next().is_some_and(is_timed_out) {
            return;
        }
        let (timed_out, kept): (VecMap<_, _>, _) =
            std::mem::take(&mut self.reads).into_iter().partition(|(_, read)| is_timed_out(read));
        self.reads = kept;
        self.clear_unused_read_index();
        for read in timed_out.into_values() {
            self.respond(read.client, Err(Error::Timeout), out);
        }
    }

    /// Fails reads still waiting for ReadIndex after a leader change; clients retry.
    pub(super) fn fail_reads(&mut self, out: &mut Out<V>) {
        let (failed, kept): (VecMap<_, _>, _) =
            std::mem::take(&mut self.reads).into_iter().partition(|(_, read)| read.index.is_none());
        self.reads = kept;
        self.clear_unused_read_index();
        for read in failed.into_values() {
            self.respond(read.client, Err(Error::LeaderChanged), out);
        }
    }

    /// Clears the in-flight ReadIndex request if no read is waiting for it.
    fn clear_unused_read_index(&mut self) {
        if !self.reads.values().any(|read| read.index.is_none()) {
            self.read_index_request = None;
        }
    }
}
