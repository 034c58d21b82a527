//! Action menus: presents the user actions that `view` offers for a subject.

use leptos::prelude::*;
use web_sys::MouseEvent;

use orrery_i18n::chrome;
use orrery_ui_model::actions::{self, MenuGroup};
use orrery_view::geometry::Rect;
use orrery_view::subject::Subject;

use super::dom;
use super::page::Page;
use super::widgets::menu::{Group, Item};
use crate::close_up::zoom_group;

/// Converts action groups to menu groups.
pub fn menu_groups(page: Page, groups: Vec<MenuGroup>) -> Vec<Group> {
    let item = move |action: actions::MenuItem| Item {
        detail: action.command,
        harmful: action.harmful,
        ..Item::new(&action.label, move || page.act(action.act.clone()))
    };
    let group = |it: MenuGroup| Group::new(&it.title, it.hands.into_iter().map(item).collect());
    groups.into_iter().map(group).collect()
}

/// Returns the actions currently available for `subject`.
pub fn actions_for(page: Page, subject: &Subject) -> Vec<Group> {
    let lang = page.lang.get_untracked();
    let picture = page.store.picture;
    let actions = picture.with_value(|picture| actions::actions_for(picture, subject, lang));
    let mut groups = menu_groups(page, actions);
    groups.extend(zoom_group(page, subject));
    groups
}

/// Opens the action menu of `subject` at the pointer for a right click, otherwise below the
/// element.
pub fn open_context_menu(page: Page, event: &MouseEvent, subject: &Subject, name: &str) {
    event.prevent_default();
    event.stop_propagation();
    let Some(element) = dom::current_target(event) else { return };
    let x = f64::from(event.client_x());
    let y = f64::from(event.client_y());
    let by_pointer = event.button() == 2 && (x, y) != (0.0, 0.0);
    let anchor = if by_pointer { Rect::new(x, y, 0.0, 0.0) } else { dom::rect(&element) };
    let label = chrome::actions_of(name).plain(page.lang.get_untracked());
    page.menu.open(anchor, element.id(), label, actions_for(page, subject));
}

/// Opens the action menu of `subject` below the element with this `id`.
pub fn open_actions_at(page: Page, id: &str, subject: &Subject, name: &str) {
    page.menu.open_at(
        id,
        chrome::actions_of(name).plain(page.lang.get_untracked()),
        actions_for(page, subject),
    );
}
