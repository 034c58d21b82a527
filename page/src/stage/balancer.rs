//! The map's API load balancer, and the terminal that reaches the cluster through it.

use leptos::prelude::*;

use crate::console::terminal::INPUT;
use crate::dom;
use crate::icons::Icon;
use crate::page::{Panel, page};
use crate::text::t;
use orrery_view::stage::roving::MapKey;
use orrery_view::subject::{Place, Subject};
use orrery_view::words::Lang;

use super::disc::Disc;
use super::scene::{acts, is_selected, scene, tab_stop};

/// The load balancer, with a health dot for each apiserver backend.
#[component]
pub fn Balancer() -> impl IntoView {
    let page = page();
    let scene = scene();
    let style = move || scene.layout.with(|layout| layout.balancer.style());
    let backends = move || page.board.balancer.get().backends;
    let health = move || {
        let all = backends();
        let well = all.iter().filter(|(_, well)| *well).count();
        format!("{well}/{}", all.len())
    };
    let label = move || format!("{}, {}", page.lang.get().balancer(), health());
    let subject: Subject = Place::Balancer.into();
    view! {
        <button
            type="button"
            id=MapKey::Balancer.dom_id()
            class="hub"
            class:hub--acting=acts(page, Place::Balancer)
            class:hub--selected=is_selected(page, subject.clone())
            style=style
            tabindex=tab_stop(page, MapKey::Balancer)
            aria-label=label
            data-tip=label
            on:focus=move |_| page.map_focus.set(Some(MapKey::Balancer))
            on:click=move |_| page.select(subject.clone())
        >
            <span class="hub__name">{t(Lang::balancer)}</span>
            <span class="hub__dots">
                {move || backends()
                    .into_iter()
                    .map(|(_, well)| view! { <span class="hub__dot" class:hub__dot--bad=!well></span> })
                    .collect_view()}
            </span>
        </button>
    }
}

/// The terminal on the map, where `kubectl` runs.
#[component]
pub fn TerminalMark() -> impl IntoView {
    let page = page();
    let scene = scene();
    let style = move || scene.layout.with(|layout| layout.terminal.style());
    view! {
        <button
            type="button"
            class="hub hub--terminal"
            class:hub--acting=acts(page, Place::Terminal)
            style=style
            tabindex="-1"
            data-tip=t(Lang::terminal)
            on:click=move |_| {
                page.panel.set(Panel::Terminal);
                request_animation_frame(|| dom::focus(INPUT));
            }
        >
            <Icon name="terminal"/>
            <span class="hub__name">{t(Lang::you)}</span>
            <Disc places=vec![Place::Terminal]/>
        </button>
    }
}
