//! Keyboard shortcuts for the map and the timeline.

use leptos::prelude::*;
use web_sys::KeyboardEvent;

use orrery_ui_model::keys::{Area, KeyAction, Press, action, latin_key};
use orrery_view::geometry::roving::Direction;

use super::dom;
use super::page::Dialog;
use crate::close_up::leave_zoom;
use crate::context::feature_context;

feature_context! {
    KeysContext {
        learn: crate::learn::LearnState,
        timebar: crate::timebar::TimeBarState,
    }
}

/// A key action that the focused component must handle itself.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LocalAction {
    /// Moves the focus on the map.
    Move(Direction),
    /// Opens the action menu of the focused item.
    Menu,
}

/// Makes the keys for stepping, playing and help work wherever nothing is being typed, and Escape
/// end a comparison or a close-up.
pub fn listen(cx: KeysContext) {
    const TYPING: &str = "input:not([type=checkbox], [type=range]), textarea, select, \
        [contenteditable], dialog, .menu";
    dom::listen("keydown", move |event: KeyboardEvent| {
        if event.default_prevented() || dom::closest(&event, TYPING).is_some() {
            return;
        }
        let is_shortcut = match latin_key(event.key(), &event.code()).as_str() {
            "Escape" if cx.store.comparison.with_untracked(Option::is_none) => {
                return leave_zoom(cx.to());
            }
            "Escape" => return cx.end_comparison(),
            "?" => true,
            _ if cx.learn.is_open.get_untracked() => false,
            // Space activates any other element that has the focus.
            " " => dom::closest(&event, "body, #centre").map(Into::into) == event.target(),
            key => matches!(key, "," | "." | "k" | "K"),
        };
        if is_shortcut {
            press(cx, Area::Timeline, &event, |_| ());
        }
    });
}

/// Handles a key press in `area`, passing component-specific actions to `local`.
pub fn press(cx: KeysContext, area: Area, event: &KeyboardEvent, local: impl FnOnce(LocalAction)) {
    let key = latin_key(event.key(), &event.code());
    let press = Press {
        key: &key,
        shift: event.shift_key(),
        modified: event.ctrl_key() || event.alt_key() || event.meta_key(),
    };
    let single = cx.single_keys.get_untracked();
    let key_action = cx.store.clock.with_untracked(|clock| {
        cx.store.lanes.with_untracked(|lanes| action(press, area, single, clock, lanes))
    });
    let Some(key_action) = key_action else {
        return;
    };
    if key_action == KeyAction::Deselect && cx.selected.with_untracked(Option::is_none) {
        // With nothing to deselect, let the event propagate to an ancestor.
        return;
    }
    event.prevent_default();
    event.stop_propagation();
    let extent = cx.store.lanes.with_untracked(|lanes| lanes.extent());
    let now = cx.store.clock.with_untracked(|clock| clock.time);
    match key_action {
        KeyAction::Send(intent) => cx.send(intent),
        KeyAction::Move(direction) => local(LocalAction::Move(direction)),
        KeyAction::Menu => local(LocalAction::Menu),
        KeyAction::Help => cx.dialog.set(Some(Dialog::Help)),
        KeyAction::Zoom(zoom_in) => {
            cx.timebar.window.update(|window| *window = window.zoomed(zoom_in, now, extent));
        }
        KeyAction::Pan(right) => {
            cx.timebar.window.update(|window| *window = window.panned(right, extent))
        }
        KeyAction::Deselect => cx.send(orrery_ui_model::intent::Intent::Select(None)),
    }
}
