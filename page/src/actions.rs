//! Action menus: presents the user actions that `view` offers for a subject.

use leptos::prelude::*;
use web_sys::MouseEvent;

use orrery_i18n::chrome;
use orrery_ui_model::actions::{self, MenuGroup};
use orrery_view::geometry::Rect;
use orrery_view::subject::Subject;

use super::dom;
use super::widgets::menu::{Group, Item};
use crate::close_up::zoom_group;
use crate::context::Context;

/// Converts action groups to menu groups.
pub fn menu_groups(cx: Context, groups: Vec<MenuGroup>) -> Vec<Group> {
    let item = move |action: actions::MenuItem| Item {
        detail: action.command,
        harmful: action.harmful,
        ..Item::new(&action.label, move || cx.act(action.act.clone()))
    };
    let group = |it: MenuGroup| Group::new(&it.title, it.hands.into_iter().map(item).collect());
    groups.into_iter().map(group).collect()
}

/// Returns the actions currently available for `subject`.
pub fn actions_for(cx: Context, subject: &Subject) -> Vec<Group> {
    let lang = cx.lang.get_untracked();
    let picture = cx.store.picture;
    let actions = picture.with_value(|picture| actions::actions_for(picture, subject, lang));
    let mut groups = menu_groups(cx, actions);
    groups.extend(zoom_group(cx.to(), subject));
    groups
}

/// Opens the action menu of `subject` at the pointer for a right click, otherwise below the
/// element.
pub fn open_context_menu(cx: Context, event: &MouseEvent, subject: &Subject, name: &str) {
    event.prevent_default();
    event.stop_propagation();
    let Some(element) = dom::current_target(event) else { return };
    let x = f64::from(event.client_x());
    let y = f64::from(event.client_y());
    let by_pointer = event.button() == 2 && (x, y) != (0.0, 0.0);
    let anchor = if by_pointer { Rect::new(x, y, 0.0, 0.0) } else { dom::rect(&element) };
    let label = chrome::actions_of(name).plain(cx.lang.get_untracked());
    cx.menu.open(anchor, element.id(), label, actions_for(cx, subject));
}

/// Opens the action menu of `subject` below the element with this `id`.
pub fn open_actions_at(cx: Context, id: &str, subject: &Subject, name: &str) {
    cx.menu.open_at(
        id,
        chrome::actions_of(name).plain(cx.lang.get_untracked()),
        actions_for(cx, subject),
    );
}
