//! The page header: logo, view tabs, File and fault menus, language, theme, help and sharing.

mod break_menu;
mod phone;

use leptos::prelude::*;
use web_sys::MouseEvent;

use super::icons::Icon;
use super::page::{Centre, Dialog, LayoutPanel, page};
use super::text::{Message, t};
use super::widgets::IconButton;
use orrery_i18n::Lang;
use orrery_view::raft::{RaftView, SandboxMembers};

/// The center views, each with its icon and label.
const VIEWS: [(Centre, &str, Message); 5] = [
    (Centre::App, "app", orrery_i18n::app::title),
    (Centre::Cluster, "map", Lang::view_placement),
    (Centre::Network, "network", Lang::view_network),
    (Centre::Raft, "crown", Lang::view_raft),
    (Centre::Objects, "tree", Lang::view_objects),
];
/// The logo, a reference into the icon sprite.
pub const LOGO: &str = r##"<use href="#orrery"/>"##;

#[component]
pub fn Header(
    /// Whether the left column is in view.
    shows_left: Memo<bool>,
    /// Whether the right column is in view.
    shows_right: Memo<bool>,
) -> impl IntoView {
    let width = page().layout.width;
    view! {
        <header class="header">
            <h1 class="header__logo">
                <svg class="header__mark" viewBox="0 0 24 24" aria-hidden="true" inner_html=LOGO></svg>
                <span class="header__name">{t(Lang::app_name)}</span>
            </h1>
            <Show when=move || { width.get() >= phone::WIDTH_MAX } fallback=phone::Controls>
                <Views/>
                <div class="header__tools">
                    <ClusterSummary/>
                    <FileButton/>
                    <BreakButton/>
                    <PanelToggles shows_left=shows_left shows_right=shows_right/>
                    <span class="header__rule"></span>
                    <ToolButtons/>
                    <ShareButton/>
                </div>
            </Show>
        </header>
    }
}

/// The Kubernetes version and the cluster's size.
#[component]
fn ClusterSummary() -> impl IntoView {
    let page = page();
    let store = page.store;
    let summary = move || {
        let standalone = |raft: &RaftView| {
            (raft.troupe != SandboxMembers::Cluster).then(|| (raft.voters, raft.quorum()))
        };
        if let Some((members, quorum)) = store.raft.with(|raft| standalone(raft)) {
            return page.lang.get().raft_summary(members, quorum);
        }
        let (masters, workers) = (store.masters.len(), store.workers_count());
        if masters == 0 {
            // The cluster has not loaded yet.
            return String::new();
        }
        page.lang.get().cluster_summary(masters, workers, store.seed.get())
    };
    view! {
        <p class="header__summary">{t(Lang::kubernetes_version)}<span id="cluster-size">{summary}</span></p>
    }
}

/// The File menu: new cluster, open, save, export and import.
#[component]
fn FileButton() -> impl IntoView {
    let page = page();
    let open = move |event: MouseEvent| {
        if let Some(workspace) = page.workspace.get_untracked() {
            let label = page.lang.get_untracked().file_menu().to_string();
            page.open_menu_below(&event, label, vec![crate::workspace::menu(workspace)]);
        }
    };
    view! {
        <button
            type="button"
            id="file-menu"
            class="button button--quiet header__file"
            aria-haspopup="menu"
            disabled=move || page.workspace.with(Option::is_none)
            on:click=open
        >
            {t(Lang::file_menu)}
            <Icon name="chevron-down"/>
        </button>
    }
}

/// The buttons that switch the center view.
#[component]
fn Views() -> impl IntoView {
    let page = page();
    let link = move |(centre, icon, text): (Centre, &'static str, Message)| {
        view! {
            <button
                type="button"
                class="header__view"
                aria-current=move || (page.centre.get() == centre && !page.learn.get()).then_some("page")
                on:click=move |_| page.show_view(centre)
            >
                <Icon name=icon/>
                <span>{t(text)}</span>
            </button>
        }
    };
    view! {
        <nav class="header__views" aria-label=t(Lang::views)>
            <button
                type="button"
                id="learn-button"
                class="header__view"
                aria-current=move || page.learn.get().then_some("page")
                on:click=move |_| page.show_learn(true)
            >
                <Icon name="book"/>
                <span>{t(Lang::view_learn)}</span>
            </button>
            {VIEWS.map(link).collect_view()}
        </nav>
    }
}

/// The Break something menu: faults that need no selection.
#[component]
fn BreakButton() -> impl IntoView {
    let page = page();
    let open = move |event: MouseEvent| {
        let label = page.lang.get_untracked().break_something().to_string();
        page.open_menu_below(&event, label, break_menu::groups(page));
    };
    view! {
        <button
            type="button"
            id=break_menu::BUTTON
            class="button header__break"
            aria-haspopup="menu"
            aria-expanded=move || {
                page.menu
                    .with(|menu| menu.as_ref().is_some_and(|it| it.opener == break_menu::BUTTON))
                    .to_string()
            }
            on:click=open
        >
            <Icon name="break"/>
            <span class="header__break-word">{t(Lang::break_something)}</span>
        </button>
    }
}

/// The buttons that choose the layout of a wide window, and show or hide its side columns.
#[component]
fn PanelToggles(shows_left: Memo<bool>, shows_right: Memo<bool>) -> impl IntoView {
    let page = page();
    let layout = page.layout;
    let toggle =
        move |icon, text: fn(Lang) -> &'static str, is_on: Signal<bool>, set: Callback<bool>| {
            view! {
                <IconButton
                    id=icon
                    icon=icon
                    class="header__panel"
                    label=Signal::derive(move || text(page.lang.get()).to_string())
                    pressed=is_on
                    on_click=move |_| set.run(!is_on.get_untracked())
                />
            }
        };
    let column = move |is_open: Signal<bool>| {
        Signal::derive(move || is_open.get() && !layout.prefers_dock.get())
    };
    let set_left = Callback::new(move |on| {
        layout.prefers_dock.set(false);
        layout.keeps_left.set(on && page.centre.get_untracked() == Centre::App);
        match page.centre.get_untracked() {
            Centre::Raft => layout.raft_terminal.set(on),
            _ => layout.left_open.set(on),
        }
    });
    let set_dock = Callback::new(move |on| {
        layout.prefers_dock.set(on);
        page.panel.set(if on { LayoutPanel::Terminal } else { LayoutPanel::Stage });
    });
    let set_right = Callback::new(move |on| {
        layout.prefers_dock.set(false);
        layout.right_open.set(on);
    });
    view! {
        {toggle("panel-left", Lang::toggle_left, column(shows_left.into()), set_left)}
        {toggle("panel-bottom", Lang::toggle_dock, layout.prefers_dock.into(), set_dock)}
        {toggle("panel-right", Lang::toggle_right, column(shows_right.into()), set_right)}
    }
}

/// The button that opens the Share dialog.
#[component]
fn ShareButton() -> impl IntoView {
    let page = page();
    view! {
        <button
            type="button"
            id="share-button"
            class="button header__share"
            on:click=move |_| page.dialog.set(Some(Dialog::Share))
        >
            <Icon name="share"/>
            <span class="header__break-word">{t(Lang::share)}</span>
        </button>
    }
}

/// The language, theme and help buttons.
#[component]
fn ToolButtons() -> impl IntoView {
    let page = page();
    let theme = Signal::derive(move || {
        let lang = page.lang.get();
        let text = if page.dark.get() { lang.theme_to_light() } else { lang.theme_to_dark() };
        text.to_string()
    });
    let theme_icon = Signal::derive(move || if page.dark.get() { "sun" } else { "moon" });
    let help = t(Lang::help);
    view! {
        <button
            type="button"
            class="button button--quiet header__lang"
            lang=move || page.lang.get().other().tag()
            data-tip=t(Lang::switch_language)
            on:click=move |_| page.lang.update(|lang| *lang = lang.other())
        >
            {t(Lang::other_language)}
        </button>
        <IconButton
            icon=theme_icon
            label=theme
            on_click=move |_| page.dark.update(|dark| *dark = !*dark)
        />
        <IconButton
            id="help-button"
            icon="help"
            key="?"
            label=Signal::derive(move || help().to_string())
            on_click=move |_| page.dialog.set(Some(Dialog::Help))
        />
    }
}
