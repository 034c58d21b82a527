//! Serializes the cluster on screen, with the editor's files and the half-typed command.

use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::HtmlInputElement;

use super::Workspace;
use crate::console::terminal;
use crate::panic;
use orrery_view::document::{self, OpenAt, SavedSession};
use orrery_view::editor::FileView;
use orrery_view::subject::Subject;

impl Workspace {
    /// Returns whether the cluster is booting, or about to be replaced by one that is opening.
    pub fn is_in_transition(self) -> bool {
        self.opening.get() || self.is_loading()
    }

    /// Returns whether the engine is booting a cluster, has been given another document, or has yet
    /// to replace a recording.
    fn is_loading(self) -> bool {
        let store = self.cx.store;
        let has_document = self.opening.get() && self.arriving.with_value(Option::is_some);
        has_document
            || store.clock.with(|it| it.booting)
            || store.loading.get().is_some()
            || self.cx.engine.shows_recording.get()
    }

    /// Returns the document to save, or `None` while the engine loads, and after a panic.
    pub fn saveable_document(self) -> Option<SavedSession> {
        (!untrack(|| self.is_loading()) && !panic::has_panicked()).then(|| self.document())
    }

    /// Returns the number of a recorded lesson's step, from 1. It is all that there is to save.
    pub fn recorded_step(self) -> Option<usize> {
        let lesson = self.cx.store.lesson.get_untracked()?;
        self.cx.engine.shows_recording.get_untracked().then_some(lesson.current + 1)
    }

    /// Serializes the current session and stores it for the crash page.
    pub fn document(self) -> SavedSession {
        let saved = self.document_at(OpenAt::Resume, self.cx.selected.get_untracked());
        panic::remember("report", &saved.script);
        saved
    }

    /// Serializes the session so that it opens at `start_at`, with this selection.
    pub fn document_at(self, start_at: OpenAt, selected: Option<Subject>) -> SavedSession {
        let cx = self.cx;
        // The active file comes first.
        let mut drafts = cx.editor.files.all();
        let active = cx.editor.active_file();
        orrery_view::order::sort_by_key(&mut drafts, |draft| active.as_ref() != Some(draft));
        let drafts = drafts.into_iter().map(|(name, text)| FileView { name, text }).collect();
        let extras = document::Workspace {
            drafts,
            terminal_input: terminal_input().map(|input| input.value()).unwrap_or_default(),
            selected,
            ..document::Workspace::default()
        };
        cx.engine.with_host(|host| host.save(&extras, start_at))
    }

    /// Serializes the open lesson with the learner's name, and without unsaved text.
    pub fn hand_in(self, learner: String) -> SavedSession {
        let extras = document::Workspace { learner, ..document::Workspace::default() };
        self.cx.engine.with_host(|host| host.save(&extras, OpenAt::Current))
    }
}

/// Returns the terminal's input element.
pub fn terminal_input() -> Option<HtmlInputElement> {
    document().get_element_by_id(terminal::INPUT)?.dyn_into().ok()
}
