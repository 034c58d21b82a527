//! The prompt for the reader's own commands, which opens the terminal that the blocks run in.

use leptos::prelude::*;

use super::Tutorial;
use crate::console::shells::ShellPanes;
use crate::icons::Icon;
use orrery_i18n::dock as texts;
use orrery_ui_model::shells::ShellLayout;

pub fn prompt(tutorial: Tutorial) -> AnyView {
    let is_open = tutorial.has_terminal;
    let lang = tutorial.page().lang;
    let toggle = move |_| {
        is_open.update(|is_open| *is_open = !*is_open);
        if is_open.get_untracked() {
            // A block that streams keeps its shell, and the engine selects another.
            let shells = tutorial.page().store.shells;
            let focused = shells.list.with_untracked(|list| list.selected);
            shells.layout.set(ShellLayout { focused, beside: None });
            tutorial.page().focus_terminal();
        }
    };
    let label = move || {
        *lang.get().pick(if is_open.get() { &texts::HIDE_TERMINAL } else { &texts::OWN_COMMAND })
    };
    view! {
        <div class="tutorial__terminal">
            <button type="button" class="tutorial__prompt" on:click=toggle>
                <span class="terminal__sign" aria-hidden="true">"$"</span>
                {label}
                <Icon name="chevron-down"/>
            </button>
            {move || is_open.get().then(|| ShellPanes().into_any())}
        </div>
    }
    .into_any()
}
