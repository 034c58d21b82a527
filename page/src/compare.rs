//! Branch comparison: two branches side by side at the current time, with differences marked. The
//! time bar moves both.

use leptos::html;
use leptos::prelude::*;
use web_sys::KeyboardEvent;

use crate::centre::branch_name;
use crate::derived::memo;
use crate::dom;
use crate::page::{Page, page};
use crate::text::t;
use crate::widgets::{Button, ButtonKind, IconButton};
use orrery_i18n::Lang;
use orrery_ui_model::drawing::{DrawStyle, badge, pair};
use orrery_ui_model::intent::Intent;
use orrery_view::clock::BranchId;
use orrery_view::clock::SeekTo;
use orrery_view::compare::{Comparison, DiffMark, Difference};
use orrery_view::format::instant;

/// Minimum width of each map for a side-by-side layout.
const MAP_MIN_WIDTH_PX: f64 = 360.0;
/// Minimum height of a map.
const MAP_MIN_HEIGHT_PX: f64 = 260.0;
/// The height of a map's caption and border; must match the stylesheet.
const CAPTION_PX: f64 = 34.0;
/// Gap between the maps; must match the stylesheet.
const GAP_PX: f64 = 16.0;
/// Maximum number of table rows; beyond that the maps are more useful.
const ROWS_MAX: usize = 200;

/// The branch comparison view.
#[component]
pub fn Compare() -> impl IntoView {
    let page = page();
    let end = move || {
        page.end_comparison();
        dom::focus("branch-menu");
    };
    let on_key = move |event: KeyboardEvent| {
        if event.key() == "Escape" {
            event.stop_propagation();
            event.prevent_default();
            end();
        }
    };
    let close = t(Lang::compare_end);
    view! {
        <section
            class="compare"
            tabindex="0"
            aria-label=t(Lang::compare_title)
            on:keydown=on_key
        >
            <div class="compare__head">
                <Summary/>
                <IconButton
                    icon="close"
                    label=Signal::derive(move || close().to_string())
                    on_click=move |_| end()
                />
            </div>
            <Table/>
            <Maps/>
        </section>
    }
}

/// Calls `read` on the current comparison, if there is one.
fn read<T>(page: Page, read: impl FnOnce(&Comparison) -> T) -> Option<T> {
    page.store.comparison.with(|compared| compared.as_ref().map(|compared| read(compared)))
}

/// The number of differences, the time the branches diverged, and the legend.
#[component]
fn Summary() -> impl IntoView {
    let page = page();
    let differing = move || {
        let lang = page.lang.get();
        read(page, |compared| match compared.pictures {
            Some(_) => lang.compared(compared.rows.len(), &instant(compared.at)),
            None => lang.compare_pending().to_string(),
        })
    };
    let diverged_at = memo(move || read(page, |compared| compared.diverged_at).unwrap_or_default());
    let sign = move |sign: DiffMark| {
        view! {
            <li class="compare__sign">
                <svg viewBox="0 0 16 16" aria-hidden="true" inner_html=badge(sign)></svg>
                {move || page.lang.get().sign(sign)}
            </li>
        }
    };
    view! {
        <h2 class="compare__count">{differing}</h2>
        <Button
            kind=ButtonKind::Quiet
            icon="branch"
            on_click=move |_| page.send(Intent::Seek(SeekTo::Time(diverged_at.get_untracked())))
        >
            {move || page.lang.get().diverged_at(&instant(diverged_at.get()))}
        </Button>
        <ul class="compare__signs">{DiffMark::ALL.map(sign).into_iter().collect_view()}</ul>
    }
}

/// Returns the name of the branch on `side` (0 or 1).
fn name(page: Page, side: usize) -> Option<String> {
    let id: BranchId = read(page, |compared| compared.branches[side])?;
    page.store.branches.with(|all| {
        let branch = all.iter().find(|branch| branch.id == id)?;
        Some(branch_name(branch, page.lang.get()))
    })
}

/// The maps of both branches.
#[component]
fn Maps() -> impl IntoView {
    let page = page();
    let node: NodeRef<html::Div> = NodeRef::new();
    let size = RwSignal::new((0.0, 0.0));
    Effect::new(move || {
        if let Some(element) = node.get() {
            dom::on_resize(&element, move |width, height| size.set((width, height)));
        }
    });
    let drawn = memo(move || {
        let ((total, height), lang) = (size.get(), page.lang.get());
        let half = (total - GAP_PX) / 2.0;
        let each = match half < MAP_MIN_WIDTH_PX {
            true => (total, MAP_MIN_HEIGHT_PX),
            false => (half, (height - CAPTION_PX).max(MAP_MIN_HEIGHT_PX)),
        };
        (total > 0.0).then(|| read(page, |compared| draw(compared, each, lang))).flatten().flatten()
    });
    let map = move |side: usize| {
        let svg = move || drawn.with(|drawn| drawn.as_ref().map(|both| both[side].clone()));
        view! {
            <figure class="compare__side">
                <figcaption>{move || name(page, side)}</figcaption>
                <div class="compare__map" inner_html=move || svg().unwrap_or_default()></div>
            </figure>
        }
    };
    view! { <div class="compare__maps" node_ref=node>{map(0)}{map(1)}</div> }
}

/// Renders both maps as SVG, using CSS variables so that they follow the theme.
fn draw(compared: &Comparison, size: (f64, f64), lang: Lang) -> Option<[String; 2]> {
    let colour = |name: &str| format!("var({name})");
    let symbol = |name: &str| {
        document().get_element_by_id(name).map_or_else(String::new, |symbol| symbol.inner_html())
    };
    pair(compared, size, &DrawStyle { color: &colour, symbol: &symbol, lang })
}

/// The table of differences.
#[component]
fn Table() -> impl IntoView {
    let page = page();
    let rows = memo(move || {
        let rows = |compared: &Comparison| compared.rows.iter().take(ROWS_MAX).cloned().collect();
        read(page, rows).unwrap_or_else(Vec::<Difference>::new)
    });
    let rest = memo(move || {
        read(page, |it| (it.rows.len().saturating_sub(ROWS_MAX), it.same)).unwrap_or_default()
    });
    let row = move |row: Difference| {
        let lang = page.lang.get();
        let state = |state: &Option<_>| match state {
            Some(state) => view! { <td>{lang.state(state).to_string()}</td> }.into_any(),
            None => view! { <td class="compare__none">{lang.absent()}</td> }.into_any(),
        };
        view! {
            <tr>
                <th scope="row">{row.subject.label()}</th>
                {row.states.each_ref().map(state).into_iter().collect_view()}
            </tr>
        }
    };
    let header = move |side| view! { <th scope="col">{move || name(page, side)}</th> };
    view! {
        <Show when=move || rows.with(|rows| !rows.is_empty())>
            <div class="compare__rows" tabindex="0">
                <table class="compare__table">
                    <thead>
                        <tr>
                            <th scope="col">{t(Lang::compare_differences)}</th>
                            {header(0)}
                            {header(1)}
                        </tr>
                    </thead>
                    <tbody>{move || rows.get().into_iter().map(row).collect_view()}</tbody>
                </table>
            </div>
        </Show>
        <p class="compare__rest">
            {move || {
                let (lang, (more, same)) = (page.lang.get(), rest.get());
                let more = (more > 0).then(|| lang.and_more(more));
                let same = (same > 0).then(|| lang.compared_same(same));
                [more, same].into_iter().flatten().collect::<Vec<_>>().join(" ")
            }}
        </p>
    }
}
