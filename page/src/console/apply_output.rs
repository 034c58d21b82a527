//! The result of the last `kubectl apply`, for places where the terminal is not in view.

use std::time::Duration;

use leptos::prelude::*;

use super::ConsoleContext;
use crate::context::context;
use crate::derived::memo;
use crate::page::LayoutPanel;
use crate::text::t;
use orrery_i18n::{chrome, panels};
use orrery_ui_model::shells::ApplyResult;

/// Returns a memo of the last command's result, if that command applied a manifest.
pub fn apply_output(cx: ConsoleContext) -> Memo<Option<ApplyResult>> {
    memo(move || cx.store.shells.list.with(|list| list.applied.clone()))
}

/// Goes from the editor to the map after a successful apply, where only one of them is in view. A
/// lesson's task may take several edits, so it keeps the editor.
pub fn show_map_after_apply(cx: ConsoleContext) {
    /// The time for which the editor stays in view.
    const DELAY: Duration = Duration::from_millis(400);
    let output = apply_output(cx);
    let hides_map = move || {
        cx.layout.shows_one_panel()
            && cx.layout.panel.get() == LayoutPanel::Editor
            && cx.store.lesson.with(|it| it.as_ref().is_none_or(|it| it.step.is_action))
    };
    Effect::new(move || {
        let seen = output.get().filter(|it| it.refusal.is_none());
        // A reset or a rewind can also make an earlier apply the last output.
        if seen.is_none() || !cx.editor.has_just_applied.get_value() || !untrack(hides_map) {
            return;
        }
        let show = move || {
            if output.get() == seen && hides_map() {
                cx.layout.panel.set(LayoutPanel::Centre);
                crate::dom::focus_soon("centre");
            }
        };
        set_timeout(move || untrack(show), DELAY);
    });
}

/// kubectl's refusal of a manifest; takes no space for `None`.
#[component]
pub fn ApplyReport(#[prop(into)] output: Signal<Option<ApplyResult>>) -> impl IntoView {
    let lang = context::<ConsoleContext>().lang;
    move || {
        let text = output.get()?.refusal?;
        Some(view! {
            <div class="apply-report" role="status">
                <h2>{t(&chrome::APPLY_FAILED)}</h2>
                <pre tabindex="0" role="group" aria-label=panels::TERMINAL_OUTPUT[lang.get()]>{text}</pre>
            </div>
        })
    }
}
