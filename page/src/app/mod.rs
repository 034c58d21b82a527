//! The App view: the application as a `diagram` of `card`s and `edge`s, or as a `table`. The
//! `pods` stand in their cards, or in a small application on their `nodes`, at the end of `wires`.
//! `calls` is the popover that changes a workload's calls.
//!
//! The engine computes the view only while it is visible. Cards, edges and rows are keyed, and the
//! content of each is a plain function of its data, which Leptos rebuilds in place. So an update
//! keeps the focus. A rebuild sets every attribute again, so what often changes is kept apart.

mod calls;
mod card;
mod diagram;
mod edge;
mod node_case;
mod nodes;
mod notes;
mod pods;
mod table;
mod wires;

use leptos::prelude::*;
use smol_str::SmolStr;

use crate::context::{context, feature_context};
use crate::derived::memo;
use crate::icons::Icon;
use crate::text::{label, t};
use crate::traffic::{UsersBar, show_degraded, show_failure};
use crate::widgets::Empty;
use calls::{Popover, PopoverState};
use orrery_i18n::{Lang, Texts, app as texts};
use orrery_ui_model::intent::Intent;
use orrery_view::app::{AppQuery, CardView};
use orrery_view::subject::ObjectId;

pub use calls::show_calls;

feature_context! {
    AppContext {
        app: AppState,
        editor: crate::editor::EditorState,
        map: crate::map::MapState,
    }
}

#[derive(Clone, Copy, Default)]
pub struct AppState {
    /// The workload whose calls are to open.
    wanted_calls: RwSignal<Option<ObjectId>>,
}

#[component]
pub fn AppPanel() -> impl IntoView {
    let cx: AppContext = context();
    let app = cx.store.app;
    let popover = PopoverState::new(cx);
    cx.send(Intent::App(AppQuery { is_open: true, calls_of: None }));
    on_cleanup(move || cx.send(Intent::App(AppQuery::default())));
    let is_empty = memo(move || app.with(|it| it.cards.len() == 1));
    let body = move || {
        if is_empty.get() {
            let title = label(&texts::EMPTY);
            let hint = label(&texts::EMPTY_HINT);
            view! { <Empty icon="app" title=title hint=hint/> }.into_any()
        } else if cx.layout.as_table.get() {
            view! { <table::AppTable popover=popover/> }.into_any()
        } else {
            view! { <diagram::Diagram popover=popover/> }.into_any()
        }
    };
    view! {
        <section class="app" aria-label=t(&texts::APP)>
            <UsersBar/>
            <notes::Notes/>
            {body}
            <Popover popover=popover/>
        </section>
    }
}

/// The view's buttons in the caption's bar: the way to the latest failure, and to the warnings.
#[component]
pub fn AppTools() -> impl IntoView {
    let cx: AppContext = context();
    let app = cx.store.app;
    let has_failure = memo(move || {
        // The card at which failures begin has the same button.
        let has_flag = app.with(|it| it.cards.iter().any(|card| card.is_root_cause));
        app.with(|it| it.failure.is_some()) && (!has_flag || cx.layout.as_table.get())
    });
    let count = memo(move || app.with(|it| it.cards.iter().flat_map(CardView::warnings).count()));
    let warnings = move || match count.get() {
        1 => cx.lang.get().pick(&texts::ONE_WARNING).to_string(),
        count => texts::warnings(count).text(cx.lang.get()),
    };
    view! {
        <Show when=move || has_failure.get()>
            <button type="button" class="app__link" on:click=move |_| show_cause(cx)>
                {localized(cx, texts::WHY)}
            </button>
        </Show>
        <Show when=move || count.get() != 0>
            <button type="button" class="app__warnings" on:click=move |_| cx.layout.as_table.set(true)>
                <Icon name="warning"/>
                {warnings}
            </button>
        </Show>
    }
}

/// Shows the latest failed request, or else the latest degraded one.
fn show_cause(cx: AppContext) {
    match cx.store.app.with_untracked(|it| it.failure) {
        Some(number) => show_failure(cx.to(), number),
        None => show_degraded(cx.to()),
    }
}

fn localized(cx: AppContext, texts: Texts) -> impl Fn() -> &'static str + Copy + Send + Sync {
    let lang = cx.lang;
    move || texts[lang.get()]
}

/// Returns a memo of a card. It is blank between the card's removal and that of its element.
fn card_memo(cx: AppContext, key: SmolStr) -> Memo<CardView> {
    let app = cx.store.app;
    memo(move || app.with(|it| it.card(&key).cloned().unwrap_or_default()))
}

fn name_of(card: &CardView, lang: Lang) -> String {
    if card.kind.is_users() { texts::USERS[lang].to_owned() } else { card.name.to_string() }
}
