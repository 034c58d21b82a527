//! The output of the last `kubectl apply`, for places where the terminal is not in view.

use leptos::prelude::*;

use crate::derived::memo;
use crate::page::{Page, page};
use crate::text::t;
use orrery_i18n::Lang;
use orrery_widgets::console::{ApplyOutput, last_apply};

/// Returns a memo of the last command's output, if that command applied a manifest.
pub fn apply_output(page: Page) -> Memo<Option<ApplyOutput>> {
    memo(move || {
        let lang = page.lang.get();
        page.store.lines.with(|lines| last_apply(lines.iter().map(|(_, line)| line), lang))
    })
}

/// kubectl's output under a heading that says whether it failed; takes no space for `None`.
#[component]
pub fn ApplyReport(#[prop(into)] output: Signal<Option<ApplyOutput>>) -> impl IntoView {
    let lang = page().lang;
    move || {
        let ApplyOutput { text, has_failed } = output.get()?;
        let title = if has_failed { Lang::apply_failed } else { Lang::apply_without_pods };
        Some(view! {
            <div class="apply-report" class:apply-report--failed=has_failed role="status">
                <h2>{t(title)}</h2>
                <pre tabindex="0" role="group" aria-label=lang.get().terminal_output()>{text}</pre>
            </div>
        })
    }
}
