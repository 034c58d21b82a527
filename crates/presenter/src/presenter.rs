//! `Presenter`: accepts intents and emits view changes once per frame.

use orrery_cluster::portable::Export;
use orrery_cluster::{Command, Config, Session};
use orrery_i18n::Lang;
use orrery_protocol::host::{Change, Host, Notice, Slice};
use orrery_scenario as scenario;
use orrery_sim::Duration;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::panel::{Panel, Topic};
use orrery_view::clock::SeekTo;
use orrery_view::clock::{self, ClockView, Speed, StepSize};
use orrery_view::document::{NewCluster, OpenAt, SavedSession, Workspace};
use orrery_view::download::DownloadRequest;
use orrery_view::editor::{Caret, FileView, Suggestions};
use orrery_view::library::Library;
use orrery_view::review::FixRequest;
use orrery_view::subject::Subject;

use super::activity::ActivityLog;
use super::app::AppState;
use super::console::{self, Console, Hints};
use super::context::context;
use super::derived::Derived;
use super::memory::MemoryGuard;
use super::names::instant;
use super::network::NetworkState;
use super::open::{DocumentLoader, StashedCluster};
use super::overview::LargeMap;
use super::panel::suggestions::Suggester;
use super::panel::{Panels, application, behavior};
use super::picture::PictureTracker;
use super::pod_detail::PodDetails;
use super::presses::Presses;
use super::raft::RaftSandbox;
use super::throttle::ChangeThrottle;
use super::traffic::TrafficState;
use super::work::Work;
use super::{document, editor, inspector};

/// Number of frames between updates of the text-heavy views while playing.
pub(super) const UPDATE_CYCLE: u64 = 12;

/// The frame within `UPDATE_CYCLE` that updates each view. Each is costly to draw, so none share a
/// frame.
#[derive(Clone, Copy)]
pub(super) enum UpdateSlot {
    Lanes = 0,
    Clock = 3,
    App = 5,
    Activity = 6,
    Stored = 8,
    Step = 9,
    Network = 11,
}

/// The `Host` implementation that runs the simulation.
pub struct Presenter {
    pub(super) library: Library,
    pub(super) session: Session,
    pub(super) derived: Derived,
    pub(super) work: Work,
    pub(super) speed: Speed,
    pub(super) step_size: StepSize,
    pub(super) pictures: PictureTracker,
    pub(super) pod_details: PodDetails,
    pub(super) throttle: ChangeThrottle,
    pub(super) activity: ActivityLog,
    pub(super) console: Console,
    pub(super) presses: Presses,
    /// The download that the page was asked for.
    pub(super) download: Option<DownloadRequest>,
    pub(super) sandbox: RaftSandbox,
    pub(super) network: NetworkState,
    pub(super) app: AppState,
    pub(super) traffic: TrafficState,
    pub(super) panels: Panels,
    /// The user's cluster while the Raft sandbox is displayed, and otherwise the sandbox.
    pub(super) stashed: Option<StashedCluster>,
    /// The document being loaded.
    pub(super) loader: Option<Box<DocumentLoader>>,
    /// The file that the editor shows.
    pub(super) edited: Option<FileView>,
    /// True if anything changed since the last frame.
    pub(super) dirty: bool,
    /// True if the next frame must update every view: after an intent or a change of `work`.
    pub(super) needs_full_update: bool,
    pub(super) frame: u64,
    pub(super) large_map: LargeMap,
    pub(super) memory: MemoryGuard,
    /// Whether large clusters are left to an engine in a worker.
    pub(super) uses_worker: bool,
    /// The progress of loading that the page has.
    pub(super) loading: Option<u8>,
    pub(super) out: Vec<Change>,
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
            library,
            session: Session::new(config),
            derived: Derived::default(),
            work: Work::Boot,
            speed: Speed::REAL,
            step_size: StepSize::default(),
            pictures: PictureTracker::default(),
            pod_details: PodDetails::default(),
            throttle: ChangeThrottle::default(),
            activity: ActivityLog::default(),
            console: Console::default(),
            presses: Presses::default(),
            download: None,
            sandbox: RaftSandbox::default(),
            network: NetworkState::default(),
            app: AppState::default(),
            traffic: TrafficState::default(),
            panels: Panels::default(),
            stashed: None,
            loader: None,
            edited: None,
            dirty: true,
            needs_full_update: true,
            frame: 0,
            large_map: LargeMap::default(),
            memory: MemoryGuard::default(),
            uses_worker: false,
            loading: None,
            out,
        }
    }

    pub(super) fn seek(&mut self, to: SeekTo) {
        self.leave_step();
        let from = self.session.cluster().config().start;
        match to {
            SeekTo::Start => self.session.seek_event(0),
            SeekTo::Now => self.session.seek_head(),
            SeekTo::Position(position) => self.session.seek_event(position),
            SeekTo::Time(time) => self.session.seek(from + time),
            SeekTo::OnBranch(clock::BranchId(branch), position) => {
                self.session.switch(branch as usize);
                self.session.seek_event(position);
            }
            SeekTo::Failure(number) => {
                orrery_diagnosis::request::seek_before_failure(&mut self.session, number);
                (self.work, self.derived.step_from) = (Work::Failure(number), None);
                return;
            }
            SeekTo::Step(step) => return self.go_to_step(step),
        }
        self.start_seek();
    }

    fn check(&mut self, file: FileView) {
        self.derived.reviewer.check(context!(self), &file, &mut self.out);
        self.edited = Some(file);
    }

    fn preview_fix(&mut self, request: FixRequest) {
        if self.edited.as_ref() != Some(&request.file) {
            self.check(request.file.clone());
        }
        let preview = self.derived.reviewer.preview_fix(context!(self), request);
        self.out.push(preview);
    }

    /// Pauses playback and cancels loading if the memory has grown past its limit.
    fn guard_memory(&mut self) {
        if self.memory.has_grown() {
            self.cancel_load();
            self.work = Work::Idle;
            self.dirty = true;
            self.out.push(Change::Notice(Notice::MemoryIsLow));
        }
    }

    fn skip_ahead(&mut self, time: Duration) {
        if matches!(self.work, Work::Idle | Work::Play) {
            let (from, was_playing) = (self.session.cluster().now(), self.work == Work::Play);
            self.work = Work::SkipAhead { from, until: from + time, was_playing };
            self.derived.step_from = None;
        }
    }

    /// Tracks the seek that the session has started, and runs its first slice immediately.
    pub(super) fn start_seek(&mut self) {
        self.work = Work::Seek(self.session.cluster().now());
        self.derived.step_from = None;
        self.work.run_slice(&mut self.session, Duration::ZERO);
    }

    pub(super) fn clock(&self) -> ClockView {
        let cluster = self.session.cluster();
        let (here, head) = (cluster.moment(), self.session.head());
        ClockView {
            position: here.position,
            position_end: head.position,
            step: self.cursor().step,
            time: instant(cluster, here.time),
            time_end: instant(cluster, head.time),
            playing: self.is_running(),
            speed: self.speed,
            grain: self.step_size,
            branch: clock::BranchId(self.session.active() as u32),
            seeking_percent: match (&self.loader, &self.derived.replay) {
                (Some(loader), _) => Some(loader.percent()),
                (_, Some(replay)) => Some(replay.percent(here.time)),
                _ => self.work.percent(&self.session),
            },
            booting: self.work == Work::Boot || self.is_setting_up(),
        }
    }

    /// Returns whether the simulation or a walkthrough is playing.
    fn is_running(&self) -> bool {
        self.work == Work::Play || self.is_autoplaying() || self.sandbox.playback.is_playing()
    }

    /// Returns whether this frame updates every view.
    pub(super) fn is_full_update(&self) -> bool {
        self.needs_full_update || self.work != Work::Play
    }

    /// Returns whether this frame updates the view of `slot`.
    pub(super) fn is_due(&self, slot: UpdateSlot) -> bool {
        self.is_full_update() || self.frame % UPDATE_CYCLE == slot as u64
    }

    /// Returns whether a challenge is open, whose cause the page must not name.
    pub(super) fn hides_causes(&self) -> bool {
        self.derived.player.as_ref().is_some_and(|player| player.hides_causes())
    }

    pub(super) fn inspect(&mut self) {
        self.derived.inspector.is_in_challenge = self.hides_causes();
        let view =
            self.derived.inspector.update(&self.session, &self.pictures, &self.derived.history);
        self.out.extend(view.map(Change::Inspector));
        if self.is_due(UpdateSlot::Clock) {
            let summary =
                self.derived.inspector.update_summary(self.session.cluster(), &self.pictures);
            self.out.extend(summary.map(Change::Summary));
        }
    }

    pub(super) fn select(&mut self, subject: Option<Subject>) {
        // Clearing another selection during a lesson returns to the lesson.
        let subject = subject
            .or_else(|| self.derived.inspector.is_away_from_lesson().then_some(Subject::Script));
        // Commands, requests and lessons are stepped through as walkthroughs.
        let is_walkthrough =
            matches!(subject, Some(Subject::Command(_) | Subject::Request(_) | Subject::Script));
        self.leave_step();
        match (is_walkthrough || self.derived.story.is_some(), self.step_size) {
            (true, _) => self.step_size = StepSize::Walkthrough,
            (false, StepSize::Walkthrough) => self.step_size = StepSize::default(),
            (false, _) => {}
        }
        // Another request may be the latest by now.
        if subject == Some(Subject::Degraded) {
            self.out.extend(self.derived.failure.take().map(|_| Change::Failure(None)));
        }
        self.derived.inspector.select(subject);
        // A sampled picture lacks the subject until its next update.
        if !self.pictures.is_sampled() {
            self.inspect();
        }
    }
}

impl Host for Presenter {
    fn send(&mut self, intent: Intent) {
        // A double click must not end a replay halfway, and replay only that half.
        if matches!(intent, Intent::SetCall(..)) && self.derived.replay.is_some() {
            return;
        }
        self.dirty |= intent.concerns_cluster();
        self.needs_full_update |= intent.concerns_cluster();
        self.interrupt_story(&intent);
        self.interrupt_autoplay(&intent);
        let moves = matches!(intent, Intent::Seek(_) | Intent::Step { .. } | Intent::Branch(_));
        self.follow_caption(&intent);
        self.sandbox.playback.follow(&intent);
        self.derived.replay.take_if(|_| moves || intent.is_command());
        let Some(intent) = self.interrupt_tutorial(intent, moves) else { return };
        let Some(intent) = self.interrupt_playback(intent) else { return };
        match intent {
            Intent::Play if self.start_autoplay() => {}
            Intent::Play => {
                self.derived.step_from = None;
                self.work = Work::Play;
            }
            Intent::Pause => self.work = Work::Idle,
            Intent::Step { grain: step_size, back } => self.step(step_size, back),
            Intent::Seek(to) => self.seek(to),
            Intent::SetSpeed(speed) => self.speed = speed,
            Intent::SetGrain(step_size) => self.step_size = step_size,
            Intent::Branch(clock::BranchId(branch)) => {
                self.session.switch(branch as usize);
                self.start_seek();
            }
            Intent::Check { file, text } => self.check(FileView { name: file, text }),
            Intent::PreviewFix(request) => self.preview_fix(*request),
            Intent::Apply { file, text } => self.apply(file, text),
            Intent::Drill(name) => self.drill(&name),
            Intent::Save { file, text } => self.save_file(file, text),
            Intent::Run(line) => self.run_line(line),
            Intent::Install(examples, line) => self.install(&examples, line),
            Intent::SkipAhead(time) => self.skip_ahead(time),
            Intent::Override(id, values) => self.set_overrides(&id, &values),
            Intent::WriteProfile(id, values) => {
                behavior::write_profile(self.session.cluster(), &id, &values, &mut self.out)
            }
            Intent::UnloadProfile(name) => self.unload_profile(name),
            Intent::Type(line) => self.type_line(line),
            Intent::Shell(number, input) => self.act_in_shell(number, input),
            Intent::Exec(id, line) => self.exec_line(id, line),
            Intent::Downloaded { url, result } => self.finish_download(url, result),
            Intent::Open(text) => self.open(&text),
            Intent::Translate(script) => self.translate_lesson(&script),
            Intent::CreateCluster(options) => self.new_cluster(&options),
            Intent::Masters(masters) => {
                self.new_cluster(&NewCluster { masters, ..NewCluster::default() })
            }
            Intent::Import(text) => self.import(&text),
            Intent::Complete(line) => {
                let cluster = self.session.cluster();
                self.out.push(console::complete(cluster, cluster.terminal().selected(), line));
            }
            Intent::Interrupt if self.cancel_load() => {}
            Intent::Interrupt => self.send_to_terminal(Command::Interrupt),
            Intent::Fault(fault) => self.fault(&fault),
            Intent::Select(subject) => self.select(subject),
            Intent::Stream(query) => self.activity.set_query(query),
            Intent::Bench(open) => self.set_sandbox_open(open),
            Intent::Network(open) => self.network = NetworkState::new(open),
            Intent::App(query) => self.set_app_query(query),
            Intent::SetCall(choice, drafts) => self.set_call(&choice, drafts),
            Intent::Service(id) => self.network.chosen = id,
            Intent::Rules(node) => self.network.rules_of = node,
            Intent::Story(action) => self.act_in_story(action),
            Intent::Beat { back } => self.step_walkthrough(back),
            Intent::Fold(enabled) => self.sandbox.skips_heartbeats = enabled,
            Intent::ShowRepeats(shows) => self.sandbox.shows_repeats = shows,
            Intent::Compare(other) => {
                self.derived.compare.start(context!(self), other, &mut self.out)
            }
            Intent::Troupe(members) => self.set_sandbox_members(members),
            Intent::PreferSandbox => self.prefer_sandbox(),
            Intent::PlayBySteps(is_wanted) => self.sandbox.plays_by_steps = is_wanted,
            Intent::MakeLesson(lang) => {
                let text = scenario::task_draft(&self.session, lang == Lang::Ko);
                self.out.push(Change::Open(FileView { name: "lesson.md".into(), text }));
            }
            Intent::Overview(query) => self.large_map.set_query(context!(self), query),
            Intent::PodDetails(is_wanted) => self.pod_details.is_wanted = is_wanted,
            Intent::PodEnv(is_wanted) => self.pod_details.wants_env = is_wanted,
            Intent::Zoom(target) => self.pod_details.zoom(target, &mut self.out),
            Intent::ReplayWithFix(drafts) => self.replay_with_fix(drafts),
            Intent::SetPullPolicy(image, drafts) => {
                self.out.extend(application::set_pull_policy(&image, drafts))
            }
            Intent::Player(action) => self.act_in_player(action),
            Intent::Raft(action) => self.act_in_sandbox(&action),
            Intent::Tutorial(action) => self.act_in_tutorial(action),
        }
        self.choose_raft_pace();
    }

    fn speed(&self) -> Option<Speed> {
        (self.is_running() && self.loader.is_none())
            .then(|| self.playback_speed().unwrap_or(self.speed))
    }

    fn run(&mut self, budget: Duration) -> Slice {
        self.guard_memory();
        if let Some(loader) = self.loader.take() {
            return self.run_load_slice(loader);
        }
        if self.continue_replay() || self.continue_setup() {
            return Slice { busy: true, ..Slice::default() };
        }
        if self.continue_outline() {
            return Slice { busy: true, is_loading: true, ..Slice::default() };
        }
        if self.wanted_download().is_some() {
            return Slice { simulated: budget, ..Slice::default() };
        }
        let before = (self.work, self.session.cluster().moment());
        let slice = self.run_tutorial(budget).or_else(|| self.run_playback(budget));
        let slice = slice.or_else(|| self.advance_autoplay(budget));
        let slice = slice.or_else(|| self.play_raft_steps(budget));
        let slice = slice.unwrap_or_else(|| self.run_slice(budget));
        let seeks = self.send_deferred()
            | self.stop_at_awaited_step()
            | self.derived.compare.catch_up(context!(self))
            | self.examine_failure()
            | self.evaluate_task();
        let worked = before != (self.work, self.session.cluster().moment());
        self.dirty |= worked;
        self.needs_full_update |= before.0 != self.work;
        // A slice's results are read in the next frame and emitted over several more.
        let reads = worked || self.activity.is_behind(&self.session) || self.console.is_behind();
        Slice { busy: slice.busy || seeks, is_catching_up: reads, ..slice }
    }

    fn changes(&mut self) -> Vec<Change> {
        self.frame += 1;
        let dirty = std::mem::take(&mut self.dirty);
        if dirty {
            self.emit_changes();
        } else if self.loader.is_some() {
            self.out.push(Change::Clock(self.clock()));
        }
        if dirty || self.console.is_behind() {
            let hints = match self.derived.player {
                Some(_) => Hints::None,
                None if self.panels.lists_needs => Hints::Unlisted,
                None => Hints::All,
            };
            let console = self.console.update(&self.session, hints);
            self.out.extend(console.into_iter().map(Change::Console));
        }
        if dirty {
            self.emit_blocks();
        }
        let has_story = self.derived.story.is_some();
        self.presses.report(context!(self), has_story, self.sandbox.open, &mut self.out);
        let read = self.activity.is_behind(&self.session);
        if read {
            self.activity.update(&self.session);
        }
        if (dirty || read) && self.is_due(UpdateSlot::Activity) {
            self.out.push(Change::Stream(self.activity.window(&self.session)));
        }
        let player = self.derived.player.as_mut().and_then(|player| player.take_view());
        self.out.extend(player.map(|view| Change::Player(Some(view.into()))));
        self.derived.compare.emit(context!(self), &mut self.out);
        self.emit_download();
        self.emit_loading();
        self.needs_full_update = false;
        std::mem::take(&mut self.out)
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
        let is_in_lesson = self.derived.player.is_some();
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
        application::complete(&mut panel, topic, suggester, &self.derived.replays);
        panel
    }

    fn export(&self) -> String {
        Export::of(&self.session).script()
    }

    fn save(&self, workspace: &Workspace, link_position: OpenAt) -> SavedSession {
        document::save(self.snapshot(), workspace, link_position)
    }

    fn lesson_draft(&self) -> String {
        scenario::lesson_draft(&self.session)
    }

    fn report(&self) -> String {
        scenario::write(
            &self.session,
            &scenario::Workspace::default(),
            scenario::OpenPosition::Here,
        )
    }
}
