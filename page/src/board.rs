//! The bridge from the engine's changes to signals, object by object.
//!
//! Invariant: a change of one object sets one signal. Lists of keys change only when something
//! comes or goes, so a pod that starts running touches its own element and nothing else.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use leptos::prelude::*;
use smol_str::SmolStr;

use orrery_view::clock::{BranchView, ClockView, Grain};
use orrery_view::compare::Comparison;
use orrery_view::console::{Completion, ConsoleChange, LINES_MAX, Line};
use orrery_view::flight::{Flight, StepView};
use orrery_view::host::Change;
use orrery_view::inspector::InspectorView;
use orrery_view::lanes::LanesView;
use orrery_view::manuscript::{Diagnostic, ExampleGroup};
use orrery_view::network::NetworkView;
use orrery_view::node::{BalancerView, MasterView, WorkerView};
use orrery_view::object::ObjectView;
use orrery_view::order::natural;
use orrery_view::picture::{Cut, Picture, PictureChange};
use orrery_view::pod::{PodId, PodView};
use orrery_view::raft::RaftView;
use orrery_view::story::Deed;
use orrery_view::stream::StreamWindow;
use orrery_view::subject::ObjectId;

/// Values by key, each in a signal of its own.
pub struct Keyed<K: 'static, V: 'static> {
    order: RwSignal<Vec<K>>,
    compare: fn(&K, &K) -> Ordering,
    cells: StoredValue<BTreeMap<K, ArcRwSignal<V>>>,
}

impl<K: 'static, V: 'static> Clone for Keyed<K, V> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<K: 'static, V: 'static> Copy for Keyed<K, V> {}

impl<K, V> Keyed<K, V>
where
    K: Ord + Clone + Send + Sync + 'static,
    V: Clone + PartialEq + Send + Sync + 'static,
{
    fn new() -> Self {
        Self::sorted(K::cmp)
    }

    fn sorted(compare: fn(&K, &K) -> Ordering) -> Self {
        let order = RwSignal::new(Vec::new());
        Self { order, compare, cells: StoredValue::new(BTreeMap::new()) }
    }

    /// The keys in their order; changes when something comes or goes.
    pub fn keys(self) -> Vec<K> {
        self.order.get()
    }

    /// How many there are; changes when something comes or goes.
    pub fn len(self) -> usize {
        self.order.with(Vec::len)
    }

    /// Calls `with` on the keys without copying them.
    pub fn with_keys<T>(self, with: impl FnOnce(&[K]) -> T) -> T {
        self.order.with(|keys| with(keys))
    }

    /// The signal of one value.
    pub fn cell(self, key: &K) -> Option<ArcRwSignal<V>> {
        self.cells.with_value(|cells| cells.get(key).cloned())
    }

    fn put(self, key: K, value: V) {
        if let Some(cell) = self.cell(&key) {
            if cell.with_untracked(|old| *old != value) {
                cell.set(value);
            }
            return;
        }
        self.cells.update_value(|cells| {
            cells.insert(key.clone(), ArcRwSignal::new(value));
        });
        self.order.update(|keys| {
            let place = keys.partition_point(|other| (self.compare)(other, &key).is_lt());
            keys.insert(place, key);
        });
    }

    fn remove(self, key: &K) {
        self.cells.update_value(|cells| {
            cells.remove(key);
        });
        self.order.update(|keys| keys.retain(|other| other != key));
    }
}

/// Where messages are drawn: each keeps its slot for as long as it is under way and leaves it to
/// the next, so that what draws them is made a few times and not with every message.
#[derive(Clone, Copy)]
pub struct Slots {
    all: RwSignal<Vec<Slot>>,
}

/// One of them.
#[derive(Clone)]
pub struct Slot {
    /// The message, or the last one that was here, but for how far it has come, …
    pub flight: ArcRwSignal<Flight>,
    /// … which is another with every frame, and few need to know.
    fraction: ArcRwSignal<f64>,
    /// Whether it is still drawn.
    pub taken: ArcRwSignal<bool>,
}

impl Slots {
    fn new() -> Self {
        Self { all: RwSignal::new(Vec::new()) }
    }

    /// All slots, free ones too; changes when there is another.
    pub fn all(self) -> Vec<Slot> {
        self.all.get()
    }

    /// The messages that are drawn; changes with each of them.
    pub fn flights(self) -> Vec<Flight> {
        let taken = self.all().into_iter().filter(|slot| slot.taken.get());
        taken.map(|slot| Flight { fraction: slot.fraction.get(), ..slot.flight.get() }).collect()
    }

    fn fly(self, mut flights: Vec<Flight>) {
        let mut free = Vec::new();
        for slot in self.all.get_untracked() {
            let id = slot.flight.with_untracked(|flight| flight.id);
            match flights.iter().position(|flight| flight.id == id) {
                Some(at) => slot.put(flights.swap_remove(at)),
                None => free.push(slot),
            }
        }
        let mut free = free.into_iter();
        for flight in flights {
            match free.next() {
                Some(slot) => slot.put(flight),
                None => self.all.update(|all| all.push(Slot::new(flight))),
            }
        }
        free.for_each(|slot| set_if_new(slot.taken, false));
    }
}

impl Slot {
    fn new(mut flight: Flight) -> Self {
        let fraction = ArcRwSignal::new(std::mem::take(&mut flight.fraction));
        Self { flight: ArcRwSignal::new(flight), fraction, taken: ArcRwSignal::new(true) }
    }

    fn put(&self, mut flight: Flight) {
        set_if_new(self.fraction.clone(), std::mem::take(&mut flight.fraction));
        set_if_new(self.flight.clone(), flight);
        set_if_new(self.taken.clone(), true);
    }
}

/// What places a pod among the others of its node: pods of one workload stand together.
type PodOrder = (ObjectId, SmolStr, PodId);

/// The pods of each node, in order; the key none stands for pods without a node.
#[derive(Default)]
struct ByNode {
    sorted: BTreeMap<Option<SmolStr>, BTreeSet<PodOrder>>,
    lists: BTreeMap<Option<SmolStr>, ArcRwSignal<Vec<PodId>>>,
}

impl ByNode {
    fn list(&mut self, node: &Option<SmolStr>) -> ArcRwSignal<Vec<PodId>> {
        let entry = self.lists.entry(node.clone());
        entry.or_insert_with(|| ArcRwSignal::new(Vec::new())).clone()
    }

    fn publish(&mut self, node: &Option<SmolStr>) {
        let sorted = self.sorted.get(node).into_iter().flatten();
        let ids = sorted.map(|(_, _, id)| id.clone()).collect();
        self.list(node).set(ids);
    }

    fn insert(&mut self, pod: &PodView) {
        if pod.is_of_system() {
            return;
        }
        let order = (pod.owner.id.clone(), pod.name.clone(), pod.id.clone());
        self.sorted.entry(pod.node.clone()).or_default().insert(order);
        self.publish(&pod.node);
    }

    fn remove(&mut self, pod: &PodView) {
        let order = (pod.owner.id.clone(), pod.name.clone(), pod.id.clone());
        if let Some(set) = self.sorted.get_mut(&pod.node) {
            set.remove(&order);
        }
        self.publish(&pod.node);
    }
}

/// Every signal the engine feeds.
#[derive(Clone, Copy)]
pub struct Board {
    /// The masters by name.
    pub masters: Keyed<SmolStr, MasterView>,
    /// The workers by name.
    pub workers: Keyed<SmolStr, WorkerView>,
    /// The pods by uid.
    pub pods: Keyed<PodId, PodView>,
    /// The other objects.
    pub objects: Keyed<ObjectId, ObjectView>,
    /// The messages in flight.
    pub flights: Slots,
    /// The load balancer.
    pub balancer: RwSignal<BalancerView>,
    /// Links that are cut.
    pub cuts: RwSignal<Vec<Cut>>,
    /// What the last step did: whom it concerns, …
    pub step: RwSignal<StepView>,
    /// … and what is told of it, which is another more often.
    pub deed: RwSignal<Option<Deed>>,
    /// Where in time the page is.
    pub clock: RwSignal<ClockView>,
    /// Whether time runs: of the clock, what most want to know.
    pub playing: RwSignal<bool>,
    /// Whether the steps of a story are the unit of time.
    pub by_steps: RwSignal<bool>,
    /// The history as lanes.
    pub lanes: RwSignal<Arc<LanesView>>,
    /// The branches.
    pub branches: RwSignal<Vec<BranchView>>,
    /// What is otherwise on another branch, while two are compared.
    pub comparison: RwSignal<Option<Arc<Comparison>>>,
    /// What is inspected.
    pub inspector: RwSignal<Option<Arc<InspectorView>>>,
    /// The Raft bench, while it is looked at, but for the election timers, …
    pub raft: RwSignal<Arc<RaftView>>,
    /// The network, while it is looked at.
    pub network: RwSignal<Arc<NetworkView>>,
    /// … which are others with every frame: how much of each has passed, in percent.
    pub timers: RwSignal<Vec<Option<u8>>>,
    /// The visible part of the record.
    pub stream: RwSignal<StreamWindow>,
    /// The lines of the terminal, each with a number that never changes.
    pub lines: RwSignal<Vec<(u64, Line)>>,
    /// Whether a program runs in the terminal.
    pub busy: RwSignal<bool>,
    /// The prompt of the program in a container that reads its next line, if one does.
    pub in_container: RwSignal<Option<String>>,
    /// The prompt of the machine to which the person is logged in, if they are.
    pub prompt: RwSignal<Option<String>>,
    /// What a line of the terminal can become, as was asked last.
    pub completion: RwSignal<Completion>,
    /// What is wrong with which file.
    pub diagnostics: RwSignal<BTreeMap<SmolStr, Vec<Diagnostic>>>,
    /// The library of examples.
    pub examples: RwSignal<Vec<ExampleGroup>>,
    /// The seed of the cluster.
    pub seed: RwSignal<u64>,
    /// Counts every change of the picture, for what must look at all of it.
    pub revision: RwSignal<u64>,
    /// The whole picture, for menus and for what is spoken.
    pub picture: StoredValue<Picture>,
    by_node: StoredValue<ByNode>,
    next_line: StoredValue<u64>,
}

impl Board {
    /// Whether a command is followed.
    pub fn follows(&self) -> bool {
        self.inspector.with(|view| view.as_ref().is_some_and(|view| view.story.is_some()))
    }

    /// An empty board.
    pub fn new() -> Self {
        Self {
            masters: Keyed::sorted(|a, b| natural(a, b)),
            workers: Keyed::sorted(|a, b| natural(a, b)),
            pods: Keyed::new(),
            objects: Keyed::new(),
            flights: Slots::new(),
            balancer: RwSignal::new(BalancerView::default()),
            cuts: RwSignal::new(Vec::new()),
            step: RwSignal::new(StepView::default()),
            deed: RwSignal::new(None),
            clock: RwSignal::new(ClockView::default()),
            playing: RwSignal::new(false),
            by_steps: RwSignal::new(false),
            lanes: RwSignal::new(Arc::default()),
            branches: RwSignal::new(Vec::new()),
            comparison: RwSignal::new(None),
            inspector: RwSignal::new(None),
            raft: RwSignal::new(Arc::default()),
            network: RwSignal::new(Arc::default()),
            timers: RwSignal::new(Vec::new()),
            stream: RwSignal::new(StreamWindow::default()),
            lines: RwSignal::new(Vec::new()),
            busy: RwSignal::new(false),
            in_container: RwSignal::new(None),
            prompt: RwSignal::new(None),
            completion: RwSignal::new(Completion::default()),
            diagnostics: RwSignal::new(BTreeMap::new()),
            examples: RwSignal::new(Vec::new()),
            seed: RwSignal::new(0),
            revision: RwSignal::new(0),
            picture: StoredValue::new(Picture::default()),
            by_node: StoredValue::new(ByNode::default()),
            next_line: StoredValue::new(0),
        }
    }

    /// The pods of a node in their order, or those without one.
    pub fn pods_of(self, node: Option<SmolStr>) -> ArcRwSignal<Vec<PodId>> {
        let list = self.by_node.try_update_value(|by_node| by_node.list(&node));
        list.unwrap_or_else(|| ArcRwSignal::new(Vec::new()))
    }

    /// Takes one change. What the page itself must act on (files to open, notices) is given back.
    pub fn apply(self, change: Change) -> Option<Change> {
        match change {
            Change::Picture(change) => self.draw(change),
            Change::Flights(flights) => self.flights.fly(flights),
            Change::Step(mut step) => {
                set_if_new(self.deed, step.deed.take());
                set_if_new(self.step, step);
            }
            Change::Clock(clock) => {
                set_if_new(self.playing, clock.playing);
                set_if_new(self.clock, clock);
                self.count_time();
            }
            Change::Lanes(lanes) => self.lanes.set(lanes),
            Change::Branches(branches) => set_if_new(self.branches, branches),
            Change::Comparison(comparison) => set_if_new(self.comparison, comparison),
            Change::Inspector(inspector) => {
                set_if_new(self.inspector, inspector);
                self.count_time();
            }
            Change::Raft(raft) => {
                let mut raft = Arc::unwrap_or_clone(raft);
                let timers = raft.members.iter_mut().map(|member| member.timer_percent.take());
                set_if_new(self.timers, timers.collect());
                set_if_new(self.raft, raft.into());
            }
            Change::Network(network) => set_if_new(self.network, network),
            Change::Stream(window) => set_if_new(self.stream, window),
            Change::Console(change) => self.print(change),
            Change::Diagnostics(file, found) => self.diagnostics.update(|all| {
                all.insert(file, found);
            }),
            Change::Examples(examples) => self.examples.set(examples),
            Change::Seed(seed) => self.seed.set(seed),
            other @ (Change::Open(_) | Change::Opened(_) | Change::Notice(_)) => {
                return Some(other);
            }
        }
        None
    }

    /// Finds out whether the steps of a story are the unit of time.
    fn count_time(self) {
        let by_steps = self.clock.with_untracked(|clock| clock.grain == Grain::Beat)
            && self.inspector.with_untracked(|view| {
                let story = view.as_ref().and_then(|view| view.story.as_ref());
                story.is_some_and(|story| !story.steps.is_empty())
            });
        set_if_new(self.by_steps, by_steps);
    }

    fn draw(self, change: PictureChange) {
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
            PictureChange::Balancer(view) => self.balancer.set(view),
            PictureChange::Cuts(cuts) => self.cuts.set(cuts),
        }
    }

    fn put_pod(self, view: PodView) {
        let old = self.pods.cell(&view.id).map(|cell| cell.get_untracked());
        let stays = old.as_ref().is_some_and(|old| old.node == view.node);
        self.pods.put(view.id.clone(), view.clone());
        if stays {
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

    fn print(self, change: ConsoleChange) {
        match change {
            ConsoleChange::Busy(busy) => self.busy.set(busy),
            ConsoleChange::LoggedIn(prompt) => self.prompt.set(prompt),
            ConsoleChange::InContainer(prompt) => self.in_container.set(prompt),
            ConsoleChange::Completion(completion) => self.completion.set(completion),
            ConsoleChange::Clear => self.lines.update(Vec::clear),
            ConsoleChange::Lines(new) => {
                let mut number = self.next_line.get_value();
                self.lines.update(|lines| {
                    for line in new {
                        lines.push((number, line));
                        number += 1;
                    }
                    let excess = lines.len().saturating_sub(LINES_MAX);
                    lines.drain(..excess);
                });
                self.next_line.set_value(number);
            }
        }
    }
}

/// Sets a signal only when its value is another one, so that nothing runs for nothing.
pub fn set_if_new<S, T>(signal: S, value: T)
where
    S: WithUntracked<Value = T> + Set<Value = T>,
    T: PartialEq,
{
    if signal.with_untracked(|old| *old != value) {
        signal.set(value);
    }
}
