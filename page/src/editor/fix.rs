//! The dialog of a fix: the choice among alternatives, the form and the preview.

use leptos::prelude::*;
use web_sys::KeyboardEvent;

use super::EditorContext;
use super::undo::FixHistory;
use crate::dom;
use crate::panel::prose;
use crate::widgets::{Button, Modal, diff};
use orrery_i18n::{Lang, chrome, editor as texts};
use orrery_ui_model::intent::Intent;
use orrery_view::Bilingual;
use orrery_view::editor::{Diagnostic, FileView};
use orrery_view::review::{FixChoice, FixPreview, FixRequest, FixView};

/// What the dialog is open for.
#[derive(Clone)]
pub enum Fixing {
    All,
    One(Box<Diagnostic>),
}

/// The dialog, while `open` is set.
pub fn dialog(
    cx: EditorContext,
    open: RwSignal<Option<Fixing>>,
    history: FixHistory,
) -> Option<AnyView> {
    let problem = match open.get()? {
        Fixing::All => None,
        Fixing::One(problem) => Some(problem),
    };
    let lang = cx.lang.get_untracked();
    let (name, text) = cx.editor.active_file()?;
    let choice = problem.as_ref().and_then(|it| Some(it.fixes.first()?.choose(it.from)));
    let request = RwSignal::new(FixRequest { file: FileView { name, text }, choice });
    cx.store.fix_preview.set(None);
    Effect::new(move || {
        let intent = Intent::PreviewFix(Box::new(request.get()));
        untrack(|| cx.send(intent));
    });
    // A worker's answer can be to an earlier state of the form.
    let ready = move || {
        let preview = cx.store.fix_preview.get();
        preview.filter(|it| it.text.is_some() && request.with(|request| it.request == *request))
    };
    let accept = move || {
        if let Some(fix) = untrack(ready) {
            history.apply(cx, fix);
            open.set(None);
        }
    };
    let on_key = move |event: KeyboardEvent| {
        if event.key() == "Enter" && !event.is_composing() {
            event.prevent_default();
            accept();
        }
    };
    let title = match &problem {
        Some(problem) => texts::fix_line(problem.from.line).text(lang),
        None => texts::FIX_ALL[lang].to_owned(),
    };
    let question = match problem {
        Some(problem) => question(&problem, request, lang),
        None => view! { <p>{texts::ONLY_CERTAIN[lang]}</p> }.into_any(),
    };
    let dialog = view! {
        <Modal title=title on_close=move |()| open.set(None)>
            <div class="fix" on:keydown=on_key>
                {question}
                {move || cx.store.fix_preview.get().map(|it| preview(&it, lang))}
            </div>
            <div class="dialog__foot">
                <Button on_click=move |_| open.set(None)>{chrome::CANCEL[lang]}</Button>
                <button
                    type="button"
                    class="button button--primary"
                    autofocus
                    aria-disabled=move || ready().is_none().to_string()
                    on:click=move |_| accept()
                >
                    {texts::CHANGE_FILE[lang]}
                </button>
            </div>
        </Modal>
    };
    Some(dialog.into_any())
}

/// The problem's sentence, its fixes, and the form of the chosen one.
fn question(problem: &Diagnostic, request: RwSignal<FixRequest>, lang: Lang) -> AnyView {
    let fields = RwSignal::new(problem.fixes.first().map_or_else(Vec::new, |it| it.fields.clone()));
    let at = problem.from;
    let option = |(index, fix): (usize, FixView)| {
        let label = prose(&fix.label[lang]);
        if problem.fixes.len() == 1 {
            return view! { <p class="fix__label">{label}</p> }.into_any();
        }
        let choose = move |_| {
            fields.set(fix.fields.clone());
            request.update(|it| it.choice = Some(fix.choose(at)));
        };
        let is_first = index == 0;
        view! {
            <label class="fix__choice">
                <input
                    type="radio"
                    name="fix"
                    checked=is_first
                    autofocus=is_first
                    on:change=dom::while_mounted(choose)
                />
                <span>{label}</span>
            </label>
        }
        .into_any()
    };
    let field = move |(index, (name, value)): (usize, (String, String))| {
        let answer = move |event| {
            request.update(|request| {
                if let Some(FixChoice { values, .. }) = &mut request.choice
                    && let Some(value) = values.get_mut(index)
                {
                    *value = event_target_value(&event);
                }
            });
        };
        view! {
            <label class="fix__field">
                <code>{name}</code>
                <input
                    type="text"
                    {..dom::no_autocorrect()}
                    autocomplete="off"
                    autofocus={index == 0}
                    prop:value=value
                    on:input=answer
                />
            </label>
        }
        .into_any()
    };
    let options: Vec<AnyView> = problem.fixes.iter().cloned().enumerate().map(option).collect();
    view! {
        <p id="fix-problem">{prose(&problem.message[lang])}</p>
        <div class="dialog__stack" role="group" aria-labelledby="fix-problem">
            {options}
            {move || fields.get().into_iter().enumerate().map(field).collect_view()}
        </div>
    }
    .into_any()
}

fn preview(fix: &FixPreview, lang: Lang) -> AnyView {
    if fix.text.is_none() {
        let text = texts::DOES_NOT_FIT[lang];
        return view! { <p class="dialog__error" role="alert">{text}</p> }.into_any();
    }
    let label = |it: &Bilingual| view! { <li>{prose(&it[lang])}</li> }.into_any();
    let omitted = (fix.omitted > 0).then(|| texts::more_lines(fix.omitted).text(lang));
    let name = texts::PREVIEW[lang];
    view! {
        <div class="fix__preview" tabindex="0" role="group" aria-label=name>
            <ul hidden=fix.labels.is_empty()>{fix.labels.iter().map(label).collect_view()}</ul>
            {diff(&fix.diff)}
            {omitted}
        </div>
    }
    .into_any()
}
