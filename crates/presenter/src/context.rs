//! What a feature may read of the presenter.
//!
//! A feature keeps its own state, reads a [`Context`], and returns the changes for the page or the
//! commands for the session. Only `execute` sends a command.

use orrery_cluster::Session;
use orrery_i18n::{Lang, Message};
use orrery_protocol::host::{Change, Notice};

use crate::picture::PictureTracker;
use crate::work::Work;

#[derive(Clone, Copy)]
pub(crate) struct Context<'a> {
    pub session: &'a Session,
    pub pictures: &'a PictureTracker,
    pub work: Work,
    /// The number of the present frame.
    pub frame: u64,
    /// Whether an intent or a change of `work` came since the last frame.
    pub needs_full_update: bool,
    /// Whether a lesson with predictions or tasks is open.
    pub has_player: bool,
    /// Whether a challenge is open, whose cause the page must not name.
    pub hides_causes: bool,
}

impl Context<'_> {
    /// Returns whether a view must be up to date now, instead of waiting for its turn.
    pub(crate) fn is_urgent(self) -> bool {
        self.needs_full_update || self.work == Work::Idle
    }
}

/// Builds the [`Context`] of a presenter. Unlike a method, it leaves the features free to change.
macro_rules! context {
    ($presenter:expr) => {
        $crate::context::Context {
            session: &$presenter.session,
            pictures: &$presenter.pictures,
            work: $presenter.work,
            frame: $presenter.frame,
            needs_full_update: $presenter.needs_full_update,
            has_player: $presenter.derived.player.is_some(),
            hides_causes: $presenter.hides_causes(),
        }
    };
}
pub(crate) use context;

/// Returns the change that shows a message to the user.
pub(crate) fn notice(message: Message) -> Change {
    Change::Notice(Notice::Message([Lang::En, Lang::Ko].map(|lang| message.text(lang))))
}
