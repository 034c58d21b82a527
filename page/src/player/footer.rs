//! The player's buttons, which depend on what it waits for.

use leptos::prelude::*;

use super::PlayerContext;
use super::{PlayerState, act, navigate};
use crate::learn::{entries, open_lesson, show_learn};
use crate::timebar::play_button;
use orrery_i18n::{course, panels};
use orrery_ui_model::intent::Intent;
use orrery_view::course::Path;
use orrery_view::editor::ExampleView;
use orrery_view::library::SCRIPT;
use orrery_view::player::{Phase, PlayerAction};

/// The classes of a button that appears where *Skip* was.
const AFTER_SKIP: &str = "button player__after-skip";

/// Renders a button. The primary one has the `id` that the focus follows.
pub fn button(text: &'static str, is_primary: bool, on_click: impl Fn() + 'static) -> AnyView {
    let class = if is_primary { "button button--primary" } else { "button" };
    styled_button(text, class, Box::new(on_click))
}

fn styled_button(text: &'static str, class: &'static str, on_click: Box<dyn Fn()>) -> AnyView {
    view! { <button type="button" class=class on:click=move |_| on_click()>{text}</button> }
        .into_any()
}

pub fn footer(cx: PlayerContext, state: PlayerState) -> Vec<AnyView> {
    let lang = cx.lang.get();
    let Some(step) = state.step.get() else { return Vec::new() };
    let action = move |text, is_primary, action: PlayerAction| {
        button(text, is_primary, move || navigate(cx, state, action.clone()))
    };
    // In an embed, PageDown presses the button of the class `player__next`.
    let next = move |text, is_primary: bool, action: PlayerAction| {
        let class =
            if is_primary { "button button--primary player__next" } else { "button player__next" };
        styled_button(text, class, Box::new(move || navigate(cx, state, action.clone())))
    };
    let (current, total) = state.position.get();
    let in_exam = state.in_exam.get();
    if state.is_moving.get() {
        return vec![
            view! { <p class="player__moving" role="status">{course::PLAYER_MOVING[lang]}</p> }
                .into_any(),
        ];
    }
    let mut buttons = Vec::from_iter((total > 1 && !in_exam).then(|| back(cx, state, current)));
    if !cx.mode.is_interactive() && current + 1 < total {
        buttons.push(play_button("player-play", "icon-button--framed walkthrough__play"));
    }
    if crate::embed::is_figure() && !cx.mode.is_interactive() {
        let count = format!("{} / {total}", current + 1);
        buttons.push(view! { <span class="player__place">{count}</span> }.into_any());
    }
    match step.phase {
        Phase::Predicting => {
            buttons.push(next(
                course::PLAYER_NO_IDEA[lang],
                false,
                PlayerAction::Predict(String::new()),
            ));
            let predict = move |_| act(cx, PlayerAction::Predict(state.guess.get_untracked()));
            buttons.push(view! {
                <button type="button" class="button button--primary" disabled=move || state.guess.with(|it| it.trim().is_empty()) on:click=predict>
                    {course::PLAYER_PREDICT[lang]}
                </button>
            }.into_any());
        }
        Phase::Playing => buttons.push(next(course::PLAYER_SKIP[lang], false, PlayerAction::Next)),
        Phase::Working => {
            if step.hints_left > 0 && !in_exam {
                buttons.push(action(course::PLAYER_HINT[lang], false, PlayerAction::Hint));
            } else if !lang.pick(&step.texts).hints.is_empty() && !in_exam {
                // Otherwise Reset would move under the pointer.
                let text = course::PLAYER_HINT[lang];
                buttons.push(
                    view! { <button type="button" class="button" disabled>{text}</button> }
                        .into_any(),
                );
            }
            buttons.push(action(course::PLAYER_RESET[lang], false, PlayerAction::Reset));
            buttons.push(match in_exam {
                true => button(course::EXAM_BACK[lang], false, move || show_learn(cx.to(), true)),
                false if step.is_action => {
                    next(course::PLAYER_SHOW[lang], false, PlayerAction::ShowSolution)
                }
                false => action(course::PLAYER_SHOW[lang], false, PlayerAction::ShowSolution),
            });
            let wait = move |_| act(cx, PlayerAction::FastForward);
            buttons.push(view! {
                <button type="button" class="button player__wait" data-tip=course::PLAYER_WAIT_LABEL[lang] on:click=wait>
                    {course::PLAYER_WAIT[lang]}
                </button>
            }.into_any());
            buttons.extend((!step.is_action && !in_exam).then(|| checks_met(cx, state)));
        }
        Phase::Done if in_exam && step.outcome.is_some() && !step.is_action => {
            buttons.push(button(course::EXAM_BACK[lang], true, move || show_learn(cx.to(), true)));
        }
        Phase::Done if current + 1 < total => {
            if step.outcome.is_some() {
                let reset = move || navigate(cx, state, PlayerAction::Reset);
                buttons.push(styled_button(
                    course::PLAYER_RESET[lang],
                    AFTER_SKIP,
                    Box::new(reset),
                ));
            }
            buttons.push(next(panels::STEP_NEXT[lang], true, PlayerAction::Next));
        }
        Phase::Done => {
            let keep = move || {
                if crate::embed::is_figure() && !cx.mode.is_interactive() {
                    return super::detour::begin(cx.to());
                }
                act(cx, PlayerAction::Leave);
                cx.send(Intent::Play);
            };
            buttons.push(styled_button(course::PLAYER_KEEP[lang], AFTER_SKIP, Box::new(keep)));
            buttons.extend(next_lesson(cx));
        }
    }
    buttons
}

fn back(cx: PlayerContext, state: PlayerState, current: usize) -> AnyView {
    let go = move |_| navigate(cx, state, state.go_to(current.saturating_sub(1)));
    view! {
        <button type="button" class="button player__previous" disabled={current == 0} on:click=go>
            {panels::STEP_BEFORE[cx.lang.get()]}
        </button>
    }
    .into_any()
}

/// Renders the button that opens the path's next lesson. An embed shows only its own.
fn next_lesson(cx: PlayerContext) -> Option<AnyView> {
    let lang = cx.lang.get();
    let open = cx.store.lesson.get_untracked().filter(|_| !cx.mode.is_embed())?;
    let path = cx.learn.path_of(&open.id);
    let lessons = entries(cx.to(), path.map_or("", Path::prefix)).into_iter();
    let lessons = lessons.filter(|entry| entry.file.ends_with(SCRIPT));
    // A narrated lesson is saved as a whole, without its name.
    let is_open = |it: &ExampleView| {
        it.id == open.id || open.id.is_empty() && it.title.iter().any(|it| *it == open.title[0])
    };
    let Some(next) = lessons.skip_while(|it| !is_open(it)).nth(1) else {
        return Some(button(course::PLAYER_MORE[lang], true, move || show_learn(cx.to(), true)));
    };
    let is_challenge = path == Some(Path::ExamPractice);
    let text = if is_challenge {
        course::PLAYER_NEXT_CHALLENGE[lang]
    } else {
        course::PLAYER_NEXT_LESSON[lang]
    };
    Some(button(text, true, move || open_lesson(cx.to(), &next.id)))
}

/// Renders how many of a task's checks hold.
fn checks_met(cx: PlayerContext, state: PlayerState) -> AnyView {
    let met = move || {
        state.checks.with(|all| {
            course::checks_met(all.iter().flatten().filter(|it| it.holds).count(), all.len())
                .text(cx.lang.get())
        })
    };
    view! { <span class="player__count" role="status">{met}</span> }.into_any()
}
