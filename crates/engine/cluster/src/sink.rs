//! Where records go: the public [`Sink`] trait, and the one type that the event loop sees.
//!
//! Invariant: only the public methods that take a sink are generic over it, and each converts it
//! at once. The event loop is therefore compiled once, with this crate's optimization level.

use super::Record;
use orrery_sim::RecordId;
use orrery_timeline::{self as timeline, Timeline};

/// A destination for records as they are produced.
pub trait Sink {
    /// Stores record `id`.
    fn push(&mut self, id: RecordId, record: timeline::Record<Record>);

    /// Returns this sink as the event loop takes it.
    #[doc(hidden)]
    fn as_any_sink(&mut self) -> AnySink<'_>
    where
        Self: Sized,
    {
        AnySink::Custom(self)
    }
}

/// A borrowed sink. The built-in sinks have variants of their own, which saves a virtual call and a
/// copy for each record.
pub enum AnySink<'a> {
    Discard,
    Timeline(&'a mut Timeline<Record>),
    Custom(&'a mut dyn Sink),
}

impl AnySink<'_> {
    /// Returns the same sink, borrowed for a shorter time.
    pub(crate) fn reborrow(&mut self) -> AnySink<'_> {
        match self {
            Self::Discard => AnySink::Discard,
            Self::Timeline(timeline) => AnySink::Timeline(timeline),
            Self::Custom(sink) => AnySink::Custom(*sink),
        }
    }
}

/// Discards all records, for a replay that only needs the state.
impl Sink for () {
    fn push(&mut self, _: RecordId, _: timeline::Record<Record>) {}

    fn as_any_sink(&mut self) -> AnySink<'_> {
        AnySink::Discard
    }
}

/// Replay produces records again: those the timeline still has are ignored, and those it has
/// evicted are restored temporarily.
impl Sink for Timeline<Record> {
    // Each call that is not inlined copies the record once more.
    #[inline(always)]
    fn push(&mut self, id: RecordId, record: timeline::Record<Record>) {
        if id >= self.next_id() {
            let pushed = Timeline::push(self, record);
            debug_assert_eq!(pushed, id, "records come in order");
        } else {
            self.push_replayed(id, record);
        }
    }

    fn as_any_sink(&mut self) -> AnySink<'_> {
        AnySink::Timeline(self)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Cluster, Command, Config};
    use orrery_sim::{Duration, Fingerprint};

    /// A user's sink, which hashes the records that it gets.
    struct Hasher(Fingerprint);

    impl Sink for Hasher {
        fn push(&mut self, _: RecordId, record: timeline::Record<Record>) {
            record.hash_into(&mut self.0);
        }
    }

    /// Calls every method that takes a sink, and returns the record hash.
    fn run(sink: &mut impl Sink) -> u64 {
        let mut cluster = Cluster::new(Config::bare(7, 1), sink);
        let end = cluster.now() + Duration::from_secs(5);
        assert!(cluster.step(end, sink));
        cluster.execute(&Command::Type { line: "kubectl get nodes".into() }.into(), sink);
        cluster.run_until(end, u64::MAX, sink);
        cluster.record_hash()
    }

    #[test]
    fn a_sink_gets_every_record_and_does_not_change_the_run() {
        let hash = run(&mut ());

        let mut custom = Hasher(Fingerprint::new());
        assert_eq!(run(&mut custom), hash);
        assert_eq!(custom.0.finish(), hash);

        let mut timeline = Timeline::<Record>::new(usize::MAX);
        assert_eq!(run(&mut timeline), hash);
        let mut stored = Fingerprint::new();
        timeline.from(RecordId(1)).for_each(|(_, record)| record.hash_into(&mut stored));
        assert_eq!(stored.finish(), hash);
    }
}
