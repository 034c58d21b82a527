//! What a feature may read of the presenter.
//!
//! A feature keeps its own state, reads a [`Context`], and returns the changes for the page or the
//! commands for the session. One that moves through time borrows the `Playhead`.

use orrery_cluster::Session;
use orrery_i18n::{Message, in_both};
use orrery_protocol::host::{Change, Notice};
use orrery_view::clock::Speed;

use crate::map::picture::PictureTracker;
use crate::work::Work;

/// Number of frames between updates of the text-heavy views while playing.
pub(crate) const UPDATE_CYCLE: u64 = 12;

/// The frame within `UPDATE_CYCLE` that updates each view. Each is costly to draw, so none share a
/// frame.
#[derive(Clone, Copy)]
pub(crate) enum UpdateSlot {
    Lanes = 0,
    Caption = 2,
    Clock = 3,
    App = 5,
    Activity = 6,
    Stored = 8,
    Step = 9,
    Masters = 10,
    Network = 11,
}

/// The views that the next frame updates.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Refresh {
    None,
    /// Those whose turn it is, because time has moved.
    Due,
    /// Every view, after an intent or a change of [`Work`].
    All,
}

impl Refresh {
    pub(crate) fn request(&mut self, wanted: Self) {
        *self = wanted.max(*self);
    }
}

#[derive(Clone, Copy)]
pub(crate) struct Context<'a> {
    pub session: &'a Session,
    pub pictures: &'a PictureTracker,
    pub work: Work,
    pub speed: Speed,
    /// The number of the present frame.
    pub frame: u64,
    pub refresh: Refresh,
    /// Whether a lesson with predictions or tasks is open.
    pub has_player: bool,
    /// Whether an open task is this step or the next, which a warning would give away.
    pub poses_task: bool,
    /// Whether a challenge is open, whose cause the page must not name.
    pub hides_causes: bool,
}

impl Context<'_> {
    /// Returns whether a view must be up to date now, instead of waiting for its turn.
    pub(crate) fn is_urgent(self) -> bool {
        self.refresh == Refresh::All || self.work == Work::Idle
    }

    /// Returns whether this frame updates every view.
    pub(crate) fn is_full_update(self) -> bool {
        self.refresh == Refresh::All || self.work != Work::Play
    }
}

/// Builds the [`Context`] of a presenter. Unlike a method, it leaves the features free to change.
macro_rules! context {
    ($presenter:expr) => {
        $crate::context::Context {
            session: &$presenter.session,
            pictures: &$presenter.pictures,
            work: $presenter.work,
            speed: $presenter.speed,
            frame: $presenter.frame,
            refresh: $presenter.refresh,
            has_player: $presenter.derived.interactive().is_some(),
            poses_task: $presenter.derived.player.as_ref().is_some_and(|it| it.poses_task()),
            hides_causes: $presenter.hides_causes(),
        }
    };
}
pub(crate) use context;

/// Returns the change that shows a message to the user.
pub(crate) fn notice(message: Message) -> Change {
    Change::Notice(Notice::Message(in_both(message)))
}
