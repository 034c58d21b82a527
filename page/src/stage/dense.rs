//! Compact workers for large clusters: small cells with pod counts, or squares.

use leptos::prelude::*;
use smol_str::SmolStr;

use crate::derived::memo;
use crate::page::page;
use crate::text::StateIcon;
use orrery_view::node::{NodeCondition, Power, WorkerView};
use orrery_view::pod::{PodDisplayState, PodId};
use orrery_view::stage::Rect;
use orrery_view::stage::label::{LETTER_PX, host_name};
use orrery_view::stage::layout::WorkerForm;
use orrery_view::stage::roving::MapKey;
use orrery_view::subject::Subject;

use super::scene::{changed, is_selected, scene, tab_stop};

/// A worker drawn as a cell or a square.
#[component]
pub fn DenseWorker(name: SmolStr, form: WorkerForm) -> impl IntoView {
    let page = page();
    let scene = scene();
    let Some(cell) = page.store.workers.cell(&name) else {
        return ().into_any();
    };
    let rect = scene.card_rect(name.clone());
    let pods = page.store.pods_of(Some(name.clone()));
    let subject = Subject::node(&name);
    let key = MapKey::Host(name.clone());
    let focus = key.clone();
    let view = {
        let cell = cell.clone();
        memo(move || cell.with(|view| (view.power, view.condition, view.cpu.percent().min(100))))
    };
    let label = {
        let pods = pods.clone();
        move || {
            let (status, name) = cell.with(|view: &WorkerView| (view.status(), view.name.clone()));
            page.lang.get().worker_name(&name, status, pods.with(Vec::len))
        }
    };
    let tip = label.clone();
    let menu = {
        let (subject, name) = (subject.clone(), name.clone());
        move |event: web_sys::MouseEvent| page.open_context_menu(&event, &subject, &name)
    };
    let style = move || format!("{};--full:{}%", rect.get().style(), view.get().2);
    view! {
        <button
            type="button"
            id=key.dom_id()
            class=if form == WorkerForm::Cell { "cell" } else { "cell cell--square" }
            class:cell--selected=is_selected(page, subject.clone())
            class:cell--changed=changed(page, subject.clone())
            class:cell--off=move || view.get().0 == Power::Off
            class:cell--lost=move || view.get().1 != NodeCondition::Ready
            style=style
            tabindex=tab_stop(page, key)
            data-tip=tip
            on:focus=move |_| page.map_focus.set(Some(focus.clone()))
            on:click=move |_| page.select(subject.clone())
            on:contextmenu=menu
        >
            {(form == WorkerForm::Cell).then(|| {
                let state = Signal::derive(move || view.get().1.display_state());
                view! { <CellText name=name state=state pods=pods rect=rect/> }
            })}
            <span class="cell__bar"></span>
            <span class="unseen">", "{label}</span>
        </button>
    }
    .into_any()
}

/// A cell's contents: the worker's state, name and pod count.
#[component]
fn CellText(
    name: SmolStr,
    state: Signal<PodDisplayState>,
    pods: ArcRwSignal<Vec<PodId>>,
    /// The cell's bounds.
    rect: Memo<Rect>,
) -> impl IntoView {
    let page = page();
    let short = move || host_name(&name, rect.get().w - 34.0, LETTER_PX);
    let count = move || page.lang.get().pods_count(pods.with(Vec::len));
    view! {
        <span class="cell__head">
            <StateIcon state=state/>
            <span class="cell__name">{short}</span>
        </span>
        <span class="cell__pods">{count}</span>
    }
}
