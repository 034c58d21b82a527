//! The steps of a story, a trace or a narrated lesson, as named segments of equal width.

use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::{Element, KeyboardEvent};

use super::TimeBarContext;
use crate::context::context;
use crate::derived::memo;
use crate::dom;
use crate::keys::press;
use crate::story::{current, with_steps};
use crate::text::t;
use orrery_i18n::{story, timebar};
use orrery_ui_model::intent::Intent;
use orrery_ui_model::keys::Area;
use orrery_view::clock::SeekTo;
use orrery_view::story::plain;
use orrery_view::walkthrough::Step;

/// The segments. They are one tab stop; the arrow keys move between steps.
#[component]
pub fn Steps() -> impl IntoView {
    let cx: TimeBarContext = context();
    let now = current(cx.store);
    let count = memo(move || with_steps(cx.store, |steps| steps.len()));
    let on_key = move |event: KeyboardEvent| {
        let last = count.get_untracked().saturating_sub(1);
        let here = focused(&event).unwrap_or(0);
        let to = match event.key().as_str() {
            _ if event.ctrl_key() || event.alt_key() || event.meta_key() => return,
            "ArrowLeft" => here.saturating_sub(1),
            "ArrowRight" => (here + 1).min(last),
            "Home" => 0,
            "End" => last,
            _ => return press(cx.to(), Area::Bench, &event, |_| ()),
        };
        event.prevent_default();
        event.stop_propagation();
        seek_to_step(cx, to);
        dom::focus(&dom_id(to));
    };
    view! {
        <ol class="steps" aria-label=t(&timebar::LANE_STEPS) on:keydown=on_key>
            <For
                each=move || 0..count.get()
                key=|step| *step
                children=move |number| view! { <Segment number=number now=now/> }
            />
        </ol>
    }
}

fn dom_id(step: usize) -> String {
    format!("step-{step}")
}

/// Returns the focused step, which can be ahead of the current one during rapid key presses.
fn focused(event: &KeyboardEvent) -> Option<usize> {
    let element: Element = event.target()?.dyn_into().ok()?;
    element.id().strip_prefix("step-")?.parse().ok()
}

fn seek_to_step(cx: TimeBarContext, step: usize) {
    cx.send(Intent::Seek(SeekTo::Step(step)));
}

#[component]
fn Segment(
    /// The step's zero-based index.
    number: usize,
    /// The current step's index.
    now: Memo<Option<usize>>,
) -> impl IntoView {
    let cx: TimeBarContext = context();
    // A step's content can grow after it first appears.
    let step = memo(move || with_steps(cx.store, |steps| steps.get(number).cloned()));
    let is_failure = move || step.with(|it| it.as_ref().is_some_and(Step::is_failure));
    let label = move || step.get().map(|step| story::step_short(&step.content, cx.lang.get()));
    let sentence = move || step.get().map(|step| plain(&story::step(&step.content, cx.lang.get())));
    let is_now = memo(move || now.get() == Some(number));
    let is_later = move || now.get().is_none_or(|now| now < number);
    let is_tab_stop = move || now.get().unwrap_or(0) == number;
    view! {
        <li class="steps__step">
            <button
                type="button"
                id=dom_id(number)
                class="steps__go"
                class:steps__go--now=is_now
                class:steps__go--later=is_later
                class:steps__go--trouble=is_failure
                tabindex=move || if is_tab_stop() { "0" } else { "-1" }
                aria-current=move || is_now.get().then_some("step")
                data-tip=sentence
                on:click=move |_| seek_to_step(cx, number)
            >
                <span class="steps__word">{label}</span>
                <span class="unseen">": "{sentence}</span>
            </button>
        </li>
    }
}
