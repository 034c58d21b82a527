//! The terminal's shells: their tabs, and the one or two that are shown.

use leptos::prelude::*;

use super::ConsoleContext;
use super::input_line::HISTORY;
use super::terminal::{INPUT, Terminal};
use crate::context::context;
use crate::derived::memo;
use crate::dom;
use crate::storage::TAB;
use crate::text::{label, t};
use crate::widgets::IconButton;
use orrery_i18n::shells as texts;
use orrery_ui_model::console::History;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::shells::{ShellInput, ShellList};

/// Returns the intent for input to a shell. An only shell is not named, so that its input also
/// suits a session that is still loading.
pub fn intent(cx: ConsoleContext, number: u8, input: ShellInput) -> Intent {
    let is_alone = cx.store.shells.list.with_untracked(|list| list.tabs.len() == 1);
    match input {
        ShellInput::Type(line) if is_alone => Intent::Type(line),
        ShellInput::Complete(line) if is_alone => Intent::Complete(line),
        ShellInput::Interrupt if is_alone => Intent::Interrupt,
        input => Intent::Shell(number, input),
    }
}

/// Returns the intent for a command in a lesson's text. It stands for typing, so it continues an
/// open `ssh` or `kubectl exec`.
pub fn lesson_intent(cx: ConsoleContext, line: String) -> Intent {
    let shells = cx.store.shells;
    // A button may have run in another shell since the login.
    let candidates =
        [untrack(|| shells.latest()), shells.get(shells.layout.get_untracked().focused)];
    let in_session = candidates.into_iter().find(|shell| {
        shell.prompt.with_untracked(Option::is_some)
            || shell.in_container.with_untracked(Option::is_some)
    });
    match in_session {
        Some(shell) => Intent::Shell(shell.number, ShellInput::Send(line)),
        None => Intent::Run(line),
    }
}

#[component]
pub fn ShellPanes() -> impl IntoView {
    let cx: ConsoleContext = context();
    let shells = cx.store.shells;
    let saved = TAB.find(HISTORY).unwrap_or_default();
    let history = StoredValue::new(History::from_text(&saved));
    let numbers = memo(move || shells.list.with(ShellList::numbers));
    let is_alone = memo(move || numbers.with(|all| all.len() == 1));
    let pane = move |number: u8| {
        view! {
            <div
                class="shells__pane"
                role="group"
                aria-label=move || texts::shell(number).text(cx.lang.get())
                class:shells__pane--focused=move || shells.layout.get().focused == number
                hidden=move || !shells.layout.get().shows(number)
                on:focusin=move |_| shells.focus(number)
            >
                <Terminal shell=shells.get(number) history=history/>
            </div>
        }
        .into_any()
    };
    let open = move |_| {
        if let Some(number) = shells.list.with_untracked(ShellList::unused) {
            open_or_close(cx, number, ShellInput::Open);
        }
    };
    let waiting = move || {
        let text = |line: &String| texts::waiting(line).text(cx.lang.get());
        shells.list.with(|list| list.waiting.iter().map(text).collect::<Vec<_>>().join("\n"))
    };
    view! {
        <div class="shells" class:shells--one=is_alone>
            <div class="shells__bar" role="group" aria-label=t(&texts::SHELLS)>
                {move || (numbers.with(Vec::len) != 1).then(|| tabs(cx, numbers.get()))}
                <IconButton
                    icon="plus"
                    class="icon-button--small"
                    label=label(&texts::NEW)
                    disabled=Signal::derive(move || shells.list.with(ShellList::unused).is_none())
                    on_click=open
                />
            </div>
            <div class="shells__panes">
                <For each=move || numbers.get() key=|number| *number children=pane/>
            </div>
            <div class="shells__waiting">{move || Some(waiting()).filter(|it| !it.is_empty())}</div>
        </div>
    }
}

fn open_or_close(cx: ConsoleContext, number: u8, input: ShellInput) {
    cx.send(Intent::Shell(number, input));
    cx.after_worker(Box::new(|| dom::focus_soon(INPUT)));
}

/// Renders the tabs, and the button that shows a second shell.
fn tabs(cx: ConsoleContext, numbers: Vec<u8>) -> AnyView {
    let shells = cx.store.shells;
    let toggle = move |_| {
        let mut layout = shells.layout.get_untracked();
        let other = shells.list.with_untracked(|list| Some(list.companion(layout.focused)?.number));
        layout.beside = other.filter(|_| layout.beside.is_none());
        shells.layout.set(layout);
    };
    view! {
        <div class="shells__tabs">{numbers.into_iter().map(|it| tab(cx, it)).collect_view()}</div>
        <IconButton
            icon="panel-right"
            class="icon-button--small"
            label=label(&texts::SIDE_BY_SIDE)
            pressed=Signal::derive(move || shells.layout.get().beside.is_some())
            on_click=toggle
        />
    }
    .into_any()
}

/// Renders a tab. Two can be on at once, so it is a toggle button.
fn tab(cx: ConsoleContext, number: u8) -> AnyView {
    let shells = cx.store.shells;
    let command = move || shells.list.with(|list| list.tab(number)?.command.clone());
    view! {
        <div class="shells__tab">
            <button
                type="button"
                class="shells__name"
                aria-pressed=move || shells.layout.get().shows(number).to_string()
                on:click=move |_| {
                    shells.focus(number);
                    dom::focus_soon(INPUT);
                }
            >
                {move || texts::shell(number).text(cx.lang.get())}
                <code>{command}</code>
            </button>
            <IconButton
                icon="close"
                class="icon-button--small"
                label=Signal::derive(move || texts::close(number).text(cx.lang.get()))
                on_click=move |_| open_or_close(cx, number, ShellInput::Close)
            />
        </div>
    }
    .into_any()
}
