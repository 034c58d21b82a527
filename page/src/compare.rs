//! Branch comparison: two branches side by side at the current time, with differences marked. The
//! time bar moves both.

use std::sync::Arc;

use leptos::prelude::*;

use crate::centre::branch_name;
use crate::context::{Context, context};
use crate::derived::memo;
use crate::dom;
use crate::map::StillMap;
use crate::text::{label, t};
use crate::widgets::{Button, ButtonKind, IconButton};
use orrery_i18n::{compare as texts, panels};
use orrery_ui_model::intent::Intent;
use orrery_view::clock::BranchId;
use orrery_view::clock::SeekTo;
use orrery_view::compare::{Comparison, Difference};
use orrery_view::format::instant;

/// Maximum number of table rows; beyond that the maps are more useful.
const ROWS_MAX: usize = 200;

/// The branch comparison view.
#[component]
pub fn Compare() -> impl IntoView {
    let cx: Context = context();
    let end = move || {
        cx.end_comparison();
        dom::focus("branch-menu");
    };
    let on_key = dom::on_escape(end);
    view! {
        <section
            class="compare"
            tabindex="0"
            aria-label=t(&texts::TITLE)
            on:keydown=on_key
        >
            <div class="compare__head">
                <Summary/>
                <IconButton icon="close" label=label(&texts::END) on_click=move |_| end()/>
            </div>
            <Table/>
            <Maps/>
        </section>
    }
}

/// Calls `read` on the current comparison, if there is one.
fn read<T>(cx: Context, read: impl FnOnce(&Comparison) -> T) -> Option<T> {
    cx.store.comparison.with(|compared| compared.as_ref().map(|compared| read(compared)))
}

/// The number of differences, and the time the branches diverged.
#[component]
fn Summary() -> impl IntoView {
    let cx: Context = context();
    let differing = move || {
        let lang = cx.lang.get();
        read(cx, |compared| match compared.pictures {
            Some(_) => texts::compared(compared.rows.len(), &instant(compared.at)).plain(lang),
            None => texts::PENDING[lang].to_string(),
        })
    };
    let diverged_at = memo(move || read(cx, |compared| compared.diverged_at).unwrap_or_default());
    view! {
        <h2 class="compare__count">{differing}</h2>
        <Button
            kind=ButtonKind::Quiet
            icon="branch"
            on_click=move |_| cx.send(Intent::Seek(SeekTo::Time(diverged_at.get_untracked())))
        >
            {move || texts::diverged_at(&instant(diverged_at.get())).plain(cx.lang.get())}
        </Button>
    }
}

/// Returns the name of the branch on `side` (0 or 1).
fn name(cx: Context, side: usize) -> Option<String> {
    let id: BranchId = read(cx, |compared| compared.branches[side])?;
    cx.store.branches.with(|all| {
        let branch = all.iter().find(|branch| branch.id == id)?;
        Some(branch_name(branch, cx.lang.get()))
    })
}

/// The maps of both branches.
#[component]
fn Maps() -> impl IntoView {
    let cx: Context = context();
    let drawn = memo(move || {
        let pictures = read(cx, Comparison::drawn).flatten();
        pictures.map(|pictures| pictures.map(Arc::new))
    });
    let map = move |side: usize| {
        let picture = memo(move || drawn.get().map(|both| both[side].clone()).unwrap_or_default());
        let marked = memo(move || read(cx, |it| it.marked(side)).unwrap_or_default());
        let note = move || {
            let all = read(cx, |it| Some(it.pictures.as_ref()?[side].workers.len()))??;
            let shown = picture.get().workers.len();
            (shown < all).then(|| texts::some_workers(shown).text(cx.lang.get()))
        };
        view! {
            <figure class="compare__side">
                <figcaption>{move || name(cx, side)}" "<small>{note}</small></figcaption>
                <div class="compare__map">
                    <StillMap picture=picture.into() marked=marked.into()/>
                </div>
            </figure>
        }
    };
    view! { <div class="compare__maps">{map(0)}{map(1)}</div> }
}

/// The table of differences.
#[component]
fn Table() -> impl IntoView {
    let cx: Context = context();
    let rows = memo(move || {
        let rows = |compared: &Comparison| compared.rows.iter().take(ROWS_MAX).cloned().collect();
        read(cx, rows).unwrap_or_else(Vec::<Difference>::new)
    });
    let rest = memo(move || {
        read(cx, |it| (it.rows.len().saturating_sub(ROWS_MAX), it.same)).unwrap_or_default()
    });
    let row = move |row: Difference| {
        let lang = cx.lang.get();
        let state = |state: &Option<_>| match state {
            Some(state) => view! { <td>{texts::state(state, lang).to_string()}</td> }.into_any(),
            None => view! { <td class="compare__none">{texts::ABSENT[lang]}</td> }.into_any(),
        };
        view! {
            <tr>
                <th scope="row">{row.subject.label()}</th>
                {row.states.each_ref().map(state).into_iter().collect_view()}
            </tr>
        }
    };
    let header = move |side| view! { <th scope="col">{move || name(cx, side)}</th> };
    view! {
        <Show when=move || rows.with(|rows| !rows.is_empty())>
            <div class="compare__rows" tabindex="0">
                <table class="compare__table">
                    <thead>
                        <tr>
                            <th scope="col">{t(&texts::DIFFERENCES)}</th>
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
                let lang = cx.lang.get();
                let (more, same) = rest.get();
                let more = (more > 0).then(|| panels::and_more(more).text(lang));
                let same = (same > 0).then(|| texts::compared_same(same).text(lang));
                [more, same].into_iter().flatten().collect::<Vec<_>>().join(" ")
            }}
        </p>
    }
}
