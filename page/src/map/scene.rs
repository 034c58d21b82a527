//! What the parts of one map share. These values change rarely, and each has many readers.

use leptos::prelude::*;
use smol_str::SmolStr;

use super::MapContext;
use crate::derived::{distinct, memo};
use crate::store::ViewStore;
use orrery_view::flight::Flight;
use orrery_view::focus::{Focus, Part};
use orrery_view::geometry::roving::MapKey;
use orrery_view::map::floor::Detail;
use orrery_view::map::seats::Demand;
use orrery_view::map::wire::Wire;
use orrery_view::map::{Form, columns, masters};
use orrery_view::node::{MasterView, WorkerView};
use orrery_view::pod::{PodId, PodView};
use orrery_view::pod_card::Needs;
use orrery_view::subject::{Location, ObjectId, Subject};

/// The share of a node's CPU or memory from which its requests are shown, in percent.
const NOTABLE_REQUESTS: u64 = 70;

#[derive(Clone, Copy)]
pub(super) struct Scene {
    pub form: Memo<Form>,
    /// The masters, without the counters that change with every write.
    pub masters: ReadSignal<Vec<MasterView>>,
    /// The nodes below the control plane: the workers, and the masters that are drawn as nodes.
    pub nodes: Memo<Vec<SmolStr>>,
    pub columns: Memo<usize>,
    pub is_unfolded: RwSignal<bool>,
    /// Whether the masters' picture takes the map's place.
    pub shows_machines: Memo<bool>,
    /// Whether a story is open in which something travels.
    pub has_story: Memo<bool>,
    /// The number of seats on every node.
    pub seats: ReadSignal<usize>,
    pub detail: ReadSignal<Detail>,
    /// Whether no pod is wanted or present.
    pub is_empty: ReadSignal<bool>,
    pub has_meters: ReadSignal<bool>,
    /// The messages in flight, with their wires.
    pub messages: ReadSignal<Vec<(Wire, Flight)>>,
}

impl Scene {
    pub(super) fn new(cx: super::MapContext, size: RwSignal<(f64, f64)>, is_still: bool) -> Self {
        let store = cx.store;
        let masters = distinct(move || steady_masters(store));
        // A figure keeps its picture, also when its reader has repaired every master.
        let is_kept = move || {
            crate::player::detour::is_under_way(cx.to()) && cx.map.shows_machines.get_untracked()
        };
        let is_needed = distinct(move || {
            !is_still && (is_kept() || masters.with(|it| needs_masters(store, it)))
        });
        let is_unfolded = RwSignal::new(is_needed.get_untracked());
        Effect::new(move || is_unfolded.set(is_needed.get()));
        let shows_machines = memo(move || {
            let is_wanted =
                is_unfolded.get() && store.focus.with(|it| it.shows(Part::ControlPlane));
            store.machines.with(|it| it.as_ref().is_some_and(|it| is_wanted || it.entry.is_some()))
        });
        let nodes = memo(move || nodes(store, is_still, is_unfolded.get()));
        let columns = memo(move || columns(nodes.with(Vec::len), size.get().0));
        let has_cards = memo(move || store.focus.with(Focus::asks_for_cards));
        let form = memo(move || {
            let (width, height) = size.get();
            if is_still {
                Form::Marks
            } else if store.focus.with(|it| it.shows(Part::ControlPlane)) {
                Form::choose(width, height, has_cards.get() || nodes.with(Vec::len) > columns.get())
            } else {
                Form::Objects
            }
        });
        let has_story = memo(move || {
            store.story.with(|it| it.iter().flat_map(|it| &it.steps).any(|it| !it.beats.is_empty()))
        });

        let workloads = memo(move || workloads(store));
        let wanted = memo(move || wanted(store, workloads.get(), &nodes.get()));
        let demand = memo(move || Demand {
            wanted: wanted.with(|all| all.iter().sum()),
            largest: wanted.with(|all| all.iter().copied().max().unwrap_or(0)),
            nodes: nodes.with(Vec::len),
            fullest: nodes.get().iter().map(|it| pods_on(store, it).len()).max().unwrap_or(0),
            is_rolling: store.rollouts.with(|it| !it.in_progress.is_empty()),
            has_cards: has_cards.get(),
        });
        let seats = Memo::new(move |before| demand.get().seats(before.copied().unwrap_or(0)));
        let detail = distinct(move || match has_cards.get() {
            true => cards(store, &nodes.get()),
            false if wanted.with(Vec::len) > 1 => Detail::Names,
            false => Detail::Cubes,
        });
        Self {
            form,
            masters,
            nodes,
            columns,
            is_unfolded,
            shows_machines,
            has_story,
            seats: distinct(move || seats.get()),
            detail,
            is_empty: distinct(move || wanted.with(Vec::is_empty)),
            has_meters: distinct(move || has_meters(store)),
            messages: distinct(move || messages(store)),
        }
    }
}

fn nodes(store: ViewStore, is_still: bool, is_unfolded: bool) -> Vec<SmolStr> {
    let mut workers = store.workers.keys();
    let mut masters = store.masters.keys();
    if workers.is_empty() {
        return masters;
    }
    store.focus.with(|focus| workers.retain(|name| focus.shows_node(name)));
    // A zone's nodes stand together, inside its frame.
    orrery_view::order::sort_by_key(&mut workers, |it| super::zones::zone_of(store, it));
    let is_drawn = !is_still && store.focus.with(|it| it.shows(Part::ControlPlane));
    let is_alone = masters.len() == 1;
    masters
        .retain(|name| is_drawn && (is_alone && is_unfolded || !pods_on(store, name).is_empty()));
    [masters, workers].concat()
}

fn steady_masters(store: ViewStore) -> Vec<MasterView> {
    let cells = store.masters.keys().into_iter().filter_map(|name| store.masters.cell(&name));
    let mut all: Vec<MasterView> = cells.map(|cell| cell.get()).collect();
    for master in &mut all {
        master.apiserver = master.apiserver.and(Some(0));
        master.as_worker = None;
        if let Some(etcd) = &mut master.etcd {
            etcd.commit = 0;
        }
    }
    all
}

/// Returns whether one of several masters is unwell, or a story or a lesson's step is about one.
fn needs_masters(store: ViewStore, all: &[MasterView]) -> bool {
    let steps = store.story.get().filter(|it| it.subject.is_story());
    if let Some(story) = steps.filter(|it| it.steps.iter().any(|it| !it.beats.is_empty())) {
        return story.steps.iter().any(|it| it.story().is_some_and(|it| it.is_of_masters));
    }
    // A stopped component whose replicas are all stopped is shown in its place.
    let is_unwell =
        |it: &MasterView| all.len() > 1 && store.cuts.with(|cuts| masters::differs(it, all, cuts));
    let has_odd_member = store.machines.get().is_some_and(|it| it.plane.has_odd_member());
    let is_subject =
        |it: &MasterView| store.step.with(|step| step.changed.contains(&Subject::node(&it.name)));
    store.focus.with(|it| it.highlights(Part::ControlPlane))
        || (has_odd_member || all.iter().any(is_unwell)) && !store.clock.with(|clock| clock.booting)
        || store.mode.has_lesson() && !store.playing.get() && all.iter().any(is_subject)
}

/// Returns the user's workloads, with the number of pods that each wants.
fn workloads(store: ViewStore) -> Vec<(ObjectId, usize)> {
    let with_count = |id: &ObjectId| {
        let (_, wanted) = store.objects.cell(id)?.with(|it| it.slot.and(it.ready))?;
        Some((id.clone(), wanted as usize))
    };
    store
        .objects
        .with_keys(|ids| ids.iter().filter(|id| !id.is_system()).filter_map(with_count).collect())
}

/// Returns the number of pods of each owner: those that it wants, or else those that it has.
fn wanted(store: ViewStore, mut owners: Vec<(ObjectId, usize)>, nodes: &[SmolStr]) -> Vec<usize> {
    let workloads = owners.len();
    let pods = nodes.iter().flat_map(|node| pods_on(store, node));
    for cell in pods.filter_map(|id| store.pods.cell(&id)) {
        let owner = cell.with_untracked(|pod| pod.owner.id.clone());
        match owners.iter().position(|(id, _)| *id == owner) {
            Some(at) if at < workloads => {}
            Some(at) => owners[at].1 += 1,
            None => owners.push((owner, 1)),
        }
    }
    owners.into_iter().map(|(_, count)| count).collect()
}

fn cards(store: ViewStore, nodes: &[SmolStr]) -> Detail {
    let focus = store.focus.get();
    let pods: Vec<PodId> = nodes.iter().flat_map(|node| pods_on(store, node)).collect();
    let cells = pods.iter().filter_map(|id| store.pods.cell(id));
    let containers = cells.map(|it| it.with_untracked(|pod| pod.ready.1)).fold(1, u16::max);
    let has_probe = pods.iter().filter_map(|id| store.pod_cards.get(id)).any(|pod| {
        let mut probes = pod.containers.iter().flat_map(|it| &it.probes);
        probes.any(|it| focus.shows(Part::of_probe(it.kind)))
    });
    let needs = Needs { containers: containers.into(), has_traffic: false };
    Detail::Cards { needs, has_probe, asks_for_probe: focus.asks_for_probe() }
}

/// Returns whether the nodes' requests matter: a pod fits on none, or one is nearly full.
fn has_meters(store: ViewStore) -> bool {
    let is_refused =
        |id: &PodId| store.pods.cell(id).is_some_and(|it| it.with(|pod| !pod.message.is_empty()));
    let names = [store.workers.keys(), store.masters.keys()].concat();
    let mut workers = names.iter().filter_map(|name| worker(store, name));
    let matters = store.pods_of(None).with(|ids| ids.iter().any(is_refused))
        || workers.any(|it| it.cpu.percent().max(it.memory.percent()) >= NOTABLE_REQUESTS);
    store.focus.with(|it| it.asks_for(Part::Meters) || it.shows(Part::Meters) && matters)
}

fn messages(store: ViewStore) -> Vec<(Wire, Flight)> {
    let flights = store.flights.get().into_iter();
    flights.filter_map(|it| Some((Wire::between(&it.from, &it.to)?, it))).collect()
}

/// Returns a worker, or a master that is one too.
pub(super) fn worker(store: ViewStore, name: &SmolStr) -> Option<WorkerView> {
    match store.workers.cell(name) {
        Some(cell) => Some(cell.get()),
        None => store.masters.cell(name)?.with(|it| it.as_worker.as_deref().cloned()),
    }
}

/// Returns the pods on a node, except a master's static pods, which are drawn as its components.
pub(super) fn pods_on(store: ViewStore, node: &SmolStr) -> Vec<PodId> {
    let is_component = |pod: &PodView| pod.is_system() && pod.owner.id.kind == "Node";
    let mut pods = store.pods_of(Some(node.clone())).get();
    if store.masters.cell(node).is_some() {
        pods.retain(|id| store.pods.cell(id).is_some_and(|it| !it.with_untracked(is_component)));
    }
    pods
}

/// Returns whether a component takes part in the current step.
pub fn is_acting(cx: MapContext, component: Location) -> Memo<bool> {
    memo(move || cx.store.step.with(|step| step.parts.contains(&component)))
}

/// Returns whether the current step changed `subject`.
pub fn changed(cx: MapContext, subject: Subject) -> Memo<bool> {
    memo(move || cx.store.step.with(|step| step.changed.contains(&subject)))
}

/// Returns whether `subject` is selected.
pub fn is_selected(cx: MapContext, subject: Subject) -> Memo<bool> {
    memo(move || cx.selected.with(|selected| selected.as_ref() == Some(&subject)))
}

/// Returns the roving `tabindex` of a map item: only one item is reachable with Tab.
pub fn tab_stop(cx: MapContext, key: MapKey) -> impl Fn() -> &'static str + Send + Sync + 'static {
    let on = memo(move || cx.map.focus.with(|focus| focus.as_ref() == Some(&key)));
    move || if on.get() { "0" } else { "-1" }
}
