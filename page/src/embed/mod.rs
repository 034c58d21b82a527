//! Embedded mode: those parts of the page's layout that `view=` lists.
//!
//! Invariant: until the user clicks it, the embed captures no focus, keys or wheel events from the
//! host page (`style/embed.css`). Escape releases them again.

pub mod api;
mod frame;
mod page_keys;
mod panes;
mod refusal;
mod tools;

use leptos::prelude::*;

pub use frame::frame;
pub use panes::pane_of;

use crate::context::feature_context;
use crate::workspace::Workspace;
use crate::{dom, url};
use orrery_ui_model::intent::Intent;
use orrery_view::embed::Pane;

feature_context! {
    EmbedContext {
        editor: crate::editor::EditorState,
        engine: crate::engine::Engine,
        raft: crate::raft::RaftState,
        workspace: crate::workspace::WorkspaceState,
    }
}

/// The height from which an open terminal leaves the picture enough room.
const TALL_MIN: f64 = 600.0;

/// Starts the embed API and renders the embed.
pub fn embed(workspace: Workspace) -> AnyView {
    dom::remove("shell");
    if url::param("tutorial") == "1" {
        return crate::tutorial::start(workspace);
    }
    api::start(workspace, None);
    if url::param("play") == "1" {
        workspace.cx.send(Intent::Play);
    }
    // The caller would render another embed whenever a signal that is read here changes.
    untrack(|| {
        let listed = listed();
        if !listed.contains(&Pane::Terminal) {
            refusal::open_in_editor(workspace.cx.to());
        } else if dom::window_size().1 >= TALL_MIN {
            workspace.cx.layout.open_terminal();
        }
        frame(workspace, listed, None)
    })
}

fn listed() -> Vec<Pane> {
    Pane::parse(&url::param("view"))
}

/// Returns whether a lesson leaves the terminal closed until the learner has to type.
pub fn spares_terminal(cx: EmbedContext) -> bool {
    let is_low = dom::window_size().1 < TALL_MIN;
    cx.mode.is_embed() && (is_low || is_figure()) && !listed().contains(&Pane::Terminal)
}

/// Returns whether the poster of a named figure has opened this embed.
pub fn is_figure() -> bool {
    !url::param("figure").is_empty()
}

fn release_focus_on_escape() {
    dom::listen("keydown", |event: web_sys::KeyboardEvent| {
        if event.key() == "Escape" && !event.default_prevented() {
            release_focus();
        }
    });
}

/// Returns the keyboard focus to the host page.
fn release_focus() {
    if let Some(element) = document().active_element() {
        let _ = dom::call(&element, "blur", &[]);
    }
    if let Ok(Some(parent)) = window().parent() {
        // `focus()` is allowed even on a cross-origin window.
        let _ = parent.focus();
    }
}
