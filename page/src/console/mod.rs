//! The console: the terminal, or the activity log in its place.

mod activity;
pub mod apply_output;
mod input_line;
pub mod shells;
pub mod terminal;

use leptos::prelude::*;

use super::page::LayoutPanel;
use crate::context::{context, feature_context};

feature_context! {
    ConsoleContext {
        editor: crate::editor::EditorState,
        engine: crate::engine::Engine,
    }
}

#[component]
pub fn Console() -> impl IntoView {
    let cx: ConsoleContext = context();
    let shows_activity = cx.layout.shows_activity;
    Effect::new(move || match cx.layout.panel.get() {
        LayoutPanel::Terminal => shows_activity.set(false),
        LayoutPanel::Activity => shows_activity.set(true),
        _ => {}
    });
    view! {
        <div class="console">
            <div class="console__panel" hidden=move || shows_activity.get()>
                <shells::ShellPanes/>
            </div>
            <div class="console__panel" hidden=move || !shows_activity.get()>
                <activity::ActivityLog/>
            </div>
        </div>
    }
}
