//! The details of a row or a finding: the cause, the proposal, and the results before and after it.

use leptos::prelude::*;

use super::StressContext;
use super::accept::AcceptForm;
use super::actions::Actions;
use super::findings::{finding_id, severity};
use super::rows::row_id;
use super::selection::Selection;
use super::strip::{Strip, marks};
use super::{by_state, steps, with_report, word};
use crate::context::context;
use crate::derived::memo;
use crate::dom;
use crate::panel::prose;
use crate::text::label;
use crate::widgets::{IconButton, diff};
use orrery_i18n::stress::actions as labels;
use orrery_i18n::{Texts, stress as texts};
use orrery_report::{Disruption, Finding, Proposal, Row};
use orrery_view::editor::Caret;

#[component]
pub(super) fn Details(selection: Selection) -> impl IntoView {
    let cx: StressContext = context();
    let chosen_row = selection.row;
    let position = memo(move || with_report(cx, |it| selection.position(it)));
    let index = memo(move || position.get()?.finding);
    let row = memo(move || with_report(cx, |it| it.rows.get(position.get()?.row?).cloned()));
    let finding = memo(move || with_report(cx, |it| it.findings.get(index.get()?).cloned()));
    let title = move || finding.get().map(|it| it.title).or_else(|| Some(row.get()?.verdict));
    let subject = move || {
        let text = match finding.get() {
            Some(it) => subtitle(cx, it.worst.workload, &it.disruptions),
            None => row.get().and_then(|it| subtitle(cx, it.workload, &[it.disruption])),
        };
        text.map(|it| prose(&it))
    };
    let back = move |_| {
        let opener = chosen_row.map(row_id).or(index.get_untracked().map(finding_id));
        cx.stress.selected.set(None);
        request_animation_frame(move || dom::focus(&opener.unwrap_or_default()));
    };
    let place = memo(move || finding.get().map(|it| (it.file, it.line)));
    Effect::new(move || place.get().into_iter().for_each(|(file, line)| reveal(cx, &file, line)));
    let is_accepting = memo(move || {
        cx.stress
            .accepting
            .get()
            .zip(finding.get())
            .is_some_and(|(form, it)| form.finding == it.name)
    });
    view! {
        <section class="finding" id="stress-details" tabindex="-1" aria-labelledby="stress-finding">
            <div class="finding__head">
                <IconButton icon="left" class="finding__back" label=label(&texts::page::BACK) on_click=back/>
                {move || index.get().map(|at| view! { <span class="stress__badge" aria-hidden="true">{at + 1}</span> })}
                <div>
                    <h3 id="stress-finding">{title}</h3>
                    <p class="stress__note">{move || finding.get().map(|it| severity(&it))} " " {subject}</p>
                </div>
            </div>
            <div class="finding__body" tabindex="0">
                {move || match finding.get() {
                    Some(finding) => Some(explanation(finding, row.get())),
                    None => row.get().map(|row| {
                        view! { <p>{prose(&row.remark)}</p><Strip id="stress-before".to_owned() row=row/> }.into_any()
                    }),
                }}
            </div>
            <Show when=move || is_accepting.get()><AcceptForm/></Show>
            <Show when=move || !is_accepting.get()><Actions finding=finding row=row/></Show>
        </section>
    }
}

/// Names a workload and the disruptions in which it fails. A finding at rest may have none.
fn subtitle(cx: StressContext, workload: usize, disruptions: &[Disruption]) -> Option<String> {
    let lang = cx.lang.get();
    let mut names: Vec<&str> =
        disruptions.iter().map(|it| texts::disruption(*it)[0][lang]).collect();
    if names.is_empty() {
        names.push(texts::BEFORE_DISRUPTIONS[lang]);
    }
    let workload = with_report(cx, |it| it.workloads.get(workload).cloned())?;
    Some(format!("`{workload}` · {}", names.join(", ")))
}

/// Scrolls the editor to a line, if it shows that file.
pub(super) fn reveal(cx: StressContext, file: &str, line: u32) {
    if cx.editor.active_file().is_some_and(|(name, _)| name == file) {
        cx.editor.reveal.set(Some(Caret { line, col: 1 }));
    }
}

fn fact(name: Texts, text: &str) -> Option<AnyView> {
    (!text.is_empty()).then(|| view! { <dt>{word(name)}</dt><dd>{prose(text)}</dd> }.into_any())
}

fn explanation(finding: Finding, row: Option<Row>) -> AnyView {
    let cx: StressContext = context();
    let Finding { file, line, explanation, evidence, drawn, proposal, advice, .. } = finding;
    let is_accepted = finding.is_accepted;
    let reason = by_state(&texts::page::NO_PROPOSAL_YET, &texts::page::NO_PROPOSAL);
    let pending = move || (!is_accepted && !cx.stress.progress.get().is_finished).then(reason);
    let assumed = row.as_ref().and_then(|_| fact(texts::ASSUMED, &drawn));
    let rest = match proposal {
        Some(proposal) => change(&proposal, row),
        None => view! {
            {row.map(verdict)}
            <p>{if advice.is_empty() { pending.into_any() } else { prose(&advice) }}</p>
        }
        .into_any(),
    };
    view! {
        <p class="finding__lead">{prose(&explanation)}</p>
        <dl>
            {fact(texts::PLACE, &format!("`{file}:{line}`"))}
            {fact(labels::YOUR_EDIT, &finding.changed)}
            {fact(labels::REASON, &finding.reason)}
            {fact(texts::SEEN, &evidence)}
            {assumed}
        </dl>
        {rest}
    }
    .into_any()
}

fn verdict(row: Row) -> AnyView {
    view! {
        <h4>{word(texts::disruption(row.disruption)[0])} ": " {row.verdict.clone()}</h4>
        <Strip id="stress-before".to_owned() row=row/>
    }
    .into_any()
}

fn change(proposal: &Proposal, before: Option<Row>) -> AnyView {
    let runs = before.and_then(|it| comparison(proposal, it));
    let edits =
        if proposal.steps.is_empty() { diff(&proposal.diff) } else { steps::list(&proposal.steps) };
    view! {
        <h4>{word(labels::PROPOSAL)}</h4>
        <p>{prose(&proposal.summary)}</p>
        {edits}
        {runs}
        <dl>
            {fact(texts::EFFECT, &proposal.effect)}
            {fact(texts::ALSO, &proposal.also)}
            {fact(texts::COST, &proposal.cost)}
            {fact(texts::REMAINS, &proposal.remains)}
        </dl>
    }
    .into_any()
}

fn comparison(proposal: &Proposal, before: Row) -> Option<AnyView> {
    let cx: StressContext = context();
    let disruption = before.disruption;
    let after =
        proposal.rows.iter().find(|it| it.disruption == disruption && !it.runs.is_empty())?;
    let [old, new] =
        labels::in_one_unit([&before.runs, &after.runs]).map(|it| it.text(cx.lang.get()));
    let both = view! {
        <h4>{move || texts::page::same_seeds(disruption, cx.lang.get())}</h4>
        <p class="finding__before"><span class="stress__note">{word(labels::WITHOUT_PROPOSAL)}</span> " " {old}</p>
        <Strip id="stress-before".to_owned() row=before/>
        <p class="finding__after"><span class="stress__note">{word(labels::WITH_PROPOSAL)}</span> " " {new}</p>
        {marks(&after.runs)}
        <p class="stress__note">{prose(&after.remark)}</p>
    };
    Some(both.into_any())
}
