//! Page layout: the text on the left; the caption, the picture, the time bar and the terminal on
//! the right. A phone shows one part at a time.
//!
//! Invariant: a selection never changes the picture's box.

mod details;
mod left;
mod panel_bar;
mod state;
mod terminal;

use leptos::prelude::*;

use super::centre::CentrePanel;
use super::derived::{distinct, memo};
use super::dialogs::Dialogs;
use super::dom;
use super::header::Header;
use super::icons::IconSprite;
use super::learn::Learn;
use super::live::LiveRegion;
use super::page::{Centre, LayoutPanel};
use super::panel::application;
use super::text::t;
use super::timebar::TimeBar;
use super::toasts::Toasts;
use super::widgets::menu::MenuHost;
use super::widgets::tooltip::TooltipHost;
use crate::context::{context, feature_context};
use left::LeftColumn;
use orrery_i18n::chrome;
use panel_bar::{FirstApply, PanelBar};

pub use details::{DetailsSheet, follow_selection};
pub use state::{LayoutState, TerminalSize};
pub use terminal::TerminalRow;

feature_context! {
    LayoutContext {
        editor: crate::editor::EditorState,
        engine: crate::engine::Engine,
        learn: crate::learn::LearnState,
        map: crate::map::MapState,
        workspace: crate::workspace::WorkspaceState,
    }
}

/// Starts what the page and an embed have in common.
pub fn start(cx: LayoutContext) {
    application::provide(cx.to());
    crate::console::apply_output::show_map_after_apply(cx.to());
    crate::keys::listen(cx.to());
    reveal_panel(cx);
}

/// Opens or uncovers each panel that is asked for.
fn reveal_panel(cx: LayoutContext) {
    let layout = cx.layout;
    Effect::new(move |before: Option<()>| match cx.layout.panel.get() {
        LayoutPanel::Editor => {
            layout.close_details();
            // A phone's first tab leads back to a tutorial's text.
            let keeps_tab = untrack(|| layout.is_phone.get() && cx.store.tutorial.is_reading());
            if !keeps_tab {
                layout.wants_editor.set(true);
            }
            untrack(|| cx.end_comparison());
        }
        LayoutPanel::Terminal | LayoutPanel::Activity => layout.open_terminal(),
        LayoutPanel::Inspector => layout.wants_details.set(true),
        LayoutPanel::Centre => {
            if before.is_some() && layout.terminal.get_untracked() == TerminalSize::Full {
                layout.terminal.set(TerminalSize::Open);
            }
        }
    });
}

/// The full (not embedded) page.
#[component]
pub fn Layout() -> impl IntoView {
    let cx: LayoutContext = context();
    start(cx);
    crate::story::open_details_afterwards(cx.to());
    let layout = cx.layout;
    let store = cx.store;
    let has_walkthrough = memo(move || store.mode.has_story());
    let has_player = memo(move || store.mode.has_lesson());
    let shows_details = details::follow_selection(cx);
    let flag = |on: Signal<bool>| move || on.get().then_some("");
    let booting = distinct(move || store.clock.with(|clock| clock.booting));
    let is_comparing =
        memo(move || store.comparison.with(Option::is_some) && cx.centre.get() != Centre::Raft);
    view! {
        <IconSprite/>
        <SkipLink/>
        <div
            class="page"
            data-layout=move || if layout.is_phone.get() { "single" } else { "wide" }
            data-panel=move || cx.layout.panel.get().slug()
            data-terminal=move || terminal::size(layout).slug()
            data-booting=flag(booting.into())
            data-preview=flag(cx.engine.shows_recording.into())
            data-view=move || cx.centre.get().slug()
            data-walkthrough=flag(has_walkthrough.into())
            data-player=flag(has_player.into())
            data-reading=flag(Signal::derive(move || store.tutorial.is_reading()))
            data-learn=flag(cx.learn.is_open.into())
            data-comparing=flag(is_comparing.into())
            style=move || format!("--left-w:{}px", left::width(layout))
        >
            <Header/>
            <main class="page__panels">
                <Show when=move || cx.learn.is_open.get()><Learn/></Show>
                <LeftColumn has_player=has_player is_covered=shows_details/>
                <Show when=move || shows_details.get()><DetailsSheet/></Show>
                {left::divider(layout)}
                <div class="page__centre" id="centre" tabindex="-1"><CentrePanel/></div>
                <div class="page__toasts"><Toasts/></div>
                <div class="page__time"><TimeBar/><FirstApply/></div>
                <TerminalRow/>
                <MenuHost/>
            </main>
            <Show when=move || layout.is_phone.get()><PanelBar/></Show>
        </div>
        <Dialogs/>
        <TooltipHost/>
        <LiveRegion/>
    }
}

/// A skip link that takes keyboard users straight to the cluster map.
#[component]
fn SkipLink() -> impl IntoView {
    let cx: LayoutContext = context();
    let go = move |event: web_sys::MouseEvent| {
        event.prevent_default();
        cx.layout.panel.set(LayoutPanel::Centre);
        dom::focus("centre");
        if let Some(key) = cx.map.focus.get_untracked() {
            dom::focus(&key.dom_id());
        }
    };
    view! { <a class="skip" href="#centre" on:click=go>{t(&chrome::SKIP_TO_MAP)}</a> }
}
