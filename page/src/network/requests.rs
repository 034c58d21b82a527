//! The request list. The picture plays the selected request, hop by hop.

use leptos::prelude::*;
use web_sys::KeyboardEvent;

use super::NetworkContext;
use crate::context::context;
use crate::derived::distinct;
use crate::dom;
use crate::text::{StateIcon, t};
use orrery_i18n::network;
use orrery_view::format::instant;
use orrery_view::network::RequestRow;
use orrery_view::subject::Subject;

use super::network_memo;

/// Seconds after which a request is shown as past.
const RECENT_SECONDS: u64 = 10;

/// The requests, newest first. The list is one tab stop; the arrow keys move the selection.
#[component]
pub fn Requests() -> impl IntoView {
    let cx: NetworkContext = context();
    let requests = network_memo(cx, |view| view.requests.clone());
    let ages = distinct(move || {
        let now = cx.store.clock.with(|clock| clock.time);
        requests.get().iter().map(|it| now.saturating_sub(it.at).as_secs()).collect::<Vec<u64>>()
    });
    let rate = network_memo(cx, |view| view.users.as_ref().map(|it| it.rate));
    let none = move || match rate.get() {
        Some(rate) => orrery_i18n::close_up::service::users_unlisted(rate).plain(cx.lang.get()),
        None => network::NO_REQUESTS[cx.lang.get()].to_owned(),
    };
    // A row keeps its element, and so the focus, as requests are added.
    let rows = move || {
        let requests = requests.get();
        let tab_stop = requests.iter().position(|it| it.is_selected).unwrap_or(0);
        let rows = requests.iter().enumerate();
        let age = |at: usize| ages.with(|all| all.get(at).copied().unwrap_or(0));
        rows.map(|(at, it)| row(cx, at, it, age(at), at == tab_stop)).collect_view()
    };
    view! {
        <section class="asked" aria-label=t(&network::REQUESTS)>
            <h3>{t(&network::REQUESTS)}</h3>
            <Show when=move || requests.with(Vec::is_empty)>
                <p class="asked__none">{none}</p>
            </Show>
            <ol>{rows}</ol>
        </section>
    }
}

fn dom_id(row: usize) -> String {
    format!("request-{row}")
}

fn row(
    cx: NetworkContext,
    at: usize,
    request: &RequestRow,
    age: u64,
    is_tab_stop: bool,
) -> AnyView {
    let lang = cx.lang.get();
    // An old success says nothing about the present.
    let is_old = age >= RECENT_SECONDS;
    let time = if is_old { network::seconds_ago(age).text(lang) } else { instant(request.at) };
    let state = request.display_state();
    let modifiers = [("on", request.is_selected), ("later", request.is_future), ("old", is_old)];
    let on_key = move |event: KeyboardEvent| {
        match event.key().as_str() {
            "ArrowUp" => select_row(cx, at.saturating_sub(1)),
            "ArrowDown" => select_row(cx, at + 1),
            _ => return,
        }
        event.prevent_default();
        event.stop_propagation();
    };
    view! {
        <li>
            <button
                type="button"
                id=dom_id(at)
                class=dom::classes("ask", &modifiers)
                tabindex={if is_tab_stop { "0" } else { "-1" }}
                aria-current=request.is_selected.then_some("true")
                on:click=move |_| select_row(cx, at)
                on:keydown=on_key
            >
                <StateIcon state=state/>
                <strong>{network::request_endpoints(&request.from, &request.to, lang)}</strong>
                <span class="ask__what">{network::outcome(request, lang)}</span>
                <span class="ask__time">{time}</span>
            </button>
        </li>
    }
    .into_any()
}

fn select_row(cx: NetworkContext, row: usize) {
    let id = cx.store.network.with_untracked(|view| view.requests.get(row).map(|it| it.id));
    if let Some(id) = id {
        cx.select(Subject::Request(id));
        dom::focus(&dom_id(row));
    }
}
