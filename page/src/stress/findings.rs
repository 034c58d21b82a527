//! The list of a report's findings, the worst first. It also has those that fail no run.

use leptos::prelude::*;

use super::selection::{Position, select};
use super::{with_report, word};
use crate::derived::memo;
use crate::page::page;
use orrery_i18n::stress as texts;
use orrery_view::stress::Severity;

pub(super) fn finding_id(finding: usize) -> String {
    format!("stress-finding-{finding}")
}

pub(super) fn severity(level: Severity) -> AnyView {
    view! { <span class="stress__severity" data-severity=level.name()>{word(texts::severity(level))}</span> }
        .into_any()
}

#[component]
pub(super) fn Findings(shown: Memo<Option<Position>>) -> impl IntoView {
    let page = page();
    let count = memo(move || with_report(page, |it| Some(it.findings.len())).unwrap_or(0));
    let indexes = move || 0..count.get();
    let is_empty = move || count.get() == 0;
    let entry = move |index: usize| view! { <FindingEntry index=index shown=shown/> };
    view! {
        <div class="stress__card findings" hidden=is_empty>
            <ul aria-label=word(texts::FINDINGS_LIST)>
                <For each=indexes key=|index| *index children=entry/>
            </ul>
        </div>
    }
}

/// An entry. Its button stays when further results arrive, and so keeps the focus.
#[component]
fn FindingEntry(index: usize, shown: Memo<Option<Position>>) -> impl IntoView {
    let page = page();
    let level = memo(move || with_report(page, |it| Some(it.findings.get(index)?.severity)));
    let title = move || with_report(page, |it| Some(it.findings.get(index)?.title.clone()));
    let workload = move || {
        with_report(page, |it| it.workloads.get(it.findings.get(index)?.worst.workload).cloned())
    };
    let current = move || shown.get().is_some_and(|it| it.finding == Some(index)).then_some("true");
    let position = Position { row: None, finding: Some(index) };
    view! {
        <li>
            <button type="button" id=finding_id(index) aria-current=current on:click=move |_| select(page, position)>
                <span class="stress__badge">{index + 1}</span>
                {move || level.get().map(severity)}
                <span><code>{workload}</code> " · " {title}</span>
            </button>
        </li>
    }
}
