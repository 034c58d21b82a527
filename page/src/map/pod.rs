//! The places of a pod's card and of the kubelet's probe on the map.

use leptos::prelude::*;

use crate::derived::memo;
use crate::page::Page;
use crate::pod_card::{KubeletProbe, PodCard};
use orrery_view::pod::{PodDisplayState, PodId, PodView};
use orrery_view::pod_card::CardSize;
use orrery_view::stage::Rect;

pub fn pod(page: Page, id: &PodId, size: Signal<CardSize>) -> AnyView {
    let Some(cell) = page.store.pods.cell(id) else { return ().into_any() };
    let class = cell.with_untracked(|pod| class(page, pod));
    view! { <div class=class><PodCard pod=cell size=size/></div> }.into_any()
}

/// Returns the class of a card's box. A pod that has just been scheduled travels to its node.
pub fn class(page: Page, pod: &PodView) -> &'static str {
    let is_new = pod.node.is_some() && pod.look == PodDisplayState::Waiting;
    if is_new && page.store.playing.get_untracked() { "pod pod--arriving" } else { "pod" }
}

/// Renders the kubelet's probe while it has bounds.
pub fn probe(pods: Memo<Vec<PodId>>, rect: Memo<Option<Rect>>) -> AnyView {
    let is_shown = memo(move || rect.get().is_some());
    let style = move || rect.get().unwrap_or_default().style();
    let strip =
        move || view! { <div class="card__probe" style=style><KubeletProbe pods=pods/></div> };
    (move || is_shown.get().then(strip)).into_any()
}
