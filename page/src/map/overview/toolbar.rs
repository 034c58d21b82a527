//! The large map's toolbar: the zoom path, the color and grouping, and the search.

use leptos::prelude::*;
use web_sys::KeyboardEvent;

use super::MapState;
use crate::derived::memo;
use crate::dom;
use crate::icons::Icon;
use crate::text::t;
use orrery_i18n::overview;
use orrery_view::format::grouped;
use orrery_view::overview::{Coloring, MATCHES_MAX, Match};

#[component]
pub(super) fn Toolbar(map: MapState) -> impl IntoView {
    let cx = map.cx;
    let size = move || {
        let totals = map.overview().totals();
        overview::nodes_and_pods(totals.nodes, totals.pods_total()).text(cx.lang.get())
    };
    let queued = move || match map.overview().pending_total() {
        0 => String::new(),
        pods => format!(" · {} Pending", grouped(pods)),
    };
    let zoom_out = move |_| {
        map.node.set(None);
        map.zone.set(None);
    };
    view! {
        <div class="large__bar">
            <button
                type="button"
                id="all-zones"
                class="large__button"
                hidden=move || map.zone.with(Option::is_none)
                on:click=zoom_out
            >
                <Icon name="left"/>
                {t(&overview::ALL_ZONES)}
            </button>
            <strong class="large__size">{size}<span class="large__queued">{queued}</span></strong>
            <ColorSelect map=map/>
            <button
                type="button"
                id="group-by-state"
                class="large__button"
                hidden=move || cx.layout.as_table.get()
                aria-pressed=move || map.is_grouped.get().to_string()
                on:click=move |_| map.is_grouped.update(|on| *on = !*on)
            >
                {t(&overview::GROUP_BY_STATE)}
            </button>
            <Search map=map/>
        </div>
    }
}

/// The choice between fullness and one workload.
#[component]
fn ColorSelect(map: MapState) -> impl IntoView {
    let choices = memo(move || {
        let overview = map.overview();
        let is_listed = |it: &_| overview.workloads.contains(it);
        let unlisted = overview.colored.iter().filter(|it| !is_listed(it));
        let ids = overview.workloads.iter().chain(unlisted).map(|workload| workload.id.clone());
        (ids.collect::<Vec<_>>(), overview.colored.as_ref().map(|workload| workload.id.clone()))
    });
    let has_more = memo(move || map.overview().has_more_workloads);
    let options = move || {
        let (ids, chosen) = choices.get();
        let fullness = (overview::FULLNESS[map.cx.lang.get()].to_owned(), chosen.is_none());
        let workloads = ids.iter().map(|id| (id.name.to_string(), Some(id) == chosen.as_ref()));
        let all = std::iter::once(fullness).chain(workloads).enumerate();
        let option = |(at, (name, is_chosen)): (usize, (String, bool))| {
            view! { <option value=at.to_string() prop:selected=is_chosen>{name}</option> }
        };
        all.map(option).collect_view()
    };
    let choose = move |event| {
        let at = event_target_value(&event).parse::<usize>().unwrap_or(0).checked_sub(1);
        let id = choices.with_untracked(|(ids, _)| ids.get(at?).cloned());
        map.coloring.set(id.map_or(Coloring::Fullness, Coloring::Workload));
    };
    view! {
        <label class="large__color">
            <span>{t(&overview::COLOR_BY)}</span>
            <select id="map-color" on:change=dom::while_mounted(choose)>
                {options}
                <option disabled hidden=move || !has_more.get()>
                    {t(&overview::MORE_WORKLOADS)}
                </option>
            </select>
        </label>
    }
}

/// The search field and its results. Enter opens the first one.
#[component]
fn Search(map: MapState) -> impl IntoView {
    let cx = map.cx;
    let matches = memo(move || map.overview().matches.clone());
    let open = move |found: Match| {
        map.search.set("".into());
        if !found.node.is_empty() {
            map.open_node(found.node);
        }
        if found.id.kind == "Pod" {
            cx.select(found.id.into());
        }
    };
    let open_first = move || matches.try_get_untracked()?.into_iter().next().map(open);
    let on_key = move |event: KeyboardEvent| match event.key().as_str() {
        "Enter" => cx.after_worker(Box::new(move || _ = open_first())),
        "Escape" => map.search.set("".into()),
        _ => {}
    };
    let status = move || match matches.with(Vec::len) {
        0 => overview::NO_MATCH[cx.lang.get()],
        1..=MATCHES_MAX => "",
        _ => overview::MORE_MATCHES[cx.lang.get()],
    };
    let result = move |found: Match| {
        let name = found.id.name.to_string();
        view! { <button type="button" on:click=move |_| open(found.clone())>{name}</button> }
    };
    view! {
        <div class="large__search">
            <input
                id="map-search"
                type="search"
                autocomplete="off"
                autocapitalize="off"
                spellcheck="false"
                placeholder=t(&overview::FIND_NODE_OR_POD)
                aria-label=t(&overview::FIND_NODE_OR_POD)
                prop:value=move || map.search.get().to_string()
                on:input=move |event| map.search.set(event_target_value(&event).into())
                on:keydown=on_key
            />
            <div
                class="large__matches"
                hidden=move || map.search.with(|text| text.trim().is_empty())
            >
                {move || matches.get().into_iter().take(MATCHES_MAX).map(result).collect_view()}
                <p role="status">{status}</p>
            </div>
        </div>
    }
}
