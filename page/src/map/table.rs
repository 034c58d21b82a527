//! The Placement view as a table: nodes with their pods, with the same data and actions as the map.

use std::collections::BTreeSet;

use leptos::prelude::*;
use smol_str::SmolStr;
use web_sys::MouseEvent;

use crate::actions::open_context_menu;
use crate::derived::memo;
use crate::page::{Page, page};
use crate::text::{StateIcon, t};
use crate::widgets::TreeGrid;
use crate::widgets::treegrid::{Cells, RowDelegate};
use orrery_i18n::Lang;
use orrery_ui_model::component_status::{PartStatus, Tone};
use orrery_view::node::{Bar, Power, WorkerView, bytes, bytes_of, cores, cores_of};
use orrery_view::pod::{PodDisplayState, PodId};
use orrery_view::subject::{Part, Subject};
use orrery_view::treegrid::Row;

/// The key of a table row.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum RowKey {
    Unscheduled,
    Master(SmolStr),
    Worker(SmolStr),
    Pod(PodId),
}

impl RowKey {
    fn text(&self) -> String {
        match self {
            Self::Unscheduled => "unscheduled".to_string(),
            Self::Master(name) | Self::Worker(name) => format!("host-{name}"),
            Self::Pod(id) => format!("pod-{}", id.0),
        }
    }
}

#[component]
pub fn PlacementTable() -> impl IntoView {
    let page = page();
    let closed = RwSignal::new(BTreeSet::new());
    let rows = memo(move || rows(page, &closed.get()));
    let header = |text: fn(Lang) -> &'static str| {
        let text = t(text);
        Signal::derive(move || text().to_string())
    };
    let headers = vec![
        header(Lang::column_name),
        header(Lang::column_status),
        header(Lang::column_ready),
        header(Lang::column_restarts),
        header(Lang::column_ip),
        header(Lang::column_node),
        header(Lang::column_requests),
        header(Lang::column_owner),
    ];
    let toggle = move |key: RowKey| {
        closed.update(|closed| {
            if !closed.remove(&key) {
                closed.insert(key);
            }
        });
    };
    let select = move |key: RowKey| match subject_of(page, &key) {
        Some((subject, _)) => page.select(subject),
        None => toggle(key),
    };
    let menu = move |(key, event): (RowKey, MouseEvent)| {
        if let Some((subject, name)) = subject_of(page, &key) {
            open_context_menu(page, &event, &subject, &name);
        }
    };
    let delegate = RowDelegate {
        id: RowKey::text,
        cells,
        selected,
        on_toggle: Callback::new(toggle),
        on_select: Callback::new(select),
        has_menu: |key| *key != RowKey::Unscheduled,
        on_menu: Callback::new(menu),
    };
    view! {
        <div class="stage__table">
            <super::system_pods::SystemPodsToggle/>
            <super::uncreated::UncreatedList/>
            <TreeGrid
                label=header(Lang::panel_stage)
                headers=headers
                rows=Signal::from(rows)
                delegate=delegate
            />
        </div>
    }
}

fn rows(page: Page, closed: &BTreeSet<RowKey>) -> Vec<Row<RowKey>> {
    let store = page.store;
    let masters =
        store.masters.keys().into_iter().map(|name| (Some(name.clone()), RowKey::Master(name)));
    let workers =
        store.workers.keys().into_iter().map(|name| (Some(name.clone()), RowKey::Worker(name)));
    let groups: Vec<_> =
        std::iter::once((None, RowKey::Unscheduled)).chain(workers).chain(masters).collect();
    let count = groups.len();
    let mut rows = Vec::new();
    for (index, (node, key)) in groups.into_iter().enumerate() {
        let pods = store.pods_of(node).get();
        let open = (!pods.is_empty()).then(|| !closed.contains(&key));
        rows.push(Row { key, level: 1, open, place: (index + 1, count) });
        if open == Some(true) {
            let all = pods.len();
            rows.extend(pods.into_iter().enumerate().map(|(index, id)| Row {
                key: RowKey::Pod(id),
                level: 2,
                open: None,
                place: (index + 1, all),
            }));
        }
    }
    rows
}

fn subject_of(page: Page, key: &RowKey) -> Option<(Subject, String)> {
    match key {
        RowKey::Unscheduled => None,
        RowKey::Master(name) | RowKey::Worker(name) => {
            Some((Subject::node(name), name.to_string()))
        }
        RowKey::Pod(id) => {
            let pod = page.store.pods.cell(id)?.get_untracked();
            Some((pod.subject(), pod.name.to_string()))
        }
    }
}

fn selected(key: &RowKey) -> Signal<bool> {
    let page = page();
    match subject_of(page, key) {
        Some((subject, _)) => super::scene::is_selected(page, subject).into(),
        None => Signal::stored(false),
    }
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

fn cells(key: &RowKey) -> Cells {
    let page = page();
    match key {
        RowKey::Unscheduled => {
            let list = page.store.pods_of(None);
            let count = move || page.lang.get().pods_count(list.with(Vec::len));
            Cells {
                name: view! { <strong>{t(Lang::unscheduled)}</strong> }.into_any(),
                rest: [text(count)].into_iter().chain(empty_cells(6)).collect(),
            }
        }
        RowKey::Master(name) => master_cells(page, name),
        RowKey::Worker(name) => worker_cells(page, name),
        RowKey::Pod(id) => pod_cells(page, id),
    }
}

fn master_cells(page: Page, name: &SmolStr) -> Cells {
    let shown = name.to_string();
    let status = page.store.masters.cell(name).map(|cell| {
        text(move || {
            cell.with(|view| {
                let etcd = PartStatus::of_master(view, Part::Etcd, page.lang.get());
                format!("{}, etcd {}", view.condition.label(), etcd.state)
            })
        })
    });
    Cells {
        name: view! { <strong class="mono">{shown}</strong> }.into_any(),
        rest: [status.unwrap_or_else(empty_cell)].into_iter().chain(empty_cells(6)).collect(),
    }
}

fn worker_cells(page: Page, name: &SmolStr) -> Cells {
    let shown = name.to_string();
    let Some(cell) = page.store.workers.cell(name) else {
        return Cells { name: empty_cell(), rest: Vec::new() };
    };
    let list = page.store.pods_of(Some(name.clone()));
    let status = cell.clone();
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
            text(move || status.with(|view| worker_status(view, page.lang.get()))),
            text(move || page.lang.get().pods_count(list.with(Vec::len))),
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
        _ if view.power != Power::On => status += &format!(", {}", lang.power(view.power)),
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

fn pod_cells(page: Page, id: &PodId) -> Cells {
    let Some(cell) = page.store.pods.cell(id) else {
        return Cells { name: empty_cell(), rest: Vec::new() };
    };
    let (name, owner, slot) =
        cell.with_untracked(|pod| (pod.name.to_string(), pod.owner.id.slash(), pod.owner.slot));
    let field = |read: fn(&orrery_view::pod::PodView) -> String| {
        let cell = cell.clone();
        text(move || cell.with(read))
    };
    let state_cell = cell.clone();
    let state: Signal<PodDisplayState> = Signal::derive(move || state_cell.with(|pod| pod.look));
    let status_cell = cell.clone();
    let status = view! {
        <span class="with-look">
            <StateIcon state=state/>
            {move || status_cell.with(|pod| pod.status.to_string())}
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
