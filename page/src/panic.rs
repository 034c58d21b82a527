//! Panic handling: the crash page.
//!
//! The crash page is rendered by plain JavaScript in `index.html`, so it works without wasm. This
//! module passes it the panic message and stores the user's text where that script can read it.

use leptos::prelude::window;

use super::dom::{call, get};

/// Installs a panic hook that logs to the console and shows the crash page.
pub fn install() {
    std::panic::set_hook(Box::new(|info| {
        console_error_panic_hook::hook(info);
        // If `index.html` has no crash handler, the console message is all that remains.
        let _ = call(&get(&window(), "orrery"), "fail", &[&info.to_string().into()]);
    }));
}

/// Stores `text` outside wasm under `name` (`yaml` or `report`).
pub fn remember(name: &str, text: &str) {
    // `index.html` defines this object; without it there is no crash page to store anything for.
    let _ = js_sys::Reflect::set(&get(&window(), "orrery"), &name.into(), &text.into());
}

/// Returns whether Orrery has panicked, in which case its state cannot be trusted.
pub fn has_panicked() -> bool {
    let message = get(&get(&window(), "orrery"), "panic").as_string();
    message.is_some_and(|message| !message.is_empty())
}
