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
const FRAME: usize = 2;
/// Number of frames in which about two thirds of a large backlog is emitted.
const FRAMES: usize = 12;

/// The item that a change applies to.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum About {
    Master(SmolStr),
    Worker(SmolStr),
    Pod(PodId),
    Object(ObjectId),
    Balancer,
    Cuts,
}

/// A coalescing FIFO queue of picture changes.
#[derive(Default)]
pub struct Trickle {
    /// The changes, by sequence number.
    changes: VecMap<u64, (About, PictureChange)>,
    turns: VecMap<About, u64>,
    next: u64,
}

impl Trickle {
    /// Queues changes. A change to an already queued item keeps its queue position.
    pub fn add(&mut self, changes: Vec<PictureChange>) {
        for change in changes {
            let about = About::of(&change);
            self.next += 1;
            let turn = *self.turns.entry(about.clone()).or_insert(self.next);
            self.changes.insert(turn, (about, change));
        }
    }

    /// Removes and returns this frame's changes.
    pub fn some(&mut self) -> Vec<PictureChange> {
        self.take(FRAME.max(self.changes.len() / FRAMES))
    }

    /// Removes and returns all changes.
    pub fn all(&mut self) -> Vec<PictureChange> {
        self.take(usize::MAX)
    }

    fn take(&mut self, most: usize) -> Vec<PictureChange> {
        let taken = std::iter::from_fn(|| self.changes.pop_first()).take(most);
        taken
            .map(|(_, (about, change))| {
                self.turns.remove(&about);
                change
            })
            .collect()
    }
}

impl About {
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
    fn much_is_told_over_some_frames_and_each_thing_once() {
        let gone = |at: usize| PictureChange::MasterGone(format!("m{at}").into());
        let mut trickle = Trickle::default();
        trickle.add((0..100).map(gone).collect());
        trickle.add(vec![gone(0), PictureChange::Cuts(Vec::new())]);
        assert_eq!(trickle.some(), (0..8).map(gone).collect::<Vec<_>>());
        let frames = std::iter::from_fn(|| Some(trickle.some()).filter(|told| !told.is_empty()));
        assert!((FRAMES..4 * FRAMES).contains(&frames.count()));
        trickle.add((0..100).map(gone).collect());
        assert_eq!((trickle.all().len(), trickle.all().len()), (100, 0));
    }
}
