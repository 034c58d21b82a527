//! A walkthrough's steps as a lane of equal-width bands. On phones it replaces the time bar.

use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::{Element, KeyboardEvent};

use crate::derived::memo;
use crate::dom;
use crate::keys::press;
use crate::page::{Page, page};
use crate::text::t;
use crate::walkthrough::{StepBadge, now};
use orrery_i18n::Lang;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::keys::Area;
use orrery_view::clock::SeekTo;
use orrery_view::inspector::WalkthroughView;
use orrery_view::story::plain;
use orrery_view::walkthrough::Step;

/// The steps lane. It is one tab stop; the arrow keys move between steps.
#[component]
pub fn Steps() -> impl IntoView {
    let page = page();
    let now = now(page);
    let positions = memo(move || {
        let positions =
            |story: &WalkthroughView| story.steps.iter().map(|step| step.position).collect();
        with_story(page, positions).unwrap_or_else(Vec::<u64>::new)
    });
    let on_key = move |event: KeyboardEvent| {
        let last = positions.with_untracked(Vec::len).saturating_sub(1);
        let here = focused(&event).unwrap_or(0);
        let to = match event.key().as_str() {
            _ if event.ctrl_key() || event.alt_key() || event.meta_key() => return,
            "ArrowLeft" => here.saturating_sub(1),
            "ArrowRight" => (here + 1).min(last),
            "Home" => 0,
            "End" => last,
            _ => return press(page, Area::Bench, &event, |_| ()),
        };
        event.prevent_default();
        event.stop_propagation();
        seek_to_step(page, to);
        dom::focus(&dom_id(to));
    };
    view! {
        <ol class="steps" aria-label=t(Lang::lane_steps) on:keydown=on_key>
            <For
                each=move || positions.get().into_iter().enumerate()
                key=|step| *step
                children=move |(number, _)| view! { <StepBand number=number now=now/> }
            />
        </ol>
    }
}

fn with_story<T>(page: Page, read: impl FnOnce(&WalkthroughView) -> T) -> Option<T> {
    page.store.inspector.with(|view| view.as_ref()?.walkthrough.as_ref().map(read))
}

fn dom_id(step: usize) -> String {
    format!("step-{step}")
}

/// Returns the focused step, which can be ahead of the current one during rapid key presses.
fn focused(event: &KeyboardEvent) -> Option<usize> {
    let element: Element = event.target()?.dyn_into().ok()?;
    element.id().strip_prefix("step-")?.parse().ok()
}

fn seek_to_step(page: Page, step: usize) {
    page.send(Intent::Seek(SeekTo::Step(step)));
}

/// A step's band: its number, and a short label if that fits.
#[component]
fn StepBand(
    /// The step's zero-based index.
    number: usize,
    /// The current step's index.
    now: Memo<Option<usize>>,
) -> impl IntoView {
    let page = page();
    // A step's content can grow after it first appears.
    let content = memo(move || {
        let content =
            |story: &WalkthroughView| story.steps.get(number).map(|step| step.content.clone());
        with_story(page, content).flatten()
    });
    let is_error =
        untrack(|| with_story(page, |story| story.steps.get(number).is_some_and(Step::is_failure)));
    let label = move || content.get().map(|content| page.lang.get().step_short(&content));
    let sentence = move || {
        let content = content.get().map(|content| plain(&page.lang.get().step(&content)));
        content.unwrap_or_default()
    };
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
                class:steps__go--trouble=is_error.unwrap_or(false)
                tabindex=move || if is_tab_stop() { "0" } else { "-1" }
                aria-current=move || is_now.get().then_some("step")
                data-tip=sentence
                on:click=move |_| seek_to_step(page, number)
            >
                <StepBadge step=number is_error=is_error.unwrap_or(false) now=now/>
                <span class="steps__word" aria-hidden="true">{label}</span>
                <span class="unseen">" "{sentence}</span>
            </button>
        </li>
    }
}
