//! The page's single tooltip, which shows the `data-tip` of the hovered or focused element.

use leptos::html;
use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::Element;

use crate::dom;
use orrery_view::float::{Side, position};
use orrery_view::geometry::Rect;
use std::time::Duration;

/// A tooltip's contents and anchor.
#[derive(Clone, PartialEq)]
struct Tip {
    text: String,
    key: Option<String>,
    anchor: Rect,
    side: Side,
}

/// Renders the tooltip. It closes on Escape, on a click, and when the pointer or the focus leaves.
#[component]
pub fn TooltipHost() -> impl IntoView {
    const DELAY: Duration = Duration::from_millis(350);
    let tip = RwSignal::new(None::<Tip>);
    // A counter that invalidates the pending timeouts of earlier hovers.
    let generation = StoredValue::new(0u32);
    let show = move |target: Option<web_sys::EventTarget>, delay: Duration| {
        let found = target.and_then(|target| find(&target));
        generation.update_value(|generation| *generation += 1);
        let number = generation.get_value();
        match found {
            None => tip.set(None),
            Some(found) => set_timeout(
                move || {
                    if generation.get_value() == number {
                        tip.set(Some(found));
                    }
                },
                delay,
            ),
        }
    };
    let hide = move || {
        generation.update_value(|generation| *generation += 1);
        tip.set(None);
    };
    // A dialog that a key closes returns the focus to its button, which needs no explaining.
    let was_activated = StoredValue::new(false);
    let listeners = [
        window_event_listener(leptos::ev::pointerover, move |e| {
            if e.pointer_type() != "touch" {
                show(e.target(), DELAY);
            }
        }),
        // No other element is entered when the pointer leaves an embed.
        window_event_listener(leptos::ev::pointerout, move |e| {
            if e.related_target().is_none() {
                hide();
            }
        }),
        window_event_listener(leptos::ev::focusin, move |e| {
            let focus_visible = e.target().and_then(|target| target.dyn_into::<Element>().ok());
            let focus_visible =
                focus_visible.is_some_and(|e| e.matches(":focus-visible").unwrap_or(false));
            show(
                e.target().filter(|_| focus_visible && !was_activated.get_value()),
                Duration::ZERO,
            );
        }),
        window_event_listener(leptos::ev::focusout, move |_| hide()),
        window_event_listener(leptos::ev::pointerdown, move |_| hide()),
        window_event_listener(leptos::ev::keydown, move |e| {
            // Activating the element may move it.
            was_activated.set_value(matches!(e.key().as_str(), "Escape" | "Enter" | " "));
            if was_activated.get_value() {
                hide();
            }
        }),
        window_event_listener(leptos::ev::keyup, move |_| was_activated.set_value(false)),
    ];
    on_cleanup(move || listeners.into_iter().for_each(|listener| listener.remove()));
    view! { {move || tip.get().map(|tip| view! { <Tooltip tip=tip/> })} }
}

#[component]
fn Tooltip(tip: Tip) -> impl IntoView {
    let node: NodeRef<html::Div> = NodeRef::new();
    let at = RwSignal::new(None);
    let Tip { anchor, side, .. } = tip;
    Effect::new(move || {
        if let Some(element) = node.get() {
            let size = dom::rect(&element);
            at.set(Some(position(anchor, size.w, size.h, dom::window_size(), side)));
        }
    });
    view! {
        <div
            node_ref=node
            class="tooltip"
            class:tooltip--waiting=move || at.get().is_none()
            aria-hidden="true"
            style=move || at.get().map(|at| format!("left:{}px;top:{}px", at.x, at.y))
        >
            {tip.text}
            {tip.key.map(|key| view! { <kbd>{key}</kbd> })}
        </div>
    }
}

/// Returns the tip of `target` or of its nearest ancestor that has one.
fn find(target: &web_sys::EventTarget) -> Option<Tip> {
    let element = target.dyn_ref::<Element>()?;
    let owner = element.closest("[data-tip]").ok().flatten()?;
    Some(Tip {
        text: owner.get_attribute("data-tip").filter(|text| !text.is_empty())?,
        key: owner.get_attribute("data-key"),
        anchor: dom::rect(&owner),
        // A remedy's command must not cover the diagnosis above it.
        side: if owner.matches(".info-panel__buttons > *, .operations > *") == Ok(true) {
            Side::Below
        } else {
            Side::Above
        },
    })
}
