//! The fake page that the tests share.

use orrery_i18n::story;
use orrery_protocol::host::Slice;
use orrery_ui_model::panel::Panel;
use orrery_ui_model::shells::ShellInput;
use orrery_view::beat::Motion;
use orrery_view::caption::{Caption, CaptionButton};
use orrery_view::pod::PodId;
use orrery_view::pod_card::{CloseUp, PodCardView};
use orrery_view::story::{Narration, StoryView};

use super::*;

/// The command's allocator, with which a simulation runs faster.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// The number of slices of work in a frame. A browser fits about as many into one.
const SLICES_PER_FRAME: usize = 8;

/// A fake page that stores the changes it receives.
pub(super) struct Page<H = Presenter> {
    pub host: H,
    /// Every change, while a test records them.
    pub log: Option<Vec<Change>>,
    pub opened: Option<OpenResult>,
    pub picture: Picture,
    pub clock: ClockView,
    pub inspector: Option<InspectorView>,
    pub comparison: Option<Comparison>,
    pub network: NetworkView,
    pub raft: Arc<RaftView>,
    pub stream: StreamWindow,
    pub lanes: Arc<orrery_view::timebar::LanesView>,
    pub output: Vec<String>,
    pub in_container: bool,
    pub flights: Vec<Flight>,
    pub step: StepView,
    pub story: Option<Arc<StoryView>>,
    pub narration: Option<Arc<Narration>>,
    pub motion: Arc<Motion>,
    pub masters: Option<Arc<orrery_view::masters::MastersView>>,
    pub duties: Arc<orrery_view::masters::duties::Duties>,
    pub headline: Arc<Caption>,
    pub player: Option<Arc<orrery_view::player::PlayerView>>,
    pub overview: Option<Arc<orrery_view::overview::Overview>>,
    /// Number of "simulation is paused" notices received.
    pub paused_notices: usize,
    pub editor: editing::Shown,
    pub app: app::Shown,
    pub pod_cards: BTreeMap<PodId, Arc<PodCardView>>,
    pub close_up: Option<Arc<CloseUp>>,
    pub component: Option<Arc<orrery_view::close_up::ComponentView>>,
    pub traffic: traffic::Shown,
}

impl Page {
    pub(super) fn new() -> Self {
        Self::of(Config::teaching(7))
    }

    /// Returns a page whose cluster has booted.
    pub(super) fn of(config: Config) -> Self {
        let mut page = Self::with_host(Presenter::with_library(config, library()));
        page.work();
        page
    }

    /// Returns a page on which the three pods of the example `deployment` are ready.
    pub(super) fn with_storefront() -> Self {
        let mut page = Self::new();
        page.apply("deployment");
        page.play(10);
        page
    }

    /// Returns a page on which the three pods of the Deployment `web` are ready.
    pub(super) fn with_web() -> Self {
        let mut page = Self::new();
        page.run_for("kubectl create deployment web --image=nginx --replicas=3", 20);
        page
    }

    pub(super) fn opened(document: impl AsRef<str>) -> Self {
        let mut page = Self::new();
        page.open(document);
        page
    }

    /// Opens a script, and goes to its end.
    pub(super) fn after_script(script: impl AsRef<str>) -> Self {
        let mut page = Self::opened(script);
        page.seek(SeekTo::Now);
        page
    }

    pub(super) fn in_raft(config: Config) -> Self {
        let mut page = Self::of(config);
        page.send(Intent::Bench(true));
        page
    }
}

impl Page<Relay> {
    /// Returns a page whose engine is still downloading.
    pub(super) fn waiting() -> Self {
        Self::with_host(Relay::new(7))
    }

    pub(super) fn connect(mut self) -> Self {
        self.host.connect(Box::new(Presenter::with_library(Config::teaching(7), library())));
        self
    }
}

impl<H: Host> Page<H> {
    pub(super) fn with_host(host: H) -> Self {
        Self {
            host,
            log: None,
            opened: None,
            picture: Picture::default(),
            clock: ClockView::default(),
            inspector: None,
            comparison: None,
            network: NetworkView::default(),
            raft: Default::default(),
            stream: StreamWindow::default(),
            lanes: Default::default(),
            output: Vec::new(),
            in_container: false,
            flights: Vec::new(),
            step: StepView::default(),
            story: None,
            narration: None,
            motion: Arc::default(),
            masters: None,
            duties: Arc::default(),
            headline: Arc::default(),
            player: None,
            overview: None,
            paused_notices: 0,
            editor: editing::Shown::default(),
            app: app::Shown::default(),
            pod_cards: BTreeMap::new(),
            close_up: None,
            component: None,
            traffic: traffic::Shown::default(),
        }
    }

    pub(super) fn send(&mut self, intent: Intent) {
        self.host.send(intent);
        self.drain();
    }

    /// Runs the host until idle.
    pub(super) fn work(&mut self) {
        while self.work_for_a_frame().has_more_work() {
            self.drain();
        }
        self.drain();
    }

    /// Runs the slices of one frame, and returns the last.
    fn work_for_a_frame(&mut self) -> Slice {
        let mut slice = self.host.run(Duration::ZERO);
        for _ in 1..SLICES_PER_FRAME {
            if !slice.busy {
                break;
            }
            slice = self.host.run(Duration::ZERO);
        }
        slice
    }

    pub(super) fn perform(&mut self, intent: Intent) {
        self.send(intent);
        self.work();
    }

    /// Performs an intent, and returns the changes that it causes.
    pub(super) fn record(&mut self, intent: Intent) -> Vec<Change> {
        self.log = Some(Vec::new());
        self.perform(intent);
        self.log.take().unwrap()
    }

    /// Performs an intent, and returns its toasts.
    pub(super) fn toasts(&mut self, intent: Intent) -> Vec<String> {
        let text = |change| match change {
            Change::Notice(Notice::Message([text, _])) => Some(text),
            Change::Notice(notice) => Some(format!("{notice:?}")),
            _ => None,
        };
        self.record(intent).into_iter().filter_map(text).collect()
    }

    pub(super) fn play(&mut self, seconds: u64) {
        self.send(Intent::Play);
        let mut budget = Duration::from_secs(seconds);
        while !budget.is_zero() {
            budget = budget.saturating_sub(self.host.run(budget).simulated);
            self.drain();
        }
        self.send(Intent::Pause);
    }

    /// Lets time pass without pressing anything.
    pub(super) fn let_pass(&mut self, time: Duration) {
        let mut budget = time;
        while !budget.is_zero() {
            let slice = self.host.run(budget);
            self.drain();
            if slice.simulated.is_zero() && !slice.has_more_work() {
                return;
            }
            budget = budget.saturating_sub(slice.simulated);
        }
    }

    pub(super) fn drain(&mut self) {
        for change in self.host.changes() {
            self.log.iter_mut().for_each(|log| log.push(change.clone()));
            match change {
                Change::Picture(change) => self.picture.apply(change),
                Change::Clock(clock) => self.clock = clock,
                Change::Comparison(compared) => self.comparison = compared.as_deref().cloned(),
                Change::Inspector(view) => self.inspector = view.map(|view| (*view).clone()),
                Change::Network(view) => self.network = (*view).clone(),
                Change::App(view) => self.app.view = view,
                Change::Opened(opened) => self.opened = Some(opened),
                Change::Raft(raft) => {
                    assert!(raft.lamps.iter().all(|it| it.1), "{:?} {:?}", raft.lamps, self.clock);
                    self.raft = raft;
                }
                Change::Stream(window) => self.stream = window,
                Change::Lanes(lanes) => self.lanes = lanes,
                Change::Masters(view) => self.masters = view,
                Change::Duties(duties) => self.duties = duties,
                Change::Flights(flights) => self.flights = flights,
                Change::Player(player) => self.player = player,
                Change::Overview(overview) => self.overview = overview,
                Change::Applied(files) => self.editor.applied = files,
                Change::Edited(file) => self.editor.edited.push(file.text),
                Change::Review(review) => self.editor.review = Some(review),
                Change::FixPreview(preview) => self.editor.preview = Some(preview),
                Change::PodCard(id, Some(detail)) => _ = self.pod_cards.insert(id, detail),
                Change::PodCard(id, None) => _ = self.pod_cards.remove(&id),
                Change::CloseUp(close_up) => self.close_up = close_up,
                Change::Component(view) => self.component = view,
                Change::Step(step) => self.step = step,
                Change::Story(story) => self.story = story,
                Change::Narration(narration) => self.narration = narration,
                Change::Motion(motion) => self.motion = motion,
                Change::Caption(caption) => self.headline = caption,
                Change::Notice(Notice::AppliedWhilePaused) => self.paused_notices += 1,
                Change::Console(ConsoleChange::Clear) => self.output.clear(),
                Change::Console(ConsoleChange::Lines(lines)) => {
                    self.output.extend(lines.iter().map(orrery_ui_model::console::Line::text));
                }
                Change::Console(ConsoleChange::InContainer(prompt)) => {
                    self.in_container = prompt.is_some();
                }
                other => self.traffic.apply(other),
            }
        }
    }

    pub(super) fn apply(&mut self, name: &str) {
        let text = std::fs::read_to_string(format!("../../../examples/{name}.yaml")).unwrap();
        self.apply_text(&format!("{name}.yaml"), &text);
    }

    pub(super) fn apply_text(&mut self, file: &str, text: &str) {
        self.perform(Intent::Apply { file: file.into(), text: text.into() });
    }

    pub(super) fn run(&mut self, line: &str) {
        self.perform(Intent::Run(line.into()));
    }

    /// Runs a line, and plays so that it takes effect.
    pub(super) fn run_for(&mut self, line: &str, seconds: u64) {
        self.run(line);
        self.play(seconds);
    }

    pub(super) fn open(&mut self, document: impl AsRef<str>) {
        self.perform(Intent::Open(document.as_ref().into()));
    }

    pub(super) fn seek(&mut self, to: SeekTo) {
        self.perform(Intent::Seek(to));
    }

    pub(super) fn press(&mut self, button: &ButtonAction) {
        let ButtonAction::Send(intent) = button else { panic!("{button:?}") };
        self.perform(intent.clone());
    }

    /// Presses the button of the caption that ends a wait.
    pub(super) fn press_in_caption(&mut self) {
        self.perform(match self.headline.buttons[0] {
            CaptionButton::Skip(wait) => Intent::SkipAhead(wait),
            CaptionButton::Interrupt(shell) => Intent::Shell(shell, ShellInput::Interrupt),
            ref other => panic!("{other:?}"),
        });
    }

    pub(super) fn save(&self, open_at: OpenAt) -> SavedSession {
        self.host.save(&Workspace::default(), open_at)
    }

    pub(super) fn details(&self) -> &InspectorView {
        self.inspector.as_ref().expect("something is selected")
    }

    /// Returns the selection's chain of causes in English.
    pub(super) fn causes(&self) -> Vec<String> {
        self.details().causes.iter().map(|it| plain(&story::step(&it.content, Lang::En))).collect()
    }

    pub(super) fn own_pods(&self) -> impl Iterator<Item = &orrery_view::pod::PodView> {
        self.picture.pods.values().filter(|pod| !pod.is_system())
    }

    /// Returns the sentence above the picture, in English.
    pub(super) fn sentence(&self) -> String {
        plain(&self.headline.text[0])
    }

    /// Returns the steps of the time bar.
    pub(super) fn steps(&self) -> Vec<Step> {
        self.story.as_ref().map(|it| it.steps.clone()).unwrap_or_default()
    }

    /// Returns the last event in English.
    pub(super) fn caption(&self) -> String {
        self.step.deed.as_ref().map(|it| plain(&story::event(it, Lang::En))).unwrap_or_default()
    }

    /// Steps by message, and returns the caption.
    pub(super) fn next_step(&mut self) -> String {
        self.perform(Intent::Step { grain: StepSize::Message, back: false });
        self.caption()
    }

    /// Steps until a caption has `end`, and returns the captions.
    pub(super) fn step_until(&mut self, end: &str) -> Vec<String> {
        let mut captions = vec![self.next_step()];
        while !self.caption().contains(end) {
            captions.push(self.next_step());
            assert!(captions.len() < 200, "{captions:#?}");
        }
        captions
    }

    /// Returns a panel in English, once its remedies have been tried.
    pub(super) fn panel(&mut self, topic: &Topic) -> Panel {
        loop {
            let panel = self.host.panel(topic, Lang::En);
            if !panel.is_incomplete {
                return panel;
            }
            self.work();
        }
    }

    pub(super) fn headline(&mut self, topic: &Topic) -> Option<Headline> {
        match self.panel(topic).blocks.into_iter().next()? {
            Block::Headline(head) => Some(head),
            _ => None,
        }
    }

    pub(super) fn ready(&self, owner: &str) -> usize {
        let pods = self.picture.pods.values();
        pods.filter(|pod| pod.owner.id.name == owner && pod.look == PodDisplayState::Ready).count()
    }
}
