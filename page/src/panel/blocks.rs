//! Renders a panel's blocks as DOM elements.
//!
//! These are plain functions, not components, so that an updated panel keeps its elements and the
//! focus.

use leptos::prelude::*;

use crate::close_up::zoom;
use crate::page::{LayoutPanel, Page};
use crate::text::StateIcon;
use crate::toasts::offer_play;
use orrery_i18n::dashboards;
use orrery_ui_model::actions::MenuAction;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::panel::{Block, ButtonAction, Cell, Gauge, Headline};
use orrery_view::editor::{Caret, FileView, replace_image};

/// Maximum number of characters of a command in a tooltip.
const TIP_MAX: usize = 400;

/// Renders blocks in a vertical stack.
pub fn all(page: Page, blocks: Vec<Block>) -> AnyView {
    blocks.into_iter().map(|one| block(page, one)).collect_view().into_any()
}

fn block(page: Page, block: Block) -> AnyView {
    match block {
        Block::Headline(it) => head(page, it, &[]),
        Block::Problem(it, missing) => {
            view! { <article class="application__problem">{head(page, it, &missing)}</article> }
                .into_any()
        }
        Block::Workloads(ids) => super::application::workloads(page, ids),
        Block::Rollout(it) => super::rollout::bar(page, it),
        Block::Suggestions(advice, buttons) => suggestions(page, advice, buttons),
        Block::Note(text) => view! { <p class="info-panel__note">{prose(&text)}</p> }.into_any(),
        Block::Title(title, command) => view! {
            <header class="info-panel__title"><h2>{title}</h2><code>{command}</code></header>
        }
        .into_any(),
        Block::Table(headers, rows) => table(page, headers, rows),
        Block::Lines(lines) => {
            let line = |cells: [Cell; 3]| view! { <li>{cells.map(|it| cell(page, it))}</li> };
            view! { <ul class="info-panel__lines">{lines.into_iter().map(line).collect_view()}</ul> }
                .into_any()
        }
        Block::Chain(links) => {
            let link = |(name, is_active): (String, bool)| {
                view! { <li class:info-panel__highlight=is_active><span>{name}</span></li> }
            };
            view! { <ol class="info-panel__chain">{links.into_iter().map(link).collect_view()}</ol> }
                .into_any()
        }
        Block::Gauge(it) => gauge(it),
        Block::Form(it) => super::form::form(page, *it),
        Block::Columns(columns) => {
            let column = |blocks| view! { <div class="info-panel">{all(page, blocks)}</div> };
            let columns = columns.into_iter().map(column).collect_view();
            view! { <div class="info-panel__columns">{columns}</div> }.into_any()
        }
        Block::Card(blocks) => {
            view! { <article class="info-panel info-panel--card">{all(page, blocks)}</article> }
                .into_any()
        }
    }
}

/// Renders text in which backticks enclose names and commands.
pub fn prose(text: &str) -> AnyView {
    let part = |(at, part): (usize, &str)| match (at % 2, part.to_owned()) {
        (0, part) => part.into_any(),
        (_, part) => view! { <code>{part}</code> }.into_any(),
    };
    text.split('`').enumerate().map(part).collect_view().into_any()
}

fn head(
    page: Page,
    Headline { state, title, text, message: output, buttons }: Headline,
    list: &[String],
) -> AnyView {
    let items: Vec<_> = list.iter().map(|it| view! { <li>{prose(it)}</li> }).collect();
    let state = state.map(|state| view! { <StateIcon state=Signal::stored(state)/> });
    view! {
        <div class="info-panel__head">
            <div>
                {(!title.is_empty()).then(|| view! {
                    <h2>{state}<span>{prose(&title)}</span></h2>
                })}
                {(!text.is_empty()).then(|| view! { <p>{prose(&text)}</p> })}
                {(!items.is_empty()).then(|| view! { <ul>{items}</ul> })}
                {(!output.is_empty()).then(|| view! { <samp>{output}</samp> })}
            </div>
            {button_row(page, buttons, !list.is_empty())}
        </div>
    }
    .into_any()
}

fn suggestions(page: Page, advice: String, buttons: Vec<(String, ButtonAction)>) -> AnyView {
    let is_advised = !advice.is_empty();
    view! {
        <section class="inspector__section application__next">
            <h3>{orrery_i18n::application::NEXT[page.lang.get()]}</h3>
            {button_row(page, buttons, is_advised)}
            {is_advised.then(|| view! { <p>{advice}</p> })}
        </section>
    }
    .into_any()
}

/// Renders a button. Its tooltip is the command that it runs.
fn button(page: Page, class: &'static str, (label, action): (String, ButtonAction)) -> AnyView {
    let command = action.command().map(|line| orrery_i18n::shorten(line, TIP_MAX));
    let click = move |_| press(page, action.clone());
    view! { <button type="button" class=class data-tip=command on:click=click>{label}</button> }
        .into_any()
}

fn button_row(page: Page, buttons: Vec<(String, ButtonAction)>, has_primary: bool) -> AnyView {
    let class =
        |at: usize| if has_primary && at == 0 { "button button--primary" } else { "button" };
    let all = buttons.into_iter().enumerate().map(|(at, it)| button(page, class(at), it));
    view! { <div class="info-panel__buttons">{all.collect_view()}</div> }.into_any()
}

fn table(page: Page, headers: Vec<String>, rows: Vec<Vec<Cell>>) -> AnyView {
    let head = |name: String| {
        let is_hidden = name.is_empty();
        let name = if is_hidden { dashboards::ACTIONS[page.lang.get()].to_owned() } else { name };
        view! { <th scope="col"><span class:unseen=is_hidden>{name}</span></th> }
    };
    let row = |cells: Vec<Cell>| {
        let cells = cells.into_iter().map(|it| view! { <td>{cell(page, it)}</td> });
        view! { <tr>{cells.collect_view()}</tr> }
    };
    view! {
        <div class="info-panel__table">
            <table>
                <thead><tr>{headers.into_iter().map(head).collect_view()}</tr></thead>
                <tbody>{rows.into_iter().map(row).collect_view()}</tbody>
            </table>
        </div>
    }
    .into_any()
}

pub(super) fn cell(page: Page, cell: Cell) -> AnyView {
    match cell {
        Cell::Text(text) => view! { <span>{text}</span> }.into_any(),
        Cell::Error(text) => view! { <samp>{text}</samp> }.into_any(),
        Cell::State(state, status) => {
            view! { <span class="with-look"><StateIcon state=Signal::stored(state)/>{status}</span> }
                .into_any()
        }
        Cell::Link(text, action) => button(page, "info-panel__link", (text, action)),
        Cell::Buttons(all) => button_row(page, all, false),
    }
}

fn gauge(Gauge { title, bars, line, axis }: Gauge) -> AnyView {
    let bar = |(label, amount, percent): (&'static str, String, u8)| {
        view! { <dt>{label}</dt><dd style=format!("--part:{percent}%")>{amount}</dd> }
    };
    let chart = (!line.is_empty()).then(|| {
        view! {
            <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
                <polygon points=format!("0,100 {line} 100,100")/>
                <polyline points=line/>
            </svg>
            <p>{axis.map(|text| view! { <span>{text}</span> })}</p>
        }
    });
    view! {
        <figure class="info-panel__gauge">
            <figcaption>{title}</figcaption>
            <dl>{bars.into_iter().map(bar).collect_view()}</dl>
            {chart}
        </figure>
    }
    .into_any()
}

fn press(page: Page, press: ButtonAction) {
    match press {
        ButtonAction::Why(id) => crate::inspector::show_why(page, id),
        ButtonAction::SendUsers(workload) => crate::traffic::send_users(page, workload),
        ButtonAction::Send(Intent::Zoom(Some(pod))) => zoom(page, pod),
        ButtonAction::AskImages(id, images) => page.act(MenuAction::AskImages(id, images)),
        ButtonAction::EditImages { replaced, loaded, command } => {
            edit_images(page, &replaced, loaded);
            self::press(page, ButtonAction::Send(command));
        }
        ButtonAction::Edit(name) => {
            if let Some((name, text)) = page.editor.files.all().into_iter().find(|it| it.0 == name)
            {
                page.editor.files.put(name, text);
            }
            page.layout.wants_overview.set(false);
            page.focus_editor(Caret { line: 1, col: 1 });
        }
        ButtonAction::Send(Intent::Select(Some(subject))) => page.select(subject),
        ButtonAction::Send(Intent::CreateCluster(spec)) => {
            if let Some(workspace) = page.workspace.get_untracked() {
                workspace.new_cluster(spec);
            }
        }
        ButtonAction::Send(intent @ (Intent::Run(_) | Intent::Fault(_))) => {
            page.act(MenuAction::Send(intent));
            offer_play(page);
        }
        ButtonAction::Send(intent) => page.act(MenuAction::Send(intent)),
        ButtonAction::Open(file, line) => {
            page.editor.files.put(file.name, file.text);
            page.show_panel(LayoutPanel::Editor);
            // By the next frame the editor has the new text.
            request_animation_frame(move || {
                page.editor.reveal.set(Some(Caret { line: line as u32, col: 1 }))
            });
        }
    }
}

fn edit_images(page: Page, replaced: &[(String, String)], loaded: Vec<String>) {
    for (name, text) in page.editor.files.all() {
        let changed =
            replaced.iter().fold(text.clone(), |it, (old, new)| replace_image(&it, old, new));
        if changed != text {
            page.editor.files.put(name, changed);
        }
    }
    for image in loaded {
        let drafts =
            page.editor.files.all().into_iter().map(|(name, text)| FileView { name, text });
        page.send(Intent::SetPullPolicy(image, drafts.collect()));
    }
}
