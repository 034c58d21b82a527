//! The picture of steady traffic: the Service, the nodes with their pods, and the requests between.

mod cards;
mod control_plane;
mod entry;
mod wires;

use leptos::html;
use leptos::prelude::*;
use smol_str::SmolStr;
use web_sys::KeyboardEvent;

pub use control_plane::ControlPlaneRow;

use super::shown::{self, Choices, NeedsDetails};
use crate::derived::{distinct, memo};
use crate::dom;
use crate::icons::Icon;
use crate::keys::{LocalAction, press};
use crate::page::{Page, page};
use crate::store::set_if_changed;
use crate::text::t;
use orrery_i18n::Lang;
use orrery_i18n::traffic::rules_title;
use orrery_ui_model::keys::Area;
use orrery_view::focus::Part;
use orrery_view::pod::{PodId, PodView};
use orrery_view::rollout::Revision;
use orrery_view::stage::layout::StageInput;
use orrery_view::stage::roving::{MapKey, Roving};
use orrery_view::subject::{Location, Subject};
use orrery_view::traffic::RouteView;
use orrery_view::traffic::layout::Layout;

/// The most workers that are drawn whether or not they have pods.
const EMPTY_NODES_MAX: usize = 6;

/// What the parts of the picture share.
#[derive(Clone, Copy)]
struct Picture {
    /// The nodes that are drawn, each with its pods.
    nodes: Memo<Vec<(SmolStr, Vec<PodId>)>>,
    /// The deleted pods that are still drawn.
    gone: ReadSignal<Vec<(PodView, Option<Revision>)>>,
    routes: ReadSignal<Vec<RouteView>>,
    layout: Memo<Layout>,
    choices: Choices,
}

impl Picture {
    fn new(page: Page, size: RwSignal<(f64, f64)>) -> Self {
        let store = page.store;
        let gone = distinct(move || {
            store
                .traffic
                .stream
                .with(|it| it.as_ref().map(|it| it.gone.clone()))
                .unwrap_or_default()
        });
        let nodes = memo(move || {
            let with_pods = |name: SmolStr| {
                let stored = store.pods_of(Some(name.clone())).get();
                let cells = stored.iter().filter_map(|id| store.pods.cell(id));
                let mut pods: Vec<PodView> = cells.map(|it| it.get_untracked()).collect();
                // A deleted pod keeps its place.
                for pod in gone
                    .get()
                    .into_iter()
                    .map(|it| it.0)
                    .filter(|it| it.node.as_ref() == Some(&name) && !stored.contains(&it.id))
                {
                    let is_before =
                        |it: &PodView| (&it.owner.id, &it.name) < (&pod.owner.id, &pod.name);
                    pods.insert(pods.iter().take_while(|it| is_before(it)).count(), pod);
                }
                (
                    name,
                    pods.into_iter()
                        .filter(|it| !it.is_system())
                        .map(|it| it.id)
                        .collect::<Vec<_>>(),
                )
            };
            let shows_empty = shown::workers(page).len() <= EMPTY_NODES_MAX;
            let workers = shown::workers(page).into_iter().map(with_pods);
            let masters = shown::masters(page).into_iter().map(with_pods);
            let workers = workers.filter(|it| shows_empty || !it.1.is_empty());
            masters.filter(|it| !it.1.is_empty()).chain(workers).collect::<Vec<_>>()
        });
        let most =
            memo(move || nodes.with(|all| all.iter().map(|it| it.1.len()).max().unwrap_or(0)));
        let most = shown::held_in_rollout(page, most);
        let choices = Choices::new(page, true);
        let routes = distinct(move || {
            store.traffic.stream.with(|it| Some(it.as_ref()?.routes.clone())).unwrap_or_default()
        });
        let layout = memo(move || {
            let (width, height) = size.get();
            let input = StageInput {
                width,
                height,
                workers: nodes.with(Vec::len),
                name_letters: nodes.with(|all| all.iter().map(|it| it.0.len()).max().unwrap_or(0)),
                pods_most: most.get(),
                shown: choices.shown.get(),
                ..StageInput::default()
            };
            Layout::new(&input, routes.with(Vec::len))
        });
        let NeedsDetails(needs_details) = expect_context();
        Effect::new(move || {
            set_if_changed(needs_details, layout.with(|it| it.pods.needs_details()));
        });
        Self { nodes, gone, routes, layout, choices }
    }

    /// Returns the index of a pod's node, and its own index there.
    fn place(self, pod: &PodId) -> Option<(usize, usize)> {
        self.nodes.with(|nodes| {
            let within = |(node, (_, pods)): (usize, &(SmolStr, Vec<PodId>))| {
                Some((node, pods.iter().position(|id| id == pod)?))
            };
            nodes.iter().enumerate().find_map(within)
        })
    }

    fn roving(self) -> Roving {
        let row = |(node, pods): (SmolStr, Vec<PodId>)| {
            let parts = self.choices.parts(&node).into_iter();
            let mut row = vec![MapKey::Host(node.clone())];
            row.extend(parts.map(|part| MapKey::Part(node.clone(), part)));
            row.extend(pods.into_iter().map(MapKey::Pod));
            row
        };
        let rows = self.nodes.get().into_iter().map(row).collect();
        Roving { rows, columns: self.layout.with(|it| it.pods.columns) }
    }
}

/// The picture. Its nodes and pods are one tab stop, as on the map.
#[component]
pub fn TrafficPicture(is_expanded: RwSignal<bool>) -> impl IntoView {
    let page = page();
    let viewport: NodeRef<html::Div> = NodeRef::new();
    let size = RwSignal::new((704.0, 520.0));
    let picture = Picture::new(page, size);
    Effect::new(move || {
        if let Some(element) = viewport.get() {
            dom::on_resize(&element, move |width, height| _ = size.try_set((width, height)));
        }
    });
    Effect::new(move || {
        let (roving, focus) = (picture.roving(), page.map_focus.get_untracked());
        set_if_changed(page.map_focus, roving.settle(focus.as_ref()).cloned());
    });
    let on_key = move |event: KeyboardEvent| {
        press(page, Area::Map, &event, |local| handle_local_key(page, picture, local));
    };
    let style = move || picture.layout.with(|it| format!("height:{}px", it.height));
    view! {
        {entry::way(page)}
        <div class="stage__port" node_ref=viewport role="group" aria-label=t(Lang::traffic_picture)>
            <div class="flow" style=style>
                {hub(page, picture, is_expanded)}
                {entry::controller(page, picture)}
                {entry::routes(page, picture)}
                <div on:keydown=on_key>
                    <For
                        each=move || picture.nodes.get().into_iter().map(|it| it.0)
                        key=|name| name.clone()
                        children=move |name| cards::node(page, picture, name)
                    />
                </div>
                {wires::all(page, picture)}
            </div>
        </div>
    }
}

/// Renders the Service, between the pods that have no node and the state of the rules.
fn hub(page: Page, picture: Picture, is_expanded: RwSignal<bool>) -> AnyView {
    let stream = page.store.traffic.stream;
    let target = memo(move || stream.with(|it| Some(it.as_ref()?.target.clone())));
    let endpoints = memo(move || stream.with(|it| it.as_ref().map_or(0, |it| it.ready_endpoints)));
    let rules = memo(move || stream.with(|it| it.as_ref()?.rules.clone()));
    let (waiting, uncreated) = (page.store.pods_of(None), super::uncreated::workloads(page));
    let without_node = memo(move || {
        let refused = uncreated.get().into_iter().filter_map(|it| it.uncreated);
        waiting.with(Vec::len) + refused.map(|it| it.count as usize).sum::<usize>()
    });
    let waiting = move || {
        Some(without_node.get()).filter(|count| *count > 0).map(|count| view! {
            <button type="button" class="flow__chip flow__chip--warning" on:click=move |_| is_expanded.set(true)>
                {page.lang.get().pods_without_node(count)}
            </button>
        })
    };
    let rules = move || {
        let ((node, is_stale), lang) = (rules.get()?, page.lang.get());
        (is_stale || shown::shows(page, Part::KubeProxy)).then(|| {
            view! {
                <span class="flow__chip" class:flow__chip--warning=is_stale>
                    {is_stale.then(|| view! { <Icon name="warning"/> })}
                    <span>{rules_title(lang, &node)}</span>
                    <b>{if is_stale { lang.rules_differ() } else { lang.rules_in_sync() }}</b>
                </span>
            }
        })
    };
    let select = move |_| target.get_untracked().into_iter().for_each(|it| page.select(it.into()));
    view! {
        <div class="flow__hub" style=move || picture.layout.with(|it| format!("top:{}px", it.service_top))>
            <span>{waiting}</span>
            <button type="button" class="flow__service" on:click=select>
                <span>{move || target.get().map(|it| it.kind.to_string())}</span>" "
                <b>{move || target.get().map(|it| it.name.to_string())}</b>" "
                {entry::service_parts(page)}
                {move || picture.routes.with(Vec::is_empty).then(|| view! {
                    <small>{page.lang.get().ready_endpoints(endpoints.get())}</small>
                })}
            </button>
            <span>{rules}</span>
        </div>
    }
    .into_any()
}

fn handle_local_key(page: Page, picture: Picture, local: LocalAction) {
    let (roving, focus) = (untrack(|| picture.roving()), page.map_focus.get_untracked());
    let Some(now) = roving.settle(focus.as_ref()) else { return };
    match (local, now) {
        (LocalAction::Move(direction), _) => {
            roving.moved(now, direction).into_iter().for_each(|next| dom::focus(&next.dom_id()));
        }
        (LocalAction::Menu, MapKey::Host(name)) => {
            page.open_actions_at(&now.dom_id(), &Subject::node(name), name);
        }
        (LocalAction::Menu, MapKey::Pod(id)) => {
            if let Some(pod) = page.store.pods.cell(id).map(|it| it.get_untracked()) {
                page.open_actions_at(&now.dom_id(), &pod.subject(), &pod.name);
            }
        }
        (LocalAction::Menu, MapKey::Part(host, part)) => {
            let component = Location::part(host, *part);
            page.open_actions_at(&now.dom_id(), &component.clone().into(), &component.label());
        }
        (LocalAction::Menu, _) => {}
    }
}
