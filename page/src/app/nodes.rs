//! The nodes below a small application, each with its pods and the kubelet's probes.

use leptos::prelude::*;
use smol_str::SmolStr;

use super::AppContext;
use super::diagram::Scene;
use super::{node_case, wires};
use crate::context::context;
use crate::derived::{distinct, memo};
use crate::map::keyboard;
use crate::pod_card::{KubeletProbe, PodCard};
use orrery_ui_model::intent::Intent;
use orrery_view::app::nodes::{NodesInput, NodesLayout};
use orrery_view::focus::{Focus, Part};
use orrery_view::format::count;
use orrery_view::geometry::Rect;
use orrery_view::map::seats;
use orrery_view::pod::{PodId, PodView};
use orrery_view::pod_card::{CardSize, Needs, PodTraffic};
use orrery_view::traffic::BackendView;

/// The most workers that are drawn whether or not they have pods.
const EMPTY_NODES_MAX: usize = 6;
/// The most pods on a node that show their containers without being asked to.
const CARDS_MAX: usize = 2;
/// The most places on a node that are kept for pods that are only wanted.
const SHARE_MAX: usize = 50;

/// A node with its places for pods.
type Slots = (SmolStr, Vec<Option<PodId>>);

/// Which pod stands where. It is empty while the nodes are not drawn.
#[derive(Clone, Copy)]
pub(super) struct Placement {
    nodes: Memo<Vec<Slots>>,
    /// The deleted pods that are still drawn.
    gone: ReadSignal<Vec<PodView>>,
    pub layout: Memo<NodesLayout>,
}

/// Returns the nodes to draw, each with the user's pods.
fn pods_by_node(cx: AppContext, gone: &[PodView]) -> Vec<(SmolStr, Vec<PodId>)> {
    let store = cx.store;
    let with_pods = |name: SmolStr| {
        let mut pods = store.pods_of(Some(name.clone())).get();
        pods.retain(|id| {
            store.pods.cell(id).is_some_and(|it| !it.with_untracked(PodView::is_system))
        });
        for pod in gone.iter().filter(|pod| pod.node.as_ref() == Some(&name)) {
            if !pods.contains(&pod.id) {
                pods.push(pod.id.clone());
            }
        }
        (name, pods)
    };
    let mut workers = store.workers.keys();
    store.focus.with(|focus| workers.retain(|name| focus.shows_node(name)));
    let shows_empty = workers.len() <= EMPTY_NODES_MAX;
    let workers = workers.into_iter().map(with_pods).filter(|it| shows_empty || !it.1.is_empty());
    let masters = store.masters.keys().into_iter().map(with_pods).filter(|it| !it.1.is_empty());
    workers.chain(masters).collect()
}

fn pods_in(nodes: &[Slots]) -> Vec<PodId> {
    nodes.iter().flat_map(|(_, slots)| slots.iter().flatten().cloned()).collect()
}

/// Returns whether one of `pods` is known to have a probe that is drawn.
fn has_probe(cx: AppContext, pods: &[PodId]) -> bool {
    let focus = cx.store.focus.get();
    pods.iter().filter_map(|id| cx.store.pod_cards.get(id)).any(|pod| {
        let mut probes = pod.containers.iter().flat_map(|it| &it.probes);
        probes.any(|probe| focus.shows(Part::of_probe(probe.kind)))
    })
}

/// Returns whether a probe matters more than the width that "In endpoints" needs.
fn needs_probe(focus: &Focus) -> bool {
    focus.asks_for_probe()
        && (!focus.highlights(Part::Endpoints) || focus.highlights(Part::Readiness))
}

impl Placement {
    /// Places the nodes in `area`, while there is one.
    pub(super) fn new(cx: AppContext, area: Memo<Option<Rect>>) -> Self {
        let store = cx.store;
        let gone = distinct(move || {
            store.traffic.stream.with(|it| Some(it.as_ref()?.gone.clone())).unwrap_or_default()
        });
        let wanted = distinct(move || {
            store.app.with(|app| {
                app.cards.iter().filter_map(|it| it.ready).map(|it| it.1).sum::<usize>()
            })
        });
        let needs_cards =
            move || store.mode.has_lesson() || store.focus.with(|it| it.asks_for_cards());
        let nodes = Memo::new(move |before: Option<&Vec<Slots>>| {
            if area.get().is_none() {
                return Vec::new();
            }
            let before = before.map_or(&[][..], Vec::as_slice);
            let nodes = pods_by_node(cx, &gone.get());
            let most = nodes.iter().map(|(_, pods)| pods.len()).max().unwrap_or(0);
            // The cards keep their size while a rollout's extra pods come and go.
            let is_rolling = store.rollouts.with(|it| !it.in_progress.is_empty());
            let held = before.first().filter(|_| is_rolling).map_or(0, |it| it.1.len());
            let share = wanted.get().div_ceil(nodes.len().max(1)).min(SHARE_MAX);
            // Brief cards make room for all of those at once.
            let is_doubled = is_rolling && most > CARDS_MAX.max(share) && !needs_cards();
            let planned = if is_doubled { (2 * share).min(SHARE_MAX) } else { share };
            let place = |(name, pods): (SmolStr, Vec<PodId>)| {
                let earlier = before.iter().find(|it| it.0 == name).map_or(&[][..], |it| &it.1[..]);
                (name, seats::assign(earlier, &pods, most.max(held).max(planned)))
            };
            nodes.into_iter().map(place).collect()
        });
        let has_probes = distinct(move || has_probe(cx, &nodes.with(|all| pods_in(all))));
        let layout = memo(move || {
            let nodes = nodes.get();
            let cells = pods_in(&nodes).into_iter().filter_map(|id| store.pods.cell(&id));
            let containers = cells.map(|cell| cell.with_untracked(|pod| pod.ready.1)).max();
            let slots = nodes.first().map_or(0, |it| it.1.len());
            NodesLayout::new(&NodesInput {
                area: area.get().unwrap_or_default(),
                nodes: nodes.len(),
                slots,
                needs: Needs { containers: containers.unwrap_or(1).into(), has_traffic: true },
                has_probes: has_probes.get(),
                asks_for_probe: store.focus.with(needs_probe),
                is_brief: slots > CARDS_MAX && !needs_cards(),
                has_meters: store.focus.with(|it| it.asks_for(Part::Meters)),
            })
        });
        Self { nodes, gone, layout }
    }

    pub(super) fn pods(self) -> Vec<PodId> {
        self.nodes.with(|all| pods_in(all))
    }

    /// Returns the index of a pod's node, and its slot there.
    pub(super) fn place(self, pod: &PodId) -> Option<(usize, usize)> {
        self.nodes.with(|nodes| {
            nodes.iter().enumerate().find_map(|(node, (_, slots))| {
                Some((node, slots.iter().position(|it| it.as_ref() == Some(pod))?))
            })
        })
    }
}

#[component]
pub(super) fn Nodes(scene: Scene) -> impl IntoView {
    let cx: AppContext = context();
    let Placement { nodes, layout, .. } = scene.placement;
    let needs_details = memo(move || {
        let is_asked = cx.store.focus.with(|it| it.asks_for_probe() || !it.highlighted.is_empty());
        is_asked || layout.with(|it| it.grid.size.needs_details())
    });
    Effect::new(move || {
        let is_wanted = needs_details.get();
        untrack(|| cx.send(Intent::PodCards(is_wanted)));
    });
    on_cleanup(move || cx.send(Intent::PodCards(false)));
    let names =
        memo(move || nodes.with(|all| all.iter().map(|it| it.0.clone()).collect::<Vec<_>>()));
    view! {
        <For
            each=move || names.get()
            key=|name| name.clone()
            children=move |name| node(cx, scene, name)
        />
        {wires::all(cx, scene)}
    }
}

fn node(cx: AppContext, scene: Scene, name: SmolStr) -> AnyView {
    let Placement { nodes, layout, .. } = scene.placement;
    let own = name.clone();
    let at = memo(move || nodes.with(|all| all.iter().position(|it| it.0 == own)));
    let style = memo(move || {
        let at = at.get()?;
        layout.with(|it| it.nodes.get(at).map(Rect::style))
    });
    let pods = memo(move || {
        at.get().and_then(|at| nodes.with(|all| all.get(at..=at).map(pods_in))).unwrap_or_default()
    });
    let probe_bounds = memo(move || {
        layout
            .with(|it| (it.grid.has_probe && !it.grid.has_probe_for_each()).then(|| it.probe(None)))
    });
    view! {
        <div
            class="app-node"
            style=move || style.get().unwrap_or_default()
            role="group"
            aria-label=name.to_string()
            data-node=name.to_string()
            on:keydown=move |event| keyboard::handle(cx.to(), &event)
        >
            {node_case::all(cx, &name, pods)}
            <For each=move || pods.get() key=PodId::clone children=move |id| pod(cx, scene, id)/>
            {probe(pods, probe_bounds)}
        </div>
    }
    .into_any()
}

/// Renders the kubelet's probe of `pods` while it has bounds.
fn probe(pods: Memo<Vec<PodId>>, bounds: Memo<Option<Rect>>) -> AnyView {
    let style = move || bounds.get().unwrap_or_default().style();
    view! {
        <Show when=move || bounds.get().is_some()>
            <div class="app-node__probe" style=style><KubeletProbe pods=pods/></div>
        </Show>
    }
    .into_any()
}

/// Returns a memo of a pod, which outlives the pod's deletion.
fn pod_memo(cx: AppContext, placement: Placement, id: PodId) -> Option<Memo<PodView>> {
    let current = move || {
        let gone = placement.gone.with(|all| all.iter().find(|it| it.id == id).cloned());
        gone.or_else(|| cx.store.pods.cell(&id).map(|it| it.get()))
    };
    let first = untrack(&current)?;
    Some(Memo::new(move |last: Option<&PodView>| {
        current().unwrap_or_else(|| last.unwrap_or(&first).clone())
    }))
}

fn pod(cx: AppContext, scene: Scene, id: PodId) -> Option<AnyView> {
    let layout = scene.placement.layout;
    let pod = pod_memo(cx, scene.placement, id.clone())?;
    let own = id.clone();
    let slot = memo(move || scene.placement.place(&own).map_or(0, |(_, slot)| slot));
    let bounds = memo(move || {
        let slot = slot.get();
        layout.with(|it| it.pod(slot))
    });
    let probe_bounds = memo(move || {
        let slot = slot.get();
        layout.with(|it| it.grid.has_probe_for_each().then(|| it.probe(Some(slot))))
    });
    let probed = vec![id.clone()];
    let size = distinct(move || layout.with(|it| it.grid.size));
    let traffic = distinct(move || {
        cx.store.traffic.stream.with(|stream| {
            let BackendView { answered, failed, is_endpoint, .. } =
                *stream.as_ref()?.backend(&id)?;
            Some(PodTraffic { answered, failed, is_endpoint })
        })
    });
    // A cube has no line for its counts.
    let failed = move || {
        let traffic = traffic.get().filter(|it| it.failed > 0 && size.get() == CardSize::Tile)?;
        Some(format!("×{}", count(traffic.failed)))
    };
    let view = view! {
        <div class="app-node__pod" style=move || bounds.get().style() data-failed=failed>
            <PodCard pod=pod size=size traffic=traffic/>
        </div>
        {probe(memo(move || probed.clone()), probe_bounds)}
    };
    Some(view.into_any())
}
