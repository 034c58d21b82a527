//! The tabs that choose the visible panel, in the dock and on small screens.

use leptos::prelude::*;

use crate::icons::Icon;
use crate::page::{LayoutPanel, page};
use crate::text::t;
use crate::widgets::split::Axis;
use crate::widgets::{IconButton, Split};
use orrery_i18n::Lang;
use orrery_view::layout::LayoutMode;

/// The panel switcher, with the dock's splitter and the button that maximizes it.
#[component]
pub fn PanelBar(
    /// The visible panel.
    shown: Memo<LayoutPanel>,
    /// Whether the dock shows no panel.
    is_closed: Memo<bool>,
) -> impl IntoView {
    let page = page();
    let layout = page.layout;
    let item = move |panel: LayoutPanel| {
        let (icon, label): (_, fn(Lang) -> &'static str) = match panel {
            LayoutPanel::Stage => ("map", Lang::panel_stage),
            LayoutPanel::Editor => ("file", Lang::panel_editor),
            LayoutPanel::Terminal => ("terminal", Lang::panel_terminal),
            LayoutPanel::Activity => ("record", Lang::panel_record),
            LayoutPanel::Inspector => ("inspect", Lang::panel_inspector),
        };
        let label = move || match (panel, layout.mode.get()) {
            (LayoutPanel::Editor, LayoutMode::Dock) => page.lang.get().panel_files(),
            _ => label(page.lang.get()),
        };
        view! {
            <button
                type="button"
                id=format!("tab-{}", panel.slug())
                class="panel-bar__item"
                aria-current=move || (shown.get() == panel && !is_closed.get()).then_some("true")
                on:click=move |_| page.panel.set(panel)
            >
                <Icon name=icon/>
                <span>{label}</span>
            </button>
        }
    };
    let text = move |text: fn(Lang) -> &'static str| {
        Signal::derive(move || text(page.lang.get()).to_string())
    };
    let is_maximized = layout.is_maximized;
    view! {
        <nav class="panel-bar" aria-label=t(Lang::panels)>
            <Split
                label=text(Lang::resize_dock)
                axis=Axis::Rows
                size=layout.dock_height
                min=96.0
                max=800.0
                after=true
                on_toggle=move |()| layout.dock_height.set(super::state::dock_height())
            />
            {LayoutPanel::ALL.map(item).collect_view()}
            <IconButton
                id="maximize"
                class="panel-bar__maximize"
                icon=Signal::derive(move || if is_maximized.get() { "restore" } else { "maximize" })
                label=text(Lang::maximize_dock)
                pressed=Signal::from(is_maximized)
                on_click=move |_| is_maximized.update(|on| *on = !*on)
            />
        </nav>
    }
}
