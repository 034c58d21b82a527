//! What a person sees when our own code has failed.
//!
//! The page itself is drawn by a few lines of plain script in `index.html`, which need no wasm.
//! Here the last words are handed over, and the person's text is kept where that script finds it.

use leptos::prelude::window;

use super::dom::{call, get};

/// Makes panics visible: in the console for us, on the page for the person.
pub fn install() {
    std::panic::set_hook(Box::new(|info| {
        console_error_panic_hook::hook(info);
        // Where index.html has no rescue, there is the console.
        let _ = call(&get(&window(), "orrery"), "fail", &[&info.to_string().into()]);
    }));
}

/// Keeps a text outside of wasm under this name: `yaml` or `report`.
pub fn remember(name: &str, text: &str) {
    // The object is ours and stands in index.html; without it there is nothing to keep.
    let _ = js_sys::Reflect::set(&get(&window(), "orrery"), &name.into(), &text.into());
}

/// Whether our own code has failed, so that nothing it says can be relied upon.
pub fn has_failed() -> bool {
    let words = get(&get(&window(), "orrery"), "panic").as_string();
    words.is_some_and(|words| !words.is_empty())
}
