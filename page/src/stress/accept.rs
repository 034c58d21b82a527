//! Accepting a finding. The engine writes an annotation, which `orrery check` reads too.

use leptos::prelude::*;

use super::StressContext;
use super::{edits, input, run_again, runner, translations, with_report, word};
use crate::context::context;
use crate::dom;
use crate::panel::prose;
use crate::text::t;
use crate::widgets::Button;
use orrery_i18n::stress::actions as labels;
use orrery_i18n::{Lang, chrome, in_each};
use orrery_protocol::stress::Request;
use orrery_report::{Finding, Source};

/// The state of the open form.
#[derive(Clone)]
pub(super) struct Accepting {
    /// The name of the finding.
    pub finding: String,
    has_failed: bool,
}

/// Opens the form that asks for the reason.
pub(super) fn begin(cx: StressContext, finding: String) {
    cx.stress.accepting.set(Some(Accepting { finding, has_failed: false }));
    dom::focus_soon("stress-reason");
}

/// Takes the annotated files. Once every finding has been dealt with, the test runs again.
pub(super) fn receive(cx: StressContext, files: Vec<Source>) {
    let accepting = cx.stress.accepting;
    let Some(Accepting { finding, .. }) = accepting.get_untracked() else { return };
    let Some(findings) = translations(cx, &finding).filter(|_| !files.is_empty()) else {
        return accepting.set(Some(Accepting { finding, has_failed: true }));
    };
    let summary = |lang: Lang| vec![labels::accepts(&findings[lang].title).text(lang)];
    accepting.set(None);
    edits::make(cx, Some(finding), in_each(summary), files);
    let is_open = |it: &Finding| !it.is_accepted && !edits::has_edit(cx, it);
    match untrack(|| with_report(cx, |it| it.findings.iter().position(is_open))) {
        Some(_) => dom::focus_soon("stress-details"),
        None => run_again(cx),
    }
}

#[component]
pub(super) fn AcceptForm() -> impl IntoView {
    let cx: StressContext = context();
    let accepting = cx.stress.accepting;
    let reason = StoredValue::new(String::new());
    let submit = move |event: leptos::ev::SubmitEvent| {
        event.prevent_default();
        if let Some(Accepting { finding, .. }) = accepting.get_untracked() {
            let files = untrack(|| input::present(cx)).files;
            runner::post(cx, Request::Accept { files, finding, reason: reason.get_value() });
        }
    };
    let cancel = move |_| {
        accepting.set(None);
        dom::focus_soon("stress-accept");
    };
    let note = move || {
        let has_failed = accepting.get().is_some_and(|it| it.has_failed);
        let text = if has_failed { labels::CANNOT_ACCEPT } else { labels::ACCEPT_HINT };
        prose(text[cx.lang.get()])
    };
    view! {
        <form class="finding__foot" on:submit=submit>
            <label class="fix__field">
                {word(labels::ASK_REASON)}
                <input
                    id="stress-reason"
                    type="text"
                    autocomplete="off"
                    on:input=move |event| reason.set_value(event_target_value(&event))
                />
            </label>
            <p class="stress__note" role="status">{note}</p>
            <Button on_click=cancel>{t(&chrome::CANCEL)}</Button>
            <button type="submit" class="button button--primary">{word(labels::ACCEPT)}</button>
        </form>
    }
}
