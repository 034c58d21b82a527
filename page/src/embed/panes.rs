//! The panes that an embed has at present, and the tabs that choose among them.

use leptos::prelude::*;

use super::EmbedContext;
use crate::close_up::end_zoom;
use crate::derived::memo;
use crate::dom;
use crate::page::{Centre, LayoutPanel};
use crate::player::detour;
use crate::text::t;
use orrery_i18n::chrome;
use orrery_ui_model::embed::{Arrangement, COLUMNS_WIDTH_MIN, title};
use orrery_view::embed::Pane;

#[derive(Clone, Copy)]
pub struct Panes {
    pub places: Memo<Arrangement>,
    /// The pane in the picture's place.
    pub front: Memo<Pane>,
    pub has_terminal: Memo<bool>,
}

impl Panes {
    pub fn new(cx: EmbedContext, listed: Vec<Pane>) -> Self {
        let is_console = |pane: Pane| matches!(pane, Pane::Terminal | Pane::Activity);
        let lists_console = listed.iter().copied().any(is_console);
        // A terminal that was asked for stays.
        let has_terminal = Memo::new(move |had: Option<&bool>| {
            had.copied().unwrap_or(lists_console) || cx.mode.has_lesson() || is_console(wanted(cx))
        });
        let places = memo(move || {
            let store = cx.store;
            let has_users = store.traffic.is_on.get() || cx.centre.get() == Centre::App;
            let is_edited = cx.layout.wants_editor.get() || store.editing.with(Option::is_some);
            let is_figure = store.mode.has_lesson() || detour::is_under_way(cx.to());
            let needs = [
                (Pane::App, has_users && listed.contains(&Pane::Map) && !is_figure),
                (Pane::Yaml, is_edited),
                (Pane::Terminal, has_terminal.get()),
                (Pane::Activity, wanted(cx) == Pane::Activity),
            ];
            let needed: Vec<Pane> = needs.iter().filter(|it| it.1).map(|it| it.0).collect();
            let has_column = cx.layout.width.get() >= COLUMNS_WIDTH_MIN && !store.mode.has_lesson();
            Arrangement::new(&listed, &needed, has_column)
        });
        let front = Memo::new(move |before: Option<&Pane>| {
            let places = places.get();
            let recent = [wanted(cx)].into_iter().chain(before.copied());
            let mut candidates = recent.chain(places.tabs.iter().copied());
            let found = candidates.find(|pane| places.can_be_in_front(*pane));
            found.filter(|pane| !pane.is_view()).unwrap_or_else(|| pane_of(cx.centre.get()))
        });
        Self { places, front, has_terminal }
    }
}

/// Renders the tabs, if there is a choice.
pub fn tabs(cx: EmbedContext, panes: Panes) -> AnyView {
    let tabs = memo(move || panes.places.get().tabs);
    let tab = move |pane: Pane| {
        let choose = move |_| {
            cx.layout.close_details();
            show(cx, pane);
            // A phone's keyboard would cover the output.
            if pane == Pane::Terminal && !dom::media("(pointer: coarse)") {
                cx.layout.focus_terminal();
            }
        };
        view! {
            <button
                type="button"
                class="header__view"
                aria-current=move || (panes.front.get() == pane).then_some("true")
                on:click=choose
            >
                {t(title(pane))}
            </button>
        }
    };
    view! {
        <Show when=move || { tabs.with(Vec::len) > 1 }>
            <nav class="embed__tabs" aria-label=t(&chrome::PANELS)>
                {move || tabs.get().into_iter().map(tab).collect_view()}
            </nav>
        </Show>
    }
    .into_any()
}

pub const fn pane_of(centre: Centre) -> Pane {
    match centre {
        Centre::App => Pane::App,
        Centre::Map => Pane::Map,
        Centre::Network => Pane::Network,
        Centre::Raft => Pane::Raft,
        Centre::Objects => Pane::Objects,
    }
}

/// Returns the pane that was last asked for.
fn wanted(cx: EmbedContext) -> Pane {
    match cx.layout.panel.get() {
        LayoutPanel::Editor => Pane::Yaml,
        LayoutPanel::Terminal => Pane::Terminal,
        LayoutPanel::Activity => Pane::Activity,
        LayoutPanel::Inspector => Pane::Inspector,
        LayoutPanel::Centre => pane_of(cx.centre.get()),
    }
}

/// Brings a pane into view.
pub fn show(cx: EmbedContext, pane: Pane) {
    let centre = Centre::ALL.into_iter().find(|centre| pane_of(*centre) == pane);
    if let Some(centre) = centre.filter(|centre| *centre != cx.centre.get_untracked()) {
        end_zoom(cx.to());
        cx.centre.set(centre);
    }
    match pane {
        Pane::Inspector => cx.show_details(),
        Pane::Yaml => cx.layout.panel.set(LayoutPanel::Editor),
        Pane::Terminal => cx.layout.panel.set(LayoutPanel::Terminal),
        Pane::Activity => cx.layout.panel.set(LayoutPanel::Activity),
        _ => {
            cx.layout.close_details();
            cx.layout.panel.set(LayoutPanel::Centre);
        }
    }
}
