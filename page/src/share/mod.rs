//! Sharing: links, embed snippets and images. Available once the engine has loaded.
//!
//! - `dialog`: the Share dialog; `qr`: the QR code.
//! - `image_buttons`: loads the bundle that saves pictures; `session`: its access to the page.

mod dialog;
mod image_buttons;
mod qr;
mod scenes;
mod session;
mod tutorial;

use leptos::prelude::*;

use crate::context::feature_context;
use crate::workspace::Workspace;

pub use dialog::ShareDialog;

feature_context! {
    ShareContext {
        engine: crate::engine::Engine,
        playback: crate::playback::Playback,
    }
}

/// Returns a link to the session at the current time.
pub fn link(workspace: Workspace) -> String {
    format!("{}#{}", base_url(), workspace.document().hash)
}

/// Returns the playground's URL without query or hash.
pub fn base_url() -> String {
    let location = window().location();
    location.origin().unwrap_or_default() + &location.pathname().unwrap_or_default()
}
