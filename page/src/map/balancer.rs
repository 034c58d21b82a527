//! Two buttons on the cluster map: the API load balancer, and the user's terminal, which reaches
//! the cluster through it.

use leptos::prelude::*;

use crate::console::terminal::INPUT;
use crate::dom;
use crate::icons::Icon;
use crate::page::{LayoutPanel, page};
use crate::text::t;
use orrery_i18n::Lang;
use orrery_view::stage::roving::MapKey;
use orrery_view::subject::{Location, Subject};

use super::scene::{is_acting, is_selected, scene, tab_stop};
use super::step_badge::MapStepBadge;

/// The width below which the load balancer has no room for its dots.
const DOTS_MIN_PX: f64 = 120.0;

/// The load balancer, with a health dot for each apiserver backend.
#[component]
pub fn Balancer() -> impl IntoView {
    let page = page();
    let scene = scene();
    let style = move || scene.layout.with(|layout| layout.balancer.style());
    let backends = move || page.store.balancer.get().backends;
    let health = move || {
        let all = backends();
        let healthy = all.iter().filter(|(_, healthy)| *healthy).count();
        format!("{healthy}/{}", all.len())
    };
    let label = move || format!("{}, {}", page.lang.get().balancer(), health());
    let subject: Subject = Location::Balancer.into();
    view! {
        <button
            type="button"
            id=MapKey::Balancer.dom_id()
            class="hub"
            class:hub--small=move || scene.layout.with(|layout| layout.balancer.w < DOTS_MIN_PX)
            class:hub--acting=is_acting(page, Location::Balancer)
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
                    .map(|(_, healthy)| view! { <span class="hub__dot" class:hub__dot--bad=!healthy></span> })
                    .collect_view()}
            </span>
        </button>
    }
}

/// The button that stands for the user's terminal on the map. A click opens and focuses the
/// terminal panel.
#[component]
pub fn TerminalMark() -> impl IntoView {
    let page = page();
    let scene = scene();
    let style = move || scene.layout.with(|layout| layout.terminal.style());
    view! {
        <button
            type="button"
            class="hub hub--terminal"
            class:hub--acting=is_acting(page, Location::Terminal)
            style=style
            tabindex="-1"
            data-tip=t(Lang::terminal)
            on:click=move |_| {
                page.panel.set(LayoutPanel::Terminal);
                request_animation_frame(|| dom::focus(INPUT));
            }
        >
            <Icon name="terminal"/>
            <span class="hub__name">{t(Lang::you)}</span>
            <MapStepBadge components=vec![Location::Terminal]/>
        </button>
    }
}
