//! The panels of the drill, and of the machine that the user is logged in to.

use leptos::prelude::*;

use super::CentreContext;
use crate::context::context;
use crate::derived::memo;
use crate::panel::{blocks, panel_memo};
use crate::text::t;
use crate::widgets::IconButton;
use orrery_i18n::dashboards;
use orrery_ui_model::panel::Topic;
use orrery_view::layout::{TERMINAL_HEIGHT, WORK_HEIGHT};

/// Where the panels stand.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Place {
    /// Below the editor, so that the picture keeps its width.
    LeftColumn,
    /// With the picture, where a lesson or `vi` needs that column or it is out of view.
    Centre,
}

/// Renders the panels while `place` is theirs.
pub fn at(cx: CentreContext, place: Place) -> AnyView {
    let is_shown = memo(move || {
        let is_taken = cx.mode.has_lesson()
            || cx.store.editing.with(Option::is_some)
            || cx.store.comparison.with(Option::is_some);
        let has_column = !cx.mode.is_embed() && !cx.layout.is_phone.get() && !is_taken;
        cx.workspace.is_started() && has_column == (place == Place::LeftColumn)
    });
    (move || is_shown.get().then(|| view! { <MachinePanels/> })).into_any()
}

#[component]
fn MachinePanels() -> impl IntoView {
    let cx: CentreContext = context();
    // A challenge has its own hints and its own end.
    let drill = panel_memo(cx.to(), move || {
        cx.store.interactive.with(Option::is_none).then_some(Topic::Drill)
    });
    // The reader of a lab is always logged in, and needs the column for its text.
    let is_reading = memo(move || cx.store.tutorial.is_reading());
    let machine = panel_memo(cx.to(), move || (!is_reading.get()).then_some(Topic::Machine));
    let has_drill = memo(move || drill.with(|panel| !panel.blocks.is_empty()));
    let is_logged_in = memo(move || cx.store.shells.is_logged_in());
    for is_on in [has_drill, is_logged_in] {
        Effect::new(move || {
            if is_on.get() && !untrack(|| cx.mode.has_lesson()) {
                let height = if is_reading.get_untracked() { TERMINAL_HEIGHT } else { WORK_HEIGHT };
                cx.layout.fit_terminal(Some(height));
                cx.layout.close_details();
            }
        });
    }
    // Phones have no room for the details beside the cluster.
    let is_open = RwSignal::new(cx.layout.width.get_untracked() >= 700.0);
    let shown = move || {
        let limit = if is_open.get() { usize::MAX } else { 1 };
        blocks::all(cx.to(), machine.get().blocks.into_iter().take(limit).collect())
    };
    let collapse = move |event: web_sys::KeyboardEvent| {
        if event.key() == "Escape" {
            is_open.set(false);
        }
    };
    view! {
        <div class="machine">
            <div class="machine__drill" aria-live="polite">
                <div class="info-panel">{move || blocks::all(cx.to(), drill.get().blocks)}</div>
            </div>
            <Show when=move || machine.with(|panel| !panel.blocks.is_empty())>
                <section class="machine__details" aria-label=t(&dashboards::MACHINE) on:keydown=collapse>
                    <div class="info-panel">{shown}</div>
                    <IconButton
                        icon=Signal::derive(move || if is_open.get() { "up" } else { "down" })
                        label=Signal::derive(move || {
                            dashboards::MACHINE_TOGGLE_DETAILS[cx.lang.get()].to_string()
                        })
                        on_click=move |_| is_open.update(|open| *open = !*open)
                    />
                </section>
            </Show>
        </div>
    }
}
