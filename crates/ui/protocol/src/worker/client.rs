//! The page's side of the exchange with a worker.
//!
//! The worker simulates only when it has a batch, so it stops with the page's frames in a hidden
//! tab and never sends more than the page draws.

use std::collections::VecDeque;
use std::mem::take;
use std::sync::{Mutex, MutexGuard, PoisonError};

use serde::de::DeserializeOwned;

use super::queries::Queries;
use super::{Batch, BatchResult, Port, Snapshot, WorkerStatus};
use crate::host::{Change, Slice};
use crate::relay::apply_to_clock;
use crate::remote::{Request, decode, encode};
use orrery_ui_model::intent::Intent;
use orrery_view::clock::{ClockView, SeekTo, Speed};

/// Maximum number of batches without a response. The second keeps the worker busy between frames.
const IN_FLIGHT_MAX: usize = 2;

/// An engine in a worker.
pub(super) struct Client {
    port: Box<dyn Port>,
    /// The intents that wait for the next batch.
    outbox: Vec<Intent>,
    in_flight: VecDeque<Batch>,
    /// Locked, because the readers of `Host` take `&self`.
    queries: Mutex<Queries>,
    /// The last slice, with the simulated time that `run` has not reported yet.
    slice: Slice,
    pub speed: Option<Speed>,
    /// The clock as the page shows it, with the effect of the unconfirmed intents.
    clock: ClockView,
    changes: Vec<Change>,
    snapshot: Snapshot,
}

impl Client {
    /// Wraps a port whose worker has been sent its start-up requests.
    pub(super) fn new(port: Box<dyn Port>, intents: Vec<Intent>) -> Self {
        Self {
            port,
            outbox: intents,
            in_flight: VecDeque::new(),
            queries: Mutex::default(),
            slice: Slice::default(),
            speed: None,
            clock: ClockView::default(),
            changes: Vec::new(),
            snapshot: Snapshot::default(),
        }
    }

    pub(super) fn has_failed(&self) -> bool {
        self.port.has_failed()
    }

    /// Sends the field descriptions, ahead of every intent that has not been posted.
    pub(super) fn describe(&self, descriptions: &str) {
        self.port.post(&encode(&Request::Describe(descriptions.to_owned())));
    }

    /// Queues an intent. Typing and dragging send many, of which only the last matters.
    pub(super) fn send(&mut self, intent: Intent) {
        self.outbox.pop_if(|last| match (&*last, &intent) {
            (Intent::Check { file: before, .. }, Intent::Check { file, .. }) => before == file,
            (Intent::Seek(SeekTo::Time(_)), Intent::Seek(SeekTo::Time(_)))
            | (Intent::Overview(_), Intent::Overview(_))
            | (Intent::Stream(_), Intent::Stream(_)) => true,
            _ => false,
        });
        if intent.concerns_cluster() {
            self.queries().invalidate();
        }
        // The next key press builds on this one, so the page must not wait for the worker's clock.
        if apply_to_clock(&mut self.clock, &intent) {
            self.changes.push(Change::Clock(self.clock.clone()));
        }
        self.outbox.push(intent);
    }

    /// Lets the worker simulate, and returns what it has done since the last call.
    pub(super) fn run(&mut self) -> Slice {
        self.receive();
        let has_work = self.slice.has_more_work() || self.speed.is_some();
        self.post(has_work);
        Slice {
            simulated: take(&mut self.slice.simulated),
            busy: self.slice.busy || self.unconfirmed().next().is_some(),
            is_loading: self.slice.is_loading,
            is_catching_up: !self.in_flight.is_empty(),
        }
    }

    /// Sends the queued intents and queries, and returns the changes that have arrived.
    pub(super) fn changes(&mut self) -> Vec<Change> {
        self.receive();
        self.post(false);
        take(&mut self.changes)
    }

    /// Returns the cached response to a request that only reads, or the default without one.
    pub(super) fn query<T: DeserializeOwned + Default>(&self, request: &Request) -> T {
        self.queries().read(encode(request)).map(decode).unwrap_or_default()
    }

    /// Returns the last snapshot, with the intents that it does not reflect yet.
    pub(super) fn snapshot(&self) -> Snapshot {
        let mut snapshot = self.snapshot.clone();
        snapshot.pending.extend(self.unconfirmed().cloned());
        snapshot
    }

    pub(super) fn status(&self) -> WorkerStatus {
        let queries = self.queries();
        let has_pending = self.unconfirmed().next().is_some()
            || !self.snapshot.pending.is_empty()
            || !queries.outbox.is_empty()
            || self.in_flight.iter().any(|batch| !batch.queries.is_empty());
        WorkerStatus { has_pending, updates: queries.updates }
    }

    fn queries(&self) -> MutexGuard<'_, Queries> {
        self.queries.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn unconfirmed(&self) -> impl Iterator<Item = &Intent> {
        self.in_flight.iter().flat_map(|batch| &batch.intents).chain(&self.outbox)
    }

    /// Posts what is queued, and then empty batches if the worker `has_work`.
    fn post(&mut self, has_work: bool) {
        while self.in_flight.len() < IN_FLIGHT_MAX {
            let queries = take(&mut self.queries().outbox);
            if !has_work && queries.is_empty() && self.outbox.is_empty() {
                return;
            }
            let request = Request::Batch(Batch { intents: take(&mut self.outbox), queries });
            self.port.post(&encode(&request));
            if let Request::Batch(batch) = request {
                self.in_flight.push_back(batch);
            }
        }
    }

    fn receive(&mut self) {
        while let Some(bytes) = self.port.receive() {
            // Only batches have responses that are not empty.
            let Some(batch) = self.in_flight.pop_front_if(|_| !bytes.is_empty()) else { continue };
            let result: BatchResult = decode(&bytes);
            for (request, response) in batch.queries.iter().zip(result.responses) {
                self.queries().store(request, response);
            }
            if let Some(snapshot) = result.snapshot {
                self.queries().invalidate();
                self.snapshot = snapshot;
            }
            let simulated = self.slice.simulated + result.slice.simulated;
            (self.slice, self.speed) = (Slice { simulated, ..result.slice }, result.speed);
            for mut change in result.changes {
                if let Change::Clock(clock) = &mut change {
                    self.unconfirmed().for_each(|intent| _ = apply_to_clock(clock, intent));
                    self.clock = clock.clone();
                }
                self.changes.push(change);
            }
        }
    }
}
