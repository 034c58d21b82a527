//! A lesson's text: paragraphs, lists, tables and code. It is always text, never markup.

use std::sync::Arc;

use leptos::prelude::*;

use super::PlayerContext;
use super::terms::Terms;
use crate::page::LayoutPanel;
use orrery_i18n::{course, player};
use orrery_view::player::prose::{ADDED, CODE, Inline, REMOVED, cells, inlines, is_rule};
use orrery_view::player::{Phase, is_command, is_reading};

/// The start of each kind of line of code, and its classes.
const CODE_CLASSES: [(&str, &str); 3] = [
    (CODE, "prose__code"),
    (ADDED, "prose__code prose__code--added"),
    (REMOVED, "prose__code prose__code--removed"),
];

/// What a reader can click in a text.
#[derive(Clone, Copy, Default)]
struct Actions<'a> {
    /// The page that runs commands.
    cx: Option<PlayerContext>,
    terms: Option<&'a Terms>,
}

/// Renders a text whose lines are paragraphs, list items, table rows and lines of code.
pub fn prose(cx: PlayerContext, text: &str, terms: Option<&Terms>) -> AnyView {
    blocks(Actions { cx: Some(cx), terms }, text)
}

/// Renders such a text outside its lesson, where no command can run.
pub fn quoted_prose(text: &str) -> AnyView {
    blocks(Actions::default(), text)
}

fn blocks(actions: Actions<'_>, text: &str) -> AnyView {
    let lines: Vec<&str> = text.lines().collect();
    let blocks = lines.chunk_by(|a, b| cells(a).is_some() && cells(b).is_some());
    let block = |lines: &[&str]| match cells(lines[0]) {
        Some(_) => table(actions.cx, lines),
        None => paragraph(actions, lines[0]),
    };
    blocks.map(block).collect_view().into_any()
}

fn paragraph(actions: Actions<'_>, text: &str) -> AnyView {
    let code =
        CODE_CLASSES.iter().find_map(|(start, class)| Some((*class, text.strip_prefix(start)?)));
    let (class, content) = match (code, text.strip_prefix("- ")) {
        (Some((class, code)), _) if is_command(code, true) => (class, command(actions.cx, code)),
        (Some((class, code)), _) => (class, plain(Inline::Code(code))),
        (None, Some(item)) => ("prose__item", sentences(actions, item)),
        (None, None) => ("prose__text", sentences(actions, text)),
    };
    view! { <p class=class>{content}</p> }.into_any()
}

/// Renders a paragraph's line, and below it the definition of one of its terms.
fn sentences(Actions { cx, terms }: Actions<'_>, text: &str) -> AnyView {
    let Some(terms) = terms else { return line_with(cx, text, &plain) };
    let open = RwSignal::new(None);
    (line_with(cx, text, &|part| terms.mark(part, open)), terms.definition(open)).into_any()
}

fn table(cx: Option<PlayerContext>, lines: &[&str]) -> AnyView {
    let rows: Vec<Vec<&str>> = lines.iter().filter_map(|line| cells(line)).collect();
    let row = |(at, row): (usize, &Vec<&str>)| {
        let is_head = rows.get(at + 1).is_some_and(|below| is_rule(below));
        let cell = |text: &&str| match is_head && !text.is_empty() {
            true => view! { <th scope="col">{line_with(cx, text, &plain)}</th> }.into_any(),
            false => view! { <td>{line_with(cx, text, &plain)}</td> }.into_any(),
        };
        (!is_rule(row)).then(|| view! { <tr>{row.iter().map(cell).collect_view()}</tr> })
    };
    view! { <table class="prose__table">{rows.iter().enumerate().map(row).collect_view()}</table> }
        .into_any()
}

/// Renders one line, in which a click on a command runs it.
pub fn line(cx: PlayerContext, text: &str) -> AnyView {
    line_with(Some(cx), text, &plain)
}

/// Renders one line. `other` renders the parts that are neither commands nor links.
fn line_with(
    cx: Option<PlayerContext>,
    text: &str,
    other: &dyn Fn(Inline<'_>) -> AnyView,
) -> AnyView {
    parts(text, &|part| match part {
        Inline::Code(code) if is_command(code, false) => command(cx, code),
        Inline::Link { text, url } => {
            let text = text.to_owned();
            let url = url.to_owned();
            view! { <a class="prose__link" href=url.clone() data-tip=url target="_blank" rel="noopener noreferrer">{text}</a> }
                .into_any()
        }
        part => other(part),
    })
}

/// Renders one line without buttons or links.
pub fn label(text: &str) -> AnyView {
    parts(text, &plain)
}

fn parts(text: &str, render: &dyn Fn(Inline<'_>) -> AnyView) -> AnyView {
    let part = |(part, is_bold): (Inline<'_>, bool)| match is_bold {
        true => view! { <b>{render(part)}</b> }.into_any(),
        false => render(part),
    };
    inlines(text).into_iter().map(part).collect_view().into_any()
}

/// Renders a button that runs a command. A narrated lesson has already run its commands.
fn command(cx: Option<PlayerContext>, code: &str) -> AnyView {
    let Some(cx) = cx.filter(|cx| cx.mode.is_interactive()) else {
        return plain(Inline::Code(code));
    };
    let text = whole_words(code);
    let command = code.to_owned();
    let run = move |event: web_sys::MouseEvent| {
        // Within a choice's label, the click must not also choose.
        event.prevent_default();
        let command = command.clone();
        let Some(file) = overwritten_file(cx, &command) else { return run_line(cx, &command) };
        let question = player::replaces_file(&file).brief(cx.lang.get_untracked());
        let replace = move || {
            cx.editor.files.discard_edits(&file);
            run_line(cx, &command);
        };
        cx.toasts.offer(&question, Some((&player::REPLACE, Arc::new(replace))));
    };
    let tip = course::PLAYER_RUN[cx.lang.get_untracked()];
    view! { <button type="button" class="prose__command" data-tip=tip on:click=run>{text}</button> }
        .into_any()
}

fn run_line(cx: PlayerContext, command: &str) {
    match shows_on_map(cx, command) {
        true => cx.layout.panel.set(LayoutPanel::Centre),
        false => cx.show_panel(LayoutPanel::Terminal),
    }
    cx.run_command(crate::console::shells::lesson_intent(cx.to(), command.to_owned()));
}

/// Returns the file into which a command redirects its output, if the editor has text in it.
fn overwritten_file(cx: PlayerContext, command: &str) -> Option<String> {
    let mut targets = command.split(" > ").skip(1).filter_map(|it| it.split([' ', ';']).next());
    let files = cx.editor.files.all();
    let has_text = |name: &&str| files.iter().any(|it| it.0 == *name && !it.1.trim().is_empty());
    targets.find(has_text).map(str::to_owned)
}

/// Renders code so that it wraps at spaces. A flag that wraps at a hyphen reads as two words.
fn whole_words(command: &str) -> AnyView {
    let word = |(at, word): (usize, &str)| {
        let space = (at > 0).then_some(" ");
        view! { {space}<span class="prose__word">{word.to_owned()}</span> }
    };
    command.split(' ').enumerate().map(word).collect_view().into_any()
}

/// Returns whether a command causes an action's effect, and only the map or the terminal fits.
fn shows_on_map(cx: PlayerContext, command: &str) -> bool {
    let lesson = cx.store.interactive.get_untracked();
    lesson.is_some_and(|it| it.step.is_action && it.step.phase == Phase::Working)
        && cx.layout.shows_one_panel()
        && !is_reading(command)
}

pub(super) fn plain(part: Inline<'_>) -> AnyView {
    match part {
        Inline::Text(text) | Inline::Link { text, .. } => text.to_owned().into_any(),
        Inline::Code(code) if code.contains("--") => {
            view! { <code>{whole_words(code)}</code> }.into_any()
        }
        Inline::Code(code) => view! { <code>{code.to_owned()}</code> }.into_any(),
    }
}
