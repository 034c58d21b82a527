//! The dialog of a stress test: its heading, its state and its notes around the rows and details.

use leptos::prelude::*;

use super::StressContext;
use super::assumptions::Assumptions;
use super::details::Details;
use super::edits::Edits;
use super::findings::Findings;
use super::input::is_unchanged;
use super::rows::Rows;
use super::selection::{Position, Selection};
use super::verdict::{Verdict, subject, title};
use super::{by_state, runner, with_report, word};
use crate::context::context;
use crate::derived::memo;
use crate::dom;
use crate::panel::prose;
use crate::text::t;
use crate::widgets::{Button, Modal};
use orrery_i18n::stress::actions as labels;
use orrery_i18n::{Texts, chrome, stress as texts};
use orrery_report::Report;

/// The `id` of the form of assumptions, which the button that runs the test again submits.
pub(super) const FORM: &str = "stress-assumptions";
/// The width that the rows and the details need side by side.
const WIDTH_MIN: f64 = 980.0;

/// Returns whether the form differs from the options of a report. The engine adds disruptions.
fn has_other_options(cx: StressContext, report: &Report) -> bool {
    let mut options = cx.stress.options.get();
    options.disruptions.clone_from(&report.options.disruptions);
    options != report.options
}

#[component]
pub fn StressDialog() -> impl IntoView {
    let cx: StressContext = context();
    let stress = cx.stress;
    runner::start(cx);
    // The editor stays in view where there is room, so that a proposal can be seen to arrive in it.
    let style = move || {
        let layout = cx.layout;
        let left = cx.layout.left_width.get();
        let has_editor = !cx.mode.is_embed() && !layout.wants_details.get();
        format!(
            "--editor-w:{}px",
            if has_editor && layout.width.get() - left >= WIDTH_MIN { left } else { 0.0 }
        )
    };
    let chosen = memo(move || {
        with_report(cx, |report| stress.selected.get().filter(|it| it.position(report).is_some()))
    });
    let first = Position { row: None, finding: Some(0) };
    let selection = memo(move || {
        with_report(cx, |report| {
            chosen.get().or_else(|| report.findings.first().map(|_| Selection::new(report, first)))
        })
    });
    let shown = memo(move || with_report(cx, |report| selection.get()?.position(report)));
    let has_rows = move || with_report(cx, |it| Some(it.rows.is_empty())) == Some(false);
    let is_stale = memo(move || {
        with_report(cx, |it| Some(has_other_options(cx, it) || !is_unchanged(cx))) == Some(true)
    });
    view! {
        <Modal title=Signal::derive(move || title(cx)) attr:style=style>
            <div
                class="stress"
                data-stale=move || is_stale.get().then_some("")
                data-chosen=move || chosen.get().map(|_| "")
            >
                <div class="stress__main">
                    {notes("stress__notes stress__untested", texts::INCOMPLETE, |report| &report.not_tested)}
                    <Verdict/>
                    <Findings shown=shown/>
                    <Edits/>
                    <Toolbar is_stale=is_stale/>
                    <Assumptions/>
                    <Show when=has_rows>
                        <Rows shown=shown/>
                        <p class="stress__note">{word(texts::CAVEAT)}</p>
                    </Show>
                    {notes("stress__notes", labels::UNUSED_ACCEPTANCES, |report| &report.unused_acceptances)}
                    {notes("stress__notes", texts::NOT_COVERED, |report| &report.not_covered)}
                    {notes("stress__notes", texts::ADDED, |report| &report.added)}
                </div>
                {move || selection.get().map(|it| view! { <Details selection=it/> })}
            </div>
        </Modal>
    }
}

/// The set-up of the test, and the buttons that copy, stop and repeat it.
#[component]
fn Toolbar(is_stale: Memo<bool>) -> impl IntoView {
    let cx: StressContext = context();
    let stress = cx.stress;
    let copied = RwSignal::new(None::<bool>);
    let copy = move |_| {
        let text =
            stress.results.get_untracked().map(|it| it.texts[cx.lang.get_untracked()].clone());
        dom::copy(&text.unwrap_or_default(), move |is_done| _ = copied.try_set(Some(is_done)));
    };
    // One element is both buttons, so that it keeps the focus when the test ends.
    let cancel = move |event: web_sys::MouseEvent| {
        copied.set(None);
        if stress.is_running.get_untracked() {
            event.prevent_default();
            stress.is_running.set(false);
        }
    };
    let error = move || {
        let message = stress.error.get()?[cx.lang.get()].clone();
        Some(view! { <p class="stress__error" role="alert">{prose(&message)}</p> })
    };
    let cannot_copy = move || stress.is_running.get() || stress.results.with(Option::is_none);
    view! {
        <div class="stress__bar">
            <Status is_stale=is_stale copied=copied/>
            <Button icon="copy" disabled=Signal::derive(cannot_copy) on_click=copy>
                {t(&texts::page::COPY)}
            </Button>
            <button
                id="stress-run"
                type="submit"
                form=FORM
                class="button"
                class:button--primary=move || is_stale.get() && !stress.is_running.get()
                on:click=cancel
            >
                {by_state(&chrome::CANCEL, &texts::page::AGAIN)}
            </button>
        </div>
        {error}
        <p class="stress__note stress__setup">
            {move || prose(&subject(cx))}
            {move || with_report(cx, |it| it.rows.first().map(|_| format!(" {}", it.setup)))}
        </p>
    }
}

/// The progress of the test, or how it has ended. `copied` is the result of a copy.
#[component]
fn Status(is_stale: Memo<bool>, copied: RwSignal<Option<bool>>) -> impl IntoView {
    let cx: StressContext = context();
    let stress = cx.stress;
    let status = move || {
        let lang = cx.lang.get();
        let progress = stress.progress.get();
        let uncovered = with_report(cx, |it| Some(it.not_covered.len())).unwrap_or(0);
        match copied.get() {
            _ if stress.is_running.get() && progress.has_rows => {
                texts::page::PROPOSING[lang].to_owned()
            }
            _ if stress.is_running.get() => texts::page::RUNNING[lang].to_owned(),
            _ if is_stale.get() => texts::page::STALE[lang].to_owned(),
            Some(true) => chrome::COPIED[lang].to_owned(),
            Some(false) => chrome::COPY_DENIED[lang].to_owned(),
            None if stress.error.with(Option::is_some) => String::new(),
            None if !progress.is_finished => texts::page::CANCELED[lang].to_owned(),
            None => texts::page::finished(uncovered).text(lang),
        }
    };
    view! {
        <div class="stress__status">
            <p role="status">{status}</p>
            <Show when=move || stress.is_running.get()>
                <progress
                    aria-label=t(&texts::page::STRESS_TEST)
                    max=move || stress.progress.get().total.max(1)
                    value=move || stress.progress.get().done
                ></progress>
                <span>
                    {move || texts::page::progress(stress.progress.get()).text(cx.lang.get())}
                </span>
            </Show>
        </div>
    }
}

fn notes(class: &'static str, heading: Texts, list: fn(&Report) -> &Vec<String>) -> impl IntoView {
    let cx: StressContext = context();
    let notes =
        memo(move || with_report(cx, |it| Some(list(it).clone())).filter(|it| !it.is_empty()));
    let heading = word(heading);
    move || {
        let items = notes.get()?.iter().map(|note| view! { <li>{prose(note)}</li> }).collect_view();
        Some(view! { <section class=class><h3>{heading}</h3><ul>{items}</ul></section> })
    }
}
