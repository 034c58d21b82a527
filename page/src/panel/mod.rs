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

use crate::context::{context, feature_context};
use crate::derived::memo;
use orrery_ui_model::panel::{Panel, Topic};

pub use blocks::prose;
pub use dashboard::Dashboard;
pub use form::behavior;

feature_context! {
    PanelContext {
        editor: crate::editor::EditorState,
        inspector: crate::inspector::InspectorState,
        workspace: crate::workspace::WorkspaceState,
    }
}

/// The time until an incomplete panel is read again.
const POLL_INTERVAL: std::time::Duration = std::time::Duration::from_millis(100);

/// Returns a memo of the panel for `topic`, refreshed on clock, language and user changes.
pub fn panel_memo(
    cx: PanelContext,
    topic: impl Fn() -> Option<Topic> + Send + Sync + 'static,
) -> Memo<Panel> {
    let again = ArcTrigger::new();
    memo(move || {
        let Some(topic) = topic() else { return Panel::default() };
        again.track();
        cx.store.clock.track();
        cx.workspace.change_count.track();
        let lang = cx.lang.get();
        let panel = cx.query(|host| host.panel(&topic, lang));
        if panel.is_incomplete {
            cx.wake();
            let again = again.clone();
            set_timeout(move || again.notify(), POLL_INTERVAL);
        }
        panel
    })
}

/// The panel for a topic; takes no space while empty.
#[component]
pub fn TopicPanel(topic: Topic) -> impl IntoView {
    let cx: PanelContext = context();
    let panel = panel_memo(cx, move || Some(topic.clone()));
    view! { <div class="info-panel">{move || blocks::all(cx, panel.get().blocks)}</div> }
}
