//! Walkthroughs: the numbered steps of a lesson, a command trace or a chain of causes.

mod disc;
mod made;

use leptos::html;
use leptos::prelude::*;

pub use disc::Disc;
pub use made::MadeSoFar;

use super::dom;
use super::icons::Icon;
use super::network::Met;
use super::page::{Centre, Page, page};
use super::steady::memo;
use super::text::{PlainWords, t};
use super::widgets::{Button, ButtonKind, IconButton};
use orrery_view::clock::Grain;
use orrery_view::format::instant;
use orrery_view::intent::{Intent, SeekTo};
use orrery_view::telling::{Request, Step, Told, neighbour, present};
use orrery_view::words::Lang;

/// The list of steps, with the current one expanded.
#[component]
pub fn Telling(
    steps: Vec<Step>,
    /// Whether the steps are a lesson or command trace, as opposed to a chain of causes.
    #[prop(optional)]
    is_story: bool,
) -> impl IntoView {
    let page = page();
    let now = now(page);
    let views: Vec<Option<Centre>> = steps.iter().map(view_of).collect();
    Effect::new(move || {
        if let Some(Some(centre)) = now.get().and_then(|now| views.get(now).copied()) {
            page.centre.set(centre);
        }
    });
    let list: NodeRef<html::Ol> = NodeRef::new();
    Effect::new(move |before: Option<Option<usize>>| {
        let now = now.get();
        // Scroll when the step changes, but not initially, so that the user starts at the top.
        if before.flatten().is_some_and(|before| Some(before) != now) {
            request_animation_frame(move || reveal(list));
        }
        now
    });
    let step = move |(number, step)| {
        view! { <StepItem number=number step=step is_story=is_story now=now/> }
    };
    view! { <ol class="telling" class:telling--story=is_story node_ref=list>{steps.into_iter().enumerate().map(step).collect_view()}</ol> }
}

/// Scrolls the current step into view by the shortest distance.
fn reveal(list: NodeRef<html::Ol>) {
    let list = list.try_get_untracked().flatten();
    let step = list.and_then(|list| list.query_selector(".telling__step--now").ok().flatten());
    if let Some(step) = step {
        let how = js_sys::Object::new();
        let _ = js_sys::Reflect::set(&how, &"block".into(), &"nearest".into());
        dom::call(&step, "scrollIntoView", &[&how.into()]);
    }
}

/// Returns the center view that a lesson step requests, if any.
fn view_of(step: &Step) -> Option<Centre> {
    let Told::Words(words) = &step.told else { return None };
    Centre::ALL.into_iter().find(|centre| centre.slug().unwrap_or("placement") == words.view)
}

/// Returns a memo of the current step's index.
pub fn now(page: Page) -> Memo<Option<usize>> {
    memo(move || {
        // Avoid subscribing to the clock while there are no steps.
        if page.board.inspector.with(|view| view.as_ref().is_none_or(|it| it.steps().is_empty())) {
            return None;
        }
        let stand = page.board.clock.with(|clock| clock.stand());
        page.board.inspector.with(|view| present(view.as_ref()?.steps(), stand))
    })
}

#[component]
fn StepItem(
    /// The step's zero-based index.
    number: usize,
    step: Step,
    /// Whether the step belongs to a lesson or command trace.
    is_story: bool,
    /// The current step's index.
    now: Memo<Option<usize>>,
) -> impl IntoView {
    let page = page();
    let place = if is_story { SeekTo::Step(number) } else { step.place() };
    let (at, told) = (step.at, step.told.clone());
    let is_now = memo(move || now.get() == Some(number));
    let is_later = move || now.get().is_none_or(|now| now < number);
    let title = {
        let told = step.told.clone();
        move || page.lang.get().step(&told)
    };
    let note = {
        let told = step.told.clone();
        move || page.lang.get().step_note(&told)
    };
    let trouble = step.is_trouble();
    let (requests, total) = (StoredValue::new(step.requests), step.requests_total);
    view! {
        <li
            class="telling__step"
            class:telling__step--now=is_now
            class:telling__step--later=is_later
        >
            <button
                type="button"
                class="telling__go"
                aria-current=move || is_now.get().then_some("step")
                on:click=move |_| page.send(Intent::Seek(place))
            >
                <Disc step=number is_trouble=trouble now=now/>
                <span class="telling__title">
                    {move || view! { <PlainWords sentence=title()/> }}
                </span>
                <span class="telling__time">{instant(at)}</span>
            </button>
            <Show when=move || is_now.get()>
                <p class="telling__note">
                    {
                        let note = note.clone();
                        move || view! { <PlainWords sentence=note()/> }
                    }
                </p>
                <Met told=told.clone()/>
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
    requests: Vec<Request>,
    /// The total number of requests.
    total: usize,
) -> impl IntoView {
    let page = page();
    let more = total - requests.len();
    let item = move |request: Request| {
        let position = request.position;
        view! {
            <li>
                <button
                    type="button"
                    class="telling__request"
                    on:click=move |_| page.send(Intent::Seek(SeekTo::Position(position)))
                >
                    <span class="telling__said">{request.said.to_string()}</span>
                    <span>{format!("{} → {}", request.from.label(), request.to.label())}</span>
                    <span class="telling__time">{instant(request.at)}</span>
                </button>
            </li>
        }
    };
    view! {
        <details class="telling__requests">
            <summary>{move || page.lang.get().messages_count(total)}</summary>
            <ol>{requests.into_iter().map(item).collect_view()}</ol>
            {(more > 0).then(|| view! { <p>{move || page.lang.get().and_more(more)}</p> })}
        </details>
    }
}

/// The Back, Play and Next buttons. They stay mounted as steps are added.
#[component]
pub fn TellingFoot() -> impl IntoView {
    let page = page();
    let now = now(page);
    let go = move |back: bool| {
        // The next step may not have been simulated yet, so step instead of seeking.
        if untrack(|| page.board.follows()) {
            return page.send(Intent::Step { grain: Grain::Beat, back });
        }
        let stand = page.board.clock.with_untracked(|clock| clock.stand());
        let next = page.board.inspector.with_untracked(|view| {
            let steps = view.as_ref()?.steps();
            Some(steps.get(neighbour(steps, stand, back)?)?.place())
        });
        if let Some(next) = next {
            page.send(Intent::Seek(next));
        }
    };
    let steps = memo(move || {
        page.board.inspector.with(|view| {
            let view = view.as_ref()?;
            Some((view.steps().len(), view.story.as_ref().is_some_and(|story| story.goes_on)))
        })
    });
    let at_end = move || match steps.get() {
        Some((_, true)) => false,
        Some((steps, false)) => now.get().is_some_and(|now| now + 1 >= steps),
        None => true,
    };
    view! {
        <div class="telling__foot">
            <Button
                icon="left"
                disabled=Signal::derive(move || now.get().is_none())
                on_click=move |_| go(true)
            >
                {t(Lang::step_before)}
            </Button>
            <PlayButton/>
            <Button
                kind=ButtonKind::Primary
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
fn PlayButton() -> impl IntoView {
    let page = page();
    let playing = page.board.playing;
    let (play, pause) = (t(Lang::play), t(Lang::pause));
    view! {
        <IconButton
            icon=Signal::derive(move || if playing.get() { "pause" } else { "play" })
            class="icon-button--framed telling__play"
            label=Signal::derive(move || if playing.get() { pause() } else { play() }.to_string())
            on_click=move |_| {
                page.send(if playing.get_untracked() { Intent::Pause } else { Intent::Play });
            }
        />
    }
}
