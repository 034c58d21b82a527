//! The frame of an embed and of a tutorial's dock, made of the parts of `layout`.
//!
//! Invariant: a selection never changes the picture's box.

use leptos::prelude::*;

use super::EmbedContext;
use super::panes::{self, Panes};
use super::tools::tools;
use crate::centre::CentrePanel;
use crate::console::Console;
use crate::derived::{distinct, memo};
use crate::dialogs::Dialogs;
use crate::editor::Editor;
use crate::icons::IconSprite;
use crate::inspector::Inspector;
use crate::layout::{self, DetailsSheet, TerminalRow};
use crate::live::LiveRegion;
use crate::panel::application;
use crate::player::{Player, detour};
use crate::text::t;
use crate::timebar::TimeBar;
use crate::toasts::Toasts;
use crate::widgets::menu::MenuHost;
use crate::widgets::tooltip::TooltipHost;
use crate::workspace::Workspace;
use orrery_i18n::chrome;
use orrery_view::embed::Pane;

/// Renders the `listed` panes, below a `header` that has the page's heading.
pub fn frame(workspace: Workspace, listed: Vec<Pane>, header: Option<AnyView>) -> AnyView {
    let cx = workspace.cx;
    let store = cx.store;
    layout::start(cx.to());
    super::release_focus_on_escape();
    show_first(cx.to(), &listed);
    let is_time_above = listed.first() == Some(&Pane::Time);
    let lists_time = listed.contains(&Pane::Time);
    let panes = Panes::new(cx.to(), listed);
    let has_view = memo(move || panes.places.with(|it| it.has_view()));
    let has_row = memo(move || has_view.get() && panes.has_terminal.get());
    let has_trace = memo(move || store.mode.has_story());
    let has_player = memo(move || store.mode.has_lesson());
    let is_booting = distinct(move || store.clock.with(|clock| clock.booting));
    let heading =
        header.is_none().then(|| view! { <h1 class="unseen">{t(&chrome::APP_NAME)}</h1> });
    let parts = vec![
        heading.into_any(),
        panes::tabs(cx.to(), panes),
        part(has_player, || view! { <div class="page__left"><Player/></div> }.into_any()),
        texts(cx.to(), panes),
        part(has_view, || view! { <div class="page__centre"><CentrePanel/></div> }.into_any()),
        part(memo(move || !has_view.get() && panes.has_terminal.get()), || {
            view! { <div class="embed__console" data-theme="dark"><Console/></div> }.into_any()
        }),
        view! { <div class="page__toasts"><Toasts/></div> }.into_any(),
        part(memo(move || lists_time || has_trace.get() || detour::is_under_way(cx.to())), || {
            view! { <div class="page__time"><TimeBar/></div> }.into_any()
        }),
        tools(workspace),
        part(has_row, || TerminalRow().into_any()),
        MenuHost().into_any(),
    ];
    let front = move || if panes.front.get().is_view() { "view" } else { panes.front.get().slug() };
    view! {
        <IconSprite/>
        <div
            class="page embed"
            id="centre"
            tabindex="-1"
            data-front=front
            data-figure=super::is_figure().then_some("")
            data-left=move || panes.places.with(|it| it.left.map(Pane::slug))
            data-terminal=move || has_row.get().then(|| cx.layout.terminal.get().slug())
            data-time-above=is_time_above.then_some("")
            data-booting=move || is_booting.get().then_some("")
            data-walkthrough=move || has_trace.get().then_some("")
            data-player=move || has_player.get().then_some("")
        >
            {header}
            <main class="page__panels">{parts}</main>
        </div>
        <Dialogs/>
        <TooltipHost/>
        <LiveRegion/>
    }
    .into_any()
}

/// Starts with the first pane. Activity is open if it is listed without the terminal.
fn show_first(cx: EmbedContext, listed: &[Pane]) {
    if listed.contains(&Pane::Activity) && !listed.contains(&Pane::Terminal) {
        cx.layout.shows_activity.set(true);
        cx.layout.open_terminal();
    }
    if let Some(first) = listed.iter().find(|pane| **pane != Pane::Time) {
        panes::show(cx, *first);
    }
}

/// Renders a part for as long as the embed has it.
fn part(is_present: Memo<bool>, render: fn() -> AnyView) -> AnyView {
    (move || is_present.get().then(|| untrack(render))).into_any()
}

/// Renders the editor, Details and the line of problems.
fn texts(cx: EmbedContext, panes: Panes) -> AnyView {
    let places = panes.places;
    // The editor is a download of its own, so an embed without it does not render it.
    let has_editor = memo(move || {
        places.with(|it| it.has(Pane::Yaml)) || cx.store.interactive.with(Option::is_some)
    });
    let is_pinned = memo(move || places.with(|it| it.pins_details()));
    let shows_details = layout::follow_selection(cx.to());
    // A figure's picture needs the room, and its sentence has the gravest problem.
    let is_hidden = memo(move || is_pinned.get() || detour::is_under_way(cx.to()));
    let problems = application::problem_line(is_hidden);
    vec![
        part(has_editor, || view! { <div class="page__editor"><Editor/></div> }.into_any()),
        part(is_pinned, || view! { <div class="embed__details"><Inspector/></div> }.into_any()),
        part(memo(move || shows_details.get() && !is_pinned.get()), || DetailsSheet().into_any()),
        view! { <div class="page__problems">{problems}</div> }.into_any(),
    ]
    .into_any()
}
