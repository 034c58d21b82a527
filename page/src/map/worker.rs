//! A worker's card: its status, components, resource requests and pods.

use leptos::prelude::*;
use smol_str::SmolStr;

use crate::derived::memo;
use crate::page::page;
use orrery_i18n::focus as texts;
use orrery_view::focus::{Focus, Part};
use orrery_view::node::{Bar, NodeCondition, Power, WorkerView, bytes_of, cores_of};
use orrery_view::stage::Rect;
use orrery_view::stage::workers::BAR_H;
use orrery_view::subject::Subject;

use super::header::{Header, HostState};
use super::part::Parts;
use super::pods::Pods;
use super::scene::{changed, is_selected, scene};

#[component]
pub fn Worker(name: SmolStr) -> impl IntoView {
    let page = page();
    let scene = scene();
    let Some(cell) = page.store.workers.cell(&name) else {
        return ().into_any();
    };
    let card = scene.card_rect(name.clone());
    let subject = Subject::node(&name);
    let is_changed = changed(page, subject.clone());
    let selected = is_selected(page, subject.clone());
    let acting = {
        let name = name.clone();
        // The card lights up for whatever is not drawn on it.
        memo(move || {
            let part = page.store.step.with(|step| step.part_of(&name));
            part.is_some_and(|part| !scene.parts(page, &name).contains(&part))
        })
    };
    let state = {
        let cell = cell.clone();
        memo(move || {
            cell.with(|view| HostState {
                power: view.power,
                condition: Some(view.condition),
                cordoned: view.cordoned,
            })
        })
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
    let pods = page.store.pods_of(Some(name.clone()));
    let empty_note = move || {
        let is_blank = page.store.focus.with(Focus::is_limited) && pods.with(Vec::is_empty);
        is_blank.then(|| *page.lang.get().pick(&texts::EMPTY_NODE))
    };
    view! {
        <div
            class="card worker"
            data-empty=empty_note
            class:card--selected=selected
            class:card--changed=is_changed
            class:card--acting=acting
            class:card--off=move || state.get().power == Power::Off
            class:card--lost=move || state.get().condition != Some(NodeCondition::Ready)
            class:worker--cordoned=move || state.get().cordoned
            class:worker--narrow=move || scene.layout.with(|layout| layout.worker.is_narrow)
            style=move || card.get().style()
            role="group"
            aria-label=label
            on:contextmenu=menu
        >
            <Header name=name.clone() state=state card=card/>
            <Parts host=name.clone()/>
            <Labels cell=cell.clone()/>
            <Bars cell=cell rect=memo(move || scene.layout.with(|layout| layout.worker.bars))/>
            <Pods name=name/>
        </div>
    }
    .into_any()
}

/// The worker's zone and whether it is cordoned, on the edges of its card.
#[component]
fn Labels(cell: ArcRwSignal<WorkerView>) -> impl IntoView {
    let labels = memo(move || cell.with(|view| (view.zone.to_string(), view.cordoned)));
    move || {
        let (zone, cordoned) = labels.get();
        view! {
            {(!zone.is_empty()).then(|| view! { <span class="worker__zone">{zone}</span> })}
            {cordoned.then(|| view! { <span class="worker__cordon">"SchedulingDisabled"</span> })}
        }
    }
}

/// The worker's CPU and memory requests, by owner.
#[component]
pub fn Bars(cell: ArcRwSignal<WorkerView>, rect: Memo<Option<Rect>>) -> impl IntoView {
    let workload = move |pick: fn(&WorkerView) -> &Bar| {
        let cell = cell.clone();
        memo(move || cell.with(|view| pick(view).clone()))
    };
    let cpu = workload(|view| &view.cpu);
    let memory = workload(|view| &view.memory);
    let focus = page().store.focus;
    view! {
        <div
            class="bars"
            class:cited=move || focus.with(|it| it.highlights(Part::Meters))
            class:bars--line=move || rect.get().is_some_and(|rect| rect.h <= BAR_H)
            style=move || rect.get().map_or("display:none".to_string(), |rect| rect.style())
        >
            <BarLine name="cpu" bar=cpu format_usage=cores_of/>
            <BarLine name="mem" bar=memory format_usage=bytes_of/>
        </div>
    }
}

#[component]
pub fn BarLine(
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
