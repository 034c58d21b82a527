//! Walkthroughs: the numbered steps of a command trace or a chain of causes.

mod step_badge;

use leptos::html;
use leptos::prelude::*;

pub use step_badge::StepBadge;

use super::derived::memo;
use super::dom;
use super::icons::Icon;
use super::network::MatchedRules;
use super::page::{Page, page};
use super::text::{PlainText, t};
use super::widgets::{Button, IconButton};
use orrery_i18n::Lang;
use orrery_ui_model::intent::Intent;
use orrery_view::clock::SeekTo;
use orrery_view::clock::StepSize;
use orrery_view::format::instant;
use orrery_view::walkthrough::{Step, StepMessage, adjacent_step, current_step};

/// The list of steps, with the current one expanded.
#[component]
pub fn Walkthrough(
    steps: Vec<Step>,
    /// Whether the steps are a command trace, as opposed to a chain of causes.
    #[prop(optional)]
    is_story: bool,
) -> impl IntoView {
    let page = page();
    let now = now(page);

    let list: NodeRef<html::Ol> = NodeRef::new();
    Effect::new(move |before: Option<Option<usize>>| {
        let now = now.get();
        // Scroll when the step changes, but not initially, so that the user starts at the top.
        // A chain of causes also grows by itself, which must not push the headline out of view.
        let follows = is_story || page.store.clock.with_untracked(|clock| clock.is_rewound());
        if follows && before.flatten().is_some_and(|before| Some(before) != now) {
            request_animation_frame(move || reveal(list));
        }
        now
    });
    let step = move |(number, step)| {
        view! { <StepItem number=number step=step is_story=is_story now=now/> }
    };
    view! { <ol class="walkthrough" class:walkthrough--trace=is_story node_ref=list>{steps.into_iter().enumerate().map(step).collect_view()}</ol> }
}

/// Scrolls the current step into view by the shortest distance.
fn reveal(list: NodeRef<html::Ol>) {
    let list = list.try_get_untracked().flatten();
    let step = list.and_then(|list| list.query_selector(".walkthrough__step--now").ok().flatten());
    if let Some(step) = step {
        let options = js_sys::Object::new();
        let _ = js_sys::Reflect::set(&options, &"block".into(), &"nearest".into());
        dom::call(&step, "scrollIntoView", &[&options.into()]);
    }
}

/// Returns a memo of the current step's index.
pub fn now(page: Page) -> Memo<Option<usize>> {
    memo(move || {
        // Avoid subscribing to the clock while there are no steps.
        if page.store.inspector.with(|view| view.as_ref().is_none_or(|it| it.steps().is_empty())) {
            return None;
        }
        let position = page.store.clock.with(|clock| clock.cursor());
        page.store.inspector.with(|view| current_step(view.as_ref()?.steps(), position))
    })
}

#[component]
fn StepItem(
    /// The step's zero-based index.
    number: usize,
    step: Step,
    /// Whether the step belongs to a command trace.
    is_story: bool,
    /// The current step's index.
    now: Memo<Option<usize>>,
) -> impl IntoView {
    let page = page();
    let target = if is_story { SeekTo::Step(number) } else { step.seek_target() };
    let (at, content) = (step.at, step.content.clone());
    let is_now = memo(move || now.get() == Some(number));
    let is_later = move || now.get().is_none_or(|now| now < number);
    let title = {
        let content = step.content.clone();
        move || page.lang.get().step(&content)
    };
    let note = {
        let content = step.content.clone();
        move || page.lang.get().step_note(&content)
    };
    let is_error = step.is_failure();
    let (requests, total) = (StoredValue::new(step.messages), step.messages_total);
    view! {
        <li
            class="walkthrough__step"
            class:walkthrough__step--now=is_now
            class:walkthrough__step--later=is_later
        >
            <button
                type="button"
                class="walkthrough__go"
                aria-current=move || is_now.get().then_some("step")
                on:click=move |_| page.send(Intent::Seek(target))
            >
                <StepBadge step=number is_error=is_error now=now/>
                <span class="walkthrough__title">
                    {move || view! { <PlainText sentence=title()/> }}
                </span>
                <span class="walkthrough__time">{instant(at)}</span>
            </button>
            <Show when=move || is_now.get()>
                <p class="walkthrough__note">
                    {
                        let note = note.clone();
                        move || view! { <PlainText sentence=note()/> }
                    }
                </p>
                <MatchedRules content=content.clone()/>
                {requests.with_value(|requests| (!requests.is_empty()).then(|| {
                    view! { <Requests requests=requests.clone() total=total/> }
                }))}
            </Show>
        </li>
    }
}

/// The requests that make up a step.
#[component]
fn Requests(
    /// The first few requests.
    requests: Vec<StepMessage>,
    /// The total number of requests.
    total: usize,
) -> impl IntoView {
    let page = page();
    let more = total - requests.len();
    let item = move |request: StepMessage| {
        let position = request.position;
        view! {
            <li>
                <button
                    type="button"
                    class="walkthrough__request"
                    on:click=move |_| page.send(Intent::Seek(SeekTo::Position(position)))
                >
                    <span class="walkthrough__text">{request.description.to_string()}</span>
                    <span>{format!("{} → {}", request.from.label(), request.to.label())}</span>
                    <span class="walkthrough__time">{instant(request.at)}</span>
                </button>
            </li>
        }
    };
    view! {
        <details class="walkthrough__requests">
            <summary>{move || page.lang.get().messages_count(total)}</summary>
            <ol>{requests.into_iter().map(item).collect_view()}</ol>
            {(more > 0).then(|| view! { <p>{move || page.lang.get().and_more(more)}</p> })}
        </details>
    }
}

/// The Back and Next buttons. They stay mounted as steps are added.
#[component]
pub fn WalkthroughFooter() -> impl IntoView {
    let page = page();
    let now = now(page);
    let go = move |back: bool| {
        // The next step may not have been simulated yet, so step instead of seeking.
        if untrack(|| page.store.has_walkthrough()) {
            return page.send(Intent::Step { grain: StepSize::Walkthrough, back });
        }
        let position = page.store.clock.with_untracked(|clock| clock.cursor());
        let next = page.store.inspector.with_untracked(|view| {
            let steps = view.as_ref()?.steps();
            Some(steps.get(adjacent_step(steps, position, back)?)?.seek_target())
        });
        if let Some(next) = next {
            page.send(Intent::Seek(next));
        }
    };
    let steps = memo(move || {
        page.store.inspector.with(|view| {
            let view = view.as_ref()?;
            Some((
                view.steps().len(),
                view.walkthrough.as_ref().is_some_and(|story| story.is_ongoing),
            ))
        })
    });
    let at_end = move || match steps.get() {
        Some((_, true)) => false,
        Some((steps, false)) => now.get().is_some_and(|now| now + 1 >= steps),
        None => true,
    };
    view! {
        <div class="walkthrough__foot">
            <Button
                icon="left"
                disabled=Signal::derive(move || now.get().is_none())
                on_click=move |_| go(true)
            >
                {t(Lang::step_before)}
            </Button>
            <Button
                disabled=Signal::derive(at_end)
                on_click=move |_| go(false)
            >
                {t(Lang::step_next)}
                <Icon name="right"/>
            </Button>
        </div>
    }
}

/// The play/pause button, for layouts in which the steps replace the time bar.
#[component]
pub fn PlayButton() -> impl IntoView {
    let page = page();
    let playing = page.store.playing;
    let (play, pause) = (t(Lang::play), t(Lang::pause));
    view! {
        <IconButton
            icon=Signal::derive(move || if playing.get() { "pause" } else { "play" })
            class="icon-button--framed walkthrough__play"
            label=Signal::derive(move || if playing.get() { pause() } else { play() }.to_string())
            on_click=move |_| {
                page.send(if playing.get_untracked() { Intent::Pause } else { Intent::Play });
            }
        />
    }
}
