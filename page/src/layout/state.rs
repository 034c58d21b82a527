//! The layout's state: the sizes of its parts, and which of them are open.

use leptos::prelude::*;

use crate::console::terminal::INPUT;
use crate::derived::memo;
use crate::dom;
use crate::page::LayoutPanel;
use crate::storage::TAB;
use crate::store::set_if_changed;
use crate::url::UrlParams;
use orrery_view::layout::{LEFT_WIDTH, TERMINAL_HEIGHT, format_settings, is_phone, parse_settings};

/// The name of the settings in the tab's storage.
const STORED: &str = "layout";

/// How much of the right side the terminal takes.
#[derive(Clone, Copy, PartialEq, Eq, Default)]
pub enum TerminalSize {
    /// Only the prompt line.
    #[default]
    Closed,
    Open,
    /// The picture's room too.
    Full,
}

impl TerminalSize {
    const ALL: [Self; 3] = [Self::Closed, Self::Open, Self::Full];

    /// Returns the value of `data-terminal`.
    pub const fn slug(self) -> &'static str {
        match self {
            Self::Closed => "closed",
            Self::Open => "open",
            Self::Full => "full",
        }
    }
}

/// The state of the layout. It holds only handles, so it is cheap to copy.
#[derive(Clone, Copy)]
pub struct LayoutState {
    is_embed: bool,
    /// The panel that was last asked for. Setting it brings that panel into view.
    pub panel: RwSignal<LayoutPanel>,
    /// Whether the activity log is in the terminal's place.
    pub shows_activity: RwSignal<bool>,
    /// Whether the Cluster and App views are tables instead of pictures.
    pub as_table: RwSignal<bool>,
    /// The window's width in pixels.
    pub width: Memo<f64>,
    pub(super) height: Memo<f64>,
    /// Whether tabs choose one of the text, the picture and the terminal.
    pub is_phone: Memo<bool>,
    pub left_width: RwSignal<f64>,
    pub terminal: RwSignal<TerminalSize>,
    /// The height to which the user has dragged the terminal.
    pub(super) dragged_height: RwSignal<Option<f64>>,
    /// The height that the present work needs, which counts until the user drags the terminal.
    pub needed_height: RwSignal<f64>,
    /// Whether Details is to cover the left column.
    pub wants_details: RwSignal<bool>,
    /// Whether Details is to show the application while nothing is selected.
    pub wants_overview: RwSignal<bool>,
    /// Whether a lesson shows its second tab.
    pub wants_editor: RwSignal<bool>,
}

impl LayoutState {
    /// Creates the state. Unless the page is an embed, it is restored and stored on every change.
    pub fn new(params: &UrlParams) -> Self {
        let is_embed = params.embed;
        let window = RwSignal::new(dom::window_size());
        dom::listen("resize", move |_: web_sys::Event| {
            window.set(dom::window_size());
        });
        let stored = TAB.find(STORED).filter(|_| !is_embed).and_then(|text| parse_settings(&text));
        let [left_width, dragged_height, terminal] = stored.unwrap_or([LEFT_WIDTH as u16, 0, 0]);
        let terminal = TerminalSize::ALL.get(usize::from(terminal)).copied();
        let state = Self {
            is_embed,
            panel: RwSignal::new(LayoutPanel::Centre),
            shows_activity: RwSignal::new(false),
            as_table: RwSignal::new(params.table),
            width: memo(move || window.get().0),
            height: memo(move || window.get().1),
            is_phone: memo(move || !is_embed && is_phone(window.get())),
            left_width: RwSignal::new(f64::from(left_width)),
            terminal: RwSignal::new(terminal.unwrap_or_default()),
            dragged_height: RwSignal::new(Some(f64::from(dragged_height)).filter(|it| *it > 0.0)),
            needed_height: RwSignal::new(TERMINAL_HEIGHT),
            wants_details: RwSignal::new(false),
            wants_overview: RwSignal::new(false),
            wants_editor: RwSignal::new(false),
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
    fn settings(self) -> [u16; 3] {
        let dragged_height = self.dragged_height.get().unwrap_or_default();
        [self.left_width.get() as u16, dragged_height as u16, self.terminal.get() as u16]
    }

    /// Opens the terminal, if it is closed.
    pub fn open_terminal(self) {
        if self.terminal.get_untracked() == TerminalSize::Closed {
            self.terminal.set(TerminalSize::Open);
        }
    }

    /// Opens the terminal for work that needs this height, or closes it for `None`.
    pub fn fit_terminal(self, height: Option<f64>) {
        set_if_changed(self.needed_height, height.unwrap_or(TERMINAL_HEIGHT));
        match height {
            Some(_) => self.open_terminal(),
            None => set_if_changed(self.terminal, TerminalSize::Closed),
        }
    }

    /// Shows the terminal and focuses its input.
    pub fn focus_terminal(self) {
        self.panel.set(LayoutPanel::Terminal);
        self.shows_activity.set(false);
        dom::focus_soon(INPUT);
    }

    /// Returns whether the terminal or the editor takes the map's place.
    pub fn shows_one_panel(self) -> bool {
        self.is_embed || self.is_phone.get_untracked()
    }

    /// Uncovers the left column.
    pub fn close_details(self) {
        set_if_changed(self.wants_details, false);
        set_if_changed(self.wants_overview, false);
    }
}
