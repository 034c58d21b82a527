//! The diagnostics list below the editor, and the Apply button, which works even with errors.

use leptos::prelude::*;

use crate::console::apply_output::apply_output;
use crate::derived::memo;
use crate::icons::Icon;
use crate::page::{Dialog, Page, page};
use crate::panel::prose;
use crate::stress::StressButton;
use crate::text::t;
use crate::widgets::{Button, ButtonKind};
use orrery_i18n::{Lang, editor as texts};
use orrery_view::editor::{Diagnostic, Severity, is_on_machine};
use orrery_view::library::script_of;
use orrery_view::review::fingerprint;

use super::active_review;
use super::fix::{self, Fixing};
use super::undo::FixHistory;
use super::vi::Vi;

/// The diagnostics of the active file.
#[component]
pub fn Problems(vi: Vi, history: FixHistory) -> impl IntoView {
    let page = page();
    let fixing = RwSignal::new(None);
    let found =
        memo(move || active_review(page).map_or_else(Vec::new, |it| it.diagnostics.clone()));
    let list = move || {
        let row = |(index, diagnostic)| problem(page, index, diagnostic, fixing);
        found.get().into_iter().enumerate().map(row).collect_view()
    };
    let output = apply_output(page);
    let summary = memo(move || summary(page, output.get().is_some_and(|it| it.has_failed)));
    let is_clean = move || found.with(Vec::is_empty);
    let is_listed = move || !is_clean();
    let empty = move || {
        let file = page.files.active();
        file.is_none_or(|file| file.text.with(|text| text.trim().is_empty()))
    };
    let is_lesson = move || {
        page.files
            .active()
            .is_some_and(|file| file.text.with(|it| script_of(&file.name, it).is_some()))
    };
    let is_manifest = move || {
        !is_lesson()
            && !vi.is_active()
            && !page.files.active().is_some_and(|it| is_on_machine(&it.name))
    };
    let download =
        move || _ = page.active_file().map(|(name, text)| crate::dom::save_text(&name, &text));
    let verb = move || match page.files.active().is_some_and(|file| is_on_machine(&file.name)) {
        _ if vi.is_active() => page.lang.get().vi_save(),
        true => page.lang.get().save_on_machine(),
        false if is_lesson() => page.lang.get().try_lesson(),
        false => page.lang.get().apply(),
    };
    view! {
        <div class="problems" id="problems" tabindex="-1" class:problems--listed=is_listed>
            <div class="problems__head">
                <p class:problems__none=is_clean>{summary}</p>
                <button
                    type="button"
                    class="button"
                    hidden=move || !history.can_undo(page)
                    on:click=move |_| history.undo(page)
                >
                    {t(|lang| texts::UNDO[lang])}
                </button>
                <button
                    type="button"
                    class="button"
                    id="fix-all"
                    aria-haspopup="dialog"
                    hidden=move || !active_review(page).is_some_and(|it| it.has_certain_fixes())
                    on:click=move |_| fixing.set(Some(Fixing::All))
                >
                    {t(|lang| texts::FIX_ALL[lang])}
                </button>
            </div>
            <div class="problems__list" aria-label=t(Lang::problems) role="group" hidden=is_clean>
                {list}
            </div>
            <Show when=is_lesson>
                <span class="problems__lesson">
                    <Button on_click=move |_| download()>{t(Lang::download)}</Button>
                    <button
                        type="button"
                        class="button"
                        id="check-lesson"
                        aria-haspopup="dialog"
                        on:click=move |_| page.dialog.set(Some(Dialog::CheckLesson))
                    >
                        {t(|lang| orrery_i18n::teaching::CHECK[lang])}
                    </button>
                </span>
            </Show>
            <Show when=is_manifest><StressButton disabled=Signal::derive(empty)/></Show>
            <span data-tip=verb data-key="Ctrl ↵">
                <Button
                    kind=ButtonKind::Primary
                    disabled=Signal::derive(move || empty() && !vi.is_active())
                    on_click=move |_| vi.apply()
                >
                    {verb}
                </Button>
            </span>
        </div>
        {move || fix::dialog(page, fixing, history)}
    }
}

/// Returns the verdict on the text that the editor has now.
fn summary(page: Page, has_failed: bool) -> String {
    let lang = page.lang.get();
    let file = page.files.active().filter(|it| it.text.with(|text| !text.trim().is_empty()));
    let Some(file) = file else { return lang.editor_empty().to_owned() };
    let current = file.text.with(|text| fingerprint(text));
    match active_review(page).filter(|it| it.fingerprint == current) {
        Some(review) => texts::summary(&review, has_failed, lang),
        None => lang.not_checked_yet().to_owned(),
    }
}

fn problem(
    page: Page,
    index: usize,
    diagnostic: Diagnostic,
    fixing: RwSignal<Option<Fixing>>,
) -> AnyView {
    let lang = page.lang.get();
    let (icon, label) = match diagnostic.severity {
        Severity::Error => ("error", lang.severity_error()),
        Severity::Warning => ("warning", lang.severity_warning()),
        Severity::Note => ("info", lang.severity_note()),
    };
    let at = diagnostic.from;
    let position = lang.at_line(at.line, at.col);
    let class = format!("problems__one problems__one--{}", diagnostic.severity.slug());
    let sentence = prose(&diagnostic.message[lang]);
    let original = diagnostic.original.clone();
    let has_original = !original.is_empty();
    let has_fixes = !diagnostic.fixes.is_empty();
    let fix = move |_| fixing.set(Some(Fixing::One(Box::new(diagnostic.clone()))));
    view! {
        <div class="problems__row">
            <div class=class on:click=move |_| page.reveal.set(Some(at))>
                <Icon name=icon/>
                <span class="unseen">{label}</span>
                <span class="problems__text">
                    <button type="button" class="problems__at" title=position>
                        {format!("{}:{}", at.line, at.col)}
                    </button>
                    " "
                    {sentence}
                </span>
            </div>
            <button
                type="button"
                class="button"
                id=format!("fix-{index}")
                aria-haspopup="dialog"
                aria-label=texts::fix_line(at.line).text(lang)
                hidden=!has_fixes
                on:click=fix
            >
                {texts::FIX[lang]}
            </button>
            <details class="problems__original" hidden=!has_original>
                <summary>{texts::ORIGINAL[lang]}</summary>
                <code lang="en">{original}</code>
            </details>
        </div>
    }
    .into_any()
}
