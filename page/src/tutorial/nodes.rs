//! The dock's picture: the nodes with the reader's pods, below the pods that have no node.

use std::time::Duration;

use leptos::html;
use leptos::prelude::*;
use smol_str::SmolStr;

use super::{Tutorial, pods};
use crate::derived::{distinct, memo};
use crate::dom;
use crate::map::{lane, uncreated};
use crate::page::Page;
use crate::text::{StateIcon, t};
use orrery_i18n::{Lang, dock as texts};
use orrery_ui_model::dock::grid::Grid;
use orrery_ui_model::intent::Intent;
use orrery_view::node::Power;
use orrery_view::pod::PodDisplayState;
use orrery_view::pod_card::CardSize;

/// How long pods wait for a node before they are shown. Every pod does so for a moment, which
/// must not move the nodes.
const UNSCHEDULED_DELAY: Duration = Duration::from_secs(1);

pub fn nodes(tutorial: Tutorial) -> AnyView {
    let page = tutorial.page();
    let store = page.store;
    let names = memo(move || node_names(page));
    let port: NodeRef<html::Div> = NodeRef::new();
    let room = RwSignal::new((0.0, 0.0));
    Effect::new(move || {
        if let Some(port) = port.get() {
            dom::on_resize(&port, move |width, height| room.set((width, height)));
        }
    });
    let grid = distinct(move || {
        store.revision.track();
        let containers = store.picture.with_value(|picture| {
            picture.pods.values().filter(|pod| !pod.is_system()).map(|pod| pod.ready.1).max()
        });
        let count = |name| store.pods_of(Some(name)).with(Vec::len);
        let counts: Vec<usize> = names.get().into_iter().map(count).collect();
        let (width, height) = room.get();
        Grid::new(width, height, &counts, containers.unwrap_or(1).into())
    });
    let size: Signal<CardSize> = distinct(move || grid.get().size).into();
    Effect::new(move || {
        let needs_details = size.get().needs_details() && !tutorial.is_opening.get();
        untrack(|| page.send(Intent::PodDetails(needs_details)));
    });
    let is_waiting = has_waiting_pods(page);
    let on_key = pods::rove(
        page,
        memo(move || {
            let places = is_waiting
                .get()
                .then_some(None)
                .into_iter()
                .chain(names.get().into_iter().map(Some));
            places.flat_map(|node| store.pods_of(node).get()).collect()
        }),
    );
    let cards =
        move || names.get().into_iter().map(|name| node(tutorial, name, size)).collect_view();
    view! {
        <div class="tutorial__map" on:keydown=on_key>
            {without_node(tutorial, is_waiting)}
            <div class="tutorial__port" node_ref=port>
                <div
                    class="tutorial__nodes"
                    role="group"
                    tabindex="0"
                    aria-label=t(Lang::panel_stage)
                    style=move || grid.get().style()
                >
                    {cards}
                </div>
            </div>
        </div>
    }
    .into_any()
}

/// Returns the workers, or else the masters, and every other node that a reader's pod names.
fn node_names(page: Page) -> Vec<SmolStr> {
    let store = page.store;
    store.revision.track();
    let mut names =
        if store.workers.len() > 0 { store.workers.keys() } else { store.masters.keys() };
    let listed = names.len();
    store.picture.with_value(|picture| {
        let own = picture.pods.values().filter(|pod| !pod.is_system());
        for node in own.filter_map(|pod| pod.node.as_ref()) {
            if !names.contains(node) {
                names
                    .insert(listed + names[listed..].partition_point(|it| it < node), node.clone());
            }
        }
    });
    names
}

/// Returns a node's icon and its status, which also says if its machine is off.
fn status(page: Page, name: &SmolStr) -> (PodDisplayState, String) {
    let lang = page.lang.get();
    page.store.revision.track();
    let found = page.store.picture.with_value(|picture| match picture.workers.get(name) {
        Some(worker) => Some((worker.condition, worker.status(), worker.power)),
        None => picture.masters.get(name).map(|it| (it.condition, it.condition.label(), it.power)),
    });
    let Some((condition, status, power)) = found else {
        return (PodDisplayState::Unknown, lang.pick(&texts::NO_NODE).to_string());
    };
    let status = match power {
        Power::On => status.to_owned(),
        Power::Off => [lang.power_off_short(), status].join(","),
        Power::Starting => [lang.power_starting(), status].join(","),
    };
    (condition.display_state(), status.replace(',', ", "))
}

fn node(tutorial: Tutorial, name: SmolStr, size: Signal<CardSize>) -> AnyView {
    let title = name.to_string();
    let cards = pods::cards(tutorial, Some(name.clone()), size);
    let status = memo(move || status(tutorial.page(), &name));
    let is_troubled = move || status.get().1 != "Ready";
    view! {
        <section class="tutorial__node" class:tutorial__node--troubled=is_troubled>
            <div class="tutorial__host">
                <h2>{title}</h2>
                <StateIcon state=Signal::derive(move || status.get().0)/>
                <span>{move || status.get().1}</span>
            </div>
            {cards}
        </section>
    }
    .into_any()
}

fn has_waiting_pods(page: Page) -> ReadSignal<bool> {
    let clock = page.store.clock;
    let waiting = page.store.pods_of(None);
    let has_any = memo(move || !waiting.with(Vec::is_empty));
    let since = memo(move || has_any.get().then(|| clock.with_untracked(|clock| clock.time)));
    distinct(move || {
        since.get().is_some_and(|since| {
            clock.with(|clock| !clock.playing || clock.time.abs_diff(since) >= UNSCHEDULED_DELAY)
        })
    })
}

/// Renders the unscheduled pods, and why pods are not created or scheduled.
fn without_node(tutorial: Tutorial, is_waiting: ReadSignal<bool>) -> AnyView {
    let page = tutorial.page();
    let refused = uncreated::workloads(page);
    let is_shown = memo(move || is_waiting.get() || !refused.with(Vec::is_empty));
    let title = move || match is_waiting.get() {
        true => page.lang.get().unscheduled(),
        false => page.lang.get().not_created(),
    };
    let reasons =
        move || lane::reasons(page, &refused.get(), &page.store.pods_of(None).get()).join(" · ");
    let section = move || {
        view! {
            <section class="tutorial__waiting" tabindex="0" aria-label=title>
                <p><b>{title}</b>" "{reasons}</p>
                {pods::cards(tutorial, None, Signal::stored(CardSize::Tile))}
            </section>
        }
        .into_any()
    };
    (move || is_shown.get().then(section)).into_any()
}
