//! The timed exam: its rules, its challenges while it runs, and its result.

use leptos::prelude::*;

use super::{entries, link};
use crate::dom;
use crate::page::Page;
use crate::player::button;
use orrery_view::library::{CHALLENGES, COURSE};
use orrery_view::player::Outcome;
use orrery_view::progress::Exam;

pub fn exam(page: Page) -> AnyView {
    let (lang, now) = (page.lang.get(), page.course.now.get());
    let progress = page.course.progress.get();
    let challenges = entries(page, CHALLENGES);
    let is_running = progress.running_exam(now).is_some();
    let names: Vec<_> = challenges.iter().map(|entry| entry.id.clone()).collect();
    let toggle = move || {
        page.update_progress(|progress| match &mut progress.exam {
            Some(exam) if is_running => exam.ends = dom::unix_ms().min(now),
            exam => *exam = Some(Exam::draw(&names, dom::unix_ms())),
        });
    };
    let taken = progress.exam.as_ref().map(|exam| {
        let tasks = exam.tasks.iter().filter_map(|(name, is_solved)| {
            Some((challenges.iter().find(|entry| entry.id == *name)?, *is_solved))
        });
        let solved = lang.solved_of(tasks.clone().filter(|task| task.1).count(), exam.tasks.len());
        let (score, title, links): (_, _, Vec<AnyView>) = if is_running {
            let minutes = lang.minutes_left((exam.ends - now).div_ceil(60_000));
            let links = tasks
                .map(|(entry, is_solved)| link(page, entry, is_solved.then_some(Outcome::Solved)));
            (format!("{solved} · {minutes}"), "", links.collect())
        } else {
            let missed =
                |id| tasks.clone().any(|(entry, is_solved)| !is_solved && entry.review == id);
            let lessons = entries(page, COURSE).into_iter().filter(|it| missed(it.id.clone()));
            let links: Vec<AnyView> = lessons.map(|entry| link(page, &entry, None)).collect();
            (solved, if links.is_empty() { "" } else { lang.exam_review() }, links)
        };
        view! { <h3 class="learn__score">{score}</h3><p>{title}</p><ul>{links}</ul> }
    });
    view! {
        <h2>{lang.exam()}</h2>
        {taken}
        <p>{lang.exam_rules()}</p>
        {button(if is_running { lang.exam_finish() } else { lang.exam_start() }, false, toggle)}
    }
    .into_any()
}
