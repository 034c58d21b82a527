//! Timeline records and the step sizes used to navigate them.

use super::{Moment, Timeline};
use orrery_sim::{Causes, Fingerprint, Time};

/// A timeline entry with its time and causes.
#[derive(Clone, PartialEq, Debug)]
pub struct Record<P> {
    pub time: Time,
    /// The number of events handled before the one that produced this record.
    pub position: u64,
    pub causes: Causes,
    pub payload: P,
}

/// The content of a record.
pub trait Payload: Clone {
    /// The origin of a write. It should be small, because it is never evicted.
    type Origin: Clone;

    /// Adds the payload to the record hash.
    fn hash_into(&self, hash: &mut Fingerprint);

    /// Returns the step sizes at which this record counts as a step.
    fn grains(&self) -> &'static [StepSize];

    /// Returns the store revision written, if this record reports a write.
    fn written_revision(&self) -> Option<u64>;

    /// Returns the form to retain when the record's segment is evicted, or `None` to drop it.
    fn kept(&self) -> Option<Self>;

    /// Computes the origin of the write in `record`, while its causes are still in `records`.
    fn origin(record: &Record<Self>, records: &Timeline<Self>) -> Self::Origin;
}

/// The granularity of stepping through the simulation.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum StepSize {
    /// A message or timer.
    Message,
    /// A tick of a Raft member's clock.
    Tick,
    /// A phase of a Raft member: persist, send or apply. Heartbeats are skipped.
    Phase,
    /// A change of an etcd member's role or term.
    Term,
    /// A write committed by etcd.
    Write,
    /// An etcd log entry being committed and applied.
    Commit,
    /// An action by a controller, the scheduler or a kubelet.
    Action,
    /// A notable event: a command, a fault or a leader change.
    Marker,
}

impl StepSize {
    /// The number of variants.
    pub const COUNT: usize = 8;
}

/// Adds a record to the record hash from its parts, so that it can be built where it is stored.
#[inline]
pub fn hash_record(at: Moment, causes: &Causes, payload: &impl Payload, hash: &mut Fingerprint) {
    hash.u64(at.position);
    hash.u64(at.time.as_micros());
    causes.iter().for_each(|cause| hash.u64(cause.0));
    payload.hash_into(hash);
}

impl<P: Payload> Record<P> {
    /// Adds the record to the record hash.
    pub fn hash_into(&self, hash: &mut Fingerprint) {
        let moment = Moment { position: self.position, time: self.time };
        hash_record(moment, &self.causes, &self.payload, hash);
    }

    /// Returns the approximate size of the record in bytes.
    pub fn bytes(&self) -> usize {
        let also = self.causes.also.as_ref().map_or(0, |also| 16 + 8 * also.len());
        size_of::<Self>() + also
    }
}
