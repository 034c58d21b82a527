//! A lesson's text: paragraphs, lists and code. It is always text, never markup.

use leptos::prelude::*;

use crate::page::{LayoutPanel, Page};
use orrery_view::player::{Span, spans};
use orrery_widgets::intent::Intent;

/// Renders a text whose lines are paragraphs, list items and lines of code.
pub fn prose(page: Page, text: &str) -> AnyView {
    let block = |text: &str| match text.strip_prefix("- ") {
        Some(item) => ("prose__item", line(page, item)),
        None if text.starts_with("    ") => ("prose__code", line(page, text)),
        None => ("prose__text", line(page, text)),
    };
    let blocks = text.lines().map(block).map(|(class, line)| view! { <p class=class>{line}</p> });
    blocks.collect_view().into_any()
}

/// Renders one line, in which a click on a command runs it.
pub fn line(page: Page, text: &str) -> AnyView {
    let span = |span: Span<'_>| match span {
        // A narrated lesson has already run its commands.
        Span::Command(command) if page.store.has_player() => {
            let (text, command) = (command.to_owned(), command.to_owned());
            let run = move |event: web_sys::MouseEvent| {
                // Within a choice's label, the click must not also choose.
                event.prevent_default();
                page.show_left(LayoutPanel::Terminal);
                page.run_command(Intent::Run(command.clone()));
            };
            let tip = page.lang.get_untracked().player_run();
            view! { <button type="button" class="prose__command" data-tip=tip on:click=run>{text}</button> }
                .into_any()
        }
        other => plain(other),
    };
    spans(text).into_iter().map(span).collect_view().into_any()
}

/// Renders one line without buttons.
pub fn label(text: &str) -> AnyView {
    spans(text).into_iter().map(plain).collect_view().into_any()
}

fn plain(span: Span<'_>) -> AnyView {
    match span {
        Span::Text(text) => text.to_owned().into_any(),
        Span::Code(code) | Span::Command(code) => {
            view! { <code>{code.to_owned()}</code> }.into_any()
        }
    }
}
