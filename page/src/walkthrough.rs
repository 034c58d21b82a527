//! Walkthroughs: the numbered steps of a request or a chain of causes.

use leptos::html;
use leptos::prelude::*;

use super::close_up::zoom_component;
use super::derived::memo;
use super::dom;
use super::icons::Icon;
use super::network::MatchedRules;
use super::text::{PlainText, t};
use super::widgets::Button;
use crate::context::{Context, context};
use orrery_i18n::{panels, pod_card, story};
use orrery_ui_model::intent::Intent;
use orrery_view::clock::{SeekTo, StepSize};
use orrery_view::close_up::Component;
use orrery_view::format::instant;
use orrery_view::walkthrough::{Step, adjacent_step, current_step};

/// The list of steps, with the current one expanded.
#[component]
pub fn Walkthrough(
    steps: Vec<Step>,
    /// Whether the steps are a request's, as opposed to a chain of causes.
    #[prop(optional)]
    is_story: bool,
) -> impl IntoView {
    let cx: Context = context();
    let now = now(cx);

    let list: NodeRef<html::Ol> = NodeRef::new();
    Effect::new(move |before: Option<Option<usize>>| {
        let now = now.get();
        // Scroll when the step changes, but not initially, so that the user starts at the top.
        // A chain of causes also grows by itself, which must not push the headline out of view.
        let follows = is_story || cx.store.clock.with_untracked(|clock| clock.is_rewound());
        if follows && before.flatten().is_some_and(|before| Some(before) != now) {
            request_animation_frame(move || reveal(list));
        }
        now
    });
    let items = steps.into_iter().enumerate().map(|(number, step)| {
        let target = if is_story { SeekTo::Step(number) } else { step.seek_target() };
        item(cx, number, step, target, now)
    });
    let items = items.collect_view();
    view! { <ol class="walkthrough" class:walkthrough--trace=is_story node_ref=list>{items}</ol> }
}

/// Scrolls the current step into view by the shortest distance.
fn reveal(list: NodeRef<html::Ol>) {
    let list = list.try_get_untracked().flatten();
    let step = list.and_then(|list| list.query_selector(".walkthrough__step--now").ok().flatten());
    if let Some(step) = step {
        dom::call(&step, "scrollIntoView", &[&dom::object(&[("block", "nearest".into())])]);
    }
}

/// Returns a memo of the current step's index.
fn now(cx: Context) -> Memo<Option<usize>> {
    memo(move || {
        // Avoid subscribing to the clock while there are no steps.
        if cx.store.inspector.with(|view| view.as_ref().is_none_or(|it| it.steps().is_empty())) {
            return None;
        }
        let position = cx.store.clock.with(|clock| clock.cursor());
        cx.store.inspector.with(|view| current_step(view.as_ref()?.steps(), position))
    })
}

/// Renders the step with the index `number`, which a press seeks to.
fn item(
    cx: Context,
    number: usize,
    step: Step,
    target: SeekTo,
    now: Memo<Option<usize>>,
) -> AnyView {
    let is_now = memo(move || now.get() == Some(number));
    let is_later = move || now.get().is_none_or(|now| now < number);
    let is_failure = step.is_failure();
    let time = instant(step.at);
    let content = step.content.clone();
    let title = move || view! { <PlainText sentence=story::step(&content, cx.lang.get())/> };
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
                on:click=move |_| cx.send(Intent::Seek(target))
            >
                <span class="disc" class:disc--trouble=is_failure>
                    {is_failure.then(|| view! { <Icon name="close"/> })}
                    <span class:unseen=is_failure>{number + 1}</span>
                </span>
                <span class="walkthrough__title">{title}</span>
                <span class="walkthrough__time">{time}</span>
            </button>
            {move || is_now.get().then(|| details(cx, &step))}
        </li>
    }
    .into_any()
}

/// Renders the current step's note and rules, and the way into its component.
fn details(cx: Context, step: &Step) -> AnyView {
    let lang = cx.lang.get();
    let component = step.locations.iter().find_map(Component::at);
    let look_inside = component.filter(|_| cx.store.component.with(Option::is_none)).map(|it| {
        view! {
            <Button icon="zoom-in" on_click=move |_| zoom_component(cx.to(), it.clone())>
                {pod_card::ZOOM[lang]}
            </Button>
        }
    });
    view! {
        <p class="walkthrough__note"><PlainText sentence=story::step_note(&step.content, lang)/></p>
        <MatchedRules content=step.content.clone()/>
        {look_inside}
    }
    .into_any()
}

/// The Back and Next buttons. They stay mounted as steps are added.
#[component]
pub fn WalkthroughFooter() -> impl IntoView {
    let cx: Context = context();
    let now = now(cx);
    let go = move |back: bool| {
        // Several steps of a request can share a position, so step instead of seeking.
        if cx
            .selected
            .with_untracked(|it| matches!(it, Some(orrery_view::subject::Subject::Request(_))))
        {
            return cx.send(Intent::Step { grain: StepSize::Walkthrough, back });
        }
        let position = cx.store.clock.with_untracked(|clock| clock.cursor());
        let next = cx.store.inspector.with_untracked(|view| {
            let steps = view.as_ref()?.steps();
            Some(steps.get(adjacent_step(steps, position, back)?)?.seek_target())
        });
        if let Some(next) = next {
            cx.send(Intent::Seek(next));
        }
    };
    let at_end = move || {
        cx.store
            .inspector
            .get()
            .is_none_or(|view| now.get().is_some_and(|now| now + 1 >= view.steps().len()))
    };
    view! {
        <div class="walkthrough__foot">
            <Button
                icon="left"
                disabled=Signal::derive(move || now.get().is_none())
                on_click=move |_| go(true)
            >
                {t(&panels::STEP_BEFORE)}
            </Button>
            <Button
                disabled=Signal::derive(at_end)
                on_click=move |_| go(false)
            >
                {t(&panels::STEP_NEXT)}
                <Icon name="right"/>
            </Button>
        </div>
    }
}
