//! A worker's card: its status, resource requests and pods.

use leptos::prelude::*;
use smol_str::SmolStr;

use crate::derived::memo;
use crate::icons::Icon;
use crate::page::{Page, page};
use crate::text::{StateIcon, t};
use orrery_view::i18n::Lang;
use orrery_view::node::{Bar, NodeCondition, Power, WorkerView, bytes_of, cores_of};
use orrery_view::pod::{PodId, count_states, top_states};
use orrery_view::stage::Rect;
use orrery_view::stage::label::{HEAD_LETTER_PX, LETTER_PX, host_name};
use orrery_view::stage::roving::MapKey;
use orrery_view::stage::tiles::TileSize;
use orrery_view::subject::{Location, ObjectId, Part, Subject};

use super::more::MoreButton;
use super::pod::Pod;
use super::scene::{changed, is_acting, is_selected, scene, tab_stop};
use super::step_badge::MapStepBadge;

/// The width below which a card uses its compact form.
const NARROW_PX: f64 = 150.0;

#[component]
pub fn Worker(name: SmolStr) -> impl IntoView {
    let page = page();
    let scene = scene();
    let Some(cell) = page.store.workers.cell(&name) else {
        return ().into_any();
    };
    let card = scene.worker_rect(name.clone());
    let subject = Subject::node(&name);
    let is_changed = changed(page, subject.clone());
    let selected = is_selected(page, subject.clone());
    let acting = is_acting(page, Location::part(&name, Part::Kubelet));
    let state = {
        let cell = cell.clone();
        memo(move || cell.with(|view| (view.power, view.condition)))
    };
    let menu = {
        let (subject, name) = (subject.clone(), name.clone());
        move |event: web_sys::MouseEvent| page.open_context_menu(&event, &subject, &name)
    };
    let label = {
        let (cell, list) = (cell.clone(), page.store.pods_of(Some(name.clone())));
        move || {
            let status = cell.with(|view| view.status());
            let name = cell.with(|view| view.name.clone());
            page.lang.get().worker_name(&name, status, list.with(Vec::len))
        }
    };
    view! {
        <div
            class="card worker"
            class:card--selected=selected
            class:card--changed=is_changed
            class:card--acting=acting
            class:card--off=move || state.get().0 == Power::Off
            class:card--lost=move || state.get().1 != NodeCondition::Ready
            class:worker--narrow=move || card.get().w < NARROW_PX
            style=move || card.get().style()
            role="group"
            aria-label=label
            on:contextmenu=menu
        >
            <WorkerHeader name=name.clone() cell=cell.clone() subject=subject card=card/>
            <Bars cell=cell/>
            <MapStepBadge components=vec![Location::part(&name, Part::Kubelet)]/>
            <Pods name=name/>
        </div>
    }
    .into_any()
}

#[component]
fn WorkerHeader(
    name: SmolStr,
    cell: ArcRwSignal<WorkerView>,
    /// The subject that a click selects.
    subject: Subject,
    /// The card's bounds.
    card: Memo<Rect>,
) -> impl IntoView {
    let page = page();
    let key = MapKey::Host(name.clone());
    let focus = key.clone();
    let shown = {
        let name = name.clone();
        move || {
            // Leave space for the status and the menu button.
            let width = card.get().w;
            if width < NARROW_PX {
                host_name(&name, width - 68.0, LETTER_PX)
            } else {
                host_name(&name, width - 118.0, HEAD_LETTER_PX)
            }
        }
    };
    let (tip, full) = (name.to_string(), name.to_string());
    let more = (subject.clone(), name.to_string(), format!("more-{name}"));
    view! {
        <button
            type="button"
            id=key.dom_id()
            class="card__head"
            tabindex=tab_stop(page, key)
            data-tip=tip
            on:focus=move |_| page.map_focus.set(Some(focus.clone()))
            on:click=move |_| page.select(subject.clone())
        >
            <span class="card__name">{shown}</span>
            <WorkerState cell=cell/>
            <span class="unseen">", "{full}</span>
        </button>
        <MoreButton subject=more.0 name=more.1 id=more.2 class="card__more"/>
    }
}

/// The Node's condition as the cluster sees it, next to the machine's actual power state.
#[component]
fn WorkerState(cell: ArcRwSignal<WorkerView>) -> impl IntoView {
    let state = memo(move || cell.with(|view| (view.power, view.condition, view.cordoned)));
    let display = Signal::derive(move || state.get().1.display_state());
    view! {
        <span class="worker__state">
            <Show when=move || state.get().0 != Power::On>
                <span class="badge badge--off">
                    <Icon name="power"/>
                    {t(Lang::power_off_short)}
                </span>
            </Show>
            <Show when=move || state.get().2>
                <span class="badge" data-tip="SchedulingDisabled"><Icon name="forbid"/></span>
            </Show>
            <StateIcon state=display/>
            <span class="worker__word">{move || state.get().1.label()}</span>
        </span>
    }
}

/// The worker's CPU and memory requests, by owner.
#[component]
fn Bars(cell: ArcRwSignal<WorkerView>) -> impl IntoView {
    let workload = move |pick: fn(&WorkerView) -> &Bar| {
        let cell = cell.clone();
        memo(move || cell.with(|view| pick(view).clone()))
    };
    let cpu = workload(|view| &view.cpu);
    let memory = workload(|view| &view.memory);
    view! {
        <div class="bars">
            <BarLine name="cpu" bar=cpu format_usage=cores_of/>
            <BarLine name="mem" bar=memory format_usage=bytes_of/>
        </div>
    }
}

#[component]
fn BarLine(
    /// The resource's label.
    name: &'static str,
    /// The requests and the capacity.
    bar: Memo<Bar>,
    /// Formats the requested amount and the capacity.
    format_usage: fn(u64, u64) -> String,
) -> impl IntoView {
    let page = page();
    let value = move || bar.with(|bar| format_usage(bar.used(), bar.capacity));
    let segments = move || {
        let segments = bar.with(Bar::segments).into_iter();
        segments
            .map(|segment| {
                let style = format!(
                    "left:{:.2}%;width:{:.2}%;background:var(--owner-{})",
                    segment.from_percent, segment.width_percent, segment.slot
                );
                view! { <span class="bars__piece" style=style></span> }
            })
            .collect_view()
    };
    let tip = move || format!("{name}: {}", page.lang.get().requested(&value()));
    view! {
        <span class="bars__name">{name}</span>
        <span class="bars__bar" data-tip=tip>{segments}</span>
        <span class="bars__value">{value}</span>
    }
}

/// The pods of a worker, as tiles or as counts.
#[component]
fn Pods(
    /// The worker's name.
    name: SmolStr,
) -> impl IntoView {
    let page = page();
    let scene = scene();
    let list = page.store.pods_of(Some(name.clone()));
    let counts = memo(move || scene.layout.with(|layout| layout.tile == TileSize::Count));
    let columns =
        move || scene.layout.with(|layout| format!("--columns:{}", layout.tile_columns()));
    view! {
        <div class="pods" style=columns>
            {move || if counts.get() {
                view! { <Counts name=name.clone() list=list.clone()/> }.into_any()
            } else {
                let list = list.clone();
                view! {
                    <For
                        each=move || list.get()
                        key=|id| id.clone()
                        children=|id| view! { <Pod id=id/> }
                    />
                }.into_any()
            }}
        </div>
    }
}

/// Returns the workloads that own `pods`, in order.
pub fn owners_on(page: Page, pods: &[PodId]) -> Vec<ObjectId> {
    let mut owners: Vec<ObjectId> = Vec::new();
    for id in pods {
        if let Some(cell) = page.store.pods.cell(id) {
            let owner = cell.with_untracked(|pod| pod.owner.id.clone());
            if owners.last() != Some(&owner) {
                owners.push(owner);
            }
        }
    }
    owners
}

/// One line per workload, with its pod counts by state.
#[component]
fn Counts(
    /// The worker's name.
    name: SmolStr,
    /// The worker's pods.
    list: ArcRwSignal<Vec<PodId>>,
) -> impl IntoView {
    let page = page();
    let owners = {
        let list = list.clone();
        memo(move || list.with(|ids| owners_on(page, ids)))
    };
    let line = move |owner: ObjectId| {
        let key = MapKey::Count(name.clone(), owner.clone());
        let focus = key.clone();
        let subject: Subject = owner.clone().into();
        let (list, workload) = (list.clone(), owner.clone());
        let pods = memo(move || {
            let cells = list.with(|ids| {
                ids.iter().filter_map(|id| page.store.pods.cell(id)).collect::<Vec<_>>()
            });
            let pods: Vec<_> = cells.into_iter().map(|cell| cell.get()).collect();
            let owned: Vec<_> = pods.into_iter().filter(|pod| pod.owner.id == workload).collect();
            let slot = owned.first().map_or(0, |pod| pod.owner.slot);
            (slot, top_states(&count_states(owned.iter()), 3))
        });
        view! {
            <button
                type="button"
                id=key.dom_id()
                class="count"
                style=move || format!("--owner:var(--owner-{})", pods.with(|pods| pods.0))
                tabindex=tab_stop(page, key)
                data-tip=owner.slash()
                on:focus=move |_| page.map_focus.set(Some(focus.clone()))
                on:click=move |_| page.select(subject.clone())
            >
                <span class="count__name">{owner.name.to_string()}</span>
                {move || pods.get().1.into_iter().map(|(state, count)| view! {
                    <span class="count__look"><StateIcon state=state/>{count}</span>
                }).collect_view()}
            </button>
        }
    };
    view! { <For each=move || owners.get() key=|owner| owner.clone() children=line/> }
}
