//! The tabs with which a phone chooses the editor, the map or the terminal.

use leptos::prelude::*;

use super::left::has_raft_panel;
use crate::icons::Icon;
use crate::page::{LayoutPanel, page};
use crate::text::t;
use orrery_i18n::{Lang, layout as texts};

const TABS: [(LayoutPanel, &str); 3] = [
    (LayoutPanel::Editor, "file"),
    (LayoutPanel::Stage, "map"),
    (LayoutPanel::Terminal, "terminal"),
];

#[component]
pub fn PanelBar() -> impl IntoView {
    let page = page();
    let current = move || match page.panel.get() {
        LayoutPanel::Inspector => LayoutPanel::Stage,
        LayoutPanel::Activity => LayoutPanel::Terminal,
        panel => panel,
    };
    let item = move |(panel, icon): (LayoutPanel, &'static str)| {
        let label = move || match panel {
            LayoutPanel::Editor if has_raft_panel(page) => texts::CONTROLS[page.lang.get()],
            LayoutPanel::Editor => texts::EDITOR[page.lang.get()],
            LayoutPanel::Stage => texts::MAP[page.lang.get()],
            _ => page.lang.get().terminal(),
        };
        view! {
            <button
                type="button"
                id=format!("tab-{}", panel.slug())
                class="panel-bar__item"
                aria-current=move || (current() == panel).then_some("true")
                on:click=move |_| page.panel.set(panel)
            >
                <Icon name=icon/>
                {label}
            </button>
        }
    };
    view! { <nav class="panel-bar" aria-label=t(Lang::panels)>{TABS.map(item).collect_view()}</nav> }
}
