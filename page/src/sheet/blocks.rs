//! Renders a panel's blocks as DOM elements.
//!
//! These are plain functions, not components, so that an updated panel keeps its elements and the
//! focus.

use leptos::prelude::*;

use crate::page::{Page, Panel};
use crate::text::Look;
use orrery_view::hands::Act;
use orrery_view::intent::Intent;
use orrery_view::manuscript::Caret;
use orrery_view::sheet::{Block, Cell, Gauge, Head, Press};

/// Renders blocks in a vertical stack.
pub fn all(page: Page, blocks: Vec<Block>) -> AnyView {
    blocks.into_iter().map(|one| block(page, one)).collect_view().into_any()
}

fn block(page: Page, block: Block) -> AnyView {
    match block {
        Block::Head(it) => head(page, it),
        Block::Note(text) => view! { <p class="sheet__note">{text}</p> }.into_any(),
        Block::Title(title, command) => view! {
            <header class="sheet__title"><h2>{title}</h2><code>{command}</code></header>
        }
        .into_any(),
        Block::Table(heads, rows) => table(page, heads, rows),
        Block::Lines(lines) => {
            let line = |cells: [Cell; 3]| view! { <li>{cells.map(|it| cell(page, it))}</li> };
            view! { <ul class="sheet__lines">{lines.into_iter().map(line).collect_view()}</ul> }
                .into_any()
        }
        Block::Chain(links) => {
            let link = |(name, is_lit): (String, bool)| {
                view! { <li class:sheet__lit=is_lit><span>{name}</span></li> }
            };
            view! { <ol class="sheet__chain">{links.into_iter().map(link).collect_view()}</ol> }
                .into_any()
        }
        Block::Gauge(it) => gauge(it),
        Block::Columns(columns) => {
            let column = |blocks| view! { <div class="sheet">{all(page, blocks)}</div> };
            let columns = columns.into_iter().map(column).collect_view();
            view! { <div class="sheet__columns">{columns}</div> }.into_any()
        }
        Block::Card(blocks) => {
            view! { <article class="sheet sheet--card">{all(page, blocks)}</article> }.into_any()
        }
    }
}

fn head(page: Page, Head { look, title, text, said, buttons }: Head) -> AnyView {
    let look = look.map(|look| view! { <Look look=Signal::stored(look)/> });
    view! {
        <div class="sheet__head">
            <div>
                {(!title.is_empty()).then(|| view! { <h2>{look}{title}</h2> })}
                {(!text.is_empty()).then(|| view! { <p>{text}</p> })}
                {(!said.is_empty()).then(|| view! { <samp>{said}</samp> })}
            </div>
            {cell(page, Cell::Buttons(buttons))}
        </div>
    }
    .into_any()
}

fn table(page: Page, heads: Vec<String>, rows: Vec<Vec<Cell>>) -> AnyView {
    let head = |name: String| {
        let is_unseen = name.is_empty();
        let name = if is_unseen { page.lang.get().sheet_actions().to_owned() } else { name };
        view! { <th scope="col"><span class:sheet__unseen=is_unseen>{name}</span></th> }
    };
    let row = |cells: Vec<Cell>| {
        let cells = cells.into_iter().map(|it| view! { <td>{cell(page, it)}</td> });
        view! { <tr>{cells.collect_view()}</tr> }
    };
    view! {
        <div class="sheet__table">
            <table>
                <thead><tr>{heads.into_iter().map(head).collect_view()}</tr></thead>
                <tbody>{rows.into_iter().map(row).collect_view()}</tbody>
            </table>
        </div>
    }
    .into_any()
}

fn cell(page: Page, cell: Cell) -> AnyView {
    let button = |class: &'static str, (label, does): (String, Press)| {
        let command = match &does {
            Press::Send(Intent::Run(line)) => Some(line.clone()),
            _ => None,
        };
        let click = move |_| press(page, does.clone());
        view! { <button type="button" class=class data-tip=command on:click=click>{label}</button> }
    };
    match cell {
        Cell::Text(text) => view! { <span>{text}</span> }.into_any(),
        Cell::Bad(text) => view! { <samp>{text}</samp> }.into_any(),
        Cell::State(look, word) => {
            view! { <span class="with-look"><Look look=Signal::stored(look)/>{word}</span> }
                .into_any()
        }
        Cell::Link(text, does) => button("sheet__link", (text, does)).into_any(),
        Cell::Buttons(all) => {
            let all = all.into_iter().map(|it| button("button", it)).collect_view();
            view! { <div class="sheet__buttons">{all}</div> }.into_any()
        }
    }
}

fn gauge(Gauge { title, bars, line, axis }: Gauge) -> AnyView {
    let bar = |(word, amount, percent): (&'static str, String, u8)| {
        view! { <dt>{word}</dt><dd style=format!("--part:{percent}%")>{amount}</dd> }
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
        <figure class="sheet__gauge">
            <figcaption>{title}</figcaption>
            <dl>{bars.into_iter().map(bar).collect_view()}</dl>
            {chart}
        </figure>
    }
    .into_any()
}

fn press(page: Page, press: Press) {
    match press {
        Press::Send(Intent::Select(Some(subject))) => page.select(subject),
        Press::Send(Intent::Begin(make)) => {
            if let Some(desk) = page.desk.get_untracked() {
                desk.begin(make);
            }
        }
        Press::Send(intent) => page.act(Act::Send(intent)),
        Press::Open(file, line) => {
            page.files.put(file.name, file.text);
            page.left_open.set(true);
            page.panel.set(Panel::Editor);
            // By the next frame the editor has the new text.
            request_animation_frame(move || {
                page.reveal.set(Some(Caret { line: line as u32, col: 1 }))
            });
        }
    }
}
