//! Engine-defined panels: the drill and machine panels below the map, the dashboard, and the
//! inspector's charts.
//!
//! The engine supplies a panel's content and `blocks` renders it.

pub mod blocks;
mod dashboard;
mod form;

use leptos::prelude::*;

use crate::derived::memo;
use crate::page::{Page, page};
use crate::text::t;
use crate::widgets::IconButton;
use orrery_view::i18n::Lang;
use orrery_view::panel::{Panel, Topic};

pub use dashboard::Dashboard;
pub use form::behavior;

/// Returns a memo of the panel for `topic`, refreshed on clock, language and user changes.
pub fn panel_memo(
    page: Page,
    topic: impl Fn() -> Option<Topic> + Send + Sync + 'static,
) -> Memo<Panel> {
    memo(move || {
        let Some(topic) = topic() else { return Panel::default() };
        page.store.clock.track();
        page.change_count.track();
        let lang = page.lang.get();
        page.with_host(|host| host.panel(&topic, lang))
    })
}

/// The panel for a topic; takes no space while empty.
#[component]
pub fn TopicPanel(topic: Topic) -> impl IntoView {
    let page = page();
    let panel = panel_memo(page, move || Some(topic.clone()));
    view! { <div class="info-panel">{move || blocks::all(page, panel.get().blocks)}</div> }
}

/// A strip that reports a fault beside the editor or the terminal; takes no space while empty.
pub fn outcome(topic: impl Fn() -> Option<Topic> + Send + Sync + 'static) -> AnyView {
    let page = page();
    let panel = panel_memo(page, topic);
    view! {
        <div class="outcome" aria-live="polite">
            <div class="info-panel">{move || blocks::all(page, panel.get().blocks)}</div>
        </div>
    }
    .into_any()
}

/// The area below the views: the drill, and the machine that the user is logged in to.
#[component]
pub fn Dock() -> impl IntoView {
    let page = page();
    let machine = panel_memo(page, || Some(Topic::Machine));
    let is_open = RwSignal::new(true);
    let shown = move || {
        let limit = if is_open.get() { usize::MAX } else { 1 };
        blocks::all(page, machine.get().blocks.into_iter().take(limit).collect())
    };
    let collapse = move |event: web_sys::KeyboardEvent| {
        if event.key() == "Escape" {
            is_open.set(false);
        }
    };
    view! {
        <div class="dock">
            <div class="dock__drill" aria-live="polite"><TopicPanel topic=Topic::Drill/></div>
            <Show when=move || machine.with(|panel| !panel.blocks.is_empty())>
                <section class="dock__machine" aria-label=t(Lang::machine) on:keydown=collapse>
                    <div class="info-panel">{shown}</div>
                    <IconButton
                        icon=Signal::derive(move || if is_open.get() { "down" } else { "up" })
                        label=Signal::derive(move || {
                            page.lang.get().machine_toggle_details().to_string()
                        })
                        on_click=move |_| is_open.update(|open| *open = !*open)
                    />
                </section>
            </Show>
        </div>
    }
}
