//! Bringing a panel into view and giving it the keyboard focus, in any layout.

use leptos::prelude::*;

use crate::console::terminal;
use crate::dom;
use crate::page::{Centre, LayoutPanel, Page};
use orrery_view::editor::Caret;
use orrery_view::layout::LayoutMode;

impl Page {
    /// Shows the editor and puts its cursor at `at`.
    pub fn focus_editor(self, at: Caret) {
        self.show_left(LayoutPanel::Editor);
        // A hidden element cannot take the focus, and the panel appears only after this call.
        request_animation_frame(move || _ = self.reveal.try_set(Some(at)));
    }

    /// Shows the terminal and focuses its input.
    pub fn focus_terminal(self) {
        self.show_left(LayoutPanel::Terminal);
        self.console.set("terminal");
        dom::focus_soon(terminal::INPUT);
    }

    /// Returns whether the terminal or the editor takes the map's place.
    pub fn shows_one_panel(self) -> bool {
        self.embed || self.layout.mode.get_untracked() == LayoutMode::Single
    }

    /// Shows or hides the terminal beside the Raft view.
    pub fn toggle_raft_terminal(self) {
        match self.layout.raft_terminal.get_untracked() {
            true => self.layout.raft_terminal.set(false),
            false => self.focus_terminal(),
        }
    }

    /// Shows a panel that the columns have at the left.
    pub fn show_left(self, panel: LayoutPanel) {
        match (self.centre.get_untracked(), panel) {
            (Centre::Raft, LayoutPanel::Terminal) => self.layout.raft_terminal.set(true),
            // Beside the Raft view, the column has no editor.
            (Centre::Raft, _) if !self.layout.has_tabs() && !self.embed => {
                self.show_view(Centre::Cluster)
            }
            (Centre::App, _) => self.layout.keeps_left.set(true),
            _ => {}
        }
        crate::store::set_if_changed(self.layout.left_open, true);
        self.panel.set(panel);
    }

    /// Changes to the dock for work on a machine. A layout that a reload restored is kept until the
    /// user acts.
    pub fn switch_to_dock(self) {
        let has_acted = self.change_count.get_untracked() > 0;
        let has_dock = self.store.has_player();
        if self.embed || has_dock || self.layout.is_restored && !has_acted {
            return;
        }
        self.layout.prefers_dock.set(true);
        if self.store.editing.with_untracked(Option::is_none) {
            self.layout.dock_tab.set(LayoutPanel::Terminal);
            if self.layout.mode.get_untracked() == orrery_view::layout::LayoutMode::Dock {
                self.panel.set(LayoutPanel::Terminal);
            }
        }
    }
}
