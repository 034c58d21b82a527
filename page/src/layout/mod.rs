//! Page layout: three columns, a dock below the map, or one panel at a time. Every panel is always
//! rendered; the stylesheet decides which are visible.

mod panel_bar;
mod state;
mod welcome;

use leptos::prelude::*;

use super::centre::CentrePanel;
use super::console::Console;
use super::derived::{distinct, memo};
use super::dialogs::Dialogs;
use super::dom;
use super::editor::Editor;
use super::header::Header;
use super::icons::IconSprite;
use super::inspector::Inspector;
use super::learn::Learn;
use super::live::LiveRegion;
use super::page::{Centre, LayoutPanel, Page, page};
use super::panel::application::{self, application, problem_line};
use super::player::Player;
use super::text::t;
use super::timebar::TimeBar;
use super::widgets::Split;
use super::widgets::menu::MenuHost;
use super::widgets::split::Axis;
use super::widgets::toast::Toasts;
use super::widgets::tooltip::TooltipHost;
use orrery_i18n::Lang;
use orrery_view::app::geometry::Form;
use orrery_view::layout::LayoutMode;
use orrery_view::subject::Subject;
use panel_bar::PanelBar;
use welcome::{Welcome, WelcomeLink};

pub use state::LayoutState;

/// The window width from which a walkthrough has a column beside the map and the dock.
const SIDE_WIDTH: f64 = 1000.0;

/// The full (not embedded) page.
#[component]
pub fn Layout() -> impl IntoView {
    application::provide(page());
    crate::console::apply_output::show_map_after_apply(page());
    let visible = Visibility::new(page());
    crate::keys::listen(page());
    view! {
        <IconSprite/>
        <SkipLink/>
        <Show when=move || visible.is_empty.get() && !visible.has_started.get()>
            <WelcomeLink/>
        </Show>
        <Panels visible=visible/>
        <Dialogs/>
        <TooltipHost/>
        <LiveRegion/>
    }
}

/// What the layout shows, derived from the page's state.
#[derive(Clone, Copy)]
struct Visibility {
    has_walkthrough: Memo<bool>,
    has_player: Memo<bool>,
    /// Whether a walkthrough has a column beside the map and the dock.
    has_side: Memo<bool>,
    /// Whether the user has run a command.
    has_started: Memo<bool>,
    /// Whether the welcome stands in for the inspector.
    is_empty: Memo<bool>,
    shows_left: Memo<bool>,
    shows_right: Memo<bool>,
}

impl Visibility {
    fn new(page: Page) -> Self {
        let (layout, store) = (page.layout, page.store);
        let has_walkthrough = memo(move || store.has_trace());
        let has_player = memo(move || store.has_lesson());
        let has_side = memo(move || {
            layout.mode.get() == LayoutMode::Dock
                && has_walkthrough.get()
                && !has_player.get()
                && layout.width.get() >= SIDE_WIDTH
        });
        let has_started =
            memo(move || store.shells.has_lines() || page.queued.with(|it| !it.is_empty()));
        let is_raft = memo(move || page.centre.get() == Centre::Raft);
        let has_details = memo(move || store.inspector.with(Option::is_some));
        // Someone who opens a link has already chosen how to start.
        let has_link = crate::url::document().is_some();
        let is_opening = memo(move || has_link && store.clock.with(|clock| clock.booting));
        let has_application = application().exists;
        let is_empty = memo(move || {
            !has_details.get()
                && !has_application.get()
                && !is_raft.get()
                && !has_player.get()
                && !is_opening.get()
        });
        // Where the App view's full form does not fit between the columns, they take turns.
        let has_one_column = memo(move || {
            let room = layout.width.get() - layout.left_width.get() - layout.right_width.get();
            page.centre.get() == Centre::App && Form::choose(room, false) != Form::Full
        });
        let shows_right = memo(move || {
            let needs_details =
                is_raft.get() || has_one_column.get() && !layout.wants_overview.get();
            layout.right_open.get() && (!needs_details || has_details.get())
        });
        let shows_left = memo(move || {
            let yields = has_one_column.get() && shows_right.get() && !layout.keeps_left.get();
            match is_raft.get() {
                true => layout.raft_terminal.get(),
                false => layout.left_open.get() && !yields,
            }
        });
        Self {
            has_walkthrough,
            has_player,
            has_side,
            has_started,
            is_empty,
            shows_left,
            shows_right,
        }
    }
}

#[component]
fn Panels(visible: Visibility) -> impl IntoView {
    let page = page();
    let (layout, store) = (page.layout, page.store);
    let Visibility {
        has_walkthrough,
        has_player,
        has_side,
        has_started,
        is_empty,
        shows_left,
        shows_right,
    } = visible;
    let shown = shown_panel(page, has_side);
    let dock = memo(move || dock_form(page));
    let greets = move || {
        let is_hidden = layout.mode.get() != LayoutMode::Columns;
        is_hidden && is_empty.get() && !has_started.get() && shown.get() != LayoutPanel::Inspector
    };
    let shows_details = memo(move || match layout.mode.get() {
        _ if page.learn.get() => true,
        LayoutMode::Columns => shows_right.get(),
        _ => has_side.get() || shown.get() == LayoutPanel::Inspector,
    });
    let flag = |on: Signal<bool>| move || on.get().then_some("");
    let booting = distinct(move || store.clock.with(|clock| clock.booting));
    let is_comparing =
        memo(move || store.comparison.with(Option::is_some) && page.centre.get() != Centre::Raft);
    let is_editing = memo(move || store.editing.with(Option::is_some));
    view! {
        <div
            class="page"
            class:page--no-left=move || !shows_left.get()
            class:page--no-right=move || !shows_right.get()
            data-layout=move || layout.mode.get().slug()
            data-panel=move || shown.get().slug()
            data-booting=flag(booting.into())
            data-preview=flag(page.shows_preview.into())
            data-view=move || page.centre.get().slug()
            data-dock=dock
            data-walkthrough=flag(has_walkthrough.into())
            data-player=flag(has_player.into())
            data-learn=flag(page.learn.into())
            data-side=flag(has_side.into())
            data-steps=move || (store.by_steps.get() && !has_player.get()).then_some("")
            data-comparing=flag(is_comparing.into())
            data-editing=flag(is_editing.into())
            data-maximized=flag(layout.is_maximized.into())
            data-compact-time=flag(Signal::derive(move || layout.mode.get() != LayoutMode::Columns))
            style=move || sizes(layout, shows_left.get(), shows_right.get())
        >
            <Header shows_left=shows_left shows_right=shows_right/>
            <PanelBar shown=shown is_closed=memo(move || dock.get() == Some("closed"))/>
            <main class="page__panels">
                <Show when=move || page.learn.get()><Learn/></Show>
                <Show when=move || has_player.get()><Player/></Show>
                <LeftColumn/>
                <StageColumn/>
                <div class="page__below">
                    <Show when=greets><Welcome name="greeting"/></Show>
                    {problem_line(shows_details)}
                    <Toasts/>
                </div>
                <section class="page__right" aria-label=t(Lang::inspector)>
                    <Show when=move || is_empty.get()><Welcome name="welcome"/></Show>
                    <Inspector/>
                </section>
                <MenuHost/>
            </main>
            <TimeBar/>
        </div>
    }
}

/// Returns how the dock gives its room to the picture until the user opens one of its tabs: it is
/// `closed`, or just high enough for the `output` of a lesson's step, or higher if that is `cited`.
fn dock_form(page: Page) -> Option<&'static str> {
    if page.layout.mode.get() != LayoutMode::Dock
        || page.panel.get() != LayoutPanel::Stage
        || page.layout.is_maximized.get()
    {
        return None;
    }
    match page.store.lesson.get() {
        Some(lesson) if lesson.step.shows.iter().any(|it| it == "files") => None,
        Some(lesson) if !lesson.step.focus.output.is_empty() => Some("cited"),
        Some(lesson) if lesson.step.has_commands && !page.store.is_large.get() => Some("output"),
        Some(_) => Some("closed"),
        None => (page.centre.get() == Centre::Raft).then_some("closed"),
    }
}

/// Returns the CSS variables of the panels' sizes.
fn sizes(layout: LayoutState, shows_left: bool, shows_right: bool) -> String {
    format!(
        "--left-w:{}px;--right-w:{}px;--console-h:{}px;--dock-h:{}px",
        if shows_left { layout.left_width.get() } else { 0.0 },
        if shows_right { layout.right_width.get() } else { 0.0 },
        layout.console_height.get(),
        layout.dock_height.get(),
    )
}

/// Returns the visible one of the panels that share a place. The dock returns to its last tab when
/// the inspector empties or moves to the side.
fn shown_panel(page: Page, has_side: Memo<bool>) -> Memo<LayoutPanel> {
    let layout = page.layout;
    let is_dock = move || layout.mode.get() == LayoutMode::Dock;
    Effect::new(move || match page.panel.get() {
        LayoutPanel::Stage | LayoutPanel::Inspector => {}
        panel => layout.dock_tab.set(panel),
    });
    Effect::new(move |before: Option<bool>| {
        let is_selected = page.selected.get().is_some_and(|it| it != Subject::Script);
        let is_closed = !is_selected && !layout.wants_overview.get_untracked();
        let is_done = before == Some(true) && is_closed || has_side.get();
        if is_done && is_dock() && page.panel.get() == LayoutPanel::Inspector {
            page.panel.set(layout.dock_tab.get_untracked());
        }
        is_selected
    });
    let shown = memo(move || match page.panel.get() {
        LayoutPanel::Stage if is_dock() => layout.dock_tab.get(),
        panel => panel,
    });
    Effect::new(move || {
        if let panel @ (LayoutPanel::Terminal | LayoutPanel::Activity) = shown.get() {
            page.console.set(panel.slug());
        }
    });
    shown
}

/// Makes Ctrl+` focus the terminal from anywhere, on any keyboard layout.
fn listen_for_terminal_key(page: Page) {
    let listener = window_event_listener(leptos::ev::keydown, move |event| {
        if event.ctrl_key() && event.code() == "Backquote" {
            event.prevent_default();
            page.focus_terminal();
        }
    });
    on_cleanup(move || listener.remove());
}

/// A skip link that takes keyboard users straight to the cluster map.
#[component]
fn SkipLink() -> impl IntoView {
    let page = page();
    let go = move |event: web_sys::MouseEvent| {
        event.prevent_default();
        page.panel.set(LayoutPanel::Stage);
        dom::focus("stage");
        if let Some(key) = page.map_focus.get_untracked() {
            dom::focus(&key.dom_id());
        }
    };
    view! { <a class="skip" href="#stage" on:click=go>{t(Lang::skip_to_map)}</a> }
}

#[component]
fn LeftColumn() -> impl IntoView {
    listen_for_terminal_key(page());
    let label = t(Lang::resize_console);
    let height = page().layout.console_height;
    view! {
        <div class="page__left">
            <section class="page__editor" aria-label=t(Lang::panel_editor)>
                <Editor/>
            </section>
            <section class="page__console" aria-label=t(Lang::terminal)>
                <Split
                    label=Signal::derive(move || label().to_string())
                    axis=Axis::Rows
                    size=height
                    min=96.0
                    max=640.0
                    after=true
                    on_toggle=move |()| height.set(state::CONSOLE_HEIGHT)
                />
                <Console/>
            </section>
        </div>
    }
}

/// The center view between the splitters of the side columns. A double click hides a column.
#[component]
fn StageColumn() -> impl IntoView {
    let page = page();
    let layout = page.layout;
    let splitter = move |label: fn(Lang) -> &'static str, size, open: RwSignal<bool>, after| {
        view! {
            <Split
                label=Signal::derive(move || label(page.lang.get()).to_string())
                axis=Axis::Columns
                size=size
                min=260.0
                max=640.0
                after=after
                on_toggle=move |()| open.update(|open| *open = !*open)
            />
        }
    };
    view! {
        <div class="page__stage" id="stage" tabindex="-1">
            {splitter(Lang::resize_left, layout.left_width, layout.left_open, false)}
            <CentrePanel/>
            {splitter(Lang::resize_right, layout.right_width, layout.right_open, true)}
        </div>
    }
}
