//! Engine-defined panels: the drill and machine panels below the map, the dashboard, and the
//! inspector's charts.
//!
//! The engine supplies a panel's content and `blocks` renders it.

mod blocks;
mod dashboard;

use leptos::prelude::*;

use crate::page::{Page, page};
use crate::steady::memo;
use crate::text::t;
use crate::widgets::IconButton;
use orrery_view::sheet::{Sheet, Topic};
use orrery_view::words::Lang;

pub use dashboard::Dashboard;

/// Returns a memo of the panel for `topic`, refreshed on clock, language and user changes.
fn follow(page: Page, topic: impl Fn() -> Option<Topic> + Send + Sync + 'static) -> Memo<Sheet> {
    memo(move || {
        let Some(topic) = topic() else { return Sheet::default() };
        page.board.clock.track();
        page.done.track();
        let lang = page.lang.get();
        page.with_host(|host| host.sheet(&topic, lang))
    })
}

/// The panel for a topic; takes no space while empty.
#[component]
pub fn SheetOf(topic: Topic) -> impl IntoView {
    let page = page();
    let sheet = follow(page, move || Some(topic.clone()));
    view! { <div class="sheet">{move || blocks::all(page, sheet.get().blocks)}</div> }
}

/// The area below the views: the drill, and the machine that the user is logged in to.
#[component]
pub fn Dock() -> impl IntoView {
    let page = page();
    let machine = follow(page, || Some(Topic::Machine));
    let is_open = RwSignal::new(true);
    let shown = move || {
        let most = if is_open.get() { usize::MAX } else { 1 };
        blocks::all(page, machine.get().blocks.into_iter().take(most).collect())
    };
    let fold = move |event: web_sys::KeyboardEvent| {
        if event.key() == "Escape" {
            is_open.set(false);
        }
    };
    view! {
        <div class="dock">
            <div class="dock__drill" aria-live="polite"><SheetOf topic=Topic::Drill/></div>
            <Show when=move || machine.with(|sheet| !sheet.blocks.is_empty())>
                <section class="dock__machine" aria-label=t(Lang::machine) on:keydown=fold>
                    <div class="sheet">{shown}</div>
                    <IconButton
                        icon=Signal::derive(move || if is_open.get() { "down" } else { "up" })
                        label=Signal::derive(move || page.lang.get().machine_fold().to_string())
                        on_click=move |_| is_open.update(|open| *open = !*open)
                    />
                </section>
            </Show>
        </div>
    }
}
