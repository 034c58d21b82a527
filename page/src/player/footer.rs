//! The player's buttons, which depend on what it waits for.

use leptos::prelude::*;

use super::{PlayerState, act};
use crate::learn::{entries, open_lesson};
use crate::page::Page;
use orrery_view::library::{CHALLENGES, COURSE};
use orrery_view::player::{Phase, PlayerAction};

/// Renders a button. The primary one has the `id` that the focus follows.
pub fn button(text: &'static str, is_primary: bool, on_click: impl Fn() + 'static) -> AnyView {
    let class = if is_primary { "button button--primary" } else { "button" };
    let on_click: Box<dyn Fn()> = Box::new(on_click);
    view! { <button type="button" class=class on:click=move |_| on_click()>{text}</button> }
        .into_any()
}

pub fn footer(page: Page, state: PlayerState) -> Vec<AnyView> {
    let lang = page.lang.get();
    let Some(step) = state.step.get() else { return Vec::new() };
    let action = move |text, is_primary, action: PlayerAction| {
        button(text, is_primary, move || act(page, action.clone()))
    };
    let (current, total) = state.position.get();
    let in_exam = state.in_exam.get();
    let mut buttons = Vec::new();
    match step.phase {
        Phase::Predicting => {
            buttons.push(action(
                lang.player_no_idea(),
                false,
                PlayerAction::Predict(String::new()),
            ));
            let predict = move |_| act(page, PlayerAction::Predict(state.guess.get_untracked()));
            buttons.push(view! {
                <button type="button" class="button button--primary" disabled=move || state.guess.with(|it| it.trim().is_empty()) on:click=predict>
                    {lang.player_predict()}
                </button>
            }.into_any());
        }
        Phase::Playing => buttons.push(action(lang.player_skip(), false, PlayerAction::Next)),
        Phase::Working => {
            if step.hints_left > 0 && !in_exam {
                buttons.push(action(lang.player_hint(), false, PlayerAction::Hint));
            }
            buttons.push(action(lang.player_reset(), false, PlayerAction::Reset));
            buttons.push(match in_exam {
                true => button(lang.exam_back(), false, move || page.show_learn(true)),
                false => action(lang.player_show(), false, PlayerAction::ShowSolution),
            });
            let wait = move |_| act(page, PlayerAction::FastForward);
            buttons.push(view! {
                <button type="button" class="button player__wait" data-tip=lang.player_wait_label() on:click=wait>
                    {lang.player_wait()}
                </button>
            }.into_any());
            let met = move || {
                state.checks.with(|all| {
                    lang.checks_met(all.iter().flatten().filter(|it| it.holds).count(), all.len())
                })
            };
            buttons
                .push(view! { <span class="player__count" role="status">{met}</span> }.into_any());
        }
        Phase::Done if in_exam && step.outcome.is_some() => {
            buttons.push(button(lang.exam_back(), true, move || page.show_learn(true)));
        }
        Phase::Done if current + 1 < total => {
            buttons.extend(
                step.outcome.map(|_| action(lang.player_reset(), false, PlayerAction::Reset)),
            );
            buttons.push(action(lang.step_next(), true, PlayerAction::Next));
        }
        Phase::Done => {
            buttons.push(action(lang.player_keep(), false, PlayerAction::Leave));
            buttons.extend(next_lesson(page).map(|name| {
                let is_challenge = entries(page, CHALLENGES).iter().any(|entry| entry.id == name);
                let text = match is_challenge {
                    true => lang.player_next_challenge(),
                    false => lang.player_next_lesson(),
                };
                button(text, true, move || open_lesson(page, &name))
            }));
        }
    }
    buttons
}

/// Returns the name of the lesson or challenge after the open one. An embed shows only its own.
fn next_lesson(page: Page) -> Option<String> {
    let id = page.store.player.with_untracked(|view| Some(view.as_ref()?.id.clone()))?;
    let all = [entries(page, COURSE), entries(page, CHALLENGES)].concat();
    let next = all.into_iter().skip_while(|entry| entry.id != id).nth(1);
    next.filter(|_| !page.embed).map(|entry| entry.id.to_string())
}
