//! The items of the Break something menu: first the application, and then the machines.

use leptos::prelude::*;

use orrery_i18n::app_faults::APPLICATION;
use orrery_ui_model::actions::{break_menu, large_break_menu};
use orrery_ui_model::app_faults;

use super::HeaderContext;
use crate::actions::menu_groups;
use crate::widgets::menu::{Group, Item};

/// Returns the menu for the button with the `id` `opener`.
pub fn groups(cx: HeaderContext, opener: &'static str) -> Vec<Group> {
    let lang = cx.lang.get_untracked();
    let overview = cx.store.overview.get_untracked();
    cx.store.picture.with_value(|picture| {
        let kinds = menu_groups(*cx, app_faults::faults(picture, overview.is_some(), lang));
        let items = kinds.into_iter().map(|targets| fold(cx, opener, targets)).collect();
        let mut rest = Vec::from_iter(app_faults::repairs(picture, lang));
        rest.extend(match &overview {
            Some(overview) => large_break_menu(picture, overview, lang),
            None => break_menu(picture, lang),
        });
        let mut groups = menu_groups(*cx, rest);
        groups.insert(0, Group { title: APPLICATION[lang].to_string(), items });
        groups
    })
}

/// Returns the only target of a fault, or else an item that opens a menu of its targets.
fn fold(cx: HeaderContext, opener: &'static str, targets: Group) -> Item {
    if let [only] = &targets.items[..] {
        return only.clone();
    }
    let title = targets.title.clone();
    Item { harmful: true, ..Item::submenu(*cx, &title, opener, move || vec![targets.clone()]) }
}
