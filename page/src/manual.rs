//! Opens the manual, whose pages stand beside the playground.
//!
//! Invariant: it opens in a new tab, so the user's cluster and files stay as they are.

use leptos::prelude::*;

use crate::dom::{await_promise, call, get};
use crate::page::Page;
use orrery_i18n::{Texts, manual as texts};

/// Opens the manual's first page.
pub fn open(page: Page) {
    // A dialog would cover the report of a failure.
    page.dialog.set(None);
    open_tab(page, ["docs/index.html", "docs/index.ko.html"], texts::NO_MANUAL);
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
