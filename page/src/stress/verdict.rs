//! The verdict that heads a report, and the sentence on what was tested.
//!
//! Invariant: only a test that has all its rows, and left no workload out, looks like a pass.

use leptos::prelude::*;

use super::StressContext;
use super::input::is_unchanged;
use super::{edits, with_report, word};
use crate::context::context;
use crate::derived::memo;
use crate::panel::prose;
use orrery_i18n::stress::actions as labels;
use orrery_i18n::{Lang, Texts, stress as texts};
use orrery_report::{Disruption, Mark, Report, Row, Severity, Source};

/// Returns the title of the dialog.
pub(super) fn title(cx: StressContext) -> String {
    let lang = cx.lang.get();
    let is_change = cx.stress.tests_change();
    let has_rows = cx.stress.progress.get().has_rows;
    let is_partial = with_report(cx, |it| Some(it.not_tested.is_empty())) == Some(false);
    let result = |count: usize| match count {
        _ if !is_change => texts::page::result(count).text(lang),
        0 => labels::CHANGE_IS_CLEAN[lang].to_owned(),
        _ => labels::change_result(&texts::count(lang, count, texts::output::findings)).text(lang),
    };
    match with_report(cx, |it| (!it.rows.is_empty()).then(|| it.open_findings())) {
        Some(count) if has_rows && is_partial => texts::partly_tested(&result(count)).text(lang),
        Some(count) if has_rows => result(count),
        Some(count) if !cx.stress.is_running.get() => texts::page::incomplete(count).text(lang),
        _ if is_change => labels::CHANGE_TEST[lang].to_owned(),
        _ => texts::page::STRESS_TEST[lang].to_owned(),
    }
}

/// Names the tested files.
pub(super) fn subject(cx: StressContext) -> String {
    let lang = cx.lang.get();
    let input = cx.stress.input.get();
    let names =
        |files: &[Source]| files.iter().map(|it| it.name.as_str()).collect::<Vec<_>>().join(", ");
    let Some(old) = input.old else { return labels::tested_alone(&names(&input.files)).text(lang) };
    let (same, edited): (Vec<_>, Vec<_>) = input.files.into_iter().partition(|it| old.contains(it));
    let sentences = [
        (!edited.is_empty()).then(|| labels::tested_edit(&names(&edited))),
        (!same.is_empty()).then(|| labels::tested_with(&names(&same))),
        Some(labels::ONLY_FILES.into()),
    ];
    sentences.iter().flatten().map(|it| it.text(lang)).collect::<Vec<_>>().join(" ")
}

#[derive(Clone, PartialEq)]
struct Summary {
    /// The value of `data-tone`.
    tone: &'static str,
    headline: String,
    remarks: Vec<String>,
}

fn worst_mark(row: &Row) -> Option<Mark> {
    row.runs.iter().map(|it| it.mark).max()
}

fn describe(report: &Report, row: &Row, lang: Lang) -> String {
    let disruption = texts::disruption(row.disruption)[0][lang];
    format!("`{}` · {disruption}: {}", report.workloads[row.workload], row.verdict)
}

/// Returns the headline of a report that has no open finding.
fn without_findings(report: &Report) -> Texts {
    if report.rows.iter().all(|it| it.runs.is_empty()) {
        labels::NOTHING_RAN
    } else if !report.findings.is_empty() {
        labels::ALL_ACCEPTED
    } else if report.change.is_some() {
        labels::NOTHING_WORSE
    } else {
        labels::NOTHING_AVOIDABLE
    }
}

fn summarize(report: &Report, lang: Lang) -> Option<Summary> {
    let worst = report.findings.first().filter(|it| !it.is_accepted);
    // A failure of the change itself is known long before the other rows.
    let has_rows = report.progress.has_rows;
    if !has_rows && !worst?.worst.disruption.is_of_change() {
        return None;
    }
    let worst_row =
        worst.and_then(|it| report.row_of(it.worst)).filter(|it| it.findings.first() == Some(&0));
    let headline = match (worst, worst_row) {
        (_, Some(row)) => describe(report, row, lang),
        (Some(it), None) => format!("`{}` · {}", report.workloads[it.worst.workload], it.title),
        (None, None) => without_findings(report)[lang].to_owned(),
    };
    // A failure that the old version has too, or one of the rollback, makes no finding.
    let is_notable = |row: &&Row| {
        matches!(row.disruption, Disruption::Change | Disruption::Rollback)
            && row.findings.is_empty()
            && worst_mark(row).is_some_and(Mark::is_failing)
    };
    let mut remarks: Vec<String> =
        report.rows.iter().filter(is_notable).map(|it| describe(report, it, lang)).collect();
    let has_runs = report.rows.iter().any(|it| !it.runs.is_empty());
    let tone = match worst.map(|it| it.severity) {
        Some(severity) => severity.name(),
        None if has_runs && remarks.is_empty() && report.not_tested.is_empty() => "clean",
        None => Severity::Info.name(),
    };
    if has_rows {
        remarks.push(report.change.as_ref().map_or(&report.summary, |it| &it.summary).clone());
    }
    Some(Summary { tone, headline, remarks })
}

#[component]
pub(super) fn Verdict() -> impl IntoView {
    let cx: StressContext = context();
    let summary = memo(move || with_report(cx, |it| summarize(it, cx.lang.get())));
    let can_apply = memo(move || {
        with_report(cx, |it| Some(it.combined.as_ref()?.applied)) > Some(0) && is_unchanged(cx)
    });
    let text = move || {
        let Summary { headline, remarks, .. } = summary.get()?;
        let remarks = remarks.iter().map(|it| view! { <p>{prose(it)}</p> }).collect_view();
        Some(view! { <h3>{prose(&headline)}</h3>{remarks} })
    };
    view! {
        <Show when=move || summary.with(Option::is_some)>
            <section class="stress__card stress__verdict" data-tone=move || summary.get().map(|it| it.tone)>
                <div>{text}</div>
                <Show when=move || can_apply.get()>
                    <button
                        type="button"
                        class="button button--primary"
                        title=word(labels::APPLY_ALL_HINT)
                        on:click=move |_| edits::apply_all(cx)
                    >
                        {word(labels::APPLY_ALL)}
                    </button>
                </Show>
            </section>
        </Show>
    }
}
