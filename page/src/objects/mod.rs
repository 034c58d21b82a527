//! The object tree: all objects by namespace and owner reference, with pods as leaves.

use std::collections::BTreeSet;

use leptos::prelude::*;
use web_sys::MouseEvent;

use super::page::{Page, page};
use super::text::{StateIcon, label, t};
use super::widgets::treegrid::{Cells, RowDelegate};
use super::widgets::{Empty, TreeGrid};
use crate::actions::open_context_menu;
use crate::derived::memo;
use orrery_i18n::Lang;
use orrery_view::object::{Leaf, NodeKey, tree_rows};
use orrery_view::pod::{PodId, PodView};
use orrery_view::rollout::color;
use orrery_view::subject::{ObjectId, Subject};

#[component]
pub fn Objects() -> impl IntoView {
    let page = page();
    // Cluster-scoped objects start collapsed: the list is long and rarely needed.
    let closed = RwSignal::new(BTreeSet::from([NodeKey::Namespace("".into())]));
    let leaves = memo(move || leaves(page));
    let rows = memo(move || {
        let closed: Vec<NodeKey> = closed.get().into_iter().collect();
        leaves.with(|leaves| tree_rows(leaves, &closed))
    });
    let toggle = move |key: NodeKey| {
        closed.update(|closed| {
            if !closed.remove(&key) {
                closed.insert(key);
            }
        });
    };
    let select = move |key: NodeKey| match subject_of(page, &key) {
        Some((subject, _)) => page.select(subject),
        None => toggle(key),
    };
    let menu = move |(key, event): (NodeKey, MouseEvent)| {
        if let Some((subject, name)) = subject_of(page, &key) {
            open_context_menu(page, &event, &subject, &name);
        }
    };
    let delegate = RowDelegate {
        id: NodeKey::text,
        cells,
        selected,
        on_toggle: Callback::new(toggle),
        on_select: Callback::new(select),
        has_menu: |key| !matches!(key, NodeKey::Namespace(_)),
        on_menu: Callback::new(menu),
    };
    view! {
        <section class="objects" aria-label=t(Lang::objects_tree)>
            <Show
                when=move || rows.with(|rows| !rows.is_empty())
                fallback=move || view! {
                    <Empty
                        icon="tree"
                        title=label(Lang::objects_empty)
                        hint=label(Lang::empty_cluster_hint)
                    />
                }
            >
                <TreeGrid
                    label=label(Lang::objects_tree)
                    headers=vec![
                        label(Lang::column_name),
                        label(Lang::column_ready),
                        label(Lang::column_status),
                        label(Lang::column_node),
                        label(Lang::column_ip),
                    ]
                    rows=Signal::from(rows)
                    delegate=delegate
                />
            </Show>
        </section>
    }
}

/// Returns every object in the tree. Tracks additions and removals, but not status changes.
fn leaves(page: Page) -> Vec<Leaf> {
    let (objects, pods) = (page.store.objects, page.store.pods);
    let object = |id: ObjectId| {
        let owner = objects.cell(&id)?.with_untracked(|object| object.owner.clone());
        Some(Leaf { key: NodeKey::Object(id.clone()), id, owner })
    };
    let pod = |id: PodId| {
        let (object, owner) =
            pods.cell(&id)?.with_untracked(|pod| (pod.object(), pod.controller.clone()));
        Some(Leaf { key: NodeKey::Pod(id), id: object, owner })
    };
    let objects = objects.keys().into_iter().filter_map(object);
    objects.chain(pods.keys().into_iter().filter_map(pod)).collect()
}

fn subject_of(page: Page, key: &NodeKey) -> Option<(Subject, String)> {
    match key {
        NodeKey::Namespace(_) => None,
        NodeKey::Object(id) => Some((id.clone().into(), id.name.to_string())),
        NodeKey::Pod(id) => {
            let pod = page.store.pods.cell(id)?.get_untracked();
            Some((pod.subject(), pod.name.to_string()))
        }
    }
}

fn selected(key: &NodeKey) -> Signal<bool> {
    let page = page();
    let subject = subject_of(page, key).map(|(subject, _)| subject);
    Signal::derive(move || subject.is_some() && page.selected.get() == subject)
}

fn cells(key: &NodeKey) -> Cells {
    let page = page();
    match key {
        NodeKey::Namespace(name) => {
            let name = name.to_string();
            let shown = move || match name.as_str() {
                "" => page.lang.get().cluster_scope().to_string(),
                name => name.to_string(),
            };
            Cells {
                name: view! { <strong class="objects__space">{shown}</strong> }.into_any(),
                rest: [(); 4].map(IntoAny::into_any).into(),
            }
        }
        NodeKey::Object(id) => object_cells(page, id),
        NodeKey::Pod(id) => pod_cells(page, id),
    }
}

fn object_cells(page: Page, id: &ObjectId) -> Cells {
    let Some(cell) = page.store.objects.cell(id) else {
        return Cells { name: ().into_any(), rest: Vec::new() };
    };
    let (kind, name) = (id.kind.to_string(), id.name.to_string());
    let slot = cell.with_untracked(|object| object.slot);
    let style = slot.map(|slot| format!("--owner:var(--owner-{slot})"));
    let ready = {
        let cell = cell.clone();
        move || cell.with(|object| object.ready)
    };
    // A zero-width space lets a comma-separated list wrap.
    let note = move || cell.with(|object| object.note.replace(',', ",\u{200b}"));
    let meter = move || {
        ready().map(|(ready, desired)| {
            let percent = f64::from(ready) * 100.0 / f64::from(desired.max(1));
            view! {
                <span class="meter">
                    <span class="meter__bar"><span style=format!("width:{:.0}%", percent.min(100.0))></span></span>
                    <span class="mono">{format!("{ready}/{desired}")}</span>
                </span>
            }
        })
    };
    Cells {
        name: view! {
            <span class="objects__name" class:owned=slot.is_some() style=style>
                <span class="mono">{name}</span>
                <span class="objects__kind">{kind}</span>
            </span>
        }
        .into_any(),
        rest: vec![
            meter.into_any(),
            view! { <span class="mono dim">{note}</span> }.into_any(),
            ().into_any(),
            ().into_any(),
        ],
    }
}

fn pod_cells(page: Page, id: &PodId) -> Cells {
    let Some(cell) = page.store.pods.cell(id) else {
        return Cells { name: ().into_any(), rest: Vec::new() };
    };
    let (name, slot) = cell.with_untracked(|pod| (pod.name.to_string(), pod.owner.slot));
    let field = |read: fn(&PodView) -> String| {
        let cell = cell.clone();
        view! { <span class="mono">{move || cell.with(read)}</span> }.into_any()
    };
    let ready = field(|pod| format!("{}/{}", pod.ready.0, pod.ready.1));
    let node = field(|pod| pod.node.clone().unwrap_or_default().to_string());
    let ip = field(|pod| pod.ip.to_string());
    let state_cell = cell.clone();
    let state = Signal::derive(move || state_cell.with(|pod| pod.look));
    let status = move || cell.with(|pod| pod.status.to_string());
    let id = id.clone();
    let style = move || {
        let shade = page.store.rollouts.with(|it| it.revision(&id)).map_or(0, |it| it.shade);
        format!("--owner:var(--owner-{})", color(slot, shade))
    };
    Cells {
        name: view! {
            <span class="objects__name owned" style=style>
                <span class="mono">{name}</span>
                <span class="objects__kind">"Pod"</span>
            </span>
        }
        .into_any(),
        rest: vec![
            ready,
            view! {
                <span class="with-look">
                    <StateIcon state=state/>
                    <span>{status}</span>
                </span>
            }
            .into_any(),
            node,
            ip,
        ],
    }
}
