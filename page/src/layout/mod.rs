//! Page layout: three columns above the time bar on wide screens, one panel at a time on narrow
//! ones. Every panel is always rendered; the stylesheet decides which are visible.

use leptos::prelude::*;

use super::centre::CentrePanel;
use super::console::Console;
use super::dialogs::Dialogs;
use super::dom;
use super::editor::Editor;
use super::header::Header;

use super::derived::{distinct, memo};
use super::icons::{Icon, IconSprite};
use super::inspector::Inspector;
use super::live::LiveRegion;
use super::page::{Centre, LayoutPanel, page};
use super::text::t;
use super::timebar::TimeBar;
use super::widgets::Split;
use super::widgets::menu::MenuHost;
use super::widgets::split::Axis;
use super::widgets::toast::Toasts;
use super::widgets::tooltip::TooltipHost;
use orrery_view::i18n::Lang;

/// The full (not embedded) page.
#[component]
pub fn Layout() -> impl IntoView {
    let page = page();
    let left = RwSignal::new(392.0);
    let right = RwSignal::new(344.0);
    let console = RwSignal::new(248.0);
    let style = move || {
        format!(
            "--left-w:{}px;--right-w:{}px;--console-h:{}px",
            if page.left_open.get() { left.get() } else { 0.0 },
            if page.right_open.get() { right.get() } else { 0.0 },
            console.get(),
        )
    };
    let booting = distinct(move || page.store.clock.with(|clock| clock.booting));
    let has_walkthrough = memo(move || page.store.has_walkthrough());
    let is_comparing = memo(move || {
        page.store.comparison.with(Option::is_some) && page.centre.get() != Centre::Raft
    });
    let by_steps = page.store.by_steps;
    view! {
        <IconSprite/>
        <SkipLink/>
        <div
            class="page"
            class:page--no-left=move || !page.left_open.get()
            class:page--no-right=move || !page.right_open.get()
            data-panel=move || page.panel.get().slug()
            data-booting=move || booting.get().then_some("")
            data-walkthrough=move || has_walkthrough.get().then_some("")
            data-steps=move || by_steps.get().then_some("")
            data-comparing=move || is_comparing.get().then_some("")
            style=style
        >
            <Header/>
            <main class="page__panels">
                <LeftColumn console=console/>
                <div class="page__stage" id="stage" tabindex="-1">
                    <ColumnSplitter label=Lang::resize_left size=left open=page.left_open/>
                    <CentrePanel/>
                    <ColumnSplitter
                        label=Lang::resize_right
                        size=right
                        open=page.right_open
                        after=true
                    />
                    <MenuHost/>
                </div>
                <section class="page__right" aria-label=t(Lang::inspector)>
                    <Inspector/>
                </section>
            </main>
            <PanelBar/>
            <TimeBar/>
        </div>
        <Toasts/>
        <Dialogs/>
        <TooltipHost/>
        <LiveRegion/>
    }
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
fn LeftColumn(
    /// The console's height in pixels.
    console: RwSignal<f64>,
) -> impl IntoView {
    let label = t(Lang::resize_console);
    view! {
        <div class="page__left">
            <section class="page__editor" aria-label=t(Lang::panel_editor)>
                <Editor/>
            </section>
            <section class="page__console" aria-label=t(Lang::terminal)>
            <Split
                label=Signal::derive(move || label().to_string())
                axis=Axis::Rows
                size=console
                min=96.0
                max=640.0
                after=true
                on_toggle=move |()| console.set(248.0)
            />
                <Console/>
            </section>
        </div>
    }
}

/// The splitter of a side column. A double click hides the column.
#[component]
fn ColumnSplitter(
    /// The accessible name.
    label: fn(Lang) -> &'static str,
    /// The column's width in pixels.
    size: RwSignal<f64>,
    /// Whether the column is shown.
    open: RwSignal<bool>,
    /// Whether the column comes after the splitter.
    #[prop(optional)]
    after: bool,
) -> impl IntoView {
    let label = t(label);
    view! {
        <Split
            label=Signal::derive(move || label().to_string())
            axis=Axis::Columns
            size=size
            min=260.0
            max=640.0
            after=after
            on_toggle=move |()| open.update(|open| *open = !*open)
        />
    }
}

/// The panel switcher for small screens.
#[component]
fn PanelBar() -> impl IntoView {
    let page = page();
    let item = move |panel: LayoutPanel| {
        let (icon, label): (_, fn(Lang) -> &'static str) = match panel {
            LayoutPanel::Stage => ("map", Lang::panel_stage),
            LayoutPanel::Editor => ("file", Lang::panel_editor),
            LayoutPanel::Terminal => ("terminal", Lang::panel_terminal),
            LayoutPanel::Activity => ("record", Lang::panel_record),
            LayoutPanel::Inspector => ("inspect", Lang::panel_inspector),
        };
        view! {
            <button
                type="button"
                class="panel-bar__item"
                class:panel-bar__item--stage=panel == LayoutPanel::Stage
                aria-current=move || (page.panel.get() == panel).then_some("true")
                on:click=move |_| page.panel.set(panel)
            >
                <Icon name=icon/>
                <span>{t(label)}</span>
            </button>
        }
    };
    view! {
        <nav class="panel-bar" aria-label=t(Lang::panels)>
            {LayoutPanel::ALL.map(item).collect_view()}
        </nav>
    }
}
