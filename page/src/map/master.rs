//! A master's card: its etcd member and apiserver, above the scheduler and controller manager.

use leptos::prelude::*;
use smol_str::SmolStr;

use crate::derived::memo;
use crate::page::page;
use orrery_view::node::{NodeCondition, Power};
use orrery_view::subject::Subject;

use super::header::{Header, HostState};
use super::part::Parts;
use super::pods::Pods;
use super::scene::{changed, is_selected, scene};

#[component]
pub fn Master(name: SmolStr) -> impl IntoView {
    let (page, scene) = (page(), scene());
    let Some(cell) = page.store.masters.cell(&name) else {
        return ().into_any();
    };
    let card = scene.card_rect(name.clone());
    let subject = Subject::node(&name);
    let state = memo(move || {
        cell.with(|view| HostState {
            power: view.power,
            // A master need not have a Node, so only a lost one shows its condition.
            condition: Some(view.condition).filter(|it| *it == NodeCondition::Unreachable),
            cordoned: false,
        })
    });
    let menu = {
        let (subject, name) = (subject.clone(), name.clone());
        move |event: web_sys::MouseEvent| page.open_context_menu(&event, &subject, &name)
    };
    let label = {
        let name = name.clone();
        move || {
            let lang = page.lang.get();
            lang.master_name(&name, lang.power(state.get().power))
        }
    };
    view! {
        <div
            class="card master"
            class:card--selected=is_selected(page, subject.clone())
            class:card--changed=changed(page, subject)
            class:card--off=move || state.get().power == Power::Off
            style=move || card.get().style()
            role="group"
            aria-label=label
            on:contextmenu=menu
        >
            <Header name=name.clone() state=state card=card/>
            <Parts host=name.clone()/>
            <Pods name=name/>
        </div>
    }
    .into_any()
}
