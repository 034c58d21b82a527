//! The presenter's state that belongs to one session, and its replacement with the session.

use std::sync::OnceLock;

use smol_str::SmolStr;

use orrery_cluster::Session;
use orrery_player::Player;
use orrery_protocol::host::Change;
use orrery_sim::RecordId;
use orrery_ui_model::intent::Intent;
use orrery_view::tutorial::TutorialChange;

use super::app::AppCache;
use super::compare::Comparer;
use super::downloads::Consent;
use super::editor::{AppliedFiles, Reviewer};
use super::inspector::Inspector;
use super::presenter::Presenter;
use super::stored::StoredState;
use super::story::{FirstApply, Story};
use super::timebar::History;
use super::traffic::{Replay, ReplayResult, SelectedFailure};
use super::tutorial::Tutorial;
use super::walkthrough::WalkthroughState;

/// What means nothing in another session. A new session gets a new value, so a field that is added
/// here cannot outlive its session.
#[derive(Default)]
pub(crate) struct Derived {
    /// The first lines of the session's script, which are slow to write for thousands of nodes.
    pub header: OnceLock<String>,
    pub history: History,
    pub consent: Consent,
    pub reviewer: Reviewer,
    pub applied: AppliedFiles,
    pub stored: StoredState,
    pub inspector: Inspector,
    /// A copy of the session that runs a step speculatively, until the step finds its event.
    pub speculative: Option<Box<Session>>,
    /// The first record of the displayed step; `None` if no step is displayed.
    pub step_from: Option<RecordId>,
    /// Whether the user went to this very event, so that the caption describes even a routine one.
    pub is_at_event: bool,
    /// Whether the last move was a step that folds repeated heartbeats.
    pub folds_repeats: bool,
    pub branches: usize,
    pub walkthrough: WalkthroughState,
    pub story: Option<Story>,
    pub first_apply: FirstApply,
    /// The name of the library's entry that the session was opened from; may be empty.
    pub example: SmolStr,
    /// The lesson with predictions or tasks that is being taken.
    pub player: Option<Box<Player>>,
    pub tutorial: Option<Box<Tutorial>>,
    pub compare: Comparer,
    /// The intents that wait for the end of the lesson's step.
    pub deferred: Vec<Intent>,
    pub failure: Option<Box<SelectedFailure>>,
    /// The replay with a fix that is under way.
    pub replay: Option<Box<Replay>>,
    /// The replays with a fix that have ended, one for each of their branches.
    pub replays: Vec<ReplayResult>,
    pub app: AppCache,
}

impl Derived {
    /// Returns the changes that remove this state's views from the page.
    pub(crate) fn removals(self) -> impl Iterator<Item = Change> {
        let removals = [
            Some(Change::Inspector(None)),
            self.story.map(|_| Change::Story(None)),
            self.compare.open.map(|_| Change::Comparison(None)),
            self.failure.map(|_| Change::Failure(None)),
            self.tutorial.map(|_| Change::Tutorial(TutorialChange::Cleared)),
            self.player.map(|_| Change::Player(None)),
        ];
        removals.into_iter().flatten().chain(self.stored.removals())
    }
}

impl Presenter {
    /// Discards what belonged to the previous session.
    pub(super) fn reset_views(&mut self) {
        self.out.extend(std::mem::take(&mut self.derived).removals());
        // These outlive a session, because they hold the page's settings or what it shows.
        self.pictures.switch_session();
        self.out.extend(self.pod_details.reset());
        self.activity.reset();
        self.console.reset();
        self.out.extend(self.presses.abandon());
        self.sandbox.reset();
        self.traffic.reset();
        self.select(None);
        (self.dirty, self.needs_full_update) = (true, true);
    }
}
