//! A master's card: its etcd member and apiserver, above the scheduler and controller manager.

use leptos::prelude::*;
use smol_str::SmolStr;

use crate::derived::memo;
use crate::icons::Icon;
use crate::page::page;
use orrery_view::i18n::Lang;
use orrery_view::node::{MasterView, Power, RaftRole};
use orrery_view::stage::layout::{MasterForm, StageLayout};
use orrery_view::stage::roving::MapKey;
use orrery_view::subject::{Location, Part, Subject};

use super::more::MoreButton;
use super::part::MasterPart;
use super::scene::{changed, is_selected, scene, tab_stop};
use super::step_badge::MapStepBadge;

#[component]
pub fn Master(name: SmolStr) -> impl IntoView {
    let page = page();
    let scene = scene();
    let Some(cell) = page.store.masters.cell(&name) else {
        return ().into_any();
    };
    let index = {
        let name = name.clone();
        memo(move || scene.master(&name).unwrap_or(0))
    };
    let card = memo(move || scene.layout.with(|layout| card_of(layout, index.get())));
    let form = memo(move || scene.layout.with(|layout| layout.master_form));
    let bare = memo(move || form.get() == MasterForm::Bare);
    let subject = Subject::node(&name);
    let selected = is_selected(page, subject.clone());
    let is_changed = changed(page, subject.clone());
    let view = cell.clone();
    let (leads, off) = (
        memo(move || view.with(MasterView::leads)),
        Memo::new({
            let view = cell.clone();
            move |_| view.with(|view| view.power == Power::Off)
        }),
    );
    let menu = {
        let (subject, name) = (subject.clone(), name.clone());
        move |event: web_sys::MouseEvent| page.open_context_menu(&event, &subject, &name)
    };
    let group_label = {
        let (cell, name) = (cell.clone(), name.clone());
        move || {
            page.lang.get().master_name(&name, cell.with(|view| role_label(view, page.lang.get())))
        }
    };
    let components = Part::MASTER.map(|part| Location::part(&name, part)).to_vec();
    view! {
        <div
            class="card master"
            class:card--selected=selected
            class:card--changed=is_changed
            class:card--off=off
            class:master--leads=leads
            class:master--narrow=move || form.get() == MasterForm::Narrow
            class:master--bare=bare
            style=move || card.get().style()
            role="group"
            aria-label=group_label
            on:contextmenu=menu
        >
            <MasterHeader name=name.clone() cell=cell.clone() subject=subject/>
            {move || (!bare.get()).then(|| Part::MASTER
                .map(|part| view! {
                    <MasterPart host=name.clone() part=part cell=cell.clone() index=index/>
                })
                .into_iter()
                .collect_view())}
            {move || bare.get().then(|| view! { <MapStepBadge components=components.clone()/> })}
        </div>
    }
    .into_any()
}

fn card_of(layout: &StageLayout, index: usize) -> orrery_view::stage::Rect {
    layout.masters.get(index).map(|master| master.card).unwrap_or_default()
}

#[component]
fn MasterHeader(
    name: SmolStr,
    cell: ArcRwSignal<MasterView>,
    /// The subject that a click selects.
    subject: Subject,
) -> impl IntoView {
    let page = page();
    let key = MapKey::Host(name.clone());
    let focus = key.clone();
    let role = {
        let cell = cell.clone();
        memo(move || cell.with(|view| (view.power, view.etcd.as_ref().map(|e| e.role))))
    };
    let icon = Signal::derive(move || match role.get() {
        (Power::Off | Power::Starting, _) => "power",
        (_, None) => "cut",
        (_, Some(RaftRole::Leader)) => "crown",
        (_, Some(RaftRole::Follower)) => "follower",
        (_, Some(RaftRole::Candidate)) => "candidate",
        (_, Some(RaftRole::PreCandidate)) => "pre-candidate",
    });
    let label = {
        let (scene, name) = (scene(), name.clone());
        move || {
            let bare = scene.layout.with(|layout| layout.master_form == MasterForm::Bare);
            // A card too small to show its components names the active one instead.
            let part = bare.then(|| page.store.step.with(|step| step.part_of(&name))).flatten();
            part.map_or_else(|| cell.with(|view| role_label(view, page.lang.get())), Part::short)
        }
    };
    let more = (subject.clone(), name.to_string(), format!("more-{name}"));
    let shown = name.to_string();
    view! {
        <button
            type="button"
            id=key.dom_id()
            class="card__head"
            tabindex=tab_stop(page, key)
            on:focus=move |_| page.map_focus.set(Some(focus.clone()))
            on:click=move |_| page.select(subject.clone())
        >
            <span class="card__name">{shown}</span>
            <span class="master__role">
                <Icon name=icon/>
                <span class="master__role-word">{label}</span>
            </span>
        </button>
        <MoreButton subject=more.0 name=more.1 id=more.2 class="card__more"/>
    }
}

/// Returns a master's power state or Raft role as a label.
fn role_label(view: &MasterView, lang: Lang) -> &'static str {
    match (view.power, &view.etcd) {
        (Power::Off, _) => lang.power_off(),
        (Power::Starting, _) => lang.power_starting(),
        (Power::On, None) => lang.part_down(),
        (Power::On, Some(etcd)) => lang.raft_role(etcd.role),
    }
}
