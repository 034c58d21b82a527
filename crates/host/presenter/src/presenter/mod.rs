//! `Presenter`: holds the session and the features, and lends each feature what it needs.
//!
//! `dispatch` takes intents, `execute` sends commands, `frame` shares out time and emits the views,
//! of which `telling` has the stories and the caption. `session` replaces the session, with the
//! state that is `derived` from it.

mod derived;
mod dispatch;
mod execute;
mod frame;
mod session;
mod telling;

use orrery_cluster::{Config, Session};
use orrery_i18n::Lang;
use orrery_protocol::host::{Change, Host, Slice};
use orrery_protocol::worker::Snapshot;
use orrery_scenario as scenario;
use orrery_sim::Duration;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::panel::{Panel, Topic};
use orrery_view::clock::{Speed, StepSize};
use orrery_view::document::{OpenAt, SavedSession, Workspace};
use orrery_view::download::DownloadRequest;
use orrery_view::editor::{Caret, FileView, Suggestions};
use orrery_view::library::Library;
use orrery_view::subject::Subject;

use crate::activity::ActivityLog;
use crate::app::AppState;
use crate::close_up::ComponentZoom;
use crate::console::Console;
use crate::console::presses::Presses;
use crate::context::Refresh;
use crate::document::open::Documents;
use crate::js_api::JsApi;
use crate::map::overview::LargeMap;
use crate::map::picture::PictureTracker;
use crate::map::throttle::ChangeThrottle;
use crate::memory::MemoryGuard;
use crate::network::NetworkState;
use crate::panel::suggestions::Suggester;
use crate::panel::{Panels, application};
use crate::player::PlayerHandler;
use crate::playhead::playhead;
use crate::pod_card::PodCards;
use crate::raft::RaftSettings;
use crate::raft::sandbox::Sandbox;
use crate::traffic::TrafficState;
use crate::walkthrough::Walkthrough;
use crate::work::Work;
use crate::{document, editor, inspector};
use derived::Derived;

/// The `Host` implementation that runs the simulation.
pub struct Presenter {
    pub(super) documents: Documents,
    pub(super) session: Session,
    pub(super) derived: Derived,
    pub(super) work: Work,
    pub(super) speed: Speed,
    step_size: StepSize,
    /// Whether the beats of a story run, or only its last frames are shown.
    has_motion: bool,
    /// Whether Details shows who held the duties of the control plane.
    wants_duties: bool,
    pub(super) pictures: PictureTracker,
    pod_cards: PodCards,
    component: ComponentZoom,
    throttle: ChangeThrottle,
    activity: ActivityLog,
    pub(super) console: Console,
    presses: Presses,
    js_api: JsApi,
    /// The download that the page was asked for.
    download: Option<DownloadRequest>,
    raft: RaftSettings,
    sandbox: Sandbox,
    network: NetworkState,
    app: AppState,
    traffic: TrafficState,
    panels: Panels,
    /// The file that the editor shows.
    edited: Option<FileView>,
    pub(super) refresh: Refresh,
    pub(super) frame: u64,
    large_map: LargeMap,
    pub(super) memory: MemoryGuard,
    out: Vec<Change>,
}

impl Presenter {
    /// Creates a host without examples for the cluster that `config` describes.
    pub fn new(config: Config) -> Self {
        Self::with_library(config, Library::default())
    }

    /// Creates a host whose links can name the examples in `library`. The cluster boots first.
    pub fn with_library(config: Config, library: Library) -> Self {
        let out = vec![Change::Seed(config.seed), Change::Examples(library.groups.clone())];
        Self {
            documents: Documents { library, ..Documents::default() },
            session: Session::new(config),
            derived: Derived::default(),
            work: Work::Boot,
            speed: Speed::REAL,
            step_size: StepSize::default(),
            has_motion: false,
            wants_duties: false,
            pictures: PictureTracker::default(),
            pod_cards: PodCards::default(),
            component: ComponentZoom::default(),
            throttle: ChangeThrottle::default(),
            activity: ActivityLog::default(),
            console: Console::default(),
            presses: Presses::default(),
            js_api: JsApi::default(),
            download: None,
            raft: RaftSettings::default(),
            sandbox: Sandbox::default(),
            network: NetworkState::default(),
            app: AppState::default(),
            traffic: TrafficState::default(),
            panels: Panels::default(),
            edited: None,
            refresh: Refresh::All,
            frame: 0,
            large_map: LargeMap::default(),
            memory: MemoryGuard::default(),
            out,
        }
    }

    fn walkthrough(&mut self) -> Walkthrough<'_> {
        Walkthrough {
            state: &mut self.derived.walkthrough,
            live: &mut self.derived.live,
            has_motion: self.has_motion,
            inspector: &mut self.derived.inspector,
            step_size: &mut self.step_size,
            playhead: playhead!(self),
        }
    }

    pub(crate) fn player(&mut self) -> PlayerHandler<'_> {
        PlayerHandler {
            player: &mut self.derived.player,
            deferred: &mut self.derived.deferred,
            playhead: playhead!(self),
            console: &mut self.console,
            history: &mut self.derived.history,
            activity: &mut self.activity,
            branches: &mut self.derived.branches,
            is_large: self.pictures.loads().is_some(),
        }
    }

    fn seed(&self) -> u64 {
        self.session.cluster().config().seed
    }

    fn is_loading(&self) -> bool {
        self.documents.loader.is_some()
    }

    /// Returns whether the simulation or a walkthrough is playing.
    fn is_running(&self) -> bool {
        self.work == Work::Play
            || self.derived.walkthrough.pacer.is_autoplaying()
            || self.derived.raft_playback.is_playing()
    }

    fn has_lesson(&self) -> bool {
        self.derived.player.is_some()
    }

    /// Returns whether a challenge is open, whose cause the page must not name.
    pub(crate) fn hides_causes(&self) -> bool {
        self.derived.player.as_ref().is_some_and(|player| player.hides_causes())
    }

    /// Returns the engine's part of a saved session.
    pub(crate) fn snapshot(&self) -> Snapshot {
        let Self { session, derived, .. } = self;
        let mut lesson = scenario::Workspace::default();
        derived.player.iter().for_each(|player| player.write(session, &mut lesson));
        lesson.progress.extend(derived.tutorial.iter().flat_map(|it| it.save(session)));
        let header =
            derived.header.get_or_init(|| scenario::write_header(session.cluster().config()));
        let origin = derived.player.as_ref().and_then(|player| player.origin());
        Snapshot {
            lesson_name: origin.map(|it| it.id.clone()).unwrap_or_default(),
            lesson_source: origin.map(|it| it.source.clone()).unwrap_or_default(),
            lesson: scenario::write_lesson(session, &lesson),
            stashed: self.sandbox.save(),
            pending: derived.deferred.clone(),
            ..document::snapshot(session, header)
        }
    }
}

impl Host for Presenter {
    fn send(&mut self, intent: Intent) {
        self.receive(intent);
    }

    fn speed(&self) -> Option<Speed> {
        let walkthrough = &self.derived.walkthrough;
        if walkthrough.story.is_some() {
            // A story is read at one speed, however fast time ran before it.
            return walkthrough.pacer.is_running().then_some(Speed::REAL);
        }
        let of_player = || self.derived.player.as_ref()?.speed(self.session.cluster().now());
        (self.is_running() && !self.is_loading()).then(|| of_player().unwrap_or(self.speed))
    }

    fn run(&mut self, budget: Duration) -> Slice {
        self.run_slice(budget)
    }

    fn changes(&mut self) -> Vec<Change> {
        self.end_frame()
    }

    fn suggest(&self, text: &str, at: Caret) -> Option<Suggestions> {
        editor::suggest(text, at)
    }

    fn logs(&self, subject: &Subject) -> String {
        inspector::logs::of(&self.pictures, self.session.cluster(), subject)
    }

    fn panel(&mut self, topic: &Topic, lang: Lang) -> Panel {
        let running = (self.work == Work::Play).then_some(self.frame);
        if self.hides_causes() && topic.names_faults() {
            return Panel::default();
        }
        let is_in_lesson = self.derived.interactive().is_some();
        // A lesson leads by itself, and its tasks must not be given away.
        if is_in_lesson && *topic == Topic::Application {
            return Panel::default();
        }
        let mut panel = self.panels.get(&self.session, topic, lang, running);
        let suggester = Suggester {
            session: &self.session,
            picture: self.pictures.current(),
            traffic: self.traffic.view(),
            lang,
            is_in_lesson,
            has_needs: self.panels.lists_needs,
        };
        application::complete(&mut panel, topic, suggester, &self.derived.replays.results);
        panel
    }

    fn export(&self) -> String {
        self.sandbox.export(&self.session)
    }

    fn save(&self, workspace: &Workspace, link_position: OpenAt) -> SavedSession {
        document::save(self.snapshot(), workspace, link_position)
    }

    fn lesson_draft(&self) -> String {
        scenario::lesson_draft(&self.session)
    }

    fn report(&self) -> String {
        document::script(&self.session)
    }
}
