//! The timed exam's card: its rules, its tasks while it runs, and the question before its end.

use leptos::prelude::*;

use super::LearnContext;
use super::contents::link;
use super::entries;
use super::exam_work::finish_exam;
use crate::derived::memo;
use crate::player::button;
use crate::widgets::{Button, Modal};
use orrery_i18n::{course, exam as texts};
use orrery_sessions::attempt_id;
use orrery_view::exam::Style;
use orrery_view::library::CHALLENGES;
use orrery_view::progress::Exam;

pub fn exam(cx: LearnContext) -> AnyView {
    let lang = cx.lang.get();
    if let Some(exam) = cx.learn.exam.running.get() {
        return running(cx, exam);
    }
    let start = move |text, style| button(text, true, move || cx.learn.start_exam(style));
    let buttons = (!entries(cx, CHALLENGES).is_empty()).then(|| {
        vec![
            start(course::EXAM_START_CKA[lang], Style::Cka),
            start(course::EXAM_START_CKAD[lang], Style::Ckad),
        ]
    });
    view! { <h3>{course::EXAM[lang]}</h3><p>{course::EXAM_RULES[lang]}</p>{buttons} }.into_any()
}

fn running(cx: LearnContext, exam: Exam) -> AnyView {
    let lang = cx.lang.get();
    let challenges = entries(cx, CHALLENGES);
    let names = exam.names();
    // A memo, so that a save rebuilds neither the list nor the question.
    let tasks = memo(move || {
        let tasks = exam.tasks.iter().filter_map(|(name, is_solved)| {
            let entry = challenges.iter().find(|entry| entry.id == *name)?;
            let has_attempt = cx.sessions.entry(&attempt_id(&names, name)).is_some();
            Some((entry.clone(), *is_solved || has_attempt))
        });
        tasks.collect::<Vec<_>>()
    });
    let opened = move || tasks.with(|all| all.iter().filter(|(_, is_opened)| *is_opened).count());
    let all = tasks.with_untracked(Vec::len);
    let links = move || {
        let links = tasks.get().into_iter().map(|(entry, is_opened)| {
            let state = is_opened.then_some(("learn__link--opened", texts::OPENED[lang]));
            link(cx, &entry, state, false)
        });
        links.collect::<Vec<AnyView>>()
    };
    let minutes = move || exam.ends.saturating_sub(cx.learn.now.get()).div_ceil(60_000);
    let is_asking = RwSignal::new(false);
    let question = move || {
        is_asking.get().then(|| {
            view! {
                <Modal
                    title=texts::FINISH_TITLE[lang].to_owned()
                    on_close=move |()| _ = is_asking.try_set(false)
                >
                    <p>{move || texts::finish_warning(minutes(), all - opened()).text(lang)}</p>
                    <div class="dialog__foot">
                        {button(texts::GO_ON[lang], false, move || is_asking.set(false))}
                        {button(texts::FINISH[lang], true, move || finish_exam(cx))}
                    </div>
                </Modal>
            }
        })
    };
    view! {
        <h3>{course::EXAM[lang]}</h3>
        <h4 class="learn__score">{move || course::minutes_left(minutes()).text(lang)}</h4>
        <p>{move || texts::opened_of(opened(), all).text(lang)}</p>
        <ul>{links}</ul>
        <Button id="finish-exam" on_click=move |_| is_asking.set(true)>{course::EXAM_FINISH[lang]}</Button>
        {question}
    }
    .into_any()
}
