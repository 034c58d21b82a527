//! The present step: its text, its question or checks, and its explanation.

use leptos::prelude::*;

use super::PlayerContext;
use super::prose::{label, line, prose};
use super::terms::Terms;
use super::{PlayerState, act};
use crate::icons::Icon;
use crate::page::{Dialog, LayoutPanel};
use orrery_i18n::{Lang, course, exam, player, teaching};
use orrery_view::player::{
    CheckView, GUESS_MAX, Outcome, Phase, PlayerAction, Prediction, StepTexts,
};

/// Renders the step. Only the checks' values change without rendering it again.
pub fn step(cx: PlayerContext, state: PlayerState) -> AnyView {
    let lang = cx.lang.get();
    let Some(step) = state.step.get() else { return ().into_any() };
    let texts = lang.pick(&step.texts);
    let terms = Terms::new(cx);
    let explained = |text: &str| prose(cx, text, Some(&terms));
    // The first use of a term is the one in the step's own text.
    let text = explained(&texts.text);
    let hint = |(at, hint): (usize, &String)| {
        let title = format!("{} {}", course::PLAYER_HINT[lang], at + 1);
        view! { <div class="player__hint" tabindex="-1"><h4>{title}</h4>{explained(hint)}</div> }
    };
    let is_done = step.phase == Phase::Done;
    // An action is not graded, so watching it is no outcome.
    let outcome = step.outcome.filter(|it| is_done && (!step.is_action || *it == Outcome::Solved));
    let outcome = outcome.map(|outcome| match outcome {
        Outcome::Solved => {
            ("player__outcome player__outcome--solved", course::OUTCOME_SOLVED[lang])
        }
        Outcome::Shown => ("player__outcome", course::OUTCOME_SHOWN[lang]),
    });
    let (current, total) = state.position.get();
    let is_last = is_done && current + 1 == total && total > 1;
    let show_output = move |_| cx.layout.panel.set(LayoutPanel::Terminal);
    let recap = (!texts.recap.is_empty()).then(|| {
        view! { <div class="player__recap"><h4>{course::PLAYER_RECAP[lang]}</h4>{prose(cx, &texts.recap, None)}</div> }
    });
    let error = step.error.as_ref().map(|error| format!("{} {error}", course::PLAYER_FAILED[lang]));
    // A task can be handed in while it is open, too.
    let is_task = !step.is_action && !texts.goals.is_empty() && step.phase != Phase::Playing;
    let hand_in = (state.can_hand_in.get() && (is_task || is_last)).then(|| view! {
        <button type="button" class="player__hand-in" id="hand-in" on:click=move |_| cx.dialog.set(Some(Dialog::HandIn))>
            {teaching::HAND_IN[lang]}
        </button>
    });
    let skip = (step.phase == Phase::Working && !cx.mode.is_embed()).then(|| {
        view! {
            <button type="button" class="skip" on:click=move |_| cx.layout.focus_terminal()>
                {player::SKIP_TO_TERMINAL[lang]}
            </button>
        }
    });
    view! {
        {skip}
        {text}
        {(step.phase != Phase::Predicting).then(|| view! {
            <div class="player__question">{prose(cx, &texts.question, None)}</div>
        })}
        {(step.phase == Phase::Working).then(|| crate::raft::request(cx.to()))}
        {(!texts.goals.is_empty()).then(|| checks(cx, state, texts))}
        {(!is_done).then(|| texts.hints.iter().enumerate().map(hint).collect_view())}
        <div class="player__result" tabindex="-1">
            {step.prediction.as_ref().map(|it| prediction(lang, it, texts))}
            <div class="player__verdict">
                {outcome.map(|(class, text)| view! { <h4 class=class>{text}</h4> })}
                {hand_in}
            </div>
            {explained(&texts.why)}
            {(is_done && step.has_commands).then(|| view! {
                <button type="button" class="player__output" on:click=show_output>
                    {course::PLAYER_OUTPUT[lang]}
                </button>
            })}
            {recap}
            {is_last.then(|| ending(cx, texts.recap.is_empty()))}
            {error.map(|error| view! { <p class="player__error" role="alert">{error}</p> })}
        </div>
    }
    .into_any()
}

/// Renders the end of a lesson. One without a recap is summarized by the headings of its steps.
fn ending(cx: PlayerContext, has_summary: bool) -> AnyView {
    let lang = cx.lang.get();
    let lesson = cx.store.lesson.get_untracked().filter(|_| has_summary);
    // The steps of a control's other values were not gone through.
    let taken =
        lesson.iter().flat_map(|it| it.steps().into_iter().filter_map(|at| it.headings.get(at)));
    let headings = taken.map(|it| lang.pick(it).as_str());
    let summary = headings.collect::<Vec<&str>>().join(" → ");
    view! { <div class="player__end"><h4>{course::PLAYER_END[lang]}</h4><p>{label(&summary)}</p></div> }
        .into_any()
}

/// Renders an open question. It stands outside the text that scrolls, so that no choice is hidden.
pub fn question(cx: PlayerContext, state: PlayerState) -> Option<AnyView> {
    let step = state.step.get().filter(|step| step.phase == Phase::Predicting)?;
    let texts = cx.lang.get().pick(&step.texts);
    let question = view! {
        <div class="player__ask">
            <div class="player__question" id="player-question">{prose(cx, &texts.question, None)}</div>
            {choices(cx, state, texts)}
        </div>
    };
    Some(question.into_any())
}

/// Renders the choices of a question, or a field if it has none.
fn choices(cx: PlayerContext, state: PlayerState, texts: &StepTexts) -> AnyView {
    let guess = state.guess;
    let on_key = move |event: web_sys::KeyboardEvent| {
        if event.key() == "Enter" && !event.is_composing() && !guess.get_untracked().is_empty() {
            act(cx, PlayerAction::Predict(guess.get_untracked()));
        }
    };
    let choice = |(value, text): &(String, String)| {
        // The next question may reuse this element, whose attribute no longer sets its state.
        let own = value.clone();
        let is_chosen = move || guess.with(|guess| *guess == own);
        view! {
            <label class="player__choice">
                <input type="radio" name="prediction" value=value.clone() prop:checked=is_chosen/>
                {headline(texts, value).map(|it| view! { <code>{it}</code> })}
                <span>{label(text)}</span>
            </label>
        }
    };
    let field = texts.choices.is_empty().then(|| {
        let name = course::PLAYER_GUESS[cx.lang.get()];
        view! { <input class="player__guess" aria-label=name placeholder=name maxlength=GUESS_MAX autocomplete="off" autocapitalize="off" prop:value=guess/> }
    });
    view! {
        <div
            class="player__choices"
            role="group"
            aria-labelledby="player-question"
            on:input=move |event| guess.set(event_target_value(&event))
            on:keydown=on_key
        >
            {texts.choices.iter().map(choice).collect_view()}
            {field}
        </div>
    }
    .into_any()
}

/// Returns what stands for a prediction or an answer; `None` if its choice's label says it all.
fn headline(texts: &StepTexts, value: &str) -> Option<String> {
    let choice = texts.choices.iter().position(|it| it.0 == value);
    let headline = choice.and_then(|at| texts.headlines.get(at)).map_or(value, String::as_str);
    (!headline.is_empty()).then(|| headline.to_owned())
}

/// Renders the prediction beside the answer. A wrong one is not an error, so it is never red.
fn prediction(lang: Lang, prediction: &Prediction, texts: &StepTexts) -> AnyView {
    let Prediction { guess, answer, is_right } = prediction.clone();
    let meaning =
        |value: &str| texts.choices.iter().find(|it| it.0 == value).map(|it| label(&it.1));
    let guessed = meaning(&guess);
    let answered = meaning(&answer);
    let guess = if guess.is_empty() { course::PLAYER_NO_IDEA[lang].to_owned() } else { guess };
    let strong = |value: &str| headline(texts, value).map(|it| view! { <strong>{it}</strong> });
    view! {
        <dl class="player__prediction" class:player__prediction--right=is_right>
            <div><dt>{course::PLAYER_GUESS[lang]}</dt><dd>{strong(&guess)}{guessed}</dd></div>
            <div><dt>{course::PLAYER_ANSWER[lang]}</dt><dd>{strong(&answer)}{answered}</dd></div>
        </dl>
    }
    .into_any()
}

/// Renders each check's name with its present value.
fn checks(cx: PlayerContext, state: PlayerState, texts: &StepTexts) -> AnyView {
    let lang = cx.lang.get();
    if state.in_exam.get() {
        let goal = |name: &String| view! { <p class="prose__item">{line(cx, name)}</p> };
        let goals = texts.goals.iter().map(goal).collect_view();
        let note = exam::GRADED_AT_THE_END[lang];
        let heading = exam::GRADED_ON[lang];
        return view! { <div class="player__recap"><h4>{heading}</h4>{goals}</div><p class="player__note">{note}</p> }
            .into_any();
    }
    let check = |(at, name): (usize, &String)| {
        let result = move || state.checks.with(|checks| checks.get(at).cloned().flatten());
        let holds = move || result().is_some_and(|it| it.holds);
        let is_broken = move || result().is_some_and(|it| it.is_broken);
        let value = move || match result() {
            Some(CheckView { value, .. }) => value[lang].clone(),
            None => course::PLAYER_CHECKING[lang].to_owned(),
        };
        let reason = move || {
            let text = lang.pick(&result()?.reason).clone();
            (!text.is_empty()).then(|| view! { <span class="player__reason">{label(&text)}</span> })
        };
        view! {
            <li class="player__check" class:player__check--met=holds class:player__check--broken=is_broken>
                <Icon name="check"/>
                <span class="unseen">{move || if holds() { course::PLAYER_HOLDS[lang] } else { course::PLAYER_OPEN[lang] }}</span>
                <span class="player__goal">{line(cx, name)}</span>
                <span class="player__value">{value}</span>
                {reason}
            </li>
        }
    };
    view! { <ul class="player__checks">{texts.goals.iter().enumerate().map(check).collect_view()}</ul> }
        .into_any()
}
