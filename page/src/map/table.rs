//! The map as a table: nodes with their pods, with the same data and actions as the map.

use std::collections::BTreeSet;

use leptos::prelude::*;
use smol_str::SmolStr;

use super::MapContext;
use crate::context::Context;
use crate::context::context;
use crate::derived::memo;
use crate::text::{Message, StateIcon, t};
use crate::widgets::TreeGrid;
use crate::widgets::treegrid::{Cells, RowKey};
use orrery_i18n::{Lang, chrome, cluster, dashboards};
use orrery_ui_model::component_status::{PartStatus, Tone};
use orrery_view::node::{Bar, Power, WorkerView, bytes, bytes_of, cores, cores_of};
use orrery_view::pod::{PodId, PodView};
use orrery_view::subject::{Part, Subject};
use orrery_view::treegrid::Row;

const HEADERS: &[Message] = &[
    &cluster::COLUMN_NAME,
    &cluster::COLUMN_STATUS,
    &cluster::COLUMN_READY,
    &cluster::COLUMN_RESTARTS,
    &dashboards::COLUMN_IP,
    &dashboards::COLUMN_NODE,
    &cluster::COLUMN_REQUESTS,
    &cluster::COLUMN_OWNER,
];

/// The key of a table row.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Key {
    Unscheduled,
    Master(SmolStr),
    Worker(SmolStr),
    Pod(PodId),
}

impl RowKey for Key {
    fn id(&self) -> String {
        match self {
            Self::Unscheduled => "unscheduled".to_string(),
            Self::Master(name) | Self::Worker(name) => format!("host-{name}"),
            Self::Pod(id) => format!("pod-{}", id.0),
        }
    }

    fn subject(&self, cx: Context) -> Option<(Subject, String)> {
        match self {
            Self::Unscheduled => None,
            Self::Master(name) | Self::Worker(name) => {
                Some((Subject::node(name), name.to_string()))
            }
            Self::Pod(id) => {
                let pod = cx.store.pods.cell(id)?.get_untracked();
                Some((pod.subject(), pod.name.to_string()))
            }
        }
    }

    fn cells(&self, cx: Context) -> Cells {
        match self {
            Self::Unscheduled => unscheduled_cells(cx.to()),
            Self::Master(name) => master_cells(cx.to(), name),
            Self::Worker(name) => worker_cells(cx.to(), name),
            Self::Pod(id) => pod_cells(cx.to(), id),
        }
    }
}

#[component]
pub fn MapTable() -> impl IntoView {
    let cx: MapContext = context();
    let closed = RwSignal::new(BTreeSet::new());
    let rows = memo(move || rows(cx, &closed.get()));
    view! {
        <div class="map-view__table">
            <super::system_pods::SystemPodsToggle/>
            <super::uncreated::UncreatedList/>
            <TreeGrid label=&chrome::PANEL_MAP headers=HEADERS rows=rows closed=closed/>
        </div>
    }
}

fn rows(cx: MapContext, closed: &BTreeSet<Key>) -> Vec<Row<Key>> {
    let store = cx.store;
    let masters =
        store.masters.keys().into_iter().map(|name| (Some(name.clone()), Key::Master(name)));
    let workers =
        store.workers.keys().into_iter().map(|name| (Some(name.clone()), Key::Worker(name)));
    let groups: Vec<_> =
        std::iter::once((None, Key::Unscheduled)).chain(workers).chain(masters).collect();
    let count = groups.len();
    let mut rows = Vec::new();
    for (index, (node, key)) in groups.into_iter().enumerate() {
        let pods = store.pods_of(node).get();
        let open = (!pods.is_empty()).then(|| !closed.contains(&key));
        rows.push(Row { key, level: 1, open, place: (index + 1, count) });
        if open == Some(true) {
            let all = pods.len();
            rows.extend(pods.into_iter().enumerate().map(|(index, id)| Row {
                key: Key::Pod(id),
                level: 2,
                open: None,
                place: (index + 1, all),
            }));
        }
    }
    rows
}

fn text(value: impl Fn() -> String + Send + Sync + 'static) -> AnyView {
    view! { <span>{value}</span> }.into_any()
}

fn empty_cell() -> AnyView {
    view! { <span class="dim">"–"</span> }.into_any()
}

fn empty_cells(count: usize) -> impl Iterator<Item = AnyView> {
    std::iter::repeat_with(empty_cell).take(count)
}

fn unscheduled_cells(cx: MapContext) -> Cells {
    let list = cx.store.pods_of(None);
    let count = move || cluster::pods_count(list.with(Vec::len)).text(cx.lang.get());
    Cells {
        name: view! { <strong>{t(&cluster::UNSCHEDULED)}</strong> }.into_any(),
        rest: [text(count)].into_iter().chain(empty_cells(6)).collect(),
    }
}

fn master_cells(cx: MapContext, name: &SmolStr) -> Cells {
    let shown = name.to_string();
    let status = cx.store.masters.cell(name).map(|cell| {
        text(move || {
            cell.with(|view| {
                let etcd = PartStatus::of_master(view, Part::Etcd, cx.lang.get());
                format!("{}, etcd {}", view.condition.label(), etcd.state)
            })
        })
    });
    Cells {
        name: view! { <strong class="mono">{shown}</strong> }.into_any(),
        rest: [status.unwrap_or_else(empty_cell)].into_iter().chain(empty_cells(6)).collect(),
    }
}

fn worker_cells(cx: MapContext, name: &SmolStr) -> Cells {
    let shown = name.to_string();
    let Some(cell) = cx.store.workers.cell(name).map(RwSignal::from) else {
        return Cells { name: empty_cell(), rest: Vec::new() };
    };
    let list = cx.store.pods_of(Some(name.clone()));
    let requests = move || {
        let pair = |cpu: &Bar, memory: &Bar| {
            let cpu = cores_of(cpu.used(), cpu.capacity);
            format!("{cpu}, {}", bytes_of(memory.used(), memory.capacity))
        };
        cell.with(|view| pair(&view.cpu, &view.memory))
    };
    Cells {
        name: view! { <strong class="mono">{shown}</strong> }.into_any(),
        rest: vec![
            text(move || cell.with(|view| worker_status(view, cx.lang.get()))),
            text(move || cluster::pods_count(list.with(Vec::len)).text(cx.lang.get())),
            empty_cell(),
            empty_cell(),
            empty_cell(),
            text(requests),
            empty_cell(),
        ],
    }
}

/// Returns a worker's status, followed by whatever is not running on it.
pub fn worker_status(view: &WorkerView, lang: Lang) -> String {
    let mut status = view.status().to_string();
    match &view.components {
        _ if view.power != Power::On => {
            status += &format!(", {}", cluster::power(view.power)[lang])
        }
        Some(components) => {
            let all = Part::WORKER.map(|part| PartStatus::of_worker(components, part, lang));
            for part in all.iter().filter(|part| part.tone != Tone::Running) {
                status += &format!(", {} {}", part.name, part.state);
            }
        }
        None => {}
    }
    status
}

fn pod_cells(cx: MapContext, id: &PodId) -> Cells {
    let Some(cell) = cx.store.pods.cell(id).map(RwSignal::from) else {
        return Cells { name: empty_cell(), rest: Vec::new() };
    };
    let (name, owner, slot) =
        cell.with_untracked(|pod| (pod.name.to_string(), pod.owner.id.slash(), pod.owner.slot));
    let field = |read: fn(&PodView) -> String| text(move || cell.with(read));
    let state = Signal::derive(move || cell.with(|pod| pod.look));
    let status = view! {
        <span class="with-look">
            <StateIcon state=state/>
            {move || cell.with(|pod| pod.status.to_string())}
        </span>
    };
    let style = format!("--owner:var(--owner-{slot})");
    Cells {
        name: view! { <span class="owned mono" style=style>{name}</span> }.into_any(),
        rest: vec![
            status.into_any(),
            field(|pod| format!("{}/{}", pod.ready.0, pod.ready.1)),
            field(|pod| pod.restarts.to_string()),
            field(|pod| if pod.ip.is_empty() { "<none>" } else { &pod.ip }.to_string()),
            field(|pod| pod.node.as_deref().unwrap_or("<none>").to_string()),
            field(|pod| format!("{}, {}", cores(pod.cpu_milli), bytes(pod.memory_bytes))),
            view! { <span class="mono">{owner}</span> }.into_any(),
        ],
    }
}
