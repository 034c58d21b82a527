//! The New cluster dialog.
//!
//! A cluster is refused if its nodes, with 30 pods each, would need more than half of the device's
//! memory, or more than the browser reserves.

use js_sys::{Array, Function, Reflect};
use leptos::prelude::*;
use wasm_bindgen::{JsCast, JsValue};

use super::Workspace;
use crate::derived::memo;
use crate::dom;
use crate::text::{label, t};
use crate::widgets::segmented::{Choice, titled};
use crate::widgets::{Button, ButtonKind, Modal, Number, Segmented, number};
use orrery_i18n::{Texts, chrome, cluster, dashboards, overview, workspace};
use orrery_view::document::{NewCluster, PRESETS, Provisioning};

/// The master counts on offer.
const MASTERS: [u8; 3] = [1, 3, 5];
/// The worker sizes on offer, as CPUs and GiB of memory.
const SIZES: [(u32, u32); 3] = [(2, 4), (4, 8), (16, 64)];
/// The zone counts on offer.
const ZONES: [u8; 4] = [1, 2, 3, 5];

/// A kind of machines, with its label and its help text.
type MachineKind = (Provisioning, &'static Texts, &'static Texts);
const KINDS: [MachineKind; 4] = [
    (Provisioning::Kubeadm, &dashboards::MACHINES_READY, &dashboards::MACHINES_READY_HINT),
    (Provisioning::Cloud, &dashboards::MACHINES_CLOUD, &dashboards::MACHINES_CLOUD_HINT),
    (Provisioning::Empty, &dashboards::MACHINES_EMPTY, &dashboards::MACHINES_EMPTY_HINT),
    (Provisioning::Manual, &dashboards::MACHINES_MANUAL, &dashboards::MACHINES_BY_HAND_HINT),
];

/// The form for a new cluster: masters, workers, worker size, zones, network, machines and runtime.
#[component]
pub fn NewClusterDialog(workspace: Workspace) -> impl IntoView {
    let cx = workspace.cx;
    let masters = RwSignal::new(untrack(|| cx.store.masters.len()));
    let workers = RwSignal::new(untrack(|| cx.store.workers_count()) as u32);
    let [size, zones, network, kind, runtime] = [0, 1, 1, 0, 0].map(RwSignal::new);
    let close = move || cx.dialog.set(None);
    let has_stand_ins = memo(move || workers.get() > NewCluster::KUBELETS_MAX.into());
    let workers_max = workers_that_fit();
    let refusal = move || {
        let megabytes = workers.get() * NewCluster::WORKER_KILOBYTES / 1000;
        (workers.get() > workers_max)
            .then(|| overview::too_many_workers(megabytes, workers_max).text(cx.lang.get()))
    };
    let is_refused = Signal::derive(move || refusal().is_some());
    let create = move || {
        if !number::report_validity() || is_refused.get_untracked() {
            return;
        }
        let (cpu, memory) = SIZES[size.get_untracked()];
        let spec = NewCluster {
            masters: masters.get_untracked() as u8,
            workers: workers.get_untracked() as u16,
            cpu: cpu.to_string().into(),
            memory: format!("{memory}Gi").into(),
            zones: zones.get_untracked() as u8,
            has_network: network.get_untracked() == 1,
            seed: None,
            machines: KINDS[kind.get_untracked()].0,
            runtime: NewCluster::RUNTIMES[runtime.get_untracked()],
        };
        // Closing disposes the dialog's signals, so they are read first.
        close();
        workspace.new_cluster(spec);
    };
    let count = |number: u8| (usize::from(number), Signal::stored(number.to_string()));
    let sizes = (0..)
        .zip(SIZES)
        .map(|(at, (cpu, memory))| (at, Signal::stored(format!("{cpu} CPU, {memory} GiB"))));
    view! {
        <Modal title=label(&workspace::NEW_CLUSTER_TITLE)>
            {presets(workspace)}
            {line(titled("masters", &cluster::MENU_MASTERS, MASTERS.map(count).into(), masters))}
            <Number
                id="workers"
                label=label(&cluster::WORKERS)
                value=workers
                min=1
                max=NewCluster::WORKERS_MAX.into()
                on_enter=move |()| create()
            />
            {line(titled("size", &workspace::WORKER_SIZE, sizes.collect(), size))}
            {line(titled("zones", &workspace::ZONES, ZONES.map(count).into(), zones))}
            <KubeletRows rows=[network, kind, runtime] has_stand_ins=has_stand_ins/>
            <p class="dialog__error" role="alert">{refusal}</p>
            <p class="keys__note">{t(&workspace::NEW_CLUSTER_NOTE)}</p>
            <div class="dialog__foot">
                <Button on_click=move |_| close()>{t(&chrome::CANCEL)}</Button>
                <Button kind=ButtonKind::Primary disabled=is_refused on_click=move |_| create()>
                    {t(&workspace::NEW_CLUSTER_CREATE)}
                </Button>
            </div>
        </Modal>
    }
}

/// Renders a button for each preset, which opens that cluster at once.
fn presets(workspace: Workspace) -> AnyView {
    let button = move |(name, title): (&'static str, &'static str)| {
        let open = move |_| {
            workspace.cx.dialog.set(None);
            workspace.open_preset(name);
        };
        view! { <Button on_click=open>{title}</Button> }
    };
    view! {
        <div class="dialog__presets" role="group" aria-label=t(&workspace::PRESETS)>
            <span>{t(&workspace::PRESETS)}</span>
            {PRESETS.map(button)}
        </div>
    }
    .into_any()
}

/// Returns the number of workers whose cluster fits the memory that this tab can get: at most half
/// of the device's, and what the browser is willing to reserve.
fn workers_that_fit() -> u32 {
    // Safari and Firefox do not report the memory, and a phone gives a tab little of it.
    let assumed = if dom::media("(pointer: coarse)") { 1.0 } else { 8.0 };
    let device_gigabytes =
        dom::get(&window().navigator(), "deviceMemory").as_f64().unwrap_or(assumed);
    let most = (device_gigabytes * 500_000.0) as u32 / NewCluster::WORKER_KILOBYTES;
    let memory: Function = dom::get(&dom::get(&window(), "WebAssembly"), "Memory").unchecked_into();
    let can_reserve = |workers: &u32| {
        // The pages are never touched, so the probe uses no physical memory.
        let pages = JsValue::from(workers * NewCluster::WORKER_KILOBYTES / 64);
        Reflect::construct(&memory, &Array::of1(&dom::object(&[("initial", pages)]))).is_ok()
    };
    let sizes = [5000, 2500, 1000].map(|workers| most.min(workers));
    sizes.into_iter().find(can_reserve).unwrap_or(100)
}

/// The settings that only full kubelets have, or a note on the stand-ins that replace them.
#[component]
fn KubeletRows(
    /// The chosen pod network, kind of machines and runtime.
    rows: [RwSignal<usize>; 3],
    has_stand_ins: Memo<bool>,
) -> impl IntoView {
    let [network, kind, runtime] = rows;
    Effect::new(move || {
        if has_stand_ins.get() {
            rows.into_iter().zip([1, 0, 0]).for_each(|(row, default)| row.set(default));
        }
    });
    let kinds: Vec<Choice> = (KINDS.into_iter().enumerate())
        .map(|(value, (_, name, hint))| Choice { value, label: label(name), hint: label(hint) })
        .collect();
    let runtimes =
        (0..).zip(NewCluster::RUNTIMES.map(|it| Signal::stored(it.to_owned()))).collect();
    let networks = vec![
        (1, label(&workspace::POD_NETWORK_INSTALLED)),
        (0, label(&workspace::POD_NETWORK_MISSING)),
    ];
    view! {
        <div class="dialog__alternatives">
            <div aria-hidden=move || has_stand_ins.get().to_string()>
                {line(titled("network", &workspace::POD_NETWORK, networks, network))}
                <div class="dialog__stack">
                    <span>{t(&dashboards::MACHINES)}</span>
                    <Segmented
                        name="machines"
                        label=label(&dashboards::MACHINES)
                        choices=kinds
                        chosen=kind
                        on_choose=move |value| kind.set(value)
                        stacked=true
                    />
                </div>
                {line(titled("runtime", &dashboards::CONTAINER_RUNTIME, runtimes, runtime))}
            </div>
            <p class="keys__note" aria-hidden=move || (!has_stand_ins.get()).to_string()>
                {t(&overview::STAND_INS_HINT)}" "{t(&overview::NEW_CLUSTER_STAND_INS)}
            </p>
        </div>
    }
}

fn line(content: AnyView) -> AnyView {
    view! { <div class="dialog__line">{content}</div> }.into_any()
}
