//! The terminal's row below the time bar: its height, its divider and its buttons.

use leptos::prelude::*;

use super::LayoutContext;
use super::{LayoutState, TerminalSize};
use crate::console::Console;
use crate::context::context;
use crate::derived::memo;
use crate::icons::Icon;
use crate::page::LayoutPanel;
use crate::text::{label, t};
use crate::widgets::split::Axis;
use crate::widgets::{IconButton, Split};
use orrery_i18n::{chrome, layout as texts, panels};
use orrery_ui_model::console::LineKind;
use orrery_view::layout::{PROMPT_HEIGHT, WORK_HEIGHT};

/// The height of the header and the time bar, which the terminal never takes.
const BARS_HEIGHT: f64 = 80.0;
/// The window height from which the terminal gets a share of each further pixel.
const LAPTOP_HEIGHT: f64 = 650.0;

/// Returns the terminal's size. On a phone it is a tab, and never closed.
pub fn size(layout: LayoutState) -> TerminalSize {
    if layout.is_phone.get() { TerminalSize::Open } else { layout.terminal.get() }
}

fn height_max(layout: LayoutState) -> f64 {
    (layout.height.get() - BARS_HEIGHT).max(PROMPT_HEIGHT)
}

fn height(cx: LayoutContext) -> f64 {
    let layout = cx.layout;
    let needed = match cx.layout.shows_activity.get() {
        true => WORK_HEIGHT,
        false => layout.needed_height.get(),
    };
    // A quarter of the spare height, in lines of 16 pixels. An upright window gives it to the text.
    let spare = match layout.height.get() > layout.width.get() {
        true => 0.0,
        false => ((layout.height.get() - LAPTOP_HEIGHT).max(0.0) / 64.0).floor() * 16.0,
    };
    match size(layout) {
        TerminalSize::Closed => PROMPT_HEIGHT,
        TerminalSize::Open => {
            layout.dragged_height.get().unwrap_or(needed + spare).min(height_max(layout))
        }
        TerminalSize::Full => height_max(layout),
    }
}

/// Follows the divider. Either end of its range forgets the height, which would be of no use.
fn resize(layout: LayoutState, height: f64) {
    let size = match height {
        ..=PROMPT_HEIGHT => TerminalSize::Closed,
        _ if height >= height_max(layout) => TerminalSize::Full,
        _ => TerminalSize::Open,
    };
    layout.dragged_height.set((size == TerminalSize::Open).then_some(height));
    layout.terminal.set(size);
}

#[component]
pub fn TerminalRow() -> impl IntoView {
    let cx: LayoutContext = context();
    let layout = cx.layout;
    let is_open = memo(move || size(layout) != TerminalSize::Closed);
    listen_for_key(cx);
    open_when_needed(cx);
    Effect::new(move || {
        if !is_open.get() {
            cx.layout.shows_activity.set(false);
        }
    });
    let toggle = move |_| match is_open.get_untracked() {
        true => layout.terminal.set(TerminalSize::Closed),
        false => cx.layout.focus_terminal(),
    };
    let reset = move |()| {
        layout.dragged_height.set(None);
        layout.terminal.set(TerminalSize::Open);
    };
    view! {
        <section
            class="page__console"
            aria-label=t(&panels::TERMINAL)
            data-theme=move || is_open.get().then_some("dark")
            style=move || format!("--terminal-h:{}px", height(cx))
        >
            <Split
                label=label(&chrome::RESIZE_CONSOLE)
                axis=Axis::Rows
                size=Signal::derive(move || height(cx))
                min=PROMPT_HEIGHT
                max=Signal::derive(move || height_max(layout))
                on_resize=move |height: f64| untrack(|| resize(layout, height))
                on_reset=reset
            />
            <Console/>
            <div class="console-tools">
                {move || is_open.get().then(|| open_tools(cx))}
                <button
                    type="button"
                    id="terminal-toggle"
                    class="button button--quiet"
                    aria-expanded=move || is_open.get().to_string()
                    on:click=toggle
                >
                    {t(&panels::TERMINAL)}
                    <Icon name="chevron-down"/>
                </button>
            </div>
        </section>
    }
}

/// Renders the buttons that only the open terminal has.
fn open_tools(cx: LayoutContext) -> impl IntoView {
    let size = cx.layout.terminal;
    let is_full = move || size.get() == TerminalSize::Full;
    let shows_activity = move || cx.layout.shows_activity.get();
    let toggle_activity = move |_| match untrack(shows_activity) {
        true => cx.layout.panel.set(LayoutPanel::Terminal),
        false => cx.layout.panel.set(LayoutPanel::Activity),
    };
    view! {
        <button
            type="button"
            id="activity-toggle"
            class="button button--quiet"
            aria-pressed=move || shows_activity().to_string()
            on:click=toggle_activity
        >
            {t(&panels::RECORD)}
        </button>
        <IconButton
            id="maximize"
            class="icon-button--small"
            icon=Signal::derive(move || if is_full() { "restore" } else { "maximize" })
            label=label(&texts::WHOLE_HEIGHT)
            pressed=Signal::derive(is_full)
            on_click=move |_| {
                size.set(if untrack(is_full) { TerminalSize::Open } else { TerminalSize::Full })
            }
        />
    }
}

/// Opens the terminal when a command fails, or when a program waits for input.
fn open_when_needed(cx: LayoutContext) {
    let store = cx.store;
    let last_error = memo(move || {
        store.lines.with(|lines| {
            let mut output = lines.iter().rev().take_while(|it| it.1.kind != LineKind::Prompt);
            let error = output.find(|(_, line)| {
                line.kind == LineKind::Error && !line.text().starts_with("Warning:")
            });
            error.map(|(number, _)| *number)
        })
    });
    let waits = memo(move || store.shells.latest().in_container.with(Option::is_some));
    Effect::new(move || {
        // A lesson decides for each of its steps, and a tutorial has the output below its block.
        let is_led =
            untrack(|| store.mode.has_lesson() || !store.tutorial.blocks.with(Vec::is_empty));
        if (last_error.get().is_some() || waits.get()) && !is_led {
            cx.layout.open_terminal();
        }
    });
}

/// Makes Ctrl+` focus the terminal from anywhere, on any keyboard layout.
fn listen_for_key(cx: LayoutContext) {
    crate::dom::listen("keydown", move |event: web_sys::KeyboardEvent| {
        if event.ctrl_key() && event.code() == "Backquote" {
            event.prevent_default();
            cx.layout.focus_terminal();
        }
    });
}
