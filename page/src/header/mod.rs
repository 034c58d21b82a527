//! The page header: the logo, the views, Learn, faults, sharing, the language and the menu.

pub mod break_menu;
pub mod menu;

use leptos::prelude::*;

use super::icons::Icon;
use super::page::{Centre, Dialog};
use super::text::{Message, t};
use super::widgets::menu::{Group, Item, MenuButton};
use super::widgets::{Button, ButtonKind};
use crate::context::{Context, context, feature_context};
use crate::learn::show_learn;
use orrery_i18n::{chrome, course, raft, share};

feature_context! {
    HeaderContext {
        learn: crate::learn::LearnState,
        workspace: crate::workspace::WorkspaceState,
    }
}

/// The views that have a tab, each with its label.
const VIEWS: [(Centre, Message); 4] = [
    (Centre::Map, &chrome::PANEL_MAP),
    (Centre::App, &orrery_i18n::app::APP),
    (Centre::Raft, &raft::VIEW_RAFT),
    (Centre::Objects, &chrome::VIEW_OBJECTS),
];
/// The logo, a reference into the icon sprite.
pub const LOGO: &str = r##"<use href="#orrery"/>"##;

#[component]
pub fn Header() -> impl IntoView {
    let cx: HeaderContext = context();
    let share = move |_| cx.dialog.set(Some(Dialog::Share));
    let faults: fn(Context) -> Vec<Group> = |cx| break_menu::groups(cx.to(), "break-menu");
    view! {
        <header class="header">
            <h1 class="header__logo">
                <svg class="header__mark" viewBox="0 0 24 24" aria-hidden="true" inner_html=LOGO></svg>
                <span class="header__name">{t(&chrome::APP_NAME)}</span>
            </h1>
            <Views/>
            <div class="header__tools">
                <MenuButton id="view-menu" title=&chrome::VIEWS groups=|cx| view_menu(cx.to())>
                    {move || current_view(cx).1[cx.lang.get()]}
                    <Icon name="chevron-down"/>
                </MenuButton>
                <button
                    type="button"
                    id="learn-button"
                    class="button button--quiet"
                    aria-current=move || cx.learn.is_open.get().then_some("page")
                    on:click=move |_| show_learn(cx.to(), true)
                >
                    <Icon name="book"/>
                    {t(&course::VIEW_LEARN)}
                </button>
                <MenuButton id="break-menu" title=&chrome::BREAK_SOMETHING groups=faults>
                    <Icon name="break"/>
                    {t(&chrome::BREAK_SOMETHING)}
                </MenuButton>
                <Button kind=ButtonKind::Quiet id="share-button" icon="share" on_click=share>
                    {t(&share::SHARE)}
                </Button>
                <button
                    type="button"
                    class="button button--quiet header__lang"
                    lang=move || cx.lang.get().other().tag()
                    data-tip=t(&chrome::SWITCH_LANGUAGE)
                    on:click=move |_| cx.lang.update(|lang| *lang = lang.other())
                >
                    {t(&chrome::OTHER_LANGUAGE)}
                </button>
                {menu::button(|cx| menu::groups(cx.to()))}
            </div>
        </header>
    }
}

/// Returns the tab of the present view. A Service's close-up belongs to Cluster.
fn current_view(cx: HeaderContext) -> (Centre, Message) {
    VIEWS.into_iter().find(|it| it.0 == cx.centre.get()).unwrap_or(VIEWS[0])
}

fn is_current(cx: HeaderContext, centre: Centre) -> bool {
    current_view(cx).0 == centre && !cx.learn.is_open.get()
}

#[component]
fn Views() -> impl IntoView {
    let cx: HeaderContext = context();
    let tab = move |(centre, text): (Centre, Message)| {
        view! {
            <button
                type="button"
                class="header__view"
                aria-current=move || is_current(cx, centre).then_some("page")
                on:click=move |_| cx.show_view(centre)
            >
                {t(text)}
            </button>
        }
    };
    view! { <nav class="header__views" aria-label=t(&chrome::VIEWS)>{VIEWS.map(tab).collect_view()}</nav> }
}

/// Returns the views as a menu, for a header that has no room for their tabs.
fn view_menu(cx: HeaderContext) -> Vec<Group> {
    let item = |(centre, text): (Centre, Message)| Item {
        checked: is_current(cx, centre),
        ..Item::new(text[cx.lang.get()], move || cx.show_view(centre))
    };
    vec![Group::new("", VIEWS.map(item).into())]
}
