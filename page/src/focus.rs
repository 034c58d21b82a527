//! Bringing a panel into view and giving it the keyboard focus, in any layout.

use leptos::prelude::*;

use crate::console::terminal;
use crate::dom;
use crate::page::{Centre, LayoutPanel, Page};
use orrery_view::editor::Caret;
use orrery_view::subject::Subject;

impl Page {
    /// Shows the editor and puts its cursor at `at`.
    pub fn focus_editor(self, at: Caret) {
        self.show_panel(LayoutPanel::Editor);
        // A hidden element cannot take the focus, and the panel appears only after this call.
        request_animation_frame(move || _ = self.reveal.try_set(Some(at)));
    }

    /// Shows the terminal and focuses its input.
    pub fn focus_terminal(self) {
        self.show_panel(LayoutPanel::Terminal);
        self.console.set("terminal");
        dom::focus_soon(terminal::INPUT);
    }

    /// Returns whether the terminal or the editor takes the map's place.
    pub fn shows_one_panel(self) -> bool {
        self.embed || self.layout.is_phone.get_untracked()
    }

    /// Brings a panel into view. The Raft view has no editor, so it gives way to the cluster.
    pub fn show_panel(self, panel: LayoutPanel) {
        let is_raft = untrack(|| self.centre.get() == Centre::Raft && !self.store.has_lesson());
        if panel == LayoutPanel::Editor && is_raft && !self.embed {
            self.show_view(Centre::Cluster);
        }
        self.panel.set(panel);
    }

    /// Opens Details on the selection, or on the application if there is none.
    pub fn show_details(self) {
        let is_overview = self.selected.get_untracked().is_none_or(|it| it == Subject::Script);
        self.layout.wants_overview.set(is_overview);
        self.layout.wants_details.set(true);
        self.panel.set(LayoutPanel::Inspector);
    }
}
