//! The list of the page's blocks. Tab stops at one row, and the arrow keys reach the others.

use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::{HtmlElement, KeyboardEvent};

use super::events::state_name;
use super::{Tutorial, caption};
use crate::derived::memo;
use crate::dom;
use orrery_i18n::dock as texts;
use orrery_view::tutorial::{BlockState, TutorialAction};

pub fn list(tutorial: Tutorial) -> AnyView {
    let blocks = tutorial.page().store.tutorial.blocks;
    let count = memo(move || blocks.with(Vec::len));
    let current = memo(move || tutorial.current_number().unwrap_or(0));
    let tab_stop = RwSignal::new(0);
    Effect::new(move || {
        count.track();
        tutorial.layout.track();
        tutorial.has_terminal.track();
        let at = current.get().saturating_sub(1);
        tab_stop.set(at);
        request_animation_frame(move || _ = scroll_to(at));
    });
    let on_key = move |event: KeyboardEvent| {
        if let Some(next) = moved(&event, tab_stop.get_untracked(), count.get_untracked()) {
            dom::focus(&row_id(next));
        }
    };
    let rows =
        move || (0..count.get()).map(|at| row(tutorial, at, current, tab_stop)).collect_view();
    view! {
        <section class="tutorial__blocks">
            <h2>{tutorial.text(&texts::BLOCKS)}</h2>
            <ol on:keydown=on_key>{rows}</ol>
        </section>
    }
    .into_any()
}

fn row_id(at: usize) -> String {
    format!("tutorial-block-{at}")
}

/// Scrolls a row to the middle of the list. `scrollIntoView` would scroll the host page too.
fn scroll_to(at: usize) -> Option<()> {
    let row: HtmlElement = document().get_element_by_id(&row_id(at))?.dyn_into().ok()?;
    let list = row.offset_parent()?;
    list.set_scroll_top(row.offset_top() - (list.client_height() - row.offset_height()) / 2);
    Some(())
}

/// Renders the row at an index. `current` is the latest block's number, or 0.
fn row(tutorial: Tutorial, at: usize, current: Memo<usize>, tab_stop: RwSignal<usize>) -> AnyView {
    let blocks = tutorial.page().store.tutorial.blocks;
    let lang = tutorial.page().lang;
    let shown = memo(move || blocks.with(|blocks| blocks.get(at).cloned()));
    let block = move || shown.get().unwrap_or_default();
    let is_current = move || current.get() == at + 1;
    let status = move || match block().state {
        BlockState::Done if is_current() => lang.get().pick(&texts::NOW).to_string(),
        BlockState::Idle if current.get() == at => lang.get().pick(&texts::NEXT).to_string(),
        BlockState::Done | BlockState::Idle => String::new(),
        _ => lang.get().pick(&block().status).clone(),
    };
    let tabindex = move || if tab_stop.get() == at { "0" } else { "-1" };
    let rewind = move |_| {
        // The button that has the focus is about to disappear.
        dom::focus(&row_id(at));
        tutorial.act(TutorialAction::Rewind(untrack(block).block));
    };
    view! {
        <li
            class="tutorial__block"
            data-state=move || state_name(block().state)
            aria-current=move || is_current().then_some("step")
            on:focusin=move |_| tab_stop.set(at)
        >
            <button
                type="button"
                id=row_id(at)
                class="tutorial__reveal"
                tabindex=tabindex
                on:click=move |_| tutorial.emit("reveal", untrack(block).block.into())
            >
                {caption::number(tutorial, memo(move || Some(block().number)))}
                <code>{move || block().summary.clone()}</code>
                <span class="tutorial__status">{status}</span>
            </button>
            <button
                type="button"
                class="tutorial__rewind"
                tabindex=tabindex
                aria-describedby=row_id(at)
                hidden=move || is_current() || block().time.is_none()
                on:click=rewind
            >
                {tutorial.text(&texts::REWIND)}
            </button>
        </li>
    }
    .into_any()
}

/// Consumes a key that moves through `count` items, and returns the index that it leads to.
fn moved(event: &KeyboardEvent, at: usize, count: usize) -> Option<usize> {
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
