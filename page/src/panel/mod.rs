//! Engine-defined panels: the drill and machine panels below the map, the dashboard, and the
//! inspector's charts.
//!
//! The engine supplies a panel's content and `blocks` renders it.

pub mod application;
pub mod blocks;
mod dashboard;
mod form;
mod rollout;

use leptos::prelude::*;

use crate::derived::memo;
use crate::page::{Page, page};
use orrery_ui_model::panel::{Panel, Topic};

pub use blocks::prose;
pub use dashboard::Dashboard;
pub use form::behavior;

/// The time until an incomplete panel is read again.
const POLL_INTERVAL: std::time::Duration = std::time::Duration::from_millis(100);

/// Returns a memo of the panel for `topic`, refreshed on clock, language and user changes.
pub fn panel_memo(
    page: Page,
    topic: impl Fn() -> Option<Topic> + Send + Sync + 'static,
) -> Memo<Panel> {
    let again = ArcTrigger::new();
    memo(move || {
        let Some(topic) = topic() else { return Panel::default() };
        again.track();
        page.store.clock.track();
        page.workspace.change_count.track();
        let lang = page.lang.get();
        let panel = page.query(|host| host.panel(&topic, lang));
        if panel.is_incomplete {
            page.wake();
            let again = again.clone();
            set_timeout(move || again.notify(), POLL_INTERVAL);
        }
        panel
    })
}

/// The panel for a topic; takes no space while empty.
#[component]
pub fn TopicPanel(topic: Topic) -> impl IntoView {
    let page = page();
    let panel = panel_memo(page, move || Some(topic.clone()));
    view! { <div class="info-panel">{move || blocks::all(page, panel.get().blocks)}</div> }
}
