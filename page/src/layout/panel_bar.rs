//! A phone's own controls: the tabs of its panels, Break something, and the first Apply.

use leptos::prelude::*;

use super::LayoutContext;
use super::left::has_raft_panel;
use crate::context::{Context, context};
use crate::derived::memo;
use crate::header::break_menu;
use crate::icons::Icon;
use crate::page::{Centre, LayoutPanel};
use crate::text::t;
use crate::widgets::menu::{Group, MenuButton};
use crate::widgets::{Button, ButtonKind};
use crate::{dom, editor};
use orrery_i18n::{chrome, layout as texts, manual, panels};

const TABS: [(LayoutPanel, &str); 3] = [
    (LayoutPanel::Editor, "file"),
    (LayoutPanel::Centre, "map"),
    (LayoutPanel::Terminal, "terminal"),
];

#[component]
pub fn PanelBar() -> impl IntoView {
    let cx: LayoutContext = context();
    let current = move || match cx.layout.panel.get() {
        LayoutPanel::Inspector => LayoutPanel::Centre,
        LayoutPanel::Activity => LayoutPanel::Terminal,
        panel => panel,
    };
    let item = move |(panel, icon): (LayoutPanel, &'static str)| {
        let label = move || match panel {
            LayoutPanel::Editor if has_raft_panel(cx) => texts::CONTROLS[cx.lang.get()],
            LayoutPanel::Editor if cx.store.tutorial.is_reading() => {
                manual::TUTORIAL[cx.lang.get()]
            }
            LayoutPanel::Editor => texts::EDITOR[cx.lang.get()],
            LayoutPanel::Centre => texts::MAP[cx.lang.get()],
            _ => panels::TERMINAL[cx.lang.get()],
        };
        view! {
            <button
                type="button"
                id=format!("tab-{}", panel.slug())
                class="panel-bar__item"
                aria-current=move || (current() == panel).then_some("true")
                on:click=move |_| cx.layout.panel.set(panel)
            >
                <Icon name=icon/>
                {label}
            </button>
        }
    };
    let faults: fn(Context) -> Vec<Group> = |cx| break_menu::groups(cx.to(), "break-tab");
    view! {
        <nav class="panel-bar" aria-label=t(&chrome::PANELS)>
            {TABS.map(item).collect_view()}
            <MenuButton id="break-tab" title=&chrome::BREAK_SOMETHING groups=faults>
                <Icon name="break"/>
                {t(&chrome::BREAK_SOMETHING)}
            </MenuButton>
        </nav>
    }
}

/// Apply below the map until the first command, because the editor's own is in another tab.
#[component]
pub fn FirstApply() -> impl IntoView {
    let cx: LayoutContext = context();
    let is_offered = memo(move || {
        cx.layout.is_phone.get()
            && cx.layout.panel.get() == LayoutPanel::Centre
            && cx.centre.get() == Centre::Map
            && !cx.store.shells.has_lines()
            && cx.engine.queued.with(Vec::is_empty)
            && !cx.mode.is_guided()
            && !cx.store.tutorial.is_reading()
            && editor::has_manifest(cx.to())
    });
    let apply = move |_| {
        editor::apply(cx.to());
        dom::focus("centre");
    };
    view! {
        <Show when=move || is_offered.get()>
            <div class="page__start">
                <Button kind=ButtonKind::Primary on_click=apply>{t(&panels::APPLY)}</Button>
            </div>
        </Show>
    }
}
