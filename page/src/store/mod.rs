//! The signal store: turns engine changes into signals, one per object.
//!
//! Invariant: a change to one object sets one signal. Key lists change only when an object is added
//! or removed, so a pod that starts running updates only its own element.

mod keyed;
mod mode;
mod motion;
mod pod_cards;
mod shells;
mod stored;
mod traffic;
mod tutorial;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use leptos::prelude::*;
use smol_str::SmolStr;

use crate::derived::memo;
use orrery_protocol::host::Change;
use orrery_ui_model::console::Line;
use orrery_ui_model::js_api::Reply;
use orrery_ui_model::mode::{Frame, Lesson, Steps};
use orrery_ui_model::shells::FIRST_SHELL;
use orrery_view::app::AppView;
use orrery_view::beat::Motion;
use orrery_view::caption::Caption;
use orrery_view::citation::Citation;
use orrery_view::clock::{BranchView, ClockView};
use orrery_view::close_up::ComponentView;
use orrery_view::compare::Comparison;
use orrery_view::download::DownloadRequest;
use orrery_view::editor::{ExampleGroup, ExampleView, FileView};
use orrery_view::flight::{Flight, StepView};
use orrery_view::focus::Focus;
use orrery_view::inspector::{InspectorView, Section};
use orrery_view::masters::MastersView;
use orrery_view::masters::duties::Duties;
use orrery_view::network::NetworkView;
use orrery_view::node::{MasterView, WorkerView};
use orrery_view::object::ObjectView;
use orrery_view::order::natural;
use orrery_view::overview::Overview;
use orrery_view::picture::{Cut, Picture, PictureChange};
use orrery_view::player::PlayerView;
use orrery_view::pod::{PodId, PodView};
use orrery_view::pod_card::CloseUp;
use orrery_view::raft::{RaftView, SandboxMembers};
use orrery_view::review::{FixPreview, Review};
use orrery_view::rollout::Rollouts;
use orrery_view::story::{ActivityEvent, Narration, StoryView};
use orrery_view::stream::StreamWindow;
use orrery_view::subject::ObjectId;
use orrery_view::timebar::LanesView;

pub use keyed::Keyed;
pub use mode::ModeSignal;
pub use pod_cards::PodCards;
pub use shells::{Shell, Shells};
pub use stored::StoredSignals;
pub use traffic::TrafficStore;
pub use tutorial::TutorialStore;

/// The sort key of a pod within its node, which groups pods by workload, with system pods last.
type PodOrder = (bool, ObjectId, SmolStr, PodId);

fn pod_order(pod: &PodView) -> PodOrder {
    (pod.is_system(), pod.owner.id.clone(), pod.name.clone(), pod.id.clone())
}

/// The sorted pods of each node; the `None` key holds unscheduled pods.
#[derive(Default)]
struct ByNode {
    sorted: BTreeMap<Option<SmolStr>, BTreeSet<PodOrder>>,
    lists: BTreeMap<Option<SmolStr>, ArcRwSignal<Vec<PodId>>>,
    /// Whether the lists include system pods.
    has_system: bool,
}

impl ByNode {
    fn list(&mut self, node: &Option<SmolStr>) -> ArcRwSignal<Vec<PodId>> {
        self.lists.entry(node.clone()).or_default().clone()
    }

    fn publish(&mut self, node: &Option<SmolStr>) {
        let sorted = self.sorted.get(node).into_iter().flatten();
        let shown = sorted.filter(|(is_system, ..)| self.has_system || !is_system);
        let ids = shown.map(|(.., id)| id.clone()).collect();
        set_if_changed(self.list(node), ids);
    }

    fn insert(&mut self, pod: &PodView) {
        self.sorted.entry(pod.node.clone()).or_default().insert(pod_order(pod));
        self.publish(&pod.node);
    }

    fn remove(&mut self, pod: &PodView) {
        if let Some(set) = self.sorted.get_mut(&pod.node) {
            set.remove(&pod_order(pod));
        }
        self.publish(&pod.node);
    }
}

/// All signals fed by the engine.
#[derive(Clone, Copy, Default)]
pub struct ViewStore {
    /// The masters by name.
    pub masters: Keyed<SmolStr, MasterView>,
    /// The workers by name.
    pub workers: Keyed<SmolStr, WorkerView>,
    /// The pods by UID.
    pub pods: Keyed<PodId, PodView>,
    pub pod_cards: PodCards,
    /// The zoomed pod, if any.
    pub close_up: RwSignal<Option<Arc<CloseUp>>>,
    pub component: RwSignal<Option<Arc<ComponentView>>>,
    /// Objects other than pods.
    pub objects: Keyed<ObjectId, ObjectView>,
    pub stored: StoredSignals,
    /// The messages in flight. The map draws each on its wire, whatever its progress.
    pub flights: RwSignal<Vec<Flight>>,
    /// The masters as machines, and who held their duties.
    pub machines: RwSignal<Option<Arc<MastersView>>>,
    pub duties: RwSignal<Arc<Duties>>,
    /// What a lesson, a link or an embed chooses to show.
    pub focus: RwSignal<Focus>,
    /// The highlighted values, which the terminal marks too.
    pub citations: RwSignal<Vec<Citation>>,
    /// Network links that are cut.
    pub cuts: RwSignal<Vec<Cut>>,
    /// The components and objects involved in the last step.
    pub step: RwSignal<StepView>,
    /// The last step's event. Kept separate because it changes more often.
    pub last_event: RwSignal<Option<ActivityEvent>>,
    /// The steps of the time bar: those of a story, a request or a narrated lesson.
    pub story: RwSignal<Option<Arc<StoryView>>>,
    /// What has just happened, while time runs on.
    pub narration: RwSignal<Option<Arc<Narration>>>,
    pub motion: RwSignal<Arc<Motion>>,
    motion_queue: motion::MotionQueue,
    pub caption: RwSignal<Arc<Caption>>,
    pub mode: ModeSignal,
    /// The current position in the timeline.
    pub clock: RwSignal<ClockView>,
    /// Whether the simulation is playing. Split out of `clock`, since most readers need only this.
    pub playing: RwSignal<bool>,
    /// The history, as shown in the time bar's lanes.
    pub lanes: RwSignal<Arc<LanesView>>,
    pub branches: RwSignal<Vec<BranchView>>,
    /// The differences from another branch, while comparing.
    pub comparison: RwSignal<Option<Arc<Comparison>>>,
    /// The inspector's contents.
    pub inspector: RwSignal<Option<Arc<InspectorView>>>,
    /// The inspector's summary, which changes more often than the rest.
    pub summary: RwSignal<Vec<Section>>,
    /// The Raft sandbox without its election timers; updated only while visible.
    pub raft: RwSignal<Arc<RaftView>>,
    /// The Network view; updated only while visible.
    pub network: RwSignal<Arc<NetworkView>>,
    /// The App view; it has cards only while visible.
    pub app: RwSignal<Arc<AppView>>,
    pub traffic: TrafficStore,
    pub tutorial: TutorialStore,
    /// The revisions of pods, and the rollouts in progress.
    pub rollouts: RwSignal<Arc<Rollouts>>,
    /// The elapsed percentage of each member's election timer, which changes every frame.
    pub timers: RwSignal<Vec<Option<u8>>>,
    /// How those timers have run, where a lesson may chart that.
    pub timer_traces: RwSignal<Vec<orrery_view::raft::TimerTrace>>,
    /// The visible rows of the activity log.
    pub stream: RwSignal<StreamWindow>,
    pub shells: Shells,
    /// The lines of the shell that received the latest input, each with a stable ID.
    pub lines: Signal<Vec<(u64, Line)>>,
    /// Whether a program is running in that shell.
    pub busy: Signal<bool>,
    /// The file that a program in the terminal waits for the user to edit.
    pub editing: RwSignal<Option<FileView>>,
    /// What is known about the file that was checked last.
    pub review: RwSignal<Option<Arc<Review>>>,
    /// The files as they were last applied.
    pub applied: RwSignal<Vec<FileView>>,
    pub fix_preview: RwSignal<Option<Arc<FixPreview>>>,
    /// The download that the terminal waits for.
    pub download: RwSignal<Option<DownloadRequest>>,
    /// The example library.
    pub examples: RwSignal<Vec<ExampleGroup>>,
    /// Whether the user has asked for system pods in the map.
    pub wants_system_pods: RwSignal<bool>,
    /// The open lesson.
    pub lesson: RwSignal<Option<Arc<PlayerView>>>,
    /// The open lesson, if it has predictions or tasks.
    pub interactive: Signal<Option<Arc<PlayerView>>>,
    /// The large map, if the cluster is large.
    pub overview: RwSignal<Option<Arc<Overview>>>,
    /// Whether there is an overview. Split out, since that changes several times a second.
    pub is_large: RwSignal<bool>,
    /// The progress of opening a document, in percent.
    pub loading: RwSignal<Option<u8>>,
    /// The cluster's random seed.
    pub seed: RwSignal<u64>,
    /// The engine's messages for an embed's host page, until they are sent.
    pub js_api_replies: RwSignal<Vec<Reply>>,
    /// Incremented on every change to `picture`, for readers that depend on all of it.
    pub revision: RwSignal<u64>,
    /// The full cluster state, for menus and screen reader announcements.
    pub picture: StoredValue<Picture>,
    by_node: StoredValue<ByNode>,
    next_line: StoredValue<u64>,
}

impl ViewStore {
    /// Returns whether the cluster is a standalone etcd, as the Raft view last reported.
    pub fn has_only_etcd(&self) -> bool {
        self.workers.len() == 0 && self.raft.with(|raft| raft.troupe != SandboxMembers::Cluster)
    }

    /// Returns the number of workers, of which `workers` may hold only a sample.
    pub fn workers_count(&self) -> usize {
        let cells = |it: &Overview| it.zones.iter().map(|zone| zone.cells.len()).sum();
        self.overview.with(|it| it.as_deref().map_or_else(|| self.workers.len(), cells))
    }

    /// Returns the example or the lesson with an ID. It tracks nothing.
    pub fn example(&self, id: &str) -> Option<ExampleView> {
        let groups = self.examples.read_untracked();
        groups.iter().flat_map(|group| &group.examples).find(|it| it.id == id).cloned()
    }

    /// Returns the workloads that have a color.
    pub fn workloads(&self) -> Vec<ObjectId> {
        let has_color = |id: &&ObjectId| {
            self.objects.cell(id).is_some_and(|cell| cell.with(|it| it.slot.is_some()))
        };
        self.objects.with_keys(|ids| ids.iter().filter(has_color).cloned().collect())
    }

    /// Shows steps in the time bar, or none.
    pub fn set_story(self, story: Option<Arc<StoryView>>) {
        self.mode.update(|mode| mode.steps = story.as_ref().map(|it| Steps::of(&it.subject)));
        set_if_changed(self.story, story);
    }

    fn set_lesson(self, lesson: Option<Arc<PlayerView>>) {
        let kind =
            |it: &PlayerView| if it.is_narrated { Lesson::Narrated } else { Lesson::Interactive };
        self.mode.update(|mode| mode.lesson = lesson.as_deref().map(kind));
        set_if_changed(self.lesson, lesson);
    }

    pub fn new(frame: Frame) -> Self {
        let store = Self { mode: ModeSignal::new(frame), ..Self::default() };
        let Self { lesson, shells, .. } = store;
        Self {
            masters: Keyed::sorted(|a, b| natural(a, b)),
            workers: Keyed::sorted(|a, b| natural(a, b)),
            lines: memo(move || shells.latest().lines.get()).into(),
            busy: memo(move || shells.latest().busy.get()).into(),
            interactive: memo(move || lesson.get().filter(|it| !it.is_narrated)).into(),
            ..store
        }
    }

    /// Returns the sorted pods of `node`, or the unscheduled pods for `None`.
    pub fn pods_of(self, node: Option<SmolStr>) -> ArcRwSignal<Vec<PodId>> {
        self.by_node.try_update_value(|by_node| by_node.list(&node)).unwrap_or_default()
    }

    /// Sets whether `pods_of` includes system pods.
    pub fn list_system_pods(self, has_system: bool) {
        self.by_node.update_value(|by_node| {
            by_node.has_system = has_system;
            let nodes: Vec<_> = by_node.sorted.keys().cloned().collect();
            nodes.iter().for_each(|node| by_node.publish(node));
        });
    }

    /// Applies one change. Returns it if the page must handle it instead (opened files, notices).
    pub fn apply(self, change: Change) -> Option<Change> {
        match change {
            Change::Picture(change) => self.apply_picture(change),
            Change::PodCard(id, detail) => self.pod_cards.set(id, detail),
            Change::CloseUp(close_up) => self.close_up.set(close_up),
            Change::Component(view) => self.component.set(view),
            Change::Stored(contents) => self.stored.contents.set(contents),
            Change::CommandEffects(command) => self.stored.command.set(command),
            Change::Flights(flights) => {
                let resting = flights.into_iter().map(|it| Flight { fraction: 0.0, ..it });
                set_if_changed(self.flights, resting.collect());
            }
            Change::Step(mut step) => {
                set_if_changed(self.last_event, step.deed.take());
                set_if_changed(self.step, step);
            }
            Change::JsApi(reply) => self.js_api_replies.update(|replies| replies.push(reply)),
            Change::Clock(clock) => {
                set_if_changed(self.playing, clock.playing);
                set_if_changed(self.clock, clock);
            }
            Change::Story(story) => self.set_story(story),
            Change::Narration(narration) => self.narration.set(narration),
            Change::Motion(motion) => self.motion_queue.show(motion, self.motion),
            Change::Caption(caption) => self.caption.set(caption),
            Change::Masters(view) => self.machines.set(view),
            Change::Duties(duties) => self.duties.set(duties),
            Change::Lanes(lanes) => self.lanes.set(lanes),
            Change::Branches(branches) => set_if_changed(self.branches, branches),
            Change::Comparison(comparison) => set_if_changed(self.comparison, comparison),
            Change::Summary(summary) => set_if_changed(self.summary, summary),
            Change::Inspector(inspector) => self.apply_inspector(inspector),
            Change::Raft(raft) => {
                let mut raft = Arc::unwrap_or_clone(raft);
                let timers = raft.members.iter_mut().map(|member| member.timer_percent.take());
                set_if_changed(self.timers, timers.collect());
                set_if_changed(self.timer_traces, std::mem::take(&mut raft.timers));
                set_if_changed(self.raft, raft.into());
            }
            Change::Network(network) => set_if_changed(self.network, network),
            Change::App(app) => self.app.set(app),
            Change::Rollouts(rollouts) => self.rollouts.set(rollouts),
            Change::Traffic(view) => self.traffic.set_view(view),
            Change::Requests(requests) => self.traffic.set_requests(requests),
            Change::Failure(failure) => self.traffic.failure.set(failure),
            Change::Stream(window) => set_if_changed(self.stream, window),
            Change::Console(change) => self.apply_console(FIRST_SHELL, change),
            Change::Review(review) => self.review.set(Some(review)),
            Change::Applied(files) => self.applied.set(files),
            Change::Diagnostics(..) => {}
            Change::FixPreview(preview) => self.fix_preview.set(Some(preview)),
            Change::Download(request) => self.download.set(request),
            Change::Tutorial(change) => self.tutorial.apply(change),
            Change::Examples(examples) => self.examples.set(examples),
            Change::Player(lesson) => self.set_lesson(lesson),
            Change::Overview(overview) => {
                set_if_changed(self.is_large, overview.is_some());
                self.overview.set(overview);
                self.revision.update(|revision| *revision += 1);
            }
            Change::Loading(percent) => self.loading.set(percent),
            Change::Seed(seed) => self.seed.set(seed),
            Change::Open(_)
            | Change::Edited(_)
            | Change::Draft(_)
            | Change::Opened(_)
            | Change::Notice(_) => {
                return Some(change);
            }
        }
        None
    }

    fn apply_inspector(self, inspector: Option<Arc<InspectorView>>) {
        let summary = inspector.as_ref().map(|view| view.summary.clone());
        set_if_changed(self.summary, summary.unwrap_or_default());
        set_if_changed(self.inspector, inspector);
    }

    fn apply_picture(self, change: PictureChange) {
        self.picture.update_value(|picture| picture.apply(change.clone()));
        self.revision.update(|revision| *revision += 1);
        match change {
            PictureChange::Master(view) => self.masters.put(view.name.clone(), view),
            PictureChange::MasterGone(name) => self.masters.remove(&name),
            PictureChange::Worker(view) => self.workers.put(view.name.clone(), view),
            PictureChange::WorkerGone(name) => self.workers.remove(&name),
            PictureChange::Object(view) => self.objects.put(view.id.clone(), view),
            PictureChange::ObjectGone(id) => self.objects.remove(&id),
            PictureChange::Pod(view) => self.put_pod(view),
            PictureChange::PodGone(id) => self.remove_pod(&id),
            PictureChange::Balancer(_) => {}
            PictureChange::Cuts(cuts) => self.cuts.set(cuts),
        }
    }

    fn put_pod(self, view: PodView) {
        let old = self.pods.cell(&view.id).map(|cell| cell.get_untracked());
        // A pod's workload changes when it is orphaned or adopted.
        let keeps_place = old
            .as_ref()
            .is_some_and(|old| old.node == view.node && pod_order(old) == pod_order(&view));
        self.pods.put(view.id.clone(), view.clone());
        if keeps_place {
            return;
        }
        self.by_node.update_value(|by_node| {
            if let Some(old) = old {
                by_node.remove(&old);
            }
            by_node.insert(&view);
        });
    }

    fn remove_pod(self, id: &PodId) {
        let Some(old) = self.pods.cell(id).map(|cell| cell.get_untracked()) else {
            return;
        };
        self.by_node.update_value(|by_node| by_node.remove(&old));
        self.pods.remove(id);
    }
}

/// Sets a signal only if the value differs, so that subscribers do not rerun needlessly.
pub fn set_if_changed<S, T>(signal: S, value: T)
where
    S: WithUntracked<Value = T> + Set<Value = T>,
    T: PartialEq,
{
    if signal.with_untracked(|old| *old != value) {
        signal.set(value);
    }
}
