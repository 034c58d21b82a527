//! Advice in steps: their list in a finding, and their guide below the editor.
//!
//! Invariant: the guide only writes files. The user applies each step.

use leptos::prelude::*;

use super::StressContext;
use super::input::as_edited;
use super::watch::{self, own_applied};
use super::{edits, translations, word};
use crate::context::context;
use crate::derived::memo;
use crate::dom;
use crate::page::LayoutPanel;
use crate::panel::prose;
use crate::text::{label, t};
use crate::widgets::{Button, IconButton, diff};
use orrery_i18n::stress::actions as labels;
use orrery_i18n::{Message, chrome, workspace};
use orrery_report::{ProposalStep, Source, StepFile};

/// The steps that the user is taking.
#[derive(Clone, PartialEq)]
pub(super) struct Plan {
    /// The steps in each language.
    steps: [Vec<ProposalStep>; 2],
    /// The index of the step that is in the editor.
    at: usize,
    /// The user's own version of the files of the first step.
    own: Vec<Source>,
}

impl Plan {
    fn files(&self) -> Vec<Source> {
        self.steps[0][self.at].files.iter().map(|it| Source::new(&it.name, &it.text)).collect()
    }

    fn is_at_last(&self) -> bool {
        self.at + 1 == self.steps[0].len()
    }

    /// Returns the files of the step that the cluster does not have yet.
    fn unapplied(&self, cx: StressContext) -> Vec<Source> {
        let applied = own_applied(cx);
        self.files().into_iter().filter(|it| !applied.contains(it)).collect()
    }

    /// Says what the user has to do now.
    fn instruction(&self, cx: StressContext) -> Message {
        let command = &self.steps[0][self.at].command;
        match self.unapplied(cx).first() {
            Some(file) if command.is_empty() => labels::apply_file(&file.name),
            Some(file) => labels::run_and_apply(command, &file.name),
            None if is_rolling_out(cx) => labels::ROLLING_OUT.into(),
            None if self.is_at_last() && cx.stress.options.with(|it| it.prunes) => {
                labels::PRUNE_YOURSELF.into()
            }
            None if self.is_at_last() => labels::ALL_STEPS_APPLIED.into(),
            None => labels::STEP_APPLIED.into(),
        }
    }
}

fn is_rolling_out(cx: StressContext) -> bool {
    cx.store.rollouts.with(|it| !it.in_progress.is_empty())
}

/// Writes a step into the editor, and shows a file that has to be applied.
fn enter(cx: StressContext, plan: Plan) {
    edits::write(cx, &plan.files());
    edits::write(cx, &untrack(|| plan.unapplied(cx)));
    cx.stress.plan.set(Some(plan));
    dom::focus_soon("step-guide");
}

/// Returns to the user's cluster, with the first step of a finding's advice in the editor.
pub(super) fn begin(cx: StressContext, name: &str) {
    let Some(findings) = translations(cx, name) else { return };
    let steps = findings.map(|it| it.proposal.unwrap_or_default().steps);
    let Some(first) = steps[0].first() else { return };
    let mut own = cx.stress.input.get_untracked().files;
    own.retain(|file| first.files.iter().any(|it| it.name == file.name));
    cx.dialog.set(None);
    enter(cx, Plan { steps, at: 0, own });
    watch::leave(cx);
    cx.show_panel(LayoutPanel::Editor);
}

/// The steps of a proposal, each with its changed lines.
pub(super) fn list(steps: &[ProposalStep]) -> AnyView {
    let file = |it: &StepFile| view! { <code class="stress__note">{it.name.clone()}</code>{diff(&it.diff)} };
    let step = |step: &ProposalStep| {
        let files = step.files.iter().filter(|it| !it.diff.is_empty()).map(file).collect_view();
        let command = Some(step.command.clone()).filter(|it| !it.is_empty());
        let command =
            command.map(|it| view! { <pre class="finding__diff"><span>"$ " {it}</span></pre> });
        view! { <li><p>{prose(&step.summary)}</p>{files}{command}</li> }
    };
    view! { <ol class="finding__steps">{steps.iter().map(step).collect_view()}</ol> }.into_any()
}

/// The guide. It hides while the editor has other text, which the next step would overwrite.
#[component]
pub fn StepGuide() -> impl IntoView {
    let cx: StressContext = context();
    let plan = cx.stress.plan;
    let holds = move |test: fn(&Plan, StressContext) -> bool| {
        memo(move || plan.get().is_some_and(|it| test(&it, cx)))
    };
    let is_shown = holds(|plan, cx| {
        let files = plan.files();
        files.iter().all(|it| cx.editor.files.named(&it.name).is_some())
            && as_edited(cx, &files) == files
    });
    let has_next = holds(|plan, cx| !plan.is_at_last() && plan.unapplied(cx).is_empty());
    let can_undo = holds(|plan, cx| plan.at == 0 && !plan.unapplied(cx).is_empty());
    let heading = move || {
        let Plan { steps, at, .. } = plan.get()?;
        let lang = cx.lang.get();
        let number = labels::step_of(at + 1, steps[0].len()).text(lang);
        Some(view! { <strong>{number}</strong> " " {prose(&steps[lang][at].summary)} })
    };
    let instruction = memo(move || Some(plan.get()?.instruction(cx).text(cx.lang.get())));
    let next = move |_| {
        if let Some(plan) = plan.get_untracked().filter(|it| !it.is_at_last()) {
            enter(cx, Plan { at: plan.at + 1, ..plan });
        }
    };
    let close = move || {
        plan.set(None);
        dom::focus("problems");
    };
    let undo = move |_| {
        plan.get_untracked().into_iter().for_each(|it| edits::write(cx, &it.own));
        close();
    };
    view! {
        <Show when=move || is_shown.get()>
            <div class="step-guide" id="step-guide" tabindex="-1">
                <p>{heading}</p>
                <IconButton
                    icon="close"
                    class="icon-button--small"
                    label=label(&chrome::CLOSE)
                    on_click=move |_| close()
                />
                <div class="step-guide__next">
                    <p role="status">{move || instruction.get().map(|it| prose(&it))}</p>
                    <Show when=move || can_undo.get()>
                        <Button on_click=undo>{t(&workspace::UNDO)}</Button>
                    </Show>
                    <Show when=move || has_next.get()>
                        <button
                            type="button"
                            class="button"
                            class:button--primary=move || !is_rolling_out(cx)
                            on:click=next
                        >
                            {word(labels::NEXT_STEP)}
                        </button>
                    </Show>
                </div>
            </div>
        </Show>
    }
}
