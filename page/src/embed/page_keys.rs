//! PageDown and PageUp, which a presenter's remote sends: they step through a lesson, and return
//! the focus to the host page at its ends.

use leptos::prelude::*;

use crate::dom;

/// The elements in which these keys move the caret or the selection.
const PAGED: &str = "textarea, select, [contenteditable], dialog, .menu";

/// Handles the two keys, and calls `on_unused` with one that turned no step.
pub fn listen(on_unused: impl Fn(String) + 'static) {
    dom::listen("keydown", move |event: web_sys::KeyboardEvent| {
        let button = match event.key().as_str() {
            "PageDown" => ".player__next",
            "PageUp" => ".player__previous:enabled",
            _ => return,
        };
        let is_paged = dom::closest(&event, PAGED).is_some();
        let is_modified = event.ctrl_key() || event.meta_key() || event.shift_key();
        if is_paged || is_modified || event.default_prevented() {
            return;
        }
        let find = |selector: &str| document().query_selector(selector).ok().flatten();
        if let Some(button) = find(button) {
            event.prevent_default();
            dom::call(&button, "click", &[]);
        } else if find(".player__moving").is_none() {
            super::release_focus();
            on_unused(event.key());
        }
    });
}
