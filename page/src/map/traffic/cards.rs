//! The nodes of the traffic picture, each with its pods and the label of its wire.

use leptos::prelude::*;
use smol_str::SmolStr;
use web_sys::MouseEvent;

use super::super::header::{Header, HostState};
use super::super::part::chip;
use super::super::pod::{class, probe};
use super::super::scene::is_selected;
use super::super::worker::Bars;
use super::Picture;
use crate::derived::{distinct, memo};
use crate::page::Page;
use crate::pod_card::PodCard;
use orrery_i18n::traffic as texts;
use orrery_view::format::count;
use orrery_view::node::Power;
use orrery_view::pod::{PodId, PodView};
use orrery_view::pod_card::{CardSize, PodTraffic};
use orrery_view::subject::{Part, Subject};
use orrery_view::traffic::{BackendView, NodeRate};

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
    let pods = memo(move || {
        at.get()
            .and_then(|at| picture.nodes.with(|all| Some(all.get(at)?.1.clone())))
            .unwrap_or_default()
    });
    let layout = picture.layout;
    let strip =
        memo(move || layout.with(|it| it.pods.probe_below(pods.with(Vec::len), it.node.pods)));
    let bars = memo(move || layout.with(|it| it.node.bars));
    let bars = store.workers.cell(&name).map(|cell| view! { <Bars cell=cell rect=bars/> });
    let zone = store.workers.cell(&name).map(|cell| {
        let zone = memo(move || cell.with(|it| it.zone.to_string()));
        view! { <span class="worker__zone" hidden=move || zone.with(String::is_empty)>{zone}</span> }
    });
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
            {rate(page, picture, name.clone())}
            {parts(picture, name.clone())}
            {bars}
            {zone}
            <For
                each=move || pods.get()
                key=|id| id.clone()
                children=move |id| pod(page, picture, id)
            />
            {probe(pods, strip)}
        </div>
    }
    .into_any()
}

fn parts(picture: Picture, host: SmolStr) -> AnyView {
    let name = host.clone();
    let parts = memo(move || picture.choices.parts(&name));
    let placed = move |part: Part| {
        let rect = move || picture.layout.with(|it| it.node.part(part, parts.with(Vec::len) == 1));
        chip(host.clone(), part, memo(move || rect().unwrap_or_default()))
    };
    view! { <For each=move || parts.get() key=|part| *part as u8 children=placed/> }.into_any()
}

/// Renders the label of a node's wire: its requests in the last second, and those that failed.
fn rate(page: Page, picture: Picture, node: SmolStr) -> AnyView {
    let stream = page.store.traffic.stream;
    let rate = memo(move || {
        stream.with(|it| it.as_ref()?.nodes.iter().find(|it| it.node == node).cloned())
    });
    let label = move || {
        let NodeRate { sent, failed, timed_out, .. } = rate.get()?;
        let lang = page.lang.get();
        let failures = match timed_out == failed {
            true => texts::time_out_per_second(failed),
            false => texts::fail_per_second(failed),
        };
        Some(view! {
            <p class="flow__rate" style=picture.layout.with(|it| it.label().style())>
                <span>{texts::per_second(&sent.to_string()).text(lang)}</span>" "
                {(failed > 0).then(|| view! { <b>{failures.text(lang)}</b> })}
            </p>
        })
    };
    label.into_any()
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
    let own = id.clone();
    let style = move || {
        let at = picture.place(&own).map_or(0, |it| it.1);
        picture.layout.with(|it| it.pod(at).style())
    };
    let size = memo(move || picture.layout.with(|it| it.pods.size));
    let traffic = distinct(move || {
        page.store.traffic.stream.with(|stream| {
            let BackendView { answered, failed, is_endpoint, .. } =
                *stream.as_ref()?.backend(&id)?;
            Some(PodTraffic { answered, failed, is_endpoint })
        })
    });
    let class = pod.with_untracked(|pod| class(page, pod));
    // A tile has no line for its counts.
    let failed = move || {
        let traffic = traffic.get().filter(|it| it.failed > 0 && size.get() == CardSize::Tile)?;
        Some(format!("×{}", count(traffic.failed)))
    };
    view! {
        <div class=class style=style data-failed=failed>
            <PodCard pod=pod size=size traffic=traffic/>
        </div>
    }
    .into_any()
}
