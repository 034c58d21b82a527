//! The object tree: all objects by namespace and owner reference, with pods as leaves.

use std::collections::BTreeSet;

use leptos::prelude::*;

use super::text::{Message, StateIcon, label, t};
use super::widgets::treegrid::{Cells, RowKey};
use super::widgets::{Empty, TreeGrid};
use crate::context::{Context, context};
use crate::derived::memo;
use orrery_i18n::{chrome, cluster, dashboards, panels};
use orrery_view::object::{Leaf, NodeKey, tree_rows};
use orrery_view::pod::{PodId, PodView};
use orrery_view::rollout::color;
use orrery_view::subject::{ObjectId, Subject};

const HEADERS: &[Message] = &[
    &cluster::COLUMN_NAME,
    &cluster::COLUMN_READY,
    &cluster::COLUMN_STATUS,
    &dashboards::COLUMN_NODE,
    &dashboards::COLUMN_IP,
];

#[component]
pub fn Objects() -> impl IntoView {
    let cx: Context = context();
    // Cluster-scoped objects start collapsed: the list is long and rarely needed.
    let closed = RwSignal::new(BTreeSet::from([NodeKey::Namespace("".into())]));
    let leaves = memo(move || leaves(cx));
    let rows = memo(move || {
        let closed: Vec<NodeKey> = closed.get().into_iter().collect();
        leaves.with(|leaves| tree_rows(leaves, &closed))
    });
    view! {
        <section class="objects" aria-label=t(&panels::OBJECTS_TREE)>
            <Show
                when=move || rows.with(|rows| !rows.is_empty())
                fallback=move || view! {
                    <Empty
                        icon="tree"
                        title=label(&panels::OBJECTS_EMPTY)
                        hint=label(&chrome::EMPTY_CLUSTER_HINT)
                    />
                }
            >
                <TreeGrid label=&panels::OBJECTS_TREE headers=HEADERS rows=rows closed=closed/>
            </Show>
        </section>
    }
}

/// Returns every object in the tree. Tracks additions and removals, but not status changes.
fn leaves(cx: Context) -> Vec<Leaf> {
    let objects = cx.store.objects;
    let pods = cx.store.pods;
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

impl RowKey for NodeKey {
    fn id(&self) -> String {
        self.text()
    }

    fn subject(&self, cx: Context) -> Option<(Subject, String)> {
        match self {
            NodeKey::Namespace(_) => None,
            NodeKey::Object(id) => Some((id.clone().into(), id.name.to_string())),
            NodeKey::Pod(id) => {
                let pod = cx.store.pods.cell(id)?.get_untracked();
                Some((pod.subject(), pod.name.to_string()))
            }
        }
    }

    fn cells(&self, cx: Context) -> Cells {
        match self {
            NodeKey::Namespace(name) => namespace_cells(cx, name.to_string()),
            NodeKey::Object(id) => object_cells(cx, id),
            NodeKey::Pod(id) => pod_cells(cx, id),
        }
    }
}

fn namespace_cells(cx: Context, name: String) -> Cells {
    let shown = move || match name.as_str() {
        "" => panels::CLUSTER_SCOPE[cx.lang.get()].to_string(),
        name => name.to_string(),
    };
    Cells {
        name: view! { <strong class="objects__space">{shown}</strong> }.into_any(),
        rest: [(); 4].map(IntoAny::into_any).into(),
    }
}

fn object_cells(cx: Context, id: &ObjectId) -> Cells {
    let Some(cell) = cx.store.objects.cell(id).map(RwSignal::from) else {
        return Cells { name: ().into_any(), rest: Vec::new() };
    };
    let kind = id.kind.to_string();
    let name = id.name.to_string();
    let slot = cell.with_untracked(|object| object.slot);
    let style = slot.map(|slot| format!("--owner:var(--owner-{slot})"));
    // A zero-width space lets a comma-separated list wrap.
    let note = move || cell.with(|object| object.note.replace(',', ",\u{200b}"));
    let meter = move || {
        cell.with(|object| object.ready).map(|(ready, desired)| {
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

fn pod_cells(cx: Context, id: &PodId) -> Cells {
    let Some(cell) = cx.store.pods.cell(id).map(RwSignal::from) else {
        return Cells { name: ().into_any(), rest: Vec::new() };
    };
    let (name, slot) = cell.with_untracked(|pod| (pod.name.to_string(), pod.owner.slot));
    let field = |read: fn(&PodView) -> String| {
        view! { <span class="mono">{move || cell.with(read)}</span> }.into_any()
    };
    let ready = field(|pod| format!("{}/{}", pod.ready.0, pod.ready.1));
    let node = field(|pod| pod.node.clone().unwrap_or_default().to_string());
    let ip = field(|pod| pod.ip.to_string());
    let state = Signal::derive(move || cell.with(|pod| pod.look));
    let text = move || cell.with(|pod| pod.status.to_string());
    let status =
        view! { <span class="with-look"><StateIcon state=state/><span>{text}</span></span> };
    let id = id.clone();
    let style = move || {
        let shade = cx.store.rollouts.with(|it| it.revision(&id)).map_or(0, |it| it.shade);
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
        rest: vec![ready, status.into_any(), node, ip],
    }
}
