//! A pod's tile: its owner's color, its state icon and its status.

use leptos::prelude::*;
use web_sys::{MouseEvent, PointerEvent};

use crate::derived::memo;
use crate::dom;
use crate::page::page;
use crate::text::StateIcon;
use orrery_view::pod::{PodDisplayState, PodId, PodView};
use orrery_view::rollout::Revision;
use orrery_view::stage::label::pod_name;
use orrery_view::stage::roving::MapKey;
use orrery_view::subject::Subject;

use super::more::MoreButton;
use super::scene::{changed, is_selected, tab_stop};

#[component]
pub fn Pod(
    id: PodId,
    /// The number of characters of the name that fit.
    letters: Memo<usize>,
) -> impl IntoView {
    let page = page();
    let Some(cell) = page.store.pods.cell(&id) else {
        return ().into_any();
    };
    let subject = cell.with_untracked(PodView::subject);
    let name = cell.with_untracked(|pod| pod.name.clone());
    let selected = is_selected(page, subject.clone());
    let is_changed = changed(page, subject.clone());
    let key = MapKey::Pod(id.clone());
    let is_old =
        memo(move || page.store.rollouts.with(|it| it.revision(&id)).filter(|it| it.is_old));
    let is_new_on_node = |pod: &PodView| pod.node.is_some() && pod.look == PodDisplayState::Waiting;
    let arrives = cell.with_untracked(is_new_on_node) && page.store.playing.get_untracked();
    let focus = key.clone();
    let slot = cell.with_untracked(|pod| pod.owner.slot);
    let shown = {
        let cell = cell.clone();
        move || {
            let letters = letters.get();
            cell.with_untracked(|pod| pod_name(pod, letters))
        }
    };
    let label = label(cell.clone(), is_old);
    let context = {
        let (subject, name) = (subject.clone(), name.clone());
        move |event: MouseEvent| page.open_context_menu(&event, &subject, &name)
    };
    let class = move || {
        let modifiers = [
            ("selected", selected.get()),
            ("changed", is_changed.get()),
            ("old", is_old.get().is_some()),
            ("arriving", arrives),
        ];
        dom::classes("pod", &modifiers)
    };
    let hovered = RwSignal::new(false);
    let more = lazy_more_button(hovered, subject.clone(), name.to_string(), &key);
    view! {
        <div
            class=class
            style=format!("--owner:var(--owner-{slot})")
            on:pointerenter=move |event| mark_hovered(&event, hovered)
            on:contextmenu=context
        >
            <button
                type="button"
                id=key.dom_id()
                class="pod__face"
                tabindex=tab_stop(page, key)
                aria-pressed=move || selected.get().to_string()
                data-tip=label
                on:focus=move |_| page.map_focus.set(Some(focus.clone()))
                on:click=move |_| page.select(subject.clone())
            >
                <PodFace cell=cell name=Signal::derive(shown) letters=letters/>
                <span class="unseen">", "{label}</span>
            </button>
            {more}
        </div>
    }
    .into_any()
}

/// Returns a memo of a pod's accessible name, which names its revision if that is `old`.
fn label(pod: ArcRwSignal<PodView>, old: Memo<Option<Revision>>) -> Memo<String> {
    let lang = page().lang;
    memo(move || {
        let lang = lang.get();
        let name = pod.with(|it| lang.pod_name(&it.name, &it.status, &it.owner.id.slash()));
        match old.get() {
            Some(it) => {
                format!("{name}, {} {}", lang.revision_old(), lang.revision_number(it.number))
            }
            None => name,
        }
    })
}

/// Renders the action button only after the first hover, since there are many tiles and few are
/// ever hovered.
fn lazy_more_button(
    hovered: RwSignal<bool>,
    subject: Subject,
    name: String,
    key: &MapKey,
) -> impl Fn() -> Option<AnyView> + use<> {
    let id = format!("more-{}", key.dom_id());
    let button = move || {
        let (subject, name, id) = (subject.clone(), name.clone(), id.clone());
        view! { <MoreButton subject=subject name=name id=id class="pod__more"/> }.into_any()
    };
    move || hovered.get().then(&button)
}

/// Records a hover. Touch is ignored, because the button is visible only under a mouse.
fn mark_hovered(event: &PointerEvent, hovered: RwSignal<bool>) {
    if event.pointer_type() != "touch" {
        hovered.set(true);
    }
}

/// A tile's contents: name, state icon and status.
#[component]
pub fn PodFace(
    cell: ArcRwSignal<PodView>,
    /// The shortened name.
    name: Signal<String>,
    /// The number of characters of a name that fit. A longer status is set smaller.
    letters: Memo<usize>,
) -> impl IntoView {
    let (status_cell, measured) = (cell.clone(), cell.clone());
    let is_long = move || measured.with(|pod| pod.short_status().len()) > letters.get();
    let state = Signal::derive(move || cell.with(|pod| pod.look));
    let status = move || status_cell.with(|pod| pod.short_status().to_string());
    view! {
        <span class="pod__name">{name}</span>
        <span class="pod__state">
            <StateIcon state=state/>
            <span class="pod__word" class:pod__word--long=is_long>{status}</span>
        </span>
    }
}
