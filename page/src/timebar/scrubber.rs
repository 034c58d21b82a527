//! The scrubber: the draggable playhead that spans all lanes.

use std::time::Duration;

use leptos::html;
use leptos::prelude::*;
use web_sys::{KeyboardEvent, PointerEvent};

use crate::derived::memo;
use crate::dom;
use crate::keys::press;
use crate::page::page;
use crate::text::t;
use crate::widgets::drag;
use orrery_i18n::Lang;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::keys::Area;
use orrery_view::clock::SeekTo;
use orrery_view::format::instant;

use super::lanes::LaneContext;
use super::preview::Preview;

/// The timeline slider: one tab stop, video player keys and a preview on hover.
#[component]
pub fn Scrubber() -> impl IntoView {
    let page = page();
    let LaneContext { lanes, scale, .. } = expect_context();
    let node: NodeRef<html::Div> = NodeRef::new();
    // The pointer's position over the lanes, in pixels.
    let hover = RwSignal::new(None::<f64>);
    let x_of = move |event: &PointerEvent| {
        let rect = node.get_untracked().map(|element| dom::rect(&element)).unwrap_or_default();
        let fraction = (f64::from(event.client_x()) - rect.x) / rect.w.max(1.0);
        fraction.clamp(0.0, 1.0) * scale.get_untracked().width
    };
    let seek = move |event: &PointerEvent| {
        let time = scale.get_untracked().time(x_of(event));
        page.send(Intent::Seek(SeekTo::Time(time)));
    };
    let on_down = move |event: PointerEvent| {
        if event.button() != 0 {
            return;
        }
        drag::begin(node, &event);
        page.scrubbing.set(true);
        page.send(Intent::Pause);
        seek(&event);
    };
    let on_move = move |event: PointerEvent| {
        hover.set((event.pointer_type() != "touch").then(|| x_of(&event)));
        if page.scrubbing.get_untracked() {
            seek(&event);
        }
    };
    let release = move |_: PointerEvent| page.scrubbing.set(false);
    let on_key = move |event: KeyboardEvent| press(page, Area::Timeline, &event, |_| {});
    let clock = page.store.clock;
    let value = move || {
        let (position, time) = clock.with(|clock| (clock.position, clock.time));
        let leader = lanes.with(|lanes| {
            let preview = lanes.preview(time, Duration::ZERO);
            preview.term.and_then(|band| band.leader.clone())
        });
        page.lang.get().timeline_value(position, &instant(time), leader.as_deref())
    };
    view! {
        <div
            class="scrubber"
            class:scrubber--dragging=page.scrubbing
            node_ref=node
            role="slider"
            tabindex="0"
            aria-label=t(Lang::timeline)
            aria-valuemin="0"
            aria-valuemax=move || clock.with(|clock| clock.position_end)
            aria-valuenow=move || clock.with(|clock| clock.position)
            aria-valuetext=value
            on:pointerdown=on_down
            on:pointermove=on_move
            on:pointerup=release
            on:pointercancel=release
            on:pointerleave=move |_| hover.set(None)
            on:keydown=on_key
        >
            <FutureOverlay/>
            <Playhead hover=hover/>
        </div>
        <Preview at_px=hover/>
    }
}

/// The overlay that dims the history after the playhead.
#[component]
fn FutureOverlay() -> impl IntoView {
    let LaneContext { lanes, scale, head } = expect_context();
    // The style stays constant while playing at the end of the history.
    let style = memo(move || {
        let scale = scale.get();
        let left = head.get().clamp(0.0, scale.width);
        let right = scale.x(lanes.with(|lanes| lanes.end)).clamp(0.0, scale.width);
        match right > left {
            true => format!("transform:translateX({left:.1}px) scaleX({:.1})", right - left),
            false => "visibility:hidden".to_string(),
        }
    });
    view! { <span class="scrubber__future" style=move || style.get()></span> }
}

/// The playhead, and a faint line under the pointer.
#[component]
fn Playhead(
    /// The pointer's position in pixels.
    hover: RwSignal<Option<f64>>,
) -> impl IntoView {
    let store = page().store;
    let LaneContext { scale, head, .. } = expect_context();
    let at = |x: Option<f64>| match x {
        Some(x) => format!("transform:translateX({x:.1}px)"),
        None => "visibility:hidden".to_string(),
    };
    let head = move || {
        let (x, width) = (head.get(), scale.with(|scale| scale.width));
        at((0.0..=width + 0.5).contains(&x).then_some(x))
    };
    view! {
        <span class="scrubber__hover" style=move || at(hover.get())></span>
        <span class="scrubber__head" class:scrubber__head--runs=store.playing style=head></span>
    }
}
