//! The buttons below a finding or a row.

use std::cmp::Reverse;

use leptos::prelude::*;

use super::StressContext;
use super::details::reveal;
use super::input::is_unchanged;
use super::watch::open_run;
use super::{accept, edits, run_again, steps, word};
use crate::context::context;
use crate::derived::memo;
use crate::dom;
use crate::text::t;
use crate::widgets::{Button, ButtonKind};
use orrery_i18n::stress::actions as labels;
use orrery_i18n::{stress::page as stress_texts, workspace};
use orrery_report::{Finding, Row, RunId};

fn worst_of(row: &Row) -> Option<RunId> {
    let (_, seed) = row.runs.iter().zip(1..).min_by_key(|(it, _)| Reverse((it.mark, it.failed)))?;
    Some(RunId::new(row.workload, row.disruption, seed))
}

/// Puts a finding's proposal, or its first step, into the editor.
fn take_advice(cx: StressContext, finding: Finding) {
    let Some(proposal) = finding.proposal else { return };
    if !proposal.steps.is_empty() {
        return steps::begin(cx, &finding.name);
    }
    edits::apply(cx, finding.name);
    request_animation_frame(move || reveal(cx, &proposal.file, proposal.line));
    dom::focus_soon("stress-again");
}

#[component]
pub(super) fn Actions(finding: Memo<Option<Finding>>, row: Memo<Option<Row>>) -> impl IntoView {
    let cx: StressContext = context();
    let is_stale = memo(move || !is_unchanged(cx));
    let has_edit = memo(move || finding.get().is_some_and(|it| edits::has_edit(cx, &it)));
    let can_undo = memo(move || {
        let last = edits::current(cx).pop().and_then(|it| it.finding);
        finding.get().is_some_and(|it| Some(it.name) == last)
    });
    let is_open = memo(move || finding.get().is_some_and(|it| !it.is_accepted) && !has_edit.get());
    let step_count = memo(move || Some(finding.get()?.proposal?.steps.len()));
    let worst = memo(move || {
        finding.get().filter(|it| it.runs > 0).map(|it| it.worst).or_else(|| worst_of(&row.get()?))
    });
    let status = move || match has_edit.get() {
        true => stress_texts::APPLIED[cx.lang.get()],
        false if is_stale.get() && step_count.get().is_some() => {
            stress_texts::CANNOT_APPLY[cx.lang.get()]
        }
        false => "",
    };
    let advice = move || match step_count.get() {
        Some(2..) => labels::START_STEPS[cx.lang.get()],
        _ => stress_texts::APPLY[cx.lang.get()],
    };
    let watch = move |_| worst.get_untracked().into_iter().for_each(|it| open_run(cx, it));
    let take = move |_| finding.get_untracked().into_iter().for_each(|it| take_advice(cx, it));
    let accept =
        move |_| finding.get_untracked().into_iter().for_each(|it| accept::begin(cx, it.name));
    let undo = move |_| {
        edits::undo(cx);
        dom::focus("stress-details");
    };
    let again = move |_| run_again(cx);
    view! {
        <div class="finding__foot">
            <p role="status">{status}</p>
            <Show when=move || !is_stale.get() && worst.get().is_some()>
                <Button icon="play" on_click=watch>{t(&stress_texts::OPEN_WORST)}</Button>
            </Show>
            <Show when=move || is_open.get()>
                <Button id="stress-accept" on_click=accept>{word(labels::ACCEPT)}</Button>
            </Show>
            <Show when=move || can_undo.get()>
                <Button on_click=undo>{t(&workspace::UNDO)}</Button>
            </Show>
            <Show when=move || is_stale.get()>
                <Button kind=ButtonKind::Primary id="stress-again" on_click=again>
                    {t(&stress_texts::TEST_AGAIN)}
                </Button>
            </Show>
            <Show when=move || !is_stale.get() && step_count.get().is_some()>
                <Button kind=ButtonKind::Primary on_click=take>{advice}</Button>
            </Show>
        </div>
    }
}
