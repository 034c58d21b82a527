//! The files of a test, and the editor's buttons that start one.

use leptos::prelude::*;

use super::StressContext;
use super::watch::own_applied;
use super::{reset, word};
use crate::context::context;
use crate::derived::memo;
use crate::page::Dialog;
use crate::text::t;
use crate::widgets::Button;
use orrery_i18n::stress::actions as labels;
use orrery_i18n::stress::page as stress_texts;
use orrery_protocol::stress::Input;
use orrery_report::Source;
use orrery_view::library::script_of;

/// Returns the files with the texts that the editor has. A closed file keeps its text.
pub(super) fn as_edited(cx: StressContext, files: &[Source]) -> Vec<Source> {
    let edited = |file: &Source| match cx.editor.files.named(&file.name) {
        Some(open) => Source::new(&file.name, open.text.get()),
        None => file.clone(),
    };
    files.iter().map(edited).collect()
}

/// Adds the other open files that may have an image profile.
fn with_profiles(cx: StressContext, files: Vec<Source>, old: Option<Vec<Source>>) -> Input {
    let mut others = cx.editor.files.all();
    others.retain(|(name, text)| {
        files.iter().all(|it| it.name != name.as_str())
            && text.contains("ImageProfile")
            && script_of(name, text).is_none()
    });
    let profiles = others.into_iter().map(|(name, text)| Source::new(name, text)).collect();
    Input { files, old, profiles }
}

/// Returns the input of the last test, with the edits since then.
pub(super) fn present(cx: StressContext) -> Input {
    let Input { files, old, .. } = cx.stress.input.get();
    with_profiles(cx, as_edited(cx, &files), old)
}

/// Returns whether the editor has the files as they were tested.
pub(super) fn is_unchanged(cx: StressContext) -> bool {
    cx.stress.input.with(|it| as_edited(cx, &it.files) == it.files)
}

/// Tests an input, or shows the report that it already has.
fn open(cx: StressContext, input: Input) {
    if cx.stress.input.with_untracked(|it| *it != input) {
        reset(cx, input);
    }
    cx.dialog.set(Some(Dialog::Stress));
}

/// Tests the file that the editor shows.
pub fn test_active_file(cx: StressContext) {
    if let Some((name, text)) = cx.editor.active_file() {
        open(cx, with_profiles(cx, vec![Source::new(name, text)], None));
    }
}

/// The button that tests the active file in an embed, which has no menu.
#[component]
pub fn StressButton() -> impl IntoView {
    let cx: StressContext = context();
    let test = move |_| test_active_file(cx);
    view! {
        <Button id="stress-test" attr:data-tip=t(&stress_texts::HINT) on_click=test>
            {t(&stress_texts::STRESS_TEST)}
        </Button>
    }
}

/// The offer to test the change, while the active file differs from what was applied.
#[component]
pub fn ChangeBar() -> impl IntoView {
    let cx: StressContext = context();
    let applied = memo(move || own_applied(cx));
    let is_edited = memo(move || {
        let Some(file) = cx.editor.files.active() else { return false };
        let differs = |old: &Source| file.text.with(|text| text.trim_end() != old.text.trim_end());
        applied.with(|all| all.iter().any(|it| it.name == file.name.as_str() && differs(it)))
    });
    let test = move |_| {
        let old = applied.get_untracked();
        let files = untrack(|| as_edited(cx, &old));
        open(cx, with_profiles(cx, files, Some(old)));
    };
    view! {
        <Show when=move || is_edited.get()>
            <div class="change-bar">
                <p>{word(labels::NOT_APPLIED_YET)}</p>
                <Button id="test-change" attr:data-tip=word(labels::TEST_CHANGE_HINT) on_click=test>
                    {word(labels::TEST_CHANGE)}
                </Button>
            </div>
        </Show>
    }
}
