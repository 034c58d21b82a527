//! The rows of a report, by disruption, with the legend of their marks.

use leptos::prelude::*;

use super::selection::{Position, select};
use super::strip::{Strip, mark};
use super::{by_state, with_report, word};
use crate::derived::memo;
use crate::page::page;
use crate::text::t;
use orrery_i18n::{Lang, stress as texts};
use orrery_view::stress::{Disruption, Mark, Row, RowState};

pub(super) fn row_id(row: usize) -> String {
    format!("stress-row-{row}")
}

#[component]
pub(super) fn Rows(shown: Memo<Option<Position>>) -> impl IntoView {
    let page = page();
    let shape = memo(move || {
        with_report(page, |it| Some((it.options.disruptions.clone(), it.workloads.len())))
    });
    let group = move |(at, disruption): (usize, Disruption), count: usize| {
        let [title, what] = texts::disruption(disruption).map(word);
        let rows = (at * count..(at + 1) * count)
            .map(|index| view! { <ResultRow index=index shown=shown/> });
        view! {
            <section class="results__group">
                <h3><b>{title}</b> " " <span class="stress__note">{what}</span></h3>
                <ul>{rows.collect_view()}</ul>
            </section>
        }
    };
    let is_used = move |wanted: Mark| {
        let has = |row: &Row| row.runs.iter().any(|it| it.mark == wanted);
        wanted != Mark::NeverUp
            || with_report(page, |it| Some(it.rows.iter().any(has))) == Some(true)
    };
    let legend = Mark::ALL
        .map(|it| view! { <li hidden=move || !is_used(it)>{mark(it)}{word(texts::mark(it))}</li> });
    let name_width = move || {
        let longest = with_report(page, |it| it.workloads.iter().map(String::len).max());
        format!("--name-w:{}ch", longest.unwrap_or(0) + 1)
    };
    view! {
        <div class="stress__card results" style=name_width>
            <ul class="results__legend">{legend}<li class="results__hint">{t(Lang::stress_marks)}</li></ul>
            {move || {
                let (disruptions, count) = shape.get()?;
                Some(disruptions.into_iter().enumerate().map(|it| group(it, count)).collect_view())
            }}
        </div>
    }
}

/// A row. It is rendered again only when its results change, so the focus stays in the others.
#[component]
fn ResultRow(index: usize, shown: Memo<Option<Position>>) -> impl IntoView {
    let page = page();
    let row = memo(move || {
        with_report(page, |it| {
            it.rows.get(index).map(|row| (row.clone(), it.workloads[row.workload].clone()))
        })
    });
    let choose = move |finding: Option<usize>| select(page, Position { row: Some(index), finding });
    let content = move || {
        let (row, workload) = row.get()?;
        let main = row.findings.first().copied();
        let badge = move |finding: &usize| {
            let finding = *finding;
            view! {
                <button
                    type="button"
                    class="stress__badge"
                    aria-label=move || page.lang.get().stress_finding(finding + 1)
                    aria-current=move || shown.get().is_some_and(|it| it.finding == Some(finding)).then_some("true")
                    on:click=move |_| choose(Some(finding))
                >
                    {finding + 1}
                </button>
            }
        };
        let verdict = match row.state {
            RowState::Pending => {
                let waits = by_state(Lang::stress_waiting, Lang::stress_not_run);
                view! { <span class="results__verdict stress__note">{waits}</span> }.into_any()
            }
            _ => view! {
                <button type="button" id=row_id(index) class="results__verdict" on:click=move |_| choose(main)>
                    <span class:results__found=main.is_some()>{row.verdict.clone()}</span>
                    <span class="stress__note">{row.remark.clone()}</span>
                </button>
            }
            .into_any(),
        };
        Some(view! {
            <code class="results__workload">{workload}</code>
            <span class="results__badges">{row.findings.iter().map(badge).collect_view()}</span>
            {verdict}
            <Strip id=format!("stress-strip-{index}") row=row/>
        })
    };
    view! {
        <li class="results__row" class:results__row--on=move || shown.get().is_some_and(|it| it.row == Some(index))>
            {content}
        </li>
    }
}
