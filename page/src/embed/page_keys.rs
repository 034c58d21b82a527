//! PageDown and PageUp, which a presenter's remote sends: they step through a lesson, and return
//! the focus to the host page at its ends.

use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::Element;

use crate::dom;

/// The elements in which these keys move the caret or the selection.
const PAGED: &str = "textarea, select, [contenteditable], dialog, .menu";

/// Handles the two keys, and calls `on_unused` with one that turned no step.
pub fn listen(on_unused: impl Fn(String) + 'static) {
    let listener = window_event_listener(leptos::ev::keydown, move |event| {
        let button = match event.key().as_str() {
            "PageDown" => ".player__next",
            "PageUp" => ".player__previous:enabled",
            _ => return,
        };
        let target = event.target().and_then(|it| it.dyn_into::<Element>().ok());
        let is_paged = target.is_some_and(|it| matches!(it.closest(PAGED), Ok(Some(_))));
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
    on_cleanup(move || listener.remove());
}
