//! The lesson player: narrated lessons and those with predictions and tasks, in the left column.

mod choices;
mod control;
pub mod detour;
mod footer;
mod head;
mod panels;
mod prose;
mod question;
mod step;
mod terms;

use leptos::attr::custom::custom_attribute;
use leptos::prelude::*;

use crate::context::{context, feature_context};
use crate::derived::memo;
use crate::dom;
use crate::text::t;
use orrery_i18n::course;
use orrery_ui_model::intent::Intent;
use orrery_view::Bilingual;
use orrery_view::player::{CheckView, Phase, PlayerAction, PlayerStep, PlayerView};

pub use footer::button;
pub use panels::offer_replaced_file;
pub use prose::{label, quoted_prose};

feature_context! {
    PlayerContext {
        editor: crate::editor::EditorState,
        learn: crate::learn::LearnState,
        teaching: crate::teaching::Grades,
        workspace: crate::workspace::WorkspaceState,
    }
}

/// The parts of the player's view, each of which changes on its own.
#[derive(Clone, Copy)]
pub struct PlayerState {
    /// The step, without its checks.
    step: Memo<Option<PlayerStep>>,
    checks: Memo<Vec<Option<CheckView>>>,
    /// The lesson's steps that the reader goes through. A figure has others for another choice.
    path: Memo<Vec<usize>>,
    /// The step's index among those, and their number.
    position: Memo<(usize, usize)>,
    /// Whether this is a challenge of the running exam.
    in_exam: Memo<bool>,
    can_hand_in: Memo<bool>,
    /// The prediction that is chosen but not yet submitted.
    guess: RwSignal<String>,
    /// Whether the engine is still on its way to another step.
    is_moving: RwSignal<bool>,
    /// The position at which Next was last pressed after a task, and so may have asked.
    asked_at: StoredValue<Option<(usize, usize)>>,
    question: RwSignal<Option<question::Question>>,
}

impl PlayerState {
    /// Returns the action that goes to a place on the path.
    fn go_to(self, place: usize) -> PlayerAction {
        PlayerAction::GoTo(self.path.with_untracked(|it| it.get(place).copied().unwrap_or(0)))
    }
}

/// The element that scrolls.
const BODY: &str = ".player__body";

/// A lesson's title and the index of one of its steps.
type StepKey = (Bilingual, usize);

pub fn act(cx: PlayerContext, action: PlayerAction) {
    let leaves = matches!(action, PlayerAction::Leave | PlayerAction::Detour);
    if let Some(workspace) = cx.workspace.get_untracked().filter(|_| leaves) {
        workspace.store();
        // The lesson's cluster is the user's own from here on.
        workspace.before_lesson.set_value(None);
    }
    cx.send(Intent::Player(action));
}

/// Performs an action, but asks first if that would discard what the learner has edited.
fn navigate(cx: PlayerContext, state: PlayerState, action: PlayerAction) {
    let step = state.step.get_untracked();
    let position = state.position.get_untracked();
    // The step after a task continues from the solution's files. A second press is a yes.
    let leaves_task = action == PlayerAction::Next
        && step.as_ref().is_some_and(|it| it.phase == Phase::Done && it.outcome.is_some())
        && state.asked_at.get_value() != Some(position);
    state.asked_at.set_value(leaves_task.then_some(position));
    let discards =
        leaves_task || matches!(action, PlayerAction::Reset | PlayerAction::ShowSolution);
    let files = step.filter(|_| discards).map(|it| it.files);
    let is_edited = |name: &String| cx.editor.files.own_text(name).is_some();
    let Some(name) = files.into_iter().flatten().find(is_edited) else {
        return perform(cx, state, action);
    };
    state.question.set(Some(question::Question { file: name, action, position }));
}

/// Performs an action, which can take a large cluster seconds.
fn perform(cx: PlayerContext, state: PlayerState, action: PlayerAction) {
    state.question.set(None);
    act(cx, action);
    state.is_moving.set(true);
    cx.after_worker(Box::new(move || _ = state.is_moving.try_set(false)));
}

/// Returns a memo of a part of the player's view.
fn part<T>(cx: PlayerContext, read: fn(&PlayerView) -> T) -> Memo<T>
where
    T: PartialEq + Default + Send + Sync + 'static,
{
    memo(move || cx.store.lesson.with(|view| view.as_deref().map(read).unwrap_or_default()))
}

#[component]
pub fn Player() -> impl IntoView {
    let cx: PlayerContext = context();
    terms::download(cx);
    let state = PlayerState {
        step: part(cx, |view| Some(PlayerStep { checks: Vec::new(), ..view.step.clone() })),
        checks: part(cx, |view| view.step.checks.clone()),
        path: part(cx, PlayerView::steps),
        position: part(cx, |view| {
            let steps = view.steps();
            (steps.iter().position(|it| *it == view.current).unwrap_or(0), steps.len())
        }),
        in_exam: part(cx, |view| view.is_exam),
        can_hand_in: part(cx, |view| view.is_graded && !view.is_exam && view.learner.is_empty()),
        guess: RwSignal::new(String::new()),
        is_moving: RwSignal::new(false),
        asked_at: StoredValue::new(None),
        question: RwSignal::new(None),
    };
    let title = part(cx, |view| view.title.clone());
    let headings = part(cx, |view| {
        view.steps().into_iter().filter_map(|it| view.headings.get(it).cloned()).collect::<Vec<_>>()
    });
    follow_step(cx, state, title);
    reveal_reason(state);
    panels::reveal_cited_output(cx);
    let earlier = move || {
        let lang = cx.lang.get();
        let current = state.position.get().0;
        let item = |(at, heading): (usize, &Bilingual)| {
            view! {
                <li>
                    <button
                        type="button"
                        aria-current=(at == current).then_some("step")
                        aria-label=format!("{} {}", at + 1, lang.pick(heading))
                        data-tip=lang.pick(heading).clone()
                        on:click=move |_| navigate(cx, state, state.go_to(at))
                    >
                        {at + 1}
                    </button>
                </li>
            }
        };
        headings.with(|all| all.iter().enumerate().map(item).collect_view())
    };
    let heading = move || {
        let heading = headings.with(|all| all.get(state.position.get().0).cloned());
        heading.map(|heading| label(heading[cx.lang.get()].as_str()))
    };
    let is_narrated = move || cx.store.interactive.with(Option::is_none);
    let is_asking =
        move || state.step.with(|it| Some(it.as_ref()?.phase)) == Some(Phase::Predicting);
    // A figure has no title above its steps.
    let level = custom_attribute("aria-level", crate::embed::is_figure().then_some("2"));
    view! {
        <section
            class="player"
            class:player--asking=is_asking
            class:player--narrated=is_narrated
            class:player--odd=move || cx.store.lesson.get().is_some_and(|it| it.current % 2 == 1)
            aria-label=t(&course::PLAYER)
        >
            {head::head(cx, state, title)}
            {head::learner(cx)}
            <div class="player__body" tabindex="0" aria-live=move || is_narrated().then_some("polite")>
                <ol class="player__steps" hidden=move || state.position.get().1 == 1>{earlier}</ol>
                <h3 id="player-heading" tabindex="-1" {..level}>{heading}</h3>
                {move || step::step(cx, state)}
            </div>
            {move || step::question(cx, state)}
            {control::control(cx)}
            {choices::control(cx)}
            {move || question::question(cx, state)}
            <div class="player__foot">{move || footer::footer(cx, state)}</div>
        </section>
    }
}

/// Sets the view that each step asks for, and moves the focus to what is new.
fn follow_step(cx: PlayerContext, state: PlayerState, title: Memo<Bilingual>) {
    Effect::new(move |before: Option<Option<(StepKey, Phase, usize)>>| {
        // A lesson has no steps while its engine loads.
        let (current, _) = Some(state.position.get()).filter(|(_, total)| *total > 0)?;
        let step = state.step.get()?;
        let current = (title.get(), current);
        let now = (current, step.phase, step.hints_left);
        let before = before.flatten();
        let is_new = before.as_ref().is_none_or(|before| before.0 != now.0);
        // Solving a task hides the editor, which cannot keep the focus then.
        let had_editor = matches!(document().query_selector(".page__editor :focus"), Ok(Some(_)));
        if is_new {
            state.guess.set(String::new());
            panels::begin(cx, &step);
        } else if let Some(before) = before.as_ref().filter(|before| before.1 != step.phase) {
            panels::change_phase(cx, &step, before.1);
        }
        let target = match &before {
            None => None,
            _ if is_new => Some("#player-heading"),
            Some(before) if before.2 != now.2 => Some(".player__hint:nth-last-of-type(2)"),
            Some(before) if before.1 == now.1 => None,
            // The learner may still be reading a step that has only played.
            _ if step.phase == Phase::Done
                && step.prediction.is_none()
                && step.outcome.is_none() =>
            {
                Some(BODY)
            }
            _ if step.phase == Phase::Done => Some(".player__result"),
            _ => Some("#player-heading"),
        };
        // A task may be solved while the learner types, and must not take the focus then.
        let is_typing =
            before.is_some_and(|before| before.1 == Phase::Working) && step.phase == Phase::Done;
        // A narrated lesson also moves by itself and by the map's keys, so it is read out.
        let keeps_focus = is_typing && !had_editor || !cx.mode.is_interactive();
        if let Some(target) = target {
            request_animation_frame(move || reveal(target, !keeps_focus));
        }
        Some(now)
    });
}

/// Scrolls to the first reason why a check fails, because that may be out of sight.
fn reveal_reason(state: PlayerState) {
    let explained = memo(move || {
        let has_reason =
            |it: &Option<CheckView>| it.as_ref().is_some_and(|it| !it.reason[0].is_empty());
        let is_broken = state.checks.with(|all| all.iter().flatten().any(|it| it.is_broken));
        Some((state.checks.with(|all| all.iter().position(has_reason))?, is_broken))
    });
    Effect::new(move || match explained.get() {
        Some((_, true)) => request_animation_frame(|| reveal(".player__check--broken", false)),
        Some(_) => request_animation_frame(|| reveal_end(".player__reason")),
        None => {}
    });
}

/// Scrolls down no further than it takes to show the end of the element that `selector` matches.
fn reveal_end(selector: &str) {
    let Ok(Some(element)) = document().query_selector(selector) else { return };
    let Ok(Some(body)) = element.closest(BODY) else { return };
    let bottom = |element: &web_sys::Element| dom::rect(element).bottom();
    let hidden = bottom(&element) + 8.0 - bottom(&body);
    body.set_scroll_top(body.scroll_top() + hidden.max(0.0) as i32);
}

/// Scrolls to the element that `selector` matches.
fn reveal(selector: &str, takes_focus: bool) {
    let Ok(Some(element)) = document().query_selector(selector) else { return };
    let head = selector.starts_with('#');
    let body = element.closest(BODY).ok().flatten();
    if takes_focus {
        dom::call(&element, "focus", &[&dom::object(&[("preventScroll", true.into())])]);
    }
    // `scrollIntoView` would also scroll the page around an embed.
    if let Some(body) = body.filter(|_| selector != BODY) {
        let offset = dom::rect(&element).y - dom::rect(&body).y - 48.0;
        body.set_scroll_top(if head { 0 } else { body.scroll_top() + offset as i32 });
    }
}
