//! The result of the last exam: its score by domain, and each task with its checks and a solution.

use leptos::prelude::*;

use super::LearnContext;
use super::contents::link;
use super::exam_work::{TaskResult, grade_exam};
use super::{entries, open_document};
use crate::derived::memo;
use crate::icons::Icon;
use crate::player::{button, label, quoted_prose};
use orrery_i18n::player::TRY_AGAIN;
use orrery_i18n::{Lang, course, exam as texts, teaching};
use orrery_sessions::attempt_id;
use orrery_view::editor::ExampleView;
use orrery_view::exam::{Domain, PASS_PERCENT, Style, score};
use orrery_view::grading::{GradedTask, TaskState};
use orrery_view::player::CheckView;

/// Renders the result while the last exam is over.
pub fn exam_result(cx: LearnContext) -> AnyView {
    let state = cx.learn.exam;
    let ended = memo(move || {
        let is_over = state.running.with(Option::is_none) && cx.workspace.is_started();
        cx.learn.progress.with(|it| Some(it.exam.as_ref().filter(|_| is_over)?.tasks.len()))
    });
    // Time may have run out while the page was closed.
    Effect::new(move || {
        let exam = cx.learn.progress.with(|it| it.exam.clone());
        let tasks = exam.map(|exam| exam.names()).unwrap_or_default();
        let has_attempts =
            tasks.iter().any(|task| cx.sessions.entry(&attempt_id(&tasks, task)).is_some());
        let is_graded = state.work.with(|work| work.is_graded);
        let is_due = state.results.with(Option::is_none) && has_attempts && !is_graded;
        if ended.get().is_some() && is_due {
            untrack(|| grade_exam(cx));
        }
    });
    let section = move |count: usize| {
        let lang = cx.lang.get();
        let body = move || match state.results.get() {
            None => button(texts::SHOW_RESULT[lang], false, move || grade_exam(cx)),
            Some(results) if results.len() < count => view! {
                <label for="exam-grading">{texts::grading(results.len(), count).text(lang)}</label>
                <progress id="exam-grading" max=count value=results.len()></progress>
            }
            .into_any(),
            Some(results) => graded(cx, &results, lang),
        };
        view! {
            <section class="exam" aria-labelledby="exam-result">
                <h2 id="exam-result" tabindex="-1">{texts::RESULT[lang]}</h2>
                {body}
            </section>
        }
    };
    (move || ended.get().map(section)).into_any()
}

fn graded(cx: LearnContext, results: &[TaskResult], lang: Lang) -> AnyView {
    let library = entries(cx, "");
    let work = untrack(|| cx.learn.exam.work.get());
    let entry = |name: &str| library.iter().find(|entry| entry.id == name);
    let domain = |result: &TaskResult| work.style?.domain_of(entry(&result.name)?);
    let credit = |it: &TaskResult| (domain(it), it.grade.as_ref().map_or(0, |grade| grade.percent));
    let credits: Vec<(Option<Domain>, u8)> = results.iter().map(credit).collect();
    let percent = score(work.style, &credits);
    let is_whole = results.iter().all(|result| result.grade.is_ok());
    let verdict = match percent {
        PASS_PERCENT.. => texts::passed(percent, PASS_PERCENT),
        _ if is_whole => texts::failed(percent, PASS_PERCENT),
        _ => texts::incomplete(percent),
    };
    let retry = (!is_whole).then(|| button(TRY_AGAIN[lang], false, move || grade_exam(cx)));
    let tasks = results.iter().filter_map(|result| {
        let own = entry(&result.name)?;
        Some(task(cx, result, own, domain(result), entry(&own.review)))
    });
    view! {
        <div class="exam__summary">
            <p class="learn__score">{verdict.text(lang)}</p>
            {retry}
            {work.style.map(|style| domains(style, &credits, lang))}
            <p>{texts::CREDIT_NOTE[lang]}</p>
        </div>
        <div class="exam__tasks">{tasks.collect_view()}</div>
    }
    .into_any()
}

fn domains(style: Style, credits: &[(Option<Domain>, u8)], lang: Lang) -> AnyView {
    let head = [texts::DOMAIN, texts::WEIGHT, texts::SCORE];
    let head = head.map(|text| view! { <th scope="col">{text[lang]}</th> });
    let row = |(domain, weight, percent): (Domain, usize, u8)| {
        let name = texts::domain(domain)[lang];
        view! { <tr><th scope="row">{name}</th><td>{format!("{weight}%")}</td><td>{format!("{percent}%")}</td></tr> }
    };
    let rows = style.domain_scores(credits).into_iter().map(row).collect_view();
    view! { <table class="teaching__table"><thead><tr>{head}</tr></thead><tbody>{rows}</tbody></table> }
        .into_any()
}

/// Renders a task's title and credit, which unfold to its checks and a solution.
fn task(
    cx: LearnContext,
    result: &TaskResult,
    entry: &ExampleView,
    domain: Option<Domain>,
    review: Option<&ExampleView>,
) -> AnyView {
    let lang = cx.lang.get_untracked();
    let grade = result.grade.as_ref().ok();
    let is_solved = grade.is_some_and(|it| it.state == TaskState::Solved);
    let credit = match grade {
        None => texts::NOT_GRADED[lang].to_owned(),
        Some(it) if it.state != TaskState::NotReached => teaching::grade(it, lang),
        Some(_) if result.attempt.is_some() => teaching::NOT_SOLVED[lang].to_owned(),
        Some(_) => texts::NOT_OPENED[lang].to_owned(),
    };
    let error = result.grade.as_ref().err().map(|it| teaching::grade_error(it, lang));
    let found = grade.map_or(&[][..], |it| &it.checks);
    let open = result.attempt.clone().map(|attempt| {
        button(texts::OPEN_ATTEMPT[lang], false, move || open_document(cx, attempt.clone()))
    });
    let review = review.filter(|_| !is_solved).map(|lesson| {
        view! { <h3>{texts::REVIEW[lang]}</h3><ul>{link(cx, lesson, None, false)}</ul> }
    });
    view! {
        <details class="exam__task" class:exam__task--solved=is_solved>
            <summary>
                <span>{label(entry.title[lang].as_str())}</span>
                <small>{domain.map(|it| texts::domain(it)[lang])}</small>
                <b>{credit}</b>
            </summary>
            {error.map(|error| view! { <p class="teaching__error">{error}</p> })}
            {result.task.as_ref().map(|task| explanation(task, found, lang))}
            {review}
            {open}
        </details>
    }
    .into_any()
}

/// Renders a task's checks with what each one `found`, and its solution.
fn explanation(task: &GradedTask, found: &[Option<CheckView>], lang: Lang) -> AnyView {
    let goals = lang.pick(&task.goals);
    // The last check is that for added annotations, which is shown only if it has failed.
    let count = found.len().max(goals.len().saturating_sub(1));
    let check = |(at, name): (usize, &String)| {
        let result = found.get(at).and_then(Option::as_ref);
        let holds = result.is_some_and(|it| it.holds);
        let state = result
            .map(|_| if holds { course::PLAYER_HOLDS[lang] } else { course::PLAYER_OPEN[lang] });
        view! {
            <li class="player__check" class:player__check--met=holds>
                <Icon name="check"/>
                <span class="unseen">{state}</span>
                <span class="player__goal">{label(name)}</span>
                <span class="player__value">{result.map(|it| it.value[lang].clone())}</span>
            </li>
        }
    };
    view! {
        <ul class="player__checks">{goals.iter().take(count).enumerate().map(check).collect_view()}</ul>
        <h3>{texts::SOLUTION[lang]}</h3>
        <pre class="exam__solution" lang="en">{task.solution.clone()}</pre>
        {quoted_prose(task.why[lang].as_str())}
    }
    .into_any()
}
