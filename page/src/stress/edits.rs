//! What the report's buttons write into the editor's files, and the list from which it is undone.
//!
//! Invariant: Undo is offered only while the files are as the edit left them.

use leptos::prelude::*;

use super::StressContext;
use super::input::as_edited;
use super::{run_again, translations, word};
use crate::context::context;
use crate::derived::memo;
use crate::dom;
use crate::panel::prose;
use crate::text::t;
use crate::widgets::Button;
use orrery_i18n::stress::actions as labels;
use orrery_i18n::{Bilingual, Lang, in_each, workspace};
use orrery_report::{Finding, Report, Source};

#[derive(Clone)]
pub(super) struct Edit {
    /// The name of the one finding that it deals with, until the next test.
    pub finding: Option<String>,
    /// The sentences that say what it does, in each language.
    summaries: Bilingual<Vec<String>>,
    before: Vec<Source>,
    after: Vec<Source>,
}

/// Puts texts into the editor, and shows the first of them.
pub(super) fn write(cx: StressContext, files: &[Source]) {
    for file in files.iter().rev() {
        cx.editor.files.put(file.name.as_str().into(), file.text.clone());
    }
    cx.workspace.note_edit();
}

/// Returns the edits that led to the present text of the tested files, the oldest first.
pub(super) fn current(cx: StressContext) -> Vec<Edit> {
    let mut files = cx.stress.input.with(|it| as_edited(cx, &it.files));
    let mut edits = Vec::new();
    for edit in cx.stress.edits.get().into_iter().rev() {
        if !edit.after.iter().all(|it| files.contains(it)) {
            break;
        }
        files.retain(|it| !edit.after.contains(it));
        files.extend(edit.before.iter().cloned());
        edits.insert(0, edit);
    }
    edits
}

/// Returns whether the files have been edited for a finding since its test.
pub(super) fn has_edit(cx: StressContext, finding: &Finding) -> bool {
    current(cx).iter().any(|it| it.finding.as_ref() == Some(&finding.name))
}

/// Makes an edit that can be undone.
pub(super) fn make(
    cx: StressContext,
    finding: Option<String>,
    summaries: Bilingual<Vec<String>>,
    after: Vec<Source>,
) {
    let mut edits = untrack(|| current(cx));
    let mut before = untrack(|| cx.stress.input.with(|it| as_edited(cx, &it.files)));
    before.retain(|old| after.iter().any(|it| it.name == old.name));
    write(cx, &after);
    edits.push(Edit { finding, summaries, before, after });
    cx.stress.edits.set(edits);
}

pub(super) fn undo(cx: StressContext) {
    if let Some(edit) = cx.stress.edits.try_update(Vec::pop).flatten() {
        write(cx, &edit.before);
    }
}

/// Says what a finding's proposal does, if it is a single edit.
fn summary(report: &Report, finding: &Finding) -> Option<String> {
    let proposal = finding.proposal.as_ref().filter(|it| it.steps.is_empty())?;
    Some(format!("`{}`: {}", report.workloads.get(finding.worst.workload)?, proposal.summary))
}

/// Applies the proposal of the finding with a name.
pub(super) fn apply(cx: StressContext, name: String) {
    let Some(results) = cx.stress.results.get_untracked() else { return };
    let Some(findings) = translations(cx, &name) else { return };
    let Some(proposal) = &findings[0].proposal else { return };
    let summaries =
        findings.each_ref().map(|it| summary(&results.reports[0], it).into_iter().collect());
    make(cx, Some(name), summaries, vec![Source::new(&proposal.file, &proposal.edited)]);
}

/// Applies the proposals that fit together, and tests the result.
pub(super) fn apply_all(cx: StressContext) {
    let Some(results) = cx.stress.results.get_untracked() else { return };
    let Some(combined) = &results.reports[0].combined else { return };
    let summaries = |lang: Lang| {
        if combined.left > 0 {
            let total = combined.applied + combined.left;
            return vec![labels::some_applied(combined.applied, total).text(lang)];
        }
        let report = &results.reports[lang];
        report.findings.iter().filter_map(|it| summary(report, it)).collect()
    };
    make(cx, None, in_each(summaries), combined.files.clone());
    run_again(cx);
}

/// The list of the edits.
#[component]
pub(super) fn Edits() -> impl IntoView {
    let cx: StressContext = context();
    let lines = memo(move || {
        let lang = cx.lang.get();
        current(cx).iter().flat_map(|it| it.summaries[lang].clone()).collect::<Vec<_>>()
    });
    let items = move || lines.get().iter().map(|it| view! { <li>{prose(it)}</li> }).collect_view();
    let take_back = move |_| {
        undo(cx);
        dom::focus("stress-run");
    };
    view! {
        <Show when=move || !lines.with(Vec::is_empty)>
            <section class="stress__card stress__notes stress__edits">
                <div><h3>{word(labels::EDITS)}</h3><ul>{items}</ul></div>
                <Button on_click=take_back>{t(&workspace::UNDO)}</Button>
            </section>
        </Show>
    }
}
