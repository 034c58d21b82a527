//! Opens the manual, whose pages stand beside the playground.
//!
//! Invariant: it opens in a new tab, so the user's cluster and files stay as they are.

use leptos::prelude::*;

use crate::context::Context;
use crate::dom::{await_promise, call, get};
use orrery_i18n::{Texts, manual as texts};

/// Opens the manual's first page.
pub fn open(cx: Context) {
    // A dialog would cover the report of a failure.
    cx.dialog.set(None);
    open_tab(cx, ["docs/index.html", "docs/index.ko.html"], texts::NO_MANUAL);
}

/// Opens the path for the page's language, or reports that this copy of the page lacks it.
fn open_tab(cx: Context, paths: Texts, missing: Texts) {
    let path = paths[cx.lang.get_untracked()];
    let theme = if cx.dark.get_untracked() { "dark" } else { "light" };
    let request = call(&get(&window(), "orrery"), "open", &[&path.into()]).unwrap_or_default();
    leptos::task::spawn_local(async move {
        let response = await_promise(request).await.unwrap_or_default();
        if !get(&response, "ok").is_truthy() {
            return report(cx, missing);
        }
        let tab = call(&window(), "open", &[&format!("{path}?theme={theme}").into()]);
        if !tab.unwrap_or_default().is_truthy() {
            report(cx, texts::TAB_BLOCKED);
        }
    });
}

fn report(cx: Context, message: Texts) {
    cx.toasts.offer(message[cx.lang.get_untracked()], None);
}
