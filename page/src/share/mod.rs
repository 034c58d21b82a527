//! Sharing: links, embed snippets and images. Available once the engine has loaded.
//!
//! - `dialog`: the Share dialog; `qr`: the QR code.
//! - `image`: renders the map to a file; `image_buttons`: the controls for that.

mod code;
mod dialog;
mod picture;
mod pictures;

use leptos::prelude::*;

use crate::desk::Desk;

pub use dialog::Share;

/// Returns a link to the session at the current time.
pub fn link(desk: Desk) -> String {
    format!("{}#{}", address(), desk.document().hash)
}

/// Returns the playground's URL without query or hash.
fn address() -> String {
    let location = window().location();
    location.origin().unwrap_or_default() + &location.pathname().unwrap_or_default()
}
