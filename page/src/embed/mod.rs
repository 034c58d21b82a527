//! Embedded mode: shows the panes listed in `view=`, side by side if they all fit, otherwise one at
//! a time.
//!
//! Invariant: until the user clicks it, the embed captures no focus, keys or wheel events from the
//! host page (`style/embed.css`). Escape releases them again.

pub mod api;
pub mod chrome;
mod dock;
mod page_keys;
mod side_panel;

use leptos::prelude::*;

use crate::centre::CentrePanel;
use crate::console::Console;
use crate::derived::{distinct, memo};
use crate::dialogs::Dialogs;
use crate::dom;
use crate::editor::Editor;
use crate::icons::{Icon, IconSprite};
use crate::inspector::Inspector;
use crate::live::LiveRegion;
use crate::page::{Centre, LayoutPanel, Page, page};
use crate::panel::application;
use crate::text::t;
use crate::timebar::TimeBar;
use crate::url;
use crate::widgets::menu::MenuHost;
use crate::widgets::toast::Toasts;
use crate::widgets::tooltip::TooltipHost;
use crate::workspace::Workspace;
use chrome::OpenFull;
use orrery_i18n::Lang;
use orrery_ui_model::intent::Intent;
use orrery_view::embed::Pane;
use side_panel::SidePanel;

/// Starts the embed API and renders the embed.
pub fn embed(workspace: Workspace) -> AnyView {
    dom::remove("shell");
    if url::param("tutorial") == "1" {
        return crate::tutorial::start(workspace);
    }
    api::start(workspace, None);
    if url::param("play") == "1" {
        workspace.page.send(Intent::Play);
    }
    view! { <Embed workspace=workspace/> }.into_any()
}

#[component]
fn Embed(workspace: Workspace) -> impl IntoView {
    let page = page();
    let panes = Pane::parse(&url::param("view"));
    let time_above = panes[0] == Pane::Time;
    let has_time = panes.contains(&Pane::Time);
    let panes: Vec<Pane> = panes.into_iter().filter(|pane| *pane != Pane::Time).collect();
    show(page, panes[0]);
    let has_walkthrough = memo(move || page.store.has_trace());
    // A walkthrough's text stands beside the other panes, so it is never a tab of its own.
    let is_aside = {
        let has_others = panes != [Pane::Inspector];
        memo(move || has_others && has_walkthrough.get() && !page.store.has_lesson())
    };
    let shown = shown_pane(page, panes.clone(), is_aside);
    application::provide(page);
    // The embed is too low for the line beside any details.
    let shows_details = memo(move || {
        page.layout.wants_overview.get()
            || page.selected.with(Option::is_some)
            || shown.get() == Pane::Inspector
    });
    let panels = panels_of(&panes);
    // Panes that share a panel can only be switched with the pane bar.
    let columns = if panels.len() < panes.len() { 0 } else { panels.len() };
    let booting = distinct(move || page.store.clock.with(|clock| clock.booting));

    let is_small = move || page.layout.width.get() < 1180.0;
    let (has_player, own) = (memo(move || page.store.has_lesson()), panes.clone());
    release_focus_on_escape();
    crate::keys::listen(page);
    let time = move || has_time.then(|| view! { <TimeBar/> });
    view! {
        <IconSprite/>
        <div
            class="embed"
            id="stage"
            tabindex="-1"
            data-booting=move || booting.get().then_some("")
            data-walkthrough=move || has_walkthrough.get().then_some("")
            data-player=move || has_player.get().then_some("")
            data-steps=move || page.store.by_steps.get().then_some("")
            data-compact-time=move || is_small().then_some("")
            data-columns=columns.to_string()
        >
            {time_above.then(time)}
            {(panes.len() > 1).then(|| view! { <PaneBar panes=panes.clone() shown=shown/> })}
            <main class="embed__main">
                <h1 class="unseen">{t(Lang::app_name)}</h1>
                <div class="embed__places">
                    {panels.into_iter().map(|panel| view! {
                        <div
                            class="embed__place"
                            data-panel=panel.slug()
                            data-shown=move || (panel_of(shown.get()) == panel).then_some("")
                        >
                            {panel_content(panel, &panes, is_aside)}
                        </div>
                    }).collect_view()}
                </div>
                <SidePanel panes=panes.clone() is_aside=is_aside/>
                <MenuHost/>
            </main>
            {application::problem_line(shows_details)}
            <Toasts/>
            {move || has_player.get().then(|| view! { <dock::Dock panes=own.clone()/> })}
            <div class="embed__foot">
                {(!time_above).then(time)}
                <OpenFull workspace=workspace/>
            </div>
        </div>
        <Dialogs/>
        <TooltipHost/>
        <LiveRegion/>
    }
}

/// Returns the panels that display `panes`, each once.
fn panels_of(panes: &[Pane]) -> Vec<LayoutPanel> {
    let mut panels = Vec::new();
    for panel in panes.iter().map(|pane| panel_of(*pane)) {
        if !panels.contains(&panel) {
            panels.push(panel);
        }
    }
    panels
}

/// Returns a memo of the visible one of `panes`.
fn shown_pane(page: Page, panes: Vec<Pane>, is_aside: Memo<bool>) -> Memo<Pane> {
    Memo::new(move |before: Option<&Pane>| {
        let wanted = [current_pane(page)].into_iter().chain(before.copied()).chain(panes.clone());
        let is_tab = |pane: &Pane| *pane != Pane::Inspector || !is_aside.get();
        wanted.filter(is_tab).find(|pane| panes.contains(pane)).unwrap_or(panes[0])
    })
}

/// Renders the contents of a panel.
fn panel_content(panel: LayoutPanel, panes: &[Pane], is_aside: Memo<bool>) -> AnyView {
    let page = page();
    match panel {
        LayoutPanel::Stage => view! { <CentrePanel/> }.into_any(),
        LayoutPanel::Editor => view! { <Editor/> }.into_any(),
        LayoutPanel::Inspector => (move || (!is_aside.get()).then(Inspector)).into_any(),
        LayoutPanel::Terminal | LayoutPanel::Activity => {
            let first = panes.iter().find(|pane| panel_of(**pane) == LayoutPanel::Terminal);
            page.console.set(first.map_or("terminal", |pane| pane.slug()));
            view! { <Console/> }.into_any()
        }
    }
}

/// The pane switcher, shown when the panes do not all fit.
#[component]
fn PaneBar(
    panes: Vec<Pane>,
    /// The visible pane.
    shown: Memo<Pane>,
    /// Whether no pane is in view.
    #[prop(optional, into)]
    is_closed: Signal<bool>,
    /// Whether choosing the visible pane closes it.
    #[prop(optional)]
    can_close: bool,
) -> impl IntoView {
    let page = page();
    let choose = move |pane: Pane| match can_close && untrack(|| current_pane(page)) == pane {
        true => page.panel.set(LayoutPanel::Stage),
        false => switch_to(page, pane),
    };
    let item = move |pane: Pane| {
        let (icon, label): (_, fn(Lang) -> &'static str) = match pane {
            Pane::App => ("app", orrery_i18n::app::title),
            Pane::Placement => ("map", Lang::view_placement),
            Pane::Network => ("network", Lang::view_network),
            Pane::Raft => ("crown", Lang::view_raft),
            Pane::Objects => ("tree", Lang::view_objects),
            Pane::Yaml => ("file", Lang::panel_editor),
            Pane::Terminal => ("terminal", Lang::panel_terminal),
            Pane::Activity => ("record", Lang::panel_record),
            Pane::Inspector | Pane::Time => ("inspect", Lang::panel_inspector),
        };
        view! {
            <button
                type="button"
                class="embed__choice"
                data-pane=pane.slug()
                aria-current=move || (shown.get() == pane && !is_closed.get()).then_some("true")
                on:click=move |_| choose(pane)
            >
                <Icon name=icon/>
                <span>{t(label)}</span>
            </button>
        }
    };
    view! {
        <nav class="embed__bar" aria-label=t(Lang::panels)>
            {panes.into_iter().map(item).collect_view()}
        </nav>
    }
}

/// Returns the panel that displays `pane`.
const fn panel_of(pane: Pane) -> LayoutPanel {
    match pane {
        Pane::App | Pane::Placement | Pane::Network | Pane::Raft | Pane::Objects | Pane::Time => {
            LayoutPanel::Stage
        }
        Pane::Yaml => LayoutPanel::Editor,
        Pane::Terminal | Pane::Activity => LayoutPanel::Terminal,
        Pane::Inspector => LayoutPanel::Inspector,
    }
}

/// Returns the pane that matches the page's current panel and view.
fn current_pane(page: Page) -> Pane {
    match (page.panel.get(), page.centre.get()) {
        (LayoutPanel::Editor, _) => Pane::Yaml,
        (LayoutPanel::Terminal, _) => Pane::Terminal,
        (LayoutPanel::Activity, _) => Pane::Activity,
        (LayoutPanel::Inspector, _) => Pane::Inspector,
        (LayoutPanel::Stage, Centre::App) => Pane::App,
        (LayoutPanel::Stage, Centre::Cluster) => Pane::Placement,
        (LayoutPanel::Stage, Centre::Network) => Pane::Network,
        (LayoutPanel::Stage, Centre::Raft) => Pane::Raft,
        (LayoutPanel::Stage, Centre::Objects) => Pane::Objects,
    }
}

/// Shows the pane that the user has chosen, ready for use.
fn switch_to(page: Page, pane: Pane) {
    // In a narrow frame, the details of the selection cover every pane.
    let is_covered = dom::media("(max-width: 559px)") && !untrack(|| page.store.is_guided());
    if is_covered && pane != Pane::Inspector && page.selected.with_untracked(Option::is_some) {
        page.send(Intent::Select(None));
    }
    page.layout.wants_overview.set(false);
    show(page, pane);
    // A phone's keyboard would cover the output.
    if pane == Pane::Terminal && !dom::media("(pointer: coarse)") {
        page.focus_terminal();
    }
}

/// Brings a pane into view.
pub fn show(page: Page, pane: Pane) {
    let centre = match pane {
        Pane::App => Some(Centre::App),
        Pane::Placement => Some(Centre::Cluster),
        Pane::Network => Some(Centre::Network),
        Pane::Raft => Some(Centre::Raft),
        Pane::Objects => Some(Centre::Objects),
        _ => None,
    };
    if let Some(centre) = centre {
        if centre != page.centre.get_untracked() {
            page.end_zoom();
        }
        page.centre.set(centre);
    }
    page.panel.set(if pane == Pane::Activity { LayoutPanel::Activity } else { panel_of(pane) });
}

pub fn release_focus_on_escape() {
    let escape = window_event_listener(leptos::ev::keydown, |event| {
        if event.key() == "Escape" && !event.default_prevented() {
            release_focus();
        }
    });
    on_cleanup(move || escape.remove());
}

/// Returns the keyboard focus to the host page.
pub fn release_focus() {
    if let Some(element) = document().active_element() {
        let _ = dom::call(&element, "blur", &[]);
    }
    if let Ok(Some(parent)) = window().parent() {
        // `focus()` is allowed even on a cross-origin window.
        let _ = parent.focus();
    }
}
