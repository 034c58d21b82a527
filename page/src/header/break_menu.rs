//! The items of the Break something menu: first the application, and then the machines.

use leptos::prelude::*;

use orrery_i18n::app_faults::APPLICATION;
use orrery_ui_model::actions::{break_menu, large_break_menu};
use orrery_ui_model::app_faults;

use crate::dom;
use crate::page::Page;
use crate::widgets::menu::{Group, Item};

/// The `id` of the button that opens the menu.
pub(super) const BUTTON: &str = "break-menu";

pub(super) fn groups(page: Page) -> Vec<Group> {
    let lang = page.lang.get_untracked();
    let overview = page.store.overview.get_untracked();
    page.store.picture.with_value(|picture| {
        let kinds = page.menu_groups(app_faults::faults(picture, overview.is_some(), lang));
        let items = kinds.into_iter().map(|targets| fold(page, targets)).collect();
        let mut rest = Vec::from_iter(app_faults::repairs(picture, lang));
        rest.extend(match &overview {
            Some(overview) => large_break_menu(picture, overview, lang),
            None => break_menu(picture, lang),
        });
        let mut groups = page.menu_groups(rest);
        groups.insert(0, Group { title: lang.pick(&APPLICATION).to_string(), items });
        groups
    })
}

/// Returns the only target of a fault, or else an item that opens a menu of its targets.
fn fold(page: Page, targets: Group) -> Item {
    if let [only] = &targets.items[..] {
        return only.clone();
    }
    let label = format!("{}…", targets.title);
    let on_choose = Callback::new(move |()| {
        let targets = targets.clone();
        // The first menu closes before the second opens.
        request_animation_frame(move || {
            if let Some(button) = document().get_element_by_id(BUTTON) {
                let label = targets.title.clone();
                page.open_menu(dom::rect(&button), BUTTON.into(), label, vec![targets]);
            }
        });
    });
    Item { label, detail: String::new(), harmful: true, checked: false, on_choose }
}
