//! The cluster map: cards on a canvas, with wires behind them and messages in front.

use leptos::html;
use leptos::prelude::*;
use smol_str::SmolStr;
use web_sys::KeyboardEvent;

use crate::derived::{distinct, memo};
use crate::dom;
use crate::editor::run_first_example;
use crate::keys::{LocalAction, press};
use crate::page::{Page, page};
use crate::text::t;
use crate::widgets::{Button, ButtonKind};
use orrery_i18n::Lang;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::keys::Area;
use orrery_view::object::ObjectView;
use orrery_view::pod::{PodId, PodView};
use orrery_view::subject::ObjectId;

use super::balancer::{Balancer, TerminalMark};
use super::lane::UnscheduledLane;
use super::legend::WorkersTitle;
use super::master::Master;
use super::pills::Pills;
use super::scene::Scene;
use super::shown;
use super::wires::{InnerWires, Wires};
use super::worker::Worker;

/// The map. It is one tab stop; the arrow keys move the focus within it.
#[component]
pub fn Map() -> impl IntoView {
    let page = page();
    let viewport: NodeRef<html::Div> = NodeRef::new();
    // Assume a typical size until the first measurement, so the first frame is about right.
    let size = RwSignal::new((704.0, 640.0));
    let uncreated = super::uncreated::workloads(page);
    let shows_empty_state = shows_empty_state(page, uncreated);
    let scene = Scene::new(page, size, uncreated, shows_empty_state);
    provide_context(scene);
    Effect::new(move || {
        if let Some(element) = viewport.get() {
            dom::on_resize(&element, move |width, height| size.set((width, height)));
        }
    });
    maintain_tab_stop(page, scene);
    let on_key = move |event: KeyboardEvent| {
        press(page, Area::Map, &event, |local| handle_local_key(page, scene, local));
    };
    let title = move || {
        let store = page.store;
        page.lang.get().map_title(store.masters.len(), store.workers.len(), store.pods.len())
    };
    view! {
        <div
            class="stage__port"
            node_ref=viewport
            role="graphics-document"
            aria-roledescription=t(Lang::cluster_map)
            aria-label=title
            on:keydown=on_key
        >
            <Canvas scene=scene/>
        </div>
        <Show when=move || shows_empty_state.get()><EmptyState/></Show>
    }
}

#[component]
fn Canvas(scene: Scene) -> impl IntoView {
    let page = page();
    let class = move || {
        let density = scene.layout.with(|it| it.density.slug());
        dom::classes("canvas", &[(density, true), ("workers", !scene.has_control_plane.get())])
    };
    let style = move || {
        scene.layout.with(|layout| format!("width:{}px;height:{}px", layout.width, layout.height))
    };
    let title = move || scene.layout.with(|layout| layout.masters_title.style());
    let is_whole = scene.has_control_plane;
    let control_plane = move || {
        view! {
            <Wires/>
            <h2 class="zone-title" style=title>{t(Lang::control_plane)}</h2>
            <For
                each=move || shown::masters(page)
                key=|name| name.clone()
                children=|name| view! { <Master name=name/> }
            />
            <InnerWires/>
            <TerminalMark/>
            <Balancer/>
        }
        .into_any()
    };
    view! {
        <div class=class style=style>
            {move || is_whole.get().then(control_plane)}
            <UnscheduledLane/>
            {move || is_whole.get().then(|| view! { <WorkersTitle/> }.into_any())}
            <For
                each=move || shown::workers(page)
                key=|name| name.clone()
                children=|name| view! { <Worker name=name/> }
            />
            {move || is_whole.get().then(|| view! { <Pills/> }.into_any())}
        </div>
    }
}

/// Returns a memo of whether to show the empty state.
fn shows_empty_state(page: Page, uncreated: Memo<Vec<ObjectView>>) -> Memo<bool> {
    // The preview also shows the empty state, until a command is queued.
    let is_idle_preview = move || page.shows_preview.get() && page.queued.with(Vec::is_empty);
    let booting =
        distinct(move || page.store.clock.with(|clock| clock.booting) && !is_idle_preview());
    memo(move || {
        let is_empty = is_empty(page) && uncreated.with(Vec::is_empty);
        let is_busy = page.store.is_guided() || page.store.playing.get() && has_workloads(page);
        !booting.get() && is_empty && !is_busy
    })
}

/// Returns whether there are no user pods yet; pods on masters belong to the cluster itself.
fn is_empty(page: Page) -> bool {
    let store = page.store;
    let is_system =
        |id: &PodId| store.pods.cell(id).is_none_or(|pod| pod.with_untracked(PodView::is_system));
    let none = |node: Option<SmolStr>| store.pods_of(node).with(|ids| ids.iter().all(is_system));
    none(None) && store.workers.keys().into_iter().all(|name| none(Some(name)))
}

/// Returns whether any workload exists.
fn has_workloads(page: Page) -> bool {
    let objects = page.store.objects;
    let coloured =
        |id: &ObjectId| objects.cell(id).is_some_and(|cell| cell.with(|o| o.slot.is_some()));
    objects.with_keys(|ids| ids.iter().any(coloured))
}

/// The empty state: prompts the user to apply a manifest, and then to start playback.
#[component]
fn EmptyState() -> impl IntoView {
    let page = page();
    let applied = memo(move || has_workloads(page));
    let text = move |empty, applied_text| {
        let (empty, applied_text) = (t(empty), t(applied_text));
        move || if applied.get() { applied_text() } else { empty() }
    };
    let on_click = move |_| match applied.get_untracked() {
        true => page.send(Intent::Play),
        false => run_first_example(page),
    };
    // After a refused Apply, asking for a manifest would miss the point.
    let problems = crate::panel::application::application().count;
    let is_refused = move || !applied.get() && problems.with(|it| !it.is_empty());
    view! {
        <div class="invitation" hidden=is_refused>
            <div class="invitation__card">
                <p class="invitation__title">{text(Lang::empty_cluster, Lang::applied_paused)}</p>
                <p class="invitation__hint">
                    {text(Lang::empty_cluster_hint, Lang::applied_paused_hint)}
                </p>
                <Button kind=ButtonKind::Primary icon="play" on_click=on_click>
                    {text(Lang::empty_cluster_action, Lang::play)}
                </Button>
            </div>
        </div>
    }
}

/// Keeps a valid tab stop on the map, even after the focused item is removed.
fn maintain_tab_stop(page: Page, scene: Scene) {
    Effect::new(move || {
        page.store.pods.with_keys(|_| ());
        page.store.masters.with_keys(|_| ());
        scene.uncreated.track();
        scene.layout.track();
        scene.choices.parts.track();
        let roving = untrack(|| scene.roving(page));
        let focus = page.map_focus.get_untracked();
        let settled = roving.settle(focus.as_ref()).cloned();
        if settled != focus {
            page.map_focus.set(settled);
        }
    });
}

fn handle_local_key(page: Page, scene: Scene, local: LocalAction) {
    let roving = untrack(|| scene.roving(page));
    let focus = page.map_focus.get_untracked();
    let Some(now) = roving.settle(focus.as_ref()).cloned() else {
        return;
    };
    match local {
        LocalAction::Move(direction) => {
            if let Some(next) = roving.moved(&now, direction) {
                page.map_focus.set(Some(next.clone()));
                dom::focus(&next.dom_id());
            }
        }
        LocalAction::Menu => {
            if let Some((subject, name)) = untrack(|| scene.subject_of(page, &now)) {
                page.open_actions_at(&now.dom_id(), &subject, &name);
            }
        }
    }
}
