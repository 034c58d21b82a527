//! The stress test: its state, and the dialog that shows it.
//!
//! `runner` drives the test in an engine of its own. `dialog` holds the `assumptions`, the list of
//! `findings`, the `rows` with their `strip`s of marks, and the `details` of the `selection`.
//!
//! Invariant: a test changes neither the user's cluster nor a file. Only the buttons that open a
//! run and that apply a proposal do, and both can be undone.

mod assumptions;
mod details;
mod dialog;
mod findings;
mod rows;
mod runner;
mod selection;
mod strip;

use std::sync::Arc;

use leptos::prelude::*;

use crate::page::{Dialog, Page, page};
use crate::text::{Message, t};
use orrery_i18n::{Lang, Texts};
use orrery_protocol::stress::Results;
use orrery_view::library::script_of;
use orrery_view::stress::{Options, Progress, Report, Source};
use runner::Runner;
use selection::Selection;

pub use dialog::StressDialog;

/// The latest test. It outlives its dialog, so that the user can come back from a run.
#[derive(Clone, Copy)]
pub struct Stress {
    /// The options of the next test.
    options: RwSignal<Options>,
    /// The file as it was tested.
    tested: RwSignal<Option<Source>>,
    /// The other files whose image profiles the test used.
    profiles: StoredValue<Vec<Source>>,
    results: RwSignal<Option<Arc<Results>>>,
    progress: RwSignal<Progress>,
    /// Why the test could not run, in each language.
    error: RwSignal<Option<[String; 2]>>,
    is_running: RwSignal<bool>,
    /// The user's choice; without one, the first finding is shown where there is room.
    selected: RwSignal<Option<Selection>>,
    runner: StoredValue<Runner, LocalStorage>,
}

impl Stress {
    pub fn new() -> Self {
        Self {
            options: RwSignal::default(),
            tested: RwSignal::default(),
            profiles: StoredValue::default(),
            results: RwSignal::default(),
            progress: RwSignal::default(),
            error: RwSignal::default(),
            is_running: RwSignal::default(),
            selected: RwSignal::default(),
            runner: StoredValue::new_local(Runner::default()),
        }
    }
}

/// Reads the report in the page's language.
fn with_report<T>(page: Page, read: impl FnOnce(&Report) -> Option<T>) -> Option<T> {
    read(&page.stress.results.get()?.reports[page.lang.get() as usize])
}

/// Returns a closure that yields one of the engine's labels in the page's language.
fn word(label: Texts) -> impl Fn() -> &'static str + Copy + Send + Sync + 'static {
    let lang = page().lang;
    move || label[lang.get() as usize]
}

/// Returns a closure that yields one message while the test runs, and another once it has stopped.
fn by_state(
    running: Message,
    stopped: Message,
) -> impl Fn() -> &'static str + Copy + Send + Sync + 'static {
    let page = page();
    move || if page.stress.is_running.get() { running } else { stopped }(page.lang.get())
}

/// Returns the tested file's text in the editor; `None` if it has been closed.
fn present_text(page: Page) -> Option<String> {
    let name = page.stress.tested.with(|it| Some(it.as_ref()?.name.clone()))?;
    Some(page.files.named(&name)?.text.get())
}

/// Returns the open files, other than the tested one, that may have an image profile.
fn profile_files(page: Page) -> Vec<Source> {
    let tested = page.stress.tested.with_untracked(|it| Some(it.as_ref()?.name.clone()));
    let mut files = page.files.all();
    files.retain(|(name, text)| {
        tested.as_deref() != Some(name.as_str())
            && text.contains("ImageProfile")
            && script_of(name, text).is_none()
    });
    files.into_iter().map(|(name, text)| Source::new(name, text)).collect()
}

/// Returns whether the editor has the tested file as it was tested.
fn is_unchanged(page: Page) -> bool {
    let text = present_text(page);
    page.stress.tested.with(|it| it.as_ref().map(|it| &it.text) == text.as_ref())
}

/// The button that tests the active file, or shows the report that it already has.
#[component]
pub fn StressButton(#[prop(into)] disabled: Signal<bool>) -> impl IntoView {
    let page = page();
    let open = move |_| {
        let source = page.active_file().map(|(name, text)| Source::new(name, text));
        if source != page.stress.tested.get_untracked()
            || profile_files(page) != page.stress.profiles.get_value()
        {
            runner::reset(page, source);
        }
        page.dialog.set(Some(Dialog::Stress));
    };
    view! {
        <button
            type="button"
            id="stress-test"
            class="button"
            data-tip=t(Lang::stress_hint)
            disabled=disabled
            on:click=open
        >
            {t(Lang::stress_test)}
        </button>
    }
}
