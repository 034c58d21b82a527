//! The request list. The selected request is drawn on the nodes, hop by hop.

use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::{Element, KeyboardEvent};

use crate::derived::memo;
use crate::dom;
use crate::page::{Page, page};
use crate::text::{StateIcon, t};
use orrery_i18n::Lang;
use orrery_view::format::instant;
use orrery_view::network::RequestRow;
use orrery_view::pod::PodDisplayState;
use orrery_view::subject::Subject;

use super::network_memo;

/// Seconds after which a request is shown as past.
const RECENT_SECONDS: u64 = 10;

/// The requests, newest first. The list is one tab stop; the arrow keys move the selection.
#[component]
pub fn Requests() -> impl IntoView {
    let page = page();
    // Rows are keyed by index, so a row keeps its element as similar requests are added.
    let rows = network_memo(page, |view| (0..view.requests.len()).collect::<Vec<usize>>());
    view! {
        <section class="asked" aria-label=t(Lang::network_requests)>
            <h3>{t(Lang::network_requests)}</h3>
            <Show
                when=move || rows.with(|rows| !rows.is_empty())
                fallback=move || view! {
                    <p class="asked__none">{t(Lang::network_no_requests)}</p>
                }
            >
                <ol on:keydown=move |event| select_adjacent(page, &event)>
                    <For
                        each=move || rows.get()
                        key=|row| *row
                        children=|row| view! { <RequestItem row=row/> }
                    />
                </ol>
            </Show>
        </section>
    }
}

fn dom_id(row: usize) -> String {
    format!("request-{row}")
}

#[component]
fn RequestItem(
    /// The row index.
    row: usize,
) -> impl IntoView {
    let page = page();
    let request = network_memo(page, move |view| view.requests.get(row).cloned());
    let with = move |read: &dyn Fn(&RequestRow) -> String| {
        request.with(|request| request.as_ref().map(read).unwrap_or_default())
    };
    let is = move |read: fn(&RequestRow) -> bool| {
        memo(move || request.with(|request| request.as_ref().is_some_and(read)))
    };
    let is_chosen = is(|it| it.is_selected);
    let is_later = is(|it| it.is_future);
    let state = Signal::derive(move || {
        request.with(|request| {
            request.as_ref().map_or(PodDisplayState::Waiting, RequestRow::display_state)
        })
    });
    // An old success says nothing about the present.
    let age = memo(move || {
        let sent = request.with(|request| Some(request.as_ref()?.at))?;
        let seconds = page.store.clock.with(|clock| clock.time.saturating_sub(sent).as_secs());
        (seconds >= RECENT_SECONDS).then_some(seconds)
    });
    let time = move || match (with(&|request| instant(request.at)), age.get()) {
        (_, Some(seconds)) => page.lang.get().seconds_ago(seconds),
        (sent, None) => sent,
    };
    let any = network_memo(page, |view| view.requests.iter().any(|request| request.is_selected));
    let is_tab_stop = move || is_chosen.get() || (row == 0 && !any.get());
    view! {
        <li>
            <button
                type="button"
                id=dom_id(row)
                class="ask"
                class:ask--on=is_chosen
                class:ask--later=is_later
                class:ask--old=move || age.get().is_some()
                tabindex=move || if is_tab_stop() { "0" } else { "-1" }
                aria-current=move || is_chosen.get().then_some("true")
                on:click=move |_| select_row(page, row)
            >
                <StateIcon state=state/>
                <strong class="ask__who">
                    {move || with(&|request| {
                        page.lang.get().request_endpoints(&request.from, &request.to)
                    })}
                </strong>
                <span class="ask__what">
                    {move || with(&|request| page.lang.get().outcome(request))}
                </span>
                <span class="ask__time">{time}</span>
            </button>
        </li>
    }
}

/// Selects the request in `row`.
fn select_row(page: Page, row: usize) {
    let id = page.store.network.with_untracked(|view| view.requests.get(row).map(|it| it.id));
    if let Some(id) = id {
        page.select(Subject::Request(id));
    }
}

/// Selects the previous or next request with the arrow keys.
fn select_adjacent(page: Page, event: &KeyboardEvent) {
    let element = event.target().and_then(|target| target.dyn_into::<Element>().ok());
    let row = element.and_then(|it| it.id().strip_prefix("request-")?.parse::<usize>().ok());
    let last = page.store.network.with_untracked(|view| view.requests.len()).saturating_sub(1);
    let next = match (event.key().as_str(), row) {
        ("ArrowUp", Some(row)) => row.saturating_sub(1),
        ("ArrowDown", Some(row)) => (row + 1).min(last),
        _ => return,
    };
    event.prevent_default();
    event.stop_propagation();
    select_row(page, next);
    dom::focus(&dom_id(next));
}
