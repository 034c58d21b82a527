//! The diagnostics list below the editor, and the Apply button, which works even with errors.

use leptos::prelude::*;

use crate::derived::{distinct, memo};
use crate::icons::Icon;
use crate::page::page;
use crate::stress::StressButton;
use crate::text::t;
use crate::widgets::{Button, ButtonKind};
use orrery_i18n::Lang;
use orrery_view::editor::is_on_machine;
use orrery_view::editor::{Diagnostic, Severity};
use orrery_view::library::script_of;

use super::vi::Vi;

/// The diagnostics of the active file.
#[component]
pub fn Problems(vi: Vi) -> impl IntoView {
    let page = page();
    let found = memo(move || {
        let file = page.files.active()?;
        page.store.diagnostics.with(|all| all.get(&file.name).cloned())
    });
    // The engine checks the text, so nothing is known about it until the cluster is up.
    let booting = distinct(move || page.store.clock.with(|clock| clock.booting));
    let list = move || found.get().unwrap_or_default();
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
        <div class="problems">
            <div class="problems__list" aria-label=t(Lang::problems) role="group">
                {move || {
                    let list = list();
                    if !list.is_empty() {
                        let problem = |diagnostic| view! { <Problem diagnostic=diagnostic/> };
                        return list.into_iter().map(problem).collect_view().into_any();
                    }
                    let label = match (empty(), booting.get()) {
                        (true, _) => Lang::editor_empty,
                        (false, true) => Lang::not_checked_yet,
                        (false, false) => Lang::no_problems,
                    };
                    view! { <p class="problems__none">{t(label)}</p> }.into_any()
                }}
            </div>
            <Show when=is_lesson>
                <Button on_click=move |_| download()>{t(Lang::download)}</Button>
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
    }
}

#[component]
fn Problem(diagnostic: Diagnostic) -> impl IntoView {
    let page = page();
    let reveal = page.reveal;
    let (icon, label): (_, fn(Lang) -> &'static str) = match diagnostic.severity {
        Severity::Error => ("error", Lang::severity_error),
        Severity::Warning => ("warning", Lang::severity_warning),
        Severity::Note => ("info", Lang::severity_note),
    };
    let at = diagnostic.from;
    view! {
        <button
            type="button"
            class=format!("problems__one problems__one--{}", diagnostic.severity.slug())
            on:click=move |_| reveal.set(Some(at))
        >
            <Icon name=icon/>
            <span class="unseen">{t(label)}</span>
            <span
                class="problems__at"
                aria-label=move || page.lang.get().at_line(at.line, at.col)
            >
                {format!("{}:{}", at.line, at.col)}
            </span>
            <span class="problems__text">
                {move || page.lang.get().pick(&diagnostic.message).to_string()}
            </span>
        </button>
    }
}
