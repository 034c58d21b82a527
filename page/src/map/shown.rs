//! What the map and the picture of traffic show: which nodes, components, meters and probes.

use leptos::prelude::*;
use smol_str::SmolStr;

use crate::derived::distinct;
use crate::page::Page;
use orrery_view::focus;
use orrery_view::node::{ComponentState, Power};
use orrery_view::pod::{PodId, PodView};
use orrery_view::pod_card::Needs;
use orrery_view::stage::cards::{Components, Shown};
use orrery_view::subject::{Location, Part, Subject};

/// Whether the picture's cards are large enough to need their pods' details.
#[derive(Clone, Copy)]
pub struct NeedsDetails(pub RwSignal<bool>);

/// The choices of one picture. They change rarely, and each has many readers.
#[derive(Clone, Copy)]
pub struct Choices {
    pub shown: ReadSignal<Shown>,
    /// The components that are drawn on each worker.
    pub parts: ReadSignal<Vec<(SmolStr, Vec<Part>)>>,
}

impl Choices {
    pub fn new(page: Page, has_traffic: bool) -> Self {
        let store = page.store;
        let has_probes = distinct(move || has_probe(page, &worker_pods(page)));
        let involved = distinct(move || involved(page));
        let is_booting = distinct(move || store.clock.with(|clock| clock.booting));
        let parts = distinct(move || {
            let is_drawn = |host: &SmolStr, part: Part| {
                let named = focus_part(part);
                let is_asked = store.focus.with(|it| it.asks_for(named));
                let is_usual = match part {
                    Part::Kubelet => !has_traffic || is_asked && !has_probes.get(),
                    _ => is_asked,
                };
                let is_notable = involved.with(|all| all.contains(&Location::part(host, part)))
                    || !is_booting.get() && is_broken(page, host, part);
                state(page, host, part).is_some()
                    && (store.wants_components.get()
                        || shows(page, named) && (is_usual || is_notable))
            };
            let with_parts = |host: SmolStr| {
                let parts = Part::WORKER.into_iter().filter(|it| is_drawn(&host, *it)).collect();
                (host, parts)
            };
            workers(page).into_iter().map(with_parts).collect::<Vec<(SmolStr, Vec<Part>)>>()
        });
        let containers = distinct(move || {
            let cells = worker_pods(page).into_iter().filter_map(|id| store.pods.cell(&id));
            cells
                .map(|cell| usize::from(cell.with_untracked(|pod| pod.ready.1)))
                .fold(1, usize::max)
        });
        let shown = distinct(move || {
            let room = |(host, parts): &(SmolStr, Vec<Part>)| room_for(page, host, parts);
            Shown {
                cards: Some(Needs { containers: containers.get(), has_traffic }),
                has_probes: has_probes.get(),
                asks_for_probe: store.focus.with(focus::Focus::asks_for_probe),
                is_rolling: is_rolling(page),
                components: parts
                    .with(|all| all.iter().map(room).max())
                    .unwrap_or(Components::None),
                hides_bars: !shows_meters(page),
                hides_control_plane: !shows(page, focus::Part::ControlPlane),
            }
        });
        Self { shown, parts }
    }

    /// Returns the components that a worker shows if it has the room.
    pub fn parts(self, host: &str) -> Vec<Part> {
        self.parts
            .with(|all| Some(all.iter().find(|it| it.0 == host)?.1.clone()))
            .unwrap_or_default()
    }
}

pub fn shows(page: Page, part: focus::Part) -> bool {
    page.store.focus.with(|focus| focus.shows(part))
}

/// Returns the name by which a lesson asks for a component.
pub const fn focus_part(part: Part) -> focus::Part {
    match part {
        Part::Kubelet => focus::Part::Kubelet,
        Part::Runtime => focus::Part::Containerd,
        Part::Proxy => focus::Part::KubeProxy,
        _ => focus::Part::ControlPlane,
    }
}

/// Returns the masters that are drawn.
pub fn masters(page: Page) -> Vec<SmolStr> {
    if shows(page, focus::Part::ControlPlane) { page.store.masters.keys() } else { Vec::new() }
}

/// Returns the workers that are drawn.
pub fn workers(page: Page) -> Vec<SmolStr> {
    let mut names = page.store.workers.keys();
    page.store.focus.with(|focus| names.retain(|name| focus.shows_node(name)));
    names
}

/// Returns the number of the user's pods on the nodes that are not drawn.
pub fn hidden_pods(page: Page) -> usize {
    let store = page.store;
    let drawn = [masters(page), workers(page)].concat();
    let all = [store.masters.keys(), store.workers.keys()].concat();
    let hidden = all.into_iter().filter(|name| !drawn.contains(name));
    let pods = hidden.flat_map(|name| store.pods_of(Some(name)).get());
    pods.filter_map(|id| store.pods.cell(&id))
        .filter(|it| !it.with_untracked(PodView::is_system))
        .count()
}

/// Returns whether one of `pods` is known to have a probe that is drawn.
pub fn has_probe(page: Page, pods: &[PodId]) -> bool {
    let details = pods.iter().filter_map(|id| page.store.pod_details.get(id));
    let mut current = details.filter(|pod| pod.last_reported.is_none());
    current.any(|pod| {
        let mut probes = pod.containers.iter().flat_map(|it| &it.probes);
        probes.any(|it| shows(page, focus::Part::of_probe(it.kind)))
    })
}

/// Returns a memo of a number of pods that does not fall during a rollout, so that the cards keep
/// their size when its extra pods leave.
pub fn held_in_rollout(page: Page, count: Memo<usize>) -> Memo<usize> {
    Memo::new(move |before: Option<&usize>| {
        let held = if is_rolling(page) { before.copied().unwrap_or(0) } else { 0 };
        held.max(count.get())
    })
}

fn is_rolling(page: Page) -> bool {
    page.store.rollouts.with(|it| !it.in_progress.is_empty())
}

fn worker_pods(page: Page) -> Vec<PodId> {
    workers(page).into_iter().flat_map(|name| page.store.pods_of(Some(name)).get()).collect()
}

fn state(page: Page, host: &SmolStr, part: Part) -> Option<ComponentState> {
    page.store.workers.cell(host)?.with(|it| Some(it.components.as_ref()?.state(part)))
}

/// Returns whether a component fails on a machine that is on.
fn is_broken(page: Page, host: &SmolStr, part: Part) -> bool {
    use ComponentState::{Hidden, Running, Starting};
    !matches!(state(page, host, part), None | Some(Running | Starting | Hidden))
        && page.store.workers.cell(host).is_some_and(|it| it.with(|it| it.power == Power::On))
}

fn room_for(page: Page, host: &SmolStr, parts: &[Part]) -> Components {
    match parts {
        [] => Components::None,
        [Part::Kubelet] if state(page, host, Part::Kubelet) == Some(ComponentState::Running) => {
            Components::Kubelet
        }
        [_] => Components::One,
        _ => Components::All,
    }
}

/// Returns the components that are selected, or that act in the open trace or the lesson's step.
fn involved(page: Page) -> Vec<Location> {
    let store = page.store;
    let mut all = Vec::new();
    if let Some(Subject::Place(location)) = page.selected.get() {
        all.push(location);
    }
    if store.has_trace() {
        store.inspector.with(|view| {
            let steps = view.iter().flat_map(|it| &it.walkthrough).flat_map(|it| it.steps.iter());
            all.extend(steps.flat_map(|step| step.locations.iter().cloned()));
        });
    } else if store.has_walkthrough() {
        store.step.with(|step| all.extend(step.parts.iter().cloned()));
    }
    all
}

/// Returns whether the nodes show their requests, which explain a pod that fits on none.
fn shows_meters(page: Page) -> bool {
    let store = page.store;
    let is_refused =
        |id: &PodId| store.pods.cell(id).is_some_and(|it| it.with(|pod| !pod.message.is_empty()));
    let is_usual =
        !store.traffic.is_on.get() || store.pods_of(None).with(|ids| ids.iter().any(is_refused));
    store
        .focus
        .with(|it| it.asks_for(focus::Part::Meters) || it.shows(focus::Part::Meters) && is_usual)
}
