//! The steps in Details: of what has just happened, or of the open story.

use std::time::Duration;

use leptos::prelude::*;

use super::StoryContext;
use super::{current, subject};
use crate::derived::{distinct, memo};
use crate::icons::Icon;
use crate::page::Dialog;
use crate::text::PlainText;
use crate::widgets::IconButton;
use orrery_i18n::{narrator as texts, story};
use orrery_ui_model::intent::Intent;
use orrery_view::clock::SeekTo;
use orrery_view::story::Census;
use orrery_view::subject::{Location, Subject};
use orrery_view::walkthrough::Step;

const HEXAGON: &str = r#"<path d="M7 .8l6.200 3.600v7.200L7 15.200.8 11.600V4.400z"/>"#;

/// Returns whether what has just happened concerns a subject.
pub fn concerns(cx: StoryContext, subject: &Subject) -> bool {
    let is_in = |step: &Step| match subject {
        Subject::Object(id) => {
            let is_host = |it: &Location| matches!(it, Location::Part(host, _) if *host == id.name);
            step.story().is_some_and(|it| it.objects.contains(id))
                || id.kind == "Node" && step.beats.is_empty() && step.locations.iter().any(is_host)
        }
        _ => false,
    };
    cx.store.narration.with(|it| it.iter().flat_map(|it| &it.steps).any(is_in))
}

/// Renders the list, if there are steps.
pub fn list(cx: StoryContext) -> AnyView {
    let store = cx.store;
    let is_open = memo(move || subject(store).is_some());
    let steps = memo(move || match is_open.get() {
        true => store.story.get().map(|it| it.steps.clone()).unwrap_or_default(),
        false => store.narration.get().map(|it| it.steps.clone()).unwrap_or_default(),
    });
    let now = current(store);
    let count = memo(move || steps.with(Vec::len));
    let ago = distinct(move || {
        let at = store.narration.with(|it| Some(it.as_ref()?.at))?;
        Some(store.clock.with(|clock| clock.time).saturating_sub(at).as_secs())
    });
    let ago = move || {
        let seconds = ago.get().filter(|it| *it > 0)?;
        Some(texts::ago(&brief(Duration::from_secs(seconds), cx)).text(cx.lang.get()))
    };
    let title =
        move || (if is_open.get() { texts::STEPS } else { texts::WHAT_HAPPENED })[cx.lang.get()];
    let share = move |_| {
        open_if_live(cx);
        cx.after_story(Box::new(move || cx.dialog.set(Some(Dialog::Share))));
    };
    let step_at = move |at: usize| memo(move || steps.with(|it| it.get(at).cloned()));
    let section = move || {
        view! {
            <section class="happened">
                <div class="happened__head">
                    <h2>{title}</h2>
                    <span>{ago}</span>
                    {(!cx.mode.is_embed()).then(|| view! {
                        <IconButton icon="share" label=crate::text::label(&texts::SHARE) on_click=share/>
                    })}
                </div>
                <ol class="walkthrough">
                    <For
                        each=move || 0..count.get()
                        key=|at| *at
                        children=move |at| item(cx, at, step_at(at), now)
                    />
                </ol>
            </section>
        }
    };
    let has_steps = memo(move || count.get() > 0);
    (move || has_steps.get().then(section)).into_any()
}

fn brief(time: Duration, cx: StoryContext) -> String {
    let lang = cx.lang.get();
    match time.as_secs() {
        seconds @ ..120 => texts::seconds(seconds).text(lang),
        seconds => texts::minutes(seconds / 60).text(lang),
    }
}

fn open_if_live(cx: StoryContext) {
    if let Some(narration) = cx.store.narration.get_untracked() {
        super::open(cx, narration.subject.clone());
    }
}

fn item(
    cx: StoryContext,
    at: usize,
    step: Memo<Option<Step>>,
    now: Memo<Option<usize>>,
) -> AnyView {
    let is_now = move || now.get() == Some(at);
    let is_key = move || {
        now.get().is_none()
            && cx.store.narration.with(|it| it.as_ref().is_some_and(|it| it.key == Some(at)))
    };
    let is_failure = memo(move || step.with(|it| it.as_ref().is_some_and(Step::is_failure)));
    let texts = move || {
        let content = step.get()?.content;
        let lang = cx.lang.get();
        Some(view! {
            <span class="happened__heading"><PlainText sentence=story::step(&content, lang)/></span>
            " "
            <span class="happened__note"><PlainText sentence=story::step_note(&content, lang)/></span>
        })
    };
    let go = move |_| {
        open_if_live(cx);
        cx.after_story(Box::new(move || cx.send(Intent::Seek(SeekTo::Step(at)))));
    };
    view! {
        <li
            class="walkthrough__step"
            class:walkthrough__step--now=move || is_now() || is_key()
            class:walkthrough__step--later=move || now.get().is_some_and(|now| now < at)
        >
            <button type="button" class="walkthrough__go" aria-current=move || is_now().then_some("step") on:click=go>
                <span class="disc" class:disc--trouble=is_failure>
                    {move || is_failure.get().then(|| view! { <Icon name="close"/> })}
                    <span class:unseen=is_failure>{at + 1}</span>
                </span>
                <span class="walkthrough__title">{texts}</span>
                {move || Some(census(cx, step.get()?.story()?.census.clone()?))}
            </button>
        </li>
    }
    .into_any()
}

fn census(cx: StoryContext, Census { workload, pods, ready, wanted }: Census) -> AnyView {
    let slot = cx.store.objects.cell(&workload).and_then(|it| it.with_untracked(|it| it.slot));
    let color =
        slot.map_or("--owner:var(--ink-3)".to_owned(), |it| format!("--owner:var(--owner-{it})"));
    let pod = |state: orrery_view::pod::PodDisplayState| {
        view! { <svg viewBox="0 0 14 16" data-state=state.slug() inner_html=HEXAGON></svg> }
    };
    view! {
        <span class="happened__census" class:happened__census--whole=ready == wanted>
            <span class="happened__pods" style=color aria-hidden="true">{pods.into_iter().map(pod).collect_view()}</span>
            {texts::census(ready, wanted).text(cx.lang.get())}
        </span>
    }
    .into_any()
}
