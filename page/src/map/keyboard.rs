//! The map by keyboard. Left and Right follow the reading order; Up and Down go to what is nearest.

use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::{Element, KeyboardEvent, MouseEvent};

use super::MapContext;
use super::scene::Scene;
use crate::dom;
use crate::keys::{LocalAction, press};
use crate::store::set_if_changed;
use orrery_ui_model::keys::Area;
use orrery_view::geometry::roving::{Direction, MapKey};

/// What the arrow keys visit. The objects in etcd have a tab stop and keys of their own.
const ITEMS: &str =
    ".map :is(.map__part, .map__chassis, .pod__face), .drawing__part, .app .pod__face";

pub fn handle(cx: MapContext, event: &KeyboardEvent) {
    let focused = document().active_element().filter(|it| it.matches(ITEMS) == Ok(true));
    let Some(focused) = focused else { return };
    press(cx.to(), Area::Map, event, |action| match action {
        LocalAction::Move(direction) => {
            if let Some(next) = neighbor(&focused, direction) {
                dom::call(&next, "focus", &[]);
            }
        }
        LocalAction::Menu => {
            if let Ok(event) = MouseEvent::new("contextmenu") {
                _ = focused.dispatch_event(&event);
            }
        }
    });
}

fn neighbor(from: &Element, direction: Direction) -> Option<Element> {
    let found = dom::call(&document(), "querySelectorAll", &[&ITEMS.into()])?;
    let found = js_sys::Array::from(&found);
    let items = found.iter().map(JsCast::unchecked_into::<Element>);
    let items = items.filter(|it| it.client_width() > 0);
    let sign = match direction {
        Direction::Left => return items.take_while(|it| it != from).last(),
        Direction::Right => return items.skip_while(|it| it != from).nth(1),
        Direction::Up => -1.0,
        Direction::Down => 1.0,
    };
    let here = dom::rect(from).centre();
    let with_distance = |item: Element| {
        let there = dom::rect(&item).centre();
        let ahead = (there.y - here.y) * sign;
        (ahead > 4.0).then(|| ((ahead + (there.x - here.x).abs()) as u32, item))
    };
    items.filter_map(with_distance).min_by_key(|(distance, _)| *distance).map(|(_, item)| item)
}

/// Makes the first node the tab stop whenever the last focused item is not on the map.
pub(super) fn keep_tab_stop(cx: MapContext, scene: Scene) {
    Effect::new(move || {
        cx.store.pods.track_keys();
        cx.store.focus.track();
        cx.store.wants_system_pods.track();
        scene.is_unfolded.track();
        let first = match scene.shows_machines.get() {
            true => cx.store.masters.keys().first().cloned(),
            false => scene.nodes.with(|all| all.first().cloned()),
        };
        let first = first.map(MapKey::Host);
        if cx.map.focus.get_untracked() == first {
            return;
        }
        request_animation_frame(move || {
            let key = cx.map.focus.get_untracked();
            let is_gone = key.is_none_or(|it| document().get_element_by_id(&it.dom_id()).is_none());
            if is_gone && !scene.is_unfolded.is_disposed() {
                set_if_changed(cx.map.focus, first);
            }
        });
    });
}
