//! The nodes of the traffic picture, and their pods with revision, state and endpoint membership.

use leptos::prelude::*;
use smol_str::SmolStr;
use web_sys::MouseEvent;

use super::super::header::{Header, HostState};
use super::super::more::MoreButton;
use super::super::scene::{is_selected, tab_stop};
use super::Picture;
use crate::derived::memo;
use crate::icons::Icon;
use crate::page::Page;
use crate::text::StateIcon;
use orrery_view::format::grouped;
use orrery_view::node::Power;
use orrery_view::pod::{PodDisplayState, PodId, PodView};
use orrery_view::rollout::Revision;
use orrery_view::stage::label::{letters, pod_name};
use orrery_view::stage::roving::MapKey;
use orrery_view::subject::{ObjectId, Subject};
use orrery_view::traffic::BackendView;

pub fn node(page: Page, picture: Picture, name: SmolStr) -> AnyView {
    let (store, subject) = (page.store, Subject::node(&name));
    let (worker, master) = (store.workers.cell(&name), store.masters.cell(&name));
    let state = memo(move || {
        let of_worker =
            worker.as_ref().map(|it| it.with(|it| (it.power, Some(it.condition), it.cordoned)));
        let of_master =
            || master.as_ref().map(|it| it.with(|it| (it.power, Some(it.condition), false)));
        let (power, condition, cordoned) =
            of_worker.or_else(of_master).unwrap_or((Power::On, None, false));
        HostState { power, condition, cordoned }
    });
    let own = name.clone();
    let at = memo(move || picture.nodes.with(|all| all.iter().position(|it| it.0 == own)));
    let card = memo(move || {
        at.get()
            .and_then(|at| picture.layout.with(|it| it.nodes.get(at).copied()))
            .unwrap_or_default()
    });
    let pods = move || {
        at.get()
            .and_then(|at| picture.nodes.with(|all| Some(all.get(at)?.1.clone())))
            .unwrap_or_default()
    };
    let (selected, label) = (is_selected(page, subject.clone()), name.clone());
    view! {
        <div
            class="card flow__node"
            class:card--selected=selected
            class:card--off=move || state.get().power == Power::Off
            style=move || card.get().style()
            role="group"
            aria-label=name.to_string()
            on:contextmenu=move |event: MouseEvent| page.open_context_menu(&event, &subject, &label)
        >
            <Header name=name.clone() state=state card=card/>
            <For each=pods key=|id| id.clone() children=move |id| pod(page, picture, id)/>
        </div>
    }
    .into_any()
}

/// Returns a memo of a pod, which outlives the pod's deletion.
fn pod_view(page: Page, picture: Picture, id: PodId) -> Option<Memo<PodView>> {
    let current = move || {
        let gone =
            picture.gone.with(|all| all.iter().map(|it| &it.0).find(|it| it.id == id).cloned());
        gone.or_else(|| page.store.pods.cell(&id).map(|it| it.get()))
    };
    let first = untrack(&current)?;
    Some(Memo::new(move |last: Option<&PodView>| {
        current().unwrap_or_else(|| last.unwrap_or(&first).clone())
    }))
}

fn pod(page: Page, picture: Picture, id: PodId) -> AnyView {
    let Some(pod) = pod_view(page, picture, id.clone()) else { return ().into_any() };
    let PodView { name, owner, look, .. } = pod.get_untracked();
    let (subject, key) = (pod.with_untracked(PodView::subject), MapKey::Pod(id.clone()));
    let id = StoredValue::new(id);
    let rect = memo(move || {
        let at = id.with_value(|id| picture.place(id)).map_or(0, |it| it.1);
        picture.layout.with(|it| it.pod(at))
    });
    let selected = is_selected(page, subject.clone());
    let is_marked = memo(move || {
        let failed = page.store.traffic.failure.with(|it| it.as_ref()?.pod.clone());
        selected.get() || failed == Some(id.get_value())
    });
    let revision = memo(move || {
        let id = id.get_value();
        let of_gone = || picture.gone.with(|all| all.iter().find(|it| it.0.id == id)?.1);
        page.store.rollouts.with(|it| it.revision(&id)).or_else(of_gone)
    });
    let backend = memo(move || {
        page.store.traffic.stream.with(|it| id.with_value(|id| it.as_ref()?.backend(id).cloned()))
    });
    let is_out = move || backend.with(|it| it.as_ref().is_some_and(|it| !it.is_endpoint));
    let tip =
        move || pod.with(|it| page.lang.get().pod_name(&it.name, &it.status, &it.owner.id.slash()));
    let short = move || pod.with_untracked(|it| pod_name(it, letters(rect.get().w - 76.0).max(6)));
    let arrives = look == PodDisplayState::Waiting && page.store.playing.get_untracked();
    let (focus, menu, clicked, full) =
        (key.clone(), subject.clone(), subject.clone(), name.clone());
    let more = format!("more-{}", key.dom_id());
    view! {
        <div
            class="backend"
            class:backend--arriving=arrives
            class:backend--selected=is_marked
            class:backend--old=move || revision.get().is_some_and(|it| it.is_old)
            class:backend--out=is_out
            style=move || format!("{};--owner:var(--owner-{})", rect.get().style(), owner.slot)
            on:contextmenu=move |event: MouseEvent| page.open_context_menu(&event, &menu, &full)
        >
            <button
                type="button"
                id=key.dom_id()
                class="backend__face"
                tabindex=tab_stop(page, key.clone())
                aria-pressed=move || selected.get().to_string()
                data-tip=tip
                on:focus=move |_| page.map_focus.set(Some(focus.clone()))
                on:click=move |_| page.select(clicked.clone())
            >
                <span class="backend__name">{short}</span>" "
                {move || Some(revision_tag(page, revision.get()?, &owner.id))}" "
                {facts(page, pod, backend)}
            </button>
            <MoreButton subject=subject name=name.to_string() id=more class="backend__more"/>
        </div>
    }
    .into_any()
}

/// Renders a revision's number, and during a rollout whether it is the old or the new one.
fn revision_tag(page: Page, revision: Revision, workload: &ObjectId) -> AnyView {
    let (lang, rollouts) = (page.lang.get(), page.store.rollouts.get());
    let age = if revision.is_old { lang.revision_old() } else { lang.revision_new() };
    let is_rolling = rollouts.in_progress.iter().any(|it| it.workload == *workload);
    view! {
        <span class="backend__revision" title=lang.revision_number(revision.number)>
            "#"{revision.number}{is_rolling.then(|| view! { " "<span>{age}</span> })}
        </span>
    }
    .into_any()
}

/// Renders a pod's state, and for a backend its answers and whether it is an endpoint.
fn facts(page: Page, pod: Memo<PodView>, backend: Memo<Option<BackendView>>) -> AnyView {
    let answered = move || {
        let count = backend.with(|it| Some(it.as_ref()?.answered))?;
        Some(page.lang.get().pod_answered(&grouped(count.try_into().unwrap_or(u32::MAX))))
    };
    let is_endpoint = memo(move || backend.with(|it| Some(it.as_ref()?.is_endpoint)));
    let membership = move || {
        let (icon, text) = match (is_endpoint.get()?, page.lang.get()) {
            (true, lang) => ("check", lang.in_endpoints()),
            (false, lang) => ("forbid", lang.out_of_endpoints()),
        };
        Some(view! { <span class="backend__endpoint"><Icon name=icon/><span>{text}</span></span> })
    };
    view! {
        <span class="backend__state">
            <StateIcon state=Signal::derive(move || pod.with(|it| it.look))/>
            <span>{move || pod.with(|it| it.short_status().to_string())}</span>
        </span>" "
        <span class="backend__answers">{answered}</span>" "
        {membership}
    }
    .into_any()
}
