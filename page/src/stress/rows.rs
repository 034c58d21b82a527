//! The rows of a report, by disruption, with the legend of their marks.

use leptos::prelude::*;

use super::StressContext;
use super::selection::{Position, select};
use super::strip::{Strip, mark};
use super::{by_state, with_report, word};
use crate::context::context;
use crate::derived::memo;
use crate::panel::prose;
use crate::text::t;
use orrery_i18n::stress as texts;
use orrery_report::{Disruption, Mark, Report, Row, RowState};

pub(super) fn row_id(row: usize) -> String {
    format!("stress-row-{row}")
}

#[component]
pub(super) fn Rows(shown: Memo<Option<Position>>) -> impl IntoView {
    let cx: StressContext = context();
    let shape = memo(move || {
        with_report(cx, |it| {
            Some(it.rows.iter().map(|row| row.disruption).enumerate().collect::<Vec<_>>())
        })
    });
    let group = move |rows: &[(usize, Disruption)]| {
        let [title, what] = texts::disruption(rows[0].1).map(word);
        let rows = rows.iter().map(|&(index, _)| view! { <ResultRow index=index shown=shown/> });
        view! {
            <section class="results__group">
                <h3><b>{title}</b> " " <span class="stress__note">{what}</span></h3>
                <ul>{rows.collect_view()}</ul>
            </section>
        }
    };
    let is_used = move |wanted: Mark| {
        let has = |row: &Row| row.runs.iter().any(|it| it.mark == wanted);
        wanted != Mark::NeverUp || with_report(cx, |it| Some(it.rows.iter().any(has))) == Some(true)
    };
    let legend = Mark::ALL
        .map(|it| view! { <li hidden=move || !is_used(it)>{mark(it)}{word(texts::mark(it))}</li> });
    let name_width = move || {
        let longest = with_report(cx, |it| it.workloads.iter().map(String::len).max());
        format!("--name-w:{}ch", longest.unwrap_or(0) + 1)
    };
    view! {
        <div class="stress__card results" style=name_width>
            <ul class="results__legend">{legend}<li class="results__hint">{t(&texts::page::MARKS)}</li></ul>
            {move || Some(shape.get()?.chunk_by(|a, b| a.1 == b.1).map(group).collect_view())}
        </div>
    }
}

/// Returns the index of the row whose runs are being played.
fn row_in_turn(report: &Report) -> Option<usize> {
    let pending = report.rows.iter().enumerate().filter(|(_, it)| it.state == RowState::Pending);
    Some(pending.min_by_key(|(_, it)| (!it.disruption.is_of_change(), it.workload))?.0)
}

/// A row. It is rendered again only when its results change, so the focus stays in the others.
#[component]
fn ResultRow(index: usize, shown: Memo<Option<Position>>) -> impl IntoView {
    let cx: StressContext = context();
    let row = memo(move || {
        with_report(cx, |it| {
            it.rows.get(index).map(|row| (row.clone(), it.workloads[row.workload].clone()))
        })
    });
    let is_in_turn = memo(move || with_report(cx, row_in_turn) == Some(index));
    let choose = move |finding: Option<usize>| select(cx, Position { row: Some(index), finding });
    let content = move || {
        let (row, workload) = row.get()?;
        let main = row.findings.first().copied();
        let badge = move |finding: &usize| {
            let finding = *finding;
            view! {
                <button
                    type="button"
                    class="stress__badge"
                    aria-label=move || texts::page::finding(finding + 1).text(cx.lang.get())
                    aria-current=move || shown.get().is_some_and(|it| it.finding == Some(finding)).then_some("true")
                    on:click=move |_| choose(Some(finding))
                >
                    {finding + 1}
                </button>
            }
        };
        let verdict = match row.state {
            RowState::Pending => {
                let state =
                    if is_in_turn.get() { &texts::page::RUNNING } else { &texts::page::WAITING };
                let waits = by_state(state, &texts::page::NOT_RUN);
                view! { <span class="results__verdict stress__note">{waits}</span> }.into_any()
            }
            _ => view! {
                <button type="button" id=row_id(index) class="results__verdict" on:click=move |_| choose(main)>
                    <span class:results__found=main.is_some()>{row.verdict.clone()}</span>
                    <span class="stress__note">{prose(&row.remark)}</span>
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
