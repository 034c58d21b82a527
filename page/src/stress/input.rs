//! The files of a test, and the editor's buttons that start one.

use leptos::prelude::*;

use super::watch::own_applied;
use super::{reset, word};
use crate::derived::memo;
use crate::page::{Dialog, Page, page};
use crate::text::t;
use crate::widgets::Button;
use orrery_i18n::stress::actions as labels;
use orrery_i18n::stress::page as stress_texts;
use orrery_protocol::stress::Input;
use orrery_report::Source;
use orrery_view::library::script_of;

/// Returns the files with the texts that the editor has. A closed file keeps its text.
pub(super) fn as_edited(page: Page, files: &[Source]) -> Vec<Source> {
    let edited = |file: &Source| match page.editor.files.named(&file.name) {
        Some(open) => Source::new(&file.name, open.text.get()),
        None => file.clone(),
    };
    files.iter().map(edited).collect()
}

/// Adds the other open files that may have an image profile.
fn with_profiles(page: Page, files: Vec<Source>, old: Option<Vec<Source>>) -> Input {
    let mut others = page.editor.files.all();
    others.retain(|(name, text)| {
        files.iter().all(|it| it.name != name.as_str())
            && text.contains("ImageProfile")
            && script_of(name, text).is_none()
    });
    let profiles = others.into_iter().map(|(name, text)| Source::new(name, text)).collect();
    Input { files, old, profiles }
}

/// Returns the input of the last test, with the edits since then.
pub(super) fn present(page: Page) -> Input {
    let Input { files, old, .. } = page.stress.input.get();
    with_profiles(page, as_edited(page, &files), old)
}

/// Returns whether the editor has the files as they were tested.
pub(super) fn is_unchanged(page: Page) -> bool {
    page.stress.input.with(|it| as_edited(page, &it.files) == it.files)
}

/// Tests an input, or shows the report that it already has.
fn open(page: Page, input: Input) {
    if page.stress.input.with_untracked(|it| *it != input) {
        reset(page, input);
    }
    page.dialog.set(Some(Dialog::Stress));
}

/// Tests the file that the editor shows.
pub fn test_active_file(page: Page) {
    if let Some((name, text)) = page.editor.active_file() {
        open(page, with_profiles(page, vec![Source::new(name, text)], None));
    }
}

/// The button that tests the active file in an embed, which has no menu.
#[component]
pub fn StressButton() -> impl IntoView {
    let page = page();
    let test = move |_| test_active_file(page);
    view! {
        <Button id="stress-test" attr:data-tip=t(&stress_texts::HINT) on_click=test>
            {t(&stress_texts::STRESS_TEST)}
        </Button>
    }
}

/// The offer to test the change, while the active file differs from what was applied.
#[component]
pub fn ChangeBar() -> impl IntoView {
    let page = page();
    let applied = memo(move || own_applied(page));
    let is_edited = memo(move || {
        let Some(file) = page.editor.files.active() else { return false };
        let differs = |old: &Source| file.text.with(|text| text.trim_end() != old.text.trim_end());
        applied.with(|all| all.iter().any(|it| it.name == file.name.as_str() && differs(it)))
    });
    let test = move |_| {
        let old = applied.get_untracked();
        let files = untrack(|| as_edited(page, &old));
        open(page, with_profiles(page, files, Some(old)));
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
