//! The dialog that does what `orrery lesson check` does, for the lesson in the editor.

use leptos::prelude::*;

use super::TeachingContext;
use super::background::Background;
use super::{OwnLesson, lessons_among, modal};
use crate::player::label;
use orrery_i18n::{panels, teaching as texts};
use orrery_protocol::teaching::LessonCheck;
use orrery_view::document::ScriptDiagnostic;
use orrery_view::editor::Caret;

pub fn check_dialog(cx: TeachingContext) -> Option<AnyView> {
    let lang = cx.lang.get_untracked();
    let (active, _) = cx.editor.active_file()?;
    let lessons = lessons_among(&cx.editor.files.all());
    let OwnLesson { file, script } = lessons.into_iter().find(|it| it.file == active)?;
    let result: RwSignal<Option<Option<LessonCheck>>> = RwSignal::new(None);
    leptos::task::spawn_local(async move {
        let checked = Background::new(move || !result.is_disposed()).check(script).await;
        result.try_set(Some(checked));
    });
    let verdict = move || match result.get() {
        None => texts::CHECKING[lang].to_owned(),
        Some(None) => texts::ENGINE_FAILED[lang].to_owned(),
        Some(Some(it)) if !it.errors.is_empty() => texts::check_failed(it.errors.len()).text(lang),
        Some(Some(it)) if !it.has_steps => texts::NO_STEPS[lang].to_owned(),
        Some(Some(_)) => texts::CHECK_PASSED[lang].to_owned(),
    };
    let details = move || match result.get() {
        None => view! { <progress aria-labelledby="check-verdict"></progress> }.into_any(),
        Some(checked) => findings(cx, checked.unwrap_or_default()),
    };
    let body = view! {
        <div class="teaching">
            <p class="teaching__verdict" id="check-verdict" role="status">{verdict}</p>
            {details}
        </div>
    };
    Some(modal(texts::check_title(&file).brief(lang), body.into_any()))
}

/// Lists the errors, the warnings and the answers, each with a button that goes to its line.
fn findings(cx: TeachingContext, checked: LessonCheck) -> AnyView {
    let lang = cx.lang.get_untracked();
    let diagnostic = |it: ScriptDiagnostic, class: &'static str, severity: &str| {
        let message =
            view! { {format!("{severity}: ")}<span lang="en">{it.message.to_string()}</span> };
        finding(cx, &it.file, it.at, class, message.into_any())
    };
    let errors = checked.errors.into_iter();
    let errors = errors.map(|it| diagnostic(it, "teaching__error", panels::SEVERITY_ERROR[lang]));
    let warnings = checked.warnings.into_iter();
    let warnings =
        warnings.map(|it| diagnostic(it, "teaching__warning", panels::SEVERITY_WARNING[lang]));
    let answers = checked.answers.into_iter().map(|(line, answer)| {
        finding(cx, "", Caret { line, col: 1 }, "", label(&texts::answer_is(&answer).brief(lang)))
    });
    let items: Vec<AnyView> = errors.chain(warnings).chain(answers).collect();
    let tried = (checked.accepted > 0).then(|| {
        view! { <p>{label(&texts::check_tried(checked.accepted, checked.refused).brief(lang))}</p> }
    });
    view! { {tried}<ul class="teaching__findings">{items}</ul> }.into_any()
}

fn finding(
    cx: TeachingContext,
    file: &str,
    at: Caret,
    class: &'static str,
    message: AnyView,
) -> AnyView {
    let line = texts::line(at.line).text(cx.lang.get_untracked());
    let active = cx.editor.active_file().map(|(name, _)| name);
    let other =
        cx.editor.files.all().into_iter().find(|it| it.0 == file && Some(&it.0) != active.as_ref());
    let place = if other.is_some() { format!("{file}: {line}") } else { line };
    let go = move |_| {
        cx.dialog.set(None);
        other.clone().into_iter().for_each(|(name, text)| cx.editor.files.put(name, text));
        request_animation_frame(move || cx.focus_editor(at));
    };
    view! {
        <li class=class>
            <button type="button" class="teaching__link" on:click=go>{place}</button>
            <span>{message}</span>
        </li>
    }
    .into_any()
}
