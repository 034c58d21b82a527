//! The workers' heading and the map's legend: each workload with its color, as a button to select
//! it or open its actions.

use leptos::prelude::*;

use crate::derived::memo;
use crate::page::page;
use crate::text::{StateIcon, t};
use orrery_i18n::Lang;
use orrery_view::object::LegendEntry;
use orrery_view::pod::PodDisplayState;
use orrery_view::rollout::Rollout;
use orrery_view::subject::{ObjectId, Subject};

use super::more::MoreButton;
use super::scene::{changed, is_selected, scene};
use super::system_pods::SystemPodsToggle;

#[component]
pub fn WorkersTitle() -> impl IntoView {
    let page = page();
    let scene = scene();
    let style = move || scene.layout.with(|layout| layout.workers_title.style());
    let entries = memo(move || page.store.workloads());
    view! {
        <div class="workers-title" style=style>
            <h2 class="zone-title zone-title--inline">{t(Lang::workers)}</h2>
            <ul class="legend">
                <For
                    each=move || entries.get()
                    key=|id| id.clone()
                    children=|id| view! { <Entry id=id/> }
                />
            </ul>
            <SystemPodsToggle/>
        </div>
    }
}

#[component]
fn Entry(
    /// The workload.
    id: ObjectId,
) -> impl IntoView {
    let page = page();
    let Some(cell) = page.store.objects.cell(&id) else {
        return ().into_any();
    };
    let entry = memo(move || cell.with(LegendEntry::of));
    let ready = move || entry.get().map_or((0, 0), |entry| entry.ready);
    let workload = id.clone();
    let is_rolling = memo(move || {
        let is_unfinished = |it: &Rollout| it.workload == workload && it.ready < it.wanted;
        page.store.rollouts.with(|it| it.in_progress.iter().any(is_unfinished))
    });
    let state = Signal::derive(move || match entry.get().map(|entry| entry.display_state()) {
        // The count includes the old pods, which keep serving while the new ones fail.
        Some(PodDisplayState::Ready) if is_rolling.get() => PodDisplayState::Waiting,
        state => state.unwrap_or(PodDisplayState::Waiting),
    });
    let slot = move || entry.get().map_or(0, |entry| entry.slot);
    let subject: Subject = id.clone().into();
    let context = {
        let (subject, name) = (subject.clone(), id.name.clone());
        move |event: web_sys::MouseEvent| page.open_context_menu(&event, &subject, &name)
    };
    let selected = is_selected(page, subject.clone());
    let is_changed = changed(page, subject.clone());
    let tip = id.slash();
    let more = view! {
        <MoreButton
            subject=subject.clone()
            name=id.name.to_string()
            id=format!("more-{}-{}-{}", id.kind, id.namespace, id.name)
            class="legend__more"
        />
    };
    view! {
        <li>
            <button
                type="button"
                id=format!("legend-{}-{}-{}", id.kind, id.namespace, id.name)
                class="legend__entry"
                class:legend__entry--selected=selected
                class:legend__entry--changed=is_changed
                style=move || format!("--owner:var(--owner-{})", slot())
                data-tip=tip
                on:click=move |_| page.select(subject.clone())
                on:contextmenu=context
            >
                <span class="legend__colour"></span>
                <span class="legend__name">{id.name.to_string()}</span>
                <span class="legend__ready">
                    {move || { let (ready, desired) = ready(); format!("{ready}/{desired}") }}
                </span>
                <StateIcon state=state/>
            </button>
            {more}
        </li>
    }
    .into_any()
}
