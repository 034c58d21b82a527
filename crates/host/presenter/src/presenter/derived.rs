//! The presenter's state that belongs to one session.

use std::sync::OnceLock;

use orrery_player::Player;
use orrery_protocol::host::Change;
use orrery_ui_model::intent::Intent;

use orrery_view::editor::FileView;

use super::telling::Told;
use crate::compare::Comparer;
use crate::downloads::Consent;
use crate::editor::{AppliedFiles, Reviewer};
use crate::inspector::Inspector;
use crate::masters::MastersState;
use crate::raft::RaftState;
use crate::raft::playback::StepPlayback;
use crate::stepping::Stepping;
use crate::stored::StoredState;
use crate::story::live::Live;
use crate::timebar::History;
use crate::traffic::{FailureState, Replays};
use crate::tutorial::Tutorial;
use crate::walkthrough::WalkthroughState;

/// What means nothing in another session. A new session gets a new value, so a field that is added
/// here cannot outlive its session.
#[derive(Default)]
pub(crate) struct Derived {
    /// The first lines of the session's script, which are slow to write for thousands of nodes.
    pub header: OnceLock<String>,
    pub history: History,
    pub consent: Consent,
    /// Whether the JavaScript API has worked on the cluster, so that its caller relies on it.
    pub is_driven: bool,
    pub reviewer: Reviewer,
    pub applied: AppliedFiles,
    pub stored: StoredState,
    pub inspector: Inspector,
    pub stepping: Stepping,
    /// The number of branches that the page has.
    pub branches: usize,
    pub walkthrough: WalkthroughState,
    pub live: Live,
    pub told: Told,
    /// The editor's files that were to be saved in the past. Only a branch gets them.
    pub unsaved: Vec<FileView>,
    /// The open lesson.
    pub player: Option<Box<Player>>,
    pub tutorial: Option<Box<Tutorial>>,
    pub compare: Comparer,
    /// The intents that wait for the end of the lesson's step.
    pub deferred: Vec<Intent>,
    pub failure: FailureState,
    pub replays: Replays,
    pub masters: MastersState,
    pub raft: RaftState,
    pub raft_playback: StepPlayback,
}

impl Derived {
    /// Returns the player if its lesson has predictions or tasks.
    pub(crate) fn interactive(&self) -> Option<&Player> {
        self.player.as_deref().filter(|player| !player.is_narrated())
    }

    /// Returns the changes that remove this state's views from the page.
    pub(crate) fn removals(mut self) -> impl Iterator<Item = Change> {
        let removals = [
            Some(Change::Inspector(None)),
            self.compare.open.map(|_| Change::Comparison(None)),
            self.failure.clear(),
            self.player.map(|_| Change::Player(None)),
        ];
        let of_tutorial = self.tutorial.into_iter().flat_map(|_| Tutorial::removals());
        let of_views =
            self.stored.removals().chain(self.told.removals()).chain(self.masters.removals());
        removals.into_iter().flatten().chain(of_tutorial).chain(of_views)
    }
}
