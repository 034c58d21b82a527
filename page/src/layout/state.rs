//! The layout's state: the mode, the panels' sizes, and which panels are visible.

use leptos::prelude::*;

use crate::derived::memo;
use crate::dom;
use crate::page::LayoutPanel;
use crate::storage::TAB;
use crate::store::ViewStore;
use orrery_view::layout::{LayoutMode, format_settings, parse_settings};

/// The name of the settings in the tab's storage.
const STORED: &str = "layout";
/// The smallest default height of the dock, which holds 12 lines of output above the prompt.
const DOCK_HEIGHT: f64 = 256.0;
/// The default height of the console in the left column.
pub const CONSOLE_HEIGHT: f64 = 248.0;

/// The state of the layout. It holds only handles, so it is cheap to copy.
#[derive(Clone, Copy)]
pub struct LayoutState {
    pub mode: Memo<LayoutMode>,
    /// The window's width in pixels.
    pub width: Memo<f64>,
    /// Whether a wide window shows the dock instead of the columns.
    pub prefers_dock: RwSignal<bool>,
    /// Whether the dock fills the window.
    pub is_maximized: RwSignal<bool>,
    /// Whether the left column is shown.
    pub left_open: RwSignal<bool>,
    /// Whether the user has asked for the left column, so that it no longer yields to the App view.
    pub keeps_left: RwSignal<bool>,
    /// Whether the right column may be shown.
    pub right_open: RwSignal<bool>,
    /// Whether the user has asked for the application's overview where it has no room of its own.
    pub wants_overview: RwSignal<bool>,
    /// Whether the Raft view, which otherwise takes the whole width, has the terminal beside it.
    pub raft_terminal: RwSignal<bool>,
    pub left_width: RwSignal<f64>,
    pub right_width: RwSignal<f64>,
    pub console_height: RwSignal<f64>,
    pub dock_height: RwSignal<f64>,
    /// The dock's last tab other than the inspector.
    pub dock_tab: RwSignal<LayoutPanel>,
    /// Whether the settings come from before a reload.
    pub is_restored: bool,
}

impl LayoutState {
    /// Creates the state. Unless the page is an embed, it is restored and stored on every change.
    pub fn new(is_embed: bool, store: ViewStore) -> Self {
        let window = RwSignal::new(dom::window_size());
        let resize = window_event_listener_untyped("resize", move |_| {
            window.set(dom::window_size());
        });
        on_cleanup(move || resize.remove());
        let stored = TAB.find(STORED).filter(|_| !is_embed);
        let stored = stored.and_then(|text| parse_settings(&text));
        let defaults = [0, 0, 1, 1, 0, 392, 344, CONSOLE_HEIGHT as u16, dock_height() as u16, 2];
        let settings = stored.unwrap_or(defaults);
        let switch = |at: usize| RwSignal::new(settings[at] == 1);
        let size = |at: usize| RwSignal::new(f64::from(settings[at]));
        let prefers_dock = switch(0);
        let has_player = memo(move || store.has_lesson());
        let tab = LayoutPanel::ALL.get(usize::from(settings[9])).copied();
        let state = Self {
            mode: memo(move || {
                LayoutMode::choose(window.get(), prefers_dock.get() || has_player.get())
            }),
            width: memo(move || window.get().0),
            prefers_dock,
            is_maximized: switch(1),
            left_open: switch(2),
            keeps_left: RwSignal::new(false),
            right_open: switch(3),
            wants_overview: RwSignal::new(false),
            raft_terminal: switch(4),
            left_width: size(5),
            right_width: size(6),
            console_height: size(7),
            dock_height: size(8),
            dock_tab: RwSignal::new(tab.unwrap_or(LayoutPanel::Editor)),
            is_restored: stored.is_some(),
        };
        if !is_embed {
            Effect::new(move |before: Option<()>| {
                let settings = format_settings(&state.settings());
                if before.is_some() {
                    TAB.put(STORED, &settings);
                }
            });
        }
        state
    }

    /// Returns the settings in their stored order.
    fn settings(self) -> Vec<u16> {
        let switches = [
            self.prefers_dock,
            self.is_maximized,
            self.left_open,
            self.right_open,
            self.raft_terminal,
        ];
        let sizes = [self.left_width, self.right_width, self.console_height, self.dock_height];
        let tab = self.dock_tab.get();
        let tab = LayoutPanel::ALL.iter().position(|panel| *panel == tab).unwrap_or_default();
        let switches = switches.map(|on| u16::from(on.get()));
        [&switches[..], &sizes.map(|size| size.get() as u16), &[tab as u16]].concat()
    }

    /// Returns whether the panels share a place, so that only the chosen one is visible.
    pub fn has_tabs(self) -> bool {
        self.mode.get_untracked() != LayoutMode::Columns
    }
}

/// Returns the default height of the dock in this window.
pub fn dock_height() -> f64 {
    DOCK_HEIGHT.max(dom::window_size().1 * 0.3)
}
