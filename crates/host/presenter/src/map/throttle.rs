//! Spreads picture changes over several frames while playing.
//!
//! Thirty pods appearing at once would make one long frame, and are easier to follow one by one.
//! Queued changes to the same item are coalesced into the latest.

use smol_str::SmolStr;

use orrery_sim::VecMap;
use orrery_view::picture::PictureChange;
use orrery_view::pod::PodId;
use orrery_view::subject::ObjectId;

/// Minimum number of changes emitted per frame, if that many are queued.
const BATCH_MIN: usize = 2;
/// Number of frames in which about two thirds of a large backlog is emitted.
const DRAIN_FRAMES: usize = 12;

/// The item that a change applies to.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum ChangeKey {
    Master(SmolStr),
    Worker(SmolStr),
    Pod(PodId),
    Object(ObjectId),
    Balancer,
    Cuts,
}

/// A coalescing FIFO queue of picture changes.
#[derive(Default)]
pub(crate) struct ChangeThrottle {
    /// The changes, by sequence number.
    changes: VecMap<u64, (ChangeKey, PictureChange)>,
    seq_by_key: VecMap<ChangeKey, u64>,
    next: u64,
}

impl ChangeThrottle {
    /// Queues changes. A change to an already queued item keeps its queue position.
    pub(crate) fn add(&mut self, changes: Vec<PictureChange>) {
        for change in changes {
            let key = ChangeKey::of(&change);
            self.next += 1;
            let seq = *self.seq_by_key.entry(key.clone()).or_insert(self.next);
            self.changes.insert(seq, (key, change));
        }
    }

    /// Removes and returns this frame's changes.
    pub(crate) fn take_batch(&mut self) -> Vec<PictureChange> {
        self.take(BATCH_MIN.max(self.changes.len() / DRAIN_FRAMES))
    }

    /// Removes and returns all changes.
    pub(crate) fn take_all(&mut self) -> Vec<PictureChange> {
        self.take(usize::MAX)
    }

    fn take(&mut self, limit: usize) -> Vec<PictureChange> {
        let taken = std::iter::from_fn(|| self.changes.pop_first()).take(limit);
        taken
            .map(|(_, (key, change))| {
                self.seq_by_key.remove(&key);
                change
            })
            .collect()
    }
}

impl ChangeKey {
    fn of(change: &PictureChange) -> Self {
        match change {
            PictureChange::Master(view) => Self::Master(view.name.clone()),
            PictureChange::MasterGone(name) => Self::Master(name.clone()),
            PictureChange::Worker(view) => Self::Worker(view.name.clone()),
            PictureChange::WorkerGone(name) => Self::Worker(name.clone()),
            PictureChange::Pod(view) => Self::Pod(view.id.clone()),
            PictureChange::PodGone(id) => Self::Pod(id.clone()),
            PictureChange::Object(view) => Self::Object(view.id.clone()),
            PictureChange::ObjectGone(id) => Self::Object(id.clone()),
            PictureChange::Balancer(_) => Self::Balancer,
            PictureChange::Cuts(_) => Self::Cuts,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn backlog_is_coalesced_and_spread_over_frames() {
        let gone = |at: usize| PictureChange::MasterGone(format!("m{at}").into());
        let mut throttle = ChangeThrottle::default();
        throttle.add((0..100).map(gone).collect());
        throttle.add(vec![gone(0), PictureChange::Cuts(Vec::new())]);
        assert_eq!(throttle.take_batch(), (0..8).map(gone).collect::<Vec<_>>());
        let frames =
            std::iter::from_fn(|| Some(throttle.take_batch()).filter(|batch| !batch.is_empty()));
        assert!((DRAIN_FRAMES..4 * DRAIN_FRAMES).contains(&frames.count()));
        throttle.add((0..100).map(gone).collect());
        assert_eq!((throttle.take_all().len(), throttle.take_all().len()), (100, 0));
    }
}
