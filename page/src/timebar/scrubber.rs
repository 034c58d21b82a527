//! The scrubber: the history as a line, with a playhead to drag.

use std::time::Duration;

use leptos::html;
use leptos::prelude::*;
use web_sys::{KeyboardEvent, PointerEvent};

use super::TimeBarContext;
use crate::context::context;
use crate::derived::memo;
use crate::dom;
use crate::keys::press;
use crate::store::set_if_changed;
use crate::text::t;
use orrery_i18n::timebar;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::keys::Area;
use orrery_view::clock::SeekTo;
use orrery_view::format::instant;
use orrery_view::timebar::{Scale, Window};

use super::marks::{Failures, Marks};
use super::preview::Preview;

/// The least range of the whole history, so that the first seconds do not rescale it.
const RANGE_MIN: Duration = Duration::from_secs(10);

/// The timeline slider: one tab stop, video player keys and a preview on hover.
#[component]
pub fn Scrubber(start: ReadSignal<Duration>) -> impl IntoView {
    let cx: TimeBarContext = context();
    let lanes = cx.store.lanes;
    let node: NodeRef<html::Div> = NodeRef::new();
    let scale = scale(cx, node, start);
    // The pointer's position, in pixels.
    let hover = RwSignal::new(None::<f64>);
    let x_of = move |event: &PointerEvent| {
        let rect = node.get_untracked().map(|element| dom::rect(&element)).unwrap_or_default();
        let fraction = (f64::from(event.client_x()) - rect.x) / rect.w.max(1.0);
        fraction.clamp(0.0, 1.0) * scale.get_untracked().width
    };
    let seek = move |event: &PointerEvent| {
        let time = scale.get_untracked().time(x_of(event));
        cx.send(Intent::Seek(SeekTo::Time(time)));
    };
    let on_down = move |event: PointerEvent| {
        if event.button() != 0 {
            return;
        }
        dom::begin_drag(&event);
        cx.timebar.scrubbing.set(true);
        cx.send(Intent::Pause);
        seek(&event);
    };
    let on_move = move |event: PointerEvent| {
        hover.set((event.pointer_type() != "touch").then(|| x_of(&event)));
        if cx.timebar.scrubbing.get_untracked() {
            seek(&event);
        }
    };
    let release = move |_: PointerEvent| cx.timebar.scrubbing.set(false);
    let on_key = move |event: KeyboardEvent| press(cx.to(), Area::Timeline, &event, |_| {});
    let clock = cx.store.clock;
    let value = move || {
        let (position, time) = clock.with(|clock| (clock.position, clock.time));
        let leader = lanes.with(|lanes| {
            let preview = lanes.preview(time, Duration::ZERO);
            preview.term.and_then(|band| band.leader.clone())
        });
        timebar::timeline_value(position, &instant(time), leader.as_deref()).plain(cx.lang.get())
    };
    let head = memo(move || {
        let scale = scale.get();
        scale.x(clock.with(|clock| clock.time)).clamp(0.0, scale.width).round()
    });
    view! {
        <div class="time-bar__track">
            <div
                class="scrubber"
                node_ref=node
                role="slider"
                tabindex="0"
                aria-label=t(&timebar::TIMELINE)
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
                <span class="scrubber__past" style=move || format!("transform:scaleX({})", head.get())></span>
                <Marks scale=scale/>
                <span class="scrubber__head" style=move || format!("transform:translateX({}px)", head.get())></span>
            </div>
            <Failures scale=scale/>
            <Preview at_px=hover scale=scale/>
        </div>
    }
}

/// Returns the mapping from time to the pixels of `node`, which keeps the playhead in view.
fn scale(cx: TimeBarContext, node: NodeRef<html::Div>, start: ReadSignal<Duration>) -> Memo<Scale> {
    let lanes = cx.store.lanes;
    let width = RwSignal::new(700.0);
    dom::on_resize(node, move |new, _| _ = width.try_set(new));
    Effect::new(move || {
        let now = cx.store.clock.with(|clock| clock.time);
        let extent = lanes.with_untracked(|lanes| lanes.extent());
        set_if_changed(cx.timebar.window, cx.timebar.window.get_untracked().following(now, extent));
    });
    memo(move || {
        let end = lanes.with(|lanes| lanes.end);
        let (_, range) = Window::All.bounds(end.saturating_sub(start.get()).max(RANGE_MIN));
        let window = match cx.timebar.window.get() {
            Window::All => Window::Span(start.get(), start.get() + range),
            zoomed => zoomed,
        };
        Scale::new(window, end, width.get())
    })
}
