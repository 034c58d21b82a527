//! The header of a phone: one menu for the views, and one for all that has no button of its own.

use leptos::prelude::*;
use web_sys::MouseEvent;

use super::{BreakButton, ShareButton, VIEWS};
use crate::icons::Icon;
use crate::page::{Dialog, Page, page};
use crate::text::label;
use crate::widgets::IconButton;
use crate::widgets::menu::{Group, Item};
use orrery_i18n::Lang;

/// The window width from which the full header fits.
pub const WIDTH_MAX: f64 = 700.0;

#[component]
pub fn Controls() -> impl IntoView {
    let page = page();
    let current = move || {
        let view = VIEWS.into_iter().find(|it| it.0 == page.centre.get() && !page.learn.get());
        view.map_or(page.lang.get().view_learn(), |(.., text)| text(page.lang.get()))
    };
    view! {
        <div class="header__tools header__tools--phone">
            <button
                type="button"
                id="view-menu"
                class="button"
                aria-haspopup="menu"
                on:click=move |event| open_views(page, &event)
            >
                {current}
                <Icon name="chevron-down"/>
            </button>
            <BreakButton/>
            <ShareButton/>
            <IconButton
                id="more-menu"
                icon="more"
                menu=true
                label=label(Lang::more_menu)
                on_click=move |event| open_more(page, &event)
            />
        </div>
    }
}

fn item(label: &str, checked: bool, choose: impl Fn() + Send + Sync + 'static) -> Item {
    let on_choose = Callback::new(move |()| choose());
    Item { label: label.to_owned(), detail: String::new(), harmful: false, checked, on_choose }
}

fn open_views(page: Page, event: &MouseEvent) {
    let (lang, learns) = (page.lang.get_untracked(), page.learn.get_untracked());
    let mut items = vec![item(lang.view_learn(), learns, move || page.show_learn(true))];
    items.extend(VIEWS.map(|(centre, _, text)| {
        item(text(lang), !learns && page.centre.get_untracked() == centre, move || {
            page.show_view(centre)
        })
    }));
    page.open_menu_below(
        event,
        lang.views().to_owned(),
        vec![Group { title: String::new(), items }],
    );
}

fn open_more(page: Page, event: &MouseEvent) {
    let (lang, dark) = (page.lang.get_untracked(), page.dark.get_untracked());
    let theme = if dark { lang.theme_to_light() } else { lang.theme_to_dark() };
    let items = vec![
        item(lang.other_language(), false, move || page.lang.set(lang.other())),
        item(theme, false, move || page.dark.set(!dark)),
        item(lang.help(), false, move || page.dialog.set(Some(Dialog::Help))),
    ];
    let mut groups = vec![Group { title: String::new(), items }];
    groups.extend(page.workspace.get_untracked().map(crate::workspace::menu));
    page.open_menu_below(event, lang.more_menu().to_owned(), groups);
}
