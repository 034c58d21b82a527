//! The cards of a node's pods, with the number of the block that has just made them.

use leptos::prelude::*;
use smol_str::SmolStr;
use web_sys::KeyboardEvent;

use super::{Tutorial, caption};
use crate::derived::memo;
use crate::dom;
use crate::page::Page;
use crate::pod_card::PodCard;
use orrery_i18n::dock as texts;
use orrery_view::pod::PodId;
use orrery_view::pod_card::CardSize;
use orrery_view::stage::roving::MapKey;

/// Renders the pods of `node`, or the unscheduled ones.
pub fn cards(tutorial: Tutorial, node: Option<SmolStr>, size: Signal<CardSize>) -> AnyView {
    let pods = tutorial.page().store.pods_of(node);
    let card = move |id: PodId| card(tutorial, &id, size);
    view! {
        <div class="tutorial__pods" data-empty=tutorial.text(&texts::NO_PODS)>
            <For each=move || pods.get() key=|id| id.clone() children=card/>
        </div>
    }
    .into_any()
}

fn card(tutorial: Tutorial, id: &PodId, size: Signal<CardSize>) -> AnyView {
    let Some(cell) = tutorial.page().store.pods.cell(id) else { return ().into_any() };
    let name = cell.with_untracked(|pod| pod.name.to_string());
    let maker = memo(move || {
        tutorial.current.get().filter(|block| block.pods.contains(&name)).map(|block| block.number)
    });
    let pod = cell.clone();
    view! {
        <div class="pod" data-look=move || cell.with(|pod| pod.look.slug())>
            <PodCard pod=pod size=size/>
            {caption::number(tutorial, maker)}
        </div>
    }
    .into_any()
}

/// Keeps a tab stop on one of `pods`, and returns the handler of the keys that move it.
pub fn rove(page: Page, pods: Memo<Vec<PodId>>) -> impl Fn(KeyboardEvent) {
    let focus = page.map_focus;
    let position = move |pods: &[PodId]| match focus.get_untracked()? {
        MapKey::Pod(id) => pods.iter().position(|it| *it == id),
        _ => None,
    };
    Effect::new(move || {
        let pods = pods.get();
        if position(&pods).is_none() {
            focus.set(pods.first().cloned().map(MapKey::Pod));
        }
    });
    move |event| {
        let pods = pods.get_untracked();
        if let Some(next) = position(&pods).and_then(|at| moved(&event, at, pods.len())) {
            dom::focus(&MapKey::Pod(pods[next].clone()).dom_id());
        }
    }
}

/// Consumes a key that moves through `count` items, and returns the index that it leads to.
pub fn moved(event: &KeyboardEvent, at: usize, count: usize) -> Option<usize> {
    let last = count.checked_sub(1).filter(|_| !event.alt_key() && !event.meta_key())?;
    let next = match event.key().as_str() {
        "ArrowLeft" | "ArrowUp" => at.saturating_sub(1),
        "ArrowRight" | "ArrowDown" => at + 1,
        "Home" => 0,
        "End" => last,
        _ => return None,
    };
    event.prevent_default();
    Some(next.min(last))
}
