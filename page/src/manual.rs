//! Opens the manual and its Markdown reader, which are static pages beside the playground.
//!
//! Invariant: both open in a new tab, so the user's cluster and files stay as they are.

use leptos::prelude::*;

use crate::dom::{await_promise, call, get};
use crate::page::Page;
use crate::storage::TAB;
use orrery_i18n::{Texts, manual as texts};

/// Maximum size of a tutorial, which shares the tab's storage with the saved sessions.
const TUTORIAL_BYTES_MAX: usize = 1_000_000;

/// Opens the manual's first page.
pub fn open(page: Page) {
    // A dialog would cover the report of a failure.
    page.dialog.set(None);
    open_tab(page, ["docs/index.html", "docs/index.ko.html"], texts::NO_MANUAL);
}

/// Opens the active file in the reader, whose tab starts with a copy of this tab's storage.
pub fn run_as_tutorial(page: Page) {
    let Some((_, text)) = page.editor.active_file() else { return };
    if text.len() > TUTORIAL_BYTES_MAX {
        report(page, texts::TOO_LARGE);
    } else if TAB.put("markdown", &text) {
        open_tab(page, ["docs/reader.html", "docs/reader.ko.html"], texts::NO_READER);
    } else {
        report(page, texts::NO_STORAGE);
    }
}

/// Opens the path for the page's language, or reports that this copy of the page lacks it.
fn open_tab(page: Page, paths: Texts, missing: Texts) {
    let path = paths[page.lang.get_untracked()];
    let theme = if page.dark.get_untracked() { "dark" } else { "light" };
    let request = call(&get(&window(), "orrery"), "open", &[&path.into()]).unwrap_or_default();
    leptos::task::spawn_local(async move {
        let response = await_promise(request).await.unwrap_or_default();
        if !get(&response, "ok").is_truthy() {
            return report(page, missing);
        }
        let tab = call(&window(), "open", &[&format!("{path}?theme={theme}").into()]);
        if !tab.unwrap_or_default().is_truthy() {
            report(page, texts::TAB_BLOCKED);
        }
    });
}

fn report(page: Page, message: Texts) {
    page.toasts.offer(message[page.lang.get_untracked()], None);
}
