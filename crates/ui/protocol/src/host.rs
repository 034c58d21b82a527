//! The interface between the page and the engine that simulates the cluster.
//!
//! Invariant: only plain values cross it, intents one way and changes the other, and every call
//! returns within about a millisecond. `remote` serializes the calls.

use std::sync::Arc;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use crate::worker::WorkerStatus;
use orrery_i18n::Lang;
use orrery_ui_model::console::ConsoleChange;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::panel::{Panel, Topic};
use orrery_view::Bilingual;
use orrery_view::app::AppView;
use orrery_view::beat::Motion;
use orrery_view::caption::Caption;
use orrery_view::clock::{BranchId, BranchView, ClockView, Speed};
use orrery_view::close_up::ComponentView;
use orrery_view::compare::Comparison;
use orrery_view::document::{Imported, OpenAt, OpenResult, SavedSession, Workspace};
use orrery_view::download::DownloadRequest;
use orrery_view::editor::{Caret, Diagnostic, ExampleGroup, FileView, Suggestions};
use orrery_view::flight::{Flight, StepView};
use orrery_view::inspector::{InspectorView, Section};
use orrery_view::network::NetworkView;
use orrery_view::overview::Overview;
use orrery_view::picture::PictureChange;
use orrery_view::player::PlayerView;
use orrery_view::pod::PodId;
use orrery_view::pod_card::{CloseUp, PodCardView};
use orrery_view::raft::RaftView;
use orrery_view::review::{FixPreview, Review};
use orrery_view::rollout::Rollouts;
use orrery_view::stored::{CommandEffects, Contents};
use orrery_view::story::{Narration, StoryView};
use orrery_view::stream::StreamWindow;
use orrery_view::subject::Subject;
use orrery_view::timebar::LanesView;
use orrery_view::traffic::failure::FailureView;
use orrery_view::traffic::{RequestsView, TrafficView};
use orrery_view::tutorial::TutorialChange;

/// The result of one time slice of work.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Slice {
    /// The simulated time that passed.
    pub simulated: Duration,
    /// Whether work other than playback is pending: a long seek, a large apply.
    pub busy: bool,
    /// Whether there is no cluster to show until that work is done.
    pub is_loading: bool,
    /// Whether the views are still catching up, which continues in [`Host::changes`].
    pub is_catching_up: bool,
}

impl Slice {
    /// Returns whether any work is left.
    pub const fn has_more_work(&self) -> bool {
        self.busy || self.is_catching_up
    }
}

/// The engine, as the page sees it.
pub trait Host {
    /// Submits an intent. [`Host::changes`] returns its effects, now or later.
    fn send(&mut self, intent: Intent);

    /// Returns the current playback speed, or `None` while paused.
    fn speed(&self) -> Option<Speed>;

    /// Does about a millisecond of work: simulates at most `owed`, or continues a seek.
    fn run(&mut self, owed: Duration) -> Slice;

    /// Returns the changes since the last call, in order.
    fn changes(&mut self) -> Vec<Change>;

    /// Returns the state of the worker, if the engine runs in one. [`Host::run`] then only
    /// exchanges messages, and logs, panels, exports and lesson drafts are cached responses.
    fn worker(&self) -> Option<WorkerStatus> {
        None
    }

    /// Provides the field descriptions that `kubectl explain` prints. A native engine has them.
    #[doc(hidden)]
    fn provide_descriptions(&mut self, _descriptions: String) {}

    /// Returns the completions at a position in a manifest, or `None` if there are none.
    fn suggest(&self, text: &str, at: Caret) -> Option<Suggestions>;

    /// Returns the logs of a pod's containers so far.
    fn logs(&self, subject: &Subject) -> String;

    /// Builds the panel for a topic at the moment shown.
    fn panel(&mut self, topic: &Topic, lang: Lang) -> Panel;

    /// Returns a script that recreates the cluster on a real machine.
    fn export(&self) -> String;

    /// Saves the session, including the user's workspace, as a document.
    fn save(&self, workspace: &Workspace, open_at: OpenAt) -> SavedSession;

    /// Returns the session as a lesson script whose text is left to fill in.
    fn lesson_draft(&self) -> String;

    /// Returns the session's script, for a bug report.
    fn report(&self) -> String;
}

/// An update to the page.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum Change {
    /// One change to the cluster picture.
    Picture(PictureChange),
    /// All messages in flight; empty while playback is too fast to show them.
    Flights(Vec<Flight>),
    /// The effects of the last step.
    Step(StepView),
    /// The open story, or `None` when it ends.
    #[doc(hidden)]
    Story(Option<Arc<StoryView>>),
    /// What has just happened, or `None` if nothing has.
    #[doc(hidden)]
    Narration(Option<Arc<Narration>>),
    /// What travels on the map.
    #[doc(hidden)]
    Motion(Arc<Motion>),
    /// The sentence above the picture.
    #[doc(hidden)]
    Caption(Arc<Caption>),
    /// A message for the client of the JavaScript API.
    #[doc(hidden)]
    JsApi(orrery_ui_model::js_api::Reply),
    /// The masters as machines; `None` unless there are several, or a write is followed.
    #[doc(hidden)]
    Masters(Option<Arc<orrery_view::masters::MastersView>>),
    #[doc(hidden)]
    Duties(Arc<orrery_view::masters::duties::Duties>),
    /// The playback state.
    Clock(ClockView),
    /// The timeline lanes, sent at most a few times a second.
    Lanes(Arc<LanesView>),
    /// All branches, oldest first.
    Branches(Vec<BranchView>),
    /// The branch comparison, or `None` when it ends.
    Comparison(Option<Arc<Comparison>>),
    /// The details of the selected subject, if any.
    Inspector(Option<Arc<InspectorView>>),
    /// The selected object's summary, when time alone has changed it, as it does `Age`.
    Summary(Vec<Section>),
    /// The Raft sandbox, sent while it is visible.
    Raft(Arc<RaftView>),
    /// The Network view, sent while it is visible.
    Network(Arc<NetworkView>),
    /// The requested window of the Activity log.
    Stream(StreamWindow),
    /// An update to the terminal.
    Console(ConsoleChange),
    /// What is known about the file that was checked last.
    Review(Arc<Review>),
    /// A file's name and its diagnostics, which [`Change::Review`] has too.
    Diagnostics(SmolStr, Vec<Diagnostic>),
    /// The answer to [`Intent::PreviewFix`].
    FixPreview(Arc<FixPreview>),
    /// The download that the terminal waits for, or `None` when the wait ends.
    Download(Option<DownloadRequest>),
    Examples(Vec<ExampleGroup>),
    /// A file to open in the editor: the first one of a link, or that of `kubectl edit`.
    Open(FileView),
    /// The result of opening a document.
    Opened(OpenResult),
    /// The cluster's seed, for the page header.
    Seed(u64),
    /// A toast.
    Notice(Notice),
    /// The lesson in the player, or `None` when it closes.
    Player(Option<Arc<PlayerView>>),
    /// The large map, or `None` for a cluster whose workers are drawn as cards.
    Overview(Option<Arc<Overview>>),
    /// The progress of opening a document, in percent, or `None` when that ends.
    Loading(Option<u8>),
    /// The revisions of pods and the progress of rollouts.
    Rollouts(Arc<Rollouts>),
    /// The details of a pod on the map, or `None` when they are no longer kept current.
    #[doc(hidden)]
    PodCard(PodId, Option<Arc<PodCardView>>),
    /// The zoomed pod, or `None` when the close-up closes.
    #[doc(hidden)]
    CloseUp(Option<Arc<CloseUp>>),
    /// The zoomed component, or `None` when its close-up closes.
    #[doc(hidden)]
    Component(Option<Arc<ComponentView>>),
    /// The controls and the picture of steady traffic.
    Traffic(Arc<TrafficView>),
    /// The counts and the moving requests of that picture.
    Requests(RequestsView),
    /// The selected failure; `None` until it has been examined.
    Failure(Option<Arc<FailureView>>),
    /// The new text of a file in the editor.
    Edited(FileView),
    /// The lesson that was made from the session, for the editor.
    Draft(FileView),
    /// The files that have been applied, each with the text that it had then.
    Applied(Vec<FileView>),
    /// The App view, sent while it is visible.
    #[doc(hidden)]
    App(Arc<AppView>),
    /// What the picture of etcd holds.
    #[doc(hidden)]
    Stored(Arc<Contents>),
    /// What the last command did; `None` unless it reached the API server.
    #[doc(hidden)]
    CommandEffects(Option<Arc<CommandEffects>>),
    /// An update to the blocks of a tutorial.
    #[doc(hidden)]
    Tutorial(TutorialChange),
}

/// The content of a toast.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Notice {
    /// A change in the past started this branch.
    Branched(BranchId),
    /// A step found no event to move to.
    NothingAhead,
    /// A lesson replaced the learner's attempt with its own solution before it went on.
    ContinuedFromSolution,
    /// A manifest was applied while paused, so it has no effect yet.
    AppliedWhilePaused,
    /// Objects were imported from a real cluster.
    Imported(Imported),
    /// An untranslated message from Kubernetes or the engine.
    Text(SmolStr),
    /// A message in English and in Korean.
    Message(Bilingual),
    /// The engine has paused, because its memory is nearly used up.
    MemoryIsLow,
    /// A replay with a fix has ended. Holds the failed requests without the fix and with it.
    Replayed(u64, u64),
}
