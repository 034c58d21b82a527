//! Simulated etcd clients. Each issues one request at a time and records its timing and response.

use std::sync::Arc;
use std::time::Duration;

use orrery_etcd::mvcc::{Compare, CompareOp, CompareTarget, KeyRange, Op, OpResult, Txn};
use orrery_etcd::rpc::{Reply, Request, Response};
use orrery_sim::{Rng, SharedSort, Time};

use super::linearizability::{OPERATIONS_MAX, OpKind, Operation, is_linearizable};
use super::world::NumericValue;

/// Number of keys that clients use.
pub(super) const KEYS: usize = 2;
/// Client request timeout; longer than the members' own timeout.
pub(super) const REQUEST_TIMEOUT: Duration = Duration::from_secs(8);

#[derive(Default)]
pub(super) struct Client {
    /// The ID of the request in flight. `pending_op` has its key and its index in that key's
    /// operations.
    pub in_flight: Option<u32>,
    pending_op: Option<(usize, usize)>,
    next_number: u32,
    /// The last value that this client saw for each key.
    last_values: [u64; KEYS],
}

/// The operations of all clients by key, and the revisions in their responses.
#[derive(Default)]
pub(super) struct ClientHistory {
    operations: [Vec<Operation>; KEYS],
    /// The (request time, response time, revision) of each successful request.
    revisions: Vec<(Time, Time, u64)>,
    next_value: u64,
    pub completed: u64,
}

impl Client {
    /// Starts a random operation. Returns `None` if the chosen key has reached `OPERATIONS_MAX`.
    pub(super) fn next_request(
        &mut self,
        now: Time,
        history: &mut ClientHistory,
        rng: &mut Rng,
    ) -> Option<(u32, Arc<Request<NumericValue>>)> {
        let key = rng.below(KEYS as u64) as usize;
        if history.operations[key].len() >= OPERATIONS_MAX {
            return None;
        }
        history.next_value += 1;
        let name = name(key);
        let value = history.next_value;
        let put = Op::Put { key: name.clone().into(), value: NumericValue(value), lease: 0 };
        let range = KeyRange::one(name.as_str());
        let (kind, request) = match rng.below(10) {
            0..4 => (OpKind::Put(value), Request::Txn(Txn::of(vec![put]))),
            4..8 => {
                let request = Request::Range { range, revision: 0, limit: 0, serializable: false };
                (OpKind::Get(0), request)
            }
            _ => {
                let from = self.last_values[key];
                let target = match from {
                    0 => CompareTarget::Version(0),
                    from => CompareTarget::Value(NumericValue(from)),
                };
                let compare = Compare { key: name.into(), op: CompareOp::Equal, target };
                let txn = Txn { compare: vec![compare], success: vec![put], failure: Vec::new() };
                (OpKind::CompareAndSwap(from, value, false), Request::Txn(txn))
            }
        };
        self.next_number += 1;
        self.in_flight = Some(self.next_number);
        self.pending_op = Some((key, history.operations[key].len()));
        history.operations[key].push(Operation { start: now, end: None, kind });
        Some((self.next_number, Arc::new(request)))
    }

    /// Records a response, unless its request has timed out.
    pub(super) fn handle_response(
        &mut self,
        now: Time,
        number: u32,
        response: &Response<NumericValue>,
        history: &mut ClientHistory,
    ) {
        if self.in_flight != Some(number) {
            return;
        }
        self.in_flight = None;
        let Some((key, at)) = self.pending_op.take() else { return };
        // A failed request may still have taken effect, so its operation stays open.
        let Ok(reply) = &response.result else { return };
        let operation = &mut history.operations[key][at];
        operation.end = Some(now);
        history.revisions.push((operation.start, now, response.revision));
        history.completed += 1;
        match (&mut operation.kind, reply) {
            (OpKind::Get(seen), Reply::Ranged(found)) => {
                *seen = found.kvs.first().map_or(0, |kv| kv.value.0);
                self.last_values[key] = *seen;
            }
            (OpKind::Put(value), Reply::Txn(_)) => self.last_values[key] = *value,
            (OpKind::CompareAndSwap(_, to, done), Reply::Txn(result)) => {
                *done = result.succeeded;
                assert!(!result.succeeded || matches!(result.results[0], OpResult::Put(_)));
                if *done {
                    self.last_values[key] = *to;
                }
            }
            (kind, reply) => panic!("{kind:?} got the reply {reply:?}"),
        }
    }

    /// Abandons request `number` if it is still in flight.
    pub(super) fn time_out(&mut self, number: u32) {
        if self.in_flight == Some(number) {
            (self.in_flight, self.pending_op) = (None, None);
        }
    }
}

impl ClientHistory {
    /// Checks that the history is linearizable and that revisions never go backward.
    pub(super) fn check(&self) -> Result<(), String> {
        for (key, operations) in self.operations.iter().enumerate() {
            if !is_linearizable(operations) {
                return Err(format!("{} is not linearizable: {operations:#?}", name(key)));
            }
        }
        // A request sent after a response must not observe an older revision.
        let mut by_end = self.revisions.clone();
        by_end.shared_sort_by_key(|(_, end, _)| *end);
        for (start, _, revision) in &self.revisions {
            let before = by_end.iter().take_while(|(_, end, _)| end < start);
            if let Some((.., newer)) =
                before.max_by_key(|(.., r)| *r).filter(|(.., r)| r > revision)
            {
                return Err(format!("revision {revision} was observed after {newer}"));
            }
        }
        Ok(())
    }
}

pub(super) fn name(key: usize) -> String {
    format!("k/{key}")
}
