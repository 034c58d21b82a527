//! The details of a row or a finding: the cause, the proposal, and the results before and after it.

use leptos::prelude::*;

use super::dialog::run_again;
use super::findings::{finding_id, severity};
use super::rows::row_id;
use super::runner::open_run;
use super::selection::Selection;
use super::strip::{Strip, marks};
use super::{by_state, is_unchanged, present_text, with_report, word};
use crate::derived::memo;
use crate::dom;
use crate::page::{Page, page};
use crate::panel::prose;
use crate::text::{label, t};
use crate::widgets::{Button, IconButton, diff};
use orrery_i18n::{Lang, Texts, stress as texts};
use orrery_view::editor::Caret;
use orrery_view::stress::{Disruption, Finding, Proposal, Row, RunId};

#[component]
pub(super) fn Details(selection: Selection) -> impl IntoView {
    let page = page();
    let chosen_row = selection.row;
    let position = memo(move || with_report(page, |it| selection.position(it)));
    let index = memo(move || position.get()?.finding);
    let row = memo(move || with_report(page, |it| it.rows.get(position.get()?.row?).cloned()));
    let finding = memo(move || with_report(page, |it| it.findings.get(index.get()?).cloned()));
    let title = move || finding.get().map(|it| it.title).or_else(|| Some(row.get()?.verdict));
    let subject = move || {
        let text = match finding.get() {
            Some(it) => subtitle(page, it.worst.workload, &it.disruptions),
            None => row.get().and_then(|it| subtitle(page, it.workload, &[it.disruption])),
        };
        text.map(|it| prose(&it))
    };
    let back = move |_| {
        let opener = chosen_row.map(row_id).or(index.get_untracked().map(finding_id));
        page.stress.selected.set(None);
        request_animation_frame(move || dom::focus(&opener.unwrap_or_default()));
    };
    let line = memo(move || finding.get().map(|it| it.line));
    Effect::new(move || line.get().into_iter().for_each(|line| reveal(page, line)));
    view! {
        <section class="finding" id="stress-details" tabindex="-1" aria-labelledby="stress-finding">
            <div class="finding__head">
                <IconButton icon="left" class="finding__back" label=label(Lang::stress_back) on_click=back/>
                {move || index.get().map(|at| view! { <span class="stress__badge" aria-hidden="true">{at + 1}</span> })}
                <div>
                    <h3 id="stress-finding">{title}</h3>
                    <p class="stress__note">{move || finding.get().map(|it| severity(it.severity))} " " {subject}</p>
                </div>
            </div>
            <div class="finding__body">
                {move || match finding.get() {
                    Some(finding) => Some(explanation(finding, row.get())),
                    None => row.get().map(|row| {
                        view! { <p>{row.remark.clone()}</p><Strip id="stress-before".to_owned() row=row/> }.into_any()
                    }),
                }}
            </div>
            <Actions finding=finding row=row/>
        </section>
    }
}

/// Names a workload and the disruptions in which it fails. A finding at rest may have none.
fn subtitle(page: Page, workload: usize, disruptions: &[Disruption]) -> Option<String> {
    let lang = page.lang.get();
    let mut names: Vec<&str> =
        disruptions.iter().map(|it| texts::disruption(*it)[0][lang as usize]).collect();
    if names.is_empty() {
        names.push(texts::BEFORE_DISRUPTIONS[lang as usize]);
    }
    let workload = with_report(page, |it| it.workloads.get(workload).cloned())?;
    Some(format!("`{workload}` · {}", names.join(", ")))
}

/// Scrolls the editor to a line of the tested file.
fn reveal(page: Page, line: u32) {
    let tested = page.stress.tested.with_untracked(|it| Some(it.as_ref()?.name.clone()));
    if page.active_file().map(|(name, _)| name.to_string()) == tested {
        page.reveal.set(Some(Caret { line, col: 1 }));
    }
}

fn fact(name: Texts, text: &str) -> Option<AnyView> {
    (!text.is_empty()).then(|| view! { <dt>{word(name)}</dt><dd>{prose(text)}</dd> }.into_any())
}

fn explanation(finding: Finding, row: Option<Row>) -> AnyView {
    let page = page();
    let Finding { file, line, explanation, evidence, drawn, proposal, advice, .. } = finding;
    let reason = by_state(Lang::stress_no_proposal_yet, Lang::stress_no_proposal);
    let pending = move || (!page.stress.progress.get().is_finished).then(reason);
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
    let runs = before.map(|it| comparison(proposal, it));
    view! {
        <h4>{word(texts::CHANGE)}</h4>
        <p>{prose(&proposal.summary)}</p>
        {diff(&proposal.diff)}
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

fn comparison(proposal: &Proposal, before: Row) -> AnyView {
    let page = page();
    let disruption = before.disruption;
    let after = proposal.rows.iter().find(|it| it.disruption == disruption);
    view! {
        <h4>{move || page.lang.get().stress_same_seeds(disruption)}</h4>
        <p><span class="stress__note">{word(texts::BEFORE)}</span> " " {before.verdict.clone()}</p>
        <Strip id="stress-before".to_owned() row=before/>
        <p class="finding__after">
            <span class="stress__note">{word(texts::AFTER)}</span> " " {after.map(|it| it.verdict.clone())}
        </p>
        {after.map(|it| marks(&it.runs))}
    }
    .into_any()
}

/// The buttons that open the worst run, and that put the proposal into the file or take it back.
#[component]
fn Actions(finding: Memo<Option<Finding>>, row: Memo<Option<Row>>) -> impl IntoView {
    let page = page();
    let proposal = memo(move || finding.get()?.proposal);
    let is_applied =
        memo(move || proposal.get().is_some_and(|it| Some(it.edited) == present_text(page)));
    let worst = memo(move || {
        let of_row = || {
            let Row { workload, disruption, runs, .. } = row.get()?;
            let worst = runs
                .iter()
                .zip(1..)
                .min_by_key(|(it, _)| std::cmp::Reverse((it.mark, it.failed)))?;
            Some(RunId::new(workload, disruption, worst.1))
        };
        finding.get().filter(|it| it.runs > 0).map(|it| it.worst).or_else(of_row)
    });
    let toggle = move |_| {
        let (Some(proposal), Some(tested)) =
            (proposal.get_untracked(), page.stress.tested.get_untracked())
        else {
            return;
        };
        page.files.put(
            tested.name.into(),
            if is_applied.get_untracked() { tested.text } else { proposal.edited },
        );
        page.change_count.update(|count| *count += 1);
        request_animation_frame(move || reveal(page, proposal.line));
    };
    let is_blocked = move || !is_applied.get() && !is_unchanged(page);
    let action =
        move || if is_applied.get() { Lang::undo } else { Lang::stress_apply }(page.lang.get());
    let status = move || match is_applied.get() {
        true => page.lang.get().stress_applied(),
        false if is_blocked() && proposal.with(Option::is_some) => {
            page.lang.get().stress_cannot_apply()
        }
        false => "",
    };
    view! {
        <div class="finding__foot">
            <p role="status">{status}</p>
            {move || match is_applied.get() || is_blocked() {
                true => Some(view! {
                    <Button on_click=move |_| run_again(page)>{t(Lang::stress_test_again)}</Button>
                }.into_any()),
                false => worst.get().map(|run| view! {
                    <Button icon="play" on_click=move |_| open_run(page, run)>{t(Lang::stress_open_worst)}</Button>
                }.into_any()),
            }}
            <Show when=move || proposal.with(Option::is_some)>
                <button
                    type="button"
                    class="button"
                    class:button--primary=move || !is_applied.get()
                    disabled=is_blocked
                    on:click=toggle
                >
                    {action}
                </button>
            </Show>
        </div>
    }
}
